//! Indexes the identifiers in a source file, including those in macro arguments.

use std::ops::Range;

use proc_macro2::{TokenStream, TokenTree};

/// The identifiers of a text, in order.
#[derive(Debug)]
pub(super) struct Names(Vec<Name>);

/// One identifier.
#[derive(Debug)]
pub(super) struct Name {
    /// Its byte range.
    pub bytes: Range<usize>,
    /// Its text.
    pub text: String,
    /// Whether it is looked up in the file's scope, unlike `.name`, `x::name` and `'name`.
    pub starts_path: bool,
}

impl Names {
    /// Collects the identifiers in `tokens`.
    pub fn of(tokens: TokenStream) -> Self {
        let mut names = Vec::new();
        collect(tokens, &mut names);
        Self(names)
    }

    /// Returns the identifiers in a byte range, in order.
    pub fn within(&self, bytes: &Range<usize>) -> impl Iterator<Item = &Name> {
        let first = self.0.partition_point(|name| name.bytes.start < bytes.start);
        let end = bytes.end;
        self.0[first..].iter().take_while(move |name| name.bytes.end <= end)
    }
}

fn collect(tokens: TokenStream, names: &mut Vec<Name>) {
    let mut before = [' ', ' '];
    for token in tokens {
        let mut last = ' ';
        match token {
            TokenTree::Group(group) => collect(group.stream(), names),
            TokenTree::Ident(ident) => {
                let starts_path = !matches!(before, [':', ':'] | [_, '.'] | [_, '\'']) || before == ['.', '.'];
                names.push(Name {
                    bytes: ident.span().byte_range(),
                    text: ident.to_string(),
                    starts_path,
                });
            }
            TokenTree::Punct(punct) => last = punct.as_char(),
            TokenTree::Literal(_) => {}
        }
        before = [before[1], last];
    }
}

/// Returns whether `name` is capitalized like a type, trait, variant or constant. A lowercase name
/// may also be an unrelated local variable or method.
pub(super) fn is_distinctive(name: &str) -> bool {
    name.starts_with(|c: char| c.is_uppercase())
}
