//! The splitting of tables by rows and by columns.

use ex23_protocol::{ColumnGroup, Response, Script, Step, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select, sample::subsequence};

use crate::judge::partitioning::{any_boundaries, any_number};
use crate::judge::{WRAPS_U8, each_alone};

/// R1, R13: `split` puts each row in the partition of its key, exactly once.
pub fn split_puts_each_row_in_the_partition_of_its_key(property: &mut PropertyRunner<Script>) -> Verdict {
    const MANY_PARTITIONS: u32 = 300;

    let by_range = (any_boundaries(), vec(any_number(), 0..12)).prop_map(|(boundaries, keys)| rows(boundaries, keys));
    let by_hash = (1..9_u32, 1..20_u16).prop_map(|(partitions, count)| hashed_rows(partitions, count));
    let generated = prop_oneof![4 => by_range, 1 => by_hash].prop_map(|step| vec![step]);

    let range_id_is_a_byte = rows((0..MANY_PARTITIONS.into()).collect(), vec![299, 0, 256]);
    let empty_partitions_shift_the_ids = hashed_rows(MANY_PARTITIONS, 65);
    let fixed = each_alone([range_id_is_a_byte, empty_partitions_shift_the_ids]);

    let empty_lists = [rows(Vec::new(), Vec::new())];
    property
        .tolerating_panics(&[empty_lists], |property| {
            property.cases(64).forall(generated, agrees_with_the_partitioner)
        })
        .and_then(|| property.every(fixed, agrees_with_the_partitioner))
        .and_then(|| check_rows_on_a_ring(property))
        .and_then(|| property.burst(&[hashed_rows(1, BURST)], agrees_with_the_partitioner))
}

/// Helper: splits rows by consistent hashing, if the submission's ring works at all.
fn check_rows_on_a_ring(property: &mut PropertyRunner<Script>) -> Verdict {
    const ROWS: u16 = 20;
    const VIRTUAL_NODES: u16 = 8;

    if !property.returns(&[ring(2, VIRTUAL_NODES, b"key".to_vec())]) {
        return Verdict::Passed;
    }
    let scripts = (1..12_u32).prop_map(|partitions| vec![ring_rows(partitions, VIRTUAL_NODES, ROWS)]);
    property.cases(6).forall(scripts, agrees_with_the_partitioner)
}

/// Requires that `split` returns each row once, in the partition that the submission's own
/// partitioner gives for its key.
fn agrees_with_the_partitioner(case: &Case<'_, Script>) -> Result<(), Violation> {
    let describe = |(key, partition): &(i64, u32)| format!("row {key} in partition {partition}");

    for (at, _, response) in case.steps() {
        let (Response::rows(placed) | Response::hashed_rows(placed) | Response::ring_rows(placed)) = response else {
            continue;
        };

        if placed.by_split.len() != placed.by_partitioner.len() {
            let expected = format!("{} rows", placed.by_partitioner.len());
            let actual = format!("{} rows in partitions with distinct IDs", placed.by_split.len());
            return Err(Violation::new(at, expected, actual));
        }
        for (expected, actual) in placed.by_partitioner.iter().zip(&placed.by_split) {
            ensure!(
                actual == expected,
                Violation::new(at, describe(expected), describe(actual))
            );
        }
    }
    Ok(())
}

/// R1, R13: each group of columns is a partition with all rows of these columns; a column may be in
/// several groups.
pub fn vertical_split_makes_one_partition_per_group(property: &mut PropertyRunner<Script>) -> Verdict {
    check_vertical_splits(property, matches_reference)
}

/// R1, R13: for each group, some partition has all values of its columns, row by row.
pub fn vertical_split_loses_no_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let without_rows = split_table(&[&["id"]], 0);
    let empty_group = split_columns(vec![Vec::new()], names(&["id"]), 1);
    let long_table = split_table(&[&["id"]], BURST);

    property
        .tolerating_panics(&[[without_rows, empty_group]], |property| {
            check_vertical_splits(property, has_whole_columns)
        })
        .and_then(|| property.burst(&[long_table], has_whole_columns))
}

/// Applies `requirement` to the vertical splits of small generated tables, and then of some unusual
/// tables.
fn check_vertical_splits(
    property: &mut PropertyRunner<Script>,
    requirement: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    property
        .cases(32)
        .forall(small_tables(), requirement)
        .and_then(|| property.every(each_alone(unusual_tables()), requirement))
}

/// Generates the split of a table with up to four columns and three rows. Groups may overlap, and
/// may leave columns out.
fn small_tables() -> impl Strategy<Value = Vec<Step>> {
    let columns = names(&["id", "name", "mail", "city"]);
    let groups = vec(vec(select(columns.clone()), 1..4), 1..4);
    let ungrouped = subsequence(columns, 0..=2);

    (groups, ungrouped, 0..4_u16).prop_map(|(groups, ungrouped, rows)| vec![split_columns(groups, ungrouped, rows)])
}

/// Returns vertical splits that are each named after the mistake that they catch.
fn unusual_tables() -> [Step; 5] {
    const FEW_ROWS: u16 = 5;
    const ONE_ROW: u16 = 1;
    const NO_ROWS: u16 = 0;

    // "c1" is a prefix of "c10", and differs from "C1" only in case.
    let similar_names_are_confused = split_table(&[&["c10"], &["c1"], &["C1", "c0"]], FEW_ROWS);
    let empty_or_equal_groups_are_skipped = split_table(&[&["name"], &[], &["id"], &["id"]], ONE_ROW);
    let long_column_is_cut = split_table(&[&["id"]], u8::MAX.into());

    let wide_group: Vec<String> = (1..70).map(|number| format!("c{number}")).collect();
    let groups = vec![wide_group, names(&["c64"])];
    let columns_are_a_mask_of_64_bits = split_columns(groups, names(&["c0"]), ONE_ROW);

    let many_groups = vec![names(&["id"]); WRAPS_U8 as usize];
    let partition_id_is_a_byte = split_columns(many_groups, Vec::new(), NO_ROWS);

    [
        similar_names_are_confused,
        empty_or_equal_groups_are_skipped,
        long_column_is_cut,
        columns_are_a_mask_of_64_bits,
        partition_id_is_a_byte,
    ]
}

/// Returns the step that splits a table into `groups` of columns. The table has a number of `rows`,
/// and no column outside the groups.
fn split_table(groups: &[&[&str]], rows: u16) -> Step {
    let groups = groups.iter().map(|group| names(group)).collect();
    split_columns(groups, Vec::new(), rows)
}

fn names(columns: &[&str]) -> Vec<String> {
    columns.iter().map(|column| (*column).to_owned()).collect()
}

/// Requires that the values of each of the reference's partitions are all in one of the
/// submission's partitions. IDs and extra columns do not matter.
fn has_whole_columns(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let (Response::split_columns(partitions), Response::split_columns(groups)) = (actual, expected) else {
            continue;
        };

        for group in groups {
            let has_no_values = group.data.values().all(Vec::is_empty);
            let is_kept = partitions.iter().any(|partition| includes(partition, group));
            ensure!(
                has_no_values || is_kept,
                Violation::new(
                    at,
                    format!("a partition with the whole columns {:?}", group.columns),
                    "none"
                )
            );
        }
    }
    Ok(())
}

/// Returns whether `partition` has each column of `group`, with the same values.
fn includes(partition: &ColumnGroup, group: &ColumnGroup) -> bool {
    group
        .data
        .iter()
        .all(|(column, values)| partition.data.get(column) == Some(values))
}
