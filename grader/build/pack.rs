//! Packs files for a program to embed. The build scripts of the program and of its tests use this.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{fs, io};

#[path = "../model/src/clutter.rs"]
pub mod clutter;

/// The folders of the built-in course.
pub const COURSE: [&str; 4] = ["exercises", "reference", "rubrics", "templates"];

/// The result of a step of a build script.
pub type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// Returns a blob of the files at or below `parts`, in the format of
/// `moulinette_course::files::embedded`. `choose_source` gives the file to read for each of them.
pub fn pack(
    root: &Path,
    parts: &[&str],
    choose_source: impl Fn(&Path) -> PathBuf,
) -> Result<Vec<u8>> {
    let mut files = Vec::new();
    for part in parts {
        let path = root.join(part);
        watch(&path);
        collect_files(&path, &path, &mut files)?;
    }
    files.sort();

    let mut blob = Vec::new();
    for file in &files {
        let path = file.strip_prefix(root)?.to_string_lossy();
        push_field(&mut blob, path.as_bytes())?;
        push_field(&mut blob, &read(&choose_source(file))?)?;
    }
    Ok(blob)
}

/// Appends the length of `field`, as four bytes in little-endian order, and then `field` itself.
fn push_field(blob: &mut Vec<u8>, field: &[u8]) -> Result<()> {
    let length = u32::try_from(field.len())?;
    blob.extend(length.to_le_bytes());
    blob.extend(field);
    Ok(())
}

/// Adds the files at or below `path`, except clutter. The walk has started at `root`.
pub fn collect_files(root: &Path, path: &Path, files: &mut Vec<PathBuf>) -> Result<()> {
    if !path.is_dir() {
        files.push(path.to_owned());
        return Ok(());
    }

    for entry in fs::read_dir(path).map_err(|error| cannot_read(path, &error))? {
        let child = entry?.path();
        // Editors leave links that point nowhere.
        if !clutter::is_clutter(root, &child) && child.exists() {
            collect_files(root, &child, files)?;
        }
    }
    Ok(())
}

/// Reads a file, and names it in an error.
pub fn read(path: &Path) -> Result<Vec<u8>> {
    fs::read(path).map_err(|error| cannot_read(path, &error))
}

fn cannot_read(path: &Path, error: &io::Error) -> Box<dyn Error> {
    format!("cannot read `{}`: {error}", path.display()).into()
}

/// Makes cargo run this script again when anything at or below `path` changes.
pub fn watch(path: &Path) {
    println!("cargo::rerun-if-changed={}", path.display());
}
