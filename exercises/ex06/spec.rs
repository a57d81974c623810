//! The public checks: examples of the statement that you can read and run.
//!
//! Some sleep past a timeout. None requires a call to finish in less than 30 seconds.

use ex06::{
    BrokerConfig, BrokerError, ConsumedMessage, DeliverySemantics, Message, MessageBroker, Offset, PartitionId,
    TopicConfig, TopicId,
};
use std::collections::HashMap;
use std::thread::sleep;
use std::time::{Duration, Instant};

fn message(payload: &str) -> Message {
    Message {
        id: format!("id of {payload}"),
        key: None,
        payload: payload.as_bytes().to_vec(),
        headers: HashMap::new(),
        timestamp: Instant::now(),
    }
}

fn keyed(payload: &str, key: &str) -> Message {
    Message {
        key: Some(key.as_bytes().to_vec()),
        ..message(payload)
    }
}

fn topic(name: &str, partitions: u32) -> TopicConfig {
    TopicConfig {
        name: name.to_owned(),
        partitions,
        retention_ms: None,
        max_message_size: None,
    }
}

/// A broker with a topic.
fn broker(config: BrokerConfig, name: &str, partitions: u32) -> MessageBroker {
    let mut broker = MessageBroker::new(config);
    broker.create_topic(topic(name, partitions)).expect("the topic is new");
    broker
}

fn join(broker: &mut MessageBroker, group: &str, consumer: &str, topic: &str) {
    let topics = vec![topic.to_owned()];
    broker
        .join_group(
            group.to_owned(),
            consumer.to_owned(),
            topics,
            DeliverySemantics::AtLeastOnce,
        )
        .expect("the topic exists");
}

fn publish(broker: &mut MessageBroker, topic: &str, messages: usize) {
    for number in 0..messages {
        // Duplicate IDs are unspecified, even across topics.
        let message = Message {
            id: format!("{topic} {number}"),
            ..message(&format!("msg{number}"))
        };
        broker.publish(&topic.to_owned(), message).expect("the topic exists");
    }
}

/// Polls with a short timeout.
fn poll(broker: &mut MessageBroker, group: &str, consumer: &str, max: usize) -> Vec<ConsumedMessage> {
    let timeout = Duration::from_millis(10);
    broker
        .poll(&group.to_owned(), &consumer.to_owned(), max, timeout)
        .expect("the consumer is a member")
}

/// Returns the payloads as text, with `?` for invalid UTF-8.
fn payloads(messages: &[ConsumedMessage]) -> Vec<&str> {
    let payloads = messages.iter().map(|message| message.message.payload.as_slice());
    payloads
        .map(|payload| std::str::from_utf8(payload).unwrap_or("?"))
        .collect()
}

fn at(topic: &str, partition: PartitionId, offset: Offset) -> HashMap<(TopicId, PartitionId), Offset> {
    HashMap::from([((topic.to_owned(), partition), offset)])
}

fn acknowledge(broker: &mut MessageBroker, group: &str, consumer: &str, topic: &str, offset: Offset) {
    broker
        .acknowledge(&group.to_owned(), &consumer.to_owned(), at(topic, 0, offset))
        .expect("the consumer is a member");
}

/// R4: a published message is delivered.
#[test]
fn test_publish_and_consume() {
    let mut broker = broker(BrokerConfig::default(), "test", 1);
    join(&mut broker, "group1", "consumer1", "test");
    broker
        .publish(&"test".to_owned(), message("hello"))
        .expect("the topic exists");

    let messages = poll(&mut broker, "group1", "consumer1", 10);
    assert_eq!(messages.len(), 1);
    assert_eq!(messages[0].message.payload, b"hello");
}

/// R2: messages of one key go to one partition.
#[test]
fn test_key_based_partitioning() {
    let config = BrokerConfig {
        default_partitions: 4,
        ..BrokerConfig::default()
    };
    let mut broker = broker(config, "keyed", 4);
    let mut places = Vec::new();
    for number in 0..10 {
        let stored = broker.publish(&"keyed".to_owned(), keyed(&format!("msg{number}"), "user123"));
        places.push(stored.expect("the topic exists"));
    }
    assert!(places.iter().all(|place| place.partition == places[0].partition));
}

