//! A process that runs batches of a workload, timed by its CPU clock.

use std::io;
use std::time::Duration;

use runner::wire::{WorkOutcome, WorkReply, WorkRequest};

use crate::counterexample::sanitize;
use crate::process::child::{Process, ReceiveError};
use crate::subject::Termination;
use crate::timeouts::{Cost, Hang, Hangs, Timeouts};
use crate::wire::Status;

/// The reason why a budget could not be measured.
#[derive(Debug)]
pub enum BenchError {
    /// The baseline or the host failed.
    Internal(io::Error),
    /// The submission failed, with this status and message.
    Submission(Status, String),
    /// The submission exceeded the CPU limit of one request.
    CpuLimit {
        /// The CPU time used.
        cpu: Duration,
        /// The iterations requested; 0 during setup.
        iterations: u64,
    },
}

impl BenchError {
    /// Records the iteration count of a CPU timeout.
    fn at(self, iterations: u64) -> Self {
        match self {
            Self::CpuLimit { cpu, .. } => Self::CpuLimit { cpu, iterations },
            other => other,
        }
    }

    /// Converts a failure of the baseline to an internal error.
    pub(crate) fn internal(self) -> Self {
        match self {
            Self::Submission(verdict, detail) => Self::Internal(io::Error::other(format!(
                "the reference's workload did not run: {verdict:?}, {detail}"
            ))),
            Self::CpuLimit { .. } => Self::Internal(io::Error::other(
                "the reference's workload exceeded the CPU time limit",
            )),
            internal @ Self::Internal(_) => internal,
        }
    }
}

/// The measurements of one batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Batch {
    /// CPU time of all threads.
    pub cpu: Duration,
    /// Checksum of the values that the operation returned.
    pub checksum: u64,
    /// The value that the last iteration returned.
    pub last: u64,
    /// Allocations, as reported by the process itself.
    pub allocations: u64,
}

/// A process that runs workloads, started when it is needed.
pub(crate) struct BenchProcess {
    launcher: Vec<String>,
    timeouts: Timeouts,
    /// The hangs confirmed by the public checks, which reduce the timeouts.
    pub hangs: Hangs,
    /// The baseline's `peak`, which calibrates reduced timeouts.
    pub reference: Cost,
    /// The highest cost of a request for the current workload.
    pub peak: Cost,
    /// Iterations since the workload was set up.
    pub age: u64,
    process: Option<Process>,
    /// CPU time of terminated processes.
    spent: Duration,
}

impl BenchProcess {
    pub(crate) fn new(launcher: &[String], timeouts: Timeouts) -> Self {
        Self {
            launcher: launcher.to_vec(),
            timeouts,
            hangs: Hangs::default(),
            reference: Cost::default(),
            peak: Cost::default(),
            age: 0,
            process: None,
            spent: Duration::ZERO,
        }
    }

    /// Returns a new instance with the same command and timeouts.
    pub(crate) fn another(&self) -> Self {
        Self::new(&self.launcher, self.timeouts)
    }

    /// Moves the running process, with its workload, to a new instance.
    pub(crate) fn detach(&mut self) -> Self {
        Self {
            process: self.process.take(),
            age: self.age,
            ..self.another()
        }
    }

    /// Terminates `other` and adds its CPU time to this total.
    pub(crate) fn absorb(&mut self, other: Self) {
        self.spent += other.cpu();
    }

    /// Returns the total CPU time used.
    pub(crate) fn cpu(&self) -> Duration {
        self.spent + self.process.as_ref().map(Process::cpu).unwrap_or_default()
    }

    /// Sets up a workload in a new process. The heap and the threads of the old one would depend on
    /// how long it was sampled.
    pub(crate) fn prepare(&mut self, workload: &str, size: u64) -> Result<(), BenchError> {
        self.spent = self.cpu();
        (self.process, self.peak, self.age) = (None, Cost::default(), 0);
        self.request(&WorkRequest::Prepare {
            workload: workload.to_owned(),
            size,
        })
        .map(drop)
    }

    /// Runs `iterations * warm_up` untimed iterations, then a timed batch.
    pub(crate) fn run_warm(&mut self, iterations: u64, warm_up: f64) -> Result<Batch, BenchError> {
        let unmeasured = (iterations as f64 * warm_up) as u64;
        if unmeasured > 0 {
            self.run(unmeasured)?;
        }
        self.run(iterations)
    }

    /// Runs a timed batch.
    pub(crate) fn run(&mut self, iterations: u64) -> Result<Batch, BenchError> {
        let before = self.cpu();
        self.age += iterations;
        let answer = self.request(&WorkRequest::Run { iterations });
        match answer.map_err(|error| error.at(iterations))? {
            WorkOutcome::Done {
                checksum,
                last,
                allocations,
                ..
            } => Ok(Batch {
                cpu: self.cpu().saturating_sub(before),
                checksum,
                last,
                allocations,
            }),
            _ => Err(BenchError::Submission(
                Status::Crashed,
                Termination::InvalidReply.to_string(),
            )),
        }
    }

    fn request(&mut self, request: &WorkRequest) -> Result<WorkOutcome, BenchError> {
        let mut process = match self.process.take() {
            Some(process) => process,
            None => Process::start(&self.launcher, "work", self.timeouts)
                .map_err(BenchError::Internal)?,
        };
        // Startup is not part of the cost of a request.
        let ready = process.handshake();
        let (before, waited) = (process.cpu(), process.waited());
        let limits = self.hangs.timeouts(self.timeouts, self.reference);
        process.send(request);
        let answer = match ready.and_then(|()| process.receive::<WorkReply>(limits)) {
            Ok(reply) if reply.nonce == process.nonce() => Ok(reply.outcome),
            Ok(_) | Err(ReceiveError::Invalid) => Err(Termination::InvalidReply),
            Err(ReceiveError::Unstarted) => Err(process
                .classify_startup_failure()
                .map_err(BenchError::Internal)?),
            Err(ReceiveError::Hung(hang)) => Err(Termination::Hung(hang)),
            Err(ReceiveError::Ended) => Err(process.termination()),
        };
        let cpu = process.cpu().saturating_sub(before);
        self.peak = Cost {
            cpu: self.peak.cpu.max(cpu),
            wall: self.peak.wall.max(process.waited().saturating_sub(waited)),
        };
        let termination = match answer {
            Ok(outcome) => {
                self.process = Some(process);
                return match outcome {
                    WorkOutcome::Panicked(message) => Err(BenchError::Submission(
                        Status::Failed,
                        sanitize(&format!("panicked: {message}")),
                    )),
                    WorkOutcome::Unavailable(message) => Err(BenchError::Submission(
                        Status::NotCompiled,
                        sanitize(&message),
                    )),
                    outcome => Ok(outcome),
                };
            }
            Err(termination) => termination,
        };
        self.spent += process.cpu();
        if termination == Termination::Hung(Hang::Busy) {
            return Err(BenchError::CpuLimit { cpu, iterations: 0 });
        }
        let verdict = match termination {
            Termination::Hung(_) => Status::TimedOut,
            Termination::OutOfMemory => Status::OutOfMemory,
            _ => Status::Crashed,
        };
        Err(BenchError::Submission(verdict, termination.to_string()))
    }
}
