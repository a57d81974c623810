//! The rules of Kafka for the checks that are not critical: sends get consecutive offsets, and each
//! group reads every offset from its start on.
//!
//! These rules recognize a message by its partition and offset, so payloads may repeat. Positions
//! that the statement leaves open are not checked.

use ex18_protocol::{Record, Reset, Slot, name};

use super::kafka_state::{Consumer, Kafka, Progress, UNSPECIFIED_START};
use crate::judge::Mismatch;

/// Checks that the `result` of a `send` is the end of an existing partition of `topic`.
pub fn check_send(kafka: &Kafka, topic: Slot, result: Option<&Record>) -> Result<(), Mismatch> {
    let Some(Record { partition, offset, .. }) = result else {
        return Err(Mismatch::new("Ok(..)", "Err(..)"));
    };

    let partitions = kafka.topics[&topic].partitions;
    if !(0..partitions).contains(partition) {
        let expected = format!("a partition in 0..{partitions}");
        return Err(Mismatch::new(expected, format!("partition {partition}")));
    }

    let end = kafka.log(topic, *partition).len();
    if *offset != end as i64 {
        return Err(Mismatch::new(format!("offset {end}"), format!("offset {offset}")));
    }
    Ok(())
}

/// Returns whether a group that has received nothing may start either where its first member
/// subscribed, or where a later member with the policy `reset` subscribes.
pub fn has_two_starts(progress: &Progress, reset: Reset) -> bool {
    match progress.first_reset {
        Some(first_reset) => first_reset == Reset::Latest || reset == Reset::Latest,
        None => false,
    }
}

/// Returns the index in [`Kafka::sent`] of the `record` that `consumer` received. Fails unless the
/// record is the group's next message in a partition of a subscribed topic.
pub fn check_delivery(kafka: &Kafka, consumer: &Consumer, record: &Record) -> Result<usize, Mismatch> {
    let Some(&topic) = consumer.topics.iter().find(|topic| name('t', **topic) == record.topic) else {
        return Err(Mismatch::new("a message of a subscribed topic", format!("{record:?}")));
    };
    let log = kafka.log(topic, record.partition);
    let index = find_in_log(kafka, log, record)?;

    let progress = &kafka.progress[&(consumer.group, topic)];
    let next_offset = log.partition_point(|index| !progress.is_owed(*index));
    if progress.start != UNSPECIFIED_START && record.offset != next_offset as i64 {
        let expected = match log.get(next_offset) {
            Some(next) => format!("{:?}", kafka.sent[*next].record),
            None => format!("no further message of {}, partition {}", record.topic, record.partition),
        };
        return Err(Mismatch::new(expected, format!("{record:?}")));
    }
    Ok(index)
}

/// Returns the index that the partition's `log` has at the offset of `record`. Fails unless the
/// message with that index has the record's payload.
fn find_in_log(kafka: &Kafka, log: &[usize], record: &Record) -> Result<usize, Mismatch> {
    let wrong_record = |expected: &str| {
        Mismatch::new(
            format!("{expected} at this partition and offset"),
            format!("{record:?}"),
        )
    };

    let offset = usize::try_from(record.offset).ok();
    let Some(&index) = offset.and_then(|offset| log.get(offset)) else {
        return Err(wrong_record("no message"));
    };

    let payload = &kafka.sent[index].record.message;
    if *payload != record.message {
        return Err(wrong_record(&format!("{payload:?}")));
    }
    Ok(index)
}

/// Checks a `poll` that returned `None`. The only member of a group may get `None` only if nothing
/// is unread.
pub fn check_empty_poll(kafka: &Kafka, consumer: &Consumer) -> Result<(), Mismatch> {
    let members = kafka.consumers.values().filter(|other| other.group == consumer.group);
    if members.count() > 1 {
        return Ok(());
    }

    match kafka.unread_message(consumer) {
        Some(message) => Err(Mismatch::new(message, "None")),
        None => Ok(()),
    }
}
