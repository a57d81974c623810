//! Splits a table by rows or by columns.

use crate::partitioner::{PartitionKey, Partitioner};
use std::collections::{BTreeMap, HashMap};

/// A subset of a table's rows, with all columns.
#[derive(Debug, Clone)]
pub struct HorizontalPartition<T> {
    /// The partition ID.
    pub partition_id: u32,
    /// Its rows.
    pub data: Vec<T>,
}

/// Some of the columns of a table, for all rows.
#[derive(Debug, Clone)]
pub struct VerticalPartition {
    /// The partition ID.
    pub partition_id: u32,
    /// The names of its columns.
    pub columns: Vec<String>,
    /// The values of each column, row by row.
    pub data: HashMap<String, Vec<String>>,
}

impl<T: PartitionKey> HorizontalPartition<T> {
    /// Groups rows by partition. Returns the non-empty partitions, sorted by ID.
    #[must_use]
    pub fn split(rows: Vec<T>, partitioner: &Partitioner) -> Vec<Self> {
        let mut partitions = BTreeMap::<u32, Vec<T>>::new();
        for row in rows {
            let partition = partitioner.partition_for_key(&row);
            partitions.entry(partition).or_default().push(row);
        }
        let partition = |(partition_id, data)| Self { partition_id, data };
        partitions.into_iter().map(partition).collect()
    }
}

impl VerticalPartition {
    /// Creates one partition per column group. A column, such as the primary key, may be in several
    /// groups.
    #[must_use]
    pub fn split(table: &HashMap<String, Vec<String>>, groups: &[Vec<String>]) -> Vec<Self> {
        let data = |columns: &Vec<String>| {
            let column = |name: &String| Some((name.clone(), table.get(name)?.clone()));
            columns.iter().filter_map(column).collect()
        };
        let partition = |(partition_id, columns)| Self {
            partition_id,
            columns: Vec::clone(columns),
            data: data(columns),
        };
        (0..).zip(groups).map(partition).collect()
    }
}
