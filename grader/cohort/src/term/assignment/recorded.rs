//! Reads a student's work on an assignment from the marks that its class recorded.

use std::path::PathBuf;

use super::{GradedAssignment, final_mark, is_replaced};
use crate::decisions::adjustments;
use crate::disk::layout::{ADJUSTMENTS, HAND_MARKS};
use crate::export::Dispute;
use crate::outputs::PAGE;
use crate::uploads::worksheet_wording::Stage;
use crate::{Attention, CohortError, Concern, Outcome, Row, Status, Student};
use moulinette_model::advise;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::term::{TermEntry, Work};

/// The kinds of attention in a class that make a mark questionable, the most urgent first. The
/// term's attention list repeats these kinds.
const DOUBTS: [Concern; 7] = [
    Concern::Conflict,
    Concern::Unmatched,
    Concern::Signature,
    Concern::Empty,
    Concern::Attempts,
    Concern::Time,
    Concern::Roster,
];

/// The reason why a student's mark is not final. Each variant has the path of the class directory
/// or of the class page, for the advice.
#[derive(Debug, thiserror::Error)]
enum NotFinal {
    #[error("grading did not finish; run `{cohort}`", cohort = advise!("cohort --output {}", dir.display()))]
    Unfinished { dir: PathBuf },
    #[error(
        "awaiting hand marks; fill in `{dir}/{HAND_MARKS}` or use `{mark}`, then run `{rescore}`",
        mark = advise!("mark {}", dir.display()),
        rescore = advise!("rescore {} --apply", dir.display())
    )]
    AwaitingHandMarks { dir: PathBuf },
    #[error("an upload could not be read; see `{page}`")]
    UnreadableUpload { page: PathBuf },
    #[error("an upload may be this student's; see `{page}`")]
    DoubtfulUpload { page: PathBuf },
    #[error("the LMS shows work that the class lacks; see `{page}`")]
    MissingUpload { page: PathBuf },
    #[error(
        "reopened in Moodle, whose download lacks the earlier attempt; grade the next one, or give a mark in \
         `{dir}/{ADJUSTMENTS}`"
    )]
    Reopened { dir: PathBuf },
    #[error("the mark waits for your decision; for the reason and the remedy, see `{page}`")]
    WaitingDecision { page: PathBuf },
    #[error("{fact}; see `{page}`")]
    Disputed { fact: String, page: PathBuf },
    #[error("Moodle shows something that the mark may not reflect; see `{page}`")]
    HeldBack { page: PathBuf },
    #[error(
        "the mark has not been sent as a grade; run `{sync}`",
        sync = advise!("sync {} --grades --apply", dir.display())
    )]
    Unsent { dir: PathBuf },
    #[error(
        "Moodle's gradebook excludes or drops this grade; excuse the student in \
         `{dir}/{ADJUSTMENTS}`, or undo that in Moodle"
    )]
    Excluded { dir: PathBuf },
    #[error("the status is `{status}`; see `{page}`")]
    OtherStatus { status: Status, page: PathBuf },
    #[error(transparent)]
    Adjustments(#[from] CohortError),
}

impl GradedAssignment {
    /// Returns a student's result for this assignment, with the mark that the class recorded, its
    /// weight and its due date. Also returns a remark if the work is missing or pending, or if the
    /// mark is questionable.
    ///
    /// `index_in_class` is the student's index in the class, or `None` if the class lacks the
    /// student. `rules` are the rules of the whole term.
    pub(crate) fn entry(
        &self,
        index_in_class: Option<usize>,
        rules: &CourseRules,
    ) -> (TermEntry, Option<Attention>) {
        let mut entry = TermEntry {
            assignment: self.name.clone(),
            category: rules
                .assignment_category(&self.name)
                .unwrap_or_default()
                .to_owned(),
            weight: rules.assignment_weight(&self.name),
            due: None,
            work: Work::Missing,
            is_dropped: false,
        };
        let Some(index_in_class) = index_in_class else {
            entry.due = self.due();
            let text = "not in this class, which counts as 0; to excuse the work, add the student to its roster";
            return (entry, Some(self.note(Concern::Roster, text)));
        };

        let student = &self.class.state.students[index_in_class];
        entry.due = self.due_of(student);

        let drops_marks = rules
            .term
            .groups()
            .iter()
            .any(|it| it.name == entry.category && it.drop_lowest > 0);
        let remark = match self.recorded_work(student, drops_marks) {
            Ok(Work::Missing) => Some(self.note(Concern::Absent, "no upload, which counts as 0")),
            // The mark counts, but repeat any warning that the class has about the mark.
            Ok(work) => {
                entry.work = work;
                self.repeat_doubt(student)
            }
            Err(reason) => {
                entry.work = Work::Pending;
                Some(self.note(Concern::Pending, &reason.to_string()))
            }
        };
        (entry, remark)
    }

