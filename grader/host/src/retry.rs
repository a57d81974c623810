//! Repeats steps whose result the host may have caused.
//!
//! A *step* is one check or one compiler call, and a *run* is one execution of a step.
//!
//! A run is discarded if the grader *observed* trouble, such as a pause or a signal from outside.
//! The step is then repeated while all other jobs of this process wait, so that they cannot take
//! the memory or the threads that the step needs.
//!
//! Other failures, such as an abort, may be the fault of the host or of the submission. They are
//! repeated too, but beside the other jobs, since a submission can cause them at will. Such a
//! failure counts if it recurs. If it does not recur, the caller learns that the runs disagree.
//!
//! A *control* runs before each repetition: known-good code that needs as much from the host as the
//! step does. Trouble that lasts from one run to the next also makes the control fail.

use nix::libc::{SIGHUP, SIGINT, SIGKILL, SIGQUIT, SIGTERM, SIGXCPU};
use sandbox::{Outcome, Termination};

use crate::{exclusion, scheduler};
use moulinette_model::repetition::RepetitionCause as Cause;

mod crowding;
mod history;
#[cfg(test)]
mod tests;

pub use crowding::is_crowded;
use history::History;
pub use history::{Discarded, Run, Settled};

/// The maximum number of times that one step is repeated.
const RETRIES: usize = 2;

/// The signals that a program does not raise by a bug of its own.
///
/// A process gets one of these signals only from another process, or at a limit of the host. That
/// includes `SIGXCPU`, because the sandbox ends a job before the job reaches its own CPU limit in
/// the kernel.
pub const SENT_SIGNALS: [i32; 6] = [SIGHUP, SIGINT, SIGQUIT, SIGKILL, SIGTERM, SIGXCPU];

/// Returns the trouble on the host that the sandbox observed while a job failed, or
/// [`Cause::Unknown`] if the sandbox observed none.
///
/// `may_signal_itself` says whether the job has a means to send itself a signal. If so, a signal
/// does not count as trouble.
pub fn cause_of_failure(outcome: &Outcome, may_signal_itself: bool) -> Cause {
    match outcome.termination {
        Termination::Suspended => Cause::Paused,
        _ if outcome.host_out_of_memory => Cause::HostMemory,
        Termination::Signalled(signal) if SENT_SIGNALS.contains(&signal) && !may_signal_itself => {
            Cause::Signal
        }
        _ => Cause::Unknown,
    }
}

/// Runs `count` steps, and repeats each step whose result is in doubt, which means that the host
/// may have caused it. A step is one check or one compiler call. Returns the runs of each step, in
/// the order of the steps.
///
/// - `run` runs the steps at the given positions once, and returns a result for each.
/// - `control` runs known-good code, and fails if the host cannot run it.
/// - `is_crowded` returns whether the grader's jobs may starve each other on this host. If so,
///   every repetition runs while the other jobs wait.
///
/// A step that is still in doubt after the last repetition keeps its last result, provided that
/// `control` passes once more.
///
/// A repetition must not wait for another job of this process, for example through a lock file,
/// because that job may be paused.
///
/// # Errors
///
/// Returns the error of `control`. If `control` passes, returns the error of the last call of
/// `run`.
pub fn settle<R: Run, E>(
    count: usize,
    mut run: impl FnMut(&[usize]) -> Result<Vec<R>, E>,
    control: impl Fn() -> Result<(), E>,
    is_crowded: impl Fn() -> bool,
) -> Result<Vec<Settled<R>>, E> {
    let mut history = History::new(count);
    let mut latest_result = history.run_pending(&mut run);

    for _ in 0..RETRIES {
        // Nobody waits for the result of a cancelled job, so it must not hold up the others.
        if history.is_settled() || scheduler::is_cancelled() {
            break;
        }

        // There are two ways to repeat: beside the other jobs, or while they wait. "Trouble" is a
        // fault of the host that the grader has observed, such as a pause. A failure without
        // trouble has an unknown cause, and a submission can cause such failures at will. They are
        // repeated beside the other jobs, so that a submission cannot stop these jobs.
        if !history.has_seen_trouble() && !is_crowded() {
            if control().is_ok() {
                tracing::debug!("retrying a failure of unknown cause, beside the other jobs");
                latest_result = history.run_pending(&mut run);
                continue;
            }

            // The control has failed too, so the host now counts as the cause of the failures.
            history.blame_host();
        }

        tracing::debug!("retrying a failure while the other jobs wait");
        let control_result = exclusion::run_alone(|| {
            let control_result = control();
            if control_result.is_err() {
                history.blame_host();
            }
            latest_result = history.run_pending(&mut run);
            control_result
        });
        // If all steps are settled now, their results count even though the control may have
        // failed. Otherwise a failed control is an error.
        if !history.is_settled() {
            control_result?;
        }
    }

    // Some step is still in doubt, and the host may have begun to fail during the last run. So run
    // the control once more. If it fails, the other jobs may be the cause, so try it again while
    // they wait.
    if !history.is_settled() && !scheduler::is_cancelled() && control().is_err() {
        exclusion::run_alone(&control)?;
    }
    latest_result?;
    Ok(history.finish())
}
