//! Decides how a command without `--course` treats the course around the current folder.
//!
//! A command that only reads a course uses that course. A command that grades never does, because a
//! student's folder can look like a course.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::{env, fs};

use super::{CliError, Common, Program, output, session};
use moulinette_course::Course;
use moulinette_course::files::embedded::Embedded;
use moulinette_course::files::exported_rubrics;
use moulinette_course::loading::skeleton;
use moulinette_model::command_line;

/// The permission bit of folders such as `/tmp`, in which any user could plant a course.
const STICKY: u32 = 0o1000;

/// Returns the options for a command that only reads a course. If they select the course around the
/// current folder, prints a note.
pub(super) fn select(common: &Common) -> Common {
    let Some(root) = find(common) else {
        return common.clone();
    };

    if !common.quiet {
        let absolute = root.canonicalize().unwrap_or_else(|_| root.clone());
        output::note(&format!("using the course in `{}`", absolute.display()));
    }
    command_line::update_context(|context| context.course = Some(root.clone()));
    Common {
        course: Some(root),
        ..common.clone()
    }
}

/// Fails if a command that grades would have to choose between the built-in course and another
/// course around the current folder. Warns of exported rubrics that the command will not use.
pub(super) fn refuse_to_guess(common: &Common) -> Result<(), CliError> {
    let Some(root) = find(common) else {
        let has_exported_rubrics = Path::new(skeleton::COURSE.0).is_file();
        if has_exported_rubrics && common.rubrics.is_none() && !is_chosen(common) {
            let warning = "the folder `rubrics` has no effect without `--rubrics rubrics`";
            output::warn(warning, common);
        }
        return Ok(());
    };

    let Some(file) = Program::current().embedded.first_difference(&root) else {
        return Ok(());
    };
    Err(CliError::Usage(format!(
        "the current folder belongs to a course that is not built into this program (`{}` differs)\n\
         If that course is yours, add `--course {}`. If it came from a student, grade from another folder.",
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

/// Returns a folder directly below the current one that holds a course or exported rubrics, if they
/// differ from the built-in course that `common` selects. The folder is only compared, never loaded.
pub(crate) fn find_edited_course_below(common: &Common) -> Option<PathBuf> {
    if is_chosen(common) {
        return None;
    }

    let embedded = Program::current().embedded;
    let found = find_edited_course_in(Path::new("."), embedded, common.rubrics.as_deref())?;
    found.file_name().map(PathBuf::from)
}

/// Returns the first folder in `parent` whose course or exported rubrics differ from `embedded`.
/// `rubrics` is the folder of `--rubrics`, which overrules other rubrics and its own course.
fn find_edited_course_in(
    parent: &Path,
    embedded: Embedded,
    rubrics: Option<&Path>,
) -> Option<PathBuf> {
    let built_in = Course::embedded(embedded);
    let is_edited = |folder: &PathBuf| {
        if Course::is_in(folder) {
            let is_in_use = rubrics.is_some_and(|it| is_same_folder(it, &folder.join("rubrics")));
            return !is_in_use && embedded.first_difference(folder).is_some();
        }
        rubrics.is_none()
            && exported_rubrics::is_in(folder)
            && exported_rubrics::find_edit(folder, &built_in).is_some()
    };
    list_folders(parent).into_iter().find(is_edited)
}

/// Returns the folders in `parent`, sorted by name.
fn list_folders(parent: &Path) -> Vec<PathBuf> {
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
    fn exported_rubrics_below_are_found_once_a_setting_differs() {
        let parent = tempfile::tempdir().unwrap();
        let exported = parent.path().join("my-rubrics");
        let find = |rubrics| find_edited_course_in(parent.path(), built_in(), rubrics);
        write(&parent.path().join("other/course.toml"), "title = 'Other'");
        write(&exported.join(exported_rubrics::COURSE_SCHEMA), "{}");
        write(&exported.join("course.toml"), "# A comment.\npass_mark=50");
        assert_eq!(find(None), None);

        for edit in ["pass_mark = 60", "not TOML [["] {
            write(&exported.join("course.toml"), edit);
            assert_eq!(find(None), Some(exported.clone()), "{edit}");
            assert_eq!(find(Some(&exported)), None, "{edit}");
        }
    }
}
