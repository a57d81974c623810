//! Converts the paths with which code on Windows names its other files.

use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_course::rust::tokens::{Kind, Tokens, with_lexer};

/// The macros that read a file.
const INCLUDES: [&str; 3] = ["include", "include_bytes", "include_str"];

/// Returns `code` with slashes in place of the backslashes in the paths of `#[path]` and of
/// [`INCLUDES`].
pub(crate) fn convert(code: String) -> String {
    // Most files need no lexer.
    let names_file = code.contains("include") || code.contains("path");
    if !names_file || !code.contains('\\') {
        return code;
    }
    patch(&code, with_lexer(|| find_edits(&code)))
}

fn find_edits(code: &str) -> Vec<Patch> {
    let tokens = Tokens::read(code);
    let mut edits = Vec::new();

    // The indices at which the enclosing attribute and the enclosing inclusion end.
    let mut attribute_end = 0;
    let mut inclusion_end = 0;
    for at in 0..tokens.len() {
        if let Some((_, end)) = tokens.attribute(at) {
            attribute_end = attribute_end.max(end);
        }

        let word = tokens.word(at).unwrap_or_default();
        if let Some(arguments) = tokens.macro_arguments(at)
            && INCLUDES.contains(&word)
        {
            inclusion_end = inclusion_end.max(tokens.after(arguments));
        }

        if word == "path"
            && at < attribute_end
            && let Some(literal) = tokens.assigned_literal(at)
        {
            edits.push((tokens.bytes(at + 2), convert_literal(literal)));
        } else if at < inclusion_end
            && let Some(Kind::Literal(literal)) = tokens.kind(at)
        {
            edits.push((tokens.bytes(at), convert_literal(literal)));
        }
    }
    edits
}

fn convert_literal(literal: &str) -> String {
    let is_raw = literal.starts_with('r');
    let backslash = if is_raw { r"\" } else { r"\\" };
    literal.replace(backslash, "/")
}

#[cfg(test)]
mod tests {
    use super::convert;

    #[test]
    fn only_the_paths_of_files_change() {
        for (code, expected) in [
            (r#"#[path = "a\\b.rs"]"#, r#"#[path = "a/b.rs"]"#),
            (
                r#"#[cfg_attr(all(), path = r"a\b.rs")]"#,
                r#"#[cfg_attr(all(), path = r"a/b.rs")]"#,
            ),
            (
                r#"include_str!(concat!("..\\", "é\\a.txt")); "\\""#,
                r#"include_str!(concat!("../", "é/a.txt")); "\\""#,
            ),
        ] {
            assert_eq!(convert(code.to_owned()), expected);
        }

        let code = r#"#[error("\\")] fn include() { let path = "a\\b"; include("\\") }"#;
        assert_eq!(convert(code.to_owned()), code);
    }
}
