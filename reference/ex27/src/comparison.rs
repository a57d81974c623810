//! Differences between Raft and Paxos.

/// A textual comparison of Raft and Paxos.
#[derive(Debug, Clone, Copy)]
pub struct RaftVsPaxos;

impl RaftVsPaxos {
    /// Returns `(topic, Raft's approach, Paxos's approach)` triples.
    #[must_use]
    pub fn differences() -> Vec<(&'static str, &'static str, &'static str)> {
        vec![
            (
                "Understandability",
                "Raft: made of parts that are explained one by one",
                "Paxos: one decision is short to state, a whole system is left to the reader",
            ),
            (
                "Leader",
                "Raft: entries flow from the leader only, and only an up-to-date node is elected",
                "Paxos: any node may propose; a leader is an optimisation, and learns what it lacks",
            ),
            (
                "Log",
                "Raft: without gaps, committed in order",
                "Paxos: each position is decided on its own, in any order",
            ),
            (
                "Membership",
                "Raft: joint consensus is part of the protocol",
                "Paxos: reconfiguration is a protocol of its own",
            ),
        ]
    }

    /// Returns advice on when to use each algorithm.
    #[must_use]
    pub fn recommendations() -> Vec<&'static str> {
        vec![
            "Raft for a replicated log in a new system: there are complete descriptions and tested libraries",
            "Paxos where its proofs or an existing system are built upon, or where positions must be decided out of order",
        ]
    }
}
