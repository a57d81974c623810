//! Fills in the right side of a macro's rule with the values that its left side captured.
//!
//! If `value` has captured `1` and `2 + 3`, then `$(check($value * 2);)*` becomes
//! `check(1 * 2); check((2 + 3) * 2);`.

use std::collections::BTreeSet;

use proc_macro2::{TokenStream, TokenTree};
use syn::ext::IdentExt;

use super::pieces::{Piece, Repetition, Side, parse, variables};
use super::rule_matching::{Capture, Captures};
use crate::partial::token_text::{delimit, one_line};

/// Returns the expansion of a `macro_rules!` rule: its right side, `template`, with each `$name`
/// replaced by the value in `captures`. A local variable of the template gets the suffix
/// `_of_macro` if its name is in `renamed`.
///
/// Returns `None` if the repetitions in the template do not fit the captured lists.
pub(super) fn transcribe(
    template: &TokenStream,
    captures: &Captures,
    renamed: &BTreeSet<String>,
) -> Option<String> {
    let mut printer = Printer {
        captures,
        renamed,
        rounds: Vec::new(),
    };
    printer.print(&parse(template.clone(), Side::Transcriber), Context::Code)
}

/// The kind of place in which a macro's expansion is printed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Context {
    Code,
    /// The inside of an attribute. Substituted expressions get no parentheses here, because test
    /// names may derive from an attribute's text.
    Attribute,
}

struct Printer<'a> {
    captures: &'a Captures,
    renamed: &'a BTreeSet<String>,
    /// The current iteration of each enclosing `$(..)` repetition, outermost first.
    rounds: Vec<usize>,
}

impl Printer<'_> {
    /// Returns the expansion of `pieces`, from the right side of a macro's rule, as one line of
    /// code. Returns `None` if the repetitions in `pieces` do not fit the values of the macro's
    /// variables.
    fn print(&mut self, pieces: &[Piece], context: Context) -> Option<String> {
        let mut text = String::new();
        for piece in pieces {
            let preceding = text.trim_end();
            let printed = match piece {
                Piece::Token(token) => self.print_token(token, preceding),
                Piece::Group(delimiter, body) => {
                    let inner_context = if preceding.ends_with('#') {
                        Context::Attribute
                    } else {
                        context
                    };
                    delimit(*delimiter, &self.print(body, inner_context)?)
                }
                Piece::Variable { name, .. } => self.print_variable(name, context)?,
                Piece::Repetition(repetition) => self.print_repetition(repetition, context)?,
            };
            text += &printed;
        }
        Some(text)
    }

    /// Returns the text of a `token` of a macro's right side, which follows the text `preceding`. A
    /// local variable that clashes with a variable of the caller is renamed.
    fn print_token(&self, token: &TokenTree, preceding: &str) -> String {
        // `path::name` and `value.name` are not variables, but `0..name` is one.
        let is_member =
            preceding.ends_with("::") || (preceding.ends_with('.') && !preceding.ends_with(".."));

        match token {
            TokenTree::Ident(name)
                if !is_member && self.renamed.contains(&name.unraw().to_string()) =>
            {
                format!("{name}_of_macro ")
            }
            _ => one_line(token.clone().into()),
        }
    }

    /// Returns the code to substitute for the macro variable `$name`. Returns `None` if the value
    /// is a list, which can only be used inside a repetition.
    fn print_variable(&self, name: &str, context: Context) -> Option<String> {
        match self.value(name) {
            Some(Capture::One {
                text,
                needs_parentheses,
            }) => {
                if *needs_parentheses && context == Context::Code {
                    Some(format!(" ({text}) "))
                } else {
                    Some(format!(" {text} "))
                }
            }
            Some(Capture::Many(_)) => None,
            None if name == "crate" => Some(" crate ".to_owned()),
            // An unknown variable belongs to a macro that this macro defines, so it stays.
            None => Some(format!(" ${name} ")),
        }
    }

    /// Expands a `$(..)` repetition: prints its body once for each value of the body's first
    /// variable that is a list. Returns `None` if no variable of the body is a list.
    fn print_repetition(&mut self, repetition: &Repetition, context: Context) -> Option<String> {
        let count = self.count_rounds(&repetition.body)?;

        let mut rows = Vec::new();
        for round in 0..count {
            self.rounds.push(round);
            rows.push(self.print(&repetition.body, context)?);
            self.rounds.pop();
        }

        let separator = self.print(&repetition.separator, Context::Code)?;
        Some(format!(" {} ", rows.join(&format!(" {separator} "))))
    }

    /// Returns how often a `$(..)` repetition with this `body` repeats: the length of the first
    /// list among the values of the body's variables.
    fn count_rounds(&self, body: &[Piece]) -> Option<usize> {
        for name in variables(body) {
            if let Some(Capture::Many(values)) = self.value(name) {
                return Some(values.len());
            }
        }
        None
    }

    /// Returns the value of the macro variable `$name` in the current iteration of each enclosing
    /// repetition. A variable that was captured outside a repetition has the same value in all
    /// iterations.
    fn value(&self, name: &str) -> Option<&Capture> {
        let mut capture = self.captures.get(name)?;
        for &round in &self.rounds {
            if let Capture::Many(values) = capture {
                capture = values.get(round)?;
            }
        }
        Some(capture)
    }
}
