//! Tests that a failure of any shape fits a screen of 80 by 24, in `grade` and in `watch`.

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::{from_value, json};
use textwrap::core::display_width;

use super::requirements::{cap_by, fail, solved};
use super::{Format, Options, render, student};
use crate::practice;
use crate::watch::{Log, Overview, Update};
use moulinette_model::locale::{self, Language, msg, tr};
use moulinette_model::own_tests::OwnTestResults;
use moulinette_model::reason::{Location, Reason};
use moulinette_model::run_results::{Counterexample, CounterexampleStep, UnwrittenFunction};
use moulinette_model::stage::WorkStage;
use moulinette_model::testing::select_cases;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{MissingCompletion, Scorecard};

/// The position of a hidden check in the sample.
const HIDDEN: usize = 2;

/// Returns the sample's solved exercise alone, without notices.
fn one_exercise() -> Scorecard {
    let mut card = solved();
    card.notes.clear();
    card.ignored.clear();
    card.provisional = false;
    card.mark_at_most = None;
    card
}

pub(super) fn at_line(line: u32) -> Option<Location> {
    let file = "src/lib.rs".to_owned();
    Some(Location { file, line })
}

pub(super) fn trace(calls: &[(&str, &str)]) -> Option<Counterexample> {
    let steps = calls.iter().map(|&(call, actual)| CounterexampleStep {
        call: call.to_owned(),
        actual: actual.to_owned(),
        expected: None,
    });
    Some(Counterexample {
        steps: steps.collect(),
        violation: String::new(),
        found_after: 1,
        diagram: None,
        script: None,
        test: None,
    })
}

/// Returns all that `watch` prints from the end of a grading until the next save.
fn watch(card: &Scorecard) -> String {
    let id = &card.exercises[0].id;
    let overview = Overview {
        current: id,
        file: Path::new("ex01/src/lib.rs"),
        digest: "",
        finished: &BTreeSet::new(),
        total: 30,
    };

    let mut log = Log::new(true);
    let updates = [Update::Finished(id, card), Update::Waiting(overview)];
    updates
        .map(|update| log.render(update, &Options::default()))
        .concat()
}

/// Returns the last screen of `watch`, when the `ungraded` update follows the grading `card`.
fn watch_with(card: &Scorecard, ungraded: Update<'_>) -> (Log, String) {
    let id = &card.exercises[0].id;
    let options = Options::default();
    let mut log = Log::new(true);
    log.render(Update::Started(id, 1), &options);
    log.render(Update::Finished(id, card), &options);

    let screen = log.render(ungraded, &options);
    // The prompt of a finished exercise has three rows.
    let rows = if card.exercises[0].open().count() == 0 {
        20
    } else {
        21
    };
    assert!(screen.lines().count() <= rows, "{screen}");
    (log, screen)
}

#[test]
fn a_failure_for_no_points_fits_the_screen_and_yields_to_a_graded_failure() {
    let record = json!({
        "id": "spec/mine",
        "verdict": "failed",
        "detail": "my message ".repeat(300),
        "printed": "my output\n".repeat(50),
        "wall_ms": 0,
        "cpu_ms": 0,
    });
    let results = OwnTestResults {
        records: vec![from_value(record).unwrap()],
        errors: Vec::new(),
    };
    let mut card = one_exercise();

    let (log, screen) = watch_with(&card, Update::OwnTests(&results));
    assert!(screen.contains("my message"), "{screen}");
    assert!(log.render_own_failure(&Options::default()).is_some());

    card.exercises[0].checks[HIDDEN].verdict = Verdict::Failed;
    let (log, screen) = watch_with(&card, Update::OwnTests(&results));
    assert!(!screen.contains("my message"), "{screen}");
    assert!(screen.contains("First failure: mine"), "{screen}");
    assert!(log.render_own_failure(&Options::default()).is_none());
}

#[test]
fn the_keys_follow_a_wrong_extension_but_not_an_unwritten_one() {
    for (verdict, is_shown) in [(Verdict::Failed, true), (Verdict::NotCompiled, false)] {
        let mut extensions = one_exercise();
        extensions.exercises[0].checks[HIDDEN].verdict = verdict;
        practice::mark(&mut extensions);

        let update = Update::Extensions {
            card: &extensions,
            are_begun: true,
        };
        let (log, screen) = watch_with(&one_exercise(), update);
        assert_eq!(log.ungraded_failure().is_some(), is_shown);
        assert!(screen.contains("Extensions, for no points"), "{screen}");
        assert_eq!(log.shown_card().is_some_and(practice::is_marked), is_shown);

        let explained = crate::explain(&extensions, None, None, &Options::default()).unwrap();
        assert!(!explained.contains("/ 100"), "{explained}");
    }
}

