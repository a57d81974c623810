//! Writes the cargo workspaces that a kit is built from.
//!
//! A *kit* holds everything that is compiled ahead of grading, such as the crates that submissions
//! may use and the judges, which run the hidden checks.

use std::path::Path;

use fs_err as fs;
use toml::{Table, Value};

use super::dependencies::{self, table_at};
use super::{KitError, ManifestError, PROFILE, file_error, judge_build, runtime};
use moulinette_course::catalog::Package;
use moulinette_course::{Course, cargo_config};
use moulinette_host::cache;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

/// The version of the kit's layout. Changing it invalidates all existing kits.
pub(super) const LAYOUT: &str = "9";

/// The tables that only the root manifest of a workspace may have.
const ROOT_KEYS: [&str; 3] = ["workspace", "profile", "patch"];

/// Writes the workspace of the two runtimes, from the same files that the kit's key covers.
pub(super) fn write_runtime(root: &Path, course: &Course) -> Result<(), KitError> {
    let root_manifest = manifest(course, &runtime::CRATES, "")?;
    write(
        &root.join("Cargo.toml"),
        root_manifest.to_string().as_bytes(),
    )?;

    for (path, bytes) in runtime::files(course) {
        write(&root.join(path), &bytes)?;
    }
    Ok(())
}

/// Writes the workspace of one exercise: its judge and reference if cargo must build them, and two
/// empty packages whose dependencies are the allowed crates and those of the tests.
///
/// `runtime` names the folder, next to `root`, with the runner and judge crates. Returns whether
/// either empty package has a dependency.
pub(super) fn write_exercise(
    root: &Path,
    runtime: &str,
    course: &Course,
    exercise: &Exercise,
) -> Result<bool, KitError> {
    let id = &exercise.id;
    let checks = format!("exercises/{id}");
    let reference = format!("reference/{id}");
    let mut members = vec!["allowed", "dev"];
    if course.has_judge(id) {
        members.push(&checks);
    }

    // With `generated`, the reference has a build script whose output submissions need.
    if course.has_judge(id) || exercise.generated {
        members.push(&reference);
    }
    let root_manifest = manifest(course, &members, &format!("../{runtime}/"))?;
    write_root(root, root_manifest, course, exercise, &members)?;
    if course.has_judge(id) {
        separate_protocol(root, course, id)?;
    }

    let allowed = dependencies::allowed(course, exercise);
    let dev = dependencies::for_tests(course, exercise);

    // Every key other than `features` holds dependencies.
    let has_dependencies = allowed
        .keys()
        .chain(dev.keys())
        .any(|key| key != "features");
    write_empty_package(&root.join("allowed"), format!("{id}-allowed"), allowed)?;
    write_empty_package(&root.join("dev"), format!("{id}-dev"), dev)?;
    Ok(has_dependencies)
}

/// Moves the protocol of exercise `id` out of the package of its checks; see [`judge_build`].
fn separate_protocol(root: &Path, course: &Course, id: &ExerciseId) -> Result<(), KitError> {
    let checks = format!("exercises/{id}");
    let protocol = judge_build::protocol_folder(id);

    // Cargo remembers a source outside its package by the absolute path. It would then look for
    // changes in the workspace of an earlier version, and reuse that version's protocol.
    for (path, bytes) in course.below(&checks) {
        let copy = path.replacen(&checks, &protocol, 1);
        overwrite(&root.join(copy), bytes)?;
    }

    let mut manifest = dependencies::read(course, &checks);
    manifest.retain(|key, _| !ROOT_KEYS.contains(&key));
    let manifests = judge_build::split(id, manifest);

    for (folder, manifest) in [(checks, manifests.judge), (protocol, manifests.protocol)] {
        let path = root.join(folder).join("Cargo.toml");
        overwrite(&path, manifest.to_string().as_bytes())?;
    }
    Ok(())
}

/// Writes a library without code, whose manifest has the given `tables`.
fn write_empty_package(folder: &Path, name: String, tables: Table) -> Result<(), KitError> {
    let mut manifest = toml::toml! { package = { name = name, edition = "2024" } };
    manifest.extend(tables);
    write(&folder.join("Cargo.toml"), manifest.to_string().as_bytes())?;
    write(&folder.join("src/lib.rs"), b"")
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
    let mut reference_manifest = dependencies::read(course, &folder);

    let mut root_manifest = manifest(course, &[&folder], "")?;
    let test_profile = table_at(&mut root_manifest, &["profile", "test"]);
    test_profile.insert("debug".to_owned(), false.into());
    test_profile.insert("incremental".to_owned(), false.into());

    // Cargo reads profiles only from the root manifest, so the reference's own settings go there.
    let override_keys = ["profile", profile, "package", &suite.package];
    *table_at(&mut root_manifest, &override_keys) = profile_override(&reference_manifest);
    write_root(root, root_manifest, course, exercise, &[&folder])?;

    // Add the course's tests and data, secret ones included, that the reference lacks.
    let with_secrets = true;
    for (path, bytes) in suite.files_for(with_secrets) {
        let is_in_reference = course.bytes(&format!("{folder}/{path}")).is_some();
        if !is_in_reference {
            overwrite(&root.join(&folder).join(path), bytes)?;
        }
    }

    // The reference becomes a member, so it loses the tables that only a workspace's root may have.
    reference_manifest.retain(|key, _| !ROOT_KEYS.contains(&key));
    dependencies::complete(&mut reference_manifest, course, exercise);
    overwrite(
        &root.join(folder).join("Cargo.toml"),
        reference_manifest.to_string().as_bytes(),
    )
}

