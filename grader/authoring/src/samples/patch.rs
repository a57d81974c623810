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
use std::ops::Range;

/// Text files by relative path.
pub type Files = BTreeMap<String, String>;

const NO_NEWLINE: &str = "\\ No newline at end of file\n";

/// A line of a patch that is malformed, or that does not fit the base.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {fault}")]
pub struct PatchError {
    /// The line's number, from 1.
    line: usize,
    fault: Fault,
}

/// The mistake in a line of a patch. A variant with a `String` holds the path of the file
/// concerned.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
enum Fault {
    #[error("expected `Delete: FILE` or an empty line")]
    ExpectedDeletion,
    #[error("expected `--- a/FILE` and `+++ b/FILE`")]
    ExpectedFile,
    #[error("expected `@@`")]
    ExpectedHunk,
    #[error("expected a space, `-`, `+` or `~ N lines`")]
    ExpectedLine,
    #[error("`{0}` is outside the sample")]
    Outside(String),
    #[error("the base has no `{0}`")]
    MissingFile(String),
    #[error("the base already has `{0}`")]
    ExistingFile(String),
    #[error("`{0}` lacks the lines of this hunk; update them")]
    NoMatch(String),
    #[error("this hunk matches `{0}` in several places; add a line of context")]
    SeveralMatches(String),
}

impl Fault {
    fn at(self, line: usize) -> PatchError {
        PatchError { line, fault: self }
    }
}

/// A line of a hunk. Texts include their line ending.
#[derive(Debug, Clone, Copy)]
pub(super) enum Line<'a> {
    Context(&'a str),
    Removed(&'a str),
    /// This many lines are removed, and the patch does not show their text.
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
            ("~", rest) => {
                let count = rest.trim().strip_suffix(" lines")?.parse().ok()?;
                Some(Self::Omitted(count))
            }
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

/// The part of a patch that holds the changes to one file.
struct Section<'a> {
    /// The number of the section's first line in the patch.
    line: usize,
    path: &'a str,
    is_new: bool,
    hunks: Vec<Hunk<'a>>,
}

/// The changes to one place in a file.
struct Hunk<'a> {
    /// The number of the hunk's `@@` line in the patch.
    line: usize,
    lines: Vec<Line<'a>>,
}

/// Returns the name of the crate that a `patch` applies to, from its first line, `Base: NAME`.
pub fn base(patch: &str) -> Option<&str> {
    patch.lines().next()?.strip_prefix("Base: ")
}

/// Applies the text of a sample's `patch` to `files`, the crate that the patch is based on, and
/// returns the patched files.
///
/// # Errors
/// Fails if the patch is malformed, or if a hunk does not match exactly once.
pub fn apply(mut files: Files, patch: &str) -> Result<Files, PatchError> {
    // The first line names the base. The deletions follow it, up to an empty line.
    let mut lines = (1..).zip(patch.split_inclusive('\n')).skip(1);
    for (line, text) in lines.by_ref() {
        if text == "\n" {
            break;
        }
        let Some(path) = text.trim_end().strip_prefix("Delete: ") else {
            return Err(Fault::ExpectedDeletion.at(line));
        };
        take_file(&mut files, path, line)?;
    }

    for section in parse_sections(lines)? {
        apply_section(&mut files, &section)?;
    }
    Ok(files)
}

/// Edits or creates, in `files`, the file that one `section` of a patch describes.
fn apply_section(files: &mut Files, section: &Section<'_>) -> Result<(), PatchError> {
    let Section { line, path, .. } = *section;
    if path.split('/').any(|part| matches!(part, "" | "." | "..")) {
        return Err(Fault::Outside(path.to_owned()).at(line));
    }

    let original = if section.is_new {
        String::new()
    } else {
        take_file(files, path, line)?
    };
    let edited = apply_hunks(&original, section)?;

    if files.contains_key(path) {
        return Err(Fault::ExistingFile(path.to_owned()).at(line));
    }
    files.insert(path.to_owned(), edited);
    Ok(())
}

