//! Runs [drafts](moulinette_course::drafts) on the reference, before they run on a class.

use tokio::time::timeout;

use crate::grade::{Build, BuildMode, BuildStage, Grader, reference_problems};
use crate::run::{JudgeError, RunError};
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;

/// The wall time that a draft may take on the reference, as a multiple of one script's CPU limit.
///
/// The judge calls the reference in the judge's own process, whose limits are very generous. Nobody
/// has verified that the reference returns on a draft's inputs, and a class must not wait that
/// long.
const TIMEOUT_FACTOR: u32 = 60;

/// The result of running one draft on the reference.
#[derive(Debug)]
pub struct DraftOnReference {
    /// The ID of the draft.
    pub id: CheckId,
    /// The reason why the reference does not pass the draft. `None` if the reference passes.
    pub problem: Option<String>,
}

impl Grader {
    /// Runs each draft on the reference, and returns for each draft whether the reference passes.
    /// `package` is the exercise with only its drafts as checks, from [`Package::drafts`].
    ///
    /// # Errors
    ///
    /// Fails if the drafts do not compile, and on faults of the host.
    pub async fn run_drafts_on_reference(
        &self,
        package: &Package,
    ) -> Result<Vec<DraftOnReference>, RunError> {
        let ids: Vec<CheckId> = package.checks.iter().map(|it| it.id.clone()).collect();
        let scope = Scope::Only(ids.clone());
        let sources = reference::sources(&self.env.course, package);
        let stage = BuildStage::new(self, package);
        let built = stage.build(sources, BuildMode::Clean(&scope)).await?;

        // Each draft runs alone, so that a mistake in one draft does not stop the other drafts.
        let mut results = Vec::new();
        for id in ids {
            let problem = match &built {
                Ok(build) => self.find_problem_of_draft(build, &id).await?,
                Err(rejected) => describe_failure(rejected.clone()),
            };
            results.push(DraftOnReference { id, problem });
        }
        Ok(results)
    }

    /// Runs the draft `id` on `reference`, the compiled reference solution. Returns the reason if
    /// the reference does not pass, and `None` otherwise.
    async fn find_problem_of_draft(
        &self,
        reference: &Build,
        id: &CheckId,
    ) -> Result<Option<String>, RunError> {
        let script_limits = reference.context.package.exercise.limits.limits();
        let time_limit = script_limits.cpu * TIMEOUT_FACTOR;

        let scope = Scope::Only(vec![id.clone()]);
        let run = reference.run_checks(&scope, &self.options);
        let Ok(outcome) = timeout(time_limit, run).await else {
            return Ok(Some(format!(
                "the reference did not finish within {time_limit:?}; narrow the inputs"
            )));
        };

        match outcome {
            Ok(results) => Ok(describe_failure(results)),
            Err(RunError::Check { reason, .. }) => Ok(Some(reason)),
            // The reference runs inside the judge, so the judge dies if the reference crashes, for
            // example when an input overflows the stack.
            Err(RunError::Judge(error @ JudgeError::Failed { .. })) => Ok(Some(error.to_string())),
            Err(error) => Err(error),
        }
    }
}

/// Describes the failures in the reference's `results`. Returns `None` if every check passed.
fn describe_failure(results: RunResults) -> Option<String> {
    let problems = reference_problems(results);
    if problems.is_empty() {
        return None;
    }
    Some(format!("the reference fails: {}", problems.join("; ")))
}
