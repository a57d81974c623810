//! Range partitioning and table splitting.

use crate::judge::hashing::require_spread;
use crate::judge::{WRAPS_U8, WRAPS_U16};
use ex23_protocol::{Columns, Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// Generates mostly small numbers, and the limits of `i64`.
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

/// R1, R13: `split` puts each row in the partition of its key, exactly once.
pub fn split_puts_each_row_in_the_partition_of_its_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [
        rows(vec![0, 5], vec![7, 7, -1, 7]),
        rows((0..300).collect(), vec![299, 0, 256]),
    ];
    let script = (boundaries(), vec(number(), 0..12)).prop_map(|(boundaries, keys)| vec![rows(boundaries, keys)]);
    let empty_lists = [rows(Vec::new(), Vec::new())];
    property
        .tolerating_panics(&[empty_lists], |property| {
            property.cases(64).forall(script, split_agrees_with_partitioner)
        })
        .and_then(|| property.every(vec![fixed.into()], split_agrees_with_partitioner))
        .and_then(|| {
            property.every(
                vec![vec![hashed_rows(3, 9)], vec![hashed_rows(300, 65)]],
                split_agrees_with_partitioner,
            )
        })
        .and_then(|| property.burst(&[hashed_rows(1, BURST)], split_agrees_with_partitioner))
}

/// R1, R13: each group of columns is a partition with all rows of these columns; a column may be in
/// several groups.
pub fn vertical_split_makes_one_partition_per_group(property: &mut PropertyRunner<Script>) -> Verdict {
    check_columns(property, matches_reference)
}

/// R1, R13: for each group, some partition has all values of its columns, row by row.
pub fn vertical_split_loses_no_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let empty_lists = [columns(1, 0, vec![vec![0]]), columns(1, 1, vec![vec![]])];
    property
        .tolerating_panics(&[empty_lists], |property| check_columns(property, has_whole_columns))
        .and_then(|| property.burst(&[columns(1, BURST, vec![vec![0]])], has_whole_columns))
}

fn has_whole_columns(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let (Response::columns(partitions), Response::columns(groups)) = (actual, expected) else {
            continue;
        };
        for (_, names, values) in groups {
            let has_values =
                |(_, _, data): &Columns| values.iter().all(|(name, column)| data.get(name) == Some(column));
            if values.values().any(|column| !column.is_empty()) && !partitions.iter().any(has_values) {
                return Err(Violation::new(
                    at,
                    format!("a partition with the whole columns {names:?}"),
                    "none",
                ));
            }
        }
    }
    Ok(())
}

fn check_columns(
    property: &mut PropertyRunner<Script>,
    predicate: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let fixed = [
        columns(12, 5, vec![vec![10], vec![1], vec![11, 0]]),
        columns(2, 1, vec![vec![1], vec![], vec![0], vec![0]]),
        columns(1, 255, vec![vec![0]]),
        columns(70, 1, vec![(1..70).collect(), vec![64]]),
        columns(1, 0, vec![vec![0]; 257]),
    ];
    let group = vec(0..4_u8, 1..4);
    let script = (1..5_u8, 0..4_u16, vec(group, 1..4));
    let script = script.prop_map(|(count, height, groups)| vec![columns(count, height, groups)]);
    property
        .cases(32)
        .forall(script, predicate)
        .and_then(|| property.every(fixed.map(|step| vec![step]), predicate))
}

/// R2: a boundary is the first key of the next partition, for negative numbers as for others.
pub fn boundary_key_belongs_to_the_next_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let many = [-1, 0, 16, 17, 255, 256, 299, 300].map(|key| range((0..300).collect(), key));
    let ends = [i64::MIN, 0, i64::MAX].map(|key| range(vec![i64::MIN, i64::MAX], key));
    let script = (boundaries(), vec(number(), 1..6)).prop_map(|(boundaries, keys)| {
        let asked = keys.into_iter().map(|key| range(boundaries.clone(), key));
        asked.collect::<Vec<Step>>()
    });
    let verdict = property.cases(96).forall(script, matches_reference);
    let values = boundary_values(0..=i64::MAX as u64 - 1).into_iter();
    let edges = values
        .flat_map(|value| [value as i64, -(value as i64)])
        .map(|edge| (edge - 1..=edge + 1).map(|key| range(vec![edge], key)).collect());
    verdict
        .and_then(|| property.every(edges, matches_reference))
        .and_then(|| property.every(vec![many.into(), ends.into()], matches_reference))
}

