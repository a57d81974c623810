//! Multi-Paxos: a sequence of decisions under a leader ("Paxos Made Simple", section 3).
//!
//! Each log position is a separate Paxos instance, but one proposal number and one promise cover
//! all positions. Phase 1 therefore runs only when a leader is elected, and each value needs only
//! phase 2.

use std::collections::BTreeMap;

use crate::{ConsensusResult, Learner, Phase1Message, ProposalNumber, Proposer, Value};

/// Phase 1 attempts per election. If the first is rejected, the second uses a number above the one
/// reported in the rejection.
const MAX_ATTEMPTS: usize = 2;

/// A replicated log.
#[derive(Debug)]
pub struct MultiPaxos {
    replicas: Vec<Replica>,
    /// The values accepted by a majority, indexed by log position.
    chosen: Vec<Value>,
    /// Every proposer that has tried to become leader, by ID.
    proposers: BTreeMap<u64, Proposer>,
    /// The proposal number of each proposer that considers itself leader. All but the highest are
    /// stale and will fail their next append.
    leads: BTreeMap<u64, ProposalNumber>,
    prepares: u64,
}

/// An acceptor that serves every log position.
#[derive(Debug, Default)]
struct Replica {
    stopped: bool,
    /// One promise for the whole log.
    promised: Option<ProposalNumber>,
    /// The last accepted proposal at each log position.
    accepted: BTreeMap<usize, (ProposalNumber, Value)>,
}

impl Replica {
    /// Phase 1b for the whole log. The promise reports only the value at `position`, because
    /// earlier positions are decided and later ones are empty.
    fn receive_prepare(&mut self, proposal: ProposalNumber, position: usize) -> Phase1Message {
        match self.promised {
            Some(highest_seen) if highest_seen > proposal => Phase1Message::Nack { proposal, highest_seen },
            _ => {
                self.promised = Some(proposal);
                let accepted = self.accepted.get(&position).cloned();
                Phase1Message::Promise { proposal, accepted }
            }
        }
    }

    /// Phase 2b for one log position.
    ///
    /// # Errors
    ///
    /// Returns the promised number if it is higher than `proposal`.
    fn receive_accept(
        &mut self,
        proposal: ProposalNumber,
        position: usize,
        value: &Value,
    ) -> Result<(), ProposalNumber> {
        match self.promised {
            Some(promised) if promised > proposal => Err(promised),
            _ => {
                self.promised = Some(proposal);
                self.accepted.insert(position, (proposal, value.clone()));
                Ok(())
            }
        }
    }
}

impl MultiPaxos {
    /// Creates an empty log. Acceptor IDs start at 0.
    #[must_use]
    pub fn new(num_acceptors: usize) -> Self {
        Self {
            replicas: (0..num_acceptors).map(|_| Replica::default()).collect(),
            chosen: Vec::new(),
            proposers: BTreeMap::new(),
            leads: BTreeMap::new(),
            prepares: 0,
        }
    }

    /// Appends `value` to the log through the proposer `leader`.
    ///
    /// A proposer that is not yet leader first runs phase 1 and completes any partially accepted
    /// entry it discovers. A stale leader gets `Conflict` and runs phase 1 on its next call. A
    /// value accepted by only a minority may or may not be chosen later.
    pub async fn append(&mut self, leader: u64, value: Value) -> ConsensusResult {
        let proposal = match self.leads.get(&leader) {
            Some(proposal) => *proposal,
            None => match self.elect(leader) {
                Ok(proposal) => proposal,
                Err(result) => return result,
            },
        };
        self.choose(proposal, value)
    }

    /// Returns the chosen values in log order. Chosen entries never change.
    #[must_use]
    pub fn log(&self) -> Vec<Value> {
        self.chosen.clone()
    }

    /// Returns the number of times phase 1 has run.
    #[must_use]
    pub fn prepares(&self) -> u64 {
        self.prepares
    }

    /// Marks an acceptor as failed.
    pub fn fail_acceptor(&mut self, id: u64) {
        self.stop(id, true);
    }

    /// Restarts an acceptor with its promise and accepted values intact.
    pub fn recover_acceptor(&mut self, id: u64) {
        self.stop(id, false);
    }

