//! Applies manual adjustments to a finished scorecard.

use moulinette_model::adjustment::{Adjustment, AppliedAdjustment};
use moulinette_model::exact::Exact;
use moulinette_model::ids::ExerciseId;
use moulinette_model::rules::CourseRules;
use moulinette_model::scorecard::{Scorecard, State};

/// Changes the marks of a freshly computed `card`, and records each change on it.
///
/// Exercises are adjusted first, then the mean. Work that was not graded has no mark to adjust.
pub fn adjust(card: &mut Scorecard, adjustments: &[Adjustment], rules: &CourseRules) {
    if let Some(shown) = &mut card.before_due {
        adjust(shown, adjustments, rules);
        shown.letter = None;
    }
    let scale = rules.scale;
    let mut apply = |exercise: Option<&ExerciseId>, mut low: Exact, mut high: Option<Exact>| {
        for adjustment in adjustments
            .iter()
            .filter(|it| it.exercise.as_ref() == exercise)
        {
            let before = scale.mark(&low);
            low = adjustment.change.apply(low, scale);
            high = high.map(|high| adjustment.change.apply(high, scale));
            card.adjustments.push(AppliedAdjustment {
                exercise: adjustment.exercise.clone(),
                before,
                after: scale.mark(&low),
                reason: adjustment.reason.clone(),
            });
        }
        (low, high)
    };
    for exercise in card
        .exercises
        .iter_mut()
        .filter(|it| it.state != State::Unfinished)
    {
        let (low, high) = apply(
            Some(&exercise.id),
            exercise.exact.clone(),
            exercise.exact_at_most.clone(),
        );
        exercise.set_percentage(low, high);
    }
    if card.mark.is_some() {
        let [low, high] = super::means(&card.exercises, rules);
        let (low, high) = apply(None, low, card.provisional.then_some(high));
        let mark = scale.mark(&low);
        (card.mark, card.mark_at_most) = (Some(mark), high.map(|high| scale.mark(&high)));
        card.letter = super::letter(rules, mark, card.mark_at_most.unwrap_or(mark))
            .filter(|_| !card.automatic_only);
        card.passed = mark >= card.pass_mark;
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
        let [first, second] =
            ["ex00", "ex01"].map(|id| subject(id, vec![criterion("all", 100.0, &["spec/a"])]));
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
        let (mut adjusted, rules) = (card(RunResults::Missing), CourseRules::default());
        adjust(&mut adjusted, &adjustments(), &rules);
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
