//! A model of the single-leader cluster. It follows the submission's elections and refusals.

use std::collections::BTreeSet;

use ex21_protocol::{Mode, Response, Script, Slot, Step, WriteResult, name};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::scripts::*;
use crate::judge::writes::{Rules, Write, Writes};
use crate::judge::{Case, LONG};

const LAST_WRITE: &str = "R8: `read_from_leader` returns the last accepted write.";
const SURVIVAL: &str = "R9: after an election, the leader and enough followers have each confirmed write.";

/// Checks that no confirmed write is lost or read stale, and that all followers catch up.
pub fn keeps_confirmed_writes(case: &Case<'_>) -> Result<(), Violation> {
    let mut cluster = Cluster::default();
    case.steps()
        .try_for_each(|(at, step, response)| cluster.apply(at, step, response))
}

/// Checks the exact result of each write and election, and of reads without a leader.
pub fn answers_exactly(case: &Case<'_>) -> Result<(), Violation> {
    let mut cluster = Cluster::default();
    for (at, step, response) in case.steps() {
        cluster.check_answer(at, response)?;
        // Lost writes have checks of their own.
        if cluster.apply(at, step, response).is_err() {
            break;
        }
    }
    Ok(())
}

/// Helper: checks that a healthy cluster stores a write in each mode.
pub fn require_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    require_last_write(property, &[])
}

/// Helper: checks that a cluster stores a write in each mode after it has replaced its leader.
pub fn require_failover(property: &mut PropertyRunner<Script>) -> Verdict {
    require_last_write(
        property,
        &[with(put(KEY), "v1"), wait(100), remove_node(FIRST_LEADER), elect()],
    )
}

fn require_last_write(property: &mut PropertyRunner<Script>, steps: &[Step]) -> Verdict {
    let modes = [Mode::Synchronous, Mode::SemiSynchronous(1), Mode::Asynchronous];
    modes.into_iter().fold(Verdict::Passed, |verdict, mode| {
        let script = [
            &[single_leader(mode, vec![5; 4])][..],
            steps,
            &[with(put(KEY), "v2"), get(KEY)],
        ]
        .concat();
        let progress = Progress::new(
            &script,
            "the last write cannot be read",
            |response| matches!(response, Response::get(Some(value)) if value == "v2"),
        );
        property.require_progress(verdict, progress)
    })
}

/// Returns calls that a single-leader cluster must refuse: without nodes, without a leader, and
/// with too few followers.
pub fn refusals() -> Vec<Step> {
    let write = || with(put(KEY), "v1");
    vec![
        empty_cluster(Mode::SemiSynchronous(2)),
        elect(),
        write(),
        get(KEY),
        join(0, 0),
        elect(),
        write(),
    ]
}

/// Returns the number of followers that must confirm a write.
pub fn acks(mode: Mode, followers: usize) -> usize {
    match mode {
        Mode::Synchronous => followers,
        Mode::Asynchronous => 0,
        Mode::SemiSynchronous(acks) => usize::from(acks),
    }
}

/// Returns the requirement that says how many nodes have a confirmed write.
fn acknowledgement_rule(mode: Mode) -> &'static str {
    match mode {
        Mode::Synchronous => "R4: when a synchronous write succeeds, all nodes have it.",
        Mode::Asynchronous => "R5: when an asynchronous write succeeds, the leader has it.",
        Mode::SemiSynchronous(_) => "R6: a write succeeds only when the leader and `min_acks` followers have it.",
    }
}

#[derive(Default)]
struct Cluster {
    /// `None` before the cluster is created, and once its behaviour is unspecified.
    mode: Option<Mode>,
    nodes: BTreeSet<String>,
    removed: BTreeSet<String>,
    leader: Option<String>,
    writes: Writes,
    /// Whether a write of an earlier leader may have reached some nodes but not the current leader.
    has_orphans: bool,
    /// Whether the followers have had time to catch up, and nothing has changed since.
    is_caught_up: bool,
    /// Whether an election has followed a write.
    has_failed_over: bool,
}

impl Cluster {
    fn check_answer(&self, at: usize, response: &Response) -> Result<(), Violation> {
        let Some(mode) = self.mode else { return Ok(()) };
        match response {
            Response::put(Some(answer)) => {
                let expected = match self.leader {
                    None => WriteResult::NoLeader,
                    Some(_) if self.required_copies(mode) > self.nodes.len() => WriteResult::QuorumNotReached,
                    Some(_) => WriteResult::Accepted,
                };
                if *answer != expected {
                    return Err(Violation::new(at, format!("{expected:?}"), format!("{answer:?}")));
                }
                Ok(())
            }
            Response::elect(None) if !self.nodes.is_empty() => {
                Err(Violation::new(at, format!("one of {:?}", self.nodes), "None"))
            }
            Response::get(read @ Some(_)) if self.leader.is_none() => Err(Violation::new(
                at,
                "None, because there is no leader",
                format!("{read:?}"),
            )),
            _ => Ok(()),
        }
    }

