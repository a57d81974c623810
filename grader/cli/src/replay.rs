//! The command `replay`, which runs a counterexample of a scorecard on the current sources.

use std::path::{Path, PathBuf};

use clap::Args;

use super::exercise_names::Names;
use super::report::{AudienceArg, for_stdout, read_scorecard};
use super::{
    CliError, Common, Exit, SandboxArg, applied_course, class_course, current_course, isolation,
    last_card, output, selection, session,
};
use moulinette_cohort::Class;
use moulinette_cohort::class::linked_folders;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunOptions;
use moulinette_feedback::replay::Replay;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::{CheckKind, ExerciseId};
use moulinette_model::locale::tr;
use moulinette_model::run_results::RunResults;
use moulinette_model::verdict::Verdict;
use moulinette_model::{advise, command_line};
use moulinette_report::replay::{Before, rejected, render};
use moulinette_report::watch::UngradedFailure;
use moulinette_report::{Options, find_checks, find_shown_check};
use moulinette_score::scorecard::{Audience, CheckScore, ExerciseScore, Scorecard};
use moulinette_submission::load::LoadOutcome;

mod sources;
mod write_test;

/// The arguments of `moulinette replay`.
#[derive(Debug, Clone, Args)]
pub struct ReplayArgs {
    /// A scorecard written by `grade --output` or `cohort`, or an exercise of the last grading
    /// [default: the last grading]
    card: Option<PathBuf>,
    /// The submission, as for `grade` [default: the graded sources for a scorecard in a class
    /// directory, the last grading's folder without `--check`, else the current directory]
    dir: Option<PathBuf>,
    /// The check to run, as in `hidden/merge_is_monotonic`; the part before `/` is optional
    /// [default: the failure that the report shows]
    #[arg(long, value_name = "ID")]
    check: Option<String>,
    /// The exercise, if several have a failed check with that name
    #[arg(long, short, value_name = "ID")]
    exercise: Option<String>,
    /// Write the counterexample into the crate's `tests/`, as a test for `cargo test`
    #[arg(long)]
    write_test: bool,
    /// Reader of the result; only instructors see why a secret check fails [default: the reader of
    /// the scorecard]
    #[arg(long, value_name = "WHO")]
    audience: Option<AudienceArg>,
    /// How to isolate the submission and the reference [default: auto, but only a handout accepts a
    /// host that cannot isolate them]
    #[arg(long, value_name = "MODE")]
    sandbox: Option<SandboxArg>,
}

