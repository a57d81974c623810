//! Reads the declarations in an exercise's Rust files: hidden checks and shims, and the doc
//! comments of tests.
//!
//! No code runs, so a submission cannot change the set of checks.

use std::fmt;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};

mod functions;
mod header;
mod hidden;
mod shims;

pub use functions::{Documented, functions};
pub use header::Header;
pub use hidden::hidden_checks;
pub use shims::shims;

/// A mistake in an exercise's files.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    /// The file's path.
    pub(crate) file: String,
    /// The 1-based line, or 0 for the whole file.
    pub(crate) line: u32,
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

    fn invalid_rust(file: &str, at: proc_macro2::Span, error: &dyn fmt::Display) -> Self {
        Self::new(file, at, format!("is not valid Rust: {error}"))
    }

    fn of_file(file: &str, message: impl Into<String>) -> Self {
        Self {
            file: file.to_owned(),
            line: 0,
            message: message.into(),
        }
    }
}

/// Parses a file. Function bodies are skipped for speed, as discovery does not need them.
fn parse(file: &str, text: &str) -> Result<syn::File, Problem> {
    let tokens = text
        .parse::<TokenStream>()
        .map_err(|error| Problem::invalid_rust(file, error.span(), &error))?;
    syn::parse2(without_bodies(tokens))
        .map_err(|error| Problem::invalid_rust(file, error.span(), &error))
}

/// Empties the bodies of top-level functions, so that parsing is faster: `fn f() { 1 }` becomes `fn
/// f() {}`.
fn without_bodies(tokens: TokenStream) -> TokenStream {
    // True from the keyword `fn` until the function's body.
    let mut is_in_signature = false;
    // Braces after `<`, `,` or `=` enclose a const argument, as in `Buffer<{ SIZE }>`.
    let mut expects_argument = false;

    let mut kept = Vec::new();
    for token in tokens {
        if let TokenTree::Group(body) = &token
            && body.delimiter() == Delimiter::Brace
            && is_in_signature
            && !expects_argument
        {
            let mut empty = Group::new(Delimiter::Brace, TokenStream::new());
            empty.set_span(body.span());
            kept.push(TokenTree::Group(empty));
            is_in_signature = false;
            continue;
        }

        match &token {
            TokenTree::Ident(word) if word == "fn" => is_in_signature = true,
            // The `fn` began a function pointer type or a declaration without a body.
            TokenTree::Punct(mark) if mark.as_char() == ';' => is_in_signature = false,
            _ => {}
        }
        expects_argument =
            matches!(&token, TokenTree::Punct(mark) if "<,=".contains(mark.as_char()));
        kept.push(token);
    }
    kept.into_iter().collect()
}

/// Returns the 1-based line of a span.
fn line_of(span: proc_macro2::Span) -> u32 {
    u32::try_from(span.start().line).unwrap_or(0)
}

#[cfg(test)]
mod tests;
