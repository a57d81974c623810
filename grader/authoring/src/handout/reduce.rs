//! Removes the checks that a handout leaves out, and scales the rubric to the remaining checks.

use super::HandoutError;
use moulinette_course::catalog::Package;
use moulinette_course::files::handout::Options;
use moulinette_model::ids::{CheckId, CheckKind};

/// Returns the exercise `whole` without the checks that the handout's `options` leave out, and with
/// its rubric scaled to the remaining checks.
///
/// # Errors
///
/// Fails if the remaining checks carry no points.
pub(super) fn package(whole: &Package, options: Options) -> Result<Package, HandoutError> {
    let mut dropped = Vec::new();
    for check in &whole.checks {
        let is_public_kind = check.id.kind().is_test() || check.id.kind() == CheckKind::Lint;
        let is_omitted_kind = options.public_only && !is_public_kind;
        if is_omitted_kind || is_omitted_test(whole, &check.id, options) {
            dropped.push(check.id.clone());
        }
    }

    let mut package = whole.clone();
    package.checks.retain(|check| !dropped.contains(&check.id));
    if options.public_only {
        let practised = &mut package.practice_checks;
        practised.retain(|check| check.id.kind().is_test());
    }
    if !options.secret_tests {
        package.suite.remove_secrets();
    }
    if dropped.is_empty() {
        return Ok(package);
    }

    // The key identifies the exercise in the cache of results. This subset gets a key of its own,
    // so that its results are not taken for those of the whole exercise.
    let digest = blake3::hash(format!("{} {dropped:?}", whole.key).as_bytes());
    package.key = format!("{:.16}", digest.to_hex());

    if package.checks.is_empty() {
        // If every test is secret, students can still check that their work is accepted.
        package.grade_only_compilation();
        return Ok(package);
    }

    let Some(rubric) = whole.rubric.without(&dropped) else {
        return Err(HandoutError::NoPoints {
            exercise: whole.exercise.id.clone(),
            public_only: options.public_only,
        });
    };
    package.rubric = rubric;
    Ok(package)
}

/// Returns the number of secret tests that the handout lacks.
pub(super) fn count_omitted_tests(whole: &Package, options: Options) -> usize {
    let checks = whole.checks.iter();
    checks
        .filter(|check| is_omitted_test(whole, &check.id, options))
        .count()
}

fn is_omitted_test(whole: &Package, check: &CheckId, options: Options) -> bool {
    !options.secret_tests && whole.suite.test(check).is_some_and(|test| test.is_secret)
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;

    #[test]
    fn a_public_handout_lets_students_practise_only_public_tests() {
        let course = moulinette_course::testing::built_in_course();
        let mut catalog = Catalog::read(&course, &["ex12".parse().unwrap()]).unwrap();
        let (_, whole) = catalog.packages.pop_first().unwrap();

        for public_only in [false, true] {
            let options = Options {
                public_only,
                full_rubrics: false,
                secret_tests: false,
            };
            let checks = package(&whole, options).unwrap().practice_checks;

            let has = |kind| checks.iter().any(|check| check.id.kind() == kind);
            assert!(has(CheckKind::Spec));
            assert_eq!(has(CheckKind::Hidden), !public_only);
        }
    }
}
