//! Brokers that redeliver late, for example because a thread of their own looks for timeouts.
//!
//! The step `linger` advances the clocks, but wakes no such thread. A new message would then seem to
//! skip one that has timed out. So these brokers get only a plain script, with a real pause.

use std::cell::Cell;

use ex06_protocol::{Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, shrink};

use crate::judge::scenarios::{configured, published};
use crate::judge::timing::FIRST_TIMEOUT_MS;
use crate::judge::{ALICE, Case, GROUP};

/// A real pause that outlasts a thread that wakes once a second.
pub const THREAD_DELAY_MS: u64 = 1250;

/// Returns the verdict of a few probes, and whether some message did not come again as soon as the
/// clocks had advanced past its timeout.
pub fn probe_lateness(property: &mut PropertyRunner<Script>) -> (Verdict, bool) {
    // A thread may wake by chance in one probe.
    let probes = [1, 2, 3].map(|factor| {
        let calls = [poll(ALICE, 1), linger(0), drain(GROUP)];
        configured(ack_timeout(factor * FIRST_TIMEOUT_MS), published(1, &calls))
    });

    let is_late = Cell::new(false);
    let note_lateness = |case: &Case<'_>| {
        let is_empty_drain =
            |response: &Response| matches!(response, Response::drain(drained) if drained.batches.is_empty());
        is_late.set(is_late.get() || case.steps().any(|(_, _, response)| is_empty_drain(response)));
        Ok(())
    };

    let verdict = property.every(shrink::never(probes), note_lateness);
    (verdict, is_late.get())
}
