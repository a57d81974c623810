//! Writes the format strings by which reports show steps as calls of the student's code.
//!
//! The text is the step's body with the arguments filled in: `unique(values)` becomes
//! `unique(&{argument_0:?})`.

use std::ops::Range;

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::ToTokens;
use syn::{Block, Type};

use super::check::{Check, Step};
use super::shape::Shape;
use super::syntax::last_segment;

/// Returns the format string by which a report shows a `step` of `check` as Rust code, such as
/// `stack.push({argument_0:?});`. The judge later fills in the values of the arguments.
pub(super) fn of(check: &Check, step: &Step) -> String {
    // A check may construct an "object", such as a stack, and then call its methods. This is the
    // name by which the report refers to that object. Empty if there is no object.
    let variable = check.object.as_ref().map(variable_for).unwrap_or_default();

    // A report shows the final value of a `&mut` argument under the argument's name, so the call
    // declares a variable of that name. A shape describes the type of an argument.
    let mut declarations = String::new();
    let mut placeholders = Vec::new();
    for (index, shape) in step.shapes.iter().enumerate() {
        if step.changed.contains(&index) && shape.is_mutable_reference() {
            let name = &step.arguments[index].name;
            declarations += &format!("let mut {name} = {{argument_{index}:?}}; ");
            placeholders.push(format!("&mut {name}"));
        } else {
            placeholders.push(placeholder(index, shape));
        }
    }

    // A step with a body in `checks.rs` is shown as that body. A step without a body calls the
    // object's method of the same name.
    let Call {
        bindings,
        expression,
    } = match &step.body {
        Some(body) => Call::of_body(step, body, &variable, &placeholders),
        None => Call {
            bindings: String::new(),
            expression: format!("{variable}.{}({})", step.name, placeholders.join(", ")),
        },
    };

    // A step that returns the object is shown as an assignment, so that the next line can use the
    // object. A step that returns nothing ends with a semicolon.
    let is_constructor = check.object.is_some() && step.receiver.is_none();
    let statement = match &step.result {
        _ if is_constructor => format!("let mut {variable} = {expression};"),
        Shape::Object => format!("{variable} = {expression};"),
        _ if step.output.is_none() => format!("{};", expression.trim_end_matches(';')),
        _ => expression,
    };
    declarations + &bindings + &statement
}

/// The format string that shows a step as Rust code, in two parts: `let` statements, and the
/// expression that follows them.
struct Call {
    /// The `let` statements for the arguments that are not written into the expression itself.
    bindings: String,
    expression: String,
}

impl Call {
    /// Returns the `body` of `step` as a format string on one line, so that a report can show the
    /// step as Rust code.
    ///
    /// `variable` replaces `self`, and names the object on which the check calls methods.
    /// `placeholders` has the format placeholder of each argument, such as `{argument_0:?}`.
    fn of_body(step: &Step, body: &Block, variable: &str, placeholders: &[String]) -> Self {
        // Flatten the body into "words": tokens and brackets, with braces escaped for a format
        // string.
        let mut words = Vec::new();
        for statement in &body.stmts {
            add_words(statement.to_token_stream(), false, &mut words);
        }
        for word in words.iter_mut().filter(|word| word.text == "self") {
            variable.clone_into(&mut word.text);
        }

        // Write each value where its argument is used, if possible. Otherwise bind it with `let`.
        let mut bindings = String::new();
        for (argument, value) in step.arguments.iter().zip(placeholders) {
            let name = argument.name.to_string();
            let is_declared = *value == format!("&mut {name}");
            if is_declared {
                substitute(&mut words, &name, value);
            } else if argument.is_mutable {
                bindings += &format!("let mut {name} = {value}; ");
            } else if !substitute(&mut words, &name, value) {
                bindings += &format!("let {name} = {value}; ");
            }
        }

        // If the step returns the object, the caller assigns the expression to `variable`. A body
        // of several statements must then be a block. Its braces are escaped twice: for this
        // `format!`, and for the format string that is being built.
        let mut expression = join(&words);
        if body.stmts.len() > 1 && matches!(step.result, Shape::Object) {
            expression = format!("{{{{ {expression} }}}}");
        }
        Self {
            bindings,
            expression,
        }
    }
}

/// Returns a variable name for a value of the type `object`: `ring_buffer` for `RingBuffer<u8>`.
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

/// Returns the format placeholder for the argument at `index`, such as `&{argument_0:?}`.
fn placeholder(index: usize, shape: &Shape) -> String {
    let borrow = match shape {
        // A string literal is a reference already.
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
    /// The bytes of the token in `checks.rs`.
    place: Range<usize>,
    /// Whether the token is directly inside braces, where a name may be a field, as in `Point{x}`.
    is_in_braces: bool,
}

/// Appends `tokens` to `words` as a flat list, with braces escaped for a format string.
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

/// Replaces the variable `name` by the expression `value` in `words`, the tokens of a step's code.
/// Returns whether the variable was replaced.
///
/// Nothing is replaced unless the variable occurs exactly once. Nor is it replaced where the code
/// would change its meaning, as from `Point { x }` to `Point { 3 }`.
fn substitute(words: &mut [Word], name: &str, value: &str) -> bool {
    let positions: Vec<usize> = (0..words.len())
        .filter(|index| words[*index].text == name)
        .collect();
    let [position] = positions[..] else {
        return false;
    };

    // `Point { x }` would become `Point { 3 }`, and `&[1].len()` would borrow the length.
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
        // A gap in these places is usually a line break, which needs no space on a single line.
        let follows_bracket = text.ends_with(['(', '[']);
        let attaches_to_previous = [".", ")", "]"].contains(&word.text.as_str());
        if has_gap && !follows_bracket && !attaches_to_previous {
            text.push(' ');
        }
        text += &word.text;
        previous_end = Some(word.place.end);
    }
    text
}
