//! Completes a student's automatic mark with hand marks, and gives an absentee a mark by hand.

use std::path::Path;

use super::Scorer;
use crate::class::ResultsError;
use crate::decisions::adjustments;
use crate::decisions::marking::{Stage, Standing};
use crate::remark::{Separator, join};
use crate::scoring::entry::Entry;
use crate::{CohortError, Record, Remark, RemarkKind, Row, Status, Student};
use moulinette_engine::grade::Grading;
use moulinette_model::adjustment::{Adjustment, HandMarks};
use moulinette_model::advise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rules::CourseRules;
use moulinette_score::scorecard::Scorecard;

impl Scorer<'_> {
    /// Adds all markers' points and comments to `automatic`, the student's row of grades and
    /// scorecard from the checks alone. `rules` are the course's rules with the student's own due
    /// dates.
    ///
    /// If points are missing or cannot be used, the result has no mark and says why. A student
    /// without an upload gets a mark only if there are hand marks or adjustments for that student.
    pub(super) fn add_hand_marks<'s>(
        &self,
        automatic: Entry<'s>,
        rules: &CourseRules,
    ) -> Result<Entry<'s>, CohortError> {
        let student = automatic.row.student;
        let attempt = automatic.row.attempt;

        let history = self.hand_marks.history(student);

        // There is nothing to add if the attempt has no scorecard, or if there are neither manual
        // criteria nor entries. For an absentee, never return here, because an adjustment may give
        // a mark.
        let is_absent = automatic.row.status == Status::Absent;
        let is_marked_by_hand = self.hand_marks.has_criteria() || !history.is_empty();
        let needs_hand_marks = automatic.card.is_some() && is_marked_by_hand;
        if !is_absent && !needs_hand_marks {
            return Ok(automatic);
        }

        // Find the hand marks and adjustments that were given for the upload that counts, and
        // report the others.
        let version = self.class.state.version_of(student, attempt);
        let standing = self.hand_marks.standing(student, &history, &version)?;
        let marks = standing.hand_marks();
        let (applied, mut attention) =
            adjustments::select(self.class, &self.decisions, student, attempt)?;
        attention.extend(standing.review(attempt));

        let reason_to_wait = self.find_reason_to_wait(&automatic, &standing, &marks, &applied);
        let mut entry = if let Some(reason) = reason_to_wait {
            withhold_mark(automatic, reason)
        } else if !is_absent {
            // Score again with the hand marks. The mark stays provisional if another attempt may
            // still turn out to be the best.
            let card = self.score_attempt_again(&automatic.row, rules, marks, &applied)?;
            carry_over_provisional_status(Entry::marked(student, card), automatic)
        } else if marks.is_empty() && applied.is_empty() {
            // The student is absent, and nobody has entered anything for them.
            automatic
        } else {
            let text = msg!("remark-given-mark");
            attention.push(Remark::new(RemarkKind::Absent, text));
            self.mark_absentee(student, rules, marks, &applied)
        };

        // Comments reach the student only together with the points that they explain.
        if entry.row.status != Status::Awaiting {
            if let Some(card) = &mut entry.card {
                standing.add_comments(card);
            } else if standing.has_comments() {
                let text = msg!("remark-unused-comments");
                attention.push(Remark::new(RemarkKind::Decision, text));
            }
        }

        entry.row.attempt = attempt;
        entry.row.attention = attention;
        Ok(entry)
    }

    /// Returns the reason why a student can have no mark yet, if hand marks are missing or cannot
    /// be used. `automatic` is the student's result from the checks alone, and `marks` are the
    /// usable points in `standing`.
    fn find_reason_to_wait(
        &self,
        automatic: &Entry<'_>,
        standing: &Standing<'_>,
        marks: &HandMarks,
        adjustments: &[Adjustment],
    ) -> Option<Message> {
        let disputed = standing.criteria_at(Stage::Disputed, adjustments);
        if !disputed.is_empty() {
            let reason = msg!("remark-disputed");
            return Some(reason);
        }

        // Points that wait hold back the mark even where no points are needed, as for an exercise
        // that is missing now, because the points count once they are confirmed.
        let outdated = standing.criteria_at(Stage::Outdated, adjustments);
        let mut unmarked = match &automatic.card {
            Some(card) => awaited_criteria(card, marks, adjustments),
            None => Vec::new(),
        };
        unmarked.retain(|name| !outdated.contains(&name.as_str()));

        if unmarked.is_empty() && outdated.is_empty() {
            return None;
        }
        let dir = self.class.absolute_dir();
        Some(describe_awaited(&unmarked, &outdated, &dir))
    }

    /// Reads the stored results of the attempt that counts in `row`, a student's line in the table
    /// of grades. Returns the scorecard for these results with the hand marks `marks` and the
    /// `adjustments`.
    pub(super) fn score_attempt_again(
        &self,
        row: &Row<'_>,
        rules: &CourseRules,
        marks: HandMarks,
        adjustments: &[Adjustment],
    ) -> Result<Scorecard, CohortError> {
        let number = row
            .attempt
            .expect("an automatic mark comes from an attempt");
        let attempt = row.student.attempt(number);
        let upload = self.class.state.upload_of(attempt);

        // The results were usable a moment ago, but other processes share the directory.
        let Some(Record::Graded(grading)) = self.class.read_results(upload)? else {
            let student = row.student.id.clone();
            return Err(ResultsError::Changed { student }.into());
        };
        Ok(self.score(
            rules,
            self.find_counted_time(row.student, number),
            *grading,
            Some(marks),
            adjustments,
        ))
    }

    /// Scores an absentee as if all exercises were missing, so that only the hand marks `marks` and
    /// the `adjustments` give points.
    fn mark_absentee<'s>(
        &self,
        student: &'s Student,
        rules: &CourseRules,
        marks: HandMarks,
        adjustments: &[Adjustment],
    ) -> Entry<'s> {
        let settings = &self.class.state.settings;
        let grading = Grading::of_nothing(self.catalog, settings.seed, &settings.toolchain);
        let card = self.score(rules, None, grading, Some(marks), adjustments);

        let mut entry = Entry::marked(student, card);
        entry.row.status = Status::Graded;
        entry.row.reason = Message::default();
        entry
    }
}