/// R2: a key is the signed big-endian integer in its first eight bytes, or in all of them if it is
/// shorter.
pub fn range_keys_decode_as_signed_big_endian(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut widths = Vec::new();
    for width in [1, 2, 3, 4, 5, 6, 7, 8, 9, 16, 257] {
        let used = usize::min(width, 8);
        let least = i64::MIN >> (64 - 8 * used);
        for value in [-1, 0, 1, least, !least, least / 2 + 1, !least / 255] {
            let mut key = value.to_be_bytes()[8 - used..].to_vec();
            key.resize(width, 0x81);
            widths.push(vec![side(value, key.clone()), side(value.saturating_add(1), key)]);
        }
    }
    let short = |boundary: i64, value: i16| {
        let wide = i32::from(value).to_be_bytes().to_vec();
        let long = [i64::from(value).to_be_bytes().as_slice(), &[255, 1]].concat();
        let bytes = [value.to_be_bytes().to_vec(), wide, long];
        bytes.map(|key| side(boundary, key)).to_vec()
    };
    let numbers = prop_oneof![-3..=3_i16, any::<i16>()];
    let script = (-3..=3_i64, numbers).prop_map(move |(boundary, value)| short(boundary, value));
    property
        .cases(16)
        .forall(script, matches_reference)
        .and_then(|| property.every(widths, matches_reference))
}

/// R2: a partition number is below `num_partitions`: if there are too many boundaries, the
/// remaining keys go to the last partition.
pub fn extra_boundaries_map_to_the_last_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [1, 256, WRAPS_U8, WRAPS_U16].map(|partitions| range_of((0..300).collect(), partitions, i64::MAX));
    let script = (vec(-5..=5_i64, 1..6), 1..8_u32, -6..=6_i64);
    let script = script.prop_map(|(boundaries, partitions, key)| vec![range_of(boundaries, partitions, key)]);
    property
        .cases(96)
        .forall(script, |case| {
            // `zero_partitions_are_treated_as_one` covers this case.
            let is_empty = |step: &Step| matches!(step, Step::range_of { partitions: 0, .. });
            if case.steps().any(|(_, step, _)| is_empty(step)) {
                return Ok(());
            }
            matches_reference(case)
        })
        .and_then(|| property.every(vec![fixed.into()], matches_reference))
}

/// R2: by range, a key of any width goes to a partition below `num_partitions`, and keys far from a
/// boundary go to different ones.
pub fn range_partitioner_returns_a_valid_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        (boundaries(), 1..6_u32, number())
            .prop_map(|(boundaries, partitions, key)| range_of(boundaries, partitions, key)),
        (number(), vec(any::<u8>(), 1..12)).prop_map(|(boundary, key)| side(boundary, key)),
    ];
    // Keys that are not eight bytes long, and too few or too many boundaries.
    let edge_cases = [
        side(0, vec![1]),
        side(0, vec![1; 9]),
        range_of(vec![], 2, 0),
        range_of(vec![1, 2], 2, 0),
    ];
    let verdict = property.tolerating_panics(&[edge_cases], |property| {
        property.cases(32).forall(vec(step, 1..8), partition_exists)
    });
    require_spread(property, verdict, &[5, 50].map(|key| range_of(vec![10], 2, key)))
}

fn partition_exists(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (count, found) = match (step, response) {
            (Step::range_of { partitions, .. }, Response::range_of(found)) => ((*partitions).max(1), found),
            (_, Response::side(found)) => (2, found),
            _ => continue,
        };
        if *found >= count {
            return Err(Violation::new(at, format!("a partition below {count}"), found));
        }
    }
    Ok(())
}

fn split_agrees_with_partitioner(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let (Response::rows([actual, expected]) | Response::hashed_rows([actual, expected])) = response else {
            continue;
        };
        if actual.len() != expected.len() {
            return Err(Violation::new(
                at,
                format!("{} rows", expected.len()),
                format!("{} rows in partitions with distinct IDs", actual.len()),
            ));
        }
        if let Some((expected, actual)) = expected
            .iter()
            .zip(actual)
            .find(|(expected, actual)| expected != actual)
        {
            let describe = |(key, partition)| format!("row {key} in partition {partition}");
            return Err(Violation::new(at, describe(*expected), describe(*actual)));
        }
    }
    Ok(())
}
