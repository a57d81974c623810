//! Finds the commits of one branch or tag that may count: its tip at the due time, and its later tips.

use std::collections::BTreeSet;
use std::rc::Rc;

use jiff::Timestamp;

use super::reading::{ReadError, Reader, Reading};
use super::timeline::Push;
use crate::class::collected::Rank;
use crate::class::deadline::Deadline;
use crate::uploads::git::Ancestry;

/// The places, among the commits of one push, of its last commits on time and of its late commits.
const ON_TIME: usize = usize::MAX - 1;
const LATE: usize = usize::MAX;

/// A commit with work, and the time from which its branch or tag had it.
#[derive(Clone)]
pub(super) struct Candidate {
    pub(super) reading: Rc<Reading>,
    pub(super) rank: Rank,
    pub(super) time: Timestamp,
    pub(super) found_at: Timestamp,
    /// Whether a collection has seen the commit as the tip, and not only among its ancestors.
    pub(super) is_tip: bool,
}

/// The commits of one branch or tag that have work.
#[derive(Default)]
pub(super) struct Candidates {
    /// The tip before a gap around the due time, if a commit from the gap has probably replaced it.
    pub(super) replaced: Option<Candidate>,
    /// The other commits from that gap that are dated on time, oldest first. One of them was the tip at
    /// the due time, if the later ones were pushed late.
    pub(super) earlier: Vec<Candidate>,
    /// The tip at the due time. A gap between the collections can leave several commits open.
    pub(super) on_time: Vec<Candidate>,
    /// The later tips that have changed the graded files and can earn points, oldest first.
    pub(super) late: Vec<Candidate>,
}

/// Searches the pushes to one branch or tag.
pub(super) struct Search<'a> {
    pub(super) reader: &'a Reader<'a>,
    pub(super) deadline: &'a Deadline<'a>,
    /// Whether the ancestors of a tip may have been tips too, which holds for a branch but not for a tag.
    pub(super) grows: bool,
    /// Whether to fill in [`Candidates::earlier`].
    pub(super) doubts_dates: bool,
    /// The reasons why commits could not be read.
    pub(super) errors: &'a mut Vec<ReadError>,
}

