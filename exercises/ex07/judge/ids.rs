//! Checks of formatting, parsing and generating IDs.

use std::collections::BTreeSet;

use ex07_protocol::{Response, Script, Step, TraceBits, steps::*};
use judge::randomness::{SAMPLE, balanced_bits};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::generators::{one_of, scripts_of, span_id, trace_id};
use crate::judge::progress::require_parsed_id;

const TRACE_DIGITS: usize = 32;
const SPAN_DIGITS: usize = 16;

/// More IDs than a generator with a state of 16 bits has.
const LONG_RUN: u32 = 70_000;

/// IDs with only 32 random bits repeat about once in a long run by chance. They exceed this limit
/// with a probability below 1e-30.
const CHANCE_REPEATS: usize = 32;

/// The fewest random bits that the invariant allows.
const MIN_RANDOM_BITS: usize = 32;

/// R1: `to_hex` writes 32 and 16 hexadecimal digits in lower case, leading zeros included.
pub fn ids_are_written_in_hexadecimal(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = prop_oneof![trace_id().prop_map(trace_to_hex), span_id().prop_map(span_to_hex)];
    property.cases(96).forall(scripts_of(query, 6), matches_reference)
}

/// Generates a trace ID in the format of `to_hex`.
fn trace_digits() -> impl Strategy<Value = String> {
    trace_id().prop_map(|trace| format!("{:032x}", trace.id()))
}

/// Generates a span ID in the format of `to_hex`.
fn span_digits() -> impl Strategy<Value = String> {
    span_id().prop_map(|span| format!("{span:016x}"))
}

/// R1: `from_hex` reads what `to_hex` writes.
pub fn from_hex_parses_the_output_of_to_hex(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (trace_digits(), span_digits()).prop_map(|(trace, span)| vec![trace_from_hex(trace), span_from_hex(span)]);
    property.cases(96).forall(scripts, matches_reference)
}

/// Overwrites `digits` with `text`, at `position` or as near as fits. The length in bytes stays.
fn overwrite(mut digits: String, position: usize, text: &str) -> String {
    let position = position.min(digits.len() - text.len());
    digits.replace_range(position..position + text.len(), text);
    digits
}

/// Generates scripts that parse IDs of the right length, with a character that is no digit.
fn parse_invalid_characters() -> impl Strategy<Value = Vec<Step>> {
    let invalid_text = one_of(&["+", "-", " ", "g", "_", ".", "é", "0x", "\n", "\0", "٣"]);
    // A sign or a prefix is misread only at the start.
    let position = prop_oneof![Just(0), 0..SPAN_DIGITS];

    (trace_digits(), span_digits(), position, invalid_text).prop_map(|(trace, span, position, text)| {
        vec![
            trace_from_hex(overwrite(trace, position, &text)),
            span_from_hex(overwrite(span, position, &text)),
        ]
    })
}

/// Generates scripts that parse IDs with too few and with too many digits.
fn parse_wrong_lengths() -> impl Strategy<Value = Vec<Step>> {
    (trace_digits(), span_digits(), 1..=SPAN_DIGITS).prop_map(|(trace, span, difference)| {
        let surplus = &trace[..difference];
        vec![
            trace_from_hex(trace[..TRACE_DIGITS - difference].to_owned()),
            span_from_hex(span[..SPAN_DIGITS - difference].to_owned()),
            trace_from_hex(format!("{trace}{surplus}")),
            span_from_hex(format!("{span}{surplus}")),
        ]
    })
}

/// R1: `from_hex` returns `None`, without a panic, for a wrong length or a non-hexadecimal
/// character.
pub fn from_hex_rejects_invalid_input(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = prop_oneof![2 => parse_invalid_characters(), 1 => parse_wrong_lengths()];

    // In each pattern, `#` stands for a valid ID.
    let mut padding_is_ignored = Vec::new();
    for pattern in [" #", "#\n", "0x#", "0#", "+#", ""] {
        padding_is_ignored.push(trace_from_hex(pattern.replace('#', &"a".repeat(TRACE_DIGITS))));
        padding_is_ignored.push(span_from_hex(pattern.replace('#', &"a".repeat(SPAN_DIGITS))));
    }

    let verdict = property.cases(160).forall(scripts, matches_reference);
    require_parsed_id(property, verdict)
        .and_then(|| property.every(shrink::never([padding_is_ignored]), matches_reference))
}

/// R1: generated IDs are never zero and never repeat, even across threads.
pub fn generated_ids_never_repeat(property: &mut PropertyRunner<Script>) -> Verdict {
    const THREADS: u8 = 2;
    /// Together the threads draw more than 4,096 span IDs, which shows a short period.
    const SPANS_PER_THREAD: u16 = 2100;
    const TRACES_PER_THREAD: u16 = 300;

    let threads_and_count = || (1..=4_u8, 1..=128_u16);
    let drawing = prop_oneof![
        threads_and_count().prop_map(|(threads, count)| generate_traces(threads, count)),
        threads_and_count().prop_map(|(threads, count)| generate_spans(threads, count)),
    ];
    let suffix = [
        generate_spans(THREADS, SPANS_PER_THREAD),
        generate_traces(THREADS, TRACES_PER_THREAD),
    ];

    property
        .cases(3)
        .forall(with_suffix(vec(drawing, 1..=4), &suffix), ids_are_distinct_and_not_zero)
        .and_then(|| property.burst(&[count_repeated_ids(LONG_RUN)], ids_have_no_period))
}

