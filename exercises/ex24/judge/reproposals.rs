//! One sequence number that is prepared in several views. Random schedules rarely get this far.
//!
//! Replicas 0 to 2 are honest. The traitor completes whichever quorum hides the most.

use ex24_protocol::{ReplicaId, RequestId, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Search, State, Verdict, shrink};

use crate::judge::group::agree;
use crate::judge::messages::{FIRST, FOUR, Proposal};
use crate::judge::progress;
use crate::judge::traitors::{HONEST, request_view_with_the_traitor, set_of, traitor_votes};

/// The request proposed after a view change.
pub const AFTERWARDS: RequestId = 7;

/// Each pair of honest replicas that forms a quorum with the traitor.
const HONEST_PAIRS: [[ReplicaId; 2]; 3] = [[0, 1], [0, 2], [1, 2]];

/// A script in which two views propose different requests as number 1.
pub struct Conflict {
    pub script: Vec<Step>,
    /// The request that must be executed.
    pub winner: RequestId,
}

/// R17: a new view repeats the request that was prepared in the highest view.
pub fn new_view_reproposes_the_latest_prepared_request(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = all_conflicts().into_iter().map(|conflict| conflict.script);
    let verdict = property.every(shrink::never(scripts), agree);
    let verdict = property.require_progress(verdict, progress::group_executes());

    let search = Search {
        prefixes: vec![prepare_at_replica_0_only(FIRST)],
        depth: 2,
        scripts: 80,
    };
    verdict.and_then(|| property.explore(search, next_views, agree))
}

/// Returns the state of the search after `case`, whose moves each run the next view.
fn next_views(case: &Case<'_, Script>) -> State<Step> {
    let script: Vec<Step> = case.steps().map(|(_, step, _)| step.clone()).collect();
    let has_left_view_0 = script.contains(&suspect(0));
    let moves = if has_left_view_0 {
        runs_of_view_2()
    } else {
        runs_of_view_1()
    };

    // Proofs are not observable, so no two scripts count as the same state.
    State::new(format!("{script:?}"), moves)
}

/// Returns the ways in which view 1 can begin, and prepare number 1 at one or two replicas.
fn runs_of_view_1() -> Vec<Vec<Step>> {
    const NEW_REQUEST: RequestId = 2;

    let mut runs = Vec::new();
    for heard in HONEST_PAIRS {
        // Only replica 0 has a proof for the request of view 0.
        let request_id = if heard.contains(&0) {
            FIRST.request_id
        } else {
            NEW_REQUEST
        };
        let proposal = FIRST.in_view(1).with_request(request_id);

        for backup in [0, 2] {
            for helped in [&[backup][..], &[primary(1)], &[backup, primary(1)]] {
                let mut run = begin_view(1, heard);
                run.push(propose(primary(1), NEW_REQUEST));
                run.extend(prepare_at(helped, proposal, backup));
                runs.push(run);
            }
        }
    }
    runs
}

/// Returns the ways in which view 2 can begin. All messages of view 2 arrive.
fn runs_of_view_2() -> Vec<Vec<Step>> {
    let mut runs = Vec::new();
    for heard in HONEST_PAIRS {
        let mut run = begin_view(2, heard);
        run.extend([propose(primary(2), AFTERWARDS), deliver_all()]);
        runs.push(run);
    }
    runs
}

/// Returns the conflicts in both orders, so that choosing by request or by digest fails one order.
pub fn all_conflicts() -> Vec<Conflict> {
    let mut all = conflicts(1, 2);
    all.extend(conflicts(2, 1));
    all
}

/// Returns scripts in which view 0 proposes `older_id` as number 1, and view 1 proposes `newer_id`.
fn conflicts(older_id: RequestId, newer_id: RequestId) -> Vec<Conflict> {
    let older = FIRST.with_request(older_id);
    let newer = FIRST.in_view(1).with_request(newer_id);

    // View 1 begins without the proof of replica 0.
    let mut start = prepare_at_replica_0_only(older);
    start.extend(begin_view(1, [1, 2]));
    start.push(propose(primary(1), newer_id));

    // The primary of view 2 must choose between the proofs of two replicas.
    let primary_picks_the_older_proof = [start.clone(), prepare_at(&[1, 2], newer, 2), last_view(2, [0, 1])];
    // Only replica 0 can report the newer request.
    let replica_keeps_the_older_proof = [start.clone(), prepare_at(&[0, 1], newer, 0), last_view(2, [0, 2])];

    // The traitor leads view 3, which never begins.
    let skip_view_3 = HONEST.map(suspect).to_vec();
    let proof_of_the_same_request_is_not_renewed = [
        start,
        prepare_at(&[1], newer, 2),
        begin_view(2, [0, 2]),
        prepare_at(&[0, 2], older.in_view(2), 0),
        skip_view_3,
        last_view(4, [0, 1]),
    ];

    vec![
        Conflict {
            script: primary_picks_the_older_proof.concat(),
            winner: newer_id,
        },
        Conflict {
            script: replica_keeps_the_older_proof.concat(),
            winner: newer_id,
        },
        Conflict {
            script: proof_of_the_same_request_is_not_renewed.concat(),
            winner: older_id,
        },
    ]
}

fn primary(view: u64) -> ReplicaId {
    FOUR.primary(view) as ReplicaId
}

/// Returns steps in which all replicas request `view`. Its primary receives the dossiers of the
/// traitor and of the replicas in `heard`.
fn begin_view(view: u64, heard: [ReplicaId; 2]) -> Vec<Step> {
    let mut steps = request_view_with_the_traitor(&HONEST, view);
    steps.extend(heard.map(|signer| deliver(signer, primary(view))));
    steps
}

/// Like [`begin_view`], but all messages arrive afterwards, and the primary proposes a new request.
fn last_view(view: u64, heard: [ReplicaId; 2]) -> Vec<Step> {
    let mut steps = begin_view(view, heard);
    steps.extend([deliver_all(), propose(primary(view), AFTERWARDS), deliver_all()]);
    steps
}

/// Returns steps in which replica 0 makes a `proposal` of view 0, and is alone in preparing it.
fn prepare_at_replica_0_only(proposal: Proposal) -> Vec<Step> {
    let mut steps = vec![propose(0, proposal.request_id)];
    steps.extend(prepare_at(&[0], proposal, 1));
    steps
}

/// Returns steps in which the primary that made `proposal` exchanges messages with `backup` only.
/// The `helped` replicas also get the traitor's votes, and so prepare the request. If both replicas
/// are helped, they execute the request.
fn prepare_at(helped: &[ReplicaId], proposal: Proposal, backup: ReplicaId) -> Vec<Step> {
    let primary = primary(proposal.view);

    let mut steps = vec![deliver(primary, backup)];
    steps.extend(traitor_votes(set_of(helped), proposal));
    steps.extend([deliver(backup, primary), deliver(primary, backup)]);
    steps
}
