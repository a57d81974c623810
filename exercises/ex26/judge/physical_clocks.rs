//! The check of drift.

use ex26_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::formulas::check_formulas;

/// R2: `estimate_drift` is the magnitude of the last rate set, in millionths of the elapsed time.
pub fn estimate_drift_is_rate_times_elapsed_time(property: &mut PropertyRunner<Script>) -> Verdict {
    const SECOND_NS: u64 = 1_000_000_000;
    const MONTH_NS: u64 = 30 * 86_400 * SECOND_NS;

    let mut fixed = Vec::new();
    for ppm in [0.0, 0.1, -0.5, 1000.0, -1000.0] {
        for elapsed_ns in [0, 3 * SECOND_NS / 2, MONTH_NS] {
            let rate_is_rounded = drift(vec![ppm], elapsed_ns);
            let earlier_rates_remain = drift(vec![-20.0, 50.0, ppm], elapsed_ns);
            fixed.push(vec![rate_is_rounded, earlier_rates_remain]);
        }
    }

    let rates = (-1_000_000..=1_000_000).prop_map(|parts_per_billion| f64::from(parts_per_billion) / 1e3);
    let durations = prop_oneof![0..SECOND_NS, 0..100_000 * SECOND_NS, 0..MONTH_NS];
    let generated = (rates, durations).prop_map(move |(ppm, elapsed_ns)| vec![drift(vec![ppm], elapsed_ns)]);

    check_formulas(property, fixed, generated)
}
