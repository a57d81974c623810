//! The hidden checks of EX06.
//!
//! The broker chooses partitions, so the models start from the results of `publish`.
//! `consumer_model` covers groups with one consumer, and `group_model` those with several. Fully
//! determined scripts are compared with the reference. `notes.md` lists the designs that must pass.

mod acks;
mod bursts;
mod consumer_model;
mod dead_letters;
mod group_model;
mod groups;
mod guarantees;
mod histories;
mod offsets;
mod polling;
mod progress;
mod publishing;
mod retention;
mod safety;
mod safety_model;
mod safety_rules;
mod scenarios;
mod topics;

use ex06_protocol::{Script, Semantics, Slot, Step, steps::*};
use proptest::{collection::vec, option, prelude::*};

judge::main!(crate::driver::Driver);

// The groups, consumers and topics of fixed scripts. Reports call the first three of a kind `g1`,
// `g10` and `G1`, and so on.
const GROUP: Slot = 0;
const GROUP_B: Slot = 1;
const GROUP_C: Slot = 2;
const ALICE: Slot = 0;
const BOB: Slot = 1;
const CAROL: Slot = 2;
const TOPIC: Slot = 0;
const TOPIC_B: Slot = 1;
const TOPIC_C: Slot = 2;

/// The only partition of most topics.
const PARTITION: u8 = 0;

/// A retention that no script outlasts.
const DAY_MS: u64 = 86_400_000;

/// A `max_messages` above the number of messages in a generated script.
const ALL: usize = 255;

/// More messages than a batch or a segment of 1000 or 1024 holds.
const PAST_A_BATCH: usize = 1025;

/// Generates one of a few keys, or none.
fn key() -> impl Strategy<Value = Option<u8>> {
    option::weighted(0.7, 0..6_u8)
}

fn consumer() -> impl Strategy<Value = Slot> {
    0..3_u8
}

/// Generates `max_messages` for a poll.
fn poll_size() -> impl Strategy<Value = usize> {
    prop_oneof![3 => 1..5_usize, 1 => Just(40)]
}

fn publishing_to(t: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (t, key()).prop_map(|(t, key)| publish(t, key))
}

fn joining(g: Slot, c: Slot, topics: &[Slot]) -> Step {
    join(g, c, topics.to_vec(), Semantics::AtLeastOnce)
}

/// Generates `beginning` followed by fewer than `longest` random steps.
fn after(beginning: Vec<Step>, steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest).prop_map(move |steps| [beginning.clone(), steps].concat())
}

/// A test case of this exercise's protocol.
type Case<'a> = judge::Case<'a, Script>;

/// The number of random scripts in a check that also has fixed scripts.
const CASES: u32 = 128;
