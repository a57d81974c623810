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
use moulinette_engine::grade::{Build, BuildMode, BuildStage};
use moulinette_model::ids::CheckId;
use moulinette_model::message::Message;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;

/// The combinations of permissions, narrowest first.
const PERMISSIONS: [&[Need]; 4] = [
    &[],
    &[Need::Processes],
    &[Need::Network],
    &[Need::Processes, Need::Network],
];

/// The outcome of the search for the needs of one test.
pub(super) enum SearchOutcome {
    /// The test passes with these additions to the settings. The set is empty if the test has
    /// passed by chance.
    Needs(Needs),
    /// The test fails even with the widest settings. This is the record of its last run.
    Failure(Box<CheckRecord>),
}

/// A build of a solution's failed tests, which can be run with different settings.
pub(super) struct Search<'a> {
    solution: &'a BuiltSolution<'a>,
    /// The settings with which the tests have failed.
    settings: &'a Settings,
    /// The exercise, with all files that its tests may use. A test that stopped early has not shown
    /// yet which files it reads.
    package: Package,
    /// The combinations of permissions to try, narrowest first. The settings lack them, and this
    /// host can grant them.
    permissions: Vec<Needs>,
    /// The reason why this host cannot grant some permission, if that is so.
    pub(super) unsupported: Option<Message>,
    build: Build,
}

impl<'a> Search<'a> {
    /// Builds the tests that the `solution` has failed with `settings`, and lists the permissions
    /// that are worth trying.
    pub(super) async fn new(
        solution: &'a BuiltSolution<'a>,
        settings: &'a Settings,
        failures: &[&CheckRecord],
    ) -> Result<Self, AdoptError> {
        let BuiltSolution { grader, course, .. } = solution;
        let package = Package::unlisted(course, &solution.package.exercise.id)
            .map_err(TrialError::InvalidExercise)?
            .for_observation(course, &solution.package.suite.listing);

        // Keep the combinations of permissions that are new, and that this host can grant.
        let mut permissions = Vec::new();
        let mut unsupported = None;
        let mut widest = package.clone();
        for combination in PERMISSIONS {
            let needs = Needs::from_iter(combination.iter().copied());
            if needs.iter().any(|need| settings.grants(*need)) {
                continue;
            }

            let widened = widen(&package, &needs);
            if let Some(reason) = grader.unsupported(&widened) {
                unsupported = Some(reason);
            } else {
                permissions.push(needs);
                widest = widened;
            }
        }

        // A build with the widest permissions serves the narrower ones too.
        let sources = reference::sources(course, &widest);
        let scope = Scope::Only(failures.iter().map(|check| check.id.clone()).collect());
        let stage = BuildStage::new(grader, &widest);
        let build = match stage.build(sources, BuildMode::Clean(&scope)).await? {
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

    /// Finds the narrowest additions to the settings with which the test of a `failure` passes.
    pub(super) async fn find(&self, failure: &CheckRecord) -> Result<SearchOutcome, AdoptError> {
        let id = &failure.id;
        let all_permissions = self.permissions.last().cloned().unwrap_or_default();

        // 1. Grant all permissions, and raise each limit that the test reaches until it passes.
        // Starting wide means that a test which no setting helps is usually run only once.
        let first_limit = self.settings.next_limit(failure, &Needs::new());
        let mut limits = Needs::from_iter(first_limit);
        loop {
            let check = self.run(id, &union(&limits, &all_permissions)).await?;
            if check.verdict.earns() {
                break;
            }
            let Some(limit) = self.settings.next_limit(&check, &limits) else {
                return Ok(SearchOutcome::Failure(Box::new(check)));
            };
            limits.insert(limit);
        }

        // 2. Find the narrowest permissions with which the test still passes.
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
        Ok(self.run(id, needs).await?.verdict.earns())
    }

    /// Runs one test with `needs` added to the settings.
    async fn run(&self, id: &CheckId, needs: &Needs) -> Result<CheckRecord, AdoptError> {
        let package = widen(&self.package, needs);
        if let Some(reason) = self.solution.grader.unsupported(&package) {
            return Err(HostError::Unsupported { reason }.into());
        }

        let build = Build {
            context: Context {
                package: Arc::new(package),
                // The control program depends on the settings.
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

/// Returns a copy of `package` whose settings grant the `needs`.
fn widen(package: &Package, needs: &Needs) -> Package {
    let mut widened = package.clone();
    Settings::widen(&mut widened.exercise, needs);
    widened
}

fn union(limits: &Needs, permissions: &Needs) -> Needs {
    limits.union(permissions).copied().collect()
}
