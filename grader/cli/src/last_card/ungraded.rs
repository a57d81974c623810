//! Keeps the failure that `watch` reports for no points, which no scorecard of `grade` has.
//!
//! The failure belongs to a crate, and not to a grading. It holds for each later grading of the same
//! sources, until the crate's tests change or `watch` grades the crate again.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;

use nix::unistd::geteuid;

use crate::Common;
use moulinette_host::cache;
use moulinette_model::command_line;
use moulinette_report::watch::UngradedFailure;
use moulinette_score::scorecard::ExerciseScore;
use moulinette_submission::load::{self, LoadLimits};

/// The contents of a file: the digest of the sources, the digest of the tests, and the failure.
type Stored = (String, String, UngradedFailure);

/// The place for the failure of one exercise of the current submission.
struct Slot {
    crate_folder: PathBuf,
    file: PathBuf,
}

impl Slot {
    fn of(exercise: &ExerciseScore, common: &Common) -> Option<Self> {
        let submission = command_line::context().submission?;
        let crate_folder = submission.join(&exercise.folder).canonicalize().ok()?;

        let key = blake3::hash(crate_folder.as_os_str().as_encoded_bytes());
        let name = format!("{}-{:.16}", exercise.id, key.to_hex());
        let recent = super::places(common).ok()?.recent;
        let file = recent.0.join("ungraded").join(name);
        Some(Self { crate_folder, file })
    }

    /// Returns the digest of the crate's folder `tests`, which a scorecard's digest leaves out.
    fn digest_tests(&self) -> String {
        let tests = load::read_test_files(&self.crate_folder, &LoadLimits::default());
        tests.digest().to_string()
    }
}

/// Stores the `failure` of `exercise`, whose sources have the hexadecimal `digest`. Watching goes on
/// if the cache cannot be written.
pub(crate) fn save(
    exercise: &ExerciseScore,
    digest: &str,
    failure: UngradedFailure,
    common: &Common,
) {
    let Some(slot) = Slot::of(exercise, common) else {
        return;
    };
    let stored: Stored = (digest.to_owned(), slot.digest_tests(), failure);

    if let Some(folder) = slot.file.parent()
        && fs::create_dir_all(folder).is_ok()
        && let Ok(json) = serde_json::to_vec(&stored)
    {
        let _ = cache::write_atomically(&slot.file, &json);
    }
}

/// Removes the stored failure of `exercise`, if there is one.
pub(crate) fn forget(exercise: &ExerciseScore, common: &Common) {
    if let Some(slot) = Slot::of(exercise, common) {
        let _ = fs::remove_file(slot.file);
    }
}

/// Returns the stored failure of `exercise`, if it is about the sources that were graded and the
/// tests that the crate has now.
pub(crate) fn recall(exercise: &ExerciseScore, common: &Common) -> Option<UngradedFailure> {
    let slot = Slot::of(exercise, common)?;

    // In a shared cache, another user could plant this file.
    if fs::symlink_metadata(&slot.file).ok()?.uid() != geteuid().as_raw() {
        return None;
    }
    let json = fs::read(&slot.file).ok()?;
    let (sources, tests, failure): Stored = serde_json::from_slice(&json).ok()?;

    // A scorecard of `grade` has the first digits of the digest. A scorecard of `watch` has none and
    // so always matches, which is right because `watch` forgets the failure at each grading.
    let has_same_sources = sources.starts_with(&exercise.digests.submission);
    (has_same_sources && tests == slot.digest_tests()).then_some(failure)
}
