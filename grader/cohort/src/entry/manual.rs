//! Completes a student's automatic mark with hand marks, and gives an absentee a mark by hand.

use super::{Entry, Marker, Row, Status};
use crate::adjustments::{self, NO_UPLOAD};
use crate::hand_marks::HAND_MARKS;
use crate::{Attention, CohortError, Concern, Record};
use moulinette_engine::grade::Grading;
use moulinette_model::adjustment::{Adjustment, HandMarks};
use moulinette_model::rules::CourseRules;
use moulinette_model::scorecard::Scorecard;

impl Marker<'_> {
    /// Scores the attempt of `automatic` again with its hand marks, or says which are missing.
    pub(super) fn add_hand_marks<'s>(
        &self,
        automatic: Entry<'s>,
        rules: &CourseRules,
    ) -> Result<Entry<'s>, CohortError> {
        let (class, student) = (self.class, automatic.row.student);
        let is_absent = automatic.row.status == Status::Absent;
        if !(is_absent || (automatic.card.is_some() && self.sheet.has_criteria())) {
            return Ok(automatic);
        }
        let attempt = automatic
            .row
            .attempt
            .map(|number| &student.attempts[number - 1]);
        let upload = attempt.map(|attempt| &class.manifest.uploads[attempt.upload]);
        let key = upload.map_or(NO_UPLOAD, |upload| &upload.key);
        let (marks, outdated) = self.sheet.select(class, student, key)?;
        let (applied, mut attention) = adjustments::select(class, &self.decisions, student, key)?;
        attention.extend(outdated);
        let awaited = automatic
            .card
            .as_ref()
            .map(|card| awaited(card, &marks, &applied));
        let mut entry = if let Some(names) = awaited.filter(|names| !names.is_empty()) {
            let reason = format!(
                "awaiting hand marks: fill in {} in {HAND_MARKS}, then run `moulinette rescore --apply`",
                names.join(", ")
            );
            let row = Row {
                days_late: automatic.row.days_late,
                ..Row::unmarked(student, Status::Awaiting, reason)
            };
            Entry {
                row,
                card: automatic.card,
            }
        } else if is_absent && marks.is_empty() && applied.is_empty() {
            return Ok(Entry {
                row: Row {
                    attention,
                    ..automatic.row
                },
                card: None,
            });
        } else {
            let settings = &class.manifest.settings;
            let grading = match upload.map(|upload| class.record(upload)).transpose()? {
                None => Grading::of_nothing(self.catalog, settings.seed, &settings.toolchain),
                Some(Some(Record::Graded(grading))) => *grading,
                Some(_) => {
                    return Err(CohortError::Stored(format!(
                        "the results of {} changed; run this again",
                        student.id
                    )));
                }
            };
            let time = attempt.and_then(|attempt| attempt.submitted_at);
            let mut entry = Entry::marked(
                student,
                self.score(rules, time, grading, Some(marks), &applied),
            );
            if is_absent {
                (entry.row.status, entry.row.reason) = (Status::Graded, String::new());
                attention.push(Attention::new(
                    Concern::Absent,
                    "no upload, so the mark is the one that you gave",
                ));
            } else if automatic.row.mark_at_most > automatic.card.and_then(|card| card.mark_at_most)
            {
                // Another attempt may still turn out to be the best.
                (entry.row.status, entry.row.reason) = (Status::Provisional, automatic.row.reason);
                entry.row.mark_at_most = entry.row.mark_at_most.or(entry.row.mark);
            }
            entry
        };
        (entry.row.attempt, entry.row.attention) = (automatic.row.attempt, attention);
        Ok(entry)
    }
}

/// Names the criteria of `card` that lack hand marks, unless an adjustment replaces their mark.
fn awaited(card: &Scorecard, marks: &HandMarks, adjustments: &[Adjustment]) -> Vec<String> {
    let mut names = Vec::new();
    for exercise in &card.exercises {
        let is_replaced = adjustments
            .iter()
            .any(|adjustment| adjustment.replaces(&exercise.id));
        let is_marked = |id| {
            marks
                .get(&exercise.id)
                .is_some_and(|marks| marks.contains_key(id))
        };
        let open = exercise
            .criteria
            .iter()
            .filter(|it| it.awaiting && !is_replaced && !is_marked(&it.id));
        names.extend(open.map(|criterion| format!("{}/{}", exercise.id, criterion.id)));
    }
    names
}
