//! `moulinette init`: creates a course repository, or adds exercises to one.

use std::path::PathBuf;
use std::process::Command;
use std::{env, io};

use clap::Args;
use fs_err as fs;

use super::{CliError, Common, Exit, output, selection, session};
use moulinette_authoring::repository::{self, Ci, lockfile, settings};
use moulinette_course::Course;
use moulinette_host::toolchain::pinned;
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
    let is_valid = matches!(text.split_once("://"), Some(("https" | "http", rest)) if !rest.is_empty())
        && !text.contains(char::is_whitespace);
    is_valid
        .then(|| text.to_owned())
        .ok_or("expected an https:// or http:// address without spaces")
}

fn parse_checksum(text: &str) -> Result<String, &'static str> {
    let is_valid = text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_valid
        .then(|| text.to_lowercase())
        .ok_or("expected the 64 hexadecimal digits of the .sha256 file")
}

/// Writes the files that the repository lacks, and updates its settings and lockfile.
pub(super) fn run(args: &InitArgs, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let named = args.exercises.ids();
    let mut catalog = selection::catalog(&course, &named, common)?;
    if named.is_empty() {
        selection::retain_released(&mut catalog, jiff::Timestamp::now(), common)?;
    }
    let stored = fs::read_to_string(args.dir.join(settings::PATH)).unwrap_or_default();
    if args.ci.is_some() && args.handout_url.is_none() && !settings::is_set(&stored, "HANDOUT_URL")
    {
        return Err(CliError::Usage(
            "`--ci` needs `--handout-url URL`, the address where the instructor publishes the handout archive"
                .to_owned(),
        ));
    }
    let dir = args.dir.display();
    let failed = |error: repository::RepositoryError| {
        CliError::Failed(format!("cannot write the repository: {error}"))
    };
    let summary = repository::write(
        &args.dir,
        &course,
        &catalog,
        &rust_release(&course),
        args.ci,
    )
    .map_err(failed)?;
    update_settings(args, common).map_err(|error| failed(error.into()))?;
    for warning in &summary.warnings {
        output::warn(warning, common);
    }
    for (folder, exercises) in &summary.workspaces {
        let root: PathBuf = args.dir.join(folder).components().collect();
        if let Err(error) = lockfile::update(&root, &course, exercises) {
            let remedy = format!("run `cargo update --workspace` in `{}`", root.display());
            output::warn(
                &format!("Cargo.lock is not ready for `--locked` ({error}); {remedy}"),
                common,
            );
        }
    }
    let ids: Vec<&str> = catalog.packages.keys().map(ExerciseId::as_str).collect();
    let kept = match summary.kept {
        0 => String::new(),
        count => format!(", {}", tr!("init-kept", count = count)),
    };
    let selection: String = match &common.assignment {
        Some(name) if named.is_empty() => format!(" --assignment {name}"),
        _ => named.iter().flat_map(|id| [" -e ", id.as_str()]).collect(),
    };
    output::print(&format!(
        "{}{kept}\n{}",
        tr!(
            "init-wrote",
            count = summary.written,
            exercises = ids.join(", "),
            dir = dir
        ),
        tr!(
            "init-next",
            command = format!("moulinette grade {dir}{selection}")
        ),
    ))?;
    Ok(Exit::Done)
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
    let version = course
        .handout()
        .map(|handout| handout.manifest.toolchain.clone())
        .or_else(|| {
            let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
            String::from_utf8(
                rustc
                    .arg("-vV")
                    .env("RUSTUP_AUTO_INSTALL", "0")
                    .output()
                    .ok()?
                    .stdout,
            )
            .ok()
        });
    let release = version.as_deref().map(pinned::release);
    let stable = release.filter(|release| !release.is_empty() && !release.contains('-'));
    stable.unwrap_or(env!("CARGO_PKG_RUST_VERSION")).to_owned()
}
