//! Drafts for small starters.

use super::*;
use crate::embedded::{Blob, Embedded};

const MANIFEST: &str = "[package]\nname = 'lab'\nedition = '2024'\n";
const SETTINGS: &str = "id = 'lab'\ntitle = 'Lab'\nsummary = 'A lab'\nentry = 'src/lib.rs'\n";

/// Drafts the checks for a starter with this `code`, whose reference has the same and `tests`.
fn draft_for(code: &str, tests: &str) -> Drafted {
    draft_with_reference(code, code, tests)
}

fn draft_with_reference(starter: &str, reference: &str, tests: &str) -> Drafted {
    let mut course = Course::embedded(Embedded {
        runtimes: Blob::default(),
        course: Blob::default(),
    });
    for (path, text) in [
        ("Cargo.toml", "[workspace.dependencies]\n"),
        ("exercises/lab/exercise.toml", SETTINGS),
        ("reference/lab/Cargo.toml", MANIFEST),
        ("reference/lab/src/lib.rs", reference),
        ("reference/lab/tests/lab.rs", tests),
        ("templates/lab/Cargo.toml", MANIFEST),
        ("templates/lab/src/lib.rs", starter),
    ] {
        course.insert(path.to_owned(), text.to_owned());
    }

    let package = Package::unlisted(&course, &"lab".parse().unwrap()).unwrap();
    draft(&course, &package)
}

#[track_caller]
fn assert_lines(drafted: &Drafted, lines: &[&str]) {
    for line in lines {
        assert!(drafted.text.contains(line), "no `{line}` in {drafted:#?}");
    }
}

#[test]
fn inputs_follow_the_literals_of_the_tests() {
    let code = "pub fn shift(_text: &str, by: i8, other: u64) -> String {}";
    let tests = r#"#[test] fn f() { let text = "ab-é"; shift(text, -3, x); shift("c", 120, x); }"#;
    assert_lines(
        &draft_for(code, tests),
        &[
            r#"text = "[abc\\-]{0,10}""#,
            "by = -3..=97_i8",
            "other = 0..=9_u64",
        ],
    );
}

#[test]
fn types_get_paths_that_are_valid_outside_the_crate() {
    let code = "use std::collections::HashSet; type Pair = [u8; 2]; pub enum Error { Empty }
        pub fn find<'a>(word: &str, among: &[&str], pair: Pair) -> Result<HashSet<&'a str>, Error> {}";
    assert_lines(
        &draft_for(code, ""),
        &[
            "<'a>(word: &'a str, among: &'a [&'a str], pair: [u8; 2])",
            "-> Result<std::collections::HashSet<&'a str>, lab::Error>",
        ],
    );
}

#[test]
fn changed_argument_is_the_result() {
    let drafted = draft_for("pub fn sort<T: Ord>(values: &mut [T]) {}", "");
    assert_lines(&drafted, &["(values: &mut [i32]) -> Vec<i32>"]);
}

#[test]
fn every_public_item_is_drafted_or_named() {
    let code = "pub trait Shape {} pub fn run(f: fn()) -> u8 {} pub async fn wait() -> u8 {}
        pub fn print(n: u8) {} fn private() -> u8 {}
        mod inner { pub fn exported() -> u8 {} pub fn hidden() -> u8 {} } pub use inner::exported;
        pub struct Sum(u8);
        impl Sum { pub fn new() -> Self {} pub fn get(&self) -> u8 {} pub fn end(self) -> u8 {} }";
    let drafted = draft_for(code, "");

    let skipped: Vec<&str> = drafted.skipped.iter().map(|it| it.0.as_str()).collect();
    assert_eq!(skipped, ["Shape", "run", "wait", "print", "Sum::end"]);
    assert_eq!(
        Vec::from_iter(drafted.names),
        ["exported_is_right", "sum_new_is_right"]
    );
}

#[test]
fn function_that_the_reference_declares_otherwise_is_skipped() {
    let starter = "pub fn count() -> u32 {} pub fn extra() -> u8 {} pub fn same() -> u8 {}";
    let reference = "pub fn count() -> usize {} pub fn same() -> u8 {}";
    let drafted = draft_with_reference(starter, reference, "");

    assert!(matches!(
        drafted.skipped[..],
        [(_, Skip::OtherResult { .. }), (_, Skip::NotInReference)]
    ));
    assert_eq!(Vec::from_iter(drafted.names), ["same_is_right"]);
}
