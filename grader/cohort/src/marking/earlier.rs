//! Shows the marks on work that a resubmission has replaced, and carries them over.

use std::collections::{BTreeMap, BTreeSet};

use super::lines;
use super::standing::{OtherWork, Standing};
use super::views::{Comment, Earlier, FileChange, Stage};
use crate::files::Texts;
use crate::manual_criterion::ManualCriterion;
use crate::marker_files::entry::{Action, MarkerName, Remark};
use crate::{Class, storage};
use moulinette_model::comment::Place;
use moulinette_model::ids::ExerciseId;

/// The text files of one exercise in an upload that was marked, and in the current upload.
struct Resubmission {
    old: Texts,
    new: Texts,
}

impl Resubmission {
    /// Reads the files that `group` was made for, and the files of the `current_version`. An upload
    /// that the class lacks counts as having no files.
    fn read(class: &Class, group: &OtherWork<'_>, current_version: &str) -> Self {
        let read = |version: &str| {
            let mut files = class.files(version).unwrap_or_default();
            files.remove(group.exercise).unwrap_or_default().texts
        };
        Self {
            old: read(group.version),
            new: read(current_version),
        }
    }

    /// Returns where the lines of `place` are in the new files, or `None` if their file is gone.
    fn follow(&self, place: Option<&Place>) -> Option<Place> {
        let place = place?;
        let old_text = self.old.get(&place.file)?;

        // A file that was only renamed keeps its comments.
        let find_renamed = || self.new.iter().find(|(_, text)| *text == old_text);
        let (file, new_text) = self.new.get_key_value(&place.file).or_else(find_renamed)?;

        let line = lines::follow(old_text, new_text, place.line);
        let end_line = lines::follow(old_text, new_text, place.end_line);
        Some(Place {
            file: file.clone(),
            line,
            end_line: end_line.max(line),
        })
    }

    /// Returns a diff for each file that was added, changed or removed.
    fn changes(&self) -> Vec<FileChange> {
        let paths: BTreeSet<&String> = self.old.keys().chain(self.new.keys()).collect();

        let mut changes = Vec::new();
        for path in paths {
            let old_text = self.old.get(path).map(String::as_str);
            let new_text = self.new.get(path).map(String::as_str);
            if old_text != new_text {
                changes.push(FileChange {
                    path: path.clone(),
                    diff: lines::unified_diff(old_text.unwrap_or(""), new_text.unwrap_or("")),
                });
            }
        }
        changes
    }
}

impl<'a> Standing<'a> {
    /// Describes the marks on other work that a marker should carry over or dismiss.
    pub(super) fn describe_earlier(&self, class: &Class) -> Vec<Earlier> {
        let mut described = Vec::new();
        for group in self.others.iter().filter(|group| self.is_open(group)) {
            let resubmission = Resubmission::read(class, group, &self.version);

            let mut points = BTreeMap::new();
            for criterion in &self.rules.criteria {
                if !self.unreviewed_points(group, criterion).is_empty()
                    && let Some((_, agreed)) = group.tally.agreed(criterion, self.rules)
                {
                    points.insert(criterion.name.clone(), agreed);
                }
            }

            let mut comments = Vec::new();
            for (entry, remark) in self.unreviewed_comments(group) {
                comments.push(Comment {
                    place: resubmission.follow(remark.place.as_ref()),
                    ..Comment::new(entry, remark)
                });
            }

            described.push(Earlier {
                exercise: group.exercise.clone(),
                points,
                comments,
                changes: resubmission.changes(),
            });
        }
        described
    }

    /// Returns the actions by which `marker` copies the marks on other versions of `exercise` to
    /// the current upload. Marks that somebody has already carried over or dismissed are left out.
    ///
    /// A criterion that has no points yet gets the points of the newest work that has any, if the
    /// markers of that work agreed. All comments are copied.
    pub(super) fn carry_over(
        &self,
        class: &Class,
        marker: &MarkerName,
        exercise: &ExerciseId,
    ) -> Vec<Action> {
        let mut criteria_without_points: Vec<&ManualCriterion> = Vec::new();
        for criterion in &self.rules.criteria {
            let marks = self.criterion_marks(criterion);
            if marks.stage == Stage::Outdated && marks.given.is_empty() {
                criteria_without_points.push(criterion);
            }
        }

        let mut actions = Vec::new();
        for group in self.others.iter().filter(|it| it.exercise == exercise) {
            // The references of the entries that make up the points which are copied from `group`.
            let mut copied_points = BTreeSet::new();

            // The groups are newest first, so older groups no longer see an extracted criterion.
            let has_points =
                |it: &mut &ManualCriterion| !self.unreviewed_points(group, it).is_empty();
            for criterion in criteria_without_points.extract_if(.., has_points) {
                let Some((assessment, _)) = group.tally.agreed(criterion, self.rules) else {
                    continue;
                };
                copied_points.extend(assessment.entries.iter().map(|entry| entry.reference()));
                if let Some(start) = assessment.start {
                    actions.push(Action::Points {
                        criterion: criterion.id.clone(),
                        start: Some(start.points),
                        maximum: start.marked_maximum,
                    });
                }
            }

            let comments = self.copy_comments(class, marker, group, &copied_points);
            actions.extend(comments.into_iter().map(Action::Comment));
        }
        actions
    }

    /// Returns the copies that `marker` makes of the comments in `group`, moved with their lines.
    /// Another marker's comment keeps the name of its author.
    ///
    /// `copied_points` has the references of the entries whose points are carried over too. Any
    /// other deduction becomes a plain comment, so that it costs nothing.
    fn copy_comments(
        &self,
        class: &Class,
        marker: &MarkerName,
        group: &OtherWork<'a>,
        copied_points: &BTreeSet<String>,
    ) -> Vec<Remark> {
        let resubmission = Resubmission::read(class, group, &self.version);

        let mut copies = Vec::new();
        for (entry, remark) in group.tally.comments() {
            let reference = entry.reference();
            let is_part_of_points = copied_points.contains(&reference);
            if !is_part_of_points && self.is_reviewed(entry) {
                continue;
            }

            let author = remark.author.as_ref().unwrap_or(&entry.marker);
            let mut copy = Remark {
                author: (author != marker).then(|| author.clone()),
                comment: storage::digest(reference.as_bytes()),
                place: resubmission.follow(remark.place.as_ref()),
                ..remark.clone()
            };
            if !is_part_of_points {
                copy.text = self.full_text(remark);
                copy.deduction = None;
            }
            copies.push(copy);
        }
        copies
    }
}
