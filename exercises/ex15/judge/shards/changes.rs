//! Reads the calls of `assign` and `rebalance` from a script, each with the owners around it.

use std::collections::{BTreeMap, BTreeSet};

use ex15_protocol::{Move, Node, Response, Script, Step};
use judge::Case;

/// The owner of each shard, by the number of the shard.
pub type Owners = [Option<Node>];

/// A call of `assign` or `rebalance`, after which the script reads the owners.
pub struct Change<'a> {
    /// The index of the call. The next step reads the owners.
    pub at: usize,
    pub nodes: &'a [u64],
    /// The moves that `rebalance` has returned. `None` for `assign`.
    pub moves: Option<&'a [Move]>,
    /// The owners before the call, if the script reads them.
    pub before: Option<&'a Owners>,
    pub after: &'a Owners,
}

impl Change<'_> {
    pub fn is_rebalance(&self) -> bool {
        self.moves.is_some()
    }
}

/// A call of `rebalance`, before and after which the script reads the owners.
pub struct Rebalance<'a> {
    /// The index of the call.
    pub at: usize,
    pub nodes: &'a [u64],
    pub moves: &'a [Move],
    pub before: &'a Owners,
    pub after: &'a Owners,
}

/// Returns the changes in a script, apart from the changes that only shrinking produces: those with
/// an empty or repetitive list of nodes, and all of them if the script does not create its shards.
pub fn changes<'a>(case: &Case<'a, Script>) -> Vec<Change<'a>> {
    if !creates_its_shards(case) {
        return Vec::new();
    }
    let owners_by_step: Vec<_> = case.steps().map(|(_, _, response)| owners_in(response)).collect();

    let mut changes = Vec::new();
    for (at, step, response) in case.steps() {
        let (Step::assign { ids } | Step::rebalance { ids }) = step else {
            continue;
        };
        let Some(&Some(after)) = owners_by_step.get(at + 1) else {
            continue;
        };
        let moves = match response {
            Response::rebalance(moves) => Some(moves.as_slice()),
            _ => None,
        };

        if is_valid_node_list(ids) {
            changes.push(Change {
                at,
                nodes: ids,
                moves,
                before: owners_by_step[at - 1],
                after,
            });
        }
    }
    changes
}

/// Returns the [`changes`] that are calls of `assign`.
pub fn assignments<'a>(case: &Case<'a, Script>) -> Vec<Change<'a>> {
    let mut assignments = changes(case);
    assignments.retain(|change| !change.is_rebalance());
    assignments
}

/// Returns the [`changes`] that are calls of `rebalance`, and before which the owners are known.
pub fn rebalances<'a>(case: &Case<'a, Script>) -> Vec<Rebalance<'a>> {
    let mut rebalances = Vec::new();
    for change in changes(case) {
        if let Some(moves) = change.moves
            && let Some(before) = change.before
        {
            rebalances.push(Rebalance {
                at: change.at,
                nodes: change.nodes,
                moves,
                before,
                after: change.after,
            });
        }
    }
    rebalances
}

/// Returns whether the script begins by creating the `ShardManager` .
fn creates_its_shards(case: &Case<'_, Script>) -> bool {
    matches!(case.steps().next(), Some((_, Step::shards { .. }, _)))
}

fn owners_in(response: &Response) -> Option<&Owners> {
    match response {
        Response::owners(owners) => Some(owners),
        _ => None,
    }
}

/// Returns whether `nodes` is not empty, and names no node twice.
fn is_valid_node_list(nodes: &[u64]) -> bool {
    !nodes.is_empty() && BTreeSet::from_iter(nodes).len() == nodes.len()
}

/// Returns the number of shards that each of the `nodes` owns, from the most to the fewest.
pub fn descending_loads(owners: &Owners, nodes: &[u64]) -> Vec<usize> {
    let mut load_by_owner = BTreeMap::<u64, usize>::new();
    for &Node(owner) in owners.iter().flatten() {
        *load_by_owner.entry(owner).or_default() += 1;
    }

    let mut loads = Vec::new();
    for node in nodes {
        loads.push(load_by_owner.get(node).copied().unwrap_or(0));
    }
    loads.sort_unstable();
    loads.reverse();
    loads
}
