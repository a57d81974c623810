//! Checks that an exercise's invariants tell harmful work from harmless work, so that a rubric can
//! cap the points of work that violates an invariant.
//!
//! A harmless mistake must keep every invariant. A harmful mistake must violate an invariant, even
//! if unrelated side functions are unwritten. The rubric's choice of critical checks is free.

use super::case::VerifyCase;
use super::files::settings_path;
use super::mutants::{self, Mutant};
use super::results::{self, Verdicts};
use super::warnings::Warning;
use super::{Problem, core_api, side_functions, starter};
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::ids::CheckKind;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The smallest number of mutants with `harmless = true`, whose mistakes must not cap the points,
/// that an exercise with invariants must declare.
const MIN_HARMLESS: usize = 3;

/// Returns the problems that show without running anything: unknown core operations, invariants
/// that need an extension or a side function, and too few `mutants` with `harmless = true`.
pub(super) fn problems(course: &Course, package: &Package, mutants: &[Mutant]) -> Vec<Problem> {
    let mut problems = check_core_names(course, package);

    for check in &package.checks {
        let is_extension = package.exercise.has_extension_among(&check.requirements);
        if is_extension && let Some(invariant) = check.invariants.first() {
            let message = format!(
                "`{}` tests an extension, and a missing extension must not cap; remove the check from `{invariant}`",
                check.id
            );
            problems.push(Problem::new(settings_path(package), message));
        }
    }

    for check in package.checks.iter().filter(|it| !it.invariants.is_empty()) {
        for function in side_functions::needs(package, check) {
            let message = format!(
                "`{}` needs the side function `{function}`, and a missing side function must not cap; \
                 remove the check from `{}`, or move the function to `core`",
                check.id, check.invariants[0]
            );
            problems.push(Problem::new(settings_path(package), message));
        }
    }

    let has_invariants = !package.invariant_checks().is_empty();
    let harmless = mutants.iter().filter(|mutant| mutant.declared.harmless);
    if has_invariants && harmless.count() < MIN_HARMLESS {
        let message = format!(
            "declare at least {MIN_HARMLESS} mutants `harmless = true`, to show that slips are not capped"
        );
        problems.push(Problem::new(mutants::path(&package.exercise.id), message));
    }
    problems
}

/// Returns a problem for each core operation or side function that neither the reference nor the
/// starter has.
fn check_core_names(course: &Course, package: &Package) -> Vec<Problem> {
    let mut api = core_api::names(&reference::sources(course, package));
    api.extend(core_api::names(&starter::sources(course, package)));

    let mut problems = Vec::new();
    let exercise = &package.exercise;
    for name in exercise.core.iter().chain(exercise.side.keys()) {
        if !api.contains(name) {
            let message = format!(
                "`core` or `[side]` lists `{name}`, which is not in the API; write `Type::method` or `function`"
            );
            problems.push(Problem::new(settings_path(package), message));
        }
    }
    problems
}

/// Returns a warning for each critical check that belongs to no invariant, if the exercise has
/// invariants.
pub(super) fn warn_of_unexplained_checks(package: &Package) -> Vec<Warning> {
    let explained = package.invariant_checks();
    if explained.is_empty() {
        return Vec::new();
    }

    let mut warnings = Vec::new();
    for id in &package.rubric.critical().checks {
        if !explained.contains(id) {
            let message = "the check is critical, but the statement does not say why; add the check to an `[[invariant]]`";
            warnings.push(Warning::new("critical", id, message));
        }
    }
    warnings
}

/// Returns a warning for each critical check that needs a side function. If an invariant lists such
/// a check, [`problems`] names the check instead.
pub(super) fn warn_of_needed_side_functions(package: &Package) -> Vec<Warning> {
    let critical = &package.rubric.critical().checks;
    let message = "a critical check needs a side function, so work without that function is capped; \
        take the check out of the rubric's `critical`, or move the function to `core`";

    let mut warnings = Vec::new();
    for check in package.checks.iter().filter(|it| critical.contains(&it.id)) {
        let functions = side_functions::needs(package, check);
        if check.invariants.is_empty() && !functions.is_empty() {
            let names = Vec::from_iter(functions).join("`, `");
            let warning = Warning::new("critical-side", &check.id, message);
            warnings.push(warning.with_detail(format!("needs `{names}`")));
        }
    }
    warnings
}

