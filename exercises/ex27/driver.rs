//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.

mod cluster;
mod node;

use cluster::Cluster;
use ex27::{
    AppendEntries, ConfigChange, LogEntry, MembershipManager, RaftElection, RaftLog, RaftState, RequestVote,
    RequestVoteResponse, Snapshot, SnapshotManager,
};
use ex27_protocol::{
    Asked, Ballot, Change, Entry, History, Part, Parts, Place, Reach, Role, Slot, Stored, TERMS, Turn,
};
use std::collections::{BTreeMap, HashSet};

/// All that a script works with.
#[derive(Default)]
pub struct Driver {
    elections: BTreeMap<Slot, RaftElection>,
    logs: BTreeMap<Slot, RaftLog>,
    /// The terms of the nodes that own the logs.
    terms: BTreeMap<Slot, u64>,
    snapshots: BTreeMap<Slot, SnapshotManager>,
    members: Option<MembershipManager>,
    cluster: Option<Cluster>,
}

fn role(state: RaftState) -> Role {
    match state {
        RaftState::Follower => Role::Follower,
        RaftState::Candidate => Role::Candidate,
        RaftState::Leader => Role::Leader,
    }
}

/// An entry; a command of another length than one byte is shown as 0.
fn entry(entry: &LogEntry) -> Entry {
    Entry {
        index: entry.index,
        term: entry.term,
        value: match entry.command[..] {
            [value] => value,
            _ => 0,
        },
    }
}

fn written(entry: &Entry) -> LogEntry {
    LogEntry {
        term: entry.term,
        index: entry.index,
        command: vec![entry.value],
    }
}

/// An append without entries that has a leader commit its own log up to this entry.
fn confirmation(term: u64, (prev_log_index, prev_log_term): (u64, u64)) -> AppendEntries {
    AppendEntries {
        term,
        leader_id: 1,
        prev_log_index,
        prev_log_term,
        entries: Vec::new(),
        leader_commit: prev_log_index,
    }
}

/// A snapshot whose state does not matter.
fn snapshot((last_included_index, last_included_term): (u64, u64)) -> Snapshot {
    Snapshot {
        last_included_index,
        last_included_term,
        data: vec![7],
    }
}

fn servers(set: Reach) -> HashSet<u64> {
    (0..u64::from(Reach::BITS))
        .filter(|bit| set >> bit & 1 == 1)
        .map(|bit| bit + 1)
        .collect()
}

impl Driver {
    fn election(&mut self, n: Slot) -> &mut RaftElection {
        self.elections.entry(n).or_insert_with(|| RaftElection::new(1, 5))
    }

    #[expect(clippy::unwrap_or_default, reason = "what a submission has is `new`")]
    fn log(&mut self, n: Slot) -> &mut RaftLog {
        self.logs.entry(n).or_insert_with(RaftLog::new)
    }

    /// Hands an append to a log. The node that owns it has seen the terms of those before.
    fn receive(&mut self, n: Slot, part: Part) -> Stored {
        let seen = self.terms.entry(n).or_default();
        let current = *seen;
        *seen = current.max(part.term);
        let request = AppendEntries {
            term: part.term,
            leader_id: 2,
            prev_log_index: part.prev.0,
            prev_log_term: part.prev.1,
            entries: part.entries.iter().map(written).collect(),
            leader_commit: part.commit,
        };
        let response = self.log(n).handle_append_entries(&request, current);
        Stored {
            term: response.term,
            success: response.success,
            matched: response.match_index,
        }
    }

    fn members(&mut self) -> &mut MembershipManager {
        self.members
            .get_or_insert_with(|| MembershipManager::new(servers(0b111)))
    }

    fn cluster(&mut self) -> &mut Cluster {
        self.cluster.get_or_insert_with(|| Cluster::new(5))
    }
}

impl Parts for Driver {
    fn node(&mut self, n: Slot, size: u8) {
        self.elections.insert(n, RaftElection::new(1, usize::from(size.max(1))));
    }

    fn ends(&mut self, n: Slot, index: u64, term: u64) {
        self.election(n).update_log(index, term);
    }

    fn stand(&mut self, n: Slot) -> Asked {
        let request = self.election(n).start_election();
        Asked {
            term: request.term,
            candidate: request.candidate_id,
            last: (request.last_log_index, request.last_log_term),
        }
    }

    fn ask(&mut self, n: Slot, from: u64, term: u64, last_index: u64, last_term: u64) -> Ballot {
        let response = self.election(n).handle_request_vote(&RequestVote {
            term,
            candidate_id: from,
            last_log_index: last_index,
            last_log_term: last_term,
        });
        Ballot {
            term: response.term,
            granted: response.vote_granted,
        }
    }

    fn answer(&mut self, n: Slot, from: u64, term: u64, granted: bool) -> bool {
        let response = RequestVoteResponse {
            term,
            vote_granted: granted,
        };
        self.election(n).handle_vote_response(from, &response)
    }

    fn observe_term(&mut self, n: Slot, term: u64) {
        self.election(n).observe_term(term);
    }

    fn observe_leader(&mut self, n: Slot, term: u64) -> bool {
        self.election(n).observe_leader(term)
    }

