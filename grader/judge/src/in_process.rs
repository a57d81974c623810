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
    /// Creates a subject that calls `make` for a new driver per script.
    pub fn new(make: Driver<L>) -> Self {
        Self { make }
    }

    /// Runs `script` up to the step with index `step`, and returns the cost of that step.
    pub(crate) fn time_step(&self, script: &[L::Step], step: usize) -> Cost {
        let cpu = || {
            clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID)
                .map(Duration::from)
                .unwrap_or_default()
        };
        let prefix = script.iter().take(step + 1).cloned().collect();
        let (mut cost, mut start) = (Cost::default(), (cpu(), Instant::now()));
        runner::perform::<L>(self.make, prefix, |_| {
            cost = Cost {
                cpu: cpu().saturating_sub(start.0),
                wall: start.1.elapsed(),
            };
            start = (cpu(), Instant::now());
        });
        cost
    }
}

impl<L: Protocol> Subject<L> for InProcess<L> {
    fn run_all(&mut self, scripts: &[Vec<L::Step>]) -> Vec<Transcript<L::Response>> {
        let run = |script: &Vec<L::Step>| {
            let mut answers: Vec<Answer<L::Response>> = Vec::new();
            let gave_up =
                runner::perform::<L>(self.make, script.clone(), |answer| answers.push(answer));
            Transcript {
                answers,
                termination: None,
                gave_up,
            }
        };
        scripts.iter().map(run).collect()
    }

    fn trace(&mut self, script: &[L::Step]) -> Option<Traced<L>> {
        let mut steps = Vec::new();
        trace::start();
        runner::perform::<L>(self.make, script.to_vec(), |answer| {
            steps.push((answer, trace::take()))
        });
        trace::stop();
        Some(steps.into_iter().unzip())
    }
}
