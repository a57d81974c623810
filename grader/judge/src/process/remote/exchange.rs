//! Sends one batch of scripts to a runner and validates every reply.

use runner::Protocol;
use runner::wire::{Answer, Batch, Reply};

use super::Remote;
use crate::process::error::ReceiveError;
use crate::subject::{Limits, Termination, Transcript};
use crate::timeouts::{Cost, Hang, HangReport, Timeouts};

/// The limit on the total size of a runner's replies to one batch of scripts, in bytes.
const MAX_BATCH_BYTES: u64 = 4 << 20;
/// The most keep-alives in one script, which is enough for minutes of polling.
const MAX_KEEP_ALIVES: usize = 10_000;

/// How often a runner replies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Replies {
    PerScript,
    /// One reply after each step. This is slower, but shows in which step the process ends.
    PerStep,
}

/// The result of sending one batch of scripts to a runner.
pub(super) struct Exchange<V> {
    /// The transcripts of the scripts that the process survived.
    pub completed: Vec<Transcript<V>>,
    /// The transcript of the script during which the process ended, if it ended. That script
    /// follows the `completed` scripts.
    pub failure: Option<Transcript<V>>,
}

/// A script that has been sent, and whose replies are awaited.
struct Awaited<'a, S> {
    steps: &'a [S],
    /// The sequence number that the script's replies must carry.
    number: u64,
    /// The number of bytes received from the process before this batch.
    bytes_before_batch: u64,
    /// The limits of each wait for a reply.
    limits: Timeouts,
}

impl<L: Protocol> Remote<L> {
    /// Sends `scripts` to the runner as one batch, and returns the transcripts that its replies
    /// give. `replies` says whether the runner replies after each script or after each step.
    /// `limits` are the time limits of each reply.
    ///
    /// Stops early after a script whose driver gave up waiting for a result of the submission
    /// (`gave_up`); that script still counts as completed. Also stops at a script that crashes,
    /// hangs or gets an invalid reply. That script's transcript is returned as the `failure`, and
    /// the runner is killed.
    pub(super) fn exchange(
        &mut self,
        scripts: &[Vec<L::Step>],
        replies: Replies,
        limits: Timeouts,
    ) -> Exchange<L::Response> {
        // Scripts are numbered consecutively, and each reply must carry its script's number.
        let first_number = self.next_script;
        self.next_script += scripts.len() as u64;

        let process = match self.ensure_process() {
            Ok(process) => process,
            Err(error) => {
                self.host_fault.get_or_insert(error);
                return Exchange {
                    completed: Vec::new(),
                    failure: Some(Transcript::invalid()),
                };
            }
        };
        process.send(&Batch {
            first: first_number,
            stepwise: replies == Replies::PerStep,
            scripts: scripts.to_vec(),
        });
        let bytes_before_batch = process.received_bytes();

        let mut completed = Vec::new();
        let mut failure = None;
        for (number, steps) in (first_number..).zip(scripts) {
            let transcript = self.read_transcript(&Awaited {
                steps,
                number,
                bytes_before_batch,
                limits,
            });

            if let Some(termination) = transcript.termination {
                self.end_process();
                if replies == Replies::PerStep && !self.forgives(termination) {
                    // The step at fault is known. If it hung, later time limits may be reduced.
                    self.record_hang(termination, steps, transcript.answers.len());
                    self.has_exhausted_memory |= termination == Termination::OutOfMemory;
                }
                failure = Some(transcript);
                break;
            }

            let gave_up = transcript.gave_up;
            completed.push(transcript);
            if gave_up {
                // The runner also skips the rest of the batch after such a script.
                break;
            }
        }

        // The runner's files are measured only now and then while it works. Measure them again now
        // that the runner is idle. If it has reached the disk limit, the whole batch fails.
        if let Some(process) = &mut self.process
            && let Err(excess) = process.check_disk()
        {
            self.end_process();
            completed.clear();
            let termination = Termination::OutOfDisk(excess);
            failure = Some(Transcript::terminated(Vec::new(), termination));
        }

        self.has_last_script_terminated = failure.is_some();
        Exchange { completed, failure }
    }

    /// Records a hang if `termination` is a timeout in the step `script[step]`. A recorded hang may
    /// reduce the time limits of later scripts.
    fn record_hang(&mut self, termination: Termination, script: &[L::Step], step: usize) {
        if let Termination::Hung(hang @ (Hang::Busy | Hang::Idle)) = termination
            && let Some(reference) = &self.reference
        {
            let reference_cost = reference.time_step(script, step);
            self.hangs.record(hang, self.timeouts, reference_cost);
        }
    }

    /// Reads replies until `script` is done, or the process ends or breaks the protocol.
    fn read_transcript(&mut self, script: &Awaited<'_, L::Step>) -> Transcript<L::Response> {
        let mut answers = Vec::new();
        let mut is_in_drop = false;
        for _ in 0..=script.steps.len() + MAX_KEEP_ALIVES {
            let reply = match self.read_valid_reply(script, &answers) {
                Ok(reply) => reply,
                Err(termination) => {
                    let is_at_last_step = answers.len() + 1 == script.steps.len();
                    return Transcript {
                        hang: self.report_hang(termination),
                        has_ended_in_drop: is_in_drop && is_at_last_step,
                        ..Transcript::terminated(answers, termination)
                    };
                }
            };
            is_in_drop |= reply.starts_drop;
            answers.extend(reply.answers);
            if !reply.done {
                continue;
            }

            // A script may end early only at a step that did not return.
            let is_complete =
                answers.len() == script.steps.len() || answers.last().is_some_and(is_stop);
            return if is_complete {
                Transcript {
                    real_time: reply.real_time,
                    todo: reply.todo.map(Box::new),
                    ..Transcript::completed(answers, reply.gave_up)
                }
            } else {
                Transcript::terminated(answers, Termination::InvalidReply)
            };
        }
        Transcript::terminated(answers, Termination::InvalidReply)
    }