/// R2: a batch returns one result per message, in order.
#[test]
fn test_publish_batch() {
    let mut broker = broker(BrokerConfig::default(), "batch", 1);
    let messages = ["a", "b", "c"].map(message).to_vec();
    let stored = broker
        .publish_batch(&"batch".to_owned(), messages)
        .expect("the topic exists");
    let stored: Vec<_> = stored
        .iter()
        .map(|place| (place.message_id.as_str(), place.offset))
        .collect();
    assert_eq!(stored, [("id of a", 0), ("id of b", 1), ("id of c", 2)]);
}

/// R5, R6: the members of a group share the messages.
#[test]
fn test_consumer_group_distribution() {
    let mut broker = broker(BrokerConfig::default(), "distributed", 2);
    join(&mut broker, "group", "consumer1", "distributed");
    join(&mut broker, "group", "consumer2", "distributed");
    for number in 0..100 {
        let message = keyed(&format!("msg{number}"), &format!("key{number}"));
        broker
            .publish(&"distributed".to_owned(), message)
            .expect("the topic exists");
    }
    let first = poll(&mut broker, "group", "consumer1", 100);
    let second = poll(&mut broker, "group", "consumer2", 100);
    assert_eq!(first.len() + second.len(), 100);
}

/// R5: each group gets each message.
#[test]
fn test_groups_are_independent() {
    let mut broker = broker(BrokerConfig::default(), "news", 1);
    join(&mut broker, "group1", "consumer", "news");
    join(&mut broker, "group2", "consumer", "news");
    publish(&mut broker, "news", 3);
    assert_eq!(
        payloads(&poll(&mut broker, "group1", "consumer", 10)),
        ["msg0", "msg1", "msg2"]
    );
    assert_eq!(payloads(&poll(&mut broker, "group2", "consumer", 2)), ["msg0", "msg1"]);
    assert_eq!(payloads(&poll(&mut broker, "group2", "consumer", 2)), ["msg2"]);
}

/// R8: a message that is not acknowledged in time is redelivered.
#[test]
fn test_at_least_once_redelivery() {
    let config = BrokerConfig {
        ack_timeout_ms: 50,
        ..BrokerConfig::default()
    };
    let mut broker = broker(config, "alo", 1);
    join(&mut broker, "group", "consumer", "alo");
    broker
        .publish(&"alo".to_owned(), message("important"))
        .expect("the topic exists");
    let first = poll(&mut broker, "group", "consumer", 10);
    assert_eq!(first.len(), 1);

    sleep(Duration::from_millis(60));
    let again = poll(&mut broker, "group", "consumer", 10);
    assert_eq!(again.len(), 1);
    assert_eq!(again[0].message.id, first[0].message.id);
}

/// R7: `AtMostOnce` never redelivers.
#[test]
fn test_at_most_once_never_redelivers() {
    let config = BrokerConfig {
        ack_timeout_ms: 1,
        ..BrokerConfig::default()
    };
    let mut broker = broker(config, "amo", 1);
    let (group, consumer) = ("group".to_owned(), "consumer".to_owned());
    broker
        .join_group(group, consumer, vec!["amo".to_owned()], DeliverySemantics::AtMostOnce)
        .expect("the topic exists");
    publish(&mut broker, "amo", 2);
    assert_eq!(poll(&mut broker, "group", "consumer", 1).len(), 1);
    sleep(Duration::from_millis(3));
    assert_eq!(payloads(&poll(&mut broker, "group", "consumer", 10)), ["msg1"]);
}

/// R8: a rejected message is redelivered before the next one.
#[test]
fn test_nack_requeues() {
    let mut broker = broker(BrokerConfig::default(), "jobs", 1);
    join(&mut broker, "group", "consumer", "jobs");
    publish(&mut broker, "jobs", 2);
    assert_eq!(payloads(&poll(&mut broker, "group", "consumer", 1)), ["msg0"]);
    broker
        .nack(&"group".to_owned(), &"consumer".to_owned(), at("jobs", 0, 0))
        .expect("the consumer is a member");
    assert_eq!(payloads(&poll(&mut broker, "group", "consumer", 10)), ["msg0", "msg1"]);
}

