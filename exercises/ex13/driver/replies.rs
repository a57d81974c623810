//! Awaits the calls of a node, and converts their results to replies.

use ex13::{RaftError, RaftNode, Request, Response};
use ex13_protocol::Reply;
use runner::errors::*;
use runner::trace;
use tokio::time::timeout;

use super::TIMEOUT;

/// Converts a response of the state machine.
pub(super) fn from_response(response: Response) -> Reply {
    match response {
        Response::Ok => Reply::Ok,
        Response::Value(value) => Reply::Value(value),
        _ => Reply::Error,
    }
}

/// Converts an error. Elections are random, so the reply says only whether the error names the
/// actual `leader`.
#[allow(unreachable_patterns, reason = "a submission may have more variants")]
fn from_error(error: &RaftError, leader: Option<u64>) -> Reply {
    match error {
        RaftError::NotLeader(None) => Reply::NotLeaderWithoutId,
        RaftError::NotLeader(named) if *named == leader => Reply::NotLeaderWithLeaderId,
        RaftError::NotLeader(_) => Reply::NotLeaderWithWrongId,
        // Naming these variants requires the submission to declare them.
        RaftError::Storage(_) | RaftError::Network(_) => Reply::Failed(AnyError(error).variant()),
        _ => Reply::Failed(AnyError(error).variant()),
    }
}

/// Awaits a set-up call, and panics unless the call succeeds in time. Without the timeout, a stuck
/// call would advance virtual time forever.
pub(super) async fn set_up<T>(name: &str, call: impl Future<Output = Result<T, RaftError>>) -> T {
    match timeout(TIMEOUT, call).await {
        Ok(Ok(value)) => value,
        Ok(Err(_)) => panic!("`{name}` fails"),
        Err(_) => panic!("`{name}` does not end"),
    }
}

/// Awaits `call` for a limited time. `from_success` converts a success, and `leader` is the ID that
/// a `NotLeader` error should give.
pub(super) async fn await_reply<T>(
    call: impl Future<Output = Result<T, RaftError>>,
    leader: Option<u64>,
    from_success: fn(T) -> Reply,
) -> Reply {
    match timeout(TIMEOUT, call).await {
        Ok(Ok(value)) => from_success(value),
        Ok(Err(error)) => from_error(&error, leader),
        Err(_) => Reply::TimedOut,
    }
}

/// Sends one write to `node`. `leader` is the ID that a `NotLeader` error should give.
pub(super) async fn write_once(node: &RaftNode, request: Request, leader: Option<u64>) -> Reply {
    await_reply(node.client_write(request), leader, from_response).await
}

/// Sends one read to `node`. `leader` is the ID that a `NotLeader` error should give.
pub(super) async fn read_once(node: &RaftNode, key: &str, leader: Option<u64>) -> Reply {
    await_reply(node.client_read(key), leader, Reply::Read).await
}

pub(super) fn set_request(key: &str, value: Vec<u8>) -> Request {
    let key = key.to_owned();
    Request::Set { key, value }
}

/// Records a client's request and its `reply` for the diagram, and returns the reply. The diagram's
/// lanes are roles instead of nodes, because elections are random.
pub(super) fn traced(role: &str, request: &str, reply: Reply) -> Reply {
    trace::message("client", role, request);
    if reply.is_success() {
        trace::message(role, "client", format_args!("{reply:?}"));
    } else {
        trace::local("client", format_args!("{reply:?}"));
    }
    reply
}
