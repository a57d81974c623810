//! Finds out why a solution fails a test, and widens the settings or skips that test.
//!
//! After a trial in which the solution has failed some tests, these steps deal with every failure:
//!
//! 1. Skip the tests that the solution passes only in some runs. A test with an inconclusive
//!    verdict first gets another trial.
//! 2. Skip the tests that fail under `cargo test` too.
//! 3. Search for the limits and permissions that each remaining test [needs](super::needs).
//! 4. Skip the tests that no limit or permission helps.
//!
//! Cargo runs each test that always fails. If cargo passes the test, the skip lasts only for the
//! trials: the exercise is then refused until the instructor names the test.
//!
//! A setting is kept only while a graded test needs it, so skipping a test may narrow the settings.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use toml::Value;

use super::AdoptError;
use super::built_solution::BuiltSolution;
use super::error::{HostError, TrialError};
use super::needs::{Search, SearchOutcome};
use super::settings::{Needs, Settings};
use moulinette_compile::kit::{CargoVerdict, Original};

use moulinette_course::catalog::Package;

use moulinette_engine::run::{RunError, RunOptions};
use moulinette_host::scheduler::Phase;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// The number of further runs of each test, which show whether the test's verdict varies.
const REPETITIONS: u64 = 2;
/// A test that takes more than this CPU time, in milliseconds, is not repeated.
const MAX_REPEATED_CPU_MS: f64 = 1000.0;

/// The reason for skipping a test whose verdict varies.
const FLAKY: &str = "it is flaky: the solution passes it only in some runs";

/// The reason for skipping a test that `--skip` names.
pub(super) const LEFT_OUT: &str = "the instructor has left it out";

/// The tests that one solution has failed in its trials so far, and what is known about each
/// failure.
#[derive(Debug, Default)]
pub(super) struct Failures {
    /// The tests that are not graded, each with the reason.
    pub(super) skipped: BTreeMap<CheckId, Skip>,
    /// For each test that was also run with `cargo test`, outside the sandbox, the outcome there.
    under_cargo: BTreeMap<CheckId, CargoVerdict>,
    /// The tests that have had an inconclusive verdict.
    inconclusive: BTreeSet<CheckId>,
    /// The tests that have passed in some trial, and were then repeated with other seeds.
    repeated: BTreeSet<CheckId>,
    /// For each graded test, the settings without which the solution fails that test.
    needs: BTreeMap<CheckId, Needs>,
    /// The solution as the instructor wrote it.
    pub(super) original: Original,
    /// Whether the graded tests are those of `original`.
    pub(super) has_original_tests: bool,
    /// Cargo's view of a solution that the grader cannot build.
    pub(super) build_remark: Option<String>,
}

/// The explanation of why a test is skipped.
#[derive(Debug)]
pub(super) struct Skip {
    /// The reason to write into exercise.toml. Students may read that file, so the reason quotes no
    /// output of the solution.
    reason: String,
    /// The first line of the test's failure. Only the instructor sees it.
    detail: String,
    /// Whether the grader is at fault, and not the solution or the test.
    is_our_limit: bool,
}

impl Failures {
    pub(super) fn new(original: Original) -> Self {
        Self {
            original,
            ..Self::default()
        }
    }

    /// Skips a `test` that the instructor has named.
    pub(super) fn leave_out(&mut self, test: CheckId) {
        let skip = Skip {
            reason: LEFT_OUT.to_owned(),
            detail: "`--skip`".to_owned(),
            is_our_limit: false,
        };
        self.skipped.insert(test, skip);
    }

    /// Fails if a test of the `exercise` was skipped only because of a limit of the grader.
    pub(super) fn require_no_limits(&self, exercise: &ExerciseId) -> Result<(), TrialError> {
        let mut causes = Vec::new();
        let mut options = Vec::new();
        for (id, skip) in self.skipped.iter().filter(|(_, skip)| skip.is_our_limit) {
            causes.push(format!("`{id}`: {} ({})", skip.reason, skip.detail));
            options.push(format!("--skip '{exercise}/{id}'"));
        }

        if causes.is_empty() {
            return Ok(());
        }
        Err(TrialError::GraderLimit { causes, options })
    }

