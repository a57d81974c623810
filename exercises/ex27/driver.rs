//! Executes protocol steps on the API of the exercise.

mod convert;

use std::collections::HashSet;

use convert::{end_of, summarize, to_append_entries, to_entry, to_snapshot};
use ex27::{
    ConfigChange, MembershipManager, RaftElection, RaftLog, RaftState, RequestVote, RequestVoteResponse,
    SnapshotManager,
};
use ex27_protocol::{
    AppendRequest, AppendResponse, Change, Components, Entries, Entry, History, KeptSnapshot, OWN_TERM, Part, Position,
    REPEATED_COMMAND, Role, Slot, TERMS, VoteRequest, VoteResponse,
};
use runner::collections::VecMap;
use runner::sorting::sort;

/// The state in the snapshots of the step `compact`.
const STATE: [u8; 1] = [7];

/// The components that a script has created.
#[derive(Default)]
pub struct Driver {
    election: Option<RaftElection>,
    logs: VecMap<Slot, RaftLog>,
    /// The terms of the nodes that own the logs.
    terms: VecMap<Slot, u64>,
    managers: VecMap<Slot, SnapshotManager>,
    members: Option<MembershipManager>,
}

/// Returns the log in `slot`, which is created on first use.
#[expect(clippy::unwrap_or_default, reason = "the API does not require `Default`")]
fn log_in(logs: &mut VecMap<Slot, RaftLog>, slot: Slot) -> &mut RaftLog {
    logs.entry(slot).or_insert_with(RaftLog::new)
}

/// Returns the snapshot manager in `slot`, which is created on first use with a threshold of 1.
fn manager_in(managers: &mut VecMap<Slot, SnapshotManager>, slot: Slot) -> &mut SnapshotManager {
    managers.entry(slot).or_insert_with(|| SnapshotManager::new(1))
}

impl Driver {
    /// Runs `step` on the election. Returns a default value if no election has been created.
    fn on_election<T: Default>(&mut self, step: impl FnOnce(&mut RaftElection) -> T) -> T {
        self.election.as_mut().map(step).unwrap_or_default()
    }

    /// Runs `step` on the membership manager. Returns a default value if there is no manager.
    fn on_members<T: Default>(&mut self, step: impl FnOnce(&mut MembershipManager) -> T) -> T {
        self.members.as_mut().map(step).unwrap_or_default()
    }

    fn log(&mut self, slot: Slot) -> &mut RaftLog {
        log_in(&mut self.logs, slot)
    }

    /// Raises the term of the log's owner to at least `term`. Returns the owner's new term.
    fn raise_term(&mut self, slot: Slot, term: u64) -> u64 {
        let own_term = self.terms.entry(slot).or_default();
        *own_term = term.max(*own_term);
        *own_term
    }

    /// Delivers a request to a log, whose owner first adopts a higher term.
    fn receive(&mut self, slot: Slot, request: &AppendRequest) -> AppendResponse {
        let current_term = self.raise_term(slot, request.term);
        let request = to_append_entries(request);

        let response = self.log(slot).handle_append_entries(&request, current_term);
        AppendResponse {
            term: response.term,
            success: response.success,
            match_index: response.match_index,
        }
    }
}

impl Components for Driver {
    fn new_node(&mut self, id: u64, size: u16) {
        self.election = Some(RaftElection::new(id, usize::from(size.max(1))));
    }

    fn update_log(&mut self, last: Position) {
        self.on_election(|node| node.update_log(last.index, last.term));
    }

    fn start_election(&mut self) -> VoteRequest {
        self.on_election(|node| {
            let request = node.start_election();
            VoteRequest {
                term: request.term,
                candidate: request.candidate_id,
                last: Position::new(request.last_log_index, request.last_log_term),
            }
        })
    }

    fn request_vote(&mut self, from: u64, term: u64, last: Position) -> VoteResponse {
        let request = RequestVote {
            term,
            candidate_id: from,
            last_log_index: last.index,
            last_log_term: last.term,
        };
        self.on_election(|node| {
            let response = node.handle_request_vote(&request);
            VoteResponse {
                term: response.term,
                granted: response.vote_granted,
            }
        })
    }

