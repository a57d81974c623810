//! Reads facts from the tokens of an item, including the tokens inside macro calls.

use std::collections::BTreeSet;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// The attributes that do not change what an item does.
const INERT_ATTRIBUTES: [&str; 4] = ["allow", "doc", "expect", "ignore"];

/// The attributes that make a function a test, besides those whose name ends with `test`.
const TEST_ATTRIBUTES: [&str; 4] = ["bench", "quickcheck", "test_case", "test_matrix"];

/// Returns the text of a source file, with `\n` line endings and no byte order mark.
pub(super) fn to_text(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n")
}

/// Returns the tokens of `code` in a form for comparisons: without white space, commas, comments
/// and [`INERT_ATTRIBUTES`].
pub(super) fn flatten(code: TokenStream) -> String {
    let mut text = String::new();
    for token in code {
        let TokenTree::Group(group) = token else {
            if !matches!(&token, TokenTree::Punct(punct) if punct.as_char() == ',') {
                text += &token.to_string();
            }
            continue;
        };

        let name = attribute_name(group.stream());
        let is_inert = text.ends_with('#') && INERT_ATTRIBUTES.contains(&name.as_str());
        if is_inert {
            text.pop();
            continue;
        }

        let (open, close) = match group.delimiter() {
            Delimiter::Parenthesis => ("(", ")"),
            Delimiter::Brace => ("{", "}"),
            Delimiter::Bracket => ("[", "]"),
            Delimiter::None => ("", ""),
        };
        text += &format!("{open}{}{close}", flatten(group.stream()));
    }
    text
}

/// Returns `text` without white space, commas and `//`, so that code can be compared with code that
/// is commented out.
pub(super) fn squeeze(text: &str) -> String {
    let mut squeezed = text.replace("//", "");
    squeezed.retain(|character| !character.is_whitespace() && character != ',');
    squeezed
}

/// Returns the identifiers of `code`, and the contents of its string literals.
pub(super) fn words_and_strings(code: TokenStream) -> (BTreeSet<String>, BTreeSet<String>) {
    let mut words = BTreeSet::new();
    let mut strings = BTreeSet::new();

    let mut pending = Vec::from_iter(code);
    while let Some(token) = pending.pop() {
        match token {
            TokenTree::Group(group) => pending.extend(group.stream()),
            TokenTree::Ident(word) => {
                words.insert(word.to_string());
            }
            TokenTree::Literal(literal) => {
                if let syn::Lit::Str(string) = syn::Lit::new(literal) {
                    strings.insert(string.value());
                }
            }
            TokenTree::Punct(_) => {}
        }
    }
    (words, strings)
}

/// Returns whether `code` has an attribute such as `#[test]` or `#[tokio::test]`, at any depth.
pub(super) fn has_test_attribute(code: TokenStream) -> bool {
    let mut follows_hash = false;
    for token in code {
        if let TokenTree::Group(group) = &token {
            let name = attribute_name(group.stream());
            let is_test = name.ends_with("test") || TEST_ATTRIBUTES.contains(&name.as_str());
            if (follows_hash && is_test) || has_test_attribute(group.stream()) {
                return true;
            }
        }
        follows_hash = matches!(&token, TokenTree::Punct(punct) if punct.as_char() == '#');
    }
    false
}

/// Returns the last segment of the path at the start of an attribute's `contents`.
fn attribute_name(contents: TokenStream) -> String {
    let mut name = String::new();
    for token in contents {
        match token {
            TokenTree::Ident(word) => name = word.to_string(),
            TokenTree::Punct(punct) if punct.as_char() == ':' => {}
            _ => break,
        }
    }
    name
}
