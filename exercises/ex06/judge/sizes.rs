//! Checks of the limits on the size of a message.

use ex06_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{after, after_any};
use crate::judge::scenarios::{compare, create_with_size_limit};
use crate::judge::{DEFAULT_MAX_SIZE, FEW_CASES, TOPIC, TOPIC_B};

/// The size limit of most scripts, in bytes.
const LIMIT: usize = 100;
/// The least size that does not fit in 16 bits.
const PAST_U16: usize = 1 << 16;

/// Generates sizes on both sides of [`LIMIT`].
fn size_around_limit() -> impl Strategy<Value = usize> {
    select(vec![0, 1, LIMIT - 1, LIMIT, LIMIT + 1, 2 * LIMIT])
}

/// Generates the publication of a payload whose size is on either side of [`LIMIT`].
fn publishing_around_limit() -> impl Strategy<Value = Step> {
    size_around_limit().prop_map(|bytes| publish_sized(TOPIC, bytes))
}

/// R3: a payload above the broker's limit is rejected without being stored.
pub fn large_messages_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = after(vec![limit_size(LIMIT), create(TOPIC, 2)], publishing_around_limit(), 8);

    let default_is_wrong_or_refused_message_is_stored = vec![
        create(TOPIC, 1),
        publish_sized(TOPIC, DEFAULT_MAX_SIZE),
        publish_sized(TOPIC, DEFAULT_MAX_SIZE + 1),
        publish(TOPIC, None),
    ];
    let zero_means_no_limit = vec![
        limit_size(0),
        create(TOPIC, 1),
        publish_sized(TOPIC, 0),
        publish_sized(TOPIC, 1),
        publish_sized(TOPIC, PAST_U16),
    ];
    let fixed = [default_is_wrong_or_refused_message_is_stored, zero_means_no_limit];

    property
        .cases(FEW_CASES)
        .forall(scripts, matches_reference)
        .and_then(|| compare(property, &fixed))
}

/// R3: a topic's own limit, smaller or larger, replaces the broker's.
pub fn topic_size_limit_overrides_the_broker_limit(property: &mut PropertyRunner<Script>) -> Verdict {
    let broker_limits = select(vec![LIMIT / 10, LIMIT, 10 * LIMIT]);
    let setups = broker_limits.prop_map(|limit| vec![limit_size(limit), create_with(TOPIC, 2, None, Some(LIMIT))]);
    let fixed = [0, LIMIT, PAST_U16 + LIMIT].map(limit_leaks_to_another_topic);

    property
        .cases(FEW_CASES)
        .forall(after_any(setups, publishing_around_limit(), 6), matches_reference)
        .and_then(|| compare(property, &fixed))
}

/// Returns a script that tries the limit of a topic with its own `topic_limit`. Then it tries the
/// broker's limit in another topic, and in a new topic with the same name.
fn limit_leaks_to_another_topic(topic_limit: usize) -> Vec<Step> {
    vec![
        limit_size(LIMIT),
        create_with_size_limit(TOPIC, topic_limit),
        create(TOPIC_B, 1),
        publish_sized(TOPIC, topic_limit),
        publish_sized(TOPIC, topic_limit + 1),
        publish_sized(TOPIC_B, LIMIT + 1),
        delete(TOPIC),
        create(TOPIC, 1),
        publish_sized(TOPIC, LIMIT + 1),
    ]
}

/// R3: a batch with a message that is too large is refused.
pub fn large_messages_are_refused_in_a_batch(property: &mut PropertyRunner<Script>) -> Verdict {
    let allowed_sizes = || vec(0..=LIMIT, 0..4);
    let batches = (allowed_sizes(), size_around_limit(), allowed_sizes()).prop_map(|(earlier, middle, later)| {
        let sizes = [earlier, vec![middle], later].concat();
        publish_batch_sized(TOPIC, sizes)
    });
    let fixed = [LIMIT / 10, 2 * LIMIT].map(batch_ignores_the_topic_limit);

    property
        .cases(FEW_CASES)
        .forall(
            after(vec![limit_size(LIMIT), create(TOPIC, 2)], batches, 4),
            matches_reference,
        )
        .and_then(|| compare(property, &fixed))
}

/// Returns a script with a batch at `topic_limit`, and a batch whose last message exceeds it.
fn batch_ignores_the_topic_limit(topic_limit: usize) -> Vec<Step> {
    vec![
        limit_size(LIMIT),
        create_with_size_limit(TOPIC, topic_limit),
        publish_batch_sized(TOPIC, vec![topic_limit, topic_limit]),
        publish_batch_sized(TOPIC, vec![1, topic_limit + 1]),
    ]
}
