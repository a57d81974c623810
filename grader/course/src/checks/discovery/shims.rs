//! Reads an exercise's optional `shims.rs`, which gives checks access to private fields.
//!
//! A `struct` item lists fields to make public. An `impl` block lists accessors to add.

use proc_macro2::TokenStream;

use super::Problem;
use crate::rust::cfg::Cfg;
use crate::rust::items;
use crate::rust::source_edit::line_at;
use moulinette_model::shim::Shim;

/// Parses the `text` of a `shims.rs`. `file` names it in error messages.
///
/// # Errors
///
/// Fails on anything other than structs and the inherent methods of non-generic types.
pub fn shims(file: &str, text: &str) -> Result<Vec<Shim>, Problem> {
    super::parse(file, text)?;

    let mut shims = Vec::new();
    for (item, parent) in items::walk(&items::read(text, Cfg::host())) {
        if item.keyword == "struct" {
            shims.extend(item.fields.iter().map(|field| Shim::Field {
                owner: item.name.clone(),
                name: field.name.clone(),
            }));
        } else if item.keyword == "fn"
            && let Some(owner) = parent.and_then(|block| block.type_name.clone())
        {
            // Printing the tokens drops comments and line breaks.
            let tokens: TokenStream = text[item.bytes.clone()].parse().unwrap_or_default();
            shims.push(Shim::Method {
                owner,
                name: item.name.clone(),
                code: tokens.to_string(),
            });
        } else if !item.is_inherent_impl() || item.label.contains('<') {
            let message = "unsupported item: write a `struct`, or an `impl Name` block that contains only methods";
            return Err(Problem {
                line: line_at(text, item.bytes.start) as u32,
                ..Problem::of_file(file, message)
            });
        }
    }
    Ok(shims)
}