/// Requires that no ID of a script is zero, or equals an earlier ID of the same kind.
fn ids_are_distinct_and_not_zero(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Zero counts as drawn from the start.
    let mut traces = BTreeSet::from([TraceBits::of(0)]);
    let mut spans = BTreeSet::from([0]);

    for (at, _, response) in case.steps() {
        let are_all_new = match response {
            Response::generate_traces(drawn) => drawn.iter().all(|id| traces.insert(*id)),
            Response::generate_spans(drawn) => drawn.iter().all(|id| spans.insert(*id)),
            _ => true,
        };
        ensure!(
            are_all_new,
            Violation::new(at, "distinct non-zero IDs", "an ID is zero or repeated")
        );
    }
    Ok(())
}

/// Requires that a long run has no more repeated IDs than chance explains.
fn ids_have_no_period(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::count_repeated_ids(repeats) = response {
            ensure!(
                *repeats <= CHANCE_REPEATS,
                Violation::new(at, "distinct IDs", "many IDs are repeats")
            );
        }
    }
    Ok(())
}

/// R1: generated IDs use the whole range: each bit is set in about half of them.
pub fn generated_ids_use_all_bits(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [[generate_traces(1, SAMPLE)], [generate_spans(1, SAMPLE)]];

    property.every(shrink::never(scripts), |case| {
        for (at, _, response) in case.steps() {
            match response {
                Response::generate_traces(drawn) => {
                    require_balanced(at, "the first 64 bits", drawn.iter().map(|id| id.high))?;
                    require_balanced(at, "the last 64 bits", drawn.iter().map(|id| id.low))?;
                    require_balanced(
                        at,
                        "the bits of the XOR of both halves",
                        drawn.iter().map(|id| id.high ^ id.low),
                    )?;
                }
                Response::generate_spans(drawn) => require_balanced(at, "64 bits", drawn.iter().copied())?,
                _ => {}
            }
        }
        Ok(())
    })
}

/// Counts the bit positions that are 1 in about half of `numbers`.
fn count_balanced_bits(numbers: impl Iterator<Item = u64>) -> usize {
    let numbers: Vec<u128> = numbers.map(u128::from).collect();
    balanced_bits(&numbers, u64::BITS as usize)
}

/// Requires that each bit is 1 in about half of `numbers`. The message calls these bits `part`.
fn require_balanced(at: usize, part: &str, numbers: impl Iterator<Item = u64>) -> Result<(), Violation> {
    let are_all_balanced = count_balanced_bits(numbers) == u64::BITS as usize;

    let expected = format!("each of {part} is 1 in about half of the IDs");
    ensure!(
        are_all_balanced,
        Violation::new(at, expected, "a bit has the same value in over 75 % of them")
    );
    Ok(())
}

/// R1: IDs have enough random bits that two services do not draw the same ones, and two threads
/// that ask at once get different ones.
pub fn generated_ids_do_not_collide(property: &mut PropertyRunner<Script>) -> Verdict {
    let ids_are_counted = [generate_spans(1, SAMPLE), generate_traces(1, SAMPLE)];
    let generator_is_not_atomic = vec![race_ids(Schedule::default())];

    property
        .every(shrink::never([ids_are_counted]), ids_have_random_bits)
        .and_then(|| property.races(vec![generator_is_not_atomic], racing_threads_get_distinct_ids))
}

/// Requires that each sample of IDs has at least [`MIN_RANDOM_BITS`] balanced bits.
fn ids_have_random_bits(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let random_bits = match response {
            Response::generate_traces(drawn) => {
                let in_high_half = count_balanced_bits(drawn.iter().map(|id| id.high));
                let in_low_half = count_balanced_bits(drawn.iter().map(|id| id.low));
                in_high_half + in_low_half
            }
            Response::generate_spans(drawn) => count_balanced_bits(drawn.iter().copied()),
            _ => continue,
        };

        let expected = format!("at least {MIN_RANDOM_BITS} bits vary at random");
        ensure!(
            random_bits >= MIN_RANDOM_BITS,
            Violation::new(at, expected, "fewer do, as with a counter or a clock")
        );
    }
    Ok(())
}

/// Requires that the two threads of a race get different trace IDs and different span IDs.
fn racing_threads_get_distinct_ids(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::race_ids(raced) = response {
            let [first, second] = &raced.results;
            let are_distinct = first.trace != second.trace && first.span != second.span;
            ensure!(
                are_distinct,
                Violation::new(at, "distinct IDs", "both threads got the same ID")
            );
        }
    }
    Ok(())
}
