//! Checks of exactly which links a partition blocks, and for how long.

use ex10_protocol::{Lifetime, NODES, Script, steps::*};
use judge::generators::RELATED_IDS;
use judge::{PropertyRunner, Verdict, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::calls::{send_one, separate};
use crate::judge::comparison::compare;
use crate::judge::generators::{ONE_WAY, TWO_WAY, effective_partition, probe_links};

/// The lifetimes of partitions that do not end during a script.
const LASTING: [Lifetime; 2] = [Lifetime::Forever, Lifetime::OneHour];

/// R4: `can_communicate` is false exactly between the groups of a `Bidirectional` partition.
pub fn partition_blocks_exactly_its_links(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![effective_partition(TWO_WAY, &LASTING), Just(blocked_links())];
    property.cases(48).forall(vec(step, 1..8), matches_reference)
}

/// R4: an asymmetric partition blocks `send` and `can_communicate` in its own direction only.
pub fn one_way_partition_blocks_only_its_direction(property: &mut PropertyRunner<Script>) -> Verdict {
    let partitions = vec(effective_partition(ONE_WAY, &LASTING), 1..4);
    let generated = partitions.prop_map(|partitions| [partitions, vec![blocked_links()], probe_links()].concat());
    property.cases(32).forall(generated, matches_reference)
}

/// R4: `heal_expired` removes the partitions whose duration has elapsed, and no others.
pub fn partition_blocks_until_it_expires(property: &mut PropertyRunner<Script>) -> Verdict {
    const BRIEF_MS: u32 = 3;

    let lifetimes = prop_oneof![
        Just(Lifetime::Forever),
        Just(Lifetime::OneHour),
        Just(Lifetime::Expired),
        (0..u64::from(BRIEF_MS)).prop_map(Lifetime::Millis),
    ];
    let step = (1..NODES, lifetimes).prop_map(|(node, life)| separate(0, node, life));
    let ending = [idle(BRIEF_MS), heal_expired(), blocked_links()];

    property
        .cases(64)
        .forall(with_suffix(vec(step, 1..6), &ending), matches_reference)
}

/// R4, R6: `send` gives `Partitioned` across a partition, and delivers other messages unchanged.
pub fn send_fails_across_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let send_to_another_node = (0..NODES, 1..NODES).prop_map(|(from, offset)| send(from, (from + offset) % NODES, 3));
    let step = prop_oneof![1 => effective_partition(TWO_WAY, &LASTING), 2 => send_to_another_node];

    let mut fixed = Vec::new();
    for (node, similar) in RELATED_IDS {
        let names_are_compared_inexactly = vec![
            separate(node, 0, Lifetime::Forever),
            send_one(node, 0),
            send_one(similar, 0),
            send_one(0, similar),
        ];
        fixed.push(names_are_compared_inexactly);
    }

    let verdict = property.cases(64).forall(vec(step, 1..12), matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}
