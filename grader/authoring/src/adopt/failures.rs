//! Finds out why a solution fails a test, and widens the settings or skips that test.
//!
//! Each round of the trial takes the first of these steps that applies:
//!
//! 1. Skip the tests that the solution passes only in some runs. An inconclusive one first gets
//!    another round.
//! 2. Raise the limits that tests ran into.
//! 3. Skip the tests that fail under cargo too.
//! 4. Try the next permission.
//! 5. Skip the remaining tests, which cannot run in the sandbox.
//!
//! Skipping a test takes back the limits and permissions, so none stays that only it needed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use toml::Value;

use super::AdoptError;
use super::settings::{Permissions, Settings};
use moulinette_compile::kit::CargoVerdict;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{Build, Grader};
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_host::scheduler::Stage;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// The number of further runs of each test, which show whether its verdict varies.
const REPETITIONS: u64 = 2;
/// A test that takes more CPU time, in milliseconds, is run only once.
const MAX_REPEATED_CPU_MS: f64 = 1000.0;

/// The findings about the tests that one solution has failed so far.
#[derive(Debug, Default)]
pub(super) struct Failures {
    /// The tests that are left out.
    pub skipped: BTreeMap<CheckId, Skip>,
    under_cargo: BTreeMap<CheckId, CargoVerdict>,
    /// The tests that have had an inconclusive verdict.
    inconclusive: BTreeSet<CheckId>,
    /// The settings before a failure widened them.
    narrow_settings: Option<Settings>,
    /// The number of [`Permissions::TO_TRY`] that were tried.
    tried_permissions: usize,
}

/// The cause of leaving a test out.
#[derive(Debug)]
pub(super) struct Skip {
    /// For the course and its students. It quotes nothing that the solution printed.
    pub reason: String,
    /// The first line of the failure, for the instructor.
    pub detail: String,
}

/// A solution that was built, and the results of its first run.
pub(super) struct Solution<'a> {
    pub grader: &'a Grader,
    pub package: &'a Package,
    pub build: &'a Build,
    pub checks: &'a [CheckRecord],
}

impl Failures {
    /// Returns `true` if the `solution` passes every test in every run. Otherwise skips tests or
    /// widens `settings`, and the trial must be repeated.
    pub async fn examine(
        &mut self,
        solution: &Solution<'_>,
        settings: &mut Settings,
    ) -> Result<bool, AdoptError> {
        self.require_skips_applied(solution.checks)?;

        let flaky = find_flaky(solution).await?;
        for failure in &flaky {
            if !self.earns_another_round(&failure.id, failure.verdict) {
                let reason = "the solution passes it only in some runs";
                self.skip(failure, reason, settings);
            }
        }
        if !flaky.is_empty() {
            return Ok(false);
        }

        let failed = failed_checks(solution.checks);
        if failed.is_empty() {
            return Ok(true);
        }

        let narrow = self
            .narrow_settings
            .get_or_insert_with(|| settings.clone())
            .clone();
        if settings.raise_limits(&failed) {
            return Ok(false);
        }

        self.ask_cargo(solution, &failed).await?;
        if self.skip_failures_under_cargo(&failed, settings) {
            return Ok(false);
        }

        let may_lack_permission = failed.iter().any(|check| may_lack_permission(check));
        while may_lack_permission
            && let Some(permissions) = Permissions::TO_TRY.get(self.tried_permissions)
        {
            self.tried_permissions += 1;
            if settings.try_permissions(*permissions, &narrow) {
                return Ok(false);
            }
        }

        for failure in failed {
            let reason = sandbox_reason(failure, self.under_cargo.get(&failure.id));
            self.skip(failure, &reason, settings);
        }
        Ok(false)
    }

    /// Returns whether `verdict` is the first inconclusive one of a test. The host may have caused
    /// it, and a skip would be permanent.
    fn earns_another_round(&mut self, id: &CheckId, verdict: Verdict) -> bool {
        verdict == Verdict::Inconclusive && self.inconclusive.insert(id.clone())
    }

    /// Fails if a skipped test is among the `checks`. The instructor has then removed it from
    /// `[tests.skip]` in an existing course, and skipping it again would change nothing.
    fn require_skips_applied(&self, checks: &[CheckRecord]) -> Result<(), AdoptError> {
        for CheckRecord { id, .. } in checks {
            if let Some(Skip { reason, detail }) = self.skipped.get(id) {
                return Err(AdoptError::Input(format!(
                    "you removed `{id}` from `[tests.skip]`, but {reason} ({detail}); \
                     correct that, or list the test again"
                )));
            }
        }
        Ok(())
    }

    /// Runs those of the `failed` tests with cargo that it has not run yet.
    async fn ask_cargo(
        &mut self,
        solution: &Solution<'_>,
        failed: &[&CheckRecord],
    ) -> Result<(), RunError> {
        let mut ids = Vec::new();
        for check in failed {
            // Outside the sandbox, such a test could use up the memory or the disk of the host.
            let is_harmful = check.verdict == Verdict::Exhausted;
            if !is_harmful && !self.under_cargo.contains_key(&check.id) {
                ids.push(check.id.clone());
            }
        }
        if ids.is_empty() {
            return Ok(());
        }

        let env = Arc::clone(&solution.grader.env);
        let package = solution.package.clone();
        let job = move || {
            env.kit
                .cargo_verdicts(&env.course, &package, &env.toolchain, &ids)
        };
        let queue = solution.grader.env.scheduler.queue();
        self.under_cargo
            .extend(queue.run_now(Stage::Kit, job).await?);
        Ok(())
    }

