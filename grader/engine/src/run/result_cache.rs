//! Caches run results, so that an unchanged exercise is not compiled and run again.
//!
//! Marks are never cached: scoring is cheap, and an edited rubric must apply at once. Inconclusive
//! results are not cached either, because the next run may decide them.

use std::collections::HashMap;
use std::fs::DirBuilder;
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use fs_err as fs;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::OnceCell;
use walkdir::WalkDir;

use moulinette_host::{cache, owned};
use moulinette_model::run_results::RunResults;
use moulinette_model::skipped_budgets;

/// The results of earlier gradings, stored in the cache directory. Only the user who wrote them can
/// read them.
#[derive(Debug, Clone)]
pub struct ResultCache {
    directory: PathBuf,
    refresh: bool,
    in_flight: Arc<Mutex<HashMap<blake3::Hash, Weak<OnceCell<RunResults>>>>>,
}

/// A digest of everything that the run results of one exercise depend on.
#[derive(Debug, Clone, Copy, derive_more::Display)]
pub struct Key(blake3::Hash);

impl Key {
    /// Combines the digest of a submission's sources with the settings.
    pub fn new(sources: blake3::Hash, settings: &[&str]) -> Self {
        let mut hasher = blake3::Hasher::new();
        hasher.update(sources.as_bytes());
        for part in settings {
            hasher.update(blake3::hash(part.as_bytes()).as_bytes());
        }
        Self(hasher.finalize())
    }

    /// Returns the key for a value that depends on the same inputs, and on those in `label`.
    #[must_use]
    pub fn with(self, label: &str) -> Self {
        Self::new(self.0, &[label])
    }
}

impl ResultCache {
    /// Opens the result cache in the cache directory `cache`. With `refresh`, stored results are
    /// replaced but never read.
    pub fn new(cache: &Path, refresh: bool) -> Self {
        Self {
            directory: cache.join("results"),
            refresh,
            in_flight: Arc::default(),
        }
    }

    /// Makes this cache replace its stored results from now on, without reading them.
    pub fn refresh(&mut self) {
        self.refresh = true;
    }

    /// Returns the results that are stored under `key`. A damaged file counts as missing, and so do
    /// results that have skipped a budget.
    pub fn get(&self, key: Key) -> Option<RunResults> {
        let results = self.get_value(key)?;
        (!skipped_budgets::has_any(&results)).then_some(results)
    }

    /// Returns any value that is stored under `key`. A damaged file counts as missing.
    pub fn get_value<T: DeserializeOwned>(&self, key: Key) -> Option<T> {
        if self.refresh {
            return None;
        }
        serde_json::from_slice(cache::read_checked(&self.path(key))?.as_bytes()).ok()
    }

    /// Returns the cell for the results of `key`. All gradings of that key which are in progress in
    /// this process get the same cell, so that only one of them does the work.
    pub(crate) fn in_flight(&self, key: Key) -> Arc<OnceCell<RunResults>> {
        let mut cells = self
            .in_flight
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        cells.retain(|_, cell| cell.strong_count() > 0);

        let cell = cells
            .get(&key.0)
            .and_then(Weak::upgrade)
            .unwrap_or_default();
        cells.insert(key.0, Arc::downgrade(&cell));
        cell
    }

    /// Stores `results` under `key`. If `results` are unfinished or inconclusive, only removes the
    /// older results of that key. Errors are only logged, since the cache may be read-only.
    pub fn insert(&self, key: Key, results: &RunResults) {
        let path = self.path(key);
        if results.is_decided() {
            match self.write(&path, results) {
                Ok(()) => return,
                Err(error) => tracing::debug!("cannot cache results: {error}"),
            }
        }
        // An older entry must not outlive the results that replace it.
        self.remove(key);
    }

    /// Removes the value that is stored under `key`, if there is one.
    pub fn remove(&self, key: Key) {
        let _ = fs::remove_file(self.path(key));
    }

    /// Stores any `value` under `key`. Errors are only logged, since the cache may be read-only.
    pub fn insert_value(&self, key: Key, value: &impl Serialize) {
        if let Err(error) = self.write(&self.path(key), value) {
            tracing::debug!("cannot cache a value: {error}");
        }
    }

    fn write(&self, path: &Path, results: &impl Serialize) -> io::Result<()> {
        let folder = path.parent().unwrap_or(&self.directory);
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(folder)?;
        cache::write_checked(path, &serde_json::to_string(results)?)
    }

    /// Returns the paths of the result files that were written at least `age` ago.
    pub fn older_than(&self, age: Duration) -> Vec<PathBuf> {
        let age_of = |path: &Path| fs::metadata(path).ok()?.modified().ok()?.elapsed().ok();
        let entries = WalkDir::new(&self.directory)
            .min_depth(2)
            .max_depth(2)
            .into_iter()
            .flatten();
        entries
            .map(walkdir::DirEntry::into_path)
            .filter(|path| age_of(path) >= Some(age) && owned::Kind::Result.matches(path))
            .collect()
    }

    fn path(&self, key: Key) -> PathBuf {
        let name = key.0.to_hex();
        self.directory.join(&name[..2]).join(name.as_str())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    /// A time that is halfway between two microseconds must round in the same way after storage.
    #[test]
    fn stored_times_are_read_back_exactly() {
        for micros in 24_000..25_000 {
            let wall_ms = Duration::from_nanos(micros * 1000 + 500).as_secs_f64() * 1e3;

            let stored = serde_json::to_string(&wall_ms).unwrap();
            assert_eq!(serde_json::from_str::<f64>(&stored).unwrap(), wall_ms);
        }
    }
}
