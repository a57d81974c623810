//! Counters and histograms.

use crate::judge::{PAST_2048, keeps_all, matches_reference_for};
use ex19_protocol::{Response, Script, Slot, Step, steps::*};
use judge::generators::related_names;
use judge::{
    BURST, Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix,
};
use proptest::{collection::vec, prelude::*};
use runner::Protocol;
use runner::schedule::Schedule;
use std::collections::BTreeMap;

/// More values than a histogram of 65,536 or 100,000 keeps.
const LONG_BURST: u32 = 110_000;

const COUNTER_RULE: &str = "R13: a counter is the sum of everything added under its name.";
const HISTOGRAM_RULE: &str = "R14: a histogram keeps all values recorded under its name.";

/// Generates a meter and an instrument name from small sets, so that steps often reuse them.
fn instrument() -> impl Strategy<Value = (Slot, String)> {
    (0..2_u8, "[ab]")
}

fn similar_names() -> Vec<String> {
    let long = [1, 2].map(|n| format!("a{n:0300}"));
    [
        related_names("a"),
        vec!["a_id".into(), "a-id".into(), "é".into(), "è".into()],
        long.to_vec(),
    ]
    .concat()
}

/// Returns a script that updates an instrument of each similar name, and then reads them all.
fn with_similar_names(update: fn(String) -> Step, read: fn(Slot, String) -> Step) -> Vec<Step> {
    let mut script: Vec<Step> = similar_names().into_iter().map(update).collect();
    script.push(drop_handles());
    script.extend(similar_names().into_iter().map(|name| read(0, name)));
    script
}

fn similar_counters() -> Vec<Step> {
    with_similar_names(|name| add(0, name, 1), count)
}

fn similar_histograms() -> Vec<Step> {
    with_similar_names(|name| record(0, name, 0.1), values)
}

/// Returns a script in which a counter and a histogram have the same name.
fn shared_name() -> Vec<Step> {
    let updates = [add(0, "a".into(), 1), record(0, "a".into(), 5.0)];
    let reads = [drop_handles(), count(0, "a".into()), values(0, "a".into())];
    [&updates[..], &updates, &reads].concat()
}

/// Checks a script with unusual names. Refusing a name with a panic loses no value.
fn check_unusual_names(property: &mut PropertyRunner<Script>, script: &[Step]) -> Verdict {
    property.tolerating_panics(&[script], |property| {
        property.every(shrink::by_steps([script.to_vec()]), matches_reference)
    })
}

/// R13, R14: any text is a valid name for a counter, a histogram or both.
pub fn instruments_accept_any_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let counters = shrink::by_steps([similar_counters(), shared_name()]);
    let histograms = shrink::by_steps([similar_histograms()]);
    property
        .every(counters, matches_reference_for(COUNTER_RULE))
        .and_then(|| property.every(histograms, matches_reference_for(HISTOGRAM_RULE)))
}

