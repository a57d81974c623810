//! Checks of retention.

use ex06_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{after, after_any, one_of_three_topics};
use crate::judge::model::{EXACT, Rule, obeys};
use crate::judge::progress::require_expiry;
use crate::judge::scenarios::{compare, configured, create_with_retention, fill, published, subscribe};
use crate::judge::timing::{FIRST_RETENTION_MS, check_in_time, outlast, timed};
use crate::judge::{
    ALICE, ALICE_IN_B, ALL, BRIEF_MS, DEFAULT_RETENTION_MS, PARTITION, PAST_A_BATCH, PAST_U32_MS, SLEEPING_CASES,
    TOPIC, TOPIC_B, TOPIC_C,
};

/// The rules for the numbers of removed and retained messages, and for offsets after a cleanup.
const COUNTS: &[Rule] = &[Rule::Storage, Rule::Retention, Rule::Numbering];

/// Returns the steps that create topics with a brief, a long and the broker's retention, and then
/// `rest`.
fn three_retentions(rest: &[Step]) -> Vec<Step> {
    let mut script = vec![
        create_with_retention(TOPIC, BRIEF_MS),
        create_with_retention(TOPIC_B, DEFAULT_RETENTION_MS),
        create(TOPIC_C, 1),
    ];
    script.extend_from_slice(rest);
    script
}

/// Generates the publication of a message without a key to one of the three topics.
fn publishing_anywhere() -> impl Strategy<Value = Step> {
    one_of_three_topics().prop_map(|topic| publish(topic, None))
}

/// Generates publications, cleanups and `queries` on the topics of [`three_retentions`]. In half of
/// the scripts, the broker's retention is brief.
fn histories_with_cleanups(queries: Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let setups = vec![
        three_retentions(&[]),
        configured(retention(BRIEF_MS), three_retentions(&[])),
    ];
    let steps = prop_oneof![6 => publishing_anywhere(), 1 => Just(cleanup()), 2 => select(queries)];
    after_any(select(setups), steps, 14)
}

/// R13: `cleanup_expired` deletes and counts exactly the messages that are past their retention.
pub fn expired_messages_are_removed_and_counted(property: &mut PropertyRunner<Script>) -> Verdict {
    let extreme_retention_is_misread = [0, BRIEF_MS, PAST_U32_MS, u64::MAX].map(clean_up_twice);
    let cleanup_stops_early = [1, 3].map(clean_up_a_long_backlog);
    let wrong_retention_applies = three_retentions(&[fill(TOPIC, 1), fill(TOPIC_B, 2), fill(TOPIC_C, 4), cleanup()]);

    let mut fixed = Vec::from(extreme_retention_is_misread);
    fixed.push(configured(retention(BRIEF_MS), wrong_retention_applies));
    fixed.extend(cleanup_stops_early);

    let verdict = property
        .cases(SLEEPING_CASES)
        .forall(histories_with_cleanups(vec![cleanup()]), obeys(COUNTS))
        .and_then(|| property.every(fixed, obeys(COUNTS)));
    require_expiry(property, verdict)
}

/// Returns a script that publishes before, between and after two cleanups of one topic.
fn clean_up_twice(retention_ms: u64) -> Vec<Step> {
    vec![
        create_with_retention(TOPIC, retention_ms),
        fill(TOPIC, 2),
        cleanup(),
        fill(TOPIC, 1),
        cleanup(),
        publish(TOPIC, None),
    ]
}

/// Returns a script in which many messages expire before their subscriber has read them.
fn clean_up_a_long_backlog(partitions: u16) -> Vec<Step> {
    vec![
        create_with(TOPIC, partitions, Some(BRIEF_MS), None),
        subscribe(ALICE, &[TOPIC]),
        fill(TOPIC, PAST_A_BATCH),
        cleanup(),
    ]
}

/// R14, R13: the statistics count a message until `cleanup_expired` deletes it.
pub fn stats_exclude_messages_removed_by_cleanup(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = histories_with_cleanups(vec![total_messages(), messages_per_topic()]);
    let another_call_deletes_messages = three_retentions(&[
        fill(TOPIC, 2),
        fill(TOPIC_B, 2),
        wait(),
        publish(TOPIC, None),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
        consume(ALICE, 9),
        total_messages(),
        cleanup(),
        total_messages(),
        messages_per_topic(),
    ]);

    property
        .cases(SLEEPING_CASES)
        .forall(histories, obeys(COUNTS))
        .and_then(|| property.every(shrink::by_steps([another_call_deletes_messages]), obeys(COUNTS)))
}

/// R13: the messages that survive a cleanup are delivered with their original offsets.
pub fn retained_messages_are_delivered_after_cleanup(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![6 => publishing_anywhere(), 1 => Just(cleanup())];
    let histories = after(three_retentions(&[]), steps, 14);
    let ending = [
        cleanup(),
        subscribe(ALICE, &[TOPIC, TOPIC_B, TOPIC_C]),
        poll(ALICE, ALL),
    ];

    let cleanup_moves_the_group_in_another_topic = three_retentions(&[
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
        fill(TOPIC_B, 3),
        consume(ALICE, 1),
        poll(ALICE, 1),
        fill(TOPIC, 3),
        cleanup(),
        poll(ALICE, 9),
    ]);

    property
        .cases(SLEEPING_CASES)
        .forall(with_suffix(histories, &ending), obeys(EXACT))
        .and_then(|| compare(property, &[cleanup_moves_the_group_in_another_topic]))
}

/// R13, R12: after a cleanup, reading and seeking use the original offsets of the retained
/// messages.
pub fn poll_and_seek_use_the_original_offsets_after_cleanup(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_right = obeys(&[
        Rule::Storage,
        Rule::Acceptance,
        Rule::Retention,
        Rule::Position,
        Rule::BatchSize,
        Rule::Seek,
    ]);
    let few_expire = |retention_ms| offsets_become_indices(retention_ms, 1, 3);
    let most_expire = |retention_ms| offsets_become_indices(retention_ms, 4, 2);

    check_in_time(property, FIRST_RETENTION_MS, &few_expire, &is_right)
        .and_then(|| check_in_time(property, FIRST_RETENTION_MS, &most_expire, &is_right))
}

/// Returns a script in which a cleanup removes `expired` messages, of which Alice holds the first,
/// and keeps `retained` messages. Then two groups poll, and Alice polls after each kind of seek.
fn offsets_become_indices(retention_ms: u64, expired: usize, retained: usize) -> Vec<Step> {
    let seek_to_offset_zero = seek_back(ALICE, TOPIC, PARTITION, u8::MAX);
    let seek_to_last_message = seek_back(ALICE, TOPIC, PARTITION, 0);

    let mut after_expiry = vec![publish(TOPIC, None); retained];
    after_expiry.extend([
        cleanup_at_once(),
        poll(ALICE, retained),
        subscribe(ALICE_IN_B, &[TOPIC]),
        poll(ALICE_IN_B, ALL),
        seek_to_offset_zero,
        seek_to_beginning(ALICE, TOPIC, PARTITION),
        poll(ALICE, ALL),
        seek_to_last_message,
        poll(ALICE, ALL),
        seek_to_end(ALICE, TOPIC, PARTITION),
        publish(TOPIC, None),
        poll(ALICE, ALL),
    ]);

    let mut script = vec![retention(retention_ms)];
    script.extend(timed(retention_ms, &published(expired, &[poll(ALICE, 1)])));
    script.push(outlast(retention_ms));
    script.extend(timed(retention_ms, &after_expiry));
    script
}
