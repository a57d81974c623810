//! Committed offsets. A broker may store the last processed offset or the next offset to read.

use std::collections::BTreeMap;

use ex06_protocol::{Commit, Slot, offset_entries};

use super::group::Group;
use super::{Model, Rule};

impl Group {
    /// Records a call of `commit_offsets` with an offset in partition 0 of each listed topic.
    pub(super) fn record_commits(&mut self, offsets: &[(Slot, u64)]) {
        for (place, offset) in offset_entries(offsets) {
            self.last_commits.insert(place, offset);
        }
    }
}

impl Model {
    /// Checks that `commits` shows the last commit of `group` in each partition, and nothing else.
    pub(super) fn check_commits(&mut self, group: Slot, commits: &[Commit]) {
        let mut unchecked = BTreeMap::new();
        for commit in commits {
            unchecked.insert((commit.topic.clone(), commit.partition), commit.offset);
        }

        for (place, last_commit) in &self.groups.entry(group).or_default().last_commits {
            // The driver leaves out offset 0.
            let shown = unchecked.remove(place).unwrap_or(0);
            let next_offset = last_commit.saturating_add(1);
            if shown != *last_commit && shown != next_offset {
                let (topic, partition) = place;
                let expected = format!("offset {last_commit} or {next_offset} for ({topic:?}, {partition})");
                self.report.fail(Rule::Commit, expected, format!("{commits:?}"));
            }
        }

        if let Some((topic, partition)) = unchecked.keys().next() {
            let expected = format!("no committed offset for ({topic:?}, {partition})");
            self.report.fail(Rule::Commit, expected, format!("{commits:?}"));
        }
    }
}