    /// Examines the test results of the `solution` in a trial. Returns `true` if the solution
    /// passes every test, also when the tests are repeated.
    ///
    /// Otherwise returns `false`, and the trial must be repeated. Each failed test is then either
    /// skipped, or its *needs* are added to `settings`: the permissions and higher limits with
    /// which the test passes.
    pub(super) async fn adjust_settings_or_skip(
        &mut self,
        solution: &BuiltSolution<'_>,
        settings: &mut Settings,
    ) -> Result<bool, AdoptError> {
        // Fail if a test that an earlier trial skipped has run again. The instructor has then
        // removed the test from `[tests.skip]`, so skipping it once more would have no effect.
        self.require_skips_applied(solution.checks)?;

        let mut failed = failed_checks(solution.checks);
        let flaky = self.find_flaky(solution).await?;
        if failed.is_empty() && flaky.is_empty() {
            return Ok(true);
        }

        // A flaky test is one whose verdict varies between runs. No setting can repair such a test,
        // so skip it. The exception is a test that is inconclusive for the first time: the host may
        // be the cause, so the test runs again in the next trial.
        for failure in &flaky {
            failed.retain(|check| check.id != failure.id);
            if !self.earns_another_round(&failure.id, failure.verdict) {
                self.skip(failure, FLAKY);
            }
        }

        // Skip the tests that fail for a reason other than the sandbox. Then search for the needs
        // of the remaining tests.
        self.skip_broken_tests(solution, settings, &failed).await?;
        failed.retain(|check| !self.skipped.contains_key(&check.id));

        if !failed.is_empty() {
            self.find_needs(solution, settings, &failed).await?;
        }
        settings.needs = self.needs.values().flatten().copied().collect();
        Ok(false)
    }

    /// Skips each of the `failed` tests that the sandbox is not to blame for: the test needs a
    /// private file of the solution, does not compile, or fails under `cargo test` too. `settings`
    /// are the limits and permissions with which the tests ran.
    async fn skip_broken_tests(
        &mut self,
        solution: &BuiltSolution<'_>,
        settings: &Settings,
        failed: &[&CheckRecord],
    ) -> Result<(), AdoptError> {
        // Run the failed tests with `cargo test`, outside the sandbox. Cargo sets no limits, so
        // leave out for now each test that reached a limit that can still be raised.
        let mut within_limits = failed.to_vec();
        within_limits.retain(|check| settings.find_raisable_limit(check, &Needs::new()).is_none());
        self.ask_cargo(solution, &within_limits).await?;

        for failure in within_limits {
            // A test that the sandbox has stopped must run again, to show its true failure.
            let has_true_failure = self.fails_under_cargo(&failure.id) && !was_forbidden(failure);
            let is_broken = failure.verdict == Verdict::NotCompiled || has_true_failure;

            if let Some(path) = find_withheld(solution.package, failure) {
                let reason = format!("it needs `{path}`, which is a part of the solution");
                self.skip(failure, &reason);
            } else if is_broken {
                self.skip_failure(failure);
            }
        }
        Ok(())
    }

    /// Finds and stores the *needs* of each of the `failed` tests: the permissions and higher
    /// limits, beyond `settings`, with which the solution passes the test. Skips a test that fails
    /// even with every permission and the highest limits.
    async fn find_needs(
        &mut self,
        solution: &BuiltSolution<'_>,
        settings: &Settings,
        failed: &[&CheckRecord],
    ) -> Result<(), AdoptError> {
        let search = Search::new(solution, settings, failed).await?;

        for &failure in failed {
            match search.find(failure).await? {
                // The search accepts any result for a case that lacks an answer. The failure says
                // why the solution's result cannot be that answer.
                SearchOutcome::Needs(needs)
                    if needs.is_empty() && lacks_answer(solution.package, failure) =>
                {
                    self.skip(failure, "the solution gives no answer that can be expected");
                }
                // The test has now passed with the very settings with which it had failed, so its
                // verdict varies.
                SearchOutcome::Needs(needs) if needs.is_empty() => {
                    self.skip(failure, FLAKY);
                }
                SearchOutcome::Needs(_) if self.fails_under_cargo(&failure.id) => {
                    self.skip_failure(failure);
                }
                SearchOutcome::Needs(needs) => {
                    let known_needs = self.needs.entry(failure.id.clone()).or_default();
                    known_needs.extend(needs);
                }
                SearchOutcome::Failure(last_run) => {
                    // No setting helps. Run the test with `cargo test`, outside the sandbox, to
                    // learn whether the sandbox is the cause.
                    self.ask_cargo(solution, &[&last_run]).await?;
                    let cargo_verdict = self.under_cargo.get(&last_run.id);

                    // The test may need a permission that this host cannot grant. Another host may
                    // be able to run the test, and a skip would be permanent.
                    if cargo_verdict == Some(&CargoVerdict::Passed)
                        && let Some(reason) = search.unsupported.clone()
                    {
                        return Err(HostError::Unsupported { reason }.into());
                    }
                    self.skip_failure(&last_run);
                }
            }
        }
        Ok(())
    }

    /// Returns whether `verdict` is the first inconclusive verdict of the test `id`. Such a test
    /// gets one more trial, because the host may have caused the verdict and a skip would be
    /// permanent.
    fn earns_another_round(&mut self, id: &CheckId, verdict: Verdict) -> bool {
        verdict == Verdict::Inconclusive && self.inconclusive.insert(id.clone())
    }

