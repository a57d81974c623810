//! Hand-written message sequences for one PBFT replica, in a group of four unless stated.
//!
//! They avoid behaviour that the statement leaves open: repeated proposals, votes for a future
//! view, and progress that depends on a replica that has voted twice.

use ex24_protocol::{ALTERED, EMPTY, LONG, Message, RequestId, Step, steps::*};

use crate::judge::votes::ballot;

/// The view, sequence number and request of a proposal.
pub type Proposal = (u64, u64, RequestId);

/// The replica that receives the messages of most scripts. It leads views 2 and 6.
pub const SUBJECT: u64 = 2;

/// The number of replicas.
const GROUP_SIZE: u32 = 4;

pub fn proposal((view, seq, request_id): Proposal) -> Message {
    Message::PrePrepare(view, seq, request_id, request_id)
}

pub fn proposed(it: Proposal) -> Step {
    receive(it.0 % 4, proposal(it))
}

fn prepare_by(from: u64, (view, seq, request_id): Proposal) -> Step {
    receive(from, Message::Prepare(ballot(view, seq, request_id, from)))
}

fn commit_by(from: u64, (view, seq, request_id): Proposal) -> Step {
    receive(from, Message::Commit(ballot(view, seq, request_id, from)))
}

/// Returns the votes with which replica 2 executes a proposal of replica 0 or 1.
pub fn finish(it: Proposal) -> Vec<Step> {
    vec![
        prepare_by(3, it),
        commit_by(0, it),
        executed(),
        commit_by(3, it),
        executed(),
    ]
}

/// Returns a valid dossier.
pub fn dossier(view: u64, from: u64, proven: &[Proposal]) -> Vec<Message> {
    let mut messages = vec![Message::ViewChange(
        view,
        from,
        proven.iter().map(|it| (it.1, it.2)).collect(),
    )];
    for &(view, seq, request_id) in proven {
        let backups = (from..).map(|id| id % 4).filter(|id| *id != view % 4).take(2);
        messages.push(proposal((view, seq, request_id)));
        messages.extend(backups.map(|id| Message::Prepare(ballot(view, seq, request_id, id))));
    }
    messages
}

/// Returns a `NewView` for replica 2, in which replica 3 proves `proven`.
pub fn new_view(view: u64, proven: &[Proposal], carried: &[RequestId]) -> Step {
    let dossiers = [dossier(view, 0, &[]), dossier(view, 1, &[]), dossier(view, 3, proven)];
    on_new_view(
        view % 4,
        view,
        dossiers.concat(),
        (1..)
            .zip(carried)
            .map(|(seq, request_id)| proposal((view, seq, *request_id)))
            .collect(),
    )
}

pub fn on_replica(id: u64, parts: &[Vec<Step>]) -> Vec<Step> {
    [vec![new_replica(id, GROUP_SIZE)], parts.concat()].concat()
}

