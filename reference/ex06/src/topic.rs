//! Topics and the routing of messages to partitions.

use crate::log::Log;
use crate::{BrokerError, Message, Offset, PartitionId, TopicConfig};

/// A topic and its partitions.
#[derive(Debug)]
pub(crate) struct Topic {
    /// The topic's configuration, with the actual partition count filled in.
    pub(crate) config: TopicConfig,
    partitions: Vec<Log>,
    /// The partition for the next message without a key.
    turn: PartitionId,
}

impl Topic {
    pub(crate) fn new(config: TopicConfig) -> Self {
        let partitions = (0..config.partitions).map(|_| Log::default()).collect();
        Self {
            config,
            partitions,
            turn: 0,
        }
    }

    /// Iterates over the partition logs in order.
    pub(crate) fn logs(&self) -> impl Iterator<Item = &Log> {
        self.partitions.iter()
    }

    /// Iterates mutably over the partition logs in order.
    pub(crate) fn logs_mut(&mut self) -> impl Iterator<Item = &mut Log> {
        self.partitions.iter_mut()
    }

    /// Returns a partition's log, or `PartitionNotFound`.
    pub(crate) fn log(&self, partition: PartitionId) -> Result<&Log, BrokerError> {
        let log = self.partitions.get(partition as usize);
        log.ok_or_else(|| BrokerError::PartitionNotFound(self.config.name.clone(), partition))
    }

    /// Returns the number of retained messages.
    pub(crate) fn len(&self) -> u64 {
        self.partitions.iter().map(|log| log.len() as u64).sum()
    }

    /// Appends a message and returns its partition and offset.
    pub(crate) fn append(&mut self, message: Message) -> (PartitionId, Offset) {
        let partition = self.route(message.key.as_deref());
        let offset = self.partitions[partition as usize].append(message);
        (partition, offset)
    }

    /// Chooses a partition by key hash, or round-robin if there is no key.
    fn route(&mut self, key: Option<&[u8]>) -> PartitionId {
        let count = self.config.partitions;
        match key {
            Some(key) => (hash(key) % u64::from(count)) as PartitionId,
            None => {
                let partition = self.turn;
                self.turn = (self.turn + 1) % count;
                partition
            }
        }
    }
}

/// Computes FNV-1a and XORs the high half into the poorly distributed low bits. Unlike the standard
/// hasher, it is stable across processes and releases, so keys keep their partitions.
fn hash(key: &[u8]) -> u64 {
    let hash = key.iter().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    });
    hash ^ (hash >> 32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hash_is_the_published_one() {
        // The FNV-1a test vectors for `""` and `"a"`, with the final XOR applied.
        let mixed = |hash: u64| hash ^ (hash >> 32);
        assert_eq!(hash(b""), mixed(0xcbf2_9ce4_8422_2325));
        assert_eq!(hash(b"a"), mixed(0xaf63_dc4c_8601_ec8c));
    }
}
