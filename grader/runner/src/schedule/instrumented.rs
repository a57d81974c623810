//! Runs a race under the scheduler, and converts its record for the judge.

pub(crate) use super::scheduler::counted;
use super::state::{Plan, Stop};
use super::{End, Log, Operations, Schedule, Turn, scheduler};

#[cfg(feature = "tokio")]
mod executor;

#[cfg(feature = "tokio")]
pub(crate) use executor::Executor;

/// Runs each operation on a new thread.
pub(crate) fn run(schedule: Schedule, operations: Operations<'_>) -> Log {
    run_with(schedule, operations, None)
}

fn run_with(schedule: Schedule, operations: Operations<'_>, helper: Option<&dyn Fn()>) -> Log {
    let plan = Plan {
        first: usize::from(schedule.is_reversed),
        pauses: schedule.pauses,
        locates: schedule.locates,
        is_dry: schedule.is_dry,
    };
    let record = scheduler::run(plan, operations, helper);
    let turns = record
        .switches
        .into_iter()
        .map(|(thread, stop, backtrace)| Turn {
            thread: thread as u8,
            end: match stop {
                Stop::Preempted => End::Preempted,
                Stop::Waited => End::Waited,
                Stop::Returned => End::Returned,
            },
            place: backtrace.and_then(|backtrace| submitted_line(&backtrace.to_string())),
        });
    Log {
        is_controlled: true,
        is_sequential: schedule.pauses == [None, None],
        stalled: record.stalled,
        points: record.points,
        turns: turns.collect(),
    }
}

/// Returns the innermost `file:line` of the submission in a backtrace. Of all Rust code, only the
/// submission and the driver have relative paths.
fn submitted_line(backtrace: &str) -> Option<String> {
    let places = backtrace
        .lines()
        .filter_map(|line| line.trim_start().strip_prefix("at "));
    let place = places
        .map(|place| place.trim_start_matches("./"))
        .find(|place| {
            place.contains(".rs:") && !place.starts_with('/') && !place.starts_with("runner/")
        })?;
    Some(place.split(':').take(2).collect::<Vec<_>>().join(":"))
}
