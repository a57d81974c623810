//! Checks of view changes that a traitor forges. Each check attacks a group, and most also attack a
//! single replica.

use ex24_protocol::{ForgedView, Name, RequestId, Script, Step, TraitorMessage, Traitors, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::group::never_execute;
use crate::judge::messages::{FIRST, Proposal};
use crate::judge::progress;
use crate::judge::refusals::tolerating_invalid_messages;
use crate::judge::replica::check_scripts;
use crate::judge::reproposals::AFTERWARDS;
use crate::judge::scenarios::invalid_view_changes;
use crate::judge::traitors::{ALL, HONEST, change_view, traitor_proposes, traitor_sends};

/// A request that no valid view proposes as number 1.
const INVENTED: RequestId = 2;

/// R12, R13: a dossier with an unproven claim does not count.
pub fn view_change_with_an_unproven_claim_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut attack = vec![traitor_sends(
        ALL,
        TraitorMessage::ViewChange(Name::Own, 1, Some(INVENTED)),
    )];
    attack.extend(change_view(&[1, 2, 3]));
    attack.extend([propose(1, AFTERWARDS), deliver_all()]);

    let claim_is_believed = [vec![group(1, Traitors::First)], attack.clone()];
    let votes_for_another_request_prove_it = [vec![group(1, Traitors::First), traitor_proposes(ALL, FIRST)], attack];
    let scripts = [claim_is_believed.concat(), votes_for_another_request_prove_it.concat()];

    let verdict = property.every_unless_panic(scripts, |case| never_execute(case, INVENTED, "it was never prepared"));
    property.require_progress(verdict, progress::primary_begins_a_new_view())
}

/// R12: a view starts only with valid dossiers from `2f + 1` distinct replicas.
pub fn new_view_needs_a_quorum_of_view_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = tolerating_invalid_messages(property, |property| {
        let scripts = requests_without_a_quorum();
        property
            .cases(48)
            .forall(scripts, |case| never_execute(case, AFTERWARDS, "view 1 lacks a quorum"))
    });

    let verdict = property.require_progress(verdict, progress::primary_begins_a_new_view());
    verdict.and_then(|| check_scripts(property, invalid_view_changes::invalid_dossier_counts()))
}

/// Generates scripts in which only one honest replica and the traitor request view 1, the traitor
/// under several names. The primary of view 1 then proposes a request.
fn requests_without_a_quorum() -> impl Strategy<Value = Vec<Step>> {
    let forged_names = vec((0..9_u8).prop_map(Name::Of), 0..6);

    (select(&HONEST), forged_names).prop_map(|(honest_replica, mut names)| {
        names.insert(0, Name::Own);

        let mut script = vec![group(1, Traitors::Last)];
        for name in names {
            script.push(traitor_sends(ALL, TraitorMessage::ViewChange(name, 1, None)));
        }
        script.extend(change_view(&[honest_replica]));
        script.extend([propose(1, AFTERWARDS), deliver_all()]);
        script.extend([traitor_sends(ALL, TraitorMessage::Agree), deliver_all()]);
        script
    })
}

/// R13: a `NewView` is ignored unless it has a quorum of valid dossiers and carries over exactly
/// the requests that they prove.
pub fn invalid_new_view_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let forgeries = [
        ForgedView::Forgets,
        ForgedView::Replaces(INVENTED),
        ForgedView::Alone,
        ForgedView::Repeats,
        ForgedView::Invents,
        ForgedView::Reuses,
    ];
    let verdict = property.every_unless_panic(forgeries.map(propose_in_a_forged_view), |case| {
        never_execute(case, AFTERWARDS, "its view began with an invalid NewView")
    });

    let verdict = property.require_progress(verdict, progress::backup_follows_a_new_view());
    verdict.and_then(|| check_scripts(property, invalid_view_changes::invalid_new_view_is_followed()))
}

/// Returns a script in which a group executes one request and requests view 1. The traitor, replica
/// 1, then sends a `NewView` with this `forgery`, and proposes [`AFTERWARDS`] as number 2.
fn propose_in_a_forged_view(forgery: ForgedView) -> Vec<Step> {
    // The dossiers for view 1 are reused for view 5, which replica 1 leads too.
    let view = if forgery == ForgedView::Reuses { 5 } else { 1 };
    let proposal = Proposal {
        view,
        seq: 2,
        request_id: AFTERWARDS,
    };

    let mut script = vec![group(1, Traitors::Second), propose(0, FIRST.request_id), deliver_all()];
    script.extend(change_view(&[0, 2, 3]));
    script.extend([
        forge_new_view(view, forgery),
        traitor_proposes(ALL, proposal),
        deliver_all(),
    ]);
    script
}
