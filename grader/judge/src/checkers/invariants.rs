//! Named invariants of consensus protocols, after figure 3 of Ongaro and Ousterhout, "In Search of
//! an Understandable Consensus Algorithm", 2014.
//!
//! A property feeds them what it observes after each step, and combines them with `?`. `step` is
//! the zero-based index of that step, and nodes are given by their names in reports.
//!
//! ```
//! use judge::Violation;
//! use judge::invariants::ElectionSafety;
//!
//! /// Checks the terms in which two nodes were seen to lead, one after the other.
//! fn check([first, second]: [u64; 2]) -> Result<(), Violation> {
//!     let mut elections = ElectionSafety::default();
//!     elections.observe_leader(0, "n1", first)?;
//!     elections.observe_leader(1, "n2", second)
//! }
//!
//! assert!(check([1, 2]).is_ok());
//! assert!(check([1, 1]).is_err());
//! ```

use std::collections::BTreeMap;
use std::fmt::Debug;

use crate::ensure;
use crate::violation::Violation;

/// Checks Raft's invariant Election Safety: an election term has at most one leader.
#[derive(Debug, Clone, Default)]
pub struct ElectionSafety {
    leaders: BTreeMap<u64, String>,
}

impl ElectionSafety {
    /// Records that `node` is the leader in the election term `term`. Fails if another node has led
    /// that term. `step` is the index of the script's step.
    pub fn observe_leader(&mut self, step: usize, node: &str, term: u64) -> Result<(), Violation> {
        let first = self.leaders.entry(term).or_insert_with(|| node.to_owned());
        ensure!(
            first.as_str() == node,
            Violation::new(
                step,
                "at most one leader per term",
                format!("{first} and {node} both lead term {term}")
            )
        );
        Ok(())
    }
}

/// Checks Raft's invariant Log Matching: if two logs have a log entry with the same index and
/// election term, they are equal up to that entry.
///
/// Takes the name and the log of each of two nodes. `position` returns the index and the term of a
/// log entry. Indexes that one log lacks are skipped, because a snapshot may have replaced them.
/// `step` is the index of the script's step at which a violation is reported.
pub fn log_matching<E: PartialEq + Debug>(
    step: usize,
    (left, left_log): (&str, &[E]),
    (right, right_log): (&str, &[E]),
    position: impl Fn(&E) -> (u64, u64),
) -> Result<(), Violation> {
    // Pair the entries that have the same index, and find the last pair with the same term too.
    let mut pairs = Vec::new();
    let mut last_shared = None;
    for left_entry in left_log {
        let (index, term) = position(left_entry);
        let Some(right_entry) = right_log.iter().find(|entry| position(entry).0 == index) else {
            continue;
        };
        if position(right_entry) == (index, term) {
            last_shared = Some((index, term));
        }
        pairs.push((left_entry, right_entry));
    }
    let Some((shared_index, shared_term)) = last_shared else {
        return Ok(());
    };

    for (left_entry, right_entry) in pairs {
        let (index, _) = position(left_entry);
        if index <= shared_index && right_entry != left_entry {
            return Err(Violation::new(
                step,
                format!(
                    "equal logs up to index {shared_index}, where both have term {shared_term}"
                ),
                format!("{left} has {left_entry:?}, but {right} has {right_entry:?}"),
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_second_leader_of_the_same_term_fails() {
        let mut elections = ElectionSafety::default();
        for (node, term) in [("n1", 1), ("n1", 1), ("n2", 2)] {
            assert_eq!(elections.observe_leader(0, node, term), Ok(()));
        }
        assert_eq!(
            elections.observe_leader(3, "n2", 1),
            Err(Violation::new(
                3,
                "at most one leader per term",
                "n1 and n2 both lead term 1"
            ))
        );
    }

    #[test]
    fn logs_may_differ_only_after_their_last_shared_entry() {
        let log = [(1, 1, 'a'), (2, 1, 'b'), (3, 2, 'c')];
        let matches = |other: &[(u64, u64, char)]| {
            log_matching(0, ("n1", &log[..]), ("n2", other), |entry| {
                (entry.0, entry.1)
            })
            .is_ok()
        };
        assert!(matches(&[]));
        assert!(matches(&[(1, 1, 'a'), (2, 3, 'x'), (3, 3, 'y')]));
        assert!(matches(&[(3, 2, 'c'), (4, 2, 'd')]), "after a snapshot");
        assert!(!matches(&[(1, 1, 'x')]));
        assert!(!matches(&[(1, 1, 'a'), (2, 2, 'x'), (3, 2, 'c')]));
    }
}
