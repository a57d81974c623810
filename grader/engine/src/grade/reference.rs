//! Checks that an exercise's reference passes its own public tests, before any mark is given.
//!
//! Hidden checks take their expected values from the reference, so a broken reference would fail
//! correct work. A success is recorded as an empty *stamp file* in the kit. A failure is never
//! recorded.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::OnceCell;

use super::Grader;
use crate::run::RunError;
use crate::run::result_cache::Key;
use moulinette_compile::context::PrepareError;
use moulinette_compile::rustc::BuildError;
use moulinette_compile::{lints, reference};
use moulinette_course::catalog::Package;
use moulinette_course::config::lint_tools::{DISALLOWING_LINTS, clippy_name, settings_path};
use moulinette_host::{isolation, permissions};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::lint::{Lint, Tool};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// The validations that this process has finished or is running, by the path of the file that
/// records a success. Each cell is set once its validation has succeeded.
///
/// Concurrent gradings wait for the same validation. The map also remembers a success if the kit is
/// read-only, so that no file can be written.
static CHECKS: Mutex<BTreeMap<PathBuf, Arc<OnceCell<()>>>> = Mutex::new(BTreeMap::new());

/// The validation of a reference that is not yet known to pass its public tests.
struct PendingCheck {
    /// The path of the empty file that records a success.
    stamp: PathBuf,
    /// The cell that is set once the reference has passed in this process.
    passed: Arc<OnceCell<()>>,
}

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
        let Some(PendingCheck { stamp, passed }) = self.pending_check(package) else {
            return Ok(());
        };
        passed
            .get_or_try_init(|| self.test_reference(package, &stamp))
            .await?;
        Ok(())
    }

    /// Runs the public tests and the lints on the exercise's reference, since a broken reference
    /// would fail correct work. If all tests pass, writes the empty file `stamp`, so that later
    /// gradings can skip this step. Otherwise, fails with the list of problems.
    async fn test_reference(&self, package: &Package, stamp: &Path) -> Result<(), RunError> {
        let sources = reference::sources(&self.env.course, package);
        // Running the lints on the reference shows whether the names in the lints exist. Their
        // findings make no mark wrong, and are ignored.
        let scope = Scope::Only(public_tests_and_lints(package));
        let problems = match self.check(package, sources, &scope).await {
            Ok(results) => problems(hide_secret_tests(without_lints(results), package)),
            Err(RunError::Prepare(PrepareError::Build(BuildError::Checks { text, .. }))) => {
                vec![format!("the tests do not compile with it:\n{text}")]
            }
            Err(error) => return Err(error),
        };
        if !problems.is_empty() {
            let exercise = package.exercise.id.clone();
            return Err(RunError::Reference {
                exercise,
                problems,
                refusals: Vec::new(),
            });
        }

        if let Err(error) = permissions::write(stamp, "") {
            tracing::debug!("cannot record that the reference passes: {error}");
        }
        Ok(())
    }

    /// Checks that everything which the exercise's lints name exists. This compiles the reference
    /// only if a lint names an item of Rust, or if the tools have settings.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Lints`] if a name or a setting is wrong.
    pub async fn check_lints(&self, package: &Package) -> Result<(), RunError> {
        let course = &self.env.course;
        lints::validate_names(course, &self.env.toolchain, package).map_err(PrepareError::from)?;

        let id = &package.exercise.id;
        let mut tools = Tool::needed_by(package.lints()).into_iter();
        let has_settings = tools.any(|tool| settings_path(course, id, tool).is_some());
        let names_items = package
            .lints()
            .any(|lint| lint.forbidden_paths().next().is_some() || !lint.functions.is_empty());

        let mut clippy_names = package.lints().flat_map(|lint| &lint.clippy);
        let needs_list = clippy_names.any(|it| DISALLOWING_LINTS.contains(&&*clippy_name(it)));

        if (has_settings || names_items || needs_list) && !self.is_reference_checked(package) {
            let scope = Scope::Only(package.lints().map(Lint::check_id).collect());
            let sources = reference::sources(course, package);
            self.check(package, sources, &scope).await?;
        }
        Ok(())
    }

    /// Returns whether [`Self::check_reference`] has nothing left to do.
    pub(super) fn is_reference_checked(&self, package: &Package) -> bool {
        self.pending_check(package).is_none()
    }

    /// Returns the state of the validation of the exercise's reference, or `None` if the reference
    /// has already passed or needs no validation.
    fn pending_check(&self, package: &Package) -> Option<PendingCheck> {
        if self.env.course.handout().is_some() || self.unsupported(package).is_some() {
            return None;
        }

        let layers = isolation::active_layers(&self.env.sandbox);
        let settings = format!("{:?} {layers:?}", public_tests_and_lints(package));
        let stamp = self.stamp_path(package, &settings);
        let passed = shared_validation(stamp.clone());
        if passed.initialized() || stamp.exists() {
            return None;
        }
        Some(PendingCheck { stamp, passed })
    }

    /// Returns the path of the file which records that a validation with these `settings` has
    /// succeeded with this kit.
    pub(super) fn stamp_path(&self, package: &Package, settings: &str) -> PathBuf {
        let kit = &self.env.kit;
        let package_digest = blake3::hash(package.key.as_bytes());
        let key = Key::new(package_digest, &[kit.key(), settings]).to_string();

        // The command `kit prune` recognises current files by the keys of the exercise and the kit.
        let id = &package.exercise.id;
        let name = format!("{id}-{}-{}-{key:.16}.passed", package.key, kit.key());
        kit.directory().join("baselines").join(name)
    }
}