    fn state(&mut self, n: Slot) -> Role {
        role(self.election(n).state())
    }

    fn term(&mut self, n: Slot) -> u64 {
        self.election(n).current_term()
    }

    fn timeout(&mut self, n: Slot) -> u64 {
        u64::try_from(self.election(n).election_timeout().as_micros()).unwrap_or(u64::MAX)
    }

    fn hear(&mut self, n: Slot, term: u64, prev: u64, count: u64, commit: u64) -> Stored {
        self.receive(n, History::of(n).part(term, prev, count, commit))
    }

    fn forge(&mut self, n: Slot, prev: (u64, u64), indices: Vec<u64>) -> Stored {
        self.receive(n, Part::forged(prev, &indices))
    }

    fn write(&mut self, n: Slot, value: u8) -> u64 {
        let term = self.terms.entry(n).or_default();
        *term = (*term).max(TERMS + 1);
        let term = *term;
        self.log(n).append(term, vec![value])
    }

    fn entries(&mut self, n: Slot) -> Vec<Entry> {
        self.log(n).entries().iter().map(entry).collect()
    }

    fn commit(&mut self, n: Slot) -> u64 {
        self.log(n).commit_index()
    }

    fn apply(&mut self, n: Slot) -> Vec<Entry> {
        self.log(n).apply_committed().iter().map(entry).collect()
    }

    #[expect(clippy::unwrap_or_default, reason = "what a submission has is `new`")]
    fn compact(&mut self, n: Slot) -> Option<(u64, u64)> {
        let log = self.logs.entry(n).or_insert_with(RaftLog::new);
        let snapshots = self.snapshots.entry(n).or_insert_with(|| SnapshotManager::new(1));
        let commit = log.commit_index();
        if log.entries().last().is_some_and(|last| last.index <= commit) {
            snapshots.create_snapshot(log, vec![7]);
        }
        let newest = snapshots.snapshot()?;
        Some((newest.last_included_index, newest.last_included_term))
    }

    fn restore(&mut self, n: Slot, term: u64, index: u64) {
        if let Some(last) = History::of(n).snapshot(term, index) {
            let seen = self.terms.entry(n).or_default();
            *seen = (*seen).max(term.clamp(1, TERMS));
            self.log(n).restore(&snapshot(last));
        }
    }

    fn threshold(&mut self, threshold: u8, entries: u8) -> (Option<(u64, u64)>, u64) {
        let mut log = RaftLog::new();
        for value in 0..entries {
            log.append(1, vec![value]);
        }
        if entries > 0 {
            log.handle_append_entries(&confirmation(1, (u64::from(entries), 1)), 1);
        }
        let mut snapshots = SnapshotManager::new(usize::from(threshold));
        snapshots.create_snapshot(&mut log, vec![7]);
        let newest = snapshots.snapshot();
        let last = newest.map(|newest| (newest.last_included_index, newest.last_included_term));
        (last, log.entries().len() as u64)
    }

    fn install(&mut self, own: u8, received: Vec<u8>) -> Option<u64> {
        let mut snapshots = SnapshotManager::new(1);
        if own > 0 {
            let mut log = RaftLog::new();
            for value in 0..own {
                log.append(1, vec![value]);
            }
            log.handle_append_entries(&confirmation(1, (u64::from(own), 1)), 1);
            snapshots.create_snapshot(&mut log, vec![7]);
        }
        for index in received {
            snapshots.install_snapshot(snapshot((u64::from(index), 1)));
        }
        snapshots.snapshot().map(|newest| newest.last_included_index)
    }

    fn form(&mut self, servers: Reach) {
        self.members = Some(MembershipManager::new(self::servers(servers)));
    }

    fn change(&mut self, change: Change) -> bool {
        self.members().start_change(match change {
            Change::Add(server) => ConfigChange::AddServer(u64::from(server)),
            Change::Remove(server) => ConfigChange::RemoveServer(u64::from(server)),
        })
    }

    fn commit_change(&mut self) {
        self.members().commit_change();
    }

    fn quorum(&mut self, servers: Reach) -> bool {
        self.members().has_quorum(&self::servers(servers))
    }

    fn config(&mut self) -> Vec<u64> {
        let mut all: Vec<u64> = self.members().current_config().iter().copied().collect();
        all.sort_unstable();
        all
    }

    fn joint(&mut self) -> bool {
        self.members().joint_consensus()
    }

    fn cluster(&mut self, nodes: u8) {
        self.cluster = Some(Cluster::new(nodes.clamp(1, 5)));
    }

    fn campaign(&mut self, node: Place, reach: Reach) -> Turn {
        self.cluster().campaign(node, reach)
    }

    fn propose(&mut self, node: Place, reach: Reach) -> Turn {
        self.cluster().propose(node, reach)
    }

    fn beat(&mut self, node: Place, reach: Reach) -> Turn {
        self.cluster().beat(node, reach)
    }

    fn shorten(&mut self, node: Place) -> Turn {
        self.cluster().shorten(node)
    }

    fn again(&mut self, from: Place, to: Place, back: u8) -> Turn {
        self.cluster().again(from, to, back)
    }

    fn settle(&mut self, reach: Reach) -> Turn {
        self.cluster().settle(reach)
    }
}
