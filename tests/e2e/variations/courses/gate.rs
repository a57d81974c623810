//! The course's gate is red exactly for the edits that would give students wrong marks.

use std::process::Command;

use super::adoption::write_crate;
use crate::support::{Site, assert_contains};

const TESTS: &str = "#[test] fn sum_adds() {
    assert_eq!((stats::sum(&[1, 2, 4]), stats::sum(&[])), (7, 0));
}
#[test] fn largest_is_found() {
    assert_eq!((stats::largest(&[1, 5, 2]), stats::largest(&[])), (Some(5), None));
}
#[test] fn largest_of_ties() { assert_eq!(stats::largest(&[3, 3]), Some(3)); }";

const SUM: &str = "values.iter().sum()";
const LARGEST: &str = "values.iter().copied().max()";
const TODO: &str = "todo!(\"{values:?}\")";

const ADOPT: &str = "new course course --starters start --solutions done";
const GATE: &str = "verify --changed --course course";
const STARTER: &str = "course/templates/stats/src/lib.rs";
const SETTINGS: &str = "course/exercises/stats/exercise.toml";
const RUBRIC: &str = "course/rubrics/stats.toml";
const RULES: &str = "course/rubrics/course.toml";
const COURSE_TESTS: &str = "course/reference/stats/tests/all.rs";

fn library(sum: &str, largest: &str) -> String {
    format!(
        "pub fn sum(values: &[u32]) -> u32 {{\n{sum}\n}}\n\
         pub fn largest(values: &[u32]) -> Option<u32> {{\n{largest}\n}}\n"
    )
}

/// Returns the crates of an exercise whose starter has these two bodies.
fn crates(sum: &str, largest: &str) -> Site {
    let site = Site::new();
    let root = site.path("");
    write_crate(&root, "start/stats", "stats", &library(sum, largest));
    write_crate(&root, "done/stats", "stats", &library(SUM, LARGEST));
    site.write("done/stats/tests/all.rs", TESTS);
    site
}

/// Returns an adopted course with a green gate.
fn adopted(sum: &str, largest: &str) -> Site {
    let site = crates(sum, largest);
    site.run(ADOPT).expect(0);
    site.run(GATE).expect(0);
    site
}

#[track_caller]
fn edit(site: &Site, path: &str, old: &str, new: &str) {
    let text = site.read(path);
    assert_contains(&text, old);
    site.write(path, text.replacen(old, new, 1));
}

fn append(site: &Site, path: &str, text: &str) {
    site.write(path, site.read(path) + text);
}

/// Returns the mark of work whose `sum` does not compile.
fn mark_broken_work(site: &Site) -> f64 {
    write_crate(
        &site.path(""),
        "work/stats",
        "stats",
        &library("true", LARGEST),
    );
    let card = site.run("grade work --course course -f json").expect(0);
    card.json()["mark"].as_f64().expect("there is a mark")
}

fn promises_partial_marks(site: &Site) -> bool {
    let statement = site.run("show stats --course course").expect(0).stdout;
    statement.contains("Compile errors")
}

#[test]
fn a_typing_error_in_the_starter_fails_the_gate_and_moves_no_mark() {
    let site = adopted(TODO, TODO);
    edit(&site, STARTER, "-> u32", "-> u3");

    let report = site.run(GATE).expect(1).stdout;
    assert_contains(&report, "templates/stats/src/lib.rs:1: cannot find type");
    assert_eq!(mark_broken_work(&site), 56.67);

    // A rule for the whole course does not say that this starter is meant to be broken.
    edit(&site, RULES, "compile_error = 10", "compile_error = 100");
    site.run(GATE).expect(1);

    // Neither does adopting the broken starter.
    site.write("start/stats/src/lib.rs", site.read(STARTER));
    site.run(ADOPT).expect(0);
    site.run(GATE).expect(1);
}

#[test]
fn empty_bodies_in_the_starter_keep_the_promised_partial_mark() {
    let site = adopted("// Your code here.", "// Your code here.");

    assert!(promises_partial_marks(&site));
    assert_eq!(mark_broken_work(&site), 56.67);
}

