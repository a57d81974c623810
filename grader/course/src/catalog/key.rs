//! Computes the key of a package: the digest that decides when cached results are stale.

use crate::config::lint_tools;
use crate::exercise_key::{exercise_key, shorten};
use crate::starters::published_starters;
use crate::suite::Suite;
use crate::{Course, cases, hash_file};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::lint::Tool;

/// Returns the key under which an exercise's results are cached: a digest of the [`exercise_key`],
/// the list of tests and the cases. The kit does not depend on the tests and the cases, but results
/// do.
pub(super) fn package_key(course: &Course, exercise: &ExerciseId, suite: &Suite) -> String {
    let files = exercise_key(course, exercise);
    let mut tests = suite.listing.to_toml();
    if suite.has_cases {
        tests += &course.digest(&[&cases::folder(exercise)]).to_hex();
    }
    shorten(blake3::hash(format!("{files} {tests}").as_bytes()))
}

/// Extends the cache key `key` of an exercise with all that decides which calls its `checks` leave
/// out or drop, and how soon a call must return. Returns `key` unchanged if nothing is declared.
pub(super) fn needs_key(key: String, exercise: &Exercise, checks: &[CheckInfo]) -> String {
    let mut omitting = Vec::new();
    let mut of_invariants = Vec::new();
    for check in checks {
        if exercise.omits_unwritten_in(check) {
            omitting.push(&check.id);
        }
        if check.id.kind() == CheckKind::Hidden && !check.invariants.is_empty() {
            of_invariants.push(&check.id);
        }
    }
    if omitting.is_empty() && of_invariants.is_empty() && exercise.timeouts.is_empty() {
        return key;
    }

    let functions = Vec::from_iter(exercise.listed_functions());
    let needs = (functions, omitting, of_invariants, &exercise.timeouts);
    let declared = serde_json::to_vec(&needs).unwrap_or_default();

    let mut hasher = blake3::Hasher::new();
    hash_file(&mut hasher, &key, &declared);
    shorten(hasher.finalize())
}

/// Extends the cache key `key` of an exercise with everything that the results of lints depend on:
/// the lints of `exercise`, the settings of their tools, and the starters. A starter matters
/// because a finding in the starter's own code costs nothing. Returns `key` unchanged if the
/// exercise has no lints.
pub(super) fn lint_key(key: String, course: &Course, exercise: &Exercise) -> String {
    if exercise.lints.is_empty() {
        return key;
    }

    let mut hasher = blake3::Hasher::new();
    let declared = serde_json::to_vec(&exercise.lints).unwrap_or_default();
    hash_file(&mut hasher, &key, &declared);
    for tool in Tool::needed_by(&exercise.lints) {
        let settings = lint_tools::settings(course, &exercise.id, tool);
        hash_file(&mut hasher, tool.name(), settings.as_bytes());
    }
    for (path, bytes) in exercise.starter.files.iter() {
        hash_file(&mut hasher, path, bytes);
    }
    for (path, text) in published_starters::earlier(course, &exercise.id)
        .iter()
        .flatten()
    {
        hash_file(&mut hasher, &format!("/earlier/{path}"), text.as_bytes());
    }
    shorten(hasher.finalize())
}

/// Returns the cache key of an exercise after its `dropped` checks were removed. `full_key` is the
/// key before the removal.
pub(super) fn subset_key(full_key: &str, dropped: &[CheckId]) -> String {
    shorten(blake3::hash(format!("{full_key} {dropped:?}").as_bytes()))
}
