//! The hidden checks of EX27.
//!
//! Ordinary checks compare single components with the reference where the statement determines
//! their responses. Critical checks reject only the unsafe direction of a rule. `notes.md`
//! lists other designs that must pass.

mod candidacy;
mod compare;
mod corners;
mod election_histories;
mod election_model;
mod election_safety;
mod election_scripts;
mod log;
mod log_generators;
mod log_histories;
mod log_model;
mod log_observations;
mod log_refusals;
mod log_safety;
mod log_scripts;
mod membership;
mod membership_scripts;
mod snapshots;
mod voting;

use ex27_protocol::{AppendResponse, Response, Script};

judge::main!(crate::driver::Driver);

/// The input of a property: a script and the submission's responses.
type Case<'a> = judge::Case<'a, Script>;

/// Returns the log's answer, if the step has delivered an `AppendEntries`.
fn append_response(response: &Response) -> Option<&AppendResponse> {
    match response {
        Response::replicate(answer) | Response::deliver(answer) => Some(answer),
        _ => None,
    }
}

/// The expected and the actual outcome of a call, as a model describes them.
struct Mismatch {
    expected: String,
    actual: String,
}

impl Mismatch {
    fn new(expected: impl Into<String>, actual: impl Into<String>) -> Self {
        Self {
            expected: expected.into(),
            actual: actual.into(),
        }
    }

    /// Returns the violation of `rule` by the step with the index `at`.
    fn into_violation(self, at: usize, rule: &str) -> judge::Violation {
        judge::Violation::new(at, self.expected, self.actual).rule(rule)
    }
}
