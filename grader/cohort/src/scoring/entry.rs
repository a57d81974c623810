//! The result of scoring one student: a line of the table of grades, and a scorecard.
//!
//! A [`Scorer`] computes such an [`Entry`] from the stored results. [`stream`] runs the scoring for
//! a whole class in parallel.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::question::Question;
use crate::grading::extra_crates::ask_about_crates;
use crate::remark::{Separator, join};
use crate::{Class, Outcome, Remark, RemarkKind, Status, Student};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::repetition::RepetitionCause;
use moulinette_model::rules::CourseRules;
use moulinette_model::scale::Scale;
use moulinette_model::verdict::Verdict;
use moulinette_report::diff::Marks;
use moulinette_report::figures::Standing;
use moulinette_score::scorecard::{Scorecard, State};

mod parallel;
mod scorer;

pub(crate) use parallel::stream;
pub(crate) use scorer::{Inputs, Scorer};

/// The result of scoring one student. Scorecards are too large to keep for a whole class, so only
/// the [`Row`] is kept.
#[derive(Debug)]
pub(crate) struct Entry<'a> {
    /// The student's line in the table of grades.
    pub(crate) row: Row<'a>,
    /// The instructor's scorecard. Present if there is a mark, or if hand marks are awaited.
    pub(crate) card: Option<Scorecard>,
}

/// A student's line in the table of grades.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Row<'a> {
    /// The student. A stored line has a placeholder.
    #[serde(skip, default = "nobody")]
    pub student: &'a Student,
    /// The phase that grading reached.
    pub(crate) status: Status,
    /// The explanation of the status, which is empty for the status `graded`.
    pub(crate) reason: Message,
    /// The scale of the marks.
    pub(crate) scale: Scale,
    /// The lowest passing mark on the course's scale.
    pub(crate) pass_mark: Points,
    /// The overall mark. For a provisional mark, this is the lower bound.
    pub mark: Option<Points>,
    /// The upper bound of a provisional mark.
    pub(crate) mark_at_most: Option<Points>,
    /// The mark from the checks alone, rescaled to the maximum, while hand marks are awaited.
    pub automatic_part: Option<Points>,
    /// The mark that the student would have, if a doubt did not hold it.
    pub(crate) held_mark: Option<Points>,
    /// The time after which an absentee goes to the LMS as 0. `None` for other students, and while
    /// that needs the instructor's decision.
    pub(crate) zero_after: Option<Timestamp>,
    /// The letter grade that the course gives for the mark.
    pub(crate) letter: Option<String>,
    /// Whether the mark reaches the pass mark. `None` if there is no mark, or if a provisional mark
    /// could still pass or fail.
    pub passed: Option<bool>,
    /// The greatest number of days by which an exercise was late.
    pub(crate) days_late: u32,
    /// The marks of the exercises that were submitted or marked by hand.
    pub(crate) exercises: BTreeMap<ExerciseId, Points>,
    /// The number of the attempt that counts, from 1.
    pub(crate) attempt: Option<usize>,
    /// Whether an adjustment that applies sets the student's whole mark.
    pub(crate) is_set_by_hand: bool,
    /// The reason why Moodle's own late penalty would be wrong for this mark, with its remedy.
    pub(crate) wrong_penalty: Option<Message>,
    /// The things about this student that need attention, most urgent first.
    pub attention: Vec<Remark>,
    /// For each kind of remark that is an open question, the answers with their marks.
    pub(crate) answers: BTreeMap<RemarkKind, Question>,
    /// The kinds of the remarks on this student that the instructor has accepted.
    pub(crate) accepted: BTreeSet<RemarkKind>,
}

/// Returns the placeholder for the student of a line that is stored.
fn nobody() -> &'static Student {
    static NOBODY: LazyLock<Student> = LazyLock::new(Student::default);
    &NOBODY
}