/// Removes the file that this `line` of the patch names, and returns its text.
fn take_file(files: &mut Files, path: &str, line: usize) -> Result<String, PatchError> {
    files
        .remove(path)
        .ok_or_else(|| Fault::MissingFile(path.to_owned()).at(line))
}

/// Returns the text `original` with the hunks applied that `section`, one file's part of a patch,
/// holds. A hunk has no line numbers, and must match exactly once in the text after the previous
/// hunk.
fn apply_hunks(original: &str, section: &Section<'_>) -> Result<String, PatchError> {
    let path = section.path;
    let lines: Vec<&str> = original.split_inclusive('\n').collect();

    let mut edited = String::new();
    let mut rest = lines.as_slice();
    for hunk in &section.hunks {
        let matched = match find_matches(rest, &hunk.lines).as_slice() {
            [only] => only.clone(),
            [] => return Err(Fault::NoMatch(path.to_owned()).at(hunk.line)),
            _ => return Err(Fault::SeveralMatches(path.to_owned()).at(hunk.line)),
        };

        edited += &rest[..matched.start].concat();
        for line in &hunk.lines {
            if let Line::Context(text) | Line::Added(text) = line {
                edited += text;
            }
        }
        rest = &rest[matched.end..];
    }
    Ok(edited + &rest.concat())
}

/// Returns the ranges of `file` that the unchanged and removed lines of `hunk` match.
pub(super) fn find_matches(file: &[&str], hunk: &[Line<'_>]) -> Vec<Range<usize>> {
    let mut matches = Vec::new();
    for start in 0..=file.len() {
        if let Some(length) = match_length(&file[start..], hunk) {
            matches.push(start..start + length);
        }
    }
    matches
}

/// If `hunk` matches at the start of `file`, returns the number of lines that it covers.
fn match_length(file: &[&str], hunk: &[Line<'_>]) -> Option<usize> {
    let mut rest = file;
    for line in hunk {
        match *line {
            Line::Context(text) | Line::Removed(text) => rest = rest.strip_prefix(&[text])?,
            Line::Omitted(count) => rest = rest.get(count..)?,
            Line::Added(_) => {}
        }
    }
    Some(file.len() - rest.len())
}

/// Parses the body of a patch, which resembles a unified diff. `lines` are its lines with their
/// numbers. Returns a section for each file, which holds the file's hunks.
fn parse_sections<'a>(
    lines: impl Iterator<Item = (usize, &'a str)>,
) -> Result<Vec<Section<'a>>, PatchError> {
    let mut lines = lines.peekable();
    let mut sections = Vec::new();
    while let Some((line, mut text)) = lines.next() {
        // A line `--- x` starts a file only if a `+++` line follows. Otherwise, it belongs to a
        // hunk and removes the line `-- x`.
        if let Some(old_name) = text.strip_prefix("--- ")
            && let Some((_, header)) = lines.next_if(|(_, next)| next.starts_with("+++ b/"))
        {
            sections.push(Section {
                line,
                path: header["+++ b/".len()..].trim_end(),
                is_new: old_name == "/dev/null\n",
                hunks: Vec::new(),
            });
            continue;
        }

        let section = sections.last_mut().ok_or(Fault::ExpectedFile.at(line))?;
        if text.starts_with("@@") {
            section.hunks.push(Hunk {
                line,
                lines: Vec::new(),
            });
            continue;
        }

        // The next line may be `\ No newline at end of file`, which applies to this line.
        let lacks_newline = lines.next_if(|(_, next)| *next == NO_NEWLINE).is_some();
        if lacks_newline {
            text = text.trim_end_matches('\n');
        }

        let hunk = section
            .hunks
            .last_mut()
            .ok_or(Fault::ExpectedHunk.at(line))?;
        let parsed = Line::parse(text).ok_or(Fault::ExpectedLine.at(line))?;
        hunk.lines.push(parsed);
    }
    Ok(sections)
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
