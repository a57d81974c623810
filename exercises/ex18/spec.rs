//! The public tests of EX18.
//!
//! Tests that wait use a paused clock, which advances only when all tasks are idle.

use ex18::{
    DeliveryPattern, FutureProducer, KafkaConfig, Message, RabbitConnection, RedisError, RedisStreams, StreamConsumer,
    nats_connect,
};
use std::collections::{HashMap, HashSet};
use std::time::Duration;

/// A generous timeout, in virtual time.
const TIME: Duration = Duration::from_millis(100);

fn fields(pairs: &[(&str, &str)]) -> HashMap<String, String> {
    let owned = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
    pairs.iter().map(owned).collect()
}

fn payload(message: Option<Message>) -> Vec<u8> {
    message.expect("there is a message").payload
}

/// R1: a message keeps its topic and key.
#[test]
fn test_message_with_key() {
    let msg = Message::new("topic1", b"payload".to_vec()).with_key("partition-key");
    assert_eq!(msg.topic, "topic1");
    assert_eq!(msg.key, Some("partition-key".into()));
}

/// R1: `with_key` changes neither the topic nor the payload.
#[test]
fn test_with_key_keeps_the_message() {
    let message = Message::new("orders", b"two books".to_vec()).with_key("customer-7");
    assert_eq!(message.topic, "orders");
    assert_eq!(message.payload, b"two books");
    assert_eq!(message.key, Some("customer-7".into()));
}

/// R1: there are two patterns.
#[test]
fn test_delivery_patterns() {
    let p2p = DeliveryPattern::PointToPoint;
    let pubsub = DeliveryPattern::PubSub;
    assert!(matches!(p2p, DeliveryPattern::PointToPoint));
    assert!(matches!(pubsub, DeliveryPattern::PubSub));
}

/// R2: a new configuration has its address, `earliest` and no group.
#[test]
fn test_kafka_config_defaults() {
    let config = KafkaConfig::new("broker:9093");
    assert_eq!(config.bootstrap_servers, "broker:9093");
    assert_eq!(config.group_id, None);
    assert_eq!(config.auto_offset_reset, "earliest");
}

/// R2: the configuration keeps the address and the group.
#[test]
fn test_kafka_config_builder() {
    let config = KafkaConfig::new("localhost:9092").group_id("my-consumer-group");
    assert_eq!(config.bootstrap_servers, "localhost:9092");
    assert_eq!(config.group_id, Some("my-consumer-group".into()));
}

/// R3, R4: `poll` returns a message that was sent.
#[tokio::test(start_paused = true)]
async fn test_kafka_producer_consumer() {
    let config = KafkaConfig::new("localhost:9092").group_id("test-group");
    let producer = FutureProducer::new(config.clone());

    let (partition, offset) = producer.send("test-topic", Some("key1"), b"hello").await.unwrap();
    assert_eq!(partition, 0);
    assert_eq!(offset, 0);

    let mut consumer = StreamConsumer::new(config, producer.topics.clone());
    consumer.subscribe(&["test-topic"]);
    let msg = consumer.poll(TIME).await.expect("a message was sent");
    assert_eq!(msg.payload, b"hello");
}

/// R3, R4: messages are polled in the order in which they were sent.
#[tokio::test(start_paused = true)]
async fn test_kafka_ordering() {
    let config = KafkaConfig::new("localhost:9092");
    let producer = FutureProducer::new(config.clone());
    for payload in [b"msg1", b"msg2", b"msg3"] {
        producer.send("ordered", None, payload).await.unwrap();
    }

    let mut consumer = StreamConsumer::new(config, producer.topics.clone());
    consumer.subscribe(&["ordered"]);
    assert_eq!(payload(consumer.poll(TIME).await), b"msg1");
    assert_eq!(payload(consumer.poll(TIME).await), b"msg2");
    assert_eq!(payload(consumer.poll(TIME).await), b"msg3");
}

/// R5: two groups read the same messages.
#[tokio::test(start_paused = true)]
async fn test_kafka_groups_are_independent() {
    let config = KafkaConfig::new("localhost:9092");
    let producer = FutureProducer::new(config.clone());
    producer.send("orders", None, b"one").await.unwrap();
    producer.send("orders", None, b"two").await.unwrap();
    for group in ["billing", "shipping"] {
        let mut consumer = StreamConsumer::new(config.clone().group_id(group), producer.topics.clone());
        consumer.subscribe(&["orders"]);
        assert_eq!(payload(consumer.poll(TIME).await), b"one");
        assert_eq!(payload(consumer.poll(TIME).await), b"two");
    }
}