    /// Returns the details of `termination`, if it is a hang. The report has the limit that decided
    /// the verdict, and not a limit that was reduced afterwards.
    fn report_hang(&self, termination: Termination) -> Option<HangReport> {
        let Termination::Hung(hang) = termination else {
            return None;
        };
        let process = self.process.as_ref()?;
        Some(process.report_hang(hang, self.script_timeouts()))
    }

    /// Waits for the runner's next reply to `script`, and returns the reply if it is valid.
    /// `answers` holds the script's answers so far. Without a valid reply, returns the termination
    /// with which the script ends.
    fn read_valid_reply(
        &mut self,
        script: &Awaited<'_, L::Step>,
        answers: &[Answer<L::Response>],
    ) -> Result<Reply<Answer<L::Response>>, Termination> {
        // Besides the limits of each script, the whole check has a time limit.
        if self.is_out_of_time() {
            return Err(Termination::TooSlow);
        }

        let received = self.receive(script.steps, answers.len(), script.limits);
        let Some(process) = &mut self.process else {
            return Err(Termination::InvalidReply);
        };
        if self.limits == Limits::OfCheck {
            self.peak.raise_to(process.last_wait());
        }

        let reply = match received {
            Ok(reply) => reply,
            // Find out how the runner ended, or whether the host failed to start it.
            Err(error) => match process.diagnose(error) {
                Ok(termination) => return Err(termination),
                Err(host_fault) => {
                    self.host_fault = Some(host_fault);
                    return Err(Termination::InvalidReply);
                }
            },
        };

        // The submission controls the runner, so nothing in a reply can be trusted. A valid reply:
        //
        // - carries this runner's nonce (a random token) and this script's number
        // - stays within the script's number of steps and the batch's size limit
        // - has no answer after a step that failed to return
        let is_awaited = reply.nonce == process.nonce() && reply.script == script.number;
        let fits_script = answers.len() + reply.answers.len() <= script.steps.len();
        let fits_batch = process.received_bytes() - script.bytes_before_batch < MAX_BATCH_BYTES;
        if is_awaited && fits_script && fits_batch && is_in_order(answers, &reply.answers) {
            Ok(reply)
        } else {
            Err(Termination::InvalidReply)
        }
    }

    /// Waits for the runner's next reply to `script`, of which `step` steps have been answered.
    ///
    /// Normally the time limits are `full`. Once the submission has been seen to hang, which
    /// `self.hangs` records, the limits are reduced to a multiple of the time that the reference
    /// needs for the step.
    ///
    /// To avoid timing the reference for every step, the wait has two parts. The first part uses
    /// the shortest possible limits. Only if these are exceeded is the reference timed, and the
    /// wait continued.
    fn receive(
        &mut self,
        script: &[L::Step],
        step: usize,
        full: Timeouts,
    ) -> Result<Reply<Answer<L::Response>>, ReceiveError> {
        let process = self.process.as_mut().ok_or(ReceiveError::Invalid)?;

        // First wait with the limits for a step that takes the reference no time. Any result other
        // than a timeout is final.
        let shortest = self.hangs.timeouts(full, Cost::default());
        let hang = match process.receive(shortest) {
            Err(ReceiveError::Hung(hang @ (Hang::Busy | Hang::Idle))) => hang,
            other => return other,
        };

        // The timeout stands if the limits were not reduced, or if there is no reference to
        // measure.
        let are_limits_reduced = shortest != full;
        let reference = match &self.reference {
            Some(reference) if are_limits_reduced => reference,
            _ => return Err(ReceiveError::Hung(hang)),
        };

        // Time the reference to get the real limits. Subtract the first wait from the limit that
        // was exceeded.
        let reference_cost = reference.time_step(script, step);
        let mut remaining = self.hangs.timeouts(full, reference_cost);
        if hang == Hang::Busy {
            remaining.cpu_ms -= shortest.cpu_ms;
        } else {
            remaining.idle_ms -= shortest.idle_ms;
        }

        if remaining.cpu_ms == 0 || remaining.idle_ms == 0 {
            return Err(ReceiveError::Hung(hang));
        }
        process.receive(remaining)
    }
}

/// Returns whether a step failed to return, which stops its script.
fn is_stop<V>(answer: &Answer<V>) -> bool {
    !matches!(answer, Answer::Returned(_))
}

/// Returns whether the answers `before`, followed by `more`, are a possible sequence. A step that
/// fails to return, as in a panic, ends the script, so its answer must be the last.
fn is_in_order<V>(before: &[Answer<V>], more: &[Answer<V>]) -> bool {
    let count = before.len() + more.len();
    match before.iter().chain(more).position(is_stop) {
        Some(first_stop) => first_stop + 1 == count,
        None => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_answer_may_follow_a_panic() {
        let value = || Answer::Returned(1);
        let panic = || Answer::<u8>::Panicked(runner::panics::Panic::default());

        assert!(is_in_order(&[value()], &[value(), panic()]));
        assert!(is_in_order::<u8>(&[], &[]));
        assert!(!is_in_order(&[value(), panic()], &[value()]));
        assert!(!is_in_order(&[], &[panic(), panic()]));
    }
}
