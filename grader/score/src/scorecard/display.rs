//! Prepares a scorecard for a reader, who sees all points on the course's scale.

use std::borrow::Cow;

use super::{ExerciseScore, Score, Scorecard};
use moulinette_model::language::Language;
use moulinette_model::scale::Scale;

impl Scorecard {
    /// Returns the scorecard as reports show it. The course's text is in `language`, and the points
    /// of criteria, checks, caps and deductions are on the course's scale. The `percentage` of an
    /// exercise stays a percentage. A function that was graded as a placeholder counts as code that
    /// does not compile, and not as unwritten.
    ///
    /// The result is for rendering only, and must not be stored or converted again.
    pub fn for_display(&self, language: Language) -> Cow<'_, Self> {
        let mut card = self.in_language(language);
        if self.scale != Scale::default() {
            convert_card(card.to_mut());
        }

        let has_errors = |exercise: &ExerciseScore| !exercise.errors.is_empty();
        if card.exercises.iter().any(has_errors) {
            for exercise in &mut card.to_mut().exercises {
                exercise.blame_broken_functions();
            }
        }
        card
    }
}

fn convert_card(card: &mut Scorecard) {
    for exercise in &mut card.exercises {
        convert_scores(exercise, card.scale);
        convert_cap(exercise, card.scale);
        convert_deductions(exercise, card.scale);
    }

    if let Some(before_due) = &mut card.before_due {
        convert_card(before_due);
    }
}

fn convert_scores(exercise: &mut ExerciseScore, scale: Scale) {
    let convert = |score: Score| Score {
        earned: scale.points(score.earned),
        possible: scale.points(score.possible),
    };

    for criterion in &mut exercise.criteria {
        criterion.points = convert(criterion.points);
    }
    for check in &mut exercise.checks {
        check.points = check.points.map(convert);
    }
    if let Some(trust) = &mut exercise.trust {
        trust.inside = convert(trust.inside);
        trust.outside = convert(trust.outside);
    }
}

fn convert_cap(exercise: &mut ExerciseScore, scale: Scale) {
    let Some(cap) = &mut exercise.cap else {
        return;
    };

    cap.limit = scale.points(cap.limit);
    cap.uncapped = scale.points(cap.uncapped);

    // Without deductions, the capped points are the mark. Rounding twice could make the two differ.
    cap.scaled = if cap.scaled == exercise.percentage {
        scale.mark(&exercise.exact)
    } else {
        scale.points(cap.scaled)
    };
}

fn convert_deductions(exercise: &mut ExerciseScore, scale: Scale) {
    let convert = |points| scale.points(points);

    for criterion in &mut exercise.criteria {
        criterion.per_finding = criterion.per_finding.map(convert);
    }
    for penalty in &mut exercise.penalties {
        penalty.lost = convert(penalty.lost);
    }
    for comment in &mut exercise.comments {
        comment.deducted = comment.deducted.map(convert);
        comment.added = comment.added.map(convert);
    }
    if let Some(late) = &mut exercise.late {
        late.lost = convert(late.lost);
    }
}
