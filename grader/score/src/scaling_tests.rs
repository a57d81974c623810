//! Rubrics whose points do not add up to 100.

use std::collections::BTreeMap;

use crate::score;
use crate::testing::{Subject, check_id, criterion, findings, points, session, subject};
use moulinette_model::adjustment::HandMark;
use moulinette_model::rubric::{Criterion, Critical};
use moulinette_model::rules::CourseRules;
use moulinette_model::verdict::{FindingKind, Verdict};

/// Returns a rubric of 20 points, of which 5 are given by hand, with a bonus of 2.
fn out_of_twenty() -> Subject {
    let design = Criterion {
        manual: true,
        ..criterion("design", 5.0, &[])
    };
    let extra = Criterion {
        bonus: true,
        ..criterion("extra", 2.0, &["spec/extra"])
    };
    let tests = criterion("tests", 15.0, &["spec/a", "spec/b", "spec/c"]);
    subject("ex00", vec![tests, design, extra])
}

/// Returns the mark with 4 points by hand, if one check fails and the compiler warns twice.
fn mark(subject: &Subject) -> Option<f64> {
    let given = HandMark {
        points: points(4.0),
        comment: String::new(),
    };
    let by_criterion = BTreeMap::from([("design".parse().unwrap(), given)]);
    let mut session = session();
    session.hand_marks = Some([(subject.exercise.id.clone(), by_criterion)].into());

    let warnings = findings(FindingKind::Warning, 2);
    let result = subject.graded(Verdict::Passed, &[("spec/a", Verdict::Failed)], warnings);
    let card = score(&[result], &CourseRules::default(), &session);
    card.mark.map(f64::from)
}

#[test]
fn points_bonuses_and_hand_marks_are_scaled_but_penalties_are_not() {
    assert_eq!(mark(&out_of_twenty()), Some((10.0 + 4.0 + 2.0) * 5.0 - 1.0));
}

#[test]
fn critical_cap_stays_a_percentage() {
    let mut subject = out_of_twenty();
    subject.rubric = subject.rubric.with_critical(Critical {
        checks: [check_id("spec/a")].into(),
        cap: points(60.0),
    });
    assert_eq!(mark(&subject), Some(80.0 * 0.6 - 1.0));
}

#[test]
fn cap_scales_the_points_and_no_bonus_exceeds_the_cap() {
    for (earned, expected) in [(0, 0), (60, 42), (90, 63), (110, 70)] {
        let capped = Critical::default().apply_cap(&earned.into());
        assert_eq!(capped, expected.into());
    }
}
