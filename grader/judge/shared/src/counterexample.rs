//! A failing script, rendered for the student.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::contrast::contrast;
use crate::diagram::Diagram;
use crate::reason::Reason;
use crate::replay::StoredScript;
use crate::sanitize::{MAX_CHARS, sanitize};

/// The shortest failing script that was found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterexample {
    /// One line per step, or a loop for a sequence of similar steps.
    pub lines: Vec<Line>,
    /// A description of the failure.
    pub violation: String,
    /// The same description in parts.
    #[serde(default)]
    pub reason: Box<Reason>,
    /// How many scripts were run until one failed.
    pub found_after: u32,
    /// The picture of the failure, if there is one.
    pub diagram: Option<Box<Diagram>>,
    /// The script, unless it is too large to store.
    pub script: Option<StoredScript>,
    /// The body of a Rust test that reproduces the failure, if there is a reliable one.
    pub test: Option<String>,
}

/// One line of a counterexample, which usually shows one step and its response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// The step as Rust code.
    pub call: String,
    /// The submission's response.
    pub actual: String,
    /// The reference's response, if it is known and differs.
    pub expected: Option<String>,
}

impl Line {
    /// Creates a line that shows no response, such as a comment or a part of the set-up.
    pub fn without_response(call: String) -> Self {
        Self {
            call,
            actual: String::new(),
            expected: None,
        }
    }

    /// Sets the line's expected and actual response. Both are escaped, and long responses are cut
    /// around their first difference.
    pub fn compare(&mut self, expected: &str, actual: &str) {
        let [expected, actual] = contrast([expected, actual], MAX_CHARS);
        self.expected = Some(sanitize(&expected));
        self.actual = sanitize(&actual);
    }
}

impl Counterexample {
    /// Creates a counterexample that has only a message.
    pub fn without_steps(violation: &str) -> Self {
        Self {
            lines: Vec::new(),
            violation: sanitize(violation),
            reason: Box::new(Reason {
                actual: sanitize(violation),
                ..Reason::default()
            }),
            found_after: 0,
            diagram: None,
            script: None,
            test: None,
        }
    }

    /// Removes the lines after the step with the index `step`.
    pub fn end_at(&mut self, step: usize) {
        self.lines.truncate(step.saturating_add(1));
    }

    /// Marks the step with the index `step` as the wrong call, by showing the expected and the
    /// actual outcome below it.
    pub fn mark_wrong_call(&mut self, step: usize) {
        if let Some(line) = self.lines.get_mut(step)
            && line.expected.is_none()
        {
            line.expected = Some(self.reason.expected.clone());
            line.actual.clone_from(&self.reason.actual);
        }
    }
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
