//! One class as a part of a term: its recorded marks, and what free late days do to them.

use std::fmt::Display;
use std::io;
use std::path::Path;

use jiff::Timestamp;

use super::ReadCatalog;
use crate::adjustments::{self, ADJUSTMENTS, NO_UPLOAD};
use crate::entry::{Entry, Marker};
use crate::hand_marks::HAND_MARKS;
use crate::rubrics::APPLIED_RUBRICS;
use crate::{Attention, Class, CohortError, Concern, Status, Student, storage};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, read_rules};
use moulinette_model::adjustment::{Adjustment, Choice, Decisions};
use moulinette_model::exact::Exact;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::{Points, Weight};
use moulinette_model::rules::{AttemptRule, CourseRules};
use moulinette_model::term::{TermEntry, Work};
use moulinette_score as score;

/// A graded assignment.
pub(super) struct Graded {
    /// The assignment's name, or the directory's if the class has none.
    pub name: String,
    pub class: Class,
    /// The rules with which the marks were recorded.
    pub rules: CourseRules,
    /// The course with the rubrics of the recorded marks.
    course: Course,
    decisions: Decisions,
    /// Present if free late days may change a mark.
    catalog: Option<Catalog>,
}

impl Graded {
    /// Reads the class in `dir`, which was graded with `course`.
    pub fn open(dir: &Path, course: &Course) -> Result<Self, CohortError> {
        let (class, mut course) = (Class::open(dir)?, course.clone());
        class.manifest.rubrics.apply_all(&mut course, dir);
        let mut rules = read_rules(&course).map_err(|error| other_course(dir, &error))?;
        rules
            .selected_assignment
            .clone_from(&class.manifest.assignment);
        let folder = fs_err::canonicalize(dir)?;
        let folder = folder.file_name().unwrap_or_default().to_string_lossy();
        Ok(Self {
            name: class
                .manifest
                .assignment
                .clone()
                .unwrap_or_else(|| folder.into_owned()),
            decisions: adjustments::parse(&class, rules.scale)?,
            class,
            rules,
            course,
            catalog: None,
        })
    }

    /// Returns the latest due date of the exercises, for a student without a date of their own.
    pub fn due(&self) -> Option<Timestamp> {
        self.due_of(&Student::default())
    }

    fn due_of(&self, student: &Student) -> Option<Timestamp> {
        let exercises = self.class.manifest.settings.exercises.keys();
        exercises
            .filter_map(|id| student.due_date(&self.rules, id))
            .max()
    }

    /// Reports edits that are not applied, and uploads that are nobody's.
    pub fn review(&self) -> Result<Vec<Attention>, CohortError> {
        let dir = self.class.dir.display();
        let edits = self.unapplied_edits()?.into_iter().map(|file| {
            let text = format!("your edits of `{file}` are not in the marks; run `moulinette rescore {dir} --apply`");
            self.note(Concern::Pending, &text)
        });
        let unmatched = self
            .class
            .manifest
            .students
            .iter()
            .filter(|student| student.unmatched);
        let unmatched = unmatched
            .filter_map(|student| student.upload.as_ref())
            .map(|upload| {
                let text = format!(
                    "`{}` is left out until the roster says whose it is",
                    upload.name
                );
                self.note(Concern::Unmatched, &text)
            });
        Ok(edits.chain(unmatched).collect())
    }

    /// Returns the files that the instructor has edited since the marks were recorded.
    fn unapplied_edits(&self) -> io::Result<Vec<String>> {
        let rubrics = self.class.edited_rubrics()?.into_iter();
        let mut files =
            Vec::from_iter(rubrics.map(|(name, _)| format!("{APPLIED_RUBRICS}/{name}")));
        let adjustments = storage::read(&self.class.dir.join(ADJUSTMENTS))?.unwrap_or_default();
        if adjustments != self.class.manifest.adjustments.as_bytes() {
            files.push(ADJUSTMENTS.to_owned());
        }
        // Without the file, a class keeps the sheet that it has.
        let sheet = storage::read(&self.class.dir.join(HAND_MARKS))?;
        if sheet.is_some_and(|sheet| sheet != self.class.manifest.hand_marks.as_bytes()) {
            files.push(HAND_MARKS.to_owned());
        }
        Ok(files)
    }

