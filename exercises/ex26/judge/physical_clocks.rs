//! Checks of skew, drift and NTP. All times are in nanoseconds.

use ex26_protocol::{Moment, Response, Sample, Script, Step, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

const SECOND: i128 = 1_000_000_000;
const MINUTE: i128 = 60 * SECOND;
const HOUR: i128 = 60 * MINUTE;
const DAY: i128 = 24 * HOUR;
const YEAR: i128 = 365 * DAY;

/// The time in February 2036 at which the 32-bit seconds of NTP wrap.
const NTP_ERA_1: i128 = 2_085_978_496 * SECOND;

/// Times around the epoch, the end of NTP era 0, and the limits of 32-bit seconds and 64-bit
/// nanoseconds.
const DATES: [Moment; 9] = [
    0,
    -1,
    -3 * SECOND / 2,
    -80 * YEAR,
    NTP_ERA_1 - 1,
    (1 << 31) * SECOND - 1,
    (1 << 32) * SECOND - 1,
    (1 << 63) - 1,
    (1 << 64) + 1,
];

/// Time differences, from 0 to more than an `i64` of nanoseconds holds.
const SPANS: [i128; 7] = [0, 7, 999_999, SECOND, 4000 * SECOND + 7, 70 * YEAR + 7, 300 * YEAR + 7];

fn moment() -> impl Strategy<Value = Moment> {
    prop_oneof![0..4_i128, 0..SECOND, 0..60 * YEAR]
}

/// Returns an exchange with a server that is ahead by `offset`. The array has the durations of the
/// request, of the server's work and of the reply.
fn exchange(start: Moment, offset: i128, [request, work, reply]: [i128; 3]) -> Sample {
    Sample {
        t1: start,
        t2: start + request + offset,
        t3: start + request + work + offset,
        t4: start + request + work + reply,
    }
}

fn exchanges(offset: impl Strategy<Value = i128>) -> impl Strategy<Value = Sample> {
    let durations = [0..2 * SECOND, 0..SECOND, 0..2 * SECOND];
    (YEAR..60 * YEAR, offset, durations).prop_map(|(start, offset, durations)| exchange(start, offset, durations))
}

/// Returns a script for each exchange at an extreme date with an extreme offset or duration.
fn extreme_exchanges(signs: &[i128], step: fn(Sample) -> Step) -> Vec<Vec<Step>> {
    let mut samples = Vec::new();
    for start in DATES {
        for span in SPANS {
            samples.extend(
                signs
                    .iter()
                    .flat_map(|sign| [0, 5].map(|time| exchange(start, sign * span, [time; 3]))),
            );
            samples.extend([[span, 0, 0], [1, span, 1]].map(|durations| exchange(start, 0, durations)));
        }
    }
    samples.into_iter().map(|sample| vec![step(sample)]).collect()
}

fn offset_of(sample: &Sample) -> i128 {
    (sample.t2 - sample.t1 + sample.t3 - sample.t4) / 2
}

fn delay_of(sample: &Sample) -> i128 {
    (sample.t4 - sample.t1) - (sample.t3 - sample.t2)
}

/// Checks each response against the formula of the statement, with the allowed rounding.
fn follows_formulas(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let near = |name: &str, expected: i128, margin: u128, actual: &i128| {
            if actual.abs_diff(expected) <= margin {
                return Ok(());
            }
            Err(Violation::new(
                at,
                format!("{name} of {expected} ± {margin} ns"),
                format!("{actual} ns"),
            ))
        };
        match (step, response) {
            (Step::skew { local, remote }, Response::skew(actual)) if *actual != remote - local => {
                return Err(Violation::wrong_value(at, remote - local, actual));
            }
            // Shrinking can make the delay negative, which the statement leaves open.
            (Step::delay { sample }, Response::delay(actual))
                if delay_of(sample) >= 0 && *actual != delay_of(sample) =>
            {
                return Err(Violation::wrong_value(at, delay_of(sample), actual));
            }
            (Step::drift { rates, nanos }, Response::drift(actual))
            | (Step::signed_drift { rates, nanos }, Response::signed_drift(actual)) => {
                let Some(ppm) = rates.last() else { continue };
                let signed = (ppm * *nanos as f64 / 1e6) as i128;
                let expected = if matches!(step, Step::drift { .. }) {
                    signed.abs()
                } else {
                    signed
                };
                near("a drift", expected, signed.unsigned_abs() / 1_000_000_000 + 2, actual)?;
            }
            (Step::offset { sample }, Response::offset(actual)) => near("an offset", offset_of(sample), 1, actual)?,
            (Step::apply { samples, .. }, Response::apply((offset, correction))) => {
                let expected = samples.last().map_or(0, offset_of);
                near("an offset", expected, 1, offset)?;
                near("a correction", expected, 1, correction)?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Checks the formulas on random steps, then on the `fixed` scripts.
fn check(property: &mut PropertyRunner<Script>, step: impl Strategy<Value = Step>, fixed: Vec<Vec<Step>>) -> Verdict {
    property
        .cases(64)
        .forall(step.prop_map(|step| vec![step]), follows_formulas)
        .and_then(|| property.every(fixed, follows_formulas))
}

/// R2: `signed_skew` is `remote - local` in nanoseconds.
pub fn signed_skew_is_remote_minus_local(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = DATES.map(|local| DATES.map(|remote| skew(local, remote)).to_vec());
    check(
        property,
        (moment(), moment()).prop_map(|(local, remote)| skew(local, remote)),
        fixed.to_vec(),
    )
}

/// R2: swapping the arguments of `signed_skew` negates the result.
pub fn signed_skew_is_antisymmetric(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (moment(), moment()).prop_map(|(local, remote)| vec![skew(local, remote), skew(remote, local)]);
    let verdict = property
        .cases(48)
        .forall(script, |case| match Vec::from_iter(case.steps())[..] {
            [
                (_, Step::skew { local, remote }, Response::skew(first)),
                (at, step, Response::skew(second)),
            ] if *step == skew(*remote, *local) && *second != -first => Err(Violation::new(at, -first, second)),
            _ => Ok(()),
        });
    let text = "a skew of 0 between clocks that are a year apart";
    let progress = Progress::new(&[skew(0, YEAR)], text, |response| *response != Response::skew(0));
    property.require_progress(verdict, progress)
}

/// Checks rates up to 1000 ppm, also after another rate, over durations up to a century.
fn check_drift(property: &mut PropertyRunner<Script>, step: fn(Vec<f64>, u64) -> Step) -> Verdict {
    let century = 36_524 * DAY as u64;
    let rate = (-1_000_000..=1_000_000).prop_map(|ppb| f64::from(ppb) / 1e3);
    let nanos = prop_oneof![0..1_000_000_000_u64, 0..100_000_000_000_000_u64, 0..century];
    let mut fixed = Vec::new();
    for ppm in [0.0, 0.1, -0.5, 0.000_125, 50.000_1, 1000.0, -1000.0] {
        for nanos in [0, 999_999, 1_500_000_000, century] {
            fixed.push(vec![step(vec![ppm], nanos), step(vec![-20.0, 50.0, ppm], nanos)]);
        }
    }
    check(
        property,
        (rate, nanos).prop_map(move |(ppm, nanos)| step(vec![ppm], nanos)),
        fixed,
    )
}

/// R3: `estimate_drift` is the magnitude of `ppm` millionths of the elapsed time.
pub fn estimate_drift_is_rate_times_elapsed_time(property: &mut PropertyRunner<Script>) -> Verdict {
    check_drift(property, drift)
}

/// R3, R12: `signed_drift` is `ppm` millionths of the elapsed time, negative for a slow clock.
pub fn signed_drift_is_negative_for_a_slow_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    check_drift(property, signed_drift)
}

/// R4: the offset is ((t2 - t1) + (t3 - t4)) / 2.
pub fn offset_follows_the_ntp_formula(property: &mut PropertyRunner<Script>) -> Verdict {
    check(
        property,
        exchanges(0..500 * SECOND).prop_map(offset),
        extreme_exchanges(&[1], offset),
    )
}

/// R4: a server that is behind has a negative offset.
pub fn a_server_that_is_behind_has_a_negative_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    check(
        property,
        exchanges(-500 * SECOND..-5 * SECOND).prop_map(offset),
        extreme_exchanges(&[-1], offset),
    )
}

/// R4, R5: an accurate clock is not corrected if the request and the reply take equally long.
pub fn accurate_clock_is_not_corrected(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..2 * SECOND, 0..SECOND, moment())
        .prop_map(|(transit, work, local)| vec![apply(vec![exchange(YEAR, 0, [transit, work, transit])], local)]);
    let verdict = property.cases(64).forall(script, follows_formulas);

    let progress = Progress::new(
        &[apply(vec![exchange(YEAR, HOUR, [0; 3])], YEAR)],
        "a clock that is an hour behind is not corrected either",
        |response| matches!(response, Response::apply((offset, _)) if offset.abs() > MINUTE),
    );
    property.require_progress(verdict, progress)
}

/// R4: the delay is (t4 - t1) - (t3 - t2), which excludes the time spent in the server.
pub fn delay_excludes_server_processing_time(property: &mut PropertyRunner<Script>) -> Verdict {
    check(
        property,
        exchanges(-500 * SECOND..500 * SECOND).prop_map(delay),
        extreme_exchanges(&[1, -1], delay),
    )
}

/// R4: every offset that the four readings allow is within half the delay of the reported offset.
pub fn offset_error_is_at_most_half_the_delay(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = exchanges(-9 * SECOND..9 * SECOND).prop_map(|sample| vec![offset(sample), delay(sample)]);
    property.cases(64).forall(script, |case| {
        let [
            (_, Step::offset { sample }, Response::offset(offset)),
            (at, step, Response::delay(transit)),
        ] = Vec::from_iter(case.steps())[..]
        else {
            return Ok(());
        };
        // At each extreme, one of the two messages took no time.
        let extremes = [sample.t3 - sample.t4, sample.t2 - sample.t1];
        let is_covered = extremes
            .iter()
            .all(|extreme| (extreme - offset).abs() <= transit / 2 + 2);
        if is_covered || *step != delay(*sample) || delay_of(sample) < 0 {
            return Ok(());
        }
        Err(Violation::new(
            at,
            format!("offset ± delay / 2 covers {extremes:?}"),
            format!("{offset} ± {}", transit / 2),
        ))
    })
}

/// R5: the synchronized time is the local time plus the offset, which may be negative.
pub fn synchronized_time_is_local_time_plus_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (exchanges(-500 * SECOND..500 * SECOND), YEAR..60 * YEAR)
        .prop_map(|(sample, local)| apply(vec![sample], local));
    check(
        property,
        step,
        extreme_exchanges(&[1, -1], |sample| apply(vec![sample], sample.t4)),
    )
    .and_then(|| {
        let samples = [HOUR, -SECOND / 2].map(|offset| exchange(YEAR, offset, [0; 3]));
        property.every(
            shrink::never([[synchronized_time(samples.to_vec())]]),
            matches_reference,
        )
    })
}

