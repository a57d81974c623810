//! Turns the finished process of a test into a verdict.

use judge_shared::disk::OutOfDisk;
use judge_shared::{Hang, HangReport, Timeouts};
use nix::libc::SIGABRT;
use sandbox::{Clock, Outcome, Resource, Termination};

use crate::run::checks::record;
use crate::run::reasons::parse_place;
use moulinette_compile::child_limits;
use moulinette_compile::harness::{Reply, THREAD_NOTICE, TestResult};
use moulinette_course::rust::tokens::words;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

const MAX_DETAIL_CHARS: usize = 2000;

/// The output from which a timeout is put down to printing, in KiB. Code that does little but print
/// writes several times as much within the usual limit.
const HEAVY_OUTPUT_KIB: usize = 64;

/// The messages of `todo!()` and `unimplemented!()`.
const PLACEHOLDERS: [&str; 2] = ["not yet implemented", "not implemented"];

/// The prefix that proptest puts before the panic message of a failed input.
const PROPTEST_FAILURE: &str = "Test failed: ";

/// The state of the disk at the end of a test.
#[derive(Clone, Copy)]
pub(super) enum DiskUse {
    /// The test stayed within its disk limit, and the host's disk is not full.
    Within,
    /// The test's own files reached the disk limit.
    Exceeded(OutOfDisk),
    /// The host's disk was full, although the test stayed within its limit.
    HostFull,
}

/// The way in which a test that ran to its end has failed.
pub(super) enum Fault {
    /// The test panicked with `message` at `place`, such as `src/lib.rs:7`.
    Panicked { message: String, place: String },
    /// The test should panic, but did not or had another message. This is libtest's note.
    WrongPanic(String),
    /// The test returned this error.
    Returned(String),
}

/// One finished process of a public check.
pub struct Execution {
    pub(super) outcome: Outcome,
    /// The harness's report on the test, or `None` if the report is missing or forged.
    reply: Option<Reply>,
    pub(super) hang: Option<Hang>,
    /// The limits that a watchdog has applied, if there was a watchdog.
    pub(super) timeouts: Option<Timeouts>,
    /// Whether a thread was in `thread::sleep` during the hang.
    pub(super) has_sleeping_thread: bool,
    /// The time that has counted against the timeouts.
    pub(super) peak: judge_shared::PeakTime,
    pub(super) disk: DiskUse,
    /// Whether the student wrote the message of the test's panic.
    has_own_message: bool,
}

