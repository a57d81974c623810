//! Calls to one storage, through the course's methods and through openraft's traits.

use super::{Driver, TIMEOUT};
use ex13::{Entry, EntryPayload, LogId, NodeInfo, Request, TypeConfig};
use ex13_protocol::{EntryId, LogEnds, Op, Record};
use openraft::storage::{RaftLogReader, RaftLogStorage, RaftLogStorageExt};
use openraft::{CommittedLeaderId, Membership, Vote};
use runner::collections::to_btree_map;
use runner::sorting::sort;
use std::ops::Bound;
use tokio::time::timeout;

fn local_entry(place: EntryId, op: Op) -> Entry<TypeConfig> {
    let payload = match op {
        Op::Set(key, value) => EntryPayload::Normal(Request::Set { key, value }),
        Op::Delete(key) => EntryPayload::Normal(Request::Delete { key }),
        Op::Blank => EntryPayload::Blank,
        Op::Voters(voters) | Op::Joint(voters, ..) => EntryPayload::Membership(voters),
    };
    Entry {
        log_id: local(place),
        payload,
    }
}

pub(super) fn entry(place: EntryId, op: Op) -> openraft::Entry<TypeConfig> {
    let membership = |sets: Vec<Vec<u64>>, learners: Vec<u64>| {
        let node = |id| NodeInfo {
            id,
            addr: format!("node {id}"),
        };
        let ids = sets.concat().into_iter().chain(learners);
        let nodes = to_btree_map(ids.map(|id| (id, node(id))));
        let sets = sets.into_iter().map(FromIterator::from_iter).collect();
        openraft::EntryPayload::Membership(Membership::new(sets, nodes))
    };
    let payload = match op {
        Op::Set(key, value) => openraft::EntryPayload::Normal(Request::Set { key, value }),
        Op::Delete(key) => openraft::EntryPayload::Normal(Request::Delete { key }),
        Op::Blank => openraft::EntryPayload::Blank,
        Op::Voters(voters) => membership(vec![voters], vec![]),
        Op::Joint(old, new, learners) => membership(vec![old, new], learners),
    };
    openraft::Entry {
        log_id: id(place),
        payload,
    }
}

pub(super) fn voter_sets(membership: &Membership<u64, NodeInfo>) -> Vec<Vec<u64>> {
    let sets = membership.get_joint_config().iter().filter(|set| !set.is_empty());
    sets.map(|set| set.iter().copied().collect()).collect()
}

fn op_of(request: Request) -> Op {
    match request {
        Request::Set { key, value } => Op::Set(key, value),
        Request::Delete { key } => Op::Delete(key),
    }
}

/// A log id of the course.
fn local(EntryId { term, index, .. }: EntryId) -> LogId {
    LogId { term, index }
}

/// A log id of the library.
pub(super) fn id(EntryId { term, node, index }: EntryId) -> openraft::LogId<u64> {
    openraft::LogId::new(CommittedLeaderId::new(term, node), index)
}

pub(super) fn place(id: openraft::LogId<u64>) -> EntryId {
    EntryId {
        term: id.leader_id.term,
        node: id.leader_id.node_id,
        index: id.index,
    }
}

fn local_place(id: LogId) -> EntryId {
    EntryId {
        term: id.term,
        node: 0,
        index: id.index,
    }
}

fn local_record(entry: Entry<TypeConfig>) -> Record {
    let op = match entry.payload {
        EntryPayload::Normal(request) => op_of(request),
        EntryPayload::Blank => Op::Blank,
        EntryPayload::Membership(mut voters) => {
            sort(&mut voters);
            voters.dedup();
            Op::Voters(voters)
        }
    };
    (local_place(entry.log_id), op)
}

fn record(entry: openraft::Entry<TypeConfig>) -> Record {
    let op = match entry.payload {
        openraft::EntryPayload::Normal(request) => op_of(request),
        openraft::EntryPayload::Blank => Op::Blank,
        openraft::EntryPayload::Membership(membership) => match &voter_sets(&membership)[..] {
            [old, new] => Op::Joint(old.clone(), new.clone(), membership.learner_ids().collect()),
            sets => Op::Voters(sets.concat()),
        },
    };
    (place(entry.log_id), op)
}

pub(super) fn clone_entry(term: u64, index: u64, op: Op) -> Record {
    let entry = local_entry(EntryId { term, node: 0, index }, op);
    local_record(Entry::clone(&entry))
}

pub(super) fn append_to_log(driver: &mut Driver, term: u64, ops: Vec<Op>) -> bool {
    let places = driver.positions.append(term, 0, ops.len());
    let entries = places.into_iter().zip(ops).map(|(place, op)| local_entry(place, op));
    let entries: Vec<Entry<TypeConfig>> = entries.collect();
    // openraft never appends an empty batch, so a storage may assert that.
    entries.is_empty() || driver.runtime.block_on(driver.storage.append_to_log(entries)).is_ok()
}

