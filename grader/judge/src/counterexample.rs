//! Renders a failing script for the student.

use runner::Protocol;
use runner::wire::Answer;

use crate::reason::Reason;
use crate::sanitize::sanitize;
use crate::subject::Transcript;
use crate::violation::Violation;

mod call;
mod loops;
mod shorten;
mod statements;

pub use judge_shared::{Counterexample, Line};

/// The statement that stands for the drop of the driver, after the last step of a script.
pub(crate) const FINAL_DROP: &str = "drop(/* the values created above */);";

/// The reference's answers to a script, and the index of the first step at which a counterexample
/// shows how they differ from the submission's answers.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Expectation<'a, V> {
    pub answers: &'a [Answer<V>],
    pub from: usize,
}

/// Creates the counterexample for `script`, up to the step at which the submission's run ended.
/// `transcript` holds the submission's answers, and `expectation` holds the reference's. Each
/// line shows a call and the submission's response. From the step `expectation.from` on, a line
/// also shows the reference's response if the two differ.
///
/// `violation` describes the failure, and `found_after` is the number of scripts that were
/// tried to find it.
///
/// The calls are escaped and cut later, by [`prepend_and_shorten`].
pub(crate) fn render<L: Protocol>(
    script: &[L::Step],
    transcript: &Transcript<L::Response>,
    expectation: Expectation<'_, L::Response>,
    violation: &str,
    found_after: u32,
) -> Counterexample {
    // The first step without an answer is the one in which the process ended.
    let started_steps = transcript.answers.len() + 1;

    let mut lines = Vec::new();
    for (index, step) in script.iter().enumerate().take(started_steps) {
        // A step without an answer shows how the process ended, such as by a crash.
        let actual = match transcript.answers.get(index) {
            Some(answer) => show::<L>(answer),
            None if transcript.has_ended_in_drop => {
                lines.push(Line::without_response(step.to_string()));
                break;
            }
            None => transcript.describe_termination().unwrap_or_default(),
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

    Counterexample {
        lines,
        found_after,
        ..Counterexample::without_steps(violation)
    }
}

/// Sets the counterexample's message from `violation`, which a property reported for `script`.
/// If the violation names an expected value, the line of the violating step shows that value
/// beside the submission's response from `transcript`.
pub(crate) fn describe<L: Protocol>(
    counterexample: &mut Counterexample,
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
    *counterexample.reason = violation.reason(&call);

    // A library such as openraft survives the panic of a task, and only gives wrong results.
    if let Some(todo) = &transcript.todo {
        *counterexample.reason = Reason {
            call: sanitize(&call),
            ..Reason::from_panic(todo)
        };
    }
    counterexample.violation = counterexample.reason.message();

    if let Some(expected) = violation.expected_value()
        && let Some(line) = counterexample.lines.get_mut(step)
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

/// Sets the counterexample's reason for a script whose step with the index `step` did not
/// return. `transcript` holds the submission's answers. If the fault is in the drop after that step,
/// the drop gets a line of its own, and is blamed instead.
pub(crate) fn describe_unfinished<V>(
    counterexample: &mut Counterexample,
    transcript: &Transcript<V>,
    step: usize,
) {
    match (
        transcript.answers.get(step),
        transcript.describe_termination(),
    ) {
        (Some(Answer::Panicked(panic)), _) => *counterexample.reason = Reason::from_panic(panic),
        (_, Some(termination)) => counterexample.reason.actual = termination,
        (_, None) => {}
    }

    if transcript.has_ended_in_drop {
        FINAL_DROP.clone_into(&mut counterexample.reason.call);
        counterexample.lines.push(Line {
            actual: counterexample.reason.actual.clone(),
            ..Line::without_response(FINAL_DROP.to_owned())
        });
    } else if let Some(line) = counterexample.lines.get(step) {
        counterexample.reason.call = sanitize(&line.call);
        counterexample.reason.expected = line.expected.clone().unwrap_or_default();
    }
}

/// Inserts the lines of set-up code `setup` before the steps, then lays out the counterexample:
/// similar consecutive calls become loops, each statement gets a line, the middle lines of a
/// long script are omitted, and long calls are cut.
pub(crate) fn prepend_and_shorten(counterexample: &mut Counterexample, setup: Vec<String>) {
    let mut lines: Vec<Line> = setup.into_iter().map(Line::without_response).collect();
    lines.append(&mut counterexample.lines);

    let folded = loops::fold(&lines);
    let split = statements::split(folded);
    let bounded = shorten::omit_middle(split);
    counterexample.lines = shorten::cut_calls(bounded);
}

/// Formats an answer for a report. The text is not escaped.
pub(crate) fn show<L: Protocol>(answer: &Answer<L::Response>) -> String {
    match answer {
        Answer::Returned(response) => L::show(response),
        Answer::Panicked(panic) => format!("panicked: {panic}"),
        Answer::Unavailable(message) => format!("unavailable: {message}"),
    }
}
