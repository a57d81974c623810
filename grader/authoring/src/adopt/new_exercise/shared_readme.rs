//! Finds the task of an exercise whose README lies beside its crates, as in `week1/README.md` with
//! `week1/starter` and `week1/solution`.

use std::path::PathBuf;

use crate::adopt::crates::Pair;
use crate::adopt::differences::rust_texts;
use crate::adopt::partners::Role;
use crate::adopt::{AdoptError, Files};
use crate::leaks;

/// A README in the folder that holds the starter and the solution of one exercise.
pub(super) struct SharedReadme {
    /// The contents, if the file may become the statement.
    pub(super) statement: Option<Vec<u8>>,
    /// The line of the summary that says whether the file is used.
    pub(super) remark: String,
}

/// Returns the README beside the crates of `pair`, unless the starter has its own. `template` and
/// `solution` are the files of the two crates.
pub(super) fn read(
    pair: &Pair,
    template: &Files,
    solution: &Files,
) -> Result<Option<SharedReadme>, AdoptError> {
    let has_own = template.keys().any(|path| is_readme(path));
    let Some(path) = find(pair).filter(|_| !has_own) else {
        return Ok(None);
    };
    let bytes = fs_err::read(&path)?;

    let reason = if pair.starter.folder.is_empty() {
        // The instructor has not offered this folder, which may have private notes.
        Some("it is outside the given folders")
    } else if leaks::quotes_solution(&bytes, &rust_texts(solution), template) {
        Some("it has code of the solution")
    } else {
        None
    };

    let remark = match reason {
        Some(reason) => format!(
            "the README beside the crates is not the statement, since {reason}; \
             copy the task into statement.md"
        ),
        None => "published, as the statement: the README beside the crates".to_owned(),
    };
    let statement = reason.is_none().then_some(bytes);
    Ok(Some(SharedReadme { statement, remark }))
}

/// Returns the path of the README in the folder around the crates of `pair`, if that folder belongs
/// to this exercise alone. It does if the starter's folder is named only after its role.
fn find(pair: &Pair) -> Option<PathBuf> {
    let folder = pair.starter.dir.parent()?;
    let name = pair.starter.dir.file_name()?.to_str()?;
    let is_own = Role::Starter.stem(name)?.is_empty() && pair.solution.dir.parent() == Some(folder);
    if !is_own {
        return None;
    }

    let mut paths = folder.read_dir().ok()?.flatten().map(|entry| entry.path());
    paths.find(|path| {
        let name = path.file_name().unwrap_or_default();
        is_readme(&name.to_string_lossy()) && path.is_file()
    })
}

fn is_readme(name: &str) -> bool {
    name.eq_ignore_ascii_case("README.md")
}