    /// Fails if a skipped test was run and is among the `checks`. That happens if the instructor
    /// has removed the test from `[tests.skip]` in an existing course. Skipping the test again
    /// would then change nothing.
    fn require_skips_applied(&self, checks: &[CheckRecord]) -> Result<(), AdoptError> {
        for CheckRecord { id, .. } in checks {
            if let Some(Skip { reason, detail, .. }) = self.skipped.get(id) {
                let error = TrialError::SkipRemoved {
                    test: id.clone(),
                    reason: reason.clone(),
                    detail: detail.clone(),
                };
                return Err(error.into());
            }
        }
        Ok(())
    }

    /// Runs the `failed` tests with `cargo test`, outside the sandbox, to learn whether the sandbox
    /// makes them fail. Stores the outcomes in `self.under_cargo`. A test is run in this way at
    /// most once.
    async fn ask_cargo(
        &mut self,
        solution: &BuiltSolution<'_>,
        failed: &[&CheckRecord],
    ) -> Result<(), RunError> {
        let mut ids = Vec::new();
        for check in failed {
            // Outside the sandbox, a test that exceeds every limit could use up the host's resources.
            let is_harmful = check.verdict == Verdict::Exhausted;
            if !is_harmful
                && check.id.kind() == CheckKind::Spec
                && !self.under_cargo.contains_key(&check.id)
            {
                ids.push(check.id.clone());
            }
        }
        if ids.is_empty() {
            return Ok(());
        }

        // A test that fails alone may run again together with the other tests. The tests that
        // reached a limit must stay out of that run.
        let mut avoided = Vec::new();
        for check in solution.checks {
            if matches!(check.verdict, Verdict::TimedOut | Verdict::Exhausted) {
                avoided.push(check.id.clone());
            }
        }

        // Run cargo as a job of the scheduler.
        let env = Arc::clone(&solution.grader.env);
        let package = solution.package.clone();
        let original = self.has_original_tests.then(|| self.original.clone());
        let job = move || {
            env.kit.cargo_verdicts(
                &env.course,
                &package,
                &env.toolchain,
                original.as_ref(),
                &ids,
                &avoided,
            )
        };
        let queue = solution.grader.env.scheduler.queue();
        let verdicts = queue.run_now(Phase::Kit, job).await?;
        self.under_cargo.extend(verdicts);
        Ok(())
    }

    fn fails_under_cargo(&self, id: &CheckId) -> bool {
        use CargoVerdict::{Failed, PassedWithOthers, TimedOut};

        matches!(
            self.under_cargo.get(id),
            Some(Failed | TimedOut | PassedWithOthers)
        )
    }

    /// Skips a test that no setting repairs. The reason says how the test fares under `cargo test`.
    fn skip_failure(&mut self, failure: &CheckRecord) {
        let under_cargo = self.under_cargo.get(&failure.id);
        self.skip(failure, &explain(failure, under_cargo));
    }

    fn skip(&mut self, failure: &CheckRecord, reason: &str) {
        let is_our_limit = match self.under_cargo.get(&failure.id) {
            Some(verdict) => matches!(
                verdict,
                CargoVerdict::Passed | CargoVerdict::PassedWithOthers
            ),
            None => failure.id.kind() == CheckKind::Spec,
        };
        let skip = Skip {
            // One run under cargo says nothing about a verdict that varies.
            is_our_limit: is_our_limit && reason != FLAKY,
            reason: reason.to_owned(),
            detail: failure.detail.lines().next().unwrap_or_default().to_owned(),
        };
        self.skipped.insert(failure.id.clone(), skip);
        self.needs.remove(&failure.id);
    }

    /// Returns the table `[tests.skip]` of exercise.toml, or an empty text if no test is skipped.
    pub(super) fn to_toml(&self) -> String {
        if self.skipped.is_empty() {
            return String::new();
        }

        let mut text = "\n[tests.skip]\n".to_owned();
        for (id, skip) in &self.skipped {
            text += &format!("\"{id}\" = {}\n", Value::from(skip.reason.as_str()));
        }
        text
    }

    /// Returns a line for each skipped test, with its reason and its failure. A further line
    /// reports each error that keeps cargo from building a skipped test.
    pub(super) fn describe(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (id, Skip { reason, detail, .. }) in &self.skipped {
            lines.push(format!("`{id}` is skipped: {reason} ({detail})"));
        }

        let mut errors = BTreeSet::new();
        for id in self.skipped.keys() {
            if let Some(CargoVerdict::NotCompiled(error)) = self.under_cargo.get(id) {
                errors.insert(error);
            }
        }
        for error in errors {
            lines.push(format!(
                "cargo cannot build a skipped test with the solution ({error}); students get the \
                 skipped tests too, so correct that if it stops their own `cargo test`"
            ));
        }
        lines
    }

