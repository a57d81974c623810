//! Validates a marker's edits of one student's marks, and saves them as entries.

use serde::Deserialize;

use super::Marking;
use super::error::RequestError;
use super::standing::Standing;
use super::validation::{require_at_most, require_id, require_text};
use crate::class::marker_files::entry::{Action, Entry, MarkerName, Remark};
use crate::class::marker_files::{self, MarkerFiles};
use crate::uploads::work::{self, NO_UPLOAD};
use crate::{CohortError, Student};
use moulinette_model::comment::Place;
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::points::Points;

/// A change that a marker makes to the marks of one student or team.
#[derive(Debug, Clone, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Edit {
    /// Sets the marker's starting points, from which their deductions are subtracted.
    Points {
        /// The name of the criterion, such as `ex00/design`.
        criterion: String,
        /// The starting points, or `None` to withdraw them.
        start: Option<Points>,
        /// The criterion's maximum, as the marker saw it.
        maximum: Points,
    },
    /// Adds or changes one of the marker's own comments.
    Comment(CommentEdit),
    /// Takes back one of the marker's own comments.
    Remove {
        /// The comment's ID.
        comment: String,
    },
    /// Makes the marker's points count instead of the points that other markers have given so far.
    Overrule {
        /// The name of the criterion, such as `ex00/design`.
        criterion: String,
    },
    /// Copies the hand marks on earlier work to the upload that the marker is looking at. The
    /// points become the marker's own.
    CarryOver {
        /// The exercise whose marks are copied.
        exercise: ExerciseId,
    },
    /// Leaves the marks on earlier work behind, so that the exercise is marked afresh.
    Dismiss {
        /// The exercise whose hand marks on earlier work are dismissed.
        exercise: ExerciseId,
    },
    /// Takes back one of the marker's own [`Dismiss`](Self::Dismiss) edits.
    Reopen {
        /// The ID of the entry with which the marker set aside the marks on earlier work.
        dismissal: String,
    },
}

/// A new comment, or the new contents of an existing comment.
#[derive(Debug, Clone, Deserialize)]
pub struct CommentEdit {
    /// The comment's ID, which the caller chooses for a new comment.
    comment: String,
    /// The exercise that the comment is about.
    exercise: ExerciseId,
    /// The name of the criterion that the comment is about, if any. A comment that applies a
    /// deduction is always about the deduction's criterion.
    criterion: Option<String>,
    /// The lines that the comment is about, or `None` for a general comment.
    place: Option<Place>,
    /// The marker's words in Markdown. They may be empty if the comment applies a deduction.
    #[serde(default)]
    text: String,
    /// The ID of the deduction to apply, if any.
    deduction: Option<String>,
}

impl Marking {
    /// Saves an `edit` from the marking page in the file that `marker` has for the student with the
    /// ID `student`. The argument [`upload`](super::Work::upload) identifies the version of the
    /// work that the marker was looking at.
    ///
    /// The edit is on disk when this returns. `id` is chosen by the caller and identifies the edit.
    /// A second call with the same `id` does nothing, so a caller may safely retry.
    ///
    /// # Errors
    ///
    /// Fails with [`CohortError::Marking`] if the edit is invalid. Nothing is saved then.
    pub fn save(
        &self,
        marker: &MarkerName,
        id: &str,
        student: &str,
        upload: &str,
        edit: Edit,
    ) -> Result<(), CohortError> {
        require_id(id)?;
        let student = self.student(student)?;
        self.require_own_upload(student, upload)?;
        let dir = &self.class.dir;

        let _lock = marker_files::lock(dir, marker)?;
        let files = MarkerFiles::read_for(dir, Some(student))?;
        let store = self.store(&files);

        // An edit is saved once even if it is sent twice.
        let history = store.history(student);
        if history.find(marker, id).is_some() {
            return Ok(());
        }

        let editor = Editor {
            marking: self,
            standing: store.standing(student, &history, upload)?,
            marker,
            id,
        };
        let entries = editor.translate(edit)?;

        // The last file is the team's, or the student's own if the student has no team.
        let file = marker_files::files_about(student).pop();
        Ok(files.append(dir, &file.expect("a student has a file"), &entries)?)
    }

