//! Checks both sides of the cap: harmless mistakes are not capped, and harm is capped even if only
//! the core operations are written.

use super::case::VerifyCase;
use super::mutants::Mutant;
use super::{core_api, differences, samples, score_results};
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_engine::run::checks::record;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::CheckId;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The harmless mutants that an exercise with invariants needs.
const MIN_HARMLESS: usize = 3;

/// Returns the location and message of each problem that shows without running anything.
pub(super) fn problems(
    course: &Course,
    package: &Package,
    rules: &CourseRules,
    mutants: &[Mutant],
) -> Vec<(String, String)> {
    let (exercise, mut found) = (&package.exercise, Vec::new());
    let harmless: Vec<&Mutant> = mutants
        .iter()
        .filter(|mutant| mutant.declared.harmless)
        .collect();
    for mutant in &harmless {
        if !costs_points(package, rules, &mutant.declared.caught_by) {
            let message = "it loses no points; give one of its `caught_by` a weight in the rubric";
            found.push((mutant.location.clone(), message.to_owned()));
        }
    }
    let settings = format!("exercises/{}/exercise.toml", exercise.id);
    let mut known = core_api::names(&reference::sources(course, package));
    known.extend(core_api::names(&starter(course, package)));
    for name in exercise.core.iter().filter(|name| !known.contains(*name)) {
        let message = format!(
            "`core` lists `{name}`, which is not in the API; write `Type::method` or `function`"
        );
        found.push((settings.clone(), message));
    }
    if exercise.invariants.is_empty() {
        return found;
    }
    let is_unlisted =
        |check: &&CheckInfo| check.invariants.is_empty() && critical(package).contains(&check.id);
    for CheckInfo { id, .. } in package.checks.iter().filter(is_unlisted) {
        let message = format!(
            "`{id}` is critical, but the statement does not say why; add it to an `[[invariant]]`"
        );
        found.push((settings.clone(), message));
    }
    if harmless.len() < MIN_HARMLESS && !critical(package).is_empty() {
        found.push((
            format!("exercises/{}/mutants.toml", exercise.id),
            format!("declare at least {MIN_HARMLESS} mutants `harmless = true`, to show that slips are not capped"),
        ));
    }
    found
}

/// Returns the case that the reference passes all critical checks with only its core operations.
pub(super) fn core_case<'p>(course: &Course, package: &Package) -> Option<VerifyCase<'p>> {
    let core = &package.exercise.core;
    (!core.is_empty() && !critical(package).is_empty()).then(|| {
        let sources = core_api::stub_others(
            &reference::sources(course, package),
            &starter(course, package),
            core,
        );
        let location = format!("exercises/{}/exercise.toml: core", package.exercise.id);
        uncapped_case(
            package,
            location,
            sources,
            "critical checks must call only core operations",
        )
    })
}

/// Returns the cases that harmless mutants pass all critical checks, and that safety mutants fail
/// one with only their core operations.
pub(super) fn mutant_cases<'p>(
    course: &Course,
    package: &Package,
    mutants: &[Mutant],
) -> Vec<VerifyCase<'p>> {
    let (starter, core) = (starter(course, package), &package.exercise.core);
    let mut cases = Vec::new();
    for mutant in mutants {
        if mutant.declared.harmless && !critical(package).is_empty() {
            let (location, sources) = (mutant.location.clone(), mutant.sources.clone());
            cases.push(uncapped_case(
                package,
                location,
                sources,
                "a harmless mutant must not be capped",
            ));
        } else if mutant.declared.safety && !core.is_empty() {
            let first = mutant
                .critical_checks(package)
                .into_iter()
                .take(1)
                .collect();
            cases.push(VerifyCase {
                location: format!(
                    "{} with `todo!()` outside the core operations",
                    mutant.location
                ),
                sources: core_api::stub_others(&mutant.sources, &starter, core),
                ..mutant.case_for_any(first)
            });
        }
    }
    cases
}

fn uncapped_case<'p>(
    package: &Package,
    location: String,
    sources: Sources,
    rule: &'static str,
) -> VerifyCase<'p> {
    let wanted = critical(package)
        .into_iter()
        .map(|id| (id, Verdict::Passed))
        .collect();
    VerifyCase {
        location,
        sources,
        scope: Scope::Only(critical(package)),
        compiles: true,
        judge: Box::new(move |results| differences(results, &wanted, rule)),
    }
}

fn costs_points(package: &Package, rules: &CourseRules, failed: &[CheckId]) -> bool {
    let verdict = |id| {
        if failed.contains(id) {
            Verdict::Failed
        } else {
            Verdict::Passed
        }
    };
    let checks = package.checks.iter().map(|check| &check.id);
    let results = RunResults::Graded {
        checks: checks
            .map(|id| record(id.clone(), verdict(id), ""))
            .collect(),
        findings: Vec::new(),
    };
    score_results(package, rules, &results).percentage < Points::FULL
}

fn critical(package: &Package) -> Vec<CheckId> {
    package.rubric.critical().checks.iter().cloned().collect()
}

fn starter(course: &Course, package: &Package) -> Sources {
    samples::sources(course, &format!("templates/{}/", package.exercise.id))
}
