//! Converts between the types of the exercise and the plain data of the protocol.

use ex27::{AppendEntries, LogEntry, Snapshot};
use ex27_protocol::{AppendRequest, Entry, Position};

/// The ID of the leader that sends requests to a single log.
const LEADER_ID: u64 = 2;

/// Describes `bytes` by their length and by the byte that they repeat, which is 0 if they differ.
pub(super) fn summarize(position: Position, bytes: &[u8]) -> Entry {
    // The bytes are all equal if a shift by one place changes nothing.
    let is_uniform = !bytes.is_empty() && bytes[1..] == bytes[..bytes.len() - 1];
    let value = if is_uniform { bytes[0] } else { 0 };
    Entry::new(position, value, bytes.len() as u32)
}

pub(super) fn to_entry(entry: &LogEntry) -> Entry {
    summarize(Position::new(entry.index, entry.term), &entry.command)
}

/// Returns the position of the last entry that `snapshot` covers.
pub(super) fn end_of(snapshot: &Snapshot) -> Position {
    Position::new(snapshot.last_included_index, snapshot.last_included_term)
}

fn to_log_entry(entry: &Entry) -> LogEntry {
    LogEntry {
        term: entry.term,
        index: entry.index,
        command: vec![entry.value; entry.len as usize],
    }
}

pub(super) fn to_append_entries(request: &AppendRequest) -> AppendEntries {
    AppendEntries {
        term: request.term,
        leader_id: LEADER_ID,
        prev_log_index: request.prev.index,
        prev_log_term: request.prev.term,
        entries: request.entries.iter().map(to_log_entry).collect(),
        leader_commit: request.commit,
    }
}

pub(super) fn to_snapshot(snapshot: Entry) -> Snapshot {
    Snapshot {
        last_included_index: snapshot.index,
        last_included_term: snapshot.term,
        data: vec![snapshot.value; snapshot.len as usize],
    }
}