impl<'a> Row<'a> {
    /// Returns this line without its student, so that the class can change meanwhile.
    pub(crate) fn detach(self) -> Row<'static> {
        self.attach(nobody())
    }

    /// Returns this line as the line of `student`.
    pub(crate) fn attach(self, student: &Student) -> Row<'_> {
        Row { student, ..self }
    }

    /// Returns the line in the table of grades for a student who has no mark. `reason` explains the
    /// `status`.
    pub(crate) fn unmarked(student: &'a Student, status: Status, reason: Message) -> Self {
        Self {
            student,
            status,
            reason,
            scale: Scale::default(),
            pass_mark: Points::ZERO,
            mark: None,
            mark_at_most: None,
            automatic_part: None,
            held_mark: None,
            zero_after: None,
            letter: None,
            passed: None,
            days_late: 0,
            exercises: BTreeMap::new(),
            attempt: None,
            is_set_by_hand: false,
            wrong_penalty: None,
            attention: Vec::new(),
            answers: BTreeMap::new(),
            accepted: BTreeSet::new(),
        }
    }

    /// Returns the student's line with the status and the mark that the class has recorded in
    /// `outcome`, under these `rules`. The other cells are empty.
    ///
    /// The line is for comparing with a grade that was sent earlier, so a held mark counts too.
    pub(crate) fn recorded(student: &'a Student, outcome: &Outcome, rules: &CourseRules) -> Self {
        Self {
            mark: outcome.marks.overall.or(outcome.held_mark),
            scale: rules.scale,
            pass_mark: rules.scale.threshold(rules.pass_mark),
            ..Self::unmarked(student, outcome.status, Message::default())
        }
    }

    /// Returns the kinds of attention for which the student is listed, separated by spaces.
    pub(crate) fn list_concerns(&self) -> String {
        let mut kinds = Vec::from_iter(self.attention.iter().map(|item| item.concern.to_string()));
        kinds.dedup();
        kinds.join(" ")
    }

    /// Returns what this line contributes to the figures of the class.
    pub(crate) fn standing(&self) -> Standing {
        if self.student.is_unmatched_author {
            return Standing::Unmatched;
        }

        let passed = self.passed;
        match (self.mark, self.automatic_part) {
            (Some(mark), _) => Standing::Marked { mark, passed },
            (None, Some(automatic_part)) => Standing::Awaiting(automatic_part),
            (None, None) if self.status == Status::Excused => Standing::Excused,
            (None, None) => Standing::Unmarked,
        }
    }

    /// Returns whether this student's work got no mark because of an unsolved problem, which makes
    /// the run end with an error.
    pub fn has_gap(&self) -> bool {
        let concerns = self.attention.iter().map(|item| item.concern);
        self.status.is_gap(concerns)
    }
}

impl<'a> Entry<'a> {
    /// Returns this student's result in the form in which `class.json` records it: the status, the
    /// marks, and the keys of the stored files that the marks came from.
    pub(crate) fn outcome(&self, class: &Class) -> Outcome {
        // A student who awaits hand marks has a scorecard, but no mark to record.
        let row = &self.row;
        let mut marks = match &self.card {
            Some(card) if row.mark.is_some() => Marks::from(card),
            _ => Marks::default(),
        };

        // A provisional mark has an upper bound. Take the bound from the row, and not from the
        // scorecard. If the best attempt counts, another provisional attempt may still turn out
        // higher, and only the row includes that.
        marks.at_most = row.mark_at_most;

        // These keys name the stored sources and results. They stay empty if no attempt counts.
        let mut upload_key = String::new();
        let mut other_files_key = String::new();
        let mut results_key = String::new();
        if let Some(number) = row.attempt {
            let upload = class.state.upload_of(row.student.attempt(number));
            upload_key = upload.key.clone();
            other_files_key = upload.other_files.clone();
            results_key = class.results_key(upload);
        }

        // Whether results are withheld depends on the current time, so that is not recorded.
        let mut concerns: BTreeSet<_> = row.attention.iter().map(|item| item.concern).collect();
        concerns.remove(&RemarkKind::Withheld);

        Outcome {
            concerns,
            status: row.status,
            marks,
            held_mark: row.held_mark,
            counts_as_zero: row.zero_after.is_some(),
            attempt: row.attempt,
            attempts: row.student.attempts.len(),
            upload: upload_key,
            other_files: other_files_key,
            results_key,
            days_late: row.days_late,
            adjustments: self.card.as_ref().map_or(0, |card| card.adjustments.len()),
        }
    }