/// Runs the command `replay`: runs one check of a scorecard again on the submission's sources, and
/// prints the result.
///
/// Succeeds if the check now passes or, with `--write-test`, if a test was written. Otherwise
/// returns `Exit::Below`, the status for work that falls short.
pub(super) fn run(args: &ReplayArgs, common: &Common) -> Result<Exit, CliError> {
    let recalled = args.recall_card(common);
    let args = &args.complete_from_last_grading(recalled.as_ref(), common)?;
    let (card_path, dir) = args.card_and_submission();

    // Remember the submission's path, for commands that messages advise the user to run.
    command_line::update_context(|context| context.submission = Some(dir.to_owned()));

    // The course's samples are stored as patches, which would look like empty submissions.
    super::sample::reject_sample_stored_as_patch(dir)?;

    let mut card = match recalled.filter(|_| card_path.is_none()) {
        Some(card) => card,
        None => read_scorecard(card_path, common)?,
    };
    let follows_report = card_path.is_none() && args.check.is_none();
    if follows_report && let Some(practice) = recall_practice(&card, args, common)? {
        card = practice;
    }
    let (exercise, stored_check) = find_check(&card, args)?;
    if stored_check.id.kind() == CheckKind::Lint {
        return Err(CliError::Usage(tr!(
            "usage-replay-of-lint",
            check = stored_check.id
        )));
    }

    // Load the exercise as it was graded: for the same assignment, and from the class's course if
    // the scorecard lies in a class directory.
    let class_dir = card_path.and_then(sources::class_of);
    let (course, common) = load_course(class_dir.as_deref(), common)?;
    let common = &common;
    let mut catalog = selection::catalog(&course, std::slice::from_ref(&exercise.id), common)?;
    if let Some(name) = &card.assignment {
        catalog.select_assignment(name).map_err(CliError::usage)?;
    }
    let graded = &catalog.packages[&exercise.id];
    let practice = graded.for_practice();
    let has_check = |it: &Package| it.checks.iter().any(|check| check.id == stored_check.id);
    let mut package = practice.filter(has_check).unwrap_or_else(|| graded.clone());
    let check = current_check(&package, exercise, stored_check, common)?;

    let script = match &stored_check.counterexample {
        Some(example) if check.id.kind() == CheckKind::Hidden => example.script.clone(),
        _ => None,
    };

    // The report compares the new result with the one in the scorecard.
    let before = Before {
        passed: stored_check.verdict == Verdict::Passed,
        has_script: script.is_some(),
    };

    let (loaded, crate_folder) = load_sources(args, card_path, dir, &catalog, exercise)?;
    if args.write_test {
        write_test::require_crate(&crate_folder)?;
        // Shims are edits that let checks read private fields. The written test runs under
        // `cargo test`, without them, so the replay must not use them either.
        package.exercise.shims.clear();
    }

    // A stored script needs no seed. A whole check gets other inputs without the private seed.
    let needs_seed = script.is_none() && check.id.kind() == CheckKind::Hidden;
    if needs_seed && card.seed.is_none() {
        output::warn(&tr!("replay-without-seed"), common);
    }
    let grader = create_grader(args, course, card.seed.unwrap_or_default(), common)?;

    // A corrected check may accept the very code that its earlier version rejected.
    let has_same_checks = package.key == exercise.digests.checks;
    let is_unchanged = has_same_checks && is_as_graded(&loaded, exercise);
    let must_fail = is_unchanged && stored_check.counterexample.is_some();

    let replay_or_reason = match loaded {
        LoadOutcome::Received(sources) => {
            let load = || Ok(vec![sources.clone()]);
            isolation::require(&grader, args.sandbox, Some(dir), load)?;

            let work = Replay::run(&grader, &package, sources, &check, script);
            session::run_interruptible(&grader, work)??
        }
        LoadOutcome::Malformed(findings) => Err(RunResults::Refused { findings }),
    };

    let options = for_stdout(Options::default());
    let mut replay = match replay_or_reason {
        Ok(replay) => replay,
        Err(RunResults::Unfinished { reason }) => return Err(CliError::Failed(reason.text)),
        // The sources were refused or did not compile.
        Err(rejection) => {
            output::print(&rejected(&rejection, &options))?;
            return Ok(Exit::Below);
        }
    };

    // Unchanged code still has its bug, even if this run has missed it.
    let record = &mut replay.outcome.record;
    if must_fail && record.verdict == Verdict::Passed {
        record.verdict = Verdict::Inconclusive;
        record.detail = tr!("replay-did-not-recur");
    }

    let audience = args.audience.map_or(card.audience, Audience::from);
    if check.is_secret && audience == Audience::Student {
        replay.outcome.record = replay.outcome.record.to_secret();
        replay.outcome.calls.clear();
    }
    let report = render(&package.exercise, &check, before, &replay.outcome, &options);
    output::print(&report)?;

    if !args.write_test {
        let passes = replay.outcome.record.verdict == Verdict::Passed;
        return Ok(if passes { Exit::Done } else { Exit::Below });
    }

    // Turn the failure into a Rust test. That is not possible for every failure.
    let test_or_reason = session::run_interruptible(&grader, replay.test())??;
    match test_or_reason {
        Ok(test) => {
            write_test::add(test, &crate_folder)?;
            Ok(Exit::Done)
        }
        Err(reason) => {
            output::complain(&format!("no test was written: {reason}"));
            Ok(Exit::Below)
        }
    }
}

/// Returns the scorecard of the extensions whose failure `watch` has shown, if the graded work in
/// `card` has no failure to replay. Fails if `watch` has shown a failure of the student's own tests.
fn recall_practice(
    card: &Scorecard,
    args: &ReplayArgs,
    common: &Common,
) -> Result<Option<Scorecard>, CliError> {
    let exercises = select_exercises(card, args)?;
    if exercises.iter().any(|it| find_shown_check(it).is_some()) {
        return Ok(None);
    }

    for exercise in exercises {
        match last_card::ungraded::recall(exercise, common) {
            Some(UngradedFailure::Extension(practice)) => return Ok(Some(*practice)),
            Some(UngradedFailure::OwnTest(_)) => {
                let command = advise!("explain {}", exercise.id);
                return Err(CliError::Usage(tr!("replay-own-test", command = command)));
            }
            None => {}
        }
    }
    Ok(None)
}

