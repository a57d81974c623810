//! Scores students from their stored results, a few at a time.

use std::collections::BTreeMap;
use std::sync::mpsc;
use std::thread;

use jiff::{Span, Timestamp};

use super::{Adjustments, Class, Record, Student};
use crate::course::catalog::Catalog;
use crate::grade::Grading;
use crate::model::ids::ExerciseId;
use crate::model::points::Points;
use crate::model::rules::CourseRules;
use crate::model::run_results::RunResults;
use crate::model::scorecard::{Scorecard, State};
use crate::score;

/// Bounds memory: each thread holds a few scorecards of some megabytes.
const MAX_THREADS: usize = 8;

/// The grading status of a student. Only the first three states have a mark.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
pub enum Status {
    /// The mark is final.
    #[display("graded")]
    Graded,
    /// A check was inconclusive, so the mark is an upper bound.
    #[display("provisional")]
    Provisional,
    /// The upload contains no exercise, or is a corrupt archive.
    #[display("empty")]
    Empty,
    /// There is no upload.
    #[display("absent")]
    Absent,
    /// The upload has not been graded yet.
    #[display("pending")]
    Pending,
    /// The upload could not be graded, through no fault of the student.
    #[display("failed")]
    Failed,
}

/// A student with the full scorecard. Too large to keep for a whole class; see [`Row`].
#[derive(Debug)]
pub struct Entry<'a> {
    /// The summary.
    pub row: Row<'a>,
    /// The instructor's scorecard. Present exactly if there is a mark.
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
    /// The mark out of 100.
    pub mark: Option<Points>,
    /// Its letter.
    pub letter: Option<String>,
    /// Whether it reaches the pass mark.
    pub passed: Option<bool>,
    /// The days by which the latest exercise was late.
    pub days_late: u32,
    /// The percentages of the exercises that were submitted or marked by hand.
    pub exercises: BTreeMap<ExerciseId, Points>,
}

impl Class {
    /// Scores one student with the rubrics of `catalog`. Nothing is compiled or written.
    pub fn entry<'a>(&self, student: &'a Student, catalog: &Catalog) -> Entry<'a> {
        let unmarked = |status, reason: &str| Entry::new(student, status, reason.to_owned(), None);
        let grading = match student.upload.as_ref().map(|upload| self.record(upload)) {
            None => return unmarked(Status::Absent, "no upload"),
            Some(None) => return unmarked(Status::Pending, "not graded yet"),
            Some(Some(Record::Failed(reason))) => return unmarked(Status::Failed, &reason),
            Some(Some(Record::Graded(grading))) => *grading,
        };
        for (id, exercise) in &grading.exercises {
            if let RunResults::Unfinished { reason } = &exercise.results {
                return unmarked(Status::Failed, &format!("{id}: {reason}"));
            }
        }
        let card = self.score(student, grading, catalog);
        let (status, reason) = if card.exercises.iter().all(|exercise| exercise.state == State::Missing) {
            (Status::Empty, card.notes.join("; "))
        } else if card.provisional {
            (Status::Provisional, "a check was inconclusive".to_owned())
        } else {
            (Status::Graded, String::new())
        };
        Entry::new(student, status, reason, Some(card))
    }

    fn score(&self, student: &Student, mut grading: Grading, catalog: &Catalog) -> Scorecard {
        let mut rules = catalog.rules.clone();
        rules.selected_assignment.clone_from(&self.manifest.assignment);
        for id in grading.exercises.keys() {
            if let Some(due) = extended_due(student, &rules, id) {
                rules.late.exercises.insert(id.clone(), due);
            }
        }
        grading.session.submitted_at = student.submitted_at;
        grading.score(catalog, &rules)
    }

    /// Calls `map` for every student in parallel, and `consume` with its results in class order.
    /// Stops at the first error. Only a few results exist at a time.
    pub fn stream<'a, T: Send, E>(
        &'a self,
        map: impl Fn(&'a Student) -> T + Sync,
        consume: impl FnMut(T) -> Result<(), E>,
    ) -> Result<(), E> {
        let threads = thread::available_parallelism().map_or(1, usize::from).min(MAX_THREADS);
        thread::scope(|scope| {
            let spawn = |first| {
                let (sender, receiver) = mpsc::sync_channel(1);
                let mut results = self.manifest.students.iter().skip(first).step_by(threads).map(&map);
                scope.spawn(move || results.all(|result| sender.send(result).is_ok()));
                receiver
            };
            let receivers: Vec<_> = (0..threads).map(spawn).collect();
            receivers
                .iter()
                .cycle()
                .map_while(|receiver| receiver.recv().ok())
                .try_for_each(consume)
        })
    }
}

fn extended_due(student: &Student, rules: &CourseRules, exercise: &ExerciseId) -> Option<Timestamp> {
    let due = rules.due(exercise)?.to_zoned(rules.time_zone.clone());
    let extended = due.saturating_add(Span::new().days(i64::from(student.extension_days)));
    Some(extended.timestamp()).max(student.due)
}

impl<'a> Entry<'a> {
    /// Applies the manual adjustments of this student.
    pub fn adjust(mut self, all: &Adjustments, rules: &CourseRules) -> Self {
        if let (Some(card), Some(own)) = (&mut self.card, all.get(self.row.student.id.as_str())) {
            score::adjust(card, own, &rules.letters);
        }
        Self::new(self.row.student, self.row.status, self.row.reason, self.card)
    }

    fn new(student: &'a Student, status: Status, reason: String, card: Option<Scorecard>) -> Self {
        let exercises = card.iter().flat_map(|card| &card.exercises);
        let submitted =
            exercises.filter(|exercise| exercise.state != State::Missing || exercise.percentage > Points::ZERO);
        let late = submitted.clone().filter_map(|exercise| exercise.late.as_ref());
        let row = Row {
            student,
            status,
            reason,
            mark: card.as_ref().and_then(|card| card.mark),
            letter: card.as_ref().and_then(|card| card.letter.clone()),
            passed: card.as_ref().map(|card| card.passed),
            days_late: late.map(|late| late.days).max().unwrap_or(0),
            exercises: submitted
                .map(|exercise| (exercise.id.clone(), exercise.percentage))
                .collect(),
        };
        Self { row, card }
    }
}