impl Execution {
    /// Interprets the `outcome` of a finished test process. `token` is the random number that the
    /// harness received, and must send back with the test's result. `detected` is the hang for
    /// which the watchdog ended the process, if any.
    pub fn new(mut outcome: Outcome, token: u64, detected: Option<Hang>) -> Self {
        // Translate the signals by which a program reports that it has reached the memory or
        // process limit.
        outcome.termination = child_limits::interpret(outcome.termination);

        let mut reply = None;
        let mut hang = None;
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
            timeouts: None,
            has_sleeping_thread: false,
            peak: Default::default(),
            disk: DiskUse::Within,
            has_own_message: false,
        }
    }

    /// Describes a process that reached the disk limit.
    ///
    /// The test's own result and output are dropped. Whether the test finished before the grader
    /// noticed the excess is a matter of timing, which must not affect the verdict.
    pub(super) fn out_of_disk(mut outcome: Outcome, excess: OutOfDisk) -> Self {
        outcome.termination = Termination::Exhausted(Resource::Disk);
        outcome.stdout.clear();
        outcome.stderr.clear();
        Self {
            outcome,
            reply: None,
            hang: None,
            timeouts: None,
            has_sleeping_thread: false,
            peak: Default::default(),
            disk: DiskUse::Exceeded(excess),
            has_own_message: false,
        }
    }

    /// Records whether the message of the test's panic is written in the student's `sources`.
    pub(super) fn record_author_of_panic(&mut self, sources: &Sources) {
        let reply = self.reply.as_ref();
        self.has_own_message = reply.is_some_and(|reply| is_own_message(&reply.place, sources));
    }

    /// Returns the result of the check `id` that this process ran. `subject` is the phrase by which
    /// messages refer to the process, such as "the test".
    pub fn record(&self, id: CheckId, subject: &str) -> CheckRecord {
        let (verdict, detail) = self.verdict(subject);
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

    /// Returns what the test printed: its standard output without libtest's own lines, then its
    /// standard error. In a replay, both streams arrive merged on standard error.
    pub(super) fn printed(&self) -> String {
        let report = self.report();

        // libtest prints `test NAME ... ` before the test's output, and its result after it.
        let from_output = match report.split_once(" ... ") {
            Some((_, rest)) => rest,
            None => &report,
        };
        let end = from_output
            .rfind("FAILED\n\nfailures:")
            .or_else(|| from_output.rfind("ok\n\ntest result:"))
            .unwrap_or(from_output.len());
        let mut printed = from_output[..end].to_owned();

        let is_merged = self.outcome.stdout.is_empty();
        if !is_merged {
            if !printed.is_empty() && !printed.ends_with('\n') {
                printed.push('\n');
            }
            printed += &String::from_utf8_lossy(&self.outcome.stderr);
        }

        // Remove the notice that the harness prints when a thread cannot be started.
        printed.replace(THREAD_NOTICE, "")
    }

    /// Returns whether the harness has noted that a thread could not be started.
    pub(super) fn was_refused_a_thread(&self) -> bool {
        String::from_utf8_lossy(&self.outcome.stderr).contains(THREAD_NOTICE)
    }

    /// Returns the verdict of this finished test process, and the message that explains the
    /// verdict. `subject` is the phrase by which a message about a timeout or a limit refers to the
    /// process, such as "the test".
    pub(crate) fn verdict(&self, subject: &str) -> (Verdict, String) {
        if let DiskUse::Exceeded(excess) = self.disk {
            return (Verdict::Exhausted, excess.to_string());
        }
        if let Some(hang) = self.hang {
            let cause = self.describe_hang(hang);
            return (
                Verdict::TimedOut,
                format!("{subject} did not finish: {cause}"),
            );
        }

        // The harness replies with the test's result, and the message and place of any panic.
        // Without an authentic reply, the process has crashed or ended early.
        let Some(reply) = &self.reply else {
            return self.describe_crash(subject);
        };
        if self.has_own_timeout_expired() {
            // The test's own `#[timeout]` attribute has expired. The panic's message is not shown,
            // because it has the time taken, which varies.
            let detail = "the test exceeded its own `#[timeout]`";
            return (Verdict::TimedOut, detail.to_owned());
        }

        // Describe the panic, if any. A place in a dependency is shown without the folder of
        // cargo's registry.
        let panic = match without_registry(&reply.place) {
            "" => truncate(&reply.message),
            place => format!("{} ({})", truncate(&reply.message), truncate(place)),
        };

        // proptest quotes the message of a panic between a prefix and a full stop of its own.
        let message = match reply.message.strip_prefix(PROPTEST_FAILURE) {
            Some(quoted) => quoted.split('.').next().unwrap_or_default(),
            None => &reply.message,
        };

        let has_reached_placeholder = is_placeholder(message) && !self.has_own_message;

        match reply.result {
            // A placeholder is a panic from `todo!()` or `unimplemented!()`. It fails the test,
            // because an unwritten function would otherwise pass every `#[should_panic]` test.
            TestResult::Passed if has_reached_placeholder && self.should_panic() => (
                Verdict::Failed,
                format!("a placeholder is not the expected panic: {panic}"),
            ),
            TestResult::Passed => (Verdict::Passed, String::new()),
            // The test reached code that was disabled because it does not compile.
            TestResult::Unavailable => (Verdict::NotCompiled, panic),
            TestResult::Failed => (Verdict::Failed, self.describe_failure(panic)),
        }
    }

    /// Returns the limit that the process has reached, and what the process was doing.
    fn describe_hang(&self, hang: Hang) -> String {
        let Some(timeouts) = self.timeouts else {
            return hang.to_string();
        };

        // On a busy host, printing also waits for the grader to read, so `Idle` counts too.
        let printed_bytes = self.outcome.stdout.len() + self.outcome.stderr.len();
        let was_active = hang == Hang::Busy || (hang == Hang::Idle && !self.has_sleeping_thread);
        if was_active && printed_bytes > HEAVY_OUTPUT_KIB << 10 {
            return HangReport::of_printing(timeouts).to_string();
        }
        HangReport::new(hang, timeouts, self.has_sleeping_thread).to_string()
    }

    /// Returns the fault of a test whose verdict is `Failed`, if that is known.
    pub(super) fn fault(&self) -> Option<Fault> {
        let reply = self.reply.as_ref()?;
        if let Some(note) = self.should_panic_note() {
            return Some(Fault::WrongPanic(note));
        }
        if reply.place.is_empty() {
            return self.returned_error().map(Fault::Returned);
        }
        Some(Fault::Panicked {
            message: truncate(&reply.message),
            place: reply.place.clone(),
        })
    }

    /// Returns whether the test ended with the panic of rstest's or ntest's `#[timeout]`.
    pub(super) fn has_own_timeout_expired(&self) -> bool {
        let Some(reply) = &self.reply else {
            return false;
        };

        let is_rstest = reply.place.contains("rstest")
            && reply.message.starts_with("Timeout ")
            && reply.message.ends_with(" expired");
        let is_ntest = reply
            .message
            .starts_with("timeout: the function call took ");
        // libtest counts that panic as a pass if the test should panic.
        (is_rstest || is_ntest) && (reply.result == TestResult::Failed || self.should_panic())
    }

    /// Returns libtest's output, which is the standard output of the process. In a replay, that
    /// output is merged into standard error.
    fn report(&self) -> String {
        let Outcome { stdout, stderr, .. } = &self.outcome;
        String::from_utf8_lossy(if stdout.is_empty() { stderr } else { stdout }).into_owned()
    }

    /// Returns whether the test has `#[should_panic]`.
    ///
    /// libtest prints `should panic` before the test starts, so the test cannot forge that text.
    fn should_panic(&self) -> bool {
        let report = self.report();
        report
            .split_once(" ... ")
            .is_some_and(|(start, _)| start.ends_with(" - should panic"))
    }

    /// Returns the message for a test that libtest counts as failed. `panic` describes the test's
    /// panic, and is empty if the test did not panic.
    fn describe_failure(&self, panic: String) -> String {
        if let Some(note) = self.should_panic_note() {
            return note;
        }
        if !panic.is_empty() {
            return panic;
        }
        match self.returned_error() {
            Some(error) => format!("the test returned an error: {error}"),
            None => "the test failed".to_owned(),
        }
    }

    /// Returns libtest's note on a test that did not panic as it should.
    fn should_panic_note(&self) -> Option<String> {
        if !self.should_panic() {
            return None;
        }
        let report = self.report();
        let (_, from_note) = report.rsplit_once(" stdout ----\nnote: ")?;
        let (note, _) = from_note.rsplit_once("\n\nfailures:")?;
        Some(truncate(note.trim()))
    }

    /// Returns the `Err` that the test function returned, which is printed after `Error: `.
    fn returned_error(&self) -> Option<String> {
        // The added line break lets the search find the first line too.
        let printed = format!("\n{}", self.printed());
        let (_, error) = printed.rsplit_once("\nError: ")?;
        Some(truncate(error.trim()))
    }

    /// Returns the stack overflow or the signal that ended the process, or `None` if the process
    /// ended in another way.
    pub(super) fn crash(&self) -> Option<judge_shared::Termination> {
        let Termination::Signalled(signal) = self.outcome.termination else {
            return None;
        };

        // Rust's runtime reports a stack overflow on standard error, and then aborts.
        let stderr = String::from_utf8_lossy(&self.outcome.stderr);
        if signal == SIGABRT && stderr.contains("overflowed its stack") {
            Some(judge_shared::Termination::StackOverflow)
        } else {
            Some(judge_shared::Termination::Killed(signal))
        }
    }

    /// Returns the verdict and message for a process that ended without an authentic reply.
    fn describe_crash(&self, subject: &str) -> (Verdict, String) {
        if let Some(crash) = self.crash() {
            return (Verdict::Crashed, crash.to_string());
        }

        let detail = match self.outcome.termination {
            exhausted @ Termination::Exhausted(_) => {
                return (Verdict::Exhausted, format!("{subject} {exhausted}"));
            }
            Termination::Exited(0) => "the process exited before the test finished".to_owned(),
            other => format!("the process {other}"),
        };
        (Verdict::Crashed, detail)
    }
}

