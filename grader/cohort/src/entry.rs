//! Scores students from their stored results, and selects the attempt that counts.

use std::collections::BTreeMap;
use std::sync::mpsc;
use std::thread;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::hand_marks::HandSheet;
use super::{
    Attention, Class, CohortError, Concern, Outcome, Record, Student, adjustments, attempts,
};
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grading;
use moulinette_model::adjustment::{Adjustment, Choice, Decisions, HandMarks};
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::rules::{AttemptRule, CourseRules};
use moulinette_model::run_results::RunResults;
use moulinette_model::scale::Scale;
use moulinette_model::scorecard::{Scorecard, State};
use moulinette_report::diff::Marks;
use moulinette_score as score;

mod manual;

/// Bounds memory: each thread holds a few scorecards of some megabytes.
const MAX_THREADS: usize = 8;
/// Fewer students do not pay for another thread.
const STUDENTS_PER_THREAD: usize = 16;

/// The grading status of a student.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display,
)]
#[serde(rename_all = "lowercase")]
#[display(rename_all = "lowercase")]
pub enum Status {
    /// The mark is final.
    Graded,
    /// A check was inconclusive, so the mark is a range.
    Provisional,
    /// The upload contains no exercise, or is a corrupt archive.
    Empty,
    /// There is no upload.
    Absent,
    /// The instructor has excused the student from the assignment.
    Excused,
    /// The checks are done, and hand marks are missing.
    Awaiting,
    /// The upload has not been graded yet.
    Pending,
    /// The upload could not be graded, through no fault of the student.
    Failed,
    /// Attempts with different marks have no known order, and the instructor must choose.
    Conflict,
}

impl Status {
    /// Returns whether a run ends with an error because of `student`, who has this status.
    pub(super) fn is_gap_for(self, student: &Student) -> bool {
        let mut attention = student.attention.iter();
        matches!(self, Self::Pending | Self::Failed | Self::Conflict)
            || attention.any(|item| item.concern == Concern::Failed)
    }

    /// Returns whether a student with this status has a mark.
    pub fn has_mark(self) -> bool {
        matches!(self, Self::Graded | Self::Provisional | Self::Empty)
    }
}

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

/// Scores the students of a class. Nothing is compiled or written.
pub(super) struct Marker<'a> {
    pub class: &'a Class,
    pub catalog: &'a Catalog,
    decisions: Decisions,
    sheet: HandSheet,
}

impl<'a> Marker<'a> {
    pub fn new(class: &'a Class, catalog: &'a Catalog) -> Result<Self, CohortError> {
        let decisions = adjustments::parse(class, catalog.rules.scale)?;
        Ok(Self {
            class,
            catalog,
            decisions,
            sheet: HandSheet::of(class, catalog)?,
        })
    }

    /// Returns the instructor's choice for `student`, or else the course's rule.
    pub fn choice(&self, student: &Student) -> Choice {
        let own = self.decisions.choices.get(student.id.as_str()).copied();
        own.unwrap_or(Choice::Rule(self.catalog.rules.attempts))
    }

