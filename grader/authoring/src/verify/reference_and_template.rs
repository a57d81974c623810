//! The two cases that every exercise has: the reference passes, and the template does not.

use super::case::{Outcome, VerifyCase};
use super::mutants;
use super::results::{self, Verdicts, score_results};
use super::warnings::{self, FULL_MARKS, Warning};
use super::weaknesses::PenalizedReference;
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_score::scorecard::ExerciseScore;
use moulinette_submission::load::Sources;

/// Returns the reference as a job for the command `verify`, which expects the reference to pass
/// every check other than the lints of course.toml.
pub(super) fn reference_case<'p>(
    course: &Course,
    package: &'p Package,
    rules: &'p CourseRules,
) -> VerifyCase<'p> {
    VerifyCase {
        location: format!("reference/{}", package.exercise.id),
        sources: reference::sources(course, package),
        scope: Scope::All,
        compiles: true,
        judge: Box::new(|results| judge_reference(rules, results)),
    }
}

/// Returns a message for each check that the reference must pass, but does not.
fn judge_reference(rules: &CourseRules, results: &RunResults) -> Vec<String> {
    let required = results::without_checks(results, &results::course_lints(rules));
    let rule = "the reference must pass everything";
    results::differences(&required, &Verdicts::new(), rule)
}

/// Returns a line for each budget, with the measurement of the `reference` and the limit.
pub(super) fn describe_budgets(reference: &Outcome) -> Vec<String> {
    let mut lines = Vec::new();
    for check in &reference.checks {
        if let Some(measurement) = &check.measurement {
            // Adding 0 turns a negative zero into 0.
            let value = (measurement.value * 100.0).round() / 100.0 + 0.0;
            lines.push(format!(
                "{}: the reference measures {value} ({}), and the limit is {}",
                check.id, measurement.unit, measurement.limit
            ));
        }
    }
    lines
}

/// Returns a warning for each lint of course.toml that the `reference`, which has its expected
/// results, does not pass. The instructor chooses those lints, and none makes a mark wrong.
pub(super) fn warn_of_lints(
    package: &Package,
    rules: &CourseRules,
    reference: &Outcome,
) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for check in score_outcome(package, rules, reference).checks {
        if !check.verdict.is_pass() {
            let message = "the reference does not pass this lint; correct the reference, or the lint \
                in course.toml";
            let warning = Warning::new("reference", &check.id, message);
            warnings.push(warning.with_detail(&check.detail));
        }
    }
    warnings
}

/// Returns a warning if the `reference` loses points to penalties, which the instructor chooses.
pub(super) fn warn_of_penalties(
    package: &Package,
    rules: &CourseRules,
    reference: &Outcome,
) -> Option<PenalizedReference> {
    let score = score_outcome(package, rules, reference);
    let kinds = Vec::from_iter(score.penalties.iter().map(|penalty| penalty.kind));
    let mut penalized = score.findings;
    penalized.retain(|finding| kinds.contains(&finding.kind));
    if penalized.is_empty() {
        return None;
    }

    let list = results::list_findings(&penalized);
    let message = format!(
        "the reference loses points; correct the reference, or the penalties in the rubric{list}"
    );
    Some(PenalizedReference {
        penalties: *package.rubric.penalties(),
        warning: Warning::new("reference", "penalties", message),
    })
}

fn score_outcome(package: &Package, rules: &CourseRules, outcome: &Outcome) -> ExerciseScore {
    let results = RunResults::graded(outcome.checks.clone(), outcome.findings.clone());
    score_results(package, rules, &results)
}

/// Returns the template (the starter) as a job for the command `verify`, which expects the template
/// to fail at least one check, and every check in `must_fail`. `must_fail` has the checks that no
/// mutant or sample fails. Returns `None` if the template has no sources.
///
/// If every check of the exercise names a requirement, the template may pass at most a third of
/// the checks.
pub(super) fn template_case<'p>(
    course: &Course,
    package: &'p Package,
    must_fail: Vec<CheckId>,
) -> Option<VerifyCase<'p>> {
    let sources = template_sources(course, package);
    if sources.files.is_empty() {
        return None;
    }

    // Budgets are slow to measure, so they are left out unless the template must fail one.
    let must_fail_budget = must_fail.iter().any(|id| id.kind() == CheckKind::Budget);
    let scope = if must_fail_budget {
        Scope::All
    } else {
        Scope::WithoutBudgets
    };
    Some(VerifyCase {
        location: template_location(package),
        sources,
        scope,
        compiles: package.is_specified(),
        judge: Box::new(move |results| judge_template(package, &must_fail, results)),
    })
}

/// Returns the starter as a student has it who has solved the earlier exercises.
pub(crate) fn template_sources(course: &Course, package: &Package) -> Sources {
    let mut sources = reference::starter_on_solved_labs(course, package);

    // A crate that is no exercise by itself may hold all the work of this exercise.
    let exercises = course.entries("exercises");
    let mut unsolved = reference::earlier(course, &package.exercise, "templates");
    unsolved.retain(|id, _| !exercises.contains(id));
    sources.path_crates.extend(unsolved);
    sources
}

