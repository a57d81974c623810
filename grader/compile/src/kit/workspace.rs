//! Writes the cargo workspaces that a kit is built from.

use std::path::Path;

use fs_err as fs;
use toml::{Table, Value};

use super::cargo_test::profile_override;
use super::{KitError, PROFILE, dependencies, file_error};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_host::cache;
use moulinette_model::exercise::Exercise;

/// The version of the kit's layout. Changing it invalidates all existing kits.
pub(super) const LAYOUT: &str = "7";

/// The tables that only the root manifest of a workspace may have.
const ROOT_KEYS: [&str; 3] = ["workspace", "profile", "patch"];

/// Writes the workspace of the two runtimes.
pub(super) fn write_runtime(root: &Path, course: &Course) -> Result<(), KitError> {
    let table = manifest(course, &["grader/runner", "grader/judge"], "")?;
    write(&root.join("Cargo.toml"), table.to_string().as_bytes())?;
    for (path, bytes) in course
        .below("grader/runner")
        .chain(course.below("grader/judge"))
    {
        write(&root.join(path), bytes)?;
    }
    Ok(())
}

/// Writes the workspace of one exercise: its judge and reference if cargo must build them, and two
/// empty packages whose dependencies are the allowed crates and those of the tests.
///
/// Returns whether either package has a dependency.
pub(super) fn write_exercise(
    root: &Path,
    runtime: &str,
    course: &Course,
    exercise: &Exercise,
) -> Result<bool, KitError> {
    let id = &exercise.id;
    let (checks, reference) = (format!("exercises/{id}"), format!("reference/{id}"));
    let mut members = vec!["allowed", "dev"];
    if course.has_judge(id) {
        members.push(&checks);
    }
    if course.has_judge(id) || exercise.generated {
        members.push(&reference);
    }
    write_root(
        root,
        manifest(course, &members, &format!("../{runtime}/"))?,
        course,
        exercise,
        &members,
    )?;
    let packages = [
        ("allowed", dependencies::allowed(course, exercise)),
        ("dev", dependencies::for_tests(course, exercise)),
    ];
    for (folder, tables) in &packages {
        let name = format!("{id}-{folder}");
        let mut manifest = toml::toml! { package = { name = name, edition = "2024" } };
        manifest.extend(tables.clone());
        write(
            &root.join(folder).join("Cargo.toml"),
            manifest.to_string().as_bytes(),
        )?;
        write(&root.join(folder).join("src/lib.rs"), b"")?;
    }
    Ok(packages
        .iter()
        .any(|(_, tables)| tables.keys().any(|key| key != "features")))
}

/// Writes a workspace in which cargo can test the reference with `profile`. The package gets the
/// course's tests and data, and all crates that those may use.
pub(super) fn write_reference(
    root: &Path,
    course: &Course,
    package: &Package,
    profile: &str,
) -> Result<(), KitError> {
    let Package {
        exercise, suite, ..
    } = package;
    let folder = format!("reference/{}", exercise.id);
    let mut own: Table = toml::from_slice(
        course
            .bytes(&format!("{folder}/Cargo.toml"))
            .unwrap_or_default(),
    )
    .unwrap_or_default();
    let mut table = manifest(course, &[&folder], "")?;
    dependencies::table_at(&mut table, &["profile", "test"])
        .insert("debug".to_owned(), false.into());
    dependencies::table_at(&mut table, &["profile", "test"])
        .insert("incremental".to_owned(), false.into());
    *dependencies::table_at(&mut table, &["profile", profile, "package", &suite.package]) =
        profile_override(&own);
    write_root(root, table, course, exercise, &[&folder])?;
    for (path, bytes) in suite.files_for(true) {
        let is_own = course.bytes(&format!("{folder}/{path}")).is_some();
        if !is_own {
            overwrite(&root.join(&folder).join(path), bytes)?;
        }
    }
    own.retain(|key, _| !ROOT_KEYS.contains(&key));
    dependencies::complete(&mut own, course, exercise);
    overwrite(
        &root.join(folder).join("Cargo.toml"),
        own.to_string().as_bytes(),
    )
}

/// Writes a workspace's manifest and lockfile, the `members` that the course has, and its path
/// crates.
fn write_root(
    root: &Path,
    mut table: Table,
    course: &Course,
    exercise: &Exercise,
    members: &[&str],
) -> Result<(), KitError> {
    let reference = format!("reference/{}", exercise.id);
    table.extend(dependencies::patches(course, &reference));
    write(&root.join("Cargo.toml"), table.to_string().as_bytes())?;
    let own_lock = course.bytes(&format!("{reference}/Cargo.lock"));
    if let Some(lock) = own_lock.or(course.bytes("Cargo.lock")) {
        write(&root.join("Cargo.lock"), lock)?;
    }
    for folder in members.iter().copied().chain(course.path_crates()) {
        for (path, bytes) in course.below(folder) {
            let parsed = (path == format!("{folder}/Cargo.toml"))
                .then(|| toml::from_slice::<Table>(bytes).ok());
            let member = parsed.flatten().map(|mut manifest| {
                manifest.retain(|key, _| !ROOT_KEYS.contains(&key));
                manifest.to_string()
            });
            overwrite(
                &root.join(path),
                member.as_ref().map_or(bytes, String::as_bytes),
            )?;
        }
    }
    Ok(())
}

/// Returns a workspace manifest with the course's dependency versions. `runtime` is the path prefix
/// of the runner and judge crates.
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
        // The grader's own crates are not in the kit.
        dependencies.retain(|name, _| !name.starts_with("moulinette"));
        for name in ["runner", "judge"] {
            let (package, path) = (
                format!("moulinette-{name}"),
                format!("{runtime}grader/{name}"),
            );
            let entry = [("package", package), ("path", path)]
                .map(|(key, value)| (key.to_owned(), Value::from(value)));
            dependencies.insert(name.to_owned(), Table::from_iter(entry).into());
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
        // Thin local LTO takes 40 % of a judge's build time and barely speeds it up.
        ("lto".to_owned(), "off".into()),
        ("strip".to_owned(), "debuginfo".into()),
    ]);
    let profiles = Table::from_iter([(PROFILE.to_owned(), Value::Table(profile))]);
    Ok(Table::from_iter([
        ("workspace".to_owned(), Value::Table(kept)),
        ("profile".to_owned(), Value::Table(profiles)),
    ]))
}

/// Writes a file only if its content differs, so that cargo does not rebuild it.
fn write(path: &Path, bytes: &[u8]) -> Result<(), KitError> {
    if fs::read(path).is_ok_and(|there| there == bytes) {
        return Ok(());
    }
    overwrite(path, bytes)
}

/// Writes a file with a new modification time. All versions of an exercise share their paths in
/// cargo's target, so with an old time cargo would reuse the output of another version.
fn overwrite(path: &Path, bytes: &[u8]) -> Result<(), KitError> {
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent)?;
    }
    cache::write_atomically(path, bytes).map_err(file_error("write", path))
}

#[cfg(test)]
mod tests {
    use std::fs::{self, File};
    use std::time::SystemTime;

    use super::{overwrite, write};

    #[test]
    fn only_overwrite_touches_an_unchanged_file() {
        let place = tempfile::tempdir().expect("a directory for temporary files");
        let path = place.path().join("judge.rs");
        fs::write(&path, "source").expect("it can be written");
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
        write(&path, b"source").expect("it is there already");
        assert_eq!(modified(), old);
        overwrite(&path, b"source").expect("it can be replaced");
        assert_ne!(modified(), old);
    }
}
