//! Caches the output of `rustc --print sysroot` and `rustc -vV`, to shorten start-up, and the
//! self-tests that a toolchain has passed.
//!
//! The key covers everything that selects the compiler. When that is unknown, as with a wrapper
//! script, nothing is cached.

use std::env;
use std::ffi::{OsStr, OsString};
use std::fs;
use std::io::Read;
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
        if !compiler.exists() {
            return None;
        }

        let mut key = Self(blake3::Hasher::new());
        key.add_bytes(question.as_bytes());
        key.add_file(compiler);
        Some(key)
    }

    /// Returns the cache key of the fact named `question` about the command `rustc`. Returns `None`
    /// unless the command is a real compiler or rustup's proxy. For the proxy, the key also covers
    /// the variables and files by which rustup chooses a toolchain.
    pub(crate) fn of_command(question: &str, rustc: &OsStr) -> Option<Self> {
        let path = find(rustc, &env::var_os("PATH")?)?;
        let real = path.canonicalize().ok()?;
        let mut key = Self::of_compiler(question, &real)?;
        key.add_bytes(path.as_os_str().as_encoded_bytes());

        if is_rustup_proxy(&real) {
            key.add_rustup_settings(&rustup_home()?);
        } else if !is_real_compiler(&real) {
            return None;
        }
        Some(key)
    }

    /// Adds to the key the variables and files by which rustup chooses a toolchain in the folder
    /// `/`. `home` is rustup's own directory.
    fn add_rustup_settings(&mut self, home: &Path) {
        let mut variables: Vec<(OsString, OsString)> = env::vars_os()
            .filter(|(name, _)| name == "HOME" || name.as_encoded_bytes().starts_with(b"RUSTUP_"))
            .collect();
        variables.sort();
        for (name, value) in &variables {
            self.add_bytes(name.as_encoded_bytes());
            self.add_bytes(value.as_encoded_bytes());
        }

        self.add_file(&home.join("settings.toml"));
        self.add_file(&home.join("toolchains"));
        self.add_file(Path::new("/etc/rustup/settings.toml"));
        self.add_file(Path::new("/rust-toolchain"));
        self.add_file(Path::new("/rust-toolchain.toml"));
    }

    /// Adds to the key a file's path, and the metadata that changes when the file is replaced.
    fn add_file(&mut self, path: &Path) {
        self.add_bytes(path.as_os_str().as_encoded_bytes());
        let Ok(file) = fs::metadata(path) else {
            self.add_bytes(b"none");
            return;
        };

        for number in [file.dev(), file.ino(), file.len()] {
            self.0.update(&number.to_le_bytes());
        }
        for time in [
            file.mtime(),
            file.mtime_nsec(),
            file.ctime(),
            file.ctime_nsec(),
        ] {
            self.0.update(&time.to_le_bytes());
        }
    }

    fn add_bytes(&mut self, bytes: &[u8]) {
        self.0.update(&(bytes.len() as u64).to_le_bytes());
        self.0.update(bytes);
    }
}

/// Returns whether `program` is rustup under another name.
fn is_rustup_proxy(program: &Path) -> bool {
    let rustup = program.with_file_name("rustup");
    match (fs::metadata(program), fs::metadata(rustup)) {
        (Ok(one), Ok(other)) => one.dev() == other.dev() && one.ino() == other.ino(),
        _ => false,
    }
}

fn rustup_home() -> Option<PathBuf> {
    match env::var_os("RUSTUP_HOME") {
        Some(home) => Some(home.into()),
        None => Some(Path::new(&env::var_os("HOME")?).join(".rustup")),
    }
}

/// Returns whether `program` is a binary inside a sysroot, and so not a script that picks a
/// compiler.
fn is_real_compiler(program: &Path) -> bool {
    let Some(sysroot) = program.ancestors().nth(2) else {
        return false;
    };

    let mut start = [0; 2];
    let read = fs::File::open(program).and_then(|mut file| file.read_exact(&mut start));
    let is_binary = read.is_ok() && start != *b"#!";
    is_binary && sysroot.join("lib/rustlib").is_dir()
}

/// Returns the absolute path of `command`, searching the directories of `path`, a value of `PATH`.
/// Returns `None` if `command` is a relative path such as `./rustc`, which is not a stable cache
/// key.
fn find(command: &OsStr, path: &OsStr) -> Option<PathBuf> {
    let command = Path::new(command);
    if command.components().count() > 1 {
        return command.is_absolute().then(|| command.to_owned());
    }
    let candidates = env::split_paths(path).map(|directory| directory.join(command));
    candidates
        .filter(|candidate| candidate.is_absolute())
        .find(|candidate| candidate.is_file())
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

    #[test]
    fn a_script_that_picks_a_compiler_is_never_cached() {
        let directory = tempfile::tempdir().unwrap();
        let script = directory.path().join("rustc");
        fs::write(&script, "#!/bin/sh").unwrap();
        assert!(Key::of_command("q", script.as_os_str()).is_none());
        assert!(Key::of_command("q", OsStr::new("./rustc")).is_none());
        assert!(Key::of_command("q", OsStr::new("/no/such/rustc")).is_none());
        fs::create_dir_all(directory.path().join("root/lib/rustlib")).unwrap();
        fs::create_dir_all(directory.path().join("root/bin")).unwrap();
        let compiler = directory.path().join("root/bin/rustc");
        fs::copy(&script, &compiler).unwrap();
        assert!(Key::of_command("q", compiler.as_os_str()).is_none());
        fs::write(&compiler, "\x7fELF").unwrap();
        assert!(Key::of_command("q", compiler.as_os_str()).is_some());
    }
}
