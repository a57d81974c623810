//! The workload of the budget: queries on a large global index.

use ex23::GlobalSecondaryIndex;
use runner::Work;

runner::workloads! { query }

/// Queries 32 of `size` keys. Returns the number of entries found.
fn query(size: usize) -> Work {
    let mut index = GlobalSecondaryIndex::new();
    for key in 0..size {
        index.index(key as u32 % 4, key, key);
    }
    runner::work(move || {
        (0..32)
            .map(|step| {
                index
                    .query(&(step * size / 32))
                    .map_or(0, |entries| entries.len() as u64)
            })
            .sum()
    })
}
