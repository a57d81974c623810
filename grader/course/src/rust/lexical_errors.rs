//! Makes a file readable whose braces match, but which has an invalid token or an unmatched bracket.
//!
//! The lexer refuses such a file as a whole, although the mistake is usually within one function.

use proc_macro2::{Delimiter, TokenStream};

use super::tokens::{Kind, Tokens, with_lexer};

/// The character that stands for a bracket while the lexer matches the braces.
const BRACKET: char = '~';

/// The most lines with an invalid token. Each line costs one run of the lexer.
const MAX_INVALID_LINES: usize = 8;

/// A text with spaces in place of its lexical errors.
#[derive(Debug)]
pub struct Masked {
    /// The text, whose other bytes keep their offsets.
    pub text: String,
    /// The byte offsets of the errors.
    pub errors: Vec<usize>,
}

/// Replaces the invalid tokens and the unmatched parentheses and square brackets of `text` by spaces.
pub fn mask(text: &str) -> Masked {
    with_lexer(|| {
        let mut text = text.to_owned();
        let mut errors = Vec::new();
        while errors.len() < MAX_INVALID_LINES
            && let Some(offset) = mask_invalid_token(&mut text)
        {
            errors.push(offset);
        }

        for offset in find_unmatched(&text) {
            text.replace_range(offset..=offset, " ");
            errors.push(offset);
        }
        Masked { text, errors }
    })
}

/// Masks the first invalid token, such as `'word'`, and similar characters in the rest of its line.
/// Returns the token's offset.
fn mask_invalid_token(text: &mut String) -> Option<usize> {
    let error = hide_brackets(text).parse::<TokenStream>().err()?;
    let offset = error.span().byte_range().start;
    let line = text.get(offset..)?.lines().next()?;

    // After an unclosed string, the lexer stops far from the mistake.
    let is_suspect = |c: char| !c.is_ascii() || "'\"\\`".contains(c);
    let has_open_string = line.matches('"').count() % 2 == 1;
    if !line.starts_with(is_suspect) || has_open_string {
        return None;
    }

    let to_masked = |byte: u8| {
        if is_suspect(byte.into()) {
            ' '
        } else {
            byte.into()
        }
    };
    let masked: String = line.bytes().map(to_masked).collect();
    text.replace_range(offset..offset + masked.len(), &masked);
    Some(offset)
}

fn hide_brackets(text: &str) -> String {
    text.replace(['(', ')', '[', ']'], &BRACKET.to_string())
}

/// Returns the offset of each parenthesis and square bracket that has no partner in its block.
fn find_unmatched(text: &str) -> Vec<usize> {
    if !Tokens::read(text).is_empty() {
        return Vec::new();
    }

    let tokens = Tokens::read(&hide_brackets(text));
    let byte_at = |offset: usize| text.as_bytes()[offset];

    let mut open = Vec::new();
    let mut unmatched = Vec::new();
    for at in 0..tokens.len() {
        let offset = tokens.bytes(at).start;

        // The tokens that a doc comment expands to point into the comment.
        if !tokens.punct(at, BRACKET) && !is_brace(&tokens, at) {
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
    fn only_invalid_tokens_and_unmatched_brackets_are_masked() {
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
            ("// é\nfn a() { 3 × 'two' }", "// é\nfn a() { 3     two  }"),
            ("fn a() { \"b }", "fn a() { \"b }"),
            ("fn a() { ( ", "fn a() { ( "),
        ] {
            assert_eq!(mask(text).text, expected);
        }
    }
}
