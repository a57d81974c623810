//! Splits a `use` item into the names that it imports.

use proc_macro2::{TokenStream, TokenTree};
use syn::{ItemUse, UseTree};

/// One name or glob that a `use` item imports.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Import {
    /// The name that the import binds, or `*`.
    pub(super) name: String,
    /// The segments of the imported path. The last segment of a glob is `*`.
    pub(super) path: Vec<String>,
}

impl Import {
    pub(super) fn is_glob(&self) -> bool {
        self.name == "*"
    }

    pub(super) fn is_renamed(&self) -> bool {
        self.path.last() != Some(&self.name)
    }

    /// Returns the segments of the path before the last.
    pub(super) fn parents(&self) -> &[String] {
        self.path.split_last().map_or(&[], |(_, parents)| parents)
    }

    /// Returns a `use` item that has only this import.
    pub(super) fn to_code(&self) -> String {
        let path = self.path.join("::");
        if self.is_renamed() {
            format!("use {path} as {};", self.name)
        } else {
            format!("use {path};")
        }
    }
}

/// Returns the imports of `item`: `a::B` and `a::C` for `use a::{B, C};`.
pub(super) fn split(item: &ItemUse) -> Vec<Import> {
    let mut imports = Vec::new();
    collect(&item.tree, &[], &mut imports);
    imports
}

/// Returns the imports of the valid `use` items in `code`, at any depth. The rest of the code need
/// not be valid.
pub(super) fn find_all(code: TokenStream) -> Vec<Import> {
    let tokens = Vec::from_iter(code);
    let is_semicolon = |it: &TokenTree| matches!(it, TokenTree::Punct(it) if it.as_char() == ';');

    let mut imports = Vec::new();
    for (start, token) in tokens.iter().enumerate() {
        match token {
            TokenTree::Group(group) => imports.extend(find_all(group.stream())),
            TokenTree::Ident(word) if word == "use" => {
                let statement = tokens[start..].split_inclusive(is_semicolon).take(1);
                if let Ok(item) = syn::parse2(statement.flatten().cloned().collect()) {
                    imports.extend(split(&item));
                }
            }
            _ => {}
        }
    }
    imports
}

/// Adds the imports of `tree`, which follows the path `parents`, to `imports`.
fn collect(tree: &UseTree, parents: &[String], imports: &mut Vec<Import>) {
    let (last, new_name) = match tree {
        UseTree::Path(path) => {
            let longer = [parents, &[path.ident.to_string()]].concat();
            return collect(&path.tree, &longer, imports);
        }
        UseTree::Group(group) => {
            for member in &group.items {
                collect(member, parents, imports);
            }
            return;
        }
        UseTree::Name(last) => (last.ident.to_string(), None),
        UseTree::Rename(last) => (last.ident.to_string(), Some(last.rename.to_string())),
        UseTree::Glob(_) => ("*".to_owned(), None),
    };

    // `use std::io::{self};` imports `std::io`.
    let mut path = parents.to_vec();
    if last != "self" || path.is_empty() {
        path.push(last);
    }

    let name = new_name.or_else(|| path.last().cloned());
    imports.push(Import {
        name: name.unwrap_or_default(),
        path,
    });
}
