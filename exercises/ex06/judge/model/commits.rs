//! Committed offsets. A broker may store the last processed offset or the next offset to read.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use ex06_protocol::{Client, Commit, Record, Slot, offset_entries};

use super::group::{Group, LastCommit};
use super::{Model, Rule};

impl LastCommit {
    /// Returns the offsets that `get_committed_offsets` may show after this commit.
    fn shown_offsets(self) -> RangeInclusive<u64> {
        let (Self::Acknowledged(offset) | Self::Committed(offset)) = self;
        offset..=offset + 1
    }

    /// Returns the offsets at which the next owner of the partition may start.
    fn first_offsets(self) -> RangeInclusive<u64> {
        match self {
            Self::Acknowledged(offset) => offset + 1..=offset + 1,
            Self::Committed(offset) => offset..=offset + 1,
        }
    }
}

/// Describes a range of one or two offsets.
fn describe(offsets: &RangeInclusive<u64>) -> String {
    if offsets.start() == offsets.end() {
        format!("offset {}", offsets.start())
    } else {
        format!("offset {} or {}", offsets.start(), offsets.end())
    }
}

impl Group {
    /// Records a call of `commit_offsets` with an offset in partition 0 of each listed topic.
    pub(super) fn record_commits(&mut self, offsets: &[(Slot, u64)]) {
        for (place, offset) in offset_entries(offsets) {
            self.last_commits.insert(place, LastCommit::Committed(offset));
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
            let allowed = last_commit.shown_offsets();
            if !allowed.contains(&shown) {
                let (topic, partition) = place;
                let expected = format!("{} for {topic}:{partition}", describe(&allowed));
                self.report.fail(Rule::Commit, expected, format!("{commits:?}"));
            }
        }

        if let Some((topic, partition)) = unchecked.keys().next() {
            let expected = format!("no committed offset for {topic}:{partition}");
            self.report.fail(Rule::Commit, expected, format!("{commits:?}"));
        }
    }

    /// If `record` is the first delivery to the member `client`, checks that it starts at the
    /// group's last commit, or at offset 0 if there is none.
    pub(super) fn check_resume(&mut self, client: Client, record: &Record) {
        let group = &self.groups[&client.group];
        if group.members[&client.consumer].has_received {
            return;
        }

        let allowed = match group.last_commits.get(&record.place()) {
            Some(last_commit) => last_commit.first_offsets(),
            None => 0..=0,
        };
        if !allowed.contains(&record.offset) {
            let expected = format!("{} first", describe(&allowed));
            self.report.fail(Rule::Resume, expected, format!("{record:?}"));
        }
    }
}
