//! Writes the cargo workspaces that a kit is built from.
//!
//! A *kit* holds everything that is compiled ahead of grading, such as the crates that submissions
//! may use and the judges, which run the hidden checks.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use fs_err as fs;
use toml::Table;
use walkdir::WalkDir;

use super::dependencies;
use super::{KitError, ManifestError, PROFILE, file_error, judge_build, runtime};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::config::cargo_config;
use moulinette_course::config::crates::extra_folder;
use moulinette_course::manifest::{self, Manifest, table_at};
use moulinette_host::cache;
use moulinette_model::crates::GeneralCrate;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

/// The version of the kit's layout. Changing this value invalidates all existing kits.
pub(super) const LAYOUT: &str = "11";

/// Writes the Cargo workspace of the crates `runner` and `judge` into `root`. The files are the
/// same files from which the kit's cache key is computed.
pub(super) fn write_runtime(root: &Path, course: &Course) -> Result<(), KitError> {
    let root_manifest = workspace_manifest(course, &runtime::CRATES, "")?;
    write(
        &root.join(manifest::FILE),
        root_manifest.to_string().as_bytes(),
    )?;

    for (path, bytes) in runtime::files(course) {
        write(&root.join(path), &bytes)?;
    }
    Ok(())
}

/// Writes into `root` the Cargo workspace from which one exercise's kit is built.
///
/// The workspace has two Cargo packages without code: `allowed` depends on the crates that
/// submissions may use, and `dev` on the crates of the tests. The judge and the reference are
/// members too if cargo must build them. `runtime` names the folder, next to `root`, that has the
/// runner and judge crates.
///
/// The program `offered` depends on all the general crates of the exercise. It is never built, and
/// only makes cargo resolve the same features in every build. If general crates are `wanted`, the
/// library `wanted` depends on these crates. Extra crates are offered only if one of them is wanted,
/// and the workspace then has neither the judge nor the reference.
pub(super) fn write_exercise(
    root: &Path,
    runtime: &str,
    course: &Course,
    exercise: &Exercise,
    wanted: &BTreeSet<GeneralCrate>,
) -> Result<(), KitError> {
    let id = &exercise.id;
    let checks = format!("exercises/{id}");
    let reference = format!("reference/{id}");
    let protocol = judge_build::protocol_folder(id);
    let is_confined = wanted.iter().any(|it| it.is_extra);

    let mut members = vec!["allowed", "dev", "offered"];
    if !wanted.is_empty() {
        members.push("wanted");
    }
    if course.has_judge(id) {
        members.push(if is_confined { &protocol } else { &checks });
    }

    // A judge links the reference. With the setting `generated`, the reference has a build script
    // whose output submissions need.
    if !is_confined && (course.has_judge(id) || exercise.generated) {
        members.push(&reference);
    }
    let root_manifest = workspace_manifest(course, &members, &format!("../{runtime}/"))?;
    write_root(root, root_manifest, course, exercise, &members)?;
    if is_confined && let Some(lock) = course.bytes(&format!("{}/Cargo.lock", extra_folder(id))) {
        write(&root.join("Cargo.lock"), lock)?;
    }

    // The protocol gets a Cargo package of its own, so that it can be optimised even if the judge
    // is not.
    if course.has_judge(id) {
        separate_protocol(root, course, id, is_confined)?;
    }

    let allowed = dependencies::allowed(course, exercise);
    let dev = dependencies::for_tests(course, exercise);
    write_empty_package(root, id, "allowed", "lib.rs", allowed)?;
    write_empty_package(root, id, "dev", "lib.rs", dev)?;

    let offered = dependencies::offered(course, exercise, is_confined);
    write_empty_package(root, id, "offered", "main.rs", offered)?;

    if !wanted.is_empty() {
        let wanted = dependencies::general(course, exercise, wanted);
        write_empty_package(root, id, "wanted", "lib.rs", wanted)?;
    }
    Ok(())
}

/// Moves the protocol of exercise `id` into a Cargo package of its own, in the workspace at `root`.
/// The protocol can then be optimised even if the judge is not; see [`judge_build`].
fn separate_protocol(
    root: &Path,
    course: &Course,
    id: &ExerciseId,
    is_confined: bool,
) -> Result<(), KitError> {
    let checks = format!("exercises/{id}");
    let protocol = judge_build::protocol_folder(id);

    // Copy the sources, because cargo remembers a source outside its Cargo package by the absolute
    // path. Cargo would then look for changes in the workspace of an earlier version, and reuse
    // that version's protocol.
    for (path, bytes) in course.below(&checks) {
        let copy = path.replacen(&checks, &protocol, 1);
        if !is_confined || path.starts_with(&format!("{checks}/protocol")) {
            overwrite(&root.join(copy), bytes)?;
        }
    }

    let mut combined = course.manifest_in(&checks);
    combined.remove_root_tables();
    let separate = judge_build::split(id, combined);

    overwrite_manifest(&root.join(checks), separate.judge)?;
    overwrite_manifest(&root.join(protocol), separate.protocol)
}

