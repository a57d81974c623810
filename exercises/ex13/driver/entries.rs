//! Converts log entries between the types of the protocol and of openraft.

use ex13::{NodeInfo, Request, TypeConfig};
use ex13_protocol::{EntryId, Op, Record};
use openraft::{CommittedLeaderId, Membership};
use runner::collections::to_btree_map;

pub(super) fn to_openraft_id(id: EntryId) -> openraft::LogId<u64> {
    let leader = CommittedLeaderId::new(id.term, id.node);
    openraft::LogId::new(leader, id.index)
}

pub(super) fn from_openraft_id(id: openraft::LogId<u64>) -> EntryId {
    EntryId {
        term: id.leader_id.term,
        node: id.leader_id.node_id,
        index: id.index,
    }
}

pub(super) fn to_openraft_entry(record: Record) -> openraft::Entry<TypeConfig> {
    let payload = match record.op {
        Op::Set(key, value) => openraft::EntryPayload::Normal(Request::Set { key, value }),
        Op::Delete(key) => openraft::EntryPayload::Normal(Request::Delete { key }),
        Op::Blank => openraft::EntryPayload::Blank,
        Op::Voters(voters) => membership_payload(vec![voters], Vec::new()),
        Op::Joint { old, new, learners } => membership_payload(vec![old, new], learners),
    };
    let log_id = to_openraft_id(record.id);
    openraft::Entry { log_id, payload }
}

pub(super) fn from_openraft_entry(entry: openraft::Entry<TypeConfig>) -> Record {
    let op = match entry.payload {
        openraft::EntryPayload::Normal(request) => from_request(request),
        openraft::EntryPayload::Blank => Op::Blank,
        openraft::EntryPayload::Membership(membership) => from_membership(&membership),
    };
    let id = from_openraft_id(entry.log_id);
    Record { id, op }
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
fn from_request(request: Request) -> Op {
    match request {
        Request::Set { key, value } => Op::Set(key, value),
        Request::Delete { key } => Op::Delete(key),
        _ => Op::Blank,
    }
}

/// Returns the description of node `id`, with an arbitrary address.
fn node_info(id: u64) -> NodeInfo {
    let addr = format!("node {id}");
    NodeInfo { id, addr }
}

/// Returns the payload of a membership entry. Two `voter_sets` make a joint configuration.
fn membership_payload(voter_sets: Vec<Vec<u64>>, learners: Vec<u64>) -> openraft::EntryPayload<TypeConfig> {
    let all_ids = voter_sets.concat().into_iter().chain(learners);
    let nodes = to_btree_map(all_ids.map(|id| (id, node_info(id))));

    let configs = voter_sets.into_iter().map(FromIterator::from_iter).collect();
    openraft::EntryPayload::Membership(Membership::new(configs, nodes))
}

/// Converts `membership` to a joint configuration if it has two sets of voters, or else to voters.
fn from_membership(membership: &Membership<u64, NodeInfo>) -> Op {
    match voter_sets(membership).as_slice() {
        [old, new] => Op::Joint {
            old: old.clone(),
            new: new.clone(),
            learners: membership.learner_ids().collect(),
        },
        sets => Op::Voters(sets.concat()),
    }
}

/// Returns the non-empty sets of voters of `membership`, each sorted.
pub(super) fn voter_sets(membership: &Membership<u64, NodeInfo>) -> Vec<Vec<u64>> {
    let mut sets = Vec::new();
    for voters in membership.get_joint_config() {
        if !voters.is_empty() {
            sets.push(voters.iter().copied().collect());
        }
    }
    sets
}