/// R4: a subscription to several topics reads them all, and others not.
#[tokio::test(start_paused = true)]
async fn test_kafka_several_topics() {
    let config = KafkaConfig::new("localhost:9092");
    let producer = FutureProducer::new(config.clone());
    for topic in ["a", "b", "c"] {
        producer.send(topic, None, topic.as_bytes()).await.unwrap();
    }

    let mut consumer = StreamConsumer::new(config, producer.topics.clone());
    consumer.subscribe(&["a", "b"]);
    let read = [payload(consumer.poll(TIME).await), payload(consumer.poll(TIME).await)];
    assert_eq!(
        read.into_iter().collect::<HashSet<_>>(),
        HashSet::from([b"a".to_vec(), b"b".to_vec()])
    );

    // A paused clock would never end a wait that loops over `yield_now`.
    tokio::time::resume();
    assert!(consumer.poll(Duration::from_millis(1)).await.is_none());
}

/// R6: a client can subscribe and publish.
#[tokio::test(start_paused = true)]
async fn test_nats_pubsub() {
    let client = nats_connect("nats://nats:4222").await.unwrap();
    let _sub = client.subscribe("events").await.unwrap();
    client.publish("events", b"test event").await.unwrap();
}

/// R6: a subscriber receives a published message.
#[tokio::test(start_paused = true)]
async fn test_nats_subscriber_receives_its_subject() {
    let client = nats_connect("nats://localhost:4222").await.unwrap();
    let mut sub = client.subscribe("events").await.unwrap();
    let _other_sub = client.subscribe("elsewhere").await.unwrap();
    client.publish("events", b"test event").await.unwrap();
    client.publish("elsewhere", b"another event").await.unwrap();
    client.publish("events", b"last event").await.unwrap();

    let msg = sub.next().await.expect("an event was published");
    assert_eq!(msg.payload, b"test event");
    assert_eq!(msg.topic, "events");
    assert_eq!(payload(sub.next().await), b"last event");
}

/// R8, R9: a queue gives its messages in order.
#[tokio::test(start_paused = true)]
async fn test_rabbitmq_basic() {
    let conn = RabbitConnection::connect("amqp://localhost:5672").await.unwrap();
    let channel = conn.create_channel();
    channel.queue_declare("tasks").await.unwrap();
    channel.basic_publish("", "tasks", b"task1").await.unwrap();
    channel.basic_publish("", "tasks", b"task2").await.unwrap();

    let consumer = channel.basic_consume("tasks", "worker-1").await.unwrap();
    let first = consumer.next().await.expect("a task was published");
    assert_eq!(first.payload, b"task1");
}

/// R10, R11: `xread` returns the added entries.
#[tokio::test(start_paused = true)]
async fn test_redis_streams_xadd_xread() {
    let redis = RedisStreams::new();
    redis
        .xadd("sensors", fields(&[("sensor", "temp1"), ("value", "25.5")]))
        .await
        .unwrap();
    redis
        .xadd("sensors", fields(&[("sensor", "temp1"), ("value", "26.0")]))
        .await
        .unwrap();

    let results = redis.xread(&["sensors"], &["0"], Some(10)).await.unwrap();
    assert_eq!(results.len(), 1);
    assert_eq!(results[0].1.len(), 2);
}

/// R13, R12, R14: a group receives entries and can acknowledge them.
#[tokio::test(start_paused = true)]
async fn test_redis_streams_consumer_groups() {
    let redis = RedisStreams::new();
    redis.xadd("stream1", fields(&[("data", "value1")])).await.unwrap();
    redis.xadd("stream1", fields(&[("data", "value2")])).await.unwrap();
    redis.xgroup_create("stream1", "mygroup", "0").await.unwrap();

    let entries = redis
        .xreadgroup("mygroup", "consumer1", "stream1", Some(10))
        .await
        .unwrap();
    assert_eq!(entries.len(), 2);

    let ids: Vec<_> = entries.iter().map(|e| e.id.as_str()).collect();
    let acked = redis.xack("stream1", "mygroup", &ids).await.unwrap();
    assert_eq!(acked, 2);
}

/// R13: a group nobody created cannot be read.
#[tokio::test(start_paused = true)]
async fn test_redis_unknown_group() {
    let redis = RedisStreams::new();
    redis.xadd("stream1", fields(&[("data", "value")])).await.unwrap();
    let refused: Result<_, RedisError> = redis.xreadgroup("nobody", "c", "stream1", None).await;
    assert!(refused.is_err(), "the group is unknown");
}
