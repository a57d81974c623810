//! Sample submissions, stored in `tests/submissions/exNN/NAME/` as a crate or as a [patch].
//!
//! The base of a patch is `starter`, a translated starter such as `starter.fr`, `reference`, or
//! another sample of the exercise.

use std::io;
use std::path::Path;

use moulinette_course::starters::translation::{Translation, TranslationError};
use moulinette_course::{Course, CourseError, read_tree};
use moulinette_model::language::Language;

mod diff;
pub mod patch;

pub use diff::diff;
pub use moulinette_course::SAMPLES as FOLDER;
pub use patch::Files;

/// The name of the file that holds a sample's changes to its base, the crate that the sample is
/// derived from.
pub const PATCH: &str = "sample.patch";

/// The name of the file that holds a sample's expected verdicts. A sample that is stored as a patch
/// does not inherit this file from the crate that it patches.
pub const EXPECTED: &str = "expected.toml";

/// A failure to read or export a sample. `Missing` names the sample as `exNN/NAME`, and the other
/// variants name the sample's folder.
#[derive(Debug, thiserror::Error)]
pub enum SampleError {
    /// There is no such sample or base.
    #[error(
        "there is no `{0}`; name a sample of `{FOLDER}`, or as a base `starter`, `starter.LANG` or `reference`"
    )]
    Missing(String),
    /// A sample has a patch and another file.
    #[error("`{0}` has both {PATCH} and `{1}`; remove one of them")]
    Mixed(String, String),
    /// A patch does not name its base.
    #[error("`{0}/{PATCH}` must begin with `Base: NAME`")]
    NoBase(String),
    /// A sample is a patch of itself, directly or through other samples.
    #[error("`{0}` is based on itself; give it or one of its bases another base")]
    Cycle(String),
    /// A patch is malformed, or its base has changed.
    #[error("`{folder}/{PATCH}` does not apply to its base `{base}`: {error}")]
    Patch {
        /// The sample's folder.
        folder: String,
        /// The base, as the patch names it.
        base: String,
        /// The line at fault.
        error: patch::PatchError,
    },
    /// A folder outside the course is unreadable.
    #[error(transparent)]
    Read(#[from] CourseError),
    /// The sample is based on a starter whose translation is invalid.
    #[error(transparent)]
    Translation(#[from] TranslationError),
    /// An exported file cannot be written.
    #[error(transparent)]
    Write(#[from] io::Error),
}

/// Returns the files of the sample `exNN/NAME`, with its patch applied.
pub fn files(course: &Course, sample: &str) -> Result<Files, SampleError> {
    expand(course, sample, &[])
}

/// Returns the files of a solution of `exercise` that is stored in a `folder` outside the course.
/// If the folder holds a patch, the patch is applied to its base.
pub fn files_in(course: &Course, exercise: &str, folder: &Path) -> Result<Files, SampleError> {
    let stored = read_crate(folder)?;
    apply_own_patch(course, exercise, folder.display().to_string(), stored, &[])
}

/// Returns the files that a patch starts from if its first line is `Base: NAME`. `base` is
/// `exNN/NAME`.
pub fn base_files(course: &Course, base: &str) -> Result<Files, SampleError> {
    expand_base(course, base, &[])
}

/// Writes the sample `exNN/NAME` as a crate into `directory`.
pub fn export(course: &Course, sample: &str, directory: &Path) -> Result<(), SampleError> {
    for (path, text) in files(course, sample)? {
        let path = directory.join(path);
        fs_err::create_dir_all(path.parent().unwrap_or(directory))?;
        fs_err::write(path, text)?;
    }
    Ok(())
}

/// Reads a crate for [`diff()`], without its expected verdicts and cargo's output.
pub fn read_crate(directory: &Path) -> Result<Files, CourseError> {
    let mut files = Files::new();
    for (path, bytes) in read_tree(directory, directory)? {
        if is_patched(&path) {
            files.insert(path, String::from_utf8_lossy(&bytes).into_owned());
        }
    }
    Ok(files)
}

/// Returns whether a sample's patch covers the file `path`, so that the sample gets that file from
/// the crate that the patch applies to. This is so for all files but `expected.toml` and
/// `Cargo.lock`.
fn is_patched(path: &str) -> bool {
    path != EXPECTED && path != "Cargo.lock"
}

/// Returns the files of the sample `exNN/NAME`, with its patch applied.
///
/// `dependents` are the samples that are being expanded and have this sample as their base,
/// directly or not. They serve to detect a cycle of bases.
fn expand(course: &Course, sample: &str, dependents: &[&str]) -> Result<Files, SampleError> {
    let folder = format!("{FOLDER}/{sample}");
    if dependents.contains(&sample) {
        return Err(SampleError::Cycle(folder));
    }

    let stored = course.texts(&folder);
    if stored.is_empty() {
        return Err(SampleError::Missing(sample.to_owned()));
    }

    let exercise = sample.split('/').next().unwrap_or_default();
    let dependents_of_base = [dependents, &[sample]].concat();
    apply_own_patch(course, exercise, folder, stored, &dependents_of_base)
}

/// Returns the files of the crate that a sample of `exercise` stands for. `stored` holds the files
/// in the sample's `folder`. If the sample is stored as `sample.patch`, the patch is applied to the
/// *base* that its first line names: the reference, a starter or another sample. Otherwise `stored`
/// is returned unchanged.
///
/// `dependents` are the samples that are currently being expanded. They serve to detect a cycle of
/// bases.
fn apply_own_patch(
    course: &Course,
    exercise: &str,
    folder: String,
    mut stored: Files,
    dependents: &[&str],
) -> Result<Files, SampleError> {
    let Some(patch_text) = stored.remove(PATCH) else {
        return Ok(stored);
    };

    // Beside a patch, the folder may hold only `expected.toml`.
    if let Some(extra) = stored.keys().find(|path| *path != EXPECTED) {
        return Err(SampleError::Mixed(folder, extra.clone()));
    }
    let Some(base) = patch::base(&patch_text) else {
        return Err(SampleError::NoBase(folder));
    };

    let original = expand_base(course, &format!("{exercise}/{base}"), dependents)?;
    let mut files = patch::apply(original, &patch_text).map_err(|error| SampleError::Patch {
        folder,
        base: base.to_owned(),
        error,
    })?;

    // Keep the sample's `expected.toml`, the only file that can still be in `stored`.
    files.append(&mut stored);
    Ok(files)
}

/// Returns the files of a *base*, a crate that a sample's patch applies to. `base` is `exNN/NAME`,
/// where `NAME` is `reference`, `starter`, a translated starter such as `starter.fr`, or another
/// sample. `dependents` serve to detect a cycle of bases, as in [`expand`].
fn expand_base(course: &Course, base: &str, dependents: &[&str]) -> Result<Files, SampleError> {
    let Some((exercise, name)) = base.split_once('/') else {
        return Err(SampleError::Missing(base.to_owned()));
    };

    let mut files = if name == "reference" {
        course.texts(&format!("reference/{exercise}"))
    } else if name == "starter" {
        course.texts(&format!("templates/{exercise}"))
    } else if let Some(language) = name.strip_prefix("starter.").and_then(Language::from_code) {
        let starter = course.texts(&format!("templates/{exercise}"));
        Translation::read(course, exercise, language)?.apply_all(starter)
    } else {
        expand(course, base, dependents)?
    };

    files.retain(|path, _| is_patched(path));
    if files.is_empty() {
        return Err(SampleError::Missing(base.to_owned()));
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the course with samples of ex00, given by name and patch.
    fn course_with(patches: &[(&str, &str)]) -> Course {
        let mut course = moulinette_course::testing::built_in_course();
        for (name, patch) in patches {
            course.insert(format!("{FOLDER}/ex00/{name}/{PATCH}"), (*patch).to_owned());
            course.insert(
                format!("{FOLDER}/ex00/{name}/{EXPECTED}"),
                (*name).to_owned(),
            );
        }
        course
    }

    #[test]
    fn the_base_is_a_starter_the_reference_or_a_sample() {
        let course = course_with(&[
            ("a", "Base: starter\n"),
            ("b", "Base: starter.fr\n"),
            ("c", "Base: reference\n"),
            ("d", "Base: b\nDelete: Cargo.toml\n"),
        ]);
        let a = files(&course, "ex00/a").unwrap();
        let b = files(&course, "ex00/b").unwrap();
        let c = files(&course, "ex00/c").unwrap();
        let d = files(&course, "ex00/d").unwrap();

        assert_eq!(
            a["src/lib.rs"],
            course.text("templates/ex00/src/lib.rs").unwrap()
        );
        assert!(b["src/lib.rs"].contains("Remplacez chaque"));
        assert_eq!(
            c["src/lib.rs"],
            course.text("reference/ex00/src/lib.rs").unwrap()
        );
        assert_eq!(Vec::from_iter(d.values()), ["d", b["src/lib.rs"].as_str()]);
    }

    #[test]
    fn errors_name_the_patch_at_fault_and_its_base() {
        let course = course_with(&[
            (
                "stale",
                "Base: starter\n\n--- a/src/lib.rs\n+++ b/src/lib.rs\n@@\n-gone\n",
            ),
            ("dependent", "Base: stale\n"),
            ("orphan", "Base: starter.xx\n"),
            ("a", "Base: b\n"),
            ("b", "Base: a\n"),
        ]);
        let stale = "ex00/stale/sample.patch` does not apply to its base `starter`: line 5: `src/lib.rs` lacks";

        for (sample, expected) in [
            ("ex00/stale", stale),
            ("ex00/dependent", stale),
            ("ex00/orphan", "there is no `ex00/starter.xx`"),
            ("ex00/a", "ex00/a` is based on itself"),
        ] {
            let error = files(&course, sample).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
