//! `verify --mutants` on an exercise that has only cargo tests.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use serde_json::json;

use super::{Example, course};
use crate::support::{Outcome, command, finish};

/// Stands in for cargo-mutants. It prints the prepared list if it was given the reference.
const LISTER: &str = r#"#!/bin/sh
for folder; do :; done
grep -q untested "$folder/src/lib.rs" && cat "$(dirname "$0")/list.json"
"#;

const LINES: [&str; 2] = [
    "pub fn tested() -> u8 { 1 }\n",
    "pub fn untested() -> u8 { 1 }\n",
];

/// Verifies `course` with a mutant for each of the 1-based `lines`.
fn verify(course: &Example, lines: &[usize]) -> Outcome {
    let mut list = Vec::new();
    for &number in lines {
        let line = LINES[number - 1];
        list.push(json!({
            "name": format!("src/lib.rs:{number}:1: replace 1 with 0"),
            "file": "src/lib.rs",
            "diff": format!("@@ -{number} +{number} @@\n-{line}+{}", line.replace('1', "0")),
        }));
    }
    let list = json!(list).to_string();
    course.write("bin", &[("cargo-mutants", LISTER), ("list.json", &list)]);
    let tools = course.path().join("bin");
    fs::set_permissions(tools.join("cargo-mutants"), Permissions::from_mode(0o755))
        .expect("it can be made executable");

    let path = std::env::var("PATH").expect("it is set");
    let home = std::env::var("CARGO_HOME")
        .or_else(|_| std::env::var("HOME").map(|home| format!("{home}/.cargo")))
        .expect("one of them is set");
    let mut command = command();
    // Unless its own folder is in the path, cargo looks there first.
    command.env("PATH", format!("{}:{path}:{home}/bin", tools.display()));
    command.current_dir(course.path());
    command.args(["verify", "--mutants", "--course", "course"]);
    finish(command)
}

#[test]
fn generated_mutants_show_the_bugs_that_cargo_tests_miss() {
    let test = "#[test] fn one() { assert_eq!(lists::tested(), 1); }";
    let course = course(
        "accepted_warnings.'lazy-work/full-marks' = 'The functions are constants.'",
        &[("src/lib.rs", &LINES.concat()), ("tests/all.rs", test)],
    );

    let report = verify(&course, &[1, 2]).expect(1).stdout;
    assert!(report.contains("1 of 2 caught"), "{report}");
    let missed = "no check notices: reference/lists/src/lib.rs:2:1";
    assert!(report.contains(missed), "{report}");

    verify(&course, &[1]).expect(0);

    let report = verify(&course, &[]).expect(1).stdout;
    assert!(report.contains("generated mutants: NONE"), "{report}");
}
