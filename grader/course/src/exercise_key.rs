//! Lists the files that an exercise's verdicts depend on, and computes their digests.

use crate::config::phrases;
use crate::manifest::BUILD_SCRIPT;
use crate::{Course, cases, hash_file};
use moulinette_model::ids::{CheckKind, ExerciseId};
use moulinette_model::language::Language;

/// The number of hexadecimal digits of a digest that are kept as a cache key.
const KEY_DIGITS: usize = 16;

/// The endings of the files in `exercises/ID/` that no judge is built from.
const UNUSED_FILES: [&str; 4] = [".md", "/mutants.toml", "/starters.lock", "/tests.lock"];

/// The settings of exercise.toml that no kit is built from. Where a verdict depends on such a
/// setting, the catalog adds the setting to the cache key of the results.
const UNCOMPILED_KEYS: [&str; 14] = [
    "stage",
    "lint",
    "side",
    "core_steps",
    "timeouts",
    "completion",
    "title",
    "summary",
    "notation",
    "requirement",
    "core",
    "invariant",
    "may_publish",
    "accepted_warnings",
];

/// The checks that depend on a file of an exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// Any check may depend on the file.
    Shared,
    /// The file has the code of public tests, their list, or a case.
    Tests,
    /// The file has the code of hidden checks.
    Judge,
    /// The file connects the judge to a submission, for hidden checks and budgets.
    Driver,
    /// The file has the workloads of budgets.
    Workload,
}

impl Role {
    /// Returns the role of the file at `path` in the course, which belongs to `exercise`.
    pub fn of(course: &Course, exercise: &ExerciseId, path: &str) -> Self {
        if let Some(inner) = path.strip_prefix(&format!("exercises/{exercise}/")) {
            return match inner.split('/').next().unwrap_or_default() {
                "spec.rs" | "tests.lock" | cases::FOLDER => Self::Tests,
                "judge" | "judge.rs" => Self::Judge,
                "driver" | "driver.rs" | "protocol" | "protocol.rs" | "main.rs" | "checks.rs" => {
                    Self::Driver
                }
                "workload.rs" => Self::Workload,
                _ => Self::Shared,
            };
        }

        let is_test_code =
            path.starts_with(&format!("reference/{exercise}/tests/")) && path.ends_with(".rs");
        if is_test_code && !may_compile_tests_folder(course, exercise) {
            Self::Tests
        } else {
            Self::Shared
        }
    }

    /// Returns whether the checks of this `kind` depend on files with this role.
    pub fn affects(self, kind: CheckKind) -> bool {
        match self {
            Self::Shared => true,
            // Lints examine the compiled tests too.
            Self::Tests => kind.is_test() || kind == CheckKind::Lint,
            Self::Judge => kind == CheckKind::Hidden,
            // `checks.rs` has the functions that accept the output of a case.
            Self::Driver => matches!(
                kind,
                CheckKind::Hidden | CheckKind::Budget | CheckKind::Case
            ),
            Self::Workload => kind == CheckKind::Budget,
        }
    }
}

/// Returns whether the reference's library or build script may use a file in its folder `tests`.
fn may_compile_tests_folder(course: &Course, exercise: &ExerciseId) -> bool {
    let root = format!("reference/{exercise}/");
    course.below(&root).any(|(path, bytes)| {
        let inner = &path[root.len()..];
        let is_own_code = inner.ends_with(".rs") && !inner.starts_with("tests/");
        let names_folder = || String::from_utf8_lossy(bytes).contains("tests/");
        is_own_code && (inner == BUILD_SCRIPT || names_folder())
    })
}

/// Returns a digest of the files that an exercise's judge and verdicts depend on.
///
/// Prose and mutants (deliberate mistakes that test the checks) are left out, so editing or
/// translating them rebuilds nothing. The cases are left out too, because no judge is built from
/// them. The catalog adds the cases to the cache key of the grading results.
pub fn exercise_key(course: &Course, exercise: &ExerciseId) -> String {
    digest_files(list_files(course, exercise))
}

