//! Puts the collections of a repository in order, and finds the pushes to each branch and tag.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use jiff::Timestamp;

use crate::CohortError;
use crate::class::deadline::Deadline;
use crate::uploads::git::{Collection, Log, Store};
use moulinette_model::rules::Reference;

/// The collections of one repository, under its present and its earlier addresses.
pub(super) struct Timeline {
    /// Each collection, oldest first, with the bare copy that has its commits.
    collections: Vec<(Collection, PathBuf)>,
}

/// A change of one branch or tag, which happened between two collections.
#[derive(Clone, Copy)]
pub(super) struct Push<'a> {
    pub(super) copy: &'a Path,
    /// The new tip, unless the branch or tag was deleted.
    pub(super) tip: Option<&'a str>,
    pub(super) previous_tip: Option<&'a str>,
    /// The place of the collection that found the push, from 0.
    pub(super) position: usize,
    /// The time of the last collection that lacked the push.
    pub(super) lacked_at: Option<Timestamp>,
    pub(super) found_at: Timestamp,
}

impl Timeline {
    /// Reads the collections of `addresses`, which one repository has had in this order.
    pub(super) fn read(store: &Store, log: &Log, addresses: &[&str]) -> Result<Self, CohortError> {
        let mut timeline = Self {
            collections: Vec::new(),
        };
        let mut last_visit = None;
        for &address in addresses {
            let mut collections = store.read_history(address)?.collections;
            if let Some(first) = collections.first_mut() {
                // Another student's line may still have the old address.
                timeline
                    .collections
                    .retain(|(it, _)| it.found_at <= first.found_at);
                first.lacked_at = last_visit.min(Some(first.found_at));
            }

            let copy = store.locate_copy(address);
            let located = collections.into_iter().map(|it| (it, copy.clone()));
            timeline.collections.extend(located);
            last_visit = log.repositories.get(address).and_then(|it| it.collected_at);
        }
        Ok(timeline)
    }

    /// Returns the number of collections.
    pub(super) fn count(&self) -> usize {
        self.collections.len()
    }

    /// Returns the number of collections that may have found work which can earn points.
    pub(super) fn count_open(&self, deadline: &Deadline<'_>) -> usize {
        let is_open = |it: &Collection| !it.lacked_at.is_some_and(|it| deadline.is_closed_at(it));
        self.collections.partition_point(|(it, _)| is_open(it))
    }

    /// Returns whether the repository has several branches, and its server names none as the default.
    pub(super) fn lacks_default_branch(&self) -> bool {
        self.collections.last().is_some_and(|(last, _)| {
            last.tips.find(&Reference::DefaultBranch).is_none() && !last.tips.branches.is_empty()
        })
    }

    /// Returns all branches and tags that the repository has had.
    pub(super) fn list_references(&self) -> BTreeSet<Reference> {
        let collections = self.collections.iter();
        collections
            .flat_map(|(it, _)| it.tips.list_references())
            .collect()
    }

    /// Returns whether `other` has always had the same tip as `reference`.
    pub(super) fn is_same(&self, reference: &Reference, other: &Reference) -> bool {
        let mut all_tips = self.collections.iter().map(|(it, _)| &it.tips);
        all_tips.all(|tips| tips.find(reference) == tips.find(other))
    }

    /// Returns the pushes to `reference`, oldest first.
    pub(super) fn list_pushes(&self, reference: &Reference) -> Vec<Push<'_>> {
        let mut pushes = Vec::new();
        let mut previous_tip = None;
        let mut has_looked = true;
        for (position, (collection, copy)) in self.collections.iter().enumerate() {
            let tip = collection.tips.find(reference).map(String::as_str);
            if tip != previous_tip {
                pushes.push(Push {
                    copy,
                    tip,
                    previous_tip,
                    position,
                    lacked_at: collection.lacked_at.filter(|_| has_looked),
                    found_at: collection.found_at,
                });
            }
            previous_tip = tip;
            has_looked = collection.tips.tags.is_some() || !matches!(reference, Reference::Tag(_));
        }
        pushes
    }
}

impl Push<'_> {
    /// Returns whether the push may have come before the due time.
    pub(super) fn may_be_on_time(&self, deadline: &Deadline<'_>) -> bool {
        self.lacked_at.is_none_or(|time| deadline.is_met_by(time))
    }

    /// Returns the time of this push, if it brought a commit with this `date`.
    ///
    /// The date counts as far as the two collections allow. A date after the collection that found
    /// the commit is false, and so says nothing.
    pub(super) fn find_time(&self, date: Timestamp, deadline: &Deadline<'_>) -> Timestamp {
        let claimed = if date > self.found_at {
            deadline.bring_forward(self.found_at)
        } else {
            date
        };

        let latest = deadline.find_latest_push(self.found_at);
        let is_on_later_day = deadline.count_days(claimed) > deadline.count_days(latest);
        let tolerated = latest.max(deadline.bring_forward(claimed));
        let time = if is_on_later_day { tolerated } else { claimed };
        self.lacked_at.map_or(time, |earliest| time.max(earliest))
    }
}
