//! Finds the checks of an exercise by parsing its files.
//!
//! A public check is a test function in spec.rs. A hidden check is listed in `judge::checks!`. No
//! code runs during discovery, so a submission cannot change the set of checks.

use std::fmt;
use std::ops::Range;

use proc_macro2::{Delimiter, Group, LexError, TokenStream, TokenTree};
use syn::{Attribute, Ident, Item, ItemFn, ReturnType, Visibility};

mod flavor;
mod header;
mod hidden;
mod listed;
mod shims;

pub use flavor::Flavor;
pub use header::Header;
pub use hidden::{Check, hidden_checks};
pub use listed::{protocol_steps, workload_names};
pub use shims::shims;

use crate::course::source_edit::{Patch, blank, bytes, patch};

/// The public checks of an exercise, ready to be called by name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpecFile {
    /// The text of spec.rs with test attributes removed and checks made `pub`, on the same lines.
    pub text: String,
    /// The checks, in the order of the file.
    pub specs: Vec<Spec>,
}

/// One public check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Spec {
    /// The name of its function.
    pub name: String,
    /// The 1-based line of its name.
    pub line: u32,
    /// Its requirements and summary.
    pub header: Header,
    /// The runtime that it needs.
    pub flavor: Flavor,
}

impl Spec {
    /// Returns a `fn()` expression that runs the check from a crate with a `spec` module.
    pub fn entry(&self) -> String {
        self.flavor.entry(&format!("spec::{}", self.name))
    }
}

/// A mistake in an exercise's files.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    /// The file's path.
    pub file: String,
    /// The 1-based line, or 0 for the whole file.
    pub line: u32,
    /// The mistake and its remedy.
    pub message: String,
}

impl std::error::Error for Problem {}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            0 => write!(f, "{}: {}", self.file, self.message),
            line => write!(f, "{}:{line}: {}", self.file, self.message),
        }
    }
}

impl Problem {
    fn new(file: &str, at: proc_macro2::Span, message: impl Into<String>) -> Self {
        Self {
            file: file.to_owned(),
            line: line_of(at),
            message: message.into(),
        }
    }

    fn of_file(file: &str, message: impl Into<String>) -> Self {
        Self {
            file: file.to_owned(),
            line: 0,
            message: message.into(),
        }
    }
}

/// Finds the public checks in the `text` of a spec.rs. `file` names it in error messages.
///
/// # Errors
///
/// Fails if the file has no checks, or has tests that the runner cannot call.
pub fn discover(file: &str, text: &str) -> Result<SpecFile, Vec<Problem>> {
    let parsed = parse(file, text).map_err(|problem| vec![problem])?;
    let (mut specs, mut patches, mut problems) = (Vec::new(), Vec::new(), Vec::new());
    for item in &parsed.items {
        match item {
            Item::Fn(function) => match spec(file, function) {
                Ok(Some((spec, test))) => {
                    patches.extend(callable(text, function, bytes(&test)));
                    specs.push(spec);
                }
                Ok(None) => {}
                Err(problem) => problems.push(problem),
            },
            Item::Mod(module) => problems.push(Problem::new(
                file,
                module.ident.span(),
                format!(
                    "`mod {}`: checks are found at the top level of this file only; move them out of the module",
                    module.ident
                ),
            )),
            _ => {}
        }
    }
    if specs.is_empty() && problems.is_empty() {
        problems.push(Problem::of_file(file, "has no check: write `#[test]` functions"));
    }
    if problems.is_empty() {
        Ok(SpecFile {
            text: patch(text, patches),
            specs,
        })
    } else {
        Err(problems)
    }
}

