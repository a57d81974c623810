//! Indexes the identifiers in a source file, including those in macro arguments.
//!
//! Macro arguments have no syntax tree, so the role of an identifier is guessed from the tokens
//! around it. In `let max = cmp::max(a, b);` the first `max` is a [`Usage::Pattern`], `cmp` is a
//! [`Usage::Prefix`], the second `max` is a [`Usage::Call`], and `a` is a [`Usage::Value`].

use std::ops::Range;

use proc_macro2::{TokenStream, TokenTree};
use syn::ext::IdentExt;

use super::token_text::words;

/// All identifiers of a source text, in order of appearance.
#[derive(Debug)]
pub(super) struct Identifiers(Vec<Identifier>);

/// One occurrence of an identifier or keyword.
#[derive(Debug)]
pub(super) struct Identifier {
    /// The identifier's byte range.
    pub(super) bytes: Range<usize>,
    /// The identifier's text, without `r#`.
    pub(super) text: String,
    /// Whether the identifier starts a path, and so is looked up in the file's scope. This is
    /// `false` for `name` in `.name`, `x::name` and `'name`.
    pub(super) starts_path: bool,
    /// The identifier's role, guessed from the neighbouring tokens.
    pub(super) usage: Usage,
}

/// The role of an identifier.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Usage {
    /// The name of a called function, as in `name(..)` or `name::<T>`.
    Call,
    /// The name of a called macro, as in `name!(..)`.
    Macro,
    /// A segment of a path other than the last, as in `name::item`.
    Prefix,
    /// A pattern, which binds a variable unless a constant or variant has that name.
    Pattern,
    /// Any other use, such as a variable in an expression.
    Value,
}

/// The kind of place in which a group of tokens stands, such as a pattern or the arguments of
/// `matches!`.
#[derive(Debug, Clone, Copy, Default)]
struct Context {
    /// Whether the tokens are part of a pattern, like `x` in `let Some(x)`.
    in_pattern: bool,
    /// Whether the tokens are the arguments of a macro such as `matches!` or `assert_matches!`.
    in_matches: bool,
}

impl Identifiers {
    /// Collects the identifiers in `tokens`.
    pub(super) fn of(tokens: TokenStream) -> Self {
        let mut identifiers = Vec::new();
        collect(tokens, Context::default(), &mut identifiers);
        Self(identifiers)
    }

    /// Returns all identifiers, in order.
    pub(super) fn all(&self) -> &[Identifier] {
        &self.0
    }

    /// Returns the identifiers in a byte range, in order.
    pub(super) fn within(
        &self,
        bytes: &Range<usize>,
    ) -> impl Iterator<Item = &Identifier> + use<'_> {
        let first = self
            .0
            .partition_point(|identifier| identifier.bytes.start < bytes.start);
        let end = bytes.end;
        self.0[first..]
            .iter()
            .take_while(move |identifier| identifier.bytes.end <= end)
    }
}

/// Appends the identifiers in `stream`, and in the groups nested in `stream`, to `identifiers`. The
/// role of each identifier is guessed from its neighbours, because macro arguments have no syntax
/// tree. `context` says whether `stream` is inside a pattern or a call of `matches!`.
fn collect(stream: TokenStream, context: Context, identifiers: &mut Vec<Identifier>) {
    let tokens = Vec::from_iter(stream);

    let words = words(&tokens);
    let is_pattern = mark_patterns(&words, context);

    for (at, token) in tokens.iter().enumerate() {
        let in_pattern = context.in_pattern || is_pattern[at];
        let previous = word_near(&words, at, -1);
        match token {
            TokenTree::Group(group) => {
                // The group holds the arguments of a macro such as `matches!` or `assert_matches!`.
                let in_matches = previous == "!" && word_near(&words, at, -2).ends_with("matches");
                let inner = Context {
                    in_pattern,
                    in_matches,
                };
                collect(group.stream(), inner, identifiers);
            }
            TokenTree::Ident(ident) => identifiers.push(Identifier {
                bytes: ident.span().byte_range(),
                text: ident.unraw().to_string(),
                // After these words, an identifier continues a path, or names a field, a method, a
                // lifetime, a macro variable or a new function.
                starts_path: !matches!(previous, "::" | "." | "'" | "$" | "fn"),
                usage: guess_usage(&words, at, in_pattern),
            }),
            _ => {}
        }
    }
}

/// Guesses the role of the identifier `words[at]` from its neighbours. `words` has the text of each
/// token, and `in_pattern` says whether the identifier is known to be in a pattern.
fn guess_usage(words: &[String], at: usize, in_pattern: bool) -> Usage {
    let previous = word_near(words, at, -1);
    let next = word_near(words, at, 1);

    // `name: Type`, `|name|` and `for name`.
    let declares_variable = !is_capitalized(&words[at])
        && (matches!(next, ":" | "|") || matches!(previous, "|" | "for"));

    match next {
        "(" => Usage::Call,
        // `::` is two tokens, so the `<` of `name::<T>` is the third one.
        "::" if word_near(words, at, 3) == "<" => Usage::Call,
        "::" => Usage::Prefix,
        "!" => Usage::Macro,
        "{" => Usage::Value,
        _ if in_pattern || declares_variable => Usage::Pattern,
        _ => Usage::Value,
    }
}

/// Returns the word at index `at + distance`, or an empty string if there is no such word.
fn word_near(words: &[String], at: usize, distance: isize) -> &str {
    match words.get(at.wrapping_add_signed(distance)) {
        Some(word) => word,
        None => "",
    }
}

/// Returns for each of the `words` whether the word is part of a pattern. A pattern follows `let`,
/// precedes the `=>` of a match arm, or is the second argument of `matches!`.
///
/// `words` has the text of each token. A whole group in braces is the single word `{`. `context`
/// says whether the tokens are the arguments of `matches!`.
fn mark_patterns(words: &[String], context: Context) -> Vec<bool> {
    let mut is_pattern = vec![false; words.len()];
    let mut in_pattern = false;
    // An arm is only recognized at its `=>`, so remember where it would have started.
    let mut arm_start = 0;

    for (at, word) in words.iter().enumerate() {
        match word.as_str() {
            "let" => in_pattern = true,
            // A pattern ends at an initializer, a type or a guard.
            "=" | ":" | "if" => in_pattern = false,
            "=>" => is_pattern[arm_start..at].fill(true),
            "," | ";" => {
                // Among the arguments of `matches!`, the pattern follows the comma.
                in_pattern = context.in_matches;
                arm_start = at + 1;
            }
            "{" => {
                // Braces end the previous arm, unless they are those of `Point { x, y } =>`.
                let is_struct_pattern = matches!(word_near(words, at, 1), "=>" | "=" | "|" | "if");
                if !is_struct_pattern {
                    arm_start = at + 1;
                }
            }
            _ => {}
        }
        is_pattern[at] = in_pattern;
    }
    is_pattern
}

/// Returns whether `name` is capitalized like a type, trait, variant or constant. A lowercase name
/// may also be an unrelated local variable or method.
pub(super) fn is_capitalized(name: &str) -> bool {
    name.starts_with(char::is_uppercase)
}
