//! The checks of drift.

use ex26_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::formulas::check_formulas;

const SECOND_NS: u64 = 1_000_000_000;
const MONTH_NS: u64 = 30 * 86_400 * SECOND_NS;

/// R2: `estimate_drift` is the magnitude of the last rate set, in millionths of the elapsed time.
pub fn estimate_drift_is_rate_times_elapsed_time(property: &mut PropertyRunner<Script>) -> Verdict {
    check_rates(property, 1.0)
}

/// R2: for a negative rate, `estimate_drift` is the time that the clock loses.
pub fn estimate_drift_accepts_a_negative_rate(property: &mut PropertyRunner<Script>) -> Verdict {
    check_rates(property, -1.0)
}

/// Checks the drift at rates with this `sign`, which is 1 or -1.
fn check_rates(property: &mut PropertyRunner<Script>, sign: f64) -> Verdict {
    let mut fixed = Vec::new();
    for ppm in [0.0, 0.1 * sign, 0.5 * sign, 1000.0 * sign] {
        for elapsed_ns in [0, 3 * SECOND_NS / 2, MONTH_NS] {
            let rate_is_rounded = drift(vec![ppm], elapsed_ns);
            let earlier_rates_remain = drift(vec![20.0 * sign, 50.0, ppm], elapsed_ns);
            fixed.push(vec![rate_is_rounded, earlier_rates_remain]);
        }
    }

    let rates = (0..=1_000_000).prop_map(move |parts_per_billion| sign * f64::from(parts_per_billion) / 1e3);
    let durations = prop_oneof![0..SECOND_NS, 0..100_000 * SECOND_NS, 0..MONTH_NS];
    let generated = (rates, durations).prop_map(move |(ppm, elapsed_ns)| vec![drift(vec![ppm], elapsed_ns)]);

    check_formulas(property, fixed, generated)
}
