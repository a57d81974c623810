//! Paths of files that are held in memory, such as `src/list/iter.rs`. They have `/` between
//! folders on every system, and the path of the top folder is empty.

/// The names of the folders whose files students never get. Programming contests use `secret`. An
/// instructor who writes `hidden` or `private` means the same, and must not publish files by
/// mistake.
const SECRET_FOLDERS: [&str; 3] = ["secret", "hidden", "private"];

/// Returns whether `file` is below a folder named `secret`, `hidden` or `private`, in any letter
/// case.
pub fn is_in_secret_folder(file: &str) -> bool {
    let mut folders = folder_of(file).split('/');
    folders.any(|folder| SECRET_FOLDERS.contains(&folder.to_lowercase().as_str()))
}

/// Returns the folder of `file`, without a final slash: `src/list` for `src/list/iter.rs`.
pub(crate) fn folder_of(file: &str) -> &str {
    match file.rsplit_once('/') {
        Some((folder, _name)) => folder,
        None => "",
    }
}

/// Returns the path that `path` leads to from `folder`, with `.` and `..` resolved.
///
/// A result that is outside the top folder starts with `..` or `/`.
pub fn join(folder: &str, path: &str) -> String {
    if path.starts_with('/') {
        return path.to_owned();
    }

    let mut parts = Vec::new();
    for part in folder.split('/').chain(path.split('/')) {
        let can_go_up = parts.last().is_some_and(|last| *last != "..");
        match part {
            "" | "." => {}
            ".." if can_go_up => {
                parts.pop();
            }
            _ => parts.push(part),
        }
    }

    let root = if folder.starts_with('/') { "/" } else { "" };
    format!("{root}{}", parts.join("/"))
}