/// Returns scripts for view 0.
pub fn normal_case() -> Vec<Vec<Step>> {
    let (first, second) = ((0, 1, 1), (0, 2, LONG));
    let mut scripts = vec![
        // The primary's own messages come back to it.
        on_replica(
            0,
            &[vec![
                submit(1),
                submit(LONG),
                proposed(first),
                prepare_by(1, first),
                prepare_by(2, first),
                commit_by(0, first),
                commit_by(1, first),
                executed(),
                commit_by(2, first),
                executed(),
                submit(EMPTY),
                submit(3),
            ]],
        ),
        on_replica(0, &[(1..100).map(submit).collect()]),
        // The `PrePrepare` or the `Prepare` arrives last.
        on_replica(
            SUBJECT,
            &[vec![submit(5)], finish(first), vec![proposed(first), executed()]],
        ),
        on_replica(
            SUBJECT,
            &[vec![
                proposed(first),
                commit_by(0, first),
                commit_by(1, first),
                commit_by(3, first),
                executed(),
                prepare_by(3, first),
                executed(),
            ]],
        ),
        // A conflicting proposal replaces nothing, before or after execution.
        on_replica(
            SUBJECT,
            &[
                vec![
                    proposed(second),
                    proposed((0, 2, LONG + 1)),
                    proposed((0, 1, EMPTY)),
                    proposed(first),
                ],
                finish(second),
                finish((0, 1, EMPTY)),
                vec![
                    proposed((0, 2, 3)),
                    prepare_by(1, second),
                    commit_by(1, second),
                    executed(),
                ],
            ],
        ),
    ];
    let forged = [
        (1, proposal((0, 1, 2))),
        (4, proposal((0, 1, 2))),
        (0, Message::PrePrepare(0, 1, 1, ALTERED)),
        (0, Message::PrePrepare(0, 1, EMPTY, 1)),
        (0, Message::PrePrepare(0, 1, LONG, LONG + 1)),
        (0, proposal((1 << 32, 1, 2))),
    ];
    scripts.extend(
        forged.map(|(from, message)| {
            on_replica(SUBJECT, &[vec![receive(from, message), proposed(first)], finish(first)])
        }),
    );
    // Votes that do not count: the signer, what it votes for, and the `replica_id`. The last two
    // signers become replica 1 in 8 and 32 bits.
    let invalid = [
        (1, (0, 1, ALTERED), 1),
        (1, (0, 2, 1), 1),
        (1, (0, (1 << 32) + 1, 1), 1),
        (1, (4, 1, 1), 1),
        (1, first, 3),
        (0, first, 3),
        (0, first, 0),
        (4, first, 4),
        (257, first, 257),
        ((1 << 32) + 1, first, (1 << 32) + 1),
    ];
    for (from, (view, seq, request_id), name) in invalid {
        let bad = [Message::Prepare, Message::Commit]
            .map(|kind| receive(from, kind(ballot(view, seq, request_id, name))))
            .to_vec();
        scripts.push(on_replica(
            SUBJECT,
            &[vec![proposed(first)], bad.clone(), finish(first)],
        ));
        scripts.push(on_replica(SUBJECT, &[bad, vec![proposed(first)], finish(first)]));
    }
    // A `Commit` is no substitute for a `Prepare`, and the replica's own vote counts once.
    scripts.push(on_replica(
        SUBJECT,
        &[vec![
            proposed(first),
            prepare_by(2, first),
            commit_by(0, first),
            prepare_by(1, first),
            commit_by(2, first),
            executed(),
        ]],
    ));
    // The larger group has more replicas than a `u64` has bits.
    for faults in [2, 23] {
        let voters = || (faults + 1..=3 * faults).rev();
        let prepares = voters().flat_map(|from| [prepare_by(from, first), prepare_by(from, first)]);
        let commits = voters().flat_map(|from| [commit_by(from, first), commit_by(from, first), executed()]);
        scripts.push(
            [new_replica(SUBJECT, 3 * faults as u32 + 1), proposed(first)]
                .into_iter()
                .chain(prepares)
                .chain(commits)
                .collect(),
        );
    }
    scripts
}

/// Returns a script whose last proposal is 100 ahead of the executed requests.
pub fn sliding_window() -> Vec<Step> {
    let history = (1..=30)
        .map(|request_id| (0, u64::from(request_id), request_id))
        .flat_map(|it| [proposed(it), prepare_by(3, it), commit_by(0, it), commit_by(3, it)]);
    on_replica(SUBJECT, &[history.collect(), vec![executed(), proposed((0, 130, 130))]])
}

/// Returns a script in which a backup prepares as many requests as it must accept without executing
/// one, and then has to prove them all.
pub fn full_window() -> Vec<Step> {
    let window: RequestId = 100;
    let prepared = (1..=window)
        .map(|request_id| (0, u64::from(request_id), request_id))
        .flat_map(|it| [proposed(it), prepare_by(3, it)]);
    on_replica(SUBJECT, &[prepared.collect(), vec![request_view_change()]])
}

/// Returns dossiers of replica 3 for `view` that claim request 1 as number 1 but do not count.
fn invalid_dossiers(view: u64) -> Vec<Vec<Message>> {
    let valid = dossier(view, 3, &[(0, 1, 1)]);
    let votes = [
        (0, 1, 1, 3),
        (0, 1, 1, 0),
        (0, 1, 1, 4),
        (0, 1, 2, 1),
        (0, 2, 1, 1),
        (1, 1, 1, 2),
    ];
    let edits = votes
        .map(|(view, seq, request_id, from)| (3, Message::Prepare(ballot(view, seq, request_id, from))))
        .into_iter()
        .chain([
            (1, Message::PrePrepare(0, 1, 2, 1)),
            (1, Message::Prepare(ballot(0, 1, 1, 0))),
            (0, Message::ViewChange(view, 3, vec![(1, 2)])),
            (0, Message::ViewChange(view, 3, vec![(1, 1), (2, 1)])),
            (0, Message::ViewChange(view + 4, 3, vec![(1, 1)])),
            (0, Message::ViewChange(view - 1, 3, vec![(1, 1)])),
            (0, Message::ViewChange(view, 4, vec![(1, 1)])),
            (0, Message::ViewChange(view, 0, vec![(1, 1)])),
        ]);
    let edited = edits.map(|(at, message)| {
        let mut messages = valid.clone();
        messages[at] = message;
        messages
    });
    edited.chain([0, 1, 3].map(|len| valid[..len].to_vec())).collect()
}