#[test]
fn a_starter_that_would_earn_points_needs_work_to_compile() {
    let site = adopted("values.iter().sum();", LARGEST);
    assert!(!promises_partial_marks(&site));
    assert_eq!(mark_broken_work(&site), 0.0);

    edit(&site, RUBRIC, "compile_error = 100", "");
    let advice = "add `compile_error = 100` below `[penalties]` in rubrics/stats.toml";
    assert_contains(&site.run(GATE).expect(1).stdout, advice);

    let refused = site.run("grade work --course course -f json");
    assert_ne!(refused.code, 0);
    assert_eq!(refused.stdout, "");
    assert_contains(&refused.stderr, advice);
}

#[test]
fn lazy_work_at_the_pass_mark_fails_the_gate_until_it_is_accepted() {
    let site = adopted(TODO, TODO);
    let emptied = "assert_eq!((stats::sum(&[1, 2, 4]), stats::sum(&[])), (7, 0));";
    for (path, old, new) in [
        (COURSE_TESTS, "fn sum_adds", "#[ignore] fn sum_adds"),
        (COURSE_TESTS, emptied, "/* emptied */"),
        (STARTER, TODO, SUM),
    ] {
        let before = site.read(path);
        edit(&site, path, old, new);
        for _push in 0..2 {
            assert_contains(
                &site.run(GATE).expect(1).stdout,
                "error \"lazy-work/pass-mark\"",
            );
        }
        site.write(path, before);
    }

    edit(&site, COURSE_TESTS, "fn sum_adds", "#[ignore] fn sum_adds");
    let acceptance = "'lazy-work/pass-mark' = 'Marked by hand.'";
    append(
        &site,
        SETTINGS,
        &format!("[accepted_warnings]\n{acceptance}"),
    );
    site.run(GATE).expect(0);

    // The record keeps the warnings, whether accepted or not.
    let skipped = site.run(GATE).expect(0).stdout;
    assert_contains(&skipped, "stats skipped");
    assert_contains(&skipped, "warning \"lazy/sum\"");
    edit(&site, SETTINGS, acceptance, "");
    assert_contains(&site.run(GATE).expect(1).stdout, "its code is unchanged");
}

#[test]
fn new_points_fail_the_gate_without_a_new_verification() {
    let site = adopted(TODO, TODO);
    append(&site, RUBRIC, "weights = { 'spec/largest_of_ties' = 8 }\n");

    let report = site.run(GATE).expect(1).stdout;
    assert_contains(&report, "its code is unchanged");
    assert_contains(&report, "lazy work gets 80 %");
}

#[test]
fn the_weak_spots_of_an_adoption_do_not_hide_later_ones() {
    let site = crates(TODO, TODO);
    edit(
        &site,
        "done/stats/tests/all.rs",
        "fn largest_is",
        "#[ignore] fn largest_is",
    );
    let summary = site.run(ADOPT).expect(0).stdout;
    assert_contains(
        &summary,
        "weak spots, accepted in exercise.toml: `lazy-work/bodies`",
    );
    site.run(GATE).expect(0);

    edit(&site, STARTER, TODO, SUM);
    assert_contains(
        &site.run(GATE).expect(1).stdout,
        "\"starter/spec/sum_adds\"",
    );
}

#[test]
fn weaker_tests_fail_the_gate_below_the_pass_mark_too() {
    let site = adopted(TODO, TODO);
    edit(&site, RULES, "pass_mark = 50", "pass_mark = 90");

    let both_sums = "(stats::sum(&[1, 2, 4]), stats::sum(&[])), (7, 0)";
    for (path, old, new, name) in [
        (
            COURSE_TESTS,
            "fn sum_adds",
            "#[ignore] fn sum_adds",
            "lazy/sum",
        ),
        (COURSE_TESTS, both_sums, "stats::sum(&[]), 0", "lazy/sum"),
        (STARTER, TODO, SUM, "starter/spec/sum_adds"),
        (
            COURSE_TESTS,
            "#[test]",
            "#[test] fn later() {} #[test]",
            "starter/spec/later",
        ),
    ] {
        let before = site.read(path);
        edit(&site, path, old, new);
        assert_contains(&site.run(GATE).expect(1).stdout, &format!("error {name:?}"));
        site.write(path, before);
    }

    // An acceptance stays in use after the record has changed.
    edit(&site, STARTER, TODO, SUM);
    append(
        &site,
        SETTINGS,
        "[accepted_warnings]\n'starter/spec/sum_adds' = 'It is given.'",
    );
    for _run in 0..2 {
        let report = site.run("verify --course course").expect(0).stdout;
        assert!(!report.contains("do not occur"), "{report}");
    }
}

