//! Runs a race under the scheduler, and converts its record for the judge.

pub(crate) use super::scheduler::counted;
use super::state::{Plan, Stop, Switch};
use super::{End, Log, Operations, Schedule, Turn, scheduler};

#[cfg(feature = "tokio")]
mod executor;

#[cfg(feature = "tokio")]
pub(crate) use executor::Executor;

/// Runs each of two racing operations on a new thread under `schedule`, and returns the log of how
/// they ran.
pub(crate) fn run(schedule: Schedule, operations: Operations<'_>) -> Log {
    run_with(schedule, operations, None)
}

/// Runs each of two racing operations on a new thread under `schedule`, and returns the log of how
/// they ran. In an async race, `helper` runs the runtime's tasks on the calling thread.
fn run_with(schedule: Schedule, operations: Operations<'_>, helper: Option<&dyn Fn()>) -> Log {
    let plan = Plan {
        first: usize::from(schedule.is_reversed),
        pauses: schedule.pauses,
        locates: schedule.locates,
        is_dry: schedule.is_dry,
    };
    let record = scheduler::run(plan, operations, helper);

    Log {
        is_controlled: true,
        is_sequential: schedule.pauses == [None, None],
        stalled: record.stalled,
        points: record.points,
        turns: record.switches.into_iter().map(to_turn).collect(),
    }
}

/// Converts `switch`, the record that a thread stopped, to a turn: a stretch in which one thread
/// ran. The turn says why the thread stopped, and at which line of the submission.
fn to_turn(switch: Switch) -> Turn {
    let end = match switch.stop {
        Stop::Preempted => End::Preempted,
        Stop::Waited => End::Waited,
        Stop::Returned => End::Returned,
    };
    let place = switch
        .backtrace
        .and_then(|backtrace| submitted_line(&backtrace.to_string()));
    Turn {
        thread: switch.thread as u8,
        end,
        place,
    }
}

/// Returns the innermost `file:line` of the submission in a backtrace. Of all Rust code, only the
/// submission and the driver have relative paths.
fn submitted_line(backtrace: &str) -> Option<String> {
    for line in backtrace.lines() {
        // The place of a frame reads `at ./src/lib.rs:12:5`.
        let Some(location) = line.trim_start().strip_prefix("at ") else {
            continue;
        };
        let place = location.trim_start_matches("./");

        let is_driver = place.starts_with("runner/");
        let is_submitted = place.contains(".rs:") && !place.starts_with('/') && !is_driver;
        if is_submitted {
            let file_and_line: Vec<&str> = place.split(':').take(2).collect();
            return Some(file_and_line.join(":"));
        }
    }
    None
}
