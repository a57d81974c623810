//! A subject in this process: the driver linked with the reference.

use std::time::{Duration, Instant};

use nix::time::{ClockId, clock_gettime};
use runner::wire::Answer;
use runner::{Driver, Protocol, trace};

use crate::subject::{Subject, Traced, Transcript};
use crate::timeouts::Cost;

/// Runs scripts in the judge's own process. For trusted code only.
pub struct InProcess<L: Protocol> {
    make: Driver<L>,
}

impl<L: Protocol> InProcess<L> {
    /// Creates a subject that calls `make` to get a new driver for each script.
    pub fn new(make: Driver<L>) -> Self {
        Self { make }
    }

    /// Runs `script` up to the step with index `step`, and returns the CPU time and elapsed time of
    /// that step.
    pub(crate) fn time_step(&self, script: &[L::Step], step: usize) -> Cost {
        let prefix = script.iter().take(step + 1).cloned().collect();

        // Each answer ends the measurement of one step, and the last measurement is kept.
        let mut cost = Cost::default();
        let mut cpu_at_start = process_cpu();
        let mut started = Instant::now();
        runner::perform::<L>(self.make, prefix, |_answer| {
            cost = Cost {
                cpu: process_cpu().saturating_sub(cpu_at_start),
                wall: started.elapsed(),
            };
            cpu_at_start = process_cpu();
            started = Instant::now();
        });
        cost
    }
}

impl<L: Protocol> Subject<L> for InProcess<L> {
    fn run_all(&mut self, scripts: &[Vec<L::Step>]) -> Vec<Transcript<L::Response>> {
        let mut transcripts = Vec::with_capacity(scripts.len());
        for script in scripts {
            let mut answers: Vec<Answer<L::Response>> = Vec::new();
            let gave_up =
                runner::perform::<L>(self.make, script.clone(), |answer| answers.push(answer));
            transcripts.push(Transcript::completed(answers, gave_up));
        }
        transcripts
    }

    fn trace(&mut self, script: &[L::Step]) -> Option<Traced<L>> {
        let mut answers = Vec::new();
        let mut events = Vec::new();

        trace::start();
        runner::perform::<L>(self.make, script.to_vec(), |answer| {
            answers.push(answer);
            events.push(trace::take());
        });
        trace::stop();

        Some((answers, events))
    }
}

/// Returns the CPU time that this process has used.
pub(crate) fn process_cpu() -> Duration {
    clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID)
        .map(Duration::from)
        .unwrap_or_default()
}
