//! Calls to one storage, through openraft's traits.
//!
//! A change returns whether it has succeeded. openraft never makes an empty change, and a storage
//! may assert that, so an empty change succeeds without a call.

use std::ops::Bound;

use ex13_protocol::{LogEnds, Op, Record, StoredVote};
use openraft::Vote;
use openraft::storage::{RaftLogReader, RaftLogStorage, RaftLogStorageExt};
use tokio::time::timeout;

use super::entries::{from_openraft_entry, from_openraft_id, to_openraft_entry, to_openraft_id};
use super::{Driver, TIMEOUT};

/// Appends `ops`, and waits for the storage to call `log_io_completed`.
pub(super) fn append(driver: &mut Driver, term: u64, node: u64, ops: Vec<Op>) -> bool {
    if ops.is_empty() {
        return true;
    }

    let records = driver.positions.append(term, node, ops);
    let entries: Vec<_> = records.into_iter().map(to_openraft_entry).collect();

    let appending = driver.storage.blocking_append(entries);
    let appended = driver.runtime.block_on(async { timeout(TIMEOUT, appending).await });
    matches!(appended, Ok(Ok(())))
}

/// Removes the last `count` entries.
pub(super) fn truncate(driver: &mut Driver, count: u16) -> bool {
    let Some(first_removed) = driver.positions.truncate(count) else {
        return true;
    };
    let truncating = RaftLogStorage::truncate(&mut driver.storage, to_openraft_id(first_removed));
    driver.runtime.block_on(truncating).is_ok()
}

/// Purges the first `count` entries.
pub(super) fn purge(driver: &mut Driver, count: u16) -> bool {
    let Some(last_purged) = driver.positions.purge(count) else {
        return true;
    };
    let purging = RaftLogStorage::purge(&mut driver.storage, to_openraft_id(last_purged));
    driver.runtime.block_on(purging).is_ok()
}

/// Purges up to an ID that lies `gap` entries after the last entry.
pub(super) fn purge_beyond(driver: &mut Driver, gap: u64) -> bool {
    let last_purged = driver.positions.purge_beyond(gap);
    let purging = RaftLogStorage::purge(&mut driver.storage, to_openraft_id(last_purged));
    driver.runtime.block_on(purging).is_ok()
}

/// Returns the ends of the log.
pub(super) fn ends(driver: &mut Driver) -> LogEnds {
    let reading = RaftLogStorage::get_log_state(&mut driver.storage);
    let state = driver.runtime.block_on(reading).expect("`get_log_state` fails");
    LogEnds {
        purged: state.last_purged_log_id.map(from_openraft_id),
        last: state.last_log_id.map(from_openraft_id),
    }
}

/// Reads `from..=to`. A reversed range becomes `from..=from`.
pub(super) fn read(driver: &mut Driver, from: u64, to: u64) -> Vec<Record> {
    let reading = RaftLogReader::try_get_log_entries(&mut driver.storage, from..=to.max(from));
    let entries = driver.runtime.block_on(reading).expect("`try_get_log_entries` fails");
    entries.into_iter().map(from_openraft_entry).collect()
}

/// Reads `from..to`, or `..to`. A reversed range becomes `to..to`.
pub(super) fn read_before(driver: &mut Driver, from: Option<u64>, to: u64) -> Vec<Record> {
    let start = from.map_or(Bound::Unbounded, |from| Bound::Included(from.min(to)));
    let reading = RaftLogReader::try_get_log_entries(&mut driver.storage, (start, Bound::Excluded(to)));
    let entries = driver.runtime.block_on(reading).expect("`try_get_log_entries` fails");
    entries.into_iter().map(from_openraft_entry).collect()
}

/// Appends `ops` through `append_to_log`, and reads them back. The crate's `LogId` has no proposer,
/// so the records name node 0 whichever node the conversion chooses.
pub(super) fn append_to_log(driver: &mut Driver, term: u64, ops: Vec<Op>) -> Vec<Record> {
    let records = driver.positions.append(term, 0, ops);
    let Some(first_index) = records.first().map(|record| record.id.index) else {
        return Vec::new();
    };

    let mut entries = Vec::new();
    for record in records {
        let log_id = ex13::LogId {
            term: record.id.term,
            index: record.id.index,
        };
        let payload = to_openraft_entry(record).payload;
        entries.push(ex13::Entry { log_id, payload });
    }
    let appended = driver.runtime.block_on(driver.storage.append_to_log(entries));
    assert!(appended.is_ok(), "`append_to_log` fails");

    let mut stored = read_with_reader(driver, first_index);
    for record in &mut stored {
        record.id.node = 0;
    }
    stored
}

/// Reads `from..` through a new log reader, as replication does.
pub(super) fn read_with_reader(driver: &mut Driver, from: u64) -> Vec<Record> {
    let entries = driver.runtime.block_on(async {
        let mut reader = RaftLogStorage::get_log_reader(&mut driver.storage).await;
        RaftLogReader::try_get_log_entries(&mut reader, from..).await
    });
    let entries = entries.expect("`try_get_log_entries` fails");
    entries.into_iter().map(from_openraft_entry).collect()
}

pub(super) fn save_vote(driver: &mut Driver, vote: StoredVote) -> bool {
    let vote = if vote.committed {
        Vote::new_committed(vote.term, vote.node)
    } else {
        Vote::new(vote.term, vote.node)
    };
    let saving = RaftLogStorage::save_vote(&mut driver.storage, &vote);
    driver.runtime.block_on(saving).is_ok()
}

pub(super) fn read_vote(driver: &mut Driver) -> Option<StoredVote> {
    let reading = RaftLogStorage::read_vote(&mut driver.storage);
    let vote = driver.runtime.block_on(reading).expect("`read_vote` fails")?;
    Some(StoredVote {
        term: vote.leader_id.term,
        node: vote.leader_id.node_id,
        committed: vote.committed,
    })
}
