//! Tries [drafts](moulinette_course::drafts) on the reference, before they run on anything else.

use crate::grade::{BuildStage, Grader, reference_problems};
use crate::run::RunError;
use crate::run::sampling;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_host::scheduler::Stage;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;

pub use sampling::Script;

/// The result of running one draft on the reference.
#[derive(Debug)]
pub struct Trial {
    /// The ID of the draft.
    pub id: CheckId,
    /// Its scripts, with the reference's answers. Those that end in a panic come last.
    pub scripts: Vec<Script>,
    /// The reason why the reference does not pass, if it does not.
    pub problem: Option<String>,
}

impl Grader {
    /// Runs each check of `package`, which comes from [`Package::drafts`], on the reference.
    ///
    /// # Errors
    ///
    /// Fails if the drafts do not compile, and on faults of the host.
    pub async fn try_drafts(&self, package: &Package) -> Result<Vec<Trial>, RunError> {
        let stage = BuildStage::new(self, package);
        let context = stage.context().await?;

        let mut trials = Vec::new();
        let mut sampled_ids = Vec::new();
        for check in &package.checks {
            let name = check.id.name().to_owned();
            let seed = self.options.seed;
            let job = context.job(Stage::Checks, move |it| sampling::sample(it, &name, seed));

            let (scripts, problem) = match job.await? {
                Ok(scripts) => {
                    sampled_ids.push(check.id.clone());
                    (scripts, None)
                }
                Err(problem) => (Vec::new(), Some(problem.to_string())),
            };
            trials.push(Trial {
                id: check.id.clone(),
                scripts,
                problem,
            });
        }
        if sampled_ids.is_empty() {
            return Ok(trials);
        }

        // As a submission, the reference fails a draft whose answers depend on chance.
        let sources = reference::sources(&self.env.course, package);
        let scope = Scope::Only(sampled_ids);
        let results = self.check(package, sources, &scope).await?;
        for trial in trials.iter_mut().filter(|trial| trial.problem.is_none()) {
            trial.problem = describe_failure(&results, &trial.id);
        }
        Ok(trials)
    }
}

/// Returns the reason why the reference, with these `results`, does not pass the check `id`.
fn describe_failure(results: &RunResults, id: &CheckId) -> Option<String> {
    let RunResults::Graded { checks, .. } = results else {
        let problems = reference_problems(results.clone()).join("; ");
        return Some(format!("the reference cannot be run: {problems}"));
    };

    let check = checks.iter().find(|check| check.id == *id)?;
    let is_passed = check.verdict.earns();
    (!is_passed).then(|| format!("the reference fails it: {}", check.detail))
}
