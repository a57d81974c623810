//! The hidden checks of EX20: vocabulary, network, failure detector, retries and system.
//!
//! Latencies and backoffs use virtual time. Random behaviour is checked with a bound that rejects a
//! correct count once in 10^12. Each fixed script is named after the mistake that it catches.
//! `notes.md` lists the designs that must pass.

mod corners;
mod deadlines;
mod detector;
mod injection;
mod latency;
mod network_model;
mod network_safety;
mod node_messages;
mod rates;
mod retry;
mod retry_model;
mod retry_scripts;
mod system_model;
mod vocabulary;

use ex20_protocol::Script;
use judge::{Violation, ensure};

judge::main!(crate::driver::Driver);

/// The tolerance of a duration: a timer may be off by one millisecond at each end.
const SLACK_MS: u64 = 2;

/// The probability with which [`check_frequency`] rejects a correct count.
const FALSE_ALARM_RATE: f64 = 1e-12;

/// Checks that `count` successes in `total` independent draws are plausible for this `probability`.
/// `what` describes a success, as in "messages that arrive".
///
/// The probability of a count at least this far off is at most `2 * exp(-total * D)`, where `D` is
/// the relative entropy of the observed frequency (Hoeffding, *Probability inequalities for sums of
/// bounded random variables*, 1963, theorem 1).
fn check_frequency(at: usize, what: &str, count: u32, total: u32, probability: f64) -> Result<(), Violation> {
    let expected_successes = f64::from(total) * probability;
    let expected_failures = f64::from(total) * (1.0 - probability);
    let total_entropy = entropy_term(count, expected_successes) + entropy_term(total - count, expected_failures);
    let is_plausible = total_entropy <= (2.0 / FALSE_ALARM_RATE).ln();

    let is_certain = probability == 0.0 || probability == 1.0;
    let expected = if is_certain {
        format!("{what}: {expected_successes:.0} of {total}")
    } else {
        format!("{what}: about {expected_successes:.0} of {total}")
    };
    ensure!(
        is_plausible,
        Violation::new(at, expected, format!("{what}: {count} of {total}"))
    );
    Ok(())
}

/// Returns `observed * ln(observed / expected)`, which is 0 if nothing was observed.
fn entropy_term(observed: u32, expected: f64) -> f64 {
    if observed == 0 {
        return 0.0;
    }
    let observed = f64::from(observed);
    observed * (observed / expected).ln()
}