    /// Fails unless `version` is, or once was, the version of one of the student's attempts.
    pub(super) fn require_own_upload(
        &self,
        student: &Student,
        version: &str,
    ) -> Result<(), RequestError> {
        let (key, _) = work::split_version(version);
        let mut attempts = student.attempts.iter();
        let is_theirs = attempts.any(|attempt| self.class.state.upload_of(attempt).has_key(key));
        if !is_theirs && version != NO_UPLOAD {
            return Err(RequestError::ForeignUpload);
        }
        Ok(())
    }
}

/// Turns one [`Edit`] into entries.
struct Editor<'a> {
    marking: &'a Marking,
    /// The marks before the edit, as they stand for the upload that the marker saw.
    standing: Standing<'a>,
    marker: &'a MarkerName,
    /// The ID of the edit. If the edit makes several entries, the last entry gets this ID.
    id: &'a str,
}

impl Editor<'_> {
    /// Validates `edit`, and returns the entries that record it.
    fn translate(&self, edit: Edit) -> Result<Vec<Entry>, CohortError> {
        let entry = match edit {
            Edit::Points {
                criterion,
                start,
                maximum,
            } => self.set_points(&criterion, start, maximum)?,
            Edit::Comment(comment) => self.write_comment(comment)?,
            Edit::Remove { comment } => self.remove_comment(comment)?,
            Edit::Overrule { criterion } => self.overrule(&criterion)?,
            Edit::CarryOver { exercise } => return Ok(self.carry_over(&exercise)?),
            Edit::Dismiss { exercise } => self.review_other_work(&exercise)?,
            Edit::Reopen { dismissal } => self.reopen(&dismissal)?,
        };
        Ok(vec![entry])
    }

    fn new_entry(&self, exercise: &ExerciseId, action: Action) -> Entry {
        let version = &self.standing.version;
        Entry::new(self.marker, self.id, version, exercise, action)
    }

    fn set_points(
        &self,
        criterion: &str,
        start: Option<Points>,
        maximum: Points,
    ) -> Result<Entry, RequestError> {
        let criterion = self.marking.criterion(criterion)?;
        require_at_most(start.unwrap_or_default(), maximum)?;

        let action = Action::Points {
            criterion: criterion.id.clone(),
            start,
            maximum,
        };
        Ok(self.new_entry(&criterion.exercise, action))
    }

    fn write_comment(&self, edit: CommentEdit) -> Result<Entry, CohortError> {
        let criterion = self.find_criterion_of(&edit)?;
        let author = self.find_original_author(&edit)?;
        let text = edit.text.trim_end().to_owned();

        require_id(&edit.comment)?;
        if edit.deduction.is_none() || !text.is_empty() {
            require_text(&text)?;
        }
        self.require_place(&edit.exercise, edit.place.as_ref())?;

        let remark = Remark {
            comment: edit.comment,
            criterion,
            place: edit.place,
            text,
            deduction: edit.deduction,
            author,
        };
        Ok(self.new_entry(&edit.exercise, Action::Comment(remark)))
    }

    /// Returns the criterion that the comment in `edit` is about: the criterion of the deduction
    /// that the comment applies, or else the criterion that the marker chose. Fails if the
    /// criterion belongs to another exercise.
    fn find_criterion_of(&self, edit: &CommentEdit) -> Result<Option<CriterionId>, RequestError> {
        let name = match (&edit.deduction, &edit.criterion) {
            (Some(id), _) => {
                let deduction = self.standing.rules.deductions.get(id);
                &deduction.ok_or(RequestError::UnknownDeduction)?.criterion
            }
            (None, Some(name)) => name,
            (None, None) => return Ok(None),
        };

        let criterion = self.marking.criterion(name)?;
        if criterion.exercise != edit.exercise {
            return Err(RequestError::CriterionOfOtherExercise);
        }
        Ok(Some(criterion.id.clone()))
    }

    /// Returns the author of the comment, if this marker only carried the comment over. Fails if
    /// the edit would change that author's words.
    fn find_original_author(&self, edit: &CommentEdit) -> Result<Option<MarkerName>, RequestError> {
        for entry in &self.standing.history.entries {
            if entry.marker == *self.marker
                && let Action::Comment(remark) = &entry.action
                && remark.comment == edit.comment
                && remark.author.is_some()
            {
                if remark.text != edit.text {
                    return Err(RequestError::EditOfForeignComment);
                }
                return Ok(remark.author.clone());
            }
        }
        Ok(None)
    }

    /// Fails unless the class has `exercise`, and the upload has the lines of `place`.
    fn require_place(
        &self,
        exercise: &ExerciseId,
        place: Option<&Place>,
    ) -> Result<(), CohortError> {
        let class = &self.marking.class;
        if !class.state.settings.exercises.contains_key(exercise) {
            return Err(RequestError::UnknownExercise.into());
        }
        let Some(place) = place else {
            return Ok(());
        };

        // An empty file is shown as one line, which can get a comment.
        let files = class.files(&self.standing.version)?;
        let text = files[exercise].texts.get(&place.file);
        let line_count = text.map_or(0, |text| text.lines().count().max(1));

        let is_range = (1..=place.end_line).contains(&place.line);
        if !is_range || place.end_line as usize > line_count {
            return Err(RequestError::UnknownLines.into());
        }
        Ok(())
    }

    /// Returns an entry that removes the marker's comment with this `id`. The marker may already
    /// have removed the comment in another tab.
    fn remove_comment(&self, id: String) -> Result<Entry, RequestError> {
        let is_own_comment = |entry: &&Entry| {
            let has_id = matches!(&entry.action, Action::Comment(remark) if remark.comment == id);
            has_id && entry.marker == *self.marker
        };
        let tallies = self.standing.current.values();
        let mut entries = tallies.flat_map(|tally| &tally.entries).copied();
        let own = entries.find(is_own_comment);

        let entry = own.ok_or(RequestError::RemovalOfForeignComment)?;
        Ok(self.new_entry(&entry.exercise, Action::Remove { comment: id }))
    }

    /// Returns an entry that makes this marker's points for `criterion` count instead of all other
    /// markers' points. Fails if this marker has given no points.
    fn overrule(&self, criterion: &str) -> Result<Entry, RequestError> {
        let criterion = self.marking.criterion(criterion)?;
        let action = Action::Overrule {
            criterion: criterion.id.clone(),
        };
        let mut entry = self.new_entry(&criterion.exercise, action);

        let mut has_own_points = false;
        for assessment in self.standing.current_assessments(criterion) {
            if assessment.marker() == self.marker {
                has_own_points = true;
            } else {
                let references = assessment.entries.iter().map(|it| it.reference());
                entry.replaces.extend(references);
            }
        }

        if !has_own_points {
            return Err(RequestError::NoOwnPoints);
        }
        Ok(entry)
    }

    /// Returns copies of the marks on other versions of `exercise`, followed by an entry which
    /// records that the originals have been dealt with.
    fn carry_over(&self, exercise: &ExerciseId) -> Result<Vec<Entry>, RequestError> {
        let class = &self.marking.class;
        let actions = self.standing.carry_over(class, self.marker, exercise);

        let mut entries = Vec::new();
        for (number, action) in (1..).zip(actions) {
            entries.push(Entry {
                id: format!("{}.{number}", self.id),
                ..self.new_entry(exercise, action)
            });
        }
        entries.push(self.review_other_work(exercise)?);
        Ok(entries)
    }

    /// Returns an entry which records that all marks on other versions of `exercise` have been
    /// dealt with.
    fn review_other_work(&self, exercise: &ExerciseId) -> Result<Entry, RequestError> {
        let mut entry = self.new_entry(exercise, Action::Review);
        for group in &self.standing.other_work {
            if group.exercise == exercise {
                let references = group.tally.entries.iter().map(|it| it.reference());
                entry.replaces.extend(references);
            }
        }

        if entry.replaces.is_empty() {
            return Err(RequestError::NoEarlierMarks);
        }
        Ok(entry)
    }

    /// Returns an entry that takes back the marker's earlier entry with the ID `dismissal`. That
    /// entry dismissed the hand marks on earlier work.
    fn reopen(&self, dismissal: &str) -> Result<Entry, RequestError> {
        let review = self.standing.history.find(self.marker, dismissal);
        let review = review.ok_or(RequestError::NothingToTakeBack)?;
        Ok(Entry {
            replaces: vec![review.reference()],
            ..self.new_entry(&review.exercise, Action::Reopen)
        })
    }
}
