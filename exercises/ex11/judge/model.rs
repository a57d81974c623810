//! The network and the acknowledged writes of a script, against which rules judge each response.

use ex11_protocol::{Quorums, Refusal, Response, Script, Step, is_side};
use judge::Violation;
use runner::Protocol;

use crate::judge::Case;

/// Judges a step and its response, given the model before the step. The error is what was expected.
pub type Rule = fn(&Model, &Step, &Response) -> Result<(), String>;

/// An acknowledged write.
pub struct Write {
    key: String,
    pub node: u32,
    pub value: Vec<u8>,
    /// The [`Model::period`] of the write.
    pub period: usize,
    /// Whether a survey has followed, after which every node knows of the write.
    pub is_settled: bool,
}

/// The system of a script.
#[derive(Default)]
pub struct Model {
    size: u32,
    /// The quorums, unless they are the submission's defaults.
    pub quorums: Option<Quorums>,
    pub is_partitioned: bool,
    /// One side of the partition, if the sides are known. A second partition may replace the first
    /// partition or add to it, so its sides are unknown.
    listed: Option<Vec<u32>>,
    /// The number of partitions and healings so far.
    pub period: usize,
    writes: Vec<Write>,
    /// The node of the last `connect`, if no later step can have moved the client.
    client: Option<u32>,
}

/// The [`Write::node`] of a write through the client's current node, if that node is unknown.
const UNKNOWN_NODE: u32 = 0;

impl Model {
    /// Returns whether a partition has healed, and none has followed.
    pub fn has_healed(&self) -> bool {
        self.period > 0 && !self.is_partitioned
    }

    pub fn has_known_sides(&self) -> bool {
        self.listed.is_some()
    }

    pub fn may_be_connected(&self, a: u32, b: u32) -> bool {
        let is_on_one_side = |listed: &Vec<u32>| listed.contains(&a) == listed.contains(&b);
        [a, b].contains(&UNKNOWN_NODE) || self.listed.as_ref().is_none_or(is_on_one_side)
    }

    /// Returns the number of nodes that may be on the side of `node`.
    pub fn reachable(&self, node: u32) -> u32 {
        (1..=self.size)
            .filter(|other| self.may_be_connected(node, *other))
            .count() as u32
    }

    /// Returns the acknowledged writes of `key`, oldest first.
    pub fn writes(&self, key: &str) -> Vec<&Write> {
        self.writes.iter().filter(|write| write.key == key).collect()
    }

    fn record_write(&mut self, node: u32, key: &str, value: &[u8]) {
        self.writes.push(Write {
            key: key.to_owned(),
            node,
            value: value.to_vec(),
            period: self.period,
            is_settled: false,
        });
    }

    fn apply(&mut self, step: &Step, response: &Response) {
        self.client = match step {
            Step::connect { node } => Some(*node),
            Step::write_here { .. } | Step::read_here { .. } | Step::is_consistent { .. } => self.client,
            _ => None,
        };

        match step {
            &Step::simulate { n, w, r, .. } => {
                self.size = n;
                self.quorums = Some(Quorums { n, w, r });
            }
            Step::simulate_plain { n, .. } => self.size = *n,
            Step::partition { nodes } if is_side(nodes, self.size) => {
                self.listed = (!self.is_partitioned).then(|| nodes.clone());
                self.is_partitioned = true;
                self.period += 1;
            }
            Step::heal {} if self.is_partitioned => {
                self.listed = None;
                self.is_partitioned = false;
                self.period += 1;
            }
            Step::write { node, key, value } if !is_refusal(response) => self.record_write(*node, key, value),
            Step::write_here { key, value } if !is_refusal(response) => {
                self.record_write(self.client.unwrap_or(UNKNOWN_NODE), key, value)
            }
            Step::survey { key } if !self.is_partitioned => {
                for write in &mut self.writes {
                    write.is_settled |= write.key == *key && write.period < self.period;
                }
            }
            _ => {}
        }
    }
}

/// Returns whether `response` is the error of a read or of a write.
pub fn is_refusal(response: &Response) -> bool {
    matches!(
        response,
        Response::write_many(1..)
            | Response::write(Err(_))
            | Response::read(Err(_))
            | Response::write_here(Err(_))
            | Response::read_here(Err(_))
    )
}

/// Returns the property that no response breaks `rule`.
pub fn obeys(rule: Rule) -> impl Fn(&Case<'_>) -> Result<(), Violation> {
    move |case| {
        if !is_well_formed(case) {
            return Ok(());
        }

        let mut model = Model::default();
        for (at, step, response) in case.steps() {
            if let Err(expected) = rule(&model, step, response) {
                return Err(Violation::new(at, expected, Script::show(response)));
            }
            model.apply(step, response);
        }
        Ok(())
    }
}

/// Returns whether a script, which may have been shrunk, still starts with a valid system, and uses
/// only its nodes.
fn is_well_formed(case: &Case<'_>) -> bool {
    case.steps().all(|(at, step, response)| match (step, response) {
        (Step::simulate { n, w, r, .. }, _) => (1..=*n).contains(w) && (1..=*n).contains(r),
        (Step::simulate_plain { n, .. }, _) => *n > 0,
        (_, Response::write(Err(Refusal::NotCreated)) | Response::read(Err(Refusal::NotCreated))) => false,
        _ => at > 0,
    })
}
