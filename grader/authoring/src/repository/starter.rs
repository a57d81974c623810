//! The files that a student starts an exercise with.

use std::collections::BTreeMap;
use std::path::Path;

use super::unit_tests::{self, Texts};
use super::{Files, RepositoryError, doctests, lints, ungraded_tests, workspace};
use crate::statement;
use crate::test_merge::{TestMerge, starter_with_tests};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::config::cargo_config;
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_course::starters::translation::Translation;
use moulinette_course::suite::Suite;
use moulinette_course::suite::listing::TargetKind;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale;

/// Returns the files that a student gets for an exercise, by path in the repository and in the
/// current language: the starter with this `manifest`, its path crates, the statement, the public
/// tests and the settings of lints.
pub(super) fn files(
    course: &Course,
    package: &Package,
    manifest: PortableManifest,
) -> Result<Files, RepositoryError> {
    let id = &package.exercise.id;
    let language = locale::current();
    let mut files = public_tests(package);
    let translation = Translation::read(course, id.as_str(), language)?;

    let folder = format!("templates/{id}/");
    for (course_path, original) in course.below(&folder) {
        let name = &course_path[folder.len()..];
        let path = format!("{id}/{name}");

        // Students write code in this test file. They get the starter's code with the graded tests.
        let translated = translate(&translation, name, original);
        if let Some(text) = starter_with_tests(&package.suite, name, &translated) {
            files.insert(path, text.into_bytes());
            continue;
        }

        // The graded copy of a test or its data wins over the starter's copy. The starter's copy
        // must not bring back the tests of other assignments either.
        let conflicts_with_graded = files.get(&path).is_some_and(|graded| graded != original);
        let belongs_to_other_assignment = package.suite.cut.contains(name);
        if !conflicts_with_graded && !belongs_to_other_assignment {
            files.insert(path, translated);
        }
    }

    // Students create a work file that the starter lacks. They get its tests, if it has any.
    for name in &package.suite.work_files {
        let path = format!("{id}/{name}");
        if !package.exercise.starter.files.contains_key(name)
            && let Some(text) = starter_with_tests(&package.suite, name, b"")
        {
            files.insert(path, text.into_bytes());
        }
    }

    add_tests_in_sources(&mut files, package);
    ungraded_tests::disable(&mut files, package);

    // The starter's lockfile is not copied. `lockfile::update_all` later writes one at the root of the
    // workspace, where cargo reads it.
    files.remove(&format!("{id}/Cargo.lock"));

    // Write the exercise's `--cfg` options and environment variables to `.cargo/config.toml`.
    if !package.exercise.cargo.is_empty() {
        let config = cargo_config::render(&package.exercise.cargo, "");
        files.insert(format!("{id}/{}", cargo_config::FILE), config.into_bytes());
    }

    let statement = statement::render(course, package, language);
    files.insert(format!("{id}/STATEMENT.md"), statement.into_bytes());

    // The exported manifest points to the path crates in the repository. It replaces the Cargo.toml
    // that was translated above, so it must be translated too.
    files.extend(manifest.export(course, &workspace::locate)?);
    for earlier in &package.exercise.earlier {
        files.retain(|path, _| !Path::new(path).starts_with(earlier.id.as_str()));
    }
    if let Some(bytes) = files.get_mut(&format!("{id}/Cargo.toml")) {
        *bytes = translate(&translation, "Cargo.toml", bytes);
    }

    lints::configure(course, package, &mut files);
    Ok(files)
}

/// Returns whether `suite` has unit tests or doctests.
fn has_tests_in_sources(suite: &Suite) -> bool {
    let mut programs = suite.listing.programs.iter();
    programs.any(|listed| listed.kind != TargetKind::Test)
}

/// Adds the unit tests and doctests of `package` to its `files`.
fn add_tests_in_sources(files: &mut Files, package: &Package) {
    if !has_tests_in_sources(&package.suite) {
        return;
    }
    let folder = format!("{}/", package.exercise.id);

    let mut texts = Texts::new();
    for (path, bytes) in files.extract_if(.., |_, bytes| str::from_utf8(bytes).is_ok()) {
        let text = String::from_utf8_lossy(&bytes).into_owned();
        texts.insert(path[folder.len()..].to_owned(), text);
    }

    unit_tests::add(&mut texts, &package.suite);
    doctests::add(&mut texts, &package.suite);
    for (path, text) in texts {
        files.insert(format!("{folder}{path}"), text.into_bytes());
    }
}

