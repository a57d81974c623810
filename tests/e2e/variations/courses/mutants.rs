//! `verify` with mutants and samples, on an exercise that has only cargo tests.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use serde_json::json;

use super::{Example, MANIFEST, RUBRIC, course};
use crate::support::{Outcome, assert_contains, command, finish};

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
        "accepted_warnings.'lazy-work/full-marks' = 'The functions are constants.'\n\
         accepted_warnings.'unknown-item/*' = 'The starter is empty.'",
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

/// Returns a course with samples. Its reference is not documented, and its
/// starter passes the test `zero`, but not the test `more`.
pub(crate) fn course_with_samples() -> Example {
    let right = "pub fn double(n: u8) -> u8 { n * 2 }";
    let wrong = "pub fn double(n: u8) -> u8 { n }";
    let tests = "#[test] fn zero() { assert_eq!(lists::double(0), 0); }\n\
        #[test] fn more() { assert_eq!([3, 4].map(lists::double), [6, 8]); }";
    let settings = "accepted_warnings.'lazy-work/pass-mark' = 'There are only two tests.'";
    let course = course(settings, &[("src/lib.rs", right), ("tests/all.rs", tests)]);
    course.write("course/templates/lists", &[("src/lib.rs", wrong)]);

    for (name, source, expected) in [
        ("perfect", right, "[verdicts]"),
        ("half-finished", wrong, "verdicts.'spec/more' = 'failed'"),
        (
            "does-not-compile",
            "use missing::Item;",
            "verdicts.default = 'not_compiled'",
        ),
    ] {
        let expected = format!("about = ''\n{expected}");
        let files = [
            ("Cargo.toml", MANIFEST),
            ("src/lib.rs", source),
            ("expected.toml", &expected),
        ];
        course.write(&format!("course/tests/submissions/lists/{name}"), &files);
    }
    course
}

#[test]
fn edits_of_the_rubrics_leave_the_course_valid() {
    let course = course_with_samples();
    let verify_with = |file: &str, text: &str, warnings: &[&str]| {
        course.write("course/rubrics", &[(file, text)]);
        course.run("rubric check").expect(0);

        let report = course.run("verify").expect(0).stdout;
        assert!(report.contains("3/3 samples as expected"), "{report}");
        for warning in warnings {
            assert_contains(&report, warning);
        }
    };

    let voided = format!("{RUBRIC}[void]\n'spec/more' = 'Unfair.'");
    verify_with("lists.toml", &voided, &["lazy work gets 100 %"]);

    let reweighted = format!(
        "critical = ['spec/more']\ncritical_cap = '5%'\n{RUBRIC}weights.'spec/zero' = 3\n\
         [[criterion]]\nid = 'design'\ntitle.en = 'Design'\npoints = 7\nmanual = true"
    );
    verify_with("lists.toml", &reweighted, &[]);

    let rules = "pass_mark = 90\nscale = 20\nlanguages = ['en', 'fr']\nextensions = false\n\
        bonus_limit = 'exercise'\nhidden_results = 'after-due'\n\
        letter = [{ letter = 'A', from = 0 }]\n\
        penalties.missing_docs = { each = 1, cap = 5 }\n\
        late = { due = 2999-02-01T00:00:00Z, max_days = 0 }\n\
        [[assignment]]\nname = 'first'\nexercises = ['lists']\ntests.lists = ['spec/zero']\n\
        release = 2999-01-01T00:00:00Z";
    let warnings = [
        "reference/penalties",
        "so the exercise has one language",
        "the template passes 1",
    ];
    verify_with("course.toml", rules, &warnings);
}
