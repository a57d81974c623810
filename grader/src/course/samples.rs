//! Sample submissions, stored in `tests/submissions/exNN/NAME/` as a crate or as a patch.
//!
//! A `sample.patch` names a sibling that is stored as a crate, lists the files that it removes, and
//! continues with a unified diff:
//!
//! ```text
//! Base: perfect
//! Delete: src/wire.rs
//!
//! --- a/src/lib.rs
//! +++ b/src/lib.rs
//! ```

use std::collections::BTreeMap;
use std::io;
use std::path::{Component, Path};

use diffy::DiffOptions;
use diffy::patch_set::{FileOperation, ParseOptions, PatchSet};

use super::files::{Course, CourseError, read_tree};

pub use super::files::SAMPLES as FOLDER;

/// The file that holds a sample's changes to its base.
pub const PATCH: &str = "sample.patch";

/// The file that holds a sample's expected verdicts. It is not inherited from the base.
pub const EXPECTED: &str = "expected.toml";

/// Text files by relative path.
pub type Files = BTreeMap<String, String>;

/// Returns the files of the sample `exNN/NAME`, with its patch applied.
///
/// # Errors
/// Fails if the sample or its base is missing, or if the patch is malformed or does not apply.
pub fn files(course: &Course, sample: &str) -> Result<Files, String> {
    let mut own = course.texts(&format!("{FOLDER}/{sample}"));
    if own.is_empty() {
        return Err("no such sample".to_owned());
    }
    let Some(patch) = own.remove(PATCH) else {
        return Ok(own);
    };
    if let Some(extra) = own.keys().find(|path| *path != EXPECTED) {
        return Err(format!("it has both {PATCH} and `{extra}`; remove one of them"));
    }
    let base = patch.lines().next().and_then(|line| line.strip_prefix("Base: "));
    let base = base.ok_or_else(|| format!("{PATCH} must begin with `Base: NAME`"))?;
    let exercise = sample.split('/').next().unwrap_or_default();
    let mut files = course.texts(&format!("{FOLDER}/{exercise}/{base}"));
    if files.is_empty() || files.contains_key(PATCH) {
        return Err(format!(
            "the base `{base}` must be a sample of {exercise} that is not a patch"
        ));
    }
    files.remove(EXPECTED);
    apply(&mut files, &patch).map_err(|error| format!("{PATCH} does not apply to `{base}`: {error}"))?;
    files.append(&mut own);
    Ok(files)
}

/// Writes the sample `exNN/NAME` as a crate into `directory`.
pub fn export(course: &Course, sample: &str, directory: &Path) -> io::Result<()> {
    let files = files(course, sample).map_err(|error| io::Error::other(format!("{FOLDER}/{sample}: {error}")))?;
    for (path, text) in files {
        let path = directory.join(path);
        fs_err::create_dir_all(path.parent().unwrap_or(directory))?;
        fs_err::write(path, text)?;
    }
    Ok(())
}

/// Reads a crate for [`diff`], without its expected verdicts and cargo's output.
pub fn read_crate(directory: &Path) -> Result<Files, CourseError> {
    let files = read_tree(directory, directory)?.into_iter();
    Ok(files
        .filter(|(path, _)| path != EXPECTED && path != "Cargo.lock")
        .map(|(path, bytes)| (path, String::from_utf8_lossy(&bytes).into_owned()))
        .collect())
}

/// Returns the patch that turns `base`, the sample called `base_name`, into `edited`.
pub fn diff(base_name: &str, base: &Files, edited: &Files) -> String {
    let mut patch = format!("Base: {base_name}\n");
    for path in base.keys().filter(|path| !edited.contains_key(*path)) {
        patch += &format!("Delete: {path}\n");
    }
    patch.push('\n');
    for (path, text) in edited.iter().filter(|(path, text)| base.get(*path) != Some(text)) {
        let original = base.get(path);
        patch += &DiffOptions::new()
            .set_context_len(2)
            .set_original_filename(original.map_or("/dev/null".to_owned(), |_| format!("a/{path}")))
            .set_modified_filename(format!("b/{path}"))
            .create_patch(original.map_or("", String::as_str), text)
            .to_string();
    }
    patch
}

fn apply(files: &mut Files, patch: &str) -> Result<(), String> {
    let (header, diff) = patch.split_once("\n\n").unwrap_or((patch, ""));
    let missing = |path: &str| format!("the base has no `{path}`");
    for line in header.lines().skip(1) {
        let path = line.strip_prefix("Delete: ");
        let path = path.ok_or_else(|| format!("expected `Delete: FILE` or an empty line, found `{line}`"))?;
        files.remove(path).ok_or_else(|| missing(path))?;
    }
    if diff.is_empty() {
        return Ok(());
    }
    for file in PatchSet::parse(diff, ParseOptions::unidiff()) {
        let file = file.map_err(|error| error.to_string())?;
        let (path, original) = match file.operation().strip_prefix(1) {
            FileOperation::Create(path) => (path, String::new()),
            FileOperation::Modify { original, modified } => {
                (modified, files.remove(&*original).ok_or_else(|| missing(&original))?)
            }
            _ => return Err("remove files with a `Delete: FILE` line after `Base:`".to_owned()),
        };
        if !Path::new(&*path)
            .components()
            .all(|part| matches!(part, Component::Normal(_)))
        {
            return Err(format!("`{path}` is outside the sample"));
        }
        let hunks = file.patch().as_text().ok_or("binary patches are not supported")?;
        let text = diffy::apply(&original, hunks).map_err(|error| format!("`{path}`: {error}"))?;
        files.insert(path.into_owned(), text);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tree<const N: usize>(files: [(&str, &str); N]) -> Files {
        files.map(|(path, text)| (path.to_owned(), text.to_owned())).into()
    }

    #[test]
    fn a_patch_changes_adds_and_deletes_files() {
        let mut base = tree([("changed", "a\n\nb\n\n"), ("deleted", "c\n"), ("kept", "d\n")]);
        let edited = tree([("changed", "a\n\nB\n\n"), ("kept", "d\n"), ("new", "no newline")]);
        let patch = diff("perfect", &base, &edited);
        apply(&mut base, &patch).unwrap();
        assert_eq!(base, edited);
    }

    #[test]
    fn a_stale_patch_names_the_file() {
        let patch = diff("perfect", &tree([("lib.rs", "a\n")]), &tree([("lib.rs", "b\n")]));
        let error = apply(&mut tree([("lib.rs", "c\n")]), &patch).unwrap_err();
        assert!(error.contains("`lib.rs`"), "{error}");
    }
}
