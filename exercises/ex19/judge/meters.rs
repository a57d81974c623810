//! Counters and histograms.

use crate::judge::{PAST_2048, keeps_all};
use ex19_protocol::{Response, Script, Slot, Step, steps::*};
use judge::generators::related_names;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};
use runner::Protocol;
use runner::schedule::Schedule;
use std::collections::BTreeMap;

/// More values than a histogram of 65,536 or 100,000 keeps.
const BURST: u32 = 110_000;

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

/// R13: a counter is the sum of the values added under its name in its meter, through any handle.
pub fn counters_add_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (instrument(), 0..100_i64).prop_map(|((m, c), value)| add(m, c, value)),
        1 => instrument().prop_map(|(m, c)| count(m, c)),
    ];
    property
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| {
            let script = similar_names()
                .into_iter()
                .map(|name| add(0, name, 1))
                .chain([drop_handles()])
                .chain(similar_names().into_iter().map(|name| count(0, name)))
                .collect();
            property.every(shrink::by_steps([script]), matches_reference)
        })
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
fn race_ends_with(property: &mut PropertyRunner<Script>, script: Vec<Step>, expected: &Response) -> Verdict {
    property.races(vec![script], |case: &Case<'_, Script>| match case.steps().next_back() {
        Some((at, _, actual)) if actual != expected => {
            Err(Violation::new(at, Script::show(expected), Script::show(actual)))
        }
        _ => Ok(()),
    })
}

/// R13, R14: two threads that update the same new counter or histogram lose nothing.
pub fn concurrent_updates_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let additions = vec![race_additions(1, 2, Schedule::default()), count(0, "a".into())];
    let records = vec![race_records(1.0, 2.0, Schedule::default()), values(0, "a".into())];
    race_ends_with(property, additions, &Response::count(3))
        .and_then(|| race_ends_with(property, records, &Response::values(vec![1.0, 2.0])))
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
        .and_then(|| {
            let script = similar_names()
                .into_iter()
                .map(|name| record(0, name, 0.1))
                .chain([drop_handles()])
                .chain(similar_names().into_iter().map(|name| values(0, name)))
                .collect();
            property.every(shrink::by_steps([script]), matches_reference)
        })
        .and_then(|| {
            let script = [record_many(PAST_2048), values(0, "a".into())];
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| property.burst(&[count_recorded(BURST)], keeps_all(BURST)))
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
    race_ends_with(property, script, &Response::values(vec![1.0, 2.0, 3.0]))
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
    // An implementation that always returns `None` must not pass.
    let plain = [record(0, "a".into(), 1.0), record(0, "a".into(), 3.0)].into_iter();
    let plain: Vec<Step> = plain
        .chain([0, 50, 100].map(|p| percentile(0, "a".into(), f64::from(p))))
        .collect();
    let text = "`percentile` returns None although two values were recorded";
    let progress = Progress::new(&plain, text, |seen| matches!(seen, Response::percentile(Some(_))));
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
