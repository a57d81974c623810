//! Worked examples of gates.

use super::*;
use crate::score;
use crate::testing::{Subject, check_id, criterion, session, subject};
use moulinette_model::gate::GateOutcome::{Failed, Met, NotApplicable, Undecided};
use moulinette_model::points::Points;
use moulinette_model::result::ExerciseResult;
use moulinette_model::rounding::{Direction, Rounding};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;

/// Returns an exercise with four checks of 25 points, of which `spec/a` is critical.
fn exercise() -> Subject {
    let checks = ["spec/a", "spec/b", "spec/c", "spec/d"];
    let mut subject = subject("ex00", vec![criterion("all", 100.0, &checks)]);
    let mut critical = subject.rubric.critical().clone();
    critical.checks.insert(check_id("spec/a"));
    subject.rubric = subject.rubric.with_critical(critical);
    subject
}

fn card(results: &[ExerciseResult<'_>]) -> Scorecard {
    score(results, &CourseRules::default(), &session())
}

fn graded(except: &[(&str, Verdict)]) -> Scorecard {
    card(&[exercise().graded(Verdict::Passed, except, Vec::new())])
}

#[test]
fn thresholds_are_undecided_only_inside_the_range_of_the_mark() {
    let card = graded(&[
        ("spec/b", Verdict::Failed),
        ("spec/c", Verdict::Inconclusive),
    ]);
    for (threshold, outcome) in [
        (50.0, Met),
        (50.01, Undecided),
        (75.0, Undecided),
        (75.01, Failed),
    ] {
        assert_eq!(
            fail_under(&card, threshold, &CourseRules::default()).outcome,
            outcome,
            "{threshold}"
        );
    }
}

#[test]
fn critical_gate_does_not_depend_on_the_cap() {
    let subject = exercise();
    let outcome = |card: Scorecard| fail_on_critical(&card, |_| &subject.rubric).outcome;
    let without_points = card(&[subject.graded(Verdict::Failed, &[], Vec::new())]);
    assert_eq!(without_points.exercises[0].cap, None);
    assert_eq!(outcome(without_points), Failed);
    assert_eq!(outcome(graded(&[("spec/b", Verdict::Failed)])), Met);
    assert_eq!(outcome(graded(&[("spec/a", Verdict::NotCompiled)])), Failed);
    assert_eq!(
        outcome(graded(&[("spec/a", Verdict::Inconclusive)])),
        Undecided
    );
    assert_eq!(outcome(card(&[subject.with(RunResults::Missing)])), Failed);
}

#[test]
fn critical_gate_ignores_voided_checks() {
    let mut subject = exercise();
    subject.rubric = subject
        .rubric
        .void([(check_id("spec/a"), "Unfair".into())].into())
        .unwrap();
    let card = card(&[subject.with(RunResults::Missing)]);
    assert_eq!(
        fail_on_critical(&card, |_| &subject.rubric).outcome,
        NotApplicable
    );
}

#[test]
fn only_checks_that_passed_before_can_regress() {
    let before = graded(&[("spec/a", Verdict::Failed)]);
    let mut changes = vec![("spec/a", Verdict::Failed)];
    assert_eq!(baseline(&graded(&changes), &before).outcome, Met);

    changes.push(("spec/c", Verdict::Inconclusive));
    assert_eq!(baseline(&graded(&changes), &before).outcome, Undecided);

    changes.push(("spec/b", Verdict::TimedOut));
    let result = baseline(&graded(&changes), &before);
    assert_eq!(result.outcome, Failed);
    assert_eq!(result.causes[0].checks, [check_id("spec/b")]);

    let missing = card(&[exercise().with(RunResults::Missing)]);
    assert_eq!(baseline(&missing, &before).causes[0].checks.len(), 3);
    assert_eq!(baseline(&card(&[]), &before).outcome, NotApplicable);
}

#[test]
fn critical_lint_spares_unfinished_work() {
    let checks = ["lint/ban", "spec/b", "spec/c", "spec/d"];
    let mut subject = subject("ex00", vec![criterion("all", 100.0, &checks)]);
    let mut critical = subject.rubric.critical().clone();
    critical.checks.insert(check_id("lint/ban"));
    subject.rubric = subject.rubric.with_critical(critical);

    for (verdict, points, outcome) in [
        (Verdict::NotRun, 75.0, Met),
        (Verdict::NotCompiled, 75.0, Met),
        (Verdict::Failed, 52.5, Failed),
    ] {
        // An inconclusive test makes the upper bound a calculation of its own.
        for other in [Verdict::Passed, Verdict::Inconclusive] {
            let except = [("lint/ban", verdict), ("spec/b", other)];
            let card = card(&[subject.graded(Verdict::Passed, &except, Vec::new())]);

            assert_eq!(card.exercises[0].upper_bound().number(), points);
            assert_eq!(
                fail_on_critical(&card, |_| &subject.rubric).outcome,
                outcome
            );
        }
    }
}

#[test]
fn a_gate_without_checks_is_undecided_unless_it_is_only_a_further_condition() {
    let plain = subject("ex00", vec![criterion("all", 100.0, &["spec/a"])]);
    let now = card(&[plain.graded(Verdict::Passed, &[], Vec::new())]);
    let outcomes = |results: &[&GateResult]| {
        let mut results = Vec::from_iter(results.iter().copied().cloned());
        require_evidence(&now, &mut results);
        Vec::from_iter(results.iter().map(|result| result.outcome))
    };

    let threshold = fail_under(&now, 50.0, &CourseRules::default());
    let critical = fail_on_critical(&now, |_| &plain.rubric);
    let unrelated = baseline(&now, &card(&[]));
    assert_eq!(outcomes(&[&critical]), [Undecided]);
    assert_eq!(outcomes(&[&threshold, &critical]), [Met, NotApplicable]);
    assert_eq!(outcomes(&[&threshold, &unrelated]), [Met, Undecided]);

    let zero = fail_under(&now, 0.0, &CourseRules::default());
    assert_eq!(outcomes(&[&zero]), [Met]);
    assert_eq!(outcomes(&[&zero, &critical]), [Met, Undecided]);
}

#[test]
fn both_bounds_of_a_threshold_are_rounded_like_the_mark() {
    let rules = CourseRules {
        rounding: Some(Rounding {
            step: Points::rounded(20.0),
            direction: Direction::Nearest,
        }),
        ..CourseRules::default()
    };
    let except = [
        ("spec/b", Verdict::Failed),
        ("spec/c", Verdict::Inconclusive),
    ];
    let subject = exercise();
    let results = [subject.graded(Verdict::Passed, &except, Vec::new())];
    let card = score(&results, &rules, &session());

    // The range of 50 to 75 is rounded to 60 to 80.
    for (threshold, outcome) in [
        (60.0, Met),
        (61.0, Undecided),
        (80.0, Undecided),
        (81.0, Failed),
    ] {
        assert_eq!(
            fail_under(&card, threshold, &rules).outcome,
            outcome,
            "{threshold}"
        );
    }
}

#[test]
fn rounding_does_not_meet_a_threshold_of_100() {
    let half_points = Rounding {
        step: Points::rounded(0.5),
        direction: Direction::Up,
    };

    // Without a step, a mark is still rounded to two decimals.
    for rounding in [Some(half_points), None] {
        let rules = CourseRules {
            scale: 20.0.try_into().unwrap(),
            rounding,
            ..CourseRules::default()
        };
        let criteria = vec![
            criterion("large", 99.99, &["spec/a"]),
            criterion("small", 0.01, &["spec/b"]),
        ];
        let subject = subject("ex00", criteria);

        for (verdict, outcome) in [
            (Verdict::Passed, Met),
            (Verdict::Inconclusive, Undecided),
            (Verdict::Failed, Failed),
        ] {
            let results = [subject.graded(Verdict::Passed, &[("spec/b", verdict)], Vec::new())];
            let card = score(&results, &rules, &session());

            assert_eq!(card.mark, Some(Points::rounded(20.0)));
            assert_eq!(fail_under(&card, 100.0, &rules).outcome, outcome);
            assert_eq!(fail_under(&card, 99.99, &rules).outcome, Met);
        }
    }
}
