//! Reads a log after each call that may change the log, and passes the results to the model.
//!
//! A call is judged once `entries` and `commit_index` have been read after the call. If shrinking
//! removes one of these reads, the rest of the script is not judged.

use std::collections::BTreeMap;

use ex27_protocol::{Response, Slot, Step, steps::*};
use judge::Violation;

use crate::judge::Case;
use crate::judge::log_model::{Model, Observation};

/// Returns the slot of a step that may change a log.
fn changed_slot(step: &Step) -> Option<Slot> {
    match *step {
        Step::replicate { slot, .. }
        | Step::deliver { slot, .. }
        | Step::write { slot, .. }
        | Step::append { slot, .. }
        | Step::append_many { slot, .. }
        | Step::create_snapshot { slot, .. } => Some(slot),
        _ => None,
    }
}

/// Returns the reads that must follow `step`, so that the model can judge the step.
fn reads_after(step: &Step) -> Vec<Step> {
    let Some(slot) = changed_slot(step) else {
        return Vec::new();
    };

    vec![entries(slot), commit_index(slot)]
}

/// Inserts the reads that [`log_is_safe`] needs after each change, in place of the script's own.
pub fn observed(script: Vec<Step>) -> Vec<Step> {
    let mut steps = Vec::new();
    for step in script {
        let is_read = matches!(step, Step::entries { .. } | Step::commit_index { .. });
        if !is_read {
            let reads = reads_after(&step);
            steps.push(step);
            steps.extend(reads);
        }
    }
    steps
}

/// Returns the results of the reads that follow the step `at`, or `None` if a read is missing.
fn observation_after<'a>(case: &Case<'a>, at: usize, step: &Step) -> Option<Observation<'a>> {
    let mut later_steps = case.steps().skip(at + 1);
    let mut observation = Observation::default();

    for read in reads_after(step) {
        let (_, next_step, response) = later_steps.next()?;
        if *next_step != read {
            return None;
        }

        match response {
            Response::entries(entries) => observation.entries = &entries.0,
            Response::commit_index(commit) => observation.commit = *commit,
            _ => {}
        }
    }
    Some(observation)
}

/// Checks that no call loses or corrupts an entry, or commits an unsafe entry.
pub fn log_is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let mut models = BTreeMap::<Slot, Model<'_>>::new();

    for (at, step, response) in case.steps() {
        if let Some(slot) = changed_slot(step) {
            let Some(observation) = observation_after(case, at, step) else {
                return Ok(());
            };
            models
                .entry(slot)
                .or_default()
                .judge_call(at, step, response, &observation)?;
        }
    }
    Ok(())
}
