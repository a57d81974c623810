//! Validates a marker's edits, and saves them as entries.

use serde::Deserialize;

use super::deductions::Deductions;
use super::entry::{Action, Definition, Entry, MAX_NAME_BYTES, MarkerName, Remark};
use super::logs::{self, DEDUCTIONS, History, Logs};
use super::standing::Standing;
use super::tally::Rules;
use super::{Effect, ManualCriterion, Marking, RequestError};
use crate::judgement::NO_UPLOAD;
use crate::{CohortError, Student, files};
use moulinette_model::comment::Place;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

/// The length of a comment, in bytes.
const MAX_TEXT_BYTES: usize = 20_000;

/// A change that a marker makes to the marks of one student. A criterion is named `ex00/design`.
#[derive(Debug, Clone, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Edit {
    /// Sets the marker's points before deductions.
    Points {
        /// The criterion.
        criterion: String,
        /// The points, or `None` to withdraw them.
        start: Option<Points>,
        /// The points of the criterion, as the marker saw them.
        maximum: Points,
    },
    /// Adds or changes a comment of the marker's own.
    Comment {
        /// Its ID, which the caller chooses.
        comment: String,
        /// The exercise.
        exercise: ExerciseId,
        /// The criterion that it is about, if any. That of a deduction takes its place.
        criterion: Option<String>,
        /// The lines, or `None` for a general comment.
        place: Option<Place>,
        /// Markdown. It may be empty if there is a deduction.
        #[serde(default)]
        text: String,
        /// The ID of the deduction to apply, if any.
        deduction: Option<String>,
    },
    /// Takes back a comment of the marker's own.
    Remove {
        /// Its ID.
        comment: String,
    },
    /// Makes the marker's points count instead of those that other markers have given so far.
    Overrule {
        /// The criterion.
        criterion: String,
    },
    /// Copies the marks on earlier work to this upload. The points become the marker's own.
    CarryOver {
        /// The exercise.
        exercise: ExerciseId,
    },
    /// Leaves the marks on earlier work behind.
    Dismiss {
        /// The exercise.
        exercise: ExerciseId,
    },
    /// Takes back a [`Dismiss`](Self::Dismiss) of the marker's own.
    Reopen {
        /// The ID under which that was saved.
        dismissal: String,
    },
}

/// A new deduction, or a change to one.
#[derive(Debug, Clone, Deserialize)]
pub struct DeductionEdit {
    /// Its ID, which the caller chooses.
    pub deduction: String,
    /// The criterion, which cannot change.
    pub criterion: String,
    /// The points that it costs.
    pub points: Points,
    /// The points of the criterion, as the marker saw them.
    pub maximum: Points,
    /// Markdown.
    pub text: String,
    /// The [versions](super::Deduction::versions) that the marker saw; empty for a new one.
    #[serde(default)]
    pub replaces: Vec<String>,
}

impl Marking {
    /// Saves an edit that `marker` made while looking at [`upload`](super::Work::upload). It is on
    /// disk when this returns. Repeating its `id` does nothing, so a caller may safely try again.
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
        self.require_upload(student, upload)?;

        let _lock = logs::lock(&self.class.dir, marker)?;
        let logs = Logs::read_for(&self.class.dir, Some(student))?;
        let history = logs.history(student);
        if history.find(marker, id).is_some() {
            return Ok(());
        }
        let rules = Rules::new(&self.catalog, &logs);
        let standing = Standing::new(&self.class, &rules, &history, upload);
        let new_entry = |exercise, action| Entry::new(marker, id, upload, exercise, action);

