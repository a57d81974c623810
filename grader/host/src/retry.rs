//! Decides whether the host or the submission caused a failure that shows no cause, such as a kill.
//!
//! The step is repeated between runs of a *control*: known-good code that needs as much from the
//! host. Trouble that lasts from one attempt to the next also meets the control between them. All
//! other jobs of this process wait meanwhile, so they cannot starve the repetition. The control
//! does not overlap with it either, so neither can take the other's memory, tasks or disk.

use crate::{exclusion, scheduler};

/// How often a failure without evidence is repeated before it counts.
const RETRIES: usize = 2;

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

    exclusion::run_alone(|| {
        for _ in 0..RETRIES {
            tracing::debug!("retrying a failure without evidence, after the control");
            let control_result = control();
            result = attempt();

            // A final result counts even if the control failed, since the trouble has then passed.
            if result.as_ref().is_ok_and(&is_final) {
                return result;
            }
            control_result?;
        }

        // The trouble may have begun during the last attempt.
        control()?;
        result
    })
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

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
                || exclusion::run_shared(|| Ok::<_, ()>(())),
                |()| false,
                || Ok(()),
            )
        };
        assert_eq!(with_control(|| Ok(7), |_| false, control), Ok(7));
    }
}
