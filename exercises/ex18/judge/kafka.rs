//! Checks of Kafka's producer, and of consumers without a group.

use std::collections::BTreeMap;
use std::time::Duration;

use ex18_protocol::{Envelope, Reset::Earliest, Response, Script, Step, name, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, option, prelude::*};

use crate::judge::offsets::{reads_every_offset, respects_offsets};
use crate::judge::{ALL, BACKLOG, Case, PAST_64, after, for_related, payloads};

/// Generates one of a few keys, or none.
pub fn key() -> impl Strategy<Value = Option<u8>> {
    option::weighted(0.7, 0..6_u8)
}

/// Generates a send to one of the first `topics` topics.
pub fn sending(topics: u8) -> impl Strategy<Value = Step> {
    (0..topics, key()).prop_map(|(t, key)| send(t, key))
}

/// Makes every consumer poll until `None`.
pub fn drain_all() -> Vec<Step> {
    (0..3).map(|c| poll_all(c, ALL)).collect()
}

/// R3: `send` creates a topic with one partition and returns the offsets 0, 1, 2 and so on.
pub fn offsets_count_from_zero_without_gaps(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(vec(sending(3), 1..16), respects_offsets)
        .and_then(|| {
            let script = [
                vec![repeat_payloads()],
                for_related(&[|t| send(t, Some(1)), |t| send(t, Some(1))]),
            ]
            .concat();
            property.every(shrink::by_steps([script]), respects_offsets)
        })
}

/// R4: offsets count from 0 in each partition of a topic that has several.
pub fn each_partition_has_its_own_offsets(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![create(0, 3), create(1, 2)];
    property
        .cases(64)
        .forall(after(beginning, sending(2), 24), respects_offsets)
}

/// R4: a topic is created once, by `create_topic` or by `send`, and has at least one partition.
pub fn topics_are_created_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let creating = (0..3_u8, 0..4_u16).prop_map(|(t, partitions)| create(t, partitions));
    let steps = prop_oneof![
        3 => creating,
        1 => (0..3_u8).prop_map(|t| send_payload(t, Envelope { key: None, payload: vec![1] })),
    ];
    property
        .cases(72)
        .forall(vec(steps, 1..10), matches_reference)
        .and_then(|| {
            // Reading creates no topic, and a refused creation changes nothing.
            let script = vec![
                join(0, None, Earliest, vec![0]),
                poll(0),
                create(0, 0),
                create(0, 1),
                send(0, None),
                create(0, 1),
                create(0, 9),
                send(0, Some(1)),
                send(0, None),
                poll_all(0, ALL),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R4: equal keys of a topic go to the same partition.
pub fn a_key_stays_in_its_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let keyed = (0..6_u8).prop_map(|key| send(0, Some(key)));
    let steps = prop_oneof![3 => keyed, 1 => Just(send(0, None))];
    let keys = (0..=255)
        .chain([0, 0, 1, 1, 2, 3])
        .flat_map(|key| [send(0, Some(key)), send(1, Some(key))]);
    let long = [create(0, 7), create(1, 3)].into_iter().chain(keys).collect();
    property
        .cases(48)
        .forall(after(vec![create(0, 4)], steps, 24), keeps_keys_in_place)
        .and_then(|| property.every(shrink::by_steps([long]), keeps_keys_in_place))
}

fn keeps_keys_in_place(case: &Case<'_>) -> Result<(), Violation> {
    respects_offsets(case)?;
    let mut partition_of_key = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        if let (Step::send { t, key: Some(key) }, Response::send(Some(sent))) = (step, seen) {
            let home = *partition_of_key.entry((*t, *key)).or_insert(sent.partition);
            if home != sent.partition {
                return Err(Violation::new(
                    at,
                    format!("partition {home}, as before for this key"),
                    format!("partition {}", sent.partition),
                ));
            }
        }
    }
    Ok(())
}

/// R4: many different keys use all partitions.
pub fn keys_spread_over_all_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let padding = "https://example.org/a/long/path/".repeat(3);
    let cases = [
        (2, 400, "user-{}".to_owned()),
        (3, 400, "user-{}".to_owned()),
        (6, 400, format!("{padding}{{}}")),
        (5, 400, format!("{{}}{padding}")),
        (260, 6000, "{}".to_owned()),
    ];
    let is_spread = |case: &Case<'_>| {
        let mut partitions = 0;
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::create { partitions: count, .. }, Response::create(true)) => partitions = i64::from(*count),
                (_, Response::spread(reached)) if partitions > 0 && !reached.iter().copied().eq(0..partitions) => {
                    return Err(Violation::new(
                        at,
                        format!("all of the partitions 0..{partitions}"),
                        format!("{} partitions: {reached:?}", reached.len()),
                    ));
                }
                _ => {}
            }
        }
        Ok(())
    };
    cases
        .into_iter()
        .fold(Verdict::Passed, |verdict, (partitions, keys, pattern)| {
            verdict.and_then(|| {
                property.every(
                    shrink::never([[create(0, partitions), spread(0, keys, pattern)]]),
                    is_spread,
                )
            })
        })
}

