//! Systematic search from states that random schedules seldom reach.

use std::collections::BTreeSet;

use ex02_protocol::{NodeIndex, Role, Script, Size, Step, steps::*};
use judge::{Case, PropertyRunner, Search, State, Verdict, Violation};

use crate::judge::cluster::{Nodes, follow};
use crate::judge::{N1, N2, N3, N4, N5, reaching};

type Predicate<'a> = &'a dyn Fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Explores elections among five nodes, after n1 has fallen one vote short. n1 and n2 compete.
pub fn elections(property: &mut PropertyRunner<Script>, predicate: Predicate<'_>) -> Verdict {
    let prefixes = vec![vec![cluster(Size::Five), delay(N1, N3), campaign(N1, reaching(&[N2]))]];
    let moves = |node, leads: bool| match node {
        N1 | N2 if !leads => {
            let campaigns = [reaching(&[]), reaching(&[N3]), reaching(&[N3, N4]), reaching(&[N4, N5])]
                .map(|reach| vec![campaign(node, reach)]);
            campaigns.into()
        }
        N3 => vec![vec![arrive_late(N1, N3)]],
        _ => Vec::new(),
    };
    property.explore(
        Search {
            prefixes,
            depth: 3,
            scripts: 200,
        },
        |case| expand(case, moves),
        predicate,
    )
}

/// Explores elections and replication among three nodes whose logs differ.
pub fn replication(property: &mut PropertyRunner<Script>, predicate: Predicate<'_>) -> Verdict {
    let start = [cluster(Size::Three), campaign(N1, reaching(&[N2, N3])), propose(N1)];
    let deep: [&[Step]; 2] = [
        // Figure 8 of the paper: n1 leads again, while n3 holds a newer entry at index 1.
        &[
            campaign(N3, reaching(&[N2])),
            propose(N3),
            replicate(N1, reaching(&[N2])),
            campaign(N1, reaching(&[N2])),
            replicate(N1, reaching(&[N2])),
        ],
        // A deposed leader has the longest log, and its successor has committed an entry.
        &[
            propose(N1),
            campaign(N2, reaching(&[N3])),
            propose(N2),
            replicate(N2, reaching(&[N3])),
        ],
    ];
    let prefixes = deep.map(|steps| [&start, steps].concat()).into();
    let moves = |node, leads| {
        let mut moves = Vec::new();
        for reach in (N1..=N3).filter(|other| *other != node).map(|other| reaching(&[other])) {
            if leads {
                moves.push(vec![replicate(node, reach)]);
                moves.push(vec![propose(node), replicate(node, reach)]);
            } else {
                // The first attempt may only reveal the current term.
                moves.push(vec![campaign(node, reach); 2]);
            }
        }
        moves
    };
    property.explore(
        Search {
            prefixes,
            depth: 3,
            scripts: 250,
        },
        |case| expand(case, moves),
        predicate,
    )
}

/// Returns the observed state, with the `moves` of n1 to n3 given whether each leads.
fn expand(case: &Case<'_, Script>, moves: fn(NodeIndex, bool) -> Vec<Vec<Step>>) -> State<Step> {
    let (mut nodes, mut votes) = (Nodes::new(), BTreeSet::new());
    let _ = follow(case, |transition| {
        nodes.clone_from(transition.now);
        votes.extend(
            transition
                .votes
                .iter()
                .map(|vote| (vote.term, vote.voter, vote.candidate)),
        );
        Ok(())
    });
    let leads = |node| nodes.get(&node).is_some_and(|node| node.role == Role::Leader);
    State::new(
        (&nodes, votes),
        (N1..=N3).flat_map(|node| moves(node, leads(node))).collect(),
    )
}
