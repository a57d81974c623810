//! Reads an exercise's optional `shims.rs`, which gives checks access to private fields.
//!
//! A `struct` item lists fields to make public. An `impl` block lists accessors to add.

use proc_macro2::TokenStream;
use syn::spanned::Spanned;
use syn::{ImplItem, Item, ItemImpl, ItemStruct, Type};

use super::Problem;
use crate::rust::source_edit::bytes;
use moulinette_model::shim::Shim;

/// Parses the `text` of a `shims.rs`. `file` names it in error messages.
///
/// # Errors
///
/// Fails on anything other than structs and the inherent methods of non-generic types.
pub fn shims(file: &str, text: &str) -> Result<Vec<Shim>, Problem> {
    let parsed =
        syn::parse_file(text).map_err(|error| Problem::invalid_rust(file, error.span(), &error))?;

    let mut shims = Vec::new();
    for item in &parsed.items {
        let declared = match item {
            Item::Struct(definition) => Some(fields(definition)),
            Item::Impl(block) if block.trait_.is_none() => methods(text, block),
            _ => None,
        };
        let Some(declared) = declared else {
            let message = "unsupported item: write a `struct`, or an `impl Name` block that contains only methods";
            return Err(Problem::new(file, item.span(), message));
        };
        shims.extend(declared);
    }
    Ok(shims)
}

/// Returns a shim for each field. The fields of a tuple struct are named by their index.
fn fields(definition: &ItemStruct) -> Vec<Shim> {
    let mut shims = Vec::new();
    for (index, field) in definition.fields.iter().enumerate() {
        let name = match &field.ident {
            Some(name) => name.to_string(),
            None => index.to_string(),
        };
        shims.push(Shim::Field {
            owner: definition.ident.to_string(),
            name,
        });
    }
    shims
}

/// Returns a shim for each method of an `impl` block in `text`. Returns `None` if the block has
/// another kind of item, or if its type is not a plain name.
fn methods(text: &str, block: &ItemImpl) -> Option<Vec<Shim>> {
    let Type::Path(owner) = &*block.self_ty else {
        return None;
    };

    let mut shims = Vec::new();
    for item in &block.items {
        let ImplItem::Fn(method) = item else {
            return None;
        };

        // Printing the tokens drops comments and line breaks.
        let tokens: TokenStream = text[bytes(method)].parse().ok()?;
        shims.push(Shim::Method {
            owner: owner.path.get_ident()?.to_string(),
            name: method.sig.ident.to_string(),
            code: tokens.to_string(),
        });
    }
    Some(shims)
}
