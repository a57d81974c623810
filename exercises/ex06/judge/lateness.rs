//! Brokers that need real time to redeliver, because a thread of their own looks for timeouts.
//!
//! The step `linger` advances the clocks, but wakes no such thread. Real pauses in every history
//! would take too long, so these brokers get one script instead.

use std::cell::Cell;

use ex06_protocol::{Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, shrink};

use crate::judge::requirements::timeouts_are_safe;
use crate::judge::scenarios::{configured, published};
use crate::judge::timing::{FIRST_TIMEOUT_MS, check_in_time, timed};
use crate::judge::{ALICE, Case, GROUP};

/// The longest real delay of a redelivery that the script waits for. It outlasts a thread that
/// wakes once a second.
const PATIENCE_MS: u64 = 1250;

/// Helper: runs `check` if the broker redelivers as soon as its clocks have advanced. Otherwise
/// requires that exactly the unacknowledged messages come again after a long, real pause.
pub fn check_unless_late(
    property: &mut PropertyRunner<Script>,
    check: fn(&mut PropertyRunner<Script>) -> Verdict,
) -> Verdict {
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

    let real_pause = |timeout_ms| {
        let mut calls = timed(timeout_ms, &[poll(ALICE, 3), acknowledge_up_to(ALICE, 1)]);
        calls.extend([linger(timeout_ms + PATIENCE_MS), drain(GROUP)]);
        configured(ack_timeout(timeout_ms), published(3, &calls))
    };

    property.every(shrink::never(probes), note_lateness).and_then(|| {
        if is_late.get() {
            check_in_time(property, FIRST_TIMEOUT_MS, &real_pause, &timeouts_are_safe)
        } else {
            check(property)
        }
    })
}
