//! The steps on the histogram that fixed scripts and races use.

use ex19_protocol::{Step, steps::*};

/// Records in the histogram that fixed scripts and races use.
pub fn record_in_a(value: f64) -> Step {
    record(0, "a".into(), value)
}

/// Reads the histogram of [`record_in_a`].
pub fn values_of_a() -> Step {
    values(0, "a".into())
}

/// Asks for a percentile of the histogram of [`record_in_a`].
pub fn percentile_of_a(percent: f64) -> Step {
    percentile(0, "a".into(), percent)
}
