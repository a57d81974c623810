//! Copies a toolchain that only its owner can reach, so that other users can run it. The copy,
//! which consists of hard links where possible, is called a *mirror*.
//!
//! This is the fallback for hosts on which the sandbox cannot mount the toolchain into a job's file
//! system.

use std::fs;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use walkdir::WalkDir;

use super::tools::program_name;
use crate::{cache, owned, permissions};
use moulinette_model::lint::Tool;

/// A file of the toolchain that is copied, so that other users can run the compiler.
struct Part {
    /// The path relative to the sysroot.
    name: PathBuf,
    /// The path with symlinks resolved.
    file: PathBuf,
    length: u64,
    /// The modification time in nanoseconds.
    modified: u128,
    executable: bool,
    /// Whether other users can read the file, and can also run it if it is executable.
    readable: bool,
}

/// Returns the path of a toolchain's *mirror*: a copy, made of hard links, that other users can
/// run. The mirror is created atomically in the folder `mirrors` if it does not exist yet.
///
/// `host` is the toolchain's target triple, and `version` is the output of `rustc -vV`.
pub(super) fn prepare(
    sysroot: &Path,
    host: &str,
    version: &str,
    mirrors: &Path,
) -> io::Result<PathBuf> {
    // The parts are the files that compiling needs. The mirror is named after a digest of their
    // names, sizes and times, so an updated toolchain gets a new mirror.
    let parts = parts(sysroot, host)?;
    let mirror = mirrors.join(key(version, &parts));
    if mirror.is_dir() {
        return Ok(mirror);
    }

    permissions::create_dir_all(mirrors)?;
    let _lock = cache::lock(&mirrors.join("lock"))?;
    // Another grader may have built it while we waited.
    if mirror.is_dir() {
        return Ok(mirror);
    }
    owned::remove_scratch(mirrors)?;

    // Fill a temporary folder and then rename it, so that nobody sees an incomplete mirror.
    let building = owned::create_scratch(mirrors)?;
    for part in &parts {
        let target = building.path().join(&part.name);
        permissions::create_dir_all(target.parent().unwrap_or(building.path()))?;
        link(part, &target)?;
    }

    open_to_others(building.path())?;
    fs::rename(building.keep(), &mirror)?;
    Ok(mirror)
}

/// Returns a digest of the compiler's `version`, and of the size and modification time of each file
/// that compiling needs.
pub(super) fn fingerprint(sysroot: &Path, host: &str, version: &str) -> io::Result<String> {
    Ok(key(version, &parts(sysroot, host)?))
}

/// Returns whether all files that compiling needs are inside `sysroot` and readable by other users.
/// Mounting `sysroot` in the sandbox is then enough.
pub(super) fn is_self_contained(sysroot: &Path, host: &str) -> bool {
    let is_usable = |part: &Part| part.readable && part.file.starts_with(sysroot);
    parts(sysroot, host).is_ok_and(|parts| parts.iter().all(is_usable))
}

/// Lists the files of the toolchain in `sysroot` that compiling needs: the compiler, its tools and
/// libraries, and the standard library and linkers for the target triple `host`.
///
/// Each `Part` is one file, with its path relative to `sysroot`, and its real path with symlinks
/// resolved.
fn parts(sysroot: &Path, host: &str) -> io::Result<Vec<Part>> {
    let host_folder = sysroot.join("lib/rustlib").join(host);
    let mut walks = vec![
        WalkDir::new(sysroot.join("bin/rustc")),
        WalkDir::new(sysroot.join("lib")).max_depth(1),
        WalkDir::new(host_folder.join("lib")),
    ];
    // Not every toolchain brings linkers, clippy and rustfmt.
    let optional = [
        host_folder.join("bin"),
        sysroot.join("bin").join(program_name(Tool::Clippy)),
        sysroot.join("bin").join(program_name(Tool::Rustfmt)),
    ];
    for path in optional {
        if path.exists() {
            walks.push(WalkDir::new(path));
        }
    }

    let mut parts = Vec::new();
    for walk in walks {
        for entry in walk.sort_by_file_name() {
            let entry = entry?;
            let real_path = entry.path().canonicalize()?;
            let metadata = fs::metadata(&real_path)?;
            if metadata.is_file() {
                let name = entry
                    .path()
                    .strip_prefix(sysroot)
                    .expect("the walk starts in it");
                parts.push(Part::new(name, real_path, &metadata)?);
            }
        }
    }
    Ok(parts)
}

impl Part {
    fn new(name: &Path, file: PathBuf, metadata: &fs::Metadata) -> io::Result<Self> {
        let mode = metadata.permissions().mode();
        let executable = mode & 0o100 != 0;
        let others_need = if executable { 0o005 } else { 0o004 };
        let modified = metadata.modified()?.duration_since(UNIX_EPOCH);

        Ok(Self {
            name: name.to_owned(),
            file,
            length: metadata.len(),
            modified: modified.unwrap_or_default().as_nanos(),
            executable,
            readable: mode & others_need == others_need,
        })
    }
}

