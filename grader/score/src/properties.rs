//! Property tests of scoring.

use moulinette_model::testing::case_count;
use proptest::prelude::*;

use super::score;
use super::testing::{Subject, criterion, findings, record, session, subject};
use crate::scorecard::{Scorecard, Timing};
use moulinette_model::exact::Exact;
use moulinette_model::ids::CheckKind;
use moulinette_model::points::{Points, Weight};
use moulinette_model::rubric::{BudgetNeeds, Criterion, Critical, Rule};
use moulinette_model::rules::{CourseRules, LatePolicy};
use moulinette_model::run_results::{CheckRecord, Measurement, RunResults};
use moulinette_model::verdict::{Finding, FindingKind, Verdict};

const VERDICTS: [Verdict; 9] = [
    Verdict::Passed,
    Verdict::Failed,
    Verdict::TimedOut,
    Verdict::Crashed,
    Verdict::Exhausted,
    Verdict::NotCompiled,
    Verdict::Unwritten,
    Verdict::NotRun,
    Verdict::Inconclusive,
];

/// The random parts of a criterion. Points are in hundredths.
#[derive(Debug)]
struct Shape {
    weights: Vec<f64>,
    is_all_or_nothing: bool,
    /// The points that the criterion gets if enough of the 100 are left.
    wanted_points: u64,
}

fn shapes() -> impl Strategy<Value = Shape> {
    let weights = proptest::collection::vec(0.001..=10.0f64, 1..6);
    (weights, any::<bool>(), 1u64..5000).prop_map(|(weights, is_all_or_nothing, wanted_points)| {
        Shape {
            weights,
            is_all_or_nothing,
            wanted_points,
        }
    })
}

/// Builds criterion number `index`, which can earn `possible` hundredths.
fn build_criterion(index: usize, shape: Shape, possible: u64) -> Criterion {
    let ids: Vec<String> = (0..shape.weights.len())
        .map(|check| {
            format!(
                "{}/c{index}_{check}",
                ["hidden", "spec", "budget"][check % 3]
            )
        })
        .collect();
    let names: Vec<&str> = ids.iter().map(String::as_str).collect();

    let mut built = criterion(&format!("c{index}"), 1.0, &names);
    built.points = Points::from_hundredths(possible);
    if shape.is_all_or_nothing {
        built.rule = Rule::AllOrNothing;
    }

    for (check, weight) in built.checks.iter_mut().zip(shape.weights) {
        check.1 = Weight::new(weight).expect("a weight");
    }
    built.checks[0].1 = Weight::ONE;
    built
}

/// Builds criteria whose points add up to 100, and a bonus of `bonus` hundredths.
fn build_criteria(shapes: Vec<Shape>, bonus: u64) -> Vec<Criterion> {
    let count = shapes.len();
    let mut left = Points::FULL.hundredths();

    let mut criteria = Vec::new();
    for (index, shape) in shapes.into_iter().enumerate() {
        // Each later criterion needs at least one hundredth, and the last takes the rest.
        let later = (count - index - 1) as u64;
        let possible = if later == 0 {
            left
        } else {
            shape.wanted_points.min(left - later)
        };
        left -= possible;
        criteria.push(build_criterion(index, shape, possible));
    }

    criteria.push(Criterion {
        points: Points::from_hundredths(bonus),
        bonus: true,
        ..criterion("extra", 1.0, &["spec/x", "spec/y"])
    });
    criteria
}

/// Like [`subjects_with_default_needs`], but the rubric names the needs of some budgets.
fn subjects() -> impl Strategy<Value = Subject> {
    let pairs = proptest::collection::vec(any::<[prop::sample::Index; 2]>(), 0..12);
    (subjects_with_default_needs(), pairs).prop_map(|(mut subject, pairs)| {
        let mut needs = BudgetNeeds::new();
        for pair in pairs {
            let [budget, needed] = pair.map(|index| index.get(&subject.checks).id.clone());
            if budget.kind() == CheckKind::Budget && needed.kind().is_functional() {
                needs.entry(budget).or_default().insert(needed);
            }
        }
        subject.rubric = subject.rubric.with_budget_needs(needs);
        subject
    })
}

/// Makes the budgets of `subject` count whatever the other verdicts are.
fn without_needs(mut subject: Subject) -> Subject {
    let needs = subject
        .checks
        .iter()
        .map(|check| (check.id.clone(), [].into()));
    subject.rubric = subject.rubric.with_budget_needs(needs.collect());
    subject
}

