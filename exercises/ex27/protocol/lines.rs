//! Renders steps as the lines of code that a report shows.

use crate::{AppendRequest, Change, Entry, Position, Slot};

/// The most entries of a request that are listed one by one.
const MAX_LISTED_ENTRIES: usize = 10;

/// Renders the call that delivers a vote request.
pub fn request_vote(from: u64, term: u64, last: Position) -> String {
    let log = format!("last_log_index: {}, last_log_term: {}", last.index, last.term);
    format!("node1.handle_request_vote(&RequestVote {{ term: {term}, candidate_id: {from}, {log} }})")
}

/// Renders the call that delivers a vote response.
pub fn vote_response(from: u64, term: u64, granted: bool) -> String {
    format!("node1.handle_vote_response({from}, &RequestVoteResponse {{ term: {term}, vote_granted: {granted} }})")
}

/// Renders the call that delivers `request` to the log in `slot`.
pub fn append_entries(slot: Slot, request: &AppendRequest) -> String {
    let Position { index, term } = request.prev;
    let fields = [
        format!("term: {}, leader_id: 2", request.term),
        format!("prev_log_index: {index}, prev_log_term: {term}"),
        format!("entries: vec![{}]", entries(&request.entries)),
        format!("leader_commit: {}", request.commit),
    ];

    let fields = fields.join(", ");
    format!("log{slot}.handle_append_entries(&AppendEntries {{ {fields} }}, highest_term)")
}

/// Renders entries, separated by commas. A long list shows only its first and last entry.
fn entries(list: &[Entry]) -> String {
    match list {
        [first, between @ .., last] if list.len() > MAX_LISTED_ENTRIES => {
            format!("{}, /* {} more */ {}", entry(first), between.len(), entry(last))
        }
        _ => list.iter().map(entry).collect::<Vec<_>>().join(", "),
    }
}

fn entry(entry: &Entry) -> String {
    let Entry { index, term, .. } = entry;
    format!("LogEntry {{ term: {term}, index: {index}, command: {} }}", bytes(entry))
}

/// Renders a `Snapshot`.
pub fn snapshot(snapshot: &Entry) -> String {
    let Entry { index, term, .. } = snapshot;
    let data = bytes(snapshot);
    format!("Snapshot {{ last_included_index: {index}, last_included_term: {term}, data: {data} }}")
}

/// Renders the command of an entry, or the data of a snapshot.
fn bytes(entry: &Entry) -> String {
    match entry.len {
        1 => format!("vec![{}]", entry.value),
        len => format!("vec![{}; {len}]", entry.value),
    }
}

/// Renders the call that restores the `received` snapshot, or a comment if there is no snapshot.
pub fn restore(slot: Slot, received: Option<Entry>) -> String {
    match received {
        Some(received) => format!("log{slot}.restore(&{});", snapshot(&received)),
        None => format!("// no snapshot for log{slot}: nothing is committed"),
    }
}

/// Renders the call that begins a membership change.
pub fn start_change(change: Change) -> String {
    let change = match change {
        Change::Add(server) => format!("AddServer({server})"),
        Change::Remove(server) => format!("RemoveServer({server})"),
    };
    format!("members.start_change(ConfigChange::{change})")
}
