//! Lists the hidden checks of a judge. Use it through `judge::main!`.
//!
//! The grader reads the same files without compiling them, and reports misplaced or undocumented
//! checks. It asks the judge for each check by name, so one that is missing here is an error there.
//!
//! Every kit waits for this crate, so it has no dependencies.

use std::path::{Path, PathBuf};
use std::{env, fs};

use proc_macro::{Delimiter, TokenStream, TokenTree};

/// Expands to an array of `Check { name, run }`, with an element for each function of `judge.rs` and
/// of its direct modules whose doc comment starts with a requirement's ID.
#[proc_macro]
pub fn list_checks(_: TokenStream) -> TokenStream {
    let code = match elements() {
        Ok(elements) => format!("[{elements}]"),
        Err(message) => format!("compile_error!({message:?})"),
    };
    code.parse()
        .expect("names of functions and modules are tokens")
}

fn elements() -> Result<String, String> {
    let package =
        PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").ok_or("build the judge with cargo")?);
    // The compiler reads these files too, so cargo expands the macro again when they change.
    let root = Items::read(&package.join("judge.rs"))?;
    let mut elements = root.elements("self");
    for module in &root.modules {
        let file = package.join(format!("judge/{}.rs", module.trim_start_matches("r#")));
        if file.is_file() {
            elements += &Items::read(&file)?.elements(&format!("self::{module}"));
        }
    }
    Ok(elements)
}

/// The names of some top-level items of a file.
#[derive(Default)]
struct Items {
    checks: Vec<String>,
    modules: Vec<String>,
}

impl Items {
    fn read(file: &Path) -> Result<Self, String> {
        let unreadable =
            |error: &dyn std::error::Error| format!("cannot read `{}`: {error}", file.display());
        let text = fs::read_to_string(file).map_err(|error| unreadable(&error))?;
        let tokens: TokenStream = text.parse().map_err(|error| unreadable(&error))?;
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        let mut items = Self::default();
        for item in tokens.split(ends_item) {
            let first_doc = item.windows(2).find_map(outer_doc).unwrap_or_default();
            items.modules.extend(name_after("mod", item));
            if starts_with_requirement(&first_doc) {
                items.checks.extend(name_after("fn", item));
            }
        }
        Ok(items)
    }

    fn elements(&self, module: &str) -> String {
        let element = |name| format!("Check {{ name: {name:?}, run: {module}::{name} }},");
        self.checks.iter().map(element).collect()
    }
}

fn ends_item(token: &TokenTree) -> bool {
    match token {
        TokenTree::Punct(mark) => mark.as_char() == ';',
        TokenTree::Group(group) => group.delimiter() == Delimiter::Brace,
        _ => false,
    }
}

/// Returns the string literal, with its quotes, if `tokens` are the two of a `///` comment.
fn outer_doc(tokens: &[TokenTree]) -> Option<String> {
    let [TokenTree::Punct(mark), TokenTree::Group(attribute)] = tokens else {
        return None;
    };
    let words: Vec<String> = attribute
        .stream()
        .into_iter()
        .map(|token| token.to_string())
        .collect();
    match words.as_slice() {
        [name, _, text] if mark.as_char() == '#' && name == "doc" => Some(text.clone()),
        _ => None,
    }
}

fn starts_with_requirement(literal: &str) -> bool {
    let text = literal.split_once('"').map_or("", |(_, text)| text);
    let rest = text.trim_start().strip_prefix('R');
    rest.is_some_and(|rest| rest.starts_with(|first: char| first.is_ascii_digit()))
}

fn name_after(keyword: &str, item: &[TokenTree]) -> Option<String> {
    item.windows(2).find_map(|pair| match pair {
        [TokenTree::Ident(word), TokenTree::Ident(name)] if word.to_string() == keyword => {
            Some(name.to_string())
        }
        _ => None,
    })
}
