//! Checks of the assignment of partitions to the members of a group.

use std::collections::BTreeMap;

use ex06_protocol::{Client, Response, Script, Semantics, Share, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::generators::{after, after_any, any_consumer, poll_size, publishing};
use crate::judge::groups::{MAX_PARTITIONS, everybody_polls, share_one_topic};
use crate::judge::model::{NOTHING_LOST, Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, one_topic, subscribe};
use crate::judge::{ALICE, BOB, CAROL, CASES, Case, GROUP, GROUP_B, TOPIC, TOPIC_B};

/// The most members of the group whose shares are compared.
const MAX_MEMBERS: Slot = 5;
/// The number of generated scripts that discover the owners, which takes many calls.
const OWNER_CASES: u32 = 48;

/// Returns the consumer with this number in the first group.
fn member(consumer: Slot) -> Client {
    Client { group: GROUP, consumer }
}

/// R6: each partition has one owner, and the subscribers' shares of a topic differ by at most one.
pub fn partitions_are_split_evenly(property: &mut PropertyRunner<Script>) -> Verdict {
    let setups = (1..9_u16).prop_map(|partitions| share_one_topic(partitions, 1));
    let changes = prop_oneof![
        4 => (0..MAX_MEMBERS).prop_map(|consumer| subscribe(member(consumer), &[TOPIC])),
        2 => (0..MAX_MEMBERS).prop_map(|consumer| leave(member(consumer))),
    ];
    let scripts = after_any(setups, changes, 8);

    let mut fixed = Vec::from([2, 7, 10, 17].map(remainder_goes_to_one_member));
    for topics_of_bob in [
        vec![TOPIC],
        vec![TOPIC_B],
        vec![TOPIC, TOPIC_B],
        vec![TOPIC, TOPIC, TOPIC_B],
    ] {
        fixed.push(topics_are_balanced_together(&topics_of_bob));
    }

    let verdict = property
        .cases(OWNER_CASES)
        .forall(with_suffix(scripts, &[owners(GROUP, TOPIC)]), is_balanced)
        .and_then(|| property.every(fixed, is_balanced));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns a script in which five members join and three leave. It lists the owners after each
/// change.
fn remainder_goes_to_one_member(partitions: u16) -> Vec<Step> {
    let mut script = vec![create(TOPIC, partitions)];
    for consumer in 0..MAX_MEMBERS {
        script.extend([subscribe(member(consumer), &[TOPIC]), owners(GROUP, TOPIC)]);
    }

    let middle_last_and_first = [1, MAX_MEMBERS - 1, 0];
    for consumer in middle_last_and_first {
        script.extend([leave(member(consumer)), owners(GROUP, TOPIC)]);
    }
    script
}

/// Returns a script that lists the owners of two topics whose subscribers differ.
fn topics_are_balanced_together(topics_of_bob: &[Slot]) -> Vec<Step> {
    vec![
        create(TOPIC, 4),
        create(TOPIC_B, 5),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
        subscribe(BOB, topics_of_bob),
        owners(GROUP, TOPIC),
        owners(GROUP, TOPIC_B),
        subscribe(CAROL, &[TOPIC_B]),
        owners(GROUP, TOPIC),
        owners(GROUP, TOPIC_B),
    ]
}

/// Requires that each step `owners` shows an even split of its topic, if the topic has subscribers.
fn is_balanced(case: &Case<'_>) -> Result<(), Violation> {
    let mut partition_counts = BTreeMap::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::create { topic, partitions }, Response::create(Ok(()))) => {
                partition_counts.insert(topic, u32::from((*partitions).max(1)));
            }
            (Step::owners { topic, .. }, Response::owners(shares)) if !shares.is_empty() => {
                let partition_count = partition_counts.get(topic).copied().unwrap_or(0);
                check_shares(at, shares, partition_count)?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Requires that each of `partition_count` partitions is in exactly one of the `shares`, and that
/// their sizes differ by at most one. `at` is the step that returned the shares.
fn check_shares(at: usize, shares: &[Share], partition_count: u32) -> Result<(), Violation> {
    let mut owned = Vec::new();
    let mut smallest = usize::MAX;
    let mut largest = 0;
    for share in shares {
        owned.extend_from_slice(&share.partitions);
        smallest = smallest.min(share.partitions.len());
        largest = largest.max(share.partitions.len());
    }
    owned.sort_unstable();

    let expected = if owned != Vec::from_iter(0..partition_count) {
        format!("one owner for each of the {partition_count} partitions")
    } else if largest > smallest + 1 {
        "shares that differ by at most one partition".to_owned()
    } else {
        return Ok(());
    };
    Err(Violation::new(at, expected, format!("{shares:?}")))
}

/// R6: `rebalance_group` preserves even shares and the delivery guarantees, and fails for an
/// unknown group.
pub fn rebalance_group_keeps_balance_and_delivery_guarantees(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => publishing(),
        1 => (GROUP..=GROUP_B).prop_map(rebalance),
        3 => (any_consumer(), poll_size()).prop_map(|(client, max)| consume(client, max)),
    ];
    let scripts = after(share_one_topic(MAX_PARTITIONS, 2), steps, 24);
    let rules = &[Rule::Caller, Rule::Delivery, Rule::Completion];

    let held_message_is_lost = one_topic(
        2,
        &[
            poll(ALICE, 1),
            rebalance(GROUP),
            leave(ALICE),
            subscribe(BOB, &[TOPIC]),
            poll(BOB, 3),
        ],
    );
    let at_most_once_is_rewound = vec![
        create(TOPIC, 1),
        join(ALICE, vec![TOPIC], Semantics::AtMostOnce),
        fill(TOPIC, 2),
        poll(ALICE, 1),
        rebalance(GROUP),
        poll(ALICE, 3),
    ];

    let mut shares_become_uneven = share_one_topic(4, 2);
    shares_become_uneven.extend([rebalance(GROUP), owners(GROUP, TOPIC)]);

    property
        .cases(CASES)
        .forall(with_suffix(scripts, &everybody_polls()), obeys(rules))
        .and_then(|| property.every(shrink::never([held_message_is_lost]), obeys(NOTHING_LOST)))
        .and_then(|| compare(property, &[at_most_once_is_rewound]))
        .and_then(|| property.every(shrink::never([shares_become_uneven]), is_balanced))
}
