//! Tests of the terminal summary and of `explain`.

use insta::assert_snapshot;
use moulinette_model::reason::{Location, Reason};

use super::{Format, Options, render, student};
use crate::{explain, view};
use moulinette_model::points::Points;
use moulinette_model::run_results::CounterexampleStep;
use moulinette_model::verdict::{Finding, FindingKind, Verdict};
use moulinette_score::scorecard::CapScore;

fn panic_in_ring(message: &str) -> Box<Reason> {
    let file = "src/ring.rs".to_owned();
    Box::new(Reason {
        location: Some(Location { file, line: 7 }),
        ..Reason::from_panic(message)
    })
}

#[test]
fn the_summary_fits_the_terminal() {
    for width in [40, 60, 80] {
        let text = crate::render(
            &student(),
            Format::Terminal,
            &Options {
                width,
                ..Options::default()
            },
        );
        // Breaking up a workflow command adds a space.
        assert!(
            text.replace("# #[", "##[")
                .lines()
                .all(|line| line.chars().count() <= width),
            "{text}"
        );
    }
}

#[test]
fn a_range_claims_no_pass_letter_or_cap_that_it_does_not_settle() {
    let mut card = student();
    let low = Points::from_hundredths(4000);
    let high = Points::from_hundredths(10_000);
    card.mark = Some(low);
    card.mark_at_most = Some(high);
    card.letter = None;
    let exercise = &mut card.exercises[1];
    exercise.set_percentage(low.into(), Some(high.into()));
    exercise.checks[0].verdict = Verdict::Inconclusive;
    exercise.checks[0].critical = true;
    exercise.cap = Some(CapScore {
        limit: low,
        uncapped: high,
        scaled: low,
        checks: vec![exercise.checks[0].id.clone()],
    });
    let text = crate::render(&card, Format::Terminal, &Options::default());

    assert!(
        text.ends_with("Mark 40.00 to 100.00 / 100, undecided (pass mark 50), provisional\n"),
        "{text}"
    );
    assert!(text.contains("if an inconclusive"), "{text}");
}

#[test]
fn one_panic_is_one_failure_across_public_and_hidden_checks() {
    let mut card = student();
    for check in &mut card.exercises[1].checks {
        check.verdict = Verdict::Failed;
        check.reason = Some(Box::new(Reason::from_panic("empty ring")));
    }
    card.exercises[1].checks[0].reason = Some(panic_in_ring("empty ring"));
    let text = explain(&card, None, None, &Options::default()).unwrap();

    assert!(text.contains("spec/test_tick and 8 more failed"), "{text}");
}

#[test]
fn a_wrong_result_comes_before_the_budgets_that_it_fails() {
    let mut card = student();
    for check in &mut card.exercises[1].checks[6..] {
        check.verdict = Verdict::Failed;
        check.detail = "wrong result".to_owned();
    }

    assert!(render(&card, Format::Terminal).contains("ex01: hidden/threads failed"));
}

#[test]
fn explain_everything() {
    assert_snapshot!(explain(&student(), None, None, &Options::default()).unwrap());
}

#[test]
fn explain_one_check() {
    let check = |name| {
        explain(
            &student(),
            Some(&"ex00".parse().unwrap()),
            Some(name),
            &Options::default(),
        )
    };

    assert_snapshot!(check("merge_learns").unwrap());
    assert!(
        check("hidden/merge_lerns")
            .unwrap_err()
            .to_string()
            .contains("did you mean `hidden/merge_learns`")
    );
}

#[test]
fn a_preview_is_not_called_incomplete() {
    let mut card = student();
    card.mark = None;
    card.letter = None;
    card.passed = false;

    let text = explain(&card, None, None, &Options::default()).unwrap();

    assert!(text.contains("These points are a preview"), "{text}");
    assert!(!text.contains("grading is incomplete"), "{text}");
}

#[test]
fn part_of_a_name_suggests_the_check() {
    let error = explain(&student(), None, Some("learns"), &Options::default()).unwrap_err();
    let text = error.to_string();
    assert!(
        text.contains("did you mean `hidden/merge_learns`"),
        "{text}"
    );
}

#[test]
fn every_report_explains_a_cap() {
    let mut card = student();
    let exercise = &mut card.exercises[1];
    for check in &mut exercise.checks[..=6] {
        check.verdict = Verdict::Failed;
        check.detail = check.id.to_string();
    }
    exercise.checks[6].critical = true;
    exercise.cap = Some(CapScore {
        limit: Points::rounded(60.0),
        uncapped: Points::rounded(91.0),
        scaled: Points::rounded(54.6),
        checks: vec![exercise.checks[6].id.clone()],
    });
    let formats = [
        Format::Terminal,
        Format::Markdown,
        Format::Html,
        Format::Junit,
        Format::Github,
        Format::Gradescope,
    ];
    let reports = formats.map(|format| render(&card, format));

    assert!(
        reports[0].contains("ex01: hidden/threads failed"),
        "{}",
        reports[0]
    );
    for text in reports
        .into_iter()
        .chain([explain(&card, None, None, &Options::default()).unwrap()])
    {
        let words = text
            .replace('\\', "")
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ");
        let expected = "Capped: marked out of 60 (91 points scaled to 54.6) because 1 critical check did not pass";
        assert!(words.contains(expected), "{text}");
        assert!(!words.contains("did not pass: hidden"), "{text}");
    }

    // The same cap is put differently if the check only lacks code.
    for check in card.exercises.iter_mut().flat_map(|it| &mut it.checks) {
        if !check.verdict.is_pass() {
            check.verdict = Verdict::Unwritten;
        }
    }
    let text = render(&card, Format::Gradescope);
    assert!(text.contains("a core operation is unfinished"), "{text}");
}

