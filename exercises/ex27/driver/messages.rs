//! The messages between the nodes of a simulated cluster.

use ex27::{AppendEntries, RequestVote, Snapshot};

use super::convert::to_entry;

#[derive(Clone)]
pub(super) enum Message {
    Request(Request),
    Response(Response),
}

#[derive(Clone)]
pub(super) enum Request {
    Vote(RequestVote),
    Append(AppendEntries),
    /// A snapshot from the leader of `term`.
    Install {
        term: u64,
        snapshot: Snapshot,
    },
}

/// The response to a [`Request`]. `term` is the responder's term.
#[derive(Clone)]
pub(super) enum Response {
    /// The response to a candidate.
    Vote { term: u64, granted: bool },
    /// The response to the leader of `request_term`.
    Log {
        request_term: u64,
        term: u64,
        outcome: Outcome,
    },
}

/// The result of a follower's comparison of its log with the leader's.
#[derive(Clone, Copy)]
pub(super) enum Outcome {
    /// The logs match up to this index.
    Matched(u64),
    /// The leader should try this `prev_log_index` next.
    Retry(u64),
}

/// Returns the label of a message in diagrams.
pub(super) fn label(message: &Message) -> String {
    match message {
        Message::Request(request) => request_label(request),
        Message::Response(Response::Vote { term, granted: true }) => format!("granted t{term}"),
        Message::Response(Response::Vote { term, granted: false }) => format!("denied t{term}"),
        Message::Response(Response::Log { term, outcome, .. }) => match outcome {
            Outcome::Matched(index) => format!("ok t{term} match {index}"),
            Outcome::Retry(_) => format!("rejected t{term}"),
        },
    }
}

fn request_label(request: &Request) -> String {
    match request {
        Request::Vote(request) => format!("RequestVote t{}", request.term),
        Request::Append(request) => {
            let entries: Vec<_> = request.entries.iter().map(to_entry).collect();
            format!("Append t{} after {} {entries:?}", request.term, request.prev_log_index)
        }
        Request::Install { term, snapshot } => format!("Snapshot t{term} up to {}", snapshot.last_included_index),
    }
}