#[test]
fn extensions_that_are_not_begun_get_an_invitation_and_no_failure() {
    for (verdict, has_key) in [(Verdict::Failed, true), (Verdict::NotCompiled, false)] {
        let mut extensions = one_exercise();
        extensions.exercises[0].checks[HIDDEN].verdict = verdict;
        practice::mark(&mut extensions);

        let update = Update::Extensions {
            card: &extensions,
            are_begun: false,
        };
        let (log, screen) = watch_with(&one_exercise(), update);
        assert!(screen.contains("try the extensions"), "{screen}");
        assert!(!screen.contains("not right yet"), "{screen}");
        assert!(!screen.contains("Extensions, for no points"), "{screen}");
        assert!(log.ungraded_failure().is_none());

        assert_eq!(screen.contains("Press r"), has_key, "{screen}");
        assert_eq!(log.shown_card().is_some_and(practice::is_marked), has_key);
    }
}

#[test]
fn a_test_that_hangs_is_reported_in_whole_french_sentences() {
    let record = json!({
        "id": "spec/mine",
        "verdict": "timed_out",
        "detail": "the test did not finish: waits beyond the limit of 9 ms, with a thread in \
            `thread::sleep` (look for a long or repeated sleep, or for a `join` or a lock that waits \
            meanwhile)",
        "wall_ms": 0,
        "cpu_ms": 0,
    });
    let results = OwnTestResults {
        records: vec![from_value(record).unwrap()],
        errors: Vec::new(),
    };

    let update = Update::OwnTests(&results);
    let (_, screen) = locale::with(Language::French, || watch_with(&one_exercise(), update));
    assert!(screen.contains("le code attend au-delà"), "{screen}");
    assert!(screen.contains("0 test réussi sur 1"), "{screen}");
}

/// Asserts that both screens fit, and that each screen has `parts` in this order.
#[track_caller]
fn assert_fits(card: &Scorecard, parts: &[&str]) {
    // The cursor takes a row, and `grade` prints two lines of progress.
    for (text, rows) in [(render(card, Format::Terminal), 21), (watch(card), 23)] {
        assert!(text.trim_start().lines().count() <= rows, "{text}");
        assert!(text.lines().all(|it| display_width(it) <= 80), "{text}");

        let mut rest = text.as_str();
        for part in parts {
            let start = rest
                .find(part)
                .unwrap_or_else(|| panic!("no `{part}` in:\n{text}"));
            rest = &rest[start..];
        }
    }
}

/// Returns a wrong answer, a race, a panic and an assertion, in which every part has `text`.
fn reasons(text: &str) -> [Reason; 4] {
    let wrong = Reason::new(format!("{text}1").into(), format!("{text}2").into());
    let race = Reason {
        turns: vec![text.to_owned(); 9],
        is_race: true,
        ..wrong.clone()
    };

    let message = format!("{text}\n  left: {text}1\n right: {text}2");
    let panic = Reason {
        location: at_line(7),
        test_location: at_line(9),
        ..Reason::from_panic(&message)
    };
    [wrong, race, panic, Reason::from_assertion(&message)]
}

/// Lets `card` fail for `reason` after `earlier_steps` calls. All parts of the failure have `text`.
fn add_failure(card: &mut Scorecard, reason: &Reason, earlier_steps: usize, text: &str) {
    let call = format!("failing({text})");
    let mut calls = vec![(text, text); earlier_steps];
    calls.push((&call, text));

    let check = fail(card, HIDDEN, &["R2"]);
    check.summary = text.to_owned();
    check.printed = text.to_owned();
    check.counterexample = trace(&calls).filter(|_| earlier_steps > 0);
    check.reason = Some(Box::new(Reason {
        call,
        ..reason.clone()
    }));
}