    /// Scores the attempt that counts. Fails if stored results cannot be read.
    pub fn mark<'s>(&self, student: &'s Student) -> Result<Entry<'s>, CohortError> {
        self.mark_with_free_days(student, 0)
    }

    /// Like [`Self::mark`], but the first `free_days` days late cost nothing.
    pub fn mark_with_free_days<'s>(
        &self,
        student: &'s Student,
        free_days: u32,
    ) -> Result<Entry<'s>, CohortError> {
        if let Some(reason) = self.decisions.excused.get(student.id.as_str()) {
            return Ok(Entry::unmarked(
                student,
                Status::Excused,
                format!("excused: {reason}"),
            ));
        }
        let rules = self.rules_of(student, free_days);
        self.add_hand_marks(self.mark_automatically(student, &rules)?, &rules)
    }

    /// Selects the attempt that counts, and scores it without hand marks.
    fn mark_automatically<'s>(
        &self,
        student: &'s Student,
        rules: &CourseRules,
    ) -> Result<Entry<'s>, CohortError> {
        let (choice, count) = (self.choice(student), student.attempts.len());
        let candidates = match choice {
            Choice::Attempt(number) => vec![number - 1],
            Choice::Rule(AttemptRule::Latest) => {
                attempts::latest(&student.attempts, &self.class.manifest.uploads)
            }
            Choice::Rule(AttemptRule::Best) => (0..count).collect(),
        };
        let entries = candidates
            .iter()
            .map(|&at| self.mark_attempt(student, at, rules));
        let mut entries = entries.collect::<Result<Vec<_>, _>>()?;
        // Until all candidates have a mark, nobody knows which of them counts.
        if let Some(at) = entries.iter().rposition(|entry| entry.card.is_none()) {
            return Ok(entries.swap_remove(at));
        }
        let marks = |entry: &Entry<'_>| (entry.row.mark, entry.row.mark_at_most);
        if choice == Choice::Rule(AttemptRule::Latest)
            && entries
                .iter()
                .any(|entry| marks(entry) != marks(&entries[0]))
        {
            return Ok(Entry::unmarked(
                student,
                Status::Conflict,
                self.describe_conflict(student, &entries),
            ));
        }
        let ceiling = entries
            .iter()
            .filter_map(|entry| entry.row.mark_at_most)
            .max();
        let Some(mut entry) = entries.into_iter().max_by_key(|entry| entry.row.mark) else {
            return Ok(
                match student
                    .upload
                    .as_ref()
                    .and_then(|upload| upload.error.clone())
                {
                    Some(reason) => Entry::unmarked(student, Status::Failed, reason),
                    None => Entry::unmarked(student, Status::Absent, "no upload".to_owned()),
                },
            );
        };
        if ceiling > entry.row.mark_at_most.or(entry.row.mark) {
            entry.row.status = Status::Provisional;
            entry.row.mark_at_most = ceiling;
            entry.row.reason =
                "a check of another attempt was inconclusive, and that attempt may be the best"
                    .to_owned();
        }
        Ok(entry)
    }

    fn mark_attempt<'s>(
        &self,
        student: &'s Student,
        at: usize,
        rules: &CourseRules,
    ) -> Result<Entry<'s>, CohortError> {
        let attempt = &student.attempts[at];
        let upload = &self.class.manifest.uploads[attempt.upload];
        let record = self.class.record(upload)?;
        let failure = record.as_ref().and_then(Record::failure);
        let mut entry = match (record, failure) {
            (Some(Record::Graded(grading)), None) => {
                let (applied, attention) =
                    adjustments::select(self.class, &self.decisions, student, &upload.key)?;
                let card = self.score(rules, attempt.submitted_at, *grading, None, &applied);
                let mut entry = Entry::marked(student, card);
                entry.row.attention = attention;
                entry
            }
            (_, Some(reason)) => Entry::unmarked(student, Status::Failed, reason),
            (_, None) => Entry::unmarked(student, Status::Pending, "not graded yet".to_owned()),
        };
        entry.row.attempt = Some(at + 1);
        Ok(entry)
    }

    /// Returns the course's rules with the student's own due dates.
    fn rules_of(&self, student: &Student, free_days: u32) -> CourseRules {
        let mut rules = self.catalog.rules.clone();
        for id in self.catalog.packages.keys() {
            let due = student.due_date(&self.catalog.rules, id);
            rules
                .late
                .exercises
                .extend(due.map(|due| (id.clone(), due)));
        }
        rules.late.free_days = free_days;
        rules
    }

    fn score(
        &self,
        rules: &CourseRules,
        submitted_at: Option<Timestamp>,
        mut grading: Grading,
        hand_marks: Option<HandMarks>,
        adjustments: &[Adjustment],
    ) -> Scorecard {
        (grading.session.submitted_at, grading.session.hand_marks) = (submitted_at, hand_marks);
        let mut card = grading.score(self.catalog, rules);
        if !adjustments.is_empty() {
            score::adjust(&mut card, adjustments, &self.catalog.rules);
        }
        card
    }

    fn describe_conflict(&self, student: &Student, entries: &[Entry<'_>]) -> String {
        let describe = |entry: &Entry<'_>| {
            let number = entry.row.attempt?;
            let upload = &self.class.manifest.uploads[student.attempts[number - 1].upload];
            Some(format!(
                "attempt {number} (`{}`, mark {})",
                upload.label(),
                entry.row.mark?.number()
            ))
        };
        let attempts: Vec<_> = entries.iter().filter_map(describe).collect();
        let owner = if student.team.is_empty() {
            String::new()
        } else {
            format!(" of team {}", student.team)
        };
        format!(
            "the latest upload{owner} may be {}; add a `[[choice]]` to adjustments.toml",
            attempts.join(" or ")
        )
    }
}

