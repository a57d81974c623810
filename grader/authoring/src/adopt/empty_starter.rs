//! Makes an empty starter for an exercise that has none. The starter has the solution's targets.

use super::Files;
use super::crate_copy::CrateCopy;

/// The tables of a solution's manifest that students need.
const TABLES: [&str; 10] = [
    "package",
    "lib",
    "bin",
    "features",
    "dependencies",
    "dev-dependencies",
    "target",
    "patch",
    "profile",
    "lints",
];

/// The keys of `[package]` that students need. Other keys may name files that students do not get.
const PACKAGE_KEYS: [&str; 5] = ["name", "version", "edition", "rust-version", "default-run"];

/// Returns a crate with the names and the dependencies of `solution`, and none of its code. The
/// library is an empty file, and each program has an empty `main`.
pub(super) fn of<'c>(solution: &CrateCopy<'c>) -> CrateCopy<'c> {
    let source = solution.source;
    let mut manifest = solution.manifest.excerpt(&TABLES);
    manifest
        .section("package")
        .retain(|key, _| PACKAGE_KEYS.contains(&key));

    let mut files = Files::new();
    if let Some(library) = source.library() {
        files.insert(source.root(library), Vec::new());
    }
    for program in source.programs() {
        files.insert(source.root(program), b"fn main() {}\n".to_vec());
    }

    CrateCopy {
        source,
        files,
        manifest,
    }
}