/// Returns the course for a scorecard, and the options that select that course. `class_dir` is the
/// class directory that contains the scorecard, if there is one.
fn load_course(class_dir: Option<&Path>, common: &Common) -> Result<(Course, Common), CliError> {
    if let Some(dir) = class_dir
        && linked_folders::has_trusted_folders(dir)?
    {
        let common = class_course::recall(dir, common)?;
        let course = applied_course::load_for(&Class::open(dir)?, &common)?;
        return Ok((course, common));
    }

    current_course::refuse_to_guess(common)?;
    Ok((session::course(common)?, common.clone()))
}

impl ReplayArgs {
    /// Returns the recent scorecard that these arguments are about, unless they give a scorecard.
    fn recall_card(&self, common: &Common) -> Option<Scorecard> {
        let first = self.card.as_deref();
        if self.dir.is_some() || first.is_some_and(|it| it.is_file() && !is_archive(it)) {
            return None;
        }

        // The first argument names an exercise, or is the submission.
        let name = first.and_then(Path::to_str).filter(|it| !it.contains('.'));
        let subjects = [name, self.exercise.as_deref(), self.check.as_deref()];
        last_card::recall(&Vec::from_iter(subjects.into_iter().flatten()), common)
    }

    /// Returns these arguments with the last grading's submission, if they are empty or only name an
    /// exercise of that grading. A `recalled` scorecard takes the place of the last grading.
    fn complete_from_last_grading(
        &self,
        recalled: Option<&Scorecard>,
        common: &Common,
    ) -> Result<Self, CliError> {
        let mut args = self.clone();
        if self.dir.is_some() {
            return Ok(args);
        }

        let name = self
            .card
            .as_deref()
            .filter(|it| !it.is_file())
            .and_then(Path::to_str);
        if let Some(name) = name
            && !name.contains('.')
            && let Some(card) = recalled
                .cloned()
                .or_else(|| read_scorecard(None, common).ok())
            && let Some(id) = find_exercise_unless_folder(&card, name)?
        {
            args.exercise = Some(id.into());
            args.card = None;
        }

        if args.card.is_none() && args.check.is_none() {
            if recalled.is_none() {
                last_card::resume_context(common);
            }
            args.dir = command_line::context().submission;
        }
        Ok(args)
    }

    /// Returns the scorecard, if one is given, and the submission. A folder or an archive that
    /// is the only argument is the submission.
    fn card_and_submission(&self) -> (Option<&Path>, &Path) {
        match (self.card.as_deref(), self.dir.as_deref()) {
            (Some(only), None) if only.is_dir() || is_archive(only) => (None, only),
            (card, dir) => (card, dir.unwrap_or(Path::new("."))),
        }
    }
}

/// Returns the exercise of `card` that `name` refers to. An existing folder is the submission,
/// unless the folder is named by the exercise's ID.
fn find_exercise_unless_folder(
    card: &Scorecard,
    name: &str,
) -> Result<Option<ExerciseId>, CliError> {
    if !Path::new(name).is_dir() {
        return Names::of_card(card).find(name);
    }
    Ok(name.parse().ok().filter(|id| card.exercise(id).is_some()))
}

fn is_archive(path: &Path) -> bool {
    let extension = path.extension().unwrap_or_default().to_ascii_lowercase();
    ["zip", "tar", "gz", "tgz"]
        .iter()
        .any(|known| extension == *known)
}

/// Returns the course's current definition of the check that the scorecard has as `stored`, and
/// warns if the exercise has changed since. The report uses the course's description of the check,
/// since anyone may have edited the scorecard.
fn current_check(
    package: &Package,
    exercise: &ExerciseScore,
    stored: &CheckScore,
    common: &Common,
) -> Result<CheckInfo, CliError> {
    let Some(check) = package.checks.iter().find(|known| known.id == stored.id) else {
        return Err(CliError::Usage(format!(
            "this course or handout has no check `{}` in {}; use the one that wrote the scorecard",
            stored.id, exercise.id
        )));
    };

    if package.key != exercise.digests.checks {
        output::warn(
            "the scorecard comes from another version of the exercise",
            common,
        );
    }
    Ok(check.clone())
}

