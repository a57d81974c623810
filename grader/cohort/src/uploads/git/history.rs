//! Remembers the tips that collections have found in one repository.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::REPORT_BRANCH;
use crate::disk::storage::Format;
use moulinette_model::rules::Reference;

/// The ending with which git lists the commit of an annotated tag.
const PEELED: &str = "^{}";

/// The tips that one repository has had. Its copy keeps their commits, even after a forced push.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct History {
    format: Format,
    /// The collections that found a change, oldest first.
    pub(crate) collections: Vec<Collection>,
}

/// A collection that found other tips than the previous one.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Collection {
    /// The time of the previous collection, which lacked the change.
    pub(crate) lacked_at: Option<Timestamp>,
    pub(crate) found_at: Timestamp,
    pub(crate) tips: Tips,
}

/// The last commits of a repository's branches, and the commits of its tags.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Tips {
    /// The hash that `HEAD` has, unless the default branch does not exist.
    pub(super) head: Option<String>,
    /// The hash of each branch, by name.
    pub(crate) branches: BTreeMap<String, String>,
    /// The hash of each tag, by name. Is `None` if the collection did not look at tags.
    #[serde(default)]
    pub(crate) tags: Option<BTreeMap<String, String>>,
}

/// A commit that was collected.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Commit {
    pub(crate) hash: String,
    /// The time of the collection that found the commit.
    pub(crate) found_at: Timestamp,
}

impl Tips {
    /// Reads the output of `git ls-remote` or `git show-ref`. `head` is the name under which it lists
    /// `HEAD`, and the folders `heads` and `tags` are below `prefix`.
    pub(super) fn parse(listing: &str, head: &str, prefix: &str) -> Self {
        let mut tips = Self::default();
        let mut tags = BTreeMap::new();
        for (hash, name) in listing
            .lines()
            .filter_map(|line| line.split_once(['\t', ' ']))
        {
            let hash = hash.to_owned();
            match name.strip_prefix(prefix).and_then(|it| it.split_once('/')) {
                _ if name == head => tips.head = Some(hash),
                Some(("heads", branch)) => drop(tips.branches.insert(branch.to_owned(), hash)),
                // The line with a tag's commit follows that of the tag.
                Some(("tags", tag)) => {
                    drop(tags.insert(tag.trim_end_matches(PEELED).to_owned(), hash));
                }
                _ => {}
            }
        }
        tips.tags = Some(tags);

        // A server may make the first branch that it gets its default branch.
        let reports = tips.branches.remove(REPORT_BRANCH);
        tips.head.take_if(|head| Some(&*head) == reports.as_ref());
        tips
    }

    /// Returns the hash that `reference` has.
    pub(crate) fn find(&self, reference: &Reference) -> Option<&String> {
        match reference {
            Reference::DefaultBranch => self.of_default_branch(),
            Reference::Branch(name) => self.branches.get(name),
            Reference::Tag(name) => self.tags.as_ref()?.get(name),
        }
    }

    /// Returns all branches and tags.
    pub(crate) fn list_references(&self) -> BTreeSet<Reference> {
        let branches = self.branches.keys().cloned().map(Reference::Branch);
        let tags = self.tags.iter().flat_map(BTreeMap::keys).cloned();
        branches.chain(tags.map(Reference::Tag)).collect()
    }

    /// Returns the hash of any branch or tag, unless the repository is empty.
    pub(super) fn find_any(&self) -> Option<&String> {
        let tags = self.tags.iter().flat_map(BTreeMap::values);
        self.branches.values().chain(tags).chain(&self.head).next()
    }

    /// Returns the last commit of the default branch. A server may expect `master` where the student
    /// has pushed `main`, so a single branch serves too.
    fn of_default_branch(&self) -> Option<&String> {
        let only_branch = self
            .branches
            .values()
            .next()
            .filter(|_| self.branches.len() == 1);
        self.head.as_ref().or(only_branch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tag_has_its_commit_and_the_reports_are_no_branch() {
        let listing = format!(
            "r\tHEAD\na\trefs/heads/week/1\nr\trefs/heads/{REPORT_BRANCH}\n\
             t\trefs/tags/v1\nb\trefs/tags/v1^{{}}\n"
        );
        let tips = Tips::parse(&listing, "HEAD", "refs/");

        let references = Vec::from_iter(tips.list_references());
        let hashes = Vec::from_iter(references.iter().filter_map(|it| tips.find(it)));
        assert_eq!(hashes, ["a", "b"]);
        assert_eq!(tips.find(&Reference::DefaultBranch).unwrap(), "a");
    }
}
