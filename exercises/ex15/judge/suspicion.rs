//! The bounds of phi and the result of `is_suspected`, which hold for any formula (R1).

use ex15_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::readings::{
    MIN_INTERVALS, WINDOW_SIZES, ordered_pairs, readings, require_non_negative, usual_intervals, wrong_relation,
};
use crate::judge::{LONG_SILENCE, THRESHOLD, check_fixed, progress};

/// The difference up to which two values of phi count as equal.
const ROUNDING: f64 = 1e-6;

/// Returns a script that gives a detector these intervals, and then reads phi after each silence.
fn phi_script(samples: u16, intervals_ms: Vec<u32>, silences_ms: &[u32]) -> Vec<Step> {
    let mut script = vec![detector(0, THRESHOLD, samples), beats(0, intervals_ms)];
    for &silence_ms in silences_ms {
        script.push(phi(0, silence_ms));
    }
    script
}

/// Returns a script that gives a detector these intervals, and then calls both `phi` and
/// `is_suspected` after one silence.
fn suspicion_script(threshold_tenths: u16, samples: u16, intervals_ms: Vec<u32>, silence_ms: u32) -> Vec<Step> {
    vec![
        detector(0, threshold_tenths, samples),
        beats(0, intervals_ms),
        phi(0, silence_ms),
        suspects(0, silence_ms),
    ]
}

/// The property that phi is never negative or NaN, and is no higher before the last heartbeat than
/// for a silence of zero.
fn is_never_negative(case: &Case<'_, Script>) -> Result<(), Violation> {
    let readings = readings(case)?;
    let without_silence = readings.iter().find(|reading| reading.silence_ms == 0);

    for (at, _, response) in case.steps() {
        let Response::phi_before(phi) = response else { continue };
        let phi = require_non_negative(at, *phi)?;

        if let Some(without_silence) = without_silence
            && phi > without_silence.phi + ROUNDING
        {
            let expected = format!("{:.6}, as for a silence of zero", without_silence.phi);
            return Err(Violation::new(at, expected, format!("{phi:.6}")));
        }
    }
    Ok(())
}

/// R1, R15: phi is at least 0 and never NaN, with no interval, with intervals of zero, and before
/// the last heartbeat.
pub fn phi_is_never_negative_or_nan(property: &mut PropertyRunner<Script>) -> Verdict {
    let interval_ms = prop_oneof![Just(0), 0..3_u32, 500..2000_u32];
    let heartbeats = proptest::option::of(vec(interval_ms, 0..8));
    let silence_ms = prop_oneof![Just(0), 0..3000_u32, Just(LONG_SILENCE)];

    let scripts = (WINDOW_SIZES, heartbeats, silence_ms).prop_map(|(samples, heartbeats, silence_ms)| {
        let mut script = vec![detector(0, THRESHOLD, samples)];
        if let Some(intervals_ms) = heartbeats {
            script.push(beats(0, intervals_ms));
        }
        script.extend([phi(0, silence_ms), phi(0, 0), phi_before(0, 500)]);
        script
    });

    let verdict = property.cases(96).forall(scripts, is_never_negative);
    property.require_progress(verdict, progress::phi_changes())
}

/// The property that after the same intervals, a longer silence never gives a lower phi.
fn never_falls(case: &Case<'_, Script>) -> Result<(), Violation> {
    let readings = readings(case)?;

    for (shorter, longer) in ordered_pairs(&readings) {
        let has_same_history = shorter.history.intervals_ms == longer.history.intervals_ms;
        let has_fallen = shorter.silence_ms < longer.silence_ms && shorter.phi > longer.phi + ROUNDING;

        if has_same_history && has_fallen {
            let expected = format!(
                "phi does not fall between {} ms and {} ms of silence",
                shorter.silence_ms, longer.silence_ms
            );
            return Err(wrong_relation(shorter, longer, expected));
        }
    }
    Ok(())
}

/// Returns scripts with equal intervals, whose variance may round below zero, and with silences
/// around the limits of integer types.
fn variance_or_silence_wraps() -> [Vec<Step>; 6] {
    /// The shortest silence in milliseconds whose microseconds do not fit in 32 bits.
    const WRAPS_IN_MICROS: u32 = 4_294_968;

    let mut silences_ms = vec![0, 99, 900, 1001, 1500, 3000, 6000];
    silences_ms.extend([65_535, 65_537, WRAPS_IN_MICROS, 1 << 31, u32::MAX]);

    let intervals_ms = [0, 100, 333, 700, 1100, 30_100];
    intervals_ms.map(|interval_ms| phi_script(7, vec![interval_ms; 20], &silences_ms))
}

/// R1, R15: phi never falls while a node is silent.
pub fn phi_rises_with_silence(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (WINDOW_SIZES, usual_intervals(1..14), vec(0..20_000_u32, 2..8))
        .prop_map(|(samples, intervals_ms, silences_ms)| phi_script(samples, intervals_ms, &silences_ms));

    let verdict = property.cases(96).forall(scripts, never_falls);
    property
        .require_progress(verdict, progress::phi_changes())
        .and_then(|| check_fixed(property, &variance_or_silence_wraps(), never_falls))
}

