//! Finds the crates among the solutions that must not become path crates, which students get.
//!
//! A crate without a partner may be a helper, or a solution whose starter is misnamed or
//! unreadable. It counts as a helper only if a starter or a test needs it.

use std::collections::BTreeSet;
use std::path::PathBuf;

use cargo_metadata::DependencyKind;

use super::Inputs;
use super::candidates::Candidates;
use super::crates::{Crate, Pair};
use super::differences::rust_texts;
use super::partners::Role;
use moulinette_submission::sources::words;

/// Returns the crates on the solutions' side that are in none of the `pairs`, and that students
/// must not get. `unreadable` are the folders of the crates that cargo cannot read.
pub(super) fn find<'c>(
    inputs: &Inputs<'_>,
    candidates: &'c Candidates,
    pairs: &[Pair],
    unreadable: &[String],
) -> Vec<&'c Crate> {
    let mut unpaired = Vec::from_iter(&candidates.solutions);
    // In a folder with both kinds, a solution that lacks its starter passes for a starter.
    let starters_root = inputs.starters.and_then(|root| root.canonicalize().ok());
    if starters_root == inputs.solutions.canonicalize().ok() {
        unpaired.extend(&candidates.starters);
    }
    unpaired.retain(|candidate| {
        let mut paired = pairs
            .iter()
            .flat_map(|pair| [&pair.starter, &pair.solution]);
        paired.all(|other| other.dir != candidate.dir)
    });

    let needed = find_needed(inputs, candidates, pairs);
    unpaired.retain(|candidate| {
        let has_starter = unreadable.iter().any(|other| is_partner(candidate, other));
        has_starter || !needed.contains(&candidate.dir)
    });
    unpaired
}

/// Returns whether `solution` is named like the starter in `folder`.
fn is_partner(solution: &Crate, folder: &str) -> bool {
    let stem = |role: Role, path: &str| role.stem(path).unwrap_or_else(|| path.to_owned());
    let own = stem(Role::Solution, &solution.folder);
    let other = stem(Role::Starter, folder);

    let name = other.rsplit('/').next().unwrap_or_default();
    own == other || (!name.is_empty() && own.rsplit('/').next() == Some(name))
}

/// Returns the folders of the crates that the starters and the tests of `pairs` are built with.
fn find_needed(inputs: &Inputs<'_>, candidates: &Candidates, pairs: &[Pair]) -> BTreeSet<PathBuf> {
    let mut pending = Vec::new();
    for pair in pairs {
        pending.extend(pair.starter.path_dependencies());
        pending.extend(pair.tests.iter().flat_map(Crate::path_dependencies));
        pending.extend(dependencies_of_tests(&pair.solution, inputs));
    }

    let all = [
        &candidates.starters,
        &candidates.solutions,
        &candidates.tests,
    ];
    let mut needed = BTreeSet::new();
    while let Some(dir) = pending.pop() {
        // The starter takes the place of a solution, and has its own dependencies.
        let is_replaced = pairs.iter().any(|pair| pair.solution.dir == dir);
        if !needed.insert(dir.clone()) || is_replaced {
            continue;
        }

        // The tests of a helper are never built.
        if let Some(helper) = all.into_iter().flatten().find(|it| it.dir == dir) {
            let used = helper.path_dependencies_if(|it| it.kind != DependencyKind::Development);
            pending.extend(used);
        }
    }
    needed
}

/// Returns the dev-dependencies of `solution`, without those that only its examples and benchmarks
/// can use.
fn dependencies_of_tests(solution: &Crate, inputs: &Inputs<'_>) -> BTreeSet<PathBuf> {
    let mut texts = rust_texts(&solution.files().unwrap_or_default());
    texts.retain(|path, _| path.starts_with("src/") || path.starts_with("tests/"));
    let names: BTreeSet<&str> = texts.values().flat_map(|text| words(text)).collect();

    solution.path_dependencies_if(|dependency| {
        let name = dependency.rename.as_ref().unwrap_or(&dependency.name);
        let may_be_used = inputs.tests.is_some() || names.contains(&*name.replace('-', "_"));
        dependency.kind == DependencyKind::Development && may_be_used
    })
}
