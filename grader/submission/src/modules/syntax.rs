//! Finds the parts of an item in a list of tokens.

use proc_macro2::Delimiter;

use crate::tokens::{AttributeStyle, Attributes, Kind, Tokens};

/// One item of a module. All positions are indices of `tokens`.
pub(super) struct ItemSyntax<'t> {
    tokens: &'t Tokens,
    /// The item's first token, which may start an attribute.
    pub(super) start: usize,
    pub(super) attributes: Attributes,
    /// The item's first token after any attributes and qualifiers, such as `fn` or `mod`.
    pub(super) keyword_at: usize,
    /// The token after the item.
    pub(super) end: usize,
}

impl<'t> ItemSyntax<'t> {
    /// Reads the item that begins at `start`. It has at least one token, even if the code is
    /// invalid.
    pub(super) fn read(tokens: &'t Tokens, start: usize) -> Self {
        let attributes = tokens.attributes(start, AttributeStyle::Outer);
        let keyword_at = skip_qualifiers(tokens, attributes.end);
        let end = item_end(tokens, keyword_at).max(tokens.after(start));
        Self {
            tokens,
            start,
            attributes,
            keyword_at,
            end,
        }
    }

    /// Returns the first word after any attributes and qualifiers, such as `fn` or `mod`.
    pub(super) fn keyword(&self) -> &'t str {
        self.tokens.word(self.keyword_at).unwrap_or_default()
    }

    /// Returns the name that the item defines. It is empty for `use` and `impl`, and `*` for a
    /// macro call.
    pub(super) fn name(&self) -> &'t str {
        let tokens = self.tokens;
        let next = self.keyword_at + 1;
        let is_macro_call = tokens.punct(next, '!') || tokens.punct(next, ':');

        let name = match self.keyword() {
            "macro_rules" => tokens.word(next + 1),
            "static" if tokens.keyword(next) == Some("mut") => tokens.word(next + 1),
            "impl" | "use" => None,
            _ if is_macro_call => Some("*"),
            _ => tokens.word(next),
        };
        name.unwrap_or_default()
    }

    /// Returns whether a visibility or a word such as `async` precedes the keyword.
    pub(super) fn has_qualifiers(&self) -> bool {
        self.attributes.end < self.keyword_at
    }

    /// Returns the index of the opening brace, if the item is an inline module `mod name { .. }`.
    pub(super) fn module_brace(&self) -> Option<usize> {
        let after_name = self.keyword_at + 2;
        self.tokens.group(after_name).map(|_| after_name)
    }

    pub(super) fn has_attribute(&self, name: &str) -> bool {
        self.attributes
            .list
            .iter()
            .any(|attribute| self.tokens.word(attribute.name) == Some(name))
    }
}

/// Returns the index of the first token that is not a visibility or a qualifier such as `async`.
fn skip_qualifiers(tokens: &Tokens, start: usize) -> usize {
    let mut at = start;
    while is_qualifier(tokens, at) {
        at = tokens.after(at);
    }
    at
}

fn is_qualifier(tokens: &Tokens, at: usize) -> bool {
    match tokens.keyword(at) {
        // Before anything else, `const` is the keyword of a constant.
        Some("const") => matches!(
            tokens.keyword(at + 1),
            Some("fn" | "unsafe" | "async" | "extern")
        ),
        Some(word) => matches!(word, "pub" | "async" | "unsafe" | "extern"),
        // The second part of `extern "C"` or of `pub(crate)`.
        None => matches!(
            tokens.kind(at),
            Some(Kind::Literal(_) | Kind::Open(Delimiter::Parenthesis, _))
        ),
    }
}

/// Returns the token index after the item whose keyword, such as `fn`, is at the token index
/// `start`.
fn item_end(tokens: &Tokens, start: usize) -> usize {
    let needs_semicolon = matches!(
        tokens.keyword(start),
        Some("use" | "const" | "static" | "type")
    );

    let mut end = start;
    for at in tokens.siblings(start) {
        end = tokens.after(at);

        let is_body = tokens.is_item_body(at);
        if tokens.punct(at, ';') || (is_body && !needs_semicolon) {
            break;
        }
    }
    end
}
