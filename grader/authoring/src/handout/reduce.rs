//! Removes the checks that a handout leaves out, and scales the rubric to the others.

use std::io;

use moulinette_course::catalog::Package;
use moulinette_course::handout::Options;
use moulinette_course::suite::Test;
use moulinette_course::{config, skeleton};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::CheckKind;
use moulinette_model::rubric::Rubric;
use moulinette_model::rules::CourseRules;

/// Returns the exercise as the handout has it, and the number of secret tests that it lacks.
///
/// # Errors
///
/// Fails if the remaining checks carry no points.
pub(super) fn package(whole: &Package, options: Options) -> io::Result<(Package, usize)> {
    let (id, mut package) = (&whole.exercise.id, whole.clone());
    let is_secret = |check: &CheckInfo| {
        !options.secret_tests
            && whole
                .suite
                .test(&check.id)
                .is_some_and(|test| test.is_secret)
    };
    let is_hidden = |check: &CheckInfo| options.public_only && check.id.kind() != CheckKind::Spec;
    let dropped = package
        .checks
        .extract_if(.., |check| is_secret(check) || is_hidden(check));
    let dropped: Vec<_> = dropped.map(|check| check.id).collect();
    let omitted = whole.checks.iter().filter(|check| is_secret(check)).count();
    if !options.secret_tests {
        package.suite.remove_secrets();
    }
    if dropped.is_empty() {
        return Ok((package, 0));
    }
    // Results for this subset must not be cached as those of the whole exercise.
    package.key = format!(
        "{:.16}",
        blake3::hash(format!("{} {dropped:?}", whole.key).as_bytes()).to_hex()
    );
    if package.checks.is_empty() {
        // If every test is secret, students can still check that their work is accepted.
        let (test, check) = Test::compiles();
        (package.suite.tests, package.checks) = (vec![test], vec![check]);
        let rubric = config::rubric(
            "",
            &skeleton::rubric(id),
            id,
            &package.checks,
            &CourseRules::default(),
        );
        let criteria = rubric
            .expect("the rubric selects every check")
            .criteria()
            .to_vec();
        package.rubric = Rubric::new(id.clone(), criteria, *whole.rubric.penalties())
            .expect("the criteria are valid");
        return Ok((package, omitted));
    }
    package.rubric = whole.rubric.without(&dropped).ok_or_else(|| {
        let option = if options.public_only {
            " or drop --public-only"
        } else {
            ""
        };
        io::Error::other(format!(
            "the published checks of {id} carry no points; leave it out{option}"
        ))
    })?;
    Ok((package, omitted))
}
