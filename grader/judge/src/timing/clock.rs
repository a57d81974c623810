//! Probes the resolution of the CPU clock.
//!
//! Linux counts CPU time in nanoseconds. gVisor samples it every 10 ms and includes time spent
//! waiting for the host. `clock_getres` does not reveal this, so the clock is watched instead.

use std::time::Duration;

use nix::time::{clock_getcpuclockid, clock_gettime};
use nix::unistd::Pid;

/// The longest tick that a CPU clock may have and still time a batch of one millisecond.
const MAX_TICK: Duration = Duration::from_micros(100);
/// The number of long ticks in a row that prove a clock to be coarse. A single long tick may be due
/// to an interrupt or a page fault.
const LONG_STEPS: usize = 8;
/// The number of readings after which a clock that does not advance counts as coarse.
const MAX_READINGS: usize = 5_000_000;

/// Returns whether this host's CPU clock is missing or too coarse to time a batch.
pub(super) fn is_coarse() -> bool {
    let Ok(clock) = clock_getcpuclockid(Pid::this()) else {
        return true;
    };
    let readings = std::iter::from_fn(|| clock_gettime(clock).ok().map(Duration::from));
    has_long_ticks(readings)
}

/// Returns whether successive `readings` of a clock advance only in long ticks. The result is
/// `false` if any of the first [`LONG_STEPS`] advances is at most [`MAX_TICK`].
fn has_long_ticks(mut readings: impl Iterator<Item = Duration>) -> bool {
    let Some(mut previous) = readings.next() else {
        return true;
    };

    let mut long_steps = 0;
    for reading in readings.take(MAX_READINGS) {
        let step = reading.saturating_sub(previous);
        previous = reading;
        if step.is_zero() {
            continue;
        }
        if step <= MAX_TICK {
            return false;
        }

        long_steps += 1;
        if long_steps == LONG_STEPS {
            break;
        }
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_that_ticks_stands_still_or_is_missing_is_coarse() {
        assert!(has_long_ticks(
            (0..).map(|at| Duration::from_millis(at / 1000 * 10))
        ));
        assert!(has_long_ticks(std::iter::repeat(Duration::ZERO)));
        assert!(has_long_ticks(std::iter::empty()));
    }

    #[test]
    fn interrupts_do_not_make_a_clock_coarse() {
        let readings = [0, 5000, 9000, 9001].map(Duration::from_micros);
        assert!(!has_long_ticks(readings.into_iter()));
    }
}