/// Like [`exercise_key`], but without the public tests, from which no part of a kit is built.
pub fn kit_key(course: &Course, exercise: &ExerciseId) -> String {
    let mut files = list_files(course, exercise);
    files.retain(|(path, _)| Role::of(course, exercise, path) != Role::Tests);
    digest_files(files)
}

fn digest_files(files: Vec<(&str, &[u8])>) -> String {
    let mut hasher = blake3::Hasher::new();
    for (path, bytes) in files {
        hash_without_prose(&mut hasher, path, bytes);
    }
    shorten(hasher.finalize())
}

/// Returns the path and the contents of each file that the [`exercise_key`] covers.
pub(crate) fn list_files<'c>(
    course: &'c Course,
    exercise: &ExerciseId,
) -> Vec<(&'c str, &'c [u8])> {
    let cases_folder = format!("{}/", cases::folder(exercise));
    let translations = Language::ALL.map(|language| phrases::path(exercise, language));

    let mut files = Vec::new();
    for (path, bytes) in course.below(&format!("exercises/{exercise}")) {
        let is_unused = UNUSED_FILES.iter().any(|ending| path.ends_with(ending));
        let is_translation = translations.iter().any(|it| it == path);
        if !is_unused && !is_translation && !path.starts_with(&cases_folder) {
            files.push((path, bytes));
        }
    }
    files.extend(course.below(&format!("reference/{exercise}")));

    // The starter's Rust files do not affect verdicts, but tests can read its data, and its
    // manifest adds to the allowed crates.
    for (path, bytes) in course.below(&format!("templates/{exercise}")) {
        if !path.ends_with(".rs") {
            files.push((path, bytes));
        }
    }

    // These are the course's own crates, which references and starters depend on by path.
    for folder in course.path_crates() {
        files.extend(course.below(folder));

        // A kit is built with the solution of each starter among them.
        if let Some(id) = folder.strip_prefix("templates/") {
            files.extend(course.below(&format!("reference/{id}")));
        }
    }
    files
}

/// Adds a file to `hasher`. If the file is an exercise.toml, its [`UNCOMPILED_KEYS`] are left out.
pub(crate) fn hash_without_prose(hasher: &mut blake3::Hasher, path: &str, bytes: &[u8]) {
    if path.ends_with("/exercise.toml")
        && let Ok(mut settings) = toml::from_slice::<toml::Table>(bytes)
    {
        for key in UNCOMPILED_KEYS {
            settings.remove(key);
        }
        hash_file(hasher, path, settings.to_string().as_bytes());
    } else {
        hash_file(hasher, path, bytes);
    }
}

/// Returns the first hexadecimal digits of `digest`, for use as a cache key.
pub(crate) fn shorten(digest: blake3::Hash) -> String {
    digest.to_hex()[..KEY_DIGITS].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::embedded::{Blob, Embedded};

    #[test]
    fn the_notation_is_not_hashed() {
        let hash = |settings: &str| {
            let mut hasher = blake3::Hasher::new();
            hash_without_prose(&mut hasher, "ex00/exercise.toml", settings.as_bytes());
            hasher.finalize()
        };

        assert_eq!(hash("notation.en = '`t2` is term 2.'"), hash(""));
        assert_ne!(hash("optimised = true"), hash(""));
    }

    #[test]
    fn prose_and_mutants_do_not_change_the_exercise_key() {
        let mut course = Course::embedded(Embedded {
            runtimes: Blob::default(),
            course: Blob::default(),
        });
        let mut key_with = |path: &str| {
            course.insert(path.to_owned(), "text".to_owned());
            exercise_key(&course, &"ex00".parse().unwrap())
        };

        let first = key_with("Cargo.lock");

        assert_eq!(key_with("exercises/ex00/statement.md"), first);
        assert_eq!(key_with("exercises/ex00/phrases.fr.toml"), first);
        assert_eq!(key_with("exercises/ex00/mutants.toml"), first);
        assert_eq!(key_with("exercises/ex00/tests.lock"), first);
        assert_eq!(key_with("templates/ex00/src/lib.rs"), first);

        let second = key_with("exercises/ex00/judge/order.rs");
        assert_ne!(second, first);
        assert_ne!(key_with("reference/ex00/src/lib.rs"), second);
    }
}
