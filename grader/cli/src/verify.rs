//! `moulinette verify`: checks that the course is valid.

use clap::Args;

use super::{CliError, Common, Exit, output, selection, session};
use moulinette_authoring::verify;
use moulinette_authoring::verify::concepts::Coverage;
use moulinette_course::catalog::Catalog;
use moulinette_course::listing::Listing;
use moulinette_course::{Course, Origin};
use moulinette_engine::run::RunOptions;
use moulinette_model::ids::ExerciseId;
use sandbox::SandboxMode;

/// The arguments of `moulinette verify`.
#[derive(Debug, Args)]
pub struct VerifyArgs {
    #[command(flatten)]
    exercises: selection::Named,
    /// Also grade generated mutants of the references (needs the cargo-mutants program)
    #[arg(long)]
    mutants: bool,
    /// Only check that, on N other seeds, safety mutants are capped and correct samples pass
    #[arg(long, value_name = "N", conflicts_with_all = ["mutants", "one_in"], value_parser = clap::value_parser!(u16).range(1..))]
    seeds: Option<u16>,
    /// Run one in N mutants and samples, to speed up CI
    #[arg(long, value_name = "N", default_value_t = 1, hide_default_value = true, value_parser = clap::value_parser!(u16).range(1..))]
    one_in: u16,
    /// With --one-in, the share to run. Any N consecutive values of K together run every case once
    #[arg(long, value_name = "K", default_value_t = 0, requires = "one_in")]
    share: u64,
    /// Run only the mutants and samples whose name contains TEXT, or the case `reference`,
    /// `template` or `core`. Can be repeated
    #[arg(long = "case", value_name = "TEXT", conflicts_with_all = ["mutants", "seeds"])]
    patterns: Vec<String>,
    /// Ignore cached results
    #[arg(long)]
    no_cache: bool,
    /// The number of parallel jobs [default: the number of cores]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    jobs: Option<u16>,
}

/// Verifies exercises one after another and prints their problems.
pub(super) fn run(args: &VerifyArgs, common: &Common) -> Result<Exit, CliError> {
    if common.course.is_none() && session::handout_root().is_some() {
        return Err(super::handout::needs_solutions("verify"));
    }
    // Inside a course, its author means the files on disk rather than the built-in course.
    let common = &Common {
        course: common.course.clone().or_else(super::new::enclosing_course),
        ..common.clone()
    };
    let course = super::sample::course_with_samples(common)?;
    let selected = selection::exercises(&course, &args.exercises.ids(), common)?;
    let (course, listed) = selection::with_listings(&course, &selected, common)?;
    for id in listed {
        save_listing(&course, &id, common)?;
    }
    let catalog = Catalog::read_with_extensions(&course, &selected)?;
    let machine = session::Machine::new(common, SandboxMode::Auto)?;
    let grader = machine.into_grader(
        course,
        common,
        args.jobs,
        RunOptions::default(),
        args.no_cache,
    );
    let one_in = u64::from(args.one_in);
    if one_in > 1 {
        output::print(&format!(
            "running one in {one_in} mutants and samples; omit `--one-in` to run all"
        ))?;
    }
    let cases = verify::Selection {
        one_in,
        share: args.share,
        patterns: &args.patterns,
    };
    let mut valid = true;
    let (mut all_tests, mut all_mutants) = (0, 0);
    for (id, package) in &catalog.packages {
        if let Some(seeds) = args.seeds {
            let report = session::run_interruptible(
                &grader,
                verify::seeds::run(&grader, package, seeds.into()),
            )??;
            valid &= report.problems.is_empty();
            output::print(&format!("{id}: {report}"))?;
            continue;
        }
        let verification = session::run_interruptible(
            &grader,
            verify::exercise(&grader, package, &catalog.rules, cases),
        )??;
        let ((mutants, caught), (samples, right)) = (verification.mutants, verification.samples);
        let tests = verification.tests;
        (all_tests, all_mutants) = (all_tests + tests, all_mutants + mutants);
        let state = match (verification.problems.is_empty(), args.patterns.is_empty()) {
            (true, true) => "valid",
            (true, false) => "valid in the selected cases",
            (false, _) => "NOT VALID",
        };
        let cached = match verification.cached {
            0 => String::new(),
            cached => format!("; {cached} results from the cache"),
        };
        let (cap_cases, capped) = verification.cap_cases;
        let counts = [
            (
                mutants,
                format!("{caught}/{mutants} mutants caught, {tests} with a proven test, "),
            ),
            (
                cap_cases,
                format!("{capped}/{cap_cases} rightly capped or not, "),
            ),
            (samples, format!("{right}/{samples} samples as expected, ")),
        ];
        let counts: String = counts
            .into_iter()
            .filter(|(total, _)| *total > 0)
            .map(|(_, text)| text)
            .collect();
        let listed = package.suite.listing.programs.iter();
        let ignored = match listed.map(|listed| listed.ignored.len()).sum::<usize>() {
            count if count > 0 && !package.exercise.tests.ignored => {
                format!("; {count} ignored tests are not graded")
            }
            _ => String::new(),
        };
        let checks = match package.checks.len() {
            1 => "1 check".to_owned(),
            count => format!("{count} checks"),
        };
        output::print(&format!("{id} {state}: {counts}{checks}{ignored}{cached}"))?;
        if let Some(unlisted) = package.suite.describe_unlisted(&grader.env.course, id) {
            output::print(&format!("  note: {unlisted}"))?;
        }
        for problem in &verification.problems {
            output::print(&format!("  {problem}"))?;
        }
        valid &= verification.problems.is_empty();
        if args.mutants {
            let generated =
                session::run_interruptible(&grader, verify::generated::run(&grader, package))?
                    .map_err(|error| CliError::Failed(error.to_string()))?;
            valid &= generated.is_enough();
            output::print(&generated.to_string())?;
        }
    }
    if let Some(percent) = (100 * all_tests).checked_div(all_mutants) {
        output::print(&format!(
            "reports offer a complete test for {all_tests} of {all_mutants} mutants ({percent} %)"
        ))?;
    }
    if selected.is_empty() && args.seeds.is_none() {
        let coverage = Coverage::of(&catalog);
        valid &= coverage.problems.is_empty();
        if coverage.total > 0 || !coverage.problems.is_empty() {
            output::print(&coverage.to_string())?;
        }
    }
    if !grader.env.course.has_samples() {
        let reason = match common.course {
            Some(_) => "the course has none in `tests/submissions`",
            None => super::sample::NO_SAMPLES,
        };
        output::print(&format!("no samples were checked: {reason}"))?;
    }
    Ok(if valid { Exit::Done } else { Exit::Below })
}

/// Writes an exercise's new list of tests into the course's directory. Grading can do without it.
fn save_listing(course: &Course, id: &ExerciseId, common: &Common) -> Result<(), CliError> {
    let (Origin::Directory(root), path) = (course.origin(), Listing::path(id)) else {
        return Ok(());
    };
    match fs_err::write(root.join(&path), course.bytes(&path).unwrap_or_default()) {
        Ok(()) => output::print(&format!("wrote {path}"))?,
        Err(error) => output::warn(&format!("the list of tests was not saved: {error}"), common),
    }
    Ok(())
}