fn key(version: &str, parts: &[Part]) -> String {
    let mut hasher = blake3::Hasher::new();
    hasher.update(version.as_bytes());
    for part in parts {
        hasher.update(part.name.as_os_str().as_encoded_bytes());
        hasher.update(&[0]);
        hasher.update(&part.length.to_le_bytes());
        hasher.update(&part.modified.to_le_bytes());
    }
    hasher.finalize().to_hex()[..16].to_owned()
}

/// Hard-links the toolchain's file `part` to `target`. The file is copied instead if it is on
/// another file system or not world-readable.
fn link(part: &Part, target: &Path) -> io::Result<()> {
    if part.readable && fs::hard_link(&part.file, target).is_ok() {
        return Ok(());
    }

    fs::copy(&part.file, target)?;
    let mode = if part.executable { 0o755 } else { 0o644 };
    fs::set_permissions(target, fs::Permissions::from_mode(mode))
}

fn open_to_others(directory: &Path) -> io::Result<()> {
    fs::set_permissions(directory, fs::Permissions::from_mode(0o755))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn toolchain(directory: &Path) -> PathBuf {
        let sysroot = directory.join("sysroot");
        let target = "lib/rustlib/host";
        for folder in [
            "bin",
            "lib",
            &format!("{target}/lib"),
            &format!("{target}/bin/gcc-ld"),
        ] {
            fs::create_dir_all(sysroot.join(folder)).unwrap();
        }
        for file in [
            "bin/rustc",
            "bin/cargo",
            "lib/libdriver.so",
            "lib/rustlib/host/lib/libstd.rlib",
            "lib/rustlib/host/bin/gcc-ld/ld",
        ] {
            fs::write(sysroot.join(file), file).unwrap();
        }
        fs::set_permissions(sysroot.join("bin/rustc"), fs::Permissions::from_mode(0o700)).unwrap();
        std::os::unix::fs::symlink("libdriver.so", sysroot.join("lib/libalias.so")).unwrap();
        sysroot
    }

    #[test]
    fn a_mirror_is_complete_and_world_readable() {
        let directory = tempfile::tempdir().unwrap();
        let sysroot = toolchain(directory.path());
        let mirror = prepare(&sysroot, "host", "1", &directory.path().join("mirrors")).unwrap();
        assert_eq!(
            fs::read_to_string(mirror.join("bin/rustc")).unwrap(),
            "bin/rustc"
        );
        assert_eq!(
            fs::read_to_string(mirror.join("lib/libalias.so")).unwrap(),
            "lib/libdriver.so"
        );
        assert!(mirror.join("lib/rustlib/host/bin/gcc-ld/ld").is_file());
        assert!(!mirror.join("bin/cargo").exists());
        for entry in WalkDir::new(&mirror) {
            let mode = entry.unwrap().metadata().unwrap().permissions().mode();
            assert_ne!(mode & 0o004, 0);
        }
    }

    #[test]
    fn the_same_toolchain_gives_the_same_mirror_and_another_gives_another() {
        let directory = tempfile::tempdir().unwrap();
        let sysroot = toolchain(directory.path());
        let mirrors = directory.path().join("mirrors");
        let first = prepare(&sysroot, "host", "1", &mirrors).unwrap();
        let unfinished = owned::create_scratch(&mirrors).unwrap().keep();
        assert_eq!(prepare(&sysroot, "host", "1", &mirrors).unwrap(), first);
        fs::write(sysroot.join("bin/rustc"), "a newer compiler").unwrap();
        assert_ne!(prepare(&sysroot, "host", "1", &mirrors).unwrap(), first);
        assert!(!unfinished.exists());
        assert_ne!(prepare(&sysroot, "host", "2", &mirrors).unwrap(), first);
    }

    #[test]
    fn private_files_and_links_to_other_folders_need_a_mirror() {
        let directory = tempfile::tempdir().unwrap();
        let sysroot = toolchain(&directory.path().canonicalize().unwrap());
        assert!(!is_self_contained(&sysroot, "host"));
        permissions::share(&sysroot, &sysroot).unwrap();
        open_to_others(&sysroot.join("bin/rustc")).unwrap();
        assert!(is_self_contained(&sysroot, "host"));
        std::os::unix::fs::symlink("/bin/true", sysroot.join("lib/outside.so")).unwrap();
        assert!(!is_self_contained(&sysroot, "host"));
    }

    #[test]
    fn concurrent_callers_get_the_same_mirror() {
        let directory = tempfile::tempdir().unwrap();
        let sysroot = toolchain(directory.path());
        let mirrors = directory.path().join("mirrors");
        let made: Vec<PathBuf> = std::thread::scope(|scope| {
            let builders: Vec<_> = (0..8)
                .map(|_| scope.spawn(|| prepare(&sysroot, "host", "1", &mirrors).unwrap()))
                .collect();
            builders
                .into_iter()
                .map(|builder| builder.join().unwrap())
                .collect()
        });
        assert!(made.iter().all(|mirror| *mirror == made[0]));
        assert_eq!(fs::read_dir(&mirrors).unwrap().count(), 2);
    }
}
