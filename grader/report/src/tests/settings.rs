//! Tests of the course's scale, late rule and cap, and of withheld results, in all formats.

use serde_json::Value;

use super::{Audience, FORMATS, Format, Options, Points, Scorecard, render};
use crate::class::{ClassPage, Results, Student};
use crate::view;
use moulinette_model::adjustment::{Adjustment, Change, HandMark};
use moulinette_model::exact::Exact;
use moulinette_model::gate::GateOutcome;
use moulinette_model::locale::{self, Language};
use moulinette_model::rubric::{Criterion, Critical};
use moulinette_model::rules::{CourseRules, DeductFrom, HiddenResults, Letters};
use moulinette_model::run_results::{CompileError, RunResults};
use moulinette_model::verdict::Verdict;
use moulinette_score::testing::{check_id, criterion, exercise_id, points, session, subject};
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

    // The table of the only exercise leads to the overall mark.
    let id = &card.exercises[0].id;
    let explained = crate::explain(&card, Some(id), None, &Options::default()).unwrap();
    for text in [explained, render(&card, Format::Html)] {
        assert!(
            text.contains("−4.00") && text.contains("Overall mark"),
            "{text}"
        );
    }

    // The table of one of several exercises names these points.
    let mut several = card.clone();
    several.exercises.push(card.exercises[0].clone());
    let html = render(&several, Format::Html);
    assert!(html.contains("overall mark loses 4 points"), "{html}");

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

/// Returns the scorecard of work that is two days late, under a rule with a floor and a last day.
fn late_card() -> Scorecard {
    let mut rules = CourseRules {
        scale: 20.0.try_into().unwrap(),
        ..CourseRules::default()
    };
    rules.late.due = "2026-12-30T12:00Z".parse().ok();
    rules.late.points_per_day = Exact::decimal(7.5);
    rules.late.floor = 40.0;
    rules.late.max_days = 5;
    card(&rules, Verdict::Passed, "2027-01-01T00:00Z")
}

#[test]
fn the_late_rule_is_stated_in_every_format() {
    let card = late_card();
    let id = &card.exercises[0].id;
    let mut texts = Vec::new();
    for exercise in [None, Some(id)] {
        texts.push(crate::explain(&card, exercise, None, &Options::default()).unwrap());
    }
    let formats = FORMATS.into_iter().filter(|format| *format != Format::Json);
    texts.extend(formats.map(|format| render(&card, format)));

    for text in texts {
        let text = view::on_one_line(&text).replace("%25", "%");
        let rule = "Late work loses 1.5 of 20 points per day in each exercise, and keeps at least \
                    40% of its own mark, but scores 0 from day 6. The late period ends on \
                    2027-01-04 12:00 UTC";
        assert!(text.contains(rule), "{text}");
    }

    let french = locale::with(Language::French, || render(&card, Format::Html));
    assert!(
        french.contains("perd 1,5 sur 20 par jour entamé"),
        "{french}"
    );
    assert!(french.contains("au moins 40\u{a0}% de sa note"), "{french}");
}

#[test]
fn a_late_scorecard_without_its_rule_still_opens() {
    let mut stored = serde_json::to_value(late_card()).unwrap();
    let late = stored["exercises"][0]["late"].as_object_mut().unwrap();
    late.remove("rule").unwrap();

    let html = render(&serde_json::from_value(stored).unwrap(), Format::Html);

    assert!(html.contains("2 days late") && !html.contains("Late work"));
}

#[test]
fn hand_points_of_work_on_which_no_check_ran_are_not_called_capped() {
    let design = Criterion {
        manual: true,
        ..criterion("design", 20.0, &[])
    };
    let mut subject = subject("ex00", vec![criterion("all", 80.0, &["spec/a"]), design]);
    subject.rubric = subject.rubric.with_critical(Critical {
        checks: [check_id("spec/a")].into(),
        cap: points(50.0),
    });
    let mark = HandMark {
        points: points(20.0),
        comment: String::new(),
    };
    let by_criterion = [("design".parse().unwrap(), mark)].into();
    let mut session = session();
    session.hand_marks = Some([(exercise_id("ex00"), by_criterion)].into());

    let uncompiled = RunResults::BuildFailed {
        errors: vec![CompileError::default()],
        findings: Vec::new(),
    };
    for (results, state) in [
        (uncompiled, "does not compile"),
        (RunResults::Missing, "not submitted"),
    ] {
        let mut result = subject.graded(Verdict::Passed, &[], Vec::new());
        result.results = results;
        let card = score::score(&[result], &CourseRules::default(), &session);
        assert_eq!(card.mark, Some(points(10.0)));

        let html = render(&card, Format::Html);
        let cause = "Marked out of 50 (20 points scaled to 10) because the critical checks could \
                     not run";
        assert!(html.contains(&format!("{cause}: {state}")), "{html}");
        assert!(render(&card, Format::Markdown).contains("marked out of 50"));

        let mut page = ClassPage::default();
        page.add(Student::default(), Some(Results::of(&card)));
        assert!(!page.render("").contains("capped</small>"));
        for format in FORMATS.into_iter().filter(|format| *format != Format::Json) {
            let text = render(&card, format);
            assert!(
                !text.contains("Capped") && !text.contains("before the cap"),
                "{text}"
            );
        }
    }
}
