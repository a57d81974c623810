//! A process that runs batches of a workload, timed by its CPU clock.

use std::time::Duration;

use runner::wire::{WorkOutcome, WorkReply, WorkRequest};

use super::error::BenchError;
use crate::launcher::Launcher;
use crate::process::child::Process;
use crate::reason::Reason;
use crate::sanitize::sanitize;
use crate::subject::Termination;
use crate::timeouts::{Hang, Timeouts};
use crate::wire::Status;

/// The measurements of one batch, which is a number of iterations of a workload that are timed
/// together.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Batch {
    /// CPU time of all threads.
    pub cpu: Duration,
    /// Checksum of the values that the operation returned.
    pub checksum: u64,
    /// The value that the last iteration returned.
    pub last: u64,
    /// Allocations, as reported by the process itself.
    pub allocations: u64,
    /// Bytes allocated, as reported by the process itself.
    pub bytes: u64,
    /// The cost of making the batch's inputs. The measurements in the other fields do not include
    /// this cost.
    pub inputs: InputCost,
}

/// The cost of making a new input for each iteration of a batch.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct InputCost {
    pub cpu: Duration,
    /// Bytes allocated, as reported by the process itself.
    pub bytes: u64,
}

impl Batch {
    /// Returns the CPU nanoseconds per iteration, for a batch of `iterations`.
    pub(crate) fn nanos_each(&self, iterations: u64) -> f64 {
        self.cpu.as_secs_f64() * 1e9 / iterations as f64
    }
}

/// A process that runs workloads, started when it is needed.
pub(crate) struct BenchProcess {
    launcher: Launcher,
    timeouts: Timeouts,
    /// Iterations since the workload was set up.
    pub iterations_since_setup: u64,
    /// Whether each iteration of the workload takes a new input.
    pub takes_inputs: bool,
    process: Option<Process>,
    /// CPU time of terminated processes.
    cpu_of_ended_processes: Duration,
}

impl BenchProcess {
    pub(crate) fn new(launcher: &Launcher, timeouts: Timeouts) -> Self {
        Self {
            launcher: launcher.clone(),
            timeouts,
            iterations_since_setup: 0,
            takes_inputs: false,
            process: None,
            cpu_of_ended_processes: Duration::ZERO,
        }
    }

    /// Returns a `BenchProcess` with the same command and timeouts, whose process has not started
    /// yet.
    fn another(&self) -> Self {
        Self::new(&self.launcher, self.timeouts)
    }

    /// Moves the running process, with its prepared workload, out of `self` into a new
    /// `BenchProcess`.
    pub(crate) fn detach(&mut self) -> Self {
        Self {
            process: self.process.take(),
            iterations_since_setup: self.iterations_since_setup,
            takes_inputs: self.takes_inputs,
            ..self.another()
        }
    }

    /// Ends the process of `other`, and adds its CPU time to the total of `self`.
    pub(crate) fn end_and_add_cpu_of(&mut self, other: Self) {
        self.cpu_of_ended_processes += other.cpu();
    }

    /// Returns the total CPU time used.
    pub(crate) fn cpu(&self) -> Duration {
        self.cpu_of_ended_processes + self.process.as_ref().map(Process::cpu).unwrap_or_default()
    }

    /// Sets up a workload in a new process. The old process is not reused, because its heap and its
    /// threads would depend on how long it was measured.
    pub(crate) fn prepare(&mut self, workload: &str, size: u64) -> Result<(), BenchError> {
        self.stop();
        self.prepare_in_same_process(workload, size)
    }

    /// Ends the process. Its folder is emptied, unless another process uses the folder.
    pub(crate) fn stop(&mut self) {
        self.cpu_of_ended_processes = self.cpu();
        self.process = None;
    }

    /// Lets the process write to `bytes` of free memory, so that the next call causes few page
    /// faults.
    pub(crate) fn touch_heap(&mut self, bytes: u64) -> Result<(), BenchError> {
        self.request(&WorkRequest::TouchHeap { bytes })?;
        Ok(())
    }

    /// Sets up a workload in the running process, whose statics and files stay as they are.
    pub(crate) fn prepare_in_same_process(
        &mut self,
        workload: &str,
        size: u64,
    ) -> Result<(), BenchError> {
        self.iterations_since_setup = 0;

        let outcome = self.request(&WorkRequest::Prepare {
            workload: workload.to_owned(),
            size,
        })?;
        self.takes_inputs = outcome == WorkOutcome::TakesInputs;
        Ok(())
    }

