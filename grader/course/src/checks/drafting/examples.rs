//! Collects the literals that an exercise's tests pass to each function.
//!
//! A signature says nothing about the characters of a string or the range of a number. The tests
//! are only read as tokens, which is enough for a suggestion that the author reviews.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use syn::Lit;

use crate::Course;
use moulinette_model::ids::ExerciseId;

/// The literals in one argument, over all calls.
#[derive(Debug, Clone, Default)]
pub(super) struct Seen {
    pub integers: BTreeSet<i128>,
    /// Those of strings and of `char` literals.
    pub characters: BTreeSet<char>,
}

/// The literals of an exercise's tests.
#[derive(Default)]
pub(super) struct Examples {
    /// By the name of the function and the position of the argument.
    arguments: BTreeMap<(String, usize), Seen>,
    /// The latest value of each variable or constant.
    variables: BTreeMap<String, Seen>,
}

impl Seen {
    fn add(&mut self, other: &Self) {
        self.integers.extend(&other.integers);
        self.characters.extend(&other.characters);
    }
}

impl Examples {
    pub fn read(course: &Course, id: &ExerciseId) -> Self {
        let mut texts = vec![
            course
                .text(&format!("exercises/{id}/spec.rs"))
                .unwrap_or_default(),
        ];
        for (path, bytes) in course.below(&format!("reference/{id}")) {
            let text = String::from_utf8_lossy(bytes);
            if path.ends_with(".rs") && text.contains("#[test]") {
                texts.push(text);
            }
        }

        let mut examples = Self::default();
        for text in texts {
            examples.read_calls(text.parse().unwrap_or_default());
        }
        examples
    }

    /// Returns the literals in the argument at `position`, which does not count `self`.
    pub fn of(&self, function: &str, position: usize) -> Seen {
        let seen = self.arguments.get(&(function.to_owned(), position));
        seen.cloned().unwrap_or_default()
    }

    fn read_calls(&mut self, tokens: TokenStream) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        for (index, token) in tokens.iter().enumerate() {
            match (token, &tokens[index + 1..]) {
                (TokenTree::Ident(word), rest) if word == "let" || word == "const" => {
                    self.read_binding(rest);
                }
                (TokenTree::Ident(name), [TokenTree::Group(list), ..])
                    if list.delimiter() == Delimiter::Parenthesis =>
                {
                    self.read_arguments(&name.to_string(), list.stream());
                }
                (TokenTree::Group(group), _) => self.read_calls(group.stream()),
                _ => {}
            }
        }
    }

    /// Reads `name: Type = value;` from the start of `tokens`.
    fn read_binding(&mut self, tokens: &[TokenTree]) {
        let statement = tokens
            .split(|it| is_mark(it, ';'))
            .next()
            .unwrap_or_default();
        let Some(equals) = statement.iter().position(|it| is_mark(it, '=')) else {
            return;
        };

        let mut words = statement[..equals].iter().map(ToString::to_string);
        if let Some(name) = words.find(|word| word != "mut") {
            let value = self.literals(&statement[equals..]);
            self.variables.insert(name, value);
        }
    }

    fn read_arguments(&mut self, function: &str, list: TokenStream) {
        let tokens: Vec<TokenTree> = list.into_iter().collect();
        for (position, argument) in tokens.split(|it| is_mark(it, ',')).enumerate() {
            let literals = self.literals(argument);
            let key = (function.to_owned(), position);
            self.arguments.entry(key).or_default().add(&literals);
        }
    }

    /// Returns the literals in an expression, and in the variables that it names.
    fn literals(&self, expression: &[TokenTree]) -> Seen {
        let mut seen = Seen::default();
        let mut sign = 1;
        for token in expression {
            match token {
                TokenTree::Literal(literal) => match Lit::new(literal.clone()) {
                    Lit::Int(number) => seen
                        .integers
                        .extend(number.base10_parse().map(|n: i128| sign * n)),
                    Lit::Str(text) => seen.characters.extend(text.value().chars()),
                    Lit::Char(character) => seen.characters.extend([character.value()]),
                    _ => {}
                },
                TokenTree::Ident(name)
                    if let Some(value) = self.variables.get(&name.to_string()) =>
                {
                    seen.add(value);
                }
                TokenTree::Group(group) => {
                    let inner: Vec<TokenTree> = group.stream().into_iter().collect();
                    seen.add(&self.literals(&inner));
                }
                _ => {}
            }
            sign = if is_mark(token, '-') { -1 } else { 1 };
        }
        seen
    }
}

fn is_mark(token: &TokenTree, character: char) -> bool {
    matches!(token, TokenTree::Punct(mark) if mark.as_char() == character)
}