#[test]
fn explain_starts_with_the_critical_failure() {
    let mut card = student();
    let exercise = &mut card.exercises[1];
    for check in &mut exercise.checks[..=6] {
        check.verdict = Verdict::Failed;
        check.detail = check.id.to_string();
    }
    exercise.checks[6].critical = true;
    let text = explain(
        &card,
        Some(&card.exercises[1].id),
        None,
        &Options::default(),
    )
    .unwrap();
    let first = text.lines().find(|line| line.contains('✗')).unwrap();

    assert!(first.contains("hidden/threads failed (critical)"), "{text}");
}

#[test]
fn summary_counts_only_findings_that_cost_points() {
    let mut card = student();
    card.exercises.truncate(1);
    let exercise = &mut card.exercises[0];
    exercise
        .checks
        .retain(|check| check.verdict == Verdict::Passed);
    exercise.findings.extend_from_within(..);
    let text = crate::terminal::render(&card, &Options::default());
    assert!(text.contains("other finding"), "{text}");

    card.exercises[0].penalties.clear();
    let text = crate::terminal::render(&card, &Options::default());
    assert!(!text.contains("other finding"), "{text}");
}

#[test]
fn explain_counts_most_undocumented_items() {
    let mut card = student();
    let findings = &mut card.exercises[0].findings;
    let is_undocumented = |finding: &&Finding| finding.kind == FindingKind::MissingDocs;
    let finding = findings.iter().find(is_undocumented).unwrap().clone();
    findings.extend(vec![finding; 199]);
    let text = explain(
        &card,
        Some(&card.exercises[0].id),
        None,
        &Options::default(),
    )
    .unwrap();

    assert_eq!(text.matches("missing documentation").count(), 3, "{text}");
    assert!(
        text.contains("and 197 more without documentation"),
        "{text}"
    );
}

#[test]
fn an_assertion_keeps_its_lines() {
    let mut card = student();
    for check in &mut card.exercises[1].checks {
        check.verdict = Verdict::Failed;
        check.reason = Some(panic_in_ring("assertion failed\n  left: 1\n right: 2"));
    }
    let summary = render(&card, Format::Terminal);

    assert!(
        summary.contains(
            "assertion failed\n  left:     1\n  right:    2\n  at:       src/ring.rs:7\n"
        ),
        "{summary}"
    );
    assert!(render(&card, Format::Markdown).contains("\nleft:     1\nright:    2\n"));
}

#[test]
fn the_heading_explains_points_lost_without_a_failure() {
    let mut card = student();
    card.exercises[1].findings = card.exercises[0].findings.clone();
    card.exercises[1].penalties = card.exercises[0].penalties[..1].to_vec();
    let text = render(&card, Format::Terminal);

    assert!(
        text.contains("ex01: 9 of 9 checks passed, but 1 point lost for 3 compiler warnings"),
        "{text}"
    );
}

#[test]
fn the_summary_does_not_repeat_a_call_of_several_statements() {
    let mut card = student();
    for check in &mut card.exercises[0].checks {
        if let (Some(example), Some(reason)) = (&mut check.counterexample, &mut check.reason) {
            example.steps.truncate(2);
            example.steps[0].call = "let list = [1];".to_owned();
            example.steps[1].call = "sum(&list)".to_owned();
            reason.call = "let list = [1]; sum(&list)".to_owned();
        }
    }

    let summary = render(&card, Format::Terminal);

    assert_eq!(summary.matches("sum(&list)").count(), 1, "{summary}");
}

#[test]
fn a_call_that_must_only_return_has_no_diff() {
    let step = CounterexampleStep {
        call: "clock.tick();".to_owned(),
        actual: "a long panic ".repeat(20),
        expected: Some(String::new()),
    };

    assert_eq!(view::step(&step)[1], "// expected: returns normally");
}

#[test]
fn the_summary_shows_the_end_of_a_long_trace() {
    let mut card = student();
    for check in &mut card.exercises[0].checks {
        check.critical = check.id.name() == "nodes_are_listed";
        if let Some(example) = &mut check.counterexample {
            let earlier = example.steps[0].clone();
            example.steps.splice(0..0, vec![earlier; 30]);
        }
    }

    let summary = render(&card, Format::Terminal);

    assert!(summary.contains("  | ... earlier steps"), "{summary}");
    assert!(summary.contains("  > c0.known_nodes()\n"), "{summary}");
}