    /// Runs `iterations * warm_up` untimed iterations, then a timed batch.
    pub(crate) fn run_warm(&mut self, iterations: u64, warm_up: f64) -> Result<Batch, BenchError> {
        let unmeasured = (iterations as f64 * warm_up) as u64;
        if unmeasured > 0 {
            self.run(unmeasured)?;
        }
        self.run(iterations)
    }

    /// Runs the prepared workload `iterations` times. Returns the CPU time of this batch, with the
    /// results and allocations that the process reports.
    pub(crate) fn run(&mut self, iterations: u64) -> Result<Batch, BenchError> {
        // Some workloads need a new input for each iteration. The inputs are made before timing
        // starts.
        let inputs = self.make_inputs(iterations)?;

        let cpu_before = self.cpu();

        self.iterations_since_setup += iterations;

        let outcome = self.request(&WorkRequest::Run { iterations })?;
        let WorkOutcome::Done {
            checksum,
            last,
            allocations,
            bytes,
        } = outcome
        else {
            return Err(invalid_reply());
        };

        Ok(Batch {
            cpu: self.cpu().saturating_sub(cpu_before),
            checksum,
            last,
            allocations,
            bytes,
            inputs,
        })
    }

    /// Asks the bench to make the inputs of the next `count` iterations, and returns their cost.
    /// The cost is zero for a workload that takes no inputs.
    fn make_inputs(&mut self, count: u64) -> Result<InputCost, BenchError> {
        if !self.takes_inputs {
            return Ok(InputCost::default());
        }

        let cpu_before = self.cpu();
        let outcome = self.request(&WorkRequest::MakeInputs { count })?;
        let WorkOutcome::InputsMade { bytes } = outcome else {
            return Err(invalid_reply());
        };

        let cpu = self.cpu().saturating_sub(cpu_before);
        Ok(InputCost { cpu, bytes })
    }

    /// Sends `request` to the process that runs the workloads, which is started if necessary, and
    /// returns the outcome of the request. Fails if the workload panics or does not compile. Also
    /// fails, and kills the process, if there is no valid reply.
    fn request(&mut self, request: &WorkRequest) -> Result<WorkOutcome, BenchError> {
        let mut process = match self.process.take() {
            Some(process) => process,
            None => Process::start(&self.launcher, &["work"], self.timeouts)?,
        };

        // Wait for the process to start before reading its clocks, so that startup is not counted.
        // A failed handshake is handled below, like a failure to receive the reply.
        let handshake = process.handshake();
        let cpu_before = process.cpu();

        // A valid reply repeats the nonce, a random number that the judge gave to this process.
        process.send(request);
        let received = handshake.and_then(|()| process.receive::<WorkReply>(self.timeouts));
        let answer = match received {
            Ok(reply) if reply.nonce == process.nonce() => Ok(reply.outcome),
            Ok(_) => Err(Termination::InvalidReply),
            Err(error) => Err(process.diagnose(error)?),
        };

        let cpu = process.cpu().saturating_sub(cpu_before);

        match answer {
            Ok(outcome) => {
                self.process = Some(process);
                check_outcome(outcome)
            }
            Err(termination) => {
                // The process is not put back, so it is dropped and thereby killed.
                self.cpu_of_ended_processes += process.cpu();
                let Termination::Hung(hang) = termination else {
                    return Err(termination_error(termination));
                };

                let report = process.report_hang(hang, self.timeouts);
                Err(match (hang, request) {
                    (Hang::Busy, &WorkRequest::Run { iterations }) => BenchError::CpuLimit {
                        cpu,
                        iterations,
                        hang: report,
                    },
                    (Hang::Busy, _) => BenchError::SlowSetup,
                    (Hang::Idle | Hang::Deadlock, _) => BenchError::Hung(report),
                })
            }
        }
    }
}

/// Converts a workload that panicked or does not compile to an error.
fn check_outcome(outcome: WorkOutcome) -> Result<WorkOutcome, BenchError> {
    match outcome {
        WorkOutcome::Panicked(panic) => Err(BenchError::Failed(Reason::from_panic(&panic).into())),
        WorkOutcome::Unavailable(message) => Err(BenchError::Submission(
            Status::NotCompiled,
            sanitize(&message),
        )),
        _ => Ok(outcome),
    }
}

fn invalid_reply() -> BenchError {
    BenchError::Crashed(Termination::InvalidReply)
}

/// Returns the error for a process that ended without hanging.
fn termination_error(termination: Termination) -> BenchError {
    let status = match termination {
        Termination::OutOfMemory => Status::OutOfMemory,
        Termination::OutOfDisk(_) => Status::OutOfDisk,
        _ => return BenchError::Crashed(termination),
    };
    BenchError::Submission(status, termination.to_string())
}
