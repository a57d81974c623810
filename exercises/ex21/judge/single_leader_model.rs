//! A model of the single-leader cluster. The model follows the submission's elections and refusals.

use std::collections::BTreeSet;

use ex21_protocol::{Copies, Mode, ObservedWrite, Response, Script, Slot, Step, WriteResult, name};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::Case;
use crate::judge::membership::Membership;
use crate::judge::scripts::*;
use crate::judge::writes::{Rules, Write, Writes};

const NO_ROLLBACK: &str = "R3: a node keeps a write until a later one replaces it.";
const CATCH_UP: &str = "R7: every follower eventually has the leader's data.";
const LAST_WRITE: &str = "R8: `read_from_leader` returns the last accepted write.";
const SURVIVAL: &str = "R9: after an election, the leader and enough followers have each confirmed write.";

/// Checks that no confirmed write is lost or read stale, and that all followers catch up.
pub fn keeps_confirmed_writes(case: &Case<'_>) -> Result<(), Violation> {
    let mut model = None;
    for (at, step, response) in case.steps() {
        if let Some(cluster) = Cluster::for_step(&mut model, step) {
            cluster.apply(at, step, response)?;
        }
    }
    Ok(())
}

/// Checks the exact result of each write and election, and of reads without a leader.
pub fn answers_exactly(case: &Case<'_>) -> Result<(), Violation> {
    let mut model = None;
    for (at, step, response) in case.steps() {
        let Some(cluster) = Cluster::for_step(&mut model, step) else {
            continue;
        };
        cluster.members.check_response(at, response)?;

        // Lost writes have checks of their own.
        if cluster.apply(at, step, response).is_err() {
            break;
        }
    }
    Ok(())
}

/// Helper: checks that a healthy cluster stores a write in each mode.
pub fn require_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    require_write_after(property, &[])
}

/// Helper: checks that a cluster stores a write in each mode after it has replaced its leader.
pub fn require_failover(property: &mut PropertyRunner<Script>) -> Verdict {
    let failover = [
        with_value(put(KEY), "v1"),
        wait(20 * TINY),
        remove_node(FIRST_LEADER),
        elect(),
    ];
    require_write_after(property, &failover)
}

/// Checks in each mode that a write which follows `steps` can be read back.
fn require_write_after(property: &mut PropertyRunner<Script>, steps: &[Step]) -> Verdict {
    let reads_the_write = |response: &Response| *response == Response::get(Some("v2".into()));

    let mut verdict = Verdict::Passed;
    for mode in [Mode::Synchronous, Mode::SemiSynchronous(1), Mode::Asynchronous] {
        let mut script = vec![single_leader(mode, vec![TINY; 4])];
        script.extend_from_slice(steps);
        script.extend([with_value(put(KEY), "v2"), get(KEY)]);

        let progress = Progress::new(&script, "the last write cannot be read", reads_the_write);
        verdict = property.require_progress(verdict, progress);
    }
    verdict
}

/// Returns calls that a single-leader cluster must refuse: without nodes, without a leader, and
/// with too few followers.
pub fn refusals() -> Vec<Step> {
    let write = || with_value(put(KEY), "v1");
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

/// Returns the requirement that says how many nodes have a confirmed write.
fn acknowledgement_rule(mode: Mode) -> &'static str {
    match mode {
        Mode::Synchronous => "R4: when a synchronous write succeeds, all nodes have it.",
        Mode::Asynchronous => "R5: when an asynchronous write succeeds, the leader has it.",
        Mode::SemiSynchronous(_) => "R6: a write succeeds only when the leader and `min_acks` followers have it.",
    }
}

/// The nodes of a cluster, and the writes that they must hold.
struct Cluster {
    members: Membership,
    removed: BTreeSet<String>,
    writes: Writes,
    /// Whether the script has done something whose effect the statement leaves open.
    is_unspecified: bool,
    /// Whether a write of an earlier leader may have reached some nodes but not the current leader.
    has_orphans: bool,
    /// Whether the followers have had time to catch up, and nothing has changed since.
    is_caught_up: bool,
    /// Whether an election has followed a write.
    has_failed_over: bool,
}

