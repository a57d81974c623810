//! Checks of the exact results of NTP exchanges and of the client.

use std::ops::Range;

use ex26_protocol::{Moment, Nanos, Response, SECOND, Sample, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::formulas::{check_formulas, delay_of, follows_formulas};
use crate::judge::readings::{
    AHEAD, BEHIND, Durations, HOUR, MINUTE, SPANS, YEAR, exchange, exchanges, extreme_exchanges, moments,
    ordinary_dates,
};

/// The offsets of generated servers.
const OFFSETS: Range<i128> = -500 * SECOND..500 * SECOND;

/// Checks `step` on extreme exchanges whose offsets have the `signs`, and on generated exchanges
/// with the `offsets`.
fn check_exchanges(
    property: &mut PropertyRunner<Script>,
    step: fn(Sample) -> Step,
    signs: &[i128],
    offsets: Range<i128>,
) -> Verdict {
    let script = move |sample| vec![step(sample)];
    let extreme_values_overflow = extreme_exchanges(signs).into_iter().map(script).collect();

    check_formulas(property, extreme_values_overflow, exchanges(offsets).prop_map(script))
}

/// R4: the offset is ((t2 - t1) + (t3 - t4)) / 2.
pub fn offset_follows_the_ntp_formula(property: &mut PropertyRunner<Script>) -> Verdict {
    check_exchanges(property, offset, &[AHEAD], 0..OFFSETS.end)
}

/// R4: a server that is behind has a negative offset.
pub fn a_server_that_is_behind_has_a_negative_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    check_exchanges(property, offset, &[BEHIND], OFFSETS.start..-5 * SECOND)
}

/// R4: the delay is (t4 - t1) - (t3 - t2), which excludes the time spent in the server.
pub fn delay_excludes_server_processing_time(property: &mut PropertyRunner<Script>) -> Verdict {
    check_exchanges(property, delay, &[AHEAD, BEHIND], OFFSETS)
}

/// R4: every offset that the four readings allow is within half the delay of the reported offset.
pub fn offset_error_is_at_most_half_the_delay(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = exchanges(-9 * SECOND..9 * SECOND).prop_map(|sample| vec![offset(sample), delay(sample)]);
    property.cases(64).forall(scripts, delay_bounds_the_error)
}

/// The property that the reported offset, give or take half the reported delay, covers the lowest
/// and the highest offset that the exchange allows.
fn delay_bounds_the_error(case: &Case<'_, Script>) -> Result<(), Violation> {
    const ROUNDING_NS: i128 = 2;

    let mut steps = case.steps();
    let Some((_, Step::offset { sample }, Response::offset(reported_offset))) = steps.next() else {
        return Ok(());
    };
    let Some((at, second_step, Response::delay(reported_delay))) = steps.next() else {
        return Ok(());
    };

    // Shrinking can change one of the two exchanges, or make the delay negative.
    if *second_step != delay(*sample) || delay_of(sample) < 0 {
        return Ok(());
    }

    // At each extreme, one of the two messages took no time.
    let extremes = [Nanos(sample.t3 - sample.t4), Nanos(sample.t2 - sample.t1)];
    let half_delay = Nanos(reported_delay.0 / 2);
    for extreme in extremes {
        let error = (extreme.0 - reported_offset.0).abs();
        let expected = format!("offset ± delay / 2 covers {extremes:?}");
        let actual = format!("{reported_offset:?} ± {half_delay:?}");
        ensure!(
            error <= half_delay.0 + ROUNDING_NS,
            Violation::new(at, expected, actual)
        );
    }
    Ok(())
}

/// Returns a script that applies `samples`, and then reads the offset and the time at `local`.
fn apply_and_read(samples: &[Sample], local: Moment) -> Vec<Step> {
    let mut script = Vec::new();
    for sample in samples {
        // An earlier reading exposes a client that caches a result or refuses to go back in time.
        script.extend([synchronized_at(local), apply(*sample)]);
    }
    script.extend([client_offset(), synchronized_at(local)]);
    script
}

