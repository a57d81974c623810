//! Tells from a file's path which case the file belongs to, and what role it has there.

/// The purpose of a file within its case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role<'a> {
    /// Standard input: `NAME.stdin`, or `NAME.in` as in contests.
    Input,
    /// The expected output: `NAME.stdout`, or `NAME.out` or `NAME.ans` as in contests.
    Output,
    /// The settings, such as the arguments: `NAME.toml`.
    Settings,
    /// A file in the folder `NAME.in`, with its path in the program's working directory.
    Data(&'a str),
}

/// Returns the name of the case that a file belongs to, and the file's role. `path` is relative to
/// the folder of cases. Returns `None` if the file belongs to no case.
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

/// Returns the name of the check for the case `name`: `secret::1_long` for `secret/1.long`.
pub(super) fn check_name(name: &str) -> String {
    let is_forbidden = |c: char| !c.is_alphanumeric() && !"-/".contains(c);
    name.replace(is_forbidden, "_").replace('/', "::")
}
