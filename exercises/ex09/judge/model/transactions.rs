//! Follows the operations of transactions, and judges the values that they read.

use ex09_protocol::{Done, KeyRange, Operation, Response, Step, specified_operations};

use super::reads::Values;
use super::{Judged, Mismatch, Model, mismatch};

/// The result that a read in a transaction must have, or `None` if the result is unspecified.
type ExpectedRead = Option<Values>;

impl Model {
    /// Applies a transaction that succeeded, and judges the values that it read. A transaction that
    /// failed must have changed nothing, which later reads show.
    pub(super) fn judge_transaction(&mut self, step: &Step, response: &Response) -> Judged {
        let operations = match step {
            Step::commit { operations } => operations,
            Step::branch {
                holds: true, success, ..
            } => success,
            Step::branch {
                holds: false, failure, ..
            } => failure,
            _ => return Ok(()),
        };
        let (Response::commit(Ok(results)) | Response::branch(Ok(results))) = response else {
            return Ok(());
        };

        // An unfinished `txn` gives no responses, whether or not it has run the operations.
        if results.is_empty() && matches!(operations.first(), Some(Operation::Put(..) | Operation::Delete(_))) {
            self.is_state_unknown = true;
            return Ok(());
        }

        let expected_reads = self.run_operations(operations)?;
        self.commit_and_record_if(results.iter().any(Done::is_change));

        if self.has_marks || self.is_expiry_pending {
            return Ok(());
        }
        require_reads(expected_reads, results)
    }

    /// Adds `operations` to the commit in progress, and returns the results of their reads.
    fn run_operations(&mut self, operations: &[Operation]) -> Result<Vec<ExpectedRead>, Mismatch> {
        let operations = specified_operations(operations.to_vec(), &|key| self.keys.contains_key(key));

        let mut reads = Vec::new();
        for operation in operations {
            match operation {
                Operation::Put(key, value) => self.put(&key, vec![value], None),
                Operation::PutTwice(key, first, second) => {
                    self.put(&key, vec![first], None);
                    self.put(&key, vec![second], None);
                }
                Operation::PutGet(key, value) => {
                    self.put(&key, vec![value], None);
                    reads.push(Some(self.present(&KeyRange::key(&key))));
                }
                Operation::PutLeased(key, slot) => self.put_leased(&key, 1, slot)?,
                Operation::Get(key) => reads.push(Some(self.present(&KeyRange::key(&key)))),
                Operation::GetPrefix(prefix) => reads.push(Some(self.present(&KeyRange::prefix(&prefix)))),
                Operation::GetPrefixAt(prefix, moment) if self.compacted.is_none() => {
                    reads.push(self.past(&KeyRange::prefix(&prefix), moment));
                }
                Operation::GetPrefixAt(..) | Operation::GetAbsent => reads.push(None),
                Operation::Delete(key) => self.delete(&KeyRange::key(&key)),
                Operation::DeletePrefix(prefix) => self.delete(&KeyRange::prefix(&prefix)),
            }
        }
        Ok(reads)
    }
}

/// Compares each read among a transaction's `results` with the expected values, in any order.
fn require_reads(expected_reads: Vec<ExpectedRead>, results: &[Done]) -> Judged {
    let mut actual_reads = Vec::new();
    for result in results {
        if let Done::Got(values) = result {
            actual_reads.push(values.clone());
        }
    }

    for (expected, mut actual) in expected_reads.into_iter().zip(actual_reads) {
        let Some(expected) = expected else { continue };
        let mut expected = Vec::from_iter(expected.into_values());

        expected.sort();
        actual.sort();
        if expected != actual {
            return Err(mismatch(format!("Get({expected:?})"), format!("Get({actual:?})")));
        }
    }
    Ok(())
}