        let entries = match &edit {
            Edit::Points {
                criterion,
                start,
                maximum,
            } => {
                let criterion = self.criterion(criterion)?;
                require_at_most(start.unwrap_or_default(), *maximum)?;
                let action = Action::Points {
                    criterion: criterion.id.clone(),
                    start: *start,
                    maximum: *maximum,
                };
                vec![new_entry(&criterion.exercise, action)]
            }
            Edit::Comment {
                comment,
                exercise,
                criterion,
                place,
                text,
                deduction,
            } => {
                let criterion = match deduction {
                    Some(id) => Some(criterion_of(id, &rules.deductions)?),
                    None => criterion.as_deref(),
                };
                let criterion = criterion.map(|name| self.criterion(name)).transpose()?;
                let is_of_exercise = criterion.is_none_or(|it| it.exercise == *exercise);
                require(is_of_exercise, RequestError::CriterionOfOtherExercise)?;

                let remark = Remark {
                    comment: comment.clone(),
                    criterion: criterion.map(|criterion| criterion.id.clone()),
                    place: place.clone(),
                    text: text.trim_end().to_owned(),
                    deduction: deduction.clone(),
                    author: keep_author(&history, marker, comment, text)?,
                };
                self.require_valid(&remark, exercise, upload)?;
                vec![new_entry(exercise, Action::Comment(remark))]
            }
            Edit::Remove { comment } => {
                let exercise = find_comment(&standing, marker, comment)?;
                let comment = comment.clone();
                vec![new_entry(exercise, Action::Remove { comment })]
            }
            Edit::Overrule { criterion } => {
                let criterion = self.criterion(criterion)?;
                let action = Action::Overrule {
                    criterion: criterion.id.clone(),
                };
                vec![Entry {
                    replaces: list_overruled(&standing, marker, criterion)?,
                    ..new_entry(&criterion.exercise, action)
                }]
            }
            Edit::CarryOver { exercise } | Edit::Dismiss { exercise } => {
                let mut entries = Vec::new();
                if matches!(edit, Edit::CarryOver { .. }) {
                    let sheet = self.sheet_marks(student)?;
                    let actions =
                        standing.carry_over(&self.class, marker, upload, exercise, &sheet);
                    for (number, action) in (1..).zip(actions) {
                        let id = format!("{id}.{number}");
                        entries.push(Entry {
                            id,
                            ..new_entry(exercise, action)
                        });
                    }
                }
                entries.push(Entry {
                    replaces: list_earlier(&standing, exercise)?,
                    ..new_entry(exercise, Action::Review)
                });
                entries
            }
            Edit::Reopen { dismissal } => {
                let review = history.find(marker, dismissal);
                let review = review.ok_or(RequestError::NothingToTakeBack)?;
                vec![Entry {
                    replaces: vec![review.reference()],
                    ..new_entry(&review.exercise, Action::Reopen)
                }]
            }
        };

        let file = logs::files_of(student).pop().expect("a student has a file");
        Ok(logs.append(&self.class, &file, &entries)?)
    }

    /// Creates or changes a deduction, for every student who has it. Otherwise like [`Self::save`].
    pub fn save_deduction(
        &self,
        marker: &MarkerName,
        id: &str,
        edit: DeductionEdit,
    ) -> Result<(), CohortError> {
        require_id(id)?;
        let _lock = logs::lock(&self.class.dir, marker)?;
        let logs = Logs::read_for(&self.class.dir, None)?;
        let deductions = logs.deductions();
        if deductions.history.find(marker, id).is_some() {
            return Ok(());
        }

        let entry = self.define(marker, id, edit, &deductions)?;
        Ok(logs.append(&self.class, DEDUCTIONS, &[entry])?)
    }

    /// Lists the students whose present work has the deduction, with their points before and after
    /// `edit`. This reads the marks of the whole class, and writes nothing.
    pub fn preview_deduction(&self, edit: &DeductionEdit) -> Result<Vec<Effect>, CohortError> {
        let logs = Logs::read(&self.class.dir)?;
        let criterion = self.criterion(&edit.criterion)?;
        let before = Rules::new(&self.catalog, &logs);

        let anybody = "preview".parse().expect("it is a name");
        let mut changed = logs.deductions().history;
        changed
            .entries
            .push(self.define(&anybody, "", edit.clone(), &before.deductions)?);
        let after = Rules {
            criteria: self.criteria.clone(),
            deductions: Deductions::new(changed),
        };

        let mut effects = Vec::new();
        for student in &self.class.state.students {
            let history = logs.history(student);
            let version = files::version(student.upload.as_ref());
            let mut standing = Standing::new(&self.class, &before, &history, &version);

            let mut comments = standing.current.values().flat_map(|tally| tally.comments());
            if !comments.any(|(_, remark)| remark.deduction.as_ref() == Some(&edit.deduction)) {
                continue;
            }
            let sheet = self.sheet_marks(student)?;
            let points_before = standing.judge(criterion, &sheet).points;
            standing.rules = &after;
            effects.push(Effect {
                student: student.id.clone(),
                name: student.name_or_id().to_owned(),
                before: points_before,
                after: standing.judge(criterion, &sheet).points,
            });
        }
        Ok(effects)
    }

    /// Returns the entry that records a valid `edit`.
    fn define(
        &self,
        marker: &MarkerName,
        id: &str,
        edit: DeductionEdit,
        known: &Deductions,
    ) -> Result<Entry, CohortError> {
        let criterion = self.criterion(&edit.criterion)?;
        require_id(&edit.deduction)?;
        require_text(&edit.text)?;
        require_at_most(edit.points, edit.maximum)?;
        let earlier = known.get(&edit.deduction);
        let keeps_criterion = earlier.is_none_or(|it| it.criterion == edit.criterion);
        require(keeps_criterion, RequestError::MovedDeduction)?;

        let action = Action::Deduction(Definition {
            deduction: edit.deduction,
            criterion: criterion.id.clone(),
            points: edit.points,
            maximum: edit.maximum,
            text: edit.text.trim_end().to_owned(),
        });
        Ok(Entry {
            replaces: edit.replaces,
            ..Entry::new(marker, id, "", &criterion.exercise, action)
        })
    }

    /// Fails unless `version` is, or was, that of the student's work.
    fn require_upload(&self, student: &Student, version: &str) -> Result<(), CohortError> {
        let (key, _) = files::keys(version);
        let mut attempts = student.attempts.iter();
        let is_theirs = attempts.any(|it| self.class.state.upload_of(it).has_key(key));
        require(
            is_theirs || version == NO_UPLOAD,
            RequestError::ForeignUpload,
        )
    }

    fn require_valid(
        &self,
        remark: &Remark,
        exercise: &ExerciseId,
        version: &str,
    ) -> Result<(), CohortError> {
        require_id(&remark.comment)?;
        if remark.deduction.is_none() || !remark.text.is_empty() {
            require_text(&remark.text)?;
        }
        let is_graded = self.class.state.settings.exercises.contains_key(exercise);
        require(is_graded, RequestError::UnknownExercise)?;

        let Some(place) = &remark.place else {
            return Ok(());
        };
        let files = self.class.files(version)?;
        let text = files[exercise].texts.get(&place.file);
        let line_count = text.map_or(0, |text| text.lines().count().max(1));
        let is_range = (1..=place.end_line).contains(&place.line);
        require(
            is_range && place.end_line as usize <= line_count,
            RequestError::UnknownLines,
        )
    }
}

