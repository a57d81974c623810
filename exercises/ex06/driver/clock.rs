//! Lets time pass on the standard library's clocks, at no cost in real time.
//!
//! Only a runner has such clocks. Elsewhere, no time passes and a sleep is real.

use runner::std_hooks::{set_clock_paused, skip_sleep, skipped_time};
use std::time::{Duration, Instant};

/// Advances the clocks by `time`, which is at most 10 s.
pub(super) fn advance(time: Duration) {
    let _paused = set_clock_paused(true);
    skip_sleep(time);
}

/// Advances the clocks by `time`, or really sleeps where they cannot be advanced. That is the case
/// in the test that a report offers.
pub(super) fn advance_or_sleep(time: Duration) {
    let start = Instant::now();
    advance(time);
    std::thread::sleep(time.saturating_sub(start.elapsed()));
}

/// Runs `call`, whose sleeps only advance the clocks. Also returns the real time of the call.
pub(super) fn skipping_sleeps<T>(call: impl FnOnce() -> T) -> (T, Duration) {
    let _paused = set_clock_paused(true);
    let skipped_before = skipped_time();
    let start = Instant::now();

    let result = call();
    (result, start.elapsed().saturating_sub(skipped_time() - skipped_before))
}
