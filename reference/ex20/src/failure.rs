//! Failure models.

/// A kind of failure and the nodes it affects.
#[derive(Debug, Clone)]
pub enum FailureMode {
    /// These nodes stop while the others keep running.
    Partial(Vec<String>),
    /// A node behaves arbitrarily (Lamport, Shostak and Pease, *The Byzantine Generals Problem*,
    /// 1982).
    Byzantine {
        /// The faulty node.
        node_id: String,
        /// How the node misbehaves.
        behavior: ByzantineBehavior,
    },
    /// A node stops permanently and detectably (Schlichting and Schneider, *Fail-Stop Processors*,
    /// 1983).
    FailStop {
        /// The stopped node.
        node_id: String,
    },
}

/// The ways in which a Byzantine node can misbehave.
#[derive(Debug, Clone)]
pub enum ByzantineBehavior {
    /// Sends incorrect data.
    SendWrongData,
    /// Sends contradictory messages to different peers.
    SendConflictingMessages,
    /// Responds to some peers only.
    SelectivelyRespond,
    /// Pretends to be another node.
    Impersonate,
}
