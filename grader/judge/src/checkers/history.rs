//! Checks recorded concurrent histories for linearizability (Herlihy and Wing, "Linearizability: A
//! Correctness Condition for Concurrent Objects", 1990).

use std::fmt::Debug;
use std::hash::Hash;

use crate::counterexample::sanitize;
use crate::diagram::{Diagram, Operation, Placement};
use crate::property::Violation;

mod search;
#[cfg(test)]
mod tests;

use search::{MAX_STEPS, Outcome};

/// The sequential specification of an object.
pub trait Sequential: Clone + Eq + Hash {
    /// An operation with its arguments.
    type Operation: PartialEq;
    /// The result of an operation.
    type Returned: PartialEq;

    /// Returns the next state, or `None` if the operation cannot return this result now.
    fn step(&self, operation: &Self::Operation, returned: &Self::Returned) -> Option<Self>;
}

/// One operation of a history. Times come from a logical clock that counts calls and returns.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recorded<O, R> {
    /// The caller's number.
    pub client: usize,
    /// The operation.
    pub operation: O,
    /// The operation's result.
    pub returned: R,
    /// When it was called.
    pub called_at: u64,
    /// When it returned, or [`UNKNOWN`].
    pub returned_at: u64,
}

/// The return time of an operation with an unknown outcome. Such an operation may take effect at
/// any time after its call, or never.
pub const UNKNOWN: u64 = u64::MAX;

/// Checks the history that was recorded at the index `step`.
///
/// # Errors
///
/// Returns a violation with a timeline if the history is not linearizable, and
/// [`Violation::undecided`] if it has more than 64 operations or the search gives up.
pub fn check<S>(
    step: usize,
    initial: S,
    history: &[Recorded<S::Operation, S::Returned>],
) -> Result<(), Violation>
where
    S: Sequential<Operation: Debug, Returned: Debug> + Debug,
{
    let order = match search::linearize(initial.clone(), history, MAX_STEPS) {
        Outcome::Linearizable => return Ok(()),
        Outcome::NotLinearizable(order) => order,
        Outcome::GaveUp => {
            let reason = format!(
                "a history of {} operations has too many possible orders to check",
                history.len()
            );
            return Err(Violation::undecided(step, reason));
        }
    };
    let mut operations: Vec<Operation> = history.iter().map(describe).collect();
    let mut state = initial;
    for (position, &at) in (1..).zip(&order) {
        state = state
            .step(&history[at].operation, &history[at].returned)
            .unwrap_or(state);
        let state = sanitize(&format!("{state:?}"));
        operations[at].placement = Placement::Ordered { position, state };
    }
    let open = || (0..history.len()).filter(|at| !order.contains(at));
    let first = open()
        .min_by_key(|at| history[*at].returned_at)
        .unwrap_or_default();
    for at in open().filter(|at| history[*at].called_at <= history[first].returned_at) {
        if state
            .step(&history[at].operation, &history[at].returned)
            .is_none()
        {
            operations[at].placement = Placement::Impossible;
        }
    }
    let Operation {
        client,
        call,
        result,
        ..
    } = &operations[first];
    let expected = format!(
        "an order of the {} operations that explains every result",
        history.len()
    );
    let actual = format!(
        "the longest valid order has {} and ends in {state:?}, where client {client}'s {call} cannot return {result}",
        order.len()
    );
    Err(Violation::new(step, expected, actual)
        .rule("Each operation takes effect at one instant between its call and its return (linearizability).")
        .diagram(Some(Diagram::History(operations))))
}

fn describe<O: Debug, R: Debug>(recorded: &Recorded<O, R>) -> Operation {
    Operation {
        client: recorded.client,
        call: sanitize(&format!("{:?}", recorded.operation)),
        result: sanitize(&format!("{:?}", recorded.returned)),
        called_at: recorded.called_at,
        returned_at: (recorded.returned_at != UNKNOWN).then_some(recorded.returned_at),
        placement: Placement::Unreached,
    }
}
