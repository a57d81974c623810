//! The effect of the policy and the manifest on a scorecard. `grader/tests/policy` has more cases.

use std::fs;

use serde_json::Value;

use crate::support::{Sample, copy, grade, scratch};

/// Grades the perfect sample of ex00 with more `code`, and with `dependency` on line 5 of
/// Cargo.toml.
fn grade_with(dependency: &str, code: &str) -> Value {
    let directory = scratch();
    let exercise = directory.path().join("ex00");
    copy(&Sample::named("ex00", "perfect").directory(), &exercise);
    let entry = exercise.join("src/lib.rs");
    let text = fs::read_to_string(&entry).expect("the sample has an entry file");
    fs::write(&entry, format!("{text}\n{code}\n")).expect("written");
    let manifest =
        format!("[package]\nname = 'clocks'\nedition = '2024'\n[dependencies]\n{dependency}");
    fs::write(exercise.join("Cargo.toml"), manifest).expect("written");
    grade(&directory, "--exercise ex00").card()["exercises"][0].clone()
}

#[test]
fn only_violations_cost_points() {
    let renamed = "json = { package = 'serde_json', version = '0.9' }\nunused = '1'";
    for (dependency, code, state, rule, penalties) in [
        (
            renamed,
            "fn _f() -> json::Value { std::process::id().into() }",
            "graded",
            None,
            0,
        ),
        (
            "",
            "fn _f() { std::process::exit(0) }\nfn _g() { std::process::abort() }",
            "graded",
            Some("processes"),
            1,
        ),
        (
            "",
            "#[deny(warnings)] fn spare() {}",
            "graded",
            Some("dead_code"),
            0,
        ),
        ("", "unsafe fn _f() {}", "refused", Some("unsafe-code"), 0),
    ] {
        let score = grade_with(dependency, code);
        let list = |key: &str| score[key].as_array().into_iter().flatten();
        let rules: Vec<_> = list("findings")
            .filter_map(|finding| finding["rule"].as_str())
            .collect();
        assert_eq!(score["state"], state, "{code}");
        assert_eq!(
            (rules, list("penalties").count()),
            (Vec::from_iter(rule), penalties),
            "{code}"
        );
    }
}

#[test]
fn a_failed_build_names_the_manifest_line_and_the_remedy() {
    for (dependency, remedy) in [
        ("serde_json = '0.9'", "write the version \"=1."),
        (
            "serde_json = { version = '1', features = ['std', 'raw_value'] }",
            "[\"raw_value\"]; remove",
        ),
        ("serde_json = { path = '../json' }", "replace this source"),
    ] {
        let error = &grade_with(dependency, "pub use serde_json::value::RawValue;")["errors"][0];
        assert_eq!(
            (&error["file"], &error["line"]),
            (&"Cargo.toml".into(), &5.into())
        );
        assert!(
            error["message"]
                .as_str()
                .is_some_and(|text| text.contains(remedy)),
            "{error}"
        );
    }
}
