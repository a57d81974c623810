//! Collects the names that a piece of code mentions.
//!
//! This works on tokens rather than syntax, because most calls of a test are inside macros.

use std::collections::BTreeSet;

use proc_macro2::{TokenStream, TokenTree};

use super::operators::{self, text_of};

/// The methods and operators that call a trait's method of another name.
const IMPLIED_METHODS: [(&str, &str); 9] = [
    ("to_string", "fmt"),
    ("parse", "from_str"),
    ("into", "from"),
    ("try_into", "try_from"),
    ("collect", "from_iter"),
    ("+", "add"),
    ("-", "sub"),
    ("*", "mul"),
    ("/", "div"),
];

/// Parts of the names with which a test demands something.
const ASSERTIONS: [&str; 5] = ["assert", "expect", "panic", "unreachable", "unwrap"];

/// The tokens after which a name is a new variable or function.
const BEFORE_DECLARATION: [&str; 5] = ["let", "mut", "for", "|", "fn"];

/// The names in a piece of code, sorted by the way in which the code uses them.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Mentions {
    /// The names that may be functions, types, constants or macros. Variables are left out.
    pub(super) items: BTreeSet<String>,
    /// The methods that are called with a dot.
    pub(super) methods: BTreeSet<String>,
    /// The type and the function of each path such as `Stack::new`.
    pub(super) associated: BTreeSet<(String, String)>,
    /// The last module and the item of each path or import such as `words::count`. The item of a
    /// glob import is `*`.
    pub(super) qualified: BTreeSet<(String, String)>,
}

impl Mentions {
    /// Returns whether the code has an assertion, or anything else that panics on a wrong result.
    pub(super) fn has_assertion(&self) -> bool {
        let mut names = self.items.iter().chain(&self.methods);
        names.any(|name| ASSERTIONS.iter().any(|part| name.contains(part)))
    }

    /// Adds the names in `code`, which is one function or one other item.
    pub(super) fn add(&mut self, code: TokenStream) {
        let implied = operators::list_methods(&code);
        self.methods.extend(implied.into_iter().map(str::to_owned));

        let mut names = Names::default();
        self.add_tokens(code, &mut names);

        // A name that is only passed on may be a function, unless the code declares the name.
        let undeclared = names.passed.difference(&names.declared);
        self.items.extend(undeclared.cloned());
    }

    fn add_tokens(&mut self, code: TokenStream, names: &mut Names) {
        let tokens = Vec::from_iter(code);
        let texts = Vec::from_iter(tokens.iter().map(text_of));

        for (index, token) in tokens.iter().enumerate() {
            match token {
                TokenTree::Group(group) => self.add_tokens(group.stream(), names),
                TokenTree::Ident(_) => self.add_name(&texts, index, names),
                TokenTree::Punct(_) => self.add_implied_method(&texts[index]),
                TokenTree::Literal(_) => {}
            }
        }
    }

    /// Sorts the name at `index` by the tokens around the name.
    fn add_name(&mut self, texts: &[String], index: usize, names: &mut Names) {
        let at = |offset: isize| {
            let position = index.checked_add_signed(offset);
            let text = position.and_then(|position| texts.get(position));
            text.map_or("", String::as_str)
        };
        let name = at(0).to_owned();

        let is_member = at(-1) == "." && at(-2) != ".";
        let ends_path = at(-1) == ":" && at(-2) == ":";
        let starts_path = at(1) == ":" && at(2) == ":";
        let is_called = at(1) == "(" || starts_path;
        let is_declared = BEFORE_DECLARATION.contains(&at(-1)) || (at(1) == ":" && !starts_path);

        if is_member {
            if is_called {
                self.add_implied_method(&name);
                self.methods.insert(name);
            }
        } else if ends_path && at(-3) == ">" {
            // `Stack::<u8>::new`
            self.methods.insert(name);
        } else if ends_path && at(-3).starts_with(char::is_uppercase) {
            self.associated.insert((at(-3).to_owned(), name));
        } else if ends_path {
            self.qualified.insert((at(-3).to_owned(), name.clone()));
            self.items.insert(name);
        } else if is_called && at(-1) != "fn" {
            self.items.insert(name);
        } else if is_declared {
            names.declared.insert(name);
        } else {
            names.passed.insert(name);
        }
    }

    fn add_implied_method(&mut self, written: &str) {
        for (spelling, method) in IMPLIED_METHODS {
            if spelling == written {
                self.methods.insert(method.to_owned());
            }
        }
    }
}

/// The names that are neither called nor part of a path.
#[derive(Default)]
struct Names {
    declared: BTreeSet<String>,
    passed: BTreeSet<String>,
}
