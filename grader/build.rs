//! Packs the runtimes and the course into the blobs that `course::embedded` reads, and hashes the
//! grader's sources so that results cached by another build are not reused.
//!
//! `cargo package` takes no file from outside this folder, and no folder that has a `Cargo.toml`. So
//! `embedded/` has symbolic links to those files, with `.in` added to the names that cargo reserves.
//! Packaging replaces each link by a copy.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::{env, fs, io};

#[path = "src/course/parts.rs"]
mod parts;

fn main() -> io::Result<()> {
    let manifest = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"));
    println!(
        "cargo:rustc-env=MOULINETTE_SOURCES={:016x}",
        own_sources(&manifest)?
    );
    let runtimes = pack(
        &manifest.join("embedded/runtimes"),
        &["Cargo.toml.in", "Cargo.lock.in", "grader"],
        true,
    )?;
    fs::write(out.join("runtimes.bin"), runtimes)?;

    // A package has no nested crates, and the folder above it is not ours.
    let is_checkout = manifest.join("runner/Cargo.toml").is_file();
    let has_course = is_checkout && env::var_os("CARGO_FEATURE_COURSE").is_some();
    let mut course = parts::PARTS.to_vec();
    course.retain(|part| has_course && !part.starts_with("grader/") && !part.starts_with("Cargo."));
    let root = manifest.parent().unwrap_or(&manifest);
    fs::write(out.join("course.bin"), pack(root, &course, false)?)
}

/// Returns the blob of the files at or below `parts`. If they are `linked`, as in `embedded/`, cargo's
/// files get their real names back.
fn pack(root: &Path, parts: &[&str], linked: bool) -> io::Result<Vec<u8>> {
    let mut files = Vec::new();
    for part in parts {
        println!("cargo:rerun-if-changed={}", root.join(part).display());
        collect(&root.join(part), &mut files)?;
    }
    files.sort();
    let mut blob = Vec::new();
    for file in &files {
        let name = file
            .strip_prefix(root)
            .expect("below the root")
            .to_string_lossy();
        let is_renamed =
            |name: &&str| linked && (name.ends_with("Cargo.toml") || name.ends_with("Cargo.lock"));
        let name = name.strip_suffix(".in").filter(is_renamed).unwrap_or(&name);
        for field in [name.as_bytes(), &fs::read(file)?] {
            blob.extend(
                u32::try_from(field.len())
                    .map_err(io::Error::other)?
                    .to_le_bytes(),
            );
            blob.extend_from_slice(field);
        }
    }
    Ok(blob)
}

/// Hashes the grader's sources. The hash only tells builds apart, so it need not be cryptographic.
fn own_sources(manifest: &Path) -> io::Result<u64> {
    let mut files = Vec::new();
    for part in ["src", "sandbox/src", "Cargo.toml", "build.rs"] {
        println!("cargo:rerun-if-changed={}", manifest.join(part).display());
        collect(&manifest.join(part), &mut files)?;
    }
    files.sort();
    let mut hasher = DefaultHasher::new();
    for file in files {
        file.strip_prefix(manifest)
            .expect("below the manifest")
            .hash(&mut hasher);
        fs::read(&file)?.hash(&mut hasher);
    }
    Ok(hasher.finish())
}

fn collect(path: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    if path.is_file() {
        files.push(path.to_owned());
        return Ok(());
    }
    if !path.is_dir() {
        return Ok(());
    }
    println!("cargo:rerun-if-changed={}", path.display());
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        let name = entry.file_name();
        if parts::is_ignored(&name.to_string_lossy()) {
            continue;
        }
        collect(&entry.path(), files)?;
    }
    Ok(())
}
