//! Compares code without its comments, which a translation may change.

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// The number of tokens that are quoted on each side of a difference.
const CONTEXT: usize = 5;

/// Returns the tokens of a starter's file without its comments. A translation must not change these
/// tokens. The result is empty unless the file is Rust, Protocol Buffers or TOML.
pub(super) fn of_file(path: &str, text: &str) -> Vec<String> {
    match path.rsplit('.').next() {
        Some("rs" | "proto") => of_code(text),
        Some("toml") => {
            let table: toml::Table = text.parse().unwrap_or_default();
            let without_comments = table.to_string();
            without_comments
                .split_whitespace()
                .map(str::to_owned)
                .collect()
        }
        _ => Vec::new(),
    }
}

/// Splits code into tokens, without comments and doc comments.
pub(super) fn of_code(code: &str) -> Vec<String> {
    // A statement may abbreviate its code, for example with an ellipsis.
    let Ok(stream) = code.parse() else {
        return words_outside_comments(code);
    };
    let mut tokens = Vec::new();
    flatten(stream, &mut tokens);
    tokens
}

/// Splits code that cannot be tokenized at its white space, without `//` and `/* */` comments.
fn words_outside_comments(code: &str) -> Vec<String> {
    let mut without_line_comments = String::new();
    for line in code.lines() {
        let (before_comment, _) = line.split_once("//").unwrap_or((line, ""));
        without_line_comments += before_comment;
        without_line_comments += "\n";
    }

    let mut words = Vec::new();
    for part in without_line_comments.split("/*") {
        let (_, after_comment) = part.rsplit_once("*/").unwrap_or(("", part));
        words.extend(after_comment.split_whitespace().map(str::to_owned));
    }
    words
}

/// Appends the tokens of `stream` to `tokens`, with each delimiter as a token of its own. Doc
/// comments are left out.
fn flatten(stream: TokenStream, tokens: &mut Vec<String>) {
    for token in stream {
        let TokenTree::Group(group) = token else {
            tokens.push(token.to_string());
            continue;
        };

        // The tokenizer turns a doc comment into `#[doc = ..]` or `#![doc = ..]`. Its `#` and `!`
        // were pushed before this group, so they are removed again.
        let is_doc_comment = group.delimiter() == Delimiter::Bracket
            && group.stream().to_string().starts_with("doc =");
        if is_doc_comment {
            tokens.pop_if(|last| last == "!");
            tokens.pop_if(|last| last == "#");
            continue;
        }

        let (open, close) = match group.delimiter() {
            Delimiter::Bracket => ("[", "]"),
            Delimiter::Brace => ("{", "}"),
            Delimiter::Parenthesis | Delimiter::None => ("(", ")"),
        };
        tokens.push(open.to_owned());
        flatten(group.stream(), tokens);
        // rustfmt adds a trailing comma when a longer comment makes it wrap a list.
        if group.delimiter() == Delimiter::Brace {
            tokens.pop_if(|last| last == ",");
        }
        tokens.push(close.to_owned());
    }
}

/// Compares two sequences of tokens, and returns a message that quotes both around their first
/// difference. Returns `None` if the sequences are equal.
pub(super) fn first_difference(expected: &[String], actual: &[String]) -> Option<String> {
    let longest = expected.len().max(actual.len());
    let position = (0..longest).find(|index| expected.get(*index) != actual.get(*index))?;

    Some(format!(
        "expected `{}`, found `{}`",
        quote_around(expected, position),
        quote_around(actual, position)
    ))
}

fn quote_around(tokens: &[String], position: usize) -> String {
    let start = position.saturating_sub(CONTEXT);
    let end = tokens.len().min(position + CONTEXT);
    tokens[start..end].join(" ")
}
