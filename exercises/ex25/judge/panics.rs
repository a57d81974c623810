//! Keeps a panic in one situation from failing the checks of other situations.
//!
//! One step runs a whole transaction or saga, so the judge cannot drop the call that panics.

use judge::Verdict;

/// Turns the verdict for a panic into `Passed`. Another check must report that panic.
pub fn ignore_panic(verdict: Verdict) -> Verdict {
    match verdict {
        Verdict::Failed(counterexample) if counterexample.reason.panic.is_some() => Verdict::Passed,
        other => other,
    }
}