/// R13: a counter is the sum of the values added under its name in its meter, through any handle.
pub fn counters_add_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (instrument(), 0..100_i64).prop_map(|((m, c), value)| add(m, c, value)),
        1 => instrument().prop_map(|(m, c)| count(m, c)),
    ];
    property
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| check_unusual_names(property, &similar_counters()))
        .and_then(|| property.every_unless_panic([shared_name()], matches_reference))
        .and_then(|| {
            let script = [1 << 31, 1 << 32, 1 << 53, 1, 1 << 62, 0]
                .map(|n| [add(0, "a".into(), n), count(0, "a".into())])
                .concat();
            property.every(shrink::by_steps([script]), matches_reference)
        })
        .and_then(|| {
            let script = [
                (0..PAST_2048).map(|n| add(0, n.to_string(), 1)).collect(),
                vec![count(0, "0".into()), count(0, (PAST_2048 - 1).to_string())],
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| property.burst(&[count_counters(BURST)], keeps_all(BURST.into())))
}

/// R13: a counter ignores negative values.
pub fn counter_ignores_negative_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (-9..9_i64).prop_map(|value| add(0, "a".into(), value)),
        1 => Just(count(0, "a".into())),
    ];
    property
        .cases(32)
        .forall(vec(step, 1..10), matches_reference)
        .and_then(|| {
            let script = vec![
                add(0, "a".into(), 5),
                add(0, "a".into(), i64::MIN),
                count(0, "a".into()),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// Requires the last response to be `expected` under every schedule.
fn race_ends_with(
    property: &mut PropertyRunner<Script>,
    script: Vec<Step>,
    expected: &Response,
    rule: &str,
) -> Verdict {
    property.races(vec![script], |case: &Case<'_, Script>| match case.steps().next_back() {
        Some((at, _, actual)) if actual != expected => {
            Err(Violation::new(at, Script::show(expected), Script::show(actual)).rule(rule))
        }
        _ => Ok(()),
    })
}

/// R13, R14: two threads that update the same new counter or histogram lose nothing. Nor does a
/// `percentile` that runs during a `record`.
pub fn concurrent_updates_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let additions = vec![race_additions(1, 2, Schedule::default()), count(0, "a".into())];
    let records = vec![race_records(1.0, 2.0, Schedule::default()), values(0, "a".into())];
    race_ends_with(property, additions, &Response::count(3), COUNTER_RULE)
        .and_then(|| race_ends_with(property, records, &Response::values(vec![1.0, 2.0]), HISTOGRAM_RULE))
        .and_then(|| {
            // `percentile` is not a core operation, so it is judged only if it returns.
            let median = percentile(0, "a".into(), 50.0);
            let probe = [record_many(2), median.clone(), record(0, "a".into(), 3.0), median];
            if property.returns(&probe) {
                percentile_loses_no_value(property)
            } else {
                Verdict::Passed
            }
        })
}

/// R14: a histogram keeps all values of its name in its meter, also equal ones.
pub fn histograms_keep_all_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (instrument(), -3..9_i32).prop_map(|((m, h), value)| record(m, h, value.into())),
        1 => instrument().prop_map(|(m, h)| values(m, h)),
    ];
    property
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| check_unusual_names(property, &similar_histograms()))
        .and_then(|| property.every_unless_panic(unusual_recordings(), loses_no_value))
        .and_then(|| {
            let script = [record_many(PAST_2048), values(0, "a".into())];
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| property.burst(&[count_recorded(LONG_BURST)], keeps_all(LONG_BURST)))
        // Not a full burst, because each histogram may reserve memory.
        .and_then(|| property.burst(&[count_histograms(PAST_2048)], keeps_all(PAST_2048.into())))
}

/// Returns scripts that record an extreme value or `NaN`, or take a percentile, among other values.
fn unusual_recordings() -> Vec<Vec<Step>> {
    let recording = |value| record(0, "a".into(), value);
    let mut unusual = Vec::from([1e-310, f64::MAX, f64::MIN].map(recording));
    unusual.push(record_nan(0, "a".into()));
    unusual.extend([0.0, 50.0, 100.0].map(|p| percentile(0, "a".into(), p)));

    let before = [2.0, 1.0, 2.0].map(recording);
    let after = [recording(3.0), values(0, "a".into())];
    unusual
        .into_iter()
        .map(|step| [&before[..], &[step], &after].concat())
        .collect()
}

/// Checks that `values` has each value of the reference at least as often. It may also have `NaN`.
fn loses_no_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    let occurrences = |values: &[f64], value: f64| values.iter().filter(|other| **other == value).count();
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let (Response::values(actual), Response::values(expected)) = (actual, expected) else {
            continue;
        };

        let is_lost = |value: &f64| occurrences(actual, *value) < occurrences(expected, *value);
        ensure!(
            !expected.iter().any(is_lost),
            Violation::wrong_value(at, expected, actual)
        );
    }
    Ok(())
}

/// R14: a histogram keeps tiny, huge and infinite values.
pub fn histogram_keeps_extreme_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [1e-310, f64::MAX, f64::INFINITY, f64::NEG_INFINITY]
        .map(|value| [record(0, "a".into(), value), values(0, "a".into())])
        .concat();
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R14: `percentile` removes no value, not even one that another thread records meanwhile.
pub fn percentile_loses_no_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![
        record_many(2),
        race_percentile(3.0, Schedule::default()),
        values(0, "a".into()),
    ];
    race_ends_with(property, script, &Response::values(vec![1.0, 2.0, 3.0]), HISTOGRAM_RULE)
}

