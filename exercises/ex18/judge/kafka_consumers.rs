//! Checks of the messages that Kafka's consumers receive, mostly without a group.

use std::collections::BTreeMap;

use ex18_protocol::{Envelope, Record, Reset::Earliest, Response, Script, Slot, Step, name, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, option, prelude::*};

use crate::judge::Case;
use crate::judge::kafka_producer::two_sends_to_each_related_topic;
use crate::judge::model::{reads_every_offset, respects_offsets};
use crate::judge::scripts::*;

/// The number of consecutive polls that must not all return the same topic, according to R5.
const UNFAIR_STREAK: usize = 10;

/// R5: a message arrives with its key and payload, a timestamp and a unique ID.
pub fn kafka_message_keeps_its_key_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    const MAX_KEY_REPETITIONS: usize = 100;

    let envelope = (option::of("[a-zé]{0,4}"), short_payload()).prop_map(|(key, payload)| Envelope { key, payload });
    let step = prop_oneof![
        2 => envelope.prop_map(|envelope| send_payload(TOPIC, envelope)),
        1 => Just(poll_payload(0)),
    ];

    let mut unusual_content_is_changed = vec![lone_consumer(0, &[TOPIC])];
    for payload in unusual_payloads() {
        let key = Some(" É".repeat(payload.len().min(MAX_KEY_REPETITIONS)));
        unusual_content_is_changed.extend([send_payload(TOPIC, Envelope { key, payload }), poll_payload(0)]);
    }

    let mut ids_repeat_across_topics = two_sends_to_each_related_topic();
    ids_repeat_across_topics.extend([lone_consumer(0, &RELATED), poll_metadata(0)]);

    let fixed = [unusual_content_is_changed, ids_repeat_across_topics];
    property
        .cases(72)
        .forall(after(vec![lone_consumer(0, &[TOPIC])], step, 16), matches_reference)
        .and_then(|| property.every(shrink::never(fixed), matches_reference))
}

/// R5: a consumer receives each message of its topics once, in offset order.
pub fn topics_are_read_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => sending(3), 2 => Just(poll(0))];
    let histories = after(vec![lone_consumer(0, &[TOPIC, OTHER])], step, 24);

    let similar_topics_are_confused =
        for_related(&[|slot| lone_consumer(slot, &[slot]), |topic| send(topic, None), drain]);

    let mut log_is_bounded_or_compacted = vec![repeat_payloads()];
    log_is_bounded_or_compacted.extend(vec![send(TOPIC, Some(1)); BACKLOG.into()]);
    log_is_bounded_or_compacted.extend([lone_consumer(0, &[TOPIC]), drain(0)]);

    property
        .cases(96)
        .forall(with_suffix(histories, &drain_all()), reads_every_offset)
        .and_then(|| property.every(shrink::by_steps([similar_topics_are_confused]), respects_offsets))
        .and_then(|| property.every(shrink::never([log_is_bounded_or_compacted]), respects_offsets))
}

/// R5, R4: a consumer receives each message of each partition once, in offset order.
pub fn partitions_are_read_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![create(TOPIC, 3), create(OTHER, 2), lone_consumer(0, &[TOPIC, OTHER])];
    let step = prop_oneof![3 => sending(2), 2 => Just(poll(0))];
    let histories = after(beginning, step, 24);

    let fixed = [topic_and_partition_are_concatenated()];
    property
        .cases(72)
        .forall(with_suffix(histories, &drain_all()), reads_every_offset)
        .and_then(|| property.every(shrink::by_steps(fixed), respects_offsets))
}

/// R5: consumers without a group each read everything, those that come later too.
pub fn consumers_without_a_group_read_everything(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => sending(2),
        1 => one_of_three().prop_map(|consumer| lone_consumer(consumer, &[TOPIC, OTHER])),
        3 => one_of_three().prop_map(poll),
    ];
    let histories = after(vec![lone_consumer(0, &[TOPIC])], step, 24);

    property
        .cases(72)
        .forall(with_suffix(histories, &drain_all()), reads_every_offset)
}

/// R5: `subscribe` replaces the subscription before: other topics are no longer read.
pub fn subscribe_replaces_the_previous_topics(property: &mut PropertyRunner<Script>) -> Verdict {
    const NEW_TOPIC: Slot = 2;

    let some_steps = || vec(prop_oneof![3 => sending(3), 1 => Just(poll(0))], 1..8);
    let histories = (some_steps(), some_steps()).prop_map(|(before, afterwards)| {
        let mut script = vec![lone_consumer(0, &[TOPIC, OTHER])];
        script.extend(before);
        script.push(subscribe(0, vec![NEW_TOPIC]));
        script.extend(afterwards);
        script
    });

    let fixed = [None, Some(GROUP)].map(subscribe_resets_a_kept_topic).to_vec();
    property
        .cases(64)
        .forall(with_suffix(histories, &[drain(0)]), reads_every_offset)
        .and_then(|| property.every(fixed, respects_offsets))
}

