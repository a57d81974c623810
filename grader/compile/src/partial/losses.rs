//! The record of the parts of a program that were disabled, and of the reasons.

use std::collections::BTreeSet;
use std::fmt;

use super::Module;
use super::outline::{Kind, Outline, Part};
use crate::diagnostics::{Message, plain};

/// Maximum length of a [`Loss`] message, in characters.
pub(super) const MAX_MESSAGE_CHARS: usize = 300;

/// The reason why a part of a source file was disabled.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Loss {
    /// The compiler's original error message.
    pub message: String,
    /// The error code, such as `E0599`. May be empty.
    pub(super) code: String,
}

impl Loss {
    /// Creates a loss from a compiler error.
    pub(super) fn of(error: &Message) -> Self {
        let labelled = error
            .spans
            .iter()
            .find(|span| span.primary && !span.label.is_empty());

        // `mismatched types` is useless without its label, `expected u64, found u32`.
        let quotes_code = error.text.contains('`');
        let text = match labelled {
            Some(span) if !quotes_code => format!("{}: {}", error.text, span.label),
            _ => error.text.clone(),
        };
        Self {
            message: plain(&text, MAX_MESSAGE_CHARS),
            code: error.code.clone(),
        }
    }

    /// Appends the offending source line to the message.
    pub(super) fn seen_in(self, line: &str) -> Self {
        let text = format!("{}, in `{}`", self.message, line.trim());
        Self {
            message: plain(&text, MAX_MESSAGE_CHARS),
            ..self
        }
    }
}

impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.code.as_str() {
            "" => f.write_str(&self.message),
            code => write!(f, "{} [{code}]", self.message),
        }
    }
}

/// The parts of a program that were disabled so that it compiles with a submission.
#[derive(Debug, Clone, Default)]
pub struct Losses {
    /// The parts that were disabled, by file and then by round. Imports are not among them.
    pub parts: Vec<Disabled>,
    /// The first compiler error that led to an edit, or `None` if the program compiled unchanged.
    pub first: Option<Loss>,
}

impl Losses {
    /// Returns why the part `name` of `file` was disabled, if it was.
    pub fn get(&self, file: &str, name: &str) -> Option<&Loss> {
        let part = self
            .parts
            .iter()
            .find(|part| part.file == file && part.name == name)?;
        Some(&part.loss)
    }

    /// Returns the likeliest reason why the program lacks the test with the path `test`.
    ///
    /// Macros make up the names of tests, so there may be no disabled part with exactly that name.
    /// The reason then comes from the part that resembles the test most.
    pub(crate) fn reason(&self, test: &str) -> Option<&Loss> {
        // `max_by_key` returns the last of equals, and the earliest part is wanted.
        let closest = self
            .parts
            .iter()
            .rev()
            .max_by_key(|part| part.resemblance_to(test));
        match closest {
            Some(part) => Some(&part.loss),
            None => self.first.as_ref(),
        }
    }
}

/// One part that was disabled.
#[derive(Debug, Clone)]
pub struct Disabled {
    /// The file's path.
    pub(crate) file: String,
    /// The part's name, which may be empty. Methods and fields have names such as `Clocks::tick`.
    pub(crate) name: String,
    /// The reason.
    pub loss: Loss,
    /// Whether the part exists only to be compiled, like `const _: () = ..` or a function without
    /// callers.
    pub is_assertion: bool,
    /// Whether the program may list fewer tests without the part.
    pub(crate) may_hide_tests: bool,
    module: Module,
    /// The position of a case in its list.
    case: Option<usize>,
    /// The words in the part's identifiers, from which a macro may have made the names of tests.
    words: BTreeSet<String>,
}

