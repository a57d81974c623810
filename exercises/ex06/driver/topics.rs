//! Creating, describing and deleting topics.

use super::Driver;
use ex06::{BrokerError, TopicConfig};
use ex06_protocol::{DEAD_LETTERS, Refusal, Slot, TopicSettings, topic};

fn config(name: String, partitions: u32) -> TopicConfig {
    TopicConfig {
        name,
        partitions,
        retention_ms: None,
        max_message_size: None,
    }
}

pub(super) fn create(
    driver: &mut Driver,
    t: Slot,
    partitions: u16,
    retention_ms: Option<u64>,
    max_size: Option<usize>,
) -> Result<(), Refusal> {
    let created = driver.broker.create_topic(TopicConfig {
        retention_ms,
        max_message_size: max_size,
        ..config(topic(t), u32::from(partitions))
    });
    if created.is_ok() {
        driver.created.insert(t);
        if t == DEAD_LETTERS {
            driver.letters.insert(0, false);
        }
    }
    created.map_err(|error| match error {
        BrokerError::TopicAlreadyExists(topic) => Refusal::TopicAlreadyExists(topic),
        _ => Refusal::Other,
    })
}

pub(super) fn create_dead_letters(driver: &mut Driver, t: Slot) -> bool {
    let letters = format!("{}.dlq", topic(t));
    let created = driver.broker.create_topic(config(letters, 1)).is_ok();
    if created {
        driver.letters.insert(t, false);
    }
    created
}

pub(super) fn delete(driver: &mut Driver, t: Slot) -> Result<(), Refusal> {
    let name = topic(t);
    let deleted = driver.broker.delete_topic(&name);
    if deleted.is_ok() {
        runner::trace::local("broker", format_args!("delete {name}"));
        driver.created.remove(&t);
        driver.published.retain(|(topic, _), _| *topic != name);
        driver.held.iter_mut().for_each(|(_, held)| {
            held.retain(|(topic, _), _| *topic != name);
        });
    }
    deleted.map_err(super::topic_refusal)
}

pub(super) fn topic_settings(driver: &Driver, t: Slot) -> Option<TopicSettings> {
    let config = driver.broker.get_topic_config(&topic(t))?;
    Some(TopicSettings {
        name: config.name,
        partitions: config.partitions,
        retention_ms: config.retention_ms,
        max_message_size: config.max_message_size,
    })
}
