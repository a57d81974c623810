//! The two cases that every exercise has: the reference gets full marks, and the template does not.

use super::case::VerifyCase;
use super::results::{self, Verdicts, score_results};
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// Returns the case that the reference gets full marks.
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
        judge: Box::new(|results| judge_reference(package, rules, results)),
    }
}

/// Describes the checks that the reference does not pass, or else the penalties that it gets.
fn judge_reference(package: &Package, rules: &CourseRules, results: &RunResults) -> Vec<String> {
    let mut wanted = Verdicts::new();
    for check in &package.checks {
        wanted.insert(check.id.clone(), Verdict::Passed);
    }
    let differences = results::differences(results, &wanted, "the reference must pass everything");
    if !differences.is_empty() {
        return differences;
    }

    let score = score_results(package, rules, results);
    let mark = score.percentage.number();
    if mark >= 100.0 {
        return Vec::new();
    }

    // Every check passed, so the points were lost to penalties. List the findings, such as
    // warnings, that caused them.
    let mut penalized = score.findings;
    penalized.retain(|finding| {
        score
            .penalties
            .iter()
            .any(|penalty| penalty.kind == finding.kind)
    });
    vec![format!(
        "the reference gets {mark} points; it must get 100, so correct it, or the penalties in the rubric{}",
        results::list_findings(&penalized)
    )]
}

/// Returns the case that the template fails a check. That of a specified exercise must compile,
/// and pass at most a tenth of the checks. Returns `None` if the template has no sources.
pub(super) fn template_case<'p>(course: &Course, package: &'p Package) -> Option<VerifyCase<'p>> {
    let sources = reference::starter(course, package);
    if sources.files.is_empty() {
        return None;
    }

    Some(VerifyCase {
        location: format!("templates/{}/", package.exercise.id),
        sources,
        scope: Scope::Unmeasured,
        compiles: package.is_specified(),
        judge: Box::new(|results| judge_template(package, results)),
    })
}

fn judge_template(package: &Package, results: &RunResults) -> Vec<String> {
    match results {
        RunResults::Graded { checks, .. } => judge_passes_of_template(package, checks),
        RunResults::BuildFailed { .. } if !package.is_specified() => Vec::new(),
        RunResults::BuildFailed { errors, .. } => {
            let error = results::first_error(errors);
            vec![format!("the template does not compile: {error}")]
        }
        RunResults::Refused { findings } => {
            let reasons = results::list_findings(findings);
            vec![format!("the template is refused:{reasons}")]
        }
        RunResults::Missing => vec!["the template is missing".to_owned()],
        RunResults::Unfinished { reason } => vec![reason.text.clone()],
    }
}

/// Returns a message if the template passes too many checks.
fn judge_passes_of_template(package: &Package, checks: &[CheckRecord]) -> Vec<String> {
    let mut passed = Vec::new();
    for check in checks {
        if check.verdict.earns() {
            passed.push(check.id.to_string());
        }
    }

    // A few checks need no work, such as those of a derived trait. More passes mean that the
    // template contains a solution, or that a check cannot fail.
    let passes_all = passed.len() == checks.len();
    let passes_over_a_tenth = passed.len() * 10 > checks.len();
    let passes_too_many = passes_all || (package.is_specified() && passes_over_a_tenth);
    if !passes_too_many {
        return Vec::new();
    }

    vec![format!(
        "the template passes {}: {}; leave the work to the student, or strengthen the checks",
        passed.len(),
        passed.join(", ")
    )]
}
