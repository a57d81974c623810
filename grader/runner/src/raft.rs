//! Generates possible executions of Raft, from which an exercise's protocol makes requests that are
//! consistent with each other.

// Each choice of a term adds its own offset to the term, so that the draws differ.
const KEPT_SALT: u64 = 10;
const ADDED_SALT: u64 = 20;
const COMMITS_SALT: u64 = 30;
const COMMITTED_SALT: u64 = 40;
const KEPT_AGAIN_SALT: u64 = 50;

/// One possible execution of Raft, which the seed in the field selects. The execution determines
/// the leader and the log of each term. Each leader has all log entries committed before its term,
/// and may lack other entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Execution(pub u8);

impl Execution {
    /// Returns the log of the Raft leader of `term` at the end of that term, and the number of log
    /// entries committed by then. `entry` makes a log entry from its index, which starts at 1, and
    /// its term.
    ///
    /// The terms are simulated from the first on. `draw(salt, n)` is a pseudo-random number below
    /// `n` that depends only on the seed and the salt, so all calls describe the same execution.
    pub fn leader_log<E>(self, term: u64, entry: impl Fn(u64, u64) -> E) -> (Vec<E>, u64) {
        let mut log = Vec::new();
        let mut committed = 0;

        for current_term in 1..=term {
            // The new leader has all committed entries, and some of the others. The smaller of two
            // draws favours short logs, which cause conflicts.
            let uncommitted = log.len() as u64 - committed;
            let first_draw = self.draw(current_term + KEPT_SALT, uncommitted + 1);
            let second_draw = self.draw(current_term + KEPT_AGAIN_SALT, uncommitted + 1);
            let kept = committed + first_draw.min(second_draw);
            log.truncate(kept as usize);

            // The leader appends one to three entries of its own.
            let added = 1 + self.draw(current_term + ADDED_SALT, 3);
            for index in kept + 1..=kept + added {
                log.push(entry(index, current_term));
            }

            // About half of the leaders commit nothing. The others commit the log up to one of
            // their own entries, since Raft commits older entries only together with a current one.
            let commits = self.draw(current_term + COMMITS_SALT, 2) > 0;
            if commits {
                committed = kept + 1 + self.draw(current_term + COMMITTED_SALT, added);
            }
        }
        (log, committed)
    }

    /// Returns the ID of the node that is the leader in the Raft term `term`. The ID is 2 or 3,
    /// because node 1 is reserved for the node under test.
    pub fn leader(self, term: u64) -> u64 {
        2 + self.draw(term, 2)
    }

    /// Returns a pseudo-random number less than `below`, which depends only on the execution's seed
    /// and on `salt`.
    fn draw(self, salt: u64, below: u64) -> u64 {
        let input = (u64::from(self.0) << 32) | salt;
        let mut bits = input.wrapping_add(1).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        bits = (bits ^ (bits >> 29)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        (bits ^ (bits >> 32)) % below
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
