//! Stops a run whose settings contradict its uploads, before anything is graded.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use jiff::{SignedDuration, Timestamp, ToSpan};
use walkdir::WalkDir;

use super::Update;
use super::error::UpdateError;
use crate::scoring::review;
use crate::uploads::matching;
use crate::{CohortError, Concern, Roster};
use moulinette_course::catalog::Catalog;
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::text::list_first;

/// The number of uploads from which a fault in all of them is hardly the students'.
const MIN_UPLOADS: usize = 5;
/// The most exercises that one message names.
const MAX_NAMED: usize = 5;
/// The time before and after a due date in which students usually hand in work.
const SUBMISSION_PERIOD: SignedDuration = SignedDuration::from_hours(21 * 24);
/// The size up to which a file is tried as a forgotten roster.
const MAX_ROSTER_BYTES: u64 = 4 << 20;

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
    #[error(
        "the uploads have the exercises of `{name}`, but more would count; give `--assignment {name}`"
    )]
    OtherAssignment { name: String },
    #[error("the work was handed in one year before it is due; check the year of the due date")]
    WrongYear,
    #[error("everybody is late; check `--assignment`, the due date and the roster")]
    AllLate,
    #[error(
        "the submission times are earlier than the release on {release}; check `--assignment`, and \
         that the roster is this assignment's"
    )]
    BeforeRelease { release: String },
    #[error(
        "no upload has a submission time, but `{path}` has times; give that file as `--roster`"
    )]
    UnusedRoster { path: PathBuf },
}

