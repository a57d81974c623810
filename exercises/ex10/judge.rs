//! The hidden checks of EX10.
//!
//! Deterministic results are compared with the reference's. Random results are counted and compared
//! with a bound from Hoeffding (*Probability inequalities for sums of bounded random variables*,
//! 1963), which rejects a correct count with probability at most 10^-12.

mod clock;
mod failpoint_limits;
mod failpoints;
mod faults;
mod network;
mod plans;
mod safety;
mod scenarios;
mod violations;

use ex10_protocol::{Response, Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{prelude::*, sample::select};
use runner::Protocol;

judge::main!(crate::driver::Driver);

/// Returns the tolerance t on a count of `n` draws, such that 2 exp(-2 t² / n) = 10^-12.
fn tolerance(n: usize) -> f64 {
    (n as f64 * (2e12_f64).ln() / 2.0).sqrt()
}

/// Returns whether `count` successes in `n` draws are consistent with `probability`.
fn is_plausible(count: usize, n: usize, probability: f64) -> bool {
    (count as f64 - n as f64 * probability).abs() <= tolerance(n)
}

fn named(names: &'static [&'static str]) -> impl Strategy<Value = String> {
    select(names.to_vec()).prop_map(str::to_owned)
}

fn node() -> impl Strategy<Value = u8> {
    0..5_u8
}

/// Seeds that sentinel values and truncation mishandle.
const SEEDS: [u64; 6] = [0, 1, 2, 1 << 32, (1 << 63) + 1, u64::MAX];

/// The seed of a script that needs no particular one.
const SEED: u64 = 7;
/// A count that a `u8` would wrap to 1.
const PAST_U8: u32 = 257;
/// A count that a `u16` would wrap to 1.
const PAST_U16: u32 = 65_537;
/// Nanoseconds that are no whole number of microseconds.
const ODD_NANOS: u64 = 1_500_001;
/// The first number of nanoseconds that an `f64` cannot hold.
const PAST_F64: u64 = (1 << 53) + 1;
/// A probability of 1, in percent.
const CERTAIN: u8 = 100;
/// More nodes than a mask of 64 bits holds.
const MANY_NODES: u8 = 70;
/// The size of a burst whose items are costly: more than a table of 1,024 holds.
const SMALL_BURST: u16 = 1100;

type Predicate = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Checks each script without shrinking, which could make its results unspecified.
fn check_each(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>], predicate: Predicate) -> Verdict {
    property.every(shrink::never(scripts), predicate)
}

/// Compares each fixed script with the reference.
fn compare(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>]) -> Verdict {
    check_each(property, scripts, matches_reference)
}

/// Compares with the reference only the part of each response that `view` describes.
fn same_view(case: &Case<'_, Script>, view: fn(&Response) -> String) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        if actual != expected && view(actual) != view(expected) {
            return Err(Violation::new(at, view(expected), view(actual)));
        }
    }
    Ok(())
}

/// Compares with the reference, allowing 5 ms of timer rounding in `time_check`.
fn same_delays(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let agree = match (actual, expected) {
            (Response::time_check(Some(a)), Response::time_check(Some(b))) => a.abs_diff(*b) <= 5,
            _ => actual == expected,
        };
        ensure!(agree, Violation::new(at, Script::show(expected), Script::show(actual)));
    }
    Ok(())
}

/// Checks a count of `outcome` in `n` draws. The message omits the count, which may be unseeded.
fn check_rate(at: usize, outcome: &str, count: usize, n: usize, probability: f64) -> Result<(), Violation> {
    // The additive bound alone would accept "never" for a rate of 1 %, and "rarely" for 0 %.
    let extreme_is_wrong = |count: usize, p: f64| {
        if count == 0 {
            (1.0 - p).powf(n as f64) < 1e-12
        } else {
            p == 0.0
        }
    };
    if count <= n
        && is_plausible(count, n, probability)
        && !extreme_is_wrong(count, probability)
        && !extreme_is_wrong(n - count, 1.0 - probability)
    {
        return Ok(());
    }
    let mean = n as f64 * probability;
    let actual = if (count as f64) < mean {
        "fewer than chance can explain"
    } else {
        "more than chance can explain"
    };
    Err(Violation::new(at, format!("about {mean:.0} of {n} {outcome}"), actual))
}
