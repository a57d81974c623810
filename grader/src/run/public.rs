//! Runs public checks, one process each.
//!
//! The result comes from inside the process. It counts only if it is a single frame with the token
//! that the process received at startup, and the exit status agrees with it.

use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use judge::monitor::{Monitor, POLL_INTERVAL};
use judge::{Cost, Hang, Hangs, Timeouts};
use nix::libc::SIGABRT;
use runner::wire::{self, Hello, SpecOutcome, SpecReply};
use sandbox::{Clock, Outcome, SandboxError, Termination, Watchdog};

use super::checks::{Checking, record, timeouts};
use super::evidence::Attempt;
use crate::build::rustc::Program;
use crate::model::ids::{CheckId, CheckKind};
use crate::model::run_results::CheckRecord;
use crate::model::verdict::Verdict;

const MAX_REPLY_BYTES: u32 = 64 << 10;
const MAX_DETAIL_CHARS: usize = 2000;
/// The watchdog enforces the time limits. The sandbox's wall clock is relaxed by this factor, and
/// serves only as a backstop.
const WALL_FACTOR: u32 = 12;

impl Checking<'_> {
    /// Runs one public check and updates `hangs` if it times out.
    ///
    /// `reference` returns the reference's runner, which calibrates reduced time limits. It is only
    /// called after a timeout. Without a reference, the full limits apply.
    ///
    /// # Errors
    ///
    /// Fails if the sandbox cannot run the process.
    pub fn public<'r>(
        &self,
        name: &str,
        hangs: &mut Hangs,
        reference: &dyn Fn() -> Option<&'r Program>,
    ) -> Result<Attempt, SandboxError> {
        let id = CheckId::new(CheckKind::Spec, name);
        if let Some(loss) = self.program.lost("spec.rs", name) {
            return Ok(Attempt::settled(record(id, Verdict::NotCompiled, &loss.message)));
        }
        let full = timeouts(&self.limits);
        let reference_cost = || match reference() {
            Some(program) => Checking {
                program,
                env: &[],
                ..*self
            }
            .execute(name, full)
            .map(|run| run.cost()),
            None => Ok(None),
        };
        let cost = if hangs.any() { reference_cost()? } else { None };
        let run = self.execute(name, cost.map_or(full, |cost| hangs.timeouts(full, cost)))?;
        let attempt = run.attempt(id, self);
        if let Some(hang @ (Hang::Busy | Hang::Idle)) = run.hang
            && attempt.is_final
            && let Some(cost) = if cost.is_some() { cost } else { reference_cost()? }
        {
            hangs.record(hang, full, cost);
        }
        Ok(attempt)
    }

    /// Runs one public check with the full limits, and also returns its standard error.
    pub(super) fn public_with_output(&self, name: &str) -> Result<(Attempt, String), SandboxError> {
        let id = CheckId::new(CheckKind::Spec, name);
        if let Some(loss) = self.program.lost("spec.rs", name) {
            return Ok((
                Attempt::settled(record(id, Verdict::NotCompiled, &loss.message)),
                String::new(),
            ));
        }
        let run = self.execute(name, timeouts(&self.limits))?;
        let output = String::from_utf8_lossy(&run.outcome.stderr).into_owned();
        Ok((run.attempt(id, self), output))
    }

    fn execute(&self, name: &str, limits: Timeouts) -> Result<Execution, SandboxError> {
        let nonce = RandomState::new().hash_one(name);
        let mut hello = Vec::new();
        wire::send(&mut hello, &Hello { nonce }).expect("writing to memory cannot fail");
        let mut job = self.job(&["spec", name]);
        job.channel = Some(hello);
        job.limits.wall *= WALL_FACTOR;
        let detected = Arc::new(OnceLock::new());
        let report = Arc::clone(&detected);
        let (full, spawned, mut wait) = (timeouts(&self.limits), Instant::now(), None);
        job.watchdog = Some(Watchdog::new(POLL_INTERVAL, move |pid| {
            let wait = wait.get_or_insert_with(|| Monitor::new(pid, spawned).wait(limits, full));
            wait.poll().is_some_and(|hang| report.set(hang).is_ok())
        }));
        let outcome = self.sandbox.run(&job)?;
        Ok(Execution::new(outcome, nonce, detected.get().copied()))
    }
}

/// One finished process of a public check.
struct Execution {
    outcome: Outcome,
    /// The reply, if it is authentic.
    reply: Option<SpecReply>,
    hang: Option<Hang>,
}

impl Execution {
    fn new(outcome: Outcome, nonce: u64, detected: Option<Hang>) -> Self {
        let mut channel = outcome.channel.as_slice();
        let reply = wire::receive::<SpecReply>(&mut channel, MAX_REPLY_BYTES).ok().flatten();
        let reply = reply.filter(|reply| {
            let status = wire::status(nonce, reply.outcome == SpecOutcome::Passed);
            reply.nonce == nonce && channel.is_empty() && outcome.ending == Termination::Exited(status)
        });
        let hang = match outcome.ending {
            Termination::Stalled => detected,
            Termination::TimedOut(Clock::Cpu) => Some(Hang::Busy),
            Termination::TimedOut(Clock::Wall) => Some(Hang::Idle),
            _ => None,
        };
        Self { outcome, reply, hang }
    }

    /// Returns the cost of a passed check. The CPU time excludes process startup.
    fn cost(&self) -> Option<Cost> {
        let reply = self
            .reply
            .as_ref()
            .filter(|reply| reply.outcome == SpecOutcome::Passed)?;
        Some(Cost {
            cpu: Duration::from_micros(reply.cpu_us),
            wall: self.outcome.wall,
        })
    }

