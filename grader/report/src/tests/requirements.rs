//! Tests that reports point at the right requirement, lead with the most specific failure, and keep
//! the difference between long values.

use super::{Format, Options, render, student};
use crate::explain;
use moulinette_model::points::Points;
use moulinette_model::reason::Reason;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CapScore, CheckScore, InvariantScore, Scorecard};

/// The positions of checks in the sample: two of R2 and two of R3.
const MERGE: usize = 2;
const LEARNS: usize = 3;
const NODES: usize = 4;
const THREADS: usize = 6;

/// Returns a scorecard of one solved exercise. The hint of R1 is `hint-R1`, and so on.
pub(super) fn solved() -> Scorecard {
    let mut card = student();
    card.exercises = vec![card.exercises.remove(1)];
    for requirement in &mut card.exercises[0].requirements {
        requirement.hint = format!("hint-{}", requirement.id);
    }
    card
}

/// Lets the check at `index` test `requirements`, and fail with a message of its own.
pub(super) fn fail<'c>(
    card: &'c mut Scorecard,
    index: usize,
    requirements: &[&str],
) -> &'c mut CheckScore {
    let check = &mut card.exercises[0].checks[index];
    check.requirements = requirements.iter().map(|id| (*id).to_owned()).collect();
    check.verdict = Verdict::Failed;
    check.detail = format!("wrong answer {index}");
    check
}

/// Makes the check at `index` critical, as the only one of the invariant I1.
pub(super) fn cap_by(card: &mut Scorecard, index: usize) {
    let exercise = &mut card.exercises[0];
    exercise.checks[index].critical = true;
    let checks = vec![exercise.checks[index].id.clone()];
    exercise.invariants = vec![InvariantScore {
        id: "I1".to_owned(),
        text: "Nothing is lost.".to_owned(),
        text_translations: Default::default(),
        checks: checks.clone(),
    }];
    exercise.cap = Some(CapScore {
        limit: Points::rounded(60.0),
        uncapped: Points::rounded(91.0),
        scaled: Points::rounded(54.6),
        checks,
    });
}

fn explained(card: &Scorecard) -> String {
    explain(card, None, None, &Options::default()).unwrap()
}

/// Returns the reports that have hints.
fn detailed(card: &Scorecard) -> [String; 3] {
    [
        explained(card),
        render(card, Format::Markdown),
        render(card, Format::Html),
    ]
}

#[track_caller]
fn assert_hints(card: &Scorecard, expected: &[&str]) {
    for text in detailed(card) {
        let mut shown = vec!["R1", "R2", "R3", "R4"];
        shown.retain(|id| text.contains(&format!("hint-{id}")));
        assert_eq!(shown, expected, "{text}");
    }
}

/// Asserts that the summary and `explain` both start with the check at `index`.
#[track_caller]
fn assert_leads(card: &Scorecard, index: usize) {
    let id = &card.exercises[0].checks[index].id;
    let summary = render(card, Format::Terminal);
    assert!(summary.contains(&format!("ex01: {id} ")), "{summary}");

    let details = explained(card);
    let (_, first) = details.split_once("✗ ").unwrap();
    assert!(first.starts_with(&format!("{id} ")), "{details}");
}

#[test]
fn a_check_of_many_requirements_is_filed_under_its_invariant() {
    let mut card = solved();
    fail(&mut card, THREADS, &["R1", "R2", "R3"]);
    cap_by(&mut card, THREADS);

    assert_hints(&card, &[]);
    let others = [Format::Junit, Format::Github].map(|format| render(&card, format));
    for text in detailed(&card).into_iter().chain(others) {
        assert_eq!(
            text.matches("Invariant I1: Nothing is lost.").count(),
            1,
            "{text}"
        );
        assert!(text.contains("tested together: R1, R2, R3"), "{text}");
    }
    assert!(!render(&card, Format::Markdown).contains("ajoute 1"));
}

#[test]
fn a_check_of_two_requirements_gets_both_hints() {
    let mut card = solved();
    fail(&mut card, THREADS, &["R1", "R3"]);
    assert_hints(&card, &["R1", "R3"]);
}

#[test]
fn a_rule_that_names_a_requirement_decides() {
    let mut card = solved();
    fail(&mut card, THREADS, &["R1", "R2", "R3"]).reason = Some(Box::new(Reason {
        rule: Some("R3: each node once".to_owned()),
        ..Reason::new("1".into(), "2".into())
    }));

    assert_hints(&card, &["R3"]);
    assert!(render(&card, Format::Github).contains("title=ex01 R3::"));
}

