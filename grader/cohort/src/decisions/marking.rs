//! Hand marks: the points and comments that markers give on the marking page.
//!
//! Every hand mark is an *entry* that names its marker and the upload that the marker saw. The
//! marking page saves entries in the markers' files. An entry counts only for work with the same
//! text files.
//!
//! [`Marking`] serves the marking page, and shows each entry at once. Entries reach grades and
//! reports with the next [`Update`](crate::Update).
//!
//! | Step | Modules |
//! |---|---|
//! | Collect all markers' entries | `store` |
//! | Keep the entries on the work that counts, and compare the markers | `standing` |
//! | Work out each marker's points | `tally`, `deductions` |
//! | Fill in the scorecard, and report the marks that wait | `scoring`, `waiting` |
//! | Announce changes, and notice lost marks | `changes` |
//! | Show a student's files, and what a resubmission changed | `work`, `earlier`, `lines` |
//! | Show the points as the report will have them | `reported` |
//! | Save an edit from the marking page | `edit`, `deduction_edit`, `validation` |
//! | Record which student each marker has open | `presence` |

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::adjustments;
use crate::class::marker_files::MarkerFiles;
use crate::class::materials::Materials;
use crate::class::saved_answers::SavedAnswers;
use crate::disk::layout::ADJUSTMENTS;
use crate::disk::storage;
use crate::uploads::matching::spellings::is_placeholder;
use crate::{Class, CohortError, Status, Student, class};
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::translate_stored;
use moulinette_model::rules::CourseRules;
use moulinette_score::late;

mod changes;
mod deduction_edit;
mod deductions;
mod earlier;
mod edit;
mod error;
mod file_times;
mod lines;
mod links;
mod presence;
mod reported;
mod scoring;
mod standing;
mod store;
mod tally;
mod validation;
mod views;
mod waiting;
mod work;

pub use super::manual_criterion::ManualCriterion;
pub use crate::class::marker_files::entry::{InvalidName, MarkerName};
pub(crate) use changes::list_changes;
pub use deduction_edit::DeductionEdit;
pub use edit::{CommentEdit, Edit};
pub use error::RequestError;
pub use file_times::FileTimes;
pub use links::Links;
pub use moulinette_model::comment::Place;
pub use moulinette_report::notes::{Note, NoteKind};
pub use presence::{MarkersByStudent, Presence, RequestNumber};
pub use reported::Reported;
pub(crate) use standing::Standing;
pub(crate) use store::Store;
pub use views::{
    Comment, CriterionMarks, Deduction, Earlier, Effect, FileChange, Given, Marks, Progress, Stage,
};
pub use work::{ExerciseFiles, File, LeftOut, Work};

/// A class that is open for marking. No lock is held, so the class can be graded meanwhile.
///
/// The methods that take a student read only that student's files, however large the class is.
pub struct Marking {
    class: Class,
    pub(crate) catalog: Catalog,
    criteria: Vec<ManualCriterion>,
    pub(crate) materials: Materials,
    /// The IDs of the students who are excused.
    excused: BTreeSet<String>,
    /// The times that the class's files had before the class was read.
    file_times: FileTimes,
}

impl Marking {
    /// Opens `class` for the marking page. `catalog` has the class's exercises and rubrics, and
    /// `materials` has their statements and starters. `file_times` must have been read
    /// before `class`.
    ///
    /// # Errors
    ///
    /// Fails if `adjustments.toml` or the saved answers cannot be read.
    pub fn open(
        mut class: Class,
        catalog: Catalog,
        materials: Materials,
        file_times: FileTimes,
    ) -> Result<Self, CohortError> {
        // Record which work new adjustments are for, as the next run would, but only in memory. A
        // mistake in their file must not stop the markers, so the mistake is only reported when a
        // mark is asked for.
        let saved = class.state.clone();
        let text = storage::read(&class.dir.join(ADJUSTMENTS))?.unwrap_or_default();
        class.state.adjustments = String::from_utf8_lossy(&text).into_owned();
        if let Ok(judgements) = adjustments::import(&class, &saved, catalog.rules.scale) {
            class.state.judgements = judgements;
        }
        class.state.accepted = SavedAnswers::read(&class.dir)?.apply_to(&saved.accepted);

        Ok(Self {
            criteria: ManualCriterion::list(&catalog, class.state.language),
            excused: list_excused(&class, &catalog),
            class,
            catalog,
            materials,
            file_times,
        })
    }

