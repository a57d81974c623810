//! The bounds of phi and the result of `is_suspected`, which hold for any formula (R1).

use ex15_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::corners::MANY;
use crate::judge::readings::{
    ENOUGH_INTERVALS, KNOWN_RHYTHM, ROUNDING, WINDOW_SIZES, ordered_pairs, readings, usual_intervals, wrong_relation,
};
use crate::judge::{LONG_SILENCE, Property, SILENT_INTERVALS, THRESHOLD, progress};

/// Returns a script that gives a detector these intervals, and then reads phi after each silence.
pub fn phi_script(samples: u16, intervals_ms: Vec<u32>, silences_ms: &[u32]) -> Vec<Step> {
    let mut script = vec![detector(0, THRESHOLD, samples), beats(0, intervals_ms)];
    for &silence_ms in silences_ms {
        script.push(phi(0, silence_ms));
    }
    script
}

/// Returns a script that gives a detector these intervals, and then calls both `phi` and
/// `is_suspected` after one silence.
pub fn suspicion_script(threshold_tenths: u16, samples: u16, intervals_ms: Vec<u32>, silence_ms: u32) -> Vec<Step> {
    vec![
        detector(0, threshold_tenths, samples),
        beats(0, intervals_ms),
        phi(0, silence_ms),
        suspects(0, silence_ms),
    ]
}

/// The property that after the same intervals, a longer silence never gives a lower phi.
pub fn never_falls(case: &Case<'_, Script>) -> Result<(), Violation> {
    /// The value above which a formula may saturate or lose its precision.
    const HIGH_PHI: f64 = 10.0;
    /// The step that may lie between two pieces of an approximation.
    const TOLERANCE: f64 = 0.1;

    let readings = readings(case)?;

    for (shorter, longer) in ordered_pairs(&readings) {
        let has_same_history = shorter.history.intervals_ms == longer.history.intervals_ms;
        let has_fallen = shorter.silence_ms < longer.silence_ms && shorter.phi.min(HIGH_PHI) > longer.phi + TOLERANCE;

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

/// R1: `phi` never falls while a node is silent.
pub fn phi_rises_with_silence(property: &mut PropertyRunner<Script>) -> Verdict {
    let equal_intervals = (1..2000_u32, 0..30_usize).prop_map(|(interval_ms, count)| vec![interval_ms; count]);
    let intervals = prop_oneof![usual_intervals(0..30), equal_intervals];
    let silence_ms = prop_oneof![Just(0), 0..3000_u32, 0..20_000_u32, Just(LONG_SILENCE)];
    let scripts = (WINDOW_SIZES, intervals, vec(silence_ms, 2..8))
        .prop_map(|(samples, intervals_ms, silences_ms)| phi_script(samples, intervals_ms, &silences_ms));

    let verdict = property.cases(192).forall(scripts, never_falls);
    property.require_progress(verdict, progress::phi_changes())
}

/// The property that a silence within the shortest interval is not suspicious, and that a silence
/// of [`SILENT_INTERVALS`] times the longest is. Old intervals count too, so the window does not matter.
pub fn suspects_only_a_long_silence(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_suspicions(case, ENOUGH_INTERVALS)
}

/// Like [`suspects_only_a_long_silence`], but a detector may take long to learn a rhythm.
fn judges_a_known_rhythm(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_suspicions(case, KNOWN_RHYTHM)
}

fn check_suspicions(case: &Case<'_, Script>, min_intervals: usize) -> Result<(), Violation> {
    if !matches!(case.steps().next(), Some((_, Step::detector { .. }, _))) {
        return Ok(());
    }

    let mut intervals_ms: Vec<u32> = Vec::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::beats { millis, .. }, _) => intervals_ms.extend(millis),
            (Step::suspects { millis, .. }, Response::suspects(is_suspected))
                if intervals_ms.len() >= min_intervals =>
            {
                let is_on_time = intervals_ms.iter().all(|interval| millis <= interval);
                let is_silent = intervals_ms
                    .iter()
                    .all(|interval| millis / SILENT_INTERVALS >= *interval);

                let is_wrong = if *is_suspected { is_on_time } else { is_silent };
                ensure!(!is_wrong, Violation::wrong_value(at, !is_suspected, is_suspected));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Generates equal or varying intervals of a quick or a slow node, in milliseconds.
fn rhythms() -> impl Strategy<Value = Vec<u32>> {
    let shortest_ms = prop_oneof![500..2000_u32, 2000..30_000_u32];
    (shortest_ms, 1..=3_u32)
        .prop_flat_map(|(shortest_ms, spread)| vec(shortest_ms..=spread * shortest_ms, KNOWN_RHYTHM..KNOWN_RHYTHM + 20))
}

/// R1: `is_suspected` is false within one interval, and true after 50.
pub fn detector_suspects_only_a_silent_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let samples = prop_oneof![3 => WINDOW_SIZES, 1 => Just(100)];
    let scripts = (30..=THRESHOLD, samples, vec(rhythms(), 1..=2)).prop_map(|(tenths, samples, mut rhythms)| {
        // A node only speeds up, because a detector may discard intervals that it found suspicious.
        rhythms.sort_by_key(|intervals_ms| std::cmp::Reverse(intervals_ms[0]));

        let mut script = vec![detector(0, tenths, samples)];
        for intervals_ms in rhythms {
            let shortest_ms = *intervals_ms.iter().min().expect("a rhythm has intervals");
            let longest_ms = *intervals_ms.iter().max().expect("a rhythm has intervals");
            let silences_ms = [0, shortest_ms, SILENT_INTERVALS * longest_ms, 100 * LONG_SILENCE];

            script.push(beats(0, intervals_ms));
            script.extend(silences_ms.map(|silence_ms| suspects(0, silence_ms)));
        }
        script
    });
    property
        .cases(128)
        .forall(scripts, judges_a_known_rhythm)
        .and_then(|| suspicion_corners(property, judges_a_known_rhythm))
}

/// Helper: checks `holds` on a detector with a large window, after many heartbeats.
pub fn suspicion_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    const INTERVAL_MS: u32 = 5000;

    let count_wraps = |count: u16| {
        vec![
            detector(0, THRESHOLD, count),
            beats(0, vec![INTERVAL_MS; ENOUGH_INTERVALS + usize::from(count)]),
            suspects(0, INTERVAL_MS),
            suspects(0, SILENT_INTERVALS * INTERVAL_MS),
        ]
    };
    property.sizes(MANY, count_wraps, holds)
}

/// The property that `is_suspected` agrees with the last reading of phi, for the same silence.
pub fn suspects_above_the_threshold(case: &Case<'_, Script>) -> Result<(), Violation> {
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

/// R1: `is_suspected` is true if `phi` is above the threshold, and false if `phi` is below.
pub fn is_suspected_when_phi_exceeds_the_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (
        5..120_u16,
        WINDOW_SIZES,
        usual_intervals(ENOUGH_INTERVALS..30),
        0..12_000_u32,
    )
        .prop_map(|(tenths, samples, intervals_ms, silence_ms)| {
            suspicion_script(tenths, samples, intervals_ms, silence_ms)
        });

    let verdict = property.cases(128).forall(scripts, suspects_above_the_threshold);
    property.require_progress(verdict, progress::phi_changes())
}
