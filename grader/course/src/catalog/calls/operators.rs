//! Finds the methods that code calls without naming them, as `stack[0]` calls `index`.
//!
//! Most operators are applied to numbers and standard collections. So an operator counts only next
//! to an *object*: a variable whose declaration suggests a type of the exercise.

use std::collections::BTreeSet;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// The operators that may follow an object, each with a method that it calls.
const OPERATORS: [(&str, &str); 12] = [
    ("[", "index"),
    ("[", "index_mut"),
    ("==", "eq"),
    ("!=", "eq"),
    ("<", "partial_cmp"),
    ("<", "cmp"),
    (">", "partial_cmp"),
    (">", "cmp"),
    ("+=", "add_assign"),
    ("-=", "sub_assign"),
    ("*=", "mul_assign"),
    ("/=", "div_assign"),
];

/// The macros that apply a method to their arguments, each with that method.
const MACROS: [(&str, &str); 7] = [
    ("assert_eq", "eq"),
    ("assert_ne", "eq"),
    ("format", "fmt"),
    ("print", "fmt"),
    ("println", "fmt"),
    ("write", "fmt"),
    ("writeln", "fmt"),
];

/// The capitalised names with which the declaration of a standard value starts.
const STANDARD_NAMES: [&str; 11] = [
    "BTreeMap", "BTreeSet", "HashMap", "HashSet", "None", "Ok", "Option", "Some", "String", "Vec",
    "VecDeque",
];

/// Returns the methods that operators, loops and macros call on the objects of `code`, which is one
/// function.
pub(super) fn list_methods(code: &TokenStream) -> BTreeSet<&'static str> {
    let mut finder = Finder::default();
    finder.objects.insert("self".to_owned());
    finder.visit(code.clone());
    finder.methods
}

#[derive(Default)]
struct Finder {
    /// The objects that have been declared so far.
    objects: BTreeSet<String>,
    methods: BTreeSet<&'static str>,
}

impl Finder {
    fn visit(&mut self, code: TokenStream) {
        let tokens = Vec::from_iter(code);
        let mut texts = Vec::from_iter(tokens.iter().map(text_of));
        // The padding lets every token have a successor.
        texts.extend([String::new(), String::new()]);

        for (index, token) in tokens.iter().enumerate() {
            let (before, after) = (&texts[..index], &texts[index + 1..]);
            match token {
                TokenTree::Ident(name) => self.visit_name(&name.to_string(), before, after),
                TokenTree::Group(group) => {
                    if let [.., name, bang] = before
                        && bang == "!"
                    {
                        self.visit_macro(name, group.stream());
                    }
                    self.visit(group.stream());
                }
                _ => {}
            }
        }
    }

    /// Visits a `name` with the tokens `before` and `after` it.
    fn visit_name(&mut self, name: &str, before: &[String], after: &[String]) {
        let previous = before.iter().rfind(|text| !is_borrow(text));
        let previous = previous.map_or("", String::as_str);
        if previous == "." {
            return;
        }

        let has_type = after[0] == ":" && after[1] != ":";
        let has_value = previous == "let" && after[0] == "=";
        if (has_type || has_value) && self.is_object(&after[1..]) {
            self.objects.insert(name.to_owned());
        }
        if !self.objects.contains(name) {
            return;
        }

        let following = after[..2].concat();
        for (operator, method) in OPERATORS {
            if following.starts_with(operator) {
                self.methods.insert(method);
            }
        }
        if previous == "in" && after[0] == "{" {
            self.methods.extend(["into_iter", "next"]);
        }
    }

    /// Visits the call of the macro `name`.
    fn visit_macro(&mut self, name: &str, arguments: TokenStream) {
        let Some((_, method)) = MACROS.iter().find(|(known, _)| *known == name) else {
            return;
        };

        let texts = Vec::from_iter(arguments.into_iter().map(|token| text_of(&token)));
        let mut arguments = texts.split(|text| text == ",");
        let is_applied = if *method == "eq" {
            // The further arguments are only a message.
            arguments.take(2).all(|operand| self.is_object(operand))
        } else {
            arguments.any(|argument| self.is_object(argument) || self.is_in_format(argument))
        };
        if is_applied {
            self.methods.insert(method);
        }
    }

    /// Returns whether `argument` is a format string that names an object, as `"{stack:?}"` does.
    fn is_in_format(&self, argument: &[String]) -> bool {
        let [format] = argument else {
            return false;
        };

        let placeholders = format.split('{').skip(1);
        let mut names = placeholders.filter_map(|rest| rest.split(['}', ':']).next());
        names.any(|name| self.objects.contains(name))
    }

    /// Returns whether the type or the expression at the start of `texts` suggests an object.
    fn is_object(&self, texts: &[String]) -> bool {
        let words = texts.iter().map(String::as_str);
        let mut words = words.skip_while(|text| is_borrow(text));
        let first = words.next().unwrap_or_default();
        let second = words.next().unwrap_or_default();
        let third = words.next().unwrap_or_default();

        if self.objects.contains(first) {
            let is_part = second == "[" || (second == "." && third != "clone");
            return !is_part;
        }

        let is_name = first.starts_with(char::is_alphabetic) && !STANDARD_NAMES.contains(&first);
        let is_type = first.starts_with(char::is_uppercase);
        let is_call_or_path = second == "(" || second == ":";
        is_name && (is_type || is_call_or_path)
    }
}

fn is_borrow(text: &str) -> bool {
    text == "&" || text == "mut"
}

/// Returns the text of a token, or only the opening bracket of a group.
pub(super) fn text_of(token: &TokenTree) -> String {
    let TokenTree::Group(group) = token else {
        return token.to_string();
    };
    let bracket = match group.delimiter() {
        Delimiter::Parenthesis => "(",
        Delimiter::Brace => "{",
        Delimiter::Bracket | Delimiter::None => "[",
    };
    bracket.to_owned()
}
