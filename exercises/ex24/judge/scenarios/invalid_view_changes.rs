//! Fixed scripts with dossiers and `NewView` messages that must be ignored.

use ex24_protocol::{EMPTY, Message, RequestId, Step, steps::*};

use super::{await_view, dossier, new_view, on_subject, proposed, report};
use crate::judge::messages::{FIRST, FOUR, PRIMARY, Proposal, pre_prepares};

/// The view of the invalid `NewView` messages, and its primary.
const FORGED_VIEW: u64 = 5;
const FORGER: u64 = 1;

/// Returns dossiers of replica 3 for `view` that claim [`FIRST`] but do not count.
fn invalid_dossiers(view: u64) -> Vec<Vec<Message>> {
    let header = Message::ViewChange(view, 3, vec![FIRST.claim()]);
    let proposal = FIRST.pre_prepare();
    let own_vote = Message::Prepare(FIRST.vote(3));
    let other_vote = Message::Prepare(FIRST.vote(1));

    let wrong_votes = [
        FIRST.vote(3),
        FIRST.vote(PRIMARY),
        FIRST.vote(FOUR.size()),
        FIRST.with_request(2).vote(1),
        FIRST.with_seq(2).vote(1),
        FIRST.in_view(1).vote(2),
    ];
    let wrong_proposals = [
        FIRST.with_request(2).pre_prepare_with_digest_of(1),
        Message::Prepare(FIRST.vote(PRIMARY)),
    ];
    let wrong_headers = [
        Message::ViewChange(view, 3, vec![FIRST.with_request(2).claim()]),
        Message::ViewChange(view, 3, vec![FIRST.claim(), FIRST.with_seq(2).claim()]),
        Message::ViewChange(view + FOUR.size(), 3, vec![FIRST.claim()]),
        Message::ViewChange(view - 1, 3, vec![FIRST.claim()]),
        Message::ViewChange(view, FOUR.size(), vec![FIRST.claim()]),
        Message::ViewChange(view, 0, vec![FIRST.claim()]),
    ];

    let mut dossiers = Vec::new();
    for wrong in wrong_votes {
        dossiers.push(vec![
            header.clone(),
            proposal.clone(),
            own_vote.clone(),
            Message::Prepare(wrong),
        ]);
    }
    for wrong in wrong_proposals {
        dossiers.push(vec![header.clone(), wrong, own_vote.clone(), other_vote.clone()]);
    }
    for wrong in wrong_headers {
        dossiers.push(vec![wrong, proposal.clone(), own_vote.clone(), other_vote.clone()]);
    }

    let truncated = [Vec::new(), vec![header.clone()], vec![header, proposal, own_vote]];
    dossiers.extend(truncated);
    dossiers
}

/// Returns scripts in which a primary receives a dossier that does not count, then a valid dossier.
/// Both claim the same request, so the primary may keep a genuine proof from the invalid dossier.
pub fn invalid_dossier_counts() -> Vec<Vec<Step>> {
    let repeated = report(2, 1, &[]);
    let from_non_member = report(2, FOUR.size(), &[]);
    let mut invalid_steps = vec![repeated, from_non_member];
    for messages in invalid_dossiers(2) {
        invalid_steps.push(on_view_change(3, messages));
    }

    let mut scripts = Vec::new();
    for invalid in invalid_steps {
        scripts.push(on_subject(&[
            &await_view(0, 2),
            &[report(2, 1, &[]), invalid, status()],
            &[report(2, 0, &[FIRST]), status(), submit(7)],
        ]));
    }

    let one_signer_counts_twice = on_subject(&[
        &await_view(0, 2),
        &[report(2, 3, &[]), report(2, 3, &[FIRST]), status()],
    ]);
    let backup_begins_the_view = on_subject(&[&await_view(0, 1), &[report(1, 0, &[]), report(1, 3, &[]), status()]]);
    scripts.extend([one_signer_counts_twice, backup_begins_the_view]);
    scripts
}

/// Returns scripts in which a backup receives an invalid `NewView`, then a valid `NewView`.
pub fn invalid_new_view_changes_the_state() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for invalid in invalid_new_views() {
        scripts.push(on_subject(&[
            &[invalid, status(), proposed(Proposal::numbered(3))],
            &[new_view(FORGED_VIEW, &[], &[]), status()],
        ]));
    }
    scripts
}

