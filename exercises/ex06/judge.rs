//! The hidden checks of EX06.
//!
//! The broker chooses partitions and owners, so most scripts are checked against a `model` that
//! follows the broker's own answers. Fully determined scripts are compared with the reference.
//!
//! Each fixed script is named after the mistake that it catches. `notes.md` lists the designs that
//! must pass.

mod acks;
mod aftermath;
mod bursts;
mod commits;
mod contents;
mod corners;
mod dead_letters;
mod demand;
mod flow_control;
mod generators;
mod groups;
mod guarantees;
mod histories;
mod lateness;
mod model;
mod moves;
mod names;
mod polling;
mod progress;
mod publishing;
mod rebalancing;
mod requirements;
mod retention;
mod safety;
mod scenarios;
mod seeking;
mod shared_corners;
mod sizes;
mod statistics;
mod suites;
mod timeouts;
mod timing;
mod topics;

use ex06_protocol::{Client, Script, Slot};

judge::main!(crate::driver::Driver);

// Reports call the first three groups `g1`, `g2` and `g3`. Topics and consumers are alike.
const GROUP: Slot = 0;
const GROUP_B: Slot = 1;
const GROUP_C: Slot = 2;
const TOPIC: Slot = 0;
const TOPIC_B: Slot = 1;
const TOPIC_C: Slot = 2;

// Three consumers of the first group.
const ALICE: Client = Client {
    group: GROUP,
    consumer: 0,
};
const BOB: Client = Client {
    group: GROUP,
    consumer: 1,
};
const CAROL: Client = Client {
    group: GROUP,
    consumer: 2,
};

// Consumers of the other groups, with the same ID as Alice.
const ALICE_IN_B: Client = Client {
    group: GROUP_B,
    ..ALICE
};
const ALICE_IN_C: Client = Client {
    group: GROUP_C,
    ..ALICE
};

/// The only partition of most topics.
const PARTITION: u32 = 0;

// The defaults of `BrokerConfig`. No script outlasts the two durations.
const DEFAULT_RETENTION_MS: u64 = 86_400_000;
const DEFAULT_ACK_TIMEOUT_MS: u64 = 30_000;
const DEFAULT_MAX_UNACKED: usize = 1000;

/// The number of rejections that makes a dead letter.
const MAX_REJECTIONS: u8 = 5;

/// A timeout or a retention that `wait` and `cleanup` outlast.
const BRIEF_MS: u64 = 1;

/// A `max_messages` above the number of messages in a generated script.
const ALL: usize = 255;
/// The largest count of messages in a script that takes linear time in the model.
const MANY: usize = 1025;
/// The largest count of messages in a script that takes quadratic time in the model.
const SEVERAL: usize = 257;

/// The usual number of generated scripts in a check.
const CASES: u32 = 128;
/// The number of generated scripts in a check that has few states to reach.
const FEW_CASES: u32 = 64;
/// The number of generated scripts in a check that sleeps often.
const SLEEPING_CASES: u32 = 12;
/// The number of generated scripts that wait for a deadline which their calls must beat.
const TIMED_CASES: u32 = 6;

/// A script of this exercise's protocol, and the responses to it.
type Case<'a> = judge::Case<'a, Script>;

/// A property of cases.
type Property<'p> = &'p dyn Fn(&Case<'_>) -> Result<(), judge::Violation>;
