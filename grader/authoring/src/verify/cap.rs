//! Checks the cap, which limits the points of work that fails a critical check.
//!
//! A harmless mistake must not be capped. A harmful mistake must be capped, even if only the core
//! operations are written.

use super::case::VerifyCase;
use super::mutants::{self, Mutant};
use super::results::{self, Verdicts, score_results};
use super::{Problem, core_api, samples};
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_engine::run::checks::record;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The smallest number of mutants with `harmless = true`, whose mistakes must not cap the points,
/// that an exercise with invariants must declare.
const MIN_HARMLESS: usize = 3;

/// Returns the problems in the settings that decide when an exercise's points are capped, as far as
/// they show without running anything. The settings are the core operations, the invariants, and
/// the `mutants` with `harmless = true`. Such a mutant must lose points, but pass all critical
/// checks.
pub(super) fn problems(
    course: &Course,
    package: &Package,
    rules: &CourseRules,
    mutants: &[Mutant],
) -> Vec<Problem> {
    let mut problems = Vec::new();
    let harmless: Vec<&Mutant> = mutants
        .iter()
        .filter(|mutant| mutant.declared.harmless)
        .collect();

    for mutant in &harmless {
        if !costs_points(package, rules, &mutant.declared.caught_by) {
            let message = "it loses no points; give one of its `caught_by` a weight in the rubric";
            problems.push(Problem::new(&mutant.location, message));
        }
    }
    problems.extend(check_core_names(course, package));
    if !package.exercise.invariants.is_empty() {
        problems.extend(check_invariants(package, harmless.len()));
    }
    problems
}

/// Returns a problem for each core operation in exercise.toml that neither the reference nor the
/// starter has.
fn check_core_names(course: &Course, package: &Package) -> Vec<Problem> {
    let mut api = core_api::names(&reference::sources(course, package));
    api.extend(core_api::names(&starter(course, package)));

    let mut problems = Vec::new();
    for name in &package.exercise.core {
        if !api.contains(name) {
            let message = format!(
                "`core` lists `{name}`, which is not in the API; write `Type::method` or `function`"
            );
            problems.push(Problem::new(settings_path(package), message));
        }
    }
    problems
}

/// Returns a problem for each critical check that belongs to no invariant. Also returns a problem
/// if `harmless_mutants`, the number of mutants that must not be capped, is too small.
fn check_invariants(package: &Package, harmless_mutants: usize) -> Vec<Problem> {
    let critical = critical_checks(package);
    let mut problems = Vec::new();

    for check in &package.checks {
        if critical.contains(&check.id) && check.invariants.is_empty() {
            let message = format!(
                "`{}` is critical, but the statement does not say why; add it to an `[[invariant]]`",
                check.id
            );
            problems.push(Problem::new(settings_path(package), message));
        }
    }

    if !critical.is_empty() && harmless_mutants < MIN_HARMLESS {
        let message = format!(
            "declare at least {MIN_HARMLESS} mutants `harmless = true`, to show that slips are not capped"
        );
        problems.push(Problem::new(mutants::path(&package.exercise.id), message));
    }
    problems
}

/// Returns a crate for `verify` to grade: the reference with `todo!()` in every function except the
/// core operations, which must still pass all critical checks. Returns `None` if the exercise has
/// no core operations or no critical checks.
pub(super) fn core_case<'p>(course: &Course, package: &Package) -> Option<VerifyCase<'p>> {
    let core = &package.exercise.core;
    if core.is_empty() || critical_checks(package).is_empty() {
        return None;
    }

    let reference = reference::sources(course, package);
    let only_core = core_api::stub_others(&reference, &starter(course, package), core);
    let location = format!("{}: core", settings_path(package));
    let rule = "critical checks must call only core operations";
    Some(uncapped_case(package, location, only_core, rule))
}

/// Returns the cases that test the cap, which limits the points of work that fails a critical
/// check. Here a *case* is a crate that `verify` grades, with its expected results.
///
/// The author of a mutant can declare how serious its mistake is:
///
/// - `harmless`: the mistake must not trigger the cap. The mutant must pass all critical checks.
/// - `safety`: the mistake must trigger the cap. The mutant must fail a critical check, even if
///   only its core operations are implemented and the other functions are `todo!()`.
pub(super) fn mutant_cases<'p>(
    course: &Course,
    package: &Package,
    mutants: &[Mutant],
) -> Vec<VerifyCase<'p>> {
    let starter = starter(course, package);
    let core = &package.exercise.core;
    let has_cap = !critical_checks(package).is_empty();

    let mut cases = Vec::new();
    for mutant in mutants {
        let location = &mutant.location;
        if mutant.declared.harmless && has_cap {
            let rule = "a harmless mutant must not be capped";
            let sources = mutant.sources.clone();
            cases.push(uncapped_case(package, location.clone(), sources, rule));
        } else if mutant.declared.safety && !core.is_empty() {
            // One failed critical check is enough for the cap. So run only the first of the
            // critical checks that the mutant is declared to fail.
            let mut first_critical = mutant.critical_checks(package);
            first_critical.truncate(1);

            // `case_for_any` makes a case that expects this check to fail. Give that case the
            // sources in which `stub_others` has put `todo!()`.
            cases.push(VerifyCase {
                location: format!("{location} with `todo!()` outside the core operations"),
                sources: core_api::stub_others(&mutant.sources, &starter, core),
                ..mutant.case_for_any(first_critical)
            });
        }
    }
    cases
}

/// Returns a crate for `verify` to grade, with the expectation that its `sources` pass all critical
/// checks. `location` names the crate in messages, and each message about a failure begins with
/// `rule`.
fn uncapped_case<'p>(
    package: &Package,
    location: String,
    sources: Sources,
    rule: &'static str,
) -> VerifyCase<'p> {
    // These sources are generated, so they are not expected to pass a lint.
    let mut critical = critical_checks(package);
    critical.retain(|id| id.kind() != CheckKind::Lint);
    let wanted: Verdicts = critical
        .iter()
        .map(|id| (id.clone(), Verdict::Passed))
        .collect();
    VerifyCase {
        location,
        sources,
        scope: Scope::Only(critical),
        compiles: true,
        judge: Box::new(move |results| results::differences(results, &wanted, rule)),
    }
}

/// Returns whether a submission that fails exactly the checks `failed` gets less than full marks.
fn costs_points(package: &Package, rules: &CourseRules, failed: &[CheckId]) -> bool {
    let mut checks = Vec::new();
    for check in &package.checks {
        let verdict = if failed.contains(&check.id) {
            Verdict::Failed
        } else {
            Verdict::Passed
        };
        checks.push(record(check.id.clone(), verdict, ""));
    }

    let results = RunResults::Graded {
        checks,
        findings: Vec::new(),
    };
    score_results(package, rules, &results).percentage < Points::FULL
}

fn critical_checks(package: &Package) -> Vec<CheckId> {
    package.rubric.critical().checks.iter().cloned().collect()
}

fn starter(course: &Course, package: &Package) -> Sources {
    let folder = format!("templates/{}/", package.exercise.id);
    samples::to_sources(course.texts(&folder), &package.suite.test_work)
}

fn settings_path(package: &Package) -> String {
    format!("exercises/{}/exercise.toml", package.exercise.id)
}