    fn unmarked(student: &'a Student, status: Status, reason: Message) -> Self {
        let row = Row::unmarked(student, status, reason);
        Self { row, card: None }
    }

    /// Returns the result of scoring `student`: the scorecard `card`, and a row for the table of
    /// grades that summarises the scorecard. The caller sets the row's `attempt` and `attention`.
    fn marked(student: &'a Student, card: Scorecard) -> Self {
        // Start from a row without a mark, and copy the mark from the scorecard.
        let (status, reason) = status_of(&card);
        let mut row = Row::unmarked(student, status, reason);
        row.scale = card.scale;
        row.pass_mark = card.pass_mark;
        row.mark = card.mark;
        row.mark_at_most = card.mark_at_most;
        row.letter = card.letter.clone();

        // Passing is undecided if the range of a provisional mark includes both a pass and a
        // failure.
        if !card.is_pass_undecided() {
            row.passed = Some(card.passed);
        }

        for exercise in &card.exercises {
            // An exercise that was not submitted is listed only if hand marks or adjustments give
            // it points.
            let has_mark = exercise.state != State::Missing || exercise.percentage > Points::ZERO;
            if !has_mark {
                continue;
            }

            row.exercises
                .insert(exercise.id.clone(), card.scale.mark(&exercise.exact));
            if let Some(late) = &exercise.late {
                row.days_late = row.days_late.max(late.days);
            }
        }

        Self {
            row,
            card: Some(card),
        }
    }
}

/// Returns the status of a student who has this scorecard, and an explanation of the status for the
/// instructor. The explanation is empty for the status `graded`.
fn status_of(card: &Scorecard) -> (Status, Message) {
    let is_empty = card
        .exercises
        .iter()
        .all(|exercise| exercise.state == State::Missing);
    if is_empty {
        // The scorecard's notes, if there are any, say why no exercise was found in the upload.
        let notes = join(&card.notes, Separator::Semicolon);
        let reason = if notes.text.is_empty() {
            msg!("remark-empty")
        } else {
            notes
        };
        return (Status::Empty, reason);
    }

    if let Some(question) = ask_about_crates(card).into_iter().next() {
        return (Status::Provisional, question.text);
    }

    if let Some(message) = card.list_low_limits().first() {
        return (Status::Provisional, Message::clone(message));
    }

    // An unsteady check gave different verdicts when it was repeated.
    if let Some(check) = unsteady_check(card) {
        let reason = msg!("remark-unsteady", check = check);
        return (Status::Provisional, reason);
    }
    if card.has_inconclusive_check() {
        let reason = msg!("remark-inconclusive");
        return (Status::Provisional, reason);
    }
    if let Some(exercise) = card.exercises.iter().find(|it| it.awaits_completion()) {
        let reason = msg!("remark-completion", id = exercise.id.as_str());
        return (Status::Provisional, reason);
    }
    (Status::Graded, Message::default())
}

/// Names the first check that is inconclusive because it both failed and passed when it was run
/// again, without a known cause.
fn unsteady_check(card: &Scorecard) -> Option<Message> {
    for exercise in &card.exercises {
        let Some(exercise_timing) = card.timing.exercises.get(&exercise.id) else {
            continue;
        };

        for check in &exercise.checks {
            // The timing of a check records why the check was repeated.
            let Some(timing) = exercise_timing.checks.get(&check.id) else {
                continue;
            };
            let mut repetitions = timing.repetitions.iter();
            let has_unknown_cause = repetitions.any(|run| run.cause == RepetitionCause::Unknown);
            if check.verdict == Verdict::Inconclusive && has_unknown_cause {
                return Some(msg!(
                    "remark-check-of",
                    check = check.id.to_string(),
                    id = exercise.id.as_str()
                ));
            }
        }
    }
    None
}
