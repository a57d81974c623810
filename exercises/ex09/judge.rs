//! The hidden checks of EX09.
//!
//! Results that the statement determines are compared with the reference. The others are checked by
//! properties: revisions need only increase, the events of a commit may come in any order, a
//! lagging watch may end, and two calls under a controlled schedule must appear atomic.
//!
//! Critical checks use [`model`] instead, which accepts refusals and ignores counts, error variants
//! and the numbering of versions. Stress on real threads remains only for the delivery of events,
//! which a submission may leave to tasks that no schedule controls.
//!
//! # Designs that must pass
//!
//! - Leases on the `std` clock, swept periodically. Expiry is therefore polled in real time.
//! - One `broadcast` channel for all watches. Where no event may be lost, the total number of
//!   unread events stays below the buffer size.
//! - An actor that owns the state. A cancelled watch may keep its slot until the next event.
//! - Destructors that spawn tasks. Registries and watches are dropped inside their runtime.
//! - A log that watchers read at their own pace, which never ends a lagging watch.
//! - One thread that probes all services in turn. A new service may wait for the next round.

mod combined;
mod concurrency;
mod keys;
mod leases;
mod model;
mod revisions;
mod safety;
mod services;
mod transactions;
mod watch_limits;
mod watches;

use ex09_protocol::{Moment, Operation, Response, Script, Slot, Step};
use judge::{Case, Violation, generators::related_names};
use proptest::{collection::vec, prelude::*, sample::select};

judge::main!(crate::driver::Driver);

/// Generated scripts per check. Fixed scripts cover the cases that generation rarely reaches.
const CASES: u32 = 64;

// The slots of leases and watches in fixed scripts, named as in reports.
const L0: Slot = 0;
const L1: Slot = 1;
const L2: Slot = 2;
const L3: Slot = 3;
const W0: Slot = 0;
const W1: Slot = 1;
const W2: Slot = 2;
const W3: Slot = 3;

/// The duration of a lease that outlasts its script, in hours.
const ONE_HOUR: u8 = 1;

/// More keys than one byte can count.
const PAST_U8: u16 = 260;
/// More keys than a table of 1024 holds.
const MANY_KEYS: u16 = 1025;
/// More commits than the default `event_buffer_size`.
const MANY_COMMITS: u16 = 1100;

/// Few keys, so that operations collide, and similar ones, so that prefixes matter.
const KEYS: [&str; 6] = ["/a", "/a/", "/a/b", "/a/b/c", "/a0", "/b"];
/// Prefixes of several of [`KEYS`], and one that matches none.
const PREFIXES: [&str; 6] = ["/", "/a", "/a/", "/a/b", "/b", "/c"];

fn key() -> impl Strategy<Value = String> {
    select(&KEYS[..]).prop_map(str::to_owned)
}

/// Generates one of two keys, so that each is written and deleted repeatedly.
fn one_of_two() -> impl Strategy<Value = String> {
    select(vec!["/a", "/b"]).prop_map(str::to_owned)
}

fn prefix() -> impl Strategy<Value = String> {
    select(&PREFIXES[..]).prop_map(str::to_owned)
}

/// Generates values from a small range, so that writes often repeat a value.
fn value() -> impl Strategy<Value = u8> {
    0..4_u8
}

/// Generates the number of a commit.
fn moment() -> impl Strategy<Value = Moment> {
    1..24_u16
}

fn slot() -> impl Strategy<Value = Slot> {
    0..3_u8
}

/// Generates the operations of a transaction.
fn operations() -> impl Strategy<Value = Vec<Operation>> {
    let operation = prop_oneof![
        3 => (key(), value()).prop_map(|(key, value)| Operation::Put(key, value)),
        1 => (key(), value()).prop_map(|(key, value)| Operation::PutGet(key, value)),
        1 => key().prop_map(Operation::Get),
        1 => key().prop_map(Operation::Delete),
        1 => prefix().prop_map(Operation::DeletePrefix),
    ];
    vec(operation, 1..5)
}

/// Generates scripts of fewer than `longest` steps. Very short ones would observe little.
fn script(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, longest / 2..longest)
}

/// Returns keys that normalisation, truncation or a computed range bound would confuse.
fn related_keys() -> Vec<String> {
    let mut keys = related_names("/a");
    keys.extend(
        [
            "a",
            "//a",
            "/a/",
            "/a\0",
            "/a\u{7f}",
            "/é",
            "/ê",
            "/a\u{10ffff}",
            "/a\u{10ffff}z",
            "/a10",
            "/a9",
        ]
        .map(String::from),
    );
    keys.extend([300, 301].map(|length| "k".repeat(length)));
    keys
}

/// Checks the steps that wait in real time, without running them on the reference.
fn timers_work(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        return Err(match response {
            Response::age(compacted) if *compacted != [true, false] => {
                Violation::wrong_value(at, [true, false], compacted)
            }
            Response::await_expiry(delivered) if delivered.contains(&false) => {
                let lease = if delivered[0] { "second" } else { "first" };
                Violation::new(
                    at,
                    "a Delete when each lease expires",
                    format!("none for the {lease} lease"),
                )
                .rule("R10: watchers learn of an expiry even if nothing else calls the registry.")
            }
            Response::use_expired_lease(refused) if refused.contains(&false) => {
                Violation::wrong_value(at, [true; 3], refused)
            }
            Response::expire_service(false) => {
                Violation::new(at, "the service is gone with its lease", "it is still found")
            }
            Response::keep_renewing(false) => Violation::new(
                at,
                "the key stays while its lease is renewed",
                "the key or the lease was gone before the deadline",
            ),
            Response::expire(keys) if !keys.is_empty() => {
                Violation::new(at, "the keys are stored and then expire", format!("{keys:?} did not"))
            }
            Response::expire_former_lease(lost) if !lost.is_empty() => {
                Violation::new(at, "none, because no key still has that lease", format!("{lost:?}"))
            }
            Response::expire_watched(keys) if !keys.is_empty() => {
                Violation::new(at, "a Delete for each key", format!("none for {keys:?}"))
                    .rule("R10: watchers receive a `Delete` for each key of an expired lease.")
            }
            _ => continue,
        });
    }
    Ok(())
}
