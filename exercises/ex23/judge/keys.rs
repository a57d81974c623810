//! Keys and ranges, and the tables that are cut by them.

use ex23_protocol::{Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// Numbers that are often the same or next to each other, and the ends of what there is.
fn number() -> impl Strategy<Value = i64> {
    prop_oneof![
        8 => -5..=5_i64,
        1 => select(vec![i64::MIN, i64::MIN + 1, i64::MAX - 1, i64::MAX]),
        1 => any::<i64>(),
    ]
}

fn boundaries() -> impl Strategy<Value = Vec<i64>> {
    vec(number(), 0..5)
}

/// R1, R13: each row is in the partition of its key, whole, and in no other.
pub fn rows_go_with_their_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (boundaries(), vec(number(), 0..12)).prop_map(|(boundaries, keys)| vec![rows(boundaries, keys)]);
    property.cases(64).forall(script, matches_reference)
}

/// R1, R13: each group of columns is a partition with all rows of these columns; a column may be in several groups.
pub fn columns_stay_whole(property: &mut PropertyRunner<Script>) -> Verdict {
    let group = vec(0..4_u8, 1..4);
    let script = (1..5_u8, 0..4_u8, vec(group, 1..4));
    let script = script.prop_map(|(count, height, groups)| vec![columns(count, height, groups)]);
    property.cases(32).forall(script, matches_reference)
}

/// R2: a boundary is the first key of the next partition, for negative numbers as for others.
pub fn ranges_end_before_their_boundary(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (boundaries(), vec(number(), 1..6)).prop_map(|(boundaries, keys)| {
        let asked = keys.into_iter().map(|key| range(boundaries.clone(), key));
        asked.collect::<Vec<Step>>()
    });
    let verdict = property.cases(96).forall(script, matches_reference);
    let values = boundary_values(0..=i64::MAX as u64 - 1).into_iter();
    let edges = values
        .flat_map(|value| [value as i64, -(value as i64)])
        .map(|edge| (edge - 1..=edge + 1).map(|key| range(vec![edge], key)).collect());
    verdict.and_then(|| property.every(edges.collect(), matches_reference))
}

/// R2: a number that is written in fewer bytes is the same number; behind the eighth byte nothing counts.
pub fn short_keys_keep_their_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let short = |boundary: i64, value: i16| {
        let wide = i32::from(value).to_be_bytes().to_vec();
        let long = [i64::from(value).to_be_bytes().as_slice(), &[255, 1]].concat();
        let bytes = [value.to_be_bytes().to_vec(), wide, long];
        bytes.map(|key| side(boundary, key)).to_vec()
    };
    let numbers = prop_oneof![-3..=3_i16, any::<i16>()];
    let script = (-3..=3_i64, numbers).prop_map(move |(boundary, value)| short(boundary, value));
    property.cases(64).forall(script, matches_reference)
}

/// R2: no number reaches `num_partitions`: if there are too many boundaries, the last partition has all the rest.
pub fn the_last_partition_has_the_rest(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(-5..=5_i64, 1..6), 1..8_u32, -6..=6_i64);
    let script = script.prop_map(|(boundaries, partitions, key)| vec![range_of(boundaries, partitions, key)]);
    property.cases(96).forall(script, |case| {
        // No partitions at all are another check's business.
        let is_empty = |step: &Step| matches!(step, Step::range_of { partitions: 0, .. });
        if case.steps().any(|(_, step, _)| is_empty(step)) {
            return Ok(());
        }
        matches_reference(case)
    })
}
