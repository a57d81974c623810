//! Checks of publishing: receipts, offsets and the partitions of keys.

use ex06_protocol::{Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after, key, one_of_three_topics, publishing_to};
use crate::judge::model::{Rule, obeys};
use crate::judge::{Case, FEW_CASES, SEVERAL, TOPIC, TOPIC_B};

/// The number of keys for each partition with which a fair hash almost certainly reaches them all.
const KEYS_PER_PARTITION: u16 = 32;

/// Generates single messages and batches for two topics that exist, and for a third that does not.
fn publications() -> impl Strategy<Value = Vec<Step>> {
    let batches = (one_of_three_topics(), vec(key(), 1..6)).prop_map(|(topic, keys)| publish_batch(topic, keys));
    let steps = prop_oneof![3 => publishing_to(one_of_three_topics()), 1 => batches];
    after(vec![create(TOPIC, 1), create(TOPIC_B, 4)], steps, 20)
}

/// R2: in each partition the offsets are 0, 1, 2 and so on, in the order of publication.
pub fn offsets_count_from_zero_without_gaps(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(FEW_CASES)
        .forall(publications(), obeys(&[Rule::Numbering, Rule::Storage]))
}

/// R2: `publish` and `publish_batch` return each message's ID and location, in order, or
/// `TopicNotFound`.
pub fn publish_returns_the_message_id_and_location(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(FEW_CASES)
        .forall(publications(), obeys(&[Rule::Receipt]))
}

/// R2: `publish` spreads many different keys over every partition.
pub fn keys_reach_every_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for partitions in [2, 3, 4, 6, 8] {
        let hash_misses_a_partition = spread_keys(partitions, "user-#");
        scripts.push(hash_misses_a_partition);
    }

    property.every(scripts, reaches_every_partition)
}

/// Helper: requires that long keys reach every partition.
pub fn check_long_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let only_one_end_of_the_key_is_hashed = |length| {
        let padding = "x".repeat(length);
        spread_keys(5, &format!("{padding}#{padding}"))
    };
    property.sizes(SEVERAL, only_one_end_of_the_key_is_hashed, reaches_every_partition)
}

/// Returns a script that publishes many keys to a new topic. Each key is `pattern` with a number in
/// place of `#`.
fn spread_keys(partitions: u16, pattern: &str) -> Vec<Step> {
    vec![
        create(TOPIC, partitions),
        spread(TOPIC, partitions * KEYS_PER_PARTITION, pattern.into()),
    ]
}

/// Requires that the keys of a `spread` reach each partition of the topic created before it.
fn reaches_every_partition(case: &Case<'_>) -> Result<(), Violation> {
    let mut partition_count = 0;
    for (at, step, response) in case.steps() {
        if let Step::create { partitions, .. } = step {
            partition_count = (*partitions).max(1);
        }
        let (Step::spread { keys, pattern, .. }, Response::spread(reached)) = (step, response) else {
            continue;
        };

        // A shrunk script may have too few different keys to prove anything.
        let has_enough_keys = pattern.contains('#') && *keys >= partition_count * KEYS_PER_PARTITION;
        let all_partitions = Vec::from_iter(0..u32::from(partition_count));
        if has_enough_keys && *reached != all_partitions {
            return Err(Violation::wrong_value(at, all_partitions, reached));
        }
    }
    Ok(())
}
