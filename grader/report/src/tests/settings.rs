//! Tests of the course's scale and of withheld results, in all formats.

use serde_json::Value;

use super::{Audience, FORMATS, Format, Options, Points, Scorecard, render};
use moulinette_model::adjustment::{Adjustment, Change};
use moulinette_model::gate::GateOutcome;
use moulinette_model::rubric::Critical;
use moulinette_model::rules::{CourseRules, DeductFrom, HiddenResults, Letters};
use moulinette_model::verdict::Verdict;
use moulinette_score::testing::{check_id, criterion, points, session, subject};
use moulinette_score::{self as score, gates};

/// Scores an exercise whose hidden check is critical. If that check fails, the cap leaves 49.98.
fn card(rules: &CourseRules, hidden: Verdict, now: &str) -> Scorecard {
    let mut subject = subject(
        "ex00",
        vec![criterion("all", 100.0, &["spec/a", "hidden/sorts"])],
    );
    subject.rubric = subject.rubric.with_critical(Critical {
        checks: [check_id("hidden/sorts")].into(),
        cap: points(99.96),
    });
    let results = [subject.graded(Verdict::Passed, &[("hidden/sorts", hidden)], Vec::new())];

    let mut submitted = session();
    if rules.late.deducts() {
        submitted.submitted_at = now.parse().ok();
    }
    Scorecard {
        before_due: score::before_due(&results, rules, &session(), |id| {
            rules.withheld_until(id, now.parse().unwrap())
        })
        .map(Box::new),
        ..score::score(&results, rules, &submitted)
    }
}

fn gradescope(card: &Scorecard, max_score: Option<Points>) -> Value {
    let options = Options {
        max_score,
        ..Options::default()
    };
    serde_json::from_str(&crate::render(card, Format::Gradescope, &options)).unwrap()
}

#[test]
fn marks_are_shown_and_judged_on_the_scale() {
    let mut rules = CourseRules::default();
    let out_of_100 = card(&rules, Verdict::Failed, "2027-01-01T00:00Z");
    assert!(!out_of_100.passed);
    assert_eq!(gradescope(&out_of_100, Some(points(20.0)))["score"], 9.99);

    rules.scale = 20.0.try_into().unwrap();
    let mut card = card(&rules, Verdict::Failed, "2027-01-01T00:00Z");

    assert_eq!((card.mark, card.passed), (Some(points(10.0)), true));
    for format in FORMATS.into_iter().filter(|format| *format != Format::Json) {
        let text = render(&card, format).replace('\\', "");
        assert!(
            text.contains("Mark 10.00 / 20") && text.contains("letter P, passed (pass mark 10)"),
            "{text}"
        );
        assert!(!text.contains("/ 100"), "{text}");
    }

    assert_eq!(gradescope(&card, None)["score"], 10.0);
    assert_eq!(
        gradescope(&card, Some(Points::FULL))["tests"][0]["score"],
        50.0
    );
    let outcomes = [50.0, 50.05].map(|percent| gates::fail_under(&card, percent, &rules).outcome);
    assert_eq!(outcomes, [GateOutcome::Met, GateOutcome::Failed]);

    let adjustment = Adjustment {
        exercise: None,
        attempt: None,
        change: Change::Add(points(1.5)),
        reason: "Oral exam".to_owned(),
    };
    score::adjust(&mut card, &[adjustment], &rules);

    assert!(render(&card, Format::Terminal).contains("Adjusted the mark from 10 to 11.5"));
}

