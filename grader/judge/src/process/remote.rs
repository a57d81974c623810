//! Runs scripts in a runner process and validates every reply.

use std::io;
use std::time::Duration;

use runner::Protocol;
use runner::wire::{Answer, Batch, Reply};

use crate::in_process::InProcess;
use crate::process::child::{Process, ReceiveError};
use crate::subject::{Subject, Termination, Traced, Transcript};
use crate::timeouts::{Cost, Hang, Hangs, Timeouts};

/// The time limit of a whole check, as a multiple of the limit of one script.
const CHECK_LIMIT_FACTOR: u32 = 5;
/// Limit on the total size of the replies to one batch.
const MAX_BATCH_BYTES: u64 = 4 << 20;
/// Leaked threads tolerated in one process. The thread limit applies per script, so the runner is
/// restarted before leaks add up.
const MAX_LEAKED_THREADS: usize = 6;
/// Size of the first batch, which shows whether scripts leak threads.
const FIRST_BATCH: usize = 2;
/// Unreproducible terminations tolerated before the current script is reported as failed.
const MAX_UNREPRODUCED: u32 = 3;

/// Runs scripts in a runner process, started when it is needed.
pub struct Remote<L: Protocol> {
    launcher: Vec<String>,
    /// The full limits of one script.
    timeouts: Timeouts,
    hangs: Hangs,
    process: Option<Process>,
    /// CPU time and waiting time of terminated processes.
    spent: (Duration, Duration),
    /// CPU time and waiting time at the start of the current check or shrink.
    begun: (Duration, Duration),
    next: u64,
    starts: u32,
    unreproduced: u32,
    /// Number of scripts that may run before leaked threads are counted again.
    batch_limit: usize,
    /// Whether the last script ended its process.
    terminated: bool,
    fault: Option<io::Error>,
    /// The output of the last process that ended, if output is captured.
    output: Option<Vec<u8>>,
    reference: Option<InProcess<L>>,
}

/// The transcripts of the completed scripts, and of the script that ended the process, if any.
type Exchange<L> = (
    Vec<Transcript<<L as Protocol>::Response>>,
    Option<Transcript<<L as Protocol>::Response>>,
);

impl<L: Protocol> Remote<L> {
    /// Creates a subject that starts runners with `launcher` plus the argument `scripts`. `hangs`
    /// comes from the public checks, and `reference` calibrates reduced timeouts. Without it, they
    /// are never reduced.
    pub fn new(
        launcher: Vec<String>,
        timeouts: Timeouts,
        hangs: Hangs,
        reference: Option<InProcess<L>>,
    ) -> Self {
        Self {
            launcher,
            timeouts,
            hangs,
            process: None,
            spent: (Duration::ZERO, Duration::ZERO),
            begun: (Duration::ZERO, Duration::ZERO),
            next: 0,
            starts: 0,
            unreproduced: 0,
            batch_limit: FIRST_BATCH,
            terminated: false,
            fault: None,
            output: None,
            reference,
        }
    }

    /// Keeps the runners' standard error for [`Subject::take_output`].
    pub(crate) fn capture_output(&mut self) {
        self.output = Some(Vec::new());
    }

    /// Returns the CPU time used by all runners.
    pub fn cpu(&self) -> Duration {
        self.used().0
    }

    /// Returns the number of runners started.
    pub fn starts(&self) -> u32 {
        self.starts
    }

    /// Takes the host error that prevented a runner from starting, if any.
    pub fn fault(&mut self) -> Option<io::Error> {
        self.fault.take()
    }

    fn used(&self) -> (Duration, Duration) {
        let (cpu, waited) = self
            .process
            .as_ref()
            .map(|process| (process.cpu(), process.waited()))
            .unwrap_or_default();
        (self.spent.0 + cpu, self.spent.1 + waited)
    }

