//! The record of the parts of a program that were disabled, and of the reasons.

use std::collections::BTreeSet;
use std::fmt;

use super::Module;
use super::parts::{Kind, Outline, Part};
use crate::diagnostics::{Message, plain};

/// Maximum length of a [`Loss`] message, in characters.
pub(super) const MAX_MESSAGE_CHARS: usize = 300;

/// The compiler error for which partial compilation disabled a piece of the checks.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Loss {
    /// The compiler's original error message.
    pub message: String,
    /// The error code, such as `E0599`. May be empty.
    pub(super) code: String,
}

impl Loss {
    /// Creates the reason to report for code that is disabled because of the compiler's `error`.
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

/// The code of a program of checks that was disabled so that the program compiles with a
/// submission.
#[derive(Debug, Clone, Default)]
pub struct Losses {
    /// The items, methods, fields and test inputs that were disabled, by file and then by round.
    /// Imports are not listed.
    pub parts: Vec<Disabled>,
    /// The first compiler error that led to an edit, or `None` if the program compiled unchanged.
    pub first: Option<Loss>,
    /// The words in the errors that led to a fix of a call.
    pub(crate) words_of_fixes: BTreeSet<String>,
}

impl Losses {
    /// Returns whether the program has compiled unchanged.
    pub(crate) fn is_empty(&self) -> bool {
        self.first.is_none() && self.words_of_fixes.is_empty()
    }

    /// Returns why the item, method or field `name` of `file` was disabled, or `None` if it was not
    /// disabled.
    pub fn get(&self, file: &str, name: &str) -> Option<&Loss> {
        let part = self
            .parts
            .iter()
            .find(|part| part.file == file && part.name == name)?;
        Some(&part.loss)
    }

    /// Returns the likeliest reason why the program lacks the test with the path `test`.
    ///
    /// A macro may have generated the test's name, in which case no disabled item has exactly that
    /// name. The reason then comes from the disabled item that resembles the test most.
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

/// An item, method, field or test input that partial compilation disabled.
#[derive(Debug, Clone)]
pub struct Disabled {
    /// The path of the source file, below the folder of the checks.
    pub(crate) file: String,
    /// The name of the disabled code, which may be empty. Methods and fields have names such as
    /// `Clocks::tick`.
    pub(crate) name: String,
    /// The compiler error for which the code was disabled.
    pub loss: Loss,
    /// Whether the disabled item exists only to be compiled, like `const _: () = ..` or a function
    /// without callers.
    pub is_assertion: bool,
    /// Whether disabling this code may have removed tests from the list that the test program
    /// prints.
    pub(crate) may_hide_tests: bool,
    module: Module,
    /// For one input of a parameterized test, such as a `#[case(..)]`, the position of the input in
    /// its list, from 1.
    case: Option<usize>,
    /// The identifiers in the disabled code.
    pub(crate) identifiers: BTreeSet<String>,
}

/// The signs that a missing test came from a certain piece of disabled code. In comparisons, an
/// earlier field outweighs all later fields.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Resemblance {
    /// Whether the disabled code's name is in the test's path, or the code has no name, like a
    /// macro call.
    name_is_possible: bool,
    /// The number of modules that both enclose the disabled code and occur in the path of the
    /// missing test.
    shared_modules: usize,
    /// Whether the disabled code's name is in the test's path.
    name_is_in_path: bool,
    /// Whether the test can have come from the disabled input of a parameterized test: the test's
    /// path has the input's number, as in `case_2`. Always `true` if the disabled code is not such
    /// an input.
    case_is_possible: bool,
    /// The number of words of the test's path that also occur in the disabled code.
    shared_words: usize,
}

impl Disabled {
    /// Creates the record of a `part` of the checks that partial compilation has disabled. A part
    /// is an item, a method, a field or one input of a parameterized test. `outline` describes the
    /// source file at the path `file`.
    ///
    /// `is_replaced` is true if the part got a replacement, such as a stub for a function's body,
    /// and false if the part was removed. `loss` is the compiler error to report.
    pub(super) fn of(
        file: &str,
        outline: &Outline,
        part: &Part,
        is_replaced: bool,
        loss: &Loss,
    ) -> Self {
        let identifiers = outline.identifiers.within(&part.whole);

        // A case is one input of a parameterized test, such as a `#[case(..)]` of rstest.
        let case = match &part.kind {
            Kind::Case(case) => Some(case.number),
            _ => None,
        };

        // Methods, fields and cases have a parent: the item that contains them.
        let is_item = part.parent.is_none();

        // An item that nothing uses, such as `const _: () = ..`, is a compile-time assertion.
        let is_assertion = is_item && !part.is_test && is_unused(outline, part);
        // A removed test or macro call can make tests vanish from the program's list. A function
        // whose body became a stub is still listed.
        let may_hide_tests = !is_replaced && (part.is_test || part.is_call());

        Self {
            file: file.to_owned(),
            name: part.qualified_name.clone(),
            loss: loss.clone(),
            is_assertion,
            may_hide_tests,
            module: part.module.clone(),
            case,
            identifiers: identifiers.map(|it| it.text.clone()).collect(),
        }
    }

    /// Rates how likely it is that this disabled piece of code defined `test`, which is missing
    /// from the compiled program. `test` is a path such as `stack::pushes::case_2_empty`. Results
    /// are compared field by field, and a greater result means a likelier origin.
    ///
    /// The rating is a guess, because macros make up the names of tests.
    fn resemblance_to(&self, test: &str) -> Resemblance {
        let segments: Vec<&str> = test.split("::").collect();
        let name_position = segments.iter().position(|segment| *segment == self.name);

        // If the disabled code is one input of a parameterized test, the input's number must appear
        // after the function's name, like the 2 in `case_2_empty`.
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

        // A macro may build the name of a test from the words of the identifiers.
        let own_words = BTreeSet::from_iter(self.identifiers.iter().flat_map(|it| words(it)));
        let shared_words = words(test).filter(|word| own_words.contains(word)).count();

        Resemblance {
            // Code without a name, such as a macro call, may define a test of any name.
            name_is_possible: name_position.is_some() || self.name.is_empty(),
            shared_modules,
            name_is_in_path: name_position.is_some(),
            case_is_possible,
            shared_words,
        }
    }
}

/// Returns whether no code can refer to the item `part`, because the item is a macro call, is named
/// `_`, or is private and its name occurs only in its declaration.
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
