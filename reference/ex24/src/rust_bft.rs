//! Minimal descriptions of two Rust BFT projects, Themis and Narwhal.

/// A replica of Themis, a PBFT in Rust.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Themis {
    /// The ID of this replica.
    pub replica_id: u64,
    /// The IDs of the replicas that take part in consensus.
    pub validators: Vec<u64>,
}

impl Themis {
    /// Creates a replica with the given validator set.
    #[must_use]
    pub fn new(replica_id: u64, validators: Vec<u64>) -> Self {
        Self { replica_id, validators }
    }
}

/// A worker of Narwhal, a mempool that distributes transactions before consensus orders them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Narwhal {
    /// The ID of this worker.
    pub worker_id: u64,
    /// The ID of the primary that this worker serves.
    pub primary_id: u64,
}

impl Narwhal {
    /// Creates a worker for the given primary.
    #[must_use]
    pub fn new(worker_id: u64, primary_id: u64) -> Self {
        Self { worker_id, primary_id }
    }

    /// Returns a one-line description of Narwhal.
    #[must_use]
    pub fn description() -> &'static str {
        "a mempool as a DAG of certified batches: spreading data is one task, ordering it another"
    }
}
