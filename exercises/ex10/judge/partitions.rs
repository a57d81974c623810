//! Checks of exactly which links a partition blocks, and for how long.

use ex10_protocol::{Lifetime, NODES, Script, Step, steps::*};
use judge::generators::RELATED_IDS;
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::calls::{send_from_a_large_group, send_one, separate};
use crate::judge::comparison::{check_each, compare, same_arrivals};
use crate::judge::generators::{KINDS, any_partition};
use crate::judge::{MANY, PAST_U32};

/// The lifetimes of partitions that do not end during a script.
const LASTING: [Lifetime; 2] = [Lifetime::Forever, Lifetime::OneHour];

/// R4: until healed, partitions block exactly the directions of their type between their groups.
pub fn partition_blocks_exactly_its_links(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => any_partition(&LASTING),
        3 => Just(blocked_links()),
        1 => Just(heal_all()),
        1 => Just(heal_expired()),
    ];

    let mut list_is_truncated = Vec::from_iter((1..MANY).map(|node| separate(0, node, Lifetime::Forever)));
    list_is_truncated.extend([
        separate(1, 2, Lifetime::Forever),
        blocked_links(),
        heal_all(),
        blocked_links(),
    ]);

    let mut fixed = second_partition_replaces_the_first();
    fixed.push(list_is_truncated);

    let verdict = property.cases(64).forall(vec(step, 1..10), matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// Returns a script for each pair of partitions between the same two nodes.
fn second_partition_replaces_the_first() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for first_kind in KINDS {
        for second_kind in KINDS {
            for (node_a, node_b) in [(0, 1), (1, 0)] {
                scripts.push(vec![
                    partition(vec![0], vec![1], first_kind, Lifetime::Forever),
                    partition(vec![node_a], vec![node_b], second_kind, Lifetime::Forever),
                    blocked_links(),
                ]);
            }
        }
    }
    scripts
}

/// R4: a partition blocks until its duration elapses, and `heal_expired` removes no active one.
pub fn partition_blocks_until_it_expires(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => any_partition(&[Lifetime::Forever, Lifetime::OneHour, Lifetime::Expired]),
        3 => Just(blocked_links()),
        1 => Just(heal_expired()),
    ];

    let duration_is_rounded_to_seconds = vec![heals_early()];
    let expiry_is_tested_only_once = vec![
        separate(0, 1, Lifetime::Millis(0)),
        separate(0, 2, Lifetime::Millis(3)),
        separate(0, 3, Lifetime::Millis(PAST_U32)),
        pause(),
        send_one(0, 2),
        blocked_links(),
    ];
    let expired_twin_heals_the_link = vec![
        separate(0, 1, Lifetime::Expired),
        separate(0, 1, Lifetime::OneHour),
        separate(0, 1, Lifetime::Expired),
        blocked_links(),
        heal_expired(),
        blocked_links(),
    ];
    let fixed = [
        duration_is_rounded_to_seconds,
        expiry_is_tested_only_once,
        expired_twin_heals_the_link,
    ];

    let verdict = property.cases(64).forall(vec(step, 1..10), matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}

/// R4, R6: `send` fails across a partition, and delivers other messages unchanged.
pub fn send_fails_across_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let send_to_another_node = (0..NODES, 1..NODES).prop_map(|(from, offset)| send(from, (from + offset) % NODES, 3));
    let step = prop_oneof![2 => any_partition(&LASTING), 1 => Just(heal_all()), 4 => send_to_another_node];

    let mut fixed = Vec::new();
    for (node, similar) in RELATED_IDS {
        let names_are_compared_inexactly = vec![
            separate(node, 0, Lifetime::Forever),
            send_one(node, 0),
            send_one(similar, 0),
            send_one(0, similar),
            send_one(node, node),
        ];
        fixed.push(names_are_compared_inexactly);
    }
    let group_is_truncated = send_from_a_large_group();
    fixed.push(group_is_truncated);

    let verdict = property.cases(64).forall(vec(step, 1..12), same_arrivals);
    verdict.and_then(|| check_each(property, &fixed, same_arrivals))
}