#[test]
fn criteria_and_caps_are_shown_on_the_scale_and_stored_out_of_100() {
    let rules = CourseRules {
        scale: 20.0.try_into().unwrap(),
        ..CourseRules::default()
    };
    let card = card(&rules, Verdict::Failed, "2027-01-01T00:00Z");

    for format in [Format::Markdown, Format::Html, Format::Github] {
        let text = render(&card, format);
        assert!(text.contains("19.99") && !text.contains("99.96"), "{text}");
    }
    assert!(render(&card, Format::Markdown).contains("10 of 20 points"));
    assert!(render(&card, Format::Terminal).contains("10.00 before the cap"));

    assert!(render(&card, Format::Json).contains(r#""limit": 99.96"#));
    assert!(render(&card, Format::Junit).contains(r#"name="uncapped" value="50""#));
}

#[test]
fn lateness_is_neither_blamed_on_the_cap_nor_a_second_problem() {
    let mut rules = CourseRules::default();
    rules.late.due = "2026-12-31T12:00Z".parse().ok();
    rules.late.percent_per_day = 10.0;

    for (verdict, is_capped) in [(Verdict::Failed, true), (Verdict::Passed, false)] {
        let card = card(&rules, verdict, "2027-01-01T00:00Z");
        let text = render(&card, Format::Terminal);
        assert!(text.contains("submitted 1 day late: "), "{text}");
        assert!(!text.contains("before the cap"), "{text}");
        assert_eq!(text.contains("Capped:"), is_capped, "{text}");
        assert_eq!(text.contains("Also:"), is_capped, "{text}");
    }
}

#[test]
fn late_points_of_the_overall_mark_are_stated_in_every_format() {
    let mut rules = CourseRules {
        scale: 20.0.try_into().unwrap(),
        ..CourseRules::default()
    };
    rules.late.due = "2026-12-30T12:00Z".parse().ok();
    rules.late.points_per_day = 10.into();
    rules.late.deduct_from = DeductFrom::Mark;
    let card = card(&rules, Verdict::Passed, "2027-01-01T00:00Z");

    for format in FORMATS.into_iter().filter(|format| *format != Format::Json) {
        let text = render(&card, format).replace('\\', "");
        let notice = "the overall mark goes from 20 to 16";
        assert!(text.contains(notice), "{format:?}: {text}");
    }

    // The table of one exercise names these points too.
    let id = &card.exercises[0].id;
    let explained = crate::explain(&card, Some(id), None, &Options::default()).unwrap();
    for text in [explained, render(&card, Format::Html)] {
        assert!(text.contains("overall mark loses 4 points"), "{text}");
    }

    let results = gradescope(&card, None);
    assert_eq!(results["score"], 16.0);
    assert_eq!(results["tests"][0]["score"], 20.0);
}

#[test]
fn deductions_are_shown_on_the_scale() {
    let mut card = super::student();
    card.scale = 20.0.try_into().unwrap();

    let text = render(&card, Format::Markdown);
    for line in ["warnings: 0.2 points lost", "0.54 points lost, 80 %"] {
        assert!(text.contains(line), "{text}");
    }
}

#[test]
fn a_course_without_letters_still_gives_a_pass() {
    let rules = CourseRules {
        letters: Letters::new(Vec::new()).unwrap(),
        ..CourseRules::default()
    };
    let card = card(&rules, Verdict::Passed, "2027-01-01T00:00Z");

    assert_eq!(card.letter, None);
    assert_eq!(
        gates::fail_under(&card, 50.0, &rules).outcome,
        GateOutcome::Met
    );
    assert!(render(&card, Format::Markdown).contains("Mark 100.00 / 100, passed"));
}

#[test]
fn withheld_results_change_no_report_until_the_grace_period_ends() {
    let mut rules = CourseRules {
        hidden_results: HiddenResults::AfterDue,
        ..CourseRules::default()
    };
    rules.late.due = "2027-01-31T12:00Z".parse().ok();
    rules.late.grace_minutes = 30;
    let before = "2027-01-31T12:30:00Z";
    let after = "2027-01-31T12:30:01Z";

    for (now, is_withheld) in [(before, true), (after, false)] {
        for format in FORMATS {
            let report = |hidden| {
                let shown = card(&rules, hidden, now).for_audience(Audience::Student);
                render(&shown, format)
            };
            let passed = report(Verdict::Passed);
            let failed = report(Verdict::Failed);
            let open = report(Verdict::Inconclusive);

            assert_eq!(passed == failed && failed == open, is_withheld, "{failed}");
            assert_eq!(failed.contains("withheld"), is_withheld, "{failed}");
            assert_eq!(failed.contains("sorts"), !is_withheld, "{failed}");
        }
    }

    let score_and_visible_results = |hidden| {
        let official = card(&rules, hidden, before).for_platform(Audience::Student);
        let mut results = gradescope(&official, None);
        let tests = results["tests"].as_array_mut().unwrap();
        tests.retain(|test| test["visibility"] != "after_due_date");
        (results["score"].take(), results)
    };
    let (passed_score, passed_results) = score_and_visible_results(Verdict::Passed);
    let (failed_score, failed_results) = score_and_visible_results(Verdict::Failed);
    assert_eq!((passed_score, failed_score), (100.0.into(), 49.98.into()));
    assert_eq!(passed_results, failed_results);
}