impl Search<'_> {
    /// Returns the candidates among `pushes`, which are in order.
    pub(super) fn find(&mut self, pushes: &[Push<'_>]) -> Candidates {
        let mut candidates = Candidates::default();
        let count = pushes.partition_point(|push| push.may_be_on_time(self.deadline));
        let (early, mut late) = pushes.split_at(count);

        if let Some((last, earlier)) = early.split_last() {
            let latest = self.deadline.find_latest_push(last.found_at);
            if self.deadline.is_met_by(latest) {
                candidates.on_time.extend(self.read_tip(last));
            } else {
                self.add_from_gap(last, earlier.last(), &mut candidates);
                late = &pushes[count - 1..];
            }
        }

        for push in late {
            self.add_late(push, &mut candidates);
        }
        candidates
    }

    /// Returns the tip of `push`, if it has work.
    pub(super) fn read_tip(&mut self, push: &Push<'_>) -> Option<Candidate> {
        let ancestry = self.read_ancestry(push);
        self.read(push, &ancestry, ancestry.tip()?)
    }

    /// Adds the commits that may have been the tip at the due time, which lies between the two
    /// collections of `push`. `earlier` is the push before it.
    fn add_from_gap(
        &mut self,
        push: &Push<'_>,
        earlier: Option<&Push<'_>>,
        candidates: &mut Candidates,
    ) {
        let ancestry = self.read_ancestry(push);
        let deadline = self.deadline;
        let newest = self.list_newest(push, &ancestry, |time| deadline.is_met_by(time));
        for hash in &newest {
            candidates.on_time.extend(self.read(push, &ancestry, hash));
        }

        if self.doubts_dates && self.grows {
            candidates.earlier = self.list_earlier(push, &ancestry, &candidates.on_time);
        }

        let Some(mut known) = earlier.and_then(|earlier| self.read_tip(earlier)) else {
            return;
        };
        let descendants = ancestry.list_descendants(&known.reading.hash);
        let is_rewritten = descendants.is_empty() && !newest.is_empty();
        if is_rewritten || newest.iter().any(|hash| descendants.contains(hash)) {
            candidates.replaced = Some(known);
            return;
        }

        // A commit beside the known tip came with a later merge, and may never have been the tip.
        known.rank = (push.position, ON_TIME);
        candidates.on_time.insert(0, known);
    }

    /// Returns the commits of `push` that are dated on time, and have other sources than the `newest`
    /// such commits. Of several with the same sources, only the last is returned.
    fn list_earlier(
        &mut self,
        push: &Push<'_>,
        ancestry: &Ancestry,
        newest: &[Candidate],
    ) -> Vec<Candidate> {
        let folders = BTreeSet::from_iter(newest.iter().flat_map(|it| it.reading.list_folders()));
        let Some(tip) = ancestry.tip().filter(|_| !folders.is_empty()) else {
            return Vec::new();
        };

        let changes = ancestry.list_changes(push.copy, push.previous_tip, &folders);
        let changes = changes.map_err(|error| self.errors.push(ReadError::of_git(tip, error)));

        let mut earlier: Vec<Candidate> = Vec::new();
        for (place, hash) in changes.unwrap_or_default().into_iter().enumerate() {
            let time = push.find_time(ancestry.date_of(hash), self.deadline);
            if self.deadline.is_met_by(time)
                && let Some(candidate) = self.read(push, ancestry, hash)
            {
                let rank = (push.position, place);
                earlier.retain(|it| it.reading.sources != candidate.reading.sources);
                earlier.push(Candidate { rank, ..candidate });
            }
        }

        earlier.retain(|it| {
            newest
                .iter()
                .all(|new| new.reading.sources != it.reading.sources)
        });
        earlier
    }

    /// Adds the last work of `push` that can earn points, unless the branch had that work before.
    fn add_late(&mut self, push: &Push<'_>, candidates: &mut Candidates) {
        let deadline = self.deadline;
        if push.lacked_at.is_some_and(|it| deadline.is_closed_at(it)) {
            return;
        }

        let ancestry = self.read_ancestry(push);
        for hash in self.list_newest(push, &ancestry, |time| !deadline.is_closed_at(time)) {
            let Some(candidate) = self.read(push, &ancestry, hash) else {
                continue;
            };

            let previous = match candidates.late.last() {
                Some(last) => std::slice::from_ref(last),
                None => &candidates.on_time,
            };
            let files = &candidate.reading.exercise_files;
            if previous
                .iter()
                .any(|it| it.reading.exercise_files == *files)
            {
                continue;
            }

            let origin = self.find_origin(push, &ancestry, candidate);
            candidates.late.push(Candidate {
                rank: (push.position, LATE),
                ..origin
            });
        }
    }

    /// Returns the newest commits of `push` whose times pass `test`.
    fn list_newest<'a>(
        &self,
        push: &Push<'_>,
        ancestry: &'a Ancestry,
        test: impl Fn(Timestamp) -> bool,
    ) -> Vec<&'a str> {
        let mut newest = ancestry.list_newest(|date| test(push.find_time(date, self.deadline)));
        newest.retain(|&hash| self.grows || Some(hash) == ancestry.tip());
        newest
    }

    /// Returns the late commit of `push` that brought the work of `candidate`, so that later commits
    /// on other exercises do not make that work later.
    fn find_origin(
        &mut self,
        push: &Push<'_>,
        ancestry: &Ancestry,
        mut candidate: Candidate,
    ) -> Candidate {
        let deadline = self.deadline;
        let reader = self.reader;
        let files = candidate.reading.exercise_files.clone();
        let has_work = |hash: &&str| {
            let time = push.find_time(ancestry.date_of(hash), deadline);
            let has_files = |reading: Rc<Reading>| reading.exercise_files == files;
            !deadline.is_met_by(time) && reader.read(push.copy, hash).is_ok_and(has_files)
        };

        // With a collection on each day, no other commit could be less late.
        let fewest_days = push
            .lacked_at
            .map_or(0, |it| deadline.count_days(it))
            .max(1);
        while self.grows && deadline.count_days(candidate.time) > fewest_days {
            let parents = ancestry.list_parents(&candidate.reading.hash);
            let Some(parent) = parents.into_iter().find(has_work) else {
                break;
            };

            // A binary search reads few commits. Whichever commit it ends on has the same work.
            let line = ancestry.list_line(parent);
            let oldest = line[line[1..].partition_point(has_work)];
            let Some(origin) = self.read(push, ancestry, oldest) else {
                break;
            };
            candidate = Candidate {
                is_tip: candidate.is_tip,
                time: origin.time.min(candidate.time),
                ..origin
            };
        }
        candidate
    }

    fn read_ancestry(&mut self, push: &Push<'_>) -> Ancestry {
        let Some(tip) = push.tip else {
            return Ancestry::default();
        };
        Ancestry::read(push.copy, tip, push.previous_tip).unwrap_or_else(|error| {
            self.errors.push(ReadError::of_git(tip, error));
            Ancestry::default()
        })
    }

    /// Returns the commit `hash` of `push`, if it has work.
    fn read(&mut self, push: &Push<'_>, ancestry: &Ancestry, hash: &str) -> Option<Candidate> {
        let result = self.reader.read(push.copy, hash);
        let reading = result.map_err(|error| self.errors.push(error)).ok()?;

        reading.has_work.then(|| Candidate {
            reading,
            rank: (push.position, ON_TIME),
            time: push.find_time(ancestry.date_of(hash), self.deadline),
            found_at: push.found_at,
            is_tip: Some(hash) == ancestry.tip(),
        })
    }
}
