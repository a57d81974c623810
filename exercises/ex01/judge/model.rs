//! The model: the configuration and the members of each ring, at each step of a script.

use std::collections::{BTreeMap, BTreeSet};

use ex01_protocol::{Config, Node, NodeNumber, Response, Script, Slot, Step, node, node_id};
use judge::Case;

/// The configuration and the members of a ring. Equal values must give equal answers.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ring {
    pub config: Config,
    pub members: BTreeSet<NodeNumber>,
}

impl Ring {
    /// Returns a ring without members.
    pub fn new(config: Config) -> Self {
        Self {
            config,
            members: BTreeSet::new(),
        }
    }

    /// Returns a copy of this ring in which node `number` is a member.
    pub fn with(&self, number: NodeNumber) -> Self {
        let mut ring = self.clone();
        ring.members.insert(number);
        ring
    }

    /// Returns a copy of this ring in which node `number` is not a member.
    pub fn without(&self, number: NodeNumber) -> Self {
        let mut ring = self.clone();
        ring.members.remove(&number);
        ring
    }

    /// Returns a copy of this ring with a replication factor of 1, which has the same primaries.
    pub fn without_replicas(&self) -> Self {
        let mut ring = self.clone();
        ring.config.replication_factor = 1;
        ring
    }

    /// Returns the members as they were added.
    pub fn nodes(&self) -> Vec<Node> {
        self.members.iter().copied().map(node).collect()
    }

    /// Returns whether a member has this ID.
    pub fn has_member(&self, id: &str) -> bool {
        self.members.iter().any(|&number| node_id(number) == id)
    }

    /// Returns the sum of the members' weights.
    pub fn total_weight(&self) -> u32 {
        self.nodes().iter().map(|member| member.weight).sum()
    }

    /// Returns the number of points that the ring must have.
    pub fn point_count(&self) -> usize {
        self.config.virtual_nodes * self.total_weight() as usize
    }

    /// Returns whether the ring has at most one member, or fewer members than copies of a key.
    pub fn is_undersized(&self) -> bool {
        self.members.len() <= 1 || self.members.len() < self.config.replication_factor
    }

    /// Returns the number of distinct nodes that must hold each key.
    pub fn holder_count(&self) -> usize {
        self.config.replication_factor.min(self.members.len())
    }
}

/// The rings that a script has created so far.
#[derive(Debug, Default)]
struct Rings(BTreeMap<Slot, Ring>);

impl Rings {
    /// Returns the ring in `slot`, or an empty default ring if no step has created a ring there.
    fn get(&self, slot: Slot) -> Ring {
        self.0.get(&slot).cloned().unwrap_or_else(|| Ring::new(Config::DEFAULT))
    }

    /// Applies the membership change of `step`, if any.
    fn apply(&mut self, step: &Step) {
        match *step {
            Step::create {
                slot,
                virtual_nodes,
                replication,
            } => {
                self.0.insert(slot, Ring::new(Config::new(virtual_nodes, replication)));
            }
            Step::add_node { slot, number } => {
                if let Some(ring) = self.0.get_mut(&slot) {
                    ring.members.insert(number);
                }
            }
            Step::remove_node { slot, number } => {
                if let Some(ring) = self.0.get_mut(&slot) {
                    ring.members.remove(&number);
                }
            }
            _ => {}
        }
    }
}

/// A step whose response is judged against the model.
pub struct Query<'c> {
    /// The index of the step in the script.
    pub at: usize,
    pub step: &'c Step,
    pub response: &'c Response,
    /// The queried ring, just before the step.
    pub ring: Ring,
}

impl Query<'_> {
    /// Returns each key that the step looked up, with the ID of the primary that the step found.
    pub fn primaries(&self) -> Vec<(String, Option<String>)> {
        match (self.step, self.response) {
            (Step::owner { key, .. }, Response::owner(owner)) => vec![(key.clone(), owner.clone())],
            (Step::owners { keys, .. }, Response::owners(owners)) => {
                keys.list().into_iter().zip(owners.iter().cloned()).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// Replays `case` on the model. Returns its queries in order, each with the state of its ring.
pub fn queries<'c>(case: &'c Case<'_, Script>) -> Vec<Query<'c>> {
    let mut rings = Rings::default();
    let mut queries = Vec::new();

    for (at, step, response) in case.steps() {
        if let Some(slot) = queried_slot(step) {
            let ring = rings.get(slot);
            queries.push(Query {
                at,
                step,
                response,
                ring,
            });
        }
        rings.apply(step);
    }
    queries
}

/// Returns `script` without its queries of [undersized](Ring::is_undersized) rings.
pub fn without_undersized_queries(mut script: Vec<Step>) -> Vec<Step> {
    let mut rings = Rings::default();
    script.retain(|step| {
        rings.apply(step);
        queried_slot(step).is_none_or(|slot| !rings.get(slot).is_undersized())
    });
    script
}

/// Returns the slot that `step` queries, if the step's response is judged against the model.
fn queried_slot(step: &Step) -> Option<Slot> {
    match *step {
        Step::points { slot }
        | Step::owner { slot, .. }
        | Step::owner_of_hash { slot, .. }
        | Step::both_lookups { slot, .. }
        | Step::count_holders { slot, .. }
        | Step::owners { slot, .. }
        | Step::owners_near_points { slot }
        | Step::count_owners { slot, .. }
        | Step::holders { slot, .. }
        | Step::holders_of_hash { slot, .. }
        | Step::holders_of_vnode { slot, .. }
        | Step::ring_position { slot, .. }
        | Step::keys_per_node { slot, .. }
        | Step::standard_deviation { slot, .. }
        | Step::coefficient_of_variation { slot, .. }
        | Step::simulate_add { slot, .. }
        | Step::simulate_remove { slot, .. } => Some(slot),
        _ => None,
    }
}
