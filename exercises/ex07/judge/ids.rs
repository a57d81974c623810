//! Checks of formatting, parsing and generating IDs.

use std::collections::BTreeSet;

use ex07_protocol::{Response, Script, Step, steps::*};
use judge::randomness::{self, SAMPLE};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::progress::require_parsed_id;
use crate::judge::{one_of, script, span, trace};

/// More IDs than a generator with a state of 16 bits has.
const LONG_RUN: u32 = 70_000;

/// IDs with only 32 random bits repeat about once in a long run by chance. They exceed this limit with
/// a probability below 1e-30.
const CHANCE_REPEATS: usize = 32;

/// R1: `to_hex` writes 32 and 16 hexadecimal digits in lower case, leading zeros included.
pub fn ids_are_written_in_hexadecimal(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = prop_oneof![
        trace().prop_map(|(high, low)| trace_to_hex(high, low)),
        span().prop_map(span_to_hex),
    ];
    property.cases(96).forall(script(query, 6), matches_reference)
}

/// Generates a trace ID and a span ID in the format of `to_hex`.
fn digits() -> impl Strategy<Value = (String, String)> {
    (trace(), span()).prop_map(|((high, low), span)| (format!("{high:016x}{low:016x}"), format!("{span:016x}")))
}

/// R1: `from_hex` reads what `to_hex` writes.
pub fn from_hex_parses_the_output_of_to_hex(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = digits().prop_map(|(trace, span)| vec![trace_from_hex(trace), span_from_hex(span)]);
    property.cases(96).forall(query, matches_reference)
}

/// R1: `from_hex` returns `None`, without a panic, for a wrong length or a non-hexadecimal
/// character.
pub fn from_hex_rejects_invalid_input(property: &mut PropertyRunner<Script>) -> Verdict {
    let odd = one_of(&["+", "-", " ", "g", "_", ".", "é", "0x", "\n", "\0", "٣"]);
    let spoilt = (digits(), odd, 0..16_usize, any::<bool>()).prop_map(|((trace, span), odd, at, first)| {
        let at = if first { 0 } else { at };
        // Replace as many digits as `odd` has bytes, so that the length stays valid.
        let spoil = |digits: &str| {
            let at = at.min(digits.len() - odd.len());
            format!("{}{odd}{}", &digits[..at], &digits[at + odd.len()..])
        };
        vec![trace_from_hex(spoil(&trace)), span_from_hex(spoil(&span))]
    });
    let other_lengths = (digits(), 1..=16_usize).prop_map(|((trace, span), cut)| {
        vec![
            trace_from_hex(trace[..32 - cut].to_owned()),
            span_from_hex(span[..16 - cut].to_owned()),
            trace_from_hex(format!("{trace}{}", &trace[..cut])),
            span_from_hex(format!("{span}{}", &trace[..cut])),
        ]
    });
    let verdict = property
        .cases(160)
        .forall(prop_oneof![2 => spoilt, 1 => other_lengths], matches_reference);
    require_parsed_id(property, verdict).and_then(|| {
        let padded = |pattern: &str| {
            [
                trace_from_hex(pattern.replace('#', &"a".repeat(32))),
                span_from_hex(pattern.replace('#', &"a".repeat(16))),
            ]
        };
        property.every(
            shrink::never([[" #", "#\n", "0x#", "0#", "+#", ""].map(padded).concat()]),
            matches_reference,
        )
    })
}

