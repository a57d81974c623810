//! Checks that histograms keep their values.

use crate::judge::histogram_steps::{percentile_of_a, record_in_a, values_of_a};
use crate::judge::instruments::{HANDLES_ARE_DROPPED, check_unusual_names, instrument, similar_histograms_are_merged};
use crate::judge::{PAST_2048, compare, compare_unshrunk, keeps_all};
use ex19_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

/// More values than a histogram of 65,536 or 100,000 keeps.
const LONG_BURST: u32 = 110_000;
/// A positive value below the smallest normal `f64`.
const SUBNORMAL: f64 = 1e-310;

/// R14: a histogram keeps all values of its name in its meter, also equal ones.
pub fn histograms_keep_all_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        8 => (instrument(), -3..9_i32).prop_map(|((meter, name), value)| record(meter, name, value.into())),
        4 => instrument().prop_map(|(meter, name)| values(meter, name)),
        1 => Just(drop_handles()),
    ];
    let values_are_limited = vec![record_many(PAST_2048), values_of_a()];

    property
        .epilogue(HANDLES_ARE_DROPPED)
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| check_unusual_names(property, &similar_histograms_are_merged()))
        .and_then(|| property.every_unless_panic(unusual_call_loses_a_value(), loses_no_value))
        .and_then(|| compare_unshrunk(property, values_are_limited))
        .and_then(|| property.burst(&[count_recorded(LONG_BURST)], keeps_all(LONG_BURST)))
        // Not a full burst, because each histogram may reserve memory.
        .and_then(|| property.burst(&[count_histograms(PAST_2048)], keeps_all(PAST_2048.into())))
}

/// Returns scripts that record an extreme value or `NaN`, or take a percentile, among other values.
fn unusual_call_loses_a_value() -> Vec<Vec<Step>> {
    let mut unusual_calls = Vec::from([SUBNORMAL, f64::MAX, f64::MIN].map(record_in_a));
    unusual_calls.push(record_nan(0, "a".into()));
    unusual_calls.extend([0.0, 50.0, 100.0].map(percentile_of_a));

    let mut scripts = Vec::new();
    for call in unusual_calls {
        let mut script = Vec::from([2.0, 1.0, 2.0].map(record_in_a));
        script.extend([call, record_in_a(3.0), values_of_a()]);
        scripts.push(script);
    }
    scripts
}

/// Checks that `values` has each value of the reference at least as often. It may also have `NaN`.
fn loses_no_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let (Response::values(actual), Response::values(expected)) = (actual, expected) else {
            continue;
        };

        for &value in expected {
            let is_kept = occurrences(actual, value) >= occurrences(expected, value);
            ensure!(is_kept, Violation::wrong_value(at, expected, actual));
        }
    }
    Ok(())
}

fn occurrences(values: &[f64], value: f64) -> usize {
    values.iter().filter(|other| **other == value).count()
}

/// R14: a histogram keeps tiny, huge and infinite values.
pub fn histogram_keeps_extreme_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = Vec::new();
    for value in [SUBNORMAL, f64::MAX, f64::INFINITY, f64::NEG_INFINITY] {
        script.extend([record_in_a(value), values_of_a()]);
    }
    compare(property, script)
}
