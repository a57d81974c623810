//! Reads an exercise's optional `shims.rs`, which gives checks access to private fields.
//!
//! A `struct` item lists fields to make public. An `impl` block lists accessors to add.

use proc_macro2::TokenStream;
use syn::spanned::Spanned;
use syn::{ImplItem, Item, ItemImpl, Type};

use super::Problem;
use crate::source_edit::bytes;
use moulinette_model::shim::Shim;

/// Parses the `text` of a `shims.rs`. `file` names it in error messages.
///
/// # Errors
///
/// Fails on anything other than structs and the inherent methods of non-generic types.
pub fn shims(file: &str, text: &str) -> Result<Vec<Shim>, Problem> {
    let parsed = syn::parse_file(text)
        .map_err(|error| Problem::new(file, error.span(), format!("is not valid Rust: {error}")))?;
    let mut shims = Vec::new();
    for item in &parsed.items {
        let found = match item {
            Item::Struct(item) => {
                let fields = item
                    .fields
                    .iter()
                    .enumerate()
                    .map(|(index, field)| Shim::Field {
                        owner: item.ident.to_string(),
                        name: field
                            .ident
                            .as_ref()
                            .map_or(index.to_string(), ToString::to_string),
                    });
                Some(fields.collect())
            }
            Item::Impl(block) if block.trait_.is_none() => methods(text, block),
            _ => None,
        };
        let message = "unsupported item: write a `struct`, or an `impl Name` block that contains only methods";
        shims.extend(found.ok_or_else(|| Problem::new(file, item.span(), message))?);
    }
    Ok(shims)
}

fn methods(text: &str, block: &ItemImpl) -> Option<Vec<Shim>> {
    let Type::Path(owner) = &*block.self_ty else {
        return None;
    };
    let method = |item: &ImplItem| {
        let ImplItem::Fn(method) = item else {
            return None;
        };
        Some(Shim::Method {
            owner: owner.path.get_ident()?.to_string(),
            name: method.sig.ident.to_string(),
            // Printing the tokens drops comments and line breaks.
            code: text[bytes(method)].parse::<TokenStream>().ok()?.to_string(),
        })
    };
    block.items.iter().map(method).collect()
}
