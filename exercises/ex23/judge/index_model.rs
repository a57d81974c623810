//! The model of the secondary indexes, for the critical checks: a query misses no entry and invents
//! none.

use std::collections::BTreeSet;
use std::fmt::Debug;

use ex23_protocol::{Entry, Response, Script, Step};
use judge::{Case, Violation, ensure};

/// Compares queries with the entries that the script has indexed. Results of `remove` are ignored.
pub(super) fn finds_the_entries(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut indexes = Indexes::default();
    for (at, step, response) in case.steps() {
        indexes.apply(step);
        indexes.check(at, step, response)?;
    }
    Ok(())
}

/// The entries of both indexes.
#[derive(Default)]
struct Indexes {
    local: BTreeSet<Entry>,
    global: BTreeSet<Entry>,
}

impl Indexes {
    /// Adds or removes the entries of `step`.
    fn apply(&mut self, step: &Step) {
        match *step {
            Step::local_add { entry } => {
                self.local.insert(entry);
            }
            Step::local_remove { entry } => {
                self.local.remove(&entry);
            }
            Step::global_add { entry } => {
                self.global.insert(entry);
            }
            Step::global_remove { entry } => {
                self.global.remove(&entry);
            }
            Step::index_values {
                count,
                partitions,
                keys,
            } => {
                for value in 0..count {
                    let entry = Entry::spread(value, partitions, keys);
                    self.local.insert(entry);
                    self.global.insert(entry);
                }
            }
            _ => {}
        }
    }

    /// Checks the `response`, if `step` is a query.
    fn check(&self, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        match (step, response) {
            (&Step::local_query { key }, Response::local_query(found)) => {
                let entries = self.local.iter().filter(|entry| entry.key == key);
                compare(at, entries.map(|entry| entry.value).collect(), found)
            }
            (&Step::local_query_partition { partition, key }, Response::local_query_partition(found)) => {
                let entries = self
                    .local
                    .iter()
                    .filter(|entry| entry.key == key && entry.partition == partition);
                compare(at, entries.map(|entry| entry.value).collect(), found)
            }
            (&Step::global_query { key }, Response::global_query(found)) => {
                let entries = self.global.iter().filter(|entry| entry.key == key);
                compare(at, entries.map(|entry| (entry.partition, entry.value)).collect(), found)
            }
            _ => Ok(()),
        }
    }
}

/// Requires that `found` has the `expected` values and no others, and is no longer. Equal values of
/// several partitions may be merged.
fn compare<T: Ord + Debug>(at: usize, mut expected: Vec<T>, found: &[T]) -> Result<(), Violation> {
    expected.sort();

    let has_the_same_values = BTreeSet::from_iter(&expected) == BTreeSet::from_iter(found);
    ensure!(
        has_the_same_values && found.len() <= expected.len(),
        Violation::wrong_value(at, expected, found)
    );
    Ok(())
}
