//! Random schedules of a cluster, and the observed state of its nodes after each step.

use std::collections::BTreeMap;
use std::rc::Rc;

use ex02_protocol::{Entry, NodeIndex, NodeSet, NodeUpdate, Response, Role, Script, Size, Step, Vote, steps::*};
use judge::{Case, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::{N1, N2, N3, N4, N5, reaching};

/// The last observed state of a node.
#[derive(Clone, Hash)]
pub struct Node {
    pub role: Role,
    pub term: u64,
    pub commit: u64,
    pub log: Vec<Entry>,
    /// All entries that it has applied.
    pub applied: Vec<Entry>,
}

/// The last observed states. Absent nodes are in their initial state.
pub type Nodes = BTreeMap<NodeIndex, Rc<Node>>;

/// A cluster step and its effect.
pub struct Transition<'a> {
    /// The index of the step.
    pub at: usize,
    pub step: &'a Step,
    /// The number of nodes.
    pub size: u8,
    /// The nodes before.
    pub was: &'a Nodes,
    /// The nodes after.
    pub now: &'a Nodes,
    /// The nodes that changed.
    pub views: &'a [NodeUpdate],
    /// The votes that were granted.
    pub votes: &'a [Vote],
}

impl Node {
    fn new() -> Self {
        Self {
            role: Role::Follower,
            term: 0,
            commit: 0,
            log: Vec::new(),
            applied: Vec::new(),
        }
    }

    fn see(&mut self, view: &NodeUpdate) {
        (self.role, self.term, self.commit) = (view.role, view.term, view.commit);
        if let Some(change) = &view.log {
            self.log.truncate(usize::try_from(change.after).unwrap_or(usize::MAX));
            self.log.extend(&change.entries);
        }
        self.applied.extend(&view.applied);
    }
}

impl Transition<'_> {
    /// Returns the state of a node before the step.
    pub fn before(&self, node: NodeIndex) -> Rc<Node> {
        self.was.get(&node).cloned().unwrap_or_else(|| Rc::new(Node::new()))
    }

    /// Returns each node that changed, with its states before and after.
    pub fn changed(&self) -> impl Iterator<Item = (NodeIndex, Rc<Node>, Rc<Node>)> {
        self.views
            .iter()
            .filter_map(|view| Some((view.node, self.before(view.node), self.now.get(&view.node)?.clone())))
    }
}

/// Checks `predicate` after each cluster step.
pub fn follow(
    case: &Case<'_, Script>,
    mut predicate: impl FnMut(&Transition<'_>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let (mut now, mut created) = (Nodes::new(), None);
    for (at, step, seen) in case.steps() {
        if let Step::cluster { size } = step {
            created = Some(size.nodes());
        }
        let Some(size) = created else { continue };
        let (views, votes): (&[NodeUpdate], &[Vote]) = match seen {
            Response::campaign(effects)
            | Response::replicate(effects)
            | Response::arrive_late(effects)
            | Response::stabilize(effects)
            | Response::heal(effects) => (&effects.nodes, &effects.votes),
            Response::propose(proposal) => (&proposal.nodes, &[]),
            _ => continue,
        };
        let was = now.clone();
        for view in views {
            Rc::make_mut(now.entry(view.node).or_insert_with(|| Rc::new(Node::new()))).see(view);
        }
        predicate(&Transition {
            at,
            step,
            size,
            was: &was,
            now: &now,
            views,
            votes,
        })?;
    }
    Ok(())
}

/// Returns the name of a node in reports.
pub fn name(node: NodeIndex) -> String {
    format!("n{}", node.saturating_add(1))
}

/// Generates a cluster size of three or five, and occasionally one.
pub fn any_size() -> impl Strategy<Value = Size> {
    prop_oneof![1 => Just(Size::One), 8 => Just(Size::Three), 8 => Just(Size::Five)]
}

/// Generates a schedule: a series of candidacies, each followed by commands, heartbeats and delayed
/// requests.
pub fn schedule(size: impl Strategy<Value = Size>) -> impl Strategy<Value = Vec<Step>> {
    size.prop_flat_map(|size| {
        let candidacies = vec(candidacy(size), 2..9);
        candidacies.prop_map(move |candidacies| [vec![cluster(size)], candidacies.concat()].concat())
    })
}

/// Generates a candidacy and the events that follow it.
fn candidacy(size: Size) -> impl Strategy<Value = Vec<Step>> {
    let nodes = size.nodes();
    (0..nodes, reach(nodes)).prop_flat_map(move |(leader, reach)| {
        vec(event(nodes, leader), 0..6).prop_map(move |events| [vec![campaign(leader, reach)], events].concat())
    })
}

/// Generates the set of reachable nodes.
fn reach(nodes: NodeIndex) -> impl Strategy<Value = NodeSet> {
    let all: NodeSet = (1 << nodes) - 1;
    prop_oneof![1 => Just(all), 3 => 0..=all]
}

/// Generates an event, usually an action of `leader`.
fn event(nodes: NodeIndex, leader: NodeIndex) -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => Just(propose(leader)),
        6 => reach(nodes).prop_map(move |reach| replicate(leader, reach)),
        2 => (0..nodes).prop_map(move |to| delay(leader, to)),
        3 => (0..nodes, 0..nodes).prop_map(|(from, to)| arrive_late(from, to)),
        2 => (0..nodes, reach(nodes)).prop_map(|(node, reach)| replicate(node, reach)),
        1 => (0..nodes).prop_map(propose),
        1 => (0..nodes, 0..nodes).prop_map(|(node, to)| delay(node, to)),
        1 => (0..nodes, reach(nodes)).prop_map(|(node, reach)| campaign(node, reach)),
    ]
}

/// Generates schedules in which a leader is deposed, loses entries and is elected again, so that
/// its old match index for node 2 is wrong.
pub fn reelection() -> impl Strategy<Value = Vec<Step>> {
    const FIRST: NodeIndex = N1;
    const RIVAL: NodeIndex = N3;
    (2..=4_usize).prop_flat_map(|lost| {
        (1..lost).prop_map(move |instead| {
            [
                vec![cluster(Size::Five), campaign(FIRST, reaching(&[N1, N2, N3, N4, N5]))],
                vec![propose(FIRST); lost],
                vec![replicate(FIRST, reaching(&[N2])), campaign(RIVAL, reaching(&[N4, N5]))],
                vec![propose(RIVAL); instead],
                vec![
                    replicate(RIVAL, reaching(&[FIRST])),
                    campaign(FIRST, reaching(&[N4, N5])),
                ],
                vec![propose(FIRST); lost - instead],
                vec![replicate(FIRST, reaching(&[N4])); lost + 1],
            ]
            .concat()
        })
    })
}
