//! Checks of NTP exchanges and of the correction of the clock, which are extensions.

use ex26_protocol::{Moment, SECOND, Sample, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::formulas::check_formulas;

const DAY: i128 = 86_400 * SECOND;
const YEAR: i128 = 365 * DAY;

/// An exchange with a server that is 100 s behind. Each message and the server's work take 1 s.
const EXAMPLE: Sample = Sample {
    t1: 500 * SECOND,
    t2: 401 * SECOND,
    t3: 402 * SECOND,
    t4: 503 * SECOND,
};

/// Generates times between 1971 and 2030.
fn dates() -> impl Strategy<Value = Moment> {
    YEAR..60 * YEAR
}

/// Generates exchanges of less than 5 seconds, with a server that is ahead or behind.
fn exchanges() -> impl Strategy<Value = Sample> {
    let offsets = prop_oneof![-SECOND..SECOND, -500 * SECOND..500 * SECOND, -9 * DAY..9 * DAY];
    let durations = (0..2 * SECOND, 0..SECOND, 0..2 * SECOND);

    (dates(), offsets, durations).prop_map(|(start, offset, (request, work, reply))| {
        let request_arrives = start + request;
        let reply_leaves = request_arrives + work;
        Sample {
            t1: start,
            t2: request_arrives + offset,
            t3: reply_leaves + offset,
            t4: reply_leaves + reply,
        }
    })
}

/// Checks `step` on the [`EXAMPLE`] and on generated exchanges.
fn check_exchanges(property: &mut PropertyRunner<Script>, step: fn(Sample) -> Step) -> Verdict {
    let script = move |sample| vec![step(sample)];

    check_formulas(property, vec![script(EXAMPLE)], exchanges().prop_map(script))
}

/// R10: `offset` is ((t2 - t1) + (t3 - t4)) / 2 in nanoseconds, negative if the server is behind.
pub fn offset_follows_the_ntp_formula(property: &mut PropertyRunner<Script>) -> Verdict {
    check_exchanges(property, offset)
}

/// R10: `delay` is (t4 - t1) - (t3 - t2), which excludes the time spent in the server.
pub fn delay_excludes_server_processing_time(property: &mut PropertyRunner<Script>) -> Verdict {
    check_exchanges(property, delay)
}

/// R11: `synchronized_at` and `synchronized_time` add the offset of the last `apply`, if any.
pub fn synchronized_time_is_local_time_plus_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let offset_is_misapplied = apply_and_read(&[EXAMPLE], 600 * SECOND);
    let current_time_is_not_corrected = [apply(EXAMPLE), synchronized_time()];
    let generated = (vec(exchanges(), 1..5), dates()).prop_map(|(samples, local)| apply_and_read(&samples, local));

    check_formulas(property, vec![offset_is_misapplied], generated)
        .and_then(|| property.every(shrink::never([current_time_is_not_corrected]), matches_reference))
}

/// Returns a script that reads the time at `local` before and after it applies each of `samples`.
fn apply_and_read(samples: &[Sample], local: Moment) -> Vec<Step> {
    let mut script = vec![synchronized_at(local)];
    for sample in samples {
        script.extend([apply(*sample), synchronized_at(local)]);
    }
    script
}
