//! The command `verify`, which checks that the course is valid.

use std::fmt::Display;

use clap::Args;

use super::{CliError, Common, Exit, output, selection, session};
use moulinette_authoring::leaks;
use moulinette_authoring::verify::concepts::Coverage;
use moulinette_authoring::verify::{self, Problem, Review, Selection, Unchanged, Verification};
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::suite::listing::Listing;
use moulinette_course::{Course, Origin};
use moulinette_engine::grade::{Grader, listing};
use moulinette_engine::run::RunOptions;
use moulinette_model::ids::{CheckId, ExerciseId};
use sandbox::SandboxMode;

mod new_checks;
mod records;
mod shard;
mod skipped;
mod workflows;

use records::Records;
use shard::Shard;

/// The arguments of `moulinette verify`.
#[derive(Debug, Args)]
pub struct VerifyArgs {
    #[command(flatten)]
    exercises: selection::Named,
    /// Skip the exercises that are unchanged since they were last found valid
    #[arg(long, conflicts_with_all = ["mutants", "seeds", "patterns", "no_cache"])]
    changed: bool,
    /// Run no code: only name the exercises that would be verified
    #[arg(long, conflicts_with_all = ["accept", "mutants", "seeds", "patterns"])]
    dry_run: bool,
    /// Show the samples' verdicts for the new check ID, and add them to each expected.toml. Can
    /// be repeated
    #[arg(long, value_name = "ID", conflicts_with = "seeds")]
    accept: Vec<CheckId>,
    /// Also grade generated mutants of the references (needs the cargo-mutants program)
    #[arg(long)]
    mutants: bool,
    /// Only check that, on N other seeds, safety mutants are capped and correct samples pass
    #[arg(long, value_name = "N", conflicts_with = "mutants", value_parser = clap::value_parser!(u16).range(1..))]
    seeds: Option<u16>,
    /// Run only the mutants and samples whose name contains TEXT, or the case `reference`,
    /// `template`, `core`, `stages` or `lazy`. Can be repeated
    #[arg(long = "case", value_name = "TEXT", conflicts_with = "mutants")]
    patterns: Vec<String>,
    /// Verify only every Nth exercise, starting with the Kth, so that N jobs can share the work
    #[arg(long, value_name = "K/N", conflicts_with = "seeds")]
    shard: Option<Shard>,
    /// Ignore cached results
    #[arg(long)]
    no_cache: bool,
    /// The number of parallel jobs [default: the number of cores]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    jobs: Option<u16>,
}

/// Runs the command `verify`: checks that the references, starters, mutants and samples of the
/// selected exercises get their expected results, and prints the problems. Returns `Exit::Below` if
/// there are any problems.
pub(super) fn run(args: &VerifyArgs, common: &Common) -> Result<Exit, CliError> {
    if common.course.is_none() && session::handout_root().is_some() {
        return Err(super::handout::needs_solutions("verify"));
    }
    announce("reading the course", common);

    let stored_course = super::sample::course_with_samples(common)?;
    let named = args.exercises.ids(&stored_course)?;
    let mut selected = selection::exercises(&stored_course, &named, common)?;
    if args.dry_run
        && let Some(listed) = print_unlisted(&stored_course, &selected)?
    {
        if listed.is_empty() {
            return Ok(Exit::Done);
        }
        selected = listed;
    }

    // Bring each outdated `tests.lock`, the list of an exercise's tests, up to date.
    let listed = selection::with_listings(&stored_course, &selected, common);
    if listed.is_err() {
        print_remaining_problems(&stored_course, &selected)?;
    }
    let (mut course, newly_listed) = listed?;
    for id in &newly_listed {
        save_listing(&course, id, common)?;
    }

    // Also verify the checks of extensions, even if course.toml switches extensions off.
    let catalog = Catalog::read_with_extensions(&course, &selected);

    // An author who adds a check learns of all that the check needs before any mutant runs.
    let mut are_samples_ready = true;
    if !args.accept.is_empty() {
        if let Ok(catalog) = &catalog {
            are_samples_ready = new_checks::accept(&mut course, catalog, args, common)?;
        }
    } else if args.patterns.is_empty() && args.seeds.is_none() && common.assignment.is_none() {
        for id in &newly_listed {
            are_samples_ready &= new_checks::report(&stored_course, &course, id, args, common)?;
        }
    }

    if catalog.is_err() || !are_samples_ready {
        for problem in verify::files::problems_without_rubrics(&course, &selected) {
            output::print(&problem.to_string())?;
        }
    }
    let catalog = catalog?;
    if !are_samples_ready {
        output::print("no other check or mutant was run")?;
        return Ok(Exit::Below);
    }

    let grader = create_grader(course, args, common)?;
    if let Some(line) = workflows::compare_rust(&grader) {
        output::print(&line)?;
    }
    if let Some(line) = verify::describe_unlocked_general(&grader.env.course) {
        output::print(&line)?;
    }

    // With `--seeds`, mutants and samples are graded on that many seeds, in place of the usual
    // verification.
    let mut is_valid = match args.seeds {
        Some(seeds) => verify_seeds(&grader, &catalog, seeds.into(), &args.patterns)?,
        None => verify_exercises(&grader, &catalog, args, common)?,
    };
    if args.seeds.is_none() {
        is_valid &= verify_concepts(&catalog, selected == selection::ALL_EXERCISES, args)?;
    }

    if !grader.env.course.has_samples() {
        let reason = match common.course {
            Some(_) => "samples are optional, and the course has none in `tests/submissions`",
            None => super::sample::NO_SAMPLES,
        };
        output::print(&format!("no samples were checked: {reason}"))?;
    }
    Ok(if is_valid { Exit::Done } else { Exit::Below })
}

