//! Systematic search over schedules of three nodes, in which each step connects one node with one
//! other node.

use std::collections::BTreeMap;

use ex27_protocol::{NodeIndex, Role, Script, Step, steps::*};
use judge::{PropertyRunner, Search, State, Verdict, Violation};

use crate::judge::Case;
use crate::judge::cluster::{N1, N2, N3, NOBODY, Nodes, involved_nodes, reaching, schedules};

const NODES: [NodeIndex; 3] = [N1, N2, N3];

/// The steps that a search tries in each state.
#[derive(Clone, Copy, PartialEq)]
enum Moves {
    /// Candidacies, commands and snapshots.
    Basic,
    /// Also heartbeats and late requests of leaders.
    WithLateRequests,
}

/// Checks `predicate` exhaustively for the first five steps, and then from deep states.
pub fn explore(property: &mut PropertyRunner<Script>, predicate: fn(&Case<'_>) -> Result<(), Violation>) -> Verdict {
    let from_the_start = Search {
        prefixes: vec![first_election()],
        depth: 4,
        scripts: 4000,
    };

    let mut prefixes = property.sample(schedules(3), 2);
    prefixes.extend(deep_states());
    let from_deep_states = Search {
        prefixes,
        depth: 3,
        scripts: 1000,
    };

    property
        .explore(from_the_start, |case| final_state(case, Moves::Basic), predicate)
        .and_then(|| {
            property.explore(
                from_deep_states,
                |case| final_state(case, Moves::WithLateRequests),
                predicate,
            )
        })
}

/// Returns the first election. By symmetry, n1 is the candidate and reaches n2.
fn first_election() -> Vec<Step> {
    vec![new_cluster(3), campaign(N1, reaching(&[N2]))]
}

/// Returns schedules that lead to states which a short search does not reach.
fn deep_states() -> [Vec<Step>; 3] {
    // Figure 8 of the Raft paper.
    let two_leaders_have_written_index_1 = vec![
        propose(N1, NOBODY),
        campaign(N3, reaching(&[N2])),
        campaign(N3, reaching(&[N2])),
        propose(N3, NOBODY),
    ];
    let follower_lacks_compacted_entries = vec![
        propose(N1, reaching(&[N2])),
        propose(N1, reaching(&[N2])),
        take_snapshot(N1),
        propose(N1, NOBODY),
    ];
    let deposed_leader_conflicts_with_a_snapshot = vec![
        propose(N1, NOBODY),
        propose(N1, NOBODY),
        campaign(N2, reaching(&[N3])),
        propose(N2, reaching(&[N3])),
        take_snapshot(N2),
    ];

    let continuations = [
        two_leaders_have_written_index_1,
        follower_lacks_compacted_entries,
        deposed_leader_conflicts_with_a_snapshot,
    ];
    continuations.map(|steps| [first_election(), steps].concat())
}

/// Returns the observed state at the end of a script, with the moves to try from that state.
fn final_state(case: &Case<'_>, moves: Moves) -> State<Step> {
    let mut nodes = Nodes::new();
    // Votes are not observable. The candidate that last raised a node's term stands in for them.
    let mut votes = BTreeMap::<NodeIndex, NodeIndex>::new();

    for (_, step, response) in case.steps() {
        for state in involved_nodes(response).unwrap_or_default() {
            let previous_state = nodes.insert(state.node, state.clone());
            let previous_term = previous_state.map_or(0, |previous| previous.term);

            if let Step::campaign { node: candidate, .. } = step
                && state.term != previous_term
            {
                votes.insert(state.node, *candidate);
            }
        }
    }

    let next_steps = next_steps(&nodes, moves);
    let single_step_moves: Vec<Vec<Step>> = next_steps.into_iter().map(|step| vec![step]).collect();
    State::new((nodes, votes), single_step_moves)
}

/// Returns the steps that may change the state of `nodes`.
fn next_steps(nodes: &Nodes, moves: Moves) -> Vec<Step> {
    let mut steps = Vec::new();
    for node in NODES {
        let leads = nodes.get(&node).is_some_and(|state| state.role == Role::Leader);
        let has_committed = nodes.get(&node).is_some_and(|state| state.commit > 0);

        for other in NODES.into_iter().filter(|other| *other != node) {
            let reach = reaching(&[other]);
            steps.push(if leads {
                propose(node, reach)
            } else {
                campaign(node, reach)
            });

            if leads && moves == Moves::WithLateRequests {
                steps.extend([send_heartbeat(node, reach), redeliver(node, other, 1)]);
            }
        }

        if has_committed {
            steps.push(take_snapshot(node));
        }
    }
    steps
}
