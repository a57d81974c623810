//! Possible executions of Raft, from which a protocol makes requests that agree with each other.

/// The logs of the leaders of one execution, which a seed selects. Each leader has all entries
/// committed before its term, and may lack others.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Execution(pub u8);

impl Execution {
    /// Returns the log of the leader of `term` at the end of that term, and the number of entries
    /// committed by then. `entry` makes an entry from its index, which starts at 1, and its term.
    pub fn leader_log<E>(self, term: u64, entry: impl Fn(u64, u64) -> E) -> (Vec<E>, u64) {
        let (mut log, mut committed) = (Vec::new(), 0);
        for term in 1..=term {
            // The smaller of two draws favours short logs, which cause conflicts.
            let choices = log.len() as u64 - committed + 1;
            let kept = committed
                + self
                    .draw(term + 10, choices)
                    .min(self.draw(term + 50, choices));
            let added = 1 + self.draw(term + 20, 3);
            log.truncate(kept as usize);
            log.extend((kept + 1..=kept + added).map(|index| entry(index, term)));
            // Some leaders commit nothing. One that does commits an entry of its own first.
            if self.draw(term + 30, 2) > 0 {
                committed = kept + 1 + self.draw(term + 40, added);
            }
        }
        (log, committed)
    }

    /// Returns the ID of the leader of `term`: 2 or 3, so that node 1 is free to be tested.
    pub fn leader(self, term: u64) -> u64 {
        2 + self.draw(term, 2)
    }

    /// Returns a deterministic pseudo-random number less than `below`.
    fn draw(self, salt: u64, below: u64) -> u64 {
        let mut bits = (u64::from(self.0) << 32 | salt)
            .wrapping_add(1)
            .wrapping_mul(0x9E37_79B9_7F4A_7C15);
        bits = (bits ^ bits >> 29).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        (bits ^ bits >> 32) % below
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_leader_has_the_entries_committed_before() {
        for execution in (0..8).map(Execution) {
            let mut committed = Vec::new();
            for term in 1..=4 {
                let (log, length) = execution.leader_log(term, |index, term| (index, term));
                assert!(log.starts_with(&committed) && length as usize >= committed.len());
                assert_eq!(log.last(), Some(&(log.len() as u64, term)));
                committed = log[..length as usize].to_vec();
            }
        }
    }
}