fn create_grader(course: Course, args: &VerifyArgs, common: &Common) -> Result<Grader, CliError> {
    let machine = session::Machine::new(common, SandboxMode::Auto)?;
    let options = RunOptions::default();
    Ok(machine.into_grader(course, common, args.jobs, options, args.no_cache))
}

/// Prints each of `lines`, indented.
fn print_details(lines: impl IntoIterator<Item = impl Display>) -> Result<(), CliError> {
    for line in lines {
        output::print(&format!("  {line}"))?;
    }
    Ok(())
}

/// Prints the line of `--dry-run` for an exercise that needs verification. `.ci/gate` reads it.
fn print_pending(id: &ExerciseId) -> Result<(), CliError> {
    output::print(&format!("{id} would be verified"))
}

/// Names the `selected` exercises whose `tests.lock` is out of date, since they cannot be read without
/// compiling them. If there are any, returns the other exercises.
fn print_unlisted(
    course: &Course,
    selected: &[ExerciseId],
) -> Result<Option<Vec<ExerciseId>>, CliError> {
    let mut others = selected.to_vec();
    if selected == selection::ALL_EXERCISES {
        let names = course.entries("exercises");
        others = names.iter().filter_map(|name| name.parse().ok()).collect();
    }

    let unlisted = listing::stale(course, selected);
    for package in &unlisted {
        print_pending(&package.exercise.id)?;
        others.retain(|id| *id != package.exercise.id);
    }
    Ok((!unlisted.is_empty()).then_some(others))
}

/// Prints the other problems of the `selected` exercises, whose tests could not be listed.
fn print_remaining_problems(course: &Course, selected: &[ExerciseId]) -> Result<(), CliError> {
    for problem in verify::files::problems_without_rubrics(course, selected) {
        output::print(&problem.to_string())?;
    }

    if let Err(mut invalid) = Catalog::read_with_extensions(course, selected) {
        // The caller's error already says why `tests.lock` is out of date.
        invalid.0.retain(|it| !it.file.ends_with("tests.lock"));
        for problem in invalid.0 {
            output::print(&problem.to_string())?;
        }
    }
    Ok(())
}

