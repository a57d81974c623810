//! Remembers the commits that collections have found in one repository, and dates them.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::REPORT_BRANCH;
use crate::disk::storage::Format;

/// The commits of one repository, including those that a forced push has since removed.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct History {
    format: Format,
    /// The collections that found a change, oldest first.
    pub(crate) collections: Vec<Collection>,
    /// The commits of all branches, by their hashes.
    commits: BTreeMap<String, Sighting>,
    /// The hashes of the commits that the default branch has had, oldest first. Of a merge, only the
    /// first parent is followed.
    default_branch: Vec<String>,
}

/// A collection that found other commits or branches than the previous one.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Collection {
    /// The time of the previous collection, which lacked the change.
    pub(crate) lacked_at: Option<Timestamp>,
    pub(super) found_at: Timestamp,
    pub(crate) tips: Tips,
}

/// The last commits of a repository's branches.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Tips {
    /// The hash that `HEAD` has, unless the default branch does not exist.
    pub(super) head: Option<String>,
    /// The hash of each branch, by name.
    pub(crate) branches: BTreeMap<String, String>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Sighting {
    /// The date that the committer has set.
    date: Timestamp,
    /// The index of the first collection that had the commit.
    collection: usize,
}

/// A commit of the default branch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Commit {
    pub(crate) hash: String,
    /// The place of the commit among all that the default branch has had, from 0.
    pub(crate) position: usize,
    /// The commit's own date, but not earlier than the last collection that lacked the commit, nor
    /// later than `found_at`.
    pub(crate) time: Timestamp,
    /// The time of the first collection that had the commit.
    pub(crate) found_at: Timestamp,
}

impl Tips {
    /// Reads lines of a hash, a tab and the name of a reference. `head` is the name of the reference
    /// for `HEAD`, and the names of branches start with `prefix`.
    pub(super) fn parse(listing: &str, head: &str, prefix: &str) -> Self {
        let mut tips = Self::default();
        for (hash, name) in listing.lines().filter_map(|line| line.split_once('\t')) {
            if name == head {
                tips.head = Some(hash.to_owned());
            } else if let Some(branch) = name.strip_prefix(prefix)
                && branch != REPORT_BRANCH
            {
                tips.branches.insert(branch.to_owned(), hash.to_owned());
            }
        }
        tips
    }

    /// Returns the last commit of the default branch. A server may expect `master` where the student
    /// has pushed `main`, so a single branch serves too.
    pub(crate) fn of_default_branch(&self) -> Option<&String> {
        let only_branch = self
            .branches
            .values()
            .next()
            .filter(|_| self.branches.len() == 1);
        self.head.as_ref().or(only_branch)
    }
}

impl History {
    /// Adds `collection`. Each line of `listing` has the date in seconds, the hash and the parents of
    /// a commit that the collection has.
    pub(super) fn add(&mut self, collection: Collection, listing: &str) {
        let mut first_parents = BTreeMap::new();
        for line in listing.lines() {
            let mut words = line.split(' ');
            let (Some(seconds), Some(hash)) = (words.next(), words.next()) else {
                continue;
            };
            first_parents.insert(hash, words.next());

            let date = seconds
                .parse()
                .ok()
                .and_then(|it| Timestamp::from_second(it).ok());
            self.commits.entry(hash.to_owned()).or_insert(Sighting {
                date: date.unwrap_or(Timestamp::MAX),
                collection: self.collections.len(),
            });
        }

        let known = BTreeSet::from_iter(self.default_branch.iter().map(String::as_str));
        let mut newest_first = Vec::new();
        let mut next = collection.tips.of_default_branch().map(String::as_str);
        while let Some(hash) = next.filter(|hash| !known.contains(hash))
            && let Some(parent) = first_parents.remove(hash)
        {
            newest_first.push(hash.to_owned());
            next = parent;
        }

        self.default_branch.extend(newest_first.into_iter().rev());
        self.collections.push(collection);
    }

    /// Returns the commits that the default branch has had, oldest first.
    pub(crate) fn list_commits(&self) -> Vec<Commit> {
        let mut commits = Vec::new();
        for (position, hash) in self.default_branch.iter().enumerate() {
            if let Some(sighting) = self.commits.get(hash)
                && let Some(collection) = self.collections.get(sighting.collection)
            {
                let earliest = collection.lacked_at.unwrap_or(Timestamp::MIN);
                commits.push(Commit {
                    hash: hash.clone(),
                    position,
                    time: sighting.date.min(collection.found_at).max(earliest),
                    found_at: collection.found_at,
                });
            }
        }
        commits
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Adds a collection at the second `now`, 100 s after the previous one, with `HEAD` at `head`.
    fn collect(history: &mut History, now: i64, head: &str, listing: &str) {
        let time = |second| Timestamp::from_second(second).unwrap();
        let collection = Collection {
            lacked_at: history.collections.last().map(|_| time(now - 100)),
            found_at: time(now),
            tips: Tips::parse(&format!("{head}\tHEAD"), "HEAD", "refs/heads/"),
        };
        history.add(collection, listing);
    }

    fn list(history: &History) -> String {
        let commits = history.list_commits();
        let shown = commits
            .iter()
            .map(|it| format!("{}@{}", it.hash, it.time.as_second()));
        Vec::from_iter(shown).join(" ")
    }

    #[test]
    fn a_date_lies_between_the_collections_around_the_push() {
        let mut history = History::default();
        collect(&mut history, 100, "b", "999 b a\n10 a");
        collect(&mut history, 200, "d", "150 d c\n20 c b\n999 b a\n10 a");

        assert_eq!(list(&history), "a@10 b@100 c@100 d@150");
    }

    #[test]
    fn a_forced_push_removes_nothing_and_a_branch_keeps_its_time() {
        let mut history = History::default();
        collect(&mut history, 100, "b", "30 side a\n20 b a\n10 a");
        collect(&mut history, 200, "c", "20 c side\n30 side a\n10 a");

        assert_eq!(list(&history), "a@10 b@20 side@30 c@100");
    }
}
