//! Systematic search over schedules in which each step connects one node with one other.

use std::collections::BTreeMap;

use ex27_protocol::{NodeIndex, Role, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Search, State, Verdict, Violation};
use proptest::prelude::Just;

use crate::judge::cluster::{N1, N2, N3, NOBODY, Nodes, follow, reaching, schedule};

/// Checks `predicate` on three nodes: exhaustively for five steps, then from deep states.
pub fn explore(
    property: &mut PropertyRunner<Script>,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    // By symmetry, n1 starts the first election and reaches n2.
    let elected = vec![cluster(3), campaign(N1, reaching(&[N2]))];
    let deep: [&[Step]; 3] = [
        // Two leaders have written different entries at index 1, as in figure 8 of the paper.
        &[
            propose(N1, NOBODY),
            campaign(N3, reaching(&[N2])),
            campaign(N3, reaching(&[N2])),
            propose(N3, NOBODY),
        ],
        // n3 lacks entries that the leader has compacted.
        &[
            propose(N1, reaching(&[N2])),
            propose(N1, reaching(&[N2])),
            take_snapshot(N1),
            propose(N1, NOBODY),
        ],
        // The log of a deposed leader conflicts with its successor's snapshot.
        &[
            propose(N1, NOBODY),
            propose(N1, NOBODY),
            campaign(N2, reaching(&[N3])),
            propose(N2, reaching(&[N3])),
            take_snapshot(N2),
        ],
    ];
    let mut prefixes = property.sample(schedule(Just(3)), 2);
    prefixes.extend(deep.map(|steps| [&elected, steps].concat()));
    let shallow = Search {
        prefixes: vec![elected],
        depth: 4,
        scripts: 4000,
    };
    let deep = Search {
        prefixes,
        depth: 3,
        scripts: 1000,
    };
    property
        .explore(shallow, |case| expand(case, false), &predicate)
        .and_then(|| property.explore(deep, |case| expand(case, true), &predicate))
}

/// Returns the observed state and its moves, which include late requests if `redelivers`.
fn expand(case: &Case<'_, Script>, redelivers: bool) -> State<Step> {
    let mut nodes = Nodes::new();
    // Votes are not observable. The candidate that last raised a node's term stands in for them.
    let mut votes = BTreeMap::<NodeIndex, NodeIndex>::new();
    let _ = follow(case, |transition| {
        for (was, now) in transition.changes() {
            if let Step::campaign { node, .. } = transition.step
                && was.term != now.term
            {
                votes.insert(now.node, *node);
            }
            nodes.insert(now.node, now.clone());
        }
        Ok(())
    });
    let mut moves = Vec::new();
    for node in 0..3 {
        let leads = nodes.get(&node).is_some_and(|view| view.role == Role::Leader);
        for other in (0..3).filter(|other| *other != node) {
            let step = if leads { propose } else { campaign };
            moves.push(vec![step(node, 1 << other)]);
            if redelivers && leads {
                moves.extend([vec![send_heartbeat(node, 1 << other)], vec![again(node, other, 1)]]);
            }
        }
        if nodes.get(&node).is_some_and(|view| view.commit > 0) {
            moves.push(vec![take_snapshot(node)]);
        }
    }
    State::new((nodes, votes), moves)
}
