//! Checks recorded concurrent histories for linearizability (Herlihy and Wing, "Linearizability: A
//! Correctness Condition for Concurrent Objects", 1990).

use std::fmt::Debug;
use std::hash::Hash;

use crate::contrast;
use crate::diagram::{Diagram, Operation, Placement};
use crate::sanitize::{MAX_CHARS, sanitize};
use crate::violation::Violation;

mod search;
#[cfg(test)]
mod tests;

use search::{MAX_STEPS, Outcome};

/// The most characters that a failure message quotes of the model's state and of an operation's
/// result, so that it has room for both.
const MAX_QUOTED_CHARS: usize = 120;

/// The sequential specification of an object: a model that executes one operation at a time.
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
    /// The number of the client that called the operation.
    pub client: usize,
    /// The operation.
    pub operation: O,
    /// The operation's result.
    pub returned: R,
    /// When the operation was called.
    pub called_at: u64,
    /// When the operation returned, or [`UNKNOWN`].
    pub returned_at: u64,
}

/// The return time of an operation with an unknown outcome. Such an operation may take effect at
/// any time after its call, or never.
pub const UNKNOWN: u64 = u64::MAX;

/// Checks that `history`, a list of concurrent operations, is linearizable. `initial` is the state
/// of the sequential model before the first operation. `step` is the index of the script's step
/// that recorded the history.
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
    match search::linearize(initial.clone(), history, MAX_STEPS) {
        Outcome::Linearizable => Ok(()),
        Outcome::NotLinearizable(order) => Err(explain(step, initial, history, &order)),
        Outcome::GaveUp => {
            let reason = format!(
                "a history of {} operations has too many possible orders to check",
                history.len()
            );
            Err(Violation::undecided(step, reason))
        }
    }
}

/// Builds the violation for a `history` of concurrent operations that is not linearizable. The
/// violation has a timeline, which shows each operation and its place in `order`. `order` is the
/// longest valid order of the operations, as indices into `history`.
///
/// `step` is the index of the script's step at which the violation is reported, and `initial` is
/// the state of the sequential model before the first operation.
fn explain<S>(
    step: usize,
    initial: S,
    history: &[Recorded<S::Operation, S::Returned>],
    order: &[usize],
) -> Violation
where
    S: Sequential<Operation: Debug, Returned: Debug> + Debug,
{
    let mut timeline: Vec<Operation> = history.iter().map(describe).collect();

    // Replay the valid order, to show the state after each of its operations.
    let mut state = initial;
    for (position, &index) in (1..).zip(order) {
        let recorded = &history[index];
        if let Some(next) = state.step(&recorded.operation, &recorded.returned) {
            state = next;
        }
        timeline[index].placement = Placement::Ordered {
            position,
            state: sanitize(&format!("{state:?}")),
        };
    }

    // Of the operations that the order leaves out, find the one that returned first.
    let remaining: Vec<usize> = (0..history.len())
        .filter(|index| !order.contains(index))
        .collect();
    let first_to_return = remaining
        .iter()
        .copied()
        .min_by_key(|index| history[*index].returned_at)
        .unwrap_or_default();

    let last_state = format!("{state:?}");
    let contrast_with_state = |index: usize, width| {
        let result = format!("{:?}", history[index].returned);
        contrast([&last_state, &result], width)
    };

    // An operation can come next only if it was called before `first_to_return` returned. Mark the
    // operation as impossible if the model rejects its result in the last state.
    for index in remaining {
        let recorded = &history[index];
        let could_be_next = recorded.called_at <= history[first_to_return].returned_at;
        if could_be_next
            && state
                .step(&recorded.operation, &recorded.returned)
                .is_none()
        {
            let [_, result] = contrast_with_state(index, MAX_CHARS);
            timeline[index].result = sanitize(&result);
            timeline[index].placement = Placement::Impossible;
        }
    }

    // The state after the last ordered operation may be long. Show the part in which that state
    // differs from the result of `first_to_return`.
    if let Some(&last) = order.last()
        && let Placement::Ordered { state, .. } = &mut timeline[last].placement
    {
        let [shown, _] = contrast_with_state(first_to_return, MAX_CHARS);
        *state = sanitize(&shown);
    }

    // The message names the remaining operation that returned first, which has to be placed before
    // any operation that was called after its return.
    let stuck = &timeline[first_to_return];
    let expected = format!(
        "an order of the {} operations that explains every result",
        history.len()
    );
    let [state, result] = contrast_with_state(first_to_return, MAX_QUOTED_CHARS);
    let actual = format!(
        "{} of client {} cannot return {result}: the longest valid order ends in {state}",
        stuck.call, stuck.client,
    );
    let rule = "Each operation takes effect at one instant between its call and its return (linearizability).";
    Violation::new(step, expected, actual)
        .rule(rule)
        .diagram(Some(Diagram::History(timeline)))
}

/// Converts an operation to its form in a timeline diagram, without a place in the order of
/// operations yet.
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
