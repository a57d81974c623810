//! The hidden checks of EX27.
//!
//! Ordinary checks compare single components with the reference where the statement determines
//! their responses. Critical checks reject only the unsafe direction of a rule, or check clusters
//! against figure 3 of the Raft paper. `notes.md` lists other designs that must pass.

mod cluster;
mod election;
mod election_rounds;
mod election_safety;
mod log;
mod log_cases;
mod log_model;
mod log_safety;
mod membership;
mod membership_safety;
mod safety;
mod search;
mod snapshots;

use ex27_protocol::{Entry, HISTORIES, Response, Script, Slot, Step, TERMS, steps::*};
use judge::{Case, Violation};
use proptest::prelude::*;
use runner::Protocol;

judge::main!(crate::driver::Driver);

/// An ID that a set of 64 bits takes for node 2.
const TWO_IN_6_BITS: u64 = 66;

/// An ID that becomes 2 in 8 bits.
const TWO_IN_8_BITS: u64 = 258;

/// An ID that becomes 2 in 32 bits.
const TWO_IN_32_BITS: u64 = (1 << 32) + 2;

/// Generates a slot. Each slot has its own history of leaders and entries.
fn slot() -> impl Strategy<Value = Slot> {
    0..HISTORIES
}

/// Generates a request from the slot's history, with a commit index of at most `commit`.
fn requests(n: Slot, commit: u64) -> impl Strategy<Value = Step> {
    let prev = prop_oneof![2 => Just(0), 3 => 0..8_u64];
    let count = prop_oneof![1 => Just(9), 1 => 0..6_u64];
    (1..=TERMS, prev, count, 0..=commit)
        .prop_map(move |(term, prev, count, commit)| replicate(n, term, prev, count, commit))
}

/// Compares with the reference the part of each response that `pick` selects. A step is skipped
/// unless `pick` selects something on both sides.
fn agree<T: PartialEq>(pick: impl Fn(&Response) -> Option<T>) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
            if pick(actual)
                .zip(pick(expected))
                .is_some_and(|(left, right)| left != right)
            {
                return Err(mismatch(at, expected, actual));
            }
        }
        Ok(())
    }
}

/// Describes a response that differs from the reference's.
fn mismatch(at: usize, expected: &Response, actual: &Response) -> Violation {
    let actual = Script::show(actual);
    match expected {
        // The statement does not determine the `match_index` of a rejection.
        Response::replicate(due) | Response::forge(due) | Response::deliver(due) if !due.success => {
            Violation::new(at, format!("term: {}, success: false", due.term), actual)
        }
        _ => Violation::wrong_value(at, format_args!("{}", Script::show(expected)), format_args!("{actual}")),
    }
}

/// Selects the entries of a log.
fn entries_of(seen: &Response) -> Option<Vec<Entry>> {
    match seen {
        Response::entries(entries) => Some(entries.clone()),
        _ => None,
    }
}
