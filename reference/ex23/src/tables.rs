//! The parts of a table that is split by rows or by columns.

use std::collections::HashMap;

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