/// R5: a message arrives with its key and payload, a timestamp and a unique ID.
pub fn kafka_message_keeps_its_key_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let envelope = (option::of("[a-zé]{0,4}"), vec(any::<u8>(), 0..6));
    let envelope = envelope.prop_map(|(key, payload)| Envelope { key, payload });
    let steps = prop_oneof![2 => envelope.prop_map(|envelope| send_payload(0, envelope)), 1 => Just(poll_payload(0))];
    let beginning = vec![join(0, None, Earliest, vec![0])];
    property
        .cases(72)
        .forall(after(beginning, steps, 16), matches_reference)
        .and_then(|| {
            let mut script = vec![join(0, None, Earliest, vec![0])];
            for payload in payloads() {
                let key = Some(" É".repeat(payload.len().min(100)));
                script.extend([send_payload(0, Envelope { key, payload }), poll_payload(0)]);
            }
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| {
            let script = [
                for_related(&[|t| send(t, Some(1)), |t| send(t, Some(1))]),
                vec![join(0, None, Earliest, super::RELATED.to_vec()), poll_metadata(0)],
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R5: a consumer receives each message of its topics once, in offset order.
pub fn topics_are_read_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => sending(3), 2 => Just(poll(0))];
    let beginning = vec![join(0, None, Earliest, vec![0, 1])];
    let ending = drain_all();
    property
        .cases(96)
        .forall(with_suffix(after(beginning, steps, 24), &ending), reads_every_offset)
        .and_then(|| {
            let script = for_related(&[
                |t| join(t, None, Earliest, vec![t]),
                |t| send(t, None),
                |c| poll_all(c, ALL),
            ]);
            property.every(shrink::by_steps([script]), respects_offsets)
        })
        .and_then(|| {
            let script = [
                vec![repeat_payloads()],
                vec![send(0, Some(1)); BACKLOG.into()],
                vec![join(0, None, Earliest, vec![0]), poll_all(0, ALL)],
            ]
            .concat();
            property.every(shrink::never([&script]), respects_offsets)
        })
}

/// R5, R4: a consumer receives each message of each partition once, in offset order.
pub fn partitions_are_read_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => sending(2), 2 => Just(poll(0))];
    let beginning = vec![create(0, 3), create(1, 2), join(0, None, Earliest, vec![0, 1])];
    let ending = drain_all();
    property
        .cases(72)
        .forall(with_suffix(after(beginning, steps, 24), &ending), reads_every_offset)
        .and_then(|| {
            // The topics appear after the subscription. Partition 10 of t1 is not partition 0 of
            // t11.
            let mut script = vec![
                join(0, None, Earliest, vec![1, 11]),
                poll(0),
                create(1, PAST_64.into()),
                create(11, 3),
            ];
            script.extend((0..100).flat_map(|key| [send(1, Some(key)), send(11, Some(key))]));
            script.push(poll_all(0, ALL));
            property.every(shrink::by_steps([script]), respects_offsets)
        })
}

