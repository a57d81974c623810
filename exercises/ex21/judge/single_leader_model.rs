//! The promises of a single-leader cluster, and the rules that follow.

use std::collections::BTreeMap;

use ex21_protocol::{Bulk, Mode, NodeId, Response, Step, Timing, Value};
use judge::{Violation, ensure};

use crate::judge::{Case, any_of};

/// A rule on one step, given the model before that step.
pub type Rule = fn(&Model, &Step, &Response) -> Result<(), Violation>;

/// The state of a cluster, as far as its responses determine that state.
pub struct Model {
    /// The index of the step that is being judged.
    at: usize,
    mode: Mode,
    /// The lag of each node, by ID.
    lags: BTreeMap<NodeId, u64>,
    leader: Option<NodeId>,
    confirmed: BTreeMap<u8, Confirmed>,
    has_writes_in_flight: bool,
}

/// The last confirmed write of a key.
struct Confirmed {
    /// The value, and the values of later refused writes, which may have taken effect.
    values: Vec<Value>,
    /// The nodes at the time of the write.
    nodes: Vec<NodeId>,
}

impl Model {
    fn required_acks(&self) -> usize {
        match self.mode {
            Mode::Synchronous => self.lags.len().saturating_sub(1),
            Mode::Asynchronous => 0,
            Mode::SemiSynchronous(min_acks) => min_acks,
        }
    }

    fn apply(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (Step::add_node { id, lag }, _) => {
                self.lags.entry(NodeId(id.to_string())).or_insert(*lag);
            }
            (Step::remove_leader {}, _) => {
                if let Some(leader) = self.leader.take() {
                    self.lags.remove(&leader);
                    // A write that had no follower may be lost with its leader.
                    self.confirmed.retain(|_, confirmed| confirmed.nodes.len() > 1);
                }
            }
            (_, Response::elect(leader)) => {
                let waits_for_nobody = matches!(self.mode, Mode::Asynchronous | Mode::SemiSynchronous(0));
                let may_lose_writes = waits_for_nobody && self.has_writes_in_flight && *leader != self.leader;
                if may_lose_writes {
                    self.confirmed.clear();
                }
                self.leader.clone_from(leader);
            }
            (Step::put { key, value, .. }, Response::put(written)) => {
                self.has_writes_in_flight = true;
                if written.is_ok {
                    let values = vec![Value::of(*value)];
                    let nodes = self.lags.keys().cloned().collect();
                    self.confirmed.insert(*key, Confirmed { values, nodes });
                } else if let Some(confirmed) = self.confirmed.get_mut(key) {
                    confirmed.values.push(Value::of(*value));
                }
            }
            (Step::settled_copies { .. }, _) => self.has_writes_in_flight = false,
            _ => {}
        }
    }
}

/// Checks `rule` on each step of a script that starts by creating a cluster.
pub fn check_history(case: &Case<'_>, rule: Rule) -> Result<(), Violation> {
    let first = case.steps().find(|(_, step, _)| !matches!(step, Step::spell { .. }));
    let Some((_, &Step::single_leader { mode }, _)) = first else {
        return Ok(());
    };
    let mut model = Model {
        at: 0,
        mode,
        lags: BTreeMap::new(),
        leader: None,
        confirmed: BTreeMap::new(),
        has_writes_in_flight: false,
    };

    for (at, step, response) in case.steps() {
        model.at = at;
        rule(&model, step, response)?;
        model.apply(step, response);
    }
    Ok(())
}

/// Checks that a confirmed write is on enough nodes, and that an unhindered write is confirmed.
pub fn has_enough_copies(model: &Model, step: &Step, response: &Response) -> Result<(), Violation> {
    let (Step::put { value, timing, .. }, Response::put(written), Some(leader)) = (step, response, &model.leader)
    else {
        return Ok(());
    };
    let acks = model.required_acks();

    if !written.is_ok {
        let is_hindered = matches!(
            timing,
            Timing::SlowFollowers { .. } | Timing::SlowLastFollowers { .. } | Timing::RepeatsWrite(_)
        );
        let may_refuse = acks >= model.lags.len() || is_hindered;
        ensure!(
            may_refuse,
            Violation::new(model.at, "Ok(())", format!("{written:?}"))
                .rule("`write` succeeds if there is a leader, and enough followers respond.")
        );
        return Ok(());
    }

    let value = Value::of(*value);
    let copies = written.copies.values().filter(|held| **held == value).count();
    if copies <= acks || written.copies.get(leader) != Some(&value) {
        let expected = format!("`Ok` only once {value:?} is on the leader {leader:?} and on {acks} of its followers");
        return Err(Violation::new(model.at, expected, format!("{written:?}")));
    }
    Ok(())
}

