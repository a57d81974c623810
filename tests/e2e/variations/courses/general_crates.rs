//! The crates that a course offers to all its exercises.

use std::path::Path;

use super::handouts::student;
use super::{Example, MANIFEST, course};
use crate::support::{Outcome, assert_contains, command, grade};

const GENERAL: &str = "[dependencies]
base64 = '0.23'
old = { package = 'base64', version = '0.22' }
hex = { version = '0.4', features = ['serde'] }";

const ANSWER: &str = "pub fn answer() -> u8 { 42 }\n";
const TEST: &str = "#[test] fn answers() { assert_eq!(lists::answer(), 42); }";
const USES_BASE64: &str = "pub use base64::Engine;";

/// Returns a course of which the cache has no general crates yet.
fn example(settings: &str) -> Example {
    let example = course(settings, &[("src/lib.rs", ANSWER), ("tests/all.rs", TEST)]);
    let unique = format!("{ANSWER}// {}", example.path().display());
    let files = [
        ("templates/general-crates/Cargo.toml", GENERAL),
        ("reference/lists/src/lib.rs", &unique),
    ];
    example.write("course", &files);
    example
}

/// Grades a right answer with further `code`, on a host whose cargo is the program `cargo`.
fn submit(example: &Example, dependencies: &str, code: &str, cargo: &str) -> Outcome {
    let manifest = format!("{MANIFEST}[dependencies]\n{dependencies}");
    let library = format!("{ANSWER}{code}");
    example.write(
        "student/lists",
        &[("Cargo.toml", &manifest), ("src/lib.rs", &library)],
    );

    let mut program = command();
    program.current_dir(example.path()).env("CARGO", cargo);
    let grading = grade(Path::new("student"), "--course course --format json");
    grading.with_program(program).run()
}

#[track_caller]
fn assert_full_marks(outcome: Outcome) {
    let card = outcome.expect(0).json();
    assert_eq!(card["mark"], 100.0, "{card:#}");
}

#[test]
fn only_used_crates_are_built_and_a_failure_gives_no_mark() {
    let example = example("");
    let without_cargo = |code| submit(&example, "base64 = '0.22'", code, "/nonexistent");

    assert_full_marks(without_cargo("pub fn base64() {}"));
    assert_contains(
        &without_cargo(USES_BASE64).expect(70).stderr,
        "kit build lists --all-crates",
    );

    example.run("kit build lists --all-crates").expect(0);
    assert_full_marks(without_cargo(USES_BASE64));

    example.run("handout handout").expect(0);
    assert_full_marks(student(&example, "grade student --format json"));
    assert_contains(
        &student(&example, "show lists").expect(0).stdout,
        "Allowed crates: `base64` 0.22 / 0.23, `hex` 0.4.",
    );
}

#[test]
fn the_manifest_chooses_among_the_versions() {
    let dependencies = "base64 = '0.22.99'\nnew = { package = 'base64', version = '0.23' }";
    let needs_two_versions = "pub trait Own {}
        impl Own for base64::DecodeError {}
        impl Own for new::DecodeError {}";

    assert_full_marks(submit(
        &example(""),
        dependencies,
        needs_two_versions,
        "cargo",
    ));
}

#[test]
fn a_crate_that_only_a_macro_names_links_with_the_exercises_serde() {
    let example = example("crates = ['serde']");
    let code = r#"#[derive(serde::Serialize)] pub struct Id(#[serde(with = "hex")] Vec<u8>);"#;

    assert_full_marks(submit(&example, "serde = '1'\nhex = '0.4'", code, "cargo"));
}

#[test]
fn only_an_incompatible_version_is_blamed() {
    let example = example("");
    let report = |dependency| submit(&example, dependency, "use base64::Nope;", "cargo").stdout;

    let compatible = report("base64 = '0.23.99'");
    assert_contains(&compatible, "E0432");
    assert!(!compatible.contains("is requested"), "{compatible}");

    assert_contains(
        &report("base64 = '0.13'"),
        r#""incompatible_crate": "base64""#,
    );
    assert_full_marks(submit(&example, "base64 = '0.13'", USES_BASE64, "cargo"));
}

#[test]
fn the_plain_kit_has_the_features_of_the_general_crates() {
    let example = example("crates = ['serde']");
    let general = format!("{GENERAL}\nserde = {{ version = '1', features = ['rc'] }}");
    example.write(
        "course/templates/general-crates",
        &[("Cargo.toml", &general)],
    );
    example.run("kit build").expect(0);

    // The plain kit has the feature already, so this needs no further build.
    let code = "#[derive(serde::Serialize)] pub struct Shared(std::rc::Rc<u8>);";
    let dependency = "serde = { version = '1', features = ['derive', 'rc'] }";
    assert_full_marks(submit(&example, dependency, code, "/nonexistent"));
}

#[test]
fn an_excluded_crate_is_not_available() {
    let example = example("excluded_crates = ['base64']");
    let outcome = submit(&example, "base64 = '0.22'", USES_BASE64, "cargo");

    assert_contains(&outcome.stdout, "the rule `excluded_crates`");
    assert_eq!(outcome.json()["provisional"], false);
}
