//! Checks of the delivery guarantees: at most once, at least once and exactly once.

use ex06_protocol::{Client, Response, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after, any_consumer, poll_size, polling_by, publishing};
use crate::judge::model::{NOTHING_LOST, Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{plain_contents, subscribe};
use crate::judge::{ALICE, ALL, BOB, BRIEF_MS, CAROL, CASES, Case, GROUP, TOPIC};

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
        1 => any_consumer().prop_map(acknowledge),
        1 => any_consumer().prop_map(|client| nack_nth(client, 0)),
        6 => polling_by(any_consumer()),
    ];

    let verdict = property.cases(HISTORIES).forall(
        with_suffix(after(setup, steps, 30), &[wait(), drain(GROUP)]),
        obeys(&[Rule::Delivery, Rule::Drain]),
    );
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

/// R7: with `ExactlyOnce`, a group that acknowledges its messages receives each message once.
pub fn exactly_once_delivers_each_message_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let join_exactly_once = |client| join(client, vec![TOPIC], Semantics::ExactlyOnce);
    let setup = vec![create(TOPIC, 2), join_exactly_once(ALICE)];
    let steps = prop_oneof![
        6 => publishing(),
        1 => any_consumer().prop_map(join_exactly_once),
        1 => any_consumer().prop_map(rejoin),
        2 => poll_size().prop_map(|max| poll(ALICE, max)),
        4 => poll_size().prop_map(|max| consume(ALICE, max)),
    ];
    let ending = [drain(GROUP)];
    let scripts = with_suffix(after(setup, steps, 30), &ending);

    let verdict = property
        .cases(CASES)
        .forall(scripts, obeys(&[Rule::Delivery, Rule::Drain, Rule::NoDuplicate]));
    require_delivery(property, Semantics::ExactlyOnce, verdict)
}

/// R4: with `ExactlyOnce`, `poll` delivers both of two messages with equal contents.
pub fn exactly_once_delivers_messages_with_equal_contents(property: &mut PropertyRunner<Script>) -> Verdict {
    let equal_contents_make_a_duplicate = [
        create(TOPIC, 1),
        join(ALICE, vec![TOPIC], Semantics::ExactlyOnce),
        publish_contents(TOPIC, plain_contents()),
        publish_contents(TOPIC, plain_contents()),
        poll(ALICE, ALL),
        acknowledge(ALICE),
        poll(ALICE, ALL),
    ];

    let verdict = property.every(shrink::never([equal_contents_make_a_duplicate]), delivers_two_messages);
    require_delivery(property, Semantics::ExactlyOnce, verdict)
}

/// Requires that the polls of a script deliver at least two messages.
fn delivers_two_messages(case: &Case<'_>) -> Result<(), Violation> {
    let mut delivered = Vec::new();
    let mut last_poll = 0;
    for (at, _, response) in case.steps() {
        if let Response::poll(result) = response {
            delivered.extend(result.iter().flatten());
            last_poll = at;
        }
    }

    let expected = "m1 and m2, which have different IDs";
    ensure!(
        delivered.len() >= 2,
        Violation::new(last_poll, expected, format!("{delivered:?}"))
    );
    Ok(())
}
