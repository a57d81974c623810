//! The failure detector. Generated silences are whole hours; fixed ones test limits in
//! milliseconds.

use ex20_protocol::{Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

/// A threshold that becomes 1 in 8 bits.
const WRAPS_U8: u32 = 257;

/// A threshold that becomes 1 in 16 bits.
const WRAPS_U16: u32 = 65_537;

/// A node must be dead once its silence is this many times the limit.
const MAX_DELAY_FACTOR: u64 = 10;

/// A time in milliseconds that becomes 100 in 32 bits.
const WRAPS_IN_U32: u64 = (1 << 32) + 100;

/// The fields of a detector, with times in hours.
#[derive(Clone, Copy)]
struct Settings {
    timeout: u8,
    interval: u8,
    threshold: u8,
}

impl Settings {
    /// Returns a query about a node that has been silent for `silence` hours.
    fn ask(self, silence: u8) -> Step {
        alive_by(self.timeout, self.interval, self.threshold, 0, silence)
    }
}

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

/// R8: `new(t)` sets a timeout of `t` ms, an interval of a third of that, and a threshold of 3.
pub fn new_detector_has_default_interval_and_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let timeouts = [2, 3, 900].into_iter().chain(boundary_values(0..=1 << 40));
    property.every(
        timeouts.map(|timeout| vec![new_detector(timeout)]),
        |case: &Case<'_, Script>| {
            for (at, step, seen) in case.steps() {
                let (Step::new_detector { timeout }, Response::new_detector(detector)) = (step, seen) else {
                    continue;
                };
                let micros = timeout * 1000;
                if detector.timeout_us != micros || detector.threshold != 3 {
                    return Err(Violation::new(
                        at,
                        format!("a timeout of {micros} µs and a threshold of 3"),
                        format!("{detector:?}"),
                    ));
                }
                // The interval may be rounded down to whole milliseconds.
                if detector.interval_us * 3 > micros || (detector.interval_us + 1000) * 3 <= micros {
                    return Err(Violation::new(
                        at,
                        format!("an interval of {} µs", micros / 3),
                        format!("{} µs", detector.interval_us),
                    ));
                }
            }
            Ok(())
        },
    )
}

/// R8: with a new detector, a node is never dead before the timeout, whatever its name, and is dead
/// long after it.
pub fn silent_node_is_dead_only_after_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(16).forall(vec(new_detector_query(), 1..6), is_safe);
    let scripts = [900, 1500, 70_000].map(|timeout| {
        [0, timeout - 50, MAX_DELAY_FACTOR * timeout, WRAPS_IN_U32].map(|silence| alive_ms(timeout, silence))
    });
    let extremes = [
        alive_ahead(1000),
        alive_ms(WRAPS_IN_U32, 1000),
        alive_ms(u64::MAX, 1000),
    ];
    verdict
        .and_then(|| check_limits(property, scripts, is_safe))
        .and_then(|| property.every_unless_panic(extremes.map(|step| vec![step]), is_safe))
}

/// R8: after the timeout, a node is alive until it has missed `suspicion_threshold` heartbeats.
pub fn node_is_alive_until_the_missed_heartbeat_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(48).forall(vec(short_timeout_query(), 1..6), is_safe);
    let scripts = [(100_000, 4), (900_000, 1), (900_000, WRAPS_U8)].map(missed_beats);
    let extremes = [around_the_limit(NO_TIMEOUT), missed_beats((10_000, WRAPS_U16)).to_vec()];
    verdict
        .and_then(|| check_limits(property, scripts, is_safe))
        .and_then(|| property.every(shrink::by_steps([around_the_limit(HEARTBEATS_DECIDE)]), is_safe))
        .and_then(|| property.every_unless_panic(extremes, is_safe))
}

/// R8: a node that has missed `suspicion_threshold` heartbeats is alive until the timeout.
pub fn node_is_alive_until_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(40).forall(vec(long_timeout_query(), 1..6), is_safe);
    // Earlier answers about the same node must not matter.
    let silences = [0, JUST_AFTER, JUST_BEFORE, LONG_AFTER, LONG_AFTER, LONG_AFTER, 0];
    let fixed = silences.map(|silence| TIMEOUT_DECIDES.ask(silence));
    let extremes = [NO_INTERVAL, NO_THRESHOLD].map(around_the_limit);
    verdict
        .and_then(|| property.every(shrink::by_steps([fixed.into()]), is_safe))
        .and_then(|| property.every_unless_panic(extremes, is_safe))
}

/// Returns queries about a node that must be alive, and then about one that must be dead.
fn around_the_limit(settings: Settings) -> Vec<Step> {
    [0, JUST_BEFORE, LONG_AFTER]
        .map(|silence| settings.ask(silence))
        .to_vec()
}

/// Generates a liveness query for a detector with default settings.
fn new_detector_query() -> impl Strategy<Value = Step> {
    let step = (1..40_u8, 0..10_u16, 0..80_u8).prop_map(|(timeout, node, silence)| alive(timeout, node, silence));
    let edge = (1..40_u8, 0..10_u16, any::<bool>())
        .prop_map(|(timeout, node, late)| alive(timeout, node, if late { timeout + 1 } else { timeout - 1 }));
    prop_oneof![step, edge]
}

