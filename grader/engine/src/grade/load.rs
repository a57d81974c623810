//! The load stage: reads a submission and decides which exercises its scorecard lists.

use std::sync::Arc;

use jiff::Timestamp;

use super::error::GradeError;
use super::request::Request;
use moulinette_course::catalog::Catalog;
use moulinette_host::scheduler::{Queue, Stage};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_submission::load::{self, LoadLimits, Submission};

/// A submission in memory.
#[derive(Debug)]
pub struct Loaded {
    /// The exercises to list on the scorecard.
    pub catalog: Arc<Catalog>,
    /// The submitted sources.
    pub submission: Submission,
}

/// Reads the submission that `request` names.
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
    if submission.is_empty
        || (catalog.rules.selected_assignment.is_none() && request.exercises.is_empty())
    {
        submission.note_unpublished(&catalog.rules.unpublished);
    }
    if submission.is_empty && request.reject_empty {
        return Err(GradeError::Empty {
            path: request.path.clone(),
            reason: Message::join(&submission.notes, "\n"),
        });
    }
    let mut catalog = Arc::clone(catalog);
    if catalog.rules.selected_assignment.is_none() {
        if submission.is_single_exercise {
            if let Some(id) = submission
                .exercises
                .keys()
                .next()
                .filter(|_| catalog.packages.len() > 1)
            {
                submission
                    .notes
                    .push(msg!("note-single-exercise", exercise = id.as_str()));
            }
            Arc::make_mut(&mut catalog)
                .packages
                .retain(|id, _| submission.exercises.contains_key(id));
        } else if request.exercises.is_empty() {
            let time = request.submitted_at.unwrap_or_else(Timestamp::now);
            submission
                .notes
                .extend(Arc::make_mut(&mut catalog).retain_released(time)?);
        }
    }
    if request.submitted_at.is_some() {
        let mut submitted = catalog
            .packages
            .keys()
            .filter(|id| submission.exercises.contains_key(id));
        submitted.try_for_each(|id| catalog.rules.require_one_due_date(id))?;
    }
    Ok(Loaded {
        catalog,
        submission,
    })
}

/// Runs [`load()`] without waiting for a slot, so that even a busy host reports by the deadline.
pub(super) async fn in_job(
    catalog: &Arc<Catalog>,
    request: &Request,
    queue: &Queue,
) -> Result<Loaded, GradeError> {
    let (catalog, request) = (Arc::clone(catalog), request.clone());
    queue
        .run_now(Stage::Load, move || load(&catalog, &request))
        .await
}