/// Returns scripts in which a backup receives an invalid `NewView`, then a proposal of that view.
pub fn invalid_new_view_is_followed() -> Vec<Vec<Step>> {
    let proposal = Proposal::numbered(4).in_view(FORGED_VIEW);

    let mut scripts = Vec::new();
    for invalid in invalid_new_views() {
        scripts.push(on_subject(&[&[invalid, proposed(proposal)]]));
    }
    scripts
}

/// Returns `NewView` messages for [`FORGED_VIEW`] that the subject must ignore.
fn invalid_new_views() -> Vec<Step> {
    let view = FORGED_VIEW;
    let two_dossiers = [dossier(view, 0, &[]), dossier(view, 1, &[])].concat();
    let carried = FIRST.in_view(view);
    let mut steps = Vec::new();

    for invalid in invalid_dossiers(view) {
        let dossiers = [two_dossiers.clone(), invalid].concat();
        steps.push(on_new_view(FORGER, view, dossiers.clone(), Vec::new()));
        steps.push(on_new_view(FORGER, view, dossiers, vec![carried.pre_prepare()]));
    }

    let valid_dossiers = [two_dossiers, dossier(view, 3, &[FIRST])].concat();
    let wrong_sender = on_new_view(3, view, valid_dossiers.clone(), vec![carried.pre_prepare()]);
    steps.push(wrong_sender);

    let wrong_pre_prepares = [
        carried.in_view(1).pre_prepare(),
        carried.with_seq(2).pre_prepare(),
        carried.with_request(2).pre_prepare_with_digest_of(1),
        carried.pre_prepare_with_digest_of(2),
    ];
    for wrong in wrong_pre_prepares {
        steps.push(on_new_view(FORGER, view, valid_dossiers.clone(), vec![wrong]));
    }

    // The right list is `[EMPTY, 1]`.
    let wrong_lists: [&[RequestId]; 5] = [&[EMPTY], &[2, 1], &[EMPTY, EMPTY], &[EMPTY, 1, 2], &[EMPTY, 1, EMPTY]];
    for wrong in wrong_lists {
        steps.push(new_view(view, &[FIRST.with_seq(2)], wrong));
    }

    let later = FIRST.in_view(1).with_request(2);
    let rivals = [
        dossier(view, 0, &[FIRST]),
        dossier(view, 1, &[later]),
        dossier(view, 3, &[FIRST]),
    ];
    let majority_beats_the_later_view = on_new_view(FORGER, view, rivals.concat(), vec![carried.pre_prepare()]);
    steps.push(majority_beats_the_later_view);
    steps
}

/// Returns scripts in which replica 3 proves request 1 for view 0, and attaches a proposal of view
/// 3 that nobody voted for. Request 2, which was prepared in view 1, must still be carried over.
pub fn proposal_without_votes_wins() -> Vec<Vec<Step>> {
    const LED_VIEW: u64 = 6;
    const FOLLOWED_VIEW: u64 = 7;
    const BEFORE_THE_PROOF: usize = 1;
    const AFTER_THE_PROOF: usize = 4;
    const UNPROVEN_REQUEST: RequestId = 99;

    let latest = FIRST.in_view(1).with_request(2);

    let mut scripts = Vec::new();
    for request_id in [FIRST.request_id, UNPROVEN_REQUEST] {
        for position in [BEFORE_THE_PROOF, AFTER_THE_PROOF] {
            let padded_dossier = |view| {
                let mut messages = dossier(view, 3, &[FIRST]);
                messages.insert(position, FIRST.in_view(3).with_request(request_id).pre_prepare());
                messages
            };

            let reports = [
                report(LED_VIEW, 0, &[latest]),
                on_view_change(3, padded_dossier(LED_VIEW)),
            ];
            scripts.push(on_subject(&[&await_view(0, LED_VIEW), &reports]));

            let view = FOLLOWED_VIEW;
            let dossiers = [dossier(view, 0, &[latest]), padded_dossier(view), dossier(view, 1, &[])];
            let forged = on_new_view(3, view, dossiers.concat(), pre_prepares(view, &[request_id]));
            scripts.push(on_subject(&[&[forged]]));
        }
    }
    scripts
}