    fn apply(&mut self, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        if let Step::single_leader { mode, .. } | Step::empty_cluster { mode } = step {
            *self = Self {
                mode: Some(*mode),
                ..Self::default()
            };
        }
        let Some(mode) = self.mode else { return Ok(()) };
        self.is_caught_up &= matches!(step, Step::copies { .. } | Step::get { .. });
        match (step, response) {
            (Step::single_leader { lags, .. }, _) => {
                self.nodes = (0..=lags.len() as Slot).map(|node| name('n', node)).collect();
                self.leader = Some(name('n', 0));
            }
            (Step::join { node, .. }, _) if self.removed.contains(&name('n', *node)) => self.mode = None,
            (Step::join { node, .. }, _) => {
                self.nodes.insert(name('n', *node));
            }
            (Step::remove_node { node }, _) => self.remove(name('n', *node)),
            (Step::remove_leader {}, _) => {
                if let Some(leader) = self.leader.clone() {
                    self.remove(leader);
                }
            }
            (Step::drain_and_remove { node }, _) => {
                self.catch_up();
                self.remove(name('n', *node));
            }
            (Step::wait { milliseconds }, _) if *milliseconds >= LONG => {
                self.catch_up();
                self.is_caught_up = true;
            }
            (_, Response::elect(Some(elected))) => self.elect(at, elected)?,
            (Step::put { key, value }, Response::put(Some(WriteResult::Accepted))) => {
                self.confirm(at, mode, *key, value)?;
            }
            (Step::put { key, value }, _) => self.writes.push(*key, Write::rejected(value)),
            (Step::put_keys { count }, _) => (0..*count).try_for_each(|key| self.confirm(at, mode, key, "v"))?,
            (Step::get { key }, Response::get(read)) if read.is_some() || self.leader.is_some() => {
                let rule = if self.has_failed_over { SURVIVAL } else { LAST_WRITE };
                let checked = self.writes.check_read(at, *key, read.as_ref());
                checked.map_err(|violation| violation.rule(rule))?;
            }
            (Step::copies { key }, Response::copies(copies)) => {
                if self.is_caught_up
                    && let Some(leader) = &self.leader
                    && let Some(value) = copies.get(leader)
                {
                    self.writes.spread(*key, leader, value, &self.nodes);
                }
                let rules = self.rules(mode);
                self.writes.check_copies(at, *key, copies, rules)?;
            }
            (_, Response::replica_sizes(sizes)) => self.writes.check_sizes(at, sizes, self.rules(mode))?,
            _ => {}
        }
        Ok(())
    }

    /// Returns the requirements that a missing write breaks in the current state.
    fn rules(&self, mode: Mode) -> Rules {
        let on_node = if self.is_caught_up {
            "R7: every follower eventually has the leader's data."
        } else if self.has_failed_over {
            SURVIVAL
        } else {
            "R3: a node keeps a write until a later one replaces it."
        };
        let copies = if self.has_failed_over {
            SURVIVAL
        } else {
            acknowledgement_rule(mode)
        };
        Rules { on_node, copies }
    }

    /// Returns the number of nodes, including the leader, that must have a confirmed write.
    fn required_copies(&self, mode: Mode) -> usize {
        acks(mode, self.nodes.len().saturating_sub(1)) + 1
    }

    fn confirm(&mut self, at: usize, mode: Mode, key: Slot, value: &str) -> Result<(), Violation> {
        let copies = self.required_copies(mode);
        if copies > self.nodes.len() {
            let expected = format!(
                "an error, because the write needs {copies} nodes and there are only {:?}",
                self.nodes
            );
            return Err(Violation::new(at, expected, "Ok(())").rule(acknowledgement_rule(mode)));
        }
        let write = Write {
            value: value.to_owned(),
            is_accepted: true,
            holders: self.leader.iter().cloned().collect(),
            copies,
            pool: self.nodes.clone(),
        };
        self.writes.push(key, write);
        Ok(())
    }

    fn elect(&mut self, at: usize, elected: &str) -> Result<(), Violation> {
        ensure!(
            self.nodes.contains(elected),
            Violation::new(at, format!("one of {:?}", self.nodes), format!("{elected:?}"))
                .rule("R9: only a current node can be elected.")
        );
        // Every node may then lack a write that another has, which R9 does not provide for.
        if self.has_orphans {
            self.mode = None;
        }
        self.has_orphans = self.writes.any_uncertain();
        self.has_failed_over |= !self.writes.is_empty();
        self.leader = Some(elected.to_owned());
        for write in self.writes.surviving() {
            write.holders.insert(elected.to_owned());
        }
        Ok(())
    }

    fn remove(&mut self, node: String) {
        if self.nodes.remove(&node) {
            self.leader.take_if(|leader| *leader == node);
            self.writes.remove_node(&node);
            self.removed.insert(node);
        }
    }

    /// Records that the followers have had time to receive the leader's data.
    fn catch_up(&mut self) {
        if self.leader.is_some() {
            for write in self.writes.surviving() {
                write.holders.clone_from(&self.nodes);
            }
        }
    }
}
