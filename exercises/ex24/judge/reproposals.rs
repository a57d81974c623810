//! One sequence number that is prepared in several views. Random schedules rarely get this far.
//!
//! Replicas 0 to 2 are honest. The traitor completes whichever quorum hides the most.

use ex24_protocol::{Name, ReplicaId, ReplicaSet, RequestId, Script, Step, TraitorMessage, steps::*};
use judge::{Case, PropertyRunner, Search, State, Verdict, shrink};

use crate::judge::group::{ALL, agree};
use crate::judge::progress::About;

/// The request proposed after a view change.
pub const AFTERWARDS: RequestId = 7;

/// R13: a new view repeats the request that was prepared in the highest view.
pub fn new_view_reproposes_the_latest_prepared_request(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(
        shrink::never(all_conflicts().into_iter().map(|(script, _)| script)),
        agree,
    );
    let verdict = property.require_progress(verdict, About::Agreement.progress());
    let prefixes = vec![[vec![propose(0, 1)], prepare_at(0b1, 0, 1, 1)].concat()];
    verdict.and_then(|| {
        property.explore(
            Search {
                prefixes,
                depth: 2,
                scripts: 80,
            },
            next_views,
            agree,
        )
    })
}

/// Returns the ways in which the next view can begin and prepare number 1.
fn next_views(case: &Case<'_, Script>) -> State<Step> {
    let script: Vec<&Step> = case.steps().map(|(_, step, _)| step).collect();
    let in_view_0 = !script.contains(&&suspect(0));
    let mut moves = Vec::new();
    for heard in [[0, 1], [0, 2], [1, 2]] {
        if in_view_0 {
            // Only replica 0 has a proof for request 1.
            let request_id = if heard.contains(&0) { 1 } else { 2 };
            for (backup, helped) in [(0, 0b001), (0, 0b010), (0, 0b011), (2, 0b100), (2, 0b010), (2, 0b110)] {
                moves.push(
                    [
                        enter(1, heard),
                        vec![propose(1, 2)],
                        prepare_at(helped, 1, backup, request_id),
                    ]
                    .concat(),
                );
            }
        } else {
            moves.push([enter(2, heard), vec![propose(2, 3), deliver_all()]].concat());
        }
    }
    // Proofs are not observable, so no two scripts count as the same state.
    State::new(format!("{script:?}"), moves)
}

/// Returns scripts in which view 0 proposes `first` and view 1 `second` as number 1, each with the
/// request that gets executed.
fn conflicts(first: RequestId, second: RequestId) -> [(Vec<Step>, RequestId); 3] {
    // Replica 0 alone prepares `first`, and view 1 begins without its proof.
    let start = [
        vec![propose(0, first)],
        prepare_at(0b1, 0, 1, first),
        enter(1, [1, 2]),
        vec![propose(1, second)],
    ]
    .concat();
    let script = |middle: &[Vec<Step>], last_view, heard| {
        let end = vec![deliver_all(), propose(primary(last_view), AFTERWARDS), deliver_all()];
        [start.clone(), middle.concat(), enter(last_view, heard), end].concat()
    };
    let first_again = [
        prepare_at(0b10, 1, 2, second),
        enter(2, [0, 2]),
        prepare_at(0b101, 2, 0, first),
        // The traitor leads view 3, which never begins.
        (0..3).map(suspect).collect(),
    ];
    [
        // The primary of view 2 must choose between the proofs of two replicas.
        (script(&[prepare_at(0b110, 1, 2, second)], 2, [0, 1]), second),
        // Only replica 0 can report `second`, so it must have replaced its earlier proof.
        (script(&[prepare_at(0b11, 1, 0, second)], 2, [0, 2]), second),
        // It must also replace the proof when it prepares the same request again.
        (script(&first_again, 4, [0, 1]), first),
    ]
}

fn primary(view: u64) -> ReplicaId {
    (view % 4) as ReplicaId
}

/// Returns steps in which all replicas request `view`. Its primary receives the dossiers of the
/// traitor and of the replicas in `heard`.
fn enter(view: u64, heard: [ReplicaId; 2]) -> Vec<Step> {
    let empty_dossier = lie(0, ALL, TraitorMessage::ViewChange(Name::Own, view, None));
    let dossiers = heard.map(|from| deliver(from, primary(view)));
    (0..3).map(suspect).chain([empty_dossier]).chain(dossiers).collect()
}

/// Returns steps in which the primary of `view` exchanges messages with `backup` only. The replicas
/// in `helped` also get the traitor's votes and prepare the request; if both do, they execute it.
fn prepare_at(helped: ReplicaSet, view: u64, backup: ReplicaId, request_id: RequestId) -> Vec<Step> {
    vec![
        deliver(primary(view), backup),
        lie(0, helped, TraitorMessage::Prepare(Name::Own, view, 1, request_id)),
        lie(0, helped, TraitorMessage::Commit(Name::Own, view, 1, request_id)),
        deliver(backup, primary(view)),
        deliver(primary(view), backup),
    ]
}

/// Returns the conflicts in both orders, so that choosing by request or by digest fails one.
pub fn all_conflicts() -> Vec<(Vec<Step>, RequestId)> {
    [conflicts(1, 2), conflicts(2, 1)].concat()
}
