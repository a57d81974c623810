//! Creates files and directories that sandboxed jobs can read, regardless of the umask.
//!
//! When the grader is root, jobs run as other users. The umask itself is left alone, so that it
//! still protects the scorecards and other files written for the user.

use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use fs_err as fs;
use walkdir::WalkDir;

/// Creates a directory and its missing parents with mode 755. Existing directories are not changed.
pub fn create_dir_all(directory: &Path) -> io::Result<()> {
    if directory.as_os_str().is_empty() || directory.is_dir() {
        return Ok(());
    }

    if let Some(parent) = directory.parent() {
        create_dir_all(parent)?;
    }
    match fs::create_dir(directory) {
        // Another grader may have created it meanwhile, which is no error.
        Err(error) if !directory.is_dir() => Err(error),
        _ => fs::set_permissions(directory, Permissions::from_mode(0o755)),
    }
}

/// Writes a file with mode 644, creating its directory if needed.
pub fn write(path: &Path, contents: impl AsRef<[u8]>) -> io::Result<()> {
    if let Some(parent) = path.parent() {
        create_dir_all(parent)?;
    }
    fs::write(path, contents)?;
    fs::set_permissions(path, Permissions::from_mode(0o644))
}

/// Lets all users read `tree`, and traverse its parent directories up to and including `top`.
pub fn share(tree: &Path, top: &Path) -> io::Result<()> {
    for parent in tree.ancestors().skip(1) {
        if !parent.starts_with(top) {
            break;
        }
        add_mode(parent, 0o111)?;
    }

    for entry in WalkDir::new(tree) {
        let entry = entry?;
        // Changing the mode of a link would change that of its target.
        if entry.path_is_symlink() {
            continue;
        }
        let is_directory = entry.file_type().is_dir();
        let bits = if is_directory { 0o555 } else { 0o444 };
        add_mode(entry.path(), bits)?;
    }
    Ok(())
}

fn add_mode(path: &Path, bits: u32) -> io::Result<()> {
    let mode = fs::metadata(path)?.permissions().mode();
    if mode & bits == bits {
        return Ok(());
    }
    fs::set_permissions(path, Permissions::from_mode(mode | bits))
}
