//! Parses either side of a macro's rule.
//!
//! The matcher `$name:ident => $($value:expr),*` has four pieces: a variable, the tokens `=` and
//! `>`, and a repetition of another variable with the separator `,` and the operator `*`.

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use crate::partial::token_text::words;

/// An element of the left or the right side of a `macro_rules!` rule.
pub(super) enum Piece {
    /// A token that stands for itself.
    Token(TokenTree),
    /// Pieces between a pair of delimiters.
    Group(Delimiter, Vec<Piece>),
    /// A macro variable: `$name`, or `$name:specifier` on the left side of a rule.
    Variable {
        name: String,
        /// The fragment specifier, such as `expr`. Empty on the right side of a rule.
        specifier: String,
    },
    Repetition(Repetition),
}

/// A repetition in a macro's rule, which has the form `$(body) separator operator`.
pub(super) struct Repetition {
    pub(super) body: Vec<Piece>,
    /// The tokens between two repetitions of the body, such as `,`. May be empty.
    pub(super) separator: Vec<Piece>,
    /// The repetition operator: `*`, `+` or `?`.
    pub(super) operator: String,
}

/// A side of the `=>` in a `macro_rules!` rule.
#[derive(Clone, Copy)]
pub(super) enum Side {
    /// The left side, which a call must match.
    Matcher,
    /// The right side, which the call expands to.
    Transcriber,
}

/// Parses the tokens of one side of a `macro_rules!` rule.
pub(super) fn parse(stream: TokenStream, side: Side) -> Vec<Piece> {
    let tokens = Vec::from_iter(stream);
    let words = words(&tokens);

    let mut pieces = Vec::new();
    let mut at = 0;
    while at < tokens.len() {
        let (piece, length) = parse_first(&tokens[at..], &words[at..], side);
        pieces.push(piece);
        at += length;
    }
    pieces
}

/// Parses the first piece of one side of a `macro_rules!` rule: a variable, a repetition, a
/// delimited group or a plain token. Returns the piece and the number of `tokens` that it takes up.
///
/// `words` has the text of each token. `side` says whether the tokens are from the matcher, left of
/// the rule's `=>`, or from the transcriber, right of the `=>`.
fn parse_first(tokens: &[TokenTree], words: &[String], side: Side) -> (Piece, usize) {
    let starts_with_dollar = words[0] == "$";
    match tokens {
        // A variable: `$name:ident` in a matcher, or `$name` in a transcriber.
        [_, TokenTree::Ident(name), ..] if starts_with_dollar => {
            let (specifier, length) = match side {
                // `$`, the name, `:` and the specifier.
                Side::Matcher => (words.get(3).cloned().unwrap_or_default(), 4),
                Side::Transcriber => (String::new(), 2),
            };
            let name = name.to_string();
            (Piece::Variable { name, specifier }, length)
        }

        // A repetition: `$` and the body are two tokens, then come the separator and the operator.
        [_, TokenTree::Group(body), after_body @ ..]
            if starts_with_dollar && let Some(separator_length) = separator_length(&words[2..]) =>
        {
            let separator = &after_body[..separator_length];
            let operator_at = 2 + separator_length;
            let repetition = Repetition {
                body: parse(body.stream(), side),
                separator: separator.iter().cloned().map(Piece::Token).collect(),
                operator: words[operator_at].clone(),
            };
            (Piece::Repetition(repetition), operator_at + 1)
        }
        [TokenTree::Group(group), ..] => {
            let body = parse(group.stream(), side);
            (Piece::Group(group.delimiter(), body), 1)
        }
        _ => (Piece::Token(tokens[0].clone()), 1),
    }
}

/// Returns the number of tokens in the separator of a macro repetition, such as 1 for `$(..),*`.
/// `words` has the text of the tokens after `$(..)`. Returns `None` if no operator follows.
fn separator_length(words: &[String]) -> Option<usize> {
    let first_operator = words
        .iter()
        .position(|word| ["*", "+", "?"].contains(&word.as_str()))?;

    // In `$(..)+*`, the first operator is the separator.
    if first_operator == 0 && words.get(1).is_some_and(|next| next == "*") {
        return Some(1);
    }
    Some(first_operator)
}

/// Returns the names of the macro variables (`$name`) in `pieces`, at any depth.
pub(super) fn variables(pieces: &[Piece]) -> Vec<&String> {
    let mut names = Vec::new();
    for piece in pieces {
        match piece {
            Piece::Token(_) => {}
            Piece::Variable { name, .. } => names.push(name),
            Piece::Group(_, body) => names.extend(variables(body)),
            Piece::Repetition(repetition) => names.extend(variables(&repetition.body)),
        }
    }
    names
}
