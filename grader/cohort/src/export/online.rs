//! Decides which grades are sent through Moodle's web services.
//!
//! The rules and the history are those of a worksheet. One rule is stricter: a grade that a teacher
//! entered is never overwritten, even on request.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use jiff::Timestamp;

use super::disputes::Cause;
use super::history::{History, LmsGrade};
use super::recipients;
use super::refusal::{Refusal, describe_lack_of_mark};
use super::{Dispute, SERVICES, Withheld};
use crate::class::synced::Participant;
use crate::uploads::worksheet_wording::Stage;
use crate::{CohortError, RemarkKind, Row, Status, StudentId};

/// The grades that a class has sent to one assignment in Moodle.
#[derive(Debug)]
pub struct SentGrades {
    dir: PathBuf,
    history: History,
    /// Moodle's grade for full points.
    maximum: f64,
}

/// A student's grade as Moodle shows it.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ShownGrade {
    /// Moodle's ID of the user.
    pub user: u64,
    /// The grade of the latest attempt that has one.
    pub grade: Option<f64>,
    /// Moodle's number of the attempt that has the grade, from 0.
    pub attempt: u32,
    /// Whether a later attempt follows the attempt that has the grade.
    pub is_of_earlier_attempt: bool,
    /// Whether another account than ours saved the grade last.
    pub is_by_other: bool,
    /// Whether the gradebook has a lock or an override.
    pub is_locked: bool,
    /// The grade in the gradebook.
    pub gradebook: Option<f64>,
    /// Whether the gradebook lacks the grade for no visible reason, as after a new enrolment.
    pub is_missing_in_gradebook: bool,
    /// The time at which the grade that counts was last saved.
    pub graded_at: Option<Timestamp>,
    /// The number of decimals to which Moodle's grading form rounds a grade, if that is known.
    pub decimals: Option<usize>,
}

/// The decision about one student's grade.
#[derive(Debug, Clone, PartialEq)]
pub enum Decision {
    /// Send this grade.
    Send(f64),
    /// Moodle has this grade already.
    Keep(f64),
    /// Leave Moodle as it is, for this reason.
    Refuse(String),
}

impl ShownGrade {
    /// Returns the grade that counts in Moodle.
    pub fn counted(&self) -> Option<f64> {
        if self.is_locked {
            self.gradebook
        } else {
            self.grade
        }
    }

    /// Returns whether the gradebook has less than the grade, as after Moodle's late penalty.
    pub fn is_lower_in_gradebook(&self) -> bool {
        let both = self.counted().zip(self.gradebook);
        both.is_some_and(|(grade, in_gradebook)| grade - in_gradebook > 0.005)
    }

    /// Returns whether the gradebook keeps Moodle's late penalty, although `participant` has since
    /// got a later due date and is on time. Moodle computes its penalty only when a grade is saved.
    pub fn has_excused_penalty(&self, participant: &Participant) -> bool {
        let is_excused = participant.penalty.is_some() && participant.delay.is_none();
        is_excused && self.is_lower_in_gradebook()
    }

    /// Writes `grade` with the decimals of the grading form, if that form may have rounded it.
    fn format(&self, grade: f64) -> String {
        let rounded = format!("{grade:.*}", self.decimals.unwrap_or(2));
        if rounded.parse() == Ok(grade) {
            rounded
        } else {
            format!("{grade:.5}")
        }
    }

    /// Describes `grade`, which is either the assignment's or the gradebook's, for the history.
    fn to_lms_grade(&self, grade: Option<f64>, maximum: f64) -> LmsGrade {
        LmsGrade {
            key: self.user.to_string(),
            grade: grade.map(|it| self.format(it)).unwrap_or_default(),
            maximum,
            is_live: true,
            graded_at: self.graded_at,
            is_locked: self.is_locked,
            is_by_other: self.is_by_other,
            attempt: self.attempt,
            ..LmsGrade::default()
        }
    }
}

impl SentGrades {
    /// Reads the grades that were sent from the class in `dir`. `maximum` is Moodle's grade
    /// for full points.
    pub fn open(dir: &Path, maximum: f64) -> Result<Self, CohortError> {
        Ok(Self {
            dir: dir.to_owned(),
            history: History::read(dir, SERVICES)?.unwrap_or_default(),
            maximum,
        })
    }

    /// Stores the history.
    pub fn save(&self) -> io::Result<()> {
        self.history.save(&self.dir, SERVICES)
    }

    /// Takes note of what Moodle shows for `student`. Returns whether the student's dispute has
    /// changed, and with it the student's items on the attention list.
    pub fn record_lms_grade(&mut self, student: &StudentId, shown: &ShownGrade) -> bool {
        let lms_grade = shown.to_lms_grade(shown.grade, self.maximum);
        let dispute = self.find_dispute(student, shown);
        self.history.record_lms_grade(&lms_grade);
        self.history.set_dispute(&lms_grade, dispute)
    }

    /// Records that `grade` is about to be sent for this `attempt` of `user`. Save the history
    /// before sending the grade.
    pub fn add(&mut self, user: u64, attempt: u32, grade: f64) {
        let target = LmsGrade {
            key: user.to_string(),
            maximum: self.maximum,
            attempt,
            ..LmsGrade::default()
        };
        self.history.add(&target, grade);
    }

