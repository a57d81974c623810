//! Splits a `checks.rs` into items. This works on tokens, since a draft may have syntax errors.

use std::collections::BTreeSet;
use std::ops::Range;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use crate::discovery::starts_with_requirement;

/// The kind of an item of `checks.rs`. The kind decides whether the item stays with the checks that
/// count for points, goes with the drafts, or both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// A check that counts for points: a budget, or an item whose doc comment names a requirement.
    Accepted,
    /// A `#[check]` whose doc comment names no requirement.
    Draft,
    /// Any other function, or a block with `#[operations]`. Such an item is kept with the checks
    /// that mention its name.
    Helper,
    /// An import, a type or a constant. The accepted checks and the drafts both keep it.
    Shared,
}

/// A top-level item of `checks.rs`.
pub(super) struct Item {
    pub(super) role: Role,
    /// The name of the function. For a block with `#[operations]`, the name of its type.
    pub(super) name: String,
    /// Every identifier that occurs in the item.
    pub(super) identifiers: BTreeSet<String>,
    /// The byte range of the item in the file, including its attributes.
    pub(super) bytes: Range<usize>,
}

/// Splits the `tokens` of a `checks.rs` into top-level items, without parsing, since a draft may
/// have syntax errors. An item ends with a semicolon or with a block in braces. Inner attributes,
/// such as `//!` comments, belong to no item.
pub(super) fn read(tokens: TokenStream) -> Vec<Item> {
    let mut items = Vec::new();
    // The tokens of the item that is being collected.
    let mut current = Vec::new();
    for token in tokens {
        // An attribute after the start of an item means that the item is unfinished. End it here,
        // so that an unfinished draft does not swallow the next check.
        let has_started = current.iter().any(|it| matches!(it, TokenTree::Ident(_)));
        if is_punctuation(&token, '#') && has_started {
            items.push(Item::read(&current));
            current.clear();
        }

        let ends_item = is_punctuation(&token, ';') || is_block(&token);
        current.push(token);

        if ends_item {
            items.push(Item::read(&current));
            current.clear();
        } else if is_inner_attribute(&current) {
            current.clear();
        }
    }

    if !current.is_empty() {
        items.push(Item::read(&current));
    }
    items
}

impl Item {
    /// Reads a top-level item of `checks.rs` from its `tokens`, of which there is at least one. The
    /// item's role says whether the item belongs to the drafts, to the checks that count, or to
    /// both.
    fn read(tokens: &[TokenTree]) -> Self {
        let (attributes, after_attributes) = Attributes::read(tokens);

        // The words up to and including the item's name, such as `pub`, `fn`, `f`.
        let leading_words = words_up_to_name(after_attributes);
        let is_function = leading_words.iter().any(|word| word == "fn");

        // Budgets, and checks whose doc comment names a requirement, count for points and are
        // called *accepted*. Any other check is a draft. A helper, such as a plain function, is
        // kept only with the checks that mention it. Imports, types and constants are shared by all
        // checks.
        let role = if attributes.has("budget") || attributes.names_requirement {
            Role::Accepted
        } else if attributes.has("check") {
            Role::Draft
        } else if attributes.has("operations") || is_function {
            Role::Helper
        } else {
            Role::Shared
        };

        // The identifiers later show which other items this item uses.
        let mut identifiers = BTreeSet::new();
        collect_identifiers(tokens.iter().cloned().collect(), &mut identifiers);

        let start = tokens[0].span().byte_range().start;
        let end = tokens[tokens.len() - 1].span().byte_range().end;
        Self {
            role,
            name: leading_words.last().cloned().unwrap_or_default(),
            identifiers,
            bytes: start..end,
        }
    }
}

/// The attributes and doc comments at the start of an item.
#[derive(Default)]
struct Attributes {
    /// The name of each attribute, such as `check`.
    names: Vec<String>,
    /// Whether any line of the doc comment starts with a requirement.
    names_requirement: bool,
}

impl Attributes {
    /// Reads the attributes at the start of `tokens`. Also returns the tokens that follow them.
    fn read(tokens: &[TokenTree]) -> (Self, &[TokenTree]) {
        let mut attributes = Self::default();
        let mut rest = tokens;
        while let [TokenTree::Punct(_), TokenTree::Group(brackets), tail @ ..] = rest {
            let contents: Vec<TokenTree> = brackets.stream().into_iter().collect();
            if let Some(name) = contents.first() {
                attributes.names.push(name.to_string());
            }

            // As tokens, a line of a doc comment is `#[doc = "text"]`.
            if let [_, _, TokenTree::Literal(text)] = contents.as_slice()
                && let syn::Lit::Str(comment) = syn::Lit::new(text.clone())
            {
                attributes.names_requirement |= starts_with_requirement(&comment.value());
            }
            rest = tail;
        }
        (attributes, rest)
    }

    fn has(&self, name: &str) -> bool {
        self.names.iter().any(|own| own == name)
    }
}

/// Returns the identifiers from the start of an item up to and including its name. That is
/// `pub`, `fn`, `f` for `pub(crate) fn f(..)`, and `impl`, `lists`, `Stack` for
/// `impl<'a> lists::Stack<u8>`.
fn words_up_to_name(tokens: &[TokenTree]) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let mut is_in_generics = false;
    for token in tokens {
        if is_in_generics {
            is_in_generics = !is_punctuation(token, '>');
            continue;
        }

        let follows_keyword = words.last().is_some_and(|it| it == "impl" || it == "pub");
        match token {
            TokenTree::Ident(word) => words.push(word.to_string()),
            // Skip the `::` of a path, the `<..>` after `impl`, and the `(..)` after `pub`.
            TokenTree::Punct(mark) if mark.as_char() == ':' => {}
            TokenTree::Punct(_) if follows_keyword => is_in_generics = true,
            TokenTree::Group(_) if follows_keyword => {}
            _ => break,
        }
    }
    words
}

fn collect_identifiers(tokens: TokenStream, identifiers: &mut BTreeSet<String>) {
    for token in tokens {
        match token {
            TokenTree::Ident(word) => {
                identifiers.insert(word.to_string());
            }
            TokenTree::Group(group) => collect_identifiers(group.stream(), identifiers),
            TokenTree::Punct(_) | TokenTree::Literal(_) => {}
        }
    }
}

fn is_punctuation(token: &TokenTree, character: char) -> bool {
    matches!(token, TokenTree::Punct(mark) if mark.as_char() == character)
}

fn is_block(token: &TokenTree) -> bool {
    matches!(token, TokenTree::Group(group) if group.delimiter() == Delimiter::Brace)
}

/// Returns whether `tokens` are exactly one inner attribute: `#`, `!` and `[..]`.
fn is_inner_attribute(tokens: &[TokenTree]) -> bool {
    matches!(tokens, [_, mark, TokenTree::Group(_)] if is_punctuation(mark, '!'))
}