#[test]
fn every_shape_of_failure_fits_and_keeps_its_parts_in_order() {
    let mut card = one_exercise();
    card.exercises[0].penalties = student().exercises[0].penalties.clone();
    cap_by(&mut card, HIDDEN);

    let units = ["x", "a word, ", "line\n", "漢", "::a ##[\u{1b}"];
    let texts = units
        .iter()
        .flat_map(|unit| [1, 17, 150].map(|count| unit.repeat(count)));
    for text in select_cases(texts) {
        for reason in reasons(&text) {
            for earlier_steps in [0, 2, 20] {
                add_failure(&mut card, &reason, earlier_steps, &text);
                assert_fits(
                    &card,
                    &["> failing(", "expected:", "actual:", "rule:", "Capped:"],
                );
                locale::with(Language::French, || {
                    assert_fits(
                        &card,
                        &["> failing(", "attendu", "obtenu", "règle", "plafond"],
                    );
                });
            }
        }
    }
}

#[test]
fn a_long_compiler_error_keeps_its_help() {
    let mut card = one_exercise();
    card.exercises = vec![student().exercises[2].clone()];

    let help = format!("{:90}help: remove this", "");
    card.exercises[0].errors[0].rendered = "  | a long error\n".repeat(40) + &help;
    assert!(render(&card, Format::Terminal).contains(help.trim()));
}

#[test]
fn budgets_limits_errors_and_refusals_fit() {
    let mut exercises = student().exercises[..4].to_vec();
    for check in exercises[0].checks.clone() {
        let mut alone = exercises[0].clone();
        alone.checks = vec![check];
        exercises.push(alone);
    }

    let mut card = one_exercise();
    for exercise in exercises {
        card.exercises = vec![exercise];
        for language in [Language::English, Language::French] {
            locale::with(language, || assert_fits(&card, &[]));
        }
    }
}

#[test]
fn long_notices_do_not_push_the_failure_off_the_screen() {
    let mut card = one_exercise();
    card.notes = vec!["a note".into(); 40];
    add_failure(&mut card, &reasons("x")[0], 40, "x");

    let text = render(&card, Format::Terminal);
    let (_, failure) = text.rsplit_once("a note\n").unwrap();

    assert!(
        failure.lines().count() <= 21 && failure.contains("> failing(x)"),
        "{text}"
    );
}

#[test]
fn the_calls_have_their_responses_and_end_at_the_failure() {
    let mut card = one_exercise();
    let check = fail(&mut card, HIDDEN, &["R2"]);
    check.counterexample = trace(&[("pop()", "7"), ("pop()", "panicked: empty"), ("pop()", "")]);
    check.reason = Some(Box::new(Reason {
        call: "pop()".to_owned(),
        ..Reason::from_panic("empty")
    }));

    assert_fits(
        &card,
        &["failed\n  | pop() => 7\n  > pop()\n  expected: no panic\n"],
    );
}

#[test]
fn a_long_completion_fits_and_tells_where_the_rest_is() {
    let mut card = one_exercise();
    fail(&mut card, HIDDEN, &["R2"]);
    card.exercises[0].missing_completion = Some(MissingCompletion {
        text: "Prose. ".repeat(200),
        text_translations: Default::default(),
        declarations: "fn open();\n".repeat(40),
        cause: String::new(),
    });

    assert_fits(&card, &["fn open();", &tr!("completion-cut")]);
}

#[test]
fn a_panic_has_no_rule_once_an_unrelated_check_shares_it() {
    let mut card = one_exercise();
    for (index, id, has_rule) in [(0, "R1", true), (1, "R1", true), (2, "R2", false)] {
        let [_, _, panic, _] = reasons("x");
        fail(&mut card, index, &[id]).reason = Some(Box::new(panic));

        assert_eq!(render(&card, Format::Terminal).contains("rule:"), has_rule);
    }
}

#[test]
fn each_unwritten_function_has_its_line_and_reached_functions_come_first() {
    let mut card = one_exercise();
    for (name, line) in [("twice", 2), ("next", 3)] {
        card.exercises[0].unwritten.push(UnwrittenFunction {
            name: name.to_owned(),
            location: at_line(line).unwrap(),
            is_partial: false,
        });
    }
    fail(&mut card, 0, &["R1"]).reason = Some(Box::new(Reason {
        location: at_line(3),
        ..Reason::from_panic("not implemented")
    }));
    assert_fits(
        &card,
        &["\n  next (src/lib.rs:3)\n  twice (src/lib.rs:2)\n\n"],
    );

    fail(&mut card, 3, &["R2"]);
    assert_fits(&card, &["wrong answer"]);
}