#[test]
fn a_new_test_may_pass_with_the_default_answer_of_the_starter() {
    let site = adopted("0", TODO);
    edit(&site, RULES, "pass_mark = 50", "pass_mark = 90");
    append(
        &site,
        COURSE_TESTS,
        "#[test] fn zero() { assert_eq!(stats::sum(&[0]), 0); }",
    );

    site.run(GATE).expect(0);
}

#[test]
fn rubric_check_shows_the_changes_since_the_last_commit() {
    let site = adopted(TODO, TODO);
    let expected = "about = 'no sum'\n[verdicts]\ndefault = 'passed'\n'spec/sum_adds' = 'failed'";
    let sample = "course/tests/submissions/stats/no-sum";
    write_crate(&site.path(""), sample, "stats", &library("0", LARGEST));
    site.write(&format!("{sample}/expected.toml"), expected);

    // The course is a folder of the checkout, and not its root.
    let commit_course = || {
        let commit = "-c user.name=Example -c user.email=ada@example.org commit -qm Edit";
        for arguments in ["init -q", "add course", commit] {
            let mut git = Command::new("git");
            git.args(arguments.split(' ')).current_dir(site.path(""));
            git.env("GIT_CONFIG_GLOBAL", "/dev/null");
            assert!(git.status().unwrap().success());
        }
    };
    commit_course();
    let check = || site.run("rubric check --course course").expect(0).stdout;
    append(&site, RUBRIC, "# A comment.\n");
    assert!(!check().contains("last commit"));

    append(&site, RUBRIC, "weights = { 'spec/sum_adds' = 2 }\n");
    edit(&site, RULES, "pass_mark = 50", "pass_mark = 55");
    let changes = check();
    for line in [
        "pass_mark: 50 -> 55",
        "spec/sum_adds: 33.33 -> 50.00",
        "spec/largest_of_ties: 33.33 -> 25.00",
        "no-sum: 66.67 -> 50.00",
    ] {
        assert_contains(&changes, line);
    }

    // A last commit that cannot be read is no error of the present course, but its cause is shown.
    edit(&site, RULES, "pass_mark = 55", "scael = 20\npass_mark = 55");
    commit_course();
    edit(&site, RULES, "scael = 20\n", "");
    assert_contains(&check(), "cannot be shown:\n  unknown key `scael`");
}

#[test]
fn a_new_course_has_the_schemas_that_its_rubrics_name() {
    let site = adopted(TODO, TODO);
    for path in [RUBRIC, RULES] {
        let text = site.read(path);
        let schema = text
            .lines()
            .next()
            .unwrap()
            .strip_prefix("#:schema ")
            .unwrap();
        assert!(site.json(&format!("course/rubrics/{schema}"))["properties"].is_object());
    }
}

#[test]
fn tests_may_read_data_from_the_root_of_their_workspace() {
    let site = crates(TODO, TODO);
    for root in ["start", "done"] {
        site.write(
            &format!("{root}/Cargo.toml"),
            "[workspace]\nmembers = ['stats']",
        );
    }
    for path in ["table.csv", "data/one.txt", "included.txt", "answers.md"] {
        site.write(&format!("done/{path}"), "abc");
    }
    let tests = r#"fn check(text: &str) { assert_eq!(stats::sum(&[text.len() as u32, 1]), 4) }
        fn read(path: &str) { check(&std::fs::read_to_string(path).unwrap()) }
        #[test] fn relative() { read("../table.csv") }
        #[test] fn absolute() { read(concat!(env!("CARGO_MANIFEST_DIR"), "/../table.csv")) }
        #[test] fn formatted() { read(&format!("../data/{}.txt", "one")) }
        #[test] fn included() { check(include_str!("../../included.txt")) }"#;
    site.write("done/stats/tests/data.rs", tests);

    assert_contains(&site.run(ADOPT).expect(0).stdout, "stats: 7 tests;");
    site.run(GATE).expect(0);
    assert!(
        !site
            .path("course/reference/stats/workspace-data/answers.md")
            .exists()
    );

    let card = site.run("grade done --course course -f json").expect(0);
    assert_eq!(card.json()["mark"], 100.0);
}