/// R5: the offset is that of the last sample applied, or 0 before the first.
pub fn client_uses_the_offset_of_the_last_sample(property: &mut PropertyRunner<Script>) -> Verdict {
    let samples = vec(exchanges(-500 * SECOND..500 * SECOND), 0..5);
    let sample = |offset| exchange(YEAR, offset, [5; 3]);
    let mut histories = vec![Vec::new()];
    for span in SPANS {
        histories.push([SECOND, span].map(sample).to_vec());
        histories.push([SECOND, SECOND + span, SECOND].map(sample).to_vec());
    }
    histories.extend([8, 9, 17, 65, 256, 257, 1025].map(|count| (1..=count).map(|i| sample(i * 1000)).collect()));
    let fixed = histories.into_iter().map(|samples| vec![apply(samples, YEAR)]);
    check(
        property,
        (samples, YEAR..60 * YEAR).prop_map(|(samples, local)| apply(samples, local)),
        fixed.collect(),
    )
}

/// The exchanges that a client may combine before it must follow a new offset.
const WINDOW: usize = 8;

/// The durations of a fast exchange. None is 0, which a client may take for an error.
const FAST: [i128; 3] = [SECOND / 1000; 3];

/// R5, R4: after exchanges with one server, the synchronized time is within 15 seconds of that
/// server's. If either clock jumps, this holds again after eight exchanges.
pub fn corrected_time_is_near_the_server(property: &mut PropertyRunner<Script>) -> Verdict {
    let offset = prop_oneof![-5000 * SECOND..-60 * SECOND, 60 * SECOND..5000 * SECOND];
    let script = offset.prop_flat_map(|offset| {
        (vec(exchanges(Just(offset)), 1..4), YEAR..60 * YEAR)
            .prop_map(|(samples, local)| vec![correction(samples, local)])
    });
    // The outdated exchange is the fastest, and either the earliest or the latest by the local clock.
    let outdated = (
        prop_oneof![Just(0), Just(61 * YEAR)],
        prop_oneof![Just(-100 * SECOND), Just(4000 * SECOND)],
    )
        .prop_map(|(start, offset)| exchange(start, offset, FAST));
    let jump = (outdated, vec(exchanges(Just(500 * SECOND)), WINDOW))
        .prop_map(|(outdated, recent)| vec![correction([vec![outdated], recent].concat(), YEAR)]);

    let long_history = [series(YEAR, 0, BURST.into()), series(2 * YEAR, HOUR, WINDOW)].concat();
    // `synchronized_time` is not a core operation.
    let current = [HOUR, -HOUR].map(|offset| vec![current_correction(series(30 * YEAR, offset, WINDOW))]);

    property
        .cases(64)
        .forall(prop_oneof![script, jump], follows_the_server)
        .and_then(|| property.every_unless_panic(extreme_corrections(), follows_the_server))
        .and_then(|| property.every_unless_panic(current, follows_the_server))
        .and_then(|| property.burst(&[correction(long_history, 3 * YEAR)], follows_the_server))
}

