//! `moulinette handout`: writes the package that an instructor publishes.

use std::env::consts::ARCH;
use std::hash::{BuildHasher, RandomState};
use std::path::PathBuf;

use clap::Args;

use super::{CliError, Common, Exit, Program, init, kit, output, report, selection, session};
use moulinette_authoring::handout::{self, archive, classroom50, gradescope};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_course::handout::Options;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

/// Stands for the architecture in the name of an archive, as it does for `install.sh`.
const ARCHITECTURE: &str = "{arch}";

/// The arguments of `moulinette handout`.
#[derive(Debug, Args)]
pub struct HandoutArgs {
    /// A new or empty directory
    dir: PathBuf,
    /// Include only these exercises [default: all released ones]
    #[arg(long = "exercise", short, value_name = "ID")]
    exercises: Vec<ExerciseId>,
    // This replaces the global option, which takes one value.
    /// Include only this assignment; repeat it, so that students can still grade earlier work
    #[arg(id = "assignment", long = "assignment", value_name = "NAME")]
    assignments: Vec<String>,
    /// Leave out the compiled judges and baselines; the handout then runs only the public tests
    #[arg(long)]
    public_only: bool,
    /// Include hidden criteria and the weights of hidden checks, so that marks equal the
    /// instructor's
    #[arg(long)]
    full_rubrics: bool,
    /// Also write the handout as a .tar.gz file, and its checksum as FILE.sha256; `{arch}` in the name
    /// becomes x86_64 or aarch64
    #[arg(long, value_name = "FILE", value_parser = archive_path)]
    archive: Option<PathBuf>,
    /// Also write an autograder.py for Classroom 50 beside the archive, which you publish at URL
    #[arg(long, value_name = "URL", requires = "archive", group = "autograder", value_parser = init::parse_url)]
    classroom50: Option<String>,
    /// Write DIR/autograder.zip for Gradescope instead; it has the full rubrics and is not for
    /// students
    #[arg(long, conflicts_with = "archive", group = "autograder")]
    gradescope: bool,
    /// The autograder's private seed [default: a random one, which is printed]
    #[arg(long, value_name = "N", requires = "gradescope")]
    seed: Option<u64>,
    /// The autograder's points for full marks [default: the assignment's total on Gradescope, or else the
    /// course's scale]
    #[arg(long, value_name = "POINTS", requires = "autograder", value_parser = report::parse_max_score)]
    max_score: Option<Points>,
}

fn archive_path(text: &str) -> Result<PathBuf, &'static str> {
    let is_valid = text.ends_with(".tar.gz") || text.ends_with(".tgz");
    is_valid
        .then(|| text.replace(ARCHITECTURE, ARCH).into())
        .ok_or("the name must end in .tar.gz or .tgz")
}

fn failed(error: impl Into<handout::HandoutError>) -> CliError {
    CliError::Failed(format!("cannot write the handout: {}", error.into()))
}

