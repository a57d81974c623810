//! Finds the limits and permissions with which a solution passes a test that it has failed.
//!
//! The failed tests are built once. Each test is then run on its own, with settings that are
//! changed in memory.

use std::sync::Arc;

use super::AdoptError;
use super::built_solution::BuiltSolution;
use super::error::{HostError, TrialError};
use super::settings::{Need, Needs, Settings};
use moulinette_compile::context::Context;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{Build, BuildMode, BuildPhase};
use moulinette_model::ids::CheckId;
use moulinette_model::message::Message;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;

/// The combinations of sandbox permissions to try on a failed test, starting with the fewest
/// permissions.
const PERMISSIONS: [&[Need]; 4] = [
    &[],
    &[Need::Processes],
    &[Need::Network],
    &[Need::Processes, Need::Network],
];

/// The outcome of the search for the permissions and higher limits with which one test passes.
pub(super) enum SearchOutcome {
    /// The test passes with these additions to the settings. The set is empty if the test has
    /// passed by chance.
    Needs(Needs),
    /// The test fails even with all permissions and the highest limits. The value is the result of
    /// its last run.
    Failure(Box<CheckRecord>),
}

/// A build of a solution's failed tests, which can be run with different settings.
pub(super) struct Search<'a> {
    solution: &'a BuiltSolution<'a>,
    /// The settings with which the tests have failed.
    settings: &'a Settings,
    /// The exercise, with all files that its tests may use. All files are needed because a test
    /// that stopped early has not shown yet which files it reads.
    package: Package,
    /// The combinations of permissions to try, fewest first. Only permissions that `settings` lacks
    /// and that this host can grant are included.
    permissions: Vec<Needs>,
    /// The reason why this host cannot grant some permission, if that is so.
    pub(super) unsupported: Option<Message>,
    build: Build,
}

impl<'a> Search<'a> {
    /// Prepares the search for the permissions and limits that a solution needs. `failures` are the
    /// tests that the `solution` has failed with `settings`. This builds these tests, and lists the
    /// permissions that are worth trying.
    pub(super) async fn new(
        solution: &'a BuiltSolution<'a>,
        settings: &'a Settings,
        failures: &[&CheckRecord],
    ) -> Result<Self, AdoptError> {
        let BuiltSolution { grader, course, .. } = solution;

        // Read the exercise again, with all files that its tests may use. A test that stopped early
        // has not shown yet which files it reads.
        let package = Package::unlisted(course, &solution.package.exercise.id)
            .map_err(TrialError::InvalidExercise)?
            .for_observation(course, &solution.package.suite.listing);

        // List the combinations of permissions to try, such as processes plus network. Skip a
        // combination if `settings` already grants part of it, or if this host cannot grant it. The
        // combinations are ordered by size, so `widest` ends as the copy with the most permissions.
        let mut permissions = Vec::new();
        let mut unsupported = None;
        let mut widest = package.clone();
        for combination in PERMISSIONS {
            let needs = Needs::from_iter(combination.iter().copied());
            if needs.iter().any(|need| settings.grants(*need)) {
                continue;
            }

            let widened = with_needs_granted(&package, &needs);
            if let Some(reason) = grader.unsupported(&widened) {
                unsupported = Some(reason);
            } else {
                permissions.push(needs);
                widest = widened;
            }
        }

        // Build only the failed tests. A build with the most permissions also serves the runs with
        // fewer.
        let sources = reference::sources(course, &widest);
        let scope = Scope::Only(failures.iter().map(|check| check.id.clone()).collect());
        let phase = BuildPhase::new(grader, &widest);
        let build = match phase.build(sources, BuildMode::Clean(&scope)).await? {
            Ok(build) => build,
            Err(rejected) => return Err(AdoptError::for_rejected_solution(rejected)),
        };

        Ok(Self {
            solution,
            settings,
            package,
            permissions,
            unsupported,
            build,
        })
    }

    /// Finds what the failed test in `failure` needs in order to pass: the fewest additional
    /// permissions, and the limits to raise. If no settings help, returns the result of the test's
    /// last run.
    pub(super) async fn find(&self, failure: &CheckRecord) -> Result<SearchOutcome, AdoptError> {
        let id = &failure.id;
        let all_permissions = self.permissions.last().cloned().unwrap_or_default();

        // 1. Grant all permissions, and raise each limit that the test reaches until the test
        // passes. By starting with all permissions, a test that no setting helps is usually run
        // only once.
        let first_limit = self.settings.find_raisable_limit(failure, &Needs::new());
        let mut limits = Needs::from_iter(first_limit);
        loop {
            let check = self.run(id, &union(&limits, &all_permissions)).await?;
            if check.verdict.is_pass() {
                break;
            }
            let Some(limit) = self.settings.find_raisable_limit(&check, &limits) else {
                return Ok(SearchOutcome::Failure(Box::new(check)));
            };
            limits.insert(limit);
        }

        // 2. Find the fewest permissions with which the test still passes. The combinations are
        // ordered by size.
        let mut permissions = &all_permissions;
        for narrower in &self.permissions {
            if *narrower != all_permissions && self.passes(id, &union(&limits, narrower)).await? {
                permissions = narrower;
                break;
            }
        }

        // 3. The test may have reached a limit only because it waited for something forbidden. With
        // the permission, it may pass under the usual limits.
        let needs_both = !permissions.is_empty() && !limits.is_empty();
        if needs_both && self.passes(id, permissions).await? {
            limits.clear();
        }
        Ok(SearchOutcome::Needs(union(&limits, permissions)))
    }

    async fn passes(&self, id: &CheckId, needs: &Needs) -> Result<bool, AdoptError> {
        Ok(self.run(id, needs).await?.verdict.is_pass())
    }

    /// Runs the test `id` once, with the permissions and higher limits in `needs` added to the
    /// settings. Returns the test's result.
    async fn run(&self, id: &CheckId, needs: &Needs) -> Result<CheckRecord, AdoptError> {
        let package = with_needs_granted(&self.package, needs);
        if let Some(reason) = self.solution.grader.unsupported(&package) {
            return Err(HostError::Unsupported { reason }.into());
        }

        // Reuse the compiled programs with the changed settings.
        let build = Build {
            context: Context {
                package: Arc::new(package),
                // The control, a known-good program, depends on the settings, so start without one.
                control: Arc::default(),
                ..self.build.context.clone()
            },
            programs: self.build.programs.clone(),
        };
        let scope = Scope::Only([id.clone()].into());
        let results = build.run_checks(&scope, &self.solution.options).await?;

        let RunResults::Graded { mut checks, .. } = results else {
            return Err(AdoptError::for_rejected_solution(results));
        };
        Ok(checks.remove(0))
    }
}

/// Returns a copy of the exercise `package` whose settings grant the permissions and higher limits
/// in `needs`.
fn with_needs_granted(package: &Package, needs: &Needs) -> Package {
    let mut widened = package.clone();
    Settings::widen(&mut widened.exercise, needs);
    widened
}

fn union(limits: &Needs, permissions: &Needs) -> Needs {
    limits.union(permissions).copied().collect()
}
