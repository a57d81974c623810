//! The model of a simulated network: its members, its failures and the values put into it.

use crate::judge::metric::{any_id, distance};
use ex14_protocol::{ErrorKind, Id, K, Message, Response, Step, node_id, steps::*};
use judge::Violation;
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The size of most networks. The far buckets overflow, so no node knows all others.
pub const SIZE: u16 = 64;
/// The rank of the node that is farthest from a key, in a network of [`SIZE`] nodes.
pub const FARTHEST: usize = SIZE as usize - 1;

/// Returns the numbers of `nodes`, closest to `target` first. A node's *rank* is its index there.
pub fn ranked(nodes: Range<u16>, target: &Id) -> Vec<u16> {
    let mut nodes = Vec::from_iter(nodes);
    nodes.sort_by_cached_key(|node| distance(&node_id(*node), target));
    nodes
}

/// Returns the step that makes `contact` known to `node`, by the request of a newcomer.
pub fn introduce(node: u16, contact: u16) -> Step {
    handle(node, node_id(contact), Message::FindNode(node_id(contact)))
}

/// Returns the steps that make `node` and each of `others` known to each other.
pub fn introduce_mutually(node: u16, others: &[u16]) -> Vec<Step> {
    let mut steps = Vec::new();
    for &other in others {
        steps.extend([introduce(node, other), introduce(other, node)]);
    }
    steps
}

/// Generates a random ID, or sometimes the ID of a node in a network of `size` nodes.
pub fn any_key(size: u16) -> impl Strategy<Value = Id> {
    prop_oneof![3 => any_id(), 1 => (0..size).prop_map(node_id)]
}

/// The calls of `put` with one key.
#[derive(Default)]
struct Writes {
    /// The value of each call, in order.
    values: Vec<Vec<u8>>,
    /// Whether a call on a live member has succeeded.
    is_acknowledged: bool,
    /// The nodes that a `Store` of the last call has reached.
    recipients: Vec<Id>,
}

/// The state that the steps of a script have given the network.
#[derive(Default)]
pub struct Model {
    /// The number of nodes that the step `network` has connected. A hand-built network has no size.
    pub size: Option<u16>,
    /// The nodes that a step has connected, or that have joined through a live member.
    members: BTreeSet<u16>,
    pub dead: BTreeSet<u16>,
    /// The nodes that are to die at a `Store`, and so may be dead.
    doomed: BTreeSet<u16>,
    /// Whether any node has died, or is to die.
    pub has_failures: bool,
    /// Whether a node has joined or come back, after which some buckets may lack contacts.
    pub has_churned: bool,
    writes: BTreeMap<Id, Writes>,
}

impl Model {
    /// Applies `step`, which gave `response`.
    pub fn apply(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (Step::network { size }, _) => {
                self.size = Some(*size);
                self.members.extend(0..*size);
            }
            (Step::join { node, through }, Response::join(result)) => {
                if result.is_ok() && self.is_live(*through) {
                    self.members.insert(*node);
                }
                self.has_churned = true;
            }
            (Step::kill { node }, _) => {
                self.dead.insert(*node);
                self.has_failures = true;
            }
            (Step::kill_at_store { node }, _) => {
                self.doomed.insert(*node);
                self.has_failures = true;
            }
            (Step::revive { node }, _) => {
                self.dead.remove(node);
                self.has_churned = true;
            }
            (Step::put { node, key, value }, Response::put(result)) => {
                let is_acknowledged = result.is_ok() && self.is_live(*node);
                let writes = self.writes.entry(*key).or_default();
                writes.values.push(value.clone());
                writes.is_acknowledged |= is_acknowledged;
                writes.recipients = result.clone().unwrap_or_default();
            }
            _ => {}
        }
    }

    /// Returns whether `node` is a member that certainly answers.
    pub fn is_live(&self, node: u16) -> bool {
        self.members.contains(&node) && !self.dead.contains(&node) && !self.doomed.contains(&node)
    }

    /// Returns the 20 nodes, live or dead, that are closest to `target`.
    pub fn closest(&self, target: &Id) -> Vec<u16> {
        let mut closest = ranked(0..self.size.unwrap_or(0), target);
        closest.truncate(K);
        closest
    }

    /// Returns the nodes that a lookup by `caller` must find: the live others among the 20 closest
    /// to `target`. Responses may list `caller` and dead nodes in place of farther nodes.
    pub fn must_find(&self, caller: u16, target: &Id) -> Vec<Id> {
        let mut closest = self.closest(target);
        closest.retain(|&node| node != caller && self.is_live(node));
        closest.into_iter().map(node_id).collect()
    }

    /// Returns the values of all calls of `put` with `key`, in order, whatever their results.
    pub fn values(&self, key: &Id) -> &[Vec<u8>] {
        self.writes.get(key).map_or(&[], |writes| &writes.values)
    }

    /// Counts the live nodes that the last `put` with `key` has reached.
    pub fn count_live_recipients(&self, key: &Id) -> usize {
        let Some(writes) = self.writes.get(key) else { return 0 };
        let live_nodes = self.members.iter().filter(|node| self.is_live(**node));
        live_nodes
            .filter(|node| writes.recipients.contains(&node_id(**node)))
            .count()
    }

    /// Returns whether a `put` with `key` has succeeded on a live member.
    pub fn is_acknowledged(&self, key: &Id) -> bool {
        self.writes.get(key).is_some_and(|writes| writes.is_acknowledged)
    }
}

/// Checks that `returned`, the result of step `at`, includes all of `expected`.
pub fn require_ids(at: usize, expected: &[Id], returned: &[Id]) -> Result<(), Violation> {
    match expected.iter().find(|id| !returned.contains(id)) {
        Some(missing) => Err(Violation::new(
            at,
            format!("a result that includes {missing:?}"),
            format!("length {}: {returned:?}", returned.len()),
        )),
        None => Ok(()),
    }
}

/// The result of `get`.
pub type Read = Result<Option<Vec<u8>>, ErrorKind>;

/// Returns whether `response` is that of a `get` which has found a value.
pub fn is_found_value(response: &Response) -> bool {
    matches!(response, Response::get(Ok(Some(_))))
}