/// Returns the sources of `exercise` to replay a check on, and the folder of their crate. They are
/// normally read from the submission `dir`. Prints a notice if they differ from the sources that
/// were graded.
///
/// If the scorecard at `card_path` lies in a class directory, and neither a submission nor
/// `--write-test` is given, the sources are those that the class has stored. The returned folder is
/// then an empty path.
fn load_sources(
    args: &ReplayArgs,
    card_path: Option<&Path>,
    dir: &Path,
    catalog: &Catalog,
    exercise: &ExerciseScore,
) -> Result<(LoadOutcome, PathBuf), CliError> {
    let may_use_class = args.dir.is_none() && !args.write_test;
    let (loaded, folder) = if may_use_class
        && let Some(card_path) = card_path
        && let Some(class) = sources::class_of(card_path)
    {
        let graded = sources::read_graded(&class, card_path, &exercise.id)?;
        (graded, PathBuf::new())
    } else {
        sources::read_exercise(dir, catalog, &exercise.id)?
    };

    // The scorecard of `watch` has no digest.
    let has_digest = !exercise.digests.submission.is_empty();
    if has_digest && matches!(loaded, LoadOutcome::Received(_)) && !is_as_graded(&loaded, exercise)
    {
        output::print(&tr!("replay-other-sources"))?;
    }
    Ok((loaded, folder))
}

/// Returns whether `loaded` has the very sources on which `exercise` was graded.
fn is_as_graded(loaded: &LoadOutcome, exercise: &ExerciseScore) -> bool {
    let LoadOutcome::Received(sources) = loaded else {
        return false;
    };

    // The scorecard has the first digits of the digest of the graded sources.
    let graded_digest = &exercise.digests.submission;
    !graded_digest.is_empty() && sources.digest().to_hex().starts_with(graded_digest)
}

/// Creates the grader for the replay. `seed` generates the scripts again if the scorecard has no
/// counterexample for the check.
fn create_grader(
    args: &ReplayArgs,
    course: Course,
    seed: u64,
    common: &Common,
) -> Result<Grader, CliError> {
    if args.sandbox == Some(SandboxArg::Off) {
        output::warn(
            "the sandbox is off: the submission and the stored script run with your rights",
            common,
        );
    }

    let options = RunOptions {
        seed,
        shrink: true,
        ..RunOptions::default()
    };
    let machine = session::Machine::new(common, SandboxArg::mode(args.sandbox))?;
    Ok(machine.into_grader(course, common, None, options, false))
}

/// Returns the exercise of `card` that `--exercise` names, or else all its exercises.
fn select_exercises<'c>(
    card: &'c Scorecard,
    args: &ReplayArgs,
) -> Result<Vec<&'c ExerciseScore>, CliError> {
    let mut exercises: Vec<&ExerciseScore> = card.exercises.iter().collect();
    if let Some(name) = &args.exercise {
        let id = Names::require_in_card(card, name)?;
        exercises.retain(|exercise| exercise.id == id);
    }
    Ok(exercises)
}

/// Finds the check that `--check` and `--exercise` name in `card`, and returns it with its
/// exercise.
///
/// If several checks have the name, a check that failed is preferred. If that still leaves several
/// checks, the error lists the options that select each of them.
fn find_check<'c>(
    card: &'c Scorecard,
    args: &ReplayArgs,
) -> Result<(&'c ExerciseScore, &'c CheckScore), CliError> {
    let exercises = select_exercises(card, args)?;
    let Some(name) = &args.check else {
        let shown = exercises
            .into_iter()
            .find_map(|it| Some((it, find_shown_check(it)?)));
        return shown.ok_or_else(|| CliError::Usage(tr!("replay-name-a-check")));
    };

    let named = find_checks(&exercises, name).map_err(CliError::usage)?;
    let mut failed = named.clone();
    failed.retain(|(_, check)| !matches!(check.verdict, Verdict::Passed | Verdict::NotRun));
    let candidates = if failed.is_empty() { named } else { failed };
    if let [only] = candidates[..] {
        return Ok(only);
    }

    let mut choices = Vec::new();
    for (exercise, check) in candidates {
        choices.push(format!("`-e {} --check {}`", exercise.id, check.id));
    }
    let choices = choices.join(&format!(" {} ", tr!("usage-or")));
    Err(CliError::Usage(tr!(
        "usage-ambiguous-check",
        choices = choices
    )))
}
