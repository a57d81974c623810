//! Reads the parents and the dates of the commits that a push has brought.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use jiff::Timestamp;

use super::Git;
use super::command::GitError;
use super::store::LOCAL_LIMIT;

/// The most commits of one push that are looked at, the newest first.
const MAX_COMMITS: &str = "--max-count=20000";
/// The line for one commit: its hash, its two dates and its parents.
const FORMAT: &str = "--format=%H %at %ct %P";

/// The commits that a new tip has and the previous tip lacks. The new tip is always among them.
#[derive(Debug, Default)]
pub(crate) struct Ancestry {
    /// The hashes, each before those of its parents.
    order: Vec<String>,
    commits: BTreeMap<String, Node>,
}

#[derive(Debug)]
struct Node {
    /// The earlier of the author's and the committer's date. A rebase changes only the second.
    date: Timestamp,
    parents: Vec<String>,
}

impl Ancestry {
    /// Reads the commits of `tip` that `previous` lacks, in the bare repository `copy`. The result is
    /// empty if `tip` is no commit, since a tag can name any object.
    pub(crate) fn read(copy: &Path, tip: &str, previous: Option<&str>) -> Result<Self, GitError> {
        let log = |selection: &[&str]| {
            let options = ["log", "--topo-order", "--ignore-missing", FORMAT];
            Git::local(copy).read(&[&options, selection, &["--"]].concat(), LOCAL_LIMIT)
        };

        let mut listing = match previous {
            Some(previous) => log(&[MAX_COMMITS, tip, "--not", previous])?,
            None => log(&[MAX_COMMITS, tip])?,
        };
        // A forced push can go back to an earlier commit.
        if listing.is_empty() {
            listing = log(&["--max-count=1", tip])?;
        }
        Ok(Self::parse(&listing))
    }

    /// Returns those of these commits that change a file in one of the `folders`, oldest first. `copy`
    /// and `previous` are as for [`Self::read`].
    pub(crate) fn list_changes(
        &self,
        copy: &Path,
        previous: Option<&str>,
        folders: &BTreeSet<&str>,
    ) -> Result<Vec<&str>, GitError> {
        let mut arguments = vec![
            "--literal-pathspecs",
            "rev-list",
            "--full-history",
            "--ignore-missing",
        ];
        arguments.extend(self.tip());
        arguments.push("--not");
        arguments.extend(previous);
        arguments.push("--");
        arguments.extend(
            folders
                .iter()
                .map(|&it| if it.is_empty() { "." } else { it }),
        );

        let listing = Git::local(copy).read(&arguments, LOCAL_LIMIT)?;
        let changes = BTreeSet::from_iter(listing.lines());
        let oldest_first = self.order.iter().rev().map(String::as_str);
        Ok(oldest_first.filter(|hash| changes.contains(hash)).collect())
    }

    fn parse(listing: &str) -> Self {
        let mut ancestry = Self::default();
        for line in listing.lines() {
            let words = Vec::from_iter(line.split(' '));
            let [hash, written, committed, parents @ ..] = &words[..] else {
                continue;
            };

            let read = |seconds: &str| Timestamp::from_second(seconds.parse().ok()?).ok();
            let dates = [read(written), read(committed)].into_iter().flatten();
            let node = Node {
                date: dates.min().unwrap_or(Timestamp::MAX),
                parents: parents.iter().map(|&it| it.to_owned()).collect(),
            };
            ancestry.order.push((*hash).to_owned());
            ancestry.commits.insert((*hash).to_owned(), node);
        }
        ancestry
    }

    /// Returns the hash of the tip.
    pub(crate) fn tip(&self) -> Option<&str> {
        self.order.first().map(String::as_str)
    }

    /// Returns the date of the commit `hash`, which must be one of these.
    pub(crate) fn date_of(&self, hash: &str) -> Timestamp {
        self.commits[hash].date
    }

    /// Returns the commits whose dates pass `test`, and that no other such commit descends from.
    pub(crate) fn list_newest(&self, test: impl Fn(Timestamp) -> bool) -> Vec<&str> {
        let mut newest = Vec::new();
        let mut covered = BTreeSet::new();
        for hash in &self.order {
            let node = &self.commits[hash];
            if !covered.contains(hash) && test(node.date) {
                newest.push(hash.as_str());
                covered.insert(hash);
            }
            if covered.contains(hash) {
                covered.extend(&node.parents);
            }
        }
        newest
    }

    /// Returns the commits that descend from `ancestor`.
    pub(crate) fn list_descendants<'a>(&'a self, ancestor: &str) -> BTreeSet<&'a str> {
        let mut descendants = BTreeSet::new();
        for hash in self.order.iter().rev() {
            let mut parents = self.commits[hash].parents.iter();
            if parents.any(|parent| parent == ancestor || descendants.contains(parent.as_str())) {
                descendants.insert(hash.as_str());
            }
        }
        descendants
    }

    /// Returns those parents of the commit `hash` that are among these commits.
    pub(crate) fn list_parents(&self, hash: &str) -> Vec<&str> {
        let parents = self.commits[hash].parents.iter();
        let known = parents.filter(|parent| self.commits.contains_key(*parent));
        known.map(String::as_str).collect()
    }

    /// Returns the commit `hash`, its first parent, and so on.
    pub(crate) fn list_line<'a>(&'a self, hash: &'a str) -> Vec<&'a str> {
        let first_parent = |hash: &&str| self.list_parents(hash).first().copied();
        std::iter::successors(Some(hash), first_parent).collect()
    }
}

/// Returns whether a branch or a tag of the bare repository `copy` has ever had the commit `hash`.
pub(crate) fn has_commit(copy: &Path, hash: &str) -> bool {
    let arguments = ["cat-file", "-e", hash];
    Git::local(copy).read(&arguments, LOCAL_LIMIT).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_commits_by_a_date_are_found_on_every_parent() {
        // `rebased` was written early and committed late.
        let ancestry = Ancestry::parse(
            "merge 90 90 notes rebased\nrebased 30 80 work\nwork 20 20 base\nnotes 40 40 root\n",
        );
        let newest = |limit| ancestry.list_newest(|date| date.as_second() <= limit);

        assert_eq!(newest(100), ["merge"]);
        assert_eq!(newest(50), ["rebased", "notes"]);
        assert_eq!(newest(25), ["work"]);
        assert_eq!(
            ancestry.list_descendants("base"),
            ["merge", "rebased", "work"].into()
        );
    }
}
