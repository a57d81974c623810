//! A request to grade one submission.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use jiff::Timestamp;
use tokio_util::sync::CancellationToken;

use crate::run::FirstHang;
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::Submission;

const INTERRUPTED: &str =
    "grading was interrupted before this exercise finished; run the command again";

/// A request to grade one submission, with the conditions on which grading stops early.
#[derive(Debug, Clone, Default)]
pub struct Request {
    /// The location of the submission.
    pub path: PathBuf,
    /// The submission, if it is already in memory. `path` is then not read.
    pub loaded: Option<Arc<Submission>>,
    /// The exercises that the user has named. If there is only one, a submitted folder is taken to
    /// be that exercise even if the folder has another name.
    pub exercises: Vec<ExerciseId>,
    /// The submission time, for the late policy.
    pub submitted_at: Option<Timestamp>,
    /// Whether a submission without any exercise is an error instead of a mark of 0.
    pub reject_empty: bool,
    /// The token that stops grading when it is cancelled.
    pub cancel: CancellationToken,
    /// The time at which grading stops.
    pub deadline: Option<Instant>,
}

impl Request {
    /// Awaits `work`, or drops it and returns [`RunResults::Unfinished`] if grading must stop.
    /// At the deadline, the reason names the hang that `work` has noted in `first_hang`.
    pub(super) async fn until_stopped<E>(
        &self,
        first_hang: &FirstHang,
        work: impl Future<Output = Result<RunResults, E>>,
    ) -> Result<RunResults, E> {
        let deadline = async {
            match self.deadline {
                Some(deadline) => tokio::time::sleep_until(deadline.into()).await,
                None => std::future::pending().await,
            }
        };

        let reason = tokio::select! {
            biased;
            () = self.cancel.cancelled() => Message::from(INTERRUPTED),
            () = deadline => first_hang.explain_deadline(),
            results = work => return results,
        };
        Ok(RunResults::Unfinished { reason })
    }
}
