//! Publishes the course's own files: settings, statements, drivers and starters.

use std::collections::BTreeMap;

use super::HandoutError;
use super::writer::Writer;
use crate::repository::lockfile;
use crate::statement;
use crate::test_merge::starter_with_tests;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::config::{crates, lint_tools};
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_course::starters::published_starters;
use moulinette_course::starters::translation;
use moulinette_model::language::Language;
use moulinette_model::lint::Tool;

/// The public sources in `exercises/exNN/`. They are compiled with submissions or their tests.
const PUBLIC_SOURCES: [&str; 6] = [
    "protocol.rs",
    "protocol",
    "driver.rs",
    "driver",
    "shims.rs",
    "workload.rs",
];

/// Writes the files that belong to no single exercise.
pub(super) fn write_shared(out: &mut Writer<'_>, course: &Course) -> Result<(), HandoutError> {
    let lockfile = course.bytes("Cargo.lock").unwrap_or_default();
    out.write_course_file("Cargo.lock", lockfile)?;
    for path in ["Cargo.toml", "rubrics/course.toml", "rubrics/concepts.toml"] {
        write_without_comments(out, course, path)?;
    }
    if course.bytes(crates::GENERAL_MANIFEST).is_some() {
        write_without_comments(out, course, crates::GENERAL_MANIFEST)?;
    }

    // `replay --write-test` copies the modules that drivers use.
    for (path, bytes) in course.below("grader/runner/src") {
        out.write_course_file(path, bytes)?;
    }
    Ok(())
}

/// Writes the public files of the folder `exercises/ID/` into the handout: exercise.toml, the
/// settings of clippy and rustfmt, the statement in each of `languages`, and the sources that are
/// compiled with submissions. The first of `languages` is the language of `statement.md`.
pub(super) fn write_exercise(
    out: &mut Writer<'_>,
    course: &Course,
    package: &Package,
    languages: &[Language],
) -> Result<(), HandoutError> {
    let id = &package.exercise.id;
    let folder = format!("exercises/{id}");
    write_settings(out, course, package, &format!("{folder}/exercise.toml"))?;
    let extra_crates = format!("{}/Cargo.toml", crates::extra_folder(id));
    if course.bytes(&extra_crates).is_some() {
        write_without_comments(out, course, &extra_crates)?;
    }
    for tool in Tool::needed_by(package.lints()) {
        let path = format!("{folder}/{}", tool.settings_file());
        out.write_course_file(&path, lint_tools::settings(course, id, tool))?;
    }

    if package.lints().next().is_some()
        && let Some(text) = published_starters::for_handout(course, id)
    {
        out.write_course_file(&published_starters::path(id), text)?;
    }

    let original = statement::render(course, package, languages[0]);
    out.write_course_file(&format!("{folder}/statement.md"), original)?;
    for &language in &languages[1..] {
        let translated = statement::render(course, package, language);
        out.write_course_file(&statement::translation_path(id, language), translated)?;
    }

    for (path, bytes) in course.below(&folder) {
        if is_public_source(path) {
            out.write_course_file(path, bytes)?;
        }
    }
    Ok(())
}

/// Returns whether a path such as `exercises/ex00/driver/clock.rs` is one of the public sources, or
/// a Rust file inside one.
pub(super) fn is_public_source(path: &str) -> bool {
    let entry_of_exercise = path.split('/').nth(2).unwrap_or_default();
    path.ends_with(".rs") && PUBLIC_SOURCES.contains(&entry_of_exercise)
}

/// Writes an exercise.toml without its comments. `tests.skip` is left out too, because it may name
/// secret tests. Students find the other skipped tests in the statement. `accepted_warnings` is
/// left out because it tells where the checks are weak.
fn write_settings(
    out: &mut Writer<'_>,
    course: &Course,
    package: &Package,
    path: &str,
) -> Result<(), HandoutError> {
    let mut table: toml::Table = course.text(path).unwrap_or_default().parse()?;
    if let Some(toml::Value::Table(tests)) = table.get_mut("tests") {
        tests.remove("skip");
    }
    table.remove("accepted_warnings");

    // Students do not get `checks.rs`, so its budgets move here.
    let budgets = &package.exercise.budgets;
    if !budgets.is_empty() && !table.contains_key("budget") {
        let budgets = toml::Value::try_from(budgets).expect("budgets are plain data");
        table.insert("budget".to_owned(), budgets);
    }
    out.write_course_file(path, table.to_string())
}

/// Writes a TOML file without its comments, which are notes for maintainers.
fn write_without_comments(
    out: &mut Writer<'_>,
    course: &Course,
    path: &str,
) -> Result<(), HandoutError> {
    let table: toml::Table = course.text(path).unwrap_or_default().parse()?;
    out.write_course_file(path, table.to_string())
}

/// The files of the starters and of their path crates. Exercises can share a path crate, so all
/// files are collected before any file is written.
#[derive(Default)]
pub(super) struct Crates {
    /// The contents of the files, by path in the course.
    files: BTreeMap<String, Vec<u8>>,
}

impl Crates {
    /// Adds an exercise's starter to the files for the handout, with its path crates, its lockfile
    /// and its translations into `languages`.
    pub(crate) fn add_starter(
        &mut self,
        course: &Course,
        package: &Package,
        languages: &[Language],
    ) -> Result<(), HandoutError> {
        let id = &package.exercise.id;
        let folder = format!("templates/{id}");
        let manifest = PortableManifest::starter(course, id, &package.suite);

        // In a handout, the path crates do not move.
        let same_folder = str::to_owned;
        let mut exported = manifest.export(course, &same_folder)?;
        let own_manifest = exported.remove_entry(&format!("{folder}/Cargo.toml"));

        // Add the files of the path crates, but never replace a file. A path crate may also be the
        // starter of another exercise, and the manifest that it has as a starter is more complete.
        for (path, bytes) in exported {
            self.files.entry(path).or_insert(bytes);
        }

        // Add the starter's own files, which do replace files that were added earlier. Skip the
        // files in `suite.cut`: they contain tests of other assignments, which must not be
        // published here. The rewritten manifest is added last, so that it replaces the original.
        for (path, bytes) in course.below(&folder) {
            let name = &path[folder.len() + 1..];
            if !package.suite.cut.contains(name) {
                self.files.insert(path.to_owned(), bytes.to_vec());
            } else if let Some(text) = starter_with_tests(&package.suite, name, bytes) {
                // Students need the starter's code of this file, but only this assignment's tests.
                self.files.insert(path.to_owned(), text.into_bytes());
            }
        }
        if let Some((path, bytes)) = own_manifest {
            self.files.insert(path, bytes);
        }

        // The first language is that of the originals, so it has no translation.
        for &language in &languages[1..] {
            let path = translation::path(id.as_str(), language);
            if let Some(bytes) = course.bytes(&path) {
                self.files.insert(path, bytes.to_vec());
            }
        }
        if let Some(bytes) = lockfile::of_exercise(course, id) {
            self.files
                .insert(format!("{folder}/Cargo.lock"), bytes.to_vec());
        }
        Ok(())
    }

    pub(super) fn write(self, out: &mut Writer<'_>) -> Result<(), HandoutError> {
        for (path, bytes) in self.files {
            out.write_course_file(&path, bytes)?;
        }
        Ok(())
    }
}
