//! Shows the marks on work that a resubmission has replaced, and carries them over.

use std::collections::{BTreeMap, BTreeSet};

use super::entry::{Action, MarkerName, Remark};
use super::standing::{Standing, Superseded};
use super::{Comment, Earlier, FileChange, Stage, lines};
use crate::files::Texts;
use crate::{Class, storage};
use moulinette_model::adjustment::HandMarks;
use moulinette_model::comment::Place;
use moulinette_model::ids::ExerciseId;

/// The files of an exercise when it was marked, and now.
struct Revision {
    old: Texts,
    new: Texts,
}

impl Revision {
    /// An upload that the class lacks counts as having no files.
    fn read(class: &Class, group: &Superseded<'_>, version: &str) -> Self {
        let read = |version: &str| {
            let mut files = class.files(version).unwrap_or_default();
            files.remove(group.exercise).unwrap_or_default().texts
        };
        Self {
            old: read(group.upload),
            new: read(version),
        }
    }

    /// Returns where the lines of `place` are now, unless their file is gone.
    fn follow(&self, place: Option<&Place>) -> Option<Place> {
        let place = place?;
        let old = self.old.get(&place.file)?;

        // A file that was only renamed keeps its comments.
        let renamed = || self.new.iter().find(|(_, text)| *text == old);
        let (file, new) = self.new.get_key_value(&place.file).or_else(renamed)?;
        let line = lines::follow(old, new, place.line);
        Some(Place {
            file: file.clone(),
            line,
            end_line: lines::follow(old, new, place.end_line).max(line),
        })
    }

    fn changes(&self) -> Vec<FileChange> {
        let paths: BTreeSet<&String> = self.old.keys().chain(self.new.keys()).collect();

        let mut changes = Vec::new();
        for path in paths {
            let [old, new] =
                [&self.old, &self.new].map(|texts| texts.get(path).map(String::as_str));
            if old != new {
                changes.push(FileChange {
                    path: path.clone(),
                    diff: lines::unified_diff(old.unwrap_or_default(), new.unwrap_or_default()),
                });
            }
        }
        changes
    }
}

impl Standing<'_> {
    /// Describes the open marks on other work than the upload with this `version`.
    pub(super) fn describe_earlier(
        &self,
        class: &Class,
        version: &str,
        sheet: &HandMarks,
    ) -> Vec<Earlier> {
        let mut described = Vec::new();
        for group in self.earlier.iter().filter(|it| self.is_open(it, sheet)) {
            let revision = Revision::read(class, group, version);

            let mut points = BTreeMap::new();
            for criterion in &self.rules.criteria {
                if self.has_open_points(group, criterion)
                    && let Some((_, given)) = group.tally.agreed(criterion, self.rules)
                {
                    points.insert(criterion.name.clone(), given);
                }
            }

            let mut comments = Vec::new();
            for (entry, remark) in self.open_comments(group) {
                comments.push(Comment {
                    place: revision.follow(remark.place.as_ref()),
                    ..Comment::new(entry, remark)
                });
            }

            described.push(Earlier {
                exercise: group.exercise.clone(),
                points,
                comments,
                changes: revision.changes(),
            });
        }
        described
    }

    /// Returns the actions that copy the open marks on `exercise` to the upload with this `version`.
    ///
    /// Points are copied only if the markers agreed, and the criterion has none yet. The deductions
    /// that are not part of such points become plain comments. `marker` carries them over, and
    /// the comments of others keep their author.
    pub(super) fn carry_over(
        &self,
        class: &Class,
        marker: &MarkerName,
        version: &str,
        exercise: &ExerciseId,
        sheet: &HandMarks,
    ) -> Vec<Action> {
        let mut unmarked = Vec::from_iter(self.rules.criteria.iter().filter(|criterion| {
            let marks = self.judge(criterion, sheet);
            marks.stage == Stage::Outdated && marks.given.is_empty()
        }));

        let mut actions = Vec::new();
        for group in self.earlier.iter().filter(|it| it.exercise == exercise) {
            let mut carried = BTreeSet::new();
            for criterion in unmarked.extract_if(.., |it| self.has_open_points(group, it)) {
                let Some((verdict, _)) = group.tally.agreed(criterion, self.rules) else {
                    continue;
                };
                carried.extend(verdict.entries.iter().map(|entry| entry.reference()));
                actions.extend(verdict.start.map(|(start, maximum)| Action::Points {
                    criterion: criterion.id.clone(),
                    start: Some(start),
                    maximum,
                }));
            }

            let revision = Revision::read(class, group, version);
            for (entry, remark) in group.tally.comments() {
                let reference = entry.reference();
                let is_carried = carried.contains(&reference);
                if !is_carried && self.is_reviewed(entry) {
                    continue;
                }

                let author = remark.author.as_ref().unwrap_or(&entry.marker);
                let mut copy = Remark {
                    author: (author != marker).then(|| author.clone()),
                    comment: storage::digest(reference.as_bytes()),
                    place: revision.follow(remark.place.as_ref()),
                    ..remark.clone()
                };
                if !is_carried {
                    copy.text = self.full_text(remark);
                    copy.deduction = None;
                }
                actions.push(Action::Comment(copy));
            }
        }
        actions
    }
}
