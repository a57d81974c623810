//! Tests of selecting tests by place, and of cutting out the others.

use super::*;
use crate::suite::Target;
use moulinette_model::ids::CheckKind;

/// Returns a suite of integration tests. Each program is its root file and its tests.
fn suite(programs: &[(&str, &[&str])], files: &[(&str, &str)]) -> Suite {
    let mut suite = Suite::default();
    for (index, (root, tests)) in programs.iter().enumerate() {
        let name = format!("program{index}");
        suite.targets.push(Target {
            kind: TargetKind::Test,
            name: name.clone(),
            path: (*root).to_owned(),
            edition: "2024".to_owned(),
            has_tests: true,
            has_doctests: false,
        });
        for test in *tests {
            suite.tests.push(Test {
                id: CheckId::new(CheckKind::Spec, format!("{name}::{test}")),
                program: Some(index),
                name: (*test).to_owned(),
                line: 0,
                is_secret: false,
            });
        }
        suite.listing.programs.push(Listed {
            target: name,
            tests: tests.iter().map(|test| (*test).to_owned()).collect(),
            ..Listed::default()
        });
    }

    for (path, text) in files {
        suite.files.insert((*path).to_owned(), (*text).into());
    }
    suite
}

/// Cuts out the tests that are not in `place`.
fn keep(suite: &mut Suite, place: &str) {
    let kept = &suite.places()[place];
    let mut dropped = Vec::from_iter(suite.tests.iter().map(|test| test.id.clone()));
    dropped.retain(|id| !kept.contains(id));
    suite.cut_tests(&dropped);
}

fn text<'s>(suite: &'s Suite, path: &str) -> &'s str {
    str::from_utf8(&suite.files[path]).expect("it is text")
}

#[test]
fn other_programs_go_with_the_modules_that_only_they_have() {
    let mut suite = suite(
        &[("tests/a.rs", &["first"]), ("tests/b.rs", &["second"])],
        &[
            ("tests/a.rs", "mod common; #[test] fn first() {}"),
            ("tests/b.rs", "mod common; #[path = \"b/x.rs\"] mod y;"),
            ("tests/b/x.rs", ""),
            ("tests/common/mod.rs", ""),
        ],
    );
    keep(&mut suite, "tests/a.rs");

    let files = Vec::from_iter(suite.files.keys());
    assert_eq!(files, ["tests/a.rs", "tests/common/mod.rs"]);
    assert_eq!(Vec::from_iter(&suite.cut), ["tests/b.rs", "tests/b/x.rs"]);
    assert_eq!(suite.targets.len(), 1);
    assert_eq!(suite.listing.programs[1], Listed::default());
}

#[test]
fn modules_are_cut_out_of_a_program_and_lines_are_kept() {
    let mut suite = suite(
        &[("tests/all/main.rs", &["w1::a", "w10::b", "w2::c::case_1"])],
        &[
            (
                "tests/all/main.rs",
                "/// É\nmod w10;\nmod w2 {\n#[rstest] fn c() {}\n}\nmod w1;",
            ),
            ("tests/all/w1.rs", "#[test] fn a() {}"),
            ("tests/all/w10.rs", "#[test] pub fn b() {}"),
        ],
    );
    assert_eq!(suite.places()["w1"], suite.places()["tests/all/w1.rs"]);
    keep(&mut suite, "w1");

    assert_eq!(text(&suite, "tests/all/main.rs"), "\n\n\n\n\nmod w1;");
    assert!(!suite.files.contains_key("tests/all/w10.rs"));
    assert_eq!(suite.listing.programs[0].tests, ["w1::a"]);
}

#[test]
fn public_helpers_outlast_the_tests_of_their_module() {
    let code = "mod w1 { pub fn sample() {} #[test] fn a() {} } mod w2 { #[test] fn b() {} }";
    let mut suite = suite(
        &[("tests/all.rs", &["w1::a", "w2::b"])],
        &[("tests/all.rs", code)],
    );
    keep(&mut suite, "w2");

    let expected = code.replace("#[test] fn a() {}", "");
    assert_eq!(text(&suite, "tests/all.rs"), expected);
}

#[test]
fn a_file_of_two_remaining_programs_is_not_edited() {
    let mut suite = suite(
        &[
            ("tests/a.rs", &["common::t", "own"]),
            ("tests/b.rs", &["common::t"]),
        ],
        &[
            ("tests/a.rs", "mod common; #[test] fn own() {}"),
            ("tests/b.rs", "mod common;"),
            ("tests/common/mod.rs", "pub fn f() {} #[test] fn t() {}"),
        ],
    );
    let dropped = suite.tests[0].id.clone();
    suite.cut_tests(&[dropped]);

    assert!(text(&suite, "tests/common/mod.rs").contains("fn t()"));
}
