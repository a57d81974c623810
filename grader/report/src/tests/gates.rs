//! Tests of how each format states gates and capped exercises.

use super::{FORMATS, Format, Options, Points, Scorecard, render, student};
use moulinette_model::gate::{Gate, GateOutcome, GateResult};
use moulinette_model::locale::{self, Language};
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::CapScore;

/// Returns a scorecard above the pass mark, with one exercise whose checks all pass.
fn passing() -> Scorecard {
    let mut card = student();
    card.exercises = vec![card.exercises.remove(1)];
    card.mark = Some(Points::FULL);
    card.passed = true;
    card.provisional = false;
    card
}

fn gated(outcome: GateOutcome) -> Scorecard {
    let result = |gate, outcome| GateResult {
        gate,
        outcome,
        causes: Vec::new(),
    };
    let mut card = passing();
    card.gates = vec![
        result(Gate::FailUnder(71.5), outcome),
        result(Gate::Baseline, GateOutcome::Met),
    ];
    card
}

#[test]
fn unmet_gate_replaces_passed_in_every_format_and_language() {
    for (language, passed) in [
        (Language::English, "passed (pass"),
        (Language::French, "validé"),
    ] {
        for format in FORMATS.into_iter().filter(|format| *format != Format::Json) {
            let text = |outcome| {
                locale::with(language, || render(&gated(outcome), format)).replace('\\', "")
            };
            assert!(text(GateOutcome::Met).contains(passed), "{format:?}");
            for text in [GateOutcome::Failed, GateOutcome::Undecided].map(text) {
                assert!(
                    text.contains("--fail-under 71.5") && !text.contains(passed),
                    "{text}"
                );
            }
        }
    }
}

#[test]
fn last_line_names_the_unmet_gate_at_any_width() {
    let options = Options {
        width: 40,
        ..Options::default()
    };
    for (outcome, end) in [
        (GateOutcome::Failed, ", failed the gate --fail-under 71.5\n"),
        (
            GateOutcome::Undecided,
            ", could not decide the gate --fail-under 71.5\n",
        ),
    ] {
        let text = crate::render(&gated(outcome), Format::Terminal, &options);
        assert!(
            text.ends_with(end) && text.contains("Gates met: --baseline"),
            "{text}"
        );
    }
}

#[test]
fn threshold_is_echoed_on_the_scale() {
    let mut card = gated(GateOutcome::Failed);
    card.scale = 20.0.try_into().unwrap();

    let text = render(&card, Format::Terminal);
    assert_eq!(text.matches("--fail-under 14.3/20").count(), 2, "{text}");
}

#[test]
fn ci_formats_flag_only_unmet_gates() {
    let flags = |outcome| {
        let github = render(&gated(outcome), Format::Github);
        let junit = render(&gated(outcome), Format::Junit);
        [
            github.lines().any(|line| line.starts_with("::error")),
            junit.contains("<failure"),
            junit.contains("<error"),
        ]
    };

    assert_eq!(flags(GateOutcome::Met), [false, false, false]);
    assert_eq!(flags(GateOutcome::Failed), [true, true, false]);
    assert_eq!(flags(GateOutcome::Undecided), [true, false, true]);
}

#[test]
fn capped_exercise_is_not_green() {
    let options = Options {
        colors: true,
        ..Options::default()
    };
    let green = |card: &Scorecard| {
        [
            crate::render(card, Format::Terminal, &options).contains("\x1b[32m"),
            render(card, Format::Html).contains("number good"),
            !render(card, Format::Markdown).contains("(capped)"),
            render(card, Format::Junit).matches("<failure").count() < 2,
        ]
    };
    let mut card = passing();

    assert_eq!(green(&card), [true; 4]);
    let exercise = &mut card.exercises[0];
    exercise.set_percentage(60.into(), None);
    exercise.checks[0].critical = true;
    exercise.checks[0].verdict = Verdict::Failed;
    exercise.cap = Some(CapScore {
        limit: exercise.percentage,
        uncapped: Points::FULL,
        scaled: exercise.percentage,
        checks: vec![exercise.checks[0].id.clone()],
    });

    assert_eq!(green(&card), [false; 4]);
}
