//! Finds the rule of a macro that matches a call, and captures the values of its variables.
//!
//! Matching `$name:ident: $($value:expr),*` against `sums: 1, 2 + 3` captures `sums` for `name`,
//! and the list of `1` and `2 + 3` for `value`. Repetitions are greedy.

use std::collections::BTreeMap;

use proc_macro2::{Spacing, TokenStream, TokenTree};
use syn::Token;
use syn::ext::IdentExt;
use syn::parse::discouraged::Speculative;
use syn::parse::{ParseStream, Parser};

use super::pieces::{Piece, Repetition, Side, parse, variables};
use crate::partial::token_text::one_line;

/// The operators that are one token for a macro, and several for `proc_macro2`.
const OPERATORS: &[&str] = &[
    "::", "->", "=>", "==", "!=", "<=", ">=", "&&", "||", "<<", ">>", "+=", "-=", "*=", "/=", "%=",
    "^=", "&=", "|=", "<<=", ">>=", "..", "...", "..=", "<-",
];

/// The code that each variable of a `macro_rules!` rule has matched, by the variable's name.
pub(super) type Captures = BTreeMap<String, Capture>;

/// The code that one variable of a `macro_rules!` rule has matched.
pub(super) enum Capture {
    /// One piece of code, such as an expression or an identifier.
    One {
        /// The matched tokens, on one line.
        text: String,
        /// Whether the code needs parentheses to stay one operand, like `2 + 3` in `$value * 2`.
        needs_parentheses: bool,
    },
    /// One value for each iteration of a `$(..)` repetition.
    Many(Vec<Capture>),
}

/// Finds the first of a macro's `rules` that matches the `arguments` of a call. Returns the rule's
/// right side, and the code that each of the rule's variables has matched.
pub(super) fn select_rule(
    rules: TokenStream,
    arguments: &TokenStream,
) -> Option<(TokenStream, Captures)> {
    // Rules look like `(matcher) => { transcriber };`, so their groups alternate.
    let mut sides = Vec::new();
    for token in rules {
        if let TokenTree::Group(group) = token {
            sides.push(group.stream());
        }
    }

    let (rules, _) = sides.as_chunks::<2>();
    for [matcher, transcriber] in rules {
        let pieces = parse(matcher.clone(), Side::Matcher);
        let mut captures = Captures::new();
        if match_all(&pieces, arguments.clone(), &mut captures).is_ok() {
            return Some((transcriber.clone(), captures));
        }
    }
    None
}

/// Matches `pieces`, the left side of a macro's rule, against all of `tokens`, and adds the values
/// of the variables to `captures`. Fails if tokens are left over.
fn match_all(pieces: &[Piece], tokens: TokenStream, captures: &mut Captures) -> syn::Result<()> {
    let parser = |input: ParseStream<'_>| match_pieces(pieces, input, captures);
    parser.parse2(tokens)
}

/// Matches `pieces`, from the left side of a `macro_rules!` rule, against the start of a call's
/// arguments, `input`. Consumes the matched tokens, and adds the code that each `$variable` has
/// matched to `captures`. Fails if the input does not match.
fn match_pieces(
    pieces: &[Piece],
    input: ParseStream<'_>,
    captures: &mut Captures,
) -> syn::Result<()> {
    for piece in pieces {
        match piece {
            Piece::Variable { name, specifier } => {
                captures.insert(name.clone(), capture_fragment(specifier, input)?);
            }
            Piece::Repetition(repetition) => match_repetition(repetition, input, captures)?,
            Piece::Group(delimiter, body) => match input.parse()? {
                TokenTree::Group(group) if group.delimiter() == *delimiter => {
                    match_all(body, group.stream(), captures)?;
                }
                _ => return Err(input.error("another token")),
            },
            Piece::Token(expected) => {
                let actual: TokenTree = input.parse()?;
                if actual.to_string() != expected.to_string() {
                    return Err(input.error("another token"));
                }
            }
        }
    }
    Ok(())
}

