//! Replication lag: no write reaches a follower early.

use std::collections::BTreeMap;

use ex21_protocol::{Copies, Mode, Response, Script, Slot, Step, name};
use judge::{Progress, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

use crate::judge::generators::{on_cluster, short_wait, some_lags};
use crate::judge::scripts::*;
use crate::judge::{Case, check_fixed, check_generated};

/// The most milliseconds by which a write may be early, to allow for the rounding of timers.
const ROUNDING_MS: u64 = 10;

/// R7: a follower has no write before its lag is over.
pub fn followers_receive_writes_only_after_their_lag(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => Just(put_timed(KEY)), 2 => short_wait(), 3 => Just(copies(KEY))];
    let generated = on_cluster(Just(Mode::Asynchronous), some_lags(1..4), steps, 14);

    let modes = [Mode::Asynchronous, Mode::SemiSynchronous(1), Mode::Synchronous];
    let full_queue_is_flushed_early = vec![
        single_leader(Mode::Asynchronous, vec![SLOW]),
        put_timed(KEY),
        put_keys(WRAPS_U8),
        copies(KEY),
    ];
    let mut fixed = Vec::from(modes.map(long_lags_are_shortened));
    fixed.push(full_queue_is_flushed_early);

    let verdict = check_generated(property.cases(64), generated, &[], respects_lags)
        .and_then(|| check_fixed(property, fixed, respects_lags));
    property.require_progress(verdict, reaches_a_follower())
}

/// Returns a script that looks at the nodes just before a lag of over a second ends, and just
/// before a lag of over a minute ends.
fn long_lags_are_shortened(mode: Mode) -> Vec<Step> {
    const OVER_A_SECOND: u32 = 1_500;
    const MARGIN_MS: u32 = 30;

    vec![
        single_leader(mode, vec![OVER_A_SECOND, TINY, OVER_A_MINUTE]),
        put_timed(KEY),
        copies(KEY),
        wait(OVER_A_SECOND - MARGIN_MS),
        copies(KEY),
        put_timed(KEY),
        wait(2 * MARGIN_MS),
        copies(KEY),
        wait(OVER_A_MINUTE - OVER_A_SECOND - 4 * MARGIN_MS),
        copies(KEY),
    ]
}

/// Returns the requirement that a write reaches a follower, since a lost write is never early.
fn reaches_a_follower() -> Progress<'static, Script> {
    let script = [
        single_leader(Mode::Synchronous, vec![FAST]),
        put(KEY),
        wait(LONG),
        copies(KEY),
    ];
    Progress::new(
        &script,
        "the write never reaches the follower",
        |response| matches!(response, Response::copies(copies) if copies.len() > 1),
    )
}

/// R1, R7: `set_lag` changes the lag of later writes, and not of those already sent.
pub fn lag_changes_apply_to_later_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let writes_around_a_change = |old_lag, new_lag| {
        vec![
            single_leader(Mode::Asynchronous, vec![old_lag]),
            put_timed(KEY),
            set_lag(1, new_lag),
            put_timed(OTHER_KEY),
            wait((FAST + SLOW) / 2),
            copies(KEY),
            copies(OTHER_KEY),
        ]
    };
    let later_write_keeps_the_short_lag = writes_around_a_change(FAST, SLOW);
    let sent_write_gets_the_short_lag = writes_around_a_change(SLOW, 0);
    let early = [later_write_keeps_the_short_lag, sent_write_gets_the_short_lag];

    let write_and_change = |old_lag, first, second| {
        let cluster = single_leader(Mode::Asynchronous, vec![old_lag]);
        let initial_snapshot_arrives = wait(10 * LONG);
        vec![
            cluster,
            initial_snapshot_arrives,
            first,
            second,
            wait(LONG),
            copies(KEY),
        ]
    };
    let sent_write_gets_the_long_lag = write_and_change(FAST, put(KEY), set_lag(1, OVER_A_MINUTE));
    let later_write_keeps_the_long_lag = write_and_change(OVER_A_MINUTE, set_lag(1, FAST), put(KEY));
    let late = [sent_write_gets_the_long_lag, later_write_keeps_the_long_lag];

    check_fixed(property, early, respects_lags).and_then(|| check_fixed(property, late, matches_reference))
}

/// Checks that no follower shows the value of a timed write before the follower's lag is over.
fn respects_lags(case: &Case<'_>) -> Result<(), Violation> {
    let mut timeline = Timeline::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::single_leader { lags, .. }, _) => timeline.lags = (1..).zip(lags.iter().copied()).collect(),
            (Step::set_lag { node, lag }, _) => {
                timeline.lags.insert(*node, *lag);
            }
            (Step::wait { milliseconds }, _) => timeline.now_ms += u64::from(*milliseconds),
            (Step::put_timed { value, .. }, Response::put_timed(Some(write))) => {
                timeline.send(value);
                timeline.now_ms += write.milliseconds;
            }
            (_, Response::copies(copies)) => timeline.check_none_is_early(at, copies)?,
            _ => {}
        }
    }
    Ok(())
}

/// The virtual time of a script, and the values that were sent to followers.
#[derive(Default)]
struct Timeline {
    now_ms: u64,
    /// The current lag of each follower.
    lags: BTreeMap<Slot, u32>,
    /// The first shipment of each value to each node, by node and value.
    shipments: BTreeMap<(String, String), Shipment>,
}

/// The time and the lag with which a value was sent to a follower.
struct Shipment {
    sent_ms: u64,
    lag_ms: u64,
}

impl Timeline {
    /// Records that `value` leaves now for every follower.
    fn send(&mut self, value: &str) {
        for (node, lag) in &self.lags {
            let shipment = Shipment {
                sent_ms: self.now_ms,
                lag_ms: u64::from(*lag),
            };
            self.shipments
                .entry((name('n', *node), value.to_owned()))
                .or_insert(shipment);
        }
    }

    /// Checks that each value in `copies` has had the time to reach its node.
    fn check_none_is_early(&self, at: usize, copies: &Copies) -> Result<(), Violation> {
        for (node, value) in copies {
            let Some(Shipment { sent_ms, lag_ms }) = self.shipments.get(&(node.clone(), value.clone())) else {
                continue;
            };

            let elapsed_ms = self.now_ms - sent_ms;
            let slack_ms = ROUNDING_MS.min(lag_ms / 2);
            if elapsed_ms + slack_ms < *lag_ms {
                let expected = format!("{value:?} takes at least {lag_ms} ms to reach {node}");
                return Err(Violation::new(
                    at,
                    expected,
                    format!("{node} has it after {elapsed_ms} ms"),
                ));
            }
        }
        Ok(())
    }
}