    /// Returns a remark if the class's attention list names the student for a reason such as an
    /// uncertain submission time. The mark still counts.
    fn repeat_doubt(&self, student: &Student) -> Option<Attention> {
        let outcome = self.class.state.marks.get(&student.id)?;
        let page = self.class.dir.join(PAGE);

        if !outcome.status.has_mark() {
            return None;
        }

        let most_urgent = DOUBTS
            .into_iter()
            .find(|doubt| outcome.concerns.contains(doubt))?;
        let text = format!("the mark counts, but is in doubt; see `{}`", page.display());
        Some(self.note(most_urgent, &text))
    }

    fn is_set_by_hand(&self, student: &Student, outcome: &Outcome) -> bool {
        adjustments::sets_mark(&self.class, &self.decisions, student, outcome.attempt)
    }

    /// Returns a fact in the LMS about the student that the mark in `outcome` does not settle.
    fn find_dispute(&self, student: &Student, outcome: &Outcome) -> Option<&Dispute> {
        let row = Row {
            is_set_by_hand: self.is_set_by_hand(student, outcome),
            ..Row::recorded(student, outcome, &self.rules)
        };

        let mut disputes = self.disputes.iter();
        disputes.find(|dispute| dispute.student == student.id && !dispute.is_settled(&row))
    }

    /// Returns the work of `student` as the class recorded it: excused, missing or marked. Fails
    /// with the reason if the mark is not final. `drops_marks` says whether the term drops the
    /// lowest marks of this assignment's category.
    fn recorded_work(&self, student: &Student, drops_marks: bool) -> Result<Work, NotFinal> {
        let state = &self.class.state;
        let dir = self.class.dir.clone();

        // Most errors refer to the HTML page of the class, which shows the attention list.
        let page = dir.join(PAGE);

        // A run saves its changes before it records their marks.
        let is_run_finished = state.unannounced_changes.is_none();
        let outcome = match state.marks.get(&student.id) {
            Some(outcome) if is_run_finished => outcome,
            _ => return Err(NotFinal::Unfinished { dir }),
        };
        if let Some(reason) = self.decisions.excused.get(student.id.as_str()) {
            return Ok(Work::Excused(reason.clone()));
        }

        if student.has_concern(Concern::Failed) {
            return Err(NotFinal::UnreadableUpload { page });
        }

        let status = outcome.status;

        // A hand mark or an adjustment is not applied yet, so the mark may change.
        if outcome.concerns.contains(&Concern::Decision) {
            return Err(NotFinal::WaitingDecision { page });
        }

        if let Some(dispute) = self.find_dispute(student, outcome) {
            let fact = dispute.describe_fact();
            return Err(NotFinal::Disputed { fact, page });
        }

        if student.is_held_back && !self.is_set_by_hand(student, outcome) {
            return Err(NotFinal::HeldBack { page });
        }

        // Moodle shows its own dropping of the lowest grades like an exclusion. If the term drops
        // marks too, that is expected, and the student is only listed.
        if student.is_excluded && !drops_marks {
            return Err(NotFinal::Excluded { dir });
        }

        // Absence counts as 0, so it is not final while an upload may be this student's, or while
        // the LMS reports a submission that was not found.
        if status == Status::Absent {
            if student.has_concern(Concern::Unmatched) {
                return Err(NotFinal::DoubtfulUpload { page });
            }
            if student.has_concern(Concern::Conflict) {
                return Err(NotFinal::MissingUpload { page });
            }

            // After a teacher reopens a submission in Moodle, the download lacks the earlier
            // attempt. The student then only seems to be absent.
            let stage = state
                .roster
                .as_ref()
                .and_then(|roster| roster.moodle_stage(student));
            if stage == Some(Stage::Reopened) {
                return Err(NotFinal::Reopened { dir });
            }
            return Ok(Work::Missing);
        }

        match final_mark(status, outcome.marks.overall, outcome.marks.at_most) {
            Some(_) if self.unsent.contains(&student.id) => Err(NotFinal::Unsent { dir }),
            Some(mark) => Ok(self.marked_work(student, outcome, mark)?),
            None if status == Status::Awaiting => Err(NotFinal::AwaitingHandMarks { dir }),
            None => Err(NotFinal::OtherStatus { status, page }),
        }
    }

    /// Returns the student's work as marked, before any free late days are spent. `outcome` is the
    /// result that the class recorded for the student, and `mark` is its final mark.
    fn marked_work(
        &self,
        student: &Student,
        outcome: &Outcome,
        mark: Points,
    ) -> Result<Work, CohortError> {
        let adjustments = self.applied_adjustments(student, outcome.attempt)?;

        // If adjustments set the marks of all exercises, the delay has cost nothing.
        let mut exercises = self.class.state.settings.exercises.keys();
        let is_all_replaced = exercises.all(|id| is_replaced(&adjustments, id));

        let charged_days = if is_all_replaced {
            0
        } else {
            outcome.days_late
        };

        Ok(Work::Marked {
            before: mark,
            mark,
            days_late: outcome.days_late,
            free_days: 0,
            kept_percent: self.kept_percent(charged_days),
            adjustments,
        })
    }
}