/// Matches a `$(..)` repetition of a `macro_rules!` rule against the start of `input`, as often as
/// possible, and consumes the matched tokens. Each match of the repetition's body is one round.
///
/// For each `$variable` in the body, `captures` gets a list with one value for each round. Fails if
/// the operator is `+` and nothing matches.
fn match_repetition(
    repetition: &Repetition,
    input: ParseStream<'_>,
    captures: &mut Captures,
) -> syn::Result<()> {
    let mut rounds: Vec<Captures> = Vec::new();
    while !input.is_empty() {
        // A round that fails halfway must consume nothing, so try the round on a fork. Every round
        // but the first starts with the separator.
        let fork = input.fork();
        let mut round = Captures::new();
        if !rounds.is_empty() && match_pieces(&repetition.separator, &fork, &mut round).is_err() {
            break;
        }
        let is_match = match_pieces(&repetition.body, &fork, &mut round).is_ok();

        // A body that matches no tokens would repeat forever.
        let has_advanced = fork.cursor() != input.cursor();
        if !is_match || !has_advanced {
            break;
        }

        input.advance_to(&fork);
        rounds.push(round);
        if repetition.operator == "?" {
            break;
        }
    }
    if rounds.is_empty() && repetition.operator == "+" {
        return Err(input.error("no repetition"));
    }

    for name in variables(&repetition.body) {
        let values = rounds.iter_mut().filter_map(|round| round.remove(name));
        captures.insert(name.clone(), Capture::Many(values.collect()));
    }
    Ok(())
}

/// Consumes from `input` the code that a macro variable with this `specifier`, such as `expr`,
/// matches. Returns the text of that code.
fn capture_fragment(specifier: &str, input: ParseStream<'_>) -> syn::Result<Capture> {
    let mut cursor = input.cursor();
    skip_fragment(specifier, input)?;
    let end = input.cursor();

    let mut tokens = Vec::new();
    while cursor != end {
        let Some((token, rest)) = cursor.token_tree() else {
            return Err(input.error("the fragment splits a token"));
        };
        tokens.push(token);
        cursor = rest;
    }

    // A literal has two tokens if it is negative.
    let is_operand = ["expr", "expr_2021", "literal"].contains(&specifier);
    Ok(Capture::One {
        needs_parentheses: is_operand && tokens.len() > 1,
        text: one_line(tokens.into_iter().collect()),
    })
}

/// Advances `input` past the code that a macro variable with this `specifier`, such as `expr`,
/// matches. Fails if `input` does not start with such code.
fn skip_fragment(specifier: &str, input: ParseStream<'_>) -> syn::Result<()> {
    match specifier {
        "block" => input.parse::<syn::Block>().map(drop),
        "expr" | "expr_2021" => input.parse::<syn::Expr>().map(drop),
        "ident" if !input.peek(Token![_]) => syn::Ident::parse_any(input).map(drop),
        "item" => input.parse::<syn::Item>().map(drop),
        "lifetime" => input.parse::<syn::Lifetime>().map(drop),
        "literal" => input.parse::<syn::Lit>().map(drop),
        "meta" => input.parse::<syn::Meta>().map(drop),
        "pat" => syn::Pat::parse_multi_with_leading_vert(input).map(drop),
        "pat_param" => syn::Pat::parse_single(input).map(drop),
        "path" => input.parse::<syn::Path>().map(drop),
        "stmt" => skip_statement(input),
        "tt" => skip_token_tree(input),
        "ty" => input.parse::<syn::Type>().map(drop),
        "vis" => input.parse::<syn::Visibility>().map(drop),
        _ => Err(input.error("another fragment")),
    }
}

/// Advances `input` to the next `;` or `,`, which a `stmt` fragment does not include.
fn skip_statement(input: ParseStream<'_>) -> syn::Result<()> {
    while !input.is_empty() && !input.peek(Token![;]) && !input.peek(Token![,]) {
        input.parse::<TokenTree>()?;
    }
    Ok(())
}

/// Advances `input` past one token tree. As in a macro's `tt` fragment, a lifetime or one of the
/// [`OPERATORS`] counts as a single token.
fn skip_token_tree(input: ParseStream<'_>) -> syn::Result<()> {
    let mut operator = String::new();
    while let TokenTree::Punct(punct) = input.parse()? {
        operator.push(punct.as_char());

        let starts_lifetime = operator == "'";
        let operator_continues = match input.cursor().punct() {
            Some((next, _)) if punct.spacing() == Spacing::Joint => {
                OPERATORS.contains(&format!("{operator}{next}").as_str())
            }
            _ => false,
        };
        if !starts_lifetime && !operator_continues {
            break;
        }
    }
    Ok(())
}