/// Lets cargo reuse the protocol of exercise `id`, unless another `version` of the exercise has been
/// built in the directory `target` since. `root` is the workspace that is about to be built.
///
/// Cargo compares modification times. So the protocol's sources get the time at which `target` last
/// changed to this version.
pub(super) fn backdate_protocol(
    root: &Path,
    target: &Path,
    id: &ExerciseId,
    version: &str,
) -> Result<(), KitError> {
    let stamp = target.join(format!("{id}.version"));
    write(&stamp, version.as_bytes())?;
    let changed_at = fs::metadata(&stamp)?.modified()?;

    let sources = WalkDir::new(root.join(judge_build::protocol_folder(id)));
    for entry in sources.into_iter().flatten() {
        if entry.file_type().is_file() {
            let source = fs::File::open(entry.path())?;
            source.file().set_modified(changed_at)?;
        }
    }
    Ok(())
}

/// Writes the Cargo package `ID-MEMBER`, whose `root_file` is empty, into the workspace at `root`.
/// `manifest` holds the package's dependencies, and has no `[package]` table yet.
fn write_empty_package(
    root: &Path,
    id: &ExerciseId,
    member: &str,
    root_file: &str,
    mut manifest: Manifest,
) -> Result<(), KitError> {
    let folder = root.join(member);
    let name = format!("{id}-{member}");
    *manifest.section("package") = toml::toml! { name = name edition = "2024" };

    let text = manifest.into_table().to_string();
    write(&folder.join(manifest::FILE), text.as_bytes())?;
    write(&folder.join("src").join(root_file), b"")
}

/// Writes into `root` a Cargo workspace in which `cargo test` can run on the reference of the
/// exercise `package`, and returns the reference's folder. The reference gets the course's tests
/// and data, and all crates that the tests may use.
pub(super) fn write_reference(
    root: &Path,
    course: &Course,
    package: &Package,
) -> Result<PathBuf, KitError> {
    let Package {
        exercise, suite, ..
    } = package;
    let folder = format!("reference/{}", exercise.id);
    let root_manifest = workspace_manifest(course, &[&folder], "")?;
    write_root(root, root_manifest, course, exercise, &[&folder])?;

    // Add the course's tests and data, secret ones included, that the reference lacks.
    let with_secrets = true;
    for (path, bytes) in suite.files_for(with_secrets) {
        let is_in_reference = course.bytes(&format!("{folder}/{path}")).is_some();
        if !is_in_reference {
            overwrite(&root.join(&folder).join(path), bytes)?;
        }
    }

    // A member must not be a workspace itself. Its profiles stay, for `CargoTest` to read.
    let mut manifest = dependencies::reference_manifest(course, exercise);
    manifest.remove("workspace");

    // Add the dependencies with which grading compiles the reference and its tests.
    dependencies::complete(&mut manifest, course, exercise);
    overwrite_manifest(&root.join(&folder), manifest)?;
    Ok(root.join(folder))
}

/// Writes the workspace of `exercise` into `root`: the root `manifest` with the course's patches,
/// the lockfile and cargo's configuration. Copies the course's path crates, and each of the
/// `members` that is a folder of the course.
fn write_root(
    root: &Path,
    mut manifest: Table,
    course: &Course,
    exercise: &Exercise,
    members: &[&str],
) -> Result<(), KitError> {
    let reference = format!("reference/{}", exercise.id);
    if let Some(patches) = dependencies::patches(course, exercise) {
        manifest.insert("patch".to_owned(), patches.into());
    }
    write(&root.join("Cargo.toml"), manifest.to_string().as_bytes())?;

    // The reference's own lockfile has the versions that its author tested.
    let own_lock = course.bytes(&format!("{reference}/Cargo.lock"));
    if let Some(lock) = own_lock.or(course.bytes("Cargo.lock")) {
        write(&root.join("Cargo.lock"), lock)?;
    }

    if !exercise.cargo.is_empty() {
        let config = cargo_config::render(&exercise.cargo, &reference);
        write(&root.join(cargo_config::FILE), config.as_bytes())?;
    }

    for folder in members.iter().copied().chain(course.path_crates()) {
        let earlier = exercise
            .earlier
            .iter()
            .find(|it| folder == format!("templates/{}", it.id));
        match earlier {
            Some(earlier) => copy_solution(&root.join(folder), course, earlier)?,
            None => copy_member(root, course, folder)?,
        }
    }

    // A workspace cannot have both the reference's and the starter's copy of a path crate.
    if members.contains(&reference.as_str()) {
        let mut member = dependencies::reference_manifest(course, exercise);
        member.remove_root_tables();
        overwrite_manifest(&root.join(reference), member)?;
    }
    Ok(())
}

/// Writes the solution of an `earlier` exercise to `destination`, in place of its starter, with all
/// the crates that a student's version may use.
fn copy_solution(destination: &Path, course: &Course, earlier: &Exercise) -> Result<(), KitError> {
    let folder = format!("reference/{}/", earlier.id);
    for (path, bytes) in course.below(&folder) {
        overwrite(&destination.join(&path[folder.len()..]), bytes)?;
    }

    let mut manifest = dependencies::reference_manifest(course, earlier);
    dependencies::complete(&mut manifest, course, earlier);
    manifest.remove_root_tables();
    manifest.remove("dev-dependencies");
    overwrite_manifest(destination, manifest)
}

