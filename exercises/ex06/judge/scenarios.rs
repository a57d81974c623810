//! Building blocks of fixed scripts. Their topics have one partition, so results are determined.

use ex06_protocol::{Contents, Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

use crate::judge::{ALICE, GROUP, TOPIC, TOPIC_B, joining};

/// Compares each script with the reference. Scripts are not shrunk, because removing a step could
/// make the results unspecified.
pub fn compare(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>]) -> Verdict {
    property.every(shrink::never(scripts), matches_reference)
}

/// Publishes `count` messages without keys.
pub fn fill(t: Slot, count: usize) -> Step {
    publish_batch(t, vec![None; count])
}

/// Creates topic 0 with `count` messages and a subscriber, then appends `rest`.
pub fn one_topic(count: usize, rest: &[Step]) -> Vec<Step> {
    [
        &[create(TOPIC, 1), joining(GROUP, ALICE, &[TOPIC]), fill(TOPIC, count)],
        rest,
    ]
    .concat()
}

/// Creates topics 0 and 1 with `count` messages each and one subscriber, then appends `rest`.
pub fn two_topics(count: usize, rest: &[Step]) -> Vec<Step> {
    [
        &[
            create(TOPIC, 1),
            create(TOPIC_B, 1),
            joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
            fill(TOPIC, count),
            fill(TOPIC_B, count),
        ],
        rest,
    ]
    .concat()
}

/// Prepends a step that configures the broker.
pub fn with(config: Step, script: Vec<Step>) -> Vec<Step> {
    [vec![config], script].concat()
}

/// Returns message contents that do not survive trimming, case folding or UTF-8 conversion.
pub fn unusual_contents() -> Contents {
    let headers = [("Trace-ID", " A "), ("trace-id", ""), ("", "é")];
    Contents {
        key: Some(vec![255, 0]),
        payload: vec![0, 200, b' ', 0],
        headers: headers.map(|(name, value)| (name.into(), value.into())).into(),
    }
}
