//! Finds the unpaired crates among the solutions that students must not get as helpers.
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

/// Returns the crates that students must not get because they may be solutions, although they
/// belong to none of the `pairs` of starter and solution. Such a crate was found among the
/// solutions, and no starter or test needs it as a path crate. `unreadable` lists the folders of
/// the crates that cargo cannot read.
pub(super) fn find<'c>(
    inputs: &Inputs<'_>,
    candidates: &'c Candidates,
    pairs: &[Pair],
    unreadable: &[String],
) -> Vec<&'c Crate> {
    let mut possible_solutions = Vec::from_iter(&candidates.solutions);
    // If starters and solutions share a folder, a solution without a starter looks like a starter.
    let starters_root = inputs.starters.and_then(|root| root.canonicalize().ok());
    if starters_root == inputs.solutions.canonicalize().ok() {
        possible_solutions.extend(&candidates.starters);
    }

    let mut paired = BTreeSet::new();
    for pair in pairs {
        paired.extend([&pair.starter.dir, &pair.solution.dir]);
    }

    let dependency_folders = find_needed(inputs, candidates, pairs);

    let mut private = Vec::new();
    for candidate in possible_solutions {
        if paired.contains(&candidate.dir) {
            continue;
        }
        // If this crate's name matches an unreadable crate as a solution's name matches its
        // starter's, this crate is a solution. Keep it private even if another crate needs it.
        let has_unreadable_starter = unreadable.iter().any(|other| is_partner(candidate, other));
        if has_unreadable_starter || !dependency_folders.contains(&candidate.dir) {
            private.push(candidate);
        }
    }
    private
}

/// Returns whether `solution` is named like the starter in `starter_folder`, apart from words such
/// as `ref` and `starter`. Either the whole paths or their last components must agree.
fn is_partner(solution: &Crate, starter_folder: &str) -> bool {
    let stem = |role: Role, path: &str| role.stem(path).unwrap_or_else(|| path.to_owned());
    let solution_path = stem(Role::Solution, &solution.folder);
    let starter_path = stem(Role::Starter, starter_folder);

    let solution_name = solution_path.rsplit('/').next().unwrap_or_default();
    let starter_name = starter_path.rsplit('/').next().unwrap_or_default();
    let has_same_name = !starter_name.is_empty() && solution_name == starter_name;
    solution_path == starter_path || has_same_name
}

/// Returns the folders of the crates that students need as path crates: the crates that the
/// starters and the tests of `pairs` depend on by path, directly or through other crates.
/// `candidates` holds all crates that adoption has found.
fn find_needed(inputs: &Inputs<'_>, candidates: &Candidates, pairs: &[Pair]) -> BTreeSet<PathBuf> {
    let mut pending = Vec::new();
    for pair in pairs {
        pending.extend(pair.starter.path_dependencies());
        pending.extend(pair.tests.iter().flat_map(Crate::path_dependencies));
        pending.extend(dependencies_of_tests(&pair.solution, inputs));
    }

    // Follow the dependencies of those crates in turn.
    let all = [
        &candidates.starters,
        &candidates.solutions,
        &candidates.tests,
    ];
    let mut needed = BTreeSet::new();
    while let Some(dir) = pending.pop() {
        // If the dependency is the solution of a pair, students get that pair's starter in its
        // place. So the solution's dependencies are not followed, and the starter's were added
        // above. The solution's folder still enters `needed`, which is harmless because the caller
        // looks up only unpaired crates.
        let is_replaced = pairs.iter().any(|pair| pair.solution.dir == dir);
        if !needed.insert(dir.clone()) || is_replaced {
            continue;
        }

        // The tests of a path crate are never built, so its dev-dependencies do not count.
        if let Some(helper) = all.into_iter().flatten().find(|found| found.dir == dir) {
            let used = helper
                .path_dependencies_if(|dependency| dependency.kind != DependencyKind::Development);
            pending.extend(used);
        }
    }
    needed
}

/// Returns the folders of the path dev-dependencies of `solution` that the graded tests may use. A
/// dependency that only examples or benchmarks name is left out.
/// With `--tests`, other tests are graded, so all are returned.
fn dependencies_of_tests(solution: &Crate, inputs: &Inputs<'_>) -> BTreeSet<PathBuf> {
    let mut texts = rust_texts(&solution.files().unwrap_or_default());
    texts.retain(|path, _| !path.starts_with("examples/") && !path.starts_with("benches/"));
    let names: BTreeSet<&str> = texts.values().flat_map(|text| words(text)).collect();

    solution.path_dependencies_if(|dependency| {
        let name = dependency.rename.as_ref().unwrap_or(&dependency.name);
        let may_be_used = inputs.tests.is_some() || names.contains(&*name.replace('-', "_"));
        dependency.kind == DependencyKind::Development && may_be_used
    })
}
