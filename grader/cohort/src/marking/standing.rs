//! Sorts the entries about a student into those on the work that counts and those on other work,
//! and decides the stage of each criterion.

use std::collections::{BTreeMap, BTreeSet};

use super::entry::{Action, Entry, Remark};
use super::logs::History;
use super::tally::{Rules, Tally, Verdict};
use super::{CriterionMarks, ManualCriterion, Stage};
use crate::Class;
use moulinette_model::adjustment::HandMarks;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

/// The state of the markers' work on one upload of one student.
pub(crate) struct Standing<'a> {
    pub(super) rules: &'a Rules,
    pub(super) history: &'a History,
    /// The entries on the files of this upload, by exercise.
    pub(super) current: BTreeMap<&'a ExerciseId, Tally<'a>>,
    /// The entries on each other version of an exercise, the newest first.
    pub(super) earlier: Vec<Superseded<'a>>,
}

/// The entries on files that an exercise no longer has.
pub(super) struct Superseded<'a> {
    pub exercise: &'a ExerciseId,
    /// The version of an upload that has those files.
    pub upload: &'a str,
    pub tally: Tally<'a>,
}

impl<'a> Standing<'a> {
    /// Sorts `history` for the upload with this [`version`](crate::files::version).
    ///
    /// An entry counts if its upload has the same text files for its exercise. The files of an
    /// upload that the class lacks are the same as no others.
    pub fn new(class: &Class, rules: &'a Rules, history: &'a History, version: &str) -> Self {
        let mut versions: BTreeSet<&str> = history.entries.iter().map(|it| &*it.upload).collect();
        versions.insert(version);
        let mut files = BTreeMap::new();
        if versions.len() > 1 {
            files.extend(versions.into_iter().map(|it| (it, class.files(it).ok())));
        }
        let is_same = |first: &str, second: &str, exercise: &ExerciseId| {
            let texts = |version: &str| Some(&files.get(version)?.as_ref()?.get(exercise)?.texts);
            first == second || texts(first).is_some_and(|it| texts(second) == Some(it))
        };

        let mut current: BTreeMap<&ExerciseId, Tally<'_>> = BTreeMap::new();
        let mut earlier: Vec<Superseded<'_>> = Vec::new();
        for entry in &history.entries {
            let exercise = &entry.exercise;
            if is_same(&entry.upload, version, exercise) {
                current.entry(exercise).or_default().entries.push(entry);
                continue;
            }

            let known = earlier.iter_mut().find(|group| {
                group.exercise == exercise && is_same(group.upload, &entry.upload, exercise)
            });
            match known {
                Some(group) => group.tally.entries.push(entry),
                None => earlier.push(Superseded {
                    exercise,
                    upload: &entry.upload,
                    tally: Tally {
                        entries: vec![entry],
                    },
                }),
            }
        }
        earlier.sort_by_key(|group| group.tally.entries.iter().map(|entry| entry.time).max());
        earlier.reverse();

        Self {
            rules,
            history,
            current,
            earlier,
        }
    }

    /// Returns the markers' points for `criterion`, and compares them with those of the `sheet`.
    pub(super) fn judge(&self, criterion: &ManualCriterion, sheet: &HandMarks) -> CriterionMarks {
        let sheet = sheet
            .get(&criterion.exercise)
            .and_then(|marks| Some(marks.get(&criterion.id)?.points));
        let tally = self.current.get(&criterion.exercise);
        let verdicts = tally.map(|tally| tally.verdicts(&criterion.id));

        let mut given = Vec::new();
        let mut distinct = BTreeSet::from_iter(sheet);
        let mut obstacles = Vec::new();
        for (marker, verdict) in verdicts.unwrap_or_default() {
            given.push(verdict.describe(marker, criterion, self.rules));
            match verdict.points(criterion, self.rules) {
                _ if verdict.is_overruled() => {}
                Ok(points) => drop(distinct.insert(points)),
                Err(obstacle) => obstacles.push(obstacle.stage()),
            }
        }

        let has_earlier_points = || {
            let mut groups = self.earlier.iter();
            groups.any(|group| self.has_open_points(group, criterion))
        };
        let stage = match (obstacles.first(), distinct.len()) {
            _ if !self.history.problems.is_empty() => Stage::Disputed,
            (_, 2..) => Stage::Disputed,
            (Some(&stage), _) => stage,
            (None, 1) => Stage::Marked,
            (None, _) if has_earlier_points() => Stage::Outdated,
            (None, _) => Stage::Unmarked,
        };
        let points = distinct.pop_first().filter(|_| stage == Stage::Marked);
        CriterionMarks {
            stage,
            points,
            given,
            sheet,
            sheet_comment: String::new(),
        }
    }

    /// Returns the verdict on the present work that all markers agree with, and its points.
    pub(super) fn agreed(&self, criterion: &ManualCriterion) -> Option<(Verdict<'a>, Points)> {
        self.current
            .get(&criterion.exercise)?
            .agreed(criterion, self.rules)
    }

    /// Returns the comments of `group` that nobody has carried over or dismissed.
    pub(super) fn open_comments(&self, group: &Superseded<'a>) -> Vec<(&'a Entry, &'a Remark)> {
        let mut comments = group.tally.comments();
        comments.retain(|(entry, _)| !self.is_reviewed(entry));
        comments
    }

    /// Returns whether `group` has points for `criterion` that nobody has carried over or dismissed.
    pub(super) fn has_open_points(
        &self,
        group: &Superseded<'a>,
        criterion: &ManualCriterion,
    ) -> bool {
        let verdicts = group.tally.verdicts(&criterion.id);
        let mut entries = verdicts.values().flat_map(|verdict| &verdict.entries);
        *group.exercise == criterion.exercise && entries.any(|entry| !self.is_reviewed(entry))
    }

    /// Returns whether `group` has comments to deal with, or points that are still needed.
    pub(super) fn is_open(&self, group: &Superseded<'a>, sheet: &HandMarks) -> bool {
        let is_needed = |criterion: &ManualCriterion| {
            self.has_open_points(group, criterion)
                && self.judge(criterion, sheet).stage == Stage::Outdated
        };
        !self.open_comments(group).is_empty() || self.rules.criteria.iter().any(is_needed)
    }

    pub(super) fn is_reviewed(&self, entry: &Entry) -> bool {
        let reference = entry.reference();
        self.history.entries.iter().any(|other| {
            let is_review = matches!(other.action, Action::Review);
            is_review && other.replaces.contains(&reference) && !self.is_reopened(other)
        })
    }

    fn is_reopened(&self, review: &Entry) -> bool {
        let reference = review.reference();
        let mut entries = self.history.entries.iter();
        entries.any(|it| matches!(it.action, Action::Reopen) && it.replaces.contains(&reference))
    }
}
