//! The critical check of NTP: the corrected time stays near the server's, however the client
//! estimates the offset.

use ex26_protocol::{Moment, Response, SECOND, Sample, Script, Step, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::formulas::{Expected, delay_of, offset_of};
use crate::judge::readings::{DAY, Durations, HOUR, MINUTE, NTP_ERA_1, YEAR, exchange, exchanges, ordinary_dates};

/// The exchanges that a client may combine before it must follow a new offset.
const WINDOW: usize = 8;

/// The greatest distance from the server's time that the invariant allows.
const MARGIN: i128 = 15 * SECOND;

/// The durations of a fast exchange. None is 0, which a client may take for an error.
const FAST: Durations = Durations::each(SECOND / 1000);

/// R5, R4: after exchanges with one server, the synchronized time is within 15 seconds of that
/// server's. If either clock jumps, this holds again after eight exchanges.
pub fn corrected_time_is_near_the_server(property: &mut PropertyRunner<Script>) -> Verdict {
    // These come first, because their round numbers are easy to read in a report.
    let offset_is_misapplied = [100 * SECOND, -100 * SECOND].map(|offset| {
        let sample = exchange(500 * SECOND, offset, Durations::each(SECOND));
        vec![apply(sample), synchronized_at(600 * SECOND)]
    });

    // `synchronized_time` is not a core operation, so it may panic.
    let current_time_is_not_corrected =
        [HOUR, -HOUR].map(|offset| [apply_series(30 * YEAR, offset, WINDOW), vec![current_correction()]].concat());

    let full_buffer_drops_samples = [
        apply_series(YEAR, 0, BURST.into()),
        vec![synchronized_at(3 * YEAR)],
        apply_series(2 * YEAR, HOUR, WINDOW),
        vec![synchronized_at(3 * YEAR)],
    ];

    let generated = prop_oneof![steady_servers(), jumping_servers()];
    property
        .every(shrink::never(offset_is_misapplied), follows_the_server)
        .and_then(|| property.cases(64).forall(generated, follows_the_server))
        .and_then(|| property.every_unless_panic(extreme_offsets_are_lost(), follows_the_server))
        .and_then(|| property.every_unless_panic(current_time_is_not_corrected, follows_the_server))
        .and_then(|| property.burst(&full_buffer_drops_samples.concat(), follows_the_server))
}

/// Generates offsets that are too large to ignore.
fn large_offsets() -> impl Strategy<Value = i128> {
    prop_oneof![-5000 * SECOND..-MINUTE, MINUTE..5000 * SECOND]
}

/// Returns steps that apply `samples`, and read the time at `local` after each sample.
fn apply_and_read_each(samples: &[Sample], local: Moment) -> Vec<Step> {
    let mut script = Vec::new();
    for sample in samples {
        script.extend([apply(*sample), synchronized_at(local)]);
    }
    script
}

/// Generates scripts of a few exchanges with a server whose offset does not change.
fn steady_servers() -> impl Strategy<Value = Vec<Step>> {
    let samples = large_offsets().prop_flat_map(|offset| vec(exchanges(Just(offset)), 1..4));
    (samples, ordinary_dates()).prop_map(|(samples, local)| apply_and_read_each(&samples, local))
}

/// Generates scripts in which a clock jumps once or twice, each time before [`WINDOW`] exchanges.
/// The first exchange is tempting to keep: it is the fastest, and the earliest or the latest by the
/// local clock.
fn jumping_servers() -> impl Strategy<Value = Vec<Step>> {
    let earliest_or_latest = prop_oneof![Just(DAY), Just(61 * YEAR)];
    let outdated = (earliest_or_latest, large_offsets()).prop_map(|(start, offset)| exchange(start, offset, FAST));

    let new_offsets = prop_oneof![1 => Just(0), 4 => large_offsets()];
    let window = new_offsets.prop_flat_map(|offset| vec(exchanges(Just(offset)), WINDOW));

    (outdated, vec(window, 1..3)).prop_map(|(outdated, windows)| {
        let mut samples = vec![outdated];
        samples.extend(windows.concat());
        apply_and_read_each(&samples, YEAR)
    })
}

/// Returns steps that apply `count` fast exchanges, a minute apart, with a server that is ahead by
/// `offset`.
fn apply_series(start: Moment, offset: i128, count: usize) -> Vec<Step> {
    let starts = (0..).map(|minutes| start + minutes * MINUTE).take(count);
    starts.map(|start| apply(exchange(start, offset, FAST))).collect()
}

/// Returns scripts with extreme dates and offsets, both from the first exchange and after a jump.
fn extreme_offsets_are_lost() -> Vec<Vec<Step>> {
    // 32 bits of milliseconds hold 50 days, and an `i64` of nanoseconds holds 292 years.
    let offsets = [0, 60 * DAY, -60 * DAY, 25 * YEAR, -25 * YEAR, 300 * YEAR, -300 * YEAR];

    let mut scripts = Vec::new();
    for start in [30 * YEAR, -80 * YEAR, NTP_ERA_1] {
        let mut before_the_jump = apply_series(start - DAY, HOUR, WINDOW);
        before_the_jump.push(synchronized_at(start + HOUR));

        for offset in offsets {
            let mut recent = apply_series(start, offset, WINDOW);
            recent.push(synchronized_at(start + HOUR));

            scripts.push(recent.clone());
            scripts.push([before_the_jump.clone(), recent].concat());
        }
    }
    scripts
}

/// Returns the offset of the last of `samples`, if the last [`WINDOW`] samples take a few seconds
/// each and agree about the offset. Otherwise the invariant demands nothing.
fn settled_offset(samples: &[Sample]) -> Option<i128> {
    let offset = offset_of(samples.last()?);

    for sample in samples.iter().rev().take(WINDOW) {
        let round_trip_is_short = (0..=5 * SECOND).contains(&(sample.t4 - sample.t1));
        let delay_is_short = (0..=4 * SECOND).contains(&delay_of(sample));
        let agrees = (offset_of(sample) - offset).abs() <= 2 * SECOND;
        if !(round_trip_is_short && delay_is_short && agrees) {
            return None;
        }
    }
    Some(offset)
}

/// The property that the client corrects times by about the offset on which the last exchanges
/// agree.
fn follows_the_server(case: &Case<'_, Script>) -> Result<(), Violation> {
    const RULE: &str = "R5: the synchronized time is the local time plus the offset of the last exchange.";

    let mut samples = Vec::new();
    for (at, step, response) in case.steps() {
        let (uncorrected, corrected) = match (step, response) {
            (Step::apply { sample }, _) => {
                samples.push(*sample);
                continue;
            }
            (Step::synchronized_at { local }, Response::synchronized_at(time)) => (*local, *time),
            // This response is relative to the system clock.
            (_, Response::current_correction(Some(correction))) => (0, *correction),
            _ => continue,
        };

        if let Some(offset) = settled_offset(&samples) {
            let server_time = Expected {
                value: uncorrected + offset,
                margin: MARGIN,
            };
            server_time
                .check(at, corrected)
                .map_err(|violation| violation.rule(RULE))?;
        }
    }
    Ok(())
}
