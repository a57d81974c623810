//! Histories in which several calls wait at once, and must be woken.

use ex18_protocol::{Op, Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::model::delivers_once;

const CASES: u32 = 48;
/// The most events during one wait.
const MAX_EVENTS: usize = 3;

const SUBSCRIBERS: [Slot; 3] = [0, 1, 2];

/// The consumer that holds the messages of queue 0 before the wait.
pub const HOLDER: Slot = 0;
/// The most messages that [`HOLDER`] holds.
const MAX_HELD: usize = 4;
/// The other consumers of queue 0.
const CONSUMERS: [Slot; 3] = [1, 2, 3];
/// A consumer of queue 1, which stays empty. Waking it does not deliver a message.
const BYSTANDER: Slot = 4;

/// Generates at least two of the `calls`, in any order.
fn several_of(calls: Vec<Op>) -> impl Strategy<Value = Vec<Op>> {
    let count = 2..=calls.len();
    subsequence(calls, count).prop_shuffle()
}

/// Helper: requires that a published message wakes each subscriber that waits.
pub fn check_waiting_subscribers(property: &mut PropertyRunner<Script>) -> Verdict {
    let waiters = several_of(SUBSCRIBERS.map(Op::Receive).to_vec());
    let events = vec(Just(Op::Publish), 1..=MAX_EVENTS);
    let histories = (waiters, events).prop_map(|(waiters, events)| {
        let mut script = SUBSCRIBERS.map(|l| listen(l, 0)).to_vec();
        script.push(while_waiting(waiters, events));
        script
    });

    let drain = SUBSCRIBERS.map(receive_all);
    property
        .cases(CASES)
        .forall(with_suffix(histories, &drain), delivers_once)
}

/// Requires that no consumer keeps waiting while its queue has a message, after any of `events`.
pub fn check_waiting_consumers(property: &mut PropertyRunner<Script>, events: &[Op]) -> Verdict {
    let mut calls = CONSUMERS.map(Op::Take).to_vec();
    calls.push(Op::Take(BYSTANDER));

    let events = vec(select(events.to_vec()), 1..=MAX_EVENTS);
    let histories = (0..=MAX_HELD, several_of(calls), events).prop_map(|(held, waiters, events)| {
        let mut script = queues_with_held_messages(held);
        script.push(while_waiting(waiters, events));
        script
    });

    let drain = CONSUMERS.map(take_all);
    property
        .cases(CASES)
        .forall(with_suffix(histories, &drain), delivers_once)
}

/// Returns the steps that create all consumers, and let [`HOLDER`] take `held` messages.
fn queues_with_held_messages(held: usize) -> Vec<Step> {
    let mut script = vec![declare(0), declare(1), consume(HOLDER, 0)];
    script.extend(vec![put(0); held]);
    script.push(take_all(HOLDER));

    script.extend(CONSUMERS.map(|w| consume(w, 0)));
    script.push(consume(BYSTANDER, 1));
    script
}
