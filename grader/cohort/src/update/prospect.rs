//! Describes a class as an update would leave it, for the page on which the instructor decides.
//!
//! Texts are in the current language, and times in the course's time zone.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::Serialize;

use super::proposal::digest_work;
use super::{Stop, Update};
use crate::class::acceptance::Acceptance;
use crate::decisions::adjustments::tables::{self, Decision};
use crate::disk::storage;
use crate::outputs::draft::Scores;
use crate::scoring::entry::Scorer;
use crate::scoring::review;
use crate::uploads::work::NO_UPLOAD;
use crate::{Attempt, CohortError, Outcome, RemarkKind, Row, Status, Student, StudentId};
use moulinette_course::catalog::Catalog;
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;
use moulinette_report::escape;

mod questions;

use questions::{OpenQuestion, describe_cause};

/// The marks, the questions and the decisions that a class would have after an update.
#[derive(Debug, Serialize)]
pub struct Prospect {
    /// A digest of `moves` and `warnings`, which are what the instructor agrees to.
    pub digest: String,
    /// Whether the reports are older than the decisions, the hand marks or the rubrics.
    is_pending: bool,
    moves: Vec<Move>,
    /// The things to check before the update.
    warnings: Vec<String>,
    /// The settings that differ from the recorded ones.
    changes: Vec<String>,
    students: Vec<Line>,
    decisions: Vec<Saved>,
    scale: Scale,
    exercises: Vec<ExerciseId>,
    time_zone: String,
    /// Whether Moodle has the due dates, so that the class takes no extension.
    is_synced: bool,
}

/// A student whose result differs from the recorded one. The student may be new, or have left.
#[derive(Debug, Serialize)]
struct Move {
    id: StudentId,
    name: String,
    before: Option<Standing>,
    after: Option<Standing>,
}

/// The part of an [`Outcome`] that reaches `grades.csv` and the student.
#[derive(Debug, PartialEq, Serialize)]
struct Standing {
    status: Status,
    mark: Option<Points>,
    mark_at_most: Option<Points>,
    exercises: BTreeMap<ExerciseId, Points>,
    counts_as_zero: bool,
}

/// One student, or the author of an upload that matches nobody.
#[derive(Debug, Serialize)]
struct Line {
    id: StudentId,
    name: String,
    /// The name of the team, if the student has team mates.
    team: Option<String>,
    /// The name of the upload, if the line is for its unknown author.
    unmatched_upload: Option<String>,
    standing: Standing,
    automatic_part: Option<Points>,
    /// The reason why the student has no final mark.
    reason: String,
    due: Option<String>,
    days_late: u32,
    attempts: Vec<ShownAttempt>,
    /// The number of the attempt that counts.
    counted: Option<usize>,
    /// The version of the work that counts.
    version: String,
    /// The value that a [proposal](super::Proposal) about the student must have seen.
    work: String,
    /// The choice that must go with a set mark.
    pin: Option<Decision>,
    /// The path of the report that the student has now.
    report: Option<String>,
    questions: Vec<OpenQuestion>,
    /// The acceptances that are in force, by the name of their kind.
    accepted: BTreeMap<String, BTreeSet<Acceptance>>,
}

#[derive(Debug, Serialize)]
struct ShownAttempt {
    label: String,
    branch: Option<String>,
    version: String,
    time: Option<String>,
    /// The time of the first download or collection that had the attempt.
    first_seen: Option<String>,
}

/// A table of `adjustments.toml`, with its time as it is shown and as it is typed.
#[derive(Debug, Serialize)]
struct Saved {
    decision: Decision,
    time: Option<String>,
    local_time: Option<String>,
}

impl From<&Outcome> for Standing {
    fn from(outcome: &Outcome) -> Self {
        Self {
            status: outcome.status,
            mark: outcome.marks.overall,
            mark_at_most: outcome.marks.at_most,
            exercises: outcome.marks.exercises.clone(),
            counts_as_zero: outcome.counts_as_zero,
        }
    }
}

impl Update {
    /// Scores the class without writing anything, and describes the result. The update would go on
    /// despite the `stops`. Call this after [`Self::prepare`].
    ///
    /// # Errors
    ///
    /// Fails if the class cannot be scored.
    pub fn describe(&self, catalog: &Catalog, stops: &[Stop]) -> Result<Prospect, CohortError> {
        let state = &self.class.state;
        let zone = &catalog.rules.time_zone;
        let scorer = Scorer::new(&self.class, catalog)?;
        let Scores { marks, rows } = Scores::compute(&scorer)?;

        let mut by_id = BTreeMap::new();
        for (row, student) in rows.into_iter().zip(&state.students) {
            by_id.insert(&student.id, row.attach(student));
        }
        let mut students = Vec::new();
        for (id, row) in &by_id {
            let questions = questions::list(&scorer, row, &by_id)?;
            students.push(self.describe_student(&scorer, row, &marks[id], questions));
        }

        let mut decisions = Vec::new();
        for decision in tables::list(&state.adjustments) {
            let time = decision.find_time(zone);
            decisions.push(Saved {
                decision,
                time: time.map(|time| dates::show(time, zone)),
                local_time: time.map(|time| zone.to_datetime(time).to_string()),
            });
        }

        let moves = self.list_moves(&marks);
        let warnings = self.list_warnings(catalog, stops);
        let changes = self.changes.iter().map(|it| it.in_zone(zone).to_string());
        let has_edits = !self.changes.is_empty() || !self.class.unapplied_edits()?.is_empty();
        Ok(Prospect {
            digest: storage::digest_json(&(&moves, &warnings)),
            is_pending: has_edits || !moves.is_empty() || self.lacks_outputs(),
            moves,
            warnings,
            changes: changes.map(|change| escape::line(&change)).collect(),
            students,
            decisions,
            scale: catalog.rules.scale,
            exercises: self.class.exercises(),
            time_zone: zone.iana_name().unwrap_or("UTC").to_owned(),
            is_synced: state.is_synced(),
        })
    }