/// Calls `map` for every student in parallel, and `consume` with its results in their order.
/// Stops at the first error. Only a few results exist at a time.
pub(super) fn stream<'a, S: Sync, T: Send, E>(
    students: &'a [S],
    map: impl Fn(&'a S) -> T + Sync,
    consume: impl FnMut(T) -> Result<(), E>,
) -> Result<(), E> {
    let wanted = students
        .len()
        .div_ceil(STUDENTS_PER_THREAD)
        .min(MAX_THREADS);
    if wanted <= 1 {
        return students.iter().map(map).try_for_each(consume);
    }
    let threads = thread::available_parallelism()
        .map_or(1, usize::from)
        .min(wanted);
    thread::scope(|scope| {
        let spawn = |first| {
            let (sender, receiver) = mpsc::sync_channel(1);
            let mut results = students.iter().skip(first).step_by(threads).map(&map);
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

impl Record {
    /// Returns the reason why there is no mark, if there is none.
    pub fn failure(&self) -> Option<String> {
        match self {
            Self::Failed(reason) => Some(reason.clone()),
            Self::Graded(grading) => {
                grading
                    .exercises
                    .iter()
                    .find_map(|(id, run)| match &run.results {
                        RunResults::Unfinished { reason } => Some(format!("{id}: {reason}")),
                        _ => None,
                    })
            }
        }
    }
}

impl<'a> Row<'a> {
    /// Returns the line of a student who has no mark.
    pub fn unmarked(student: &'a Student, status: Status, reason: String) -> Self {
        Self {
            student,
            status,
            reason,
            scale: Scale::default(),
            pass_mark: Points::ZERO,
            mark: None,
            mark_at_most: None,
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
        let attempt = self
            .row
            .attempt
            .map(|number| &self.row.student.attempts[number - 1]);
        let upload = attempt.map(|attempt| &class.manifest.uploads[attempt.upload]);
        let mut marks = self
            .row
            .mark
            .and(self.card.as_ref())
            .map(Marks::from)
            .unwrap_or_default();
        // The upper bound may come from another attempt.
        marks.at_most = self.row.mark_at_most;
        Outcome {
            status: self.row.status,
            marks,
            attempt: self.row.attempt,
            attempts: self.row.student.attempts.len(),
            upload: upload.map(|upload| upload.key.clone()).unwrap_or_default(),
            results: upload
                .map(|upload| class.results_key(upload))
                .unwrap_or_default(),
            days_late: self.row.days_late,
            adjustments: self.card.as_ref().map_or(0, |card| card.adjustments.len()),
        }
    }

    fn unmarked(student: &'a Student, status: Status, reason: String) -> Self {
        let row = Row::unmarked(student, status, reason);
        Self { row, card: None }
    }

    fn marked(student: &'a Student, card: Scorecard) -> Self {
        let (status, reason) = if card
            .exercises
            .iter()
            .all(|exercise| exercise.state == State::Missing)
        {
            let notes = Some(Message::join(&card.notes, "; ")).filter(|notes| !notes.is_empty());
            let reason = notes.unwrap_or_else(|| {
                "the upload has none of the exercises; check that it is for this assignment"
                    .to_owned()
            });
            (Status::Empty, reason)
        } else if card.provisional {
            let reason = "a check was inconclusive, so the mark is a range; `moulinette cohort` tries it again";
            (Status::Provisional, reason.to_owned())
        } else {
            (Status::Graded, String::new())
        };
        let exercises = card.exercises.iter();
        let submitted = exercises.filter(|exercise| {
            exercise.state != State::Missing || exercise.percentage > Points::ZERO
        });
        let late = submitted
            .clone()
            .filter_map(|exercise| exercise.late.as_ref());
        let row = Row {
            scale: card.scale,
            pass_mark: card.pass_mark,
            mark: card.mark,
            mark_at_most: card.mark_at_most,
            letter: card.letter.clone(),
            passed: (!card.is_pass_undecided()).then_some(card.passed),
            days_late: late.map(|late| late.days).max().unwrap_or(0),
            exercises: submitted
                .map(|exercise| (exercise.id.clone(), card.scale.mark(&exercise.exact)))
                .collect(),
            ..Row::unmarked(student, status, reason)
        };
        Self {
            row,
            card: Some(card),
        }
    }
}
