//! Locks a student's workspace to the versions in the course's lockfiles.
//!
//! `--locked` rejects unused entries, and only cargo knows which crates the enabled features need.
//! So all of the course's entries are added, and cargo removes the unused ones.

use std::io;
use std::path::Path;
use std::process::Command;

use fs_err as fs;
use semver::Version;
use serde::{Deserialize, Serialize};

use moulinette_course::Course;
use moulinette_model::ids::ExerciseId;

#[derive(Serialize, Deserialize)]
struct Lockfile {
    #[serde(flatten)]
    other: toml::Table,
    #[serde(default)]
    package: Vec<Package>,
}

#[derive(Serialize, Deserialize)]
struct Package {
    name: String,
    version: Version,
    #[serde(flatten)]
    other: toml::Table,
}

impl Package {
    /// Cargo allows one version of a crate per range of compatible versions.
    fn compatibility_range(&self) -> (&str, [u64; 3]) {
        let range = match (self.version.major, self.version.minor) {
            (0, 0) => [0, 0, self.version.patch],
            (0, minor) => [0, minor, 0],
            (major, _) => [major, 0, 0],
        };
        (&self.name, range)
    }
}

impl Lockfile {
    /// Adds the third-party packages of `other` whose versions are not decided yet.
    fn extend(&mut self, mut other: Self) {
        let locked: Vec<_> = self
            .package
            .iter()
            .map(Package::compatibility_range)
            .collect();
        let is_new = |it: &Package| {
            it.other.contains_key("source") && !locked.contains(&it.compatibility_range())
        };
        other.package.retain(is_new);
        self.package.extend(other.package);
    }
}

/// Returns the lockfile of an exercise, if it has its own.
pub fn of_exercise<'c>(course: &'c Course, id: &ExerciseId) -> Option<&'c [u8]> {
    let mut folders = ["reference", "templates"].into_iter();
    folders.find_map(|folder| course.bytes(&format!("{folder}/{id}/Cargo.lock")))
}

/// Creates or extends `Cargo.lock` in `root`, the workspace of `exercises`. Versions that are
/// already locked stay.
///
/// # Errors
///
/// Fails if cargo cannot resolve the workspace, for example without a network. The file then holds
/// the right versions, and the next cargo command without `--locked` completes it.
pub fn update(root: &Path, course: &Course, exercises: &[ExerciseId]) -> io::Result<()> {
    let path = root.join("Cargo.lock");
    let parse = |bytes: &[u8]| toml::from_slice::<Lockfile>(bytes).map_err(io::Error::other);
    let shared = course.bytes("Cargo.lock").unwrap_or_default();
    let mut lockfile = if !path.exists() {
        Lockfile {
            package: Vec::new(),
            ..parse(shared)?
        }
    } else if resolve(root, &["--frozen"]).is_ok() {
        return Ok(());
    } else {
        parse(&fs::read(&path)?)?
    };
    for bytes in exercises
        .iter()
        .filter_map(|id| of_exercise(course, id))
        .chain([shared])
    {
        lockfile.extend(parse(bytes)?);
    }
    fs::write(&path, toml::to_string(&lockfile).map_err(io::Error::other)?)?;
    // Offline comes second, because cargo then prefers whichever versions it has downloaded.
    resolve(root, &[]).or_else(|error| resolve(root, &["--offline"]).map_err(|_| error))
}

fn resolve(root: &Path, options: &[&str]) -> io::Result<()> {
    let mut cargo = Command::new("cargo");
    cargo
        .args([
            "update",
            "--workspace",
            "--quiet",
            "--color=never",
            "--manifest-path",
        ])
        .arg(root.join("Cargo.toml"))
        .args(options)
        .envs([("RUSTUP_AUTO_INSTALL", "0"), ("CARGO_NET_RETRY", "1")]);
    tracing::debug!("running `{cargo:?}`");
    let output = cargo
        .output()
        .map_err(|error| io::Error::other(format!("cannot run cargo: {error}")))?;
    if output.status.success() {
        return Ok(());
    }
    let stderr = String::from_utf8_lossy(&output.stderr);
    let reason = stderr.lines().find_map(|line| line.strip_prefix("error: "));
    Err(io::Error::other(reason.unwrap_or("cargo failed")))
}
