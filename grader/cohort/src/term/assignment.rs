//! One class as a part of a term: its recorded marks, and the effect of free late days on them.

use std::collections::BTreeSet;
use std::error::Error;
use std::path::Path;

use jiff::Timestamp;

use super::TermError;
use crate::decisions::adjustments;
use crate::export::{self, Dispute};
use crate::{Attention, Class, CohortError, Concern, Status, Student, StudentId};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, read_rules};
use moulinette_model::adjustment::{Adjustment, Decisions};
use moulinette_model::advise;
use moulinette_model::exact::Exact;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_score as score;

mod free_days;
mod recorded;

/// An assignment of the term, with the class that holds its marks.
pub(super) struct GradedAssignment {
    /// The name of the assignment, or the name of the directory if the class has no assignment.
    pub(super) name: String,
    pub(super) class: Class,
    /// The rules with which the marks were recorded.
    pub(super) rules: CourseRules,
    /// The course with the rubrics of the recorded marks.
    course: Course,
    decisions: Decisions,
    /// The grades, locks and excuses that teachers entered directly in the LMS.
    disputes: Vec<Dispute>,
    /// The students whose mark is pending until it is sent as a grade.
    unsent: BTreeSet<StudentId>,
    /// The exercises, for scoring late work again. `None` if free late days cannot change a mark.
    catalog: Option<Catalog>,
}

impl GradedAssignment {
    /// Reads the class directory `dir`, which was graded with `course`, as one assignment of a
    /// term. Fails if the class's stored rubrics do not fit `course`.
    pub(super) fn open(dir: &Path, course: &Course) -> Result<Self, CohortError> {
        let class = Class::open(dir)?;

        // Use the rubrics and settings that the class was scored with, in place of the course's.
        let mut course = course.clone();
        class.state.rubrics.apply_all(&mut course, dir);

        let mut rules = read_rules(&course).map_err(|error| wrong_course(dir, error))?;
        rules
            .selected_assignment
            .clone_from(&class.state.assignment);

        let folder = fs_err::canonicalize(dir)?;
        let name = match &class.state.assignment {
            Some(name) => name.clone(),
            None => folder.file_name().unwrap_or_default().display().to_string(),
        };

        let decisions = adjustments::parse(&class, rules.scale)?;
        Ok(Self {
            name,
            class,
            rules,
            course,
            decisions,
            disputes: export::read_disputes(dir, None)?,
            unsent: BTreeSet::new(),
            catalog: None,
        })
    }

    /// Returns the latest due date of the exercises, without any student's extension or section.
    pub(super) fn due(&self) -> Option<Timestamp> {
        self.due_of(&Student::default())
    }

    /// Returns the latest due date of the exercises for `student`.
    fn due_of(&self, student: &Student) -> Option<Timestamp> {
        let exercises = self.class.state.settings.exercises.keys();
        exercises
            .filter_map(|id| student.due_date(&self.rules, id))
            .max()
    }

    /// Returns a remark for each file that was edited since the marks were recorded, and for each
    /// upload that belongs to no student.
    pub(super) fn review_edits_and_uploads(&self) -> Result<Vec<Attention>, CohortError> {
        let rescore = advise!("rescore {} --apply", self.class.dir.display());
        let mut notes = Vec::new();
        for file in self.class.unapplied_edits()? {
            let text = format!("your edits of `{file}` are not in the marks; run `{rescore}`");
            notes.push(self.note(Concern::Pending, &text));
        }

        for student in &self.class.state.students {
            if student.is_unmatched_author
                && let Some(upload) = &student.upload
            {
                let text = format!(
                    "`{}` is left out until the roster says whose it is",
                    upload.name
                );
                notes.push(self.note(Concern::Unmatched, &text));
            }
        }
        Ok(notes)
    }

    /// In a synced class, makes each mark for uploaded work pending that Moodle does not have.
    pub(super) fn hold_back_unsent_marks(&mut self) -> Result<(), CohortError> {
        let state = &self.class.state;
        if !state.is_synced() {
            return Ok(());
        }

        let sent_marks = export::read_sent_marks(&self.class.dir)?;
        for (id, outcome) in &state.marks {
            let is_in_moodle = sent_marks.get(id) == outcome.marks.overall.as_ref()
                || state.teachers_grades.contains_key(id);

            // Nothing can be sent to a suspended student.
            if outcome.attempt.is_some() && !is_in_moodle && !state.unlisted.contains(id) {
                self.unsent.insert(id.clone());
            }
        }
        Ok(())
    }

    /// Returns the adjustments that apply to an attempt of `student`. `attempt` is the number of
    /// the attempt, from 1, or `None` if no attempt counts.
    fn applied_adjustments(
        &self,
        student: &Student,
        attempt: Option<usize>,
    ) -> Result<Vec<Adjustment>, CohortError> {
        let (applied, _remarks) =
            adjustments::select(&self.class, &self.decisions, student, attempt)?;
        Ok(applied)
    }

    /// Returns the percentage of a mark that remains after the late deduction for `days_late` days.
    fn kept_percent(&self, days_late: u32) -> Points {
        score::fraction_after_penalty(&self.rules.late, days_late)
            .times(&Exact::hundred())
            .round()
    }

    /// Returns a remark that starts with the name of the assignment.
    pub(super) fn note(&self, concern: Concern, text: &str) -> Attention {
        Attention::new(concern, format!("{}: {text}", self.name))
    }
}

/// Returns whether one of `adjustments` sets the mark of `exercise`. Handing in that exercise late
/// then costs nothing.
fn is_replaced(adjustments: &[Adjustment], exercise: &ExerciseId) -> bool {
    adjustments
        .iter()
        .any(|adjustment| adjustment.replaces(exercise))
}

/// Returns `mark` if it is final, and otherwise `None`. A provisional mark is final if an
/// adjustment has made it equal to its upper bound, `at_most`.
fn final_mark(status: Status, mark: Option<Points>, at_most: Option<Points>) -> Option<Points> {
    let may_still_rise = status == Status::Provisional && mark != at_most;
    if !status.has_mark() || may_still_rise {
        return None;
    }
    mark
}

fn wrong_course(dir: &Path, source: impl Into<Box<dyn Error + Send + Sync>>) -> TermError {
    TermError::WrongCourse {
        dir: dir.to_owned(),
        source: source.into(),
    }
}