/// An exercise with one to five criteria of all kinds, a bonus and up to three critical checks.
fn subjects_with_default_needs() -> impl Strategy<Value = Subject> {
    let shapes = proptest::collection::vec(shapes(), 1..5);
    let critical = proptest::collection::vec(any::<prop::sample::Index>(), 0..4);
    (shapes, 1u64..900, (critical, 0u64..=10_000)).prop_map(|(shapes, bonus, (critical, cap))| {
        let mut subject = subject("ex00", build_criteria(shapes, bonus));
        subject.rubric = subject.rubric.with_critical(Critical {
            checks: critical
                .iter()
                .map(|index| index.get(&subject.checks).id.clone())
                .collect(),
            cap: Points::from_hundredths(cap),
        });
        subject
    })
}

fn found() -> impl Strategy<Value = Vec<Finding>> {
    let kinds = prop_oneof![
        Just(FindingKind::Policy),
        Just(FindingKind::Warning),
        Just(FindingKind::MissingDocs),
        Just(FindingKind::Files)
    ];
    proptest::collection::vec((kinds, 0u32..20), 0..4).prop_map(|kinds| {
        kinds
            .into_iter()
            .flat_map(|(kind, count)| findings(kind, count))
            .collect()
    })
}

/// An exercise, a verdict for each of its checks, findings.
fn graded_subjects() -> impl Strategy<Value = (Subject, Vec<Verdict>, Vec<Finding>)> {
    (subjects(), found()).prop_flat_map(|(subject, found)| {
        // Most checks pass, so that budgets often count.
        let verdict = prop_oneof![
            Just(Verdict::Passed),
            proptest::sample::select(&VERDICTS[..])
        ];
        let verdicts = proptest::collection::vec(verdict, subject.checks.len());
        (Just(subject), verdicts, Just(found))
    })
}

fn records(subject: &Subject, verdicts: &[Verdict]) -> Vec<CheckRecord> {
    subject
        .checks
        .iter()
        .zip(verdicts)
        .map(|(info, verdict)| record(&info.id, *verdict))
        .collect()
}

type Shuffled = (
    Subject,
    Vec<CheckRecord>,
    Vec<CheckRecord>,
    Vec<Finding>,
    Vec<Finding>,
);

/// Generates an exercise with the same results in two orders.
fn shuffled() -> impl Strategy<Value = Shuffled> {
    graded_subjects().prop_flat_map(|(subject, verdicts, found)| {
        let records = records(&subject, &verdicts);
        let again = Just(records.clone()).prop_shuffle();
        (
            Just(subject),
            Just(records),
            again,
            Just(found.clone()),
            Just(found).prop_shuffle(),
        )
    })
}

/// Scores the results as submitted three days late.
fn graded(subject: &Subject, checks: Vec<CheckRecord>, findings: Vec<Finding>) -> Scorecard {
    let due = Some("2026-11-20T00:00:00Z".parse().expect("a time"));
    let late = LatePolicy {
        percent_per_day: 7.0,
        max_days: 9,
        due,
        ..LatePolicy::none()
    };
    let rules = CourseRules {
        late,
        ..CourseRules::default()
    };
    let mut session = session();
    session.submitted_at = Some("2026-11-22T08:00:00Z".parse().expect("a time"));
    score(
        &[subject.with(RunResults::graded(checks, findings))],
        &rules,
        &session,
    )
}

