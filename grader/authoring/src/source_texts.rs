//! Finds the texts of Rust files that an exercise's phrases may translate.

use std::collections::BTreeSet;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};

use moulinette_model::locale::phrases::{find_comments, reads_as_prose, split_requirements};

/// The functions and macros whose messages are about mistakes in a check.
const PANICKING: [&str; 4] = ["expect", "expect_err", "panic", "unreachable"];

/// The texts of some Rust files, outside the items with `#[cfg(test)]`.
#[derive(Default)]
pub(crate) struct SourceTexts {
    /// Each string literal, with its lines and its comments.
    literals: BTreeSet<String>,
    /// The lines of all doc comments, joined by spaces.
    documentation: String,
    /// The texts among `literals` that students may read as prose.
    pub(crate) prose: BTreeSet<String>,
}

/// The literals that count as messages to students.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Messages {
    All,
    /// Only the messages of assertions, since the other literals of a test are data.
    OfAssertions,
    None,
}

impl SourceTexts {
    /// Adds the texts of `source`. A file with invalid tokens adds nothing; the compiler reports it.
    pub(crate) fn add(&mut self, source: &str, messages: Messages) {
        self.add_tokens(source.parse().unwrap_or_default(), "", messages);
    }

    /// Returns whether `text` is a string literal, or a line or a comment in such a literal.
    pub(crate) fn has_literal(&self, text: &str) -> bool {
        self.literals.contains(text)
    }

    /// Returns whether `text` comes from a literal or from a doc comment.
    pub(crate) fn has(&self, text: &str) -> bool {
        self.has_literal(text) || self.documentation.contains(text)
    }

    /// Adds the texts of `tokens`, which are the arguments of `callee` unless that name is empty.
    fn add_tokens(&mut self, tokens: TokenStream, callee: &str, messages: Messages) {
        let message_argument = match callee {
            "assert" => Some(1),
            "assert_eq" | "assert_ne" => Some(2),
            _ => None,
        };
        let mut argument = 0;
        let mut previous = String::new();

        let mut tokens = tokens.into_iter();
        while let Some(token) = tokens.next() {
            let name = std::mem::take(&mut previous);
            match token {
                TokenTree::Ident(ident) => previous = ident.to_string(),
                TokenTree::Punct(punct) => match punct.as_char() {
                    '!' => previous = name,
                    '#' => previous.push('#'),
                    ',' => argument += 1,
                    _ => {}
                },
                TokenTree::Group(group) if name == "#" && is_cfg_test(&group) => {
                    tokens.find(ends_item);
                }
                TokenTree::Group(group) if name == "#" => self.add_attribute(&group),
                TokenTree::Group(group) if PANICKING.contains(&name.as_str()) => {
                    self.add_tokens(group.stream(), &name, Messages::None);
                }
                TokenTree::Group(group) => self.add_tokens(group.stream(), &name, messages),
                TokenTree::Literal(literal) => {
                    let is_message = match messages {
                        Messages::All => true,
                        Messages::OfAssertions => message_argument == Some(argument),
                        Messages::None => false,
                    };
                    if let syn::Lit::Str(text) = syn::Lit::new(literal) {
                        self.add_literal(&text.value(), is_message, callee == "rule");
                    }
                }
            }
        }
    }

    fn add_attribute(&mut self, attribute: &Group) {
        let tokens = Vec::from_iter(attribute.stream());
        if let [TokenTree::Ident(name), _, TokenTree::Literal(literal)] = &tokens[..]
            && name == "doc"
            && let syn::Lit::Str(line) = syn::Lit::new(literal.clone())
        {
            self.documentation += line.value().trim();
            self.documentation.push(' ');
        } else {
            self.add_tokens(attribute.stream(), "", Messages::None);
        }
    }

    fn add_literal(&mut self, literal: &str, is_message: bool, is_rule: bool) {
        let (_, text) = split_requirements(literal);
        self.literals.insert(text.to_owned());

        // A literal of several lines is data, such as the contents of a file.
        let is_shown = is_message && !text.contains('\n');
        for line in text.lines() {
            let comments = find_comments(line).into_iter().map(|range| &line[range]);
            for part in comments.chain([line]) {
                self.literals.insert(part.to_owned());
                if is_shown && (is_rule || reads_as_prose(part)) {
                    self.prose.insert(part.to_owned());
                }
            }
        }
    }
}

fn is_cfg_test(attribute: &Group) -> bool {
    attribute.stream().to_string().replace(' ', "") == "cfg(test)"
}

fn ends_item(token: &TokenTree) -> bool {
    match token {
        TokenTree::Group(group) => group.delimiter() == Delimiter::Brace,
        TokenTree::Punct(punct) => punct.as_char() == ';',
        TokenTree::Ident(_) | TokenTree::Literal(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_messages_to_students_are_prose() {
        let source = r#"
            #[allow(unused, reason = "an attribute")]
            fn check() {
                write!(f, "for value in 0..{n} {{ put(\"some data\"); }} // in any order");
                violation.rule("R4: `get` terminates.");
                assert_eq!(name(1, 2).expect("a name"), "some name", "the first name");
            }
            #[cfg(test)]
            mod tests { const TEXT: &str = "a test"; }
        "#;
        let find_prose = |messages| {
            let mut texts = SourceTexts::default();
            texts.add(source, messages);
            assert!(texts.has("a name") && !texts.has("a test"));
            Vec::from_iter(texts.prose)
        };

        assert_eq!(
            find_prose(Messages::All),
            [
                "`get` terminates.",
                "in any order",
                "some name",
                "the first name"
            ]
        );
        assert_eq!(find_prose(Messages::OfAssertions), ["the first name"]);
    }
}
