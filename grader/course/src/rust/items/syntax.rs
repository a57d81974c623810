//! Finds the parts of an item in a list of tokens.

use proc_macro2::Delimiter;

use super::{Item, shorten};
use crate::rust::tokens::{AttributeStyle, Attributes, Kind, Tokens};

/// One item of a module. All positions are indices of `tokens`.
pub(crate) struct ItemSyntax<'t> {
    pub(crate) tokens: &'t Tokens,
    /// The item's first token, which may start an attribute.
    pub(crate) start: usize,
    pub(crate) attributes: Attributes,
    /// The item's first token after any attributes and qualifiers, such as `fn` or `mod`.
    pub(crate) keyword_at: usize,
    /// The token after the item.
    pub(crate) end: usize,
}

impl<'t> ItemSyntax<'t> {
    /// Reads the item that begins at `start`. It has at least one token, even if the code is
    /// invalid.
    pub(crate) fn read(tokens: &'t Tokens, start: usize) -> Self {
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
    pub(crate) fn keyword(&self) -> &'t str {
        self.tokens.word(self.keyword_at).unwrap_or_default()
    }

    /// Returns the index of the name that the item defines, if it defines one.
    pub(super) fn name_at(&self) -> usize {
        let next = self.keyword_at + 1;
        match (self.keyword(), self.tokens.keyword(next)) {
            ("macro_rules", _) | ("static", Some("mut" | "ref")) => next + 1,
            _ => next,
        }
    }

    /// Returns the [name](Item::name) of the item.
    pub(crate) fn name(&self) -> &'t str {
        let at = self.name_at();
        match self.keyword() {
            "impl" | "use" => "",
            _ if self.tokens.punct(at, '!') || self.tokens.punct(at, ':') => "*",
            _ => self.tokens.word(at).unwrap_or_default(),
        }
    }

    /// Returns the index of the bracket that opens the item's [body](Item::body).
    pub(crate) fn body(&self) -> Option<usize> {
        let tokens = self.tokens;
        let own = tokens
            .siblings(self.keyword_at)
            .take_while(|at| *at < self.end);
        let last = own.filter(|at| !tokens.punct(*at, ';')).last()?;

        let has_arguments =
            (self.name() == "*" || self.keyword() == "struct") && tokens.group(last).is_some();
        (has_arguments || tokens.is_brace(last)).then_some(last)
    }

    /// Returns the [label](Item::label) of any item but an `impl`.
    pub(super) fn label(&self) -> String {
        let code_until = |end| self.tokens.compact(self.keyword_at..end);
        match (self.keyword(), self.name()) {
            ("macro_rules", name) => format!("macro {name}"),
            ("use", _) | ("const", "_") => code_until(self.end),
            (_, "*") => code_until(self.body().unwrap_or(self.end)),
            (keyword, name) => format!("{keyword} {name}"),
        }
    }

    /// Sets the type, the trait and the label of `item`, which is this `impl`.
    ///
    /// In `impl<T> fmt::Debug for List<T>`, the trait is the last word before `for`, and the type
    /// is the last word before the body. Words between angle brackets do not count.
    pub(super) fn describe_impl(&self, item: &mut Item) {
        let tokens = self.tokens;
        let first = self.keyword_at + 1;
        let end = self.body().unwrap_or(self.end);

        let mut open_angles = 0_usize;
        let mut is_in_parameters = tokens.punct(first, '<');
        for at in tokens.siblings(first).take_while(|at| *at < end) {
            match tokens.word(at).filter(|_| open_angles == 0) {
                Some("where") => break,
                Some("for") => {
                    item.trait_name = Some(item.type_name.take().unwrap_or_default());
                    item.label += " for ";
                    continue;
                }
                Some(word) => item.type_name = Some(shorten(word)),
                None if tokens.punct(at, '<') => open_angles += 1,
                // The `>` of `->` closes nothing.
                None if tokens.punct(at, '>') && !tokens.punct(at - 1, '-') => {
                    open_angles = open_angles.saturating_sub(1);
                }
                None => {}
            }

            let is_module_path = tokens.punct(at, ':') || tokens.separator(at + 1);
            if !is_in_parameters && !is_module_path {
                item.label += &tokens.compact(at..tokens.after(at));
            }
            is_in_parameters &= open_angles > 0;
        }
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
