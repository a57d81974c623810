//! Steps that deliver a message to the single node, and the meaning of the node's responses.

use ex15_protocol::{Message, Node, Outgoing, Response, Step, steps::*};

/// Returns the step in which the node receives an `Election` from `sender`.
pub fn election_from(sender: u64) -> Step {
    receive(sender, Message::Election(sender))
}

/// Returns the step in which the node receives an `Ok` from `sender`.
pub fn ok_from(sender: u64) -> Step {
    receive(sender, Message::Ok(sender))
}

/// Returns the step in which `sender` announces itself to the node as the leader.
pub fn coordinator_from(sender: u64) -> Step {
    receive(sender, Message::Coordinator(sender))
}

/// Returns the messages that the node sends in `response`.
pub fn sent_messages(response: &Response) -> &[Outgoing] {
    match response {
        Response::start(sent) | Response::receive(sent) | Response::timeout(sent) => sent,
        _ => &[],
    }
}

/// Returns whether the node sends an `Election` in `response`.
pub fn sends_election(response: &Response) -> bool {
    let sent = sent_messages(response);
    sent.iter()
        .any(|outgoing| matches!(outgoing.message, Message::Election(_)))
}

/// Returns whether `response` shows that the node `id` considers itself the leader.
pub fn claims_to_lead(id: u64, response: &Response) -> bool {
    let sent = sent_messages(response);
    let announces_itself = sent.iter().any(|outgoing| outgoing.message == Message::Coordinator(id));

    announces_itself || *response == Response::leader(Some(Node(id)))
}