/// Returns steps in which replica 2 requests `count` more views, the last being `view`, and
/// receives its own dossier.
pub fn await_view(count: usize, view: u64) -> Vec<Step> {
    [
        vec![request_view_change(); count],
        vec![on_view_change(SUBJECT, dossier(view, SUBJECT, &[]))],
    ]
    .concat()
}

fn report(view: u64, from: u64, proven: &[Proposal]) -> Step {
    on_view_change(from, dossier(view, from, proven))
}

/// Returns scripts in which a primary receives a dossier that does not count, then one that does.
/// The latter proves the same request, so a primary may keep a genuine proof from the former.
pub fn rejected_dossiers() -> Vec<Vec<Step>> {
    let invalid = invalid_dossiers(2)
        .into_iter()
        .map(|messages| on_view_change(3, messages));
    let others = [report(2, 1, &[]), report(2, 4, &[])];
    let script = |step| {
        on_replica(
            SUBJECT,
            &[
                await_view(2, 2),
                vec![
                    report(2, 1, &[]),
                    step,
                    status(),
                    report(2, 0, &[(0, 1, 1)]),
                    status(),
                    submit(7),
                ],
            ],
        )
    };
    let mut scripts: Vec<_> = invalid.chain(others).map(script).collect();
    // Two different dossiers of one replica, and a quorum at a replica that is not the primary.
    scripts.push(on_replica(
        SUBJECT,
        &[
            await_view(2, 2),
            vec![report(2, 3, &[]), report(2, 3, &[(0, 1, 1)]), status()],
        ],
    ));
    scripts.push(on_replica(
        SUBJECT,
        &[await_view(1, 1), vec![report(1, 0, &[]), report(1, 3, &[]), status()]],
    ));
    scripts
}

/// Returns scripts in which a backup receives an invalid `NewView`, then a valid one.
pub fn rejected_new_views() -> Vec<Vec<Step>> {
    let script = |step| {
        let valid = new_view(5, &[], &[]);
        on_replica(SUBJECT, &[vec![step, status(), proposed((0, 3, 3)), valid, status()]])
    };
    invalid_new_views().into_iter().map(script).collect()
}

/// Returns scripts in which a backup receives an invalid `NewView`, then a proposal of that view.
pub fn proposals_after_invalid_new_views() -> Vec<Vec<Step>> {
    let script = |step| on_replica(SUBJECT, &[vec![step, proposed((5, 4, 4))]]);
    invalid_new_views().into_iter().map(script).collect()
}

/// Returns messages for view 5 that replica 2 must ignore.
fn invalid_new_views() -> Vec<Step> {
    let with = |last: Vec<Message>| [dossier(5, 0, &[]), dossier(5, 1, &[]), last].concat();
    let mut invalid = Vec::new();
    for messages in invalid_dossiers(5) {
        for carried in [vec![], vec![proposal((5, 1, 1))]] {
            invalid.push(on_new_view(1, 5, with(messages.clone()), carried));
        }
    }
    let valid = with(dossier(5, 3, &[(0, 1, 1)]));
    let carried = [
        (3, proposal((5, 1, 1))),
        (1, proposal((1, 1, 1))),
        (1, proposal((5, 2, 1))),
        (1, Message::PrePrepare(5, 1, 2, 1)),
        (1, Message::PrePrepare(5, 1, 1, 2)),
    ];
    invalid.extend(carried.map(|(from, message)| on_new_view(from, 5, valid.clone(), vec![message])));
    let wrong: [&[RequestId]; 5] = [&[EMPTY], &[2, 1], &[EMPTY, EMPTY], &[EMPTY, 1, 2], &[EMPTY, 1, EMPTY]];
    invalid.extend(wrong.map(|carried| new_view(5, &[(0, 2, 1)], carried)));
    let rivals = [
        dossier(5, 0, &[(0, 1, 1)]),
        dossier(5, 1, &[(1, 1, 2)]),
        dossier(5, 3, &[(0, 1, 1)]),
    ];
    invalid.push(on_new_view(1, 5, rivals.concat(), vec![proposal((5, 1, 1))]));
    invalid
}