    /// Returns the runner, starting one if necessary.
    fn process(&mut self) -> io::Result<&mut Process> {
        if self.process.is_none() {
            self.starts += 1;
            let process =
                self.process
                    .insert(Process::start(&self.launcher, "scripts", self.timeouts)?);
            if self.output.is_some() {
                process.capture_output();
            }
        }
        self.process
            .as_mut()
            .ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    /// Sends a batch and reads the replies. Kills the runner if a script does not complete.
    fn exchange(
        &mut self,
        scripts: &[Vec<L::Step>],
        stepwise: bool,
        limits: Timeouts,
    ) -> Exchange<L> {
        let first = self.next;
        self.next += scripts.len() as u64;
        let mut completed: Vec<Transcript<L::Response>> = Vec::new();
        match self.process() {
            Ok(process) => process.send(&Batch {
                first,
                stepwise,
                scripts: scripts.to_vec(),
            }),
            Err(error) => {
                self.fault.get_or_insert(error);
                return (
                    completed,
                    Some(Transcript {
                        answers: Vec::new(),
                        termination: Some(Termination::InvalidReply),
                        gave_up: false,
                    }),
                );
            }
        }
        let begun = self.process.as_ref().map_or(0, Process::taken);
        for (script, number) in scripts.iter().zip(first..) {
            let mut answers = Vec::new();
            match self.read(script, number, begun, limits, &mut answers) {
                Ok(gave_up) => {
                    completed.push(Transcript {
                        answers,
                        termination: None,
                        gave_up,
                    });
                    if gave_up {
                        // The runner ends a batch there as well.
                        break;
                    }
                }
                Err(termination) => {
                    self.end();
                    self.terminated = true;
                    if let Termination::Hung(hang @ (Hang::Busy | Hang::Idle)) = termination
                        && stepwise
                        && let Some(reference) = &self.reference
                    {
                        self.hangs.record(
                            hang,
                            self.timeouts,
                            reference.time_step(script, answers.len()),
                        );
                    }
                    return (
                        completed,
                        Some(Transcript {
                            answers,
                            termination: Some(termination),
                            gave_up: false,
                        }),
                    );
                }
            }
        }
        self.terminated = false;
        (completed, None)
    }

    /// Reads the answers to one script and returns whether its polling gave up. `begun` is the
    /// number of bytes received before this batch.
    fn read(
        &mut self,
        script: &[L::Step],
        number: u64,
        begun: u64,
        limits: Timeouts,
        answers: &mut Vec<Answer<L::Response>>,
    ) -> Result<bool, Termination> {
        loop {
            if self.is_out_of_time() {
                return Err(Termination::TooSlow);
            }
            let reply = self.receive(script, answers.len(), limits);
            let Some(process) = &mut self.process else {
                return Err(Termination::InvalidReply);
            };
            let reply = match reply {
                Ok(reply) => reply,
                Err(ReceiveError::Unstarted) => {
                    return Err(process.classify_startup_failure().unwrap_or_else(|fault| {
                        self.fault = Some(fault);
                        Termination::InvalidReply
                    }));
                }
                Err(ReceiveError::Ended) => return Err(process.termination()),
                Err(ReceiveError::Hung(hang)) => return Err(Termination::Hung(hang)),
                Err(ReceiveError::Invalid) => return Err(Termination::InvalidReply),
            };
            let makes_progress = reply.done || !reply.answers.is_empty();
            let is_awaited = (reply.nonce, reply.script) == (process.nonce(), number);
            let fits = answers.len() + reply.answers.len() <= script.len()
                && process.taken() - begun < MAX_BATCH_BYTES;
            if !(makes_progress && is_awaited && fits && is_in_order(answers, &reply.answers)) {
                return Err(Termination::InvalidReply);
            }
            answers.extend(reply.answers);
            if reply.done {
                let stopped = answers.last().is_some_and(is_stop);
                return if stopped || answers.len() == script.len() {
                    Ok(reply.gave_up)
                } else {
                    Err(Termination::InvalidReply)
                };
            }
        }
    }

    /// Sizes the next batch from the number of leaked threads, and restarts the runner if needed.
    fn limit_leaked_threads(&mut self, scripts: usize) {
        let left = self.process.as_ref().map_or(0, Process::extra_threads);
        self.batch_limit = (MAX_LEAKED_THREADS * scripts)
            .checked_div(left)
            .map_or(usize::MAX, |batch_limit| batch_limit.max(1));
        if left > MAX_LEAKED_THREADS / 2 {
            self.end();
        }
    }

    fn end(&mut self) {
        self.spent = self.used();
        if let (Some(mut process), Some(output)) = (self.process.take(), &mut self.output) {
            *output = process.take_output();
        }
    }

    /// Returns whether the current check has exceeded its cumulative limits.
    fn is_out_of_time(&self) -> bool {
        let (cpu, waited) = self.used();
        let limit = |milliseconds| Duration::from_millis(milliseconds) * CHECK_LIMIT_FACTOR;
        cpu > self.begun.0 + limit(self.timeouts.cpu_ms)
            || waited > self.begun.1 + limit(self.timeouts.idle_ms)
    }

    /// Waits for the next reply to `script`, of which `step` steps have been answered.
    fn receive(
        &mut self,
        script: &[L::Step],
        step: usize,
        full: Timeouts,
    ) -> Result<Reply<Answer<L::Response>>, ReceiveError> {
        let process = self.process.as_mut().ok_or(ReceiveError::Invalid)?;
        // Timing the reference is only worthwhile once the shortest limits are exceeded.
        let shortest = self.hangs.timeouts(full, Cost::default());
        let reply = process.receive(shortest);
        let Err(ReceiveError::Hung(hang @ (Hang::Busy | Hang::Idle))) = reply else {
            return reply;
        };
        let Some(reference) = self.reference.as_ref().filter(|_| shortest != full) else {
            return reply;
        };
        let mut left = self.hangs.timeouts(full, reference.time_step(script, step));
        match hang {
            Hang::Busy => left.cpu_ms -= shortest.cpu_ms,
            _ => left.idle_ms -= shortest.idle_ms,
        }
        if left.cpu_ms == 0 || left.idle_ms == 0 {
            reply
        } else {
            process.receive(left)
        }
    }
}

fn is_stop<V>(answer: &Answer<V>) -> bool {
    !matches!(answer, Answer::Returned(_))
}

/// Returns whether no answer follows a step that failed to return.
fn is_in_order<V>(before: &[Answer<V>], more: &[Answer<V>]) -> bool {
    let mut all = before.iter().chain(more);
    all.find(|answer| is_stop(answer)).is_none() || all.next().is_none()
}

impl<L: Protocol> Subject<L> for Remote<L> {
    fn run_all(&mut self, scripts: &[Vec<L::Step>]) -> Vec<Transcript<L::Response>> {
        // Reduced limits apply to single steps, so each step must be reported.
        let stepwise = self.hangs.any() || (self.terminated && scripts.len() == 1);
        let scripts = &scripts[..scripts.len().min(self.batch_limit)];
        let (mut transcripts, failure) = self.exchange(scripts, stepwise, self.timeouts);
        let Some(broken) = failure else {
            self.limit_leaked_threads(transcripts.len());
            return transcripts;
        };
        if stepwise || self.fault.is_some() || broken.termination == Some(Termination::TooSlow) {
            transcripts.push(broken);
            return transcripts;
        }
        // The failing step is unknown. Repeat in a new process that reports each step.
        let mut limits = self.timeouts;
        // After a timeout of the whole script, a quarter of the limit is enough to find the step.
        match broken.termination {
            Some(Termination::Hung(Hang::Busy)) => limits.cpu_ms /= 4,
            Some(Termination::Hung(Hang::Idle)) => limits.idle_ms /= 4,
            _ => {}
        }
        let (more, failure) = self.exchange(&scripts[transcripts.len()..], true, limits);
        transcripts.extend(more);
        if let Some(broken) = failure {
            transcripts.push(broken);
        } else {
            // A failure that does not reproduce counts only if it keeps happening.
            self.unreproduced += 1;
            if self.unreproduced > MAX_UNREPRODUCED {
                transcripts.truncate(transcripts.len() - 1);
                transcripts.push(broken);
            }
        }
        transcripts
    }

    fn trace(&mut self, script: &[L::Step]) -> Option<Traced<L>> {
        super::tracing::run::<L>(&self.launcher, self.timeouts, script)
    }

    fn take_output(&mut self) -> Vec<u8> {
        let ended = self.output.as_mut().map(std::mem::take).unwrap_or_default();
        self.process.as_mut().map_or(ended, Process::take_output)
    }

    fn begin(&mut self) {
        self.begun = self.used();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_answer_may_follow_a_panic() {
        let (saw, stop) = (
            || Answer::Returned(1),
            || Answer::<u8>::Panicked(String::new()),
        );
        assert!(is_in_order(&[saw()], &[saw(), stop()]));
        assert!(is_in_order::<u8>(&[], &[]));
        assert!(!is_in_order(&[saw(), stop()], &[saw()]));
        assert!(!is_in_order(&[], &[stop(), stop()]));
    }
}