/// Generates a liveness query in which the timeout is shorter than the missed-heartbeat limit.
fn short_timeout_query() -> impl Strategy<Value = Step> {
    (1..8_u8, 2..8_u8, 0..10_u16).prop_flat_map(|(interval, threshold, node)| {
        let missing = interval * threshold;
        let silence = prop_oneof![2 => 0..missing, 1 => Just(missing - 1), 1 => missing..missing + 20];
        (1..missing, silence).prop_map(move |(timeout, silence)| alive_by(timeout, interval, threshold, node, silence))
    })
}

/// Generates a liveness query in which the timeout is longer than the missed-heartbeat limit.
fn long_timeout_query() -> impl Strategy<Value = Step> {
    (1..4_u8, 1..4_u8, 1..30_u8, 0..10_u16).prop_flat_map(|(interval, threshold, more, node)| {
        let timeout = interval * threshold + more;
        let silence = prop_oneof![2 => 0..timeout, 1 => Just(timeout - 1), 1 => timeout..timeout + 20];
        silence.prop_map(move |silence| alive_by(timeout, interval, threshold, node, silence))
    })
}

/// R8: a node is dead as soon as its silence reaches both limits, and no sooner, even with zero,
/// very small or very large settings.
pub fn node_is_dead_exactly_when_both_limits_are_reached(property: &mut PropertyRunner<Script>) -> Verdict {
    let settings = [TIMEOUT_DECIDES, HEARTBEATS_DECIDE, NO_INTERVAL, NO_THRESHOLD, NO_LIMIT];
    let hours = settings.map(|settings| {
        [0, AT_THE_LIMIT, JUST_BEFORE, LONG_AFTER, 0]
            .map(|silence| settings.ask(silence))
            .to_vec()
    });
    let timeouts = [2, 900, 1500]
        .into_iter()
        .chain(boundary_values(0..=1 << 33))
        .map(|timeout| silences(timeout).map(|silence| alive_ms(timeout, silence)));
    let intervals = boundary_values(100..=1 << 32)
        .into_iter()
        .map(|interval| (1000 * interval, 4))
        .chain([
            (900_000, 1),
            (10_000, WRAPS_U16),
            (500, 2000),
            (1500, 2000),
            (1000, u32::MAX),
        ])
        .map(missed_beats);
    let queries = prop_oneof![new_detector_query(), short_timeout_query(), long_timeout_query()];
    property
        .every(hours, matches_reference)
        .and_then(|| property.cases(32).forall(vec(queries, 1..6), matches_reference))
        .and_then(|| check_limits(property, timeouts.chain(intervals), dies_at_the_limit))
}

/// R8: a node is alive until the timeout has passed, even if the timeout is huge or the heartbeat
/// is ahead of the clock.
pub fn extreme_times_do_not_overflow(property: &mut PropertyRunner<Script>) -> Verdict {
    let huge = boundary_values(1 << 58..=u64::MAX)
        .into_iter()
        .map(|timeout| alive_ms(timeout, 1000));
    let verdict = property.every(
        shrink::by_steps([huge.chain([alive_ahead(1000)]).collect()]),
        matches_reference,
    );

    let text = "the node is alive long after the timeout";
    let progress = Progress::new(&[alive(1, 0, LONG_AFTER)], text, |seen| *seen == Response::alive(false));
    property.require_progress(verdict, progress)
}

/// Runs `scripts` without shrinking, which would lead to margins too small to reproduce.
fn check_limits(
    property: &mut PropertyRunner<Script>,
    scripts: impl IntoIterator<Item = [Step; 4]>,
    predicate: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    property.every(shrink::never(scripts), predicate)
}

/// Returns heartbeat ages in milliseconds: two before `limit`, and two from it on.
fn silences(limit: u64) -> [u64; 4] {
    [0, limit.saturating_sub(50), limit, limit + 1000]
}

/// Returns calls with the [`silences`] around `threshold` missed heartbeats.
fn missed_beats((interval_us, threshold): (u64, u32)) -> [Step; 4] {
    silences(interval_us * u64::from(threshold) / 1000).map(|silence| alive_by_ms(interval_us, threshold, silence))
}

/// The property that a node is alive before the limit, and dead long after it.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_answers(case, MAX_DELAY_FACTOR)
}

/// The property that a node is alive exactly while its heartbeat is younger than the limit.
fn dies_at_the_limit(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_answers(case, 1)
}

/// Checks that a node is alive before the limit, and dead from `factor` times the limit on.
fn check_answers(case: &Case<'_, Script>, factor: u64) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (limit, silence, unit) = match *step {
            Step::alive { timeout, silence, .. } => (timeout.into(), silence.into(), "hours"),
            Step::alive_by {
                timeout,
                interval,
                threshold,
                silence,
                ..
            } => {
                let missed = u64::from(interval) * u64::from(threshold);
                (missed.max(timeout.into()), silence.into(), "hours")
            }
            Step::alive_ahead { timeout } => (timeout, 0, "ms"),
            Step::alive_ms { timeout, silence } => (timeout, silence, "ms"),
            Step::alive_by_ms {
                interval_us,
                threshold,
                silence,
            } => (interval_us * u64::from(threshold) / 1000, silence, "ms"),
            _ => continue,
        };
        let (Response::alive(alive)
        | Response::alive_by(alive)
        | Response::alive_ahead(alive)
        | Response::alive_ms(Some(alive))
        | Response::alive_by_ms(Some(alive))) = response
        else {
            continue;
        };
        let is_wrong = if *alive {
            silence >= limit.saturating_mul(factor)
        } else {
            silence < limit
        };
        ensure!(
            !is_wrong,
            Violation::new(at, format!("{}, because the limit is {limit} {unit}", !alive), alive)
        );
    }
    Ok(())
}
