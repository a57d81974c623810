//! `moulinette replay`: runs a counterexample of a scorecard on the current sources.

use std::io;
use std::path::{Path, PathBuf};

use clap::Args;
use fs_err as fs;

use super::report::{for_stdout, read_scorecard};
use super::{CliError, Common, Exit, SandboxArg, output, selection, session};
use moulinette_cohort::Class;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::GradeError;
use moulinette_engine::replay::{Replay, WrittenTest};
use moulinette_engine::run::RunOptions;
use moulinette_model::ids::{CheckKind, ExerciseId};
use moulinette_model::locale::tr;
use moulinette_model::run_results::RunResults;
use moulinette_model::scorecard::{CheckScore, ExerciseScore, Scorecard};
use moulinette_model::verdict::Verdict;
use moulinette_report::replay::Before;
use moulinette_report::{self as report, Options};
use moulinette_submission::load::{self, LoadLimits, LoadOutcome};

/// The arguments of `moulinette replay`.
#[derive(Debug, Args)]
pub struct ReplayArgs {
    /// A scorecard written by `grade --output` or `cohort` [default: the last grading]
    card: Option<PathBuf>,
    /// The submission, as for `grade` [default: the graded sources for a scorecard in a class
    /// directory, else the current directory]
    dir: Option<PathBuf>,
    /// The check to run, as in `hidden/merge_is_monotonic`; the part before `/` is optional
    #[arg(long, value_name = "ID")]
    check: String,
    /// The exercise, if several have a failed check with that name
    #[arg(long, short, value_name = "ID")]
    exercise: Option<ExerciseId>,
    /// Write the counterexample into the crate's `tests/`, as a test for `cargo test`
    #[arg(long)]
    write_test: bool,
    /// How to isolate the submission and the reference
    #[arg(long, value_name = "MODE", default_value = "auto")]
    sandbox: SandboxArg,
}

/// Replays a check. Succeeds if it now passes or, with `--write-test`, if a test was written.
pub(super) fn run(args: &ReplayArgs, common: &Common) -> Result<Exit, CliError> {
    let (card, dir) = match (args.card.as_deref(), args.dir.as_deref()) {
        (Some(only), None) if only.is_dir() => (None, only),
        (card, dir) => (card, dir.unwrap_or(Path::new("."))),
    };
    super::sample::reject_patch(dir)?;
    let class = card
        .filter(|_| args.dir.is_none() && !args.write_test)
        .and_then(class_of);
    let card_path = card;
    let card = read_scorecard(card, common)?;
    let (exercise, stored) = find_check(&card, args)?;
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, std::slice::from_ref(&exercise.id), common)?;
    let mut package = catalog.packages[&exercise.id].clone();
    // Anyone may have edited the scorecard, so its texts are not shown.
    let Some(check) = package
        .checks
        .iter()
        .find(|known| known.id == stored.id)
        .cloned()
    else {
        return Err(CliError::Usage(format!(
            "this course or handout has no check `{}` in {}; use the one that wrote the scorecard",
            stored.id, exercise.id
        )));
    };
    let script = stored
        .counterexample
        .as_ref()
        .and_then(|example| example.script.clone());
    let script = script.filter(|_| check.id.kind() == CheckKind::Hidden);
    let before = Before {
        passed: stored.verdict == Verdict::Passed,
        has_script: script.is_some(),
    };
    if package.key != exercise.digests.checks {
        output::warn(
            "the scorecard comes from another version of the exercise",
            common,
        );
    }
    let (loaded, folder) = match class.zip(card_path) {
        Some((class, path)) => (read_graded(&class, path, &exercise.id)?, PathBuf::new()),
        None => read_exercise(dir, &catalog, &exercise.id)?,
    };
    let graded = &exercise.digests.submission;
    if matches!(&loaded, LoadOutcome::Received(sources) if graded.is_empty() || !sources.digest().to_hex().starts_with(graded))
    {
        output::print(&tr!("replay-other-sources"))?;
    }
    if args.write_test {
        if !folder.join("Cargo.toml").is_file() {
            return Err(CliError::Usage(format!(
                "`--write-test` needs a folder with a Cargo.toml, which `{}` is not; unpack an archive first",
                folder.display()
            )));
        }
        // `cargo test` sees the library as it is.
        package.exercise.shims.clear();
    }
    if args.sandbox == SandboxArg::Off {
        output::warn(
            "the sandbox is off: the submission and the stored script run with your rights",
            common,
        );
    }
    // The seed matters only for a check without a stored script.
    let options = RunOptions {
        seed: card.seed,
        shrink: true,
        ..RunOptions::default()
    };
    let grader = session::Machine::new(common, args.sandbox.into())?
        .into_grader(course, common, None, options, false);
    let replay = match loaded {
        LoadOutcome::Received(sources) => session::run_interruptible(
            &grader,
            Replay::run(&grader, &package, sources, &check, script),
        )??,
        LoadOutcome::Malformed(findings) => Err(RunResults::Refused { findings }),
    };
    let options = for_stdout(Options::default(), common);
    let replay = match replay {
        Ok(replay) => replay,
        Err(RunResults::Unfinished { reason }) => return Err(CliError::Failed(reason.text)),
        Err(rejected) => {
            return output::print(&report::replay::rejected(&rejected, &options))
                .map(|()| Exit::Below);
        }
    };
    output::print(&report::replay::render(
        &exercise.id,
        &check,
        before,
        &replay.outcome,
        &options,
    ))?;
    if !args.write_test {
        return Ok(if replay.outcome.record.verdict == Verdict::Passed {
            Exit::Done
        } else {
            Exit::Below
        });
    }
    match session::run_interruptible(&grader, replay.test())?? {
        Ok(test) => {
            let path = save(test, &folder.join("tests"))
                .map_err(|error| CliError::Failed(format!("cannot write the test: {error}")))?;
            let name = path.file_stem().unwrap_or_default().display();
            output::print(&report::sanitize(&tr!(
                "replay-written",
                path = path.display(),
                name = name
            )))?;
            Ok(Exit::Done)
        }
        Err(reason) => {
            output::complain(&format!("no test was written: {reason}"));
            Ok(Exit::Below)
        }
    }
}