/// Verifies each exercise of `catalog`, and prints the results. Returns whether all exercises are
/// valid.
///
/// To verify an exercise is to grade its reference, its starter, its mutants (the reference with a
/// deliberate mistake, which the checks must catch) and its samples (example submissions), and to
/// compare the results with the expected ones. `--case` (`args.patterns`) selects among these by
/// name.
fn verify_exercises(
    grader: &Grader,
    catalog: &Catalog,
    args: &VerifyArgs,
    common: &Common,
) -> Result<bool, CliError> {
    let selection = Selection {
        patterns: &args.patterns,
    };

    let is_full_run = common.assignment.is_none() && args.patterns.is_empty();
    let mut are_all_valid = true;

    // For each exercise that was verified, whether `--case` has selected anything.
    let mut selections = Vec::new();

    // The number of mutants for which a test was tried.
    let mut mutants = 0;

    // The number of mutants whose report offers a Rust test that fails on the mutant and passes on
    // the reference.
    let mut proven_tests = 0;
    for (index, package) in catalog.packages.values().enumerate() {
        if args.shard.is_some_and(|shard| !shard.contains(index)) {
            continue;
        }

        let id = &package.exercise.id;
        let records = Records::read(grader, package);
        if args.changed
            && let Some(records) = &records
            && let Some(weaknesses) = records.find_verified(grader, package)
        {
            are_all_valid &= skipped::verify(grader, catalog, package, weaknesses)?;
            continue;
        }

        if args.dry_run {
            print_pending(id)?;
            print_details(records.as_ref().and_then(Records::describe_changes))?;
            continue;
        }

        let position = format!("{} of {}", index + 1, catalog.packages.len());
        announce(&format!("{id}: verifying exercise {position}"), common);

        // If `--assignment` counts only some tests of the exercise, verify only that part. The
        // reference may not yet pass the tests of later assignments.
        if let Some(name) = &common.assignment
            && counts_only_some_tests(package, name)
        {
            let search = verify::find_leaks(grader, package);
            let leaks = session::run_interruptible(grader, search)??;
            are_all_valid &= verify_part(grader, catalog, package, name, leaks)?;
            continue;
        }

        // Grading takes minutes, in which the author can already correct the files.
        let review = Review::new(&grader.env.course, package, &catalog.rules);
        if !review.problems.is_empty() {
            output::print(&format!("{id} has problems in its files:"))?;
            print_details(&review.problems)?;
        }

        let earlier = records.as_ref().and_then(Records::earlier_weaknesses);
        let verify_without = |unchanged: &Unchanged| -> Result<Verification, CliError> {
            let rules = &catalog.rules;
            let work = verify::exercise(
                grader, package, rules, selection, &review, earlier, unchanged,
            );
            Ok(session::run_interruptible(grader, work)??)
        };

        let trusted = records.as_ref().filter(|_| args.changed && is_full_run);
        let unchanged = trusted.map(|it| it.find_unchanged(&grader.env.course));
        let mut verification = verify_without(&unchanged.unwrap_or_default())?;

        // Some demands concern all the results of a sample, so a part can only show that all is well.
        if verification.is_narrowed && !verification.problems.is_empty() {
            verification = verify_without(&Unchanged::default())?;
        }
        selections.push(verification.has_graded);

        let assessment = &verification.assessment;
        let is_whole_valid =
            review.problems.is_empty() && verification.problems.is_empty() && assessment.is_valid();
        let mut are_results_right = verification.problems.is_empty();
        if let Some(count) = verification.proven_tests {
            mutants += verification.mutants.total;
            proven_tests += count;
        }

        output::print(&summarize(
            package,
            &verification,
            selection,
            is_whole_valid,
        ))?;
        print_notes(&grader.env.course, package)?;
        print_details(&verification.budget_figures)?;
        print_details(&assessment.lazy_line)?;
        print_details(&verification.problems)?;
        print_details(&assessment.problem)?;
        if args.changed || !is_whole_valid {
            print_details(records.as_ref().and_then(Records::describe_changes))?;
        }
        print_details(assessment.warnings.lines())?;

        // Unless `--assignment` or `--case` was given, also verify the parts that count without
        // extensions and in each assignment. No list of leaks is passed, since the verification
        // above covers the whole exercise.
        if is_full_run {
            let mut required = package.clone();
            required.drop_extensions(&grader.env.course)?;
            if required.checks.len() < package.checks.len() {
                let label = "without extensions";
                are_results_right &= verify_subset(grader, catalog, &required, label, Vec::new())?;
            }

            for name in package.parts.keys() {
                if counts_only_some_tests(package, name) {
                    are_results_right &= verify_part(grader, catalog, package, name, Vec::new())?;
                }
            }
        }

        let is_valid = is_whole_valid && are_results_right;
        are_all_valid &= is_valid;

        // A record is about the course's own rubrics, and a host that can run the exercise.
        let is_conclusive =
            is_full_run && common.rubrics.is_none() && grader.unsupported(package).is_none();
        if is_conclusive && let Some(records) = &records {
            if is_valid {
                records.write(&verification.weaknesses, common)?;
            } else if !are_results_right {
                records.remove(common)?;
            }
        }

        // The mutants above are written by hand, and `--mutants` adds generated ones. They need a
        // valid exercise, because a check that the reference fails would seem to catch them all.
        if args.mutants && is_whole_valid {
            are_all_valid &= verify_generated_mutants(grader, package)?;
        } else if args.mutants {
            output::print("  generated mutants are tried once the exercise is valid")?;
        }
    }

    let selects_nothing = !selections.is_empty() && !selections.contains(&true);
    if are_all_valid && selects_nothing {
        return Err(CliError::Usage(
            "`--case` selects no case; give a part of the name of a mutant or a sample".to_owned(),
        ));
    }

    // Print the share of mutants with a proven test, which is a test that fails on the mutant and
    // passes on the reference. Nothing is printed if no mutant's test was tried.
    if let Some(percent) = (100 * proven_tests).checked_div(mutants) {
        output::print(&format!(
            "reports offer a complete test for {proven_tests} of {mutants} mutants ({percent} %)"
        ))?;
    }
    Ok(are_all_valid)
}

