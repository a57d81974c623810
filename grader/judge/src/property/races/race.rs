//! A script with a race step, and the requirement on its runs.

use std::cell::RefCell;

use runner::Protocol;
use runner::schedule::{Log, Schedule};
use runner::wire::Answer;

use super::orders::{Observed, Orders};
use super::schedules::is_sequential;
use crate::property::{Case, Property, Violation};
use crate::subject::Transcript;

/// The requirement on each run of a race, that is, of a script in which two threads each run an
/// operation.
pub(super) enum Oracle<'a, L: Protocol> {
    /// Each run of the race must satisfy this property.
    Invariant(Property<'a, L>),
    /// The race must give the same results as a run in which one thread finishes before the other
    /// starts. The function extracts the results to compare, which are those of the script's last
    /// steps.
    Atomic(&'a dyn Fn(&Case<'_, L>) -> Vec<Observed>),
}

/// A script with a race step, in which two threads each run an operation.
pub(super) struct Race<'a, L: Protocol> {
    /// The one-based index among the scripts of the property.
    pub number: u32,
    pub script: Vec<L::Step>,
    /// Whether calls were dropped from the script.
    pub has_dropped_calls: bool,
    pub oracle: &'a Oracle<'a, L>,
    /// The results of the sequential runs so far, for [`Oracle::Atomic`].
    pub orders: RefCell<Orders>,
}

impl<L: Protocol> Race<'_, L> {
    /// Returns the script with `schedule` in its race step.
    pub(super) fn script_with(&self, schedule: Schedule) -> Vec<L::Step> {
        let mut script = self.script.clone();
        for step in &mut script {
            if let Some(slot) = L::schedule(step) {
                *slot = schedule;
            }
        }
        script
    }

    /// Checks one run of the race, which was made under `schedule`.
    ///
    /// If the race has an invariant, the run must satisfy that invariant. If the race must be
    /// atomic, the run's results are compared with those of the runs without preemption. A run
    /// without preemption is not checked, and only records its results.
    pub(super) fn check(&self, schedule: Schedule, case: &Case<'_, L>) -> Result<(), Violation> {
        let results = match self.oracle {
            Oracle::Invariant(property) => return property(case),
            Oracle::Atomic(results_of) => results_of(case),
        };

        let mut orders = self.orders.borrow_mut();
        if is_sequential(schedule) {
            orders.record(schedule.is_reversed, results);
            Ok(())
        } else {
            orders.compare(&results, self.script.len())
        }
    }
}

/// Returns the thread schedule in the race step of `script`, or `None` unless the script has
/// exactly one race step.
pub(in crate::property) fn schedule_of<L: Protocol>(script: &[L::Step]) -> Option<Schedule> {
    let mut schedules = Vec::new();
    for step in script {
        // The protocol gives only mutable access to a schedule, hence the copy.
        if let Some(schedule) = L::schedule(&mut step.clone()) {
            schedules.push(*schedule);
        }
    }

    match schedules[..] {
        [schedule] => Some(schedule),
        _ => None,
    }
}

/// Returns the log in which the race step recorded how its two threads ran, or `None` if that step
/// did not return.
pub(super) fn log_of<L: Protocol>(transcript: &Transcript<L::Response>) -> Option<Log> {
    transcript.answers.iter().find_map(|answer| match answer {
        Answer::Returned(response) => L::race_log(response).cloned(),
        Answer::Panicked(_) | Answer::Unavailable(_) => None,
    })
}
