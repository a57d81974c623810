//! Creating, describing and deleting topics.

use super::polling::read_dead_letters;
use super::{Driver, default_config, topic_refusal};
use ex06::{BrokerError, TopicConfig};
use ex06_protocol::{DEAD_LETTERS, Refusal, Slot, TopicSettings, dead_letter_name, topic_name};
use runner::errors::*;

/// Creates a topic that has the broker's retention and size limit.
pub(super) fn create(driver: &mut Driver, topic: Slot, partitions: u16) -> Result<(), Refusal> {
    create_from(driver, topic, default_config(topic_name(topic), partitions))
}

/// Creates a topic from `config`, and records that `topic` exists.
pub(super) fn create_from(driver: &mut Driver, topic: Slot, config: TopicConfig) -> Result<(), Refusal> {
    let partitions = config.partitions;
    match driver.broker.create_topic(config) {
        Ok(()) => {}
        Err(BrokerError::TopicAlreadyExists(name)) => return Err(Refusal::TopicAlreadyExists(name)),
        Err(error) => return Err(Refusal::Other(AnyError(&error).variant())),
    }

    driver.topics.insert(topic, partitions);
    if topic == DEAD_LETTERS {
        // This slot names the dead letter topic of topic 0.
        driver.unread_dead_letters.insert(0);
    }
    Ok(())
}

/// Creates the dead letter topic of `topic`, with one partition. Returns whether that succeeded.
pub(super) fn create_dead_letters(driver: &mut Driver, topic: Slot) -> bool {
    let config = default_config(dead_letter_name(topic), 1);
    let is_created = driver.broker.create_topic(config).is_ok();
    if is_created {
        driver.unread_dead_letters.insert(topic);

        // A new group may skip earlier messages, so the reader joins while the topic is empty.
        read_dead_letters(driver, topic);
    }
    is_created
}

/// Deletes a topic, and forgets the messages that were published to it or are held from it.
pub(super) fn delete(driver: &mut Driver, topic: Slot) -> Result<(), Refusal> {
    let name = topic_name(topic);
    driver.broker.delete_topic(&name).map_err(topic_refusal)?;
    runner::trace::local("broker", format_args!("delete_topic {name}"));

    driver.topics.remove(&topic);
    driver.published.retain(|(of_topic, _), _| *of_topic != name);
    for held in driver.held.values_mut() {
        held.retain(|position| {
            let (of_topic, _) = &position.place;
            *of_topic != name
        });
    }
    Ok(())
}

/// Returns the configuration that the broker reports for `topic`.
pub(super) fn settings(driver: &Driver, topic: Slot) -> Option<TopicSettings> {
    let config = driver.broker.get_topic_config(&topic_name(topic))?;
    Some(TopicSettings {
        name: config.name,
        partitions: config.partitions,
        retention_ms: config.retention_ms,
        max_message_size: config.max_message_size,
    })
}
