//! Finds the hidden checks that nothing is known to fail.
//!
//! Only declarations are read, so the result does not depend on which cases run. The cases then
//! confirm those declarations.

use std::collections::BTreeSet;

use super::Problem;
use super::mutants::{self, Mutant};
use super::samples::Sample;
use moulinette_course::catalog::Package;
use moulinette_course::{Course, Origin};
use moulinette_model::ids::CheckKind;
use moulinette_model::verdict::Verdict;

/// Returns a problem for each hidden check that no mutant has in its `caught_by` and that no sample
/// lists as failing.
pub(super) fn problems(course: &Course, package: &Package, mutants: &[Mutant]) -> Vec<Problem> {
    // The built-in course has its samples only in a checkout.
    if *course.origin() == Origin::Embedded && !course.has_samples() {
        return Vec::new();
    }

    let mut failed = failed_by_samples(course, package);
    for mutant in mutants {
        failed.extend(mutant.declared.caught_by.iter().map(ToString::to_string));
    }

    let mut problems = Vec::new();
    for check in &package.checks {
        let id = &check.id;
        if id.kind() == CheckKind::Hidden && !failed.contains(&id.to_string()) {
            let message =
                format!("no mutant or sample fails `{id}`; add a mutant with it in `caught_by`");
            problems.push(Problem::new(mutants::path(&package.exercise.id), message));
        }
    }
    problems
}

/// Returns the keys of the verdicts for which a check runs and fails. `default` matches no check:
/// a sample that fails everything says nothing about any one of them.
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
    use moulinette_course::catalog::Catalog;
    use moulinette_course::embedded::{Blob, Embedded};
    use moulinette_course::samples;

    #[test]
    fn a_check_needs_a_mutant_or_a_sample_that_fails_it_by_name() {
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
            problems(&embedded_without_samples, package, &mutants),
            [],
            "the samples are unknown"
        );

        course.insert(
            format!("{}/ex00/slips/{}", samples::FOLDER, samples::EXPECTED),
            format!(
                "about = ''\npoints = {{ min = 0, max = 0 }}\n[verdicts]\ndefault = 'failed'\n'{failed}' = 'failed'\n\
                 '{timed_out}' = 'timed_out'\n'{passed}' = 'passed'\n'{not_compiled}' = 'not_compiled'"
            ),
        );
        let found = problems(&course, package, &mutants);
        let named = found
            .iter()
            .filter_map(|problem| problem.message.split('`').nth(1));
        assert_eq!(
            named.collect::<Vec<_>>(),
            [passed, not_compiled, unlisted].map(ToString::to_string)
        );
    }
}
