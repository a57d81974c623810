//! The log and its snapshots.

use std::collections::BTreeMap;

use crate::{AppendEntries, AppendEntriesResponse, LogEntry};

/// A log. The first entry of the vector is no command: it is the last thing that is settled and gone.
#[derive(Debug)]
pub struct RaftLog {
    chain: Vec<LogEntry>,
    committed: u64,
}

impl Default for RaftLog {
    fn default() -> Self {
        Self::new()
    }
}

impl RaftLog {
    /// Without entries.
    pub fn new() -> Self {
        RaftLog {
            chain: vec![LogEntry {
                term: 0,
                index: 0,
                command: Vec::new(),
            }],
            committed: 0,
        }
    }

    /// What is there.
    pub fn entries(&self) -> &[LogEntry] {
        &self.chain[1..]
    }

    /// What is settled.
    pub fn commit_index(&self) -> u64 {
        self.committed
    }

    /// The place of an index in the chain, if it is there.
    fn find(&self, index: u64) -> Option<usize> {
        self.chain.binary_search_by_key(&index, |entry| entry.index).ok()
    }

    /// Adds a command.
    pub fn append(&mut self, term: u64, command: Vec<u8>) -> u64 {
        let index = self.chain[self.chain.len() - 1].index + 1;
        self.chain.push(LogEntry { term, index, command });
        index
    }

    /// Takes what a leader sends.
    pub fn handle_append_entries(&mut self, request: &AppendEntries, current_term: u64) -> AppendEntriesResponse {
        let mut response = AppendEntriesResponse {
            term: request.term.max(current_term),
            success: false,
            match_index: None,
        };
        if request.term < current_term {
            return response;
        }
        let mut last = request.prev_log_index;
        for entry in &request.entries {
            if entry.index != last + 1 {
                return response;
            }
            last = entry.index;
        }
        let base = self.chain[0].index;
        if request.prev_log_index < base {
            response.match_index = Some(base);
            return response;
        }
        if request.prev_log_index > 0 {
            let found = self.find(request.prev_log_index).map(|place| self.chain[place].term);
            if found != Some(request.prev_log_term) {
                let end = self.chain[self.chain.len() - 1].index;
                response.match_index = Some(end.min(request.prev_log_index - 1));
                return response;
            }
        }
        for (at, entry) in request.entries.iter().enumerate() {
            match self.find(entry.index) {
                Some(place) if self.chain[place].term == entry.term => {}
                Some(_) if entry.index <= self.committed => return response,
                place => {
                    self.chain.truncate(place.unwrap_or(self.chain.len()));
                    self.chain.extend(request.entries[at..].iter().cloned());
                    break;
                }
            }
        }
        if request.leader_commit > self.committed {
            self.committed = self.committed.max(last.min(request.leader_commit));
        }
        response.success = true;
        response.match_index = Some(last);
        response
    }

    /// Starts behind a snapshot.
    pub fn restore(&mut self, snapshot: &Snapshot) {
        let Snapshot {
            last_included_index: index,
            last_included_term: term,
            ..
        } = *snapshot;
        if index <= self.committed {
            return;
        }
        let rest = match self.find(index) {
            Some(place) if self.chain[place].term == term => self.chain.split_off(place + 1),
            _ => Vec::new(),
        };
        self.chain = vec![LogEntry {
            term,
            index,
            command: Vec::new(),
        }];
        self.chain.extend(rest);
        self.committed = index;
    }
}

/// A state and the entry that led to it.
#[derive(Debug, Clone)]
pub struct Snapshot {
    /// Index of the entry.
    pub last_included_index: u64,
    /// Term of the entry.
    pub last_included_term: u64,
    /// The state.
    pub data: Vec<u8>,
}

/// All snapshots of a node by index; the last one counts.
#[derive(Debug)]
pub struct SnapshotManager {
    kept: BTreeMap<u64, Snapshot>,
    threshold: usize,
}

impl SnapshotManager {
    /// None yet.
    pub fn new(threshold: usize) -> Self {
        SnapshotManager {
            kept: BTreeMap::new(),
            threshold,
        }
    }

    /// The last one.
    pub fn snapshot(&self) -> Option<&Snapshot> {
        self.kept.values().next_back()
    }

    /// Puts a state in the place of a log.
    pub fn create_snapshot(&mut self, log: &mut RaftLog, state_data: Vec<u8>) {
        let Some(last) = log.entries().last().cloned() else {
            return;
        };
        if log.entries().len() >= self.threshold {
            let snapshot = Snapshot {
                last_included_index: last.index,
                last_included_term: last.term,
                data: state_data,
            };
            log.chain = vec![last];
            log.committed = snapshot.last_included_index;
            self.install_snapshot(snapshot);
        }
    }

    /// Keeps a snapshot.
    pub fn install_snapshot(&mut self, snapshot: Snapshot) {
        self.kept.insert(snapshot.last_included_index, snapshot);
    }
}
