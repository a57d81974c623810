//! Reads the names of protocol steps from an exercise's macro.

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use syn::{Item, Macro};

use super::{Problem, parse};

/// Returns the step names that `runner::protocol!` declares in a protocol.rs, in order.
pub fn protocol_steps(file: &str, text: &str) -> Result<Vec<String>, Problem> {
    let items = parse(file, text)?.items;
    let body = invocation(file, &items, &["runner", "protocol"])?;

    let steps = names_of_methods(body);
    if steps.is_empty() {
        return Err(Problem::of_file(
            file,
            "`runner::protocol!` declares no step: write `fn name(argument: Type) -> Type => \"..\";`",
        ));
    }
    Ok(steps)
}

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

/// Returns the method names of the trait in `body`, the arguments of `runner::protocol!`, without
/// parsing the macro's custom syntax.
fn names_of_methods(body: TokenStream) -> Vec<String> {
    let mut names = Vec::new();
    let mut after_trait = false;
    for token in body {
        match token {
            TokenTree::Ident(ident) if ident == "trait" => after_trait = true,
            TokenTree::Group(group) if after_trait && group.delimiter() == Delimiter::Brace => {
                names.extend(names_after_fn(group.stream()));
                after_trait = false;
            }
            _ => {}
        }
    }
    names
}

/// Returns the name after each `fn` that starts a declaration.
fn names_after_fn(body: TokenStream) -> Vec<String> {
    let mut names = Vec::new();
    // Elsewhere, `fn` is part of a type or of an expression.
    let mut is_at_start = true;
    let mut tokens = body.into_iter().peekable();
    while let Some(token) = tokens.next() {
        match &token {
            TokenTree::Ident(word) if is_at_start && word == "fn" => {
                if let Some(TokenTree::Ident(name)) = tokens.peek() {
                    names.push(name.to_string());
                }
                is_at_start = false;
            }
            TokenTree::Punct(punct) if punct.as_char() == ';' => is_at_start = true,
            // Attributes and doc comments may precede a declaration.
            TokenTree::Punct(punct) if punct.as_char() == '#' => {}
            TokenTree::Group(group) if group.delimiter() == Delimiter::Bracket => {}
            _ => is_at_start = false,
        }
    }
    names
}
