//! Generated code that remembers which part of `checks.rs` each piece stands for.

use std::ops::Range;

use proc_macro2::{TokenStream, TokenTree};
use quote::ToTokens;

use crate::source_edit::{Patch, bytes};

/// The text of a generated file.
#[derive(Debug, Default)]
pub(super) struct Code {
    pub text: String,
    pieces: Vec<Piece>,
}

/// A part of the generated text, with its origin.
#[derive(Debug)]
struct Piece {
    generated: Range<usize>,
    original: Range<usize>,
    /// `None` for a copy. For generated code, the advice to give if it does not compile.
    advice: Option<String>,
}

impl Code {
    /// Appends text that cannot fail to compile through a mistake of the author.
    pub fn push(&mut self, text: &str) {
        self.text += text;
    }

    /// Appends text that stands for the bytes `original`. `advice` may be empty.
    pub fn push_for(&mut self, original: Range<usize>, advice: &str, text: &str) {
        self.push_piece(text, original, Some(advice.to_owned()));
    }

    /// Appends the author's text of `syntax`, which was parsed from `source`.
    pub fn copy(&mut self, source: &str, syntax: &impl ToTokens) {
        self.copy_range(source, bytes(syntax));
    }

    /// Like [`Self::copy`], for syntax that leaves its function. Lifetime parameters become `'_`.
    /// In a method of the type `owner`, `self` becomes `this`, and `Self` that type.
    pub fn copy_detached(&mut self, source: &str, syntax: &impl ToTokens, owner: Option<&str>) {
        let mut patches = Vec::new();
        detach(syntax.to_token_stream(), owner, &mut patches);

        let mut rest = bytes(syntax);
        for (replaced, text) in patches {
            self.copy_range(source, rest.start..replaced.start);
            rest.start = replaced.end;
            self.push_for(replaced, "", &text);
        }
        self.copy_range(source, rest);
    }

    fn copy_range(&mut self, source: &str, original: Range<usize>) {
        self.push_piece(&source[original.clone()], original, None);
    }

    fn push_piece(&mut self, text: &str, original: Range<usize>, advice: Option<String>) {
        let start = self.text.len();
        self.text += text;
        self.pieces.push(Piece {
            generated: start..self.text.len(),
            original,
            advice,
        });
    }

    /// Returns the bytes of `checks.rs` that the `generated` bytes stand for, and the advice for an
    /// error there.
    pub fn origin(&self, generated: &Range<usize>) -> Option<(Range<usize>, &str)> {
        let overlaps = |piece: &&Piece| {
            piece.generated.start < generated.end.max(generated.start + 1)
                && generated.start < piece.generated.end
        };
        let first = self.pieces.iter().find(overlaps)?;
        if let Some(advice) = first.advice.as_deref().filter(|advice| !advice.is_empty()) {
            return Some((first.original.clone(), advice));
        }

        let last = self.pieces.iter().rfind(overlaps)?;
        let start = first
            .translate(generated.start)
            .unwrap_or(first.original.start);
        let end = last.translate(generated.end).unwrap_or(last.original.end);
        let end = if end < start { first.original.end } else { end };
        Some((start..end, ""))
    }
}

impl Piece {
    /// Returns the position in `checks.rs` of a position in or next to a copy.
    fn translate(&self, position: usize) -> Option<usize> {
        let offset =
            position.clamp(self.generated.start, self.generated.end) - self.generated.start;
        self.advice
            .is_none()
            .then_some(self.original.start + offset)
    }
}

/// Adds the edits of [`Code::copy_detached`] to `patches`, in order.
fn detach(tokens: TokenStream, owner: Option<&str>, patches: &mut Vec<Patch>) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    let is_mark = |index: Option<usize>, mark: char| {
        let token = index.and_then(|index| tokens.get(index));
        matches!(token, Some(TokenTree::Punct(punct)) if punct.as_char() == mark)
    };

    for (index, token) in tokens.iter().enumerate() {
        let name = match token {
            TokenTree::Group(group) => {
                detach(group.stream(), owner, patches);
                continue;
            }
            TokenTree::Ident(name) => name,
            TokenTree::Punct(_) | TokenTree::Literal(_) => continue,
        };

        // The label of a loop follows none of these marks.
        let is_lifetime = is_mark(index.checked_sub(1), '\'')
            && ['&', '<', '+']
                .iter()
                .any(|mark| is_mark(index.checked_sub(2), *mark));
        let starts_path = is_mark(Some(index + 1), ':');

        let replacement = match owner {
            _ if is_lifetime && name != "static" => "_".to_owned(),
            Some(_) if name == "self" && !starts_path => "this".to_owned(),
            Some(owner) if name == "Self" && starts_path => format!("<{owner}>"),
            Some(owner) if name == "Self" => owner.to_owned(),
            _ => continue,
        };
        patches.push((name.span().byte_range(), replacement));
    }
}
