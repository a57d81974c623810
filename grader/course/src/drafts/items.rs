//! Splits a `checks.rs` into items. They are not parsed, since a draft may have syntax errors.

use std::collections::BTreeSet;
use std::ops::Range;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use crate::discovery::starts_with_requirement;

/// The part that an item of `checks.rs` plays.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// A budget, or an item that names a requirement.
    Accepted,
    Draft,
    /// A function, or the operations of a type.
    Helper,
    /// An import, a type or a constant. Both courses keep it.
    Shared,
}

/// A top-level item.
pub(super) struct Item {
    pub role: Role,
    /// The name of a function, or that of the type of `#[operations]`.
    pub name: String,
    /// All identifiers in it.
    pub words: BTreeSet<String>,
    pub bytes: Range<usize>,
}

/// Splits a file after each semicolon and each block. Inner attributes belong to no item.
pub(super) fn read(tokens: TokenStream) -> Vec<Item> {
    let mut items = Vec::new();
    let mut current = Vec::new();
    for token in tokens {
        // An unfinished draft must not take in the check that follows it.
        let starts_attribute = matches!(&token, TokenTree::Punct(mark) if mark.as_char() == '#');
        if starts_attribute && current.iter().any(|it| matches!(it, TokenTree::Ident(_))) {
            items.push(Item::read(&current));
            current.clear();
        }

        let is_last = match &token {
            TokenTree::Group(group) => group.delimiter() == Delimiter::Brace,
            TokenTree::Punct(mark) => mark.as_char() == ';',
            _ => false,
        };
        current.push(token);

        if is_last {
            items.push(Item::read(&current));
            current.clear();
        } else if let [_, TokenTree::Punct(mark), TokenTree::Group(_)] = current.as_slice()
            && mark.as_char() == '!'
        {
            current.clear();
        }
    }

    if !current.is_empty() {
        items.push(Item::read(&current));
    }
    items
}

impl Item {
    /// Reads an item from its `tokens`, of which there is at least one.
    fn read(tokens: &[TokenTree]) -> Self {
        let mut attributes = Vec::new();
        let mut has_requirement = false;
        let mut rest = tokens;
        while let [TokenTree::Punct(_), TokenTree::Group(attribute), tail @ ..] = rest {
            let contents: Vec<TokenTree> = attribute.stream().into_iter().collect();
            if let [_, _, TokenTree::Literal(text)] = contents.as_slice()
                && let syn::Lit::Str(comment) = syn::Lit::new(text.clone())
            {
                has_requirement |= starts_with_requirement(&comment.value());
            }
            attributes.extend(contents.first().map(ToString::to_string));
            rest = tail;
        }

        let has = |name: &str| attributes.iter().any(|attribute| attribute == name);
        let head = words_before_arguments(rest);
        let is_function = head.iter().any(|word| word == "fn");
        let role = if has("budget") || has_requirement {
            Role::Accepted
        } else if has("check") {
            Role::Draft
        } else if has("operations") || is_function {
            Role::Helper
        } else {
            Role::Shared
        };

        let mut words = BTreeSet::new();
        collect_words(tokens.iter().cloned().collect(), &mut words);

        let start = tokens[0].span().byte_range().start;
        let end = tokens[tokens.len() - 1].span().byte_range().end;
        Self {
            role,
            name: head.last().cloned().unwrap_or_default(),
            words,
            bytes: start..end,
        }
    }
}

/// Returns the identifiers up to the name of an item: `pub fn f`, or `impl lists Stack`.
fn words_before_arguments(tokens: &[TokenTree]) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let mut is_in_generics = false;
    for token in tokens {
        let follows_keyword = words.last().is_some_and(|it| it == "impl" || it == "pub");
        match token {
            TokenTree::Punct(mark) if is_in_generics => is_in_generics = mark.as_char() != '>',
            _ if is_in_generics => {}
            TokenTree::Ident(word) => words.push(word.to_string()),
            TokenTree::Punct(mark) if mark.as_char() == ':' => {}
            TokenTree::Punct(_) if follows_keyword => is_in_generics = true,
            TokenTree::Group(_) if follows_keyword => {}
            _ => break,
        }
    }
    words
}

fn collect_words(tokens: TokenStream, words: &mut BTreeSet<String>) {
    for token in tokens {
        match token {
            TokenTree::Ident(word) => words.extend([word.to_string()]),
            TokenTree::Group(group) => collect_words(group.stream(), words),
            _ => {}
        }
    }
}
