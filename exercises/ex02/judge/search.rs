//! Systematic search from states that random schedules seldom reach.

use std::collections::BTreeSet;

use ex02_protocol::{NodeIndex, Role, Script, Size, Step, Vote, steps::*};
use judge::{Case, PropertyRunner, Search, State, Verdict};

use crate::judge::cluster::for_each_transition;
use crate::judge::comparison::Property;
use crate::judge::getters::{SKIP_COMMIT_INDEX, skipping};
use crate::judge::{N1, N2, N3, N4, N5, reaching};

/// The number of moves after a prefix.
const DEPTH: u32 = 3;
/// The nodes that make moves.
const ACTORS: [NodeIndex; 3] = [N1, N2, N3];

/// Returns the moves of a node that has a role. A move has one or more steps.
type Moves = fn(NodeIndex, Role) -> Vec<Vec<Step>>;

/// Explores elections among five nodes, after n1 has fallen one vote short.
pub fn explore_elections(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let deciding_request_is_delayed = vec![cluster(Size::Five), delay(N1, N3), campaign(N1, reaching(&[N2]))];
    let search = Search {
        prefixes: vec![skipping(SKIP_COMMIT_INDEX, deciding_request_is_delayed)],
        depth: DEPTH,
        scripts: 200,
    };
    property.explore(search, |case| final_state(case, election_moves), holds)
}

/// Returns the moves of a node: n1 and n2 campaign among different voters, and n3 receives the
/// delayed request of n1.
fn election_moves(node: NodeIndex, role: Role) -> Vec<Vec<Step>> {
    if node == N3 {
        return vec![vec![arrive_late(N1, N3)]];
    }

    let mut moves = Vec::new();
    if role != Role::Leader {
        for voters in [reaching(&[]), reaching(&[N3]), reaching(&[N3, N4]), reaching(&[N4, N5])] {
            moves.push(vec![campaign(node, voters)]);
        }
    }
    moves
}

/// Explores elections and replication among three nodes whose logs differ.
pub fn explore_replication(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let first_entry = vec![
        cluster(Size::Three),
        watch_logs(),
        campaign(N1, reaching(&[N2, N3])),
        propose(N1),
    ];

    // Figure 8 of the paper: n1 leads again, while n3 holds a newer entry at index 1.
    let old_entry_reaches_a_majority = vec![
        campaign(N3, reaching(&[N2])),
        propose(N3),
        replicate(N1, reaching(&[N2])),
        campaign(N1, reaching(&[N2])),
        replicate(N1, reaching(&[N2])),
    ];
    let deposed_leader_has_the_longest_log = vec![
        propose(N1),
        campaign(N2, reaching(&[N3])),
        propose(N2),
        replicate(N2, reaching(&[N3])),
    ];

    let search = Search {
        prefixes: vec![
            [first_entry.clone(), old_entry_reaches_a_majority].concat(),
            [first_entry, deposed_leader_has_the_longest_log].concat(),
        ],
        depth: DEPTH,
        scripts: 250,
    };
    property.explore(search, |case| final_state(case, replication_moves), holds)
}

/// Returns the moves of a node towards each other node. A leader replicates, with or without a new
/// command, and any other node campaigns.
fn replication_moves(node: NodeIndex, role: Role) -> Vec<Vec<Step>> {
    let mut moves = Vec::new();
    for other in ACTORS {
        if other == node {
            continue;
        }

        let reach = reaching(&[other]);
        if role == Role::Leader {
            moves.push(vec![replicate(node, reach)]);
            moves.push(vec![propose(node), replicate(node, reach)]);
        } else {
            // The first attempt may only reveal the current term.
            moves.push(vec![campaign(node, reach); 2]);
        }
    }
    moves
}

/// Returns the state at the end of a script, which consists of the nodes and all votes so far,
/// together with the moves that the actors have in that state.
fn final_state(case: &Case<'_, Script>, moves_of: Moves) -> State<Step> {
    let mut nodes = Vec::new();
    let mut votes = BTreeSet::<Vote>::new();
    // The closure never fails.
    let _ = for_each_transition(case, |transition| {
        nodes = transition.nodes.to_vec();
        votes.extend(transition.votes);
        Ok(())
    });

    let mut moves = Vec::new();
    for actor in ACTORS {
        let role = nodes.get(usize::from(actor)).map_or(Role::Follower, |node| node.role);
        moves.extend(moves_of(actor, role));
    }
    State::new((nodes, votes), moves)
}
