//! Quorums: how many of the replicas take part in an operation.

/// Of `n` replicas, `w` take part in a write and `r` in a read.
#[derive(Debug, Clone)]
pub struct QuorumConfig {
    /// The number of replicas.
    pub n: u32,
    /// The size of a write quorum.
    pub w: u32,
    /// The size of a read quorum.
    pub r: u32,
}

impl QuorumConfig {
    /// Returns whether every read quorum overlaps every write quorum: `w + r > n`.
    pub fn is_strongly_consistent(&self) -> bool {
        self.w + self.r > self.n
    }

    /// Creates a configuration in which reads and writes each need a majority.
    pub fn strong(n: u32) -> Self {
        Self::majorities(n)
    }

    pub(crate) fn majorities(n: u32) -> Self {
        let majority = n / 2 + 1;
        Self {
            n,
            w: majority,
            r: majority,
        }
    }

    /// Creates a configuration in which reads and writes each need one replica.
    pub fn available(n: u32) -> Self {
        Self { n, w: 1, r: 1 }
    }
}
