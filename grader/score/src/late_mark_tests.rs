//! Worked examples of a late policy that takes its points from the overall mark.

use crate::scorecard::Scorecard;
use crate::testing::{criterion, exercise_id, points, session, subject};
use crate::{adjust, gates, score};
use moulinette_model::adjustment::{Adjustment, Change};
use moulinette_model::gate::GateOutcome;
use moulinette_model::rounding::{Direction, Rounding};
use moulinette_model::rules::{CourseRules, DeductFrom};
use moulinette_model::run_results::RunResults;
use moulinette_model::verdict::Verdict::{self, Failed, Inconclusive, Passed};

/// The verdicts of an exercise's two checks, or `None` if the exercise is missing.
type Work = Option<[Verdict; 2]>;

const FULL: Work = Some([Passed, Passed]);
const HALF: Work = Some([Passed, Failed]);
const NOTHING: Work = Some([Failed, Failed]);

/// Returns rules out of 20, under which each late day costs the overall mark 2 points.
fn rules() -> CourseRules {
    let mut rules = CourseRules {
        scale: 20.0.try_into().unwrap(),
        ..CourseRules::default()
    };
    rules.late.due = "2027-01-01T12:00Z".parse().ok();
    rules.late.points_per_day = 10.into();
    rules.late.deduct_from = DeductFrom::Mark;
    rules
}

/// Scores two exercises that are two days late under [`rules`].
fn grade(works: [Work; 2], rules: &CourseRules) -> Scorecard {
    let checks = ["spec/a", "spec/b"];
    let subjects = ["ex00", "ex01"].map(|id| subject(id, vec![criterion("all", 100.0, &checks)]));

    let mut results = Vec::new();
    for (subject, work) in subjects.iter().zip(works) {
        results.push(match work {
            Some([a, b]) => subject.graded(a, &[("spec/b", b)], Vec::new()),
            None => subject.with(RunResults::Missing),
        });
    }

    let mut session = session();
    session.submitted_at = "2027-01-03T00:00Z".parse().ok();
    score(&results, rules, &session)
}

#[test]
fn equal_marks_lose_equal_points() {
    for works in [[HALF, HALF], [FULL, NOTHING], [FULL, None]] {
        let card = grade(works, &rules());
        assert_eq!(card.mark, Some(points(6.0)), "{works:?}");

        let late = card.late_deduction.unwrap();
        assert_eq!(late.days, 2);
        assert_eq!((late.before, late.after), (points(10.0), points(6.0)));
        assert_eq!(card.exercises[0].late.as_ref().unwrap().lost, points(0.0));
    }
}

#[test]
fn each_exercise_pays_by_default() {
    let mut rules = rules();
    rules.late.deduct_from = DeductFrom::default();

    let card = grade([FULL, NOTHING], &rules);
    assert_eq!((card.mark, card.late_deduction), (Some(points(8.0)), None));
}

#[test]
fn floor_and_max_days_apply_to_the_overall_mark() {
    for (floor, max_days, mark) in [(0.0, 2, 1.0), (50.0, 2, 2.5), (50.0, 1, 0.0)] {
        let mut rules = rules();
        rules.late.floor = floor;
        rules.late.max_days = max_days;

        let card = grade([HALF, NOTHING], &rules);
        assert_eq!(card.mark, Some(points(mark)), "{floor}, {max_days}");
    }
}

#[test]
fn rounding_follows_the_deduction() {
    let mut rules = rules();
    rules.rounding = Some(Rounding {
        step: points(5.0),
        direction: Direction::Nearest,
    });

    assert_eq!(grade([FULL, HALF], &rules).mark, Some(points(10.0)));
}

#[test]
fn an_extension_removes_late_days() {
    for (due, mark) in [("2027-01-02T12:00Z", 8.0), ("2027-01-03T12:00Z", 10.0)] {
        let mut rules = rules();
        for id in ["ex00", "ex01"].map(exercise_id) {
            rules.late.personal_dues.insert(id, due.parse().unwrap());
        }

        assert_eq!(grade([FULL, None], &rules).mark, Some(points(mark)));
    }
}

#[test]
fn both_bounds_and_the_gate_pay() {
    let rules = rules();
    let card = grade([FULL, Some([Inconclusive, Failed])], &rules);
    assert_eq!(card.mark, Some(points(6.0)));
    assert_eq!(card.mark_at_most, Some(points(11.0)));

    let outcome = |percent| gates::fail_under(&card, percent, &rules).outcome;
    assert_eq!(outcome(30.0), GateOutcome::Met);
    assert_eq!(outcome(55.0), GateOutcome::Undecided);
    assert_eq!(outcome(56.0), GateOutcome::Failed);
}

#[test]
fn the_deduction_comes_between_the_adjustments_of_exercises_and_of_the_mark() {
    let adjustments = [(Some("ex01"), 10.0), (None, 1.0)].map(|(exercise, added)| Adjustment {
        exercise: exercise.map(exercise_id),
        attempt: None,
        change: Change::Add(points(added)),
        reason: "Oral exam".to_owned(),
    });
    let mut card = grade([FULL, NOTHING], &rules());
    adjust(&mut card, &adjustments, &rules());

    let late = card.late_deduction.unwrap();
    assert_eq!((late.before, late.after), (points(15.0), points(11.0)));
    assert_eq!(card.mark, Some(points(12.0)));
}

#[test]
fn different_due_dates_are_refused() {
    let ids = ["ex00", "ex01"].map(exercise_id);
    let mut rules = rules();
    assert_eq!(rules.require_common_due_date(&ids), Ok(()));

    let later = "2027-02-01T12:00Z".parse().unwrap();
    rules.late.personal_dues.insert(ids[1].clone(), later);
    let message = rules.require_common_due_date(&ids).unwrap_err().to_string();
    assert!(message.contains("ex00 and ex01 differ"), "{message}");

    rules.late.deduct_from = DeductFrom::Exercise;
    assert_eq!(rules.require_common_due_date(&ids), Ok(()));
}