/// Builds the selected exercises and writes their handout.
pub(super) fn run(args: &HandoutArgs, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    if course.handout().is_some() {
        return Err(needs_solutions("handout"));
    }
    if args.classroom50.is_some() {
        report::require_whole(args.max_score)?;
    }
    let dir = args.dir.display();
    if args.dir.exists()
        && !args
            .dir
            .read_dir()
            .is_ok_and(|mut entries| entries.next().is_none())
    {
        return Err(CliError::Usage(format!(
            "`{dir}` is not an empty directory; choose a new one, so that no other files are published"
        )));
    }
    let catalog = select(args, &course, common)?;
    // Report an unusable destination before the build, which can take minutes.
    moulinette_host::permissions::create_dir_all(&args.dir).map_err(failed)?;
    let (env, exercises) = kit::build(course, &catalog, common)?;
    let options = Options {
        public_only: args.public_only,
        full_rubrics: args.full_rubrics || args.gradescope,
        secret_tests: args.gradescope,
    };
    let staging = args.gradescope.then(|| tempfile::tempdir_in(&args.dir));
    let staging = staging.transpose().map_err(failed)?;
    let root = staging
        .as_ref()
        .map_or(args.dir.as_path(), |staging| staging.path());
    let erased = Program::current().embedded.erased_program();
    let program = erased.map_err(|error| CliError::Failed(error.to_string()))?;
    let handout = handout::write(root, &program, &env, &exercises, options).map_err(failed)?;
    // Load the result as a student would, so that the instructor sees any error first.
    Catalog::read(&Course::from_handout(handout.clone().into())?, &[])?;
    let ids: Vec<_> = catalog.packages.keys().map(ExerciseId::as_str).collect();
    if args.gradescope {
        // 32 bits, so that any JSON reader gets the exact seed from a scorecard.
        let seed = args
            .seed
            .unwrap_or_else(|| RandomState::new().hash_one(0) >> 32);
        let settings = gradescope::Settings {
            assignment: common.assignment.as_deref(),
            seed,
            language: common.language(),
            max_score: args.max_score,
        };
        let path = args.dir.join("autograder.zip");
        gradescope::write(&handout, settings, &path).map_err(failed)?;
        output::print(&format!(
            "wrote the autograder of {} to `{}`; keep it private\npass `--seed {seed}` to rebuild it or to reproduce its marks",
            ids.join(", "),
            path.display()
        ))?;
        return Ok(Exit::Done);
    }
    output::print(&format!(
        "wrote the handout of {} to `{dir}`\nit needs Linux on {ARCH} with glibc {} or newer",
        ids.join(", "),
        handout.manifest.glibc
    ))?;
    if let Some(path) = &args.archive {
        let checksum = archive::write(&handout, path).map_err(failed)?;
        output::print(&format!(
            "wrote `{}` and `{}`",
            path.display(),
            checksum.display()
        ))?;
        if let Some(url) = args
            .classroom50
            .as_ref()
            .map(|url| url.replace(ARCHITECTURE, ARCH))
        {
            let mut options = vec![format!("--lang={}", common.language())];
            options.extend(
                common
                    .assignment
                    .iter()
                    .map(|name| format!("--assignment={name}")),
            );
            options.extend(args.max_score.map(|points| format!("--max-score={points}")));
            let script = classroom50::write(&handout, path, &url, options).map_err(failed)?;
            output::print(&format!(
                "wrote `{}`; commit it as CLASSROOM/autograders/ASSIGNMENT/autograder.py, and publish the archive \
                 at {url}",
                script.display()
            ))?;
        }
    }
    Ok(Exit::Done)
}

/// Reads the exercises to publish.
fn select(args: &HandoutArgs, course: &Course, common: &Common) -> Result<Catalog, CliError> {
    if args.assignments.len() < 2 {
        let mut catalog = selection::catalog(course, &args.exercises, common)?;
        if args.exercises.is_empty() {
            selection::retain_released(&mut catalog, jiff::Timestamp::now(), common)?;
        }
        return Ok(catalog);
    }
    if !args.exercises.is_empty() || args.gradescope || args.classroom50.is_some() {
        return Err(CliError::Usage(
            "`--exercise`, `--gradescope` and `--classroom50` take one assignment at most"
                .to_owned(),
        ));
    }
    let with = |assignment| Common {
        assignment,
        ..common.clone()
    };
    let mut exercises = Vec::new();
    for name in &args.assignments {
        exercises.extend(selection::exercises(
            course,
            &[],
            &with(Some(name.clone())),
        )?);
    }
    exercises.sort();
    exercises.dedup();
    selection::catalog(course, &exercises, &with(None))
}

/// Returns the error for a command that cannot run from a handout.
pub(super) fn needs_solutions(command: &str) -> CliError {
    CliError::Usage(format!(
        "`{command}` needs the reference solutions, which a handout lacks; use the instructor's build, or pass `--course DIR`"
    ))
}

/// Returns the version, followed by whether this program contains solutions.
pub(super) fn version() -> &'static str {
    if Program::current().embedded.has_course() {
        concat!(
            env!("CARGO_PKG_VERSION"),
            " (instructor build: contains solutions, do not give it to students)"
        )
    } else if session::handout_root().is_some() {
        concat!(env!("CARGO_PKG_VERSION"), " (student handout)")
    } else {
        concat!(env!("CARGO_PKG_VERSION"), " (no built-in course)")
    }
}