pub(super) fn delete_conflict_logs(driver: &mut Driver, count: u8) -> bool {
    match driver.positions.truncate(count) {
        Some(first) => driver
            .runtime
            .block_on(driver.storage.delete_conflict_logs(local(first)))
            .is_ok(),
        None => true,
    }
}

pub(super) fn get_log_state(driver: &mut Driver) -> LogEnds {
    let state = driver.runtime.block_on(driver.storage.get_log_state());
    let state = state.expect("`get_log_state` fails");
    LogEnds {
        purged: state.last_purged_log_id.map(local_place),
        last: state.last_log_id.map(local_place),
    }
}

pub(super) fn try_get_log_entries(driver: &mut Driver, from: u64, to: u64) -> Vec<Record> {
    entries_in(driver, (Bound::Included(from), Bound::Excluded(to.max(from))))
}

pub(super) fn entries_in(driver: &mut Driver, range: (Bound<u64>, Bound<u64>)) -> Vec<Record> {
    let entries = driver.runtime.block_on(driver.storage.try_get_log_entries(range));
    let entries = entries.expect("`try_get_log_entries` fails");
    entries.into_iter().map(local_record).collect()
}

pub(super) fn append(driver: &mut Driver, term: u64, node: u64, ops: Vec<Op>) -> bool {
    let places = driver.positions.append(term, node, ops.len());
    let entries = places.into_iter().zip(ops).map(|(place, op)| entry(place, op));
    let entries: Vec<openraft::Entry<TypeConfig>> = entries.collect();
    if entries.is_empty() {
        return true;
    }
    // It waits for the storage to call back.
    let appending = driver.storage.blocking_append(entries);
    let appended = driver.runtime.block_on(async { timeout(TIMEOUT, appending).await });
    matches!(appended, Ok(Ok(())))
}

pub(super) fn truncate(driver: &mut Driver, count: u8) -> bool {
    match driver.positions.truncate(count) {
        Some(first) => {
            let truncating = RaftLogStorage::truncate(&mut driver.storage, id(first));
            driver.runtime.block_on(truncating).is_ok()
        }
        None => true,
    }
}

pub(super) fn purge(driver: &mut Driver, count: u8) -> bool {
    match driver.positions.purge(count) {
        Some(last) => {
            let purging = RaftLogStorage::purge(&mut driver.storage, id(last));
            driver.runtime.block_on(purging).is_ok()
        }
        None => true,
    }
}

pub(super) fn purge_beyond(driver: &mut Driver, gap: u64) -> bool {
    let purging = RaftLogStorage::purge(&mut driver.storage, id(driver.positions.skip(gap)));
    driver.runtime.block_on(purging).is_ok()
}

pub(super) fn ends(driver: &mut Driver) -> LogEnds {
    let state = driver
        .runtime
        .block_on(RaftLogStorage::get_log_state(&mut driver.storage));
    let state = state.expect("`get_log_state` fails");
    LogEnds {
        purged: state.last_purged_log_id.map(place),
        last: state.last_log_id.map(place),
    }
}

pub(super) fn read(driver: &mut Driver, from: u64, to: u64) -> Vec<Record> {
    let reading = RaftLogReader::try_get_log_entries(&mut driver.storage, from..=to.max(from));
    let entries = driver.runtime.block_on(reading).expect("`try_get_log_entries` fails");
    entries.into_iter().map(record).collect()
}

pub(super) fn read_with_reader(driver: &mut Driver, from: u64) -> Vec<Record> {
    let entries = driver.runtime.block_on(async {
        let mut reader = RaftLogStorage::get_log_reader(&mut driver.storage).await;
        RaftLogReader::try_get_log_entries(&mut reader, from..).await
    });
    let entries = entries.expect("`try_get_log_entries` fails");
    entries.into_iter().map(record).collect()
}

pub(super) fn save_vote(driver: &mut Driver, term: u64, node: u64, committed: bool) -> bool {
    let vote = if committed {
        Vote::new_committed(term, node)
    } else {
        Vote::new(term, node)
    };
    let saving = RaftLogStorage::save_vote(&mut driver.storage, &vote);
    driver.runtime.block_on(saving).is_ok()
}

pub(super) fn read_vote(driver: &mut Driver) -> Option<(u64, u64, bool)> {
    let vote = driver.runtime.block_on(RaftLogStorage::read_vote(&mut driver.storage));
    let vote = vote.expect("`read_vote` fails")?;
    Some((vote.leader_id.term, vote.leader_id.node_id, vote.committed))
}
