//! Tests of the rule that chooses the next step, and of the rows that accompany that step.

use super::requirements::{fail, solved};
use super::screen::{at_line, trace};
use super::{Format, Options, render, student};
use crate::{explain, find_shown_check};
use moulinette_model::ids::CheckKind;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::reason::Reason;
use moulinette_model::run_results::UnwrittenFunction;
use moulinette_model::stage::WorkStage;
use moulinette_model::verdict::{Finding, FindingKind, REPLACED_FUNCTION, UNUSED_VALUE, Verdict};
use moulinette_score::scorecard::Scorecard;
use serde_json::{from_value, json};

/// The positions of checks in the sample: two public tests, and three hidden checks.
const FIRST_TEST: usize = 0;
const SECOND_TEST: usize = 1;
const HIDDEN: [usize; 3] = [2, 3, 4];

/// Returns solved work with two stages. Stage N has the function `fN`, and one test of RN.
fn staged() -> Scorecard {
    let mut card = solved();
    let exercise = &mut card.exercises[0];
    for check in &mut exercise.checks {
        check.critical = false;
    }

    for (number, index) in [(1, FIRST_TEST), (2, SECOND_TEST)] {
        let test = &mut exercise.checks[index];
        assert_eq!(test.id.kind(), CheckKind::Spec);
        test.requirements = vec![format!("R{number}")];
        exercise.stages.push(WorkStage {
            text: "Write.".into(),
            functions: vec![format!("f{number}")],
            tests: vec![test.id.name().to_owned()],
        });
    }
    card
}

/// Adds a placeholder at `line` to the function `name`.
fn add_placeholder(card: &mut Scorecard, name: &str, line: u32) {
    card.exercises[0].unwritten.push(UnwrittenFunction {
        name: name.to_owned(),
        location: at_line(line).unwrap(),
        is_partial: false,
    });
}

/// Lets the check at `index`, which tests R2, panic at the placeholder in `line`.
fn reach_placeholder(card: &mut Scorecard, index: usize, line: u32) {
    let check = fail(card, index, &["R2"]);
    check.detail = "panicked: not yet implemented".to_owned();
    check.reason = Some(Box::new(Reason {
        location: at_line(line),
        ..Reason::from_panic("not yet implemented")
    }));
}

/// Returns work whose second stage is unwritten.
fn at_second_stage() -> Scorecard {
    let mut card = staged();
    add_placeholder(&mut card, "f2", 2);
    reach_placeholder(&mut card, SECOND_TEST, 2);
    card
}

/// Lets the check at `index`, which tests `requirement`, time out in `call`. `call` may be empty.
fn hang(card: &mut Scorecard, index: usize, requirement: &str, call: &str) {
    let check = fail(card, index, &[requirement]);
    check.verdict = Verdict::TimedOut;
    check.detail = format!("still running {call}");
    check.counterexample = None;
    check.reason = Some(Box::new(Reason {
        call: call.to_owned(),
        ..Reason::default()
    }));
}

#[track_caller]
fn assert_shown(card: &Scorecard, index: usize) {
    let exercise = &card.exercises[0];
    let shown = find_shown_check(exercise).map(|it| &it.id);
    assert_eq!(shown, Some(&exercise.checks[index].id));
}

/// Asserts that the short report has `parts` in this order, however its lines are wrapped.
#[track_caller]
fn assert_report(card: &Scorecard, parts: &[&str]) {
    let report = crate::view::on_one_line(&render(card, Format::Terminal));

    let mut rest = report.as_str();
    for part in parts {
        let start = rest.find(part);
        rest = &rest[start.unwrap_or_else(|| panic!("no `{part}` in: {report}"))..];
    }
}

#[test]
fn a_slip_does_not_hide_the_functions_of_the_stage() {
    let mut card = at_second_stage();
    card.exercises[0].stages[1]
        .functions
        .push("written".to_owned());
    let slip = fail(&mut card, HIDDEN[0], &["R1"]).id.to_string();

    assert_report(
        &card,
        &["Stage 2 of 2", "f2 (src/lib.rs:2)", "Also:", &slip],
    );
}

#[test]
fn a_stage_lasts_until_its_code_passes_or_the_next_stage_is_begun() {
    let mut card = at_second_stage();
    let slip = fail(&mut card, HIDDEN[0], &["R1"]).id.to_string();

    assert_report(&card, &["Stage 1 of 2", &slip, "left to write: f2"]);
}

