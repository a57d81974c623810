//! Converts the results of the API to the types of the protocol.

use ex12::{ConsensusResult, Phase1Message, Phase2Message, ProposalNumber, Value};
use ex12_protocol::{Decision, EMPTY, Number, Proposal, RawValue, Reply, UNKNOWN, ValueId, Vote};

pub(super) fn number(number: ProposalNumber) -> Number {
    Number {
        round: number.round,
        proposer: number.proposer_id,
    }
}

/// Returns the ID that stands for these bytes, or [`UNKNOWN`] if no ID does.
pub(super) fn value(value: &Value) -> ValueId {
    let bytes = &value.0;
    if bytes.is_empty() {
        return EMPTY;
    }
    decimal_id(bytes).or_else(|| raw_id(bytes)).unwrap_or(UNKNOWN)
}

fn decimal_id(bytes: &[u8]) -> Option<ValueId> {
    std::str::from_utf8(bytes).ok()?.parse().ok()
}

fn raw_id(bytes: &[u8]) -> Option<ValueId> {
    let (&last, filling) = bytes.split_last()?;
    let fill = *filling.first()?;
    let repeats = u32::try_from(filling.len()).ok()?;

    let is_uniform = filling == vec![fill; filling.len()];
    is_uniform.then(|| RawValue { fill, repeats, last }.id())
}

pub(super) fn proposal(proposal_number: ProposalNumber, proposed: &Value) -> Proposal {
    Proposal {
        number: number(proposal_number),
        value_id: value(proposed),
    }
}

pub(super) fn reply(message: &Phase1Message) -> Reply {
    match message {
        Phase1Message::Promise {
            proposal: promised,
            accepted,
        } => Reply::Promise {
            number: number(*promised),
            accepted: accepted.as_ref().map(|(number, value)| proposal(*number, value)),
        },
        Phase1Message::Nack {
            proposal: refused,
            highest_seen,
        } => Reply::Nack {
            number: number(*refused),
            seen: number(*highest_seen),
        },
        _ => Reply::WrongKind,
    }
}

pub(super) fn vote(message: &Phase2Message) -> Vote {
    match message {
        Phase2Message::Accepted { proposal } => Vote::Accepted(number(*proposal)),
        Phase2Message::Rejected { .. } => Vote::Rejected,
        _ => Vote::WrongKind,
    }
}

pub(super) fn decision(result: ConsensusResult) -> Decision {
    match result {
        ConsensusResult::Chosen(chosen) => Decision::Chosen(value(&chosen)),
        ConsensusResult::Conflict(rival) => Decision::Conflict(number(rival)),
        _ => Decision::NoQuorum,
    }
}