/// Returns the rules for adding new tests to a student's edited files, by path in the repository.
pub(super) fn test_merges(course: &Course, package: &Package) -> BTreeMap<String, TestMerge> {
    let id = &package.exercise.id;
    let suite = &package.suite;
    if !has_tests_in_sources(suite) && suite.work_files.is_empty() {
        return BTreeMap::new();
    }

    // Each pair is a file, and whether it holds nothing but tests. A later pair wins.
    let starter = course.texts(&format!("templates/{id}"));
    let mut sources = Vec::from_iter(starter.keys().map(|path| (path, false)));
    sources.retain(|(path, _)| suite.is_source(path));
    sources.extend(suite.work_files.iter().map(|path| (path, false)));
    for listed in &suite.listing.programs {
        let tests = &listed.unit_tests;
        sources.extend(tests.items.iter().map(|item| (&item.file, false)));
        sources.extend(tests.modules.keys().map(|path| (path, true)));
    }

    let mut merges = BTreeMap::new();
    for (path, is_test_file) in sources {
        let merge = TestMerge {
            cfg: suite.cfg(),
            is_test_file,
            is_starter: false,
        };
        merges.insert(format!("{id}/{path}"), merge);
    }
    merges
}

/// Translates the comments of the starter's file `name`. A binary file stays as it is.
fn translate(translation: &Translation, name: &str, bytes: &[u8]) -> Vec<u8> {
    match str::from_utf8(bytes) {
        Ok(text) => translation.apply(name, text).into_bytes(),
        Err(_) => bytes.to_vec(),
    }
}

/// Returns the manifest that a student's crate for `package` starts with.
pub(super) fn manifest(course: &Course, package: &Package) -> PortableManifest {
    let mut manifest = PortableManifest::starter(course, &package.exercise.id, &package.suite);

    // Cargo reads a crate's `.cargo/config.toml` only if it is started in that folder. In the shared
    // workspace, `cargo test -p` would silently do without it.
    if !package.exercise.cargo.is_empty() || needs_own_target(package) {
        manifest.contents.make_workspace();
    }
    manifest
}

/// Returns whether the public tests seem to look for programs in the crate's own `target` folder,
/// which a member of a workspace lacks. `verify` shows whether this guess is right.
fn needs_own_target(package: &Package) -> bool {
    if !package.exercise.starts_programs() {
        return false;
    }

    let with_secrets = false;
    let code = package.suite.test_code(with_secrets);
    code.split(';').any(|statement| {
        let has = |texts: &[&str]| texts.iter().any(|text| statement.contains(text));
        let names_target = has(&["target/", "\"target\"", "/target\""]);
        let leaves_crate = has(&["../", "\"..\"", "parent()", "ancestors()"]);
        names_target && !leaves_crate
    })
}

/// Returns the folder of an exercise's crate if the student has renamed it, as in `ex02-raft`. If
/// several folders fit, returns the first by name.
pub(super) fn find_renamed(root: &Path, catalog: &Catalog, id: &ExerciseId) -> Option<String> {
    if root.join(id.as_str()).exists() {
        return None;
    }

    let mut candidates = Vec::new();
    for (folder, manifest) in workspace::existing_crates(root) {
        let mut exercises = catalog.rules.exercises.iter();
        let belongs_to_other = exercises.any(|other| other.as_str() == folder);
        let package_has_id = manifest.package_name() == Some(id.as_str());
        // An ID without a number, such as `list`, may be part of an unrelated folder's name.
        let folder_has_id = id.number().is_some() && folder.to_lowercase().contains(id.as_str());

        if !belongs_to_other && (package_has_id || folder_has_id) {
            candidates.push(folder);
        }
    }
    candidates.into_iter().min()
}

/// Returns the tests, cases and test data that are not secret, by path in the student's repository.
fn public_tests(package: &Package) -> Files {
    let id = &package.exercise.id;
    let mut files = Files::new();
    for (path, bytes) in package.suite.public_files() {
        files.insert(format!("{id}/{path}"), bytes.to_vec());
    }

    for (path, bytes) in package.suite.public_case_files() {
        files.insert(format!("{id}/{path}"), bytes.to_vec());
    }
    files
}