/// R8: a later member receives the messages that were not acknowledged, and no other.
#[test]
fn test_committed_offsets_survive() {
    let mut broker = broker(BrokerConfig::default(), "log", 1);
    join(&mut broker, "group", "consumer1", "log");
    publish(&mut broker, "log", 5);
    assert_eq!(poll(&mut broker, "group", "consumer1", 3).len(), 3);
    acknowledge(&mut broker, "group", "consumer1", "log", 1);

    broker
        .leave_group(&"group".to_owned(), &"consumer1".to_owned())
        .expect("the consumer is a member");
    join(&mut broker, "group", "consumer2", "log");
    assert_eq!(
        payloads(&poll(&mut broker, "group", "consumer2", 10)),
        ["msg2", "msg3", "msg4"]
    );
}

/// R10: a consumer that acknowledges nothing does not get more than it may hold.
#[test]
fn test_unacked_messages_are_limited() {
    let config = BrokerConfig {
        max_unacked_messages: 2,
        ..BrokerConfig::default()
    };
    let mut broker = broker(config, "flood", 1);
    join(&mut broker, "group", "consumer", "flood");
    publish(&mut broker, "flood", 5);
    assert_eq!(poll(&mut broker, "group", "consumer", 2).len(), 2);
    match broker.poll(&"group".to_owned(), &"consumer".to_owned(), 2, Duration::ZERO) {
        Ok(messages) => assert!(messages.is_empty(), "the consumer is already at its limit"),
        Err(error) => assert!(matches!(error, BrokerError::TooManyUnacked), "{error}"),
    }
    acknowledge(&mut broker, "group", "consumer", "flood", 1);
    assert_eq!(payloads(&poll(&mut broker, "group", "consumer", 2)), ["msg2", "msg3"]);
}

/// R15: a message that is refused five times is a dead letter.
#[test]
fn test_dead_letter() {
    let mut broker = broker(BrokerConfig::default(), "jobs", 1);
    broker.create_topic(topic("jobs.dlq", 1)).expect("the topic is new");
    join(&mut broker, "group", "consumer", "jobs");
    join(&mut broker, "dlq-readers", "consumer", "jobs.dlq");
    publish(&mut broker, "jobs", 2);
    for _ in 0..5 {
        assert_eq!(payloads(&poll(&mut broker, "group", "consumer", 1)), ["msg0"]);
        assert!(poll(&mut broker, "dlq-readers", "consumer", 1).is_empty());
        broker
            .nack(&"group".to_owned(), &"consumer".to_owned(), at("jobs", 0, 0))
            .expect("the consumer is a member");
    }
    assert_eq!(payloads(&poll(&mut broker, "group", "consumer", 1)), ["msg1"]);
    assert_eq!(payloads(&poll(&mut broker, "dlq-readers", "consumer", 10)), ["msg0"]);
}

/// R11: `seek_to_beginning` replays all messages.
#[test]
fn test_seek_to_beginning() {
    let mut broker = broker(BrokerConfig::default(), "seekable", 1);
    join(&mut broker, "group", "consumer", "seekable");
    publish(&mut broker, "seekable", 5);
    assert_eq!(poll(&mut broker, "group", "consumer", 10).len(), 5);
    acknowledge(&mut broker, "group", "consumer", "seekable", 4);

    let (group, consumer, topic) = ("group".to_owned(), "consumer".to_owned(), "seekable".to_owned());
    broker
        .seek_to_beginning(&group, &consumer, &topic, 0)
        .expect("the partition exists");
    assert_eq!(poll(&mut broker, "group", "consumer", 10).len(), 5);
}

/// R11: seeking accepts an existing offset or the end, and rejects other positions.
#[test]
fn test_seek() {
    let mut broker = broker(BrokerConfig::default(), "seekable", 1);
    join(&mut broker, "group", "consumer", "seekable");
    publish(&mut broker, "seekable", 5);
    let (group, consumer, topic) = ("group".to_owned(), "consumer".to_owned(), "seekable".to_owned());
    broker.seek(&group, &consumer, &topic, 0, 3).expect("the offset exists");
    assert_eq!(payloads(&poll(&mut broker, "group", "consumer", 10)), ["msg3", "msg4"]);

    let error = broker
        .seek(&group, &consumer, &topic, 0, 7)
        .expect_err("there is no such offset");
    assert!(
        matches!(
            error,
            BrokerError::InvalidOffset {
                requested: 7,
                min: 0,
                ..
            }
        ),
        "{error}"
    );
    let error = broker
        .seek(&group, &consumer, &topic, 1, 0)
        .expect_err("there is one partition");
    assert!(matches!(error, BrokerError::PartitionNotFound(_, 1)), "{error}");

    broker
        .seek_to_end(&group, &consumer, &topic, 0)
        .expect("the partition exists");
    assert!(poll(&mut broker, "group", "consumer", 10).is_empty());
}