/// R1: generated IDs are never zero and never repeat, even across threads.
pub fn generated_ids_never_repeat(property: &mut PropertyRunner<Script>) -> Verdict {
    let (threads, count) = (|| 1..=4_u8, || 1..=128_u16);
    let query = prop_oneof![
        (threads(), count()).prop_map(|(threads, count)| generate_traces(threads, count)),
        (threads(), count()).prop_map(|(threads, count)| generate_spans(threads, count)),
    ];
    // Together the threads draw more than 4,096 span IDs, which shows a short period.
    let (two_threads, spans_each, traces_each) = (2, 2100, 300);
    let ending = [
        generate_spans(two_threads, spans_each),
        generate_traces(two_threads, traces_each),
    ];
    property
        .cases(3)
        .forall(with_suffix(vec(query, 1..=4), &ending), |case: &Case<'_, Script>| {
            let (mut traces, mut spans) = (BTreeSet::new(), BTreeSet::new());
            for (at, _, seen) in case.steps() {
                let is_new = match seen {
                    Response::generate_traces(drawn) => drawn.iter().all(|id| *id != (0, 0) && traces.insert(*id)),
                    Response::generate_spans(drawn) => drawn.iter().all(|id| *id != 0 && spans.insert(*id)),
                    _ => true,
                };
                if !is_new {
                    return Err(Violation::new(at, "distinct non-zero IDs", "an ID is zero or repeated"));
                }
            }
            Ok(())
        })
        .and_then(|| property.burst(&[count_repeated_ids(LONG_RUN)], has_no_period))
}

fn has_no_period(case: &Case<'_, Script>) -> Result<(), Violation> {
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
    let drawing = vec![generate_traces(1, SAMPLE), generate_spans(1, SAMPLE)];
    property.every(shrink::by_steps([drawing]), |case: &Case<'_, Script>| {
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::generate_traces { count: SAMPLE, .. }, Response::generate_traces(drawn)) => {
                    balanced(at, "the first 64 bits", drawn.iter().map(|(high, _)| *high))?;
                    balanced(at, "the last 64 bits", drawn.iter().map(|(_, low)| *low))?;
                    balanced(
                        at,
                        "the bits of the XOR of both halves",
                        drawn.iter().map(|(high, low)| high ^ low),
                    )?;
                }
                (Step::generate_spans { count: SAMPLE, .. }, Response::generate_spans(drawn)) => {
                    balanced(at, "64 bits", drawn.iter().copied())?;
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R1: IDs have enough random bits that two services do not draw the same ones, and two threads
/// that ask at once get different ones.
pub fn generated_ids_do_not_collide(property: &mut PropertyRunner<Script>) -> Verdict {
    let has_random_bits = |case: &Case<'_, Script>| {
        for (at, _, response) in case.steps() {
            let bits = match response {
                Response::generate_traces(drawn) => {
                    balanced_bits(drawn.iter().map(|id| id.0)) + balanced_bits(drawn.iter().map(|id| id.1))
                }
                Response::generate_spans(drawn) => balanced_bits(drawn.iter().copied()),
                _ => continue,
            };
            if bits < 32 {
                return Err(Violation::new(
                    at,
                    "at least 32 bits vary at random",
                    "fewer do, as with a counter or a clock",
                ));
            }
        }
        Ok(())
    };
    let are_distinct = |case: &Case<'_, Script>| {
        for (at, _, response) in case.steps() {
            if let Response::race_ids(raced) = response
                && let [a, b] = &raced.results
                && (a.0 == b.0 || a.1 == b.1)
            {
                return Err(Violation::new(at, "distinct IDs", "both threads got the same ID"));
            }
        }
        Ok(())
    };
    property
        .every(
            shrink::never([[generate_spans(1, SAMPLE), generate_traces(1, SAMPLE)]]),
            has_random_bits,
        )
        .and_then(|| property.races(vec![vec![race_ids(Schedule::default())]], are_distinct))
}

fn balanced_bits(drawn: impl Iterator<Item = u64>) -> usize {
    randomness::balanced_bits(&Vec::from_iter(drawn.map(u128::from)), 64)
}

fn balanced(at: usize, what: &str, drawn: impl Iterator<Item = u64>) -> Result<(), Violation> {
    if balanced_bits(drawn) < 64 {
        return Err(Violation::new(
            at,
            format!("each of {what} is 1 in about half of the IDs"),
            "a bit has the same value in over 75 % of them",
        ));
    }
    Ok(())
}
