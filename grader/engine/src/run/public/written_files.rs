//! Compares the files that a program has left with the folder `NAME.out` of its case.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use fs_err as fs;

use super::output::{Destination, Difference, Outputs};
use moulinette_course::cases::{Case, Entry};
use moulinette_model::comparison::{Comparison, Mode};
use moulinette_model::locale::msg;
use moulinette_model::reason::Reason;

/// Returns the first difference between the entries that `case` expects and those in `folder`, the
/// working directory of a program that has ended. Other files in `folder` do not matter.
pub(super) fn find_difference(case: &Case, folder: &Path) -> io::Result<Option<Difference>> {
    for (entry, expected) in case.expected_entries() {
        let difference = match entry {
            Entry::File(path) => compare_file(case, folder, path, expected)?,
            Entry::Folder(path) => {
                let is_present = locate(folder, path)?.is_some_and(|found| found.is_dir());
                (!is_present).then(|| describe_missing(&format!("{path}/")))
            }
        };

        if difference.is_some() {
            return Ok(difference);
        }
    }
    Ok(None)
}

fn compare_file(
    case: &Case,
    folder: &Path,
    path: &str,
    expected: &[u8],
) -> io::Result<Option<Difference>> {
    // Reading a FIFO would never end.
    let contents = match locate(folder, path)? {
        Some(found) if found.is_file() => unless_missing(fs::read(found))?,
        _ => None,
    };
    let Some(actual) = contents else {
        return Ok(Some(describe_missing(path)));
    };

    // In a file that is no text, the bytes of white space and of letters are data.
    let is_text = str::from_utf8(expected).is_ok() && !expected.contains(&0);
    let binary = Comparison {
        mode: Mode::Bytes,
        ..Comparison::default()
    };

    let outputs = Outputs {
        destination: Destination::File(path),
        expected,
        actual: &actual,
        comparison: if is_text { case.comparison } else { binary },
    };
    Ok(outputs.find_difference())
}

/// Returns the full path of `path` in `folder`, or `None` if nothing is there.
///
/// A symbolic link on the way counts as nothing. The grader would follow the link with its own
/// rights, and could quote a file that the program must not read.
fn locate(folder: &Path, path: &str) -> io::Result<Option<PathBuf>> {
    let mut found = folder.to_owned();
    for name in path.split('/') {
        found.push(name);
        let metadata = unless_missing(fs::symlink_metadata(&found))?;
        if metadata.is_none_or(|metadata| metadata.is_symlink()) {
            return Ok(None);
        }
    }
    Ok(Some(found))
}

/// Turns the errors that the program can cause into `None`. Any other error is the host's.
fn unless_missing<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    use ErrorKind::{NotADirectory, NotFound, PermissionDenied};

    match result {
        Ok(value) => Ok(Some(value)),
        Err(error) if matches!(error.kind(), NotFound | NotADirectory | PermissionDenied) => {
            Ok(None)
        }
        Err(error) => Err(error),
    }
}

fn describe_missing(path: &str) -> Difference {
    let name = Destination::File(path).name();
    let wanted = msg!("case-file", output = name.clone());
    let found = msg!("case-no-file", output = name);
    Difference {
        detail: found.text.clone(),
        reason: Some(Reason::new(wanted, found)),
        ..Difference::default()
    }
}
