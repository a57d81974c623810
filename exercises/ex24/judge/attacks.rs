//! Scripts for one PBFT replica that only critical checks use, since a refusal is always allowed.

use ex24_protocol::{Message, RequestId, Step, steps::*};

use crate::judge::scenarios::{self, SUBJECT, await_view, dossier, finish, new_view, on_replica, proposal, proposed};
use crate::judge::votes::ballot;

/// A request that no valid message names.
const RIVAL: RequestId = 99;

/// Returns scripts that bring a replica into some state, and deliver messages that must change
/// nothing. Rival proposals and a dossier then show what it still knows.
pub fn ignored_messages() -> Vec<Vec<Step>> {
    let first = (0, 1, 1);
    let executed_first = [vec![proposed(first)], finish(first)].concat();
    let carry_first = vec![new_view(1, &[first], &[1])];
    let mut scripts = vec![
        on_replica(SUBJECT, &[vec![proposed(first)]]),
        on_replica(SUBJECT, &[vec![request_view_change()]]),
        on_replica(SUBJECT, &[carry_first.clone(), vec![request_view_change()]]),
        on_replica(SUBJECT, &[executed_first, carry_first]),
    ];
    scripts.extend(scenarios::late_views());
    scripts.extend(scenarios::view_changes());

    scripts.into_iter().map(with_ignored_messages).collect()
}

fn with_ignored_messages(mut steps: Vec<Step>) -> Vec<Step> {
    // No script reaches these views. Replica 1 leads view 9, and the subject leads view 10.
    let quorum = [0, 1, 3].map(|from| dossier(9, from, &[])).concat();
    steps.extend([
        on_new_view(1, 9, dossier(9, 1, &[]), vec![]),
        on_new_view(3, 9, quorum.clone(), vec![]),
        on_new_view(1, 9, quorum, vec![proposal((9, 1, RIVAL))]),
        on_view_change(3, dossier(10, 3, &[])),
    ]);

    for view in [0, 1, 5] {
        steps.extend([proposed((view, 1, RIVAL)), proposed((view, 2, RIVAL + 1))]);
    }
    steps.push(request_view_change());
    steps
}

/// Returns scripts in which replica 3 has proof of request 1 from view 0, and attaches a proposal of
/// view 3 that nobody voted for. Request 2, prepared in view 1, must still be carried over.
pub fn unproven_proposals() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for request_id in [1, RIVAL] {
        // The proposal comes before or after the genuine proof.
        for position in [1, 4] {
            let dossiers = |view| {
                let mut padded = dossier(view, 3, &[(0, 1, 1)]);
                padded.insert(position, proposal((3, 1, request_id)));
                [dossier(view, 0, &[(1, 1, 2)]), padded]
            };

            let [honest, padded] = dossiers(6);
            let reports = vec![on_view_change(0, honest), on_view_change(3, padded)];
            scripts.push(on_replica(SUBJECT, &[await_view(6, 6), reports]));

            let quorum = [dossiers(7).concat(), dossier(7, 1, &[])].concat();
            let forged = on_new_view(3, 7, quorum, vec![proposal((7, 1, request_id))]);
            scripts.push(on_replica(SUBJECT, &[vec![forged]]));
        }
    }
    scripts
}

/// Returns scripts for a group of seven in which a proof, or a `NewView`, has four votes of the five
/// that it needs. In a group of four, `f + 1` and `2f` are the same number.
pub fn one_vote_short() -> Vec<Vec<Step>> {
    let short_proof = |view| {
        let mut messages = vec![Message::ViewChange(view, 6, vec![(1, 1)]), proposal((0, 1, 1))];
        messages.extend([3, 4, 6].map(|from| Message::Prepare(ballot(0, 1, 1, from))));
        messages
    };

    let mut primary = await_view(2, 2);
    primary.extend([3, 4, 5].map(|from| on_view_change(from, dossier(2, from, &[]))));
    primary.push(on_view_change(6, short_proof(2)));

    let four = [1, 3, 4, 5].map(|from| dossier(1, from, &[])).concat();
    let five = [four.clone(), short_proof(1)].concat();
    let lacks_a_dossier = vec![on_new_view(1, 1, four, vec![]), proposed((1, 1, 1))];
    let lacks_a_prepare = vec![on_new_view(1, 1, five, vec![proposal((1, 1, 1))])];

    let in_group_of_seven = |steps| [vec![new_replica(SUBJECT, 7)], steps].concat();
    [primary, lacks_a_dossier, lacks_a_prepare]
        .map(in_group_of_seven)
        .to_vec()
}
