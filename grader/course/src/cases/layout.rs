//! The names of the files in a folder of cases.

/// The folders whose cases students never get. The first is the name that programming contests use.
/// The others are too easily taken for it.
const SECRET_FOLDERS: [&str; 3] = ["secret", "hidden", "private"];

/// The part that a file plays in its case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role<'a> {
    /// Standard input: `NAME.stdin`, or `NAME.in` as in contests.
    Input,
    /// The expected output: `NAME.stdout`, or `NAME.out` or `NAME.ans` as in contests.
    Output,
    /// `NAME.toml`.
    Settings,
    /// A file in the folder `NAME.in`, with its path in the program's working directory.
    Data(&'a str),
}

/// Returns the name of the case that the file at `path` in a folder of cases belongs to, and its
/// role. Returns `None` if it belongs to none.
pub fn classify(path: &str) -> Option<(&str, Role<'_>)> {
    if let Some((name, inner)) = path.split_once(".in/") {
        return Some((name, Role::Data(inner)));
    }

    let (name, extension) = path.rsplit_once('.')?;
    let role = match extension {
        "stdin" | "in" => Role::Input,
        "stdout" | "out" | "ans" => Role::Output,
        "toml" => Role::Settings,
        _ => return None,
    };
    Some((name, role))
}

/// Returns whether the case `name` is below a secret folder.
pub(super) fn is_secret(name: &str) -> bool {
    let mut folders = name.split('/').rev().skip(1);
    folders.any(|folder| SECRET_FOLDERS.contains(&folder.to_lowercase().as_str()))
}

/// Returns the name of the check for the case `name`: `secret::1_long` for `secret/1.long`.
pub(super) fn check_name(name: &str) -> String {
    let is_forbidden = |c: char| !c.is_alphanumeric() && !"-/".contains(c);
    name.replace(is_forbidden, "_").replace('/', "::")
}