    fn attempt(&self, id: CheckId, checking: &Checking<'_>) -> Attempt {
        let (verdict, detail) = self.verdict();
        let record = CheckRecord {
            resource: match self.outcome.ending {
                Termination::Exhausted(resource) => Some(resource),
                _ => None,
            },
            wall_ms: self.outcome.wall.as_secs_f64() * 1e3,
            cpu_ms: self.outcome.cpu.as_secs_f64() * 1e3,
            ..record(id, verdict, &detail)
        };
        Attempt::new(record, &self.outcome, &checking.limits, checking.sandbox)
    }

    fn verdict(&self) -> (Verdict, String) {
        if let Some(hang) = self.hang {
            return (Verdict::TimedOut, format!("the test did not finish: {hang}"));
        }
        match self.reply.as_ref().map(|reply| &reply.outcome) {
            Some(SpecOutcome::Passed) => (Verdict::Passed, String::new()),
            Some(SpecOutcome::Unavailable(message)) => (Verdict::NotCompiled, truncate(message)),
            Some(SpecOutcome::Failed { message, place }) if place.is_empty() => (Verdict::Failed, truncate(message)),
            Some(SpecOutcome::Failed { message, place }) => {
                // Students have the public checks in `tests/`.
                let location = truncate(place).replacen("runner/", "tests/", 1);
                (Verdict::Failed, format!("{} ({location})", truncate(message)))
            }
            None => self.describe_crash(),
        }
    }

    fn describe_crash(&self) -> (Verdict, String) {
        let overflowed = || String::from_utf8_lossy(&self.outcome.stderr).contains("overflowed its stack");
        let detail = match self.outcome.ending {
            exhausted @ Termination::Exhausted(_) => return (Verdict::Exhausted, format!("the test {exhausted}")),
            Termination::Exited(0) => "the process exited before the test finished".to_owned(),
            Termination::Signalled(SIGABRT) if overflowed() => judge::Termination::StackOverflow.to_string(),
            Termination::Signalled(signal) => judge::Termination::Killed(signal).to_string(),
            other => format!("the process {other}"),
        };
        (Verdict::Crashed, detail)
    }
}

fn truncate(text: &str) -> String {
    text.chars().take(MAX_DETAIL_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const NONCE: u64 = 0x1234_5678_9abc_def0;

    fn frame(nonce: u64, outcome: SpecOutcome) -> Vec<u8> {
        let mut bytes = Vec::new();
        wire::send(
            &mut bytes,
            &SpecReply {
                nonce,
                outcome,
                cpu_us: 0,
            },
        )
        .expect("writing to memory cannot fail");
        bytes
    }

    fn verdict(ending: Termination, channel: Vec<u8>) -> Verdict {
        let outcome = Outcome {
            stdout: b"test result: ok. 1 passed".to_vec(),
            channel,
            ..Outcome::silent(ending)
        };
        Execution::new(outcome, NONCE, None).verdict().0
    }

    #[test]
    fn a_pass_needs_one_frame_with_the_token_and_a_matching_status() {
        let (passed, failed) = (wire::status(NONCE, true), wire::status(NONCE, false));
        let pass = || frame(NONCE, SpecOutcome::Passed);
        let message = || SpecOutcome::Failed {
            message: "no".to_owned(),
            place: String::new(),
        };
        assert_eq!(verdict(Termination::Exited(passed), pass()), Verdict::Passed);
        assert_eq!(
            verdict(Termination::Exited(failed), frame(NONCE, message())),
            Verdict::Failed
        );
        let crashes = [
            (Termination::Exited(0), pass()),
            (Termination::Exited(failed), pass()),
            (Termination::Signalled(6), pass()),
            (Termination::Exited(passed), frame(NONCE + 1, SpecOutcome::Passed)),
            (Termination::Exited(passed), [pass(), pass()].concat()),
            (Termination::Exited(passed), [pass(), vec![0]].concat()),
            (Termination::Exited(passed), frame(NONCE, message())),
            (Termination::Exited(passed), Vec::new()),
            (Termination::Exited(passed), pass()[..6].to_vec()),
            (Termination::Exited(passed), pass().repeat(10_000)),
            (Termination::Exited(passed), [frame(NONCE, message()), pass()].concat()),
            (
                Termination::Exited(failed),
                frame(NONCE, SpecOutcome::Unavailable("x".repeat(MAX_REPLY_BYTES as usize))),
            ),
        ];
        for (ending, channel) in crashes {
            assert_eq!(verdict(ending, channel), Verdict::Crashed, "{ending:?}");
        }
    }

    #[test]
    fn a_stack_overflow_is_named() {
        let outcome = Outcome {
            stderr: b"thread 'main' has overflowed its stack".to_vec(),
            ..Outcome::silent(Termination::Signalled(SIGABRT))
        };
        let (verdict, detail) = Execution::new(outcome, NONCE, None).verdict();
        assert_eq!(verdict, Verdict::Crashed);
        assert!(detail.starts_with("stack overflow"), "{detail}");
    }

    #[test]
    fn a_hang_after_the_reply_is_a_timeout() {
        let clock = Clock::Wall;
        let late = verdict(Termination::TimedOut(clock), frame(NONCE, SpecOutcome::Passed));
        assert_eq!(late, Verdict::TimedOut);
    }
}