    /// Returns the mark of `row` as a grade in Moodle, which is at most the maximum.
    fn grade_of(&self, row: &Row<'_>) -> f64 {
        let mark = row.mark.unwrap_or_default().min(row.scale.maximum());
        recipients::scale(row, mark, self.maximum).number()
    }

    /// Decides whether `participant` gets the mark of `row`, given the grade that Moodle has
    /// `shown`. `allowed` lists the kinds of marks that are sent although they are normally
    /// withheld. `now` is the time by Moodle's clock.
    pub fn decide(
        &self,
        participant: &Participant,
        row: &Row<'_>,
        shown: &ShownGrade,
        allowed: &[Withheld],
        now: Timestamp,
    ) -> Decision {
        // The adjustment that would settle a dispute may be the adjustment that waits.
        if row.status == Status::Held {
            return Decision::Refuse(describe_lack_of_mark(row).to_string());
        }
        if let Some(reason) = self.explain_dispute(participant, row, shown, allowed) {
            return Decision::Refuse(reason);
        }

        // A teacher's grade stays as it is, even if the work is a draft, late or provisional.
        let dispute = self.find_dispute(&row.student.id, shown);
        if let Some(grade) = dispute.as_ref().and_then(Dispute::teachers_grade)
            && row.has_grade(grade, self.maximum)
            && (row.is_set_by_hand || !shown.is_of_earlier_attempt)
        {
            return Decision::Keep(grade);
        }
        let line = participant.to_line(None);
        if let Err(refusal) = recipients::choose_row(&line, &[row], allowed, now) {
            return Decision::Refuse(refusal.to_string());
        }

        // Clearing an absentee's grade needs no decision, but must not be undone.
        let is_cleared = dispute.is_some_and(|dispute| dispute.cause == Cause::Withdrawal);
        if is_cleared && !allowed.contains(&Withheld::Overwrite) && row.status == Status::Absent {
            return Decision::Refuse(Refusal::Withdrawn.to_string());
        }

        let grade = self.grade_of(row);
        let is_reopened = participant.stage == Stage::Reopened;
        let is_for_this_work = is_reopened || !shown.is_of_earlier_attempt;
        if shown.is_locked {
            return match shown.gradebook {
                Some(kept) if row.has_grade(kept, self.maximum) => Decision::Keep(kept),
                _ => Decision::Refuse(Refusal::Locked.to_string()),
            };
        }

        // Saving the grade again corrects the gradebook, but could use up a reopened attempt.
        let has_excused_penalty =
            shown.has_excused_penalty(participant) && row.wrong_penalty.is_none();
        let is_sent_again = (shown.is_missing_in_gradebook || has_excused_penalty) && !is_reopened;
        if shown.grade == Some(grade) && is_for_this_work && !is_sent_again {
            return Decision::Keep(grade);
        }
        if let Some(obstacle) = row
            .wrong_penalty
            .as_ref()
            .or(participant.grading_obstacle.as_ref())
        {
            return Decision::Refuse(obstacle.to_string());
        }
        Decision::Send(grade)
    }

    /// Returns the reason why a dispute holds back the grade for `row`, if a dispute does.
    fn explain_dispute(
        &self,
        participant: &Participant,
        row: &Row<'_>,
        shown: &ShownGrade,
        allowed: &[Withheld],
    ) -> Option<String> {
        let dispute = self.find_dispute(&row.student.id, shown)?;

        // A grade stays with its attempt, so grading later work erases nothing.
        let has_later_work = shown.is_of_earlier_attempt && participant.stage != Stage::Reopened;
        let is_earlier_grade = has_later_work && dispute.cause == Cause::Grade;
        let erases_nothing =
            is_earlier_grade || matches!(dispute.cause, Cause::Withdrawal | Cause::EarlierGrade);
        let is_overruled = erases_nothing && allowed.contains(&Withheld::Overwrite);
        if is_overruled || dispute.is_settled(row) {
            return None;
        }

        let mut reason = dispute.describe(row).text;
        if let Some(remark) = row
            .attention
            .iter()
            .find(|it| it.concern == RemarkKind::Teacher)
        {
            reason = format!("{}: {reason}", remark.text);
        }
        if is_earlier_grade {
            reason += ". The grade is for an earlier attempt; `--export-anyway overwrite` grades \
                       the latest";
        }
        Some(reason)
    }

    fn find_dispute(&self, student: &StudentId, shown: &ShownGrade) -> Option<Dispute> {
        let counted = shown.to_lms_grade(shown.counted(), self.maximum);
        self.history.find_dispute(&counted, student)
    }
}

/// Reads the disputes that `sync` has last found for the class in `dir`, by student.
pub(crate) fn read_online_disputes(
    dir: &Path,
) -> Result<BTreeMap<StudentId, Dispute>, CohortError> {
    let history = History::read(dir, SERVICES)?.unwrap_or_default();
    Ok(history
        .into_disputes()
        .map(|it| (it.student.clone(), it))
        .collect())
}
