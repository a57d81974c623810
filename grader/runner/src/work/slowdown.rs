//! Slows a workload down without recompiling it, so that `bench slowdown` can test the budgets.

use super::{Work, work};

/// The environment variable that holds the number of extra calls per operation and unit of size.
/// It has the effect of scanning the input in each step: the exponent of growth rises by up to 1.
pub const SLOWDOWN: &str = "MOULINETTE_SLOWDOWN";

/// Sets up a workload with the slowdown that the environment asks for, if any.
pub(super) fn prepare(make: fn(usize) -> Work, size: usize) -> Work {
    match requested_rate() {
        Some(rate) => {
            // Inputs are made in advance for the operation that is set up last.
            let twin = make(size);
            with_extra_calls(make(size), twin, rate * size as f64)
        }
        None => make(size),
    }
}

fn requested_rate() -> Option<f64> {
    std::env::var(SLOWDOWN).ok()?.parse().ok()
}

/// Returns an operation that calls `operation` once and `twin`, a second instance of the same
/// workload, `extra` times on average. Calling a second instance leaves the results of `operation`
/// unchanged.
fn with_extra_calls(mut operation: Work, mut twin: Work, extra: f64) -> Work {
    let mut due = 0.0;
    work(move || {
        due += extra;
        while due >= 1.0 {
            std::hint::black_box(twin());
            due -= 1.0;
        }
        operation()
    })
}