/// Returns the settings of the reference's manifest that change its behaviour, for a package
/// override in a profile. The reference itself is not worth optimising.
fn profile_override(manifest: &Table) -> Table {
    let mut settings = toml::toml! { opt-level = 0 };
    let Some(profiles) = manifest.get("profile") else {
        return settings;
    };

    // `test` inherits from `dev`, so its settings win.
    for name in ["dev", "test"] {
        for key in ["overflow-checks", "debug-assertions"] {
            if let Some(profile) = profiles.get(name)
                && let Some(value) = profile.get(key)
            {
                settings.insert(key.to_owned(), value.clone());
            }
        }
    }
    settings
}

/// Writes a workspace's manifest, lockfile and configuration, the `members` that the course has, and
/// its path crates.
fn write_root(
    root: &Path,
    mut manifest: Table,
    course: &Course,
    exercise: &Exercise,
    members: &[&str],
) -> Result<(), KitError> {
    let reference = format!("reference/{}", exercise.id);
    let patches = dependencies::patches(course, &reference);
    if !patches.is_empty() {
        manifest.insert("patch".to_owned(), patches.into());
    }
    write(&root.join("Cargo.toml"), manifest.to_string().as_bytes())?;

    let own_lock = course.bytes(&format!("{reference}/Cargo.lock"));
    if let Some(lock) = own_lock.or(course.bytes("Cargo.lock")) {
        write(&root.join("Cargo.lock"), lock)?;
    }

    if !exercise.cargo.is_empty() {
        let config = cargo_config::render(&exercise.cargo, &reference);
        write(&root.join(cargo_config::FILE), config.as_bytes())?;
    }

    for folder in members.iter().copied().chain(course.path_crates()) {
        copy_member(root, course, folder)?;
    }
    Ok(())
}

/// Copies the course's crate in `folder` to the same place below `root`, without the tables of its
/// manifest that would make it a workspace of its own.
fn copy_member(root: &Path, course: &Course, folder: &str) -> Result<(), KitError> {
    let manifest_path = format!("{folder}/Cargo.toml");
    for (path, bytes) in course.below(folder) {
        if path == manifest_path
            && let Ok(mut manifest) = toml::from_slice::<Table>(bytes)
        {
            manifest.retain(|key, _| !ROOT_KEYS.contains(&key));
            overwrite(&root.join(path), manifest.to_string().as_bytes())?;
        } else {
            overwrite(&root.join(path), bytes)?;
        }
    }
    Ok(())
}

/// Returns a workspace manifest with the course's dependency versions. `runtime` is the path prefix
/// of the runner and judge crates.
fn manifest(course: &Course, members: &[&str], runtime: &str) -> Result<Table, KitError> {
    let mut workspace = inherited_settings(course).map_err(KitError::Manifest)?;
    if let Some(Value::Table(dependencies)) = workspace.get_mut("dependencies") {
        // Of the grader's own crates, the kit has only the runner and the judge, which are added
        // back with their paths in the kit.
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
    }
    workspace.insert("resolver".to_owned(), "3".into());
    workspace.insert("members".to_owned(), members.to_vec().into());

    let mut manifest = Table::new();
    manifest.insert("workspace".to_owned(), workspace.into());
    *table_at(&mut manifest, &["profile", PROFILE]) = toml::toml! {
        inherits = "dev"
        opt-level = 1
        debug = false
        incremental = false
        // Thin local LTO takes 40 % of a judge's build time and barely speeds it up.
        lto = "off"
        strip = "debuginfo"
    };
    Ok(manifest)
}

/// Returns the tables of the course's `[workspace]` that its members can inherit.
fn inherited_settings(course: &Course) -> Result<Table, ManifestError> {
    let text = course.text("Cargo.toml").ok_or(ManifestError::Missing)?;
    let manifest: Table = text
        .parse()
        .map_err(|error| ManifestError::Invalid(Box::new(error)))?;
    let Some(Value::Table(workspace)) = manifest.get("workspace") else {
        return Err(ManifestError::NoWorkspace);
    };

    let mut inherited = Table::new();
    for key in ["package", "lints", "dependencies"] {
        if let Some(value) = workspace.get(key) {
            inherited.insert(key.to_owned(), value.clone());
        }
    }
    Ok(inherited)
}

/// Writes a file only if its content differs, so that cargo does not rebuild it.
fn write(path: &Path, bytes: &[u8]) -> Result<(), KitError> {
    if fs::read(path).is_ok_and(|existing| existing == bytes) {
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
