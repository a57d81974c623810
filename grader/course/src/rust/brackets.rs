//! Makes a file readable whose braces match, but whose parentheses or square brackets do not.
//!
//! The lexer refuses such a file as a whole, although the mistake is usually within one function.

use proc_macro2::Delimiter;

use super::tokens::{Kind, Tokens, with_lexer};

/// The character that stands for a bracket while the lexer matches the braces.
const MASK: char = '~';

/// A text from which unmatched brackets were removed.
#[derive(Debug)]
pub struct Balanced {
    /// The text, with a space in place of each unmatched bracket.
    pub text: String,
    /// The byte offsets of the unmatched brackets.
    pub unmatched: Vec<usize>,
}

/// Removes from `text` each parenthesis and square bracket that has no partner in its block.
pub fn balance(text: &str) -> Balanced {
    let unmatched = with_lexer(|| find_unmatched(text));

    let mut text = text.to_owned();
    for &offset in &unmatched {
        text.replace_range(offset..=offset, " ");
    }
    Balanced { text, unmatched }
}

fn find_unmatched(text: &str) -> Vec<usize> {
    if !Tokens::read(text).is_empty() {
        return Vec::new();
    }

    let tokens = Tokens::read(&text.replace(['(', ')', '[', ']'], &MASK.to_string()));
    let byte_at = |offset: usize| text.as_bytes()[offset];

    let mut open = Vec::new();
    let mut unmatched = Vec::new();
    for at in 0..tokens.len() {
        let offset = tokens.bytes(at).start;

        // The tokens that a doc comment expands to point into the comment.
        if !tokens.punct(at, MASK) && !is_brace(&tokens, at) {
            continue;
        }
        match (open.last().copied().map(byte_at), byte_at(offset)) {
            (_, b'(' | b'[' | b'{') => open.push(offset),
            (Some(b'('), b')') | (Some(b'['), b']') => _ = open.pop(),
            (_, b')' | b']') => unmatched.push(offset),
            (_, b'}') => {
                while let Some(bracket) = open.pop().filter(|it| byte_at(*it) != b'{') {
                    unmatched.push(bracket);
                }
            }
            _ => {}
        }
    }
    unmatched
}

/// Returns whether the token `at` is an opening or a closing brace.
fn is_brace(tokens: &Tokens, at: usize) -> bool {
    tokens.is_brace(at) || tokens.kind(at) == Some(&Kind::Close(Delimiter::Brace))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_unmatched_brackets_of_code_are_removed() {
        for (text, expected) in [
            ("fn a() { f(g(1); }", "fn a() { f g(1); }"),
            (
                "fn a() { f(1)); } fn b() { [ }",
                "fn a() { f(1) ; } fn b() {   }",
            ),
            (
                "/// é(}\nfn a() { f('(', \")\"] }",
                "/// é(}\nfn a() { f '(', \")\"  }",
            ),
            ("fn a() { ( ", "fn a() { ( "),
        ] {
            assert_eq!(balance(text).text, expected);
        }
    }
}
