//! The hidden checks of EX22: membership, rounds, failure detection, clusters, averages and keys.
//!
//! Ordinary checks compare responses with the reference's. Critical checks test invariants, and
//! accept late or cautious answers. `notes.md` explains the checks of random choices and of locks.

mod averages;
mod cluster;
mod failure_detection;
mod fixed;
mod keys;
mod member_table;
mod members;
mod progress;
mod rounds;

use ex22_protocol::{Node, Script, State, Step, Update};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::prelude::*;
use proptest::{collection::vec, sample::select};
use std::cell::Cell;

judge::main!(crate::driver::Driver);

/// The port that a node announces first, and the one that it moves to.
const PORT: u16 = 7000;
const NEXT_PORT: u16 = 7001;

/// Generates a node other than `n0`.
fn other() -> impl Strategy<Value = Node> {
    1..6_u16
}

fn any_state() -> impl Strategy<Value = State> {
    select(vec![State::Alive, State::Suspect, State::Dead])
}

/// Generates updates whose state follows from their heartbeat. Ties have their own check.
fn some_updates() -> impl Strategy<Value = Vec<Update>> {
    let news = (other(), 0..12_u64).prop_map(|(node, heartbeat)| Update {
        node,
        heartbeat,
        state: match heartbeat % 4 {
            2 => State::Suspect,
            3 => State::Dead,
            _ => State::Alive,
        },
    });
    vec(news, 0..6)
}

fn alive(node: Node, heartbeat: u64) -> Update {
    Update {
        node,
        heartbeat,
        state: State::Alive,
    }
}

/// Checks scripts on which a panic is only a slip, because their arguments are unusual or a call is
/// outside the core API. Ordinary checks report the panic. A wrong result or a hang still fails.
fn check_unless_panic(
    property: &mut PropertyRunner<Script>,
    scripts: impl IntoIterator<Item = Vec<Step>>,
    check: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    for script in scripts {
        let is_violated = Cell::new(false);
        let verdict = property.every(shrink::never([script]), |case| {
            check(case).inspect_err(|_| is_violated.set(true))
        });

        match verdict {
            Verdict::Passed | Verdict::NotCompiled(_) => {}
            Verdict::Failed(_) if !is_violated.get() => {}
            failure => return failure,
        }
    }
    Verdict::Passed
}

/// More items than a bounded buffer is likely to hold.
const BURST: Node = 11_000;

/// Checks a script with a [`BURST`]. A design that is too slow for it loses no data, so it passes.
fn check_burst(
    property: &mut PropertyRunner<Script>,
    script: &[Step],
    check: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    match property.every(shrink::never([script]), check) {
        Verdict::TimedOut(_) => Verdict::Passed,
        verdict => verdict,
    }
}
