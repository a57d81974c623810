//! Checks of counters.

use crate::judge::instruments::{
    HANDLES_ARE_DROPPED, add_to_a, check_unusual_names, count_of_a, instrument, one_kind_replaces_the_other,
    similar_counters_are_merged,
};
use crate::judge::{PAST_2048, compare, compare_unshrunk, keeps_all};
use ex19_protocol::{Script, Step, steps::*};
use judge::{BURST, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R13: a counter is the sum of the values added under its name in its meter, through any handle.
pub fn counters_add_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        8 => (instrument(), 0..100_i64).prop_map(|((meter, name), value)| add(meter, name, value)),
        4 => instrument().prop_map(|(meter, name)| count(meter, name)),
        1 => Just(drop_handles()),
    ];

    property
        .epilogue(HANDLES_ARE_DROPPED)
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| check_unusual_names(property, &similar_counters_are_merged()))
        .and_then(|| property.every_unless_panic([one_kind_replaces_the_other()], matches_reference))
        .and_then(|| compare(property, sum_has_too_few_bits()))
        .and_then(|| compare_unshrunk(property, counters_are_limited()))
        .and_then(|| property.burst(&[count_counters(BURST)], keeps_all(BURST.into())))
}

/// Returns a script whose sums fit in no `i32`, `u32` or `f64`, but in an `i64`.
fn sum_has_too_few_bits() -> Vec<Step> {
    let mut script = Vec::new();
    for value in [1 << 31, 1 << 32, 1 << 53, 1, 1 << 62, 0] {
        script.extend([add_to_a(value), count_of_a()]);
    }
    script
}

/// Returns a script that adds to many counters, and reads the first and the last.
fn counters_are_limited() -> Vec<Step> {
    let mut script = Vec::new();
    for number in 0..PAST_2048 {
        script.push(add(0, number.to_string(), 1));
    }
    for number in [0, PAST_2048 - 1] {
        script.push(count(0, number.to_string()));
    }
    script
}

/// R13: a counter ignores negative values.
pub fn counter_ignores_negative_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (-9..9_i64).prop_map(add_to_a),
        1 => Just(count_of_a()),
    ];
    let negation_overflows = vec![add_to_a(5), add_to_a(i64::MIN), count_of_a()];

    property
        .cases(32)
        .forall(vec(step, 1..10), matches_reference)
        .and_then(|| compare(property, negation_overflows))
}
