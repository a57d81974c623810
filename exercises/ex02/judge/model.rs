//! Tracks the facts that a single node has learned, from its calls and its own answers.
//!
//! The model never predicts an answer, so it accepts a node that refuses or delays anything.

use std::collections::{BTreeMap, BTreeSet};

use ex02_protocol::{AppendRequest, Call, Entry, Observation, Peer, Reply, Response, Role, Script, Slot, Step};
use judge::{Case, Violation};

/// The knowledge of one node.
#[derive(Default)]
pub struct Model {
    pub id: u64,
    pub cluster: Vec<u64>,
    /// The first candidate that it voted for in each term.
    pub votes: BTreeMap<u64, u64>,
    /// The nodes that voted for it, itself included, in each term in which it was a candidate.
    pub voters: BTreeMap<u64, BTreeSet<u64>>,
    /// The highest index that it may commit.
    pub safe_commit: u64,
    /// The number of entries that it applied before the current call.
    pub applied: usize,
    pub has_election_timer: bool,
    pub has_heartbeat_timer: bool,
    /// The length of the prefix that matches the log of the current term's leader.
    verified: u64,
    /// The last index that each follower has acknowledged in the current term.
    held: BTreeMap<Peer, u64>,
    /// The last index of the latest request to each follower, if the log was longer.
    partial: BTreeMap<Peer, u64>,
}

/// A call, and the node around it.
pub struct Event<'a> {
    /// The index of the step.
    pub at: usize,
    pub call: &'a Call,
    /// The `AppendEntries` that the call delivered.
    pub request: Option<AppendRequest>,
    pub before: &'a Observation,
    pub after: &'a Observation,
}

/// A safety rule. The model already includes the event.
pub type Rule = fn(&Model, &Event<'_>) -> Result<(), Violation>;

/// Checks `rule` after each `inspect` step, and that `is_committed` claims only safe entries.
pub fn check(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    let initial = Observation::default();
    let mut nodes = BTreeMap::<Slot, (Model, &Observation)>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::start { n, size }, _) => {
                nodes.insert(*n, (Model::new(1, (1..=u64::from(size.nodes())).collect()), &initial));
            }
            (Step::configure { n, id, cluster, .. }, _) => {
                nodes.insert(*n, (Model::new(*id, cluster.clone()), &initial));
            }
            (Step::inspect { n, call }, Response::inspect(after)) => {
                let Some((model, last)) = nodes.get_mut(n) else {
                    continue;
                };
                let before = std::mem::replace(last, after);
                let request = call.request(*n);
                let event = Event {
                    at,
                    call,
                    request,
                    before,
                    after,
                };
                model.record_votes(&event);
                model.record_replication(&event);
                model.record_timers(&event);
                rule(model, &event)?;
                model.applied += after.applied.len();
            }
            (Step::committed { n, index }, Response::committed(true))
                if nodes.get(n).is_some_and(|(model, _)| *index > model.safe_commit) =>
            {
                let violation = Violation::new(at, "false, because the entry may still be lost", true);
                return Err(violation.rule("R6: `is_committed` is true only for committed entries."));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the term at `index`, where index 0 has term 0.
pub fn term_at(log: &[Entry], index: u64) -> Option<u64> {
    match index.checked_sub(1) {
        None => Some(0),
        Some(offset) => log.get(offset as usize).map(|entry| entry.term),
    }
}

/// Returns whether `log` has the entry `prev`, an index and a term, followed by `entries`.
pub fn contains(log: &[Entry], prev: (u64, u64), entries: &[Entry]) -> bool {
    term_at(log, prev.0) == Some(prev.1) && log[prev.0 as usize..].starts_with(entries)
}

impl Model {
    fn new(id: u64, cluster: Vec<u64>) -> Self {
        Self {
            id,
            cluster,
            has_election_timer: true,
            ..Self::default()
        }
    }

    fn record_votes(&mut self, event: &Event<'_>) {
        match *event.call {
            Call::ElectionTimeout if event.after.role != Role::Follower => {
                self.votes.entry(event.after.term).or_insert(self.id);
                self.voters.entry(event.after.term).or_default().insert(self.id);
            }
            Call::RequestVote { from, term, .. } if event.after.reply == Reply::Vote(true) => {
                self.votes.entry(term).or_insert(from);
            }
            Call::VoteResponse {
                from,
                term,
                granted: true,
            } => {
                if let Some(voters) = self.voters.get_mut(&term) {
                    voters.insert(from);
                }
            }
            _ => {}
        }
    }

    fn record_replication(&mut self, event: &Event<'_>) {
        let Event { before, after, .. } = *event;
        let length = after.log.len() as u64;
        if after.term != before.term {
            self.verified = 0;
            self.held.clear();
            self.partial.clear();
        }
        if let Some(request) = event.request.as_ref().filter(|request| request.term == after.term) {
            if contains(&after.log, request.prev, &request.entries) {
                self.verified = self.verified.max(request.prev.0 + request.entries.len() as u64);
            }
            // By log matching, a log that ends in the leader's term is a prefix of the leader's.
            if term_at(&after.log, length) == Some(request.term) {
                self.verified = length;
            }
            self.safe_commit = self.safe_commit.max(request.commit.min(self.verified));
        }
        if after.role != Role::Leader {
            return;
        }
        let acknowledger = match *event.call {
            Call::Acknowledge { from } => Some(from),
            Call::AppendResponse {
                from,
                term,
                success: true,
            } if term == after.term => Some(from),
            _ => None,
        };
        if let Some(from) = acknowledger {
            let covered = self.partial.get(&from).copied().unwrap_or(length);
            let held = self.held.entry(from).or_default();
            *held = covered.max(*held);
        }
        for append in &after.appends {
            let last = append.prev.0.saturating_add(append.entries.len() as u64);
            if last < length {
                self.partial.insert(append.target, last);
            } else {
                self.partial.remove(&append.target);
            }
        }
        self.held.insert(self.id, length);
        self.safe_commit = self.safe_commit.max(self.replicated_index(after));
    }

    /// Returns the highest index that a majority holds, if it is of the leader's term. Otherwise
    /// only entries that every node holds are safe (section 5.4.2 of the paper).
    fn replicated_index(&self, leader: &Observation) -> u64 {
        let mut held: Vec<u64> = self
            .cluster
            .iter()
            .map(|node| self.held.get(node).copied().unwrap_or(0))
            .collect();
        held.sort_unstable();
        let by_majority = held[(held.len() - 1) / 2];
        if term_at(&leader.log, by_majority) == Some(leader.term) {
            by_majority
        } else {
            held[0]
        }
    }

    fn record_timers(&mut self, event: &Event<'_>) {
        self.has_election_timer &= *event.call != Call::ElectionTimeout;
        self.has_election_timer |= event.after.sets_election_timer;
        self.has_election_timer &= event.after.role != Role::Leader;
        self.has_heartbeat_timer &= *event.call != Call::HeartbeatTimeout;
        self.has_heartbeat_timer |= event.after.sets_heartbeat_timer;
    }
}
