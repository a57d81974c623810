//! Matches and transcribes the rules of a macro, as in "Macros by example" of the Rust Reference.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{Delimiter, Spacing, TokenStream, TokenTree};
use syn::ext::IdentExt;
use syn::parse::discouraged::Speculative;
use syn::parse::{ParseStream, Parser};

use super::{delimit, one_line};
use crate::partial::names::words;

/// The operators that are one token for a macro, and several for `proc_macro2`.
const OPERATORS: &str =
    ":: -> => == != <= >= && || << >> += -= *= /= %= ^= &= |= <<= >>= .. ... ..= <-";

/// The fragments that a rule matched, by variable.
pub(super) type Captures = BTreeMap<String, Capture>;

/// The value of a variable.
pub(super) enum Capture {
    /// A fragment, and whether it needs parentheses to stay one operand.
    One(String, bool),
    /// One value for each repetition.
    Many(Vec<Capture>),
}

/// An element of either side of a rule.
enum Piece {
    Token(TokenTree),
    Group(Delimiter, Vec<Piece>),
    /// A name, and in a matcher its fragment specifier.
    Variable(String, String),
    /// The repeated pieces, the separator and the operator.
    Repeat(Vec<Piece>, Vec<Piece>, String),
}

/// Returns the transcriber of the first rule that matches `arguments`, and its captures.
pub(super) fn select(
    rules: TokenStream,
    arguments: &TokenStream,
) -> Option<(TokenStream, Captures)> {
    let sides = Vec::from_iter(rules.into_iter().filter_map(|token| match token {
        TokenTree::Group(group) => Some(group.stream()),
        _ => None,
    }));
    sides.chunks_exact(2).find_map(|rule| {
        let (matcher, mut captures) = (parse(rule[0].clone(), true), Captures::new());
        let parser = |input: ParseStream<'_>| take(&matcher, input, &mut captures);
        parser.parse2(arguments.clone()).ok()?;
        Some((rule[1].clone(), captures))
    })
}

/// Fills in `template`, and appends a suffix to its own variables that are in `renamed`.
pub(super) fn transcribe(
    template: &TokenStream,
    captures: &Captures,
    renamed: &BTreeSet<String>,
) -> Option<String> {
    let mut printer = Printer {
        captures,
        renamed,
        indices: Vec::new(),
    };
    printer.print(&parse(template.clone(), false), false)
}

fn parse(tokens: TokenStream, is_matcher: bool) -> Vec<Piece> {
    let tokens = Vec::from_iter(tokens);
    let (words, mut pieces, mut at) = (words(&tokens), Vec::new(), 0);
    while at < tokens.len() {
        let is_operator = |end: &usize| ["*", "+", "?"].contains(&words[*end].as_str());
        let (piece, length) = match (&tokens[at], tokens.get(at + 1).filter(|_| words[at] == "$")) {
            (_, Some(TokenTree::Ident(name))) => {
                let specifier = words
                    .get(at + 3)
                    .filter(|_| is_matcher)
                    .cloned()
                    .unwrap_or_default();
                (
                    Piece::Variable(name.to_string(), specifier),
                    if is_matcher { 4 } else { 2 },
                )
            }
            (_, Some(TokenTree::Group(group)))
                if let Some(end) = (at + 2..tokens.len()).find(is_operator) =>
            {
                // In `$(..)+*`, the first operator is the separator.
                let end = end
                    + usize::from(
                        end == at + 2 && words.get(end + 1).is_some_and(|next| next == "*"),
                    );
                let separator = tokens[at + 2..end]
                    .iter()
                    .cloned()
                    .map(Piece::Token)
                    .collect();
                let body = parse(group.stream(), is_matcher);
                (
                    Piece::Repeat(body, separator, words[end].clone()),
                    end + 1 - at,
                )
            }
            (TokenTree::Group(group), _) => (
                Piece::Group(group.delimiter(), parse(group.stream(), is_matcher)),
                1,
            ),
            (token, _) => (Piece::Token(token.clone()), 1),
        };
        pieces.push(piece);
        at += length;
    }
    pieces
}

/// Returns the names of the variables in `pieces`.
fn variables<'p>(pieces: &'p [Piece]) -> Vec<&'p String> {
    let inside = |piece: &'p Piece| match piece {
        Piece::Token(_) => Vec::new(),
        Piece::Variable(name, _) => vec![name],
        Piece::Group(_, body) | Piece::Repeat(body, ..) => variables(body),
    };
    pieces.iter().flat_map(inside).collect()
}

