//! Tables that are cut by rows or by columns.

use super::{partitioning, sorted};
use ex23::{HorizontalPartition, PartitionKey, VerticalPartition};
use ex23_protocol::{Columns, ascending, distinct};
use runner::collections::to_btree_map;
use std::collections::HashMap;

/// A row that implements neither `Clone` nor `PartialEq`.
struct Row(i64);

impl PartitionKey for Row {
    fn partition_key(&self) -> Vec<u8> {
        self.0.to_be_bytes().to_vec()
    }
}

/// Splits rows by range.
pub(super) fn rows(boundaries: &[i64], keys: &[i64]) -> [Vec<(i64, u32)>; 2] {
    split(
        &partitioning::by_range(boundaries, ascending(boundaries).len() as u32 + 1),
        keys,
    )
}

/// The partitions, their columns sorted.
pub(super) fn columns(columns: u8, rows: u16, groups: &[Vec<u8>]) -> Vec<Columns> {
    // At least one column, so that every number names one.
    let columns = columns.max(1);
    let name = |column: u8| match column % columns {
        11 => "C1".to_owned(),
        column => format!("c{column}"),
    };
    // Values are unsorted, and include repeated and empty ones.
    let cell = |column: u8, row: u16| {
        if row % 4 == 2 {
            String::new()
        } else {
            format!("{} {}", name(column), (rows - row) / 2)
        }
    };
    let values = |column: u8| (0..rows).map(|row| cell(column, row)).collect();
    let table: HashMap<String, Vec<String>> = (0..columns).map(|column| (name(column), values(column))).collect();
    let group = |group: &Vec<u8>| {
        let all: Vec<u8> = group.iter().map(|column| column % columns).collect();
        distinct(&all).into_iter().map(name).collect()
    };
    let groups: Vec<Vec<String>> = groups.iter().map(group).collect();
    let partitions: Vec<VerticalPartition> = VerticalPartition::split(&table, &groups);
    sorted(partitions.into_iter().map(|partition| {
        let data = to_btree_map(partition.data);
        (partition.partition_id, sorted(partition.columns), data)
    }))
}

pub(super) fn hashed_rows(partitions: u32, count: u16) -> [Vec<(i64, u32)>; 2] {
    split(&partitioning::by_hash(partitions), &Vec::from_iter(0..i64::from(count)))
}

/// Returns the partition of each row according to `split` and to the partitioner.
fn split(partitioner: &ex23::Partitioner, rows: &[i64]) -> [Vec<(i64, u32)>; 2] {
    let split: Vec<HorizontalPartition<Row>> =
        HorizontalPartition::split(rows.iter().copied().map(Row).collect(), partitioner);
    // Of two partitions with one ID, a reader finds only one.
    let by_id: HashMap<_, _> = split
        .into_iter()
        .map(|partition| (partition.partition_id, partition.data))
        .collect();
    let placed = by_id.iter().flat_map(|(id, data)| data.iter().map(|row| (row.0, *id)));
    [
        sorted(placed),
        sorted(
            rows.iter()
                .map(|key| (*key, partitioning::place(partitioner, key.to_be_bytes().to_vec()))),
        ),
    ]
}
