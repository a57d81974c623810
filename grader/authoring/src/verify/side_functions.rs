//! Checks that an unwritten side function costs the checks that need the function, and no others.

use std::collections::{BTreeMap, BTreeSet};

use super::case::VerifyCase;
use super::files::settings_path;
use super::results::{self, Verdicts};
use super::{core_api, starter};
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;

/// Returns the copies of the reference, with placeholders, that test `core` and `[side]`.
pub(super) fn cases<'p>(course: &Course, package: &Package) -> Vec<VerifyCase<'p>> {
    let reference = reference::sources(course, package);
    let side_functions = list(course, package);
    let path = settings_path(package);

    // Each check runs once, with every function unwritten that the check does not need.
    let mut cases = Vec::new();
    for (needed, checks) in group_by_needs(package) {
        let needed_names: String = needed.iter().map(|name| format!(", `{name}`")).collect();
        let rule = "a check must pass without the functions that it does not need; list the function's `steps` or `needed_by` under `[side]`";
        cases.push(VerifyCase {
            location: format!("{path}: only core{needed_names} written"),
            sources: core_api::stub(&reference, &(&side_functions - &needed)),
            scope: Scope::Only(checks),
            compiles: true,
            judge: Box::new(move |results| results::differences(results, &Verdicts::new(), rule)),
        });
    }

    for (name, function) in &package.exercise.side {
        let checks = package.checks.iter();
        let own_checks = checks.filter(|check| function.is_needed_by(check));
        cases.push(VerifyCase {
            location: format!("{path}: `{name}`, outside core, unwritten"),
            sources: core_api::stub(&reference, &[name.clone()].into()),
            scope: Scope::Only(own_checks.map(|check| check.id.clone()).collect()),
            compiles: true,
            judge: Box::new(require_loss),
        });
    }
    cases
}

/// Returns the names of all side functions, including the functions that only public checks call.
pub(super) fn list(course: &Course, package: &Package) -> BTreeSet<String> {
    let exercise = &package.exercise;
    let is_listed =
        |name: &String| exercise.core.contains(name) || exercise.side.contains_key(name);

    let mut names = core_api::left_to_student(&starter::sources(course, package), is_listed);
    names.extend(exercise.side.keys().cloned());
    names
}

/// Returns the names of the side functions that `check` needs.
pub(super) fn needs(package: &Package, check: &CheckInfo) -> BTreeSet<String> {
    let functions = package.exercise.side.iter();
    let needed = functions.filter(|(_, function)| function.is_needed_by(check));
    needed.map(|(name, _)| name.clone()).collect()
}

/// Groups checks by the side functions that they need. Without a table `[side]`, only the checks of
/// invariants promise to need nothing outside `core`.
fn group_by_needs(package: &Package) -> BTreeMap<BTreeSet<String>, Vec<CheckId>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for check in &package.checks {
        // The sources are generated, so they are not expected to pass a lint.
        let tests_invariant = !check.invariants.is_empty() && check.id.kind() != CheckKind::Lint;
        if tests_invariant || package.exercise.omits_unwritten_in(check) {
            let group = groups.entry(needs(package, check)).or_default();
            group.push(check.id.clone());
        }
    }
    groups
}

/// Returns the faults in the `results` of the checks that need an unwritten function.
fn require_loss(results: &RunResults) -> Vec<String> {
    let RunResults::Graded { checks, .. } = results else {
        return results::differences(results, &Verdicts::new(), "the copy must be graded");
    };

    let mut messages = Vec::new();
    if checks.iter().all(|check| check.verdict.is_pass()) {
        messages.push("every check of `needed_by` passes; name the function's own checks".into());
    }
    messages
}
