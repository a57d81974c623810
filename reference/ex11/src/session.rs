//! Session guarantees, which apply to one client even when it switches nodes.

use std::collections::HashMap;

use crate::{CapError, CapSimulator, ConsistencyLevel, ReadResult, WriteResult};

/// The guarantees of a session.
#[derive(Debug)]
pub struct SessionGuarantees {
    /// A read is at least as recent as the session's last write to that key.
    pub read_your_writes: bool,
    /// A read is at least as recent as the session's earlier reads of that key.
    pub monotonic_reads: bool,
    /// A write succeeds only if the session's earlier writes are visible.
    pub monotonic_writes: bool,
}

/// A client that tracks the versions it reads and writes to enforce session guarantees.
#[derive(Debug)]
pub struct ClientSession {
    guarantees: SessionGuarantees,
    last_read: HashMap<String, u64>,
    last_write: HashMap<String, u64>,
}

impl ClientSession {
    /// Creates a session with an empty history.
    pub fn new(guarantees: SessionGuarantees) -> Self {
        Self {
            guarantees,
            last_read: HashMap::new(),
            last_write: HashMap::new(),
        }
    }

    /// Writes a value and records its version in the session.
    ///
    /// # Errors
    ///
    /// Propagates simulator errors. Returns [`CapError::PartitionUnavailable`] if
    /// `monotonic_writes` is set and an earlier write is missing on the client's side of the
    /// partition.
    pub async fn write(&mut self, sim: &mut CapSimulator, key: &str, value: Vec<u8>) -> Result<WriteResult, CapError> {
        if self.guarantees.monotonic_writes {
            for (written, version) in &self.last_write {
                if sim.read(written, ConsistencyLevel::Eventual).await?.version < *version {
                    return Err(CapError::PartitionUnavailable);
                }
            }
        }
        let result = sim.write(key, value).await?;
        self.last_write.insert(key.to_owned(), result.version);
        Ok(result)
    }

    /// Reads a value and records its version in the session.
    ///
    /// # Errors
    ///
    /// Propagates simulator errors. Returns [`CapError::PartitionUnavailable`] if the reachable
    /// version is too old to satisfy the session's guarantees.
    pub async fn read(
        &mut self,
        sim: &mut CapSimulator,
        key: &str,
        level: ConsistencyLevel,
    ) -> Result<ReadResult, CapError> {
        let result = sim.read(key, level).await?;
        let known = |versions: &HashMap<String, u64>, wanted: bool| {
            versions.get(key).copied().filter(|_| wanted).unwrap_or_default()
        };
        let written = known(&self.last_write, self.guarantees.read_your_writes);
        let read = known(&self.last_read, self.guarantees.monotonic_reads);
        if result.version < written.max(read) {
            return Err(CapError::PartitionUnavailable);
        }
        let last = self.last_read.entry(key.to_owned()).or_default();
        *last = (*last).max(result.version);
        Ok(result)
    }
}