    fn stop(&mut self, id: u64, stopped: bool) {
        let replica = usize::try_from(id).ok().and_then(|at| self.replicas.get_mut(at));
        if let Some(replica) = replica {
            replica.stopped = stopped;
        }
    }

    /// Runs phase 1 for all undecided positions, then phase 2 for any value reported in the
    /// promises.
    ///
    /// # Errors
    ///
    /// Returns `NoQuorum` or `Conflict` if the proposer fails to become leader.
    fn elect(&mut self, leader: u64) -> Result<ProposalNumber, ConsensusResult> {
        let total = self.replicas.len();
        let proposer = self.proposers.entry(leader).or_insert_with(|| Proposer::new(leader));
        for _ in 0..MAX_ATTEMPTS {
            self.prepares += 1;
            let proposal = proposer.begin();
            for (id, replica) in (0..).zip(&mut self.replicas).filter(|(_, it)| !it.stopped) {
                proposer.receive_promise(id, replica.receive_prepare(proposal, self.chosen.len()));
            }
            if proposer.has_promise_quorum(total) {
                let highest_accepted = proposer.highest_accepted();
                self.leads.insert(leader, proposal);
                return match highest_accepted.map(|value| self.choose(proposal, value)) {
                    None | Some(ConsensusResult::Chosen(_)) => Ok(proposal),
                    Some(other) => Err(other),
                };
            }
        }
        Err(ConsensusResult::NoQuorum)
    }

    /// Runs phase 2 at the first undecided position. On failure the leader steps down, so it cannot
    /// propose a different value at this position under the same number.
    fn choose(&mut self, proposal: ProposalNumber, value: Value) -> ConsensusResult {
        let (total, position) = (self.replicas.len(), self.chosen.len());
        let mut learner = Learner::default();
        let mut rival = None;
        for (id, replica) in (0..).zip(&mut self.replicas).filter(|(_, it)| !it.stopped) {
            match replica.receive_accept(proposal, position, &value) {
                Ok(()) => learner.learn(proposal, value.clone(), id),
                Err(promised) => rival = rival.max(Some(promised)),
            }
        }
        if let Some(value) = learner.learned_value(total) {
            self.chosen.push(value.clone());
            return ConsensusResult::Chosen(value);
        }
        self.leads.remove(&proposal.proposer_id);
        rival.map_or(ConsensusResult::NoQuorum, ConsensusResult::Conflict)
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Poll, Waker};

    use super::*;

    fn append(log: &mut MultiPaxos, leader: u64, byte: u8) -> ConsensusResult {
        let appending = pin!(log.append(leader, Value(vec![byte])));
        match appending.poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(result) => result,
            Poll::Pending => panic!("nothing here waits"),
        }
    }

    #[test]
    fn a_leader_prepares_once_and_a_deposed_one_is_told() {
        let mut log = MultiPaxos::new(3);
        append(&mut log, 1, 10);
        append(&mut log, 1, 11);
        assert_eq!(log.prepares(), 1);
        assert!(matches!(append(&mut log, 2, 20), ConsensusResult::Chosen(_)));
        assert!(matches!(append(&mut log, 1, 12), ConsensusResult::Conflict(number) if number.proposer_id == 2));
        assert!(matches!(append(&mut log, 1, 13), ConsensusResult::Chosen(_)));
        assert_eq!(log.log(), [10, 11, 20, 13].map(|byte| Value(vec![byte])));
    }

    #[test]
    fn a_new_leader_finishes_what_was_left_half_done() {
        let mut log = MultiPaxos::new(3);
        append(&mut log, 1, 10);
        log.fail_acceptor(1);
        log.fail_acceptor(2);
        assert!(matches!(append(&mut log, 1, 11), ConsensusResult::NoQuorum));
        assert_eq!(log.log().len(), 1);
        log.recover_acceptor(2);
        assert!(matches!(append(&mut log, 2, 20), ConsensusResult::Chosen(_)));
        assert_eq!(log.log(), [10, 11, 20].map(|byte| Value(vec![byte])));
    }
}
