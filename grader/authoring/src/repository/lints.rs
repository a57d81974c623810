//! Sets a student's crate up so that `cargo clippy` and `cargo fmt` apply the course's lints.
//!
//! Neither tool can forbid a keyword or limit a rule to some functions, so lints that do so are
//! left out.

use std::collections::BTreeSet;

use toml_edit::{DocumentMut, InlineTable, Item, Table};

use super::Files;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::config::lint_tools;
use moulinette_model::lint::{Lint, Tool};

/// The names of clippy's lint groups. In a manifest, a group needs a lower priority than the single
/// lints.
const GROUPS: [&str; 9] = [
    "complexity",
    "correctness",
    "nursery",
    "pedantic",
    "perf",
    "restriction",
    "style",
    "suspicious",
    "all",
];

/// Returns the line of a rust-toolchain.toml that installs `tools`, or an empty text if there are
/// no tools.
pub(crate) fn components_line(tools: &BTreeSet<Tool>) -> String {
    if tools.is_empty() {
        return String::new();
    }

    let names = Vec::from_iter(tools.iter().map(|tool| tool.name()));
    format!("components = {}\n", toml::Value::from(names))
}

/// Sets up a student's crate so that `cargo clippy` and `cargo fmt` apply the exercise's lints.
/// Adds the tools' settings files to `files`, the exercise's files by path in the repository, and
/// adds the levels of clippy's lints to the manifest.
pub(super) fn configure(course: &Course, package: &Package, files: &mut Files) {
    let id = &package.exercise.id;
    let mut graded_lints = Vec::from_iter(package.lints());
    graded_lints.retain(|lint| !package.rubric.voided().contains_key(&lint.check_id()));
    let tools = Tool::needed_by(graded_lints.iter().copied());

    // The tools cannot limit a rule to some functions, so leave out the lints that list
    // `functions`.
    let mut crate_wide_lints = graded_lints;
    crate_wide_lints.retain(|lint| lint.functions.is_empty());

    // Collect the items that students must not use, by path, for clippy's `disallowed-*` lists.
    let mut forbidden_paths = BTreeSet::new();
    for lint in &crate_wide_lints {
        for path in lint.forbidden_paths() {
            forbidden_paths.insert(lint_tools::absolute_path(path, &package.suite.crate_name));
        }
    }
    let forbidden_paths = Vec::from_iter(forbidden_paths);

    // Even an empty settings file is written, since it overrides the files in the folders above.
    for tool in tools {
        let mut text = lint_tools::settings(course, id, tool);
        if tool == Tool::Clippy {
            text = lint_tools::disallow(&text, &forbidden_paths);
        }
        files.insert(format!("{id}/{}", tool.settings_file()), text.into_bytes());
    }

    let enables_clippy_lints = crate_wide_lints.iter().any(|lint| !lint.clippy.is_empty());
    if enables_clippy_lints && let Some(manifest) = files.get_mut(&format!("{id}/Cargo.toml")) {
        let levels = levels(&crate_wide_lints, !forbidden_paths.is_empty());
        set_clippy_levels(manifest, levels);
    }
}

/// Makes `levels` the table `[lints.clippy]` of a `manifest`, and keeps the manifest's comments and
/// the lints that the manifest allows.
fn set_clippy_levels(manifest: &mut Vec<u8>, mut levels: Table) {
    let Ok(mut document) = String::from_utf8_lossy(manifest).parse::<DocumentMut>() else {
        return;
    };

    // An implicit table gets no `[lints]` heading of its own.
    let mut implicit = Table::new();
    implicit.set_implicit(true);
    let lints_item = document.entry("lints").or_insert(Item::Table(implicit));
    if let Some(lints_table) = lints_item.as_table_like_mut() {
        // The starter's allowances stay in force, and win over the course's groups.
        let old = lints_table.get("clippy").and_then(Item::as_table_like);
        for (name, entry) in old.iter().flat_map(|table| table.iter()) {
            let level = entry.get("level").unwrap_or(entry);
            if level.as_str() == Some("allow") {
                levels.insert(name, entry.clone());
            }
        }
        lints_table.insert("clippy", levels.into());
    }
    *manifest = document.to_string().into_bytes();
}

/// Returns the manifest table `[lints.clippy]` with which clippy reports exactly what the
/// `course_lints` ask for. `has_forbidden_paths` says whether the course forbids any items, which
/// needs clippy's `disallowed_*` lints.
fn levels(course_lints: &[&Lint], has_forbidden_paths: bool) -> Table {
    // Start with everything allowed. A later level replaces an earlier level, so a clippy lint that
    // one course lint lists under `except` is still reported if another course lint enables it.
    let mut entries = vec![("all".to_owned(), "allow")];
    for lint in course_lints {
        for name in &lint.except {
            entries.push((lint_tools::clippy_name(name), "allow"));
        }
    }
    for lint in course_lints {
        for name in &lint.clippy {
            entries.push((lint_tools::clippy_name(name), "warn"));
        }
    }
    if has_forbidden_paths {
        for name in lint_tools::DISALLOWING_LINTS {
            entries.push((name.to_owned(), "warn"));
        }
    }

    let mut table = Table::new();
    for (name, level) in entries {
        if GROUPS.contains(&name.as_str()) {
            // A single lint overrides its group, and any group overrides `all`.
            let priority: i64 = if name == "all" { -2 } else { -1 };
            let mut entry = InlineTable::new();
            entry.insert("level", level.into());
            entry.insert("priority", priority.into());
            table.insert(&name, toml_edit::value(entry));
        } else {
            table.insert(&name, toml_edit::value(level));
        }
    }
    table
}