/// Prints a line of progress, unless `--quiet` is set.
fn announce(step: &str, common: &Common) {
    if !common.quiet {
        output::progress(step);
    }
}

/// Returns whether `assignment` counts only some of the tests of the exercise.
fn counts_only_some_tests(package: &Package, assignment: &str) -> bool {
    let part = package.parts.get(assignment);
    part.is_some_and(|part| !part.tests.is_empty())
}

/// Prints facts about an exercise that are no problems, but that its author may not expect.
fn print_notes(course: &Course, package: &Package) -> Result<(), CliError> {
    let id = &package.exercise.id;

    // Mention functions that look like tests, but that the compiler did not list as such.
    if let Some(unlisted) = package.suite.describe_unlisted(course, id) {
        output::print(&format!("  note: {unlisted}"))?;
    }

    // If the grader chose the files to publish by observing the tests, show its choice.
    if package.suite.needs_observation() {
        print_details(leaks::describe_files(course, package))?;
    }
    Ok(())
}

/// Verifies the tests of `package` that the assignment `name` counts, and prints the result.
/// Returns whether that part of the exercise is valid. `problems` has the problems that the caller
/// has found so far, which are printed too.
fn verify_part(
    grader: &Grader,
    catalog: &Catalog,
    package: &Package,
    name: &str,
    problems: Vec<Problem>,
) -> Result<bool, CliError> {
    let part = package.part(name).map_err(CliError::usage)?;
    verify_subset(grader, catalog, &part, &format!("in `{name}`"), problems)
}

/// Verifies `part`, an exercise with only some of its checks, like [`verify_part`]. `label` says
/// which checks those are.
fn verify_subset(
    grader: &Grader,
    catalog: &Catalog,
    part: &Package,
    label: &str,
    mut problems: Vec<Problem>,
) -> Result<bool, CliError> {
    let work = verify::part(grader, part, &catalog.rules);
    let verification = session::run_interruptible(grader, work)??;
    problems.extend(verification.problems);

    let id = &part.exercise.id;
    let checks = moulinette_report::count(part.checks.len(), "check");
    let is_valid = problems.is_empty();
    let state = if is_valid { "valid" } else { "NOT VALID" };
    output::print(&format!("{id} {label} {state}: {checks}"))?;
    print_details(problems)?;
    for warning in verification.warnings {
        output::print(&format!("  warning: {warning}"))?;
    }
    Ok(is_valid)
}

