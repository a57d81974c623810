//! EX24: Byzantine fault tolerance: PBFT, and voting in HotStuff and Tendermint.
//!
//! Replace each `todo!()` and choose the internal structure of the types. Do not change the names
//! and types of this interface. The requirements are in the statement. You may split the code into
//! several modules, provided that you re-export everything here.

mod messages;
mod votes;

pub use messages::{Checkpoint, PbftMessage, digest};
pub use votes::{
    HotStuffMessage, HotStuffPhase, HotStuffReplica, QuorumCertificate, TendermintPhase, TendermintReplica,
};

/// The behavior of a faulty replica.
#[derive(Debug, Clone)]
pub enum ByzantineFailure {
    /// Stops.
    Crash,
    /// Tells different replicas different things.
    Equivocation,
    /// Sends false data.
    InvalidData,
    /// Holds messages back.
    Delay,
    /// Colludes with other replicas.
    Collusion,
}

/// The decision on which the Byzantine generals must agree.
#[derive(Debug, Clone, PartialEq)]
pub enum GeneralDecision {
    /// All attack.
    Attack,
    /// All retreat.
    Retreat,
}

/// A use of Byzantine fault tolerance.
#[derive(Debug, Clone)]
pub enum BftApplication {
    /// Ledgers shared by parties that distrust each other.
    Blockchain,
    /// Databases with several owners.
    DistributedDatabase,
    /// Payments.
    FinancialSystem,
    /// Facilities that must not fail.
    CriticalInfrastructure,
}

/// Returns the number of replicas needed to tolerate `max_faults` faults.
#[must_use]
pub fn minimum_nodes_for_faults(max_faults: u32) -> u32 {
    let _ = max_faults;
    todo!()
}

/// Returns the number of faults that a group tolerates.
#[must_use]
pub fn max_faults_for_nodes(total_nodes: u32) -> u32 {
    let _ = total_nodes;
    todo!()
}

/// A PBFT replica.
pub struct PbftReplica {}

impl PbftReplica {
    /// Creates replica `id` of the group `0..total_nodes`, in view 0.
    #[must_use]
    pub fn new(id: u64, total_nodes: u32) -> Self {
        let _ = (id, total_nodes);
        todo!()
    }

    /// Returns whether this replica is the primary of its view.
    #[must_use]
    pub fn is_primary(&self) -> bool {
        todo!()
    }

    /// Returns the number of distinct replicas that must agree.
    #[must_use]
    pub fn quorum_size(&self) -> u32 {
        todo!()
    }

    /// First phase: returns this replica's `Prepare`, or `None` to refuse the proposal (R4).
    pub fn on_pre_prepare(&mut self, msg: &PbftMessage) -> Option<PbftMessage> {
        let _ = msg;
        todo!()
    }

    /// Second phase: returns this replica's `Commit` once the request is prepared.
    pub fn on_prepare(&mut self, msg: &PbftMessage) -> Option<PbftMessage> {
        let _ = msg;
        todo!()
    }

    /// Third phase: returns whether this vote causes anything to be executed.
    pub fn on_commit(&mut self, msg: &PbftMessage) -> bool {
        let _ = msg;
        todo!()
    }

    /// Describes the cost of a request in messages.
    #[must_use]
    pub fn message_complexity(&self) -> String {
        todo!()
    }
}

/// Counts the replicas that request each view.
pub struct ViewChangeManager {}

impl ViewChangeManager {
    /// Creates a manager in view 0 with no requests. A view change takes `quorum` requests.
    #[must_use]
    pub fn new(quorum: u32) -> Self {
        let _ = quorum;
        todo!()
    }

    /// Records that a replica requests a view.
    pub fn request_view_change(&mut self, new_view: u64, replica_id: u64) {
        let _ = (new_view, replica_id);
        todo!()
    }

    /// Returns whether enough replicas request this view.
    #[must_use]
    pub fn is_view_change_complete(&self, new_view: u64) -> bool {
        let _ = new_view;
        todo!()
    }

    /// Moves to this view if it is higher and enough replicas request it. Returns whether it did.
    pub fn complete_view_change(&mut self, new_view: u64) -> bool {
        let _ = new_view;
        todo!()
    }
}

/// Outlines of two projects written in Rust.
pub mod rust_bft {
    /// A Themis replica.
    pub struct Themis {
        /// The ID of the replica.
        pub replica_id: u64,
        /// The replicas that decide.
        pub validators: Vec<u64>,
    }

    impl Themis {
        /// Creates a replica of the given group.
        #[must_use]
        pub fn new(replica_id: u64, validators: Vec<u64>) -> Self {
            let _ = (replica_id, validators);
            todo!()
        }
    }

    /// A Narwhal worker.
    pub struct Narwhal {
        /// The ID of the worker.
        pub worker_id: u64,
        /// The primary that it works for.
        pub primary_id: u64,
    }

    impl Narwhal {
        /// Creates a worker for the given primary.
        #[must_use]
        pub fn new(worker_id: u64, primary_id: u64) -> Self {
            let _ = (worker_id, primary_id);
            todo!()
        }

        /// Describes Narwhal.
        #[must_use]
        pub fn description() -> &'static str {
            todo!()
        }
    }
}

// Extensions. The statement says whether they count.
impl PbftReplica {
    /// Returns the current view.
    #[must_use]
    pub fn view(&self) -> u64 {
        todo!()
    }

    /// Returns the executed requests with their sequence numbers, in order.
    #[must_use]
    pub fn executed(&self) -> Vec<(u64, Vec<u8>)> {
        todo!()
    }

    /// Assigns the next sequence number to a request, if this replica is the primary.
    pub fn propose(&mut self, request: Vec<u8>) -> Option<PbftMessage> {
        let _ = request;
        todo!()
    }

    /// Handles a message signed by `from` and returns all messages to broadcast.
    pub fn receive(&mut self, from: u64, msg: &PbftMessage) -> Vec<PbftMessage> {
        let _ = (from, msg);
        todo!()
    }

    /// Requests the next view and returns this replica's dossier.
    pub fn request_view_change(&mut self) -> Vec<PbftMessage> {
        todo!()
    }

    /// Handles a dossier. Returns the `NewView` if this replica is the primary of that view and has
    /// a quorum.
    pub fn on_view_change(&mut self, from: u64, dossier: &[PbftMessage]) -> Option<PbftMessage> {
        let _ = (from, dossier);
        todo!()
    }

    /// Handles a `NewView`. If it is valid, enters the view and returns the messages to broadcast.
    pub fn on_new_view(&mut self, from: u64, msg: &PbftMessage) -> Vec<PbftMessage> {
        let _ = (from, msg);
        todo!()
    }
}
