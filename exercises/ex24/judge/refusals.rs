//! Keeps a panic on a message that must be ignored from capping the mark.
//!
//! Such a replica casts no wrong vote. Ordinary checks report the panic.

use ex24_protocol::{Message, Phase, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::hotstuff::certificate;
use crate::judge::votes::{after_pre_prepare, ballot};

/// An ID outside the group of four.
const NON_MEMBER: u64 = 200;

/// Runs `check`, and skips the scripts that panic if one of a few invalid messages does.
pub fn tolerating_invalid_messages(
    property: &mut PropertyRunner<Script>,
    check: impl FnOnce(&mut PropertyRunner<Script>) -> Verdict,
) -> Verdict {
    property.tolerating_panics(&invalid_messages(), check)
}

fn invalid_messages() -> Vec<Vec<Step>> {
    let mut votes = after_pre_prepare(1, &[NON_MEMBER], 1);
    votes.push(commit(ballot(0, 1, 1, NON_MEMBER)));

    let view_change = |from, claims| Message::ViewChange(1, from, claims);
    let dossiers = vec![
        on_view_change(3, vec![view_change(3, vec![(1, 1)])]),
        on_view_change(3, vec![view_change(NON_MEMBER, vec![])]),
    ];
    let new_view = vec![
        new_replica(2, 4),
        on_new_view(
            1,
            1,
            vec![view_change(1, vec![]), view_change(NON_MEMBER, vec![])],
            vec![],
        ),
    ];

    let signed_by = |signers| Some(certificate(Phase::Prepare, 1, 1, signers));
    let certificates = [None, signed_by(&[]), signed_by(&[0, 1, NON_MEMBER])];
    let certificates = certificates.map(|justify| process(Phase::PreCommit, 1, 1, justify));

    vec![votes, dossiers, new_view, certificates.to_vec()]
}