#[test]
fn a_failure_without_a_public_test_has_the_stage_of_its_calls() {
    let mut card = at_second_stage();
    fail(&mut card, HIDDEN[0], &["R3"]).counterexample = trace(&[("f1()", "0")]);

    assert_report(&card, &["Stage 1 of 2", "> f1()"]);
}

#[test]
fn a_bug_that_caps_comes_first_under_its_own_stage() {
    let mut card = at_second_stage();
    let bug = fail(&mut card, HIDDEN[0], &["R1"]);
    bug.critical = true;
    let id = bug.id.to_string();

    assert_report(&card, &["Stage 1 of 2", &id, "left to write: f2"]);
}

#[test]
fn a_failed_test_does_not_hide_a_bug_that_caps() {
    let mut card = staged();
    fail(&mut card, FIRST_TEST, &["R1"]);
    fail(&mut card, HIDDEN[0], &["R3"]).critical = true;

    assert_shown(&card, HIDDEN[0]);
    assert!(!render(&card, Format::Terminal).contains("Stage"));
}

#[test]
fn a_timeout_with_a_call_comes_before_a_test_of_the_stage_that_has_none() {
    let mut card = at_second_stage();
    card.exercises[0].requirements[1].builds_on = vec!["R1".to_owned()];
    hang(&mut card, FIRST_TEST, "R1", "");
    assert_shown(&card, FIRST_TEST);

    // This check builds on the test's requirement, and its stage has not begun.
    hang(&mut card, HIDDEN[0], "R2", "f1()");
    assert_shown(&card, HIDDEN[0]);

    card.exercises[0].checks[HIDDEN[0]].counterexample = trace(&[("f1()", "1"); 40]);
    assert_shown(&card, HIDDEN[0]);
}

#[test]
fn a_test_that_hangs_does_not_reopen_its_stage_if_the_call_is_known() {
    let mut card = staged();
    hang(&mut card, FIRST_TEST, "R1", "");
    assert_report(&card, &["Stage 1 of 2"]);

    hang(&mut card, HIDDEN[0], "R1", "f1()");
    assert_shown(&card, HIDDEN[0]);
    assert!(!render(&card, Format::Terminal).contains("Stage"));

    // Without a finished stage after it, the first stage has never been left.
    hang(&mut card, SECOND_TEST, "R2", "");
    assert_report(&card, &["Stage 1 of 2", "f1()"]);
}

#[test]
fn a_short_counterexample_of_the_same_requirement_replaces_a_long_one() {
    let mut card = staged();
    fail(&mut card, HIDDEN[0], &["R3"]).counterexample = trace(&[("get()", "0")]);

    for (steps, shown) in [(3, HIDDEN[1]), (40, HIDDEN[0])] {
        let capping = fail(&mut card, HIDDEN[1], &["R3"]);
        capping.critical = true;
        capping.counterexample = trace(&vec![("put()", "1"); steps]);
        assert_shown(&card, shown);
    }
}

#[test]
fn comments_do_not_lengthen_a_counterexample() {
    let mut card = staged();
    let commented = format!("a() /* {} */", "translated ".repeat(20));
    fail(&mut card, HIDDEN[0], &["R3"]).counterexample = trace(&[("a_longer_call()", "")]);
    fail(&mut card, HIDDEN[1], &["R3"]).counterexample = trace(&[(&commented, "")]);
    card.exercises[0].criteria.clear();

    assert_shown(&card, HIDDEN[1]);
}

#[test]
fn the_bug_that_costs_most_comes_first() {
    let mut card = staged();
    fail(&mut card, HIDDEN[0], &["R2"]).criterion = None;

    let criterion = &mut card.exercises[0].criteria[0];
    criterion.points.earned = Points::ZERO;
    let id = criterion.id.clone();
    fail(&mut card, HIDDEN[1], &["R3"]).criterion = Some(id);

    assert_shown(&card, HIDDEN[1]);
}

#[test]
fn a_slip_does_not_explain_a_cap_while_the_critical_checks_beside_it_pass() {
    let mut card = staged();
    card.exercises[0].requirements[2].builds_on = vec!["R2".to_owned()];
    fail(&mut card, HIDDEN[0], &["R2"]);
    fail(&mut card, HIDDEN[2], &["R3"]).critical = true;
    assert_shown(&card, HIDDEN[0]);

    let passed = &mut card.exercises[0].checks[HIDDEN[1]];
    passed.requirements = vec!["R2".to_owned()];
    passed.critical = true;
    assert_shown(&card, HIDDEN[2]);
}

