//! The nodes and the leader of a single-leader cluster, as the submission's elections leave them.

use std::collections::BTreeSet;

use ex21_protocol::{Mode, Response, Slot, Step, WriteResult, name};
use judge::{Violation, ensure};

/// The part of a single-leader cluster that does not depend on its data.
pub struct Membership {
    pub mode: Mode,
    pub nodes: BTreeSet<String>,
    pub leader: Option<String>,
}

impl Membership {
    /// Returns the membership of the cluster that `step` creates, if the step creates one.
    pub fn created_by(step: &Step) -> Option<Self> {
        match step {
            Step::empty_cluster { mode } => Some(Self {
                mode: *mode,
                nodes: BTreeSet::new(),
                leader: None,
            }),
            Step::single_leader { mode, lags } => Some(Self {
                mode: *mode,
                nodes: (0..=lags.len() as Slot).map(|node| name('n', node)).collect(),
                leader: Some(name('n', 0)),
            }),
            _ => None,
        }
    }

    /// Records the node that a step adds, removes or elects.
    pub fn apply(&mut self, step: &Step, response: &Response) {
        if let Step::join { node, .. } = step {
            self.nodes.insert(name('n', *node));
        }
        if let Some(node) = self.node_removed_by(step) {
            self.nodes.remove(&node);
            self.leader.take_if(|leader| *leader == node);
        }
        if let Response::elect(Some(elected)) = response {
            self.leader = Some(elected.clone());
        }
    }

    /// Returns the current node that `step` removes, if there is one.
    pub fn node_removed_by(&self, step: &Step) -> Option<String> {
        let node = match step {
            Step::remove_node { node } => name('n', *node),
            Step::remove_leader {} => self.leader.clone()?,
            _ => return None,
        };
        self.nodes.contains(&node).then_some(node)
    }

    /// Returns the number of nodes, including the leader, that must have a confirmed write.
    pub fn required_copies(&self) -> usize {
        let followers = self.nodes.len().saturating_sub(1);
        required_acks(self.mode, followers) + 1
    }

    /// Checks the responses that the membership alone determines: those of writes, of elections, of
    /// `leaders`, and of reads without a leader.
    pub fn check_response(&self, at: usize, response: &Response) -> Result<(), Violation> {
        match response {
            Response::put(Some(result)) => {
                let expected = self.write_result();
                let leader = self.leader.as_deref().unwrap_or("missing");
                let explained = format!("{expected:?}, because the leader is {leader}");
                ensure!(
                    *result == expected,
                    Violation::new(at, explained, format!("{result:?}"))
                );
            }
            Response::elect(elected) => {
                let is_valid = match elected {
                    Some(node) => self.nodes.contains(node),
                    None => self.nodes.is_empty(),
                };
                let expected = format!("one of {:?}", self.nodes);
                ensure!(is_valid, Violation::new(at, expected, format!("{elected:?}")));
            }
            Response::leaders(marked) => {
                let expected = self.leader.as_slice();
                ensure!(
                    marked == expected,
                    Violation::new(at, format!("{expected:?}"), format!("{marked:?}"))
                );
            }
            Response::get(read @ Some(_)) if self.leader.is_none() => {
                let expected = "None, because there is no leader";
                return Err(Violation::new(at, expected, format!("{read:?}")));
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the result that a write must have now.
    fn write_result(&self) -> WriteResult {
        if self.leader.is_none() {
            WriteResult::NoLeader
        } else if self.required_copies() > self.nodes.len() {
            WriteResult::QuorumNotReached
        } else {
            WriteResult::Accepted
        }
    }
}

/// Returns the number of followers that must confirm a write, in a cluster of so many `followers`.
pub fn required_acks(mode: Mode, followers: usize) -> usize {
    match mode {
        Mode::Synchronous => followers,
        Mode::Asynchronous => 0,
        Mode::SemiSynchronous(min_acks) => usize::from(min_acks),
    }
}
