//! Finds the one invocation of a macro in an exercise's file.

use proc_macro2::TokenStream;
use syn::{Item, Macro};

use super::Problem;

/// Returns the arguments of the macro `path`, which must be invoked exactly once in `items`.
pub(super) fn invocation(
    file: &str,
    items: &[Item],
    path: &[&str],
) -> Result<TokenStream, Problem> {
    let mut invocations = Vec::new();
    for item in items {
        if let Item::Macro(call) = item
            && invokes(&call.mac, path)
        {
            invocations.push(&call.mac);
        }
    }

    let name = path.join("::");
    let message = match invocations[..] {
        [only] => return Ok(only.tokens.clone()),
        [] => format!("`{name}!` is missing: add it at the top level of the file"),
        _ => format!("`{name}!` appears more than once: merge the invocations"),
    };
    Err(Problem::of_file(file, message))
}

/// Returns whether `mac` invokes `path`, with or without the crate name.
fn invokes(mac: &Macro, path: &[&str]) -> bool {
    let written: Vec<_> = mac
        .path
        .segments
        .iter()
        .map(|segment| segment.ident.to_string())
        .collect();
    !written.is_empty() && path.ends_with(&written.iter().map(String::as_str).collect::<Vec<_>>())
}
