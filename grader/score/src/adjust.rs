//! Applies manual adjustments to a finished scorecard.

use crate::overall;
use crate::scorecard::{Scorecard, State};
use moulinette_model::adjustment::{Adjustment, AppliedAdjustment};
use moulinette_model::exact::Exact;
use moulinette_model::rules::CourseRules;
use moulinette_model::scale::Scale;

/// Applies the instructor's `adjustments` to the marks of a freshly computed `card`, and records
/// each change on the scorecard.
///
/// The adjustments of single exercises are applied first, then those of the overall mark. Work that
/// was not graded has no mark to adjust.
pub fn adjust(card: &mut Scorecard, adjustments: &[Adjustment], rules: &CourseRules) {
    if let Some(students_card) = &mut card.before_due {
        adjust(students_card, adjustments, rules);
        // That scorecard lacks the hidden checks, so it never has a letter.
        students_card.letter = None;
    }

    adjust_exercises(card, adjustments, rules.scale);
    if card.mark.is_some() {
        adjust_overall_mark(card, adjustments, rules);
    }
}

/// Applies the adjustments that name an exercise, unless that exercise is unfinished.
fn adjust_exercises(card: &mut Scorecard, adjustments: &[Adjustment], scale: Scale) {
    for exercise in &mut card.exercises {
        if exercise.state == State::Unfinished {
            continue;
        }

        let mut percentage = Percentage {
            lower: exercise.exact.clone(),
            upper: exercise.exact_at_most.clone(),
        };
        for adjustment in adjustments {
            if adjustment.exercise.as_ref() == Some(&exercise.id) {
                card.adjustments.push(percentage.apply(adjustment, scale));
            }
        }
        exercise.set_percentage(percentage.lower, percentage.upper);
        exercise.update_mark(scale);
    }
}

/// Computes the overall mark again from the adjusted exercises, and applies the adjustments that
/// name no exercise. Also updates the letter, and whether the submission passes.
///
/// The result is not rounded to the course's step again, so an instructor can set any mark.
fn adjust_overall_mark(card: &mut Scorecard, adjustments: &[Adjustment], rules: &CourseRules) {
    let scale = rules.scale;
    let mean = overall::mean(&card.exercises, rules);
    let mut percentage = Percentage {
        lower: mean.lower,
        upper: card.provisional.then_some(mean.upper),
    };
    for adjustment in adjustments {
        if adjustment.exercise.is_none() {
            card.adjustments.push(percentage.apply(adjustment, scale));
        }
    }

    let mark = scale.mark(&percentage.lower);
    card.mark = Some(mark);
    card.late_deduction = overall::describe_late_deduction(&card.exercises, rules);
    card.mark_at_most = percentage.upper.map(|upper| scale.mark(&upper));
    card.passed = mark >= card.pass_mark;
    card.letter = if card.automatic_only {
        None
    } else {
        overall::letter(rules, mark, card.mark_at_most.unwrap_or(mark))
    };
}

/// A mark in percent that is being adjusted, with both bounds if the mark is provisional.
struct Percentage {
    lower: Exact,
    /// The upper bound, if the mark is provisional.
    upper: Option<Exact>,
}

impl Percentage {
    /// Applies `adjustment` to both bounds. Returns the lower bound before and after the change, as
    /// marks on `scale`, for the scorecard.
    fn apply(&mut self, adjustment: &Adjustment, scale: Scale) -> AppliedAdjustment {
        let before = scale.mark(&self.lower);
        self.lower = adjustment.change.apply(self.lower.clone(), scale);
        if let Some(upper) = self.upper.take() {
            self.upper = Some(adjustment.change.apply(upper, scale));
        }

        AppliedAdjustment {
            exercise: adjustment.exercise.clone(),
            before,
            after: scale.mark(&self.lower),
            reason: adjustment.reason.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::score;
    use crate::testing::{check_id, criterion, exercise_id, points, record, session, subject};
    use moulinette_model::adjustment::Change;
    use moulinette_model::run_results::RunResults;
    use moulinette_model::verdict::Verdict;

    fn card(results: RunResults) -> Scorecard {
        let first = subject("ex00", vec![criterion("all", 100.0, &["spec/a"])]);
        let second = subject("ex01", vec![criterion("all", 100.0, &["spec/a"])]);
        let results = [first.with(results), second.with(RunResults::Missing)];
        score(&results, &CourseRules::default(), &session())
    }

    fn adjustments() -> [Adjustment; 3] {
        [
            (None, Change::Add(points(7.5))),
            (Some("ex00"), Change::Set(points(100.0))),
            (Some("ex00"), Change::Subtract(points(10.0))),
        ]
        .map(|(exercise, change)| Adjustment {
            exercise: exercise.map(exercise_id),
            attempt: None,
            change,
            reason: "Oral exam".to_owned(),
        })
    }

    #[test]
    fn exercises_are_adjusted_before_the_mean() {
        let mut adjusted = card(RunResults::Missing);
        adjust(&mut adjusted, &adjustments(), &CourseRules::default());
        assert_eq!((adjusted.mark, adjusted.passed), (Some(points(52.5)), true));
    }

    #[test]
    fn both_bounds_of_a_provisional_mark_are_adjusted() {
        let checks = vec![record(&check_id("spec/a"), Verdict::Inconclusive)];
        let original = card(RunResults::graded(checks, Vec::new()));
        for (count, low, high) in [(1, 7.5, 57.5), (3, 52.5, 52.5)] {
            let mut adjusted = original.clone();
            adjust(
                &mut adjusted,
                &adjustments()[..count],
                &CourseRules::default(),
            );
            assert_eq!(
                (adjusted.mark, adjusted.mark_at_most),
                (Some(points(low)), Some(points(high)))
            );
            assert_eq!(adjusted.is_pass_undecided(), low < high);
        }
    }

    #[test]
    fn ungraded_work_gets_no_mark() {
        let original = card(RunResults::Unfinished {
            reason: "stopped".into(),
        });
        let mut adjusted = original.clone();
        adjust(&mut adjusted, &adjustments(), &CourseRules::default());
        assert_eq!(adjusted, original);
    }

    #[test]
    fn an_addition_stops_at_100_and_keeps_bonus_points() {
        let add = Change::Add(points(5.0));
        assert_eq!(
            [98.0, 104.0].map(|mark| add.apply(points(mark).into(), Default::default()).number()),
            [100.0, 104.0]
        );
    }
}
