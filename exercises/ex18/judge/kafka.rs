//! Kafka: sending, and reading without a group.

use std::collections::BTreeMap;

use ex18_protocol::{Envelope, Reset::Earliest, Response, Script, Step, name, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, option, prelude::*};

use crate::judge::ledger::{follows_the_logs, follows_the_logs_to_the_end};
use crate::judge::{Case, after};

/// A key of a few, or none.
pub fn key() -> impl Strategy<Value = Option<u8>> {
    option::weighted(0.7, 0..6_u8)
}

/// Sending to one of the first topics.
pub fn sending(topics: u8) -> impl Strategy<Value = Step> {
    (0..topics, key()).prop_map(|(t, key)| send(t, key))
}

/// Everything, for all consumers that there may be.
pub fn everybody_polls() -> Vec<Step> {
    (0..3).map(|c| poll_all(c, 200)).collect()
}

/// R3: `send` says where the message is: offsets count from 0 for each topic, which has one partition.
pub fn offsets_count_from_zero_without_gaps(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(64).forall(vec(sending(3), 1..16), follows_the_logs)
}

/// R4: offsets count from 0 in each partition of a topic that has several.
pub fn each_partition_has_its_own_offsets(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![create(0, 3), create(1, 2)];
    property
        .cases(64)
        .forall(after(beginning, sending(2), 24), follows_the_logs)
}

/// R4: a topic is created once, by `create_topic` or by `send`, and has at least one partition.
pub fn topics_are_created_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let creating = (0..3_u8, 0..4_u8).prop_map(|(t, partitions)| create(t, partitions));
    let steps = prop_oneof![
        3 => creating,
        1 => (0..3_u8).prop_map(|t| send_letter(t, Envelope { key: None, payload: vec![1] })),
    ];
    property.cases(96).forall(vec(steps, 1..10), matches_reference)
}

/// R4: equal keys of a topic go to the same partition.
pub fn a_key_stays_in_its_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let keyed = (0..6_u8).prop_map(|key| send(0, Some(key)));
    let steps = prop_oneof![3 => keyed, 1 => Just(send(0, None))];
    property.cases(96).forall(after(vec![create(0, 4)], steps, 24), |case| {
        follows_the_logs(case)?;
        let mut homes = BTreeMap::new();
        for (at, step, seen) in case.steps() {
            if let (Step::send { key: Some(key), .. }, Response::send(Some(sent))) = (step, seen) {
                let home = *homes.entry(*key).or_insert(sent.partition);
                if home != sent.partition {
                    return Err(Violation::at(at, format!("this key went to partition {home} before")));
                }
            }
        }
        Ok(())
    })
}

/// R4: many different keys use all partitions.
pub fn keys_reach_every_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..6_u8).prop_map(|partitions| vec![create(0, partitions), spread(0, 400)]);
    property.cases(4).forall(script, |case| {
        let mut partitions = 0;
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::create { partitions: count, .. }, Response::create(true)) => partitions = i64::from(*count),
                (_, Response::spread(reached)) if partitions > 0 && !reached.iter().copied().eq(0..partitions) => {
                    return Err(Violation::at(
                        at,
                        format!("400 keys must reach all {partitions} partitions"),
                    ));
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R5: a message arrives with the key and the payload with which it was sent.
pub fn messages_arrive_as_they_were_sent(property: &mut PropertyRunner<Script>) -> Verdict {
    let letter = (option::of("[a-zé]{0,4}"), vec(any::<u8>(), 0..6));
    let letter = letter.prop_map(|(key, payload)| Envelope { key, payload });
    let steps = prop_oneof![2 => letter.prop_map(|letter| send_letter(0, letter)), 1 => Just(poll_letter(0))];
    let beginning = vec![join(0, None, Earliest, vec![0])];
    property
        .cases(96)
        .forall(after(beginning, steps, 16), matches_reference)
}

/// R5: a consumer reads the topics of its subscription, each in order, nothing twice, and nothing is left out.
pub fn topics_are_read_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => sending(3), 2 => Just(poll(0))];
    let beginning = vec![join(0, None, Earliest, vec![0, 1])];
    let ending = everybody_polls();
    property
        .cases(128)
        .forall_then(after(beginning, steps, 24), &ending, follows_the_logs_to_the_end)
}

/// R4, R5: of a topic with several partitions, a consumer reads each in order, nothing twice, and nothing is left out.
pub fn partitions_are_read_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => sending(2), 2 => Just(poll(0))];
    let beginning = vec![create(0, 3), create(1, 2), join(0, None, Earliest, vec![0, 1])];
    let ending = everybody_polls();
    property
        .cases(96)
        .forall_then(after(beginning, steps, 24), &ending, follows_the_logs_to_the_end)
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
    let ending = everybody_polls();
    property
        .cases(96)
        .forall_then(after(beginning, steps, 24), &ending, follows_the_logs_to_the_end)
}

