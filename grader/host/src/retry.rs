//! Decides whether the host or the submission caused a failure that shows no cause, such as a kill.
//!
//! The step is repeated between runs of a *control*: known-good code that needs as much from the
//! host. Trouble that lasts from one attempt to the next also meets the control between them. All
//! other jobs of this process wait meanwhile, so they cannot starve the repetition. The control
//! does not overlap with it either, so neither can take the other's memory, tasks or disk.

use std::cell::Cell;
use std::sync::{PoisonError, RwLock};

use super::scheduler;

/// How often a failure without evidence is repeated before it counts.
const RETRIES: usize = 2;

/// Held for reading while a sandboxed process runs, and for writing during retries.
static PROCESSES: RwLock<()> = RwLock::new(());

thread_local! {
    static IS_RETRYING: Cell<bool> = const { Cell::new(false) };
}

/// Runs `attempt`, and repeats it while it fails or `is_final` rejects its result.
///
/// Returns the first final result. If there is none and `control` passes before and after every
/// repetition, the host is not to blame, and the last result is returned.
///
/// Repetitions must not wait for another job of this process, for example through a lock file.
///
/// # Errors
///
/// Returns the error of `control`, or else that of the last attempt.
pub fn with_control<T, E>(
    mut attempt: impl FnMut() -> Result<T, E>,
    is_final: impl Fn(&T) -> bool,
    control: impl Fn() -> Result<(), E>,
) -> Result<T, E> {
    let mut result = attempt();
    // Nobody waits for the result of a cancelled job, so it must not hold up the others.
    if result.as_ref().is_ok_and(&is_final) || scheduler::is_cancelled() {
        return result;
    }
    alone(|| {
        for _ in 0..RETRIES {
            tracing::debug!("retrying a failure without evidence, after the control");
            let host = control();
            result = attempt();
            if result.as_ref().is_ok_and(&is_final) {
                return result;
            }
            host?;
        }
        control().and(result)
    })
}

/// Runs `process` once no other thread is retrying.
pub(super) fn between_retries<T>(process: impl FnOnce() -> T) -> T {
    let _shared =
        (!IS_RETRYING.get()).then(|| PROCESSES.read().unwrap_or_else(PoisonError::into_inner));
    process()
}

/// Runs `work` while no other thread has a sandboxed process.
fn alone<T>(work: impl FnOnce() -> T) -> T {
    struct Reset;
    impl Drop for Reset {
        fn drop(&mut self) {
            IS_RETRYING.set(false);
        }
    }
    if IS_RETRYING.replace(true) {
        return work();
    }
    let _guards = (
        Reset,
        PROCESSES.write().unwrap_or_else(PoisonError::into_inner),
    );
    work()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs attempts and controls in turn, each failing if `fails` accepts its position. Returns
    /// whether the last attempt passed, or `None` without a result, and the number of runs.
    fn run(fails: impl Fn(usize) -> bool) -> (Option<bool>, usize) {
        let runs = Cell::new(0);
        let passes = || !fails(runs.replace(runs.get() + 1));
        let result = with_control(
            || Ok(passes()),
            |passed| *passed,
            || passes().then_some(()).ok_or(()),
        );
        (result.ok(), runs.get())
    }

    #[test]
    fn a_final_result_needs_no_control() {
        assert_eq!(run(|_| false), (Some(true), 1));
    }

    #[test]
    fn one_period_of_trouble_never_counts_as_a_failure() {
        for start in 0..6 {
            for end in start..8 {
                assert_ne!(
                    run(|at| (start..=end).contains(&at)).0,
                    Some(false),
                    "{start}..={end}"
                );
            }
        }
        assert_eq!(run(|at| at < 2).0, Some(true));
        assert_eq!(run(|_| true).0, None);
    }

    #[test]
    fn a_failure_counts_if_it_repeats_while_the_control_passes() {
        assert_eq!(run(|at| at % 2 == 0), (Some(false), 6));
        assert_eq!(run(|at| at % 2 == 0 || at == 5).0, None);
    }

    #[test]
    fn a_control_may_itself_retry_and_start_processes() {
        let control = || {
            with_control(
                || between_retries(|| Ok::<_, ()>(())),
                |()| false,
                || Ok(()),
            )
        };
        assert_eq!(with_control(|| Ok(7), |_| false, control), Ok(7));
    }
}
