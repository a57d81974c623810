//! Finds the structs and methods that a submission declares.
//!
//! The sources are untrusted, so they are read as tokens and without recursion.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use proc_macro2::TokenTree::{Group, Ident, Punct};
use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// The structs and `impl` blocks in a submission's files, including inline modules.
#[derive(Default)]
pub(super) struct Index<'a> {
    structs: Vec<Struct<'a>>,
    impls: Vec<Impl>,
}

/// An inherent or trait `impl` block.
struct Impl {
    /// The identifiers before the block's body, which include the type's name.
    header: BTreeSet<String>,
    methods: BTreeSet<String>,
}

/// A struct without generic parameters.
pub(super) struct Struct<'a> {
    name: String,
    pub(super) file: &'a str,
    /// The byte offset just after the declaration.
    pub(super) end: usize,
    /// For each field that is not `pub`, the byte range of its visibility, which may be empty.
    pub(super) private_fields: BTreeMap<String, Range<usize>>,
}

impl<'a> Index<'a> {
    /// Indexes source texts by path. Skips files that cannot be tokenized.
    pub(super) fn of(files: &'a BTreeMap<String, String>) -> Self {
        let mut index = Self::default();
        for (file, text) in files {
            if let Ok(tokens) = text.parse() {
                index.add_file(file, tokens);
            }
        }
        index
    }

    /// Returns the structs called `name`.
    pub(crate) fn structs(&self, name: &str) -> impl Iterator<Item = &Struct<'a>> {
        self.structs
            .iter()
            .filter(move |declaration| declaration.name == name)
    }

    /// Returns whether an inherent or trait `impl` that mentions `owner` has a method `name`.
    pub(crate) fn has_method(&self, owner: &str, name: &str) -> bool {
        self.impls
            .iter()
            .any(|block| block.header.contains(owner) && block.methods.contains(name))
    }

    /// Adds the items of `file`, and those of its inline modules.
    fn add_file(&mut self, file: &'a str, tokens: TokenStream) {
        let mut pending_modules = vec![tokens];
        while let Some(module) = pending_modules.pop() {
            let tokens: Vec<TokenTree> = module.into_iter().collect();
            for item in tokens.split_inclusive(ends_item) {
                match item {
                    [.., Ident(keyword), Ident(_), Group(body)] if keyword == "mod" => {
                        pending_modules.push(body.stream());
                    }
                    _ => self.add_item(file, item),
                }
            }
        }
    }

    /// Adds `item`, the tokens of one item of `file`, to the index if the item is a struct or an
    /// `impl` block.
    fn add_item(&mut self, file: &'a str, item: &[TokenTree]) {
        match item {
            // `struct Name { .. }` ends with its body, and `struct Name(..);` with a semicolon.
            [.., Ident(keyword), Ident(name), last @ Group(body)]
            | [.., Ident(keyword), Ident(name), Group(body), last]
                if keyword == "struct" =>
            {
                self.structs.push(Struct {
                    name: name.to_string(),
                    file,
                    end: last.span().byte_range().end,
                    private_fields: private_fields(body),
                });
            }
            [before_body @ .., Group(body)] => {
                let header: BTreeSet<String> = before_body.iter().filter_map(identifier).collect();
                if header.contains("impl") {
                    let methods = method_names(body.stream());
                    self.impls.push(Impl { header, methods });
                }
            }
            _ => {}
        }
    }
}

/// Returns the identifier after each `fn` in the `body` of an `impl` block.
fn method_names(body: TokenStream) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let mut follows_fn = false;
    for token in body {
        let Ident(word) = token else {
            continue;
        };
        if follows_fn {
            names.insert(word.to_string());
        }
        follows_fn = word == "fn";
    }
    names
}

/// Returns the fields that are not `pub` in the `body` of a struct, each with the byte range of its
/// visibility. The fields of a tuple struct are named `0`, `1` and so on.
fn private_fields(body: &proc_macro2::Group) -> BTreeMap<String, Range<usize>> {
    let tokens: Vec<TokenTree> = body.stream().into_iter().collect();

    let mut fields = BTreeMap::new();
    for (position, field) in split_fields(&tokens).into_iter().enumerate() {
        let Some((visibility, next)) = restricted_visibility(skip_attributes(field)) else {
            continue;
        };

        if body.delimiter() != Delimiter::Brace {
            fields.insert(position.to_string(), visibility);
        } else if let Some(name) = identifier(next) {
            fields.insert(name, visibility);
        }
    }
    fields
}

/// Splits the body of a struct at the commas between its fields.
fn split_fields(tokens: &[TokenTree]) -> Vec<&[TokenTree]> {
    let mut fields = Vec::new();
    let mut field_start = 0;
    // Angle brackets are not token groups, and a comma between them does not end a field.
    let mut angle_depth = 0_usize;

    for (at, token) in tokens.iter().enumerate() {
        let may_end_arrow = at > 0 && is_punct(&tokens[at - 1], '-');
        if is_punct(token, '<') {
            angle_depth += 1;
        } else if is_punct(token, '>') && !may_end_arrow {
            angle_depth = angle_depth.saturating_sub(1);
        } else if is_punct(token, ',') && angle_depth == 0 {
            fields.push(&tokens[field_start..at]);
            field_start = at + 1;
        }
    }
    fields.push(&tokens[field_start..]);
    fields
}

fn skip_attributes(mut tokens: &[TokenTree]) -> &[TokenTree] {
    while let [hash, Group(_), rest @ ..] = tokens
        && is_punct(hash, '#')
    {
        tokens = rest;
    }
    tokens
}

/// Returns the byte range of the visibility of a struct's `field`, and the token after the
/// visibility. The range covers a restriction such as `pub(crate)`, or is empty if no visibility is
/// written. Returns `None` for a `pub` field, or if `field` has no tokens.
fn restricted_visibility(field: &[TokenTree]) -> Option<(Range<usize>, &TokenTree)> {
    let first = field.first()?;
    let start = first.span().byte_range().start;
    match field {
        [Ident(word), Group(scope), next, ..] if word == "pub" => {
            Some((start..scope.span().byte_range().end, next))
        }
        [Ident(word), ..] if word == "pub" => None,
        _ => Some((start..start, first)),
    }
}

fn ends_item(token: &TokenTree) -> bool {
    is_punct(token, ';') || matches!(token, Group(group) if group.delimiter() == Delimiter::Brace)
}

fn is_punct(token: &TokenTree, character: char) -> bool {
    matches!(token, Punct(punct) if punct.as_char() == character)
}

fn identifier(token: &TokenTree) -> Option<String> {
    match token {
        Ident(word) => Some(word.to_string()),
        _ => None,
    }
}
