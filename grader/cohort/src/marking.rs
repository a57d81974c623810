//! The points and comments that markers keep in the folder `marks/` of a class.
//!
//! Each marker adds entries to files of their own, and nobody else writes to those. An entry names
//! the upload that its marker saw, and counts only for the same files. [`Marking`] reads and saves
//! the entries at once. They reach grades and reports with the next [`Update`](crate::Update).
//!
//! | Step | Modules |
//! |---|---|
//! | Read and extend the files | `entry`, `logs`, `edit` |
//! | Keep the entries on the work that counts | `standing` |
//! | Work out each marker's points | `tally`, `deductions` |
//! | Compare them, and fill in the scorecard | `standing`, `scoring` |
//! | Show the files, and what a resubmission changed | `work`, `earlier`, `lines` |

use std::collections::BTreeMap;
use std::path::Path;
use std::time::SystemTime;

use super::hand_marks::HandSheet;
use super::layout::{HAND_MARKS, STATE_FILE};
use super::matching::spellings::is_placeholder;
use super::{Class, CohortError, Student, Update, files};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::{HandMark, HandMarks};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

mod deductions;
mod earlier;
mod edit;
mod entry;
mod error;
mod lines;
mod logs;
mod scoring;
mod standing;
mod tally;
mod views;
mod work;

pub use edit::{DeductionEdit, Edit};
pub use entry::{InvalidName, MarkerName};
pub use error::RequestError;
pub(super) use logs::Logs;
pub use moulinette_model::comment::Place;
pub use moulinette_report::notes::{Note, NoteKind};
pub(super) use standing::Standing;
pub(super) use tally::Rules;
pub use views::{
    Comment, CriterionMarks, Deduction, Earlier, Effect, FileChange, Given, ManualCriterion, Marks,
    Progress, Stage,
};
pub use work::{ExerciseFiles, File, LeftOut, Work};

/// A class that is open for marking. It holds no lock, so the class can be graded meanwhile.
///
/// The cost of the methods that take a student does not depend on the size of the class.
pub struct Marking {
    class: Class,
    catalog: Catalog,
    criteria: Vec<ManualCriterion>,
    sheet: HandSheet,
    starters: BTreeMap<ExerciseId, work::Starter>,
    modified: [Option<SystemTime>; 2],
}

impl Marking {
    /// Opens `class`, whose exercises and rubrics are those of `catalog`.
    ///
    /// # Errors
    ///
    /// Fails if `hand-marks.csv` is not a sheet, or a translation of a starter is invalid.
    pub fn open(class: Class, course: &Course, catalog: Catalog) -> Result<Self, CohortError> {
        let modified = find_modification_times(&class.dir);
        let (class, sheet) = Update::preview_sheet(class, &catalog)?;

        let mut starters = BTreeMap::new();
        for id in class.exercises() {
            let starter = work::read_starter(course, &id)?;
            starters.insert(id, starter);
        }

        Ok(Self {
            criteria: ManualCriterion::list(&catalog),
            class,
            catalog,
            sheet,
            starters,
            modified,
        })
    }

    /// Returns whether the class or its sheet has changed, so that it must be opened again.
    pub fn is_outdated(&self) -> bool {
        find_modification_times(&self.class.dir) != self.modified
    }

    /// Returns the class.
    pub fn class(&self) -> &Class {
        &self.class
    }

    /// Returns the criteria that are marked by hand.
    pub fn criteria(&self) -> &[ManualCriterion] {
        &self.criteria
    }

    /// Reads the deductions, and returns them in the order of their creation.
    pub fn deductions(&self) -> Result<Vec<Deduction>, CohortError> {
        Ok(Logs::read_for(&self.class.dir, None)?.deductions().list)
    }

    /// Reads the marks of the whole class, and returns each student's progress, sorted by ID.
    pub fn overview(&self) -> Result<Vec<Progress>, CohortError> {
        let logs = Logs::read(&self.class.dir)?;
        let rules = Rules::new(&self.catalog, &logs);

        let mut overview = Vec::new();
        for student in &self.class.state.students {
            let history = logs.history(student);
            let version = files::version(student.upload.as_ref());
            let standing = Standing::new(&self.class, &rules, &history, &version);
            let sheet = self.sheet_marks(student)?;

            let mut criteria = BTreeMap::new();
            for criterion in &self.criteria {
                let stage = judge(&standing, student, criterion, &sheet).stage;
                criteria.insert(criterion.name.clone(), stage);
            }
            let mut earlier = standing.earlier.iter();
            overview.push(Progress {
                student: student.id.clone(),
                name: student.name_or_id().to_owned(),
                team: team_of(student),
                criteria,
                has_earlier: earlier.any(|group| standing.is_open(group, &sheet)),
            });
        }
        Ok(overview)
    }

