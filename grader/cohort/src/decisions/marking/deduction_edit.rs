//! Creates, changes and deletes deductions, and previews whose points a change would move.

use serde::Deserialize;

use super::Marking;
use super::deductions::Deductions;
use super::error::RequestError;
use super::tally::Rules;
use super::validation::{require_at_most, require_id, require_text};
use super::views::Effect;
use crate::CohortError;
use crate::class::marker_files::entry::{Action, Definition, Entry, MarkerName};
use crate::class::marker_files::{self, DEDUCTIONS_FILE, MarkerFiles};
use moulinette_model::points::Points;

/// A new deduction, or a change to an existing deduction.
#[derive(Debug, Clone, Deserialize)]
pub struct DeductionEdit {
    /// The deduction's ID, which the caller chooses for a new deduction.
    deduction: String,
    /// The name of the criterion, such as `ex00/design`. It cannot change.
    criterion: String,
    /// The points that the deduction costs.
    points: Points,
    /// Whether the points are added.
    #[serde(default)]
    is_bonus: bool,
    /// Whether the edit deletes the deduction.
    #[serde(default)]
    is_deleted: bool,
    /// The criterion's maximum, as the marker saw it.
    maximum: Points,
    /// The explanation for the student, in Markdown.
    text: String,
    /// The [definitions](super::Deduction::versions) of the deduction that the marker saw, which
    /// this edit replaces. The list is empty for a new deduction.
    #[serde(default)]
    replaces: Vec<String>,
}

impl Marking {
    /// Creates a deduction, or changes it for every student who has it. The edit is on disk when
    /// this returns. A second call with the same `id` does nothing, so a caller may safely retry.
    ///
    /// `previewed` has the IDs of the students in the preview that the marker confirmed, if there
    /// was a preview. The edit is invalid if any other student has the deduction by now.
    ///
    /// # Errors
    ///
    /// Fails with [`CohortError::Marking`] if the edit is invalid. Nothing is saved then.
    pub fn save_deduction(
        &self,
        marker: &MarkerName,
        id: &str,
        edit: DeductionEdit,
        previewed: Option<&[&str]>,
    ) -> Result<(), CohortError> {
        require_id(id)?;
        let dir = &self.class.dir;

        let _lock = marker_files::lock(dir, marker)?;
        let files = MarkerFiles::read_for(dir, None)?;
        let deductions = self.store(&files).rules.deductions;
        if deductions.history.find(marker, id).is_some() {
            return Ok(());
        }

        if let Some(previewed) = previewed {
            let effects = self.preview_deduction(&edit)?;
            let was_previewed = |effect: &Effect| previewed.contains(&effect.student.as_str());
            if !effects.iter().all(was_previewed) {
                return Err(RequestError::OutdatedPreview.into());
            }
        }

        let entry = self.define_deduction(marker, id, edit, &deductions)?;
        Ok(files.append(dir, DEDUCTIONS_FILE, &[entry])?)
    }

    /// Previews `edit`, a change to a deduction. Lists the students whose work that counts has the
    /// deduction, with their points for the criterion before and after the change. This reads the
    /// hand marks of the whole class, and writes nothing.
    pub fn preview_deduction(&self, edit: &DeductionEdit) -> Result<Vec<Effect>, CohortError> {
        let files = MarkerFiles::read(&self.class.dir)?;
        let store = self.store(&files);
        let criterion = self.criterion(&edit.criterion)?;

        // Work out the deductions as they would be after the edit. The entry needs a marker and an
        // ID, but is never saved, so placeholders will do.
        let any_marker = "preview".parse().expect("it is a name");
        let entry =
            self.define_deduction(&any_marker, "", edit.clone(), &store.rules.deductions)?;
        let mut edited_history = files.deduction_history();
        edited_history.entries.push(entry);
        let edited_rules = Rules {
            criteria: self.criteria.clone(),
            deductions: Deductions::new(edited_history, &self.criteria, self.class.state.language),
        };

        let mut effects = Vec::new();
        for student in &self.class.state.students {
            let history = store.history(student);
            let mut standing = store.standing(student, &history, &student.counted_version())?;

            let mut comments = standing.current_comments().into_iter();
            if !comments.any(|(_, remark)| remark.deduction.as_ref() == Some(&edit.deduction)) {
                continue;
            }

            // Calculate the student's points twice: with the present deductions, and with the
            // edited deductions.
            let before = standing.criterion_marks(criterion).points;
            standing.rules = &edited_rules;
            let after = standing.criterion_marks(criterion).points;
            effects.push(Effect {
                student: student.id.clone(),
                name: student.name_or_id().to_owned(),
                before,
                after,
            });
        }
        Ok(effects)
    }

    /// Validates `edit`, which creates or changes a deduction, and returns the entry of `marker`
    /// that records the edit. `id` becomes the entry's ID. `known` has the existing deductions,
    /// whose criterion cannot change.
    fn define_deduction(
        &self,
        marker: &MarkerName,
        id: &str,
        edit: DeductionEdit,
        known: &Deductions,
    ) -> Result<Entry, RequestError> {
        let criterion = self.criterion(&edit.criterion)?;
        require_text(&edit.text)?;
        require_at_most(edit.points, edit.maximum)?;
        match known.get(&edit.deduction) {
            Some(existing) if existing.criterion == edit.criterion => {}
            Some(_) => return Err(RequestError::MovedDeduction),
            None if edit.is_deleted => return Err(RequestError::UnknownDeduction),
            None => require_id(&edit.deduction)?,
        }

        let definition = Definition {
            deduction: edit.deduction,
            criterion: criterion.id.clone(),
            points: edit.points,
            maximum: edit.maximum,
            text: edit.text.trim_end().to_owned(),
        };
        let action = if edit.is_deleted {
            Action::Deletion(definition)
        } else if edit.is_bonus {
            Action::Bonus(definition)
        } else {
            Action::Deduction(definition)
        };

        // The entry's version is empty, because a deduction belongs to no upload.
        Ok(Entry {
            replaces: edit.replaces,
            ..Entry::new(marker, id, "", &criterion.exercise, action)
        })
    }
}
