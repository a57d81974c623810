//! Finds the hidden checks that nothing is known to fail.
//!
//! Only declarations are read, so the result does not depend on which cases run. The cases then
//! confirm those declarations. Bugs do not count, because they name no check.

use std::collections::BTreeSet;

use super::mutants::Mutant;
use super::samples::Expected;
use moulinette_course::catalog::Package;
use moulinette_course::{Course, Origin, samples};
use moulinette_model::ids::CheckKind;
use moulinette_model::verdict::Verdict;

/// Returns the location and message of a problem for each hidden check that no mutant has in its
/// `caught_by` and that no sample lists as failing.
pub(super) fn problems(
    course: &Course,
    package: &Package,
    mutants: &[Mutant],
) -> Vec<(String, String)> {
    // The built-in course has its samples only in a checkout.
    if *course.origin() == Origin::Embedded && !course.has_samples() {
        return Vec::new();
    }
    let mut failed = failed_by_samples(course, package);
    let caught_by = mutants.iter().flat_map(|mutant| &mutant.declared.caught_by);
    failed.extend(caught_by.map(ToString::to_string));

    let location = format!("exercises/{}/mutants.toml", package.exercise.id);
    let ids = package.checks.iter().map(|check| &check.id);
    ids.filter(|id| id.kind() == CheckKind::Hidden && !failed.contains(&id.to_string()))
        .map(|id| format!("no mutant or sample fails `{id}`; add a mutant with it in `caught_by`"))
        .map(|message| (location.clone(), message))
        .collect()
}

/// Returns the keys of the verdicts for which a check runs and fails. `default` matches no check:
/// a sample that fails everything says nothing about any one of them.
fn failed_by_samples(course: &Course, package: &Package) -> BTreeSet<String> {
    let folder = format!("{}/{}", samples::FOLDER, package.exercise.id);
    // `samples::cases` reports invalid files.
    let read = |name: String| {
        let text = course.text(&format!("{folder}/{name}/{}", samples::EXPECTED))?;
        toml::from_str::<Expected>(&text).ok()
    };
    let fails = |verdict: &Verdict| {
        matches!(
            verdict,
            Verdict::Failed | Verdict::TimedOut | Verdict::Crashed | Verdict::Exhausted
        )
    };
    let all = course.entries(&folder).into_iter().filter_map(read);
    all.flat_map(|expected| expected.verdicts)
        .filter_map(|(key, verdict)| fails(&verdict).then_some(key))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::verify::mutants;
    use moulinette_course::catalog::Catalog;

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
        assert_eq!(
            problems(&course, package, &mutants),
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
            .filter_map(|(_, message)| message.split('`').nth(1));
        assert_eq!(
            named.collect::<Vec<_>>(),
            [passed, not_compiled, unlisted].map(ToString::to_string)
        );
    }
}
