//! The files that a student starts an exercise with.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use super::workspace;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::portable_manifest::Manifest;
use moulinette_course::translation::Translation;
use moulinette_course::{Course, statement};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, tr};

/// Returns the manifest of the starter.
pub fn manifest(course: &Course, package: &Package) -> Manifest {
    Manifest::starter(course, &package.exercise.id, &package.suite)
}

/// Returns the starter crate, statement, public tests and path crates, by path in the repository.
pub(super) fn files(
    course: &Course,
    package: &Package,
    manifest: Manifest,
) -> io::Result<BTreeMap<String, Vec<u8>>> {
    let (id, language) = (&package.exercise.id, locale::current());
    let mut files = public_tests(package);
    let translation = Translation::read(course, id.as_str(), language).map_err(io::Error::other)?;
    let translate = |name: &str, bytes: &[u8]| match str::from_utf8(bytes) {
        Ok(text) => translation.apply(name, text).into_bytes(),
        Err(_) => bytes.to_vec(),
    };
    let folder = format!("templates/{id}/");
    for (path, original) in course.below(&folder) {
        let name = &path[folder.len()..];
        let path = format!("{id}/{name}");
        // The grader prefers the reference's version of a test or of its data.
        if files.get(&path).is_none_or(|graded| graded == original) {
            files.insert(path, translate(name, original));
        }
    }
    // `lockfile::update` writes the lockfile where cargo reads it.
    files.remove(&format!("{id}/Cargo.lock"));
    let statement = statement::render(course, package, language);
    files.insert(format!("{id}/STATEMENT.md"), statement.into_bytes());
    files.extend(manifest.export(course, &|folder| workspace::locate(id, folder))?);
    if let Some(bytes) = files.get_mut(&format!("{id}/Cargo.toml")) {
        *bytes = translate("Cargo.toml", bytes);
    }
    Ok(files)
}

/// Returns the folder of an exercise's crate if the student has renamed it, as in `ex02-raft`.
pub(super) fn find_renamed(root: &Path, catalog: &Catalog, id: &ExerciseId) -> Option<String> {
    if root.join(id.as_str()).exists() {
        return None;
    }
    let holds_exercise = |(folder, manifest): &(String, toml::Table)| {
        let name = manifest
            .get("package")
            .and_then(|package| package.get("name")?.as_str());
        let is_other = catalog
            .rules
            .exercises
            .iter()
            .any(|other| other.as_str() == folder);
        // A slug may be part of another exercise's ID, so only its package name counts.
        !is_other
            && (name == Some(id.as_str())
                || (id.number().is_some() && folder.to_lowercase().contains(id.as_str())))
    };
    let folders = workspace::existing(root).filter(holds_exercise);
    folders.map(|(folder, _)| folder).min()
}

/// Returns the tests and data that are not secret, by path in the repository. The tests of
/// extensions that are switched off get `#[ignore]`.
pub fn public_tests(package: &Package) -> BTreeMap<String, Vec<u8>> {
    let (id, suite) = (&package.exercise.id, &package.suite);
    let files = suite.files_for(false);
    let mut files: BTreeMap<_, _> = files
        .map(|(path, bytes)| (format!("{id}/{path}"), bytes.to_vec()))
        .collect();
    for test in &suite.tests {
        if package.checks.iter().all(|check| check.id != test.id)
            && let Some(target) = test
                .program
                .and_then(|index| suite.target(&suite.listing.programs[index]))
            && let Some(bytes) = files.get_mut(&format!("{id}/{}", target.path))
            && let Ok(text) = str::from_utf8(bytes)
            && let Some(at) = text.find(&format!("fn {}(", test.name))
        {
            let (before, rest) = text.split_at(text[..at].rfind('\n').map_or(0, |end| end + 1));
            *bytes = format!(
                "{before}#[ignore = {:?}]\n{rest}",
                tr!("extension-not-graded")
            )
            .into_bytes();
        }
    }
    files
}
