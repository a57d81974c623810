//! Caches the answers of a compiler, such as `rustc -vV`, and the self-tests that it has passed.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use crate::cache;

/// A cache of facts about toolchains, such as the output of `rustc -vV`, with one file for each
/// fact.
pub(super) struct ProbeCache {
    directory: PathBuf,
}

impl ProbeCache {
    /// Opens the cache of facts about toolchains, in the cache directory `cache`.
    pub(super) fn new(cache: &Path) -> Self {
        Self {
            directory: cache.join("toolchain-probes"),
        }
    }

    /// Returns the output cached under `key`, or calls `ask` and caches its output. Without a key,
    /// nothing is cached.
    pub(super) fn get<E>(
        &self,
        key: Option<Key>,
        ask: impl FnOnce() -> Result<String, E>,
    ) -> Result<String, E> {
        let Some(key) = key else { return ask() };
        let path = self.directory.join(key.0.finalize().to_hex().as_str());
        if let Some(answer) = cache::read_checked(&path) {
            return Ok(answer);
        }

        let answer = ask()?;
        // A failed write only means that the probe runs again next time.
        if fs::create_dir_all(&self.directory).is_ok() {
            let _ = cache::write_checked(&path, &answer);
        }
        Ok(answer)
    }
}

/// A digest of everything that a probe's output depends on.
#[derive(Clone)]
pub(super) struct Key(blake3::Hasher);

impl Key {
    /// Returns the cache key of the fact named `question` about a toolchain. `fingerprint` is a
    /// digest of the toolchain's version and files. Unlike the other keys, this key is the same in
    /// every container of one image.
    pub(crate) fn of_fingerprint(question: &str, fingerprint: &str) -> Self {
        let mut key = Self(blake3::Hasher::new());
        key.add_bytes(question.as_bytes());
        key.add_bytes(fingerprint.as_bytes());
        key
    }

    /// Returns the key under which one fact about `compiler` is cached. `question` names the fact.
    /// Returns `None` if the file `compiler` is missing.
    ///
    /// `compiler` must be a real compiler and not rustup's proxy, so that the fact depends only on
    /// that file.
    pub(crate) fn of_compiler(question: &str, compiler: &Path) -> Option<Self> {
        let file = fs::metadata(compiler).ok()?;

        let mut key = Self(blake3::Hasher::new());
        key.add_bytes(question.as_bytes());
        key.add_bytes(compiler.as_os_str().as_encoded_bytes());

        // This metadata changes when the file is replaced.
        for number in [file.dev(), file.ino(), file.len()] {
            key.0.update(&number.to_le_bytes());
        }
        for time in [
            file.mtime(),
            file.mtime_nsec(),
            file.ctime(),
            file.ctime_nsec(),
        ] {
            key.0.update(&time.to_le_bytes());
        }
        Some(key)
    }

    fn add_bytes(&mut self, bytes: &[u8]) {
        self.0.update(&(bytes.len() as u64).to_le_bytes());
        self.0.update(bytes);
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn output_is_cached_until_the_compiler_changes() {
        let directory = tempfile::tempdir().unwrap();
        let compiler = directory.path().join("rustc");
        fs::write(&compiler, "1").unwrap();
        let probes = ProbeCache::new(directory.path());
        let asked = Cell::new(0);
        let get = |question: &str| {
            let ask = || {
                asked.set(asked.get() + 1);
                Ok::<_, ()>(format!("{question}\nanswer {}", asked.get()))
            };
            probes
                .get(Key::of_compiler(question, &compiler), ask)
                .unwrap()
        };
        assert_eq!([get("a"), get("a")], ["a\nanswer 1", "a\nanswer 1"]);
        assert_eq!(get("b"), "b\nanswer 2");
        fs::write(&compiler, "newer").unwrap();
        assert_eq!([get("a"), get("a")], ["a\nanswer 3", "a\nanswer 3"]);
    }

    #[test]
    fn failed_and_damaged_probes_are_repeated() {
        let directory = tempfile::tempdir().unwrap();
        let probes = ProbeCache::new(directory.path());
        let key = || Key::of_compiler("q", Path::new("/proc/self/exe"));
        assert_eq!(probes.get(key(), || Err("no")), Err("no"));
        assert_eq!(
            probes.get(key(), || Ok::<_, ()>("yes".into())),
            Ok("yes".into())
        );
        assert_eq!(probes.get(key(), || Err("no")), Ok("yes".into()));
        for entry in fs::read_dir(directory.path().join("toolchain-probes")).unwrap() {
            fs::write(entry.unwrap().path(), "0\nforged").unwrap();
        }
        assert_eq!(probes.get(key(), || Err("no")), Err("no"));
    }
}
