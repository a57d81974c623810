//! Checks that an exercise's reference passes its own public tests, before it yields any mark.
//!
//! Hidden checks take their expected values from the reference, so a broken one would fail correct
//! work. A success is recorded as an empty file in the kit. A failure is never recorded.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::OnceCell;

use super::Grader;
use crate::run::RunError;
use crate::run::result_cache::Key;
use moulinette_compile::context::PrepareError;
use moulinette_compile::reference;
use moulinette_compile::rustc::BuildError;
use moulinette_course::catalog::Package;
use moulinette_host::{isolation, permissions};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// The checks of this process, by stamp. Concurrent gradings share one, and a read-only kit needs
/// only one.
static CHECKS: Mutex<BTreeMap<PathBuf, Arc<OnceCell<()>>>> = Mutex::new(BTreeMap::new());

impl Grader {
    /// Runs the public tests on the reference, unless that has been done for this kit.
    ///
    /// There is nothing to do for a handout, which was checked when it was written, or for an
    /// exercise that this host cannot run, which gets no mark anyway.
    ///
    /// # Errors
    ///
    /// Returns [`RunError::Reference`] if a test does not pass, and other errors for host faults.
    pub async fn check_reference(&self, package: &Package) -> Result<(), RunError> {
        let Some((stamp, check)) = self.pending_check(package) else {
            return Ok(());
        };
        let run = || async {
            let sources = reference::sources(&self.env.course, package);
            let problems = match self
                .check(package, sources, &Scope::Only(public_tests(package)))
                .await
            {
                Ok(results) => problems(results),
                Err(RunError::Prepare(PrepareError::Build(BuildError::Checks {
                    text, ..
                }))) => {
                    vec![format!("the tests do not compile with it:\n{text}")]
                }
                Err(error) => return Err(error),
            };
            if !problems.is_empty() {
                let exercise = package.exercise.id.clone();
                return Err(RunError::Reference { exercise, problems });
            }
            if let Err(error) = permissions::write(&stamp, "") {
                tracing::debug!("cannot record that the reference passes: {error}");
            }
            Ok(())
        };
        check.get_or_try_init(run).await.copied()
    }

    /// Returns whether [`Self::check_reference`] has nothing left to do.
    pub(super) fn is_reference_checked(&self, package: &Package) -> bool {
        self.pending_check(package).is_none()
    }

    /// Returns the stamp and the shared state of a check that has not succeeded yet.
    fn pending_check(&self, package: &Package) -> Option<(PathBuf, Arc<OnceCell<()>>)> {
        if self.env.course.handout().is_some() || self.unsupported(package).is_some() {
            return None;
        }
        let (kit, layers) = (&self.env.kit, isolation::active_layers(&self.env.sandbox));
        let settings = format!("{:?} {layers:?}", public_tests(package));
        let key = Key::new(
            blake3::hash(package.key.as_bytes()),
            &[kit.key(), &settings],
        )
        .to_string();
        // `kit prune` recognises current files by these two keys.
        let name = format!(
            "{}-{}-{}-{key:.16}.passed",
            package.exercise.id,
            package.key,
            kit.key()
        );
        let stamp = kit.directory().join("baselines").join(name);
        let mut checks = CHECKS.lock().unwrap_or_else(PoisonError::into_inner);
        let check = Arc::clone(checks.entry(stamp.clone()).or_default());
        (!check.initialized() && !stamp.exists()).then_some((stamp, check))
    }
}

/// Returns the public tests that count. Voiding a wrong test is a way to repair a course.
fn public_tests(package: &Package) -> Vec<CheckId> {
    let ids = package.checks.iter().map(|check| check.id.clone());
    ids.filter(|id| id.kind() == CheckKind::Spec && !package.rubric.voided().contains_key(id))
        .collect()
}

/// Describes each test that did not pass, or the reason why none was run.
pub fn problems(results: RunResults) -> Vec<String> {
    match results {
        RunResults::Graded { checks, .. } => checks
            .iter()
            .filter(|check| check.verdict != Verdict::Passed)
            .map(|check| {
                let (verdict, reason) = (check.verdict.as_str(), check.detail.lines().next());
                format!(
                    "{} ({}): {}",
                    check.id,
                    verdict.replace('_', " "),
                    reason.unwrap_or("")
                )
            })
            .collect(),
        RunResults::BuildFailed { errors, .. } => {
            let errors = errors
                .iter()
                .map(|error| format!("{}:{}: {}", error.file, error.line, error.message));
            ["it does not compile".to_owned()]
                .into_iter()
                .chain(errors)
                .collect()
        }
        RunResults::Refused { findings } => {
            let findings = findings
                .iter()
                .map(|finding| format!("{}:{}: {}", finding.file, finding.line, finding.message));
            ["the policy refuses it".to_owned()]
                .into_iter()
                .chain(findings)
                .collect()
        }
        RunResults::Missing => vec!["it is missing".to_owned()],
        RunResults::Unfinished { reason } => vec![reason.text],
    }
}
