//! Turns the finished process of a test into a verdict.

use std::time::Duration;

use judge::{Cost, Hang};
use nix::libc::SIGABRT;
use sandbox::{Clock, Outcome, Termination};

use crate::run::checks::record;
use moulinette_compile::harness::{Reply, TestResult};
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

const MAX_DETAIL_CHARS: usize = 2000;

/// The starts of the messages of `todo!()` and `unimplemented!()`.
const PLACEHOLDERS: [&str; 2] = ["not yet implemented", "not implemented"];

/// proptest repeats the message of a failed case after this.
const PROPTEST_FAILURE: &str = "Test failed: ";

/// One finished process of a public check.
pub struct Execution {
    pub(super) outcome: Outcome,
    /// The reply, if it is authentic.
    reply: Option<Reply>,
    pub(super) hang: Option<Hang>,
}

impl Execution {
    /// Reads the `outcome` of a process that received `token`. `detected` is the watchdog's finding.
    pub fn new(outcome: Outcome, token: u64, detected: Option<Hang>) -> Self {
        let (mut reply, mut hang) = (None, None);
        match outcome.termination {
            Termination::Exited(status) => {
                reply = Reply::authenticate(&outcome.channel, status, token)
            }
            Termination::Stalled => hang = detected,
            Termination::TimedOut(Clock::Cpu) => hang = Some(Hang::Busy),
            Termination::TimedOut(Clock::Wall) => hang = Some(Hang::Idle),
            _ => {}
        }
        Self {
            outcome,
            reply,
            hang,
        }
    }

    /// Returns the cost of a passed check. The CPU time excludes process startup.
    pub(super) fn cost(&self) -> Option<Cost> {
        let reply = self
            .reply
            .as_ref()
            .filter(|reply| reply.result == TestResult::Passed)?;
        Some(Cost {
            cpu: Duration::from_micros(reply.cpu_us),
            wall: self.outcome.wall,
        })
    }

    /// Returns the result of the check `id`.
    pub fn record(&self, id: CheckId) -> CheckRecord {
        let (verdict, detail) = self.verdict();
        CheckRecord {
            resource: match self.outcome.termination {
                Termination::Exhausted(resource) => Some(resource),
                _ => None,
            },
            wall_ms: self.outcome.wall.as_secs_f64() * 1e3,
            cpu_ms: self.outcome.cpu.as_secs_f64() * 1e3,
            ..record(id, verdict, &detail)
        }
    }

    /// Returns the output of a replay, where both streams are merged, without libtest's own lines.
    pub(super) fn printed(&self) -> String {
        let merged = String::from_utf8_lossy(&self.outcome.stderr);
        let rest = merged
            .split_once(" ... ")
            .map_or(&*merged, |(_, rest)| rest);
        let end = ["FAILED\n\nfailures:", "ok\n\ntest result:"]
            .iter()
            .find_map(|end| rest.rfind(end));
        rest[..end.unwrap_or(rest.len())].to_owned()
    }

    fn verdict(&self) -> (Verdict, String) {
        if let Some(hang) = self.hang {
            return (
                Verdict::TimedOut,
                format!("the test did not finish: {hang}"),
            );
        }
        let Some(reply) = &self.reply else {
            return self.describe_crash();
        };
        let panic = match reply.place.as_str() {
            "" => truncate(&reply.message),
            place => format!("{} ({})", truncate(&reply.message), truncate(place)),
        };
        let message = reply.message.trim_start_matches(PROPTEST_FAILURE);
        let is_placeholder = PLACEHOLDERS.iter().any(|start| message.starts_with(start));
        match reply.result {
            // The message has the time taken, which varies.
            _ if self.is_overdue() => (
                Verdict::TimedOut,
                "the test exceeded its own `#[timeout]`".to_owned(),
            ),
            TestResult::Passed if is_placeholder && self.should_panic() => (
                Verdict::Failed,
                format!("a placeholder is not the expected panic: {panic}"),
            ),
            TestResult::Passed => (Verdict::Passed, String::new()),
            TestResult::Unavailable => (Verdict::NotCompiled, panic),
            TestResult::Failed => (Verdict::Failed, self.describe_failure(panic)),
        }
    }

    /// Returns whether the test ended with the panic of rstest's or ntest's `#[timeout]`.
    pub(super) fn is_overdue(&self) -> bool {
        self.reply.as_ref().is_some_and(
            |Reply {
                 result,
                 place,
                 message,
                 ..
             }| {
                let is_rstest = place.contains("rstest")
                    && message.starts_with("Timeout ")
                    && message.ends_with(" expired");
                let is_ntest = message.starts_with("timeout: the function call took ");
                (is_rstest || is_ntest) && (*result == TestResult::Failed || self.should_panic())
            },
        )
    }

    /// Returns libtest's report. In a replay, it is merged into standard error.
    fn report(&self) -> String {
        let Outcome { stdout, stderr, .. } = &self.outcome;
        String::from_utf8_lossy(if stdout.is_empty() { stderr } else { stdout }).into_owned()
    }

