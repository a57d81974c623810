//! Decides how a command without `--course` treats the course around the current folder.
//!
//! A student's folder can look like a course, and a course is trusted code. So only the commands of
//! a course's author build that course. The commands that people run among students' files at most
//! display it.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::{env, fs};

use super::{CliError, Common, Program, output, session};
use moulinette_course::Course;
use moulinette_course::files::embedded::Embedded;
use moulinette_model::command_line;

/// The permission bit of folders such as `/tmp`, in which any user could plant a course.
const STICKY: u32 = 0o1000;

/// The treatment of the course around the current folder.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Usage {
    /// Prints the course's texts.
    Display,
    /// Copies the course's crates among a student's files, and runs cargo on them.
    Install,
    /// Builds and runs the course, as its author does.
    Author,
}

/// Returns the options for a command that makes this `usage` of a course. If they select the course
/// around the current folder, prints a note.
///
/// # Errors
///
/// Fails if the command would install a course that the user has not named.
pub(super) fn select(usage: Usage, common: &Common) -> Result<Common, CliError> {
    let Some(root) = find(common) else {
        return Ok(common.clone());
    };
    if usage == Usage::Install {
        refuse_to_guess(common)?;
    }

    if !common.quiet {
        let absolute = root.canonicalize().unwrap_or_else(|_| root.clone());
        output::note(&format!("using the course in `{}`", absolute.display()));
    }
    command_line::update_context(|context| context.course = Some(root.clone()));
    Ok(Common {
        course: Some(root),
        is_course_untrusted: usage == Usage::Display,
        ..common.clone()
    })
}

/// Fails if a command would have to choose between the built-in course and another course around
/// the current folder.
pub(super) fn refuse_to_guess(common: &Common) -> Result<(), CliError> {
    match find(common) {
        Some(root) => require_built_in(&root),
        None => Ok(()),
    }
}

/// Fails if `common` selects a course that was found only to be displayed, and so must not be built.
pub(super) fn require_trusted(common: &Common) -> Result<(), CliError> {
    match &common.course {
        Some(root) if common.is_course_untrusted => require_built_in(root),
        _ => Ok(()),
    }
}

/// Fails unless the course in `root`, which is around the current folder, is the built-in course.
fn require_built_in(root: &Path) -> Result<(), CliError> {
    let Some(file) = Program::current().embedded.first_difference(root) else {
        return Ok(());
    };
    Err(CliError::Usage(format!(
        "the current folder belongs to a course that is not built into this program (`{}` differs)\n\
         If that course is yours, add `--course {}`. If it came from a student, work from another folder.",
        file.display(),
        root.display()
    )))
}

/// Warns if the course around the current folder is not the course of a class. `recorded` is the
/// canonical path of the class's course, or `None` for the built-in course.
pub(super) fn warn_if_unused(recorded: Option<&Path>, common: &Common) {
    let Some(root) = find(common) else {
        return;
    };

    let embedded = Program::current().embedded;
    let kept = match recorded {
        Some(path) if root.canonicalize().is_ok_and(|root| root == path) => return,
        Some(path) => format!("the course in `{}`", path.display()),
        None if embedded.first_difference(&root).is_none() => return,
        None => "the built-in course".to_owned(),
    };
    let warning = format!(
        "the class keeps {kept}; to use the current folder's course, add `--course {}`",
        root.display()
    );
    output::warn(&warning, common);
}

/// Returns a folder directly below the current one that holds a course, if that course differs from
/// the built-in course that `common` selects. The folder is only compared, never loaded.
pub(crate) fn find_edited_course_below(common: &Common) -> Option<PathBuf> {
    if is_chosen(common) {
        return None;
    }

    let embedded = Program::current().embedded;
    let found = find_edited_course_in(Path::new("."), embedded, common.rubrics.as_deref())?;
    found.file_name().map(PathBuf::from)
}

