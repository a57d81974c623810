//! Tests whether the uploads of a class have the work of its assignment.

use std::collections::{BTreeMap, BTreeSet};

use super::{MIN_UPLOADS, Stop};
use crate::class::folder;
use crate::scoring::review;
use crate::{Class, ClassState, CohortError, Student, Upload, term};
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::text::list_first;

/// The most exercises that one message names.
const MAX_NAMED: usize = 5;

/// Returns a stop if most uploads have no work on most of the exercises.
///
/// A few students may all have done little. So in a small class, an upload counts against the
/// settings only if it has other exercises instead.
pub(super) fn find_lack_of_work(
    class: &Class,
    catalog: &Catalog,
) -> Result<Option<Stop>, CohortError> {
    let uploads = list_last_uploads(&class.state);
    let is_little = |count: usize| 2 * count < catalog.packages.len();

    let mut lacking_count = 0;
    for (student, upload) in &uploads {
        if !is_little(count_marked_exercises(&class.state, student, upload)) {
            continue;
        }

        let submission = class.submission(&upload.key)?;
        let is_evidence = uploads.len() >= MIN_UPLOADS || submission.has_only_other_exercises();
        if is_evidence && is_little(review::list_own_exercises(&submission, catalog).len()) {
            lacking_count += 1;
        }
    }

    let exercises = name_exercises(catalog.packages.keys());
    Ok((2 * lacking_count > uploads.len()).then_some(Stop::NoWork { exercises }))
}

/// Returns the number of exercises in which `upload` has earned points. That spares reading the
/// uploads that were graded before.
fn count_marked_exercises(state: &ClassState, student: &Student, upload: &Upload) -> usize {
    let outcome = state.marks.get(&student.id);
    let Some(outcome) = outcome.filter(|it| it.upload == upload.key) else {
        return 0;
    };
    let marks = outcome.marks.exercises.values();
    marks.filter(|&&mark| mark > Points::ZERO).count()
}

/// Returns a stop if most of the work in `class` has counted for an earlier assignment of its term.
pub(super) fn find_repeated_work(class: &Class, catalog: &Catalog) -> Option<Stop> {
    let rules = &catalog.rules;
    let term = term::find_around(&class.dir)?;
    let own = rules.selected()?;

    let work = Vec::from_iter(list_last_uploads(&class.state).into_iter().flat_map(
        |(student, upload)| {
            let digests = upload.work.iter().filter(|(_, digest)| digest.is_some());
            digests.map(|(id, digest)| (&student.id, id, digest))
        },
    ));

    let is_listed_earlier = |name: &str| {
        let mut earlier = rules
            .assignments
            .iter()
            .take_while(|it| it.name != own.name);
        earlier.any(|it| it.name == name)
    };
    for other in &rules.assignments {
        let is_earlier = match other.due.zip(own.due) {
            Some((other_due, own_due)) if other_due != own_due => other_due < own_due,
            _ => is_listed_earlier(&other.name),
        };
        let shares_exercise = other.exercises.iter().any(|id| own.exercises.contains(id));
        if !is_earlier || !shares_exercise {
            continue;
        }
        let Ok(earlier) = Class::open(&folder::find_class(&term, &other.name)) else {
            continue;
        };

        let students = earlier.state.students.iter();
        let counted =
            BTreeMap::from_iter(students.filter_map(|it| Some((&it.id, it.upload.as_ref()?))));
        let repeated = work.iter().filter(|(student, id, digest)| {
            let upload = counted.get(student);
            upload.is_some_and(|upload| upload.work.get(id) == Some(digest))
        });
        if 2 * repeated.count() > work.len() {
            let name = other.name.clone();
            return Some(Stop::Repeated { name });
        }
    }
    None
}

/// Returns the last upload of each student or team, with one of its authors.
pub(super) fn list_last_uploads(state: &ClassState) -> Vec<(&Student, &Upload)> {
    let mut seen = BTreeSet::new();
    let mut uploads = Vec::new();
    for student in &state.students {
        if let Some(attempt) = student.last_attempt()
            && seen.insert(attempt.upload)
        {
            uploads.push((student, state.upload_of(attempt)));
        }
    }
    uploads
}

pub(super) fn name_exercises<'a>(ids: impl Iterator<Item = &'a ExerciseId>) -> String {
    list_first(ids.map(ExerciseId::to_string).collect(), MAX_NAMED)
}
