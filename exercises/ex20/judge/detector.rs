//! Checks of the failure detector.
//!
//! Scripts in milliseconds are never shrunk, which would lead to margins too small to reproduce.

use crate::judge::detector_queries::{
    MARGIN_MS, MAX_DELAY_FACTOR, Settings, around_missed_heartbeats, around_timeout, dies_at_the_limit, is_safe,
    long_timeouts, new_detector_query, polling_history, short_timeouts, silences_around,
};
use ex20_protocol::{Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

/// A threshold that becomes 1 in 8 bits.
const WRAPS_U8: u32 = 257;
/// A threshold that becomes 1 in 16 bits.
const WRAPS_U16: u32 = 65_537;
/// A time in milliseconds that becomes 100 in 32 bits.
const WRAPS_U32_MS: u64 = (1 << 32) + 100;

const SECOND_MS: u64 = 1000;
const MILLISECOND_US: u64 = 1000;
/// An interval that becomes 0 in whole seconds.
const UNDER_A_SECOND_US: u64 = 900_000;
/// Timeouts that are not whole seconds.
const FRACTIONAL_TIMEOUTS_MS: [u64; 2] = [900, 1500];

const TIMEOUT_DECIDES: Settings = Settings {
    timeout: 9,
    interval: 1,
    threshold: 2,
};
const HEARTBEATS_DECIDE: Settings = Settings {
    timeout: 2,
    interval: 3,
    threshold: 3,
};
const NO_INTERVAL: Settings = Settings {
    interval: 0,
    threshold: 3,
    ..TIMEOUT_DECIDES
};
const NO_THRESHOLD: Settings = Settings {
    interval: 20,
    threshold: 0,
    ..TIMEOUT_DECIDES
};
const NO_TIMEOUT: Settings = Settings {
    timeout: 0,
    ..HEARTBEATS_DECIDE
};
const NO_LIMIT: Settings = Settings {
    timeout: 0,
    interval: 1,
    threshold: 0,
};

/// Silences in hours, around the limit of nine hours that all these settings but the last give.
const JUST_BEFORE: u8 = 8;
const AT_THE_LIMIT: u8 = 9;
const JUST_AFTER: u8 = 10;
const LONG_AFTER: u8 = 200;
/// Two silences after which a node must be alive, and one after which it must be dead.
const BEFORE_AND_AFTER: [u8; 3] = [0, JUST_BEFORE, LONG_AFTER];

/// R8: `new(t)` sets a timeout of `t` ms, an interval of a third of that, and a threshold of 3.
pub fn new_detector_has_default_interval_and_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let timeouts = [2, 3, 900].into_iter().chain(boundary_values(0..=1 << 40));
    let scripts = timeouts.map(|timeout_ms| vec![new_detector(timeout_ms)]);
    property.every(scripts, has_default_fields)
}

/// Checks the fields of each new detector. The interval may be rounded down to whole milliseconds.
fn has_default_fields(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::new_detector { timeout_ms }, Response::new_detector(detector)) = (step, response) else {
            continue;
        };

        let timeout_us = timeout_ms * MILLISECOND_US;
        let is_right = detector.timeout_us == timeout_us && detector.threshold == 3;
        let expected = format!("a timeout of {timeout_us} µs and a threshold of 3");
        ensure!(is_right, Violation::new(at, expected, format!("{detector:?}")));

        let third_us = timeout_us / 3;
        let is_a_third = detector.interval_us <= third_us && third_us < detector.interval_us + MILLISECOND_US;
        let expected = format!("an interval of {third_us} µs");
        ensure!(
            is_a_third,
            Violation::new(at, expected, format!("{} µs", detector.interval_us))
        );
    }
    Ok(())
}

/// R8: with a new detector, a node is never dead before the timeout, whatever its name, and is dead
/// long after it.
pub fn silent_node_is_dead_only_after_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    const PAST_U16_MS: u64 = 70_000;

    let mut times_are_truncated = Vec::new();
    for timeout_ms in FRACTIONAL_TIMEOUTS_MS.into_iter().chain([PAST_U16_MS]) {
        let silences = [0, timeout_ms - MARGIN_MS, MAX_DELAY_FACTOR * timeout_ms, WRAPS_U32_MS];
        times_are_truncated.push(silences.map(|silence_ms| ask_new_ms(timeout_ms, silence_ms)));
    }

    let future_heartbeat_is_dead = vec![ask_ahead(SECOND_MS)];
    let timeout_wraps = vec![ask_new_ms(WRAPS_U32_MS, SECOND_MS)];
    let timeout_overflows = vec![ask_new_ms(u64::MAX, SECOND_MS)];
    let extremes = [future_heartbeat_is_dead, timeout_wraps, timeout_overflows];

    property
        .cases(16)
        .forall(vec(new_detector_query(), 1..6), is_safe)
        .and_then(|| property.every(shrink::never(times_are_truncated), is_safe))
        .and_then(|| property.every_unless_panic(extremes, is_safe))
}

