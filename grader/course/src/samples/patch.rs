//! The format of `sample.patch`.
//!
//! A patch names its base, lists the files that it removes, and continues like a unified diff:
//!
//! ```text
//! Base: perfect
//! Delete: src/wire.rs
//!
//! --- a/src/lib.rs
//! +++ b/src/lib.rs
//! @@ pub fn get(&self, node: &str) -> u64 {
//! -        self.counters.get(node).copied().unwrap_or(0)
//! +        0
//! @@
//! -impl Display for Clock {
//! -    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
//! ~ 12 lines
//! -    }
//! -}
//! ```
//!
//! It differs from a unified diff in two ways:
//!
//! - A hunk is located by its lines alone, and the text after `@@` is a comment. It must match
//!   exactly once after the previous hunk, so an edit of the base never leaves a choice of places.
//! - `~ N lines` removes lines without quoting them.

use std::collections::BTreeMap;
use std::fmt;

/// Text files by relative path.
pub type Files = BTreeMap<String, String>;

const NO_NEWLINE: &str = "\\ No newline at end of file\n";

/// A line of a patch that is malformed, or that does not fit the base.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {message}")]
pub struct PatchError {
    /// The line's number, from 1.
    pub line: usize,
    /// The fault and its remedy.
    pub message: String,
}

/// A line of a hunk. Texts include their line ending.
#[derive(Debug, Clone, Copy)]
pub(super) enum Line<'a> {
    Context(&'a str),
    Removed(&'a str),
    /// A number of removed lines that are not quoted.
    Omitted(usize),
    Added(&'a str),
}

impl<'a> Line<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        match text.split_at_checked(1)? {
            (" ", rest) => Some(Self::Context(rest)),
            ("\n", _) => Some(Self::Context(text)),
            ("-", rest) => Some(Self::Removed(rest)),
            ("+", rest) => Some(Self::Added(rest)),
            ("~", rest) => rest
                .trim()
                .strip_suffix(" lines")?
                .parse()
                .ok()
                .map(Self::Omitted),
            _ => None,
        }
    }
}

impl fmt::Display for Line<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (sign, text) = match *self {
            Self::Context("\n") => ("", "\n"),
            Self::Context(text) => (" ", text),
            Self::Removed(text) => ("-", text),
            Self::Added(text) => ("+", text),
            Self::Omitted(count) => return writeln!(f, "~ {count} lines"),
        };
        if text.ends_with('\n') {
            write!(f, "{sign}{text}")
        } else {
            write!(f, "{sign}{text}\n{NO_NEWLINE}")
        }
    }
}

/// The changes to one file.
struct Section<'a> {
    /// The number of its first line in the patch.
    line: usize,
    path: &'a str,
    is_new: bool,
    /// The hunks, each with the number of its `@@` line.
    hunks: Vec<(usize, Vec<Line<'a>>)>,
}

/// Returns the name of a patch's base.
pub fn base(patch: &str) -> Option<&str> {
    patch.lines().next()?.strip_prefix("Base: ")
}

/// Applies `patch` to the files of its base.
///
/// # Errors
/// Fails if the patch is malformed, or if a hunk does not match exactly once.
pub fn apply(mut files: Files, patch: &str) -> Result<Files, PatchError> {
    let mut lines = (1..).zip(patch.split_inclusive('\n')).skip(1);
    for (line, text) in lines.by_ref().take_while(|(_, text)| *text != "\n") {
        let path = text.trim_end().strip_prefix("Delete: ");
        let path = path.ok_or_else(|| error(line, "expected `Delete: FILE` or an empty line"))?;
        remove(&mut files, path, line)?;
    }
    for section in parse(lines)? {
        let Section { line, path, .. } = section;
        if path.split('/').any(|part| ["", ".", ".."].contains(&part)) {
            return Err(error(line, format!("`{path}` is outside the sample")));
        }
        let original = if section.is_new {
            String::new()
        } else {
            remove(&mut files, path, line)?
        };
        if files
            .insert(path.to_owned(), edit(&original, &section)?)
            .is_some()
        {
            return Err(error(line, format!("the base already has `{path}`")));
        }
    }
    Ok(files)
}

/// Returns the ranges of `file` that the unchanged and removed lines of `hunk` match.
pub(super) fn matches<'a>(
    file: &'a [&str],
    hunk: &'a [Line<'_>],
) -> impl Iterator<Item = (usize, usize)> {
    let end = |start: usize| {
        hunk.iter().try_fold(start, |at, line| match *line {
            Line::Context(text) | Line::Removed(text) => (*file.get(at)? == text).then_some(at + 1),
            Line::Omitted(count) => at.checked_add(count).filter(|end| *end <= file.len()),
            Line::Added(_) => Some(at),
        })
    };
    (0..=file.len()).filter_map(move |start| Some((start, end(start)?)))
}