/// Returns the names of the manual criteria in `card` that have no points in `marks`. An exercise
/// whose mark one of the `adjustments` replaces needs no points.
fn awaited_criteria(
    card: &Scorecard,
    marks: &HandMarks,
    adjustments: &[Adjustment],
) -> Vec<String> {
    let mut names = Vec::new();
    for exercise in &card.exercises {
        let is_replaced = adjustments
            .iter()
            .any(|adjustment| adjustment.replaces(&exercise.id));
        if is_replaced {
            continue;
        }

        let given = marks.get(&exercise.id);
        for criterion in &exercise.criteria {
            let is_marked = given.is_some_and(|given| given.contains_key(&criterion.id));
            if criterion.awaiting && !is_marked {
                names.push(format!("{}/{}", exercise.id, criterion.id));
            }
        }
    }
    names
}

/// Tells the instructor what to do about the manual criteria that still need points, in the class
/// in `dir`. Both lists have names such as `ex00/design`. The `unmarked` criteria have no points.
/// The `outdated` criteria have points for other work, or out of another maximum.
fn describe_awaited(unmarked: &[String], outdated: &[&str], dir: &Path) -> Message {
    let mut tasks = Vec::new();
    if !unmarked.is_empty() {
        let names = unmarked.join(", ");
        tasks.push(msg!(
            "remark-fill-in",
            names = names,
            command = advise!("mark {}", dir.display()).to_string()
        ));
    }
    if !outdated.is_empty() {
        let names = outdated.join(", ");
        tasks.push(msg!("remark-waiting-points", names = names));
    }
    msg!(
        "remark-awaiting",
        tasks = join(&tasks, Separator::And),
        command = advise!("rescore {} --apply", dir.display()).to_string()
    )
}

/// Returns a student's result with the status `awaiting`, for this `reason`. The result has no
/// mark, but keeps the scorecard of `automatic`, the result from the checks alone, so that the
/// student still gets feedback.
fn withhold_mark(automatic: Entry<'_>, reason: Message) -> Entry<'_> {
    let mut row = Row::unmarked(automatic.row.student, Status::Awaiting, reason);
    row.days_late = automatic.row.days_late;
    row.automatic_part = automatic.card.as_ref().and_then(|card| card.mark);
    Entry {
        row,
        card: automatic.card,
    }
}

/// Returns `entry`, a student's result with hand marks, and makes it provisional if necessary.
/// `automatic` is the same result without hand marks.
///
/// If `automatic` shows that another attempt with an inconclusive check may still turn out to be
/// the best, `entry` is provisional too.
fn carry_over_provisional_status<'s>(mut entry: Entry<'s>, automatic: Entry<'s>) -> Entry<'s> {
    // The row's upper bound exceeds the scorecard's only if it comes from another attempt.
    let own_bound = automatic.card.and_then(|card| card.mark_at_most);
    if automatic.row.mark_at_most > own_bound {
        entry.row.status = Status::Provisional;
        entry.row.reason = automatic.row.reason;
        entry.row.mark_at_most = entry.row.mark_at_most.or(entry.row.mark);
    }
    entry
}