/// R8: after the timeout, a node is alive until it has missed `suspicion_threshold` heartbeats.
pub fn node_is_alive_until_the_missed_heartbeat_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let interval_or_threshold_is_truncated = shrink::never([
        around_missed_heartbeats(100 * MILLISECOND_US, 4),
        around_missed_heartbeats(UNDER_A_SECOND_US, 1),
        around_missed_heartbeats(UNDER_A_SECOND_US, WRAPS_U8),
    ]);

    let zero_timeout_kills_at_once = NO_TIMEOUT.ask_after(&BEFORE_AND_AFTER);
    let threshold_wraps = around_missed_heartbeats(10 * MILLISECOND_US, WRAPS_U16);

    property
        .cases(48)
        .forall(polling_history(short_timeouts()), is_safe)
        .and_then(|| property.every(interval_or_threshold_is_truncated, is_safe))
        .and_then(|| property.every_unless_panic([zero_timeout_kills_at_once, threshold_wraps], is_safe))
}

/// R8: a node that has missed `suspicion_threshold` heartbeats is alive until the timeout.
pub fn node_is_alive_until_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let silences = [0, JUST_AFTER, JUST_BEFORE, LONG_AFTER, LONG_AFTER, LONG_AFTER, 0];
    let earlier_answers_matter = shrink::by_steps([TIMEOUT_DECIDES.ask_after(&silences)]);
    let timeout_is_truncated = shrink::never(FRACTIONAL_TIMEOUTS_MS.map(around_timeout));
    let zero_factor_kills_at_once = [NO_INTERVAL, NO_THRESHOLD].map(|settings| settings.ask_after(&BEFORE_AND_AFTER));

    property
        .cases(40)
        .forall(polling_history(long_timeouts()), is_safe)
        .and_then(|| property.every(earlier_answers_matter, is_safe))
        .and_then(|| property.every(timeout_is_truncated, is_safe))
        .and_then(|| property.every_unless_panic(zero_factor_kills_at_once, is_safe))
}

/// R8: a node is dead as soon as its silence reaches both limits, and no sooner, even with zero,
/// very small or very large settings.
pub fn node_is_dead_exactly_when_both_limits_are_reached(property: &mut PropertyRunner<Script>) -> Verdict {
    let settings = [TIMEOUT_DECIDES, HEARTBEATS_DECIDE, NO_INTERVAL, NO_THRESHOLD, NO_LIMIT];
    let silences = [0, AT_THE_LIMIT, JUST_BEFORE, LONG_AFTER, 0];
    let limit_is_off_by_hours = settings.map(|settings| settings.ask_after(&silences));

    let generated = prop_oneof![
        vec(new_detector_query(), 1..6),
        polling_history(short_timeouts()),
        polling_history(long_timeouts()),
    ];

    property
        .every(limit_is_off_by_hours, matches_reference)
        .and_then(|| property.cases(32).forall(generated, matches_reference))
        .and_then(|| property.every(shrink::never(limit_is_rounded_or_truncated()), dies_at_the_limit))
}

/// Returns queries around the limits of detectors with small, fractional and very large settings.
fn limit_is_rounded_or_truncated() -> Vec<Vec<Step>> {
    let mut timeouts = vec![2];
    timeouts.extend(FRACTIONAL_TIMEOUTS_MS);
    timeouts.extend(boundary_values(0..=1 << 33));

    let mut scripts = Vec::new();
    for timeout_ms in timeouts {
        let queries = silences_around(timeout_ms).map(|silence_ms| ask_new_ms(timeout_ms, silence_ms));
        scripts.push(Vec::from(queries));
    }
    for interval_ms in boundary_values(100..=1 << 32) {
        scripts.push(around_missed_heartbeats(interval_ms * MILLISECOND_US, 4));
    }

    scripts.extend([
        around_missed_heartbeats(UNDER_A_SECOND_US, 1),
        around_missed_heartbeats(10 * MILLISECOND_US, WRAPS_U16),
        around_missed_heartbeats(MILLISECOND_US / 2, 2000),
        around_missed_heartbeats(3 * MILLISECOND_US / 2, 2000),
        around_missed_heartbeats(MILLISECOND_US, u32::MAX),
    ]);
    scripts
}

/// R8: a node is alive until the timeout has passed, even if the timeout is huge or the heartbeat
/// is ahead of the clock.
pub fn extreme_times_do_not_overflow(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = Vec::new();
    for timeout_ms in boundary_values(1 << 58..=u64::MAX) {
        script.push(ask_new_ms(timeout_ms, SECOND_MS));
    }
    script.push(ask_ahead(SECOND_MS));
    let verdict = property.every(shrink::by_steps([script]), matches_reference);

    let long_silence = [ask_new(1, 0, LONG_AFTER)];
    let is_dead = |response: &Response| *response == Response::ask_new(false);
    let failure = "the node is alive long after the timeout";
    property.require_progress(verdict, Progress::new(&long_silence, failure, is_dead))
}
