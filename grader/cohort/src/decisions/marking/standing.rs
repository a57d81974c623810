//! Separates the entries on the work that counts from the entries on other work, and decides how
//! far each criterion is marked.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use super::tally::{Assessment, Rules, Tally};
use super::views::{CriterionMarks, Stage};
use crate::class::marker_files::entry::{Action, Entry, History, Remark};
use crate::class::work_comparison::WorkComparer;
use crate::decisions::manual_criterion::ManualCriterion;
use crate::{Class, CohortError, Student};
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::points::Points;

/// The hand marks of one student, as they stand for one upload: the *current* upload.
pub(crate) struct Standing<'a> {
    /// The class directory, for the commands that messages advise.
    pub(super) dir: PathBuf,
    pub(super) rules: &'a Rules,
    pub(super) history: &'a History,
    /// The version of the current upload.
    pub(super) version: String,
    /// The entries on the files of the current upload, by exercise.
    pub(super) current: BTreeMap<&'a ExerciseId, Tally<'a>>,
    /// The entries that were made on other work than the current upload has. There is one group for
    /// each exercise and each version of its files. The newest group is first.
    pub(super) other_work: Vec<OtherWork<'a>>,
}

/// The entries on one exercise that were made for other files than the current upload has.
pub(super) struct OtherWork<'a> {
    pub(super) exercise: &'a ExerciseId,
    /// The version of an upload that has the files which these entries were made for.
    pub(super) version: &'a str,
    /// The number of the student's last attempt with that version, if they have such an attempt.
    pub(super) attempt: Option<usize>,
    pub(super) tally: Tally<'a>,
}

impl<'a> Standing<'a> {
    /// Sorts `history`, all markers' entries about `student`, into `current` and `other_work`.
    /// `version` identifies the current upload. `rules` has the class's manual criteria and
    /// deductions.
    ///
    /// An entry is current if the upload that its marker saw has the same text files for the
    /// entry's exercise. The other entries are grouped by the files that they were made for.
    pub(super) fn new(
        class: &Class,
        rules: &'a Rules,
        student: &Student,
        history: &'a History,
        version: &str,
    ) -> Result<Self, CohortError> {
        let mut standing = Self {
            dir: class.absolute_dir(),
            rules,
            history,
            version: version.to_owned(),
            current: BTreeMap::new(),
            other_work: Vec::new(),
        };

        let mut comparer = WorkComparer::new(class);
        for entry in &history.entries {
            if comparer.is_unchanged(Some(&entry.exercise), &[&entry.version], version)? {
                let tally = standing.current.entry(&entry.exercise).or_default();
                tally.entries.push(entry);
            } else {
                standing.add_to_other_work(entry, &mut comparer)?;
            }
        }

        // Find the number of the student's last attempt that has each group's files.
        for group in &mut standing.other_work {
            let mut attempts = student.attempts.iter();
            let index =
                attempts.rposition(|it| class.state.upload_of(it).has_version(group.version));
            group.attempt = index.map(|index| index + 1);
        }

        // Put the newest group first. Markers' clocks may differ, so the order of the attempts
        // decides before the times of the entries.
        standing.other_work.sort_by_key(|group| {
            let times = group.tally.entries.iter().map(|entry| entry.time);
            (group.attempt, times.max())
        });
        standing.other_work.reverse();
        Ok(standing)
    }

    /// Adds `entry` to the group in `self.other_work` that is on the same files, or to a new group.
    fn add_to_other_work(
        &mut self,
        entry: &'a Entry,
        comparer: &mut WorkComparer<'_>,
    ) -> Result<(), CohortError> {
        let exercise = &entry.exercise;
        for group in &mut self.other_work {
            if group.exercise == exercise
                && comparer.is_unchanged(Some(exercise), &[&entry.version], group.version)?
            {
                group.tally.entries.push(entry);
                return Ok(());
            }
        }

        self.other_work.push(OtherWork {
            exercise,
            version: &entry.version,
            attempt: None,
            tally: Tally {
                entries: vec![entry],
            },
        });
        Ok(())
    }

    /// Compares all markers' points for `criterion` on the current upload. Returns each marker's
    /// points, the stage that marking has reached, and the agreed points if there are any.
    pub(super) fn criterion_marks(&self, criterion: &ManualCriterion) -> CriterionMarks {
        let mut given = Vec::new();
        let mut distinct_points = BTreeSet::new();
        let mut first_obstacle = None;

        // An assessment is one marker's starting points and deductions. An obstacle is a reason why
        // an assessment gives no points, such as a changed maximum.
        for assessment in self.current_assessments(criterion) {
            given.push(assessment.describe(criterion, self.rules));
            if assessment.is_overruled() {
                continue;
            }
            match assessment.points(criterion, self.rules) {
                Ok(points) => {
                    distinct_points.insert(points);
                }
                Err(obstacle) => {
                    first_obstacle.get_or_insert(obstacle);
                }
            }
        }

        // An unreadable line may hold different points for any criterion, so every criterion then
        // counts as disputed.
        let is_disputed = distinct_points.len() > 1 || !self.history.problems.is_empty();
        let mut other_work = self.other_work.iter();
        let stage = if is_disputed {
            Stage::Disputed
        } else if let Some(obstacle) = first_obstacle {
            obstacle.stage()
        } else if other_work.any(|group| self.has_waiting_points_for(group, criterion)) {
            Stage::Outdated
        } else if distinct_points.len() == 1 {
            Stage::Marked
        } else {
            Stage::Unmarked
        };

        let points = distinct_points.pop_first();
        CriterionMarks {
            stage,
            points: points.filter(|_| stage == Stage::Marked),
            given,
        }
    }

