//! The hidden checks of EX20: vocabulary, network, failure detector, retries and system.
//!
//! Latencies and backoffs use virtual time. Random behaviour is checked with a bound that rejects a
//! correct count once in 10^12. See notes.md.

mod detector;
mod network;
mod retry;
mod system;
mod vocabulary;

use ex20_protocol::Script;
use judge::Violation;

judge::main!(crate::driver::Driver);

/// The tolerance of a duration in milliseconds: a timer may be off by one at each end.
const TICKS: u64 = 2;

/// Checks that `count` of `total` independent draws is plausible for `probability` (Hoeffding,
/// *Probability inequalities for sums of bounded random variables*, 1963, theorem 1).
fn check_frequency(at: usize, what: &str, count: u32, total: u32, probability: f64) -> Result<(), Violation> {
    let term = |count: u32, probability: f64| match count {
        0 => 0.0,
        _ => f64::from(count) * (f64::from(count) / (f64::from(total) * probability)).ln(),
    };
    if term(count, probability) + term(total - count, 1.0 - probability) <= 2e12_f64.ln() {
        return Ok(());
    }
    let about = if probability.fract() == 0.0 { "" } else { "about " };
    let mean = f64::from(total) * probability;
    Err(Violation::new(
        at,
        format!("{about}{mean:.0} of {total} {what}"),
        format!("{count} of {total}"),
    ))
}