/// Returns whether rounding each of `terms` summands can explain the difference.
fn is_near(one: Points, other: Points, terms: usize) -> bool {
    one.hundredths().abs_diff(other.hundredths()) <= terms as u64 / 2
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(case_count(256)))]

    #[test]
    fn only_critical_checks_cap_and_no_kind_of_failure_avoids_it(subject in subjects().prop_map(without_needs), at in any::<prop::sample::Index>()) {
        let id = &at.get(&subject.checks).id;
        let critical = subject.rubric.critical();

        // `None` is a check without any record.
        for verdict in VERDICTS.map(Some).into_iter().chain([None]) {
            let others = subject.checks.iter().filter(|check| check.id != *id);
            let mut checks: Vec<_> = others.map(|check| record(&check.id, Verdict::Passed)).collect();
            if let Some(verdict) = verdict {
                checks.push(record(id, verdict));
            }
            let result = subject.with(RunResults::graded(checks, vec![]));
            let exercise = super::exercise::score(&result, &CourseRules::default(), None);

            let verdict_of = |other: &_| if other == id { verdict.unwrap_or(Verdict::NotRun) } else { Verdict::Passed };
            let mut earned = Exact::ZERO;
            for criterion in subject.rubric.criteria() {
                earned = earned.plus(&super::criteria::score(criterion, None, verdict_of, &Default::default()).earned);
            }
            let caps = critical.checks.contains(id) && verdict != Some(Verdict::Passed);
            let expected = if caps { earned.over(&Exact::hundred()).min(Exact::ONE).times(&critical.cap.into()) } else { earned.clone() };

            prop_assert_eq!(&exercise.exact, &expected);
            prop_assert_eq!(exercise.cap.map(|cap| cap.checks), (exercise.exact < earned).then(|| vec![id.clone()]));
        }
    }

    #[test]
    fn one_more_passed_check_never_lowers_a_mark((subject, verdicts, found) in graded_subjects(), at in any::<prop::sample::Index>()) {
        let before = graded(&subject, records(&subject, &verdicts), found.clone());
        let mut better = verdicts;
        let at = at.index(better.len());
        better[at] = Verdict::Passed;
        let after = graded(&subject, records(&subject, &better), found);
        prop_assert!(after.mark >= before.mark, "{:?} then {:?}", before.mark, after.mark);
        for (before, after) in before.exercises[0].criteria.iter().zip(&after.exercises[0].criteria) {
            prop_assert!(after.points.earned >= before.points.earned);
        }
    }

    #[test]
    fn equal_sets_of_passed_checks_earn_equal_points((subject, verdicts, found) in graded_subjects()) {
        let mut only_failures = verdicts.clone();
        for verdict in only_failures.iter_mut().filter(|it| !it.is_pass()) {
            *verdict = Verdict::Failed;
        }

        let mixed = graded(&subject, records(&subject, &verdicts), found.clone());
        let failed = graded(&subject, records(&subject, &only_failures), found);
        prop_assert_eq!(&mixed.exercises[0].exact, &failed.exercises[0].exact);
    }

    #[test]
    fn uncompiled_code_costs_exactly_the_cheapest_test((subject, mut verdicts, found) in graded_subjects(), at in any::<prop::sample::Index>()) {
        // A real failure can also cost a budget.
        let subject = without_needs(subject);

        // Such code is charged only if every public test passes.
        let mut public = Vec::new();
        for (index, check) in subject.checks.iter().enumerate() {
            if check.id.kind() == CheckKind::Spec {
                public.push(index);
                verdicts[index] = Verdict::Passed;
            }
        }
        let mark_with_failure = |index: usize, is_stand_in| {
            let mut checks = records(&subject, &verdicts);
            checks[index].verdict = Verdict::NotCompiled;
            checks[index].is_stand_in = is_stand_in;
            graded(&subject, checks, found.clone()).mark
        };

        let best_with_real_failure = public.iter().map(|index| mark_with_failure(*index, false)).max();
        prop_assert_eq!(Some(mark_with_failure(*at.get(&public), true)), best_with_real_failure);
    }

    #[test]
    fn an_inconclusive_check_spans_the_marks_of_failing_and_passing((subject, verdicts, found) in graded_subjects(), at in any::<prop::sample::Index>()) {
        let at = at.index(verdicts.len());
        let with = |verdict| {
            let mut verdicts = verdicts.clone();
            verdicts[at] = verdict;
            graded(&subject, records(&subject, &verdicts), found.clone())
        };
        let undecided = with(Verdict::Inconclusive);
        let failed = with(Verdict::Failed);
        let passed = with(Verdict::Passed);

        // The measurement of a budget does not matter once a needed check has failed.
        let is_lost_budget = passed.exercises[0].checks[at].verdict == Verdict::NotRun;
        prop_assert!(undecided.provisional || is_lost_budget);
        prop_assert_eq!(undecided.mark, failed.mark);
        prop_assert_eq!(undecided.mark_at_most.or(undecided.mark), passed.mark_at_most.or(passed.mark));
        prop_assert_eq!(undecided.passed, failed.passed);
        prop_assert!(undecided.letter.is_none() || (undecided.letter == failed.letter && undecided.letter == passed.letter));
    }

    #[test]
    fn one_more_finding_never_raises_a_mark((subject, verdicts, found) in graded_subjects(), drop in any::<prop::sample::Index>()) {
        let all = graded(&subject, records(&subject, &verdicts), found.clone());
        let mut fewer = found;
        if !fewer.is_empty() {
            fewer.remove(drop.index(fewer.len()));
        }
        prop_assert!(graded(&subject, records(&subject, &verdicts), fewer).mark >= all.mark);
    }

    #[test]
    fn marks_stay_within_their_bounds_and_add_up_but_for_rounding((subject, verdicts, found) in graded_subjects()) {
        let card = graded(&subject, records(&subject, &verdicts), found);
        let exercise = &card.exercises[0];
        prop_assert!(exercise.percentage <= Points::FULL.plus(subject.rubric.bonus()));
        for criterion in &exercise.criteria {
            prop_assert!(criterion.points.earned <= criterion.points.possible);
            let parts = exercise.checks.iter().filter(|check| check.criterion.as_ref() == Some(&criterion.id));
            let scores: Vec<_> = parts.filter_map(|check| check.points).collect();
            let earned: Points = scores.iter().map(|score| score.earned).sum();
            prop_assert!(is_near(earned.min(criterion.points.possible), criterion.points.earned, scores.len()));
        }
        let earned: Points = exercise.criteria.iter().map(|criterion| criterion.points.earned).sum();
        let lost: Points = exercise.penalties.iter().map(|penalty| penalty.lost).sum();
        let late = exercise.late.as_ref().map_or(Points::ZERO, |late| late.lost);
        prop_assert!(exercise.cap.as_ref().is_none_or(|cap| is_near(cap.uncapped, earned, exercise.criteria.len()) && cap.scaled <= cap.limit.min(cap.uncapped)));
        let earned = exercise.cap.as_ref().map_or(earned, |cap| cap.scaled);
        prop_assert!(is_near(earned.saturating_sub(lost), exercise.percentage.plus(late), exercise.criteria.len()));
    }

    #[test]
    fn everything_passed_is_full_marks(subject in subjects()) {
        let card = score(&[subject.graded(Verdict::Passed, &[], vec![])], &CourseRules::default(), &session());
        prop_assert_eq!(card.mark, Some(Points::FULL.plus(subject.rubric.bonus())));
    }

    #[test]
    fn the_order_of_results_does_not_matter((subject, records, shuffled, found, refound) in shuffled()) {
        let one = graded(&subject, records, found);
        let other = graded(&subject, shuffled, refound);
        prop_assert_eq!(serde_json::to_string(&one).ok(), serde_json::to_string(&other).ok());
    }

    #[test]
    fn the_order_of_exercises_does_not_matter((left, verdicts, found) in graded_subjects(), right in subjects()) {
        let right = Subject { exercise: moulinette_model::exercise::Exercise { id: super::testing::exercise_id("ex01"), ..right.exercise }, ..right };
        let one = left.with(RunResults::graded(records(&left, &verdicts), found));
        let other = right.with(RunResults::Missing);
        let rules = CourseRules::default();
        prop_assert_eq!(score(&[one.clone(), other.clone()], &rules, &session()), score(&[other, one], &rules, &session()));
    }

    #[test]
    fn measured_figures_stay_in_the_timing_block((subject, verdicts, found) in graded_subjects(), figures in proptest::array::uniform5(any::<f64>())) {
        let plain = graded(&subject, records(&subject, &verdicts), found.clone());
        let [value, low, high, wall_ms, cpu_ms] = figures;
        let mut measured = records(&subject, &verdicts);
        for record in &mut measured {
            let measurement = Measurement { unit: "ratio".to_owned(), value, low, high, limit: 2.0, reference: Some(1.0), samples: 9, points: Vec::new() };
            *record = CheckRecord { measurement: Some(measurement), wall_ms, cpu_ms, ..record.clone() };
        }
        let measured = graded(&subject, measured, found);
        let untimed = |card: &Scorecard| Scorecard { timing: Timing::default(), ..card.clone() };
        prop_assert_eq!(untimed(&plain), untimed(&measured));
        // The JSON round trip must also work for NaN and infinite measurements.
        let text = serde_json::to_string(&measured).expect("a card is JSON");
        prop_assert_eq!(serde_json::from_str::<Scorecard>(&text).expect("a card"), measured);
    }

    #[test]
    fn points_are_finite_bounded_and_of_two_decimals_or_refused(bits in any::<u64>()) {
        let number = f64::from_bits(bits);
        match Points::new(number) {
            Ok(points) => prop_assert!((points.number() - number).abs() < 1e-8 && number >= 0.0),
            Err(_) => prop_assert!(!(0.0..=10_000.0).contains(&number) || (number * 100.0).fract() != 0.0),
        }
    }

    #[test]
    fn points_round_trip_through_text(hundredths in 0u64..1_000_000) {
        let points = Points::from_hundredths(hundredths);
        let text = serde_json::to_string(&points).expect("a number");
        prop_assert_eq!(serde_json::from_str::<Points>(&text).expect("points"), points);
        prop_assert_eq!(Points::new(points.number()), Ok(points));
    }
}