fn parse<'a>(
    lines: impl Iterator<Item = (usize, &'a str)>,
) -> Result<Vec<Section<'a>>, PatchError> {
    let (mut lines, mut sections) = (lines.peekable(), Vec::new());
    while let Some((line, mut text)) = lines.next() {
        if let Some(original) = text.strip_prefix("--- ")
            && let Some((_, modified)) = lines.next_if(|(_, next)| next.starts_with("+++ b/"))
        {
            sections.push(Section {
                line,
                path: modified["+++ b/".len()..].trim_end(),
                is_new: original == "/dev/null\n",
                hunks: Vec::new(),
            });
            continue;
        }
        let section = sections.last_mut();
        let section =
            section.ok_or_else(|| error(line, "expected `--- a/FILE` and `+++ b/FILE`"))?;
        if text.starts_with("@@") {
            section.hunks.push((line, Vec::new()));
            continue;
        }
        if lines.next_if(|(_, next)| *next == NO_NEWLINE).is_some() {
            text = text.trim_end_matches('\n');
        }
        let (_, hunk) = section
            .hunks
            .last_mut()
            .ok_or_else(|| error(line, "expected `@@`"))?;
        hunk.push(
            Line::parse(text)
                .ok_or_else(|| error(line, "expected a space, `-`, `+` or `~ N lines`"))?,
        );
    }
    Ok(sections)
}

fn edit(original: &str, section: &Section<'_>) -> Result<String, PatchError> {
    let lines: Vec<_> = original.split_inclusive('\n').collect();
    let (mut rest, mut edited, path) = (&lines[..], String::new(), section.path);
    for (line, hunk) in &section.hunks {
        let (start, end) = match matches(rest, hunk).collect::<Vec<_>>()[..] {
            [only] => only,
            [] => {
                return Err(error(
                    *line,
                    format!("`{path}` lacks the lines of this hunk; update them"),
                ));
            }
            _ => {
                let message =
                    format!("this hunk matches `{path}` in several places; add a line of context");
                return Err(error(*line, message));
            }
        };
        edited.extend(rest[..start].iter().copied());
        edited.extend(hunk.iter().filter_map(|line| match *line {
            Line::Context(text) | Line::Added(text) => Some(text),
            Line::Removed(_) | Line::Omitted(_) => None,
        }));
        rest = &rest[end..];
    }
    Ok(edited + &rest.concat())
}

fn remove(files: &mut Files, path: &str, line: usize) -> Result<String, PatchError> {
    files
        .remove(path)
        .ok_or_else(|| error(line, format!("the base has no `{path}`")))
}

fn error(line: usize, message: impl Into<String>) -> PatchError {
    PatchError {
        line,
        message: message.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn apply_to(text: &str, hunks: &str) -> Result<String, String> {
        let patch = format!("Base: perfect\n\n--- a/lib.rs\n+++ b/lib.rs\n{hunks}");
        let files = apply([("lib.rs".to_owned(), text.to_owned())].into(), &patch);
        files
            .map(|files| files["lib.rs"].clone())
            .map_err(|error| error.to_string())
    }

    #[test]
    fn a_hunk_is_located_after_the_previous_one() {
        let edited = apply_to("x\na\nx\n", "@@ -7 +7 @@\n-a\n+A\n@@\n-x\n+X\n");
        assert_eq!(edited.unwrap(), "x\nA\nX\n");
    }

    #[test]
    fn a_hunk_must_match_exactly_once() {
        let stale = apply_to("c\n", "@@\n-a\n+b\n").unwrap_err();
        assert!(stale.starts_with("line 5: `lib.rs` lacks"), "{stale}");
        let ambiguous = apply_to("a\na\n", "@@\n-a\n+b\n").unwrap_err();
        assert!(ambiguous.contains("several places"), "{ambiguous}");
    }

    #[test]
    fn omitted_lines_are_counted() {
        let hunk = "@@\n-a\n~ 2 lines\n-d\n";
        assert_eq!(apply_to("a\nb\nc\nd\ne\n", hunk).unwrap(), "e\n");
        assert!(apply_to("a\nb\nc\nnew\nd\ne\n", hunk).is_err());
        assert!(apply_to("a\nb\n", "@@\n-a\n~ 2 lines\n").is_err());
    }

    #[test]
    fn malformed_patches_are_rejected_with_their_line() {
        for (hunks, expected) in [
            ("-a\n", "line 5: expected `@@`"),
            ("@@\n-a\nb\n", "line 7: expected a space"),
            ("--- /dev/null\n+++ b/../x\n", "line 5: `../x` is outside"),
            ("--- /dev/null\n+++ b//x\n", "line 5: `/x` is outside"),
            (
                "--- /dev/null\n+++ b/lib.rs\n",
                "line 5: the base already has",
            ),
            ("--- a/x\n+++ b/x\n", "line 5: the base has no `x`"),
        ] {
            let error = apply_to("a\n", hunks).unwrap_err();
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
