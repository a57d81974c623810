//! The hidden checks of EX06.
//!
//! The broker chooses partitions, so the models start from the results of `publish`.
//! `consumer_model` covers groups with one consumer, and `group_model` those with several. Fully
//! determined scripts are compared with the reference. `notes.md` lists the designs that must pass.

mod acks;
mod consumer_model;
mod group_model;
mod groups;
mod guarantees;
mod offsets;
mod polling;
mod progress;
mod publishing;
mod retention;
mod safety;
mod safety_model;
mod scenarios;
mod topics;

use ex06_protocol::{Script, Semantics, Slot, Step, steps::*};
use proptest::{collection::vec, option, prelude::*};

judge::main!(crate::driver::Driver);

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
