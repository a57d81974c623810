//! Decides how a command without `--course` treats the course around the current folder.
//!
//! A command that only reads a course uses that course. A command that grades never does, because a
//! student's folder can look like a course.

use std::env;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::{CliError, Common, Program, output, session};
use moulinette_course::Course;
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