impl Cluster {
    /// Returns the cluster on which `step` runs, after replacing `model` if the step creates a new
    /// cluster. Returns `None` if there is no cluster yet, or if its behaviour is unspecified.
    fn for_step<'m>(model: &'m mut Option<Self>, step: &Step) -> Option<&'m mut Self> {
        if let Some(members) = Membership::created_by(step) {
            *model = Some(Self {
                members,
                removed: BTreeSet::new(),
                writes: Writes::default(),
                is_unspecified: false,
                has_orphans: false,
                is_caught_up: false,
                has_failed_over: false,
            });
        }
        model.as_mut().filter(|cluster| !cluster.is_unspecified)
    }

    /// Records the effect of the step at the index `at`, and checks what its response shows.
    fn apply(&mut self, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        let is_observation = matches!(step, Step::copies { .. } | Step::get { .. } | Step::leaders {});
        if !is_observation {
            self.is_caught_up = false;
        }

        if let Some(node) = self.members.node_removed_by(step) {
            self.writes.remove_node(&node);
            self.removed.insert(node);
        }
        self.members.apply(step, response);

        match (step, response) {
            (Step::join { node, .. }, _) => self.is_unspecified = self.removed.contains(&name('n', *node)),
            (Step::wait { milliseconds }, _) if *milliseconds >= LONG => self.catch_up(),
            (_, Response::elect(Some(elected))) => self.record_election(at, elected)?,
            (Step::put { key, value }, Response::put(result)) => self.record_write(at, *key, value, *result)?,
            (Step::put_keys { count }, _) => {
                for key in 0..*count {
                    self.confirm(at, key, "v")?;
                }
            }
            (Step::put_overlapping { value, .. }, Response::put_overlapping(writes)) => {
                self.check_overlapping_writes(at, value, writes)?;
            }
            (Step::get { key }, Response::get(read)) => self.check_read(at, *key, read.as_ref())?,
            (Step::copies { key }, Response::copies(copies)) => self.check_copies(at, *key, copies)?,
            (_, Response::replica_sizes(sizes)) => self.writes.check_sizes(at, sizes, self.rules())?,
            _ => {}
        }
        Ok(())
    }

    /// Records a write as confirmed or as rejected, depending on its `result`.
    fn record_write(
        &mut self,
        at: usize,
        key: Slot,
        value: &str,
        result: Option<WriteResult>,
    ) -> Result<(), Violation> {
        if result == Some(WriteResult::Accepted) {
            return self.confirm(at, key, value);
        }
        self.writes.push(key, Write::rejected(value));
        Ok(())
    }

    /// Records a confirmed write. Fails if the cluster has fewer nodes than the mode requires.
    fn confirm(&mut self, at: usize, key: Slot, value: &str) -> Result<(), Violation> {
        let Membership { mode, nodes, leader } = &self.members;
        let copies = self.members.required_copies();
        if copies > nodes.len() {
            let expected = format!("an error, because the write needs {copies} nodes and there are only {nodes:?}");
            return Err(Violation::new(at, expected, "Ok(())").rule(acknowledgement_rule(*mode)));
        }

        let write = Write {
            value: value.to_owned(),
            is_accepted: true,
            holders: leader.iter().cloned().collect(),
            copies,
            candidates: nodes.clone(),
        };
        self.writes.push(key, write);
        Ok(())
    }

    /// Records that the `elected` node must hold every surviving write from now on.
    fn record_election(&mut self, at: usize, elected: &str) -> Result<(), Violation> {
        let nodes = &self.members.nodes;
        ensure!(
            nodes.contains(elected),
            Violation::new(at, format!("one of {nodes:?}"), format!("{elected:?}"))
                .rule("R9: only a current node can be elected.")
        );

        // With orphans, every node may lack a write that another has. R9 does not provide for that.
        self.is_unspecified = self.has_orphans;
        self.has_orphans = self.writes.any_uncertain();
        self.has_failed_over |= !self.writes.is_empty();

        for write in self.writes.surviving() {
            write.holders.insert(elected.to_owned());
        }
        Ok(())
    }

    /// Records that the followers have had time to receive the leader's data.
    fn catch_up(&mut self) {
        self.is_caught_up = true;
        if self.members.leader.is_some() {
            for write in self.writes.surviving() {
                write.holders.clone_from(&self.members.nodes);
            }
        }
    }

    /// Records overlapping writes of `value` to the first keys, and checks that each write was on
    /// enough nodes when it returned.
    fn check_overlapping_writes(&mut self, at: usize, value: &str, writes: &[ObservedWrite]) -> Result<(), Violation> {
        for (key, write) in (0..).zip(writes) {
            self.record_write(at, key, value, Some(write.result))?;
            self.check_copies(at, key, &write.copies)?;
        }
        Ok(())
    }

    /// Checks that a read returns the last surviving write. Without a leader, `None` is right too.
    fn check_read(&self, at: usize, key: Slot, read: Option<&String>) -> Result<(), Violation> {
        let is_refusal = read.is_none() && self.members.leader.is_none();
        if is_refusal {
            return Ok(());
        }

        let rule = if self.has_failed_over { SURVIVAL } else { LAST_WRITE };
        let checked = self.writes.check_read(at, key, read);
        checked.map_err(|violation| violation.rule(rule))
    }

    /// Checks each node's value of `key`. Followers that have caught up must have the leader's
    /// value.
    fn check_copies(&mut self, at: usize, key: Slot, copies: &Copies) -> Result<(), Violation> {
        if self.is_caught_up
            && let Some(leader) = &self.members.leader
            && let Some(value) = copies.get(leader)
        {
            self.writes.spread(key, leader, value, &self.members.nodes);
        }

        let rules = self.rules();
        self.writes.check_copies(at, key, copies, rules)
    }

    /// Returns the requirements that a missing write breaks in the current state.
    fn rules(&self) -> Rules {
        let on_node = if self.is_caught_up {
            CATCH_UP
        } else if self.has_failed_over {
            SURVIVAL
        } else {
            NO_ROLLBACK
        };
        let copies = if self.has_failed_over {
            SURVIVAL
        } else {
            acknowledgement_rule(self.members.mode)
        };
        Rules { on_node, copies }
    }
}
