//! The part of a scorecard that the class page needs.

use serde::{Deserialize, Serialize};

use super::checks::{self, CheckResult};
use super::criteria::{self, CriterionResult};
use super::uncounted;
use crate::overall::describe_rounding;
use moulinette_model::adjustment::AppliedAdjustment;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale;
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};

/// One student's contribution to the class page. It depends on no other student, and is much smaller
/// than the scorecard. Its serialised form may change with any build.
#[derive(Debug, Serialize, Deserialize)]
pub struct Results {
    pub(super) scale: Scale,
    pub(super) pass_mark: Points,
    pub(super) rounding_note: Option<String>,
    /// Whether hand marks are awaited, so that `mark` is only the automatic part.
    pub(super) is_awaiting: bool,
    pub(super) mark: Option<Points>,
    pub(super) passed: bool,
    pub(super) adjustments: Vec<AppliedAdjustment>,
    pub(super) exercises: Vec<ExerciseResults>,
    /// The concepts that have checks. Empty if the grading is incomplete.
    pub(super) concepts: Vec<ConceptResults>,
}

/// One student's results in one exercise.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ExerciseResults {
    pub(super) id: ExerciseId,
    pub(super) title: String,
    pub(super) cell: Cell,
    pub(super) criteria: Vec<CriterionResult>,
    /// The checks whose verdict says something about the student's work.
    pub(super) checks: Vec<CheckResult>,
    /// The text of one failure, which can stand for all students who fail alike.
    pub(super) example: Option<String>,
    pub(super) uncounted: Vec<uncounted::CheckResult>,
}

/// One student's cell for one exercise in the table of marks.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Cell {
    pub(super) state: State,
    pub(super) mark: Points,
    pub(super) is_provisional: bool,
    pub(super) is_capped: bool,
}

impl Cell {
    /// Returns whether the exercise was submitted, and its grading has ended.
    pub(super) fn has_work(&self) -> bool {
        !matches!(self.state, State::Missing | State::Unfinished)
    }
}

/// One student's results in the checks of one concept.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ConceptResults {
    pub(super) code: String,
    pub(super) title: String,
    pub(super) is_mastered: bool,
    pub(super) passed: usize,
    pub(super) total: usize,
}

impl Results {
    /// Returns the results in `card`, with their texts in the current language.
    pub fn of(card: &Scorecard) -> Self {
        let card = &*card.in_language(locale::current());
        let exercises = card.exercises.iter();
        Self {
            scale: card.scale,
            pass_mark: card.pass_mark,
            rounding_note: describe_rounding(card),
            is_awaiting: card.automatic_only,
            mark: card.mark,
            passed: card.passed,
            adjustments: card.adjustments.clone(),
            exercises: exercises.map(|it| ExerciseResults::of(card, it)).collect(),
            concepts: list_concepts(card),
        }
    }
}

impl ExerciseResults {
    fn of(card: &Scorecard, exercise: &ExerciseScore) -> Self {
        let cell = Cell {
            state: exercise.state,
            mark: card.scale.mark(&exercise.exact),
            is_provisional: exercise.provisional,
            is_capped: exercise.is_capped(),
        };
        let criteria = if cell.has_work() {
            criteria::list_results(exercise)
        } else {
            Vec::new()
        };

        Self {
            id: exercise.id.clone(),
            title: exercise.title.clone(),
            cell,
            criteria,
            checks: checks::list_results(exercise),
            example: checks::example(card, exercise).map(checks::shorten),
            uncounted: uncounted::list_results(card, exercise),
        }
    }
}

fn list_concepts(card: &Scorecard) -> Vec<ConceptResults> {
    if card.incomplete {
        return Vec::new();
    }

    let mut concepts = Vec::new();
    for (code, score) in card.concepts.iter().filter(|(_, score)| score.total > 0) {
        concepts.push(ConceptResults {
            code: code.clone(),
            title: score.title.clone(),
            is_mastered: score.all_passed(),
            passed: score.passed as usize,
            total: score.total as usize,
        });
    }
    concepts
}
