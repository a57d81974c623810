//! A process that runs workloads, asked for batches of work and timed by its cpu clock.

use std::io;
use std::time::Duration;

use runner::wire::{WorkOutcome, WorkReply, WorkRequest};

use crate::counterexample::plain;
use crate::process::{Process, Quiet};
use crate::remote::Timeouts;
use crate::subject::Termination;
use crate::wire::Verdict;

/// What keeps a budget from being measured.
#[derive(Debug)]
pub enum BenchError {
    /// The twin or the machine.
    Ours(io::Error),
    /// The submission: the verdict and why.
    Theirs(Verdict, String),
    /// The submission used up the cpu time that an answer may take.
    Spent {
        /// How much it used.
        cpu: Duration,
        /// On how many iterations; none while the workload was set up.
        iterations: u64,
    },
}

impl BenchError {
    /// The same, met in so many iterations.
    fn at(self, iterations: u64) -> Self {
        match self {
            Self::Spent { cpu, .. } => Self::Spent { cpu, iterations },
            other => other,
        }
    }

    /// Whatever goes wrong on the twin's side is ours.
    pub(crate) fn ours(self) -> Self {
        match self {
            Self::Theirs(verdict, detail) => Self::Ours(io::Error::other(format!(
                "the reference's workload did not run: {verdict:?}, {detail}"
            ))),
            Self::Spent { .. } => Self::Ours(io::Error::other("the reference's workload gave no answer in time")),
            ours @ Self::Ours(_) => ours,
        }
    }
}

/// One batch: what it cost and what it gave.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Batch {
    /// Cpu time of the process, of all its threads.
    pub cpu: Duration,
    /// All numbers that the work returned, made one.
    pub checksum: u64,
    /// As counted inside.
    pub allocations: u64,
}

/// A process that runs workloads, started when it is needed.
pub(crate) struct Side {
    launcher: Vec<String>,
    patience: Timeouts,
    process: Option<Process>,
    /// Cpu time of the processes that are gone.
    spent: Duration,
}

impl Side {
    pub(crate) fn new(launcher: &[String], patience: Timeouts) -> Self {
        Self {
            launcher: launcher.to_vec(),
            patience,
            process: None,
            spent: Duration::ZERO,
        }
    }

    /// Another process of the same kind.
    pub(crate) fn another(&self) -> Self {
        Self::new(&self.launcher, self.patience)
    }

    /// Ends another process; the time that it used counts as this one's.
    pub(crate) fn absorb(&mut self, other: Self) {
        self.spent += other.cpu();
    }

    /// Cpu time used so far.
    pub(crate) fn cpu(&self) -> Duration {
        self.spent + self.process.as_ref().map(Process::cpu).unwrap_or_default()
    }

    /// Sets a workload up, instead of the one before.
    pub(crate) fn prepare(&mut self, workload: &str, size: u64) -> Result<(), BenchError> {
        self.ask(&WorkRequest::Prepare {
            workload: workload.to_owned(),
            size,
        })
        .map(drop)
    }

    /// Does the work so many times, after a share of it that is not timed.
    pub(crate) fn run_warm(&mut self, iterations: u64, warm_up: f64) -> Result<Batch, BenchError> {
        let unmeasured = (iterations as f64 * warm_up) as u64;
        if unmeasured > 0 {
            self.run(unmeasured)?;
        }
        self.run(iterations)
    }

    /// Does the work so many times.
    pub(crate) fn run(&mut self, iterations: u64) -> Result<Batch, BenchError> {
        let before = self.cpu();
        let answer = self.ask(&WorkRequest::Run { iterations });
        match answer.map_err(|trouble| trouble.at(iterations))? {
            WorkOutcome::Done {
                checksum, allocations, ..
            } => Ok(Batch {
                cpu: self.cpu().saturating_sub(before),
                checksum,
                allocations,
            }),
            _ => Err(BenchError::Theirs(Verdict::Crashed, Termination::Garbled.to_string())),
        }
    }

    fn ask(&mut self, request: &WorkRequest) -> Result<WorkOutcome, BenchError> {
        let mut process = match self.process.take() {
            Some(process) => process,
            None => Process::start(&self.launcher, "work").map_err(BenchError::Ours)?,
        };
        let before = process.cpu();
        process.send(request);
        let answer = match process.receive::<WorkReply>(self.patience) {
            Ok(reply) if reply.nonce == process.nonce() => Ok(reply.outcome),
            Ok(_) | Err(Quiet::Nonsense) => Err(Termination::Garbled),
            Err(Quiet::Unstarted) => Err(process.unstarted().map_err(BenchError::Ours)?),
            Err(Quiet::Silent) => Err(Termination::Hung),
            Err(Quiet::Ended) => Err(process.ending()),
        };
        let ending = match answer {
            Ok(outcome) => {
                self.process = Some(process);
                return match outcome {
                    WorkOutcome::Panicked(message) => Err(BenchError::Theirs(
                        Verdict::Failed,
                        plain(&format!("panicked: {message}")),
                    )),
                    WorkOutcome::Unavailable(message) => Err(BenchError::Theirs(Verdict::NotCompiled, plain(&message))),
                    outcome => Ok(outcome),
                };
            }
            Err(ending) => ending,
        };
        self.spent += process.cpu();
        let cpu = process.cpu().saturating_sub(before);
        if ending == Termination::Hung && cpu >= Duration::from_millis(self.patience.cpu_ms) {
            return Err(BenchError::Spent { cpu, iterations: 0 });
        }
        let verdict = match ending {
            Termination::Hung => Verdict::TimedOut,
            Termination::OutOfMemory => Verdict::OutOfMemory,
            _ => Verdict::Crashed,
        };
        Err(BenchError::Theirs(verdict, ending.to_string()))
    }
}