    /// Reads all markers' points and comments for the student with this ID.
    pub fn marks(&self, student: &str) -> Result<Marks, CohortError> {
        let student = self.student(student)?;
        let logs = Logs::read_for(&self.class.dir, Some(student))?;
        let rules = Rules::new(&self.catalog, &logs);
        let history = logs.history(student);
        let version = files::version(student.upload.as_ref());
        let standing = Standing::new(&self.class, &rules, &history, &version);
        let sheet = self.sheet_marks(student)?;
        let commented = self.sheet_comments(student)?;

        let mut criteria = BTreeMap::new();
        for criterion in &self.criteria {
            let mut marks = judge(&standing, student, criterion, &sheet);
            if let Some(cell) = commented
                .get(&criterion.exercise)
                .and_then(|it| it.get(&criterion.id))
            {
                marks.sheet_comment.clone_from(&cell.comment);
            }
            criteria.insert(criterion.name.clone(), marks);
        }
        let comments = standing.current.values().flat_map(|tally| tally.comments());
        Ok(Marks {
            criteria,
            comments: comments
                .map(|(entry, remark)| Comment::new(entry, remark))
                .collect(),
            earlier: standing.describe_earlier(&self.class, &version, &sheet),
            problems: history.problems.clone(),
        })
    }

    fn student(&self, id: &str) -> Result<&Student, CohortError> {
        let students = &self.class.state.students;
        match students.binary_search_by(|student| student.id.as_str().cmp(id)) {
            Ok(index) => Ok(&students[index]),
            Err(_) => Err(RequestError::UnknownStudent { id: id.to_owned() }.into()),
        }
    }

    fn criterion(&self, name: &str) -> Result<&ManualCriterion, CohortError> {
        let found = self.criteria.iter().find(|it| it.name == name);
        found.ok_or_else(|| {
            RequestError::UnknownCriterion {
                name: name.to_owned(),
            }
            .into()
        })
    }

    /// Returns the points in `hand-marks.csv` that apply to the student's work.
    fn sheet_marks(&self, student: &Student) -> Result<HandMarks, CohortError> {
        self.select_cells(student, &HandMarks::new())
    }

    /// Returns the comments in `hand-marks.csv` that the student will read. Their points mean nothing.
    fn sheet_comments(&self, student: &Student) -> Result<HandMarks, CohortError> {
        // The sheet holds a comment back until its criterion has points.
        let mut zeros = HandMarks::new();
        for criterion in &self.criteria {
            let zero = HandMark {
                points: Points::ZERO,
                comment: String::new(),
            };
            let of_exercise = zeros.entry(criterion.exercise.clone()).or_default();
            of_exercise.insert(criterion.id.clone(), zero);
        }
        self.select_cells(student, &zeros)
    }

    fn select_cells(&self, student: &Student, given: &HandMarks) -> Result<HandMarks, CohortError> {
        let version = files::version(student.upload.as_ref());
        let (key, _) = files::keys(&version);
        Ok(self.sheet.select(&self.class, student, key, given)?.marks)
    }
}

/// Like [`Standing::judge`], but asks for no points on an exercise that was not handed in.
fn judge(
    standing: &Standing<'_>,
    student: &Student,
    criterion: &ManualCriterion,
    sheet: &HandMarks,
) -> CriterionMarks {
    let is_missing = student.upload.as_ref().is_none_or(|upload| {
        upload.key.is_empty() || upload.work.get(&criterion.exercise) == Some(&None)
    });

    let mut marks = standing.judge(criterion, sheet);
    if is_missing && marks.stage == Stage::Unmarked {
        marks.stage = Stage::Missing;
    }
    marks
}

fn team_of(student: &Student) -> String {
    if is_placeholder(&student.team) {
        return String::new();
    }
    student.team.clone()
}

fn find_modification_times(dir: &Path) -> [Option<SystemTime>; 2] {
    [STATE_FILE, HAND_MARKS].map(|name| dir.join(name).metadata().ok()?.modified().ok())
}
