//! Finds the cached files that the current course and toolchain do not use.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use fs_err as fs;

use super::Kit;
use moulinette_model::ids::ExerciseId;

impl Kit {
    /// Returns the directories of other toolchains and handouts, and the files of other versions of
    /// the course. `exercise_keys` are the versions to keep. Third-party crates are always kept.
    pub fn unused(&self, exercise_keys: &[String]) -> Vec<PathBuf> {
        let mut unused = self.directories();
        unused.retain(|path| *path != self.directory);
        let runtime = format!("runtime-{}", self.key);
        let is_current = |name: &str| {
            name.contains(&self.key) && exercise_keys.iter().any(|key| name.contains(key))
        };
        for (name, path) in
            entries(&self.directory).chain(entries(&self.directory.join("baselines")))
        {
            let is_versioned = name.starts_with("runtime-") || name.matches('-').count() >= 2;
            if is_versioned && name != runtime && !is_current(&name) {
                unused.push(path);
            }
        }
        let exercises = entries(&self.directory).filter_map(|(name, _)| exercise_of(&name));
        let crates: BTreeSet<String> = exercises
            .flat_map(|id| {
                ["", "_protocol", "_judge", "_allowed", "_dev"]
                    .map(|suffix| id.crate_name() + suffix)
            })
            .collect();
        let is_of_exercise = |name: &str| {
            let stem = name.split('.').next().unwrap_or_default();
            let without_hash = stem.rsplit_once('-').map_or(stem, |(name, _)| name);
            crates.contains(&stem.replace('-', "_")) || crates.contains(without_hash)
        };
        let outputs = entries(&self.directory.join("target"))
            .map(|(_, platform)| platform.join(super::PROFILE));
        for (name, path) in
            outputs.flat_map(|output| entries(&output).chain(entries(&output.join("deps"))))
        {
            let name = name.strip_prefix("lib").unwrap_or(&name);
            // Cargo's list of sources shows which version of a runtime an artifact was built from.
            let is_old_runtime = (name.starts_with("judge-") || name.starts_with("runner-"))
                && fs::read_to_string(path.with_file_name(name).with_extension("d"))
                    .is_ok_and(|sources| !sources.contains(&runtime));
            // Exercise artifacts have been copied out of the target, and cargo never reuses them.
            if is_old_runtime || is_of_exercise(name) {
                unused.push(path);
            }
        }
        unused.sort();
        unused
    }

    /// Returns the kit directories of all toolchains and handouts in the cache, sorted.
    pub fn directories(&self) -> Vec<PathBuf> {
        let all = self.directory.parent().into_iter().flat_map(entries);
        let mut directories: Vec<_> = all
            .map(|(_, path)| path)
            .filter(|path| path.is_dir())
            .collect();
        directories.sort();
        directories
    }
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
            key: "K2".to_owned(),
        };
        let used = [
            "lock",
            "serde-intro-E2-K2.json",
            "runtime-K2",
            "ex00-E2-K2.json",
            "baselines/ex00-E2-K2-P",
            "target/host/kit/deps/judge-2.d",
            "target/host/kit/deps/libjudge-2.rlib",
            "target/host/kit/deps/libserde-1.rlib",
        ];
        let old = [
            "baselines/ex00-E1-K2-P",
            "ex00-E1-K2.json",
            "ex00-E2-K1.json",
            "runtime-K1",
            "target/host/kit/deps/judge-1.d",
            "target/host/kit/deps/libex00-1.rlib",
            "target/host/kit/deps/libjudge-1.rlib",
            "target/host/kit/deps/libserde_intro-1.rlib",
        ];
        for (names, sources) in [(used, "runtime-K2/lib.rs"), (old, "runtime-K1/lib.rs")] {
            for name in names {
                write(&kit.directory.join(name), sources).unwrap();
            }
        }
        write(&cache.path().join("other/lock"), "").unwrap();
        let mut expected = old.map(|name| kit.directory.join(name)).to_vec();
        expected.push(cache.path().join("other"));
        assert_eq!(kit.unused(&["E2".to_owned()]), expected);
    }
}
