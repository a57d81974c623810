//! Completes a student's automatic mark with hand marks, and gives an absentee a mark by hand.

use std::path::Path;

use super::Scorer;
use crate::class::ResultsError;
use crate::entry::Entry;
use crate::judgement::NO_UPLOAD;
use crate::layout::HAND_MARKS;
use crate::marking::Standing;
use crate::{Attention, CohortError, Concern, Record, Row, Status, Student};
use crate::{adjustments, files};
use moulinette_engine::grade::Grading;
use moulinette_model::adjustment::{Adjustment, HandMarks};
use moulinette_model::advise;
use moulinette_model::rules::CourseRules;
use moulinette_score::scorecard::Scorecard;

impl Scorer<'_> {
    /// Completes `automatic`, the entry that the checks alone give, with the points that the
    /// instructor entered in `hand-marks.csv`, and the points and comments in `marks/`.
    ///
    /// If some are still missing, the entry has no mark and says which. A student without an upload
    /// gets a mark only if there are hand marks or adjustments for them.
    pub(super) fn add_hand_marks<'s>(
        &self,
        automatic: Entry<'s>,
        rules: &CourseRules,
    ) -> Result<Entry<'s>, CohortError> {
        let student = automatic.row.student;
        let attempt = automatic.row.attempt;
        let is_absent = automatic.row.status == Status::Absent;
        let history = self.class.state.marks_files.history(student);
        let is_marked_by_hand = self.sheet.has_criteria() || !history.is_empty();
        let needs_hand_marks = automatic.card.is_some() && is_marked_by_hand;
        if !is_absent && !needs_hand_marks {
            return Ok(automatic);
        }

        // Select the hand marks and adjustments that were given for the upload that counts.
        // Each selection also returns remarks for the instructor on entries that are in doubt.
        let upload = attempt.map(|number| self.class.state.upload_of(student.attempt(number)));
        let upload_key = upload.map_or(NO_UPLOAD, |upload| &upload.key);
        let standing = Standing::new(self.class, &self.marking, &history, &files::version(upload));
        let selection = self
            .sheet
            .select(self.class, student, upload_key, &standing.points())?;
        let marks = selection.marks;
        let (applied, mut attention) =
            adjustments::select(self.class, &self.decisions, student, upload_key)?;
        attention.extend(selection.attention);
        attention.extend(standing.review(&marks));

        // List the criteria that still lack hand marks.
        let awaited = match &automatic.card {
            Some(card) => awaited_criteria(card, &marks, &applied),
            None => Vec::new(),
        };

        let mut entry = if !selection.mistakes.is_empty() {
            let mistakes = selection.mistakes.join("; ");
            withhold_mark(automatic, format!("{HAND_MARKS}, {mistakes}"))
        } else if standing.is_disputed(&marks, &applied) {
            let reason = "awaiting hand marks: some points disagree, or must be given again";
            withhold_mark(automatic, reason.to_owned())
        } else if !awaited.is_empty() {
            let reason = describe_awaited(&awaited, &selection.waiting, &self.class.dir);
            withhold_mark(automatic, reason)
        } else if !is_absent {
            let card = self.score_attempt_again(&automatic.row, rules, marks, &applied)?;

            // If the best attempt counts, and another one with an inconclusive check may still
            // score higher, `automatic` is provisional. The new entry must be so too.
            carry_over_provisional_status(Entry::marked(student, card), automatic)
        } else if marks.is_empty() && applied.is_empty() {
            // The student is absent, and the instructor entered nothing for them.
            automatic
        } else {
            let text = "no upload, so the mark is the one that you gave";
            attention.push(Attention::new(Concern::Absent, text));
            self.mark_absentee(student, rules, marks, &applied)
        };

        // Comments reach the student together with the points that they explain.
        match &mut entry.card {
            _ if entry.row.status == Status::Awaiting => {}
            Some(card) => standing.add_comments(card),
            None if standing.has_comments() => {
                let text =
                    "there is no upload and no mark, so the markers' comments are in no report";
                attention.push(Attention::new(Concern::Marking, text));
            }
            None => {}
        }

        entry.row.attempt = attempt;
        entry.row.attention = attention;
        Ok(entry)
    }

    /// Reads the results of the attempt of `row` again, and scores them with hand marks.
    fn score_attempt_again(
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
        let Some(Record::Graded(grading)) = self.class.record(upload)? else {
            let student = row.student.id.clone();
            return Err(ResultsError::Changed { student }.into());
        };
        Ok(self.score(
            rules,
            attempt.submitted_at,
            *grading,
            Some(marks),
            adjustments,
        ))
    }

    /// Scores an absentee as if all exercises were missing, so that only what the instructor gave
    /// counts.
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
        entry.row.reason = String::new();
        entry
    }
}

/// Names the criteria of `card` that lack hand marks, unless an adjustment replaces their mark.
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

/// Says what to do about the awaited `criteria`. The points of those in `waiting` are filled in.
fn describe_awaited(criteria: &[String], waiting: &[String], dir: &Path) -> String {
    let (filled, empty): (Vec<String>, Vec<String>) = criteria
        .iter()
        .cloned()
        .partition(|name| waiting.contains(name));

    let mut tasks = Vec::new();
    if !empty.is_empty() {
        tasks.push(format!(
            "fill in {} on the marking page or in {HAND_MARKS}",
            empty.join(", ")
        ));
    }
    if !filled.is_empty() {
        tasks.push(format!(
            "check the points that wait for {} in {HAND_MARKS}",
            filled.join(", ")
        ));
    }
    format!(
        "awaiting hand marks: {}, then run `{}`",
        tasks.join(" and "),
        advise!("rescore {} --apply", dir.display())
    )
}

/// Takes the mark away from `automatic` for this `reason`. It keeps its scorecard.
fn withhold_mark(automatic: Entry<'_>, reason: String) -> Entry<'_> {
    let mut row = Row::unmarked(automatic.row.student, Status::Awaiting, reason);
    row.days_late = automatic.row.days_late;
    Entry {
        row,
        card: automatic.card,
    }
}

/// Makes `entry` provisional if another attempt than that of `automatic` may still be the best.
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