    fn vote_response(&mut self, from: u64, term: u64, granted: bool) -> bool {
        let response = RequestVoteResponse {
            term,
            vote_granted: granted,
        };
        self.on_election(|node| node.handle_vote_response(from, &response))
    }

    fn role(&mut self) -> Role {
        self.on_election(|node| match node.state() {
            RaftState::Candidate => Role::Candidate,
            RaftState::Leader => Role::Leader,
            _ => Role::Follower,
        })
    }

    fn current_term(&mut self) -> u64 {
        self.on_election(|node| node.current_term())
    }

    fn replicate(&mut self, slot: Slot, part: Part) -> AppendResponse {
        self.receive(slot, &History::of(slot).request(part))
    }

    fn write(&mut self, slot: Slot, value: u8) -> u64 {
        let term = self.raise_term(slot, OWN_TERM);
        self.log(slot).append(term, vec![value])
    }

    fn entries(&mut self, slot: Slot) -> Entries {
        Entries(self.log(slot).entries().iter().map(to_entry).collect())
    }

    fn commit_index(&mut self, slot: Slot) -> u64 {
        self.log(slot).commit_index()
    }

    fn compact(&mut self, slot: Slot) {
        let log = log_in(&mut self.logs, slot);
        let manager = manager_in(&mut self.managers, slot);

        let commit = log.commit_index();
        let is_all_committed = log.entries().last().is_some_and(|last| last.index <= commit);
        if is_all_committed {
            manager.create_snapshot(log, STATE.to_vec());
        }
    }

    fn restore(&mut self, slot: Slot, term: u64, index: u64) {
        if let Some(snapshot) = History::of(slot).snapshot(term, index) {
            self.raise_term(slot, term.clamp(1, TERMS));
            self.log(slot).restore(&to_snapshot(snapshot));
        }
    }

    fn deliver(&mut self, slot: Slot, request: AppendRequest) -> AppendResponse {
        self.receive(slot, &request)
    }

    fn append(&mut self, slot: Slot, term: u64, value: u8, len: u32) -> u64 {
        self.raise_term(slot, term);
        self.log(slot).append(term, vec![value; len as usize])
    }

    fn append_many(&mut self, slot: Slot, term: u64, count: u16) -> u64 {
        self.raise_term(slot, term);
        let log = self.log(slot);

        let mut last_index = 0;
        for _ in 0..count {
            last_index = log.append(term, vec![REPEATED_COMMAND]);
        }
        last_index
    }

    fn new_manager(&mut self, slot: Slot, threshold: u64) {
        self.managers.insert(slot, SnapshotManager::new(threshold as usize));
    }

    fn create_snapshot(&mut self, slot: Slot, value: u8, len: u32) {
        let log = log_in(&mut self.logs, slot);
        let manager = manager_in(&mut self.managers, slot);
        manager.create_snapshot(log, vec![value; len as usize]);
    }

    fn install_snapshot(&mut self, slot: Slot, snapshot: Entry) {
        manager_in(&mut self.managers, slot).install_snapshot(to_snapshot(snapshot));
    }

    fn kept_snapshot(&mut self, slot: Slot) -> Option<KeptSnapshot> {
        let kept = self.managers.get(&slot)?.snapshot()?;
        Some(KeptSnapshot(summarize(end_of(kept), &kept.data)))
    }

    fn new_members(&mut self, servers: Vec<u64>) {
        self.members = Some(MembershipManager::new(HashSet::from_iter(servers)));
    }

    fn start_change(&mut self, change: Change) -> bool {
        let change = match change {
            Change::Add(server) => ConfigChange::AddServer(server),
            Change::Remove(server) => ConfigChange::RemoveServer(server),
        };
        self.on_members(|members| members.start_change(change))
    }

    fn commit_change(&mut self) {
        self.on_members(|members| members.commit_change());
    }

    fn has_quorum(&mut self, servers: Vec<u64>) -> bool {
        self.on_members(|members| members.has_quorum(&HashSet::from_iter(servers)))
    }

    fn current_config(&mut self) -> Vec<u64> {
        let mut servers: Vec<u64> = self.on_members(|members| members.current_config().iter().copied().collect());
        sort(&mut servers);
        servers
    }

    fn joint_consensus(&mut self) -> bool {
        self.on_members(|members| members.joint_consensus())
    }
}
