//! Checks of publishing: partitions, offsets and size limits.

use std::collections::BTreeMap;

use ex06_protocol::{Record, Refusal, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;

use crate::judge::progress::require_storage;
use crate::judge::scenarios::{compare, fill};
use crate::judge::{ALICE, CASES, Case, GROUP, PAST_A_BATCH, TOPIC, TOPIC_B, after, key, publishing_to};

/// A prime number of partitions, more than one byte of a hash can reach.
const MANY_PARTITIONS: u16 = 263;

/// Returns the records of the messages that a step published.
fn records(seen: &Response) -> &[Record] {
    match seen {
        Response::publish(Ok(record)) => std::slice::from_ref(record),
        Response::publish_batch(Ok(records)) => records,
        _ => &[],
    }
}

fn publishing() -> impl Strategy<Value = Vec<Step>> {
    let t = || 0..3_u8;
    let batch = (t(), vec(key(), 0..6)).prop_map(|(t, keys)| publish_batch(t, keys));
    let steps = prop_oneof![3 => publishing_to(t()), 1 => batch];
    after(vec![create(TOPIC, 1), create(TOPIC_B, 4)], steps, 20)
}

/// R2: in each partition the offsets are 0, 1, 2 and so on, in the order of publication.
pub fn offsets_count_from_zero_without_gaps(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(publishing(), |case| {
            let mut ends = BTreeMap::<(&str, u32), u64>::new();
            for (at, _, seen) in case.steps() {
                for record in records(seen) {
                    let Record {
                        topic,
                        partition,
                        offset,
                        ..
                    } = record;
                    let end = ends.entry((topic, *partition)).or_default();
                    if offset != end {
                        return Err(Violation::new(
                            at,
                            format!("offset {end} in {topic}:{partition}"),
                            format!("{record:?}"),
                        ));
                    }
                    *end += 1;
                }
            }
            Ok(())
        })
        .and_then(|| {
            compare(
                property,
                &[vec![create(TOPIC, 1), fill(TOPIC, PAST_A_BATCH), publish(TOPIC, None)]],
            )
        })
}

/// R2: publishing returns each message's ID and location, in order, or `TopicNotFound`.
pub fn publish_returns_the_message_id_and_location(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(CASES).forall(publishing(), receipts)
}

fn receipts(case: &Case<'_>) -> Result<(), Violation> {
    let mut partitions = BTreeMap::<u8, u16>::new();
    let mut made = 0;
    for (at, step, seen) in case.steps() {
        let (t, count, refusal) = match (step, seen) {
            (Step::create { t, partitions: count }, Response::create(Ok(()))) => {
                partitions.insert(*t, (*count).max(1));
                continue;
            }
            (Step::publish { t, .. }, Response::publish(answer)) => (*t, 1, answer.as_ref().err()),
            (Step::publish_batch { t, keys }, Response::publish_batch(answer)) => {
                (*t, keys.len(), answer.as_ref().err())
            }
            _ => continue,
        };
        let topic = ex06_protocol::topic(t);
        let ids: Vec<String> = (made + 1..=made + count).map(|number| format!("m{number}")).collect();
        made += count;
        match (partitions.get(&t), refusal) {
            (None, Some(Refusal::TopicNotFound(name))) if *name == topic => {}
            // An empty batch may succeed.
            (None, None) if count == 0 => {}
            (None, _) => {
                return Err(Violation::new(
                    at,
                    format!("Err(TopicNotFound({topic:?}))"),
                    Script::show(seen),
                ));
            }
            (Some(_), Some(refusal)) => return Err(Violation::new(at, "Ok", format!("Err({refusal:?})"))),
            (Some(partitions), None) => {
                let records = records(seen);
                let named = records.iter().map(|record| &record.message).eq(&ids);
                let placed = records
                    .iter()
                    .all(|record| record.topic == topic && record.partition < u32::from(*partitions));
                if !named || !placed {
                    return Err(Violation::new(
                        at,
                        format!("{ids:?} in this order, in partitions 0..{partitions} of {topic}"),
                        format!("{records:?}"),
                    ));
                }
            }
        }
    }
    Ok(())
}

/// R2: messages of the same key and topic go to the same partition.
pub fn a_key_stays_in_its_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let keeps_partitions = |case: &Case<'_>| {
        let mut homes = BTreeMap::new();
        for (at, step, seen) in case.steps() {
            let (t, keys) = match step {
                Step::publish { t, key } => (t, std::slice::from_ref(key)),
                Step::publish_batch { t, keys } => (t, keys.as_slice()),
                _ => continue,
            };
            for (key, record) in keys.iter().zip(records(seen)) {
                let Some(key) = key else { continue };
                let home = *homes.entry((t, key)).or_insert(record.partition);
                if home != record.partition {
                    return Err(Violation::new(
                        at,
                        format!("partition {home}, like earlier messages with this key"),
                        format!("{record:?}"),
                    ));
                }
            }
        }
        Ok(())
    };
    // Neither a hot partition nor new topics and members may move a key.
    let keys = || publish_batch(TOPIC, (0..=255).map(Some).collect());
    let script = vec![
        create(TOPIC, 5),
        keys(),
        publish_batch(TOPIC, vec![Some(0); PAST_A_BATCH]),
        create(TOPIC_B, 2),
        crate::judge::joining(GROUP, ALICE, &[TOPIC]),
        keys(),
    ];
    let verdict = property
        .cases(CASES)
        .forall(publishing(), keeps_partitions)
        .and_then(|| property.every(shrink::by_steps([script]), keeps_partitions));
    require_storage(property, verdict)
}

