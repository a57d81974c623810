//! Tells why a test failed: by a panic in the student's code, or by an assertion of the test.

use std::path::Path;

use super::Testing;
use super::execution::{Execution, Fault};
use super::printed::clip;
use crate::run::reasons;
use moulinette_compile::rustc::NotCompiled;
use moulinette_compile::{harness, units};
use moulinette_model::locale::msg;
use moulinette_model::reason::{Location, Reason};

/// The most lines of a test's source that are quoted as one statement.
const MAX_STATEMENT_LINES: usize = 8;

/// The start of the code with which rustdoc wraps an example.
const DOCTEST_START: &str = "#![allow(unused)]";

/// The end of the code that rustdoc puts before an example.
const DOCTEST_MAIN: &str = "fn main() {";

impl Testing<'_> {
    /// Returns the reason why a test program does not compile, if the `error` is in the code that
    /// the student has written in a test file.
    pub(super) fn explain_error_in_work(&self, error: &NotCompiled) -> Option<Reason> {
        let alias = harness::alias(self.tests.admitted.sources());
        let NotCompiled::FirstError(error) = error else {
            return None;
        };

        let is_course_file = self.context.package.suite.files.contains_key(&error.file);
        let is_own_module = self.own_files.contains(&error.file) && !is_course_file;
        if !is_own_module && !units::is_submitted_work(&error.file, &alias) {
            return None;
        }

        let message = units::hide_grader_edits(&error.message, &alias);
        Some(Reason {
            location: Some(Location {
                file: units::hide_grader_edits(&error.file, &alias),
                line: error.line,
            }),
            ..Reason::new(msg!("expected-compiles"), message.into())
        })
    }

    /// Returns the reason why the test that `execution` ran has failed. `root` is the folder that
    /// the test was compiled in.
    pub(super) fn explain_test(&self, execution: &Execution, root: &Path) -> Option<Reason> {
        let alias = harness::alias(self.tests.admitted.sources());
        let clean = |text: &str| units::hide_grader_edits(text, &alias);

        let (message, place) = match execution.fault()? {
            Fault::Panicked { message, place } => (clean(&message), place),
            Fault::WrongPanic(note) => {
                return Some(Reason::new(msg!("expected-panic"), clean(&note).into()));
            }
            Fault::Returned(error) => {
                let actual = msg!("actual-error", text = clean(&error));
                return Some(Reason::new(msg!("expected-test-passes"), actual));
            }
        };

        // The course's unit tests are in files of their own, so no such line passes for a line of
        // the student's module.
        let suite = &self.context.package.suite;
        let file = reasons::parse_place(&place).map_or(String::new(), |it| it.file);
        let panic = if units::is_submitted_work(&file, &alias) {
            reasons::of_panic(&message, &clean(&place), self.own_files)
        } else {
            reasons::of_panic(&message, &place, self.own_files)
        };

        // The course's version of a test file is compiled, even if the student has that file too.
        let is_own = panic.location.is_some() && !suite.files.contains_key(&file);
        if is_own || panic.is_in_std {
            return Some(panic);
        }

        let mut reason = Reason::from_assertion(&message);
        if let Some(mut location) = reasons::parse_place(&place) {
            reason.call = clip(&clean(&read_statement(root, &location)));

            location.file = clean(&location.file);
            let mut published = suite.public_files();
            let is_published = published.any(|(path, _)| path == location.file);
            reason.test_location = is_published.then_some(location);
        }
        Some(reason)
    }
}

/// Returns the statement at `location` in the folder `root`, or nothing if there is no such file.
/// The tests can read that folder too, so the statement is no secret.
fn read_statement(root: &Path, location: &Location) -> String {
    match fs_err::read_to_string(root.join(&location.file)) {
        Ok(source) => quote_statement(&source, location.line),
        Err(_) => String::new(),
    }
}

/// Returns the code that starts in `line` of `source`, on one line. The following lines are added
/// while a parenthesis is open.
fn quote_statement(source: &str, line: u32) -> String {
    // rustdoc puts its own code before the first line of an example.
    let (prelude, example) = source.split_once(DOCTEST_MAIN).unwrap_or_default();
    let is_wrapped = prelude.starts_with(DOCTEST_START) && !prelude.contains('\n');
    let code = if is_wrapped { example } else { source };
    let lines = code.lines().skip(line.saturating_sub(1) as usize);

    let mut statement = String::new();
    for text in lines.take(MAX_STATEMENT_LINES).map(str::trim) {
        let needs_space = !statement.is_empty() && !statement.ends_with('(');
        if needs_space && !text.starts_with([')', '.']) {
            statement.push(' ');
        }
        statement += text;

        if statement.matches('(').count() <= statement.matches(')').count() {
            break;
        }
    }
    statement
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_assertion_of_several_lines_is_quoted_whole() {
        let source = "fn t() {\n    assert_eq!(\n        f(1),\n        2\n    );\n    g();\n}";
        assert_eq!(quote_statement(source, 2), "assert_eq!(f(1), 2);");
        assert_eq!(quote_statement(source, 6), "g();");
        assert_eq!(quote_statement(source, 60), "");

        let example = "#![allow(unused)] fn main() { f();\n}";
        assert_eq!(quote_statement(example, 1), "f();");
    }
}
