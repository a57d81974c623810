//! Checks of the acknowledgement timeout.

use ex06_protocol::{Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink};

use crate::judge::model::{Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{configured, empty_topic, published, repeated};
use crate::judge::timing::{FIRST_TIMEOUT_MS, check_in_time, outlast, timed};
use crate::judge::{ALICE, ALL, TOPIC};

/// The rules that make each poll return exactly the messages that are new or have timed out.
const REDELIVERIES: &[Rule] = &[Rule::Position, Rule::Progress];

/// The number of messages that Alice holds, and how many of them she acknowledges in time.
#[derive(Clone, Copy)]
struct Holding {
    messages: usize,
    acknowledged: u8,
}

/// R8: after `ack_timeout_ms`, `poll` delivers exactly the unacknowledged messages again, in order.
pub fn unacknowledged_messages_are_redelivered_after_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let nothing_times_out = Holding {
        messages: 1,
        acknowledged: 0,
    };
    let acknowledgement_stops_all_timers = Holding {
        messages: 3,
        acknowledged: 1,
    };
    let acknowledgement_stops_too_few_timers = Holding {
        messages: 2,
        acknowledged: 2,
    };

    let mut verdict = Verdict::Passed;
    for holding in [
        nothing_times_out,
        acknowledgement_stops_all_timers,
        acknowledgement_stops_too_few_timers,
    ] {
        let make_script = |timeout_ms| poll_after_timeout(timeout_ms, holding);
        verdict = verdict.and_then(|| check_in_time(property, FIRST_TIMEOUT_MS, &make_script, &obeys(REDELIVERIES)));
    }

    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns a script in which Alice polls and acknowledges as `holding` says, and polls again after
/// the timeout.
fn poll_after_timeout(timeout_ms: u64, holding: Holding) -> Vec<Step> {
    let mut calls = vec![poll(ALICE, ALL)];
    if holding.acknowledged > 0 {
        calls.push(acknowledge_up_to(ALICE, holding.acknowledged - 1));
    }

    let mut script = configured(ack_timeout(timeout_ms), published(holding.messages, &[]));
    script.extend(timed(timeout_ms, &calls));
    script.extend([outlast(timeout_ms), poll(ALICE, ALL)]);
    script
}

/// R8: a message is redelivered `ack_timeout_ms` after its latest delivery, and no sooner.
pub fn each_delivery_has_its_own_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let timer_is_postponed = shrink::never([new_deliveries_postpone_the_timeout()]);

    let verdict = check_in_time(
        property,
        FIRST_TIMEOUT_MS,
        &timer_starts_before_the_delivery,
        &obeys(REDELIVERIES),
    )
    .and_then(|| property.every(timer_is_postponed, obeys(&[Rule::Delivery])));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns a script of two rounds, each a little longer than the timeout. A round publishes a
/// message, and two thirds of a timeout later polls all messages so far. Half a timeout later, a
/// second poll must return nothing.
fn timer_starts_before_the_delivery(timeout_ms: u64) -> Vec<Step> {
    const ROUNDS: u8 = 2;

    let mut round = vec![publish(TOPIC, None), sleep(timeout_ms * 2 / 3)];
    round.extend(timed(
        timeout_ms,
        &[poll(ALICE, ROUNDS.into()), sleep(timeout_ms / 2), poll(ALICE, 1)],
    ));

    // The limit leaves no room for messages that still count after their timeout.
    let mut script = configured(ack_timeout_and_limit(timeout_ms, ROUNDS), empty_topic());
    script.extend(repeated(&round, ROUNDS.into()));
    script
}

/// Returns a script that polls one message at a time, at short intervals, for longer than the
/// timeout of the first message.
fn new_deliveries_postpone_the_timeout() -> Vec<Step> {
    const TIMEOUT_MS: u64 = 20;
    const POLLS: usize = 12;

    let polls = repeated(&[wait(), poll(ALICE, 1)], POLLS);
    configured(ack_timeout(TIMEOUT_MS), published(POLLS, &polls))
}
