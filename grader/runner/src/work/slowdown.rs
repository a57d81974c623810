//! Slows a workload down without recompiling it, so that `bench slowdown` can test the budgets.

use super::{Work, work};

/// The environment variable that slows a workload down on purpose. Each call of the workload's
/// operation is accompanied by extra calls, whose number is the variable's value times the input
/// size.
///
/// The effect is that of scanning the whole input in each call: the exponent of growth rises by up
/// to 1.
pub const SLOWDOWN: &str = "MOULINETTE_SLOWDOWN";

/// Sets up a workload by calling `make` with `size`. If the environment variable
/// `MOULINETTE_SLOWDOWN` is set, the workload is slowed down by extra calls, in order to test the
/// budgets.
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