/// R4, R5: an accurate clock is not corrected if the request and the reply take equally long.
pub fn accurate_clock_is_not_corrected(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..2 * SECOND, 0..SECOND, moments()).prop_map(|(transit, work, local)| {
        let sample = exchange(YEAR, 0, Durations::symmetric(transit, work));
        apply_and_read(&[sample], local)
    });
    let verdict = property.cases(64).forall(scripts, follows_formulas);

    let progress = Progress::new(
        &[apply(exchange(YEAR, HOUR, Durations::each(0))), client_offset()],
        "a clock that is an hour behind is not corrected either",
        |response| matches!(response, Response::client_offset(offset) if offset.0.abs() > MINUTE),
    );
    property.require_progress(verdict, progress)
}

/// R5: the synchronized time is the local time plus the offset, which may be negative.
pub fn synchronized_time_is_local_time_plus_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut extreme_values_overflow = Vec::new();
    for sample in extreme_exchanges(&[AHEAD, BEHIND]) {
        extreme_values_overflow.push(apply_and_read(&[sample], sample.t4));
    }

    let generated = (exchanges(OFFSETS), ordinary_dates()).prop_map(|(sample, local)| apply_and_read(&[sample], local));

    let current_time_is_corrected_differently = [
        apply(exchange(YEAR, HOUR, Durations::each(0))),
        synchronized_time(),
        apply(exchange(YEAR, -SECOND / 2, Durations::each(0))),
        synchronized_time(),
    ];

    check_formulas(property, extreme_values_overflow, generated).and_then(|| {
        property.every(
            shrink::never([current_time_is_corrected_differently]),
            matches_reference,
        )
    })
}

/// R5: the offset is that of the last sample applied, or 0 before the first.
pub fn client_uses_the_offset_of_the_last_sample(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Numbers of samples that fill or exceed common buffers.
    const COUNTS: [i128; 7] = [8, 9, 17, 65, 256, 257, 1025];
    const MICROSECOND: i128 = 1000;

    let sample = |offset| exchange(YEAR, offset, Durations::each(5));

    let new_client_has_an_offset = apply_and_read(&[], YEAR);
    let mut fixed = vec![new_client_has_an_offset];
    for span in SPANS {
        let change_is_ignored = [SECOND, span].map(sample);
        let change_is_not_undone = [SECOND, SECOND + span, SECOND].map(sample);
        fixed.push(apply_and_read(&change_is_ignored, YEAR));
        fixed.push(apply_and_read(&change_is_not_undone, YEAR));
    }
    for count in COUNTS {
        let mut full_buffer_drops_samples = vec![synchronized_at(YEAR)];
        full_buffer_drops_samples.extend((1..=count).map(|number| apply(sample(number * MICROSECOND))));
        full_buffer_drops_samples.extend([client_offset(), synchronized_at(YEAR)]);
        fixed.push(full_buffer_drops_samples);
    }

    let samples = vec(exchanges(OFFSETS), 0..5);
    let generated = (samples, ordinary_dates()).prop_map(|(samples, local)| apply_and_read(&samples, local));
    check_formulas(property, fixed, generated)
}

/// R6, R12: `sync` returns `NoServers` exactly if the client has no server.
pub fn sync_without_servers_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for (servers, calls) in [(0, 2), (1, 3), (2, 3), (3, 10), (256, 1)] {
        scripts.push(vec![sync(servers, calls)]);
    }
    property.every(scripts, matches_reference)
}

/// R6, R12: `sync` replaces any earlier offset with the server's, and returns its magnitude.
pub fn sync_replaces_the_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    // Transit times are not 0, so that common mistakes in the formula still leave an offset.
    let slow_transit = Durations::symmetric(2 * HOUR, 0);

    let mut script = Vec::new();
    for (start, offset) in [(30 * YEAR, HOUR), (200 * YEAR, -HOUR), (30 * YEAR, -SECOND / 11)] {
        script.extend([apply(exchange(start, offset, slow_transit)), resync()]);
    }
    property.every(shrink::never([script]), matches_reference)
}