/// Returns scripts with a repeated or outdated view change.
pub fn late_views() -> Vec<Vec<Step>> {
    vec![
        // A backup, and then a primary, has given up on the view by the time it could begin.
        on_replica(
            SUBJECT,
            &[vec![
                request_view_change(),
                request_view_change(),
                new_view(1, &[], &[]),
                status(),
                proposed((1, 1, 1)),
            ]],
        ),
        on_replica(
            SUBJECT,
            &[
                await_view(2, 2),
                vec![
                    request_view_change(),
                    report(2, 0, &[]),
                    report(2, 1, &[]),
                    report(2, 3, &[]),
                    status(),
                ],
            ],
        ),
        on_replica(
            SUBJECT,
            &[
                vec![
                    new_view(5, &[], &[]),
                    proposed((5, 1, 2)),
                    new_view(5, &[(0, 1, 1)], &[1]),
                    new_view(1, &[], &[]),
                    status(),
                    proposed((1, 2, 3)),
                    proposed((5, 1, 3)),
                ],
                finish((5, 1, 2)),
            ],
        ),
        on_replica(
            SUBJECT,
            &[
                await_view(2, 2),
                vec![
                    report(2, 0, &[]),
                    report(2, 1, &[]),
                    submit(1),
                    report(2, 3, &[]),
                    report(2, 0, &[]),
                    report(2, 1, &[]),
                    submit(2),
                ],
            ],
        ),
    ]
}

/// Returns scripts that carry requests through one or more view changes.
pub fn view_changes() -> Vec<Vec<Step>> {
    let (old, new) = ((0, 1, 1), (1, 1, 1));
    let prepared = |it| vec![proposed(it), prepare_by(3, it)];
    let leave = || vec![request_view_change(), status()];
    let mut scripts = vec![
        // Votes of view 0 do not count in view 1.
        on_replica(
            SUBJECT,
            &[
                prepared(old),
                vec![
                    commit_by(3, old),
                    new_view(1, &[old], &[1]),
                    prepare_by(1, old),
                    proposed((1, 1, 2)),
                ],
                finish(new),
                leave(),
            ],
        ),
        // An executed request is prepared again but not executed again.
        on_replica(
            SUBJECT,
            &[
                vec![proposed(old)],
                finish(old),
                leave(),
                vec![new_view(1, &[old, (0, 4, 2)], &[1, EMPTY, EMPTY, 2])],
                finish(new),
                finish((1, 4, 2)),
                finish((1, 2, EMPTY)),
                finish((1, 3, EMPTY)),
                leave(),
            ],
        ),
        // A proof outlives views in which it is not renewed. An unprepared request is not claimed.
        on_replica(
            SUBJECT,
            &[
                prepared((0, 2, 1)),
                vec![proposed((0, 3, 3))],
                leave(),
                vec![prepare_by(3, (0, 3, 3))],
                leave(),
                vec![new_view(5, &[(0, 2, 1)], &[EMPTY, 1])],
                leave(),
            ],
        ),
        on_replica(
            SUBJECT,
            &[prepared(old), vec![new_view(1, &[], &[])], prepared((1, 1, 2)), leave()],
        ),
        on_replica(
            SUBJECT,
            &[
                (1..=18)
                    .flat_map(|request_id| prepared((0, u64::from(request_id), request_id)))
                    .collect(),
                leave(),
            ],
        ),
        // A primary that returns does not continue its old numbering.
        on_replica(
            SUBJECT,
            &[
                vec![submit(9)],
                await_view(2, 2),
                vec![report(2, 0, &[]), report(2, 1, &[]), submit(1), submit(2), submit(3)],
                await_view(4, 6),
                vec![
                    report(6, 0, &[(2, 1, 1)]),
                    report(6, 1, &[]),
                    submit(4),
                    prepare_by(0, (6, 1, 1)),
                    prepare_by(1, (6, 1, 1)),
                    new_view(7, &[(6, 1, 1)], &[1]),
                    status(),
                    submit(5),
                ],
            ],
        ),
        on_replica(
            SUBJECT,
            &[
                await_view(2, 2),
                vec![report(2, 0, &[(0, 70, LONG)]), report(2, 1, &[old]), submit(4)],
            ],
        ),
    ];
    for view in [256, (1 << 32) + 1] {
        scripts.push(on_replica(
            SUBJECT,
            &[vec![new_view(view, &[old], &[1])], finish((view, 1, 1)), leave()],
        ));
    }
    for (older, newer) in [(1, 2), (2, 1), (1, EMPTY)] {
        for [a, b] in [[0, 3], [3, 0]] {
            let mut reports = vec![
                report(2, a, &[(0, 1, older), (0, 3, 3)]),
                report(2, b, &[(1, 1, newer), (1, 2, 4)]),
            ];
            reports.rotate_left(usize::from(a > b));
            scripts.push(on_replica(
                SUBJECT,
                &[await_view(2, 2), reports, vec![status(), submit(5)]],
            ));
        }
    }
    // Seven replicas need five dossiers.
    scripts.push(
        [
            vec![new_replica(SUBJECT, 7)],
            await_view(2, 2),
            (3..7).map(|from| report(2, from, &[])).collect(),
        ]
        .concat(),
    );
    scripts
}
