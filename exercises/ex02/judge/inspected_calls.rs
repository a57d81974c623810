//! Turns the calls of a script into `inspect` steps, which also return the state of the node.

use ex02_protocol::{Call, Step, steps::*};

/// Replaces each call of a script by the `inspect` step that makes the same call.
pub fn inspected(script: Vec<Step>) -> Vec<Step> {
    let mut steps = Vec::new();
    for step in script {
        // This step becomes one heartbeat and one success, and each call is inspected.
        if let Step::acknowledged { slot, .. } = step {
            steps.push(inspect(slot, Call::HeartbeatTimeout));
        }
        steps.push(inspect_last_call(step));
    }
    steps
}

/// Returns the `inspect` step that makes the last call of `step`. Returns any other step unchanged.
fn inspect_last_call(step: Step) -> Step {
    match step {
        Step::election_timeout { slot } => inspect(slot, Call::ElectionTimeout),
        Step::heartbeat_timeout { slot } => inspect(slot, Call::HeartbeatTimeout),
        Step::request_vote { slot, from, term, last } => inspect(slot, Call::RequestVote { from, term, last }),
        Step::vote_response {
            slot,
            from,
            term,
            granted,
        } => inspect(slot, Call::VoteResponse { from, term, granted }),
        Step::append { slot, part } => inspect(slot, Call::Append(part)),
        Step::deliver { slot, request } => inspect(slot, Call::Deliver(request)),
        Step::append_response {
            slot,
            from,
            term,
            success,
        } => inspect(slot, Call::AppendResponse { from, term, success }),
        Step::acknowledged { slot, from } => inspect(slot, Call::Acknowledge { from }),
        Step::submit { slot, value } => inspect(slot, Call::Propose { value, count: 1 }),
        Step::submit_many { slot, value, count } => inspect(slot, Call::Propose { value, count }),
        other => other,
    }
}
