//! Finds out why a solution fails a test, and widens the settings or skips that test.
//!
//! One round of the trial settles all failures that it has seen:
//!
//! 1. Skip the tests that the solution passes only in some runs. An inconclusive one first gets
//!    another round.
//! 2. Skip the tests that fail under cargo too.
//! 3. Search for the limits and permissions that each other test [needs](super::needs).
//! 4. Skip the tests that none of them helps.
//!
//! The settings are those that the graded tests need, so none stays for a skipped one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use toml::Value;

use super::AdoptError;
use super::needs::{Found, Search};
use super::settings::{Needs, RAISED_CPU_MS, Settings};
use moulinette_compile::kit::CargoVerdict;
use moulinette_course::Course;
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

const FLAKY: &str = "the solution passes it only in some runs";

/// The findings about the tests that one solution has failed so far.
#[derive(Debug, Default)]
pub(super) struct Failures {
    /// The tests that are left out.
    pub skipped: BTreeMap<CheckId, Skip>,
    under_cargo: BTreeMap<CheckId, CargoVerdict>,
    /// The tests that have had an inconclusive verdict.
    inconclusive: BTreeSet<CheckId>,
    /// The tests that have passed in some round, and were then run with further seeds.
    repeated: BTreeSet<CheckId>,
    /// The settings without which a graded test fails.
    needs: BTreeMap<CheckId, Needs>,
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
    pub course: &'a Course,
    pub package: &'a Package,
    pub options: RunOptions,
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

        let mut failed = failed_checks(solution.checks);
        let flaky = self.find_flaky(solution).await?;
        if failed.is_empty() && flaky.is_empty() {
            return Ok(true);
        }

        for failure in &flaky {
            failed.retain(|check| check.id != failure.id);
            if !self.earns_another_round(&failure.id, failure.verdict) {
                self.skip(failure, FLAKY);
            }
        }

        let tried = settings.clone();
        for failure in &failed {
            if failure.verdict == Verdict::NotCompiled {
                settings.raise_compiler_limits(&failure.detail);
            }
        }
        if *settings == tried {
            self.settle(solution, settings, failed).await?;
        }

