//! Reads the names of protocol steps from an exercise's macro.

use proc_macro2::{TokenStream, TokenTree};
use syn::{Item, Macro};

use super::{Problem, parse};

/// Returns the step names that `runner::protocol!` declares in a protocol.rs, in order.
pub fn protocol_steps(file: &str, text: &str) -> Result<Vec<String>, Problem> {
    let body = invocation(file, &parse(file, text)?.items, &["runner", "protocol"])?;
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
    let mut found = items.iter().filter_map(|item| match item {
        Item::Macro(item) if is(&item.mac, path) => Some(item.mac.tokens.clone()),
        _ => None,
    });
    let name = path.join("::");
    let missing = || {
        Problem::of_file(
            file,
            format!("`{name}!` is missing: add it at the top level of the file"),
        )
    };
    let body = found.next().ok_or_else(missing)?;
    match found.next() {
        Some(_) => Err(Problem::of_file(
            file,
            format!("`{name}!` appears more than once: merge the invocations"),
        )),
        None => Ok(body),
    }
}

/// Returns whether `mac` invokes `path`, with or without the crate name.
fn is(mac: &Macro, path: &[&str]) -> bool {
    let written: Vec<_> = mac
        .path
        .segments
        .iter()
        .map(|segment| segment.ident.to_string())
        .collect();
    !written.is_empty() && path.ends_with(&written.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Returns the method names of the trait in `body`, without parsing the macro's custom syntax.
fn names_of_methods(body: TokenStream) -> Vec<String> {
    let mut names = Vec::new();
    let mut after_trait = false;
    for token in body {
        match token {
            TokenTree::Ident(ident) if ident == "trait" => after_trait = true,
            TokenTree::Group(group)
                if after_trait && group.delimiter() == proc_macro2::Delimiter::Brace =>
            {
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
    let mut starts = true;
    let mut tokens = body.into_iter().peekable();
    while let Some(token) = tokens.next() {
        match &token {
            TokenTree::Ident(ident) if starts && ident == "fn" => {
                if let Some(TokenTree::Ident(name)) = tokens.peek() {
                    names.push(name.to_string());
                }
                starts = false;
            }
            TokenTree::Punct(punct) if punct.as_char() == ';' => starts = true,
            TokenTree::Punct(punct) if punct.as_char() == '#' => {}
            TokenTree::Group(group) if group.delimiter() == proc_macro2::Delimiter::Bracket => {}
            _ => starts = false,
        }
    }
    names
}
