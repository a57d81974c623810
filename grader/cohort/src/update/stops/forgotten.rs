//! Finds signs that the first run of a class lacks an option.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use walkdir::WalkDir;

use super::{Stop, work};
use crate::scoring::review;
use crate::uploads::matching;
use crate::{Class, ClassState, CohortError, Roster};
use moulinette_course::catalog::Catalog;

/// The size up to which a file is tried as a forgotten roster.
const MAX_ROSTER_BYTES: u64 = 4 << 20;

/// Returns a stop if no option has chosen the exercises, and the uploads suggest fewer than would
/// count: nobody has work on some, or most have just those of one assignment.
pub(super) fn find_assignment(
    class: &Class,
    catalog: &Catalog,
) -> Result<Option<Stop>, CohortError> {
    let state = &class.state;
    if state.has_named_exercises || state.assignment.is_some() {
        return Ok(None);
    }

    let uploads = work::list_last_uploads(state);
    let mut counts = BTreeMap::from_iter(catalog.packages.keys().map(|id| (id.clone(), 0)));
    for (_, upload) in &uploads {
        for id in review::list_own_exercises(&class.submission(&upload.key)?, catalog) {
            *counts.entry(id).or_default() += 1;
        }
    }

    let (usual, rare): (BTreeSet<_>, BTreeSet<_>) = counts
        .keys()
        .partition(|id| 2 * counts[*id] >= uploads.len());
    let mut assignments = catalog.rules.assignments.iter();
    let fits_assignment = assignments.any(|it| BTreeSet::from_iter(&it.exercises) == usual);
    let has_unused = rare.iter().any(|id| counts[*id] == 0);

    let has_work = counts.values().any(|&count| count > 0);
    let is_suspect = has_work && !rare.is_empty() && (fits_assignment || has_unused);
    let exercises = work::name_exercises(rare.into_iter());
    Ok(is_suspect.then_some(Stop::ForgottenAssignment { exercises }))
}

/// Returns a stop if lateness costs points and no upload has a time, although a CSV file in one of
/// `folders` would give these uploads their times.
pub(super) fn find_roster(
    state: &ClassState,
    catalog: &Catalog,
    folders: &[&Path],
) -> Option<Stop> {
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
    paths.find(gives_times).map(Stop::ForgottenRoster)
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
