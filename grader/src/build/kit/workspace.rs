//! Writes the cargo workspaces that a kit is built from.

use std::fs;
use std::path::Path;

use toml::{Table, Value};

use super::{KitError, PROFILE, file_error};
use crate::course::Course;
use crate::host::cache;
use crate::model::exercise::Exercise;

/// Changes whenever the files written here change in a way that an existing kit must not survive.
pub(super) const LAYOUT: &str = "5";

/// The package that depends on every crate an exercise allows, so that cargo builds and names them.
pub(super) fn allowed_package(exercise: &Exercise) -> String {
    format!("{}-allowed", exercise.id)
}

/// Everything that decides with which versions and features third-party crates are compiled. What the lockfile says of the workspace's own
/// packages is left out: another exercise is no reason to build the kits of all others again.
pub(super) fn versions(course: &Course) -> String {
    let parsed = |path| course.text(path).and_then(|text| text.parse::<Table>().ok());
    let shared = parsed("Cargo.toml").and_then(|manifest| manifest.get("workspace").cloned());
    let tables = ["package", "lints", "dependencies"]
        .map(|key| shared.as_ref().and_then(|shared| shared.get(key)).map(Value::to_string));
    let locked = parsed("Cargo.lock").and_then(|lock| lock.get("package").and_then(Value::as_array).cloned());
    let foreign = locked
        .into_iter()
        .flatten()
        .filter(|package| package.get("source").is_some());
    let foreign = foreign.map(|package| package.to_string());
    tables
        .into_iter()
        .flatten()
        .chain(foreign)
        .collect::<Vec<_>>()
        .join("\n")
}

/// Writes the workspace of the two runtimes.
pub(super) fn write_runtime(root: &Path, course: &Course) -> Result<(), KitError> {
    let table = manifest(course, &["grader/runner", "grader/judge"], "")?;
    write(&root.join("Cargo.toml"), table.to_string().as_bytes())?;
    for (path, bytes) in course.below("grader/runner").chain(course.below("grader/judge")) {
        write(&root.join(path), bytes)?;
    }
    Ok(())
}

/// Writes the workspace of one exercise: its checks, its reference, the allowed crates.
pub(super) fn write_exercise(root: &Path, runtime: &str, course: &Course, exercise: &Exercise) -> Result<(), KitError> {
    let checks = format!("exercises/{}", exercise.id);
    let reference = format!("reference/{}", exercise.id);
    let table = manifest(course, &[&checks, &reference, "allowed"], &format!("../{runtime}/"))?;
    write(&root.join("Cargo.toml"), table.to_string().as_bytes())?;
    if let Some(lock) = course.bytes("Cargo.lock") {
        write(&root.join("Cargo.lock"), lock)?;
    }
    for (path, bytes) in course.below(&checks).chain(course.below(&reference)) {
        renew(&root.join(path), bytes)?;
    }
    let mut package = Table::new();
    package.insert("name".into(), allowed_package(exercise).into());
    package.insert("edition".into(), "2024".into());
    let dependencies = exercise.crates.iter().map(|name| {
        (
            name.clone(),
            Value::Table(Table::from_iter([("workspace".to_owned(), true.into())])),
        )
    });
    let allowed = Table::from_iter([
        ("package".to_owned(), Value::Table(package)),
        ("dependencies".to_owned(), Value::Table(dependencies.collect())),
    ]);
    write(&root.join("allowed/Cargo.toml"), allowed.to_string().as_bytes())?;
    write(&root.join("allowed/src/lib.rs"), b"")
}

/// A workspace manifest with the course's table of versions; our own runtimes lie in `runtime`.
fn manifest(course: &Course, members: &[&str], runtime: &str) -> Result<Table, KitError> {
    let text = course
        .text("Cargo.toml")
        .ok_or_else(|| KitError::Manifest("the file is missing".to_owned()))?;
    let course: Table = text
        .parse()
        .map_err(|error: toml::de::Error| KitError::Manifest(error.to_string()))?;
    let workspace = course
        .get("workspace")
        .and_then(Value::as_table)
        .ok_or_else(|| KitError::Manifest("it has no `[workspace]`".to_owned()))?;
    let mut kept = Table::new();
    for key in ["package", "lints", "dependencies"] {
        if let Some(value) = workspace.get(key) {
            kept.insert(key.to_owned(), value.clone());
        }
    }
    if let Some(dependencies) = kept.get_mut("dependencies").and_then(Value::as_table_mut) {
        dependencies.remove("moulinette");
        for name in ["runner", "judge"] {
            let path = Table::from_iter([("path".to_owned(), Value::from(format!("{runtime}grader/{name}")))]);
            dependencies.insert(name.to_owned(), Value::Table(path));
        }
    }
    kept.insert("resolver".into(), "3".into());
    kept.insert(
        "members".into(),
        Value::Array(members.iter().map(|member| Value::from(*member)).collect()),
    );
    let profile = Table::from_iter([
        ("inherits".to_owned(), Value::from("dev")),
        ("opt-level".to_owned(), 1.into()),
        ("debug".to_owned(), false.into()),
        ("incremental".to_owned(), false.into()),
        // Judges are large and generic. Optimising across the compiler's units takes two fifths of their build, and gains next to nothing.
        ("lto".to_owned(), "off".into()),
        ("strip".to_owned(), "debuginfo".into()),
    ]);
    let profiles = Table::from_iter([(PROFILE.to_owned(), Value::Table(profile))]);
    Ok(Table::from_iter([
        ("workspace".to_owned(), Value::Table(kept)),
        ("profile".to_owned(), Value::Table(profiles)),
    ]))
}

/// Writes a file only if it differs: cargo compares times, and an unchanged file must not look new to a build that resumes.
fn write(path: &Path, bytes: &[u8]) -> Result<(), KitError> {
    if fs::read(path).is_ok_and(|there| there == bytes) {
        return Ok(());
    }
    renew(path, bytes)
}

/// Writes a file so that it looks new. All versions of an exercise are built in one place: one that was given up there must not look older
/// than what another has left since, or cargo would take that for it.
fn renew(path: &Path, bytes: &[u8]) -> Result<(), KitError> {
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent).map_err(file_error("create", parent))?;
    }
    cache::write_atomically(path, bytes).map_err(file_error("write", path))
}

#[cfg(test)]
mod tests {
    use std::fs::{self, File};
    use std::time::SystemTime;

    use super::{renew, versions, write};
    use crate::course::Course;

    #[test]
    fn sources_of_an_exercise_look_new_and_runtimes_do_not() {
        let place = tempfile::tempdir().expect("a directory for temporary files");
        let path = place.path().join("judge.rs");
        fs::write(&path, "a law").expect("it can be written");
        let old = SystemTime::UNIX_EPOCH;
        File::options()
            .write(true)
            .open(&path)
            .and_then(|file| file.set_modified(old))
            .expect("its time can be set");
        let modified = || {
            fs::metadata(&path)
                .and_then(|file| file.modified())
                .expect("it is there")
        };
        write(&path, b"a law").expect("it is there already");
        assert_eq!(modified(), old);
        renew(&path, b"a law").expect("it can be replaced");
        assert_ne!(modified(), old);
    }

    #[test]
    fn versions_are_those_of_others_only() {
        let versions = versions(&Course::embedded());
        assert!(versions.contains("name = \"proptest\""), "{versions}");
        assert!(!versions.contains("name = \"judge\""), "{versions}");
    }
}
