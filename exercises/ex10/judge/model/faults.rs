//! The faults that scenarios have injected, and that must still be in force.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ex10_protocol::{Fault, Injection, Plan, Response, Step};
use judge::Violation;

use super::network::Link;
use super::{is_certain, separates};
use crate::judge::plans::LOCAL_FAULTS;

struct ActiveFault {
    fault: Fault,
    /// The simulated time until the fault ends. `Duration::MAX` if the fault has no duration.
    time_left: Duration,
}

#[derive(Default)]
pub struct Faults {
    active: BTreeMap<String, ActiveFault>,
    /// The IDs that were injected and that no step has removed, even if their fault has expired.
    used_ids: BTreeSet<String>,
    has_injected: bool,
    /// The clock's last reading, plus the waits and advances since that reading.
    expected_reading: Duration,
}

impl Faults {
    /// Returns whether the script has injected a fault so far.
    pub fn has_any(&self) -> bool {
        self.has_injected
    }

    /// Records the faults that `step` starts or ends.
    pub fn apply(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (Step::run { plan, .. }, _) => self.run(plan),
            (Step::advance { nanos }, _) => self.pass_time(Duration::from_nanos(*nanos)),
            (Step::heal_all {}, _) => {
                let is_partition = |active: &ActiveFault| matches!(active.fault, Fault::NetworkPartition(..));
                self.active.retain(|_, active| !is_partition(active));
            }
            // A clock that runs ahead has its own checks, so it may end faults early.
            (_, Response::now(reading)) => {
                let lead = reading.saturating_sub(self.expected_reading);
                self.pass_time(lead);
                self.expected_reading = *reading;
            }
            _ => {}
        }
    }

    /// Follows the steps of a scenario. At most one branch of a `Parallel` may have an effect.
    fn run(&mut self, plan: &[Plan]) {
        for step in plan {
            match step {
                Plan::Wait(millis) => self.pass_time(Duration::from_millis(u64::from(*millis))),
                Plan::InjectFault(injection) => self.inject(injection),
                Plan::RemoveFault(id) => {
                    self.used_ids.remove(id);
                    self.active.remove(id);
                }
                Plan::Loop(count, body) => (0..*count).for_each(|_| self.run(body)),
                Plan::If(_, then, else_) if then == else_ => self.run(then),
                // Shrinking can make the branches differ. The model does not know which branch
                // runs.
                Plan::If(..) => {
                    self.has_injected = true;
                    self.active.clear();
                }
                Plan::Parallel(branches) => self.run(&branches.concat()),
                _ => {}
            }
        }
    }

    fn inject(&mut self, injection: &Injection) {
        self.has_injected = true;

        // Two simultaneous faults with one ID are unspecified, so neither fault need be in force.
        let is_new_id = self.used_ids.insert(injection.id.clone());
        if !is_new_id || !is_certain(injection.percent) {
            self.active.remove(&injection.id);
            return;
        }

        let time_left = match injection.duration_ms {
            Some(millis) => Duration::from_millis(millis.into()),
            None => Duration::MAX,
        };
        let fault = injection.fault.clone();
        self.active
            .insert(injection.id.clone(), ActiveFault { fault, time_left });
    }

    /// Moves simulated time forward, and forgets the faults whose duration ends.
    fn pass_time(&mut self, time: Duration) {
        self.expected_reading = self.expected_reading.saturating_add(time);

        for active in self.active.values_mut() {
            active.time_left = active.time_left.saturating_sub(time);
        }
        self.active.retain(|_, active| !active.time_left.is_zero());
    }

    /// Requires that no active fault forbids an arrival over `link`.
    pub fn check_arrival(&self, at: usize, link: Link) -> Result<(), Violation> {
        for (id, active) in &self.active {
            if blocks(&active.fault, link) {
                return Err(missing_fault(at, id));
            }
        }
        Ok(())
    }

    /// Requires that no active fault forbids the failpoint `name` to return `Ok`.
    pub fn check_passed_failpoint(&self, at: usize, name: &str) -> Result<(), Violation> {
        match self.active.get(name) {
            Some(active) if LOCAL_FAULTS.contains(&active.fault) => Err(missing_fault(at, name)),
            _ => Ok(()),
        }
    }
}

/// Returns whether `fault` stops every message on `link`.
fn blocks(fault: &Fault, link: Link) -> bool {
    match fault {
        Fault::NetworkPartition(kind, nodes) if !nodes.is_empty() => {
            let (first, others) = nodes.split_at(1);
            separates(first, others, *kind, link)
        }
        Fault::NetworkDrop(percent, senders) => is_certain(*percent) && senders.contains(&link.from),
        _ => false,
    }
}

fn missing_fault(at: usize, id: &str) -> Violation {
    let expected = format!("an error, because the fault {id:?} has neither expired nor been removed");
    Violation::new(at, expected, "Ok")
}
