//! Checks of seeking.

use ex06_protocol::{Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{after, polling, polling_by, publishing};
use crate::judge::model::{DRAINED_SAFELY, SEEKING, obeys};
use crate::judge::progress::{require_delivery, require_replay};
use crate::judge::scenarios::{empty_topic, fill, subscribe};
use crate::judge::{ALICE, ALICE_IN_B, CASES, FEW_CASES, GROUP, GROUP_B, TOPIC};

/// Generates a seek by Alice in one of the `partition_count` partitions of the first topic.
fn seeking(partition_count: u32) -> impl Strategy<Value = Step> {
    let partitions = || 0..partition_count;
    prop_oneof![
        2 => (partitions(), 0..6_u8).prop_map(|(partition, back)| seek_back(ALICE, TOPIC, partition, back)),
        1 => partitions().prop_map(|partition| seek_to_beginning(ALICE, TOPIC, partition)),
        1 => partitions().prop_map(|partition| seek_to_end(ALICE, TOPIC, partition)),
    ]
}

/// R11: `poll` reads on in order, from the position of the last seek if there was one.
pub fn poll_resumes_at_the_position_of_a_seek(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => Just(publish(TOPIC, None)),
        1 => (1..6_usize).prop_map(|count| fill(TOPIC, count)),
        3 => polling(),
        1 => Just(acknowledge(ALICE)),
        2 => seeking(1),
    ];

    let verdict = property
        .cases(CASES)
        .forall(after(empty_topic(), steps, 20), obeys(SEEKING));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R11: a seek moves one partition of one group, and loses or repeats no other message.
pub fn seeking_moves_one_partition_of_one_group(property: &mut PropertyRunner<Script>) -> Verdict {
    const PARTITIONS: u16 = 2;
    /// Enough keys that a fair hash leaves no partition empty.
    const KEY_COUNT: u8 = 12;

    let mut setup = vec![
        create(TOPIC, PARTITIONS),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[TOPIC]),
    ];
    setup.extend((0..KEY_COUNT).map(|key| publish(TOPIC, Some(key))));

    // No message is published after the seek, so the exact position of the seek does not matter.
    let reading = prop_oneof![1 => publishing(), 2 => polling_by(select(&[ALICE, ALICE_IN_B]))];
    let scripts = (after(setup, reading, 6), seeking(PARTITIONS.into())).prop_map(|(mut script, seek)| {
        script.push(seek);
        script
    });

    let ending = [drain(GROUP), drain(GROUP_B)];
    let verdict = property
        .cases(FEW_CASES)
        .forall(with_suffix(scripts, &ending), obeys(DRAINED_SAFELY));
    require_replay(property, verdict)
}

/// R11: `poll` reads on from the last valid seek, since a seek that fails changes nothing.
pub fn seek_to_invalid_position_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    // Partitions 2 and 3 do not exist.
    let setup = vec![create(TOPIC, 2), subscribe(ALICE, &[TOPIC])];
    let partitions = || 0..4_u32;
    let steps = prop_oneof![
        2 => publishing(),
        1 => polling(),
        1 => (partitions(), 0..4_u32).prop_map(|(partition, beyond)| seek_beyond(ALICE, TOPIC, partition, beyond)),
        1 => (partitions(), 0..4_u8).prop_map(|(partition, back)| seek_back(ALICE, TOPIC, partition, back)),
        1 => partitions().prop_map(|partition| seek_to_beginning(ALICE, TOPIC, partition)),
        1 => partitions().prop_map(|partition| seek_to_end(ALICE, TOPIC, partition)),
    ];

    let verdict = property.cases(CASES).forall(after(setup, steps, 20), obeys(SEEKING));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}
