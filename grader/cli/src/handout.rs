//! The command `handout`, which writes the grader and the course in the form that an instructor
//! publishes to students.

use std::env::consts::ARCH;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use clap::Args;
use futures_util::future::try_join_all;

use super::init::ARCHITECTURE;
use super::{CliError, Common, Exit, Program, init, kit, output, report, selection, session};
use moulinette_authoring::handout::{
    self, Staging, StagingError, archive, classroom50, gradescope,
};
use moulinette_compile::prebuilt;
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_course::files::handout::{Handout, Options};
use moulinette_engine::run::RunError;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, Language, tr};
use moulinette_model::points::Points;

/// The arguments of `moulinette handout`.
#[derive(Debug, Args)]
pub struct HandoutArgs {
    /// A new or empty directory
    dir: PathBuf,
    /// Include only these exercises [default: all released ones]
    #[arg(long = "exercise", short, value_name = "ID")]
    exercises: Vec<String>,
    // This replaces the global option, which takes one value.
    /// Include only this assignment; repeat it, so that students can still grade earlier work
    #[arg(id = "assignment", long = "assignment", value_name = "NAME")]
    assignments: Vec<String>,
    /// Leave out the compiled judges and baselines; the handout then runs only the public tests
    #[arg(long)]
    public_only: bool,
    /// Include the weights of hidden checks, so that marks equal the instructor's
    #[arg(long)]
    full_rubrics: bool,
    /// Also write the handout as a .tar.gz file, and its checksum as FILE.sha256; `{arch}` in the
    /// name becomes x86_64 or aarch64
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
    /// The autograder's points for full marks [default: the assignment's total on Gradescope, or
    /// else the course's scale]
    #[arg(long, value_name = "POINTS", requires = "autograder", value_parser = report::parse_max_score)]
    max_score: Option<Points>,
}

/// Parses the value of `--archive`, and replaces the placeholder for the architecture.
fn archive_path(text: &str) -> Result<PathBuf, &'static str> {
    if !text.ends_with(".tar.gz") && !text.ends_with(".tgz") {
        return Err("the name must end in .tar.gz or .tgz");
    }
    Ok(text.replace(ARCHITECTURE, ARCH).into())
}

fn failed(error: impl Into<handout::HandoutError>) -> CliError {
    CliError::Failed(format!("cannot write the handout: {}", error.into()))
}

impl From<StagingError> for CliError {
    fn from(error: StagingError) -> Self {
        match error {
            StagingError::Io(error) => failed(error),
            StagingError::NotEmpty(_) | StagingError::InUse(_) => Self::usage(error),
        }
    }
}

/// Runs the command `handout`: builds the kit of the selected exercises, and writes their handout
/// into `args.dir`. With `--gradescope`, writes an autograder for Gradescope in place of the
/// handout.
pub(super) fn run(args: &HandoutArgs, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    // A course that was itself loaded from a handout has no solutions to build with.
    if course.handout().is_some() {
        return Err(needs_solutions("handout"));
    }
    // The Classroom 50 platform accepts only whole numbers of points.
    if args.classroom50.is_some() {
        report::require_whole(args.max_score)?;
    }
    Staging::require_free(&args.dir)?;
    let catalog = select(args, &course, common)?;

    // Report an unusable destination before the build, which can take minutes.
    let staging = Staging::begin(&args.dir)?;

    // Every student runs a handout's judges after each edit. `--public-only` leaves them out.
    let gradings = if args.public_only { 0 } else { usize::MAX };
    let (grader, mut exercises) = kit::build(course, &catalog, |_| gradings, common)?;
    let env = &grader.env;

    let runners = try_join_all(exercises.iter_mut().map(prebuilt::add_runner));
    session::run_interruptible(&grader, runners)?.map_err(RunError::from)?;

    // A handout cannot build a crate on demand.
    let exercises = kit::build_all_crates(&grader, &exercises)?;

    // For Gradescope only a zip is kept, so the handout itself goes into a temporary folder.
    let root = if args.gradescope {
        staging.scratch()
    } else {
        staging.output()
    };

    // Students never get the zip for Gradescope, so it has the full rubrics and the secret tests.
    let options = Options {
        public_only: args.public_only,
        full_rubrics: args.full_rubrics || args.gradescope,
        secret_tests: args.gradescope,
    };

    // Students get a copy of this executable with its built-in course erased.
    let embedded = Program::current().embedded;
    let materials = handout::Materials {
        program: embedded.erased_program().map_err(CliError::failed)?,
        guide: Program::current().guide(),
        language: common.language(),
    };
    let handout::Written { handout, warnings } =
        handout::write(&root, &materials, env, &exercises, options).map_err(failed)?;
    for warning in &warnings {
        output::warn(warning, common);
    }

    session::record_starters(&env.course, &catalog, common);

    let ids: Vec<_> = catalog.packages.keys().map(ExerciseId::as_str).collect();
    if args.gradescope {
        write_gradescope(args, &handout, staging, &ids, common)?;
        return Ok(Exit::Done);
    }

    // The handout appears last, because a finished handout is never written again.
    let mut archive_lines = Vec::new();
    if let Some(path) = &args.archive {
        archive_lines = write_archive(args, &handout, path, &staging, common)?;
    }
    staging.publish()?;

    print_contents(&handout, &catalog, &ids, &args.dir)?;
    for line in &archive_lines {
        output::print(line)?;
    }
    Ok(Exit::Done)
}