    /// Returns each marker's assessment of `criterion` on the current upload. An assessment is one
    /// marker's starting points and deductions.
    pub(super) fn current_assessments(&self, criterion: &ManualCriterion) -> Vec<Assessment<'a>> {
        match self.current.get(&criterion.exercise) {
            Some(tally) => tally.assessments(&criterion.id),
            None => Vec::new(),
        }
    }

    /// Returns the comments on the current upload, for all exercises.
    pub(super) fn current_comments(&self) -> Vec<(&'a Entry, &'a Remark)> {
        self.current.values().flat_map(Tally::comments).collect()
    }

    /// Returns the points for `criterion` on which all markers agree, with the one marker's
    /// assessment (starting points and deductions) that explains the points in the report.
    pub(super) fn agreed(&self, criterion: &ManualCriterion) -> Option<(Assessment<'a>, Points)> {
        let tally = self.current.get(&criterion.exercise)?;
        tally.agreed(criterion, self.rules)
    }

    /// Returns the comments in `group`, the entries on other work, that a marker must still carry
    /// over to the current upload or dismiss.
    pub(super) fn waiting_comments(&self, group: &OtherWork<'a>) -> Vec<(&'a Entry, &'a Remark)> {
        let mut comments = group.tally.comments();
        comments.retain(|(entry, _)| !self.is_reviewed(entry));
        comments
    }

    /// Returns the entries in `group` that give points for `criterion` on other work, and that
    /// nobody has carried over to the current upload or dismissed.
    pub(super) fn unreviewed_points(
        &self,
        group: &OtherWork<'a>,
        criterion: &ManualCriterion,
    ) -> Vec<&'a Entry> {
        if *group.exercise != criterion.exercise {
            return Vec::new();
        }
        let assessments = group.tally.assessments(&criterion.id).into_iter();
        let entries = assessments.flat_map(|assessment| assessment.entries);
        entries.filter(|entry| !self.is_reviewed(entry)).collect()
    }

    /// Returns whether the points for `criterion` in `group` wait, because the current upload has
    /// no points to take their place. The criterion then gives no points.
    fn has_waiting_points_for(&self, group: &OtherWork<'a>, criterion: &ManualCriterion) -> bool {
        let is_unmarked = self.current_assessments(criterion).is_empty();
        is_unmarked && !self.unreviewed_points(group, criterion).is_empty()
    }

    /// Returns whether the points for any criterion in `group` wait.
    pub(super) fn has_waiting_points(&self, group: &OtherWork<'a>) -> bool {
        let mut criteria = self.rules.criteria.iter();
        criteria.any(|criterion| self.has_waiting_points_for(group, criterion))
    }

    /// Returns whether a marker must still deal with `group`, the entries on other work: the group
    /// has points or comments that wait.
    pub(super) fn is_open(&self, group: &OtherWork<'a>) -> bool {
        !self.waiting_comments(group).is_empty() || self.has_waiting_points(group)
    }

    /// Returns whether a marker has carried `entry` over to newer work or dismissed the entry, and
    /// has not taken that back.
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

    /// Returns the text of the deduction that `remark` applies, if any, followed by the remark's
    /// own text. A deleted deduction has no text, so the result may be empty.
    pub(super) fn text_with_deduction(&self, remark: &Remark) -> String {
        let id = remark.deduction.as_deref();
        let deduction = id.and_then(|id| self.rules.deductions.get(id));
        match deduction.filter(|deduction| !deduction.is_deleted) {
            Some(deduction) if remark.text.is_empty() => deduction.text.clone(),
            Some(deduction) => format!("{}\n\n{}", deduction.text, remark.text),
            None => remark.text.clone(),
        }
    }

    /// Returns the manual criterion of `exercise` that has this `id`.
    pub(super) fn find_criterion(
        &self,
        exercise: &ExerciseId,
        id: &CriterionId,
    ) -> Option<&'a ManualCriterion> {
        let mut criteria = self.rules.criteria.iter();
        criteria.find(|criterion| criterion.exercise == *exercise && criterion.id == *id)
    }
}