#[test]
fn all_methods_of_a_type_that_the_student_has_named_are_listed() {
    let mut card = staged();
    for (name, line) in [("Link::vote", 1), ("Link::append", 2), ("Extra::new", 3)] {
        add_placeholder(&mut card, name, line);
    }
    reach_placeholder(&mut card, SECOND_TEST, 1);

    assert_report(&card, &["Link::vote", "Link::append"]);
    assert!(!render(&card, Format::Terminal).contains("Extra"));
}

#[test]
fn a_function_that_earns_nothing_is_not_listed() {
    let mut card = at_second_stage();
    add_placeholder(&mut card, "f1", 1);
    add_placeholder(&mut card, "free", 3);
    reach_placeholder(&mut card, HIDDEN[0], 3);

    let exercise = &mut card.exercises[0];
    exercise.stages[1].functions.push("free".to_owned());
    let voided = json!({ "reason": "no points", "check": exercise.checks.remove(HIDDEN[0]) });
    exercise.voided.push(from_value(voided).unwrap());

    let report = render(&card, Format::Terminal);
    assert!(report.contains("f2 ("), "{report}");
    assert!(!report.contains("f1 (") && !report.contains("free ("));
}

#[test]
fn a_function_that_does_not_compile_is_not_called_unwritten() {
    let mut card = at_second_stage();
    let lacking = fail(&mut card, HIDDEN[0], &["R2"]);
    lacking.verdict = Verdict::Unwritten;
    lacking.detail = "`f2` is not written yet".to_owned();

    card.exercises[0].errors = student().exercises[2].errors.clone();
    let finding = Finding {
        kind: FindingKind::CompileError,
        rule: REPLACED_FUNCTION.to_owned(),
        file: "src/lib.rs".to_owned(),
        line: 2,
        column: 0,
        message: msg!("compile-replaced-function", name = "f2"),
        reached_from: Vec::new(),
    };
    card.exercises[0].findings.push(finding);

    let explained = explain(&card, None, None, &Options::default()).unwrap();
    let others = [Format::Html, Format::Markdown].map(|format| render(&card, format));
    for report in others.into_iter().chain([explained]) {
        assert!(report.contains("did not compile against"), "{report}");
        for wrong in ["left to write", "not yet implemented", "not written yet"] {
            assert!(!report.contains(wrong), "{report}");
        }
    }
}

/// Adds a warning about an unused value at `line`, which calls of `functions` may execute.
fn warn(card: &mut Scorecard, line: u32, message: Message, functions: &[&str]) {
    card.exercises[0].findings.push(Finding {
        kind: FindingKind::Warning,
        rule: UNUSED_VALUE.to_owned(),
        file: "src/lib.rs".to_owned(),
        line,
        column: 1,
        message,
        reached_from: functions.iter().map(ToString::to_string).collect(),
    });
}

#[test]
fn each_unused_future_is_shown_beside_the_failure_with_its_own_text() {
    let mut card = staged();
    fail(&mut card, HIDDEN[0], &["R2"]);
    for (line, message) in [
        (3, msg!("unused-result", text = "unused `Result`")),
        (7, msg!("unused-future", text = "unused future")),
        (8, msg!("unused-future", text = "unused sleep")),
        (9, msg!("unused-future", text = "unused future")),
    ] {
        warn(&mut card, line, message, &["helper", "f2"]);
    }

    let row = "src/lib.rs:7, src/lib.rs:9: unused future";
    let other_row = "src/lib.rs:8: unused sleep";
    assert_report(&card, &["warning:", row, "add `.await`", other_row]);
    assert!(render(&card, Format::Html).contains(row));
}

#[test]
fn a_warning_is_shown_only_beside_a_failure_that_may_reach_its_line() {
    for (test, requirement, function, is_shown) in [
        (FIRST_TEST, "R1", "f1", true),
        (FIRST_TEST, "R1", "f2", false),
        (FIRST_TEST, "R1", "Clock::fmt", false),
        (SECOND_TEST, "R2", "f1", true),
    ] {
        let mut card = staged();
        fail(&mut card, test, &[requirement]);
        let message = msg!("unused-result", text = "unused flush");
        warn(&mut card, 3, message, &[function]);

        let exercise = &card.exercises[0];
        let mut rows = Vec::new();
        crate::view::add_warning(&mut rows, exercise, &exercise.checks[test]);
        assert_eq!(!rows.is_empty(), is_shown, "{requirement}, {function}");

        let explained = explain(&card, None, None, &Options::default()).unwrap();
        assert!(explained.contains("unused flush"), "{explained}");
    }
}
