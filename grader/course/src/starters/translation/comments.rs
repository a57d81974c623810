//! Finds the comments of a starter's file, and gives each the key of its translation.

use std::ops::Range;

/// The words that may precede the name in a declaration of Rust or Protocol Buffers.
const KEYWORDS: &str = "pub crate super async unsafe const static fn struct enum trait type mod impl use let mut \
    service rpc message optional repeated";

/// Consecutive lines that hold only a comment, with the same indentation and delimiter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Comment<'a> {
    /// The indices of the comment's lines in the file, from 0.
    pub lines: Range<usize>,
    /// The indentation and the delimiter, such as `///`.
    prefix: &'a str,
    /// The comment's text, without the indentation, the delimiter and the following space of each
    /// line.
    pub text: String,
    /// The key of the comment's translation, such as `tick-3fa2c1`. It consists of the name of the
    /// item that follows the comment, and a digest of the words of `text`.
    pub key: String,
}

impl Comment<'_> {
    /// Returns the lines of a comment that has this comment's prefix, but the new `text`.
    pub(super) fn render(&self, text: &str) -> String {
        let mut rendered = String::new();
        for line in text.lines() {
            rendered.push_str(self.prefix);
            if !self.prefix.is_empty() && !line.is_empty() {
                rendered.push(' ');
            }
            rendered.push_str(line);
            rendered.push('\n');
        }
        rendered
    }
}

/// Returns the comments of a starter's file, each with the key under which its translation is
/// stored. `file` is the text, and the extension of `path` tells the language: Rust, Protocol
/// Buffers or TOML. A Markdown file is one comment.
pub fn find<'a>(path: &str, file: &'a str) -> Vec<Comment<'a>> {
    // The delimiter of Markdown is the empty string, so each of its lines counts as a comment.
    let delimiters = comment_delimiters(path);
    let lines: Vec<&str> = file.lines().collect();

    let mut comments = Vec::new();
    let mut end = 0;
    // A line's prefix is its indentation and comment delimiter, or `None` if it is not a comment.
    // Each run of lines with equal prefixes is thus one comment, or the code between two comments.
    for run in lines.chunk_by(|a, b| prefix_of(a, delimiters) == prefix_of(b, delimiters)) {
        let start = end;
        end += run.len();
        let Some(prefix) = prefix_of(run[0], delimiters) else {
            continue;
        };

        let text = strip_prefixes(run, prefix);

        // The key includes the name of the item that follows the comment, as in `tick-3fa2c1`.
        let name = match prefix.trim_start() {
            "//!" => "module",
            _ => item_name(&lines[end..]).unwrap_or("text"),
        };
        comments.push(Comment {
            lines: start..end,
            prefix,
            key: key_of(name, &text),
            text,
        });
    }
    comments
}

/// Returns the delimiters that start a comment in this kind of file, longest first.
fn comment_delimiters(path: &str) -> &'static [&'static str] {
    match path.rsplit('.').next() {
        Some("rs" | "proto") => &["//!", "///", "//"],
        Some("toml") => &["#"],
        Some("md") => &[""],
        _ => &[],
    }
}

/// Returns the indentation and the delimiter of a line that holds only a comment.
fn prefix_of<'a>(line: &'a str, delimiters: &[&str]) -> Option<&'a str> {
    let delimiter = delimiters
        .iter()
        .find(|delimiter| line.trim_start().starts_with(**delimiter))?;
    let end = line.find(delimiter)? + delimiter.len();
    Some(&line[..end])
}

/// Joins the lines of a comment without their `prefix`, and without the space after a delimiter.
fn strip_prefixes(lines: &[&str], prefix: &str) -> String {
    let mut stripped = Vec::new();
    for line in lines {
        let rest = &line[prefix.len()..];
        match rest.strip_prefix(' ') {
            Some(text) if !prefix.is_empty() => stripped.push(text),
            _ => stripped.push(rest),
        }
    }
    stripped.join("\n")
}

/// Returns the [key](Comment::key) of a comment on the item `name`.
fn key_of(name: &str, text: &str) -> String {
    // Wrapping a comment differently does not make its translation stale.
    let words: Vec<&str> = text.split_whitespace().collect();
    let digest = blake3::hash(words.join(" ").as_bytes()).to_hex();
    format!("{name}-{digest:.6}")
}

/// Returns the name of the item that starts at `lines`, such as `tick` for `pub fn tick()`.
/// Attributes are skipped. Returns `None` if the first line after them has no name.
fn item_name<'a>(lines: &[&'a str]) -> Option<&'a str> {
    let line = lines
        .iter()
        .find(|line| !line.trim_start().starts_with("#["))?;
    let code = line.split("//").next()?;
    let mut words = code.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    words.find(|word| !word.is_empty() && KEYWORDS.split(' ').all(|keyword| keyword != *word))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(path: &str, file: &str) -> Vec<String> {
        find(path, file)
            .into_iter()
            .map(|comment| comment.key)
            .collect()
    }

    #[test]
    fn comments_are_named_after_the_next_item() {
        let file = "//! a\n\n/// b\n///\n/// c\n#[derive(Debug)]\npub struct Clock {\n    // d\n}\nlet x; // e\n";
        let found = find("src/lib.rs", file);
        let summary = found.iter().map(|it| {
            let name = it.key.split('-').next().unwrap();
            (it.lines.clone(), it.prefix, it.text.as_str(), name)
        });

        assert_eq!(
            Vec::from_iter(summary),
            [
                (0..1, "//!", "a", "module"),
                (2..5, "///", "b\n\nc", "Clock"),
                (7..8, "    //", "d", "text")
            ]
        );
        assert_eq!(
            found[2].render("un\n\n  deux"),
            "    // un\n    //\n    //   deux\n"
        );
    }

    #[test]
    fn a_key_changes_with_the_words_but_not_with_the_wrapping() {
        let original = keys("lib.rs", "/// a b\nfn f() {}");
        assert_eq!(
            keys("lib.rs", "\n/// a\n/// b\npub fn f(x: u8) {}"),
            original
        );
        assert_ne!(keys("lib.rs", "/// a c\nfn f() {}"), original);
    }

    #[test]
    fn the_kind_of_file_decides_what_a_comment_is() {
        let file = "# a\n\n  // b\n";
        let texts = |path| Vec::from_iter(find(path, file).into_iter().map(|comment| comment.text));

        assert_eq!(texts("Cargo.toml"), ["a"]);
        assert_eq!(texts("task.proto"), ["b"]);
        assert_eq!(texts("README.md"), [file.trim_end()]);
        assert!(texts("data.txt").is_empty());
        assert_eq!(find("README.md", file)[0].render(file), file);
    }
}
