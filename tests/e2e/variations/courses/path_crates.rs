//! The crates that a student adds to an upload, and uses by path.

use std::os::unix::fs::symlink;

use serde_json::{Value, json};

use super::{Example, MANIFEST, course};
use crate::support::assert_contains;

const ANSWER: &str = "pub fn answer() -> u8 { 42 }";
const TEST: &str = "#[test] fn answers() { assert_eq!(lists::answer(), 42); }";

/// Returns a course, and work that takes its answer from the crate `common` at `path`.
fn example(settings: &str, path: &str) -> Example {
    let example = course(settings, &[("src/lib.rs", ANSWER), ("tests/all.rs", TEST)]);
    let dependency = format!("[dependencies]\ncommon.path = '{path}'");
    write_crate(
        &example,
        "work/lists",
        &dependency,
        "pub use common::answer;",
    );
    example
}

/// Writes a crate that is named after its `folder`. `settings` are further lines of the manifest.
fn write_crate(example: &Example, folder: &str, settings: &str, code: &str) {
    let name = folder.rsplit('/').next().unwrap_or(folder);
    let manifest = MANIFEST.replace("lists", name) + settings;
    example.write(folder, &[("Cargo.toml", &manifest), ("src/lib.rs", code)]);
}

fn grade(example: &Example) -> Value {
    example.run("grade work --format json").expect(0).json()
}

#[test]
fn shared_crate_is_under_the_policy_and_in_the_cache_key() {
    let example = example("excluded_crates = ['*']", "../common");
    let script = "fn main() { println!(\"cargo:rustc-env=N=42\") }";

    for (settings, body, mark, quoted) in [
        ("", "42", 100.0, "answers"),
        ("[mistake", "42", 0.0, "Cargo.toml is invalid"),
        (
            "",
            "option_env!(\"N\").map_or(0, |_| 42)",
            0.0,
            "common/build.rs",
        ),
        ("", "41", 0.0, "41"),
        ("", "true", 0.0, "\"common/src/lib.rs\""),
        ("", "unsafe { 21u8.unchecked_mul(2) }", 0.0, "unsafe-code"),
        (
            "",
            "env!(\"N\").parse().unwrap()",
            0.0,
            "build scripts are not run",
        ),
        ("", "include!(\"../../n.rs\")", 0.0, "file-inclusion"),
        ("[lib]\nproc-macro = true", "42", 0.0, "procedural-macro"),
        (
            "[dependencies]\nsums = '1'",
            "sums::N",
            0.0,
            "excluded_crates",
        ),
    ] {
        write_crate(
            &example,
            "work/common",
            settings,
            &ANSWER.replace("42", body),
        );

        let has_script = body.contains("env!");
        if has_script {
            example.write("work/common", &[("build.rs", script)]);
        }

        let card = grade(&example);
        if has_script {
            std::fs::remove_file(example.path().join("work/common/build.rs")).unwrap();
        }
        assert_eq!(card["mark"], mark, "{card}");
        let needs_decision = quoted == "excluded_crates" || has_script;
        assert_eq!(card["provisional"], needs_decision, "{card}");
        assert_eq!(card["ignored"], json!([]));
        assert_contains(&card.to_string(), quoted);
    }
}

#[test]
fn paths_names_and_features_follow_cargo() {
    let example = example("", "../crates/common");
    let workspace = "[workspace.dependencies]
        base = { package = 'log', path = 'crates/log', default-features = false }";
    example.write("work", &[("Cargo.toml", workspace)]);
    example.write(
        "course/templates/general-crates",
        &[("Cargo.toml", "dependencies.log = '0.4'")],
    );

    let dependencies = "[dependencies]
        base = { workspace = true, features = ['on'] }
        derive = { path = '../derive', optional = true }";
    let code = "pub use base::answer; #[cfg(feature = \"derive\")] pub use derive::*;";
    write_crate(&example, "work/crates/common", dependencies, code);
    write_crate(
        &example,
        "work/crates/derive",
        "[lib]\nproc-macro = true",
        "",
    );

    // The package has the name of a general crate, and its library the name of the exercise.
    let settings = "[lib]\nname = 'lists'\n[features]\ndefault = ['off']\non = []\noff = []";
    let code = format!("#[cfg(all(feature = \"on\", not(feature = \"off\")))] {ANSWER}");
    write_crate(&example, "work/crates/log", settings, &code);

    let card = grade(&example);
    assert_eq!(card["mark"], 100.0, "{card}");
}