/// Copies the course's crate in `folder` to the same place below `root`, without the tables of its
/// manifest that would make it a workspace of its own.
fn copy_member(root: &Path, course: &Course, folder: &str) -> Result<(), KitError> {
    let manifest_path = format!("{folder}/Cargo.toml");
    for (path, bytes) in course.below(folder) {
        if path == manifest_path
            && let Ok(mut manifest) = Manifest::parse(&String::from_utf8_lossy(bytes))
        {
            manifest.remove_root_tables();
            overwrite_manifest(&root.join(folder), manifest)?;
        } else {
            overwrite(&root.join(path), bytes)?;
        }
    }
    Ok(())
}

/// Returns the root manifest of a kit's Cargo workspace, whose members are the folders `members`.
/// The manifest has the Cargo profile that kits are built with, and the settings and versions that
/// the course's own workspace lets members inherit.
///
/// `runtime` is the path from the workspace to the folder that has `grader/runner` and
/// `grader/judge`. It is empty or ends with `/`.
fn workspace_manifest(course: &Course, members: &[&str], runtime: &str) -> Result<Table, KitError> {
    let mut workspace = inherited_settings(course).map_err(KitError::Manifest)?;

    // Of the grader's own crates, the kit has only the runner and the judge, which are added back
    // with their paths in the kit.
    let dependencies = table_at(&mut workspace, &["dependencies"]);
    dependencies.retain(|name, _| !name.starts_with("moulinette"));
    for name in ["runner", "judge"] {
        let package = format!("moulinette-{name}");
        let path = format!("{runtime}grader/{name}");
        let entry = toml::toml! {
            package = package
            path = path
        };
        dependencies.insert(name.to_owned(), entry.into());
    }

    workspace.insert("resolver".to_owned(), "3".into());
    workspace.insert("members".to_owned(), members.to_vec().into());

    let mut manifest = Table::new();
    manifest.insert("workspace".to_owned(), workspace.into());
    *table_at(&mut manifest, &["profile", PROFILE]) = kit_profile();
    Ok(manifest)
}

/// Returns the settings of the Cargo profile that kits are built with.
pub(super) fn kit_profile() -> Table {
    toml::toml! {
        inherits = "dev"
        opt-level = 1
        debug = false
        incremental = false
        // Thin local LTO takes 40 % of a judge's build time and barely speeds it up.
        lto = "off"
        strip = "debuginfo"
    }
}

/// Returns the tables of the course's `[workspace]` that workspace members can inherit.
fn inherited_settings(course: &Course) -> Result<Table, ManifestError> {
    let text = course.text("Cargo.toml").ok_or(ManifestError::Missing)?;
    let manifest =
        Manifest::parse(&text).map_err(|error| ManifestError::Invalid(Box::new(error)))?;
    if !manifest.is_workspace() {
        return Err(ManifestError::NoWorkspace);
    }

    let mut inherited = Table::new();
    for key in ["package", "lints", "dependencies"] {
        if let Some(table) = manifest.copy_table(&["workspace", key]) {
            inherited.insert(key.to_owned(), table.into());
        }
    }
    Ok(inherited)
}

/// Writes the Cargo.toml in `folder` with [`overwrite`].
fn overwrite_manifest(folder: &Path, manifest: Manifest) -> Result<(), KitError> {
    let text = manifest.into_table().to_string();
    overwrite(&folder.join(manifest::FILE), text.as_bytes())
}

/// Writes a file only if its content differs, so that cargo does not rebuild it.
fn write(path: &Path, bytes: &[u8]) -> Result<(), KitError> {
    if fs::read(path).is_ok_and(|existing| existing == bytes) {
        return Ok(());
    }
    overwrite(path, bytes)
}

/// Writes a file with a new modification time. All versions of an exercise share their paths in
/// cargo's target directory, so with an old time cargo would reuse the output of another version.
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

    use super::{backdate_protocol, overwrite, write};

    #[test]
    fn a_protocol_looks_changed_only_after_another_version() {
        let place = tempfile::tempdir().unwrap();
        let root = place.path();
        let source = root.join("protocols/ex00/protocol.rs");

        let looks_changed = |version: &str| {
            overwrite(&source, b"source").unwrap();
            backdate_protocol(root, root, &"ex00".parse().unwrap(), version).unwrap();

            // Move this build into the past.
            let stamp = File::open(root.join("ex00.version")).unwrap();
            stamp.set_modified(SystemTime::UNIX_EPOCH).unwrap();
            fs::metadata(&source).unwrap().modified().unwrap() != SystemTime::UNIX_EPOCH
        };

        assert_eq!(
            ["first", "first", "second", "first"].map(looks_changed),
            [true, false, true, true]
        );
    }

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