/// Shortens the place of a panic in a dependency to a form such as `insta-1.2.3/src/lib.rs:4`. The
/// removed part is a folder on the host that built the kit. Other places are returned unchanged.
fn without_registry(place: &str) -> &str {
    let Some((_, below)) = place.split_once("/registry/src/") else {
        return place;
    };
    below.split_once('/').map_or(place, |(_, rest)| rest)
}

/// Returns whether a panic with this `message` can come from `todo!()` or `unimplemented!()`. These
/// macros put a colon between their own words and the caller's text.
pub(super) fn is_placeholder(message: &str) -> bool {
    let (words, _) = message.split_once(": ").unwrap_or((message, ""));
    PLACEHOLDERS.contains(&words)
}

/// Returns whether the student chose the whole message of the panic at `place`, such as
/// `src/lib.rs:7`. Nothing else tells `panic!("not implemented")` from `unimplemented!()`.
pub(super) fn is_own_message(place: &str, sources: &Sources) -> bool {
    let find_line = || {
        let location = parse_place(place)?;
        let mut lines = sources.find_file(&location.file)?.lines();
        lines.nth(location.line.checked_sub(1)? as usize)
    };
    let line = find_line().unwrap_or_default();

    let has_any = |names: &[&str]| words(line).any(|word| names.contains(&word));
    has_any(&["panic", "assert", "expect"]) && !has_any(&["todo", "unimplemented"])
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
        Execution::new(outcome, TOKEN, None).verdict("the test")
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
    fn message_is_the_students_own_only_at_a_panic_that_the_student_wrote() {
        let text = "panic!(\"not implemented\");\nunimplemented!(\"should panic\");";
        let sources = Sources {
            files: [("src/lib.rs".to_owned(), text.to_owned())].into(),
            ..Sources::default()
        };

        assert!(is_own_message("src/lib.rs:1", &sources));
        for place in ["src/lib.rs:2", "src/lib.rs:0", "tests/a.rs:1", ""] {
            assert!(!is_own_message(place, &sources), "{place}");
        }
    }

    #[test]
    fn a_placeholder_does_not_satisfy_should_panic() {
        let passed = Termination::Exited(status(TOKEN, true));
        let verdict_of = |message, stdout| {
            verdict(
                passed,
                &format!("TOKEN passed\nsrc/lib.rs:1\n{message}"),
                stdout,
                "",
            )
            .0
        };
        assert_eq!(
            verdict_of("not yet implemented", "test a - should panic ... ok"),
            Verdict::Failed
        );
        assert_eq!(
            verdict_of("not implemented: later", "test a - should panic ... ok"),
            Verdict::Failed
        );
        assert_eq!(
            verdict_of("not implemented for 0", "test a - should panic ... ok"),
            Verdict::Passed
        );
        assert_eq!(
            verdict_of("the list is empty", "test a - should panic ... ok"),
            Verdict::Passed
        );
        assert_eq!(
            verdict_of("not yet implemented", "test a ... b - should panic ... "),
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
            let passed = Termination::Exited(status(TOKEN, true));
            let reply = format!("TOKEN passed\n{panic}");

            assert_eq!(
                verdict(passed, &reply, "test a - should panic ... ok", "").0,
                expected,
                "{panic}"
            );
        }
    }

    #[test]
    fn a_place_in_a_dependency_starts_at_its_crate() {
        let place = "/home/ada/.cargo/registry/src/index-1f/insta-1.2.3/src/lib.rs:4";
        assert_eq!(without_registry(place), "insta-1.2.3/src/lib.rs:4");
        assert_eq!(without_registry("src/lib.rs:4"), "src/lib.rs:4");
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
    fn a_timeout_names_the_limit_and_blames_only_heavy_printing() {
        let describe = |hang, lines| {
            let outcome = Outcome {
                stdout: "a line of output\n".repeat(lines).into(),
                ..Outcome::silent(Termination::Stalled)
            };
            let mut execution = Execution::new(outcome, TOKEN, Some(hang));
            execution.timeouts = Some(Timeouts::default());
            execution.verdict("the test").1
        };

        assert!(describe(Hang::Busy, 10).contains("2000 ms (look for an endless loop"));
        assert!(describe(Hang::Busy, 10_000).contains("2000 ms (printing is slow"));
        assert!(describe(Hang::Deadlock, 10_000).contains("deadlock"));
        assert_eq!(describe(Hang::Idle, 10_000), describe(Hang::Busy, 10_000));
    }

    #[test]
    fn a_hang_after_the_reply_is_a_timeout() {
        let (late, _) = verdict(
            Termination::TimedOut(Clock::Wall),
            "TOKEN passed\n\n",
            "",
            "",
        );
        assert_eq!(late, Verdict::TimedOut);
    }
}