/// Consumes the input that `matcher` matches.
fn take(matcher: &[Piece], input: ParseStream<'_>, captures: &mut Captures) -> syn::Result<()> {
    for piece in matcher {
        match piece {
            Piece::Variable(name, specifier) => {
                drop(captures.insert(name.clone(), fragment(specifier, input)?))
            }
            Piece::Repeat(body, separator, operator) => {
                let mut rows = Vec::new();
                while !input.is_empty() && (rows.is_empty() || operator != "?") {
                    let (ahead, mut row) = (input.fork(), Captures::new());
                    let separator = if rows.is_empty() { &[] } else { &separator[..] };
                    let taken = take(separator, &ahead, &mut row)
                        .and_then(|()| take(body, &ahead, &mut row));
                    if taken.is_err() || ahead.cursor() == input.cursor() {
                        break;
                    }
                    input.advance_to(&ahead);
                    rows.push(row);
                }
                if rows.is_empty() && operator == "+" {
                    return Err(input.error("no repetition"));
                }
                for name in variables(body) {
                    let values = rows.iter_mut().filter_map(|row| row.remove(name));
                    captures.insert(name.clone(), Capture::Many(values.collect()));
                }
            }
            _ => match (piece, input.parse()?) {
                (Piece::Group(delimiter, body), TokenTree::Group(group))
                    if group.delimiter() == *delimiter =>
                {
                    (|input: ParseStream<'_>| take(body, input, captures))
                        .parse2(group.stream())?;
                }
                (Piece::Token(token), found) if token.to_string() == found.to_string() => {}
                _ => return Err(input.error("another token")),
            },
        }
    }
    Ok(())
}

fn fragment(specifier: &str, input: ParseStream<'_>) -> syn::Result<Capture> {
    let mut cursor = input.cursor();
    match specifier {
        "block" => drop(input.parse::<syn::Block>()?),
        "expr" | "expr_2021" => drop(input.parse::<syn::Expr>()?),
        "ident" if !input.peek(syn::Token![_]) => drop(syn::Ident::parse_any(input)?),
        "item" => drop(input.parse::<syn::Item>()?),
        "lifetime" => drop(input.parse::<syn::Lifetime>()?),
        "literal" => drop(input.parse::<syn::Lit>()?),
        "meta" => drop(input.parse::<syn::Meta>()?),
        "pat" => drop(syn::Pat::parse_multi_with_leading_vert(input)?),
        "pat_param" => drop(syn::Pat::parse_single(input)?),
        "path" => drop(input.parse::<syn::Path>()?),
        "ty" => drop(input.parse::<syn::Type>()?),
        "vis" => drop(input.parse::<syn::Visibility>()?),
        "stmt" => {
            while !input.is_empty() && !input.peek(syn::Token![;]) && !input.peek(syn::Token![,]) {
                input.parse::<TokenTree>()?;
            }
        }
        "tt" => {
            let mut text = String::new();
            while let TokenTree::Punct(punct) = input.parse()? {
                text.push(punct.as_char());
                let longer = input
                    .cursor()
                    .punct()
                    .map(|(next, _)| format!("{text}{next}"));
                let is_operator =
                    longer.is_some_and(|longer| OPERATORS.split(' ').any(|known| known == longer));
                if text != "'" && !(punct.spacing() == Spacing::Joint && is_operator) {
                    break;
                }
            }
        }
        _ => return Err(input.error("another fragment")),
    }
    let mut tokens = Vec::new();
    while cursor != input.cursor() {
        let (token, rest) = cursor
            .token_tree()
            .ok_or_else(|| input.error("the fragment splits a token"))?;
        tokens.push(token);
        cursor = rest;
    }
    let is_compound = tokens.len() > 1 && ["expr", "expr_2021", "literal"].contains(&specifier);
    Ok(Capture::One(
        one_line(tokens.into_iter().collect()),
        is_compound,
    ))
}

struct Printer<'a> {
    captures: &'a Captures,
    renamed: &'a BTreeSet<String>,
    /// The current index in each enclosing repetition.
    indices: Vec<usize>,
}

impl Printer<'_> {
    fn value(&self, name: &str) -> Option<&Capture> {
        let mut indices = self.indices.iter();
        indices.try_fold(self.captures.get(name)?, |capture, index| match capture {
            Capture::Many(values) => values.get(*index),
            Capture::One(..) => Some(capture),
        })
    }

    /// Attributes get no parentheses, because test names may derive from their text.
    fn print(&mut self, pieces: &[Piece], in_attribute: bool) -> Option<String> {
        let mut text = String::new();
        for piece in pieces {
            let before = text.trim_end();
            let next = match piece {
                Piece::Token(TokenTree::Ident(name))
                    if self.renamed.contains(&name.to_string()) =>
                {
                    let is_member = before.ends_with("::")
                        || (before.ends_with('.') && !before.ends_with(".."));
                    format!("{name}{} ", if is_member { "" } else { "_of_macro" })
                }
                Piece::Token(token) => one_line(token.clone().into()),
                Piece::Group(delimiter, body) => delimit(
                    *delimiter,
                    &self.print(body, in_attribute || before.ends_with('#'))?,
                ),
                Piece::Variable(name, _) => match self.value(name) {
                    Some(Capture::One(value, true)) if !in_attribute => format!(" ({value}) "),
                    Some(Capture::One(value, _)) => format!(" {value} "),
                    Some(Capture::Many(_)) => return None,
                    None if name == "crate" => " crate ".to_owned(),
                    // It belongs to a macro that this one defines.
                    None => format!(" ${name} "),
                },
                Piece::Repeat(body, separator, _) => {
                    let count =
                        variables(body)
                            .into_iter()
                            .find_map(|name| match self.value(name)? {
                                Capture::Many(values) => Some(values.len()),
                                Capture::One(..) => None,
                            })?;
                    let mut rows = Vec::new();
                    for index in 0..count {
                        self.indices.push(index);
                        rows.push(self.print(body, in_attribute)?);
                        self.indices.pop();
                    }
                    format!(
                        " {} ",
                        rows.join(&format!(" {} ", self.print(separator, false)?))
                    )
                }
            };
            text += &next;
        }
        Some(text)
    }
}
