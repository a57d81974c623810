//! Names the files that were edited since an exercise was last valid. A failed check cannot tell
//! which file has the mistake.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_authoring::samples;
use moulinette_course::Origin;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::result_cache::Key;
use moulinette_model::ids::ExerciseId;

/// The digest of each file, by its path in the course.
type Digests = BTreeMap<String, String>;

/// Records in the cache that the current files of the exercise are valid.
pub(super) fn record_valid(grader: &Grader, id: &ExerciseId) {
    if let Some(cache) = &grader.cache
        && let Some((key, digests)) = read_digests(grader, id)
    {
        cache.insert_value(key, &digests);
    }
}

/// Returns a line with the files that have changed since [`record_valid`], if any are known.
pub(super) fn describe(grader: &Grader, id: &ExerciseId) -> Option<String> {
    let (key, current) = read_digests(grader, id)?;
    let valid: Digests = grader.cache.as_ref()?.get_value(key)?;

    let all_paths = valid.keys().chain(current.keys());
    let mut changed: BTreeSet<&str> = all_paths.map(String::as_str).collect();
    changed.retain(|path| valid.get(*path) != current.get(*path));

    let list = Vec::from_iter(changed).join(", ");
    (!list.is_empty()).then(|| format!("changed since {id} was last valid: {list}"))
}

/// Returns the cache key of the exercise's record, and the digests of the exercise's files.
fn read_digests(grader: &Grader, id: &ExerciseId) -> Option<(Key, Digests)> {
    let course = &grader.env.course;
    let Origin::Directory(root) = course.origin() else {
        return None;
    };
    let root = root.canonicalize().ok()?;

    let mut digests = Digests::new();
    for folder in ["exercises", "reference", "templates", samples::FOLDER] {
        for (path, bytes) in course.below(&format!("{folder}/{id}")) {
            // Leave out generated files. All but the list of tests exist only in memory.
            if root.join(path).exists() && !path.ends_with("/tests.lock") {
                digests.insert(path.to_owned(), blake3::hash(bytes).to_string());
            }
        }
    }

    let place = blake3::hash(root.as_os_str().as_encoded_bytes());
    Some((Key::new(place, &["last valid", id.as_str()]), digests))
}
