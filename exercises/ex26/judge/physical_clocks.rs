//! Checks of skew and drift.

use ex26_protocol::{Nanos, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::formulas::check_formulas;
use crate::judge::readings::{DATES, DAY, YEAR, moments};

/// R2: `signed_skew` is `remote - local` in nanoseconds.
pub fn signed_skew_is_remote_minus_local(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut extreme_dates_overflow = Vec::new();
    for local in DATES {
        let script = DATES.map(|remote| skew(local, remote));
        extreme_dates_overflow.push(script.to_vec());
    }

    let generated = (moments(), moments()).prop_map(|(local, remote)| vec![skew(local, remote)]);
    check_formulas(property, extreme_dates_overflow, generated)
}

/// R2: swapping the arguments of `signed_skew` negates the result.
pub fn signed_skew_is_antisymmetric(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (moments(), moments()).prop_map(|(local, remote)| vec![skew(local, remote), skew(remote, local)]);
    let verdict = property.cases(48).forall(scripts, swapping_negates_the_skew);

    let progress = Progress::new(
        &[skew(0, YEAR)],
        "a skew of 0 between clocks that are a year apart",
        |response| *response != Response::skew(Nanos(0)),
    );
    property.require_progress(verdict, progress)
}

/// The property that two calls of `signed_skew` with swapped arguments have opposite results.
fn swapping_negates_the_skew(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut steps = case.steps();
    let Some((_, Step::skew { local, remote }, Response::skew(first))) = steps.next() else {
        return Ok(());
    };
    let Some((at, second_step, Response::skew(second))) = steps.next() else {
        return Ok(());
    };

    // Shrinking can change the arguments of one call alone.
    if *second_step == skew(*remote, *local) {
        let opposite = Nanos(first.0.saturating_neg());
        ensure!(*second == opposite, Violation::wrong_value(at, opposite, second));
    }
    Ok(())
}

/// Checks `step` at rates up to 1000 ppm, also after other rates, over durations up to a century.
fn check_drift(property: &mut PropertyRunner<Script>, step: fn(Vec<f64>, u64) -> Step) -> Verdict {
    const SECOND_NS: u64 = 1_000_000_000;
    const CENTURY_NS: u64 = 36_524 * DAY as u64;

    let mut fixed = Vec::new();
    for ppm in [0.0, 0.1, -0.5, 0.000_125, 50.000_1, 1000.0, -1000.0] {
        for elapsed_ns in [0, 3 * SECOND_NS / 2, 999_999, CENTURY_NS] {
            let rate_is_rounded = step(vec![ppm], elapsed_ns);
            let earlier_rates_remain = step(vec![-20.0, 50.0, ppm], elapsed_ns);
            fixed.push(vec![rate_is_rounded, earlier_rates_remain]);
        }
    }

    let rates = (-1_000_000..=1_000_000).prop_map(|parts_per_billion| f64::from(parts_per_billion) / 1e3);
    let durations = prop_oneof![0..SECOND_NS, 0..100_000 * SECOND_NS, 0..CENTURY_NS];
    let generated = (rates, durations).prop_map(move |(ppm, elapsed_ns)| vec![step(vec![ppm], elapsed_ns)]);

    check_formulas(property, fixed, generated)
}

/// R3: `estimate_drift` is the magnitude of `ppm` millionths of the elapsed time.
pub fn estimate_drift_is_rate_times_elapsed_time(property: &mut PropertyRunner<Script>) -> Verdict {
    check_drift(property, drift)
}

/// R3, R12: `signed_drift` is `ppm` millionths of the elapsed time, negative for a slow clock.
pub fn signed_drift_is_negative_for_a_slow_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    check_drift(property, signed_drift)
}
