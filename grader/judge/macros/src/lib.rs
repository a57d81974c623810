//! Lists the hidden checks of a judge. Use it through `judge::main!`.
//!
//! The grader reads the same files without compiling them, and reports misplaced or undocumented
//! checks. The grader asks the judge for each check by name, so a check that this macro misses
//! causes an error in the grader.
//!
//! Every kit waits for this crate, so it has no dependencies.

use std::path::{Path, PathBuf};
use std::{env, fmt, fs, io};

use proc_macro::{Delimiter, LexError, TokenStream, TokenTree};

/// Expands to an array of `Check { name, run }`, with an element for each function of `judge.rs`
/// and of its direct modules whose doc comment starts with a requirement's ID.
#[proc_macro]
pub fn list_checks(_: TokenStream) -> TokenStream {
    let code = match write_all_elements() {
        Ok(elements) => format!("[{elements}]"),
        Err(error) => format!("compile_error!({:?})", error.to_string()),
    };
    code.parse()
        .expect("names of functions and modules are tokens")
}

/// Expands to the path of the function that runs the judge's checks. If the exercise also has a
/// `checks.rs`, the grader has appended the module `checks_rs` to `judge.rs`, and that module's
/// `main` runs both kinds of check.
#[proc_macro]
pub fn main_function(_: TokenStream) -> TokenStream {
    let root = package_folder().and_then(|package| Items::read(&package.join("judge.rs")));

    // `list_checks!` reports a file that cannot be read.
    let modules = root.map(|root| root.modules).unwrap_or_default();
    let path = if modules.iter().any(|module| module == "checks_rs") {
        "self::checks_rs::main"
    } else {
        "::judge::main"
    };
    path.parse().expect("a path consists of tokens")
}

/// The reason why the checks cannot be listed.
enum ListError {
    OutsideCargo,
    Read(PathBuf, io::Error),
    Lex(PathBuf, LexError),
}

impl fmt::Display for ListError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OutsideCargo => f.write_str("build the judge with cargo"),
            Self::Read(file, error) => write!(f, "cannot read `{}`: {error}", file.display()),
            Self::Lex(file, error) => write!(f, "cannot read `{}`: {error}", file.display()),
        }
    }
}

/// Returns Rust code for the elements of the array that lists a judge's hidden checks: the checks
/// of `judge.rs`, then the checks of its modules.
fn write_all_elements() -> Result<String, ListError> {
    let package = package_folder()?;

    // The compiler reads these files too, so cargo expands the macro again when they change.
    let root = Items::read(&package.join("judge.rs"))?;
    let mut elements = root.write_elements("self");

    for module in &root.modules {
        let file = package.join(format!("judge/{}.rs", module.trim_start_matches("r#")));
        if file.is_file() {
            let items = Items::read(&file)?;
            elements += &items.write_elements(&format!("self::{module}"));
        }
    }
    Ok(elements)
}

fn package_folder() -> Result<PathBuf, ListError> {
    let manifest_dir = env::var_os("CARGO_MANIFEST_DIR").ok_or(ListError::OutsideCargo)?;
    Ok(PathBuf::from(manifest_dir))
}

/// The names of the hidden checks and of the modules at the top level of a file.
#[derive(Default)]
struct Items {
    checks: Vec<String>,
    modules: Vec<String>,
}

impl Items {
    /// Finds the checks and the modules at the top level of `file`.
    fn read(file: &Path) -> Result<Self, ListError> {
        let text = fs::read_to_string(file).map_err(|error| ListError::Read(file.into(), error))?;
        let stream: TokenStream = text
            .parse()
            .map_err(|error| ListError::Lex(file.into(), error))?;
        let tokens: Vec<TokenTree> = stream.into_iter().collect();

        let mut items = Self::default();
        for item in tokens.split(ends_item) {
            if let Some(module) = name_after("mod", item) {
                items.modules.push(module);
            }

            let first_doc = item.windows(2).find_map(outer_doc).unwrap_or_default();
            if starts_with_requirement(&first_doc)
                && let Some(function) = name_after("fn", item)
            {
                items.checks.push(function);
            }
        }
        Ok(items)
    }

    /// Returns Rust code with one array element, `Check { name, run }`, for each check. `module` is
    /// the Rust path of the checks' module.
    fn write_elements(&self, module: &str) -> String {
        let mut code = String::new();
        for name in &self.checks {
            code += &format!("Check {{ name: {name:?}, run: {module}::{name} }},");
        }
        code
    }
}

fn ends_item(token: &TokenTree) -> bool {
    match token {
        TokenTree::Punct(mark) => mark.as_char() == ';',
        TokenTree::Group(group) => group.delimiter() == Delimiter::Brace,
        _ => false,
    }
}

/// Returns the text of a doc comment as a string literal with its quotes, if `tokens` are the two
/// tokens that a `///` comment becomes.
fn outer_doc(tokens: &[TokenTree]) -> Option<String> {
    let [TokenTree::Punct(mark), TokenTree::Group(attribute)] = tokens else {
        return None;
    };
    // A macro sees the comment as `#[doc = "text"]`.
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

/// Returns whether the text of a string literal starts with an ID such as `R2`.
fn starts_with_requirement(literal: &str) -> bool {
    let Some((_, text)) = literal.split_once('"') else {
        return false;
    };
    let Some(number) = text.trim_start().strip_prefix('R') else {
        return false;
    };
    number.starts_with(|first: char| first.is_ascii_digit())
}

/// Returns the identifier that follows `keyword`, such as `sums` in `pub fn sums()`.
fn name_after(keyword: &str, item: &[TokenTree]) -> Option<String> {
    for pair in item.windows(2) {
        if let [TokenTree::Ident(word), TokenTree::Ident(name)] = pair
            && word.to_string() == keyword
        {
            return Some(name.to_string());
        }
    }
    None
}
