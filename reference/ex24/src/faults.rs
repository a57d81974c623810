//! Byzantine failure modes, fault thresholds and quorum sizes.

/// The ways in which a byzantine replica misbehaves.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ByzantineFailure {
    /// It stops.
    Crash,
    /// It tells different things to different replicas.
    Equivocation,
    /// It sends incorrect data.
    InvalidData,
    /// It holds messages back.
    Delay,
    /// It helps other faulty replicas.
    Collusion,
}

/// The decision in the Byzantine generals problem (Lamport, Shostak and Pease 1982).
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum GeneralDecision {
    /// All attack.
    Attack,
    /// All retreat.
    Retreat,
}

/// Returns `3f + 1`, the smallest group size that tolerates `f = max_faults` faulty replicas.
#[must_use]
pub fn minimum_nodes_for_faults(max_faults: u32) -> u32 {
    3 * max_faults + 1
}

/// Returns the number of faulty replicas that a group of `total_nodes` tolerates.
#[must_use]
pub fn max_faults_for_nodes(total_nodes: u32) -> u32 {
    (total_nodes - 1) / 3
}

/// A consensus group with replica IDs `0..total`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Group {
    pub total: u32,
}

impl Group {
    /// Returns the smallest size at which any two quorums share `f + 1` replicas, and therefore an
    /// honest one. This is `2f + 1` for a group of `3f + 1`, and larger for other group sizes.
    pub(crate) fn quorum(self) -> u32 {
        let faults = (self.total - 1) / 3;
        (self.total + faults + 1).div_ceil(2)
    }

    /// Returns whether this many distinct replicas form a quorum.
    pub(crate) fn is_quorum(self, replicas: usize) -> bool {
        replicas >= self.quorum() as usize
    }

    /// Returns the primary of `view`. The role rotates round-robin.
    pub(crate) fn primary(self, view: u64) -> u64 {
        view % u64::from(self.total)
    }

    pub(crate) fn contains(self, replica: u64) -> bool {
        replica < u64::from(self.total)
    }
}