    /// Reads the exercises and their rubrics, unless no attempt that could count was late.
    pub fn prepare_scoring(&mut self, read: &ReadCatalog<'_>) -> Result<(), CohortError> {
        let Class { dir, manifest } = &self.class;
        if !manifest
            .students
            .iter()
            .any(|student| self.may_use_free_days(student))
        {
            return Ok(());
        }
        let catalog = read(&self.course, &self.class.exercises());
        let mut catalog = catalog.map_err(|error| other_course(dir, &error))?;
        let mut graded = manifest.settings.exercises.iter();
        if let Some((id, _)) =
            graded.find(|(id, key)| catalog.packages.get(*id).is_none_or(|it| it.key != **key))
        {
            let dir = dir.display();
            return Err(CohortError::Input(format!(
                "`{dir}` was graded with other checks for {id}, so free late days cannot be applied to it; use \
                 the same program and `--course`, or grade again with `moulinette cohort --output {dir}`"
            )));
        }
        catalog
            .rules
            .selected_assignment
            .clone_from(&manifest.assignment);
        self.catalog = Some(catalog);
        Ok(())
    }

    /// Returns the scorer of the class, if [`Self::prepare_scoring`] found a use for it.
    pub fn marker(&self) -> Result<Option<Marker<'_>>, CohortError> {
        let marker = self
            .catalog
            .as_ref()
            .map(|catalog| Marker::new(&self.class, catalog));
        marker.transpose()
    }

    fn may_use_free_days(&self, student: &Student) -> bool {
        let outcome = self.class.manifest.marks.get(&student.id);
        let choice = self.decisions.choices.get(student.id.as_str()).copied();
        let is_best =
            choice.unwrap_or(Choice::Rule(self.rules.attempts)) == Choice::Rule(AttemptRule::Best);
        outcome.is_some_and(|outcome| outcome.days_late > 0 || (is_best && outcome.attempts > 1))
    }

    /// Returns the recorded work of the student at `place` in the class, and adds to `attention`.
    pub fn entry(
        &self,
        place: Option<usize>,
        weight: Weight,
        attention: &mut Vec<Attention>,
    ) -> TermEntry {
        let student = place.map(|place| &self.class.manifest.students[place]);
        let work = match student.map(|student| self.recorded(student)) {
            Some(Ok(Work::Missing)) => {
                attention.push(self.note(Concern::Absent, "no upload, which counts as 0"));
                Work::Missing
            }
            Some(Ok(work)) => work,
            Some(Err(reason)) => {
                attention.push(self.note(Concern::Pending, &reason));
                Work::Pending
            }
            None => {
                let text = "not in this class, which counts as 0; to excuse the work, add the student to its roster";
                attention.push(self.note(Concern::Roster, text));
                Work::Missing
            }
        };
        TermEntry {
            assignment: self.name.clone(),
            weight,
            due: student.map_or_else(|| self.due(), |student| self.due_of(student)),
            work,
            is_dropped: false,
        }
    }

    /// Returns the work of `student`, or the reason why its mark is not final.
    fn recorded(&self, student: &Student) -> Result<Work, String> {
        let (manifest, dir) = (&self.class.manifest, self.class.dir.display());
        let Some(outcome) = manifest
            .marks
            .get(&student.id)
            .filter(|_| manifest.unannounced.is_none())
        else {
            return Err(format!(
                "grading did not finish; run `moulinette cohort --output {dir}`"
            ));
        };
        if let Some(reason) = self.decisions.excused.get(student.id.as_str()) {
            return Ok(Work::Excused(reason.clone()));
        }
        let has = |concern| student.attention.iter().any(|item| item.concern == concern);
        let marks = &outcome.marks;
        let problem = match (
            outcome.status,
            settled(outcome.status, marks.overall, marks.at_most),
        ) {
            _ if has(Concern::Failed) => "an upload could not be read".to_owned(),
            (Status::Absent, _) if has(Concern::Doubtful) => {
                "an upload may be this student's".to_owned()
            }
            (Status::Absent, _) if has(Concern::Conflict) => {
                "the LMS shows work that the class lacks".to_owned()
            }
            (Status::Absent, _) => return Ok(Work::Missing),
            (_, Some(mark)) => {
                let applied = self
                    .applied(student, outcome.attempt)
                    .map_err(|error| error.to_string())?;
                let is_set = manifest
                    .settings
                    .exercises
                    .keys()
                    .all(|id| is_replaced(&applied, id));
                let charged = if is_set { 0 } else { outcome.days_late };
                return Ok(Work::Marked {
                    before: mark,
                    mark,
                    days_late: outcome.days_late,
                    free_days: 0,
                    kept_percent: self.kept_percent(charged),
                    adjustments: applied,
                });
            }
            (Status::Awaiting, _) => {
                return Err(format!(
                    "awaiting hand marks; fill in `{dir}/{HAND_MARKS}`, then run `moulinette rescore {dir} --apply`"
                ));
            }
            (status, None) => format!("the status is `{status}`"),
        };
        Err(format!(
            "{problem}; see `{}`",
            self.class.dir.join("index.html").display()
        ))
    }

    /// Spends up to `left` free days on the `work` of the student at `place`. If its mark is then
    /// undecided, makes it pending and returns the reason.
    pub fn spend(
        &self,
        marker: &Marker<'_>,
        place: usize,
        left: u32,
        work: &mut Work,
    ) -> Result<Option<Attention>, CohortError> {
        let student = &self.class.manifest.students[place];
        let before = match *work {
            Work::Marked { before, .. } if self.may_use_free_days(student) => before,
            _ => return Ok(None),
        };
        let score = |days| marker.mark_with_free_days(student, days);
        let (mut entry, mut days) = (score(left)?, left);
        // A later attempt may now be the best. It takes more days only if that raises the mark.
        if entry.row.attempt != self.class.manifest.marks[&student.id].attempt {
            for fewer in self.charged_days(&score(0)?)?..entry.row.days_late.min(left) {
                let other = score(fewer)?;
                if (other.row.mark, other.row.mark_at_most)
                    == (entry.row.mark, entry.row.mark_at_most)
                {
                    (entry, days) = (other, fewer);
                    break;
                }
            }
        }
        let row = &entry.row;
        let Some(mark) = settled(row.status, row.mark, row.mark_at_most) else {
            *work = Work::Pending;
            let text = format!(
                "with free late days, the status is `{}`: {}",
                row.status, row.reason
            );
            return Ok(Some(self.note(Concern::Pending, &text)));
        };
        let charged = self.charged_days(&entry)?;
        *work = Work::Marked {
            before,
            mark,
            days_late: row.days_late,
            free_days: days.min(charged),
            kept_percent: self.kept_percent(charged.saturating_sub(days)),
            adjustments: self.applied(student, row.attempt)?,
        };
        Ok(None)
    }

    /// Returns the days late of the latest exercise whose mark no adjustment replaces.
    fn charged_days(&self, Entry { row, card }: &Entry<'_>) -> Result<u32, CohortError> {
        let applied = self.applied(row.student, row.attempt)?;
        let exercises = card.iter().flat_map(|card| &card.exercises);
        let charged = exercises
            .filter(|it| row.exercises.contains_key(&it.id) && !is_replaced(&applied, &it.id));
        Ok(charged
            .filter_map(|it| Some(it.late.as_ref()?.days))
            .max()
            .unwrap_or(0))
    }

    /// Returns the adjustments that apply to the student's attempt with this number.
    fn applied(
        &self,
        student: &Student,
        attempt: Option<usize>,
    ) -> Result<Vec<Adjustment>, CohortError> {
        let upload =
            attempt.map(|number| &self.class.manifest.uploads[student.attempts[number - 1].upload]);
        let key = upload.map_or(NO_UPLOAD, |upload| &upload.key);
        Ok(adjustments::select(&self.class, &self.decisions, student, key)?.0)
    }

    fn kept_percent(&self, days_late: u32) -> Points {
        score::kept_share(&self.rules.late, days_late)
            .times(&Exact::full())
            .round()
    }

    pub fn note(&self, concern: Concern, text: &str) -> Attention {
        Attention::new(concern, format!("{}: {text}", self.name))
    }
}

fn is_replaced(adjustments: &[Adjustment], exercise: &ExerciseId) -> bool {
    adjustments
        .iter()
        .any(|adjustment| adjustment.replaces(exercise))
}

/// Returns the mark if it is final. An adjustment can make the bounds of a provisional one meet.
fn settled(status: Status, mark: Option<Points>, at_most: Option<Points>) -> Option<Points> {
    mark.filter(|_| status.has_mark() && (status != Status::Provisional || mark == at_most))
}

fn other_course(dir: &Path, error: &dyn Display) -> CohortError {
    CohortError::Input(format!(
        "the rubrics of `{}` do not fit this course; give the `--course` that it was graded with\n\n{error}",
        dir.display()
    ))
}
