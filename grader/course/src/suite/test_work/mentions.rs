//! Lists the names in a piece of code, including those inside macro calls.

use std::collections::BTreeSet;

use crate::rust::cfg::is_test_attribute;
use crate::rust::tokens::{Kind, Tokens, words};

/// The names and other facts in the tokens of one item.
#[derive(Debug, Default)]
pub(super) struct Mentions {
    /// The code in a form for comparisons.
    pub(super) code: String,
    /// Every name that the code may need.
    pub(super) words: BTreeSet<String>,
    /// The `words` that can stand for an item of a module, without variables, fields and methods.
    pub(super) items: BTreeSet<String>,
    /// The names of the macros that the code calls.
    pub(super) macros: BTreeSet<String>,
    /// The contents of the string literals.
    pub(super) strings: BTreeSet<String>,
    pub(super) has_test_attribute: bool,
}

impl Mentions {
    pub(super) fn read(code: &str) -> Self {
        let tokens = Tokens::read(code);
        let mut found = Self {
            code: tokens.compact(0..tokens.len()),
            ..Self::default()
        };

        let mut variables = BTreeSet::new();
        for at in 0..tokens.len() {
            if let Some((name, _)) = tokens.attribute(at) {
                found.has_test_attribute |= is_test_attribute(&tokens, name);
            }
            if let Some(Kind::Literal(text)) = tokens.kind(at) {
                found.add_literal(text);
            }
            let Some(word) = tokens.word(at) else {
                continue;
            };

            found.words.insert(word.to_owned());
            if tokens.macro_arguments(at).is_some() {
                found.macros.insert(word.to_owned());
            }
            if declares_variable(&tokens, at) {
                variables.insert(word);
            }

            // `let limit = limit();` still calls a function.
            let is_path = tokens.group(at + 1).is_some() || tokens.separator(at + 1);
            if !is_member(&tokens, at) && (is_path || !variables.contains(word)) {
                found.items.insert(word.to_owned());
            }
        }
        found
    }

    /// Adds a literal, which may name an item: `"{LIMIT}"` does, and so does `with = "parse"`.
    fn add_literal(&mut self, text: &str) {
        let contents = text.trim_start_matches(['r', '#']).trim_matches(['"', '#']);
        self.strings.insert(contents.to_owned());
        if !contents.contains(' ') {
            self.words.extend(words(contents).map(str::to_owned));
        }

        for (inside, _) in text.split('{').skip(1).filter_map(|it| it.split_once('}')) {
            self.words.extend(words(inside).map(str::to_owned));
            self.items.extend(words(inside).map(str::to_owned));
        }
    }

    /// Returns whether the code can fail a test on purpose.
    pub(super) fn has_assertion(&self) -> bool {
        self.words
            .iter()
            .any(|it| it.starts_with("assert") || it == "panic")
    }
}

/// Returns whether the word at `at` introduces a variable, a parameter or a field.
fn declares_variable(tokens: &Tokens, at: usize) -> bool {
    let follows_keyword = matches!(
        tokens.keyword(at.wrapping_sub(1)),
        Some("let" | "mut" | "for")
    );
    let has_type = tokens.punct(at + 1, ':') && !tokens.separator(at + 1);
    let is_lowercase = tokens
        .word(at)
        .is_some_and(|it| it.starts_with(char::is_lowercase));
    is_lowercase && (follows_keyword || has_type || tokens.punct(at + 1, '|'))
}

/// Returns whether the word at `at` follows `value.` or `Type::`.
fn is_member(tokens: &Tokens, at: usize) -> bool {
    let before = |distance| at.wrapping_sub(distance);
    if tokens.separator(before(2)) {
        let owner = tokens.word(before(3)).unwrap_or_default();
        let is_number = owner
            .trim_start_matches(['f', 'i', 'u'])
            .parse::<u8>()
            .is_ok();
        return is_number || owner == "str" || owner.starts_with(char::is_uppercase);
    }
    tokens.punct(before(1), '.') && !tokens.punct(before(2), '.')
}
