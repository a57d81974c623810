//! A failing script, rendered for the student.

use std::fmt;

use runner::Protocol;
use runner::wire::Answer;
use serde::{Deserialize, Serialize};

use crate::contrast::contrast;
use crate::diagram::Diagram;
use crate::reason::Reason;
use crate::replay::StoredScript;
use crate::sanitize::{MAX_CHARS, sanitize};
use crate::subject::Transcript;
use crate::violation::Violation;

mod call;
mod loops;
mod shorten;
mod statements;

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
    fn without_response(call: String) -> Self {
        Self {
            call,
            actual: String::new(),
            expected: None,
        }
    }

    /// Sets the line's expected and actual response. Both are escaped, and long responses are cut
    /// around their first difference.
    fn compare(&mut self, expected: &str, actual: &str) {
        let [expected, actual] = contrast([expected, actual], MAX_CHARS);
        self.expected = Some(sanitize(&expected));
        self.actual = sanitize(&actual);
    }
}

/// The reference's answers to a script, and the index of the first step at which a counterexample
/// shows how they differ from the submission's answers.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Expectation<'a, V> {
    pub answers: &'a [Answer<V>],
    pub from: usize,
}

impl Counterexample {
    /// Creates the counterexample for `script`, up to the step at which the submission's run ended.
    /// `transcript` holds the submission's answers, and `expectation` holds the reference's. Each
    /// line shows a call and the submission's response. From the step `expectation.from` on, a line
    /// also shows the reference's response if the two differ.
    ///
    /// `violation` describes the failure, and `found_after` is the number of scripts that were
    /// tried to find it.
    ///
    /// The calls are escaped and cut later, by [`Self::prepend_and_shorten`].
    pub(crate) fn render<L: Protocol>(
        script: &[L::Step],
        transcript: &Transcript<L::Response>,
        expectation: Expectation<'_, L::Response>,
        violation: &str,
        found_after: u32,
    ) -> Self {
        // The first step without an answer is the one in which the process ended.
        let started_steps = transcript.answers.len() + 1;

        let mut lines = Vec::new();
        for (index, step) in script.iter().enumerate().take(started_steps) {
            // A step without an answer shows how the process ended, such as by a crash.
            let actual = match (transcript.answers.get(index), transcript.termination) {
                (Some(answer), _) => show::<L>(answer),
                (None, Some(termination)) => termination.to_string(),
                (None, None) => String::new(),
            };

            let mut line = Line {
                call: step.to_string(),
                actual: sanitize(&actual),
                expected: None,
            };
            if index >= expectation.from
                && let Some(answer) = expectation.answers.get(index)
            {
                let reference = show::<L>(answer);
                if reference != actual {
                    line.compare(&reference, &actual);
                }
            }
            lines.push(line);
        }

        Self {
            lines,
            found_after,
            ..Self::without_steps(violation)
        }
    }

    /// Sets the counterexample's message from `violation`, which a property reported for `script`.
    /// If the violation names an expected value, the line of the violating step shows that value
    /// beside the submission's response from `transcript`.
    pub(crate) fn describe<L: Protocol>(
        &mut self,
        script: &[L::Step],
        transcript: &Transcript<L::Response>,
        violation: &Violation,
    ) {
        // A violation that points past the end of the script is attributed to the last step.
        let last_step = script.len().saturating_sub(1);
        let step = violation.step.min(last_step);
        let call = script
            .get(step)
            .map(ToString::to_string)
            .unwrap_or_default();
        *self.reason = violation.reason(&call);
        self.violation = self.reason.message();

        if let Some(expected) = violation.expected_value()
            && let Some(line) = self.lines.get_mut(step)
            && !line.actual.is_empty()
        {
            // `line.actual` may have been cut already, so take the full response from the
            // transcript.
            let actual = match transcript.answers.get(step) {
                Some(answer) => show::<L>(answer),
                None => line.actual.clone(),
            };
            line.compare(expected, &actual);
        }
    }

    /// Removes the lines after the step with the index `step`.
    pub(crate) fn end_at(&mut self, step: usize) {
        self.lines.truncate(step.saturating_add(1));
    }

    /// Marks the step with the index `step` as the wrong call, by showing the expected and the
    /// actual outcome below it.
    pub(crate) fn mark_wrong_call(&mut self, step: usize) {
        if let Some(line) = self.lines.get_mut(step)
            && line.expected.is_none()
        {
            line.expected = Some(self.reason.expected.clone());
            line.actual.clone_from(&self.reason.actual);
        }
    }

    /// Sets the counterexample's reason for a script whose step with the index `step` did not
    /// return. `transcript` holds the submission's answers.
    pub(crate) fn describe_unfinished<V>(&mut self, transcript: &Transcript<V>, step: usize) {
        match (transcript.answers.get(step), transcript.termination) {
            (Some(Answer::Panicked(panic)), _) => *self.reason = Reason::from_panic(panic),
            (_, Some(termination)) => self.reason.actual = termination.to_string(),
            (_, None) => {}
        }

        if let Some(line) = self.lines.get(step) {
            self.reason.call = sanitize(&line.call);
            self.reason.expected = line.expected.clone().unwrap_or_default();
        }
    }

    /// Inserts the lines of set-up code `setup` before the steps, then lays out the counterexample:
    /// similar consecutive calls become loops, each statement gets a line, the middle lines of a
    /// long script are omitted, and long calls are cut.
    pub(crate) fn prepend_and_shorten(&mut self, setup: Vec<String>) {
        let mut lines: Vec<Line> = setup.into_iter().map(Line::without_response).collect();
        lines.append(&mut self.lines);

        let folded = loops::fold(&lines);
        let split = statements::split(folded);
        let bounded = shorten::omit_middle(split);
        self.lines = shorten::cut_calls(bounded);
    }

    /// Creates a counterexample that has only a message.
    pub(crate) fn without_steps(violation: &str) -> Self {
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
}

/// Formats an answer for a report. The text is not escaped.
pub(crate) fn show<L: Protocol>(answer: &Answer<L::Response>) -> String {
    match answer {
        Answer::Returned(response) => L::show(response),
        Answer::Panicked(panic) => format!("panicked: {panic}"),
        Answer::Unavailable(message) => format!("unavailable: {message}"),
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