/// Returns the cases that test the cap, which limits the points of work that fails a critical
/// check. Here a *case* is a crate that `verify` grades, with its expected results.
///
/// The author of a mutant can declare how serious its mistake is:
///
/// - `harmless`: the mistake must not trigger the cap. The mutant must keep all invariants.
/// - `safety`: the mistake must trigger the cap. The mutant must violate an invariant, even if
///   the side functions that the mistake does not need are `todo!()`, and other functions have
///   the harmless panics of the mutants with `panics = true`.
pub(super) fn mutant_cases<'p>(
    course: &Course,
    package: &Package,
    mutants: &[Mutant],
) -> Vec<VerifyCase<'p>> {
    let reference = reference::sources(course, package);
    let side = side_functions::list(course, package);
    let core = &package.exercise.core;
    let has_invariants = !package.invariant_checks().is_empty();

    let mut cases = Vec::new();
    for mutant in mutants {
        let location = &mutant.location;
        if mutant.declared.harmless && has_invariants {
            let rule = "a harmless mutant must not be capped";
            let sources = mutant.sources.clone();
            cases.push(uncapped_case(package, location.clone(), sources, rule));
        } else if mutant.declared.safety && !core.is_empty() {
            // One failed check is enough for a violation. So run only the first of the
            // invariants' checks that the mutant is declared to fail.
            let mut first_check = mutant.invariant_checks(package);
            first_check.truncate(1);

            let written = mutant.harmful_functions(&reference);
            let sources = mutant.add_panics(mutants, &reference);

            cases.push(VerifyCase {
                location: format!(
                    "{location} with harmless panics, and `todo!()` in the side functions outside its `needs`"
                ),
                sources: core_api::stub(&sources, &(&side - &written)),
                ..mutant.case_failing_any(first_check)
            });
        }
    }
    cases
}

/// Returns a crate for `verify` to grade, with the expectation that its `sources` keep all
/// invariants. `location` names the crate in messages, and each message about a failure begins with
/// `rule`.
fn uncapped_case<'p>(
    package: &Package,
    location: String,
    sources: Sources,
    rule: &'static str,
) -> VerifyCase<'p> {
    // These sources are generated, so they are not expected to pass a lint.
    let mut checks = package.invariant_checks();
    checks.retain(|id| id.kind() != CheckKind::Lint);
    let wanted: Verdicts = checks
        .iter()
        .map(|id| (id.clone(), Verdict::Passed))
        .collect();
    VerifyCase {
        location,
        sources,
        scope: Scope::Only(checks),
        compiles: true,
        judge: Box::new(move |results| results::differences(results, &wanted, rule)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::verify::Warnings;
    use moulinette_course::catalog::Catalog;
    use moulinette_model::exercise::FunctionSteps;
    use moulinette_model::rubric::Critical;

    #[test]
    fn the_shipped_rubrics_cap_exactly_the_work_that_violates_an_invariant() {
        for (id, package) in moulinette_course::testing::built_in_catalog().packages {
            let critical = Vec::from_iter(package.rubric.critical().checks.clone());
            assert_eq!(critical, package.invariant_checks(), "{id}");
        }
    }

    #[test]
    fn invariants_are_tested_whichever_checks_are_critical() {
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read_with_extensions(&course, &["ex26".parse().unwrap()]).unwrap();
        let mut package = catalog.packages.into_values().next().unwrap();
        let scopes = |package: &Package| {
            let mutants = mutants::read(&course, package).unwrap();
            assert_eq!(problems(&course, package, &mutants), []);

            let mut cases = mutant_cases(&course, package, &mutants);
            cases.extend(side_functions::cases(&course, package));
            Vec::from_iter(cases.into_iter().map(|case| case.scope))
        };
        let original = scopes(&package);

        let mut critical = Critical::default();
        package.rubric = package.rubric.with_critical(critical.clone());
        assert_eq!(scopes(&package), original);
        assert_eq!(warn_of_unexplained_checks(&package), []);

        critical.checks = package.checks.iter().map(|it| it.id.clone()).collect();
        package.rubric = package.rubric.with_critical(critical);
        assert_eq!(scopes(&package), original);
        assert_ne!(warn_of_unexplained_checks(&package), []);
    }

    #[test]
    fn a_critical_check_that_needs_a_side_function_is_named_without_invariants() {
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, &["ex26".parse().unwrap()]).unwrap();
        let mut package = catalog.packages.into_values().next().unwrap();
        assert_eq!(warn_of_needed_side_functions(&package), []);

        let critical = package.rubric.critical().checks.first().unwrap();
        let function = FunctionSteps {
            steps: Vec::new(),
            needed_by: vec![critical.to_string()],
        };
        let expected = format!("`{critical}`: needs `total`");
        package.exercise.side.insert("total".to_owned(), function);

        // The check of an invariant is a problem, and so needs no warning.
        assert_eq!(warn_of_needed_side_functions(&package), []);

        for check in &mut package.checks {
            check.invariants.clear();
        }
        let warnings = warn_of_needed_side_functions(&package);
        let lines = Warnings::new(&package.exercise, warnings, false).lines();
        assert_eq!(lines[1].trim(), expected);
    }
}