    /// Returns whether the class has changed, and so must be opened again.
    pub fn is_outdated(&self) -> bool {
        FileTimes::read(&self.class.dir) != self.file_times
    }

    /// Returns the class that is being marked.
    pub fn class(&self) -> &Class {
        &self.class
    }

    /// Returns the rules of the class's course.
    pub fn rules(&self) -> &CourseRules {
        &self.catalog.rules
    }

    /// Returns the statement of each exercise, in Markdown.
    pub fn statements(&self) -> &BTreeMap<ExerciseId, String> {
        &self.materials.statements
    }

    /// Returns the criteria that are marked by hand.
    pub fn criteria(&self) -> &[ManualCriterion] {
        &self.criteria
    }

    /// Returns whether the student with this ID is excused, and so needs no marks.
    pub fn is_excused(&self, student: &str) -> bool {
        self.excused.contains(student)
    }

    /// Returns whether the recorded marks include all hand marks and decisions, and no edit waits.
    ///
    /// # Errors
    ///
    /// Fails if the class cannot be read again.
    pub fn has_applied_files(&self) -> Result<bool, CohortError> {
        let dir = &self.class.dir;
        Ok(Class::open(dir)?.unapplied_edits()?.is_empty() && class::waiting::read(dir).is_none())
    }

    /// Returns whether the recorded marks wait for an answer of the instructor.
    pub fn has_questions(&self) -> bool {
        let mut students = self.class.state.students.iter();
        students.any(|student| {
            let outcome = self.class.state.marks.get(&student.id);
            let is_held =
                outcome.is_some_and(|it| matches!(it.status, Status::Held | Status::Conflict));
            is_held || self.lacks_zero(student.id.as_str())
        })
    }

    /// Returns whether the student with this ID is absent after the late period, and has no 0 yet.
    pub fn lacks_zero(&self, student: &str) -> bool {
        let Ok(student) = self.student(student) else {
            return false;
        };
        let outcome = self.class.state.marks.get(&student.id);
        let is_absent = outcome.is_some_and(|it| it.status == Status::Absent && !it.counts_as_zero);

        let due = student.last_due_date(&self.catalog).filter(|_| is_absent);
        let end = due.map(|due| late::find_end_of_period(self.rules(), due).unwrap_or(due));
        end.is_some_and(|end| end < Timestamp::now())
    }

    /// Reads the deductions. Those of the rubrics come first, and the others follow in the order of
    /// their creation.
    pub fn deductions(&self) -> Result<Vec<Deduction>, CohortError> {
        let files = MarkerFiles::read_for(&self.class.dir, None)?;
        Ok(self.store(&files).rules.deductions.list)
    }

    /// Reads the hand marks of the whole class, and returns how far each student has been marked,
    /// sorted by ID.
    pub fn overview(&self) -> Result<Vec<Progress>, CohortError> {
        let files = MarkerFiles::read(&self.class.dir)?;
        let store = self.store(&files);

        let mut overview = Vec::new();
        for student in &self.class.state.students {
            let version = student.counted_version();

            let history = store.history(student);
            let standing = store.standing(student, &history, &version)?;

            // A stage says how far one criterion is marked, such as unmarked or disputed.
            let mut stages = BTreeMap::new();
            for (name, marks) in self.list_criterion_marks(student, &standing) {
                stages.insert(name, marks.stage);
            }

            let has_earlier = standing.other_work.iter().any(|it| standing.is_open(it));
            overview.push(Progress {
                student: student.id.clone(),
                name: student.name_or_id().to_owned(),
                team: team_of(student),
                criteria: stages,
                has_earlier,
                is_excused: self.is_excused(student.id.as_str()),
            });
        }
        Ok(overview)
    }

    /// Reads all markers' points and comments for the student with this ID.
    pub fn marks(&self, student: &str) -> Result<Marks, CohortError> {
        let student = self.student(student)?;
        self.read_marks(student, &student.counted_version())
    }

