//! Paths of files that are held in memory, such as `src/list/iter.rs`. They have `/` between
//! folders on every system, and the path of the top folder is empty.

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
