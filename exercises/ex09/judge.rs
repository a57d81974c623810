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
//! The main subject is present keys, live watches, leases and discovery. History, transactions,
//! options, filters and health checks have no critical check of their own.
//!
//! The course text leaves three rules of etcd open, so only ordinary checks demand them: a watch
//! whose buffer overflows ends without a gap, `start_revision` is inclusive, and a `put` without a
//! lease makes its key permanent. Critical checks also use no names that differ only in case or in
//! a separator, and no service ID in two namespaces.
//!
//! Each fixed script is named after the mistake that it catches.
//!
//! # Designs that must pass
//!
//! - Leases on the `std` clock, swept periodically. Expiry is therefore polled in real time.
//! - Leases and a `min_lease_ttl_secs` of at least one second. Only ordinary checks ask for less.
//! - A `lease_grant` that refuses the minimum itself, and a `get` or `discover` that panics where it
//!   finds nothing. These fail ordinary checks alone.
//! - One `broadcast` channel for all watches. Where no event may be lost, the total number of
//!   unread events stays below the buffer size.
//! - An actor that owns the state. A cancelled watch may keep its slot until the next event.
//! - Destructors that spawn tasks. Registries and watches are dropped inside their runtime.
//! - A log that watchers read at their own pace, which never ends a lagging watch.
//! - A service whose lease ignores its `Ttl` check, or passes to the registration that replaces it.
//! - A revision for each key of a transaction or a prefix deletion, and versions that start at 0.
//! - Comparisons that never hold for an absent key.
//! - Services stored under keys that join their namespace, name and ID with `/`.
//! - A `discover` that leaves out unhealthy services.
//! - A `limit` of 0 that means no limit, and a registration that is refused for its port or weight 0.
//! - One thread that probes all services in turn. A new service may wait for the next round.

mod concurrency;
mod corners;
mod etcd_numbering;
mod expiry;
mod generators;
mod health;
mod keys;
mod lease_durations;
mod leases;
mod live_corners;
mod live_services;
mod model;
mod prefixes;
mod revisions;
mod safe_keys;
mod safe_leases;
mod safe_transactions;
mod safe_watches;
mod safety;
mod service_scripts;
mod services;
mod transactions;
mod versions;
mod watch_limits;
mod watch_options;
mod watches;

use ex09_protocol::{Moment, Script, Slot, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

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

/// The moment that stands for no revision: the present in a read, and 0 in a comparison.
const NO_MOMENT: Moment = 0;

/// The duration of a lease that outlasts its script, in hours.
const ONE_HOUR: u8 = 1;
/// The duration of a lease whose expiry a critical check waits for, in milliseconds. A registry may
/// count whole seconds, or take its sweeper's period from `min_lease_ttl_secs`.
const ONE_SECOND_MS: u16 = 1000;
/// The duration of a lease whose expiry an ordinary check waits for, in milliseconds.
const SHORT_MS: u16 = 50;
/// A sleep that lets background tasks run, in milliseconds.
const PAUSE_MS: u16 = 30;

/// The largest size that a design which copies its table in each commit handles quickly.
const FEW: u16 = 257;
/// More items than a table of 1024 holds.
const MANY: u16 = 1025;
/// The default `event_buffer_size`.
const DEFAULT_BUFFER: u16 = 1000;

/// Checks `holds` on the `generated` scripts, and then on the `fixed` scripts.
fn check(
    property: &mut PropertyRunner<Script>,
    generated: impl Strategy<Value = Vec<Step>>,
    fixed: Vec<Vec<Step>>,
    holds: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let verdict = property.cases(CASES).forall(generated, &holds);
    if fixed.is_empty() {
        return verdict;
    }
    verdict.and_then(|| property.every(fixed, &holds))
}

/// Compares all responses with the reference, on the `generated` and then on the `fixed` scripts.
fn compare(
    property: &mut PropertyRunner<Script>,
    generated: impl Strategy<Value = Vec<Step>>,
    fixed: Vec<Vec<Step>>,
) -> Verdict {
    check(property, generated, fixed, matches_reference)
}