#[test]
fn a_failure_that_caps_leads_a_more_specific_failure() {
    let mut card = solved();
    fail(&mut card, LEARNS, &["R1", "R2", "R3"]);
    cap_by(&mut card, LEARNS);
    fail(&mut card, NODES, &["R3"]);

    assert_leads(&card, LEARNS);
    assert_hints(&card, &["R3"]);
    assert!(explained(&card).contains("other failures point to R3"));
}

#[test]
fn the_shortest_failure_that_caps_leads() {
    let short = student().exercises[0].checks[MERGE].counterexample.clone();
    let mut long = short.clone().unwrap();
    long.steps.extend(long.steps.clone());

    let mut card = solved();
    fail(&mut card, MERGE, &["R2"]).counterexample = short;
    fail(&mut card, THREADS, &["R3"]).counterexample = Some(long);
    cap_by(&mut card, THREADS);
    assert_leads(&card, THREADS);

    card.exercises[0].checks[MERGE].critical = true;
    assert_leads(&card, MERGE);
}

#[test]
fn explain_shows_one_failure_for_each_requirement() {
    let mut card = solved();
    fail(&mut card, MERGE, &["R2"]);
    fail(&mut card, LEARNS, &["R2"]);
    fail(&mut card, NODES, &["R3"]);
    fail(&mut card, THREADS, &["R2", "R3"]);

    let text = explained(&card);

    assert_eq!(text.matches('✗').count(), 2, "{text}");
    assert!(text.contains("2 other failures"), "{text}");
}

#[test]
fn a_wrong_answer_leads_a_hang_unless_only_the_hang_caps() {
    let mut card = solved();
    fail(&mut card, NODES, &["R3"]);
    fail(&mut card, MERGE, &["R2"]).verdict = Verdict::TimedOut;
    assert_leads(&card, NODES);

    cap_by(&mut card, MERGE);
    assert_leads(&card, MERGE);
    assert!(!explained(&card).contains("Invariant"));
}

#[test]
fn a_shared_cause_is_filed_under_its_most_specific_check() {
    let mut card = solved();
    fail(&mut card, MERGE, &["R1", "R2", "R3"]).reason = Some(Reason::from_panic("empty").into());
    fail(&mut card, NODES, &["R3"]).reason = Some(Reason::from_panic("empty").into());

    assert_leads(&card, NODES);
    assert_hints(&card, &["R3"]);
}

#[test]
fn a_list_of_items_is_blamed_only_for_code_that_does_not_compile() {
    let mut card = solved();
    let api = &mut card.exercises[0].requirements[3];
    api.only_lists_api = true;

    fail(&mut card, NODES, &["R3", "R4"]);
    assert_hints(&card, &["R3"]);

    fail(&mut card, NODES, &["R3", "R4"]).verdict = Verdict::NotCompiled;
    assert_hints(&card, &["R3", "R4"]);
}

#[test]
fn the_summary_keeps_the_difference_between_long_values() {
    let value = |middle: &str| format!("[{0}{middle}, {0}]", "0, ".repeat(110));
    let (left, right) = (value("41"), value("42"));

    for (reason, printed) in [
        (
            Reason::new(format!("only {left}").into(), right.as_str().into()),
            String::new(),
        ),
        (
            Reason::from_assertion(&format!(
                "assertion failed\n  left: {left}\n right: {right}"
            )),
            String::new(),
        ),
        (
            Reason::from_assertion("snapshot differs"),
            format!("-{left}\n+{right}"),
        ),
    ] {
        let mut card = solved();
        let check = fail(&mut card, NODES, &["R3"]);
        check.reason = Some(Box::new(reason));
        check.printed = printed;

        for width in [40, 80, 120] {
            let options = Options {
                width,
                ..Options::default()
            };
            let text = crate::render(&card, Format::Terminal, &options);
            assert!(text.contains("41,") && text.contains("42,"), "{text}");
            assert!(text.lines().all(|line| line.chars().count() <= width));
        }
    }
}

#[test]
fn a_check_that_could_not_run_names_its_function() {
    let mut card = solved();
    let check = fail(&mut card, MERGE, &["R2"]);
    check.verdict = Verdict::Unwritten;
    check.detail = "`merge` is not written yet".to_owned();

    let text = explained(&card);

    assert!(text.contains("`merge` is not written yet"), "{text}");
    assert!(text.contains("hint-R2"), "{text}");
}
