//! The addresses and messages of the cluster's network, and their labels in diagrams.

use ex12::{Phase1Message, ProposalNumber, Value};
use ex12_protocol::{Named, Number, Proposal, Reply, RoleIndex};

use super::encode;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Address {
    Proposer(RoleIndex),
    Acceptor(RoleIndex),
    Learner(RoleIndex),
}

#[derive(Clone)]
pub(super) enum Message {
    Prepare(ProposalNumber),
    Reply(Phase1Message),
    Accept(ProposalNumber, Value),
    Accepted(ProposalNumber, Value),
}

pub(super) fn name(address: Address) -> String {
    match address {
        Address::Proposer(index) => format!("p{index}"),
        Address::Acceptor(index) => format!("a{index}"),
        Address::Learner(index) => format!("learner{index}"),
    }
}

pub(super) fn label(message: &Message) -> String {
    match message {
        Message::Prepare(number) => format!("Prepare {}", label_number(encode::number(*number))),
        Message::Reply(reply) => label_reply(encode::reply(reply)),
        Message::Accept(number, value) => format!("Accept {}", label_proposal(encode::proposal(*number, value))),
        Message::Accepted(number, value) => format!("Accepted {}", label_proposal(encode::proposal(*number, value))),
    }
}

fn label_reply(reply: Reply) -> String {
    match reply {
        Reply::Promise { number, accepted } => match accepted {
            Some(proposal) => format!("Promise {}, has {}", label_number(number), label_proposal(proposal)),
            None => format!("Promise {}", label_number(number)),
        },
        Reply::Nack { number, seen } => format!("Nack {}, saw {}", label_number(number), label_number(seen)),
        Reply::WrongKind => "invalid reply".to_owned(),
    }
}

/// Formats a proposal briefly, as in `(2, 0)=v101`.
pub(super) fn label_proposal(proposal: Proposal) -> String {
    format!("{}={:?}", label_number(proposal.number), Named(proposal.value_id))
}

/// Formats a number briefly, as in `(2, 0)`.
pub(super) fn label_number(number: Number) -> String {
    format!("({}, {})", number.round, number.proposer)
}