impl Update {
    /// Fails without `--confirm` if the settings of a new class contradict its uploads, or if the
    /// update makes a whole class late. A forgotten roster is sought in `folders`. Call this after
    /// [`Self::prepare`].
    pub fn refuse_slips(
        &mut self,
        catalog: &Catalog,
        folders: &[&Path],
    ) -> Result<(), CohortError> {
        let has_marks = self.class.state.revision.number > 0;

        let mut slips = Vec::from_iter(self.find_late_class(catalog));
        if !has_marks {
            slips.extend(self.find_unused_exercises(catalog)?);
            slips.extend(self.find_early_class(catalog));
            slips.extend(self.find_wrong_year(catalog));
            slips.extend(self.find_unused_roster(catalog, folders));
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

    /// Returns a slip if exercises count that nobody has handed in, or if the uploads fit another
    /// assignment.
    fn find_unused_exercises(&self, catalog: &Catalog) -> Result<Option<Slip>, CohortError> {
        let state = &self.class.state;
        let mut counts = BTreeMap::from_iter(catalog.packages.keys().map(|id| (id.clone(), 0)));
        let mut upload_count = 0;
        let mut have_other_exercises = true;
        for upload in state.uploads.iter().filter(|it| it.error.is_none()) {
            let submission = self.class.submission(&upload.key)?;
            for id in review::list_own_exercises(&submission, catalog) {
                *counts.entry(id).or_default() += 1;
            }
            upload_count += 1;
            have_other_exercises &= submission.has_only_other_exercises();
        }

        let select = |fits: &dyn Fn(usize) -> bool| -> BTreeSet<ExerciseId> {
            let selected = counts.iter().filter(|(_, count)| fits(**count));
            selected.map(|(id, _)| id.clone()).collect()
        };
        let unused = select(&|count| count == 0);
        let exercises = name_exercises(&unused);
        if unused.len() == counts.len() {
            let is_suspect =
                upload_count >= MIN_UPLOADS || (upload_count > 0 && have_other_exercises);
            return Ok(is_suspect.then_some(Slip::NoWork { exercises }));
        }

        let has_assignment = catalog.rules.selected_assignment.is_some();
        if state.has_named_exercises || (has_assignment && upload_count < MIN_UPLOADS) {
            return Ok(None);
        }

        // A few students work ahead. An assignment that was named needs better evidence.
        let usual = select(&|count| {
            if has_assignment {
                count > 0
            } else {
                2 * count >= upload_count
            }
        });
        let mut assignments = catalog.rules.assignments.iter();
        let fitting = assignments.find(|it| BTreeSet::from_iter(it.exercises.clone()) == usual);
        if let Some(other) = fitting.filter(|_| usual.len() < counts.len()) {
            let name = other.name.clone();
            return Ok(Some(Slip::OtherAssignment { name }));
        }

        let is_suspect = !has_assignment && !unused.is_empty();
        Ok(is_suspect.then_some(Slip::UnusedExercises { exercises }))
    }

    /// Returns a slip if everybody is late, and several students were not late before.
    fn find_late_class(&self, catalog: &Catalog) -> Option<Slip> {
        let state = &self.class.state;
        let late_count = review::count_late_students(state, catalog)?;

        // A team has one upload.
        let mut uploads = BTreeSet::new();
        let mut newly_late = BTreeSet::new();
        for student in &state.students {
            let last_upload = student.attempts.last().map(|attempt| attempt.upload);
            uploads.extend(last_upload);

            let was_on_time = match state.marks.get(&student.id) {
                Some(outcome) => outcome.attempt.is_some() && outcome.days_late == 0,
                None => state.marks.is_empty(),
            };
            if was_on_time {
                newly_late.extend(last_upload);
            }
        }

        let is_whole_class = late_count.min(uploads.len()) >= MIN_UPLOADS;
        (is_whole_class && newly_late.len() > 1).then_some(Slip::AllLate)
    }

    /// Returns a slip if lateness costs points and no upload has a time, although a CSV file in one
    /// of `folders` would give these uploads their times.
    fn find_unused_roster(&self, catalog: &Catalog, folders: &[&Path]) -> Option<Slip> {
        let state = &self.class.state;
        let mut attempts = state.students.iter().flat_map(|student| &student.attempts);
        let has_times = attempts.any(|attempt| attempt.submitted_at.is_some());
        if has_times || state.roster.is_some() || !review::costs_points(catalog) {
            return None;
        }

        let gives_times = |path: &PathBuf| {
            let bytes = fs_err::read(path).unwrap_or_default();
            let Ok(roster) = Roster::parse(&bytes, &catalog.rules.time_zone) else {
                return false;
            };
            let students = matching::students(&state.uploads, Some(&roster));
            students
                .iter()
                .any(|it| it.submitted_at.is_some() && !it.attempts.is_empty())
        };
        let mut paths = folders.iter().flat_map(|folder| list_csv_files(folder));
        let path = paths.find(gives_times)?;
        Some(Slip::UnusedRoster { path })
    }

    /// Returns a slip if the submission times gather around the day one year before the due date,
    /// and some work would be late by that day.
    fn find_wrong_year(&self, catalog: &Catalog) -> Option<Slip> {
        let rules = &catalog.rules;
        let due = catalog
            .packages
            .keys()
            .filter_map(|id| rules.due(id))
            .max()?;
        let zoned = due.to_zoned(rules.time_zone.clone());
        let year_before = zoned.checked_sub(1.year()).ok()?.timestamp();

        let times = self.list_submission_times();
        let is_near = |time: &Timestamp| time.duration_since(year_before).abs() < SUBMISSION_PERIOD;
        let has_late_work = times.iter().any(|&time| time > year_before);
        let is_suspect =
            has_late_work && times.iter().all(is_near) && review::costs_points(catalog);
        is_suspect.then_some(Slip::WrongYear)
    }

    /// Returns the time of each student's last attempt, if a roster or a download gives that time.
    fn list_submission_times(&self) -> Vec<Timestamp> {
        let state = &self.class.state;
        let students = state.students.iter().filter(|it| !state.has_commits(it));
        students
            .filter_map(|it| it.attempts.last()?.submitted_at)
            .collect()
    }

    /// Returns a slip if most submission times are earlier than the release of the assignment.
    fn find_early_class(&self, catalog: &Catalog) -> Option<Slip> {
        let release = review::find_release(catalog)?;

        let times = self.list_submission_times();
        let early_count = times.iter().filter(|&&time| time < release).count();

        let release = dates::show(release, &catalog.rules.time_zone);
        (2 * early_count > times.len()).then_some(Slip::BeforeRelease { release })
    }
}

/// Returns the CSV files directly in `folder` that are small enough for a roster, sorted by name.
fn list_csv_files(folder: &Path) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    for entry in WalkDir::new(folder)
        .max_depth(1)
        .sort_by_file_name()
        .into_iter()
        .flatten()
    {
        let is_csv = entry
            .path()
            .extension()
            .is_some_and(|it| it.eq_ignore_ascii_case("csv"));
        let is_small = entry
            .metadata()
            .is_ok_and(|it| it.is_file() && it.len() <= MAX_ROSTER_BYTES);
        if is_csv && is_small {
            paths.push(entry.into_path());
        }
    }
    paths
}

fn name_exercises(ids: &BTreeSet<ExerciseId>) -> String {
    list_first(ids.iter().map(ExerciseId::to_string).collect(), MAX_NAMED)
}
