//! Finds the cached files that the current course and toolchain do not use.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use fs_err as fs;

use super::locks::TARGETS;
use super::{Kit, PROFILE};
use moulinette_host::owned;
use moulinette_model::ids::ExerciseId;

impl Kit {
    /// Returns the cached paths that can be deleted: the kit directories of other toolchains and
    /// handouts, and the files of other versions of the course. `exercise_keys` are the digests of
    /// the current exercises, whose files are kept. Third-party crates are always kept.
    pub fn unused(&self, exercise_keys: &[String]) -> Vec<PathBuf> {
        let mut unused = self.directories();
        unused.retain(|path| *path != self.directory);
        unused.extend(self.other_versions(exercise_keys));
        unused.extend(self.unused_artifacts());
        unused.sort();
        unused
    }

    /// Returns the workspaces, libraries and programs in the kit that belong to other versions of
    /// the course. `exercise_keys` are the keys of the current exercises.
    fn other_versions(&self, exercise_keys: &[String]) -> Vec<PathBuf> {
        let runtime = self.runtime_name();
        let baselines = self.directory.join("baselines");

        let mut others = Vec::new();
        for (name, path) in entries(&self.directory).chain(entries(&baselines)) {
            // The files of an exercise are named `<exercise>-<key>-<kit key>`.
            let has_key = name.split(['-', '.']).any(owned::is_key);
            let is_versioned =
                (name.starts_with("runtime-") || name.matches('-').count() >= 2) && has_key;
            let has_current_keys =
                name.contains(&self.key) && exercise_keys.iter().any(|key| name.contains(key));
            if is_versioned && name != runtime && !has_current_keys {
                others.push(path);
            }
        }
        others
    }

    /// Returns the files in cargo's target directories that were built from an exercise, or from an
    /// old version of the crates `judge` and `runner`.
    fn unused_artifacts(&self) -> Vec<PathBuf> {
        let exercise_crates = self.exercise_crates();

        let mut unused = Vec::new();
        let targets = TARGETS.map(|name| self.directory.join(name));
        for (_, platform) in targets.iter().flat_map(|target| entries(target)) {
            let output = platform.join(PROFILE);
            for (file_name, path) in entries(&output).chain(entries(&output.join("deps"))) {
                let name = file_name.strip_prefix("lib").unwrap_or(&file_name);
                // An exercise's artifacts have been copied out of the target directory, and cargo
                // never reuses them.
                if self.is_of_old_runtime(name, &path) || is_of_crate(name, &exercise_crates) {
                    unused.push(path);
                }
            }
        }
        unused
    }

    /// Returns the names of the crates of every exercise that has files in the kit.
    fn exercise_crates(&self) -> BTreeSet<String> {
        let mut crates = BTreeSet::new();
        for (name, _) in entries(&self.directory) {
            if let Some(id) = exercise_of(&name) {
                for suffix in ["", "_protocol", "_judge", "_allowed", "_dev", "_wanted"] {
                    crates.insert(id.crate_name() + suffix);
                }
            }
        }
        crates
    }

    /// Returns whether the artifact at `path` was built from another version of the judge or runner
    /// crate. `name` is its file name without `lib`.
    fn is_of_old_runtime(&self, name: &str, path: &Path) -> bool {
        let prefixes = ["judge-", "judge_shared-", "runner-"];
        if !prefixes.iter().any(|prefix| name.starts_with(prefix)) {
            return false;
        }
        // Cargo's list of sources shows which version of a runtime an artifact was built from.
        let dep_info = path.with_file_name(name).with_extension("d");
        fs::read_to_string(dep_info).is_ok_and(|sources| !sources.contains(&self.runtime_name()))
    }

    /// Returns the kit directories of all toolchains and handouts in the cache, sorted.
    pub fn directories(&self) -> Vec<PathBuf> {
        let kits = self.directory.parent().unwrap_or(&self.directory);
        owned::Kind::Kit.list(kits)
    }
}

/// Returns whether a file such as `ex00-judge` or `ex00_protocol-1a2b.rlib` was built from one of
/// the `crates`.
fn is_of_crate(artifact: &str, crates: &BTreeSet<String>) -> bool {
    let stem = artifact.split('.').next().unwrap_or_default();
    let without_hash = stem.rsplit_once('-').map_or(stem, |(name, _)| name);
    crates.contains(&stem.replace('-', "_")) || crates.contains(without_hash)
}

/// Returns the exercise of a file named `<exercise>-<key>-<kit key>`.
fn exercise_of(name: &str) -> Option<ExerciseId> {
    name.rsplitn(3, '-').nth(2)?.parse().ok()
}

/// Lists the names and paths in a directory, which may not exist.
fn entries(directory: &Path) -> impl Iterator<Item = (String, PathBuf)> + use<> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries.map(|entry| {
        (
            entry.file_name().to_string_lossy().into_owned(),
            entry.path(),
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_host::permissions::write;

    #[test]
    fn only_other_versions_are_unused() {
        let cache = tempfile::tempdir().unwrap();
        let kit = Kit {
            directory: cache.path().join("current"),
            key: "2222222222222222".to_owned(),
        };
        let used = [
            "lock",
            "my-own-notes.txt",
            "serde-intro-E2-2222222222222222.json",
            "runtime-2222222222222222",
            "ex00-E2-2222222222222222.json",
            "baselines/ex00-E2-2222222222222222-P",
            "target/host/kit/deps/judge-2.d",
            "target/host/kit/deps/libjudge-2.rlib",
            "target/host/kit/deps/libserde-1.rlib",
        ];
        let old = [
            "baselines/ex00-E1-2222222222222222-P",
            "ex00-E1-2222222222222222.json",
            "ex00-E2-1111111111111111.json",
            "runtime-1111111111111111",
            "target/host/kit/deps/judge-1.d",
            "target/host/kit/deps/judge_shared-1.d",
            "target/host/kit/deps/libex00-1.rlib",
            "target/host/kit/deps/libjudge-1.rlib",
            "target/host/kit/deps/libserde_intro-1.rlib",
        ];
        for (names, sources) in [
            (&used[..], "runtime-2222222222222222/lib.rs"),
            (&old[..], "runtime-1111111111111111/lib.rs"),
        ] {
            for name in names {
                write(&kit.directory.join(name), sources).unwrap();
            }
        }
        write(&cache.path().join("ffffffffffffffff/lock"), "").unwrap();
        write(&cache.path().join("week-1/lock"), "").unwrap();

        let mut expected = old.map(|name| kit.directory.join(name)).to_vec();
        expected.push(cache.path().join("ffffffffffffffff"));
        assert_eq!(kit.unused(&["E2".to_owned()]), expected);
    }
}
