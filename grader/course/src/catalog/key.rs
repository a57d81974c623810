//! Computes the digests that decide when a judge is rebuilt and when cached results are stale.

use crate::suite::Suite;
use crate::{Course, cases, hash_file, lints};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::lint::Tool;

/// The length of a key, in hexadecimal digits.
const KEY_DIGITS: usize = 16;

/// The endings of the files in `exercises/ID/` that no judge is built from.
const UNUSED_FILES: [&str; 3] = [".md", "/mutants.toml", "/tests.lock"];

/// The keys of exercise.toml that no verdict depends on, and `lint`, which [`lint_key`] covers.
const PROSE_KEYS: [&str; 7] = [
    "lint",
    "title",
    "summary",
    "requirement",
    "core",
    "invariant",
    "may_publish",
];

/// Returns a digest of the files that an exercise's judge and verdicts depend on.
///
/// Prose and mutants (deliberate mistakes that test the checks) are left out, so editing or
/// translating them rebuilds nothing. So are the cases, which only [`package_key`] covers.
pub fn exercise_key(course: &Course, exercise: &ExerciseId) -> String {
    let mut hasher = blake3::Hasher::new();

    let cases_folder = format!("{}/", cases::folder(exercise));
    for (path, bytes) in course.below(&format!("exercises/{exercise}")) {
        let is_unused = UNUSED_FILES.iter().any(|ending| path.ends_with(ending));
        if !is_unused && !path.starts_with(&cases_folder) {
            hash_without_prose(&mut hasher, path, bytes);
        }
    }

    for (path, bytes) in course.below(&format!("reference/{exercise}")) {
        hash_without_prose(&mut hasher, path, bytes);
    }

    // The starter is the crate that students begin with. Its Rust files do not affect verdicts, but
    // tests can read its data, and its manifest adds to the allowed crates.
    for (path, bytes) in course.below(&format!("templates/{exercise}")) {
        if !path.ends_with(".rs") {
            hash_without_prose(&mut hasher, path, bytes);
        }
    }

    // These are the course's own crates, which references and starters depend on by path.
    for folder in course.path_crates() {
        for (path, bytes) in course.below(folder) {
            hash_without_prose(&mut hasher, path, bytes);
        }
    }

    shorten(hasher.finalize())
}

/// Adds a file to a digest. Of an exercise.toml, it adds all but the [`PROSE_KEYS`].
fn hash_without_prose(hasher: &mut blake3::Hasher, path: &str, bytes: &[u8]) {
    if path.ends_with("/exercise.toml")
        && let Ok(mut settings) = toml::from_slice::<toml::Table>(bytes)
    {
        for key in PROSE_KEYS {
            settings.remove(key);
        }
        hash_file(hasher, path, settings.to_string().as_bytes());
    } else {
        hash_file(hasher, path, bytes);
    }
}

/// Returns [`exercise_key`] combined with the list of tests and the cases. The kit does not depend
/// on those, but results do.
pub(super) fn package_key(course: &Course, exercise: &ExerciseId, suite: &Suite) -> String {
    let files = exercise_key(course, exercise);
    let mut tests = suite.listing.to_toml();
    if suite.has_cases {
        tests += &course.digest(&[&cases::folder(exercise)]).to_hex();
    }
    shorten(blake3::hash(format!("{files} {tests}").as_bytes()))
}

/// Returns `key` combined with the lints of `exercise`, the settings of their tools, and the
/// starter, whose findings cost nothing. Without lints, it stays the same.
pub(super) fn lint_key(key: String, course: &Course, exercise: &Exercise) -> String {
    if exercise.lints.is_empty() {
        return key;
    }

    let mut hasher = blake3::Hasher::new();
    let declared = serde_json::to_vec(&exercise.lints).unwrap_or_default();
    hash_file(&mut hasher, &key, &declared);
    for tool in Tool::needed_by(&exercise.lints) {
        let settings = lints::settings(course, &exercise.id, tool);
        hash_file(&mut hasher, tool.name(), settings.as_bytes());
    }
    for (path, bytes) in exercise.starter.files.iter() {
        hash_file(&mut hasher, path, bytes);
    }
    shorten(hasher.finalize())
}

/// Returns the key of the package `full_key` without its `dropped` checks.
pub(super) fn subset_key(full_key: &str, dropped: &[CheckId]) -> String {
    shorten(blake3::hash(format!("{full_key} {dropped:?}").as_bytes()))
}

fn shorten(digest: blake3::Hash) -> String {
    digest.to_hex()[..KEY_DIGITS].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::embedded::{Blob, Embedded};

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
        assert_eq!(key_with("exercises/ex00/mutants.toml"), first);
        assert_eq!(key_with("exercises/ex00/tests.lock"), first);
        assert_eq!(key_with("templates/ex00/src/lib.rs"), first);

        let second = key_with("exercises/ex00/judge/order.rs");
        assert_ne!(second, first);
        assert_ne!(key_with("reference/ex00/src/lib.rs"), second);
    }
}