/// Returns the cell that is set once the validation with this `stamp` has succeeded in this process.
pub(super) fn shared_validation(stamp: PathBuf) -> Arc<OnceCell<()>> {
    let mut checks = CHECKS.lock().unwrap_or_else(PoisonError::into_inner);
    Arc::clone(checks.entry(stamp).or_default())
}

/// Returns the reference's `results` without the results of lints. A finding in the reference makes
/// no mark wrong, so only the command `verify` reports such a finding.
fn without_lints(mut results: RunResults) -> RunResults {
    if let RunResults::Graded { checks, .. } = &mut results {
        checks.retain(|check| check.id.kind() != CheckKind::Lint);
    }
    results
}

/// Removes the messages of secret tests from the reference's `results`, since the error of a grading
/// may reach a student. The command `verify` shows these messages.
fn hide_secret_tests(mut results: RunResults, package: &Package) -> RunResults {
    if let RunResults::Graded { checks, .. } = &mut results {
        for check in checks {
            if package
                .suite
                .test(&check.id)
                .is_some_and(|test| test.is_secret)
            {
                *check = check.to_secret();
            }
        }
    }
    results
}

/// Returns the IDs of the exercise's public tests and lints. Checks that the rubric voids are left
/// out, so that an instructor can repair a course by voiding a wrong test.
fn public_tests_and_lints(package: &Package) -> Vec<CheckId> {
    let ids = package.checks.iter().map(|check| check.id.clone());
    ids.filter(|id| id.kind().is_test() || id.kind() == CheckKind::Lint)
        .filter(|id| !package.rubric.voided().contains_key(id))
        .collect()
}

/// Returns a line for each check in the reference's `results` that did not pass, or the reason why
/// no check was run.
pub fn problems(results: RunResults) -> Vec<String> {
    match results {
        RunResults::Graded { checks, .. } => checks
            .iter()
            .filter(|check| check.verdict != Verdict::Passed)
            .map(describe_failure)
            .collect(),
        RunResults::BuildFailed { .. } | RunResults::Refused { .. } => {
            reference::describe_rejection(&results)
        }
        RunResults::Missing => vec!["it is missing".to_owned()],
        RunResults::Unfinished { reason } => vec![reason.text],
    }
}

/// Returns a line such as `spec/push (timed out): the test did not finish`.
fn describe_failure(check: &CheckRecord) -> String {
    let verdict = check.verdict.as_str().replace('_', " ");
    let reason = check.detail.lines().next().unwrap_or_default();
    format!("{} ({verdict}): {reason}", check.id)
}
