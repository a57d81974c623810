//! Shows what the files of an exercise lack for a new check, and accepts the samples' verdicts.

use super::{VerifyArgs, create_grader, print_details};
use crate::{CliError, Common, output, session};
use moulinette_authoring::verify::new_checks::{self, Trial};
use moulinette_authoring::verify::{Review, files};
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::{Course, Origin};
use moulinette_model::advise;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::rules::CourseRules;

/// Prints what the new tests of the exercise `id` need. `stored` is the `course` before its tests
/// were listed again. Returns `false` if the reference or a sample has an unexpected verdict.
pub(super) fn report(
    stored: &Course,
    course: &Course,
    id: &ExerciseId,
    args: &VerifyArgs,
    common: &Common,
) -> Result<bool, CliError> {
    // The rubric may not select the new tests yet. The caller reports all invalid files.
    let Some(catalog) = files::read_despite_rubric(course, id) else {
        return Ok(true);
    };
    let package = &catalog.packages[id];
    let checks = new_checks::find(stored, package);
    if checks.is_empty() {
        return Ok(true);
    }

    let names = Vec::from_iter(checks.iter().map(CheckId::to_string));
    output::print(&format!("{id} has new tests: {}", names.join(", ")))?;
    let review = Review::new(course, package, &catalog.rules);
    print_details(review.describe_warnings(package))?;

    let trial = run_trial(course, package, &catalog.rules, &checks, args, common)?;
    let lacks_verdicts = !trial.describe_unlisted().is_empty();
    if lacks_verdicts && trial.problems.is_empty() {
        let mut command = advise!("verify").value(id);
        for check in &checks {
            command = command.option("--accept", check);
        }
        print_details([format!("to accept these verdicts, run `{command}`")])?;
    }
    Ok(!lacks_verdicts && trial.problems.is_empty())
}

/// Prints the samples' verdicts for the checks of `--accept`, and adds the verdicts to the files of
/// `course`, in memory and on the disk. Returns `false` if a verdict cannot be accepted. The files
/// of that exercise then stay unchanged.
pub(super) fn accept(
    course: &mut Course,
    catalog: &Catalog,
    args: &VerifyArgs,
    common: &Common,
) -> Result<bool, CliError> {
    let root = match course.origin() {
        Origin::Directory(root) if course.has_samples() => root.clone(),
        _ => {
            return Err(CliError::usage(
                "`--accept` needs a course with samples; give `--course`",
            ));
        }
    };
    for id in &args.accept {
        if !catalog.packages.values().any(|it| has_check(it, id)) {
            return Err(CliError::usage(format!(
                "no selected exercise has the check `{id}`; write a whole ID, such as `spec/NAME`"
            )));
        }
    }

    let mut are_all_accepted = true;
    for (id, package) in &catalog.packages {
        let mut checks = args.accept.clone();
        checks.retain(|check| has_check(package, check));
        if checks.is_empty() {
            continue;
        }

        output::print(&format!("{id}: trying the new checks on the samples"))?;
        let trial = run_trial(course, package, &catalog.rules, &checks, args, common)?;
        if !trial.problems.is_empty() {
            are_all_accepted = false;
            continue;
        }

        for (path, text) in trial.complete_files(course) {
            fs_err::write(root.join(&path), &text).map_err(CliError::usage)?;
            output::print(&format!("wrote {path}"))?;
            course.insert(path, text);
        }
    }
    Ok(are_all_accepted)
}

fn has_check(package: &Package, id: &CheckId) -> bool {
    package.checks.iter().any(|check| check.id == *id)
}

/// Runs the `checks` on the reference and the samples, and prints the unexpected verdicts.
fn run_trial(
    course: &Course,
    package: &Package,
    rules: &CourseRules,
    checks: &[CheckId],
    args: &VerifyArgs,
    common: &Common,
) -> Result<Trial, CliError> {
    // The verification that follows says why this host cannot run the exercise.
    let grader = create_grader(course.clone(), args, common)?;
    if grader.unsupported(package).is_some() {
        return Ok(Trial::default());
    }

    let trial = session::run_interruptible(&grader, Trial::run(&grader, package, rules, checks))??;
    print_details(&trial.problems)?;
    print_details(trial.describe_unlisted())?;
    Ok(trial)
}
