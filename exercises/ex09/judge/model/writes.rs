//! Follows the writes, deletions and compactions that need no lease or transaction.

use ex09_protocol::{KeyRange, Response, Step, rewritten_value};

use super::Model;

impl Model {
    /// Applies a write that the submission has acknowledged, a deletion, or a compaction.
    pub(super) fn follow_write(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (Step::put { key, value }, Response::put(true)) => {
                self.put(key, vec![*value], None);
                self.commit();
            }
            (Step::put_bytes { key, value }, Response::put_bytes(true)) => {
                self.put(key, value.clone(), None);
                self.commit();
            }
            (Step::write { key, value }, Response::write(true)) => self.write(key, *value),
            (Step::rewrite { key, count }, _) => {
                for index in 0..*count {
                    self.write(key, rewritten_value(index));
                }
            }
            (Step::fill { prefix, count }, _) => {
                for index in 0..*count {
                    self.write(&format!("{prefix}{index}"), index as u8);
                }
            }
            (Step::compact_to { moment }, _) => {
                let commits = self.recorded(*moment).map(|revision| revision.commits);
                self.compacted = self.compacted.max(commits);
            }
            _ => self.follow_deletion(step, response),
        }
    }

    /// Applies a deletion whatever its result, because deleting an absent key may be an error.
    fn follow_deletion(&mut self, step: &Step, response: &Response) {
        let range = match step {
            Step::delete { key } | Step::erase { key } => KeyRange::key(key),
            Step::delete_prefix { prefix } | Step::erase_prefix { prefix } => KeyRange::prefix(prefix),
            _ => return,
        };
        self.delete(&range);

        let is_recorded = matches!(response, Response::erase(1..) | Response::erase_prefix(1..));
        self.commit_and_record_if(is_recorded);
    }

    /// Writes a key in a commit of its own, whose revision becomes the next moment.
    fn write(&mut self, key: &str, value: u8) {
        self.put(key, vec![value], None);
        self.commit_and_record_if(true);
    }
}