    /// Returns the students whose `new` results differ from the recorded ones.
    fn list_moves(&self, new: &BTreeMap<StudentId, Outcome>) -> Vec<Move> {
        let state = &self.class.state;
        let known = self.saved_state.iter().chain([state]);
        let students = known.flat_map(|state| &state.students);
        let students = BTreeMap::from_iter(students.map(|student| (&student.id, student)));

        let mut moves = Vec::new();
        for (id, student) in students {
            let [before, after] = [&state.marks, new].map(|it| it.get(id).map(Standing::from));
            if before != after {
                moves.push(Move {
                    id: id.clone(),
                    name: escape::line(student.name_or_id()),
                    before,
                    after,
                });
            }
        }
        moves
    }

    fn list_warnings(&self, catalog: &Catalog, stops: &[Stop]) -> Vec<String> {
        let mut warnings = Vec::from_iter(stops.iter().map(ToString::to_string));
        if let Some(saved) = &self.saved_state {
            let checks = self.list_revealed_checks(saved, catalog);
            if !checks.is_empty() {
                warnings.push(tr!("deciding-revealed", names = checks.join(", ")));
            }
        }
        warnings
    }

    fn describe_student(
        &self,
        scorer: &Scorer<'_>,
        row: &Row<'_>,
        outcome: &Outcome,
        questions: Vec<OpenQuestion>,
    ) -> Line {
        let state = &self.class.state;
        let student = row.student;
        let has_team = scorer.classmates.team_of(student).len() > 1;
        let unmatched = student
            .last_attempt()
            .filter(|_| student.is_unmatched_author);
        let report = student.report_path();

        let due = student.last_due_date(scorer.catalog);
        let attempts = student.attempts.iter();
        Line {
            id: student.id.clone(),
            name: escape::line(student.name_or_id()),
            team: has_team.then(|| student.team.clone()),
            unmatched_upload: unmatched.map(|attempt| state.upload_of(attempt).name.clone()),
            standing: outcome.into(),
            automatic_part: row.automatic_part,
            reason: describe_cause(&row.reason),
            due: show_time(scorer, due),
            days_late: row.days_late,
            attempts: attempts.map(|it| describe_attempt(scorer, it)).collect(),
            counted: row.attempt,
            version: match row.attempt {
                Some(_) => state.version_of(student, row.attempt),
                None => NO_UPLOAD.to_owned(),
            },
            work: digest_work(self.saved_state.as_ref().unwrap_or(state), &student.id),
            pin: review::pin_attempt(scorer, row),
            report: self.class.dir.join(&report).exists().then_some(report),
            questions,
            accepted: self.list_acceptances(student, &row.accepted),
        }
    }

    /// Returns the acceptances of these `kinds` about `student`, by the name of their kind.
    fn list_acceptances(
        &self,
        student: &Student,
        kinds: &BTreeSet<RemarkKind>,
    ) -> BTreeMap<String, BTreeSet<Acceptance>> {
        let mut by_kind = BTreeMap::new();
        for &kind in kinds {
            let all = self.class.state.accepted.iter();
            let own =
                all.filter(|it| it.concern == kind && it.student.as_ref() == Some(&student.id));
            by_kind.insert(tr!("class-concern", kind = kind), own.cloned().collect());
        }
        by_kind
    }
}

fn describe_attempt(scorer: &Scorer<'_>, attempt: &Attempt) -> ShownAttempt {
    let upload = scorer.class.state.upload_of(attempt);
    let collected_at = upload.commit().map(|commit| commit.found_at);
    let label = match upload.commit() {
        Some(commit) => format!("{:.12}", commit.hash),
        None => escape::line(&upload.label()),
    };

    ShownAttempt {
        label,
        branch: upload.found.branch.as_deref().map(escape::line),
        version: upload.version(),
        time: show_time(scorer, attempt.submitted_at),
        first_seen: show_time(scorer, collected_at.or(attempt.first_seen)),
    }
}

fn show_time(scorer: &Scorer<'_>, time: Option<Timestamp>) -> Option<String> {
    time.map(|time| dates::show(time, &scorer.catalog.rules.time_zone))
}
