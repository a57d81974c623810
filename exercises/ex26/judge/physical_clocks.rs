//! The checks of the wall time, of skew and of drift.

use std::time::Duration;

use ex26_protocol::{Nanos, SECOND, Script, Step, steps::*};
use judge::generators::{boundary_durations, boundary_fractions};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::formulas::{check_formulas, follows_formulas};

const DAY: i128 = 86_400 * SECOND;
const YEAR: i128 = 365 * DAY;

const CLOCK: u8 = 0;
const OTHER_CLOCK: u8 = 1;

/// R2: `estimate_drift` is the magnitude of the last rate set, in millionths of the elapsed time.
pub fn estimate_drift_is_rate_times_elapsed_time(property: &mut PropertyRunner<Script>) -> Verdict {
    check_rates(property, 1.0)
}

/// R2: for a negative rate, `estimate_drift` is the time that the clock loses.
pub fn estimate_drift_accepts_a_negative_rate(property: &mut PropertyRunner<Script>) -> Verdict {
    check_rates(property, -1.0)
}

/// Returns the steps that set each of `rates` in turn, and read the drift after each.
fn drift_at(rates: &[f64], elapsed: i128) -> Vec<Step> {
    let mut script = vec![new_clock(CLOCK)];
    for &ppm in rates {
        script.extend([set_drift_rate(CLOCK, ppm), estimate_drift(CLOCK, Nanos(elapsed))]);
    }
    script
}

/// Checks the drift at rates with this `sign`, which is 1 or -1.
fn check_rates(property: &mut PropertyRunner<Script>, sign: f64) -> Verdict {
    let earlier_rates_remain = drift_at(&[20.0 * sign, 50.0, 1000.0 * sign, 0.0], 3 * SECOND / 2);

    let rates = (0..=1_000_000).prop_map(move |parts_per_billion| sign * f64::from(parts_per_billion) / 1e3);
    let durations = prop_oneof![0..SECOND, 0..DAY, 0..30 * DAY];
    let generated = (rates, durations).prop_map(|(ppm, elapsed)| drift_at(&[ppm], elapsed));

    check_formulas(property, vec![earlier_rates_remain], generated)
}

/// Returns durations in nanoseconds, from 0 to more than 64 bits hold. One of them reaches back
/// before the Unix epoch.
fn unusual_durations() -> Vec<i128> {
    let up_to_a_century = boundary_durations(Duration::ZERO..=Duration::from_hours(24 * 366 * 100));

    let mut durations = Vec::from_iter(up_to_a_century.iter().map(|it| it.as_nanos() as i128));
    durations.push(600 * YEAR);
    durations
}

/// R2: `estimate_drift` is right for very small and very large rates and durations, and each clock
/// has its own rate.
pub fn estimate_drift_handles_unusual_rates_and_durations(property: &mut PropertyRunner<Script>) -> Verdict {
    /// One part in a billion, below which no clock's rate is known.
    const SMALLEST_PPM: f64 = 0.001;
    const DOUBLE_SPEED_PPM: f64 = 1e6;

    let rates = boundary_fractions(SMALLEST_PPM..=DOUBLE_SPEED_PPM);
    let mut scripts = Vec::from_iter(unusual_durations().into_iter().map(|elapsed| drift_at(&rates, elapsed)));

    let clocks_share_a_rate = vec![
        new_clock(CLOCK),
        set_drift_rate(CLOCK, 20.0),
        new_clock(OTHER_CLOCK),
        set_drift_rate(OTHER_CLOCK, 50.0),
        estimate_drift(CLOCK, Nanos(DAY)),
        estimate_drift(OTHER_CLOCK, Nanos(DAY)),
        wait(1500),
        estimate_drift(CLOCK, Nanos(DAY)),
        estimate_drift(CLOCK, Nanos(SECOND)),
    ];
    scripts.push(clocks_share_a_rate);

    property.corners(|property| property.every(scripts, follows_formulas))
}

/// R1: `wall_time` is the system time, and `calculate_skew` is the distance from that time, however
/// near or far the other time is.
pub fn skew_is_exact_at_any_distance(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut readings = vec![wall_time(CLOCK)];
    for distance in unusual_durations() {
        readings.extend([distance, -distance].map(|ahead| calculate_skew(CLOCK, Nanos(ahead))));
    }

    let mut scripts = vec![[&[new_clock(CLOCK)], &readings[..]].concat()];
    for ppm in [1000.0, -1000.0] {
        let drift_changes_the_time = [new_clock(CLOCK), set_drift_rate(CLOCK, ppm), wait(5900)];
        scripts.push([&drift_changes_the_time, &readings[..]].concat());
    }

    property.corners(|property| property.every(scripts, follows_formulas))
}