/// Returns the line that sums up the `verification` of an exercise by the command `verify`. The
/// counts of mutants and samples are left out if none were graded:
///
/// ```text
/// ex00 valid: 6/6 mutants caught, 5 with a proven test, 20 checks; 8 results from the cache
/// ```
fn summarize(
    package: &Package,
    verification: &Verification,
    selection: Selection<'_>,
    is_valid: bool,
) -> String {
    let state = if !is_valid {
        "NOT VALID"
    } else if selection.patterns.is_empty() {
        "valid"
    } else {
        "valid in the selected cases"
    };
    let mut line = format!("{} {state}: ", package.exercise.id);

    // A mutant is the reference solution with a deliberate mistake. It has a proven test if the
    // report offers a Rust test that fails on the mutant and passes on the reference.
    if verification.mutants.total > 0 {
        line += &format!("{} mutants caught, ", verification.mutants);
        if let Some(count) = verification.proven_tests {
            line += &format!("{count} with a proven test, ");
        }
    }

    if verification.cap_cases.total > 0 {
        line += &format!(
            "{} keep or violate the invariants as declared, ",
            verification.cap_cases
        );
    }
    if verification.samples.total > 0 {
        line += &format!("{} samples as expected, ", verification.samples);
    }
    match package.checks.len() {
        1 => line += "1 check",
        count => line += &format!("{count} checks"),
    }

    // Count the tests with `#[ignore]`, which are graded only if exercise.toml asks for that.
    let programs = package.suite.listing.programs.iter();
    let ignored_tests: usize = programs.map(|program| program.ignored.len()).sum();
    let grades_ignored_tests = package.exercise.tests.ignored;
    if ignored_tests > 0 && !grades_ignored_tests {
        line += &format!("; {ignored_tests} ignored tests are not graded");
    }

    if !package.suite.skipped.is_empty() {
        line += &format!("; {} skipped", package.suite.skipped.len());
    }
    if verification.cached > 0 {
        let results = moulinette_report::count(verification.cached, "result");
        line += &format!("; {results} from the cache");
    }
    if verification.is_narrowed {
        line += "; unchanged checks were not repeated";
    }
    line
}

/// Grades the mutants that cargo-mutants generates, and prints the results. Returns whether enough
/// of them are caught.
fn verify_generated_mutants(grader: &Grader, package: &Package) -> Result<bool, CliError> {
    let generated = session::run_interruptible(grader, verify::generated::run(grader, package))?
        .map_err(|error| CliError::Failed(error.to_string()))?;
    output::print(&generated.to_string())?;
    Ok(generated.is_enough())
}

/// Runs each exercise on the seeds 1 to `seeds`, and prints the results. Returns whether every
/// seed gave the expected results. `patterns` are the values of `--case`.
fn verify_seeds(
    grader: &Grader,
    catalog: &Catalog,
    seeds: u64,
    patterns: &[String],
) -> Result<bool, CliError> {
    let selection = Selection { patterns };

    let mut is_valid = true;
    for (id, package) in &catalog.packages {
        let work = verify::seeds::run(grader, package, seeds, selection);
        let report = session::run_interruptible(grader, work)??;
        is_valid &= report.problems.is_empty();
        output::print(&format!("{id}: {report}"))?;
    }
    Ok(is_valid)
}

/// Prints the problems of the concepts and, if every exercise was verified, how many concepts have
/// checks. Returns whether there are no problems.
fn verify_concepts(
    catalog: &Catalog,
    is_whole_course: bool,
    args: &VerifyArgs,
) -> Result<bool, CliError> {
    let coverage = if is_whole_course {
        Coverage::of(catalog)
    } else {
        Coverage::of_named_concepts(catalog)
    };
    let has_verified_all = is_whole_course && !args.changed;
    if (has_verified_all && coverage.total > 0) || !coverage.problems.is_empty() {
        output::print(&coverage.to_string())?;
    }
    Ok(coverage.problems.is_empty())
}

/// Writes an exercise's updated `tests.lock` into the course's directory. A failure is only a
/// warning, because grading can list the tests again.
fn save_listing(course: &Course, id: &ExerciseId, common: &Common) -> Result<(), CliError> {
    let Origin::Directory(root) = course.origin() else {
        return Ok(());
    };

    let path = Listing::path(id);
    match fs_err::write(root.join(&path), course.bytes(&path).unwrap_or_default()) {
        Ok(()) => output::print(&format!("wrote {path}"))?,
        Err(error) => output::warn(&format!("the list of tests was not saved: {error}"), common),
    }
    Ok(())
}
