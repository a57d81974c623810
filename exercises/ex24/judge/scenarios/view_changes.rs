//! Fixed scripts with valid view changes, which may be repeated or late.

use ex24_protocol::{EMPTY, Step, steps::*};

use super::{SUBJECT, await_view, finish, new_view, on_subject, proposed, report, until_prepared};
use crate::judge::messages::{FIRST, Proposal, SEVEN};

/// Returns steps that request the next view, and check that the current view stays the same.
fn request_next_view() -> [Step; 2] {
    [request_view_change(), status()]
}

/// Returns scripts that carry requests through one or more view changes.
pub fn carried_requests() -> Vec<Vec<Step>> {
    let distant = FIRST.with_seq(70).with_request(2);
    let long_gap_is_not_filled = on_subject(&[
        &await_view(0, 2),
        &[report(2, 0, &[distant]), report(2, 1, &[FIRST]), submit(4)],
    ]);

    let mut seven_need_too_few_dossiers = vec![SEVEN.create(SUBJECT)];
    seven_need_too_few_dossiers.extend(await_view(0, 2));
    seven_need_too_few_dossiers.extend([3, 4, 5, 6].map(|signer| report(2, signer, &[])));

    vec![
        old_votes_count_in_the_new_view(),
        carried_request_is_executed_again(),
        dossier_is_truncated(),
        returning_primary_keeps_its_numbering(),
        long_gap_is_not_filled,
        seven_need_too_few_dossiers,
    ]
}

/// Returns a script with votes of view 0 for a request that view 1 carries over.
fn old_votes_count_in_the_new_view() -> Vec<Step> {
    let carried = FIRST.in_view(1);

    on_subject(&[
        &until_prepared(FIRST),
        &[FIRST.prepare_from(1), FIRST.commit_from(3), new_view(1, &[FIRST], &[1])],
        &[FIRST.prepare_from(1), proposed(carried.with_request(2))],
        &finish(carried),
        &request_next_view(),
    ])
}

/// Returns a script in which view 1 repeats an executed request, and fills a gap after it.
fn carried_request_is_executed_again() -> Vec<Step> {
    let after_gap = Proposal {
        view: 0,
        seq: 4,
        request_id: 2,
    };
    let empty = FIRST.in_view(1).with_request(EMPTY);

    on_subject(&[
        &[proposed(FIRST)],
        &finish(FIRST),
        &request_next_view(),
        &[new_view(1, &[FIRST, after_gap], &[1, EMPTY, EMPTY, 2])],
        &finish(FIRST.in_view(1)),
        &finish(after_gap.in_view(1)),
        &finish(empty.with_seq(2)),
        &finish(empty.with_seq(3)),
        &request_next_view(),
    ])
}

/// Returns a script whose dossier has more proofs than a small buffer holds.
fn dossier_is_truncated() -> Vec<Step> {
    const PROOFS: u8 = 18;

    let proposals = (1..=PROOFS).map(Proposal::numbered);
    let preparation: Vec<Step> = proposals.flat_map(until_prepared).collect();
    on_subject(&[&preparation, &request_next_view()])
}

/// Returns a script in which the subject proposes three requests in view 2, of which view 6 carries
/// over only the first.
fn returning_primary_keeps_its_numbering() -> Vec<Step> {
    let in_view_6 = FIRST.in_view(6);

    on_subject(&[
        &[submit(9)],
        &await_view(0, 2),
        &[report(2, 0, &[]), report(2, 1, &[])],
        &[submit(1), submit(2), submit(3)],
        &await_view(2, 6),
        &[report(6, 0, &[FIRST.in_view(2)]), report(6, 1, &[])],
        &[submit(4), in_view_6.prepare_from(0), in_view_6.prepare_from(1)],
        &[new_view(7, &[in_view_6], &[1]), status(), submit(5)],
    ])
}

/// Returns scripts with a repeated or outdated view change.
pub fn late_views() -> Vec<Vec<Step>> {
    let backup_enters_a_view_that_it_gave_up = on_subject(&[
        &[request_view_change(), request_view_change()],
        &[new_view(1, &[], &[]), status(), proposed(FIRST.in_view(1))],
    ]);
    let primary_begins_a_view_that_it_gave_up = on_subject(&[
        &await_view(0, 2),
        &[request_view_change()],
        &[0, 1, 3].map(|signer| report(2, signer, &[])),
        &[status()],
    ]);

    let accepted = FIRST.in_view(5).with_request(2);
    let backup_enters_a_view_again = on_subject(&[
        &[new_view(5, &[], &[]), proposed(accepted)],
        &[new_view(5, &[FIRST], &[1]), new_view(1, &[], &[]), status()],
        &[
            proposed(Proposal {
                view: 1,
                seq: 2,
                request_id: 3,
            }),
            proposed(accepted.with_request(3)),
        ],
        &finish(accepted),
    ]);
    let primary_begins_its_view_again = on_subject(&[
        &await_view(0, 2),
        &[report(2, 0, &[]), report(2, 1, &[]), submit(1)],
        &[3, 0, 1].map(|signer| report(2, signer, &[])),
        &[submit(2)],
    ]);

    vec![
        backup_enters_a_view_that_it_gave_up,
        primary_begins_a_view_that_it_gave_up,
        backup_enters_a_view_again,
        primary_begins_its_view_again,
    ]
}
