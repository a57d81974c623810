//! Repeats steps whose result the host may have caused.
//!
//! A run is void if the grader *observed* trouble, such as a pause or a signal from outside.
//! The step is then repeated while all other jobs of this process wait, so they cannot starve it.
//!
//! Other failures, such as an abort, may be the host's or the submission's. They are repeated too,
//! but beside the other jobs, since a submission can cause them at will. Such a failure counts if it
//! recurs. If it does not, the caller learns that the runs disagree.
//!
//! A *control* runs before each repetition: known-good code that needs as much from the host.
//! Trouble that lasts from one run to the next also meets the control between them.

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

/// The most repetitions of one step.
const RETRIES: usize = 2;

/// The signals that no bug raises. A process gets them only if they are sent, or at a limit of the
/// host: the sandbox ends a job before it reaches its own CPU limit in the kernel.
pub const SENT_SIGNALS: [i32; 6] = [SIGHUP, SIGINT, SIGQUIT, SIGKILL, SIGTERM, SIGXCPU];

/// Returns the trouble that the sandbox observed for a job that failed, or else `Unknown`.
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

/// Runs `count` steps, and repeats those whose run is in doubt. Returns their results in order.
///
/// `run` makes one run of each of the steps with the given positions. If `is_crowded` says that
/// the grader's own jobs may take from each other, every repetition runs alone. A step that is in
/// doubt to the end keeps its last run, provided that `control` passes after that too.
///
/// Repetitions must not wait for another job of this process, for example through a lock file.
///
/// # Errors
///
/// Returns the error of `control`, or else that of the last call of `run`.
pub fn settle<R: Run, E>(
    count: usize,
    mut run: impl FnMut(&[usize]) -> Result<Vec<R>, E>,
    control: impl Fn() -> Result<(), E>,
    is_crowded: impl Fn() -> bool,
) -> Result<Vec<Settled<R>>, E> {
    let mut history = History::new(count);
    let mut last_run = history.run_pending(&mut run);

    for _ in 0..RETRIES {
        // Nobody waits for the result of a cancelled job, so it must not hold up the others.
        if history.is_settled() || scheduler::is_cancelled() {
            break;
        }

        if !history.has_seen_trouble() && !is_crowded() {
            if control().is_ok() {
                tracing::debug!("retrying a failure of unknown cause, beside the other jobs");
                last_run = history.run_pending(&mut run);
                continue;
            }
            history.blame_host();
        }

        tracing::debug!("retrying a failure while the other jobs wait");
        let control_result = exclusion::run_alone(|| {
            let control_result = control();
            if control_result.is_err() {
                history.blame_host();
            }
            last_run = history.run_pending(&mut run);
            control_result
        });
        // A settled step counts even if the control failed, since the trouble has then passed.
        if !history.is_settled() {
            control_result?;
        }
    }

    // The trouble may have begun during the last run.
    if !history.is_settled() && !scheduler::is_cancelled() && control().is_err() {
        exclusion::run_alone(&control)?;
    }
    last_run?;
    Ok(history.finish())
}