#[test]
fn no_path_or_link_leaves_the_upload() {
    for path in ["../../common", "../link", "../absent"] {
        let example = example("excluded_crates = ['*']", path);
        write_crate(&example, "common", "", ANSWER);
        symlink("../common", example.path().join("work/link")).unwrap();

        let card = grade(&example);
        assert_eq!(
            [&card["mark"], &card["mark_at_most"]],
            [0.0, 100.0],
            "{card}"
        );
        assert_eq!(
            card["exercises"][0]["requested_crates"],
            json!(["common@folder"])
        );
    }
}

#[test]
fn what_a_shared_crate_lacks_is_requested() {
    let example = example("", "../common");
    let patched =
        "[dependencies]\nsums = '1'\n[patch.crates-io]\nsums.git = 'https://example.org/a'";
    for (settings, request) in [
        ("[dependencies]\nsums = '1'", "sums@1"),
        (patched, "sums@other-source"),
        ("rust-version = '1.999'", "rust-1.999.0@other-source"),
    ] {
        write_crate(&example, "work/common", settings, "pub use sums::answer;");

        let card = grade(&example);
        assert_eq!(card["exercises"][0]["requested_crates"], json!([request]));
        assert_eq!(card["provisional"], true);
    }
}

#[test]
fn crate_that_the_course_supplies_comes_from_the_course() {
    let example = example("", "../common");
    let dependency = "[dependencies]\ncommon.path = '../../crates/common'";
    write_crate(&example, "course/reference/lists", dependency, ANSWER);
    write_crate(&example, "course/templates/lists", dependency, "");
    write_crate(
        &example,
        "course/crates/common",
        "",
        &ANSWER.replace("42", "7"),
    );
    write_crate(&example, "work/common", "", ANSWER);

    example.card("work").assert_verdicts("answers=failed");
}

#[test]
fn two_crates_with_one_name_give_no_final_mark() {
    let example = example("", "../common");
    let dependencies = "[dependencies]\ncommon.path = '../common'
        newer = { package = 'common', path = '../newer/common' }";
    write_crate(&example, "work/lists", dependencies, "pub use newer::*;");
    write_crate(&example, "work/common", "", &ANSWER.replace("42", "7"));
    write_crate(&example, "work/newer/common", "", ANSWER);

    let card = grade(&example);
    assert_eq!(card["mark_at_most"], 100.0, "{card}");
    assert_contains(&card.to_string(), "crates are named `common`");
}

#[test]
fn cycle_is_a_compile_error() {
    let example = example("", "../common");
    for (name, other) in [("common", "base"), ("base", "common")] {
        let dependency = format!("[dependencies]\n{other}.path = '../{other}'");
        write_crate(
            &example,
            &format!("work/{name}"),
            &dependency,
            &format!("pub use {other}::answer;"),
        );
    }

    let card = grade(&example);
    assert_contains(&card.to_string(), "remove the cycle");
    assert_eq!(card["provisional"], false);
}

#[test]
fn unused_path_crate_only_adds_its_features() {
    let example = example("", "../common");
    let dependencies = "[dependencies]\ncommon.path = '../common'\nspare.path = '../spare'";
    write_crate(
        &example,
        "work/lists",
        dependencies,
        "pub use common::answer; // Not spare.",
    );
    let enables = "[dependencies]\ncommon = { path = '../common', features = ['on'] }";
    write_crate(&example, "work/spare", enables, "pub unsafe fn unused() {}");
    write_crate(
        &example,
        "work/common",
        "[features]\non = []",
        &format!("#[cfg(feature = \"on\")] {ANSWER}"),
    );

    assert_eq!(grade(&example)["mark"], 100.0);
}

#[test]
fn path_crate_leaves_a_lint_undecided() {
    let example = example("[[lint]]\nid = 'loops'\nforbid = ['loop']", "../common");
    write_crate(
        &example,
        "work/common",
        "",
        &ANSWER.replace("42", "loop { break 42 }"),
    );

    let report = example.run("grade work --fail-under 90").expect(70).stdout;
    assert_contains(&report, "lints cannot read your crate `common`");

    let exercise = &grade(&example)["exercises"][0];
    assert_eq!(exercise["provisional"], true);
    assert_eq!(exercise["percentage_at_most"], 100.0);
}