/// R14: `percentile` is `None` without values, the minimum at 0, the maximum at 100, and otherwise
/// near the rank.
pub fn percentile_returns_a_value_near_its_rank(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = |p| percentile(0, "a".into(), p);
    let p = prop_oneof![1 => Just(0), 1 => Just(100), 4 => 1..100_u8];
    let recording = (-50..50_i32).prop_map(|n| record(0, "a".into(), f64::from(n) / 4.0));
    let step = prop_oneof![4 => recording, 1 => p.prop_map(move |p| query(p.into()))];
    let ending = [0.0, 0.5, 1.0, 50.0, 99.5, 100.0].map(query);
    property
        .cases(40)
        .forall(with_suffix(vec(step, 0..40), &ending), near_the_rank)
        .and_then(|| {
            property.every(
                shrink::never([[&ending[..], &[record_many(PAST_2048)], &ending].concat()]),
                near_the_rank,
            )
        })
        .and_then(|| {
            let script = |values: [f64; 3]| [&values.map(|value| record(0, "a".into(), value))[..], &ending].concat();
            property.every(
                [
                    [2e-9, 3e-9, 1e-9],
                    [16_777_217.0, 16_777_216.0, 16_777_219.0],
                    [-1e30, -3e30, -2e30],
                ]
                .map(script)
                .to_vec(),
                near_the_rank,
            )
        })
}

fn near_the_rank(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut all = BTreeMap::<(Slot, &str), Vec<f64>>::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (
                Step::record {
                    meter,
                    histogram,
                    value,
                },
                _,
            ) => all.entry((*meter, histogram)).or_default().push(*value),
            (Step::record_many { count }, _) => all.entry((0, "a")).or_default().extend((1..=*count).map(f64::from)),
            (Step::percentile { meter, histogram, p }, Response::percentile(actual)) => {
                let values = all.entry((*meter, histogram)).or_default();
                values.sort_by(f64::total_cmp);
                let Some((low, high)) = bounds(values, *p) else {
                    ensure!(actual.is_none(), Violation::wrong_value(at, None::<f64>, actual));
                    continue;
                };
                // Interpolation has rounding errors.
                let slack = 1e-10 * values[0].abs().max(values[values.len() - 1].abs());
                ensure!(
                    actual.is_some_and(|actual| (low - slack..=high + slack).contains(&actual)),
                    Violation::new(at, format!("a value from {low:?} to {high:?}"), format!("{actual:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the least and the greatest result that the usual definitions give for percentile `p` of
/// the sorted `values`.
fn bounds(values: &[f64], p: f64) -> Option<(f64, f64)> {
    let (first, last) = (*values.first()?, *values.last()?);
    match p {
        0.0 => return Some((first, first)),
        100.0 => return Some((last, last)),
        _ => {}
    }
    // Ranks count from 1.
    let rank = values.len() as f64 * p / 100.0;
    let (below, above) = (rank.floor() as usize, rank.ceil() as usize + 1);
    let value = |rank: usize| values[rank.clamp(1, values.len()) - 1];
    Some((value(below), value(above)))
}

/// R14: recording `NaN` causes no panic.
pub fn recording_nan_does_not_panic(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (-3..9_i32).prop_map(|value| record(0, "a".into(), value.into())),
        1 => Just(record_nan(0, "a".into())),
        1 => (0..=100_u8).prop_map(|p| percentile(0, "a".into(), f64::from(p))),
    ];
    let verdict = property.cases(32).forall(
        with_suffix(vec(step, 1..10), &[percentile(0, "a".into(), 50.0)]),
        |_| Ok(()),
    );
    // An implementation that ignores the values must not pass.
    let plain = [record(0, "a".into(), 10.0), record(0, "a".into(), 30.0)].into_iter();
    let plain: Vec<Step> = plain
        .chain([0, 50, 100].map(|p| percentile(0, "a".into(), f64::from(p))))
        .collect();
    let text = "no percentile is between the two recorded values";
    let progress = Progress::new(&plain, text, |seen| {
        matches!(seen, Response::percentile(Some(10.0..=30.0)))
    });
    property.require_progress(verdict, progress).and_then(|| {
        // `sort_by` detects an inconsistent order only on longer inputs.
        let step = |n: i32| {
            if n % 5 == 0 {
                record_nan(0, "a".into())
            } else {
                record(0, "a".into(), (n * 37 % 101).into())
            }
        };
        property.every(
            shrink::by_steps([(0..100)
                .flat_map(|n| [step(n), percentile(0, "a".into(), 50.0)])
                .collect()]),
            |_| Ok(()),
        )
    })
}
