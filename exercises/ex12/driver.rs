//! Executes protocol steps on the API of the exercise.

mod cluster;
mod decode;
mod encode;
mod messages;

use cluster::Cluster;
use ex12::{Acceptor, Learner, MultiPaxos, PaxosInstance, Phase1Message, Phase2Message, ProposalNumber, Proposer};
use ex12_protocol::{
    AcceptorSet, Decision, Events, Named, Number, Offer, Paxos, Prepared, Proposal, Reply, RivalVote, RoleIndex,
    ValueId, Vote, cluster_size, proposal_under,
};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;

/// The cluster, the single roles and the engines of one script.
#[derive(Default)]
pub struct Driver {
    cluster: Option<Cluster>,
    acceptors: VecMap<u64, Acceptor>,
    proposers: VecMap<u64, Proposer>,
    /// The numbers of each proposer's proposals, oldest first.
    issued: VecMap<u64, Vec<ProposalNumber>>,
    learner: Option<Learner>,
    instance: Option<PaxosInstance>,
    log: Option<MultiPaxos>,
    /// Created by the first async call.
    runtime: Option<Runtime>,
}

impl Driver {
    /// Runs `action` on the cluster, if there is one, and returns the events that `action` causes.
    fn on_cluster(&mut self, action: impl FnOnce(&mut Cluster)) -> Events {
        let Some(cluster) = &mut self.cluster else {
            return Events::default();
        };
        action(cluster);
        cluster.take_events()
    }

    fn acceptor(&mut self, id: u64) -> &mut Acceptor {
        self.acceptors.entry(id).or_insert_with(|| Acceptor::new(id))
    }

    /// Hands `proposal` to the acceptor `id` in phase 2.
    fn vote(&mut self, id: u64, proposal: Proposal) -> Vote {
        let (number, value) = decode::proposal(proposal);
        let vote: Phase2Message = self.acceptor(id).receive_accept(number, value);
        encode::vote(&vote)
    }

    fn proposer(&mut self, id: u64) -> &mut Proposer {
        self.proposers.entry(id).or_insert_with(|| Proposer::new(id))
    }

    fn learner(&mut self) -> &mut Learner {
        self.learner.get_or_insert_with(|| Learner::new(0))
    }

    /// Returns the number that the proposer `id` used `age` proposals before its current proposal.
    fn issued(&self, id: u64, age: usize) -> Option<ProposalNumber> {
        let numbers = self.issued.get(&id)?;
        numbers.iter().rev().nth(age).copied()
    }
}

/// The fallback for an instance without the text's field `acceptors`. The compiler prefers the
/// inherent method from `shims.rs`, which exists only if it compiles. The checks that need the
/// field are otherwise inconclusive.
#[allow(dead_code, reason = "only one of the two methods applies to a submission")]
trait WithoutAcceptors {
    fn acceptor_for_checks(&mut self, _index: usize) -> Option<&mut Acceptor> {
        None
    }
}

impl WithoutAcceptors for PaxosInstance {}

impl Paxos for Driver {
    fn cluster(&mut self, acceptors: usize) {
        self.cluster = Some(Cluster::new(cluster_size(acceptors)));
    }

    fn campaign(&mut self, proposer: RoleIndex, reach: AcceptorSet, back: AcceptorSet) -> Events {
        self.on_cluster(|cluster| cluster.campaign(proposer, reach, back))
    }

    fn prepares_arrive(&mut self, proposer: RoleIndex, acceptor: RoleIndex) -> Events {
        self.on_cluster(|cluster| cluster.deliver_late_prepares(proposer, acceptor))
    }

    fn replies_arrive(&mut self, proposer: RoleIndex, acceptor: RoleIndex) -> Events {
        self.on_cluster(|cluster| cluster.deliver_late_replies(proposer, acceptor))
    }

    fn offer(&mut self, proposer: RoleIndex, reach: AcceptorSet) -> Events {
        self.on_cluster(|cluster| cluster.offer(proposer, reach))
    }

    fn offers_arrive(&mut self, proposer: RoleIndex, acceptor: RoleIndex) -> Events {
        self.on_cluster(|cluster| cluster.deliver_late_accepts(proposer, acceptor))
    }

    fn notify(&mut self, learner: RoleIndex, acceptor: RoleIndex) -> Events {
        self.on_cluster(|cluster| cluster.notify(learner, acceptor))
    }

    fn stabilize(&mut self, proposer: RoleIndex, reach: AcceptorSet) -> Events {
        self.on_cluster(|cluster| cluster.stabilize(proposer, reach))
    }

    fn receive_prepare(&mut self, id: u64, number: Number) -> Reply {
        let reply: Phase1Message = self.acceptor(id).receive_prepare(decode::number(number));
        encode::reply(&reply)
    }

