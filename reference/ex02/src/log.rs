//! The replicated log: indexing, the consistency check and conflict resolution.

/// A logical period with at most one leader (section 5.1). Terms begin at 1; 0 is the term of an
/// empty log.
pub type Term = u64;

/// A position in the log, starting at 1. Index 0 means "before the first entry".
pub type LogIndex = u64;

/// One command in the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogEntry<C: Clone> {
    /// The term of the leader that appended it. Terms never decrease along a log.
    pub term: Term,
    /// The position in the log, starting at 1.
    pub index: LogIndex,
    /// The state machine command.
    pub command: C,
}

/// A mismatch between the local log and an append request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Conflict {
    /// The index from which the leader should resend.
    pub index: LogIndex,
    /// The term of the conflicting entry, or `None` if the log is too short.
    pub term: Option<Term>,
}

/// The entries of a node, without gaps.
#[derive(Debug, Clone)]
pub(crate) struct Log<C: Clone> {
    entries: Vec<LogEntry<C>>,
}

impl<C: Clone> Log<C> {
    pub(crate) fn new() -> Self {
        Self { entries: Vec::new() }
    }

    /// All entries.
    pub(crate) fn entries(&self) -> &[LogEntry<C>] {
        &self.entries
    }

    /// The entries after an index.
    pub(crate) fn after(&self, index: LogIndex) -> &[LogEntry<C>] {
        &self.entries[self.entries.len().min(index as usize)..]
    }

    /// Returns the entries with indices in `after + 1..=last`. Panics if `last` is out of range.
    pub(crate) fn between(&self, after: LogIndex, last: LogIndex) -> &[LogEntry<C>] {
        &self.entries[after as usize..last as usize]
    }

    pub(crate) fn last_index(&self) -> LogIndex {
        self.entries.len() as LogIndex
    }

    /// The term of the last entry, 0 if there is none.
    pub(crate) fn last_term(&self) -> Term {
        self.entries.last().map_or(0, |entry| entry.term)
    }

    /// The term at an index, where index 0 has term 0.
    pub(crate) fn term_at(&self, index: LogIndex) -> Option<Term> {
        match index.checked_sub(1) {
            None => Some(0),
            Some(offset) => self.entries.get(offset as usize).map(|entry| entry.term),
        }
    }

    /// Appends a command and returns its index.
    pub(crate) fn push(&mut self, term: Term, command: C) -> LogIndex {
        debug_assert!(self.last_term() <= term, "terms never decrease along a log");
        let index = self.last_index() + 1;
        self.entries.push(LogEntry { term, index, command });
        index
    }

    /// The consistency check of an append: the log must have an entry of that term at that index
    /// (section 5.3).
    pub(crate) fn check(&self, index: LogIndex, term: Term) -> Result<(), Conflict> {
        match self.term_at(index) {
            Some(found) if found == term => Ok(()),
            Some(found) => Err(Conflict {
                index: self.first_of_term(found),
                term: Some(found),
            }),
            None => Err(Conflict {
                index: self.last_index() + 1,
                term: None,
            }),
        }
    }

    /// Stores `entries` after index `after`, where the logs are known to match.
    ///
    /// Truncates only at an entry with a conflicting term, so a delayed request cannot remove newer
    /// entries (figure 2).
    pub(crate) fn merge(&mut self, after: LogIndex, entries: Vec<LogEntry<C>>) {
        for (index, entry) in (after + 1..).zip(entries) {
            match self.term_at(index) {
                Some(term) if term == entry.term => continue,
                Some(_) => self.entries.truncate(index as usize - 1),
                None => {}
            }
            self.entries.push(LogEntry { index, ..entry });
        }
    }

    /// The first index of a term that is in the log.
    fn first_of_term(&self, term: Term) -> LogIndex {
        self.entries.partition_point(|entry| entry.term < term) as LogIndex + 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a log with the given terms. Each command equals its index.
    fn log(terms: &[Term]) -> Log<u64> {
        let mut log = Log::new();
        for (index, term) in (1..).zip(terms) {
            log.push(*term, index);
        }
        log
    }

    fn terms(log: &Log<u64>) -> Vec<Term> {
        log.entries().iter().map(|entry| entry.term).collect()
    }

    /// Returns the entries that a leader with log `terms` would send after index `after`.
    fn sent(terms: &[Term], after: LogIndex) -> Vec<LogEntry<u64>> {
        log(terms).after(after).to_vec()
    }

    #[test]
    fn merging_what_is_there_changes_nothing() {
        let mut log = log(&[1, 1, 2]);
        log.merge(0, sent(&[1, 1], 0));
        log.merge(2, Vec::new());
        assert_eq!(terms(&log), [1, 1, 2]);
    }

    #[test]
    fn a_conflict_removes_itself_and_all_that_follow() {
        let mut log = log(&[1, 1, 2, 2, 2]);
        log.merge(1, sent(&[1, 1, 3], 1));
        assert_eq!(terms(&log), [1, 1, 3]);
        assert_eq!(log.entries()[2].index, 3);
    }

    #[test]
    fn the_check_compares_terms_at_the_index() {
        let log = log(&[1, 1, 4, 4]);
        assert_eq!(log.check(0, 0), Ok(()));
        assert_eq!(log.check(4, 4), Ok(()));
        let too_short = Conflict { index: 5, term: None };
        assert_eq!(log.check(9, 5), Err(too_short));
        let other_term = Conflict {
            index: 3,
            term: Some(4),
        };
        assert_eq!(log.check(4, 5), Err(other_term));
    }

    #[test]
    fn terms_are_found_where_they_begin() {
        let log = log(&[1, 1, 4, 4, 6]);
        assert_eq!([1, 4, 6].map(|term| log.first_of_term(term)), [1, 3, 5]);
    }
}
