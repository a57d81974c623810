//! Sets a student's crate up so that `cargo clippy` and `cargo fmt` apply the course's lints.
//!
//! Neither tool can forbid a keyword or limit a rule to some functions, so those rules are left out.

use std::collections::BTreeSet;

use toml_edit::{DocumentMut, InlineTable, Item, Table};

use super::Files;
use moulinette_course::catalog::Package;
use moulinette_course::{Course, lints};
use moulinette_model::lint::{Lint, Tool};

/// The groups of clippy. Cargo needs a lower priority for them than for their lints.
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

/// Returns the line of a rust-toolchain.toml that installs `tools`, or nothing if there are none.
pub(crate) fn components_line(tools: &BTreeSet<Tool>) -> String {
    if tools.is_empty() {
        return String::new();
    }

    let names = Vec::from_iter(tools.iter().map(|tool| tool.name()));
    format!("components = {}\n", toml::Value::from(names))
}

/// Adds the settings of both tools to the `files` of an exercise, and the lints to its manifest.
pub(super) fn configure(course: &Course, package: &Package, files: &mut Files) {
    let id = &package.exercise.id;
    let mut counted = Vec::from_iter(package.lints());
    counted.retain(|lint| !package.rubric.voided().contains_key(&lint.check_id()));
    let tools = Tool::needed_by(counted.iter().copied());
    counted.retain(|lint| lint.functions.is_empty());

    let mut forbidden = BTreeSet::new();
    for path in counted.iter().flat_map(|lint| lint.forbidden_paths()) {
        forbidden.insert(lints::absolute_path(path, &package.suite.crate_name));
    }
    let forbidden = Vec::from_iter(forbidden);

    // Even an empty file is written, since it overrides those in the folders above.
    for tool in tools {
        let mut text = lints::settings(course, id, tool);
        if tool == Tool::Clippy {
            text = lints::disallow(&text, &forbidden);
        }
        files.insert(format!("{id}/{}", tool.settings_file()), text.into_bytes());
    }

    if counted.iter().any(|lint| !lint.clippy.is_empty())
        && let Some(bytes) = files.get_mut(&format!("{id}/Cargo.toml"))
        && let Ok(mut manifest) = String::from_utf8_lossy(bytes).parse::<DocumentMut>()
    {
        let mut implicit = Table::new();
        implicit.set_implicit(true);
        let of_manifest = manifest.entry("lints").or_insert(Item::Table(implicit));
        if let Some(of_manifest) = of_manifest.as_table_like_mut() {
            of_manifest.insert("clippy", levels(&counted, !forbidden.is_empty()).into());
        }
        *bytes = manifest.to_string().into_bytes();
    }
}

/// Returns the table `[lints.clippy]`.
fn levels(counted: &[&Lint], has_forbidden_paths: bool) -> Table {
    // A later entry replaces an earlier one.
    let mut entries = vec![("all".to_owned(), "allow")];
    for lint in counted {
        entries.extend(
            lint.except
                .iter()
                .map(|it| (lints::clippy_name(it), "allow")),
        );
    }
    for lint in counted {
        entries.extend(
            lint.clippy
                .iter()
                .map(|it| (lints::clippy_name(it), "warn")),
        );
    }
    if has_forbidden_paths {
        entries.extend(lints::DISALLOWING_LINTS.map(|name| (name.to_owned(), "warn")));
    }

    let mut table = Table::new();
    for (name, level) in entries {
        if GROUPS.contains(&name.as_str()) {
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
