//! Tells the prose of an exercise from the files and keys that decide verdicts.

use toml::Value;

use crate::{samples, statement};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::config::phrases;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;

/// The keys of exercise.toml that only statements, reports and warnings use. Other inputs of a
/// record have the parts of `accepted_warnings`, `stage` and `tests.skip` that matter.
const SETTINGS_KEYS: &[&str] = &[
    "accepted_warnings",
    "completion.declarations",
    "completion.text",
    "invariant.text",
    "notation",
    "requirement.builds_on",
    "requirement.concepts",
    "requirement.hint",
    "requirement.text",
    "requirement.title",
    "stage",
    "summary",
    "tests.skip",
    "title",
];

/// Returns whether the whole file at `path` is prose of the exercise `package`.
pub(super) fn is_file(course: &Course, package: &Package, path: &str) -> bool {
    let id = &package.exercise.id;

    let mut texts = vec![
        format!("exercises/{id}/statement.md"),
        format!("exercises/{id}/notes.md"),
    ];
    for language in Language::ALL {
        texts.push(statement::translation_path(id, language));
        texts.push(phrases::path(id, language));
    }
    if texts.iter().any(|text| text == path) {
        return !is_named_in_code(course, id, path);
    }

    let readmes = ["reference", "templates"].map(|part| format!("{part}/{id}/README.md"));
    readmes.iter().any(|readme| readme == path) && !is_readme_used(course, package)
}

/// Returns whether a test or the solution reads or may include the crate's README.md.
fn is_readme_used(course: &Course, package: &Package) -> bool {
    let tests = &package.exercise.tests;
    let mut read = tests.data.iter().chain(&tests.own_files);
    read.any(|path| path == "README.md")
        || is_named_in_code(course, &package.exercise.id, "README.md")
}

/// Returns whether a string in the Rust code of the exercise `id` ends with the file name of `path`,
/// as in `include_str!("../README.md")`.
fn is_named_in_code(course: &Course, id: &ExerciseId, path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let end_of_string = format!("{name}\"");

    let folders = ["exercises", "reference", "templates"].map(|part| format!("{part}/{id}"));
    let files = folders.iter().flat_map(|folder| course.below(folder));
    let mut sources = files.filter(|(path, _)| path.ends_with(".rs"));
    sources.any(|(_, bytes)| String::from_utf8_lossy(bytes).contains(&end_of_string))
}

/// Returns the TOML file at `path` without its comments and its prose. Returns `None` unless the
/// file is valid TOML, and has settings of the exercise `id` or of one of its samples.
pub(super) fn read_settings(course: &Course, id: &ExerciseId, path: &str) -> Option<Value> {
    let in_exercise = path.strip_prefix(&format!("exercises/{id}/"));
    let in_samples = path.strip_prefix(&format!("{}/{id}/", samples::FOLDER));
    let in_sample = in_samples.and_then(|rest| rest.split_once('/'));

    let keys = match (in_exercise, in_sample) {
        (Some("exercise.toml"), _) => SETTINGS_KEYS,
        (Some("mutants.toml"), _) => &["mutant.mistake", "survivor"],
        // These digests also cover the reference's README.
        (Some("tests.lock"), _) => &["digest", "files.failed_with"],
        (_, Some((_, samples::EXPECTED))) => &["about"],
        _ => return None,
    };

    let mut settings = Value::Table(toml::from_slice(course.bytes(path)?).ok()?);
    for key in keys {
        remove(&mut settings, key);
    }
    Some(settings)
}

/// Removes the dotted `key` from a table, or from each table of an array.
fn remove(value: &mut Value, key: &str) {
    match (value, key.split_once('.')) {
        (Value::Array(tables), _) => {
            for table in tables {
                remove(table, key);
            }
        }
        (Value::Table(table), None) => {
            table.remove(key);
        }
        (Value::Table(table), Some((first, rest))) => {
            if let Some(inner) = table.get_mut(first) {
                remove(inner, rest);
            }
        }
        _ => {}
    }
}
