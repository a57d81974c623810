//! Stops a run whose settings contradict its uploads, before anything is graded.

use std::collections::BTreeSet;

use super::Update;
use super::error::UpdateError;
use crate::scoring::review;
use crate::{CohortError, Concern};
use moulinette_course::catalog::Catalog;
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::text::list_first;

/// The number of uploads from which a fault in all of them is hardly the students'.
const MIN_UPLOADS: usize = 5;
/// The most exercises that one message names.
const MAX_NAMED: usize = 5;

/// A sign that a run has the wrong options or files, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum Slip {
    #[error(
        "nobody has handed in {exercises}, which would count as 0; name the work that counts with \
         `--assignment` or `--exercise`"
    )]
    UnusedExercises { exercises: String },
    #[error("no upload has work on {exercises}; check `--assignment` and the download")]
    NoWork { exercises: String },
    #[error("everybody is late; check `--assignment`, the due date and the roster")]
    AllLate,
    #[error(
        "the submission times are earlier than the release on {release}; check `--assignment`, and \
         that the roster is this assignment's"
    )]
    BeforeRelease { release: String },
}

impl Update {
    /// Fails without `--confirm` if the settings of a new class contradict its uploads, or if the
    /// update makes a whole class late. Call this after [`Self::prepare`].
    pub fn refuse_slips(&mut self, catalog: &Catalog) -> Result<(), CohortError> {
        let has_marks = self.class.state.revision.number > 0;

        let mut slips = Vec::from_iter(self.find_late_class(catalog));
        if !has_marks {
            slips.extend(self.find_unused_exercises(catalog)?);
            slips.extend(self.find_early_class(catalog));
        }

        // A run that was stopped while it graded has passed this check.
        let is_continued = !has_marks && self.saved_state.is_some();
        let may_go_on = self.confirmed || is_continued || self.is_preview();
        if !slips.is_empty() && !may_go_on {
            return Err(UpdateError::Slips(slips).into());
        }

        let is_early = slips
            .iter()
            .any(|it| matches!(it, Slip::BeforeRelease { .. }));
        if is_early && self.confirmed {
            self.accept_kinds(&[Concern::Early], catalog)?;
        }
        Ok(())
    }

    /// Returns a slip if exercises count that nobody has handed in.
    fn find_unused_exercises(&self, catalog: &Catalog) -> Result<Option<Slip>, CohortError> {
        let state = &self.class.state;
        let mut unused = BTreeSet::from_iter(catalog.packages.keys().cloned());
        let mut upload_count = 0;
        let mut have_other_exercises = true;
        for upload in state.uploads.iter().filter(|it| it.error.is_none()) {
            let submission = self.class.submission(&upload.key)?;
            for id in review::list_own_exercises(&submission, catalog) {
                unused.remove(&id);
            }
            if unused.is_empty() {
                return Ok(None);
            }

            upload_count += 1;
            have_other_exercises &= submission.has_only_other_exercises();
        }

        let exercises = name_exercises(&unused);
        let has_work = unused.len() < catalog.packages.len();
        if has_work {
            let is_named = catalog.rules.selected_assignment.is_some() || state.has_named_exercises;
            return Ok((!is_named).then_some(Slip::UnusedExercises { exercises }));
        }

        let is_suspect = upload_count >= MIN_UPLOADS || (upload_count > 0 && have_other_exercises);
        Ok(is_suspect.then_some(Slip::NoWork { exercises }))
    }

    /// Returns a slip if everybody is late, and several students were not late before.
    fn find_late_class(&self, catalog: &Catalog) -> Option<Slip> {
        let state = &self.class.state;
        let late_count = review::count_late_students(state, catalog)?;

        // A team has one upload.
        let mut uploads = BTreeSet::new();
        for student in &state.students {
            let was_on_time = match state.marks.get(&student.id) {
                Some(outcome) => outcome.attempt.is_some() && outcome.days_late == 0,
                None => state.marks.is_empty(),
            };
            if was_on_time {
                uploads.extend(student.attempts.last().map(|attempt| attempt.upload));
            }
        }
        (late_count.min(uploads.len()) >= MIN_UPLOADS).then_some(Slip::AllLate)
    }

    /// Returns a slip if most submission times are earlier than the release of the assignment.
    fn find_early_class(&self, catalog: &Catalog) -> Option<Slip> {
        let release = review::find_release(catalog)?;

        let students = self.class.state.students.iter();
        let times = Vec::from_iter(students.filter_map(|it| it.attempts.last()?.submitted_at));
        let early_count = times.iter().filter(|&&time| time < release).count();

        let release = dates::show(release, &catalog.rules.time_zone);
        (2 * early_count > times.len()).then_some(Slip::BeforeRelease { release })
    }
}

fn name_exercises(ids: &BTreeSet<ExerciseId>) -> String {
    list_first(ids.iter().map(ExerciseId::to_string).collect(), MAX_NAMED)
}
