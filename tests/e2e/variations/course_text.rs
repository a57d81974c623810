//! A solution that declares its API as the course text does is graded on all that it offers.

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::support::{copy, grade, repository, scratch};

/// Grades a reference after making the replacements `(file, from, to)`, and returns its result.
fn grade_edited_reference(exercise: &str, edits: &[(&str, &str, &str)], extensions: bool) -> Value {
    let submission = scratch();
    let rubrics = scratch();
    copy(
        &repository().join("reference").join(exercise).join("src"),
        &submission.path().join("src"),
    );
    let manifest = repository()
        .join("templates")
        .join(exercise)
        .join("Cargo.toml");
    fs::copy(manifest, submission.path().join("Cargo.toml")).expect("the template has a manifest");
    for (file, from, to) in edits {
        replace(&submission.path().join("src").join(file), from, to);
    }
    copy(&repository().join("rubrics"), rubrics.path());
    if !extensions {
        replace(
            &rubrics.path().join("course.toml"),
            "# extensions = false",
            "extensions = false",
        );
    }
    let mut card = grade(&submission, "--audience instructor")
        .option("--exercise", exercise)
        .option("--rubrics", rubrics.path())
        .card();
    card["exercises"][0].take()
}

fn replace(path: &Path, from: &str, to: &str) {
    let text = fs::read_to_string(path).expect("the file exists");
    assert!(text.contains(from), "{} lacks `{from}`", path.display());
    fs::write(path, text.replace(from, to)).expect("the file is writable");
}

/// Counts the checks with one of `verdicts`.
fn count(result: &Value, verdicts: &[&str]) -> usize {
    let checks = result["checks"]
        .as_array()
        .expect("the result lists checks")
        .iter();
    checks
        .filter(|check| verdicts.iter().any(|verdict| check["verdict"] == *verdict))
        .count()
}

#[test]
#[ignore = "builds the kit of ex14"]
fn private_fields_of_ex14_cost_no_check() {
    let edits = [
        ("id.rs", "(pub [u8; 32])", "(pub(crate) [u8; 32])"),
        ("node.rs", "pub storage:", "storage:"),
    ];
    let result = grade_edited_reference("ex14", &edits, true);
    // The budget may be inconclusive on a busy host.
    assert_eq!(
        count(&result, &["passed", "inconclusive"]),
        53,
        "{result:#}"
    );
}

#[test]
fn a_private_field_stands_in_for_its_accessor() {
    let result = grade_edited_reference(
        "ex26",
        &[("lamport.rs", "pub fn time(", "pub fn now(")],
        true,
    );
    assert_eq!(
        count(&result, &["passed", "inconclusive"]),
        22,
        "{result:#}"
    );
}

#[test]
#[ignore = "builds the kit of ex12"]
fn ex12_needs_only_the_printed_api_when_extensions_are_off() {
    let edits = [
        (
            "lib.rs",
            "multi::MultiPaxos;",
            "multi::MultiPaxos as Other;",
        ),
        ("proposer.rs", "pub fn accept(", "pub(crate) fn accept("),
    ];
    assert_eq!(
        count(
            &grade_edited_reference("ex12", &edits, true),
            &["not_compiled"]
        ),
        30
    );
    let result = grade_edited_reference("ex12", &edits, false);
    assert_eq!(count(&result, &["not_compiled"]), 0, "{result:#}");
    assert_eq!(count(&result, &["passed"]), 37, "{result:#}");
    assert_eq!(result["percentage"], 100.0, "{result:#}");
}