        settings.needs = self.needs.values().flatten().copied().collect();
        Ok(false)
    }

    /// Skips each test that has `failed` with `settings`, or records what it needs.
    async fn settle(
        &mut self,
        solution: &Solution<'_>,
        settings: &Settings,
        mut failed: Vec<&CheckRecord>,
    ) -> Result<(), AdoptError> {
        // Cargo has no limits, so it is asked about a test that reached one only as a last resort.
        let mut within_limits = failed.clone();
        within_limits.retain(|check| settings.next_limit(check, &Needs::new()).is_none());
        self.ask_cargo(solution, &within_limits).await?;
        for failure in within_limits {
            if let Some(path) = find_withheld(solution.package, failure) {
                let reason = format!("it needs `{path}`, which is a part of the solution");
                self.skip(failure, &reason);
            } else if failure.verdict == Verdict::NotCompiled || self.fails_under_cargo(&failure.id)
            {
                self.skip_failure(failure);
            }
        }

        failed.retain(|check| !self.skipped.contains_key(&check.id));
        if failed.is_empty() {
            return Ok(());
        }

        let search = Search::new(solution, settings, &failed).await?;
        for failure in failed {
            match search.find(failure).await? {
                Found::Needs(needs) if needs.is_empty() => self.skip(failure, FLAKY),
                Found::Needs(needs) => {
                    let known = self.needs.entry(failure.id.clone()).or_default();
                    known.extend(needs);
                }
                Found::Failure(last) => {
                    self.ask_cargo(solution, &[&last]).await?;
                    // Another host may be able to run the test, and a skip would be permanent.
                    let passes = self.under_cargo.get(&last.id) == Some(&CargoVerdict::Passed);
                    if passes && let Some(reason) = &search.unsupported {
                        return Err(AdoptError::Host(reason.text.clone()));
                    }
                    self.skip_failure(&last);
                }
            }
        }
        Ok(())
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
            // Outside the sandbox, such a test could use up the resources of the host.
            let is_harmful = check.verdict == Verdict::Exhausted || has_spent_cpu(check);
            if !is_harmful && !self.under_cargo.contains_key(&check.id) {
                ids.push(check.id.clone());
            }
        }
        if ids.is_empty() {
            return Ok(());
        }

        let mut avoided = Vec::new();
        for check in solution.checks {
            if matches!(check.verdict, Verdict::TimedOut | Verdict::Exhausted) {
                avoided.push(check.id.clone());
            }
        }

        let env = Arc::clone(&solution.grader.env);
        let package = solution.package.clone();
        let job = move || {
            env.kit
                .cargo_verdicts(&env.course, &package, &env.toolchain, &ids, &avoided)
        };
        let queue = solution.grader.env.scheduler.queue();
        self.under_cargo
            .extend(queue.run_now(Stage::Kit, job).await?);
        Ok(())
    }

    fn fails_under_cargo(&self, id: &CheckId) -> bool {
        use CargoVerdict::{Failed, PassedWithOthers, TimedOut};

        matches!(
            self.under_cargo.get(id),
            Some(Failed | TimedOut | PassedWithOthers)
        )
    }

    /// Skips a test that no setting repairs.
    fn skip_failure(&mut self, failure: &CheckRecord) {
        let reason = explain(failure, self.under_cargo.get(&failure.id));
        self.skip(failure, &reason);
    }

    fn skip(&mut self, failure: &CheckRecord, reason: &str) {
        let skip = Skip {
            reason: reason.to_owned(),
            detail: failure.detail.lines().next().unwrap_or_default().to_owned(),
        };
        self.skipped.insert(failure.id.clone(), skip);
        self.needs.remove(&failure.id);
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

    /// Runs the quick tests again with other seeds, unless an earlier round has done so with a pass.
    /// Returns a failure of each test whose verdict varies or is inconclusive.
    async fn find_flaky(&mut self, solution: &Solution<'_>) -> Result<Vec<CheckRecord>, RunError> {
        let mut first_run = BTreeMap::new();
        for check in solution.checks {
            let has_finished = matches!(check.verdict, Verdict::Passed | Verdict::Failed);
            let is_quick = check.cpu_ms.max(check.wall_ms / 10.0) < MAX_REPEATED_CPU_MS;
            let is_known = check.verdict.earns() && !self.repeated.insert(check.id.clone());
            if has_finished && is_quick && !is_known {
                first_run.insert(check.id.clone(), check);
            }
        }

        let mut flaky = solution.checks.to_vec();
        flaky.retain(|check| check.verdict == Verdict::Inconclusive);
        for repetition in 1..=REPETITIONS {
            let options = RunOptions {
                seed: solution.options.seed.wrapping_add(repetition),
                ..solution.options.clone()
            };
            let scope = Scope::Only(first_run.keys().cloned().collect());
            let RunResults::Graded { checks, .. } =
                solution.build.run_checks(&scope, &options).await?
            else {
                continue;
            };

            for check in checks {
                let first = first_run[&check.id];
                if check.verdict.earns() == first.verdict.earns()
                    || check.verdict == Verdict::NotRun
                {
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
}

/// Returns the checks that did not pass. Those that were not run wait until the others are settled.
fn failed_checks(checks: &[CheckRecord]) -> Vec<&CheckRecord> {
    let (not_run, failed): (Vec<_>, Vec<_>) = checks
        .iter()
        .filter(|check| !check.verdict.earns())
        .partition(|check| check.verdict == Verdict::NotRun);
    if failed.is_empty() { not_run } else { failed }
}

/// Returns the file of the solution that tests do not get, if the `failure` names one.
fn find_withheld<'p>(package: &'p Package, failure: &CheckRecord) -> Option<&'p String> {
    let mut withheld = package.suite.withheld.iter();
    withheld.find(|path| failure.detail.contains(path.as_str()))
}

/// Returns whether a test has timed out after computing for most of the highest limit.
fn has_spent_cpu(check: &CheckRecord) -> bool {
    check.verdict == Verdict::TimedOut && check.cpu_ms > RAISED_CPU_MS as f64 / 2.0
}

/// Returns the reason for skipping a test that no setting repairs.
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
