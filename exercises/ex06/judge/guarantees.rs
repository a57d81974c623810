//! Checks of the delivery guarantees: at most once and at least once.

use ex06_protocol::{Client, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after, any_consumer, poll_size, polling_by, publishing};
use crate::judge::model::{NOTHING_LOST, Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::subscribe;
use crate::judge::{ALICE, ALL, BOB, BRIEF_MS, CAROL, CASES, TOPIC};

fn join_at_most_once(client: Client) -> Step {
    join(client, vec![TOPIC], Semantics::AtMostOnce)
}

/// R7: with `AtMostOnce`, `poll` delivers in order and never twice, even after a timeout or a
/// rebalance.
pub fn at_most_once_never_repeats(property: &mut PropertyRunner<Script>) -> Verdict {
    const HISTORIES: u32 = 32;

    let setup = vec![ack_timeout(BRIEF_MS), create(TOPIC, 2), join_at_most_once(ALICE)];
    let steps = prop_oneof![
        6 => publishing(),
        2 => any_consumer().prop_map(join_at_most_once),
        1 => any_consumer().prop_map(leave),
        1 => Just(wait()),
        6 => polling_by(any_consumer()),
    ];

    let verdict = property
        .cases(HISTORIES)
        .forall(after(setup, steps, 30), obeys(&[Rule::Delivery]));
    require_delivery(property, Semantics::AtMostOnce, verdict)
}

/// R8: a group receives each message, and after `leave_group` exactly the unacknowledged ones
/// again.
pub fn unacknowledged_messages_are_redelivered_after_leave(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![create(TOPIC, 2), subscribe(ALICE, &[TOPIC]), subscribe(BOB, &[TOPIC])];
    let steps = prop_oneof![
        5 => publishing(),
        1 => any_consumer().prop_map(|client| subscribe(client, &[TOPIC])),
        1 => any_consumer().prop_map(leave),
        4 => polling_by(any_consumer()),
        2 => any_consumer().prop_map(acknowledge),
    ];
    let scripts = prop_oneof![3 => after(setup, steps, 24), 1 => departures_after_a_rebalance()];

    let alice_reads_the_rest = [
        subscribe(ALICE, &[TOPIC]),
        leave(BOB),
        leave(CAROL),
        poll(ALICE, ALL),
        poll(ALICE, ALL),
    ];

    let verdict = property
        .cases(CASES)
        .forall(with_suffix(scripts, &alice_reads_the_rest), obeys(NOTHING_LOST));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Generates scripts in which Bob holds messages, loses a partition to Alice, and then leaves.
fn departures_after_a_rebalance() -> impl Strategy<Value = Vec<Step>> {
    (vec(publishing(), 1..12), poll_size()).prop_map(|(publications, max)| {
        let mut script = vec![create(TOPIC, 2), subscribe(BOB, &[TOPIC])];
        script.extend(publications);
        script.extend([poll(BOB, max), subscribe(ALICE, &[TOPIC]), leave(BOB)]);
        script
    })
}