    fn receive_accept(&mut self, id: u64, number: Number) -> Vote {
        self.vote(id, proposal_under(number))
    }

    fn receive_value(&mut self, id: u64, number: Number, value_id: ValueId) -> Vote {
        self.vote(id, Proposal { number, value_id })
    }

    fn prepare(&mut self, id: u64) -> Prepared {
        let Phase1Message::Prepare { proposal } = self.proposer(id).prepare() else {
            return Prepared(None);
        };
        self.issued.entry(id).or_default().push(proposal);
        Prepared(Some(encode::number(proposal)))
    }

    fn promise(&mut self, id: u64, from: RoleIndex, age: usize, accepted: Option<Number>) {
        let Some(proposal) = self.issued(id, age) else { return };

        let accepted = accepted.map(proposal_under).map(decode::proposal);
        let message = Phase1Message::Promise { proposal, accepted };
        self.proposer(id).receive_promise(from as u64, message);
    }

    fn foreign_promise(&mut self, id: u64, from: RoleIndex, other: u64) {
        let Some(mut proposal) = self.issued(id, 0) else { return };

        proposal.proposer_id = other;
        let message = Phase1Message::Promise {
            proposal,
            accepted: None,
        };
        self.proposer(id).receive_promise(from as u64, message);
    }

    fn nack(&mut self, id: u64, from: RoleIndex, age: usize, seen: Number) {
        let Some(proposal) = self.issued(id, age) else { return };

        // A refusal always reports a number above the refused number.
        let highest_seen = decode::number(seen);
        if proposal < highest_seen {
            let message = Phase1Message::Nack { proposal, highest_seen };
            self.proposer(id).receive_promise(from as u64, message);
        }
    }

    fn quorum(&mut self, id: u64, total: usize) -> bool {
        self.proposer(id).has_promise_quorum(total)
    }

    fn accept(&mut self, id: u64, own: ValueId, total: usize) -> Option<Offer> {
        match self.proposer(id).accept(decode::value(own), total)? {
            Phase2Message::Accept { proposal, value } => Some(Offer(encode::proposal(proposal, &value))),
            _ => None,
        }
    }

    fn learn(&mut self, number: Number, value_id: ValueId, from: RoleIndex) {
        let value = decode::value(value_id);
        self.learner().learn(decode::number(number), value, from as u64);
    }

    fn learned(&mut self, total: usize) -> Option<Named> {
        let learned = self.learner().learned_value(total)?;
        Some(Named(encode::value(&learned)))
    }

    fn instance(&mut self, proposer: u64, acceptors: usize, learners: usize) {
        self.instance = Some(PaxosInstance::new(proposer, acceptors, learners));
    }

    fn rival(&mut self, acceptor: RoleIndex, number: Number) -> RivalVote {
        let Some(instance) = self.instance.as_mut() else {
            return RivalVote(None);
        };
        let Some(acceptor) = instance.acceptor_for_checks(acceptor) else {
            return RivalVote(None);
        };
        let (number, value) = decode::proposal(proposal_under(number));

        acceptor.receive_prepare(number);
        RivalVote(Some(encode::vote(&acceptor.receive_accept(number, value))))
    }

    fn fail(&mut self, acceptor: RoleIndex) {
        if let Some(instance) = &mut self.instance {
            instance.fail_acceptor(acceptor as u64);
        }
    }

    fn propose(&mut self, value_id: ValueId) -> Decision {
        let Some(instance) = &mut self.instance else {
            return Decision::NoQuorum;
        };

        let runtime = self.runtime.get_or_insert_with(|| Runtime::new(Flavor::Paused));
        let result = runtime.block_on(instance.propose(decode::value(value_id)));
        encode::decision(result)
    }

    fn new_log(&mut self, acceptors: usize) {
        self.log = Some(MultiPaxos::new(acceptors));
    }

    fn append(&mut self, leader: u64, value_id: ValueId) -> Decision {
        let Some(log) = &mut self.log else {
            return Decision::NoQuorum;
        };

        let runtime = self.runtime.get_or_insert_with(|| Runtime::new(Flavor::Paused));
        let result = runtime.block_on(log.append(leader, decode::value(value_id)));
        encode::decision(result)
    }

    fn log(&mut self) -> Vec<Named> {
        match &mut self.log {
            Some(log) => log.log().iter().map(encode::value).map(Named).collect(),
            None => Vec::new(),
        }
    }

    fn prepares(&mut self) -> u64 {
        self.log.as_mut().map_or(0, |log| log.prepares())
    }

    fn stop(&mut self, acceptor: RoleIndex) {
        if let Some(log) = &mut self.log {
            log.fail_acceptor(acceptor as u64);
        }
    }

    fn recover(&mut self, acceptor: RoleIndex) {
        if let Some(log) = &mut self.log {
            log.recover_acceptor(acceptor as u64);
        }
    }
}