fn find_check<'c>(
    card: &'c Scorecard,
    args: &ReplayArgs,
) -> Result<(&'c ExerciseScore, &'c CheckScore), CliError> {
    let exercises = match &args.exercise {
        Some(id) => vec![card.exercise(id).ok_or_else(|| {
            CliError::Usage(format!(
                "the scorecard does not include {id}; grade it first"
            ))
        })?],
        None => card.exercises.iter().collect(),
    };
    let mut found = report::find_checks(&exercises, &args.check)
        .map_err(|error| CliError::Usage(error.to_string()))?;
    let has_failed =
        |(_, check): &(_, &CheckScore)| !matches!(check.verdict, Verdict::Passed | Verdict::NotRun);
    if found.iter().any(has_failed) {
        found.retain(has_failed);
    }
    if let [only] = found[..] {
        return Ok(only);
    }
    let choices: Vec<_> = found
        .iter()
        .map(|(exercise, check)| format!("`-e {} --check {}`", exercise.id, check.id))
        .collect();
    Err(CliError::Usage(format!(
        "several checks have that name; give {}",
        choices.join(" or ")
    )))
}

/// Returns the class directory whose `scorecards/` holds `card`, if there is one.
fn class_of(card: &Path) -> Option<PathBuf> {
    let card = card.canonicalize().ok()?;
    let class = card
        .parent()
        .filter(|folder| folder.ends_with("scorecards"))?
        .parent()?;
    class.join("class.json").exists().then(|| class.to_owned())
}

/// Returns the sources of an exercise that the class in `dir` graded for its scorecard `card`.
fn read_graded(dir: &Path, card: &Path, id: &ExerciseId) -> Result<LoadOutcome, CliError> {
    let class = Class::open(dir)?;
    let mut students = class.manifest.students.iter();
    let student = students.find(|student| {
        card.file_stem()
            .is_some_and(|stem| stem == student.id.as_str())
    });
    let upload = student.and_then(|student| student.upload.as_ref());
    let submission = upload
        .map(|upload| class.submission(&upload.key))
        .transpose()?;
    submission
        .and_then(|mut submission| submission.exercises.remove(id))
        .ok_or_else(|| {
            CliError::Usage(format!(
                "the class has no sources of {id} for `{}`; give the submission as the last argument",
                card.display()
            ))
        })
}

/// Returns the sources of an exercise and the path of its crate.
fn read_exercise(
    dir: &Path,
    catalog: &Catalog,
    id: &ExerciseId,
) -> Result<(LoadOutcome, PathBuf), CliError> {
    let wanted = std::slice::from_ref(id);
    let mut submission = load::read(
        dir,
        &catalog.exercises(),
        &catalog.rules.exercises,
        wanted,
        &LoadLimits::default(),
    )
    .map_err(GradeError::from)?;
    let loaded = submission.exercises.remove(id).ok_or_else(|| {
        CliError::Usage(format!(
            "`{}` does not contain {id}; give the submission's folder as the last argument",
            dir.display()
        ))
    })?;
    Ok((
        loaded,
        dir.join(submission.folders.remove(id).unwrap_or_default()),
    ))
}

/// Writes a test and its support module, and returns the test's path. A different test of the same
/// name is kept, since it may have been edited.
fn save(test: WrittenTest, tests: &Path) -> io::Result<PathBuf> {
    let (mut name, mut number) = (format!("{}.rs", test.name), 1);
    let holds_test =
        |path: &Path| path.is_file() && fs::read(path).is_ok_and(|old| old == test.text.as_bytes());
    while tests.join(&name).exists() && !holds_test(&tests.join(&name)) {
        number += 1;
        name = format!("{}_{number}.rs", test.name);
    }
    for (relative, text) in test.support.into_iter().chain([(name.clone(), test.text)]) {
        let path = tests.join(relative);
        // An instructor may run this on an untrusted folder.
        if let Some(link) = path
            .ancestors()
            .find(|part| part.starts_with(tests) && part.is_symlink())
        {
            return Err(io::Error::other(format!(
                "`{}` is a symbolic link; remove it",
                link.display()
            )));
        }
        fs::create_dir_all(path.parent().unwrap_or(tests))?;
        fs::write(path, text)?;
    }
    Ok(tests.join(name))
}
