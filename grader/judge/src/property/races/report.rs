//! Reports a failed race with the turns that its threads took.

use runner::Protocol;
use runner::schedule::{End, Log, Schedule, Turn};

use super::race::{Race, log_of};
use super::schedules::is_sequential;
use crate::property::failure::Failure;
use crate::property::{Property, PropertyRunner, Verdict};
use crate::sanitize::sanitize;

/// The most turns that a report shows. A turn is a stretch in which one thread runs.
const MAX_TURNS: usize = 12;

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Returns the verdict for a race that failed under `schedule`. The verdict's message lists the
    /// turns in which the two threads ran.
    pub(super) fn report_race(
        &mut self,
        race: &Race<'_, L>,
        schedule: Schedule,
        first_failure: Failure<L>,
    ) -> Verdict {
        // Evaluate the run again: results that have since turned out to vary must not be blamed.
        let property: Property<'_, L> = &|case| race.check(schedule, case);
        let transcript = first_failure.transcript.clone();
        let failure = self
            .find_failure(&first_failure.script, transcript, property)
            .unwrap_or(first_failure);

        let log = self.locate_turns(race, schedule, &failure);
        let mut verdict = self.conclude(failure, None, race.number, property);
        if let Some(log) = log {
            append_turns(&mut verdict, &log.turns, schedule);
        }
        verdict
    }

    /// Returns the log of the turns that the two threads took in a failed race. If a student will
    /// read the log, the race runs once more to find the source line of each preemption, which is
    /// slow.
    fn locate_turns(
        &mut self,
        race: &Race<'_, L>,
        schedule: Schedule,
        failure: &Failure<L>,
    ) -> Option<Log> {
        let plain_log = log_of::<L>(&failure.transcript);
        let will_be_read = self.shrinks || self.is_detailed_replay();
        if is_sequential(schedule) || !will_be_read {
            return plain_log;
        }

        // A race that did not return has no log. A dry run leaves out the last preemption to get
        // one.
        let script = race.script_with(Schedule {
            locates: true,
            is_dry: plain_log.is_none(),
            ..schedule
        });
        self.subject.reset_total_time();
        let transcript = self.subject.run(&script);
        log_of::<L>(&transcript).or(plain_log)
    }
}

/// Appends a line for each of the first few `turns` to the message of the verdict's counterexample.
/// A turn is a period in which one of the racing threads ran. Does nothing if the counterexample
/// shows no steps.
fn append_turns(verdict: &mut Verdict, turns: &[Turn], schedule: Schedule) {
    let (Verdict::Failed(counterexample)
    | Verdict::Crashed(counterexample, _)
    | Verdict::TimedOut(counterexample)) = verdict
    else {
        return;
    };
    if counterexample.lines.is_empty() {
        return;
    }

    // The sequential schedules run first, so they have passed if another schedule fails.
    counterexample.reason.is_race = !is_sequential(schedule);

    for turn in turns.iter().take(MAX_TURNS) {
        let line = describe_turn(turn);
        counterexample.violation += &format!("\n{line}");
        counterexample.reason.turns.push(line);
    }
}

/// Returns a line such as "thread 1: runs until it is preempted at src/lib.rs:7".
fn describe_turn(turn: &Turn) -> String {
    let thread = u32::from(turn.thread) + 1;
    let place = match &turn.place {
        Some(place) => format!(" at {}", sanitize(place)),
        None => String::new(),
    };

    match turn.end {
        End::Preempted => format!("thread {thread}: runs until it is preempted{place}"),
        End::Waited => format!("thread {thread}: runs until it has to wait{place}"),
        End::Returned => format!("thread {thread}: runs to its end"),
    }
}