/// R12: messages that are too old are removed, others stay.
#[test]
fn test_retention() {
    let mut broker = broker(BrokerConfig::default(), "kept", 1);
    let brief = TopicConfig {
        retention_ms: Some(1),
        ..topic("brief", 1)
    };
    broker.create_topic(brief).expect("the topic is new");
    publish(&mut broker, "kept", 2);
    publish(&mut broker, "brief", 1);
    sleep(Duration::from_millis(3));
    assert_eq!(broker.cleanup_expired(), 1);
    assert_eq!(broker.cleanup_expired(), 0);
    let stored = broker
        .publish(&"brief".to_owned(), message("late"))
        .expect("the topic exists");
    assert_eq!(stored.offset, 1, "offsets are not used again");
}

/// R1: topics are created, described, listed and deleted.
#[test]
fn test_topics() {
    let mut broker = broker(BrokerConfig::default(), "orders", 3);
    assert_eq!(broker.list_topics(), ["orders"]);
    let config = broker.get_topic_config(&"orders".to_owned()).expect("the topic exists");
    assert_eq!((config.name.as_str(), config.partitions), ("orders", 3));

    let error = broker.create_topic(topic("orders", 1)).expect_err("the topic exists");
    assert!(matches!(&error, BrokerError::TopicAlreadyExists(name) if name == "orders"));

    broker.delete_topic(&"orders".to_owned()).expect("the topic exists");
    assert!(broker.list_topics().is_empty());
    let error = broker
        .publish(&"orders".to_owned(), message("late"))
        .expect_err("the topic is gone");
    assert!(matches!(&error, BrokerError::TopicNotFound(name) if name == "orders"));
}

/// R3: a message may be as large as the limit, and not larger.
#[test]
fn test_message_size() {
    let config = BrokerConfig {
        max_message_size: 4,
        ..BrokerConfig::default()
    };
    let mut broker = broker(config, "small", 1);
    broker
        .publish(&"small".to_owned(), message("four"))
        .expect("a payload at the limit should be accepted");
    let error = broker
        .publish(&"small".to_owned(), message("fives"))
        .expect_err("a payload above the limit should be rejected");
    assert!(matches!(error, BrokerError::MessageTooLarge { max: 4, .. }), "{error}");
}

/// R5: a consumer that is not a member gets an error.
#[test]
fn test_strangers() {
    let mut broker = broker(BrokerConfig::default(), "private", 1);
    join(&mut broker, "group", "member", "private");
    let error = broker.poll(&"nobody".to_owned(), &"member".to_owned(), 1, Duration::ZERO);
    assert!(matches!(error, Err(BrokerError::GroupNotFound(group)) if group == "nobody"));
    let error = broker.poll(&"group".to_owned(), &"stranger".to_owned(), 1, Duration::ZERO);
    assert!(matches!(error, Err(BrokerError::ConsumerNotRegistered(consumer)) if consumer == "stranger"));
}

/// R13: the statistics count the existing messages, topics, partitions and groups.
#[test]
fn test_stats() {
    let mut broker = broker(BrokerConfig::default(), "a", 3);
    broker.create_topic(topic("b", 4)).expect("the topic is new");
    publish(&mut broker, "a", 5);
    publish(&mut broker, "b", 2);
    join(&mut broker, "group", "consumer1", "a");
    join(&mut broker, "group", "consumer2", "a");
    let stats = broker.stats();
    assert_eq!((stats.total_messages, stats.total_topics), (7, 2));
    assert_eq!(stats.total_partitions, 7);
    assert_eq!(stats.total_consumer_groups, 1);
    assert_eq!((stats.messages_per_topic["a"], stats.messages_per_topic["b"]), (5, 2));
}
