//! A course that is quick to grade: ex00 with fewer checks and lower limits.

use std::fs;
use std::path::Path;

use tempfile::TempDir;

use crate::support::{copy, names, repository, scratch};

/// The public checks to keep.
const SPECS: [&str; 3] = [
    "test_basic_tick",
    "test_merge",
    "test_bad_bytes_are_an_error",
];

/// The hidden checks to keep.
const HIDDEN: [&str; 6] = [
    "tick_increments_only_its_node",
    "merge_takes_the_maximum_then_ticks",
    "known_nodes_lists_the_nodes_that_ticked",
    "byte_round_trip_preserves_a_clock",
    "json_round_trip_preserves_an_event",
    "equality_agrees_with_the_counters",
];

/// The IDs of the budgets, for cases that measure them.
const BUDGETS: [&str; 2] = ["merge-time", "compare-allocations"];

/// The declarations of [`BUDGETS`], which replace the budgets of ex00.
const BUDGET_TABLES: &str = r#"
[[budget]]
id = "merge-time"
requirement = "R9"
workload = "merge"
kind = "time"
size = 1024

[[budget]]
id = "compare-allocations"
requirement = "R9"
workload = "compare"
kind = "allocations"
size = 1024
"#;

/// The tables of the rubric with the limits and the needs of [`BUDGETS`].
const BUDGET_LIMITS: &str = "
[budget_limits]
'budget/merge-time' = 4
'budget/compare-allocations' = 16

[budget_needs]
'budget/merge-time' = ['spec/test_merge']
'budget/compare-allocations' = ['spec/test_merge']
";

/// Low limits, so that hangs end quickly. The memory limit must be reachable within the CPU limit:
/// a fresh virtual machine can take 0.3 s to fault in 128 MiB.
const LIMITS: &str = "[limits]\ncpu_ms = 500\nmemory_mib = 64\noutput_kib = 64\ndisk_mib = 4\nthreads = 8\ncompile_cpu_ms = 4000\n";

/// Writes a course with only the unchanged ex00 to a temporary directory.
pub fn copy_ex00() -> TempDir {
    let course = scratch();
    fs::create_dir_all(course.path().join("templates/fr")).expect("a folder can be made");
    for file in ["Cargo.toml", "Cargo.lock", "templates/fr/ex00.toml"] {
        fs::copy(repository().join(file), course.path().join(file)).expect("a file can be copied");
    }
    for folder in [
        "exercises/ex00",
        "reference/ex00",
        "templates/ex00",
        "grader/runner",
        "grader/judge",
    ] {
        copy(&repository().join(folder), &course.path().join(folder));
    }
    super::copy_rubric("course.toml", &course.path().join("rubrics"));
    let concepts = "rubrics/concepts.toml";
    fs::copy(repository().join(concepts), course.path().join(concepts)).expect("it can be copied");
    super::copy_rubric("ex00.toml", &course.path().join("rubrics"));
    course
}

/// Writes the course to a temporary directory.
pub fn create(budgets: bool) -> TempDir {
    let course = copy_ex00();
    fs::write(course.path().join("rubrics/ex00.toml"), rubric(budgets)).expect("written");
    let exercise = course.path().join("exercises/ex00");
    rewrite(&exercise.join("exercise.toml"), |text| {
        settings(text, budgets)
    });
    rewrite(&exercise.join("spec.rs"), specs);
    rewrite(&exercise.join("judge.rs"), judge);
    for module in names(&exercise.join("judge")) {
        rewrite(&exercise.join("judge").join(module), judge);
    }
    course
}

fn rewrite(path: &Path, edit: impl Fn(&str) -> String) {
    let text = fs::read_to_string(path).expect("the course has it");
    fs::write(path, edit(&text)).expect("written");
}

fn settings(text: &str, budgets: bool) -> String {
    // The invariants name checks that this course leaves out.
    let (head, _) = text.split_once("[[invariant]]").expect("it has invariants");

    // Memory could not be filled within the exercise's own timeouts.
    let (before, rest) = head.split_once("[timeouts]").expect("it has timeouts");
    let (_, after) = rest.split_once("\n\n").expect("the table ends");

    let measured = if budgets { BUDGET_TABLES } else { "" };
    format!("{before}{after}{measured}\n{LIMITS}")
}

fn specs(text: &str) -> String {
    let mut kept = String::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let named = |next: &&str| {
            SPECS
                .iter()
                .any(|name| next.contains(&format!("fn {name}(")))
        };
        if line != "#[test]" || lines.peek().is_some_and(named) {
            kept += &format!("{line}\n");
        }
    }
    kept
}

/// Turns the other hidden checks into helpers that nothing calls.
fn judge(text: &str) -> String {
    let edit = |item: &str| {
        let is_kept = HIDDEN
            .iter()
            .any(|name| item.contains(&format!("fn {name}(")));
        match item.strip_prefix("/// R") {
            Some(rest) if !is_kept => format!("/// Helper: R{rest}"),
            _ => item.to_owned(),
        }
    };
    let items: Vec<String> = text.split("\n\n").map(edit).collect();
    format!(
        "#![allow(dead_code, unused_imports)]\n{}",
        items.join("\n\n")
    )
}

fn rubric(budgets: bool) -> String {
    const FREE: &str = "{ each = 0, cap = 0 }";
    let limits = if budgets { BUDGET_LIMITS } else { "" };
    let specs = SPECS.iter().map(|name| format!("\"spec/{name}\""));
    let hidden = HIDDEN.iter().map(|name| format!("\"hidden/{name}\""));
    let budgets = BUDGETS
        .iter()
        .filter(|_| budgets)
        .map(|name| format!("\"budget/{name}\""));
    let checks: Vec<String> = specs.chain(hidden).chain(budgets).collect();
    format!(
        "exercise = \"ex00\"\npenalties = {{ warning = {FREE}, missing_docs = {FREE}, policy = {FREE} }}\n[[criterion]]\nid = \"all\"\ntitle = \"Tout\"\npoints = 100\nchecks = [{}]\n{limits}",
        checks.join(", ")
    )
}
