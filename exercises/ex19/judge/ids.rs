//! Checks of the format and the randomness of IDs. No message quotes an ID, because IDs differ from
//! run to run.

use crate::judge::MANY;
use ex19_protocol::{Response, Script, steps::*};
use judge::randomness::{SAMPLE, balanced_bits};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use runner::schedule::Schedule;
use std::collections::BTreeSet;

/// More IDs than a pool of 4,096 holds.
const PAST_A_POOL: u16 = 4200;

/// More IDs than a counter of 16 bits has.
const LONG_RUN: u32 = 66_000;

/// The most threads that take turns in one step.
const MANY_THREADS: u8 = 65;

const TRACE_DIGITS: usize = 32;
const SPAN_DIGITS: usize = 16;
const BITS_PER_DIGIT: usize = 4;

type SampleCheck = fn(&Sample<'_>) -> Result<(), Violation>;

/// The IDs that one step generated.
struct Sample<'a> {
    /// The index of the step.
    at: usize,
    ids: &'a [String],
    /// The number of hexadecimal digits that each ID must have.
    digits: usize,
}

impl Sample<'_> {
    /// Returns the IDs as numbers. Malformed IDs are omitted, as the format has its own check.
    fn numbers(&self) -> Vec<u128> {
        let parse = |id: &String| u128::from_str_radix(id, 16).ok();
        self.ids.iter().filter_map(parse).collect()
    }

    /// Returns how many bits are 1 in about half of the IDs, or `None` if the sample does not have
    /// the size for which that test is made.
    fn random_bits(&self) -> Option<usize> {
        let numbers = self.numbers();
        let has_right_size = numbers.len() == usize::from(SAMPLE);
        has_right_size.then(|| balanced_bits(&numbers, self.digits * BITS_PER_DIGIT))
    }

    /// Checks that no ID is repeated.
    fn check_distinct(&self) -> Result<(), Violation> {
        let distinct = BTreeSet::from_iter(self.ids);
        let violation = Violation::new(self.at, "distinct IDs", "an ID is repeated");
        ensure!(distinct.len() == self.ids.len(), violation);
        Ok(())
    }
}

/// Applies `check` to samples of trace IDs and of span IDs.
fn check_samples(property: &mut PropertyRunner<Script>, check: SampleCheck) -> Verdict {
    const THREADS: u8 = 4;

    let per_thread = SAMPLE / u16::from(THREADS);
    let scripts = [
        vec![trace_ids(THREADS, per_thread)],
        vec![span_ids(THREADS, per_thread)],
        vec![span_ids(1, PAST_A_POOL)],
    ];

    property.every(scripts, |case| check_each_sample(case, check))
}

/// Applies `check` to the IDs of each step.
fn check_each_sample(case: &Case<'_, Script>, check: SampleCheck) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let (ids, digits) = match response {
            Response::trace_ids(ids) => (ids, TRACE_DIGITS),
            Response::span_ids(ids) => (ids, SPAN_DIGITS),
            _ => continue,
        };
        check(&Sample { at, ids, digits })?;
    }
    Ok(())
}

/// R1: `generate` returns 32 (trace) or 16 (span) lower-case hexadecimal digits, not all zero.
pub fn ids_are_hexadecimal(property: &mut PropertyRunner<Script>) -> Verdict {
    check_samples(property, has_valid_format)
}

fn has_valid_format(sample: &Sample<'_>) -> Result<(), Violation> {
    let expected = format!("{} lower-case hexadecimal digits, not all zero", sample.digits);
    let violation = |actual: &str| Violation::new(sample.at, &expected, actual);

    for id in sample.ids {
        ensure!(id.len() >= sample.digits, violation("a shorter ID"));
        ensure!(id.len() <= sample.digits, violation("a longer ID"));

        let is_hexadecimal = id.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
        let is_zero = id.bytes().all(|digit| digit == b'0');
        ensure!(is_hexadecimal, violation("an ID with a character outside 0-9 and a-f"));
        ensure!(!is_zero, violation("an ID of only zeros"));
    }
    Ok(())
}

/// R16: `generate` returns IDs with at least 32 random bits.
pub fn ids_are_drawn_at_random(property: &mut PropertyRunner<Script>) -> Verdict {
    check_samples(property, has_random_bits)
}

/// R1: `generate` never repeats an ID, even across threads.
pub fn ids_do_not_collide(property: &mut PropertyRunner<Script>) -> Verdict {
    let race = vec![race_ids(Schedule::default())];
    let counter_wraps = |count| vec![first_ids_recur(count)];

    check_samples(property, |sample| sample.check_distinct())
        .and_then(|| property.races(vec![race], threads_get_distinct_ids))
        .and_then(|| many_threads_get_valid_ids(property, |sample| sample.check_distinct()))
        .and_then(|| property.burst(MANY.into(), LONG_RUN, counter_wraps, no_id_recurs))
}

/// R1: `generate` returns valid and distinct IDs on many threads.
pub fn ids_handle_many_threads(property: &mut PropertyRunner<Script>) -> Verdict {
    many_threads_get_valid_ids(property, |sample| {
        has_valid_format(sample)?;
        sample.check_distinct()
    })
}

/// Applies `check` to IDs that come from many threads.
fn many_threads_get_valid_ids(property: &mut PropertyRunner<Script>, check: SampleCheck) -> Verdict {
    let thread_number_wraps = |threads| vec![trace_ids(threads, 2), span_ids(threads, 2)];
    property.sizes(MANY_THREADS, thread_number_wraps, |case| check_each_sample(case, check))
}

/// Checks that the first IDs of a long run do not come again.
fn no_id_recurs(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let violation = Violation::new(at, "distinct IDs", "an ID is repeated");
        ensure!(*response != Response::first_ids_recur(true), violation);
    }
    Ok(())
}

/// Checks that enough bits vary.
fn has_random_bits(sample: &Sample<'_>) -> Result<(), Violation> {
    const MIN_RANDOM_BITS: usize = 32;

    if sample.random_bits().is_some_and(|bits| bits < MIN_RANDOM_BITS) {
        let expected = format!("at least {MIN_RANDOM_BITS} bits vary at random");
        let actual = "fewer bits vary, as with a counter or a clock";
        return Err(Violation::new(sample.at, expected, actual));
    }
    Ok(())
}

fn threads_get_distinct_ids(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::race_ids(raced) = response {
            let [first, second] = &raced.results;
            let violation = |actual: &str| Violation::new(at, "distinct IDs", actual);
            ensure!(
                first.trace != second.trace,
                violation("both threads got the same TraceId")
            );
            ensure!(first.span != second.span, violation("both threads got the same SpanId"));
        }
    }
    Ok(())
}
