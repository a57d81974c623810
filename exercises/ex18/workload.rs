//! The workload of the budget: Kafka with a backlog of messages.

use ex18::{FutureProducer, KafkaConfig, StreamConsumer};
use runner::Work;
use runner::aio::{Flavor, Runtime};
use std::time::Duration;

runner::workloads! { log }

/// Operations per batch, to amortise the cost of entering the runtime.
const BATCH: usize = 32;
/// The poll timeout, which never ends because a message is always available.
const TIME: Duration = Duration::from_secs(10);

/// A log of `size` messages, and a consumer of a group that has read half of them.
fn log(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::CurrentThread);
    let (producer, mut consumer) = runtime.block_on(async {
        let config = KafkaConfig::new(&format!("host{size}:9092")).group_id("readers");
        let producer = FutureProducer::new(config.clone());
        let mut consumer = StreamConsumer::new(config, producer.topics.clone());
        consumer.subscribe(&["log"]);
        for number in 0..size.max(1) {
            let _ = producer.send("log", None, &[number as u8]).await;
        }
        for _ in 0..size.max(1) / 2 {
            let _ = consumer.poll(TIME).await;
        }
        (producer, consumer)
    });
    let mut number = size.max(1);
    runner::work(move || {
        runtime.block_on(async {
            let mut sum = 0;
            for _ in 0..BATCH {
                let _ = producer.send("log", None, &[number as u8]).await;
                number += 1;
                if let Some(message) = consumer.poll(TIME).await {
                    sum += message.offset + u64::from(message.payload[0]);
                }
            }
            sum
        })
    })
}
