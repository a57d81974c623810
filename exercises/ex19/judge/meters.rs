//! Counters and histograms.

use ex19_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;

/// A meter and the name of an instrument: few, so that they meet.
fn place() -> impl Strategy<Value = (Slot, Slot)> {
    (0..2_u8, 0..2_u8)
}

/// R13: a counter is the sum of what was added under its name in its meter, through whichever handle.
pub fn counters_add_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (place(), 0..100_i64).prop_map(|((m, c), value)| add(m, c, value)),
        1 => place().prop_map(|(m, c)| count(m, c)),
    ];
    property.cases(48).forall(vec(step, 1..14), matches_reference)
}

/// R13: a counter ignores negative values.
pub fn counters_never_go_back(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (-9..9_i64).prop_map(|value| add(0, 0, value)),
        1 => Just(count(0, 0)),
    ];
    property.cases(32).forall(vec(step, 1..10), matches_reference)
}

/// R13: threads and tasks that count at the same time lose nothing.
pub fn threads_may_count_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    property.tries(3).once(vec![crowd(4, 300)], matches_reference)
}

/// R14: a histogram keeps all values of its name in its meter, also equal ones.
pub fn histograms_keep_all_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (place(), -3..9_i32).prop_map(|((m, h), value)| record(m, h, value)),
        1 => place().prop_map(|(m, h)| values(m, h)),
    ];
    property.cases(48).forall(vec(step, 1..14), matches_reference)
}

/// R14: `percentile` gives `None` without values, the smallest at 0, the largest at 100, and between them one next to the rank. Definitions differ by
/// less than that: those that round take the value at the rank `n p / 100` or the next one, those that interpolate lie at most one rank above it.
pub fn percentiles_lie_among_the_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let p = prop_oneof![1 => Just(0), 1 => Just(100), 4 => 1..100_u8];
    let question = p.prop_map(|p| percentile(0, 0, p));
    let script = (vec(-50..50_i32, 0..40), vec(question, 1..4)).prop_map(|(values, questions)| {
        let recording: Vec<Step> = values.into_iter().map(|value| record(0, 0, value)).collect();
        [recording, questions].concat()
    });
    property.cases(64).forall(script, |case: &Case<'_, Script>| {
        let mut all = BTreeMap::<(Slot, Slot), Vec<i32>>::new();
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (
                    Step::record {
                        meter,
                        histogram,
                        value,
                    },
                    _,
                ) => {
                    let values = all.entry((*meter, *histogram)).or_default();
                    values.insert(values.partition_point(|other| other < value), *value);
                }
                (Step::percentile { meter, histogram, p }, Response::percentile(found)) => {
                    let values = all.get(&(*meter, *histogram)).map(Vec::as_slice).unwrap_or_default();
                    let right = bounds(values, *p);
                    let is_right = match (found, right) {
                        // Interpolating rounds.
                        (Some(found), Some((least, most))) => {
                            (f64::from(least) - 1e-6..=f64::from(most) + 1e-6).contains(found)
                        }
                        (found, right) => found.is_none() && right.is_none(),
                    };
                    if !is_right {
                        let text = format!("it is {found:?} of {values:?}; by any definition it lies within {right:?}");
                        return Err(Violation::at(at, text));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// Between which of some sorted values a percentile lies, by any usual definition.
fn bounds(values: &[i32], p: u8) -> Option<(i32, i32)> {
    let (first, last) = (*values.first()?, *values.last()?);
    match p {
        0 => return Some((first, first)),
        100 => return Some((last, last)),
        _ => {}
    }
    // Ranks count from 1.
    let (below, above) = (
        values.len() * usize::from(p) / 100,
        (values.len() * usize::from(p)).div_ceil(100) + 1,
    );
    let value = |rank: usize| values[rank.clamp(1, values.len()) - 1];
    Some((value(below), value(above)))
}

/// R14: a value that is no number makes nothing panic, whether it is kept or not.
pub fn what_is_no_number_is_no_panic(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (-3..9_i32).prop_map(|value| record(0, 0, value)),
        1 => Just(record_nan(0, 0)),
        1 => (0..=100_u8).prop_map(|p| percentile(0, 0, p)),
    ];
    let verdict = property
        .cases(32)
        .forall_then(vec(step, 1..10), &[percentile(0, 0, 50)], |_| Ok(()));
    // Who never answers has nothing to panic about.
    let plain = [record(0, 0, 1), record(0, 0, 3)].into_iter();
    let plain: Vec<Step> = plain.chain([0, 50, 100].map(|p| percentile(0, 0, p))).collect();
    let text = "two numbers were recorded, and there is no percentile: nothing is reckoned yet that could go wrong";
    property.require_progress(verdict, &plain, text, |seen| {
        matches!(seen, Response::percentile(Some(_)))
    })
}
