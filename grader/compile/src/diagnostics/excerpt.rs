//! Trims a rendered compiler message to the student's own files.
//!
//! A message may quote several files, and those of the checks may be secret. Each excerpt starts
//! with a header, and ends before the first line that is not quoted source:
//!
//! ```text
//! error[E0308]: mismatched types        kept
//!  --> /course/tests/hidden.rs:3:5      removed
//! 3 |     double("secret");             removed
//! note: function defined here           kept
//!  --> src/lib.rs:1:8                   kept
//! 1 | pub fn double(x: u8) -> u8 {      kept
//! ```

use std::path::Path;

use moulinette_model::text::is_unsafe_to_show;
use moulinette_submission::sources::normalize;

/// Maximum number of lines in an excerpt.
const MAX_LINES: usize = 80;

/// Maximum size of an excerpt, in bytes.
const MAX_BYTES: usize = 8192;

/// Returns the `rendered` text of a compiler message without the excerpts of files outside the
/// student's `directory`, which may be secret. The rest is escaped and truncated.
pub(super) fn trim(rendered: &str, directory: &Path) -> String {
    let mut trimmed = String::new();
    for (count, line) in own_lines(rendered, directory).into_iter().enumerate() {
        let shown = escape(&without_directory(line, directory));
        if count == MAX_LINES || trimmed.len() + shown.len() > MAX_BYTES {
            trimmed.push_str("...\n");
            break;
        }
        trimmed.push_str(shown.trim_end());
        trimmed.push('\n');
    }

    trimmed.truncate(trimmed.trim_end().len());
    trimmed
}

/// Returns the lines of a message, without the excerpts of files outside `directory`.
fn own_lines<'r>(rendered: &'r str, directory: &Path) -> Vec<&'r str> {
    let mut lines = Vec::new();
    let mut in_foreign_excerpt = false;
    for line in rendered.lines() {
        if let Some(file) = file_in_header(line) {
            in_foreign_excerpt = own_file(file, directory).is_none();
        } else if !in_excerpt(line) {
            in_foreign_excerpt = false;
        }

        if !in_foreign_excerpt {
            lines.push(line);
        }
    }
    lines
}

/// Returns `file` relative to `directory`, or `None` if it is outside.
pub(crate) fn own_file(file: &str, directory: &Path) -> Option<String> {
    let path = Path::new(file);
    let relative = if path.is_absolute() {
        path.strip_prefix(directory).ok()?.to_str()?
    } else {
        file
    };

    let name = normalize(relative)?;
    // The compiler gives code without a file a name such as `<anon>`.
    let is_real_file = !name.is_empty() && !name.starts_with('<');
    is_real_file.then_some(name)
}

/// Returns the file named by an excerpt header such as `--> src/lib.rs:3:5`.
fn file_in_header(line: &str) -> Option<&str> {
    let header = line.trim_start();
    let location = header
        .strip_prefix("--> ")
        .or(header.strip_prefix("::: "))?;

    // From the right come the column, the line and the file, which may itself contain colons.
    let file = location.rsplitn(3, ':').nth(2);
    Some(file.unwrap_or(location))
}

/// Returns whether a line is quoted source (`12 | ...`) or the ellipsis between such lines.
fn in_excerpt(line: &str) -> bool {
    let rest = line
        .trim_start()
        .trim_start_matches(|c: char| c.is_ascii_digit())
        .trim_start();
    rest.starts_with('|') || line.starts_with("...")
}

/// Makes paths below `directory` relative.
pub(super) fn without_directory(line: &str, directory: &Path) -> String {
    match directory.to_str() {
        Some(directory) if directory.len() > 1 => {
            line.replace(&format!("{}/", directory.trim_end_matches('/')), "")
        }
        _ => line.to_owned(),
    }
}

/// Expands tabs and escapes control characters.
fn escape(line: &str) -> String {
    let mut out = String::with_capacity(line.len());
    for c in line.chars().take(MAX_BYTES) {
        match c {
            '\t' => out.push_str("    "),
            c if is_unsafe_to_show(c) => out.extend(c.escape_unicode()),
            c => out.push(c),
        }
    }
    out
}
