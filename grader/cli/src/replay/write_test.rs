//! `moulinette replay --write-test`: saves a counterexample as a test for `cargo test`.

use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;

use crate::{CliError, output};
use moulinette_feedback::replay::WrittenTest;
use moulinette_model::locale::tr;
use moulinette_report::sanitize;

/// The root of the support module, whose first line shows that `replay` wrote the module.
const SUPPORT_ROOT: &str = "replay_support/mod.rs";

/// The test could not be saved.
#[derive(Debug, thiserror::Error)]
enum SaveError {
    #[error("`{}` is a symbolic link; remove it", .0.display())]
    SymbolicLink(PathBuf),
    #[error("`{}` was not written by `replay`; rename its folder", .0.display())]
    OtherModule(PathBuf),
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// Fails unless `folder` is a crate, to which a test can be added.
pub(super) fn require_crate(folder: &Path) -> Result<(), CliError> {
    if folder.join("Cargo.toml").is_file() {
        return Ok(());
    }
    Err(CliError::Usage(format!(
        "`--write-test` needs a folder with a Cargo.toml, which `{}` is not; unpack an archive first",
        folder.display()
    )))
}

/// Adds `test` to the crate in `folder`, and says how to run it.
pub(super) fn add(test: WrittenTest, folder: &Path) -> Result<(), CliError> {
    let path = save(test, &folder.join("tests"))
        .map_err(|error| CliError::Failed(format!("cannot write the test: {error}")))?;

    let name = path.file_stem().unwrap_or_default().display();
    let message = tr!("replay-written", path = path.display(), name = name);
    output::print(&sanitize(&message))
}

/// Writes a test and its support module, and returns the test's path.
fn save(test: WrittenTest, tests: &Path) -> Result<PathBuf, SaveError> {
    let root = tests.join(SUPPORT_ROOT);
    let header = test.support_files[SUPPORT_ROOT].lines().next();
    if root.is_file() && fs::read_to_string(&root)?.lines().next() != header {
        return Err(SaveError::OtherModule(root));
    }

    let path = choose_path(&test, tests);
    for (relative, text) in test.support_files {
        write_file(tests, &tests.join(relative), &text)?;
    }
    write_file(tests, &path, &test.text)?;
    Ok(path)
}

/// Returns the first of `NAME.rs`, `NAME_2.rs` and so on that is free or already holds this test.
/// A different test of the same name is kept, since it may have been edited.
fn choose_path(test: &WrittenTest, tests: &Path) -> PathBuf {
    let holds_test =
        |path: &Path| path.is_file() && fs::read(path).is_ok_and(|old| old == test.text.as_bytes());

    let mut path = tests.join(format!("{}.rs", test.name));
    let mut number = 1;
    while path.exists() && !holds_test(&path) {
        number += 1;
        path = tests.join(format!("{}_{number}.rs", test.name));
    }
    path
}

/// Writes the file at `path`, which is below `tests`, unless a symbolic link leads to it.
fn write_file(tests: &Path, path: &Path, text: &str) -> Result<(), SaveError> {
    // An instructor may run this on an untrusted folder.
    for part in path.ancestors() {
        if part.starts_with(tests) && part.is_symlink() {
            return Err(SaveError::SymbolicLink(part.to_owned()));
        }
    }

    fs::create_dir_all(path.parent().unwrap_or(tests))?;
    Ok(fs::write(path, text)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_our_own_support_module_is_replaced() {
        let tests = tempfile::tempdir().unwrap();
        let root = tests.path().join(SUPPORT_ROOT);
        let new = "//! Ours\nnew";

        for (old, expected) in [("//! Ours\nold", new), ("//! Mine", "//! Mine")] {
            write_file(tests.path(), &root, old).unwrap();
            let test = WrittenTest {
                name: "replay_merge".to_owned(),
                text: String::new(),
                support_files: [(SUPPORT_ROOT.to_owned(), new.to_owned())].into(),
            };

            assert_eq!(save(test, tests.path()).is_ok(), expected == new);
            assert_eq!(fs::read_to_string(&root).unwrap(), expected);
        }
    }
}
