//! Finds the limits and permissions with which a solution passes a test that it has failed.
//!
//! Only that test is run again, from one build, with settings that are changed in memory.

use std::sync::Arc;

use super::AdoptError;
use super::failures::Solution;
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

/// The outcome of a search.
pub(super) enum Found {
    /// The test passes with these additions to the settings. There are none if it passed by chance.
    Needs(Needs),
    /// It fails like this with the widest settings.
    Failure(Box<CheckRecord>),
}

/// A build of the failed tests of a solution.
pub(super) struct Search<'a> {
    solution: &'a Solution<'a>,
    /// The settings with which the tests have failed.
    settings: &'a Settings,
    /// The exercise with all files that its tests may use. A test that stopped early has not shown
    /// yet which of them it reads.
    package: Package,
    /// The combinations of permissions that the settings lack and this host can grant.
    permissions: Vec<Needs>,
    /// The reason why it cannot grant the others.
    pub unsupported: Option<Message>,
    build: Build,
}

impl<'a> Search<'a> {
    /// Builds the tests of the `failures` that the `solution` has had with `settings`.
    pub async fn new(
        solution: &'a Solution<'a>,
        settings: &'a Settings,
        failures: &[&CheckRecord],
    ) -> Result<Self, AdoptError> {
        let Solution { grader, course, .. } = solution;
        let package = Package::unlisted(course, &solution.package.exercise.id)
            .map_err(super::trial::invalid)?
            .for_observation(course, &solution.package.suite.listing);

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

        let sources = reference::sources(course, &widest);
        let scope = Scope::Only(failures.iter().map(|check| check.id.clone()).collect());
        let stage = BuildStage::new(grader, &widest);
        let build = match stage.build(sources, BuildMode::Clean(&scope)).await? {
            Ok(build) => build,
            Err(rejected) => return Err(super::trial::describe_rejection(rejected)),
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

    /// Finds out what the test of a `failure` needs. It first gets all permissions and the limits
    /// that it runs into, so a test that no setting helps is usually run only once.
    pub async fn find(&self, failure: &CheckRecord) -> Result<Found, AdoptError> {
        let widest = self.permissions.last().cloned().unwrap_or_default();
        let mut limits = Needs::from_iter(self.settings.next_limit(failure, &Needs::new()));
        loop {
            let check = self.run(&failure.id, &(&limits | &widest)).await?;
            if check.verdict.earns() {
                break;
            }
            let Some(limit) = self.settings.next_limit(&check, &limits) else {
                return Ok(Found::Failure(Box::new(check)));
            };
            limits.insert(limit);
        }

        let mut needs = &limits | &widest;
        for permissions in self.permissions.iter().filter(|it| **it != widest) {
            let narrower = &limits | permissions;
            if self.passes(&failure.id, &narrower).await? {
                needs = narrower;
                break;
            }
        }

        // A test may have reached a limit only by waiting for something that it was not allowed.
        let permissions = &needs - &limits;
        let has_both = !permissions.is_empty() && !limits.is_empty();
        if has_both && self.passes(&failure.id, &permissions).await? {
            needs = permissions;
        }
        Ok(Found::Needs(needs))
    }

    async fn passes(&self, id: &CheckId, needs: &Needs) -> Result<bool, AdoptError> {
        Ok(self.run(id, needs).await?.verdict.earns())
    }

    /// Runs one test with `needs` added to the settings.
    async fn run(&self, id: &CheckId, needs: &Needs) -> Result<CheckRecord, AdoptError> {
        let package = widen(&self.package, needs);
        if let Some(reason) = self.solution.grader.unsupported(&package) {
            return Err(AdoptError::Host(reason.text));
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
            return Err(super::trial::describe_rejection(results));
        };
        Ok(checks.remove(0))
    }
}

/// Returns a copy of `package` that is granted the `needs`.
fn widen(package: &Package, needs: &Needs) -> Package {
    let mut widened = package.clone();
    Settings::widen(&mut widened.exercise, needs);
    widened
}