/// The property that after a few intervals, [`LONG_SILENCE`] gives a high phi and is suspicious.
fn suspects_a_long_silence(case: &Case<'_, Script>) -> Result<(), Violation> {
    const HIGH_PHI: f64 = 20.0;

    for reading in readings(case)? {
        let has_enough_intervals = reading.history.intervals_ms.len() >= MIN_INTERVALS;
        if has_enough_intervals && reading.silence_ms == LONG_SILENCE && reading.phi < HIGH_PHI {
            return Err(Violation::new(reading.at, "phi > 20", format!("{:.6}", reading.phi)));
        }
    }

    let mut intervals = 0;
    for (at, step, response) in case.steps() {
        if let Step::beats { millis, .. } = step {
            intervals += millis.len();
        }
        if intervals >= MIN_INTERVALS && *step == suspects(0, LONG_SILENCE) {
            ensure!(
                *response == Response::suspects(true),
                Violation::wrong_value(at, true, false)
            );
        }
    }
    Ok(())
}

/// R1, R15: phi exceeds 20 after a silence of several hundred intervals.
pub fn phi_is_high_after_a_long_silence(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (10..120_u16, WINDOW_SIZES, usual_intervals(3..14))
        .prop_map(|(tenths, samples, intervals_ms)| suspicion_script(tenths, samples, intervals_ms, LONG_SILENCE));

    let zero_mean_disables_phi = suspicion_script(THRESHOLD, 5, vec![0; 9], LONG_SILENCE);
    let short_intervals_are_dropped = suspicion_script(THRESHOLD, 5, vec![1; 9], LONG_SILENCE);
    let waits_for_a_full_window = suspicion_script(THRESHOLD, 1000, vec![1000; 9], LONG_SILENCE);
    let fixed = [
        zero_mean_disables_phi,
        short_intervals_are_dropped,
        waits_for_a_full_window,
    ];

    property
        .cases(64)
        .forall(scripts, suspects_a_long_silence)
        .and_then(|| check_fixed(property, &fixed, suspects_a_long_silence))
}

/// The property that phi is below 1 while the silence exceeds none of the retained intervals.
fn is_low_within_the_intervals(case: &Case<'_, Script>) -> Result<(), Violation> {
    for reading in readings(case)? {
        let Some(window) = reading.history.window() else {
            continue;
        };
        let Some(&shortest_ms) = window.iter().min() else {
            continue;
        };

        if reading.silence_ms <= shortest_ms && reading.phi >= 1.0 {
            let expected = format!(
                "phi < 1 after {} ms, as no interval is below {shortest_ms} ms",
                reading.silence_ms
            );
            return Err(Violation::new(reading.at, expected, reading.describe()));
        }
    }
    Ok(())
}

/// R1, R15: a silence no longer than each of the last intervals leaves phi below 1.
pub fn phi_is_low_within_the_usual_interval(property: &mut PropertyRunner<Script>) -> Verdict {
    const DAY_MS: u32 = 86_400_000;

    let scripts = (WINDOW_SIZES, usual_intervals(11..16), 0..2000_u32)
        .prop_map(|(samples, intervals_ms, silence_ms)| phi_script(samples, intervals_ms, &[silence_ms, 0, 500]));

    let intervals_are_rounded_or_clamped = [1, 990, 30_000, 70_000, DAY_MS].map(|interval_ms| {
        let forgotten = vec![100; 5];
        let recent = vec![interval_ms; 7];
        phi_script(4, [forgotten, recent].concat(), &[interval_ms])
    });

    let verdict = property.cases(96).forall(scripts, is_low_within_the_intervals);
    property
        .require_progress(verdict, progress::phi_changes())
        .and_then(|| check_fixed(property, &intervals_are_rounded_or_clamped, is_low_within_the_intervals))
}

/// The property that `is_suspected` agrees with the last reading of phi, for the same silence.
fn suspects_above_the_threshold(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(reading) = readings(case)?.pop() else {
        return Ok(());
    };
    let threshold = reading.history.threshold;
    let is_above = reading.phi > threshold;

    // The statement leaves the result open if phi equals the threshold.
    if (reading.phi - threshold).abs() < ROUNDING {
        return Ok(());
    }

    for (at, step, response) in case.steps() {
        let is_same_question = at > reading.at && *step == suspects(reading.detector, reading.silence_ms);
        if is_same_question && *response != Response::suspects(is_above) {
            let expected = format!(
                "{is_above}, because phi is {:.3} and the threshold {threshold:.1}",
                reading.phi
            );
            return Err(Violation::new(at, expected, !is_above));
        }
    }
    Ok(())
}

/// R1, R15: `is_suspected` is true when phi exceeds the threshold.
pub fn is_suspected_when_phi_exceeds_the_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (5..120_u16, WINDOW_SIZES, usual_intervals(1..12), 0..6000_u32).prop_map(
        |(tenths, samples, intervals_ms, silence_ms)| suspicion_script(tenths, samples, intervals_ms, silence_ms),
    );

    let script = |threshold_tenths, silence_ms| suspicion_script(threshold_tenths, 4, vec![1000; 7], silence_ms);
    let low_threshold_is_clamped = vec![script(0, 1000), script(1, 990), script(5, 1100)];
    let high_threshold_is_clamped = vec![
        script(500, 2100),
        script(500, 2500),
        script(9000, 3000),
        script(9000, LONG_SILENCE),
    ];
    let fixed = [low_threshold_is_clamped, high_threshold_is_clamped].concat();

    let verdict = property.cases(128).forall(scripts, suspects_above_the_threshold);
    property
        .require_progress(verdict, progress::phi_changes())
        .and_then(|| check_fixed(property, &fixed, suspects_above_the_threshold))
}
