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

use ex22_protocol::{Node, Script, State, Update};
use proptest::prelude::*;
use proptest::{collection::vec, sample::select};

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