    /// Finds the flaky tests of the `solution`: tests whose verdict is inconclusive, or changes
    /// when they run again with other seeds. Returns the result of a failed run of each such test.
    async fn find_flaky(
        &mut self,
        solution: &BuiltSolution<'_>,
    ) -> Result<Vec<CheckRecord>, RunError> {
        let mut flaky = solution.checks.to_vec();
        flaky.retain(|check| check.verdict == Verdict::Inconclusive);

        let mut first_runs = self.choose_tests_to_repeat(solution.checks);
        for repetition in 1..=REPETITIONS {
            let options = RunOptions {
                seed: solution.options.seed.wrapping_add(repetition),
                ..solution.options.clone()
            };
            let scope = Scope::Only(first_runs.keys().cloned().collect());
            let results = solution.build.run_checks(&scope, &options).await?;
            let RunResults::Graded { checks, .. } = results else {
                continue;
            };

            for new_run in checks {
                let first_run = first_runs[&new_run.id];

                let has_same_outcome = new_run.verdict.is_pass() == first_run.verdict.is_pass();
                if has_same_outcome || new_run.verdict == Verdict::NotRun {
                    continue;
                }

                // The test is flaky, and needs no further repetition. Keep whichever of its two
                // runs failed.
                first_runs.remove(&new_run.id);
                if new_run.verdict.is_pass() {
                    flaky.push(first_run.clone());
                } else {
                    flaky.push(new_run);
                }
            }
        }
        Ok(flaky)
    }

    /// Returns the `checks` that are worth running again, by ID: the tests that have finished
    /// quickly. A passing test is chosen only in the first trial in which it passes.
    fn choose_tests_to_repeat<'c>(
        &mut self,
        checks: &'c [CheckRecord],
    ) -> BTreeMap<CheckId, &'c CheckRecord> {
        let mut chosen = BTreeMap::new();
        for check in checks {
            let has_finished = matches!(check.verdict, Verdict::Passed | Verdict::Failed);
            // Waiting is cheaper than computing, so a test may take ten times as much wall time.
            let is_quick = check.cpu_ms.max(check.wall_ms / 10.0) < MAX_REPEATED_CPU_MS;
            let has_passed_before =
                check.verdict.is_pass() && !self.repeated.insert(check.id.clone());

            if has_finished && is_quick && !has_passed_before {
                chosen.insert(check.id.clone(), check);
            }
        }
        chosen
    }
}

/// Returns the checks that ran and did not pass. If there are none, returns the checks that were
/// not run. Those checks are left for last, because another check's failure is usually why they did
/// not run.
fn failed_checks(checks: &[CheckRecord]) -> Vec<&CheckRecord> {
    let (not_run, failed): (Vec<_>, Vec<_>) = checks
        .iter()
        .filter(|check| !check.verdict.is_pass())
        .partition(|check| check.verdict == Verdict::NotRun);
    if failed.is_empty() { not_run } else { failed }
}

/// Returns the private file of the solution that the message of a `failure` names, if there is one.
/// Tests cannot read such a file.
fn find_withheld<'p>(package: &'p Package, failure: &CheckRecord) -> Option<&'p String> {
    let mut withheld = package.suite.withheld.iter();
    withheld.find(|path| failure.detail.contains(path.as_str()))
}

/// Returns whether `failure` is that of a case which lacks an expected result.
fn lacks_answer(package: &Package, failure: &CheckRecord) -> bool {
    let case = package.suite.cases.get(&failure.id);
    case.is_some_and(|case| !case.is_complete())
}

/// Returns whether the message of a `failure` quotes `EPERM`, the system's error for an operation
/// that the sandbox forbids.
fn was_forbidden(failure: &CheckRecord) -> bool {
    failure.detail.contains("Operation not permitted")
}

/// Returns the reason, for `[tests.skip]` in exercise.toml, why a test that no setting repairs is
/// skipped. `failure` is the test's result in the sandbox, and `under_cargo` its outcome under
/// `cargo test`, if that was tried.
fn explain(failure: &CheckRecord, under_cargo: Option<&CargoVerdict>) -> String {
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
        Some(CargoVerdict::Failed) => "the solution fails it, also under `cargo test`".to_owned(),
        Some(CargoVerdict::TimedOut) => {
            "the solution does not finish it, also under `cargo test`".to_owned()
        }
        Some(CargoVerdict::PassedWithOthers) => {
            "it passes only after other tests, and the grader runs each test on its own".to_owned()
        }
        Some(CargoVerdict::NotCompiled(_)) | None => format!("it {outcome} with the solution"),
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
