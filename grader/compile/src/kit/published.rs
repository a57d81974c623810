//! The kit of a handout, which is used in place and never built or repaired.
//!
//! A *handout* is the grader and the course as packaged for students. Its *kit* holds the files
//! that were compiled ahead of grading.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use fs_err as fs;
use nix::unistd::{AccessFlags, access};

use super::{ExerciseKit, KitError, file_error};
use moulinette_course::files::handout::{Damaged, Handout};
use moulinette_host::{cache, permissions};
use moulinette_model::ids::ExerciseId;

/// Returns the path in a handout of an exercise's [`ExerciseKit`], which has relative paths.
pub fn index(exercise: &ExerciseId) -> String {
    format!("kit/{exercise}/index.json")
}

/// Reads the description of an exercise's kit from `handout`, and resolves its relative paths
/// against `root`.
pub(super) fn read(
    handout: &Handout,
    exercise: &ExerciseId,
    root: &Path,
) -> Result<ExerciseKit, Damaged> {
    let index = index(exercise);
    let kit: ExerciseKit = serde_json::from_slice(&handout.read(&index)?)
        .map_err(|_| Damaged(handout.root.join(&index)))?;
    Ok(kit.map_paths(|path| root.join(path)))
}

/// Returns an exercise's kit from `handout`, which must have passed [`Handout::verify`]. If sandboxed
/// jobs cannot use the files in place, they are copied to the folder `mirror`.
pub(super) fn prepare(
    handout: &Handout,
    exercise: &ExerciseId,
    mirror: &Path,
) -> Result<ExerciseKit, KitError> {
    let kit = read(handout, exercise, &handout.root)?;

    // Under root, jobs run as other users, who cannot enter root's home directory.
    let is_unreachable = sandbox::is_root() && cache::closed_to_others(&kit.dependencies).is_some();
    // Zip files and CI artifacts often drop file modes.
    let has_lost_mode = |path: &Path| path.exists() && access(path, AccessFlags::X_OK).is_err();
    let lost_modes =
        has_lost_mode(kit.judge()) || kit.acceptor.as_deref().is_some_and(has_lost_mode);
    if !is_unreachable && !lost_modes {
        return Ok(kit);
    }
    copy_to_mirror(handout, exercise, mirror)
}

/// Returns the exercise's kit with its paths in `mirror`, a folder that holds a copy of the
/// handout's kit. Files that are missing or damaged in `mirror` are first copied from the handout.
///
/// The copy is needed if sandboxed jobs cannot read or execute the handout's own files.
fn copy_to_mirror(
    handout: &Handout,
    exercise: &ExerciseId,
    mirror: &Path,
) -> Result<ExerciseKit, KitError> {
    let kit = read(handout, exercise, mirror)?;
    if kit.damaged().is_empty() {
        return Ok(kit);
    }

    permissions::create_dir_all(mirror)?;
    let _lock = cache::lock(&mirror.join("lock")).map_err(file_error("lock", mirror))?;

    // List the files again, since another grader may have copied some before the lock was free.
    for copy in kit.damaged() {
        let original = handout
            .root
            .join(copy.strip_prefix(mirror).unwrap_or(&copy));
        permissions::create_dir_all(copy.parent().unwrap_or(mirror))?;

        // The file is copied elsewhere and then renamed, so that it appears all at once. Another
        // exercise's compiler may be scanning the same directory.
        let staged = mirror.join("staged");
        fs::copy(original, &staged)?;
        fs::set_permissions(&staged, Permissions::from_mode(0o755))?;
        fs::rename(&staged, &copy)?;
    }
    Ok(kit)
}
