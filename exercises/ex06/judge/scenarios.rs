//! Building blocks of fixed scripts. Their topics have one partition, so results are determined.

use ex06_protocol::{Client, Contents, Script, Semantics, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

use crate::judge::{ALICE, TOPIC, TOPIC_B};

/// Compares each script with the reference. Scripts are not shrunk, because removing a step could
/// make the results unspecified.
pub fn compare(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>]) -> Verdict {
    property.every(shrink::never(scripts), matches_reference)
}

/// Returns the step that joins a group with `AtLeastOnce`.
pub fn subscribe(client: Client, topics: &[Slot]) -> Step {
    join(client, topics.to_vec(), Semantics::AtLeastOnce)
}

/// Returns the step that publishes a batch of `count` messages without keys.
pub fn fill(topic: Slot, count: usize) -> Step {
    publish_batch(topic, vec![None; count])
}

/// Returns the step that creates a topic with one partition and its own retention.
pub fn create_with_retention(topic: Slot, retention_ms: u64) -> Step {
    create_with(topic, 1, Some(retention_ms), None)
}

/// Returns the step that creates a topic with one partition and its own size limit.
pub fn create_with_size_limit(topic: Slot, max_size: usize) -> Step {
    create_with(topic, 1, None, Some(max_size))
}

/// Returns the steps that create the first topic with one partition, and subscribe Alice to it.
pub fn empty_topic() -> Vec<Step> {
    vec![create(TOPIC, 1), subscribe(ALICE, &[TOPIC])]
}

/// Returns [`empty_topic`], the publication of `count` messages, and then `rest`.
pub fn published(count: usize, rest: &[Step]) -> Vec<Step> {
    let mut script = empty_topic();
    script.extend(vec![publish(TOPIC, None); count]);
    script.extend_from_slice(rest);
    script
}

/// Returns the steps that give Alice two topics with `count` messages each, and then `rest`.
pub fn two_topics(count: usize, rest: &[Step]) -> Vec<Step> {
    let mut script = vec![
        create(TOPIC, 1),
        create(TOPIC_B, 1),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
    ];
    script.extend(vec![publish(TOPIC, None); count]);
    script.extend(vec![publish(TOPIC_B, None); count]);
    script.extend_from_slice(rest);
    script
}

/// Returns `script`, preceded by a step that configures the broker.
pub fn configured(configuration: Step, mut script: Vec<Step>) -> Vec<Step> {
    script.insert(0, configuration);
    script
}

/// Returns `steps`, repeated `times` times.
pub fn repeated(steps: &[Step], times: usize) -> Vec<Step> {
    vec![steps; times].concat()
}

/// Returns ordinary message contents.
pub fn plain_contents() -> Contents {
    Contents {
        key: Some(b"key".to_vec()),
        payload: b"payload".to_vec(),
        headers: [("name".to_owned(), "value".to_owned())].into(),
    }
}

/// Returns message contents that do not survive trimming, case folding or UTF-8 conversion.
pub fn unusual_contents() -> Contents {
    let headers = [("Trace-ID", " A "), ("trace-id", "")];
    Contents {
        key: Some(vec![255, 0]),
        payload: vec![0, 200, b' ', 0],
        headers: headers.map(|(name, value)| (name.into(), value.into())).into(),
    }
}

/// Returns message contents with a key and a payload of these sizes in bytes, and this many
/// headers.
pub fn large_contents(key_size: usize, payload_size: usize, header_count: usize) -> Contents {
    let headers = (0..header_count).map(|number| (number.to_string(), String::new()));
    Contents {
        key: Some(vec![1; key_size]),
        payload: vec![2; payload_size],
        headers: headers.collect(),
    }
}
