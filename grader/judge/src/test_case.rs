//! Writes a failing script as the body of a Rust test.
//!
//! The body calls the steps on `driver`. The grader supplies that variable and the functions
//! `assert_returns` and `shows`; see `grader/feedback/src/replay/support.rs.in`.

use runner::Protocol;

use crate::sanitize::sanitize;

mod literal;

/// The largest size in bytes of a Rust test that reproduces a counterexample. A longer test is not
/// offered to the student.
const MAX_BYTES: usize = 48 << 10;

/// The first lines of a test of a `checks.rs` beside a hand-written judge. Such a check has a
/// protocol and a driver of its own.
pub(crate) const SELECT_CHECKS_RS: &str = "use replay_support::protocol::checks_rs::*;\n\
    let driver: &mut AnyDriver = &mut replay_support::ChecksDriver::default();\n";

/// The condition under which a test fails, besides a panic, crash or hang.
pub(crate) enum Assertion<'a> {
    /// Every call must return.
    Returns,
    /// The last call must return the value of this expression.
    Equals(String),
    /// At least one call must have another result than these, which the submission gave. The
    /// property failed on exactly these results, and depends on nothing else. So no correct
    /// implementation gives all of them.
    Differs(&'a [String]),
}

/// Returns the value that a step returned in `response`, as a Rust expression. Returns `None` if
/// the value cannot be written as Rust code.
pub(crate) fn expression<L: Protocol>(response: &L::Response) -> Option<String> {
    // A response is a variant whose only field is the returned value.
    let (_step_name, mut fields) = literal::variant(response)?;
    fields.pop()
}

/// One step of a script, written as Rust code in two ways.
struct Call {
    /// The call of the student's API, as counterexamples show it.
    api: String,
    /// The step as a call of the driver, such as `driver.push(1)`. The test executes this call.
    driver: String,
}

/// Returns the body of a Rust test that runs `script` and checks `assertion`. `message` describes
/// the failure. Returns `None` if the test is too long, or if an argument cannot be written as a
/// Rust expression.
pub(crate) fn write<L: Protocol>(
    script: &[L::Step],
    assertion: &Assertion<'_>,
    message: &str,
) -> Option<String> {
    let mut calls = Vec::new();
    for step in script {
        let (name, arguments) = literal::variant(step)?;
        calls.push(Call {
            api: step.to_string(),
            driver: format!("driver.{name}({})", arguments.join(", ")),
        });
    }

    let body = write_body(&calls, assertion, message);
    (body.len() <= MAX_BYTES).then_some(body)
}

/// Returns statements that make `calls` and check `assertion`. Each driver call follows a comment
/// with the API call that it stands for. `message` describes the failure.
fn write_body(calls: &[Call], assertion: &Assertion<'_>, message: &str) -> String {
    let mut lines = vec![write_preamble(assertion, message), String::new()];

    for (index, Call { api, driver }) in calls.iter().enumerate() {
        let is_last = index + 1 == calls.len();
        let statement = match assertion {
            Assertion::Equals(value) if is_last => {
                format!("assert_returns({driver}, {value}, message);")
            }
            Assertion::Differs(results) if !results[index].is_empty() => {
                format!("is_faulty &= shows({driver}, {});", quote(&results[index]))
            }
            _ => format!("{driver};"),
        };
        lines.push(format!("// {}", sanitize(api.trim_start_matches("// "))));
        lines.push(statement);
    }

    if let Assertion::Differs(_) = assertion {
        lines.push("assert!(!is_faulty, \"{}\", message);".to_owned());
    }
    lines.join("\n")
}

/// Returns the lines of a generated test that come before its calls. These lines have the failure's
/// `message`, and declare any variables that `assertion` needs.
fn write_preamble(assertion: &Assertion<'_>, message: &str) -> String {
    match assertion {
        Assertion::Returns => format!(
            "// Every call must return. In the counterexample: {}",
            sanitize(message)
        ),
        Assertion::Equals(_) => format!("let message = {};", quote(without_values(message))),
        Assertion::Differs(_) => format!(
            "let message = {};\n\
             // Several results are correct here, so the test rejects only the faulty ones below.\n\
             let mut is_faulty = true;",
            quote(message)
        ),
    }
}

/// Returns a violation's `message` up to its line `expected:`. The generated test calls
/// `assert_returns`, which prints the values itself.
fn without_values(message: &str) -> &str {
    message.split("\nexpected:").next().unwrap_or(message)
}

/// Returns a string literal for untrusted text. It is raw if only quotes would need escaping.
fn quote(text: &str) -> String {
    let is_plain = text
        .bytes()
        .all(|byte| (b' '..=b'~').contains(&byte) && byte != b'#');
    if is_plain && text.contains('"') {
        format!("r#\"{text}\"#")
    } else {
        format!("{text:?}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_end_its_literal() {
        assert_eq!(quote(r#"Some("a")"#), r##"r#"Some("a")"#"##);
        assert_eq!(quote("\"#\n"), r##""\"#\n""##);
    }
}
