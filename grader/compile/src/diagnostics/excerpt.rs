//! Trims a rendered compiler message to the student's own files.

use std::path::Path;

use moulinette_model::text::is_unsafe_to_show;
use moulinette_submission::sources::normalize;

/// Maximum number of lines in an excerpt.
const MAX_LINES: usize = 40;

/// Maximum size of an excerpt, in bytes.
const MAX_BYTES: usize = 4096;

/// Removes excerpts of files outside `directory`, then escapes and truncates the rest.
pub(super) fn trim(rendered: &str, directory: &Path) -> String {
    let mut out = String::new();
    let mut foreign = false;
    let own = rendered.lines().filter(|line| {
        if let Some(place) = place(line) {
            foreign = own_file(place, directory).is_none();
        } else if !in_excerpt(line) {
            foreign = false;
        }
        !foreign
    });
    for (count, line) in own.enumerate() {
        let line = escape(&without_directory(line, directory));
        if count == MAX_LINES || out.len() + line.len() > MAX_BYTES {
            out.push_str("...\n");
            break;
        }
        out.push_str(line.trim_end());
        out.push('\n');
    }
    out.truncate(out.trim_end().len());
    out
}

/// Returns `file` relative to `directory`, or `None` if it is outside.
pub(super) fn own_file(file: &str, directory: &Path) -> Option<String> {
    let path = Path::new(file);
    if path.is_absolute() {
        path.strip_prefix(directory).ok()?.to_str()
    } else {
        Some(file)
    }
    .and_then(normalize)
    .filter(|name| !name.is_empty() && !name.starts_with('<'))
}

/// Returns the file named by an excerpt header such as `--> src/lib.rs:3:5`.
fn place(line: &str) -> Option<&str> {
    let line = line.trim_start();
    let place = line
        .strip_prefix("--> ")
        .or_else(|| line.strip_prefix("::: "))?;
    let mut parts = place.rsplitn(3, ':');
    let (_, _, file) = (parts.next(), parts.next(), parts.next());
    Some(file.unwrap_or(place))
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
