//! Converts log entries between the types of the protocol, of the course and of openraft.

use ex13::{Entry, EntryPayload, LogId, NodeInfo, Request, TypeConfig};
use ex13_protocol::{EntryId, NO_PROPOSER, Op, Record};
use openraft::{CommittedLeaderId, Membership};
use runner::collections::to_btree_map;
use runner::sorting::sort;

pub(super) fn to_course_id(id: EntryId) -> LogId {
    LogId {
        term: id.term,
        index: id.index,
    }
}

pub(super) fn from_course_id(id: LogId) -> EntryId {
    EntryId {
        term: id.term,
        node: NO_PROPOSER,
        index: id.index,
    }
}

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

/// Converts `record` to the course's entry, which keeps only the old voters of a joint
/// configuration.
pub(super) fn to_course_entry(record: Record) -> Entry<TypeConfig> {
    let payload = match record.op {
        Op::Set(key, value) => EntryPayload::Normal(Request::Set { key, value }),
        Op::Delete(key) => EntryPayload::Normal(Request::Delete { key }),
        Op::Blank => EntryPayload::Blank,
        Op::Voters(voters) | Op::Joint { old: voters, .. } => EntryPayload::Membership(voters),
    };
    let log_id = to_course_id(record.id);
    Entry { log_id, payload }
}

/// Converts the course's entry to a record, whose voters are sorted and distinct.
pub(super) fn from_course_entry(entry: Entry<TypeConfig>) -> Record {
    let op = match entry.payload {
        EntryPayload::Normal(request) => from_request(request),
        EntryPayload::Blank => Op::Blank,
        EntryPayload::Membership(mut voters) => {
            sort(&mut voters);
            voters.dedup();
            Op::Voters(voters)
        }
    };
    let id = from_course_id(entry.log_id);
    Record { id, op }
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

fn from_request(request: Request) -> Op {
    match request {
        Request::Set { key, value } => Op::Set(key, value),
        Request::Delete { key } => Op::Delete(key),
    }
}

/// Returns the description of node `id`, with an arbitrary address.
pub(super) fn node_info(id: u64) -> NodeInfo {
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

/// Builds the course's entry from these parts, and returns the entry's clone.
pub(super) fn clone_entry(term: u64, index: u64, op: Op) -> Record {
    let id = EntryId {
        term,
        node: NO_PROPOSER,
        index,
    };
    let entry = to_course_entry(Record { id, op });
    from_course_entry(Entry::clone(&entry))
}
