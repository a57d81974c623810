//! Turns tokens into text, to compare them or to put them back into a source file.

use proc_macro2::{Delimiter, Literal, Spacing, TokenStream, TokenTree};
use syn::Lit;

/// The operators of two tokens that must not be mistaken for `:`, `.`, `=` or `!`.
const JOINED: [&str; 5] = ["::", "..", "=>", "==", "!="];

/// Returns the text of each token, so that code can be matched as a list of strings.
///
/// A group is its opening delimiter, and both halves of a [`JOINED`] operator get the whole
/// operator: `a::b(1)` is `["a", "::", "::", "b", "("]`.
pub(super) fn words(tokens: &[TokenTree]) -> Vec<String> {
    let mut words: Vec<String> = tokens.iter().map(word).collect();
    for second in 1..tokens.len() {
        let first = second - 1;
        let is_joint =
            matches!(&tokens[first], TokenTree::Punct(punct) if punct.spacing() == Spacing::Joint);
        if !is_joint {
            continue;
        }

        let operator = words[first..=second].concat();
        if JOINED.contains(&operator.as_str()) {
            words[first..=second].fill(operator);
        }
    }
    words
}

fn word(token: &TokenTree) -> String {
    let TokenTree::Group(group) = token else {
        return token.to_string();
    };
    match group.delimiter() {
        Delimiter::Brace => "{".to_owned(),
        Delimiter::Bracket => "[".to_owned(),
        Delimiter::Parenthesis | Delimiter::None => "(".to_owned(),
    }
}

/// Returns the text of `tokens` on one line, with a space after each token unless the space would
/// split an operator.
pub(super) fn one_line(tokens: TokenStream) -> String {
    let mut line = String::new();
    for token in tokens {
        line += &match token {
            TokenTree::Group(group) => delimit(group.delimiter(), &one_line(group.stream())),
            TokenTree::Punct(punct) if punct.spacing() == Spacing::Joint => punct.to_string(),
            TokenTree::Literal(literal) => format!("{} ", escape_newlines(literal)),
            other => format!("{other} "),
        };
    }
    line
}

/// Rewrites a string literal of several lines with `\n`. Other literals stay as they are.
fn escape_newlines(literal: Literal) -> Literal {
    if !literal.to_string().contains('\n') {
        return literal;
    }
    match Lit::new(literal.clone()) {
        Lit::Str(text) => Literal::string(&text.value()),
        Lit::ByteStr(text) => Literal::byte_string(&text.value()),
        Lit::CStr(text) => Literal::c_string(&text.value()),
        _ => literal,
    }
}

/// Puts `text` between a pair of delimiters, followed by a space.
pub(super) fn delimit(delimiter: Delimiter, text: &str) -> String {
    match delimiter {
        Delimiter::Brace => format!("{{ {text}}} "),
        Delimiter::Bracket => format!("[{text}] "),
        Delimiter::Parenthesis | Delimiter::None => format!("({text}) "),
    }
}

/// Returns the name that `path` ends with: `test` for `tokio::test`.
pub(super) fn last_segment(path: &syn::Path) -> String {
    match path.segments.last() {
        Some(segment) => segment.ident.to_string(),
        None => String::new(),
    }
}

/// Returns the name that `path` starts with: `tokio` for `tokio::test`.
pub(super) fn first_segment(path: &syn::Path) -> String {
    match path.segments.first() {
        Some(segment) => segment.ident.to_string(),
        None => String::new(),
    }
}
