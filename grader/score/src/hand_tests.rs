//! Tests of criteria that are marked by hand.

use super::score;
use super::testing::{
    Subject, check_id, criterion, exercise_id, findings, points, session, subject,
};
use crate::scorecard::Scorecard;
use moulinette_model::adjustment::{HandMark, HandMarks};
use moulinette_model::points::Points;
use moulinette_model::result::{ExerciseResult, Session};
use moulinette_model::rubric::{Criterion, Critical};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::verdict::{FindingKind, Verdict};

/// Has 60 + 20 points for checks, 20 by hand, and a bonus of 5 for a check.
fn mixed() -> Subject {
    let criteria = vec![
        criterion("main", 60.0, &["spec/a", "spec/b"]),
        criterion("cost", 20.0, &["spec/c"]),
        Criterion {
            manual: true,
            ..criterion("design", 20.0, &[])
        },
        Criterion {
            bonus: true,
            ..criterion("extra", 5.0, &["spec/d"])
        },
    ];
    subject("ex00", criteria)
}

fn design_marks(number: f64) -> HandMarks {
    let mark = HandMark {
        points: points(number),
        comment: "Clear".to_owned(),
    };
    let by_criterion = [("design".parse().unwrap(), mark)].into();
    [(exercise_id("ex00"), by_criterion)].into()
}

/// Scores `result` with these points for the design, or while they are awaited.
fn card(result: ExerciseResult<'_>, design: Option<f64>) -> Scorecard {
    let session = Session {
        hand_marks: design.map(design_marks),
        ..session()
    };
    score(&[result], &CourseRules::default(), &session)
}

#[test]
fn automatic_part_is_rescaled_until_hand_marks_exist() {
    let mixed = mixed();
    let result = |cost| {
        mixed.graded(
            Verdict::Passed,
            &[("spec/c", cost)],
            findings(FindingKind::Warning, 2),
        )
    };
    for (cost, design, mark, at_most) in [
        (Verdict::Failed, None, 79.0, None),
        (Verdict::Failed, Some(0.0), 64.0, None),
        (Verdict::Failed, Some(17.5), 81.5, None),
        (Verdict::Passed, None, 104.0, None),
        (Verdict::Inconclusive, None, 79.0, Some(104.0)),
        (Verdict::Inconclusive, Some(10.0), 74.0, Some(94.0)),
    ] {
        let card = card(result(cost), design);
        assert_eq!(
            (card.mark, card.mark_at_most),
            (Some(points(mark)), at_most.map(points))
        );
        assert_eq!(card.automatic_only, design.is_none());
        assert_eq!(card.letter.is_some(), design.is_some());
    }
}

#[test]
fn cap_includes_hand_points() {
    let mut mixed = mixed();
    let critical = Critical {
        checks: [check_id("spec/a")].into(),
        cap: points(60.0),
    };
    mixed.rubric = mixed.rubric.with_critical(critical);
    let result = || mixed.graded(Verdict::Passed, &[("spec/a", Verdict::Failed)], Vec::new());
    let marks = [None, Some(1.0), Some(20.0)].map(|design| card(result(), design).mark);
    assert_eq!(marks, [40.5, 33.6, 45.0].map(|mark| Some(points(mark))));
}

#[test]
fn missing_exercise_awaits_nothing_but_takes_hand_points() {
    let mixed = mixed();
    let without = card(mixed.with(RunResults::Missing), None);
    let with = card(mixed.with(RunResults::Missing), Some(12.0));

    assert_eq!(
        (without.mark, without.automatic_only),
        (Some(Points::ZERO), false)
    );
    assert_eq!(
        (with.mark, &*with.exercises[0].criteria[0].comment),
        (Some(points(12.0)), "Clear")
    );
}

#[test]
fn dropping_checks_keeps_the_points_of_manual_criteria() {
    let rubric = mixed().rubric;
    let smaller = rubric.without(&[check_id("spec/c")]).unwrap();
    let possible = Vec::from_iter(smaller.criteria().iter().map(Criterion::possible));
    assert_eq!(possible, [80.0, 20.0, 5.0].map(points));
    assert_eq!(
        rubric.without(&["spec/a", "spec/b", "spec/c"].map(check_id)),
        None
    );
}
