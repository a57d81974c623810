//! Keeps a panic on a message that must be ignored from capping the mark.
//!
//! Such a replica casts no wrong vote. Ordinary checks report the panic.

use ex24_protocol::{Message, Phase, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::certificates::certificate;
use crate::judge::messages::{FIRST, FOUR, NON_MEMBER, backup_with_prepares};

/// Runs `check`, and skips the scripts that panic if one of a few invalid messages does.
pub fn tolerating_invalid_messages(
    property: &mut PropertyRunner<Script>,
    check: impl FnOnce(&mut PropertyRunner<Script>) -> Verdict,
) -> Verdict {
    property.tolerating_panics(&invalid_messages(), check)
}

/// Returns short scripts with the invalid messages that most often cause a panic.
pub fn invalid_messages() -> Vec<Vec<Step>> {
    let mut votes = backup_with_prepares(FOUR, &[NON_MEMBER]);
    votes.push(commit(FIRST.vote(NON_MEMBER)));

    let unproven_claim = Message::ViewChange(1, 3, vec![FIRST.claim()]);
    let from_non_member = Message::ViewChange(1, NON_MEMBER, Vec::new());
    let dossiers = vec![
        on_view_change(3, vec![unproven_claim]),
        on_view_change(3, vec![from_non_member.clone()]),
    ];

    let too_few_dossiers = vec![Message::ViewChange(1, 1, Vec::new()), from_non_member];
    let new_view = vec![FOUR.create(2), on_new_view(1, 1, too_few_dossiers, Vec::new())];

    let unsigned = certificate(Phase::Prepare, 1, 1, &[]);
    let signed_by_non_member = certificate(Phase::Prepare, 1, 1, &[0, 1, NON_MEMBER]);
    let mut certificates = Vec::new();
    for justify in [None, Some(unsigned), Some(signed_by_non_member)] {
        certificates.push(process(Phase::PreCommit, 1, 1, justify));
    }

    vec![votes, dossiers, new_view, certificates]
}
