//! The command `init`, which creates a student's repository for the course, or adds exercises to
//! such a repository.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, io};

use clap::Args;
use fs_err as fs;
use jiff::Timestamp;

use super::{CliError, Common, Exit, ci_assignment, output, selection, session};
use moulinette_authoring::repository::{self, Ci, lockfile, settings};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_course::files::handout::Handout;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;

/// The placeholder for the CPU architecture in the name or address of an archive. The students'
/// `install.sh` replaces the same placeholder.
pub(super) const ARCHITECTURE: &str = "{arch}";

/// The arguments of `moulinette init`.
#[derive(Debug, Args)]
#[command(mut_arg("positional", |arg| arg.help("The exercises to add [default: all released ones]")))]
pub struct InitArgs {
    /// The repository; existing work in it is kept
    dir: PathBuf,
    #[command(flatten)]
    exercises: selection::Named,
    /// Add a workflow that grades every push; needs --handout-url
    #[arg(long, value_name = "SERVICE")]
    ci: Option<Ci>,
    /// Address of the file written by `handout --archive`, for CI and the dev container; `{arch}`
    /// in it stands for the machine's architecture
    #[arg(long, value_name = "URL", value_parser = parse_url)]
    handout_url: Option<String>,
    /// Accept only the archive with this checksum; repeat it for each architecture [default: the
    /// one published at URL.sha256]
    #[arg(long, value_name = "HEX", requires = "handout_url", value_parser = parse_checksum)]
    handout_sha256: Vec<String>,
}

pub(super) fn parse_url(text: &str) -> Result<String, String> {
    let is_web_address =
        matches!(text.split_once("://"), Some(("https" | "http", rest)) if !rest.is_empty());
    if !is_web_address || text.contains(char::is_whitespace) {
        return Err(tr!("value-url"));
    }
    Ok(text.to_owned())
}

fn parse_checksum(text: &str) -> Result<String, String> {
    let is_valid = text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    if !is_valid {
        return Err(tr!("value-checksum"));
    }
    Ok(text.to_lowercase())
}

/// Runs the command `init`: writes the starters and other files that the student's repository
/// lacks. Also updates the course's files that the student has not edited, the repository's
/// settings, and its `Cargo.lock`.
pub(super) fn run(args: &InitArgs, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let named = args.exercises.ids(&course)?;
    let assignments = Vec::from_iter(common.assignment.as_deref());
    let catalog = selection::to_publish(&course, &named, &assignments, common)?;
    let old_settings = fs::read_to_string(args.dir.join(settings::PATH)).unwrap_or_default();
    require_handout_url_for_ci(args, &old_settings)?;
    let stored = settings::get(&old_settings, "ASSIGNMENT");
    let assignment = choose_assignment(args, stored, &course, &catalog, common)?;

    let rust_version = rust_release(course.handout());
    let summary =
        repository::write(&args.dir, &course, &catalog, &rust_version, args.ci).map_err(failed)?;
    update_settings(args, assignment.as_deref()).map_err(failed)?;
    session::record_starters(&course, &catalog, common);
    if args
        .handout_url
        .as_ref()
        .is_some_and(|url| url.contains(ARCHITECTURE))
    {
        repository::use_native_container(&args.dir).map_err(failed)?;
    }

    for warning in &summary.warnings {
        output::warn(warning, common);
    }
    if args.ci.is_some() {
        warn_of_unseen_workflows(&args.dir, common);
    }
    for warning in lockfile::update_all(&args.dir, &course, &summary.workspaces) {
        output::warn(&warning, common);
    }

    let ids: Vec<&str> = catalog.packages.keys().map(ExerciseId::as_str).collect();
    let mut changes = describe_changes(&summary, &ids, &args.dir);
    let expected = [stored, common.assignment.as_deref()];
    if let Some(name) = &assignment
        && expected.into_iter().flatten().any(|other| other != name)
    {
        let line = tr!("init-assignment", name = name, path = settings::PATH);
        changes += &format!("\n{line}");
    }
    let next_step = tr!(
        "init-next",
        watch = advise!("watch {}", args.dir.display()),
        command = grade_command(&args.dir, &named)
    );
    output::print(&format!("{changes}\n{next_step}"))?;
    Ok(Exit::Done)
}

/// Says how many files were written into `dir` for the exercises `ids`, and how many existed
/// already. Names each file that was updated or removed.
fn describe_changes(summary: &repository::Summary, ids: &[&str], dir: &Path) -> String {
    let mut text = tr!(
        "init-wrote",
        count = summary.written,
        exercises = ids.join(", "),
        dir = dir.display()
    );
    if summary.kept > 0 {
        text += &format!(", {}", tr!("init-kept", count = summary.kept));
    }

    for path in &summary.updated {
        text += &format!("\n{}", tr!("init-updated", path = path));
    }
    for path in &summary.extended {
        text += &format!("\n{}", tr!("init-extended", path = path));
    }
    for path in &summary.removed {
        text += &format!("\n{}", tr!("init-removed", path = path));
    }
    text
}

