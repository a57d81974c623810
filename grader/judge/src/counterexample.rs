//! A failing script, rendered for the student.

use std::fmt;

use runner::Protocol;
use runner::wire::Answer;
use serde::{Deserialize, Serialize};

use crate::diagram::Diagram;
use crate::property::Violation;
use crate::replay::StoredScript;
use crate::subject::Transcript;

mod loops;
mod shorten;

/// Longer texts are truncated.
const MAX_CHARS: usize = 400;

/// The shortest failing script that was found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterexample {
    /// One line per step, or a loop for a run of like steps.
    pub lines: Vec<Line>,
    /// A description of the failure.
    pub violation: String,
    /// How many scripts were run until one failed.
    pub found_after: u32,
    /// The picture of the failure, if there is one.
    pub diagram: Option<Box<Diagram>>,
    /// The script, unless it is too large to store.
    pub script: Option<StoredScript>,
    /// The body of a Rust test that reproduces the failure, if there is a reliable one.
    pub test: Option<String>,
}

/// One step.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// The step as Rust code.
    pub call: String,
    /// The submission's response.
    pub actual: String,
    /// The reference's response, if it is known and differs.
    pub expected: Option<String>,
}

/// The reference's answers, and the first step at which differences are shown.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Expectation<'a, V> {
    pub answers: &'a [Answer<V>],
    pub from: usize,
}

impl Counterexample {
    /// Renders a script and its transcript. The calls are escaped and cut by [`Self::shorten`].
    pub(crate) fn render<L: Protocol>(
        script: &[L::Step],
        transcript: &Transcript<L::Response>,
        expectation: Expectation<'_, L::Response>,
        violation: &str,
        found_after: u32,
    ) -> Self {
        let mut lines: Vec<Line> = Vec::new();
        for (at, step) in script.iter().enumerate() {
            let actual = match transcript.answers.get(at) {
                Some(answer) => show::<L>(answer),
                None if at == transcript.answers.len() => transcript
                    .termination
                    .map(|termination| termination.to_string())
                    .unwrap_or_default(),
                None => break,
            };
            let expected = expectation
                .answers
                .get(at)
                .filter(|_| expectation.from <= at)
                .map(show::<L>);
            let expected = expected
                .filter(|expected| *expected != actual)
                .map(|expected| sanitize(&expected));
            lines.push(Line {
                call: step.to_string(),
                actual: sanitize(&actual),
                expected,
            });
        }
        Self {
            lines,
            violation: sanitize(violation),
            found_after,
            diagram: None,
            script: None,
            test: None,
        }
    }

    /// Sets the message for a violation, and the expected value of its step if there is one.
    pub(crate) fn describe<L: Protocol>(&mut self, script: &[L::Step], violation: &Violation) {
        let step = violation.step.min(script.len().saturating_sub(1));
        self.violation = violation.message(
            &script
                .get(step)
                .map(ToString::to_string)
                .unwrap_or_default(),
        );
        let line = self
            .lines
            .get_mut(step)
            .filter(|line| !line.actual.is_empty());
        if let (Some(line), Some(expected)) = (line, violation.expected_value()) {
            line.expected = Some(sanitize(expected));
        }
    }

    /// Puts `setup` first, folds runs of like calls into loops, cuts long calls and omits the middle
    /// of a long script.
    pub(crate) fn shorten(&mut self, setup: Vec<String>) {
        let setup = setup.into_iter().map(|call| Line {
            call,
            actual: String::new(),
            expected: None,
        });
        self.lines.splice(..0, setup);
        self.lines = shorten::cut_calls(shorten::omit_middle(loops::fold(&self.lines)));
    }

    /// Creates a counterexample that has only a message.
    pub(crate) fn without_steps(violation: &str) -> Self {
        Self {
            lines: Vec::new(),
            violation: sanitize(violation),
            found_after: 0,
            diagram: None,
            script: None,
            test: None,
        }
    }
}

pub(crate) fn show<L: Protocol>(answer: &Answer<L::Response>) -> String {
    match answer {
        Answer::Returned(response) => L::show(response),
        Answer::Panicked(message) => format!("panicked: {message}"),
        Answer::Unavailable(message) => format!("unavailable: {message}"),
    }
}

/// Truncates untrusted text and escapes its control and invisible characters.
pub(crate) fn sanitize(text: &str) -> String {
    let mut shown = String::new();
    for (at, c) in text.chars().enumerate() {
        if at >= MAX_CHARS {
            shown.push_str("...");
            break;
        }
        if c.is_control() || is_invisible(c) {
            shown.extend(c.escape_default())
        } else {
            shown.push(c)
        }
    }
    shown
}

/// Matches bidirectional marks, joiners and other characters that can disguise text.
fn is_invisible(c: char) -> bool {
    matches!(c, '\u{ad}' | '\u{61c}' | '\u{180e}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e007f}')
}

impl fmt::Display for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for line in &self.lines {
            match &line.expected {
                Some(expected) => writeln!(
                    f,
                    "    {}  // expected {expected}, got {}",
                    line.call, line.actual
                )?,
                None if line.actual.is_empty() => writeln!(f, "    {}", line.call)?,
                None => writeln!(f, "    {}  // {}", line.call, line.actual)?,
            }
        }
        write!(f, "{}", self.violation)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_are_escaped() {
        assert_eq!(
            sanitize("a\u{1b}[31m\n\u{202e}é\0"),
            "a\\u{1b}[31m\\n\\u{202e}é\\u{0}"
        );
        assert_eq!(sanitize(&"é".repeat(1000)).chars().count(), MAX_CHARS + 3);
    }
}