/// R5: consumers without a group each read everything, those that come later too.
pub fn consumers_without_a_group_read_everything(property: &mut PropertyRunner<Script>) -> Verdict {
    let c = || 0..3_u8;
    let steps = prop_oneof![
        4 => sending(2),
        1 => c().prop_map(|c| join(c, None, Earliest, vec![0, 1])),
        3 => c().prop_map(poll),
    ];
    let beginning = vec![join(0, None, Earliest, vec![0])];
    let ending = drain_all();
    property
        .cases(72)
        .forall(with_suffix(after(beginning, steps, 24), &ending), reads_every_offset)
}

/// R5: `subscribe` replaces the subscription before: other topics are no longer read.
pub fn subscribe_replaces_the_previous_topics(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = || vec(prop_oneof![3 => sending(3), 1 => Just(poll(0))], 1..8);
    let script = (steps(), steps()).prop_map(|(before, afterwards)| {
        let beginning = vec![join(0, None, Earliest, vec![0, 1])];
        [beginning, before, vec![subscribe(0, vec![2])], afterwards].concat()
    });
    property
        .cases(64)
        .forall(with_suffix(script, &[poll_all(0, ALL)]), reads_every_offset)
        .and_then(|| {
            // A topic that stays subscribed keeps its position.
            let script = |group| {
                let rounds = [vec![0, 1], vec![1, 2], vec![1], vec![], vec![0, 1]].map(|topics| {
                    [
                        send(0, None),
                        send(1, None),
                        send(2, None),
                        subscribe(0, topics),
                        poll_all(0, ALL),
                    ]
                });
                [vec![join(0, group, Earliest, vec![0])], rounds.concat()].concat()
            };
            property.every(vec![script(None), script(Some(0))], respects_offsets)
        })
}

/// R5: while several topics have messages, ten consecutive polls do not all return the same topic.
pub fn poll_starves_no_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (12..30_usize, 1..6_usize, any::<bool>()).prop_map(|(many, few, first)| {
        let (busy, quiet) = if first { (0, 1) } else { (1, 0) };
        let sends = vec![send(busy, None); many]
            .into_iter()
            .chain(vec![send(quiet, None); few]);
        let sends = sends.collect::<Vec<_>>();
        [sends, vec![join(0, None, Earliest, vec![0, 1]), poll_all(0, ALL)]].concat()
    });
    property.cases(32).forall(script, polls_fairly).and_then(|| {
        // Some subscribed topics are empty, or the quiet topic has been read further.
        let script = |(busy, quiet, topics, earlier): (u8, u8, u8, usize)| {
            [
                vec![join(0, Some(0), Earliest, (0..topics).collect())],
                vec![send(quiet, None); earlier],
                vec![poll_all(0, ALL)],
                vec![send(busy, None); 25],
                vec![send(quiet, None); 3],
                vec![poll_all(0, ALL)],
            ]
            .concat()
        };
        property.every(
            [(1, 2, 3, 0), (2, 1, 4, 0), (0, 1, 2, 20), (8, 9, 14, 0)]
                .map(script)
                .to_vec(),
            polls_fairly,
        )
    })
}