    /// Skips the `failed` tests that no setting can repair. Returns whether there are any.
    fn skip_failures_under_cargo(
        &mut self,
        failed: &[&CheckRecord],
        settings: &mut Settings,
    ) -> bool {
        let skipped_before = self.skipped.len();
        for failure in failed {
            let reason = match self.under_cargo.get(&failure.id) {
                Some(CargoVerdict::Failed) => "the solution fails it, also under `cargo test`",
                Some(CargoVerdict::TimedOut) => {
                    "the solution does not finish it, also under `cargo test`"
                }
                Some(CargoVerdict::NotCompiled) if failure.verdict == Verdict::NotCompiled => {
                    "it does not compile with the solution, also under `cargo test`"
                }
                Some(CargoVerdict::PassedWithOthers) => {
                    "it passes only after other tests, and the grader runs each test on its own"
                }
                _ => continue,
            };
            self.skip(failure, reason, settings);
        }
        self.skipped.len() > skipped_before
    }

    fn skip(&mut self, failure: &CheckRecord, reason: &str, settings: &mut Settings) {
        let skip = Skip {
            reason: reason.to_owned(),
            detail: failure.detail.lines().next().unwrap_or_default().to_owned(),
        };
        self.skipped.insert(failure.id.clone(), skip);

        if let Some(narrow) = self.narrow_settings.take() {
            settings.narrow_to(&narrow);
        }
        self.tried_permissions = 0;
    }

    /// Returns the table `[tests.skip]` of exercise.toml, or nothing.
    pub fn to_toml(&self) -> String {
        if self.skipped.is_empty() {
            return String::new();
        }

        let mut text = "\n[tests.skip]\n".to_owned();
        for (id, skip) in &self.skipped {
            text += &format!("\"{id}\" = {}\n", Value::from(skip.reason.as_str()));
        }
        text
    }

    /// Returns a line for each skipped test, with its reason and its failure.
    pub fn describe(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (id, Skip { reason, detail }) in &self.skipped {
            lines.push(format!("`{id}` is skipped: {reason} ({detail})"));
        }

        let is_broken = |id| self.under_cargo.get(id) == Some(&CargoVerdict::NotCompiled);
        if self.skipped.keys().any(is_broken) {
            let warning = "students get the skipped tests too, and one that does not compile \
                           stops their own `cargo test`; correct or remove it";
            lines.push(warning.to_owned());
        }
        lines
    }
}

/// Runs the quick tests again with other seeds. Returns a failure of each test whose verdict varies
/// or is inconclusive.
async fn find_flaky(solution: &Solution<'_>) -> Result<Vec<CheckRecord>, RunError> {
    let mut first_run = BTreeMap::new();
    for check in solution.checks {
        let has_finished = matches!(check.verdict, Verdict::Passed | Verdict::Failed);
        if has_finished && check.cpu_ms.max(check.wall_ms / 10.0) < MAX_REPEATED_CPU_MS {
            first_run.insert(check.id.clone(), check);
        }
    }

    let mut flaky = solution.checks.to_vec();
    flaky.retain(|check| check.verdict == Verdict::Inconclusive);
    for repetition in 1..=REPETITIONS {
        let options = RunOptions {
            seed: solution.grader.options.seed.wrapping_add(repetition),
            ..solution.grader.options.clone()
        };
        let scope = Scope::Only(first_run.keys().cloned().collect());
        let RunResults::Graded { checks, .. } = solution.build.run_checks(&scope, &options).await?
        else {
            continue;
        };

        for check in checks {
            let first = first_run[&check.id];
            if check.verdict.earns() == first.verdict.earns() || check.verdict == Verdict::NotRun {
                continue;
            }
            first_run.remove(&check.id);
            flaky.push(if check.verdict.earns() {
                first.clone()
            } else {
                check
            });
        }
    }
    Ok(flaky)
}

/// Returns the checks that did not pass. Those that were not run wait until the others are settled.
fn failed_checks(checks: &[CheckRecord]) -> Vec<&CheckRecord> {
    let (not_run, failed): (Vec<_>, Vec<_>) = checks
        .iter()
        .filter(|check| !check.verdict.earns())
        .partition(|check| check.verdict == Verdict::NotRun);
    if failed.is_empty() { not_run } else { failed }
}

fn may_lack_permission(failure: &CheckRecord) -> bool {
    !matches!(failure.verdict, Verdict::NotCompiled | Verdict::Exhausted)
}

/// Returns the reason for skipping a test that fails with the widest settings.
fn sandbox_reason(failure: &CheckRecord, under_cargo: Option<&CargoVerdict>) -> String {
    let outcome = match failure.verdict {
        Verdict::TimedOut => "exceeds the time limit",
        Verdict::Exhausted => "exceeds a limit on resources",
        Verdict::Crashed => "crashes",
        Verdict::NotCompiled => "does not compile",
        _ => "fails",
    };

    match under_cargo {
        Some(CargoVerdict::Passed) => {
            format!("it passes under `cargo test`, but {outcome} in the grader's sandbox")
        }
        Some(_) => format!("it {outcome} with the solution, and cargo cannot compile its file"),
        None => format!("it {outcome} with the solution"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inconclusive_test_gets_exactly_one_more_round() {
        let id = "spec/sums".parse().unwrap();
        let mut failures = Failures::default();

        assert!(!failures.earns_another_round(&id, Verdict::Failed));
        assert!(failures.earns_another_round(&id, Verdict::Inconclusive));
        assert!(!failures.earns_another_round(&id, Verdict::Inconclusive));
    }
}
