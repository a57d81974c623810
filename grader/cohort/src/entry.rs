//! The result of scoring one student: a line of the table of grades, and a scorecard.
//!
//! A [`Scorer`] makes these from the stored results, and [`stream`] does so for a whole class.

use std::collections::{BTreeMap, BTreeSet};

use super::{Attention, Class, Concern, Outcome, Status, Student};
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::repetition::RepetitionCause;
use moulinette_model::scale::Scale;
use moulinette_model::verdict::Verdict;
use moulinette_report::diff::Marks;
use moulinette_score::scorecard::{Scorecard, State};

mod parallel;
mod scorer;

pub(super) use parallel::stream;
pub(super) use scorer::Scorer;

/// A student with the full scorecard. Too large to keep for a whole class; see [`Row`].
#[derive(Debug)]
pub(super) struct Entry<'a> {
    /// The summary.
    pub row: Row<'a>,
    /// The instructor's scorecard. Present if there is a mark, or if hand marks are awaited.
    pub card: Option<Scorecard>,
}

/// A student's line in the table of grades.
#[derive(Debug, Clone)]
pub struct Row<'a> {
    /// The student.
    pub student: &'a Student,
    /// The stage that grading reached.
    pub status: Status,
    /// An explanation of any status other than `graded`.
    pub reason: String,
    /// The scale of the marks, if there are any.
    pub scale: Scale,
    /// The lowest passing mark on that scale.
    pub pass_mark: Points,
    /// The mark; the lower bound of a provisional one.
    pub mark: Option<Points>,
    /// The upper bound of a provisional mark.
    pub mark_at_most: Option<Points>,
    /// The mark from the checks alone, rescaled to the maximum, while hand marks are awaited.
    pub automatic_part: Option<Points>,
    /// Its letter.
    pub letter: Option<String>,
    /// Whether it reaches the pass mark, if that is decided.
    pub passed: Option<bool>,
    /// The days by which the latest exercise was late.
    pub days_late: u32,
    /// The marks of the exercises that were submitted or marked by hand.
    pub exercises: BTreeMap<ExerciseId, Points>,
    /// The number of the attempt that counts, from 1.
    pub attempt: Option<usize>,
    /// The things about this student that need attention, most urgent first.
    pub attention: Vec<Attention>,
}

impl<'a> Row<'a> {
    /// Returns the line of a student who has no mark.
    pub(crate) fn unmarked(student: &'a Student, status: Status, reason: String) -> Self {
        Self {
            student,
            status,
            reason,
            scale: Scale::default(),
            pass_mark: Points::ZERO,
            mark: None,
            mark_at_most: None,
            automatic_part: None,
            letter: None,
            passed: None,
            days_late: 0,
            exercises: BTreeMap::new(),
            attempt: None,
            attention: Vec::new(),
        }
    }

    /// Returns whether a run ends with an error because of this student.
    pub fn has_gap(&self) -> bool {
        self.status.is_gap_for(self.student)
    }
}

impl<'a> Entry<'a> {
    /// Returns the mark in the form that the class records.
    pub fn outcome(&self, class: &Class) -> Outcome {
        let row = &self.row;
        let mut marks = match &self.card {
            Some(card) if row.mark.is_some() => Marks::from(card),
            _ => Marks::default(),
        };

        // A provisional mark has an upper bound. Take it from the row and not from the scorecard,
        // because another attempt may have a higher one.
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

        // Reports are withheld by the clock, which is no part of a state.
        let mut concerns: BTreeSet<_> = row.attention.iter().map(|item| item.concern).collect();
        concerns.remove(&Concern::Withheld);

        Outcome {
            concerns,
            status: row.status,
            marks,
            attempt: row.attempt,
            attempts: row.student.attempts.len(),
            upload: upload_key,
            other_files: other_files_key,
            results: results_key,
            days_late: row.days_late,
            adjustments: self.card.as_ref().map_or(0, |card| card.adjustments.len()),
        }
    }

    fn unmarked(student: &'a Student, status: Status, reason: String) -> Self {
        let row = Row::unmarked(student, status, reason);
        Self { row, card: None }
    }

    /// Returns an entry with the scorecard `card` and a row that summarises it. The caller sets the
    /// row's `attempt` and `attention`.
    fn marked(student: &'a Student, card: Scorecard) -> Self {
        let (status, reason) = status_of(&card);
        let mut row = Row::unmarked(student, status, reason);
        row.scale = card.scale;
        row.pass_mark = card.pass_mark;
        row.mark = card.mark;
        row.mark_at_most = card.mark_at_most;
        row.letter = card.letter.clone();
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

/// Returns the status of a student who has this scorecard, and its explanation.
fn status_of(card: &Scorecard) -> (Status, String) {
    let is_empty = card
        .exercises
        .iter()
        .all(|exercise| exercise.state == State::Missing);
    if is_empty {
        let notes = Message::join(&card.notes, "; ");
        let reason = if notes.is_empty() {
            "the upload has none of the exercises; check that it is for this assignment".to_owned()
        } else {
            notes
        };
        return (Status::Empty, reason);
    }

    if let Some(check) = unsteady_check(card) {
        let reason = format!(
            "{check} both failed and passed without a fault of the host, so the mark is a range; \
             look for code that depends on timing or chance before you grade again"
        );
        return (Status::Provisional, reason);
    }
    if card.provisional {
        let reason =
            "a check was inconclusive, so the mark is a range; the next grading tries it again";
        return (Status::Provisional, reason.to_owned());
    }
    (Status::Graded, String::new())
}

/// Names the first check that is inconclusive because its attempts disagree.
fn unsteady_check(card: &Scorecard) -> Option<String> {
    for exercise in &card.exercises {
        let Some(timing) = card.timing.exercises.get(&exercise.id) else {
            continue;
        };
        for check in exercise
            .checks
            .iter()
            .filter(|check| check.verdict == Verdict::Inconclusive)
        {
            let mut repetitions = timing
                .checks
                .get(&check.id)
                .into_iter()
                .flat_map(|timing| &timing.repetitions);
            if repetitions.any(|repetition| repetition.cause == RepetitionCause::Unknown) {
                return Some(format!("`{}` of {}", check.id, exercise.id));
            }
        }
    }
    None
}
