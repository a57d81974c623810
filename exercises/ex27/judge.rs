//! The hidden checks of EX27.
//!
//! Ordinary checks compare single components with the reference where the statement determines
//! their responses. Critical checks reject only the unsafe direction of a rule, or check clusters
//! against figure 3 of the Raft paper. `notes.md` lists other designs that must pass.

mod candidacy;
mod cluster;
mod cluster_progress;
mod cluster_safety;
mod compare;
mod election_histories;
mod election_model;
mod election_safety;
mod election_scripts;
mod log;
mod log_generators;
mod log_histories;
mod log_model;
mod log_observations;
mod log_safety;
mod log_scripts;
mod membership;
mod membership_safety;
mod membership_scripts;
mod raft_properties;
mod search;
mod snapshots;
mod voting;

use ex27_protocol::Script;

judge::main!(crate::driver::Driver);

/// The first number that 32 bits cannot hold.
const PAST_U32: u64 = 1 << 32;
/// A number that needs more than 32 bits, and is far from the limits of all types.
const HUGE: u64 = 1 << 40;
/// The number from which an `f64` can no longer hold every integer.
const F64_LIMIT: u64 = 1 << 53;

/// The input of a property: a script and the submission's responses.
type Case<'a> = judge::Case<'a, Script>;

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
