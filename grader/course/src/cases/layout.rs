//! Tells from a file's path which case the file belongs to, and what role it has there.

/// The name of a file that only stands for its folder, as in trycmd. Git keeps no empty folder.
const PLACEHOLDER: &str = ".keep";

/// The purpose of a file within its case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role<'a> {
    /// Standard input: `NAME.stdin`, or `NAME.in` as in contests.
    Input,
    /// The expected output: `NAME.stdout`, or `NAME.out` or `NAME.ans` as in contests.
    Output,
    /// The expected standard error: `NAME.stderr`.
    ErrorOutput,
    /// The settings, such as the arguments: `NAME.toml`.
    Settings,
    /// A part of the folder `NAME.in`, which the program finds in its working directory.
    Given(Entry<'a>),
    /// A part of the folder `NAME.out`, which the program must leave in its working directory.
    Expected(Entry<'a>),
}

/// A file or a folder, with its path in the program's working directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Entry<'a> {
    /// A file.
    File(&'a str),
    /// A folder, which may be empty. The working directory itself has the empty path.
    Folder(&'a str),
}

impl<'a> Entry<'a> {
    fn of(path: &'a str) -> Self {
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        if name == PLACEHOLDER {
            Self::Folder(folder)
        } else {
            Self::File(path)
        }
    }
}

/// Returns the name of the case that a file belongs to, and the file's role. `path` is relative to
/// the folder of cases. Returns `None` if the file belongs to no case.
pub fn classify(path: &str) -> Option<(&str, Role<'_>)> {
    // The outermost folder decides, since a program's own folders may have any names.
    for (slash, _) in path.match_indices('/') {
        let entry = Entry::of(&path[slash + 1..]);
        match path[..slash].rsplit_once('.') {
            Some((name, "in")) => return Some((name, Role::Given(entry))),
            Some((name, "out")) => return Some((name, Role::Expected(entry))),
            _ => {}
        }
    }

    let (name, extension) = path.rsplit_once('.')?;
    let role = match extension {
        "stdin" | "in" => Role::Input,
        "stdout" | "out" | "ans" => Role::Output,
        "stderr" => Role::ErrorOutput,
        "toml" => Role::Settings,
        _ => return None,
    };
    Some((name, role))
}

/// Returns whether the file at `path` is a note for people. That is a Markdown file, unless trycmd
/// would run commands from the file. A README may show commands.
pub fn is_note(path: &str, contents: &[u8]) -> bool {
    let text = String::from_utf8_lossy(contents);
    let has_commands = text.contains("```console") || text.contains("```trycmd");
    let is_readme = path.to_lowercase().ends_with("readme.md");
    is_readme || (path.ends_with(".md") && !has_commands)
}

/// Returns the name of the check for the case `name`: `secret::1_long` for `secret/1.long`.
pub(super) fn check_name(name: &str) -> String {
    let is_forbidden = |c: char| !c.is_alphanumeric() && !"-/".contains(c);
    name.replace(is_forbidden, "_").replace('/', "::")
}
