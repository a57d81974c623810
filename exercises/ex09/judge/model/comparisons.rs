//! The comparisons of transactions. Versions and creation revisions are taken from the submission's
//! own reads, so numbering them differently is harmless if compare-and-swap still works.

use std::cmp::Ordering;

use ex09_protocol::{Moment, Relation, Response, Step};

use super::{Judged, Model, mismatch};

impl Model {
    /// Notes a field that the submission reports, or judges the branch that a transaction took.
    pub(super) fn judge_comparison(&mut self, step: &Step, response: &Response) -> Judged {
        match (step, response) {
            (Step::version { key }, Response::version(Ok(version))) => return self.note_version(key, *version),
            (Step::created { key }, Response::created(Ok(moment))) => self.note_creation(key, moment.0),
            _ => {}
        }

        if let Some(succeeded) = reported_success(response)
            && let Some(holds) = self.comparison_holds(step)
            && holds != succeeded
        {
            return Err(mismatch(describe_branch(holds), describe_branch(succeeded)));
        }
        Ok(())
    }

    /// Returns whether the comparisons of `step` hold, or `None` if the model cannot tell.
    fn comparison_holds(&self, step: &Step) -> Option<bool> {
        let holds = match step {
            Step::if_version { key, relation, version } => satisfies(self.compare_version(key, *version)?, *relation),
            Step::if_created { key, relation, moment } => {
                let ordering = self.compare_revision(key, self.reported_creation(key), *moment)?;
                satisfies(ordering, *relation)
            }
            Step::if_modified { key, relation, moment } => {
                let modified = self.keys.get(key).map(|record| record.modified);
                satisfies(self.compare_revision(key, modified, *moment)?, *relation)
            }
            Step::if_value { key, relation, value } => satisfies(self.keys.get(key)?.value.cmp(value), *relation),
            Step::if_lease { key, relation, slot } => {
                let ordering = self.keys.get(key)?.lease.cmp(&self.lease(*slot));
                satisfies(ordering, *relation)
            }
            Step::if_all { versions } => {
                let mut are_all_equal = true;
                for (key, version) in versions {
                    are_all_equal &= self.compare_version(key, u64::from(*version))?.is_eq();
                }
                are_all_equal
            }
            _ => return None,
        };

        // A registry may give an absent key zeros, as etcd does, or no fields that could match.
        let is_open = match step {
            Step::if_version { key, relation, .. }
            | Step::if_created { key, relation, .. }
            | Step::if_modified { key, relation, .. } => {
                !self.keys.contains_key(key) && (holds || *relation == Relation::NotEqual)
            }
            Step::if_all { versions } => holds && versions.iter().any(|(key, _)| !self.keys.contains_key(key)),
            _ => false,
        };
        (!is_open).then_some(holds)
    }

    /// Notes the reported version of a key, which must differ from those of its earlier values.
    fn note_version(&mut self, key: &str, version: u64) -> Judged {
        let Some(record) = self.keys.get_mut(key) else {
            return Ok(());
        };

        if record.earlier_versions.contains(&version) {
            return Err(mismatch("a new version, because the key was written since", version));
        }
        record.version = Some(version);
        Ok(())
    }

    fn note_creation(&mut self, key: &str, moment: Moment) {
        if let Some(record) = self.keys.get_mut(key) {
            record.created = Some(moment);
        }
    }

    /// Returns the number of the commit that the submission has reported as creating `key`.
    fn reported_creation(&self, key: &str) -> Option<usize> {
        let moment = self.keys.get(key)?.created?;
        Some(self.recorded(moment)?.commits)
    }

    /// Compares the version of `key` with `version`. Returns `None` if the version of the key has
    /// not been read.
    fn compare_version(&self, key: &str, version: u64) -> Option<Ordering> {
        match self.keys.get(key) {
            None => Some(0.cmp(&version)),
            Some(record) => Some(record.version?.cmp(&version)),
        }
    }

    /// Compares a revision `field` of `key`, given as the number of a commit, with the revision of
    /// `moment`. An absent key has revision 0, and so has a moment that was not recorded.
    fn compare_revision(&self, key: &str, field: Option<usize>, moment: Moment) -> Option<Ordering> {
        let exists = self.keys.contains_key(key);
        match self.recorded(moment) {
            None if exists => Some(Ordering::Greater),
            None => Some(Ordering::Equal),
            Some(given) if !self.is_single_change(given) => None,
            Some(given) if exists => Some(field?.cmp(&given.commits)),
            Some(_) => Some(Ordering::Less),
        }
    }
}

/// Returns `succeeded` of a transaction that compared a field, or `None` for any other response.
fn reported_success(response: &Response) -> Option<bool> {
    match response {
        Response::if_version(result)
        | Response::if_created(result)
        | Response::if_modified(result)
        | Response::if_value(result)
        | Response::if_lease(result)
        | Response::if_all(result) => result.as_ref().ok().copied(),
        _ => None,
    }
}

fn satisfies(ordering: Ordering, relation: Relation) -> bool {
    match relation {
        Relation::Equal => ordering.is_eq(),
        Relation::NotEqual => ordering.is_ne(),
        Relation::Greater => ordering.is_gt(),
        Relation::Less => ordering.is_lt(),
    }
}

fn describe_branch(succeeded: bool) -> &'static str {
    if succeeded {
        "succeeded: true"
    } else {
        "succeeded: false"
    }
}
