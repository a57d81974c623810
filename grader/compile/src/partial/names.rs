//! Indexes the identifiers in a source file, including those in macro arguments.

use std::ops::Range;

use proc_macro2::{Delimiter, Spacing, TokenStream, TokenTree};

/// The path of a module from the crate's root.
pub(super) type Module = Vec<String>;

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
    /// Its role, judged by the neighbouring tokens.
    pub usage: Usage,
}

/// The role of an identifier.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Usage {
    /// `name(..)` or `name::<T>`.
    Call,
    /// `name!(..)`.
    Macro,
    /// `name::item`.
    Prefix,
    /// A pattern, which binds a variable unless a constant or variant has that name.
    Pattern,
    /// Any other.
    Value,
}

impl Names {
    /// Collects the identifiers in `tokens`.
    pub fn of(tokens: TokenStream) -> Self {
        let mut names = Vec::new();
        collect(tokens, false, false, &mut names);
        Self(names)
    }

    /// Returns all identifiers, in order.
    pub fn all(&self) -> impl Iterator<Item = &Name> {
        self.0.iter()
    }

    /// Returns the identifiers in a byte range, in order.
    pub fn within(&self, bytes: &Range<usize>) -> impl Iterator<Item = &Name> + use<'_> {
        let first = self
            .0
            .partition_point(|name| name.bytes.start < bytes.start);
        let end = bytes.end;
        self.0[first..]
            .iter()
            .take_while(move |name| name.bytes.end <= end)
    }
}

fn collect(tokens: TokenStream, in_pattern: bool, in_matches: bool, names: &mut Vec<Name>) {
    let tokens = Vec::from_iter(tokens);
    let words = words(&tokens);
    let word = |at: usize| words.get(at).map_or("", String::as_str);
    let patterns = patterns(&words, in_matches);
    for (at, token) in tokens.iter().enumerate() {
        let (before, in_pattern) = (word(at.wrapping_sub(1)), in_pattern || patterns[at]);
        match token {
            TokenTree::Group(group) => {
                let in_matches = before == "!" && word(at.wrapping_sub(2)).ends_with("matches");
                collect(group.stream(), in_pattern, in_matches, names);
            }
            TokenTree::Ident(ident) => {
                let is_lowercase = !is_distinctive(word(at));
                let usage = match (word(at + 1), word(at + 3)) {
                    ("(", _) | ("::", "<") => Usage::Call,
                    ("::", _) => Usage::Prefix,
                    ("!", _) => Usage::Macro,
                    ("{", _) => Usage::Value,
                    (":" | "|", _) if is_lowercase => Usage::Pattern,
                    _ if in_pattern || (is_lowercase && matches!(before, "|" | "for")) => {
                        Usage::Pattern
                    }
                    _ => Usage::Value,
                };
                names.push(Name {
                    bytes: ident.span().byte_range(),
                    text: ident.to_string(),
                    starts_path: !matches!(before, "::" | "." | "'" | "$" | "fn"),
                    usage,
                });
            }
            _ => {}
        }
    }
}

/// Returns a text for each token: a group's opening delimiter, or the token itself. Both halves of
/// `::`, `..`, `=>`, `==` and `!=` get the whole operator.
pub(super) fn words(tokens: &[TokenTree]) -> Vec<String> {
    let word = |token: &TokenTree| match token {
        TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => "{".to_owned(),
        TokenTree::Group(group) if group.delimiter() == Delimiter::Bracket => "[".to_owned(),
        TokenTree::Group(_) => "(".to_owned(),
        _ => token.to_string(),
    };
    let mut words: Vec<_> = tokens.iter().map(word).collect();
    for at in 1..tokens.len() {
        if matches!(&tokens[at - 1], TokenTree::Punct(punct) if punct.spacing() == Spacing::Joint) {
            let pair = words[at - 1..=at].concat();
            if ["::", "..", "=>", "==", "!="].contains(&pair.as_str()) {
                words[at - 1..=at].fill(pair);
            }
        }
    }
    words
}

/// Marks the tokens that follow `let`, precede `=>`, or are the second argument of `matches!`.
fn patterns(words: &[String], in_matches: bool) -> Vec<bool> {
    let mut marks = vec![false; words.len()];
    let (mut is_open, mut arm) = (false, 0);
    for (at, word) in words.iter().enumerate() {
        let is_struct_pattern = || {
            matches!(
                words.get(at + 1).map(String::as_str),
                Some("=>" | "=" | "|" | "if")
            )
        };
        match word.as_str() {
            "let" => is_open = true,
            "=>" => marks[arm..at].fill(true),
            "=" | ":" | "if" => is_open = false,
            "," | ";" => (is_open, arm) = (in_matches, at + 1),
            "{" if !is_struct_pattern() => arm = at + 1,
            _ => {}
        }
        marks[at] = is_open;
    }
    marks
}

/// Returns whether `name` is capitalized like a type, trait, variant or constant. A lowercase name
/// may also be an unrelated local variable or method.
pub(super) fn is_distinctive(name: &str) -> bool {
    name.starts_with(|c: char| c.is_uppercase())
}