/// Checks that a read returns the last confirmed write. Without a leader, it may return nothing.
pub fn reads_the_last_write(model: &Model, step: &Step, response: &Response) -> Result<(), Violation> {
    let (Step::get { key }, Response::get(read)) = (step, response) else {
        return Ok(());
    };
    let Some(Confirmed { values, .. }) = model.confirmed.get(key) else {
        return Ok(());
    };

    let is_right = match read {
        Some(value) => values.contains(value),
        None => model.leader.is_none(),
    };
    if !is_right {
        let expected = format!("Some({})", any_of(values));
        return Err(Violation::new(model.at, expected, format!("{read:?}")));
    }
    Ok(())
}

/// Checks that the last confirmed write ends up on every node that the cluster had at the time.
pub fn converges(model: &Model, step: &Step, response: &Response) -> Result<(), Violation> {
    let (Step::settled_copies { key }, Response::settled_copies(copies)) = (step, response) else {
        return Ok(());
    };
    let Some(Confirmed { values, nodes }) = model.confirmed.get(key) else {
        return Ok(());
    };

    for node in nodes {
        if copies.get(node).is_none_or(|value| !values.contains(value)) {
            let expected = format!("{{{node:?}: {}, ..}}", any_of(values));
            return Err(Violation::new(model.at, expected, format!("{copies:?}")));
        }
    }
    Ok(())
}

/// Checks that the last confirmed write is read, and ends up on the nodes.
pub fn keeps_the_last_write(model: &Model, step: &Step, response: &Response) -> Result<(), Violation> {
    reads_the_last_write(model, step, response)?;
    converges(model, step, response)
}

/// Checks that an election returns a node of the cluster, if the cluster has one.
pub fn elects_a_node(model: &Model, _: &Step, response: &Response) -> Result<(), Violation> {
    let Response::elect(leader) = response else {
        return Ok(());
    };

    let is_right = match leader {
        Some(leader) => model.lags.contains_key(leader),
        None => model.lags.is_empty(),
    };
    ensure!(
        is_right,
        Violation::new(
            model.at,
            "the ID of a node, or `None` without nodes",
            format!("{leader:?}")
        )
    );
    Ok(())
}

/// Checks that many writes are confirmed, are read, and end up on every node.
pub fn keeps_many_writes(model: &Model, step: &Step, response: &Response) -> Result<(), Violation> {
    if model.leader.is_none() {
        return Ok(());
    }

    match (step, response) {
        // A write in another mode may wait for the slow follower, or give up.
        (&Step::put_many { count, is_slow, .. }, Response::put_many(bulk))
            if !is_slow || model.mode == Mode::Asynchronous =>
        {
            let expected = Bulk {
                confirmed: count,
                has_waited: false,
            };
            ensure!(
                *bulk == expected,
                Violation::new(model.at, format!("{expected:?}"), format!("{bulk:?}"))
            );
        }
        (_, &Response::get_many(outdated)) => ensure!(outdated == 0, Violation::new(model.at, 0, outdated)),
        (_, &Response::fewest_copies(Some(copies))) => {
            let nodes = model.lags.len();
            ensure!(
                copies == nodes,
                Violation::new(model.at, format!("Some({nodes})"), format!("Some({copies})"))
            );
        }
        _ => {}
    }
    Ok(())
}

/// Checks that no follower has the first write of a key before that follower's lag has passed.
pub fn respects_lags(model: &Model, _: &Step, response: &Response) -> Result<(), Violation> {
    let (Response::put(written), Some(leader)) = (response, &model.leader) else {
        return Ok(());
    };

    for (node, &lag) in &model.lags {
        let is_early = node != leader && written.copies.contains_key(node) && written.took_ms < lag;
        if is_early {
            let expected = format!("no copy on {node:?} before {lag} ms");
            return Err(Violation::new(model.at, expected, format!("{written:?}")));
        }
    }
    Ok(())
}
