//! Renders steps as the lines of code that a report shows.

use crate::{AppendRequest, Change, Entry, Position, Slot};

/// Renders the call that delivers a vote request.
pub fn request_vote(from: u64, term: u64, last: Position) -> String {
    let log = format!("last_log_index: {}, last_log_term: {}", last.index, last.term);
    format!("node.handle_request_vote(&RequestVote {{ term: {term}, candidate_id: {from}, {log} }})")
}

/// Renders the call that delivers a vote response.
pub fn vote_response(from: u64, term: u64, granted: bool) -> String {
    format!("node.handle_vote_response({from}, &RequestVoteResponse {{ term: {term}, vote_granted: {granted} }})")
}

/// Renders the call that delivers `request` to the log in `slot`.
pub fn append_entries(slot: Slot, request: &AppendRequest) -> String {
    let Position { index, term } = request.prev;
    let fields = [
        format!("term: {}", request.term),
        format!("prev_log_index: {index}, prev_log_term: {term}"),
        format!("entries: {}", entries(&request.entries)),
        format!("leader_commit: {}", request.commit),
    ];

    let fields = fields.join(", ");
    format!("log{slot}.handle_append_entries(&AppendEntries {{ {fields}, .. }}, highest_term)")
}

/// Renders a list of entries. Consecutive entries that are alike become one range of indices.
pub fn entries(list: &[Entry]) -> String {
    let is_continued = |left: &Entry, right: &Entry| {
        left.index.checked_add(1) == Some(right.index) && left.term == right.term && command(left) == command(right)
    };

    let mut ranges = Vec::new();
    for range in list.chunk_by(is_continued) {
        let first = &range[0];
        let indices = match range {
            [_, .., last] => format!("{}..={}", first.index, last.index),
            _ => first.index.to_string(),
        };
        ranges.push(format!(
            "{{ index: {indices}, term: {}, {} }}",
            first.term,
            command(first)
        ));
    }
    format!("[{}]", ranges.join(", "))
}

/// Renders the field `command`, or `..` if the command follows from the entry's index and term.
fn command(entry: &Entry) -> String {
    if *entry == Entry::numbered(entry.index, entry.term) {
        "..".to_owned()
    } else {
        format!("command: {}", bytes(entry.value, entry.len))
    }
}

/// Renders a `Snapshot`.
pub fn snapshot(snapshot: &Entry) -> String {
    let Entry { index, term, .. } = snapshot;
    let data = bytes(snapshot.value, snapshot.len);
    format!("Snapshot {{ last_included_index: {index}, last_included_term: {term}, data: {data} }}")
}

/// Renders the command of an entry, or the data of a snapshot: `len` times the byte `value`.
pub fn bytes(value: u8, len: u32) -> String {
    match len {
        0 => "[]".to_owned(),
        1 => format!("[{value}]"),
        _ => format!("[{value}; {len}]"),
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
