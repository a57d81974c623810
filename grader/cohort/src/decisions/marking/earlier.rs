//! Shows the marks on work that a resubmission has replaced, and carries them over.

use std::collections::{BTreeMap, BTreeSet};

use super::standing::{OtherWork, Standing};
use super::views::{Comment, Earlier, FileChange};
use super::{Marking, RequestError, lines};
use crate::class::marker_files::entry::{Action, MarkerName, Remark};
use crate::class::work_comparison::Texts;
use crate::decisions::manual_criterion::ManualCriterion;
use crate::disk::storage;
use crate::uploads::work::NO_UPLOAD;
use crate::{Class, CohortError};
use moulinette_model::comment::Place;
use moulinette_model::ids::ExerciseId;

/// The text files of one exercise in an upload that was marked, and in the current upload.
struct Resubmission {
    old: Texts,
    new: Texts,
}

impl Resubmission {
    /// Reads the exercise's text files from the upload that the entries in `group` were made for,
    /// and from the upload with the `current_version`. An upload that the class lacks counts as
    /// having no files.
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

    /// Returns where the lines of `place`, in the upload that was marked, are in the current
    /// upload. Returns `None` if their file is gone.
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

impl Marking {
    /// Returns the differences from the `old` to the `new` [version](super::Work::upload) of some work.
    /// The path of a file in an exercise starts with that exercise.
    ///
    /// # Errors
    ///
    /// Fails if the class has no such version, or if its files cannot be read.
    pub fn compare(&self, old: &str, new: &str) -> Result<Vec<FileChange>, CohortError> {
        let read = |version: &str| -> Result<Texts, CohortError> {
            let mut uploads = self.class.state.uploads.iter();
            if version != NO_UPLOAD && !uploads.any(|upload| upload.has_version(version)) {
                return Err(RequestError::ForeignUpload.into());
            }

            let mut texts = Texts::new();
            for (id, files) in self.class.files(version)? {
                for (path, text) in files.texts {
                    let outside = path.strip_prefix("../").map(str::to_owned);
                    texts.insert(outside.unwrap_or(format!("{id}/{path}")), text);
                }
            }
            Ok(texts)
        };

        let (old, new) = (read(old)?, read(new)?);
        Ok(Resubmission { old, new }.changes())
    }
}

impl<'a> Standing<'a> {
    /// Returns, for the marking page, the points and comments that were given for other work than
    /// the current upload. A marker must still carry these marks over to the current upload, or
    /// dismiss them.
    pub(super) fn describe_earlier(&self, class: &Class) -> Vec<Earlier> {
        let mut described = Vec::new();

        // A group has the entries on one other version of one exercise. The group is open while
        // some of its entries are *unreviewed*, that is, neither carried over nor dismissed.
        for group in self.other_work.iter().filter(|group| self.is_open(group)) {
            let resubmission = Resubmission::read(class, group, &self.version);

            // Offer the old points only where all markers agreed on them.
            let mut points = BTreeMap::new();
            for criterion in &self.rules.criteria {
                if !self.unreviewed_points(group, criterion).is_empty()
                    && let Some((_, agreed)) = group.tally.agreed(criterion, self.rules)
                {
                    points.insert(criterion.name.clone(), agreed);
                }
            }

            // Move each comment to the lines that its code has in the current upload.
            let mut comments = Vec::new();
            for (entry, remark) in self.waiting_comments(group) {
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
    /// markers of that work agreed. All comments that wait are copied.
    pub(super) fn carry_over(
        &self,
        class: &Class,
        marker: &MarkerName,
        exercise: &ExerciseId,
    ) -> Vec<Action> {
        let mut criteria_without_points: Vec<&ManualCriterion> = Vec::new();
        for criterion in &self.rules.criteria {
            if self.current_assessments(criterion).is_empty() {
                criteria_without_points.push(criterion);
            }
        }

        let mut actions = Vec::new();

        // A group has the entries on one other version of the exercise.
        for group in self.other_work.iter().filter(|it| it.exercise == exercise) {
            let mut copied_points = BTreeSet::new();

            // The groups are newest first. A criterion leaves the list at the first group that has
            // points for it, so older groups cannot give it points too.
            let has_points =
                |it: &mut &ManualCriterion| !self.unreviewed_points(group, it).is_empty();
            for criterion in criteria_without_points.extract_if(.., has_points) {
                // An assessment is one marker's starting points and deductions for the criterion.
                // The starting points are copied here, and the deductions below, with the comments
                // that apply them.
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

    /// Returns the copies that `marker` makes when carrying comments over to the current upload.
    /// `group` has the entries on one other version of an exercise. Each copy moves to the lines
    /// that its code has now, and another marker's comment keeps the name of its author.
    ///
    /// `copied_points` has the references (`MARKER/ID`) of the entries whose points are carried
    /// over too. Any other deduction becomes a plain comment, so that it costs nothing.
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

            // Skip a comment that no longer waits, unless the copied points need its deduction.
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
                copy.text = self.text_with_deduction(remark);
                copy.deduction = None;
                if copy.text.is_empty() {
                    continue;
                }
            }
            copies.push(copy);
        }
        copies
    }
}
