//! Scores a student who is still being marked.

use super::Scorer;
use crate::decisions::adjustments;
use crate::decisions::manual_criterion::ManualCriterion;
use crate::scoring::entry::Entry;
use crate::{CohortError, Status, Student};
use moulinette_model::adjustment::{Adjustment, HandMark, HandMarks};
use moulinette_score::scorecard::{Scorecard, State};

/// The scorecards between which a student's mark will lie.
pub(crate) struct Bounds {
    /// The scorecard in which each criterion that awaits points gets none.
    pub(crate) lower: Scorecard,
    /// The scorecard in which each criterion that awaits points gets its maximum.
    pub(crate) upper: Scorecard,
    /// Whether hand marks are awaited. If not, the two scorecards are the same.
    pub(crate) is_awaiting: bool,
    /// The adjustments that were made for other work, and that neither scorecard has.
    pub(crate) lapsed: Vec<Adjustment>,
}

impl Scorer<'_> {
    /// Scores the student's attempt `number` with the hand marks that it has so far. `number` is
    /// `None` for an absentee. The inner error is the status of a student who has no scorecard.
    pub(crate) fn score_so_far(
        &self,
        student: &Student,
        number: Option<usize>,
    ) -> Result<Result<Bounds, Status>, CohortError> {
        let is_excused = self.decisions.excused.contains_key(student.id.as_str());
        let Entry { row, card } = match number {
            Some(number) if !is_excused => self.mark_given_attempt(student, number)?,
            _ => self.mark(student)?,
        };
        let Some(card) = card else {
            return Ok(Err(row.status));
        };

        let lapsed =
            adjustments::sort_out(self.class, &self.decisions, student, row.attempt)?.lapsed;
        if row.status != Status::Awaiting {
            return Ok(Ok(Bounds {
                lower: card.clone(),
                upper: card,
                is_awaiting: false,
                lapsed,
            }));
        }

        let version = self.class.state.version_of(student, row.attempt);
        let history = self.hand_marks.history(student);
        let standing = self.hand_marks.standing(student, &history, &version)?;
        let given = standing.hand_marks();
        let completed = self.fill_in_maxima(given.clone(), &card);

        let rules = self.rules_of(student);
        let (applied, _) = adjustments::select(self.class, &self.decisions, student, row.attempt)?;
        Ok(Ok(Bounds {
            lower: self.score_attempt_again(&row, &rules, given, &applied)?,
            upper: self.score_attempt_again(&row, &rules, completed, &applied)?,
            is_awaiting: true,
            lapsed,
        }))
    }

    /// Adds to `marks` the maximum of each manual criterion that has no points, unless `card` says
    /// that the criterion's exercise was not handed in.
    pub(super) fn fill_in_maxima(&self, mut marks: HandMarks, card: &Scorecard) -> HandMarks {
        for criterion in ManualCriterion::list(self.catalog, self.class.state.language) {
            let exercise = card.exercise(&criterion.exercise);
            if exercise.is_none_or(|exercise| exercise.state == State::Missing) {
                continue;
            }

            let of_exercise = marks.entry(criterion.exercise).or_default();
            of_exercise.entry(criterion.id).or_insert(HandMark {
                points: criterion.maximum,
                comment: String::new(),
            });
        }
        marks
    }
}