/// Prints which exercises, `ids`, the handout in `dir` has, and which systems can run the handout.
fn print_contents(
    handout: &Handout,
    catalog: &Catalog,
    ids: &[&str],
    dir: &Path,
) -> Result<(), CliError> {
    output::print(&format!(
        "wrote the handout of {} to `{}`\nit speaks `{}`, and its program needs Linux on {ARCH} with glibc {} or newer",
        ids.join(", "),
        dir.display(),
        handout.index.language,
        handout.index.glibc
    ))?;

    // If an exercise is divided among assignments, name the assignments whose tests are included.
    for (id, package) in &catalog.packages {
        let assignments: Vec<&str> = package.parts.keys().map(String::as_str).collect();
        if !assignments.is_empty() {
            output::print(&format!("{id} has the tests of {}", assignments.join(", ")))?;
        }
    }
    Ok(())
}

/// Packs `handout`, which has the exercises `ids`, as the `autograder.zip` that the grading
/// platform Gradescope runs. Prints the private seed with which that autograder grades.
fn write_gradescope(
    args: &HandoutArgs,
    handout: &Handout,
    staging: Staging,
    ids: &[&str],
    common: &Common,
) -> Result<(), CliError> {
    let seed = crate::seed::given_or_random(args.seed, common)?;
    let settings = gradescope::Settings {
        assignment: common.assignment.as_deref(),
        seed,
        language: common.language(),
        max_score: args.max_score,
    };

    let path = args.dir.join("autograder.zip");
    let staged = staging.locate(&path).map_err(failed)?;
    gradescope::write(handout, settings, &staged).map_err(failed)?;
    staging.publish()?;

    output::print(&format!(
        "wrote the autograder of {} to `{}`; keep it private\npass `--seed {seed}` to rebuild it or to reproduce its marks",
        ids.join(", "),
        path.display()
    ))
}

/// Writes `handout` as an archive at `path`, with a checksum file. With `--classroom50`, also
/// writes the script with which the platform Classroom 50 downloads the archive and grades.
/// Returns the lines that announce these files.
fn write_archive(
    args: &HandoutArgs,
    handout: &Handout,
    path: &Path,
    staging: &Staging,
    common: &Common,
) -> Result<Vec<String>, CliError> {
    let beside_archive = |file: &Path| path.with_file_name(file.file_name().unwrap_or_default());

    let staged = staging.locate(path).map_err(failed)?;
    let checksum = archive::write(handout, &staged).map_err(failed)?;
    let mut lines = vec![format!(
        "wrote `{}` and `{}`",
        path.display(),
        beside_archive(&checksum).display()
    )];

    let Some(url_pattern) = &args.classroom50 else {
        return Ok(lines);
    };

    // The value of `--classroom50` is the URL at which the archive will be published. The URL may
    // contain a placeholder for the name of the CPU architecture.
    let url = url_pattern.replace(ARCHITECTURE, ARCH);

    // The script passes these options to the grader.
    let mut options = vec![format!("--lang={}", common.language())];
    if let Some(name) = &common.assignment {
        options.push(format!("--assignment={name}"));
    }
    if let Some(points) = args.max_score {
        options.push(format!("--max-score={points}"));
    }

    let script = classroom50::write(handout, &staged, &url, options).map_err(failed)?;
    lines.push(format!(
        "wrote `{}`; commit it as CLASSROOM/autograders/ASSIGNMENT/autograder.py, and publish the archive \
         at {url}",
        beside_archive(&script).display()
    ));
    Ok(lines)
}

/// Returns the catalog of the exercises to put into the handout. If `--assignment` is repeated, the
/// catalog has the exercises and the tests of all those assignments.
fn select(args: &HandoutArgs, course: &Course, common: &Common) -> Result<Catalog, CliError> {
    let names: Vec<&str> = args.assignments.iter().map(String::as_str).collect();

    // With at most one assignment, the usual selection of exercises applies.
    if names.len() < 2 {
        let named = selection::resolve(course, &args.exercises)?;
        return selection::to_publish(course, &named, &names, common);
    }
    if !args.exercises.is_empty() || args.gradescope || args.classroom50.is_some() {
        return Err(CliError::Usage(
            "`--exercise`, `--gradescope` and `--classroom50` take one assignment at most"
                .to_owned(),
        ));
    }

    // Collect the exercises of each assignment, as if it alone were selected.
    let mut options = common.clone();
    let mut exercises = Vec::new();
    for name in &args.assignments {
        options.assignment = Some(name.clone());
        exercises.extend(selection::exercises(course, &[], &options)?);
    }
    exercises.sort();
    exercises.dedup();

    // Clear the single assignment again, because the exercises now come from several.
    options.assignment = None;
    selection::to_publish(course, &exercises, &names, &options)
}

/// Returns the error for a command that cannot run from a handout.
pub(super) fn needs_solutions(command: &str) -> CliError {
    CliError::Usage(format!(
        "`{command}` needs the reference solutions, which a handout lacks; use the instructor's build, or pass `--course DIR`"
    ))
}

/// Returns this program's version, with a remark that says whether the program is an instructor's
/// build with solutions, a student's handout, or a build without a course.
pub(super) fn describe_version() -> String {
    let version = env!("CARGO_PKG_VERSION");
    if Program::current().embedded.has_course() {
        tr!("version-with-course", version = version)
    } else if session::handout_root().is_some() {
        tr!("version-of-handout", version = version)
    } else {
        tr!("version-without-course", version = version)
    }
}

/// Returns the text of `--version`. Scripts read it, so it is always English.
pub(super) fn version() -> &'static str {
    static VERSION: LazyLock<String> =
        LazyLock::new(|| locale::with(Language::English, describe_version));
    &VERSION
}
