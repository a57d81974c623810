//! Measures calls that read the system clock.

use ex26_protocol::{Nanos, Reading};
use std::time::{Instant, SystemTime};

/// Returns `end - start` in nanoseconds, which is negative if `end` is earlier.
pub(super) fn nanos_between(start: SystemTime, end: SystemTime) -> i128 {
    match end.duration_since(start) {
        Ok(after) => after.as_nanos() as i128,
        Err(before) => -(before.duration().as_nanos() as i128),
    }
}

/// Calls `call` with the system time. Returns the result, and the time that the call took, which
/// includes any change of the system clock.
pub(super) fn timed<T>(call: impl FnOnce(SystemTime) -> T) -> (T, Nanos) {
    let monotonic_start = Instant::now();
    let start = SystemTime::now();
    let result = call(start);

    let on_system_clock = nanos_between(start, SystemTime::now()).abs();
    let on_monotonic_clock = monotonic_start.elapsed().as_nanos() as i128;
    (result, Nanos(on_system_clock.max(on_monotonic_clock)))
}

/// Calls `read` a few times with the system time, and returns the reading that load has disturbed
/// least. `read` returns nanoseconds.
pub(super) fn quickest(read: impl Fn(SystemTime) -> i128) -> Reading {
    const ATTEMPTS: usize = 3;

    let readings = (0..ATTEMPTS).map(|_| {
        let (value, took) = timed(&read);
        Reading {
            value: Nanos(value),
            took,
        }
    });
    readings
        .min_by_key(|reading| reading.took.0)
        .expect("there is an attempt")
}
