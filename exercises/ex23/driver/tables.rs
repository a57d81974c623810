//! Tables that are split by rows or by columns.

use super::{partitioning, sorted};
use ex23::{HorizontalPartition, PartitionKey, Partitioner, VerticalPartition};
use ex23_protocol::{ColumnGroup, RowPlacement, distinct, table_columns};
use runner::collections::to_btree_map;
use std::collections::HashMap;

/// A row that implements neither `Clone` nor `PartialEq`.
struct Row(i64);

impl PartitionKey for Row {
    fn partition_key(&self) -> Vec<u8> {
        self.0.to_be_bytes().to_vec()
    }
}

/// Splits rows with these `keys`. Returns the partition of each row according to `split`, and
/// according to `partitioner` itself.
pub(super) fn split_rows(partitioner: &Partitioner, keys: &[i64]) -> RowPlacement {
    let rows = keys.iter().copied().map(Row).collect();
    let partitions: Vec<HorizontalPartition<Row>> = HorizontalPartition::split(rows, partitioner);

    // Of two partitions with the same ID, a reader finds only one.
    let mut rows_by_id = HashMap::new();
    for partition in partitions {
        rows_by_id.insert(partition.partition_id, partition.data);
    }

    let mut by_split = Vec::new();
    for (id, rows) in rows_by_id {
        by_split.extend(rows.iter().map(|row| (row.0, id)));
    }

    let mut by_partitioner = Vec::new();
    for &key in keys {
        by_partitioner.push((key, partitioning::place_number(partitioner, key)));
    }

    RowPlacement {
        by_split: sorted(by_split),
        by_partitioner: sorted(by_partitioner),
    }
}

/// Builds a table with a number of `rows`, and splits it into `groups` of columns. Returns the
/// partitions in order of ID.
pub(super) fn split_columns(groups: &[Vec<String>], ungrouped: &[String], rows: u16) -> Vec<ColumnGroup> {
    let mut table = HashMap::new();
    for column in table_columns(groups, ungrouped) {
        let values = column_values(&column, rows);
        table.insert(column, values);
    }

    let groups: Vec<Vec<String>> = groups.iter().map(|group| distinct(group)).collect();
    let partitions: Vec<VerticalPartition> = VerticalPartition::split(&table, &groups);

    sorted(partitions.into_iter().map(|partition| ColumnGroup {
        id: partition.partition_id,
        columns: sorted(partition.columns),
        data: to_btree_map(partition.data),
    }))
}

/// Returns the values of `column`. They descend, come in equal pairs, and every fourth is empty, so
/// that a split that sorts, deduplicates or filters values changes them.
fn column_values(column: &str, rows: u16) -> Vec<String> {
    let mut values = Vec::new();
    for row in 0..rows {
        if row % 4 == 2 {
            values.push(String::new());
        } else {
            values.push(format!("{column} {}", (rows - row) / 2));
        }
    }
    values
}
