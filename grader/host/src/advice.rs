//! Remedies for faults of the host, whose errors rarely name their cause.

use std::path::Path;

use nix::sys::statvfs::{FsFlags, statvfs};

use moulinette_model::locale::tr;

/// A disk with less free space than this counts as full.
const MIN_FREE_BYTES: u64 = 16 << 20;
/// Files that every program is linked with, as a linker's errors name them.
const C_RUNTIME: [&str; 8] = [
    "crt1.o",
    "crti.o",
    "crtn.o",
    "crtbeginS.o",
    "crtendS.o",
    "-lgcc_s",
    "-lc",
    "libc_nonshared.a",
];
/// The ways in which GNU ld and lld report a missing file.
const NOT_FOUND: [&str; 3] = ["cannot find ", "cannot open ", "unable to find library "];
/// The errors that a `noexec` mount causes. The compiler reports a procedural macro that it cannot
/// load as a missing crate.
const NOEXEC_SYMPTOMS: [&str; 3] = [
    "Permission denied",
    "failed to map segment",
    "can't find crate",
];
/// The errors that a full disk causes.
const FULL_DISK_SYMPTOMS: [&str; 2] = ["No space left on device", "quota exceeded"];

/// Returns advice for the user if the error `message` shows a known fault of the host: a missing
/// linker or C library, too many open files, a `noexec` mount or a full disk. `cache` is the cache
/// directory, if there is one.
pub fn remedy(message: &str, cache: Option<&Path>) -> Option<String> {
    if message.contains("linker `cc` not found") {
        return Some(tr!("host-no-linker"));
    }

    if let Some(file) = missing_runtime_file(message) {
        return Some(tr!("host-no-c-library", file = file));
    }

    if message.contains("Too many open files") {
        return Some(tr!("host-open-files"));
    }

    // A `noexec` mount forbids running the programs on it. Its symptoms, such as "Permission
    // denied", have other causes too, so the mount itself is checked.
    if contains_any(message, &NOEXEC_SYMPTOMS)
        && let Some(cache) = cache
        && is_noexec(cache)
    {
        return Some(noexec_cache(cache));
    }

    if !contains_any(message, &FULL_DISK_SYMPTOMS) {
        return None;
    }
    match cache {
        Some(cache) if is_full(cache) => Some(full_cache(cache)),
        _ => Some(tr!("host-full-disk")),
    }
}

fn contains_any(message: &str, symptoms: &[&str]) -> bool {
    symptoms.iter().any(|symptom| message.contains(symptom))
}

/// Describes a cache that is mounted `noexec`, with the remedy.
pub fn noexec_cache(cache: &Path) -> String {
    tr!("host-noexec-cache", path = cache.display())
}

/// Describes a cache on a full disk, with the remedy.
pub fn full_cache(cache: &Path) -> String {
    tr!("host-full-cache", path = cache.display())
}

/// Returns whether `directory` is on a file system that is mounted `noexec`, so that programs below
/// `directory` cannot be executed.
pub fn is_noexec(directory: &Path) -> bool {
    statvfs(directory).is_ok_and(|disk| disk.flags().contains(FsFlags::ST_NOEXEC))
}

/// Returns whether the disk of `directory` has too little space for a build.
pub fn is_full(directory: &Path) -> bool {
    lacks_space(directory, MIN_FREE_BYTES)
}

/// Returns whether the disk of `directory` has fewer than `bytes` free.
pub fn lacks_space(directory: &Path, bytes: u64) -> bool {
    let Ok(disk) = statvfs(directory) else {
        return false;
    };

    // Some file systems report no size at all.
    let has_size = disk.blocks() > 0;
    let free_bytes = disk.blocks_available() * disk.fragment_size();
    has_size && free_bytes < bytes
}

/// Returns the file of the C runtime that a linker's `message` reports as missing.
fn missing_runtime_file(message: &str) -> Option<&str> {
    message
        .lines()
        .filter_map(missing_file)
        .find(|file| C_RUNTIME.iter().any(|name| file.ends_with(name)))
}

/// Returns the file that one line of a linker's output reports as missing, such as `crti.o` for the
/// line `ld: cannot find crti.o: No such file or directory`.
fn missing_file(line: &str) -> Option<&str> {
    let (_, rest) = NOT_FOUND.iter().find_map(|words| line.split_once(words))?;
    rest.split([':', ' ']).next()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_c_runtime_file_is_named_for_both_linkers() {
        for (message, file) in [
            (
                "rust-lld: error: cannot open Scrt1.o: No such file or directory",
                "Scrt1.o",
            ),
            (
                "/usr/bin/ld: cannot find crti.o: No such file or directory",
                "crti.o",
            ),
            (
                "rust-lld: error: unable to find library -lc\ncollect2",
                "-lc",
            ),
        ] {
            let advice = remedy(message, None).unwrap();
            assert!(
                advice.contains(file) && advice.contains("libc6-dev"),
                "{advice}"
            );
        }
    }

    #[test]
    fn other_errors_get_no_remedy() {
        for message in [
            "unable to find library -lcrypto",
            "cannot find function `merge` in this scope",
            "\"cc\" \"crti.o\" failed: undefined symbol",
            "Permission denied",
        ] {
            assert_eq!(remedy(message, Some(Path::new("/usr"))), None, "{message}");
        }
    }
}