/// Returns the first folder in `parent` whose course differs from `embedded`. `rubrics` is the
/// folder of `--rubrics`; the course that it belongs to is not forgotten.
fn find_edited_course_in(
    parent: &Path,
    embedded: Embedded,
    rubrics: Option<&Path>,
) -> Option<PathBuf> {
    let is_edited = |folder: &PathBuf| {
        let is_in_use = rubrics.is_some_and(|it| is_same_folder(it, &folder.join("rubrics")));
        Course::is_in(folder) && !is_in_use && embedded.first_difference(folder).is_some()
    };
    list_folders(parent).into_iter().find(is_edited)
}

/// Returns the folders in `parent`, sorted by name.
pub(super) fn list_folders(parent: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(parent).into_iter().flatten().flatten();
    let mut folders = Vec::from_iter(entries.map(|entry| entry.path()));
    folders.retain(|path| path.is_dir());
    folders.sort();
    folders
}

fn is_same_folder(left: &Path, right: &Path) -> bool {
    match (left.canonicalize(), right.canonicalize()) {
        (Ok(left), Ok(right)) => left == right,
        _ => false,
    }
}

/// Returns whether `--course` or a handout has settled the choice of the course.
fn is_chosen(common: &Common) -> bool {
    common.course.is_some() || session::handout_root().is_some()
}

/// Returns the root of the course around the current folder, such as `.` or `../..`, unless the
/// course is already chosen.
fn find(common: &Common) -> Option<PathBuf> {
    if is_chosen(common) {
        return None;
    }

    let current = env::current_dir().ok()?;
    if Course::is_in(&current) {
        return Some(".".into());
    }

    let mut relative = PathBuf::new();
    for folder in current.ancestors().skip(1) {
        relative.push("..");
        if Course::is_in(folder) && folder.metadata().ok()?.mode() & STICKY == 0 {
            return Some(relative);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use moulinette_course::files::embedded::Blob;
    use moulinette_course::files::exported_rubrics;

    use super::*;

    const FILES: [(&str, &str); 3] = [
        ("exercises/sum/statement.md", "# Sum"),
        ("reference/sum/src/lib.rs", "pub fn sum() {}"),
        ("rubrics/course.toml", "pass_mark = 50"),
    ];

    fn built_in() -> Embedded {
        let mut bytes = Vec::new();
        for field in FILES.into_iter().flat_map(|(path, text)| [path, text]) {
            bytes.extend(u32::try_from(field.len()).unwrap().to_le_bytes());
            bytes.extend(field.bytes());
        }
        Embedded {
            runtimes: Blob::default(),
            course: Blob::new(bytes.leak()),
        }
    }

    fn write(path: &Path, text: &str) {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    #[test]
    fn course_below_is_found_once_it_is_edited() {
        let parent = tempfile::tempdir().unwrap();
        let course = parent.path().join("checkout");
        let find = |rubrics| find_edited_course_in(parent.path(), built_in(), rubrics);
        for (path, text) in FILES {
            write(&course.join(path), text);
            write(&parent.path().join("uploads/ada").join(path), "deeper");
        }
        assert_eq!(find(None), None);

        let rubrics = course.join("rubrics");
        write(&rubrics.join("course.toml"), "pass_mark = 60");
        assert_eq!(find(None), Some(course.clone()));
        assert_eq!(find(Some(parent.path())), Some(course));
        assert_eq!(find(Some(&rubrics)), None);
    }

    #[test]
    fn exported_rubrics_are_edited_once_a_setting_differs() {
        let exported = tempfile::tempdir().unwrap();
        let file = exported.path().join("course.toml");
        let course = Course::embedded(built_in());
        let list_edits = || exported_rubrics::list_edits(exported.path(), &course);

        write(&file, "# A comment.\npass_mark=50");
        assert!(list_edits().is_empty());
        for edit in ["pass_mark = 60", "not TOML [["] {
            write(&file, edit);
            assert_eq!(list_edits(), [file.as_path()], "{edit}");
        }
    }
}
