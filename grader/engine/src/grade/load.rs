//! The load phase: reads a submission and decides which exercises its scorecard lists.

use std::sync::Arc;

use jiff::Timestamp;

use super::error::GradeError;
use super::request::Request;
use moulinette_course::catalog::Catalog;
use moulinette_host::scheduler::{Phase, Queue};
use moulinette_model::locale::msg;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome, Submission};

/// A submission that has been read into memory, with the exercises that its scorecard will list.
#[derive(Debug)]
pub struct Loaded {
    /// The exercises to list on the scorecard.
    pub(super) catalog: Arc<Catalog>,
    /// The submitted sources.
    pub(super) submission: Submission,
}

/// Runs the load phase: reads the submission that `request` names. Returns the submission with a
/// copy of `catalog` that has only the exercises which the scorecard will list.
pub fn load(catalog: &Arc<Catalog>, request: &Request) -> Result<Loaded, GradeError> {
    let mut submission = match &request.loaded {
        Some(submission) => Submission::clone(submission),
        None => load::read(
            &request.path,
            &catalog.exercises(),
            &catalog.rules.exercises,
            &request.exercises,
            &LoadLimits::default(),
        )?,
    };

    let has_assignment = catalog.rules.selected_assignment.is_some();
    let is_whole_course = !has_assignment && request.exercises.is_empty();

    // A handout (the students' copy of the grader) cannot grade unpublished exercises, so add a
    // note if the submission has any. The note matters in two cases: these exercises may be the
    // reason why the submission seems empty, and a scorecard of the whole course is expected to
    // list them.
    if submission.is_empty || is_whole_course {
        submission.note_unpublished(&catalog.rules.unpublished);
    }
    if submission.is_empty && request.reject_empty {
        return Err(GradeError::Empty {
            path: request.path.clone(),
            reasons: submission.notes,
            names_exercise: !request.exercises.is_empty(),
        });
    }

    // An assignment fixes the exercises on the scorecard. Without one, the folder of a single
    // exercise is graded alone, and the whole course is limited to the exercises released so far.
    let mut catalog = Arc::clone(catalog);
    if !has_assignment && submission.is_single_exercise {
        retain_submitted(Arc::make_mut(&mut catalog), &mut submission);
    } else if is_whole_course {
        let time = request.submitted_at.unwrap_or_else(Timestamp::now);
        let notes = Arc::make_mut(&mut catalog).retain_released(time)?;
        submission.notes.extend(notes);
    }

    // Add a note for each partial upload that the starter completes.
    for (id, package) in &catalog.packages {
        if let Some(LoadOutcome::Received(sources)) = submission.exercises.get(id) {
            let note = sources.describe_completion(&package.exercise);
            submission.notes.extend(note);
        }
    }

    // The late policy must know which due date applies to each submitted exercise.
    if request.submitted_at.is_some() {
        for id in catalog.packages.keys() {
            if submission.exercises.contains_key(id) {
                catalog.rules.require_one_due_date(id)?;
            }
        }
        catalog
            .rules
            .require_common_due_date(catalog.packages.keys())?;
    }

    Ok(Loaded {
        catalog,
        submission,
    })
}

/// Reduces `catalog` to the single exercise of `submission`. Adds a note to the submission if the
/// catalog had other exercises.
fn retain_submitted(catalog: &mut Catalog, submission: &mut Submission) {
    if catalog.packages.len() > 1
        && let Some(id) = submission.exercises.keys().next()
    {
        let note = msg!("note-single-exercise", exercise = id.as_str());
        submission.notes.push(note);
    }
    catalog
        .packages
        .retain(|id, _| submission.exercises.contains_key(id));
}

/// Runs [`load()`] without waiting for a job slot, so that even a busy host reports by the
/// deadline.
pub(super) async fn in_job(
    catalog: &Arc<Catalog>,
    request: &Request,
    queue: &Queue,
) -> Result<Loaded, GradeError> {
    let catalog = Arc::clone(catalog);
    let request = request.clone();
    queue
        .run_now(Phase::Load, move || load(&catalog, &request))
        .await
}
