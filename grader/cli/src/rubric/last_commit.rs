//! Copies a folder of a git checkout as it was at the last commit.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use tempfile::TempDir;

/// A temporary copy of a folder's committed files.
pub(super) struct Committed {
    /// The copy of the folder.
    pub(super) path: PathBuf,
    _directory: TempDir,
}

/// Returns the committed version of `folder`, if any of its `parts` has changed since. Returns `None`
/// outside a checkout, before the first commit, and without git.
pub(super) fn read_if_changed(folder: &Path, parts: &[&str]) -> Option<Committed> {
    let changes = read_output(
        git(folder)
            .args(["status", "--porcelain", "--"])
            .args(parts),
    )?;
    if changes.is_empty() {
        return None;
    }

    // An index of its own leaves the user's staged changes alone.
    let directory = tempfile::tempdir().ok()?;
    let index = directory.path().join("index");
    let files = directory.path().join("files");
    let prefix = format!("--prefix={}/", files.to_str()?);
    for arguments in [
        ["read-tree", "--quiet", "HEAD"],
        ["checkout-index", "--all", &prefix],
    ] {
        read_output(git(folder).env("GIT_INDEX_FILE", &index).args(arguments))?;
    }

    let inside_checkout = read_output(git(folder).args(["rev-parse", "--show-prefix"]))?;
    let path = files.join(inside_checkout.trim_end_matches('\n'));
    path.is_dir().then_some(Committed {
        path,
        _directory: directory,
    })
}

fn git(folder: &Path) -> Command {
    let mut command = Command::new("git");
    command.arg("--no-optional-locks").current_dir(folder);

    // In a hook, these may be relative to another folder.
    for variable in ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"] {
        command.env_remove(variable);
    }
    command
}

/// Runs `command`, and returns its output if it succeeds.
fn read_output(command: &mut Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    output.status.success().then_some(text)
}