/// Returns the check that `function` defines and its test attribute, or `None` for a helper.
fn spec<'a>(file: &str, function: &'a ItemFn) -> Result<Option<(Spec, &'a Attribute)>, Problem> {
    let name = &function.sig.ident;
    let wrong = |message: String| Problem::new(file, name.span(), format!("`{name}` {message}"));
    let is_test = |attribute: &&Attribute| {
        attribute
            .path()
            .segments
            .last()
            .is_some_and(|last| last.ident == "test")
    };
    let Some(test) = function.attrs.iter().find(is_test) else {
        return Ok(None);
    };
    let flavor = Flavor::of(test).map_err(|error| Problem::new(file, error.span(), format!("`{name}`: {error}")))?;
    for attribute in &function.attrs {
        let known = ["doc", "allow", "expect"]
            .iter()
            .any(|known| attribute.path().is_ident(known));
        if attribute != test && !known {
            return Err(wrong(match attribute.path().get_ident().map(Ident::to_string).as_deref() {
                Some("should_panic") => {
                    "is a `should_panic` test: a panic is how a check fails; use `std::panic::catch_unwind` inside it".to_owned()
                }
                Some("ignore") => "is ignored: remove the test or its `#[ignore]`".to_owned(),
                _ => "has an attribute that the grader does not know: keep the test attribute and `allow` only".to_owned(),
            }));
        }
    }
    let signature = &function.sig;
    if !signature.inputs.is_empty() || signature.output != ReturnType::Default || !signature.generics.params.is_empty()
    {
        return Err(wrong(
            "must have no parameters and no return type; use `expect` instead of `?`".to_owned(),
        ));
    }
    match (flavor.is_async(), signature.asyncness.is_some()) {
        (true, false) => return Err(wrong("is a `tokio::test` but not `async`".to_owned())),
        (false, true) => return Err(wrong("is `async`: use `#[tokio::test]`".to_owned())),
        _ => {}
    }
    let header = Header::of(&function.attrs).map_err(wrong)?;
    Ok(Some((
        Spec {
            name: name.to_string(),
            line: line_of(name.span()),
            header,
            flavor,
        },
        test,
    )))
}

/// Returns the patches that make a check callable from the crate root.
fn callable(text: &str, function: &ItemFn, test: Range<usize>) -> Vec<Patch> {
    let mut patches = vec![(test.clone(), blank(&text[test]))];
    if let Visibility::Inherited = function.vis {
        let signature = &function.sig;
        let first = signature.asyncness.map_or(signature.fn_token.span, |token| token.span);
        let start = first.byte_range().start;
        patches.push((start..start, "pub ".to_owned()));
    }
    patches
}

/// Parses a file. Function bodies are skipped for speed, as discovery does not need them.
fn parse(file: &str, text: &str) -> Result<syn::File, Problem> {
    let wrong = |at, error: &dyn fmt::Display| Problem::new(file, at, format!("is not valid Rust: {error}"));
    let tokens: TokenStream = text.parse().map_err(|error: LexError| wrong(error.span(), &error))?;
    syn::parse2(without_bodies(tokens)).map_err(|error| wrong(error.span(), &error))
}

/// Empties the bodies of top-level functions.
fn without_bodies(tokens: TokenStream) -> TokenStream {
    let (mut is_function, mut is_argument) = (false, false);
    let emptied = tokens.into_iter().map(|token| match token {
        TokenTree::Group(body) if is_function && !is_argument && body.delimiter() == Delimiter::Brace => {
            is_function = false;
            let mut empty = Group::new(Delimiter::Brace, TokenStream::new());
            empty.set_span(body.span());
            TokenTree::Group(empty)
        }
        token => {
            match &token {
                TokenTree::Ident(word) => is_function |= word == "fn",
                // The `fn` began a function pointer type or a declaration without a body.
                TokenTree::Punct(mark) if mark.as_char() == ';' => is_function = false,
                _ => {}
            }
            // Braces in a signature enclose const arguments: `Buffer<{ SIZE }>`.
            is_argument = matches!(&token, TokenTree::Punct(mark) if ['<', ',', '='].contains(&mark.as_char()));
            token
        }
    });
    emptied.collect()
}

/// Returns the 1-based line of a span.
fn line_of(span: proc_macro2::Span) -> u32 {
    u32::try_from(span.start().line).unwrap_or(0)
}

#[cfg(test)]
mod tests;