#[test]
fn watch_shows_the_failure_before_the_budgets_and_the_mark_after_them() {
    let mut card = one_exercise();
    add_failure(&mut card, &reasons("x")[0], 1, "x");
    let id = &card.exercises[0].id;

    let mut log = Log::new(false);
    let before = log.render(Update::BeforeBudgets(id, &card), &Options::default());
    let after = log.render(Update::Finished(id, &card), &Options::default());

    assert!(
        before.contains("failing(x)") && !before.contains("/ 100"),
        "{before}"
    );
    assert!(
        after.contains("/ 100") && !after.contains("failing(x)"),
        "{after}"
    );
}

#[test]
fn a_requirement_waits_for_the_requirements_that_it_builds_on() {
    let mut card = one_exercise();
    fail(&mut card, 0, &["R1"]);
    fail(&mut card, HIDDEN, &["R2"]).critical = true;

    for (builds_on, shown) in [(Vec::new(), HIDDEN), (vec!["R1".to_owned()], 0)] {
        let exercise = &mut card.exercises[0];
        exercise.requirements[1].builds_on = builds_on;
        assert_eq!(
            crate::find_shown_check(exercise),
            Some(&exercise.checks[shown])
        );
    }
}

/// Returns work whose only stage has not passed its test, which is about `requirement`.
fn unfinished(requirement: &str) -> Scorecard {
    let mut card = one_exercise();
    let test = fail(&mut card, 0, &[requirement]).id.name().to_owned();
    card.exercises[0].stages.push(WorkStage {
        text: "Begin.".into(),
        functions: Vec::new(),
        tests: vec![test],
    });
    card
}

#[test]
fn each_statement_of_a_hanging_call_is_marked() {
    let mut card = one_exercise();
    let check = fail(&mut card, HIDDEN, &["R2"]);
    check.counterexample = trace(&[("new();", ""), ("send();", ""), ("time()", "hung")]);
    check.reason = Some(Box::new(Reason {
        call: "send(); time()".to_owned(),
        ..Reason::new(msg!("returns-normally"), "hung".into())
    }));

    assert_fits(&card, &["  | new();\n  > send();\n  > time()\n"]);
}

#[test]
fn a_rule_has_french_punctuation_after_its_requirement() {
    let mut card = one_exercise();
    fail(&mut card, HIDDEN, &["R2"]).summary = "R2: ticks.".to_owned();

    let report = locale::with(Language::French, || render(&card, Format::Terminal));
    assert!(report.contains("R2 : ticks."), "{report}");
}

#[test]
fn watch_redraws_the_screen_and_marks_a_finished_stage() {
    let after = one_exercise();
    let mut before = unfinished("R1");
    before.exercises[0].stages.extend_from_within(..);
    assert_fits(&before, &["Stage 1 of 2. Begin."]);

    let mut log = Log::new(true);
    for (card, is_marked) in [(&before, false), (&after, true), (&after, false)] {
        let screen = log.render(
            Update::Finished(&card.exercises[0].id, card),
            &Options::default(),
        );
        assert!(screen.starts_with("\x1b[H\x1b[2J"), "{screen}");
        assert_eq!(screen.contains("The tests of stage 2 pass"), is_marked);
    }
}

#[test]
fn watch_explains_skipped_checks_beside_the_mark() {
    let card = one_exercise();
    let options = Options::default();

    let mut log = Log::new(true);
    log.render(Update::StoppedEarly(24), &options);
    let screen = log.render(Update::Finished(&card.exercises[0].id, &card), &options);

    assert!(screen.contains("Checks not run: 24"), "{screen}");
}

#[test]
fn unequal_weights_are_shown() {
    let mut card = student();
    card.exercises[1].weight = 2.5.try_into().unwrap();
    for format in [Format::Terminal, Format::Html, Format::Markdown] {
        let report = render(&card, format);
        assert!(report.contains("ex01 ×2.5"), "{report}");
        assert!(!report.contains("ex00 ×1"), "{report}");
    }
}

#[test]
fn voided_checks_with_one_reason_share_a_sentence() {
    let mut card = one_exercise();
    let exercise = &mut card.exercises[0];
    for reason in ["unclear", "too slow", "unclear"] {
        let voided = json!({ "reason": reason, "check": exercise.checks.remove(0) });
        exercise.voided.push(from_value(voided).unwrap());
    }

    let report = render(&card, Format::Html);
    assert_eq!(report.matches("Does not count").count(), 2, "{report}");

    let voided = &card.exercises[0].voided;
    let shared = format!("{}, {}: unclear", voided[0].check.id, voided[2].check.id);
    assert!(report.contains(&shared), "{report}");
}
