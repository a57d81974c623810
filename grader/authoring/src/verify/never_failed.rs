//! Finds the hidden checks and budgets that no mutant or sample is declared to fail.
//!
//! The template must fail each of these checks, since a check that nothing fails is itself
//! untested. Only the declarations are read, so the result does not depend on which cases are run.
//! Running the cases then confirms the declarations.

use std::collections::BTreeSet;

use super::mutants::Mutant;
use super::samples::Sample;
use moulinette_course::catalog::Package;
use moulinette_course::{Course, Origin};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::verdict::Verdict;

/// Returns each hidden check and budget that no mutant has in its `caught_by` and that no sample
/// lists as failing.
pub(super) fn checks(course: &Course, package: &Package, mutants: &[Mutant]) -> Vec<CheckId> {
    // The built-in course has its samples only in a checkout.
    if *course.origin() == Origin::Embedded && !course.has_samples() {
        return Vec::new();
    }

    let mut failed = failed_by_samples(course, package);
    for mutant in mutants {
        failed.extend(mutant.declared.caught_by.iter().map(ToString::to_string));
    }

    let mut never_failed = Vec::new();
    for check in &package.checks {
        let needs_failure = matches!(check.id.kind(), CheckKind::Hidden | CheckKind::Budget);
        if needs_failure && !failed.contains(&check.id.to_string()) {
            never_failed.push(check.id.clone());
        }
    }
    never_failed
}

/// Returns the IDs of the checks that some sample expects to run and fail, according to the table
/// `[verdicts]` of its expected.toml.
///
/// The set may also contain the table's key `default`, which matches no check. A sample that fails
/// everything proves nothing about any single check.
fn failed_by_samples(course: &Course, package: &Package) -> BTreeSet<String> {
    let mut failed = BTreeSet::new();
    for sample in Sample::all(course, &package.exercise.id) {
        // `samples::cases` reports invalid files.
        let Ok(expected) = sample.read_expected(course) else {
            continue;
        };
        for (key, verdict) in expected.verdicts {
            let runs_and_fails = matches!(
                verdict,
                Verdict::Failed | Verdict::TimedOut | Verdict::Crashed | Verdict::Exhausted
            );
            if runs_and_fails {
                failed.insert(key);
            }
        }
    }
    failed
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use crate::verify::mutants;
    use moulinette_course::catalog::Catalog;
    use moulinette_course::files::embedded::{Blob, Embedded};

    #[test]
    fn only_a_mutant_or_a_sample_that_names_a_check_fails_it() {
        let mut course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, &["ex00".parse().unwrap()]).unwrap();
        let package = catalog.packages.values().next().unwrap();
        let mut mutants = mutants::read(&course, package).unwrap();
        let ids = package.checks.iter().map(|check| check.id.clone());
        let hidden: Vec<_> = ids.filter(|id| id.kind() == CheckKind::Hidden).collect();
        let [
            failed,
            timed_out,
            passed,
            not_compiled,
            unlisted,
            caught @ ..,
        ] = hidden.as_slice()
        else {
            panic!("{hidden:?}");
        };

        mutants.truncate(1);
        mutants[0].declared.caught_by = caught.to_vec();
        let embedded_without_samples = Course::embedded(Embedded {
            runtimes: Blob::default(),
            course: Blob::default(),
        });
        assert_eq!(
            checks(&embedded_without_samples, package, &mutants),
            [],
            "the samples are unknown"
        );

        course.insert(
            format!("{}/ex00/slips/{}", samples::FOLDER, samples::EXPECTED),
            format!(
                "about = ''\n[verdicts]\ndefault = 'failed'\n'{failed}' = 'failed'\n\
                 '{timed_out}' = 'timed_out'\n'{passed}' = 'passed'\n'{not_compiled}' = 'not_compiled'"
            ),
        );
        let found = checks(&course, package, &mutants);
        let (budgets, hidden): (Vec<_>, Vec<_>) =
            found.iter().partition(|id| id.kind() == CheckKind::Budget);
        assert_eq!(hidden, [passed, not_compiled, unlisted]);
        assert!(!budgets.is_empty());
    }
}