/// Returns a script that changes a subscription several times. A topic that stays subscribed must
/// keep its position.
fn subscribe_resets_a_kept_topic(group: Option<Slot>) -> Vec<Step> {
    let subscriptions = [vec![0, 1], vec![1, 2], vec![1], vec![], vec![0, 1]];

    let mut script = vec![join(0, group, Earliest, vec![TOPIC])];
    for topics in subscriptions {
        script.extend(one_of_three().map(|topic| send(topic, None)));
        script.extend([subscribe(0, topics), drain(0)]);
    }
    script
}

/// A consumer of the first `topics` topics, of which one has many messages and one has few.
struct Imbalance {
    topics: u8,
    busy: Slot,
    quiet: Slot,
    /// The number of messages that the consumer has already read from the quiet topic.
    read_before: usize,
}

impl Imbalance {
    /// Returns a script that fills the two topics, and then drains the consumer.
    fn script(self) -> Vec<Step> {
        const MANY: usize = 25;
        const FEW: usize = 3;

        let mut script = vec![join(0, Some(GROUP), Earliest, (0..self.topics).collect())];
        script.extend(vec![send(self.quiet, None); self.read_before]);
        script.push(drain(0));

        script.extend(vec![send(self.busy, None); MANY]);
        script.extend(vec![send(self.quiet, None); FEW]);
        script.push(drain(0));
        script
    }
}

/// R5: while several topics have messages, ten consecutive polls do not all return the same topic.
pub fn poll_starves_no_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = (12..30_usize, 1..6_usize, one_of_two()).prop_map(|(many, few, busy_topic)| {
        let quiet_topic = 1 - busy_topic;

        let mut script = vec![send(busy_topic, None); many];
        script.extend(vec![send(quiet_topic, None); few]);
        script.extend([lone_consumer(0, &[TOPIC, OTHER]), drain(0)]);
        script
    });

    let empty_topics_disturb_the_turns = [
        Imbalance {
            topics: 3,
            busy: 1,
            quiet: 2,
            read_before: 0,
        },
        Imbalance {
            topics: 4,
            busy: 2,
            quiet: 1,
            read_before: 0,
        },
        Imbalance {
            topics: 14,
            busy: 8,
            quiet: 9,
            read_before: 0,
        },
    ];
    let lowest_offset_comes_first = Imbalance {
        topics: 2,
        busy: 0,
        quiet: 1,
        read_before: 20,
    };

    let mut fixed = empty_topics_disturb_the_turns.map(Imbalance::script).to_vec();
    fixed.push(lowest_offset_comes_first.script());
    property
        .cases(32)
        .forall(histories, polls_fairly)
        .and_then(|| property.every(fixed, polls_fairly))
}

/// The property that a single consumer, while it drains, starves none of its topics.
fn polls_fairly(case: &Case<'_>) -> Result<(), Violation> {
    let mut subscribed = Vec::new();
    let mut unread_counts = BTreeMap::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::join { topics, .. }, _) => subscribed = topics.iter().map(|topic| name('t', *topic)).collect(),
            (_, Response::send(Some(record))) => *unread_counts.entry(record.topic.clone()).or_default() += 1,
            (_, Response::poll_all(records)) => {
                if let Some(topic) = find_favoured_topic(records, &subscribed, &mut unread_counts) {
                    let expected = "a message of another waiting topic within ten polls";
                    return Err(Violation::new(at, expected, format!("ten in a row from `{topic}`")));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns a topic from which too many consecutive `records` came while another `subscribed` topic
/// had unread messages. Subtracts the records from the `unread_counts` of their topics.
fn find_favoured_topic(
    records: &[Record],
    subscribed: &[String],
    unread_counts: &mut BTreeMap<String, usize>,
) -> Option<String> {
    let mut streak = 0;
    let mut previous_topic = None;
    for Record { topic, .. } in records {
        let has_unread = |other: &String| unread_counts.get(other).copied().unwrap_or(0) > 0;
        let is_another_waiting = subscribed.iter().any(|other| other != topic && has_unread(other));

        if !is_another_waiting {
            streak = 0;
        } else if previous_topic == Some(topic) {
            streak += 1;
        } else {
            streak = 1;
        }
        if streak >= UNFAIR_STREAK {
            return Some(topic.clone());
        }

        previous_topic = Some(topic);
        let count = unread_counts.entry(topic.clone()).or_default();
        *count = count.saturating_sub(1);
    }
    None
}
