//! Guards against vacuous passes by replicas that never reply, execute or change views.
//!
//! In each script every replica votes, so the script also succeeds if the quorum is too large.

use ex24_protocol::{Message, Response, Script, Traitors, steps::*};
use judge::Progress;

use crate::judge::group::{changed_logs, has_request};
use crate::judge::messages::{FIRST, FOUR, PRIMARY};
use crate::judge::traitors::{ALL, traitor_proposes, traitor_votes};

/// Requires that some replica executes the request of a traitor that follows the protocol.
pub fn group_executes() -> Progress<'static, Script> {
    let mut script = vec![group(1, Traitors::First), traitor_proposes(ALL, FIRST)];
    for _ in 0..2 {
        script.extend(traitor_votes(ALL, FIRST));
        script.push(deliver_all());
    }

    let complaint = "the request is not executed although all replicas vote for it";
    Progress::new(&script, complaint, |response| {
        let logs = changed_logs(response);
        logs.iter().any(|(_, log)| has_request(log, FIRST.request_id))
    })
}

/// Requires that the primary of view 0 proposes a request.
pub fn primary_proposes() -> Progress<'static, Script> {
    Progress::new(
        &[FOUR.create(PRIMARY), submit(1)],
        "the primary proposes nothing",
        |response| matches!(response, Response::submit(Some(_))),
    )
}

/// Requires that the primary of view 1 begins its view.
pub fn primary_begins_a_new_view() -> Progress<'static, Script> {
    let mut script = vec![FOUR.create(1), request_view_change()];
    for signer in FOUR.members() {
        script.push(on_view_change(signer, vec![request_for_view_1(signer)]));
    }

    let complaint = "the primary does not begin view 1 although all replicas have requested it";
    Progress::new(&script, complaint, |response| {
        matches!(response, Response::on_view_change(Some(_)))
    })
}

/// Requires that a backup votes in view 1.
pub fn backup_follows_a_new_view() -> Progress<'static, Script> {
    let dossiers = FOUR.members().into_iter().map(request_for_view_1).collect();
    let script = [
        FOUR.create(2),
        request_view_change(),
        on_new_view(FOUR.primary(1), 1, dossiers, Vec::new()),
        FOUR.deliver(FIRST.in_view(1)),
    ];

    let complaint = "the backup does not vote in view 1 although all replicas have requested it";
    Progress::new(
        &script,
        complaint,
        |response| matches!(response, Response::receive(sent) if !sent.is_empty()),
    )
}

fn request_for_view_1(signer: u64) -> Message {
    Message::ViewChange(1, signer, Vec::new())
}
