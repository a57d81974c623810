//! Finds the structs and methods that a submission declares.
//!
//! The sources are untrusted, so they are read as tokens and without recursion.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use proc_macro2::TokenTree::{Group, Ident, Punct};
use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// The declarations in a set of files, including those in inline modules.
#[derive(Default)]
pub(super) struct Index<'a> {
    structs: Vec<Struct<'a>>,
    /// For each `impl` block, the identifiers in its header and the names of its methods.
    impls: Vec<(BTreeSet<String>, BTreeSet<String>)>,
}

/// A struct without generic parameters.
pub(super) struct Struct<'a> {
    name: String,
    pub file: &'a str,
    /// The byte offset just after the declaration.
    pub end: usize,
    /// For each field that is not `pub`, the byte range of its visibility, which may be empty.
    pub private_fields: BTreeMap<String, Range<usize>>,
}

impl<'a> Index<'a> {
    /// Indexes source texts by path. Skips files that cannot be tokenized.
    pub fn of(files: &'a BTreeMap<String, String>) -> Self {
        let mut index = Self::default();
        for (file, text) in files {
            let mut modules: Vec<TokenStream> = text.parse().into_iter().collect();
            while let Some(module) = modules.pop() {
                let tokens: Vec<_> = module.into_iter().collect();
                for item in tokens.split_inclusive(ends_item) {
                    match item {
                        [.., Ident(keyword), Ident(_), Group(body)] if keyword == "mod" => {
                            modules.push(body.stream())
                        }
                        _ => index.add(file, item),
                    }
                }
            }
        }
        index
    }

    /// Returns the structs called `name`.
    pub fn structs(&self, name: &str) -> impl Iterator<Item = &Struct<'a>> {
        self.structs.iter().filter(move |found| found.name == name)
    }

    /// Returns whether an inherent or trait `impl` that mentions `owner` has a method `name`.
    pub fn has_method(&self, owner: &str, name: &str) -> bool {
        let mut impls = self.impls.iter();
        impls.any(|(header, methods)| header.contains(owner) && methods.contains(name))
    }

    fn add(&mut self, file: &'a str, item: &[TokenTree]) {
        match item {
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
            [header @ .., Group(body)] => {
                let header: BTreeSet<_> = header.iter().filter_map(identifier).collect();
                if header.contains("impl") {
                    let words: Vec<_> = body
                        .stream()
                        .into_iter()
                        .filter_map(|token| identifier(&token))
                        .collect();
                    let methods = words.windows(2).filter(|pair| pair[0] == "fn");
                    self.impls
                        .push((header, methods.map(|pair| pair[1].clone()).collect()));
                }
            }
            _ => {}
        }
    }
}

fn private_fields(body: &proc_macro2::Group) -> BTreeMap<String, Range<usize>> {
    let tokens: Vec<_> = body.stream().into_iter().collect();
    // Angle brackets are not token groups, and a comma between them does not end a field.
    let (mut depth, mut after_minus) = (0_usize, false);
    let fields = tokens.split(|token| {
        depth += usize::from(is_punct(token, '<'));
        depth = depth.saturating_sub(usize::from(is_punct(token, '>') && !after_minus));
        after_minus = is_punct(token, '-');
        depth == 0 && is_punct(token, ',')
    });
    let private = |(position, mut field): (usize, &[TokenTree])| {
        while let [hash, Group(_), rest @ ..] = field
            && is_punct(hash, '#')
        {
            field = rest;
        }
        let start = field.first()?.span().byte_range().start;
        let (end, next) = match field {
            [Ident(word), Group(scope), next, ..] if word == "pub" => {
                (scope.span().byte_range().end, next)
            }
            [Ident(word), ..] if word == "pub" => return None,
            _ => (start, &field[0]),
        };
        let name = match body.delimiter() {
            Delimiter::Brace => identifier(next)?,
            _ => position.to_string(),
        };
        Some((name, start..end))
    };
    fields.enumerate().filter_map(private).collect()
}

fn ends_item(token: &TokenTree) -> bool {
    is_punct(token, ';') || matches!(token, Group(group) if group.delimiter() == Delimiter::Brace)
}

fn is_punct(token: &TokenTree, character: char) -> bool {
    matches!(token, Punct(punct) if punct.as_char() == character)
}

fn identifier(token: &TokenTree) -> Option<String> {
    matches!(token, Ident(_)).then(|| token.to_string())
}
