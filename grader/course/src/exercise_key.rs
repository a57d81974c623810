//! Computes the digest of an exercise's files, which decides when its judge is built again.

use crate::config::phrases;
use crate::{Course, cases, hash_file};
use moulinette_model::ids::ExerciseId;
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

/// Returns a digest of the files that an exercise's judge and verdicts depend on.
///
/// Prose and mutants (deliberate mistakes that test the checks) are left out, so editing or
/// translating them rebuilds nothing. The cases are left out too, because no judge is built from
/// them. The catalog adds the cases to the cache key of the grading results.
pub fn exercise_key(course: &Course, exercise: &ExerciseId) -> String {
    let mut hasher = blake3::Hasher::new();

    let cases_folder = format!("{}/", cases::folder(exercise));
    let translations = Language::ALL.map(|language| phrases::path(exercise, language));

    // Hash the exercise's own folder.
    for (path, bytes) in course.below(&format!("exercises/{exercise}")) {
        let is_unused = UNUSED_FILES.iter().any(|ending| path.ends_with(ending));
        let is_translation = translations.iter().any(|it| it == path);
        if !is_unused && !is_translation && !path.starts_with(&cases_folder) {
            hash_without_prose(&mut hasher, path, bytes);
        }
    }

    for (path, bytes) in course.below(&format!("reference/{exercise}")) {
        hash_without_prose(&mut hasher, path, bytes);
    }

    // The starter's Rust files do not affect verdicts, but tests can read its data, and its
    // manifest adds to the allowed crates.
    for (path, bytes) in course.below(&format!("templates/{exercise}")) {
        if !path.ends_with(".rs") {
            hash_without_prose(&mut hasher, path, bytes);
        }
    }

    // These are the course's own crates, which references and starters depend on by path.
    for folder in course.path_crates() {
        // A kit is built with the solution of each starter among them.
        let solution = folder
            .strip_prefix("templates/")
            .map(|id| format!("reference/{id}"));
        let solved = solution.iter().flat_map(|it| course.below(it));
        for (path, bytes) in course.below(folder).chain(solved) {
            hash_without_prose(&mut hasher, path, bytes);
        }
    }

    shorten(hasher.finalize())
}

/// Adds a file to `hasher`. If the file is an exercise.toml, its [`UNCOMPILED_KEYS`] are left out.
fn hash_without_prose(hasher: &mut blake3::Hasher, path: &str, bytes: &[u8]) {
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
