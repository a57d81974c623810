//! Converts the arguments of steps to the types of the API.

use ex12::{ProposalNumber, Value};
use ex12_protocol::{EMPTY, Number, Proposal, RawValue, ValueId};

pub(super) fn number(number: Number) -> ProposalNumber {
    ProposalNumber {
        round: number.round,
        proposer_id: number.proposer,
    }
}

/// Returns the bytes that `value_id` stands for.
pub(super) fn value(value_id: ValueId) -> Value {
    if let Some(RawValue { fill, repeats, last }) = RawValue::from_id(value_id) {
        return Value([vec![fill; repeats as usize], vec![last]].concat());
    }

    match value_id {
        EMPTY => Value(Vec::new()),
        _ => Value(value_id.to_string().into_bytes()),
    }
}

/// Returns `proposal` in the form in which a promise reports it.
pub(super) fn proposal(proposal: Proposal) -> (ProposalNumber, Value) {
    (number(proposal.number), value(proposal.value_id))
}
