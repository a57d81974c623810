//! Writes the format strings by which reports show steps as calls of the student's code.
//!
//! The text is the step's body with the arguments filled in: `unique(values)` becomes
//! `unique(&{argument_0:?})`.

use std::ops::Range;

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::ToTokens;
use syn::Type;

use super::check::{Check, Step};
use super::shape::{Shape, last_segment};

/// Returns the format string for a `step` of `check`.
pub(super) fn of(check: &Check, step: &Step) -> String {
    let variable = check.object.as_ref().map(variable_for).unwrap_or_default();
    let values: Vec<String> = step.shapes.iter().enumerate().map(placeholder).collect();

    let mut text = String::new();
    let expression = match &step.body {
        None => format!("{variable}.{}({})", step.name, values.join(", ")),
        Some(body) => {
            let mut words = Vec::new();
            for statement in &body.stmts {
                add_words(statement.to_token_stream(), false, &mut words);
            }
            for word in words.iter_mut().filter(|word| word.text == "self") {
                word.text.clone_from(&variable);
            }

            for (argument, value) in step.arguments.iter().zip(values) {
                let name = argument.name.to_string();
                if argument.is_mutable {
                    text += &format!("let mut {name} = {value}; ");
                } else if !substitute(&mut words, &name, &value) {
                    text += &format!("let {name} = {value}; ");
                }
            }

            let is_block = body.stmts.len() > 1 && matches!(step.result, Shape::Object);
            if is_block {
                format!("{{{{ {} }}}}", join(&words))
            } else {
                join(&words)
            }
        }
    };

    let is_constructor = check.object.is_some() && step.receiver.is_none();
    let statement = match &step.result {
        _ if is_constructor => format!("let mut {variable} = {expression};"),
        Shape::Object => format!("{variable} = {expression};"),
        _ if step.output.is_none() => format!("{};", expression.trim_end_matches(';')),
        _ => expression,
    };
    text + &statement
}

/// Returns `ring_buffer` for `RingBuffer<u8>`.
fn variable_for(object: &Type) -> String {
    let name =
        last_segment(object).map_or("Object".to_owned(), |segment| segment.ident.to_string());
    snake_case(&name)
}

fn snake_case(name: &str) -> String {
    let mut variable = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !variable.is_empty() {
            variable.push('_');
        }
        variable.extend(letter.to_lowercase());
    }
    variable
}

fn placeholder((index, shape): (usize, &Shape)) -> String {
    let borrow = match shape {
        Shape::Reference { target, .. } if matches!(**target, Shape::Str) => "",
        Shape::Reference {
            is_mutable: true, ..
        } => "&mut ",
        Shape::Reference { .. } => "&",
        _ => "",
    };
    format!("{borrow}{{argument_{index}:?}}")
}

/// A token or a bracket, as a part of a format string.
struct Word {
    text: String,
    place: Range<usize>,
    /// Whether it is directly in braces, where a name may be that of a field.
    is_in_braces: bool,
}

fn add_words(tokens: TokenStream, is_in_braces: bool, words: &mut Vec<Word>) {
    let word = |text: &str, span: proc_macro2::Span| Word {
        text: text.replace('{', "{{").replace('}', "}}"),
        place: span.byte_range(),
        is_in_braces,
    };

    for token in tokens {
        let TokenTree::Group(group) = &token else {
            words.push(word(&token.to_string(), token.span()));
            continue;
        };

        let (open, close) = match group.delimiter() {
            Delimiter::Parenthesis => ("(", ")"),
            Delimiter::Brace => ("{", "}"),
            Delimiter::Bracket => ("[", "]"),
            Delimiter::None => ("", ""),
        };
        words.push(word(open, group.span_open()));
        add_words(group.stream(), open == "{", words);
        words.push(word(close, group.span_close()));
    }
}

/// Replaces the variable `name` by `value` if it occurs just once. Returns whether it did.
fn substitute(words: &mut [Word], name: &str, value: &str) -> bool {
    let positions: Vec<usize> = (0..words.len())
        .filter(|index| words[*index].text == name)
        .collect();
    let [position] = positions[..] else {
        return false;
    };

    let is_receiver = words.get(position + 1).is_some_and(|next| next.text == ".");
    if words[position].is_in_braces || (is_receiver && value.starts_with('&')) {
        return false;
    }
    words[position].text = value.to_owned();
    true
}

/// Joins words on one line, with a space wherever the source has a gap.
fn join(words: &[Word]) -> String {
    let mut text = String::new();
    let mut previous_end = None;
    for word in words {
        let has_gap = previous_end.is_some_and(|end| end < word.place.start);
        if has_gap && !text.ends_with(['(', '[']) && ![".", ")", "]"].contains(&word.text.as_str())
        {
            text.push(' ');
        }
        text += &word.text;
        previous_end = Some(word.place.end);
    }
    text
}
