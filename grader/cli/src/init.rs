//! `moulinette init`: creates a course repository, or adds exercises to one.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, io};

use clap::Args;
use fs_err as fs;

use super::{CliError, Common, Exit, output, selection, session};
use moulinette_authoring::repository::{self, Ci, lockfile, settings};
use moulinette_course::Course;
use moulinette_host::toolchain::pinned;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;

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
    /// Address of the file written by `handout --archive`, for CI and the dev container; `{arch}` in
    /// it stands for the machine's architecture
    #[arg(long, value_name = "URL", value_parser = parse_url)]
    handout_url: Option<String>,
    /// Accept only the archive with this checksum; repeat it for each architecture [default: the one
    /// published at URL.sha256]
    #[arg(long, value_name = "HEX", requires = "handout_url", value_parser = parse_checksum)]
    handout_sha256: Vec<String>,
}

pub(super) fn parse_url(text: &str) -> Result<String, &'static str> {
    let is_web_address =
        matches!(text.split_once("://"), Some(("https" | "http", rest)) if !rest.is_empty());
    if !is_web_address || text.contains(char::is_whitespace) {
        return Err("expected an https:// or http:// address without spaces");
    }
    Ok(text.to_owned())
}

fn parse_checksum(text: &str) -> Result<String, &'static str> {
    let is_valid = text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    if !is_valid {
        return Err("expected the 64 hexadecimal digits of the .sha256 file");
    }
    Ok(text.to_lowercase())
}

/// Writes the files that the repository lacks, and updates its unedited course files, its settings
/// and its lockfile.
pub(super) fn run(args: &InitArgs, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let named = args.exercises.ids();
    let assignments = Vec::from_iter(common.assignment.as_deref());
    let catalog = selection::to_publish(&course, &named, &assignments, common)?;
    require_handout_url_for_ci(args)?;

    let rust_version = rust_release(&course);
    let summary =
        repository::write(&args.dir, &course, &catalog, &rust_version, args.ci).map_err(failed)?;
    update_settings(args, common).map_err(failed)?;
    for warning in &summary.warnings {
        output::warn(warning, common);
    }

    for (folder, exercises) in &summary.workspaces {
        // Collecting the components drops a trailing slash.
        let root: PathBuf = args.dir.join(folder).components().collect();
        if let Err(error) = lockfile::update(&root, &course, exercises) {
            let remedy = format!("run `cargo update --workspace` in `{}`", root.display());
            let warning = format!("Cargo.lock is not ready for `--locked` ({error}); {remedy}");
            output::warn(&warning, common);
        }
    }

    // Say how many files were written, how many existed already, and how to grade the exercises.
    let ids: Vec<&str> = catalog.packages.keys().map(ExerciseId::as_str).collect();
    let mut text = tr!(
        "init-wrote",
        count = summary.written,
        exercises = ids.join(", "),
        dir = args.dir.display()
    );
    if summary.kept > 0 {
        text += &format!(", {}", tr!("init-kept", count = summary.kept));
    }
    for path in &summary.updated {
        text += &format!("\n{}", tr!("init-updated", path = path));
    }
    for path in &summary.removed {
        text += &format!("\n{}", tr!("init-removed", path = path));
    }
    let command = grade_command(&args.dir, &named);
    output::print(&format!("{text}\n{}", tr!("init-next", command = command)))?;
    Ok(Exit::Done)
}

fn failed(error: impl Into<repository::RepositoryError>) -> CliError {
    CliError::Failed(format!("cannot write the repository: {}", error.into()))
}

/// Fails if `--ci` is given, but the handout's address is neither given nor in the settings.
fn require_handout_url_for_ci(args: &InitArgs) -> Result<(), CliError> {
    let stored = fs::read_to_string(args.dir.join(settings::PATH)).unwrap_or_default();
    let has_url = args.handout_url.is_some() || settings::is_set(&stored, "HANDOUT_URL");
    if args.ci.is_some() && !has_url {
        return Err(CliError::Usage(
            "`--ci` needs `--handout-url URL`, the address where the instructor publishes the handout archive"
                .to_owned(),
        ));
    }
    Ok(())
}

/// Returns the command that grades the same exercises as were selected for `dir`.
fn grade_command(dir: &Path, named: &[ExerciseId]) -> CommandLine {
    let mut command = advise!("grade {}", dir.display());
    for id in named {
        command = command.option("-e", id);
    }
    command
}

/// Stores the options that were given. Other settings keep their values.
fn update_settings(args: &InitArgs, common: &Common) -> io::Result<()> {
    let path = args.dir.join(settings::PATH);
    let stored = fs::read_to_string(&path)?;
    let mut text = stored.clone();
    if let Some(url) = &args.handout_url {
        text = settings::set(&text, "HANDOUT_URL", url);
        // A pinned checksum belongs to the previous address.
        if text != stored || !args.handout_sha256.is_empty() {
            text = settings::set(&text, "HANDOUT_SHA256", &args.handout_sha256.join(" "));
        }
    }
    if let Some(name) = &common.assignment {
        text = settings::set(&text, "ASSIGNMENT", name);
    }
    if text == stored {
        Ok(())
    } else {
        fs::write(path, text)
    }
}

/// Returns the Rust release to pin: the handout's, the installed stable one, or the oldest
/// supported.
fn rust_release(course: &Course) -> String {
    let version = match course.handout() {
        Some(handout) => Some(handout.index.toolchain.clone()),
        None => installed_version(),
    };

    if let Some(version) = version {
        let release = pinned::release(&version);
        let is_stable = !release.is_empty() && !release.contains('-');
        if is_stable {
            return release.to_owned();
        }
    }
    env!("CARGO_PKG_RUST_VERSION").to_owned()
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
