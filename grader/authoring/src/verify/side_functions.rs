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
use moulinette_model::exercise::Completion;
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

    // The upper bound of work without the completion relies on each element of `needed_by`.
    let completion = package.exercise.completion.as_ref();
    let has_upper_bound = completion.is_some_and(Completion::is_detectable);
    let judge = if has_upper_bound {
        require_total_loss
    } else {
        require_loss
    };

    for (name, function) in package.exercise.listed_functions() {
        let is_side = package.exercise.side.contains_key(name);
        if !is_side && !has_upper_bound {
            continue;
        }

        let place = if is_side { "outside core" } else { "in core" };
        let checks = package.checks.iter();
        let own_checks = checks.filter(|check| function.is_needed_by(check));
        cases.push(VerifyCase {
            location: format!("{path}: `{name}`, {place}, unwritten"),
            sources: core_api::stub(&reference, &[name.clone()].into()),
            scope: Scope::Only(own_checks.map(|check| check.id.clone()).collect()),
            compiles: true,
            judge: Box::new(judge),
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

/// Like [`require_loss`], but returns a fault for each check that passes.
fn require_total_loss(results: &RunResults) -> Vec<String> {
    let RunResults::Graded { checks, .. } = results else {
        return require_loss(results);
    };

    let mut messages = Vec::new();
    for check in checks.iter().filter(|check| check.verdict.is_pass()) {
        messages.push(format!(
            "`{}` passes, so the upper bound of a provisional mark would be too low; take the check \
             out of the function's `needed_by`",
            check.id
        ));
    }
    messages
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;
    use moulinette_engine::run::checks::record;
    use moulinette_model::verdict::Verdict;

    #[test]
    fn with_a_completion_each_check_of_needed_by_must_fail() {
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, &["ex14".parse().unwrap()]).unwrap();
        let mut package = catalog.packages.into_values().next().unwrap();
        let is_core_case = |case: &VerifyCase<'_>| case.location.contains("::get`, in core");

        let records = vec![
            record("hidden/lost".parse().unwrap(), Verdict::Failed, ""),
            record("hidden/kept".parse().unwrap(), Verdict::Passed, ""),
        ];
        let case = cases(&course, &package).into_iter().find(is_core_case);
        let messages = (case.unwrap().judge)(&RunResults::graded(records, Vec::new()));
        assert_eq!(messages.len(), 1);
        assert!(messages[0].starts_with("`hidden/kept` passes"));

        package.exercise.completion = None;
        assert!(!cases(&course, &package).iter().any(is_core_case));
    }
}
