//! Rebuilds the state of a cluster's nodes after each step, from the changes that the driver
//! reports.

use ex02_protocol::{Entry, NodeUpdate, Response, Role, Script, Step, Vote, node_name};
use judge::{Case, Violation};

/// The observed state of a node. The default is the state of a new node.
#[derive(Clone, Default, Hash)]
pub struct Node {
    pub role: Role,
    pub term: u64,
    pub commit: u64,
    pub log: Vec<Entry>,
    /// All entries that the node has applied.
    pub applied: Vec<Entry>,
}

impl Node {
    fn update(&mut self, update: &NodeUpdate) {
        self.role = update.state.role;
        self.term = update.state.term;
        self.commit = update.state.commit;
        self.applied.extend(&update.applied);

        if let Some(change) = &update.log {
            self.log.truncate(change.kept);
            self.log.extend(&change.entries);
        }
    }

    /// Returns the entry at `index`, which starts at 1.
    pub fn entry_at(&self, index: u64) -> Option<Entry> {
        let offset = usize::try_from(index.checked_sub(1)?).ok()?;
        self.log.get(offset).copied()
    }
}

/// A node that a step has changed.
pub struct Change<'a> {
    /// The name of the node in reports.
    pub name: String,
    pub before: Node,
    pub after: &'a Node,
}

/// A cluster step and its effect.
pub struct Transition<'a> {
    /// The index of the step.
    pub at: usize,
    pub step: &'a Step,
    /// All nodes after the step, by their index.
    pub nodes: &'a [Node],
    pub changes: Vec<Change<'a>>,
    /// The votes that were granted.
    pub votes: &'a [Vote],
}

/// Calls `check` after each step that has called the nodes of a cluster, until `check` fails.
pub fn for_each_transition(
    case: &Case<'_, Script>,
    mut check: impl FnMut(&Transition<'_>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let mut nodes = Vec::new();

    for (at, step, response) in case.steps() {
        if let Step::cluster { size } = step {
            nodes = vec![Node::default(); usize::from(size.nodes())];
        }
        if nodes.is_empty() {
            continue;
        }

        let (updates, votes): (&[NodeUpdate], &[Vote]) = match response {
            Response::campaign(effects)
            | Response::replicate(effects)
            | Response::arrive_late(effects)
            | Response::heal(effects) => (&effects.nodes, &effects.votes),
            Response::propose(proposal) => (&proposal.nodes, &[]),
            _ => continue,
        };

        let old_nodes = apply_updates(&mut nodes, updates);
        let mut changes = Vec::new();
        for (index, before) in old_nodes {
            let name = node_name(index);
            let after = &nodes[usize::from(index)];
            changes.push(Change { name, before, after });
        }

        check(&Transition {
            at,
            step,
            nodes: &nodes,
            changes,
            votes,
        })?;
    }
    Ok(())
}

/// Updates `nodes`. Returns the index and the old state of each updated node.
fn apply_updates(nodes: &mut [Node], updates: &[NodeUpdate]) -> Vec<(u8, Node)> {
    let mut old_nodes = Vec::new();
    for update in updates {
        if let Some(node) = nodes.get_mut(usize::from(update.node)) {
            old_nodes.push((update.node, node.clone()));
            node.update(update);
        }
    }
    old_nodes
}

/// Calls `check` with the index of each step and each node that the step has changed, until `check`
/// fails.
pub fn for_each_change(
    case: &Case<'_, Script>,
    mut check: impl FnMut(usize, &Change<'_>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    for_each_transition(case, |transition| {
        for change in &transition.changes {
            check(transition.at, change)?;
        }
        Ok(())
    })
}
