//! Compares one PBFT replica with the reference on the fixed scripts. Unlike the safety checks,
//! these checks also reject a missing action.

use ex24_protocol::{Message, Response, Script};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::scenarios::{invalid_view_changes, view_changes};

/// R17, R16: a replica enters a view exactly with a quorum of valid dossiers, and runs the three
/// phases in each view.
pub fn a_view_change_completes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        view_changes::carried_requests(),
        view_changes::late_views(),
        invalid_view_changes::invalid_dossier_counts(),
        invalid_view_changes::invalid_new_view_changes_the_state(),
    ];
    property.every(shrink::never(scripts.concat()), acts_like_the_reference)
}

/// Compares each response with the reference's, except where the statement leaves a choice.
fn acts_like_the_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, actual) in case.steps() {
        match (&case.expected()[at], actual) {
            (Response::request_view_change(expected), Response::request_view_change(actual)) => {
                check_dossier(at, expected, actual)?;
            }
            (expected, _) => ensure!(expected == actual, case.wrong_response(at)),
        }
    }
    Ok(())
}

/// Compares the `actual` dossier with the reference's. A dossier may have more claims and proofs,
/// and may omit the replica's own votes.
fn check_dossier(at: usize, expected: &[Message], actual: &[Message]) -> Result<(), Violation> {
    let Some((header, proofs)) = expected.split_first() else {
        return Ok(());
    };
    let Message::ViewChange(_, own_id, _) = header else {
        return Ok(());
    };

    let Some(actual_header) = actual.first() else {
        return Err(Violation::new(at, format!("{header:?}"), "[]"));
    };
    ensure!(
        claims_at_least(actual_header, header),
        Violation::new(at, format!("{header:?}"), format!("{actual_header:?}"))
    );

    for message in proofs {
        let is_own_vote = matches!(message, Message::Prepare(vote) if vote.from == *own_id);
        ensure!(
            is_own_vote || actual.contains(message),
            Violation::new(at, format!("a dossier with {message:?}"), format!("{actual:?}"))
        );
    }
    Ok(())
}

/// Returns whether both messages are a `ViewChange` of the same replica for the same view, and
/// `actual` has all checkpoints of `expected`.
fn claims_at_least(actual: &Message, expected: &Message) -> bool {
    let Message::ViewChange(view, signer, claims) = actual else {
        return false;
    };
    let Message::ViewChange(expected_view, expected_signer, expected_claims) = expected else {
        return false;
    };

    let has_all_claims = expected_claims.iter().all(|claim| claims.contains(claim));
    view == expected_view && signer == expected_signer && has_all_claims
}