/// R2: many different keys reach every partition.
pub fn keys_reach_every_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |partitions, pattern: &str| {
        vec![
            create(TOPIC, partitions),
            spread(TOPIC, partitions * 32, pattern.into()),
        ]
    };
    let mut scripts = Vec::from([1, 2, 3, 4, 6, 8, 17, MANY_PARTITIONS].map(|partitions| script(partitions, "user-#")));
    // Hashing only one end of the key is not enough.
    let padding = "x".repeat(70);
    scripts.push(script(5, &format!("{padding}#{padding}")));
    property.every(scripts, |case| {
        let mut partitions = 0;
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::create { partitions: count, .. }, _) => partitions = (*count).max(1),
                // A shrunk script may have too few keys to prove anything.
                (Step::spread { keys, pattern, .. }, Response::spread(reached))
                    if pattern.contains('#')
                        && *keys >= partitions * 32
                        && !reached.iter().copied().eq(0..u32::from(partitions)) =>
                {
                    return Err(Violation::new(
                        at,
                        format!("all {partitions} partitions"),
                        format!("{} partitions: {reached:?}", reached.len()),
                    ));
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// Generates sizes on both sides of a limit of 100 bytes.
fn size() -> impl Strategy<Value = usize> {
    select(vec![0, 1, 99, 100, 101, 200])
}

/// R3: a payload above the broker's limit is rejected without being stored.
pub fn large_messages_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = size().prop_map(|bytes| publish_sized(TOPIC, bytes));
    property
        .cases(64)
        .forall(
            after(vec![limit_size(100), create(TOPIC, 2)], steps, 8),
            matches_reference,
        )
        .and_then(|| {
            compare(
                property,
                &[
                    vec![
                        create(TOPIC, 1),
                        publish_sized(TOPIC, 1 << 20),
                        publish_sized(TOPIC, (1 << 20) + 1),
                        publish(TOPIC, None),
                    ],
                    vec![
                        limit_size(0),
                        create(TOPIC, 1),
                        publish_sized(TOPIC, 0),
                        publish_sized(TOPIC, 1),
                        publish_sized(TOPIC, 1 << 16),
                    ],
                ],
            )
        })
}

/// R3: a topic's own limit, smaller or larger, replaces the broker's.
pub fn topic_size_limit_overrides_the_broker_limit(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (select(vec![10, 100, 1000]), vec(size(), 1..6)).prop_map(|(limit, sizes)| {
        let sized = sizes.into_iter().map(|bytes| publish_sized(TOPIC, bytes));
        [limit_size(limit), create_with(TOPIC, 2, None, Some(100))]
            .into_iter()
            .chain(sized)
            .collect::<Vec<_>>()
    });
    property.cases(64).forall(script, matches_reference).and_then(|| {
        compare(
            property,
            &[0, 100, 70_000].map(|max| {
                vec![
                    limit_size(100),
                    create_with(TOPIC, 1, None, Some(max)),
                    create(TOPIC_B, 1),
                    publish_sized(TOPIC, max),
                    publish_sized(TOPIC, max + 1),
                    publish_sized(TOPIC_B, 101),
                    delete(TOPIC),
                    create(TOPIC, 1),
                    publish_sized(TOPIC, 101),
                ]
            }),
        )
    })
}

/// R3: a batch with a message that is too large is refused.
pub fn large_messages_are_refused_in_a_batch(property: &mut PropertyRunner<Script>) -> Verdict {
    let sizes = (vec(0..101_usize, 0..4), size(), vec(0..101_usize, 0..4));
    let steps = sizes.prop_map(|(before, one, after)| publish_batch_sized(TOPIC, [before, vec![one], after].concat()));
    property
        .cases(64)
        .forall(
            after(vec![limit_size(100), create(TOPIC, 2)], steps, 4),
            matches_reference,
        )
        .and_then(|| {
            compare(
                property,
                &[10, 200].map(|max| {
                    vec![
                        limit_size(100),
                        create_with(TOPIC, 1, None, Some(max)),
                        publish_batch_sized(TOPIC, vec![max, max]),
                        publish_batch_sized(TOPIC, vec![1, max + 1]),
                    ]
                }),
            )
        })
}
