//! Checks of consumer groups: who receives a message, and who may call.

use ex06_protocol::{Client, Script, Semantics, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::judge::generators::{
    CONSUMERS, after, after_any, any_consumer, one_of_three_topics, polling_by, publishing, publishing_to,
};
use crate::judge::model::{NOTHING_LOST, Rule, obeys};
use crate::judge::progress::{require_acknowledge_and_leave, require_delivery};
use crate::judge::scenarios::subscribe;
use crate::judge::{ALICE, ALICE_IN_B, ALL, BOB, CASES, FEW_CASES, GROUP_B, PARTITION, TOPIC, TOPIC_B, TOPIC_C};

/// The most partitions of a topic in a script that ends with [`everybody_polls`].
pub const MAX_PARTITIONS: u16 = 3;

/// Returns the steps in which each consumer polls once for each possible partition, so that short
/// polls do not count as loss.
pub fn everybody_polls() -> Vec<Step> {
    let mut steps = Vec::new();
    for client in CONSUMERS {
        steps.extend(vec![poll(client, ALL); MAX_PARTITIONS.into()]);
    }
    steps
}

/// R5: `poll` delivers each message to exactly one member of a group, in order.
pub fn each_message_goes_to_one_group_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let sizes = (1..=MAX_PARTITIONS, 1..=CONSUMERS.len());
    let setups = sizes.prop_map(|(partitions, member_count)| share_one_topic(partitions, member_count));
    let steps = prop_oneof![3 => publishing(), 2 => polling_by(any_consumer())];
    let scripts = after_any(setups, steps, 20);

    let verdict = property
        .cases(FEW_CASES)
        .forall(with_suffix(scripts, &everybody_polls()), obeys(NOTHING_LOST));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns the steps that create a topic, and subscribe `member_count` consumers of one group to
/// the topic.
pub fn share_one_topic(partitions: u16, member_count: usize) -> Vec<Step> {
    let mut steps = vec![create(TOPIC, partitions)];
    for client in &CONSUMERS[..member_count] {
        steps.push(subscribe(*client, &[TOPIC]));
    }
    steps
}

/// R5: a consumer receives only its subscribed topics, and its group receives each message once.
pub fn members_read_their_topics_only(property: &mut PropertyRunner<Script>) -> Verdict {
    let subscriptions = CONSUMERS.map(|_| subsequence(vec![TOPIC, TOPIC_B, TOPIC_C], 1..=2));
    let setups = subscriptions.prop_map(share_three_topics);
    let steps = prop_oneof![3 => publishing_to(one_of_three_topics()), 2 => polling_by(any_consumer())];
    let scripts = after_any(setups, steps, 20);

    let verdict = property
        .cases(CASES)
        .forall(with_suffix(scripts, &everybody_polls()), obeys(NOTHING_LOST));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns the steps that create three topics, and subscribe each of the [`CONSUMERS`] to its entry
/// of `subscriptions`.
fn share_three_topics(subscriptions: [Vec<Slot>; 3]) -> Vec<Step> {
    let mut steps = vec![create(TOPIC, 2), create(TOPIC_B, 1), create(TOPIC_C, MAX_PARTITIONS)];
    for (client, topics) in CONSUMERS.into_iter().zip(subscriptions) {
        steps.push(subscribe(client, &topics));
    }
    steps
}

/// Generates scripts in which members and non-members of two groups make the calls that `calls_of`
/// returns for them.
fn calls_by_anybody(calls_of: fn(Client) -> Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let bob_in_b = Client { group: GROUP_B, ..BOB };
    let clients = [ALICE, BOB, ALICE_IN_B, bob_in_b];
    let calls = clients.map(calls_of).concat();
    let joins = clients.map(|client| subscribe(client, &[TOPIC])).to_vec();

    let setup = vec![create(TOPIC, 1), publish(TOPIC, None), subscribe(ALICE, &[TOPIC])];
    after(setup, prop_oneof![6 => select(calls), 1 => select(joins)], 14)
}

/// R5: a call that names an unknown group or consumer fails with the matching error.
pub fn calls_of_non_members_fail(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = calls_by_anybody(|client| {
        vec![
            poll(client, 1),
            nack_offsets(client, vec![(TOPIC, 0)]),
            commit_offsets(client, vec![(TOPIC, 0)]),
            seek_back(client, TOPIC, PARTITION, 0),
            seek_to_beginning(client, TOPIC, PARTITION),
            seek_to_end(client, TOPIC, PARTITION),
        ]
    });
    let verdict = property.cases(CASES).forall(scripts, obeys(&[Rule::Caller]));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R5: `acknowledge` and `leave_group` fail with the matching error for an unknown group or
/// consumer.
pub fn non_member_cannot_acknowledge_or_leave(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = calls_by_anybody(|client| vec![acknowledge_offsets(client, vec![(TOPIC, 0)]), leave(client)]);
    let verdict = property.cases(FEW_CASES).forall(scripts, obeys(&[Rule::Caller]));
    let verdict = require_delivery(property, Semantics::AtLeastOnce, verdict);
    require_acknowledge_and_leave(property, verdict)
}
