//! Generated code that remembers which part of `checks.rs` each piece comes from.

use std::ops::Range;

use proc_macro2::{TokenStream, TokenTree};
use quote::ToTokens;

use crate::rust::source_edit::{Patch, bytes};

/// The text of a generated file, with a map from its pieces back to `checks.rs`.
#[derive(Debug, Default)]
pub(super) struct Code {
    pub(super) text: String,
    pieces: Vec<Piece>,
}

/// A part of the generated text, with the part of `checks.rs` that it comes from.
#[derive(Debug)]
struct Piece {
    /// The bytes in the generated text.
    generated: Range<usize>,
    /// The bytes in `checks.rs`.
    original: Range<usize>,
    /// The advice to give if the piece does not compile. `None` if the piece is an exact copy of
    /// the author's text.
    advice: Option<String>,
}

impl Code {
    /// Appends generated `text` without linking it to a place in `checks.rs`. Use this only for
    /// text that compiles whatever the author has written.
    pub(super) fn push(&mut self, text: &str) {
        self.text += text;
    }

    /// Appends generated `text`. A compiler error in that text is shown at the bytes `original` of
    /// `checks.rs`, together with `advice`, which may be empty.
    pub(super) fn push_with_origin(&mut self, original: Range<usize>, advice: &str, text: &str) {
        self.push_piece(text, original, Some(advice.to_owned()));
    }

    /// Appends the author's text of `syntax`, which was parsed from `source`.
    pub(super) fn copy(&mut self, source: &str, syntax: &impl ToTokens) {
        self.copy_range(source, bytes(syntax));
    }

    /// Appends the author's text of `syntax`, changed so that it compiles outside its own function.
    ///
    /// Lifetime parameters become `'_`. If `syntax` is from a method of the type `owner`, then
    /// `self` becomes `this`, and `Self` becomes `owner`.
    pub(super) fn copy_detached(
        &mut self,
        source: &str,
        syntax: &impl ToTokens,
        owner: Option<&str>,
    ) {
        let mut patches = Vec::new();
        detach(syntax.to_token_stream(), owner, &mut patches);

        // Copy the text between the replacements, so that each copied byte keeps its exact origin.
        let mut rest = bytes(syntax);
        for (replaced, text) in patches {
            self.copy_range(source, rest.start..replaced.start);
            rest.start = replaced.end;
            self.push_with_origin(replaced, "", &text);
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

    /// Maps the byte range `generated` of this generated code back to `checks.rs`, to show a
    /// compiler error there. `self.pieces` lists the parts of the code, each with its byte range
    /// here and in `checks.rs`.
    ///
    /// Returns the bytes of `checks.rs` and the advice for the error, which may be empty. Returns
    /// `None` if the range has no origin in `checks.rs`.
    pub(super) fn origin(&self, generated: &Range<usize>) -> Option<(Range<usize>, &str)> {
        // Widen an empty range to one byte, so that it overlaps the piece that it lies in.
        let generated_end = generated.end.max(generated.start + 1);
        let overlaps = |piece: &&Piece| {
            piece.generated.start < generated_end && generated.start < piece.generated.end
        };
        let first = self.pieces.iter().find(overlaps)?;
        let last = self.pieces.iter().rfind(overlaps)?;

        // A piece may carry advice for errors in it. That advice is about the piece's whole range
        // in `checks.rs`.
        if let Some(advice) = &first.advice
            && !advice.is_empty()
        {
            return Some((first.original.clone(), advice));
        }

        // Only a copy of the author's text has exact positions. For other pieces, use the ends of
        // their range in `checks.rs`.
        let start = first
            .position_in_original(generated.start)
            .unwrap_or(first.original.start);
        let mut end = last
            .position_in_original(generated.end)
            .unwrap_or(last.original.end);
        // The pieces may be in another order than their origins.
        if end < start {
            end = first.original.end;
        }
        Some((start..end, ""))
    }
}

impl Piece {
    /// Maps a `position` in generated code to the corresponding position in `checks.rs`. A position
    /// outside this piece of the generated code counts as the nearest end of the piece. Returns
    /// `None` unless the piece was copied from `checks.rs`.
    fn position_in_original(&self, position: usize) -> Option<usize> {
        let is_copy = self.advice.is_none();
        let nearest = position.clamp(self.generated.start, self.generated.end);
        let offset = nearest - self.generated.start;
        is_copy.then_some(self.original.start + offset)
    }
}

/// Adds to `patches`, in source order, the replacements that let `tokens` compile outside their own
/// function, for [`Code::copy_detached`]. A patch is a byte range with its new text.
///
/// `'a` becomes `'_`. If the tokens are from a method of the type `owner`, `self` becomes `this`,
/// and `Self` becomes `owner`.
fn detach(tokens: TokenStream, owner: Option<&str>, patches: &mut Vec<Patch>) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    for (index, token) in tokens.iter().enumerate() {
        let name = match token {
            TokenTree::Group(group) => {
                detach(group.stream(), owner, patches);
                continue;
            }
            TokenTree::Ident(name) => name,
            TokenTree::Punct(_) | TokenTree::Literal(_) => continue,
        };

        let is_lifetime = ends_with_start_of_lifetime(&tokens[..index]);
        // `self::item` names a module, and `Self::new` needs `<Type>::new` if the type is generic.
        let starts_path = tokens.get(index + 1).and_then(punctuation) == Some(':');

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

/// Returns whether `tokens` end with `&'`, `<'` or `+ '`, so that the next identifier is a
/// lifetime. The label of a loop also follows a `'`, but never these other characters.
fn ends_with_start_of_lifetime(tokens: &[TokenTree]) -> bool {
    let [.., before, quote] = tokens else {
        return false;
    };
    punctuation(quote) == Some('\'') && matches!(punctuation(before), Some('&' | '<' | '+'))
}

fn punctuation(token: &TokenTree) -> Option<char> {
    match token {
        TokenTree::Punct(punct) => Some(punct.as_char()),
        _ => None,
    }
}