    /// libtest prints this before the test starts, so the test cannot change it.
    fn should_panic(&self) -> bool {
        let report = self.report();
        report
            .split_once(" ... ")
            .is_some_and(|(start, _)| start.ends_with(" - should panic"))
    }

    /// A test also fails by returning an error, or by not panicking as it should.
    fn describe_failure(&self, panic: String) -> String {
        let report = self.report();
        let note = report
            .rsplit_once(" stdout ----\nnote: ")
            .filter(|_| self.should_panic());
        if let Some((note, _)) = note.and_then(|(_, rest)| rest.rsplit_once("\n\nfailures:")) {
            return truncate(note.trim());
        }
        let stderr = if self.outcome.stdout.is_empty() {
            format!("\n{}", self.printed())
        } else {
            format!("\n{}", String::from_utf8_lossy(&self.outcome.stderr))
        };
        match stderr.rsplit_once("\nError: ").filter(|_| panic.is_empty()) {
            Some((_, error)) => format!("the test returned an error: {}", truncate(error.trim())),
            None if panic.is_empty() => "the test failed".to_owned(),
            None => panic,
        }
    }

    fn describe_crash(&self) -> (Verdict, String) {
        let overflowed =
            || String::from_utf8_lossy(&self.outcome.stderr).contains("overflowed its stack");
        let detail = match self.outcome.termination {
            exhausted @ Termination::Exhausted(_) => {
                return (Verdict::Exhausted, format!("the test {exhausted}"));
            }
            Termination::Exited(0) => "the process exited before the test finished".to_owned(),
            Termination::Signalled(SIGABRT) if overflowed() => {
                judge::Termination::StackOverflow.to_string()
            }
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
    use moulinette_compile::harness::status;

    const TOKEN: u64 = 0x1234_5678_9abc_def0;

    fn verdict(
        termination: Termination,
        reply: &str,
        stdout: &str,
        stderr: &str,
    ) -> (Verdict, String) {
        let outcome = Outcome {
            stdout: stdout.into(),
            stderr: stderr.into(),
            channel: reply.replace("TOKEN", &format!("{TOKEN:x}")).into(),
            ..Outcome::silent(termination)
        };
        Execution::new(outcome, TOKEN, None).verdict()
    }

    #[test]
    fn output_and_status_alone_are_no_pass() {
        for status in [0, status(TOKEN, true)] {
            let (verdict, _) = verdict(
                Termination::Exited(status),
                "",
                "test result: ok. 1 passed",
                "",
            );
            assert_eq!(verdict, Verdict::Crashed);
        }
    }

    #[test]
    fn a_placeholder_does_not_satisfy_should_panic() {
        let passed = Termination::Exited(status(TOKEN, true));
        let of = |message, stdout| {
            verdict(
                passed,
                &format!("TOKEN passed 0\nsrc/lib.rs:1\n{message}"),
                stdout,
                "",
            )
            .0
        };
        assert_eq!(
            of("not yet implemented", "test a - should panic ... ok"),
            Verdict::Failed
        );
        assert_eq!(
            of("the list is empty", "test a - should panic ... ok"),
            Verdict::Passed
        );
        assert_eq!(
            of("not yet implemented", "test a ... b - should panic ... "),
            Verdict::Passed
        );
    }

    /// The messages are those of rstest 0.29.1, ntest 0.10.0 and proptest 1.12.0.
    #[test]
    fn panics_of_test_crates_do_not_satisfy_should_panic() {
        for (panic, expected) in [
            (
                "rstest-0.29.1/src/timeout.rs:28\nTimeout 5ms expired",
                Verdict::TimedOut,
            ),
            (
                "tests/a.rs:1\ntimeout: the function call took 6 ms. Max time 5 ms",
                Verdict::TimedOut,
            ),
            (
                "tests/a.rs:1\nTest failed: not yet implemented.",
                Verdict::Failed,
            ),
            ("src/lib.rs:1\nTimeout 5ms expired", Verdict::Passed),
        ] {
            let (passed, reply) = (
                Termination::Exited(status(TOKEN, true)),
                format!("TOKEN passed 0\n{panic}"),
            );
            assert_eq!(
                verdict(passed, &reply, "test a - should panic ... ok", "").0,
                expected,
                "{panic}"
            );
        }
    }

    #[test]
    fn a_stack_overflow_is_named() {
        let (verdict, detail) = verdict(
            Termination::Signalled(SIGABRT),
            "",
            "",
            "thread 'a' has overflowed its stack",
        );
        assert_eq!(verdict, Verdict::Crashed);
        assert!(detail.starts_with("stack overflow"), "{detail}");
    }

    #[test]
    fn a_hang_after_the_reply_is_a_timeout() {
        let (late, _) = verdict(
            Termination::TimedOut(Clock::Wall),
            "TOKEN passed 0\n\n",
            "",
            "",
        );
        assert_eq!(late, Verdict::TimedOut);
    }
}
