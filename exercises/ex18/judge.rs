//! The hidden checks of EX18: four message queues.
//!
//! Results of NATS, RabbitMQ and Redis are compared with the reference. Kafka leaves partitioning
//! and assignment open, so its results are checked against a model (`offsets`).
//! The critical checks, in `safety` and `races`, use the more tolerant `model` instead.
//!
//! Time is virtual. `notes.md` lists the designs that must pass.

mod bursts;
mod kafka;
mod kafka_groups;
mod messages;
mod model;
mod nats;
mod offsets;
mod rabbit;
mod races;
mod redis;
mod safety;
mod stream_groups;
mod waiters;

use ex18_protocol::{Script, Step};
use proptest::{collection::vec, prelude::*};

judge::main!(crate::driver::Driver);

/// Generates `beginning`, followed by fewer than `longest` steps.
fn after(beginning: Vec<Step>, steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest).prop_map(move |steps| [beginning.clone(), steps].concat())
}

/// A test case of this exercise's protocol.
type Case<'a> = judge::Case<'a, Script>;

/// More messages than a buffer of 1,024 holds.
const BACKLOG: u16 = 1100;
/// More messages than a `u8` counts.
const PAST_U8: u16 = 300;
/// More subscribers or partitions than a mask of 64 bits holds.
const PAST_64: u8 = 70;
/// A limit for `poll_all` that no script reaches.
const ALL: u16 = 2000;

/// Numbers whose names differ only by a prefix, a suffix, case or a separator.
const RELATED: [u8; 10] = [1, 10, 200, 201, 202, 203, 204, 205, 206, 207];

/// Applies each phase in turn to all the related names.
fn for_related(phases: &[fn(u8) -> Step]) -> Vec<Step> {
    phases.iter().flat_map(|phase| RELATED.map(phase)).collect()
}

/// Returns payloads that are empty, repeated, not text, and longer than 64 KiB.
fn payloads() -> [Vec<u8>; 5] {
    [vec![], vec![1], vec![1], b" \xff\0\r\n".to_vec(), vec![7; 66_000]]
}