fn polls_fairly(case: &Case<'_>) -> Result<(), Violation> {
    let (mut waiting, mut read) = (BTreeMap::<String, usize>::new(), Vec::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::join { topics, .. }, _) => read = topics.iter().map(|t| name('t', *t)).collect(),
            (_, Response::send(Some(sent))) => *waiting.entry(sent.topic.clone()).or_default() += 1,
            (_, Response::poll_all(records)) => {
                let (mut streak, mut last) = (0, None);
                for record in records {
                    let waits = |topic: &String| waiting.get(topic).is_some_and(|count| *count > 0);
                    let others = read.iter().any(|topic| *topic != record.topic && waits(topic));
                    streak = if last == Some(&record.topic) && others {
                        streak + 1
                    } else {
                        usize::from(others)
                    };
                    last = Some(&record.topic);
                    if streak >= 10 {
                        return Err(Violation::new(
                            at,
                            "a message of another waiting topic within ten polls",
                            format!("ten in a row from `{}`", record.topic),
                        ));
                    }
                    let left = waiting.entry(record.topic.clone()).or_default();
                    *left = left.saturating_sub(1);
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6: `poll` returns a message as soon as one is available.
pub fn a_poll_waits_for_a_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = || join(0, None, Earliest, vec![0, 2]);
    let mut scripts = [1, 7, 33, 140, 1100]
        .map(|delay| vec![start(), poll_meanwhile(0, 0, delay, 2000), poll_meanwhile(0, 2, 3, 900)])
        .to_vec();
    scripts.extend([0, 500, 1_000_000].map(|time| {
        vec![
            start(),
            send(2, None),
            timed_poll(0, time),
            send(2, None),
            timed_poll(0, time),
        ]
    }));
    property.every(scripts, returns_on_time)
}

/// R6: without a message, `poll` returns `None` when the timeout ends.
pub fn poll_returns_none_at_its_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let polls = [20_000, 0, 500, 1000, 2500, 37_000, 1_000_000, 5_100_000].map(|time| timed_poll(0, time));
    // A message on another topic neither ends nor extends the wait.
    let others = [
        poll_meanwhile(0, 1, 60, 100),
        send(0, None),
        timed_poll(0, 50_000),
        timed_poll(0, 50_000),
        subscribe(0, vec![]),
        timed_poll(0, 20_000),
    ];
    property.every(
        shrink::by_steps([[&[join(0, None, Earliest, vec![0])][..], &polls, &others].concat()]),
        returns_on_time,
    )
}

/// Checks when each timed poll of a single consumer returns.
fn returns_on_time(case: &Case<'_>) -> Result<(), Violation> {
    /// Accepts a consumer that looks for messages at intervals.
    const SLACK_US: u64 = 20_000;
    let (mut subscribed, mut unread) = (Vec::new(), Vec::new());
    for (at, step, seen) in case.steps() {
        let (timeout, sent) = match step {
            Step::join { topics, .. } | Step::subscribe { topics, .. } => {
                subscribed.clone_from(topics);
                continue;
            }
            Step::send { t, .. } => {
                unread.push(*t);
                continue;
            }
            Step::timed_poll { time, .. } => (u64::from(*time), None),
            Step::poll_meanwhile { t, after, time, .. } => {
                (u64::from(*time) * 1000, Some((*t, u64::from(*after) * 1000)))
            }
            _ => continue,
        };
        let (Response::timed_poll(Some(waited)) | Response::poll_meanwhile(Some(waited))) = seen else {
            continue;
        };
        let (expected, due, slack) = match sent {
            _ if unread.iter().any(|t| subscribed.contains(t)) => ("a message", 0, 0),
            Some((t, delay)) if subscribed.contains(&t) => {
                if delay + SLACK_US >= timeout {
                    return Ok(());
                }
                ("a message", delay, SLACK_US)
            }
            _ => ("None", timeout, SLACK_US),
        };
        let actual = if waited.message.is_some() { "a message" } else { "None" };
        if actual != expected || !(due..=due + slack).contains(&waited.microseconds) {
            let [due, elapsed] = [due, waited.microseconds].map(Duration::from_micros);
            return Err(Violation::new(
                at,
                format!("{expected} after {due:?}"),
                format!("{actual} after {elapsed:?}"),
            ));
        }
        unread.extend(sent.map(|(t, _)| t));
        if let Some(index) = unread.iter().position(|t| subscribed.contains(t)) {
            unread.remove(index);
        }
    }
    Ok(())
}
