//! Locks a student's workspace to the versions in the course's lockfiles.
//!
//! `--locked` rejects unused entries, and only cargo knows which crates the enabled features need.
//! So all of the course's entries are added, and cargo removes the unused ones.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use fs_err as fs;

use moulinette_course::Course;
use moulinette_course::lockfile::{Locked, Lockfile};
use moulinette_model::crates::Series;
use moulinette_model::ids::ExerciseId;

/// A failure to lock a workspace.
#[derive(Debug, thiserror::Error)]
pub enum LockError {
    /// Cargo cannot be started.
    #[error("cannot run cargo: {0}")]
    CargoMissing(io::Error),
    /// Cargo cannot resolve the workspace.
    #[error("{}", reason.as_deref().unwrap_or("cargo failed"))]
    Unresolved {
        /// Cargo's first error message, if it printed one.
        reason: Option<String>,
    },
    /// The student's or the course's lockfile is invalid.
    #[error(transparent)]
    Parse(#[from] toml::de::Error),
    /// The new lockfile cannot be written as TOML.
    #[error(transparent)]
    Serialize(#[from] toml::ser::Error),
    /// The lockfile cannot be read or written.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// Returns the lockfile of an exercise's reference, or else of its starter. Returns `None` if
/// neither crate has a lockfile.
pub(crate) fn of_exercise<'c>(course: &'c Course, id: &ExerciseId) -> Option<&'c [u8]> {
    let of_reference = course.bytes(&format!("reference/{id}/Cargo.lock"));
    of_reference.or_else(|| course.bytes(&format!("templates/{id}/Cargo.lock")))
}

/// Updates the `Cargo.lock` of each of the `workspaces` in the repository at `root`. `workspaces`
/// has the exercises of each workspace, by folder.
///
/// Returns a warning for each failure, since the student can run cargo later.
pub fn update_all(
    root: &Path,
    course: &Course,
    workspaces: &BTreeMap<String, Vec<ExerciseId>>,
) -> Vec<String> {
    let mut warnings = Vec::new();
    for (folder, exercises) in workspaces {
        // Collecting the components drops a trailing slash.
        let workspace: PathBuf = root.join(folder).components().collect();
        if let Err(error) = update(&workspace, course, exercises) {
            let remedy = format!(
                "run `cargo update --workspace` in `{}`",
                workspace.display()
            );
            warnings.push(format!(
                "Cargo.lock is not ready for `--locked` ({error}); {remedy}"
            ));
        }
    }
    warnings
}

/// Creates or extends `Cargo.lock` in `root`, a student's workspace with these `exercises`, so that
/// the student gets the same versions of dependencies as the course. Versions that are already
/// locked stay.
///
/// # Errors
///
/// Fails if cargo cannot resolve the workspace, for example without a network. The file then holds
/// the right versions, and the next cargo command without `--locked` completes it.
fn update(root: &Path, course: &Course, exercises: &[ExerciseId]) -> Result<(), LockError> {
    let path = root.join("Cargo.lock");

    let mut existing = None;
    if path.exists() {
        // With `--frozen`, cargo fails if it would have to change the file or use the network.
        let is_complete = run_cargo_update(root, &["--frozen"]).is_ok();
        if is_complete {
            return Ok(());
        }
        existing = Some(fs::read(&path)?);
    }
    let text = with_course_versions(existing.as_deref(), course, exercises)?;
    fs::write(&path, text)?;

    // Let cargo remove the unused entries. `--offline` is only a fallback, because it makes cargo
    // prefer whichever versions it has downloaded. If both fail, the first error is returned.
    let online = run_cargo_update(root, &[]);
    if online.is_err() && run_cargo_update(root, &["--offline"]).is_ok() {
        return Ok(());
    }
    online
}

/// Returns the text of the lockfile `existing`, or of a new lockfile, with the versions that the
/// course and its `exercises` have locked. The result may have unused entries.
pub(crate) fn with_course_versions(
    existing: Option<&[u8]>,
    course: &Course,
    exercises: &[ExerciseId],
) -> Result<String, LockError> {
    let of_course = course.bytes("Cargo.lock").unwrap_or_default();

    // A new lockfile has the course's format version.
    let mut lockfile: Lockfile = toml::from_slice(existing.unwrap_or(of_course))?;
    if existing.is_none() {
        lockfile.package.clear();
    }

    // The first version of a crate wins, so the exercises' lockfiles go before the course's.
    for id in exercises {
        if let Some(bytes) = of_exercise(course, id) {
            extend(&mut lockfile, toml::from_slice(bytes)?);
        }
    }
    extend(&mut lockfile, toml::from_slice(of_course)?);
    Ok(toml::to_string(&lockfile)?)
}

/// Adds each third-party crate of `other` to `lockfile`, unless `lockfile` has a compatible version
/// of that crate already.
fn extend(lockfile: &mut Lockfile, mut other: Lockfile) {
    let locked = Vec::from_iter(lockfile.package.iter().map(series));

    other.package.retain(|package| {
        let is_third_party = package.source.is_some();
        is_third_party && !locked.contains(&series(package))
    });
    lockfile.package.extend(other.package);
}

/// Returns a crate's name and series. Cargo allows only one version of a crate in a series.
fn series(package: &Locked) -> (&str, Option<Series>) {
    let version = package.version.parse().ok();
    (&package.name, version.as_ref().map(Series::of))
}

/// Lets cargo add the missing entries to the lockfile in `root`, and remove the unused ones.
fn run_cargo_update(root: &Path, options: &[&str]) -> Result<(), LockError> {
    let mut cargo = Command::new("cargo");
    cargo
        .args(["update", "--workspace", "--quiet", "--color=never"])
        .arg("--manifest-path")
        .arg(root.join("Cargo.toml"))
        .args(options)
        .envs([("RUSTUP_AUTO_INSTALL", "0"), ("CARGO_NET_RETRY", "1")]);
    tracing::debug!("running `{cargo:?}`");
    let output = cargo.output().map_err(LockError::CargoMissing)?;
    if output.status.success() {
        return Ok(());
    }

    let stderr = String::from_utf8_lossy(&output.stderr);
    let reason = stderr.lines().find_map(|line| line.strip_prefix("error: "));
    Err(LockError::Unresolved {
        reason: reason.map(str::to_owned),
    })
}