/// R5: `subscribe` replaces the subscription before: other topics are no longer read.
pub fn a_subscription_replaces_the_one_before(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = || vec(prop_oneof![3 => sending(3), 1 => Just(poll(0))], 1..8);
    let script = (steps(), steps()).prop_map(|(before, afterwards)| {
        let beginning = vec![join(0, None, Earliest, vec![0, 1])];
        [beginning, before, vec![subscribe(0, vec![2])], afterwards].concat()
    });
    property
        .cases(64)
        .forall_then(script, &[poll_all(0, 200)], follows_the_logs_to_the_end)
}

/// R5: while messages of several topics wait, ten polls in a row are not all of one of them.
pub fn no_topic_starves(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (12..30_usize, 1..6_usize, any::<bool>()).prop_map(|(many, few, first)| {
        let (busy, quiet) = if first { (0, 1) } else { (1, 0) };
        let sends = vec![send(busy, None); many]
            .into_iter()
            .chain(vec![send(quiet, None); few]);
        let sends = sends.collect::<Vec<_>>();
        [sends, vec![join(0, None, Earliest, vec![0, 1]), poll_all(0, 100)]].concat()
    });
    property.cases(32).forall(script, fairly)
}

fn fairly(case: &Case<'_>) -> Result<(), Violation> {
    let (mut waiting, mut read) = (BTreeMap::<String, usize>::new(), Vec::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::join { topics, .. }, _) => read = topics.iter().map(|t| name('t', *t)).collect(),
            (_, Response::send(Some(sent))) => *waiting.entry(sent.topic.clone()).or_default() += 1,
            (_, Response::poll_all(records)) => {
                let (mut row, mut last) = (0, None);
                for record in records {
                    let waits = |topic: &String| waiting.get(topic).is_some_and(|count| *count > 0);
                    let others = read.iter().any(|topic| *topic != record.topic && waits(topic));
                    row = if last == Some(&record.topic) && others {
                        row + 1
                    } else {
                        usize::from(others)
                    };
                    last = Some(&record.topic);
                    if row >= 10 {
                        let text = format!(
                            "`{}` was read ten times in a row while another topic waited",
                            record.topic
                        );
                        return Err(Violation::at(at, text));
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

/// R6: a poll that finds nothing waits, and ends when a message comes.
pub fn a_poll_waits_for_a_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let waiting = (1..60_u8).prop_map(|after| poll_meanwhile(0, 0, after, 1000));
    let beginning = vec![join(0, None, Earliest, vec![0])];
    property.cases(24).forall(after(beginning, waiting, 3), |case| {
        let mut read = Vec::new();
        for (at, step, seen) in case.steps() {
            if let Step::join { topics, .. } = step {
                read.clone_from(topics);
            }
            let (Step::poll_meanwhile { t, after, time, .. }, Response::poll_meanwhile(Some(waited))) = (step, seen)
            else {
                continue;
            };
            // Of others nothing can be asked.
            if !read.contains(t) || u16::from(*after) >= *time / 2 {
                continue;
            }
            if waited.message.is_none() {
                let text = format!("a message came after {after} ms, of {time}: the poll must wait for it");
                return Err(Violation::at(at, text));
            }
            if waited.milliseconds >= u64::from(*time) {
                let text = format!("a message came after {after} ms: the poll must end then, not after {time}");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R6: a poll for which nothing comes waits as long as it was told, and then gives nothing.
pub fn a_poll_waits_as_long_as_it_is_told(property: &mut PropertyRunner<Script>) -> Verdict {
    let waiting = (5..60_u8).prop_map(|time| poll_in_vain(0, time));
    let steps = prop_oneof![2 => waiting, 1 => Just(send(1, None))];
    let beginning = vec![join(0, None, Earliest, vec![0])];
    property.cases(24).forall(after(beginning, steps, 4), |case| {
        for (at, step, seen) in case.steps() {
            let (Step::poll_in_vain { time, .. }, Response::poll_in_vain(Some(waited))) = (step, seen) else {
                continue;
            };
            if waited.message.is_some() {
                return Err(Violation::at(at, "nothing was sent to its topic"));
            }
            // One less for a clock that counts whole milliseconds.
            if waited.milliseconds + 1 < u64::from(*time) {
                let text = format!("it must wait {time} ms before it says that there is nothing");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}