/// Returns the location of the case that [`template_case`] returns.
pub(super) fn template_location(package: &Package) -> String {
    format!("templates/{}/", package.exercise.id)
}

/// Returns a message for each way in which the template's `results` break the rules of
/// [`template_case`].
fn judge_template(package: &Package, must_fail: &[CheckId], results: &RunResults) -> Vec<String> {
    let accepts_full_marks = package.exercise.accepted_warnings.contains_key(FULL_MARKS);
    match results {
        RunResults::Graded { checks, .. } if accepts_full_marks && passes_all(checks) => Vec::new(),
        RunResults::Graded { checks, .. } => {
            let mut messages = judge_passes_of_template(package, checks);
            messages.extend(describe_untested(package, must_fail, checks));
            messages
        }
        // The author may accept a compile error, so that error is a warning.
        RunResults::BuildFailed { .. } => Vec::new(),
        RunResults::Refused { findings } => {
            let reasons = results::list_findings(findings);
            vec![format!("the template is refused:{reasons}")]
        }
        RunResults::Missing => vec!["the template is missing".to_owned()],
        RunResults::Unfinished { reason } => vec![reason.text.clone()],
    }
}

/// Returns a message for each check of `must_fail` that the starter passes. `checks` has the
/// starter's results.
///
/// `must_fail` lists the checks that no mutant or sample fails. If the starter passes such a check
/// too, nothing shows that the check can fail at all.
fn describe_untested(
    package: &Package,
    must_fail: &[CheckId],
    checks: &[CheckRecord],
) -> Vec<String> {
    let path = mutants::path(&package.exercise.id);

    let mut messages = Vec::new();
    for CheckRecord { id, verdict, .. } in checks {
        if verdict.is_pass() && must_fail.contains(id) {
            messages.push(format!(
                "the template passes `{id}`, and no mutant or sample fails it; strengthen the check, or add a mutant to `{path}` with it in `caught_by`"
            ));
        }
    }
    messages
}

/// Returns a message if the template (the starter) passes too many checks, and otherwise no
/// message. `checks` has the template's results.
///
/// Passing all checks is always too many. If the exercise is "specified", which means that its
/// checks name requirements, more than a third is too many.
fn judge_passes_of_template(package: &Package, checks: &[CheckRecord]) -> Vec<String> {
    let mut passed = Vec::new();
    for check in checks {
        // A verdict "earns" if it gives the check's points.
        if check.verdict.is_pass() {
            passed.push(check.id.to_string());
        }
    }

    // Some checks need no work, such as those that only name types. More passes mean that the
    // template contains a solution, or that a check cannot fail.
    // No starter passes a lint, so lints do not count.
    let ids = checks.iter().map(|check| &check.id);
    let total = ids.filter(|id| id.kind() != CheckKind::Lint).count();

    let passes_over_a_third = passed.len() * 3 > total;
    let passes_too_many = passes_all(checks) || (package.is_specified() && passes_over_a_third);
    if !passes_too_many {
        return Vec::new();
    }

    let mut message = format!(
        "the template passes {}: {}; leave the work to the student, or strengthen the checks",
        passed.len(),
        passed.join(", ")
    );
    if passes_all(checks) {
        let advice = warnings::describe_acceptance(FULL_MARKS, &package.exercise);
        message += &format!(", or {advice}");
    }
    vec![message]
}

/// Returns whether the starter's `checks` have all passed, apart from the lints.
pub(super) fn passes_all(checks: &[CheckRecord]) -> bool {
    let mut others: Vec<&CheckRecord> = checks.iter().collect();
    others.retain(|check| check.id.kind() != CheckKind::Lint);
    !others.is_empty() && others.iter().all(|check| check.verdict.is_pass())
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;
    use moulinette_engine::run::checks::record;
    use moulinette_model::verdict::Verdict;

    #[test]
    fn template_must_fail_the_checks_that_nothing_else_fails() {
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, &["ex00".parse().unwrap()]).unwrap();
        let package = catalog.packages.values().next().unwrap();
        let budget: CheckId = "budget/merge-growth".parse().unwrap();
        let case = template_case(&course, package, vec![budget.clone()]).unwrap();
        let judge = |of_budget| {
            let mut checks = Vec::new();
            for check in &package.checks {
                let is_budget = check.id == budget;
                let verdict = if is_budget {
                    of_budget
                } else {
                    Verdict::Failed
                };
                checks.push(record(check.id.clone(), verdict, ""));
            }
            let findings = Vec::new();
            (case.judge)(&RunResults::graded(checks, findings))
        };

        assert!(case.scope.contains(&budget));
        assert_eq!(judge(Verdict::Failed), [""; 0]);
        assert!(judge(Verdict::Passed)[0].contains("passes `budget/merge-growth`, and no mutant"));
    }
}
