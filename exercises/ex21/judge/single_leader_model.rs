//! The promises of a single-leader cluster, and the rules that follow.

use std::collections::BTreeMap;

use ex21_protocol::{Mode, Response, Step, Timing};
use judge::Violation;

use crate::judge::Case;

/// A rule on one step, given the model before that step. The error says what was expected.
pub type Rule = fn(&Model, &Step, &Response) -> Result<(), String>;

/// The state of a cluster, as far as its responses determine that state.
pub struct Model {
    mode: Mode,
    /// The lag of each node, by ID.
    lags: BTreeMap<String, u64>,
    leader: Option<String>,
    confirmed: BTreeMap<u8, Confirmed>,
    has_writes_in_flight: bool,
}

/// The last confirmed write of a key.
struct Confirmed {
    /// The value, and the values of later refused writes, which may have taken effect.
    values: Vec<String>,
    /// The nodes at the time of the write.
    nodes: Vec<String>,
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
                self.lags.entry(id.to_string()).or_insert(*lag);
            }
            (Step::remove_leader {}, _) => {
                if let Some(leader) = self.leader.take() {
                    self.lags.remove(&leader);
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
                    let values = vec![value.to_string()];
                    let nodes = self.lags.keys().cloned().collect();
                    self.confirmed.insert(*key, Confirmed { values, nodes });
                } else if let Some(confirmed) = self.confirmed.get_mut(key) {
                    confirmed.values.push(value.to_string());
                }
            }
            (Step::settled_copies { .. }, _) => self.has_writes_in_flight = false,
            _ => {}
        }
    }
}

/// Checks `rule` on each step of a script that starts by creating a cluster.
pub fn check_history(case: &Case<'_>, rule: Rule) -> Result<(), Violation> {
    let Some((_, &Step::single_leader { mode }, _)) = case.steps().next() else {
        return Ok(());
    };
    let mut model = Model {
        mode,
        lags: BTreeMap::new(),
        leader: None,
        confirmed: BTreeMap::new(),
        has_writes_in_flight: false,
    };

    for (at, step, response) in case.steps() {
        rule(&model, step, response).map_err(|expected| Violation::new(at, expected, format!("{response:?}")))?;
        model.apply(step, response);
    }
    Ok(())
}

/// Checks that a confirmed write is on enough nodes, and that an unhindered write is confirmed.
pub fn has_enough_copies(model: &Model, step: &Step, response: &Response) -> Result<(), String> {
    let (Step::put { value, timing, .. }, Response::put(written), Some(leader)) = (step, response, &model.leader)
    else {
        return Ok(());
    };
    let acks = model.required_acks();

    if !written.is_ok {
        let may_refuse = acks >= model.lags.len() || matches!(timing, Timing::SlowFollowers { .. });
        return if may_refuse { Ok(()) } else { Err("Ok(())".to_owned()) };
    }

    let value = value.to_string();
    let copies = written.copies.values().filter(|held| **held == value).count();
    if copies <= acks || written.copies.get(leader) != Some(&value) {
        return Err(format!("`Ok` only once the leader and {acks} followers have {value:?}"));
    }
    Ok(())
}

/// Checks that a read returns the last confirmed write. Without a leader, it may return nothing.
pub fn reads_the_last_write(model: &Model, step: &Step, response: &Response) -> Result<(), String> {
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
        return Err(format!("one of {values:?}"));
    }
    Ok(())
}

/// Checks that the last confirmed write ends up on every node that the cluster had at the time.
pub fn converges(model: &Model, step: &Step, response: &Response) -> Result<(), String> {
    let (Step::settled_copies { key }, Response::settled_copies(copies)) = (step, response) else {
        return Ok(());
    };
    let Some(Confirmed { values, nodes }) = model.confirmed.get(key) else {
        return Ok(());
    };

    for node in nodes {
        if copies.get(node).is_none_or(|value| !values.contains(value)) {
            return Err(format!("one of {values:?} on node {node:?}"));
        }
    }
    Ok(())
}

/// Checks that no follower has the first write of a key before that follower's lag has passed.
pub fn respects_lags(model: &Model, _: &Step, response: &Response) -> Result<(), String> {
    let (Response::put(written), Some(leader)) = (response, &model.leader) else {
        return Ok(());
    };

    for (node, &lag) in &model.lags {
        let is_early = node != leader && written.copies.contains_key(node) && written.took_ms < lag;
        if is_early {
            return Err(format!("no copy on node {node:?} before {lag} ms"));
        }
    }
    Ok(())
}