fn criterion_of<'a>(id: &str, deductions: &'a Deductions) -> Result<&'a str, CohortError> {
    let deduction = deductions.get(id).ok_or(RequestError::UnknownDeduction)?;
    Ok(&deduction.criterion)
}

/// Returns the author of the comment `id`, if `marker` only carried it over. Fails if `text` would
/// change that author's words.
fn keep_author(
    history: &History,
    marker: &MarkerName,
    id: &str,
    text: &str,
) -> Result<Option<MarkerName>, CohortError> {
    for entry in history.entries.iter().filter(|it| it.marker == *marker) {
        if let Action::Comment(remark) = &entry.action
            && remark.comment == id
            && remark.author.is_some()
        {
            require(remark.text == text, RequestError::EditOfForeignComment)?;
            return Ok(remark.author.clone());
        }
    }
    Ok(None)
}

/// Returns the exercise of the comment `id` of `marker`.
fn find_comment<'a>(
    standing: &Standing<'a>,
    marker: &MarkerName,
    id: &str,
) -> Result<&'a ExerciseId, CohortError> {
    let mut comments = standing.current.values().flat_map(|tally| tally.comments());
    let found = comments.find(|(entry, remark)| entry.marker == *marker && remark.comment == id);
    let (entry, _) = found.ok_or(RequestError::RemovalOfForeignComment)?;
    Ok(&entry.exercise)
}

/// Returns the references of the entries that make up other markers' points for `criterion`.
fn list_overruled(
    standing: &Standing<'_>,
    marker: &MarkerName,
    criterion: &ManualCriterion,
) -> Result<Vec<String>, CohortError> {
    let tally = standing.current.get(&criterion.exercise);
    let mut verdicts = tally
        .map(|it| it.verdicts(&criterion.id))
        .unwrap_or_default();
    require(verdicts.remove(marker).is_some(), RequestError::NoOwnPoints)?;

    let entries = verdicts.values().flat_map(|verdict| &verdict.entries);
    Ok(entries.map(|entry| entry.reference()).collect())
}

/// Returns the references of the entries on other versions of `exercise`.
fn list_earlier(
    standing: &Standing<'_>,
    exercise: &ExerciseId,
) -> Result<Vec<String>, CohortError> {
    let mut references = Vec::new();
    for group in standing.earlier.iter().filter(|it| it.exercise == exercise) {
        references.extend(group.tally.entries.iter().map(|entry| entry.reference()));
    }
    require(!references.is_empty(), RequestError::NoEarlierMarks)?;
    Ok(references)
}

fn require_id(id: &str) -> Result<(), CohortError> {
    let is_plain = id
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "-_".contains(c));
    let problem = RequestError::InvalidId {
        max_bytes: MAX_NAME_BYTES,
    };
    require(
        is_plain && (1..=MAX_NAME_BYTES).contains(&id.len()),
        problem,
    )
}

fn require_text(text: &str) -> Result<(), CohortError> {
    require(!text.trim().is_empty(), RequestError::EmptyText)?;
    let problem = RequestError::LongText {
        max_bytes: MAX_TEXT_BYTES,
    };
    require(text.len() <= MAX_TEXT_BYTES, problem)
}

fn require_at_most(points: Points, maximum: Points) -> Result<(), CohortError> {
    require(points <= maximum, RequestError::TooManyPoints { maximum })
}

fn require(condition: bool, problem: RequestError) -> Result<(), CohortError> {
    if condition {
        Ok(())
    } else {
        Err(problem.into())
    }
}