/// Returns `count` fast exchanges, a minute apart, with a server that is ahead by `offset`.
fn series(start: Moment, offset: i128, count: usize) -> Vec<Sample> {
    let starts = (0..).map(|minutes| start + minutes * MINUTE).take(count);
    starts.map(|start| exchange(start, offset, FAST)).collect()
}

/// Returns scripts with extreme dates and offsets, both from the first exchange and after a jump.
fn extreme_corrections() -> Vec<Vec<Step>> {
    // 32 bits of milliseconds hold 50 days, and an `i64` of nanoseconds holds 292 years.
    let offsets = [0, 60 * DAY, -60 * DAY, 25 * YEAR, -25 * YEAR, 300 * YEAR, -300 * YEAR];

    let mut scripts = Vec::new();
    for start in [30 * YEAR, -80 * YEAR, NTP_ERA_1] {
        for offset in offsets {
            let recent = series(start, offset, WINDOW);
            let with_jump = [series(start - DAY, HOUR, WINDOW), recent.clone()].concat();

            scripts.push(vec![correction(recent, start + HOUR)]);
            scripts.push(vec![correction(with_jump, start + HOUR)]);
        }
    }
    scripts
}

/// The property that the correction is near the offset on which the last exchanges agree.
fn follows_the_server(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (samples, actual) = match (step, response) {
            (Step::correction { samples, .. }, Response::correction(nanos)) => (samples, *nanos),
            (Step::current_correction { samples }, Response::current_correction(Some(seconds))) => {
                (samples, seconds.saturating_mul(SECOND))
            }
            _ => continue,
        };
        let Some(offset) = samples.last().map(offset_of) else {
            continue;
        };

        // Shrinking can produce exchanges that are slow, or that disagree about the offset.
        let is_plausible = |sample: &Sample| {
            (0..=5 * SECOND).contains(&(sample.t4 - sample.t1))
                && (0..=4 * SECOND).contains(&delay_of(sample))
                && (offset_of(sample) - offset).abs() <= 2 * SECOND
        };
        if samples.iter().rev().take(WINDOW).all(is_plausible) && actual.abs_diff(offset) > 15 * SECOND.unsigned_abs() {
            let expected = format!("a correction of about {offset} ns");
            return Err(Violation::new(at, expected, format!("{actual} ns"))
                .rule("R5: the synchronized time is the local time plus the offset of the last exchange."));
        }
    }
    Ok(())
}

/// R6, R12: `sync` returns `NoServers` exactly if the client has no server.
pub fn sync_without_servers_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [(0, 2), (1, 3), (2, 3), (3, 10), (256, 1)].map(|(servers, calls)| vec![sync(servers, calls)]);
    property.every(scripts.to_vec(), matches_reference)
}

/// R6, R12: `sync` replaces any earlier offset with the server's, and returns its magnitude.
pub fn sync_replaces_the_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    // Transit times are not 0, so that common mistakes in the formula still leave an offset.
    let samples = [(30 * YEAR, HOUR), (200 * YEAR, -HOUR), (30 * YEAR, -SECOND / 11)];
    let samples = samples.map(|(start, offset)| exchange(start, offset, [2 * HOUR, 0, 2 * HOUR]));
    property.every(shrink::never([[resync(samples.to_vec())]]), matches_reference)
}