/// The signs that a test came from a disabled part. An earlier field outweighs all later ones.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Resemblance {
    /// Whether the part's name is in the test's path, or the part has no name, like a macro call.
    name_is_possible: bool,
    /// The number of the part's modules that are in the test's path.
    shared_modules: usize,
    /// Whether the part's name is in the test's path.
    name_is_in_path: bool,
    /// Whether the test's path has the number of the case, or the part is not a case.
    case_is_possible: bool,
    /// The number of words of the test's path that the part's code has too.
    shared_words: usize,
}

impl Disabled {
    /// Creates the record of a disabled `part` of `outline`, such as a function or a field.
    /// `is_replaced` says whether it got a stub or was removed, and `loss` gives the reason.
    pub(super) fn of(
        file: &str,
        outline: &Outline,
        part: &Part,
        is_replaced: bool,
        loss: &Loss,
    ) -> Self {
        // Macros may build the names of tests from these words, so they help to find a test's part.
        let mut own_words = BTreeSet::new();
        for identifier in outline.identifiers.within(&part.whole) {
            own_words.extend(words(&identifier.text));
        }

        // A case is one input of a parameterized test, such as a `#[case(..)]` of rstest.
        let case = match &part.kind {
            Kind::Case(case) => Some(case.number),
            _ => None,
        };

        // Methods, fields and cases have a parent: the item that contains them.
        let is_item = part.parent.is_none();

        // An item that nothing uses, such as `const _: () = ..`, is a compile-time assertion.
        let is_assertion = is_item && !part.is_test && is_unused(outline, part);
        // A function with a stub for its body is still there, and so is a test in its list.
        let may_hide_tests = !is_replaced && (part.is_test || part.is_call());

        Self {
            file: file.to_owned(),
            name: part.qualified_name.clone(),
            loss: loss.clone(),
            is_assertion,
            may_hide_tests,
            module: part.module.clone(),
            case,
            words: own_words,
        }
    }

    /// Rates how likely it is that this part defined the `test`, given as a path such as
    /// `stack::pushes::case_2_empty`. A greater result means a likelier part.
    fn resemblance_to(&self, test: &str) -> Resemblance {
        let segments: Vec<&str> = test.split("::").collect();
        let name_position = segments.iter().position(|segment| *segment == self.name);

        // If this part is one case of a parameterized test, its number must follow the function's
        // name, like the 2 in `case_2_empty`.
        let after_name = match name_position {
            Some(position) => &segments[position + 1..],
            None => &segments[..],
        };
        let case_is_possible = match self.case {
            Some(case) => after_name
                .iter()
                .any(|segment| first_number(segment) == Some(case)),
            None => true,
        };

        let shared_modules = self
            .module
            .iter()
            .filter(|module| segments.contains(&module.as_str()))
            .count();
        let shared_words = words(test).filter(|word| self.words.contains(word)).count();

        Resemblance {
            // A part without a name, such as a macro call, may define a test of any name.
            name_is_possible: name_position.is_some() || self.name.is_empty(),
            shared_modules,
            name_is_in_path: name_position.is_some(),
            case_is_possible,
            shared_words,
        }
    }
}

/// Returns whether no code can refer to `part`: it is a macro call, is named `_`, or is private and
/// its name occurs only in its declaration.
fn is_unused(outline: &Outline, part: &Part) -> bool {
    if part.is_call() || part.name == "_" {
        return true;
    }

    let is_public = outline
        .identifiers
        .within(&part.whole)
        .take_while(|identifier| identifier.text != part.name)
        .any(|identifier| identifier.text == "pub");
    let occurrences = outline
        .identifiers
        .all()
        .iter()
        .filter(|identifier| identifier.text == part.name)
        .count();
    !is_public && occurrences == 1
}

/// Returns the first word of `name` that is a number: 2 for `case_2_empty`.
fn first_number(name: &str) -> Option<usize> {
    words(name).find_map(|word| word.parse().ok())
}

/// Splits a name or path into lowercase words: `Stack::is_empty` has `stack`, `is` and `empty`.
fn words(text: &str) -> impl Iterator<Item = String> + use<'_> {
    text.split(['_', ':'])
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
}