    /// Reads the points and comments on `upload`, if another upload of the student counts now. A
    /// marker may still have the replaced upload open. Returns `None` if `upload` counts.
    ///
    /// # Errors
    ///
    /// Fails with [`CohortError::Marking`] if `upload` is not one of the student's uploads.
    pub fn marks_on_replaced_upload(
        &self,
        student: &str,
        upload: &str,
    ) -> Result<Option<Marks>, CohortError> {
        let student = self.student(student)?;
        if upload == student.counted_version() {
            return Ok(None);
        }
        self.require_own_upload(student, upload)?;

        // Marks are carried over only to the upload that counts.
        let mut marks = self.read_marks(student, upload)?;
        marks.earlier.clear();
        Ok(Some(marks))
    }

    /// Reads the marks of `student` as they stand for the upload with this `version`.
    fn read_marks(&self, student: &Student, version: &str) -> Result<Marks, CohortError> {
        let files = MarkerFiles::read_for(&self.class.dir, Some(student))?;
        let store = self.store(&files);

        let history = store.history(student);
        let standing = store.standing(student, &history, version)?;

        let comments = standing.current_comments().into_iter();
        Ok(Marks {
            criteria: self.list_criterion_marks(student, &standing),
            comments: comments
                .map(|(entry, remark)| Comment::new(entry, remark))
                .collect(),
            earlier: standing.describe_earlier(&self.class),
            problems: history.problems.iter().map(translate_stored).collect(),
        })
    }

    /// Returns the student's points for each criterion, by the criterion's name. The criteria of an
    /// exercise that was not handed in need no points.
    fn list_criterion_marks(
        &self,
        student: &Student,
        standing: &Standing<'_>,
    ) -> BTreeMap<String, CriterionMarks> {
        let mut marks_by_name = BTreeMap::new();
        for criterion in &self.criteria {
            let mut marks = standing.criterion_marks(criterion);
            if marks.stage == Stage::Unmarked && !has_handed_in(student, &criterion.exercise) {
                marks.stage = Stage::Missing;
            }
            marks_by_name.insert(criterion.name.clone(), marks);
        }
        marks_by_name
    }

    /// Returns the hand marks in the markers' `files`.
    pub(crate) fn store<'a>(&'a self, files: &'a MarkerFiles) -> Store<'a> {
        Store::new(&self.class, &self.catalog, files)
    }

    pub(crate) fn student(&self, id: &str) -> Result<&Student, RequestError> {
        let students = &self.class.state.students;
        match students.binary_search_by(|student| student.id.as_str().cmp(id)) {
            Ok(index) => Ok(&students[index]),
            Err(_) => Err(RequestError::UnknownStudent { id: id.to_owned() }),
        }
    }

    fn criterion(&self, name: &str) -> Result<&ManualCriterion, RequestError> {
        let found = self.criteria.iter().find(|it| it.name == name);
        found.ok_or_else(|| RequestError::UnknownCriterion {
            name: name.to_owned(),
        })
    }
}

/// Returns the IDs of the students whom `adjustments.toml` excuses. While that file has a mistake,
/// these are the students who were excused in the last run.
fn list_excused(class: &Class, catalog: &Catalog) -> BTreeSet<String> {
    if let Ok(decisions) = adjustments::parse(class, catalog.rules.scale) {
        return decisions.excused.into_keys().collect();
    }

    let outcomes = class.state.marks.iter();
    let excused = outcomes.filter(|(_, outcome)| outcome.status == Status::Excused);
    excused.map(|(id, _)| id.to_string()).collect()
}

/// Returns whether the upload that counts for `student` may have files for `exercise`.
fn has_handed_in(student: &Student, exercise: &ExerciseId) -> bool {
    let Some(upload) = &student.upload else {
        return false;
    };
    let is_readable = !upload.key.is_empty();
    let lacks_exercise = upload.work.get(exercise) == Some(&None);
    is_readable && !lacks_exercise
}

/// Returns the name of the student's team, which is empty for a placeholder such as `none`.
pub(crate) fn team_of(student: &Student) -> String {
    if is_placeholder(&student.team) {
        return String::new();
    }
    student.team.clone()
}
