//! No crate of the workspace has an import cycle between its modules.
//!
//! A module may use its ancestors and its descendants freely. Any other use counts for two sibling
//! modules: if `a::x` uses an item of `b::y`, then `a` depends on `b`. Those dependencies must not
//! form a cycle. Code under `#[cfg(test)]` does not count.
//!
//! `tree.rs` reads the modules of a crate, `mentions.rs` collects the paths in each module,
//! `resolve.rs` finds the modules that a path leads to, and `graph.rs` finds the cycles.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::support::{finish, repository};

mod examples;
mod graph;
mod mentions;
mod resolve;
mod tree;

/// Returns the root file of each library, program, test, example and build script of the workspace,
/// relative to the repository.
fn crate_roots() -> Vec<PathBuf> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .args(["metadata", "--no-deps", "--offline", "--format-version=1"])
        .current_dir(repository());
    let metadata = finish(cargo).expect(0).json();

    let mut roots = Vec::new();
    for package in metadata["packages"].as_array().expect("a list") {
        for target in package["targets"].as_array().expect("a list") {
            let file = Path::new(target["src_path"].as_str().expect("a path"));
            roots.push(file.strip_prefix(repository()).unwrap_or(file).to_owned());
        }
    }
    roots
}

#[test]
fn no_crate_has_an_import_cycle() {
    let roots = crate_roots();
    assert!(
        roots.contains(&"grader/engine/src/lib.rs".into()),
        "{roots:?}"
    );

    let read_file = |path: &Path| fs::read_to_string(repository().join(path)).ok();
    let mut reports = Vec::new();
    for root in roots {
        let tree = tree::Tree::read(&root, &read_file);
        for cycle in graph::cycles(&tree) {
            reports.push(format!("{}: {cycle}", root.display()));
        }
    }

    assert!(
        reports.is_empty(),
        "found {} import cycles; move the shared items so that the modules depend on each other \
         in one direction only\n\n{}",
        reports.len(),
        reports.join("\n")
    );
}
