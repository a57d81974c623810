//! Verifies an exercise that is unchanged since its record was written.

use super::print_details;
use crate::{CliError, output, session};
use moulinette_authoring::verify::{self, Review, Weaknesses};
use moulinette_course::catalog::{Catalog, Package};
use moulinette_engine::grade::Grader;

/// Checks the files of `package`, and judges the recorded `weaknesses` by the present rubric. Prints
/// the result, and returns whether the exercise is valid.
pub(super) fn verify(
    grader: &Grader,
    catalog: &Catalog,
    package: &Package,
    weaknesses: &Weaknesses,
) -> Result<bool, CliError> {
    let course = &grader.env.course;
    let review = Review::new(course, package, &catalog.rules);
    let is_complete = true;
    let assessment = weaknesses.assess(course, package, &catalog.rules, &review, is_complete);

    // New points or a lower penalty may let a starter that does not compile earn a mark.
    let mut problems = review.problems;
    if weaknesses.has_broken_starter() {
        let check = verify::check_errors_earn_nothing(grader, package);
        problems.extend(session::run_interruptible(grader, check)??);
    }

    let id = &package.exercise.id;
    let is_valid = problems.is_empty() && assessment.is_valid();
    if is_valid {
        output::print(&format!("{id} skipped: unchanged since it was found valid"))?;
    } else {
        output::print(&format!(
            "{id} NOT VALID: its code is unchanged, but its other files have problems"
        ))?;
    }
    print_details(&problems)?;
    print_details(&assessment.problem)?;
    print_details(assessment.warnings.lines())?;
    Ok(is_valid)
}