fn failed(error: impl Into<repository::RepositoryError>) -> CliError {
    CliError::Failed(tr!("init-failed", reason = error.into()))
}

/// Fails if `--ci` is given, but the handout's URL is neither given as `--handout-url` nor stored
/// in the repository's settings, whose text is `stored`.
fn require_handout_url_for_ci(args: &InitArgs, stored: &str) -> Result<(), CliError> {
    let has_url = args.handout_url.is_some() || settings::get(stored, "HANDOUT_URL").is_some();
    if args.ci.is_some() && !has_url {
        return Err(CliError::Usage(tr!("init-ci-needs-url")));
    }
    Ok(())
}

/// Warns if `dir`, which need not exist yet, is below the root of a Git repository.
pub(super) fn warn_of_unseen_workflows(dir: &Path, common: &Common) {
    let dir = std::path::absolute(dir).unwrap_or_default();

    // Resolving the part of the path that exists removes links and `..`.
    let Some(existing) = dir.ancestors().find_map(|it| it.canonicalize().ok()) else {
        return;
    };
    let Some(root) = existing.ancestors().find(|it| it.join(".git").exists()) else {
        return;
    };

    let is_root = dir.exists() && root == existing;
    if !is_root {
        let warning = tr!("init-unseen-workflows", root = root.display());
        output::warn(&warning, common);
    }
}

/// Returns the command line that grades the `named` exercises in the repository `dir`, or all its
/// exercises if none is named.
fn grade_command(dir: &Path, named: &[ExerciseId]) -> CommandLine {
    let mut command = advise!("grade {}", dir.display());
    for id in named {
        command = command.option("-e", id);
    }
    command
}

/// Returns the assignment that CI grades once `init` has written `catalog`, or `None` if CI grades
/// all exercises. `stored` is the assignment in the repository's settings.
fn choose_assignment(
    args: &InitArgs,
    stored: Option<&str>,
    course: &Course,
    catalog: &Catalog,
    common: &Common,
) -> Result<Option<String>, CliError> {
    let current = match (common.assignment.as_deref(), stored) {
        (Some(given), _) => given,
        // An assignment that `init` writes whole is begun, even if it only adds tests.
        (None, Some(stored)) => catalog
            .newer_assignment(stored, Timestamp::now(), |_| true)
            .unwrap_or(stored),
        (None, None) => return Ok(None),
    };

    let mut gained = repository::find_copied_exercises(&args.dir, course);
    gained.extend(catalog.packages.keys().cloned());
    let later = ci_assignment::find_later(course, current, &gained, common)?;
    Ok(Some(later.unwrap_or_else(|| current.to_owned())))
}

/// Stores `--handout-url`, `--handout-sha256` and the `assignment` that CI grades in the
/// repository's settings file. A setting that is not given keeps its value.
fn update_settings(args: &InitArgs, assignment: Option<&str>) -> io::Result<()> {
    let path = args.dir.join(settings::PATH);
    let stored = fs::read_to_string(&path)?;
    let mut text = stored.clone();
    if let Some(url) = &args.handout_url {
        text = settings::set(&text, "HANDOUT_URL", url);

        // The stored checksums are for the archive at the old address, so a new address drops them.
        let is_new_url = text != stored;
        if is_new_url || !args.handout_sha256.is_empty() {
            text = settings::set(&text, "HANDOUT_SHA256", &args.handout_sha256.join(" "));
        }
    }
    if let Some(name) = assignment {
        text = settings::set(&text, "ASSIGNMENT", name);
    }
    if text == stored {
        Ok(())
    } else {
        fs::write(path, text)
    }
}

/// Returns the Rust release that the repository pins, such as `1.95.0`.
///
/// That is the release which built the handout or, without a handout, the installed release.
pub(super) fn rust_release(handout: Option<&Handout>) -> String {
    let version = match handout {
        Some(handout) => Some(handout.index.toolchain.clone()),
        None => installed_version(),
    };

    repository::rust_release(&version.unwrap_or_default()).to_owned()
}

/// Returns the output of `rustc -vV`, without letting rustup download a toolchain.
fn installed_version() -> Option<String> {
    let rustc = env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    let output = Command::new(rustc)
        .arg("-vV")
        .env("RUSTUP_AUTO_INSTALL", "0")
        .output()
        .ok()?;
    String::from_utf8(output.stdout).ok()
}
