//! Applies manual adjustments to a finished scorecard.

use crate::model::adjustment::{Adjustment, AppliedAdjustment};
use crate::model::points::Points;
use crate::model::rules::Letters;
use crate::model::scorecard::{Scorecard, State};

/// Changes the marks of a freshly computed `card`, and records each change on it.
///
/// Exercises are adjusted first, then the mean. Work that was not graded has no mark to adjust.
pub fn adjust(card: &mut Scorecard, adjustments: &[Adjustment], letters: &Letters) {
    let apply_to_bound = |exercise, bound: Points| {
        let own = adjustments.iter().filter(|adjustment| adjustment.exercise == exercise);
        own.fold(bound, |bound, adjustment| adjustment.change.apply(bound))
    };
    let mut apply = |exercise, mut mark: Points| {
        for adjustment in adjustments.iter().filter(|adjustment| adjustment.exercise == exercise) {
            let before = mark;
            mark = adjustment.change.apply(before);
            card.adjustments.push(AppliedAdjustment {
                exercise: adjustment.exercise.clone(),
                before,
                after: mark,
                reason: adjustment.reason.clone(),
            });
        }
        mark
    };
    for exercise in card
        .exercises
        .iter_mut()
        .filter(|exercise| exercise.state != State::Unfinished)
    {
        exercise.percentage = apply(Some(exercise.id.clone()), exercise.percentage);
        exercise.percentage_at_most = exercise
            .percentage_at_most
            .map(|bound| apply_to_bound(Some(exercise.id.clone()), bound));
    }
    if card.mark.is_some() {
        let marks = card
            .exercises
            .iter()
            .map(|exercise| (exercise.percentage, exercise.weight));
        let mark = apply(None, super::mean(marks));
        card.mark = Some(mark);
        let bounds = card
            .exercises
            .iter()
            .map(|exercise| (exercise.upper_bound(), exercise.weight));
        let at_most = apply_to_bound(None, super::mean(bounds));
        card.mark_at_most = card.provisional.then_some(at_most);
        card.letter = super::letter(letters, mark, at_most);
        card.passed = mark >= card.pass_mark;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::adjustment::Change;
    use crate::model::rules::CourseRules;
    use crate::model::run_results::RunResults;
    use crate::model::verdict::Verdict;
    use crate::score::score;
    use crate::score::support::{check_id, criterion, exercise_id, points, record, session, subject};

    fn card(results: RunResults) -> Scorecard {
        let [first, second] = ["ex00", "ex01"].map(|id| subject(id, vec![criterion("all", 100.0, &["spec/a"])]));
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
        let (mut adjusted, letters) = (card(RunResults::Missing), CourseRules::default().letters);
        adjust(&mut adjusted, &adjustments(), &letters);
        assert_eq!((adjusted.mark, adjusted.passed), (Some(points(52.5)), true));
    }

    #[test]
    fn both_bounds_of_a_provisional_mark_are_adjusted() {
        let checks = vec![record(&check_id("spec/a"), Verdict::Inconclusive)];
        let original = card(RunResults::Graded {
            checks,
            findings: Vec::new(),
        });
        for (count, low, high) in [(1, 7.5, 57.5), (3, 52.5, 52.5)] {
            let mut adjusted = original.clone();
            adjust(&mut adjusted, &adjustments()[..count], &CourseRules::default().letters);
            assert_eq!(
                (adjusted.mark, adjusted.mark_at_most),
                (Some(points(low)), Some(points(high)))
            );
            assert_eq!(adjusted.is_pass_undecided(), low < high);
        }
    }

    #[test]
    fn ungraded_work_gets_no_mark() {
        let original = card(RunResults::Unfinished { reason: String::new() });
        let mut adjusted = original.clone();
        adjust(&mut adjusted, &adjustments(), &CourseRules::default().letters);
        assert_eq!(adjusted, original);
    }

    #[test]
    fn an_addition_stops_at_100_and_keeps_bonus_points() {
        let add = Change::Add(points(5.0));
        assert_eq!(
            [98.0, 104.0].map(|mark| add.apply(points(mark)).number()),
            [100.0, 104.0]
        );
    }
}
