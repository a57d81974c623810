//! The way in which a submission is compiled and linked changes no verdict.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::{fresh_submission, grade, names, repository};

/// Grades the reference of ex26 with `statement` at the start of each `receive`, and `items` added.
fn grade_with(statement: &str, items: &str) -> Value {
    grade(&edit_reference(statement, items), "-e ex26").card()
}

fn edit_reference(statement: &str, items: &str) -> TempDir {
    let submission = fresh_submission(items);
    let sources = submission.path().join("ex26/src");
    let mut is_inserted = false;
    for name in names(&sources) {
        let mut text = fs::read_to_string(sources.join(&name)).expect("the file was just copied");
        let starts = Vec::from_iter(
            text.rmatch_indices("pub fn receive(")
                .map(|(start, _)| start),
        );
        for start in starts {
            let body = start + text[start..].find('{').expect("the function has a body") + 1;
            text.insert_str(body, statement);
            is_inserted = true;
        }
        fs::write(sources.join(name), text).expect("the copy is writable");
    }
    assert!(is_inserted);
    submission
}

/// Returns the distinct verdicts of the checks whose IDs start with `kind`.
fn verdicts<'a>(card: &'a Value, kind: &str) -> Vec<&'a str> {
    let checks = card["exercises"][0]["checks"]
        .as_array()
        .into_iter()
        .flatten();
    let selected =
        checks.filter(|check| check["id"].as_str().is_some_and(|id| id.starts_with(kind)));
    let mut verdicts: Vec<_> = selected
        .filter_map(|check| check["verdict"].as_str())
        .collect();
    verdicts.sort_unstable();
    verdicts.dedup();
    verdicts
}

#[test]
fn debug_assertions_apply_to_checks_but_not_to_budgets() {
    // Only Lamport timestamps and the budget's largest vectors break the assertions. A budget would
    // earn nothing if the checks of vector clocks failed too.
    let statement = r#"debug_assert!(!format!("{received:?}").contains("time"));
        debug_assert!(format!("{received:?}").matches(':').count() != 384);"#;
    let card = grade_with(statement, "");
    assert!(verdicts(&card, "spec/").contains(&"failed"));
    assert!(
        verdicts(&card, "hidden/")
            .iter()
            .any(|verdict| *verdict != "passed")
    );
    assert_eq!(verdicts(&card, "budget/"), ["passed"]);
}

#[test]
fn an_overflow_panics_without_debug_assertions() {
    let card = grade_with("let _ = std::hint::black_box(u8::MAX) + 1;", "");
    assert!(verdicts(&card, "spec/").contains(&"failed"));
    assert!(
        verdicts(&card, "hidden/")
            .iter()
            .any(|verdict| *verdict != "passed")
    );
}

#[test]
fn a_manifest_turns_off_overflow_checks_in_budgets_too() {
    let submission = edit_reference("let _ = std::hint::black_box(u8::MAX) + 1;", "");
    let path = submission.path().join("ex26/Cargo.toml");
    let manifest = fs::read_to_string(repository().join("templates/ex26/Cargo.toml"))
        .expect("the starter has one");
    fs::write(
        path,
        manifest + "\n[profile.test]\noverflow-checks = false\n",
    )
    .expect("the copy is writable");
    let card = grade(&submission, "-e ex26").card();
    assert_eq!(verdicts(&card, ""), ["passed"]);
}

#[test]
fn unused_code_that_cannot_be_generated_is_accepted_as_by_cargo() {
    let items = "fn never<T>() { const { assert!(size_of::<T>() == 0) } } async fn _unused() { never::<u8>() }";
    let card = grade_with("", items);
    assert_eq!(verdicts(&card, ""), ["passed"]);
}

#[test]
#[ignore = "slow"]
fn the_order_of_a_hash_set_is_the_same_in_every_grading_but_differs_between_sets() {
    let statement =
        "let order = || Vec::from_iter(std::collections::HashSet::<u8>::from_iter(0..20));
        let first = order();
        assert!(first == order(), \"order {first:?}\");";
    let grade_orders = || {
        let card = grade(&edit_reference(statement, ""), "-e ex26").card();
        let checks = card["exercises"][0]["checks"]
            .as_array()
            .into_iter()
            .flatten();
        let orders = checks.filter_map(|check| {
            let order = check
                .to_string()
                .split_once("order [")?
                .1
                .split_once(']')?
                .0
                .to_owned();
            Some(format!("{} {order}", check["id"].as_str()?))
        });
        orders.collect::<Vec<_>>()
    };
    let first = grade_orders();
    let second = grade_orders();
    for kind in ["spec/", "hidden/"] {
        assert!(first.iter().any(|line| line.starts_with(kind)), "{first:?}");
    }
    assert_eq!(first, second);
}
