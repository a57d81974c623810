//! Withholds the points of lints from a submission that does no more than the starter.
//!
//! An untouched starter often passes every lint. The text of an edit does not tell whether the edit
//! is work on the exercise, so progress is measured by the *functional* checks: all checks but
//! lints and budgets.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::OnceCell;

use super::{BuildMode, BuildPhase, Grader};
use crate::run::{RunError, lints};
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// A shared cell for the IDs of the checks, other than lints and budgets, that one starter passes.
/// The cell is empty until the starter has been run.
type Passes = Arc<OnceCell<BTreeSet<CheckId>>>;

/// The checks that each starter passes, by cache key. Concurrent gradings share one run.
static PASSES: Mutex<BTreeMap<String, Passes>> = Mutex::new(BTreeMap::new());

impl Grader {
    /// Takes away the points of the `lints` unless the submission has made progress over the
    /// starter, since an untouched starter often passes every lint. `others` are the results of the
    /// exercise's other checks.
    pub async fn require_progress(
        &self,
        package: &Package,
        lints: &mut [CheckRecord],
        others: &[CheckRecord],
    ) -> Result<(), RunError> {
        let mut counted = others.to_vec();
        counted.retain(|record| !package.rubric.is_weightless(&record.id));

        lints::require_compiled(lints, &counted);
        if lints.iter().any(lints::is_checked) && !self.has_progress(package, &counted).await? {
            lints::withhold(lints, package);
        }
        Ok(())
    }

    /// Returns whether the submission does more than the starter, which lints require before they
    /// give points. `records` are the results of the submission's checks, of which only the
    /// *functional* checks count: all but lints and budgets.
    ///
    /// There is progress if the submission passes a functional check that the starter fails, or if
    /// the starter already passes every functional check that the submission fails.
    async fn has_progress(
        &self,
        package: &Package,
        records: &[CheckRecord],
    ) -> Result<bool, RunError> {
        // An undecided check counts as passed, since it already makes the mark provisional.
        let may_pass = |record: &&CheckRecord| {
            record.verdict.is_pass() || record.verdict == Verdict::Inconclusive
        };
        let functional = records
            .iter()
            .filter(|record| record.id.kind().is_functional());
        let (passed, failed): (Vec<_>, Vec<_>) = functional.partition(may_pass);

        // A submission that passes everything or nothing needs no run of the starter.
        if failed.is_empty() {
            return Ok(true);
        }
        if passed.is_empty() {
            return Ok(false);
        }

        let starter_passes = self.find_passes_of_starter(package).await?;
        let starter_fails = |record: &&CheckRecord| !starter_passes.contains(&record.id);
        let has_new_pass = passed.iter().any(starter_fails);
        let has_work_left = failed.iter().any(starter_fails);
        Ok(has_new_pass || !has_work_left)
    }

    /// Runs the starter, and returns the IDs of the checks, other than lints and budgets, that the
    /// starter passes. The results are cached.
    async fn find_passes_of_starter(
        &self,
        package: &Package,
    ) -> Result<BTreeSet<CheckId>, RunError> {
        let sources = reference::starter(&self.env.course, package);
        let ids = package.checks.iter().map(|check| check.id.clone());
        let scope = Scope::Only(ids.filter(|id| id.kind().is_functional()).collect());
        let key = self.cache_key(package, &sources, &scope);

        let find = || async {
            let cache = self.cache.as_ref();
            if let Some(results) = cache.and_then(|cache| cache.get(key)) {
                return Ok(passes(results));
            }

            let results = self.run_starter(package, sources, &scope).await?;
            if let Some(cache) = cache {
                cache.insert(key, &results);
            }
            Ok(passes(results))
        };
        shared(key.to_string()).get_or_try_init(find).await.cloned()
    }

    /// Builds the starter's `sources` like a submission, and runs the checks in `scope`.
    async fn run_starter(
        &self,
        package: &Package,
        sources: Sources,
        scope: &Scope,
    ) -> Result<RunResults, RunError> {
        if sources.files.is_empty() {
            return Ok(RunResults::Missing);
        }

        let phase = BuildPhase::new(self, package);
        let admitted = match phase.admit(sources).await {
            Ok(admitted) => admitted,
            Err(refused) => return Ok(refused),
        };
        match phase.compile(admitted, BuildMode::Clean(scope)).await? {
            Ok(build) => build.run_checks(scope, &self.options).await,
            Err(rejected) => Ok(rejected),
        }
    }
}

/// Returns the shared cell that holds the IDs of the checks that a starter passes. `key` is the
/// cache key under which [`PASSES`] keeps that cell. A new cell is empty.
fn shared(key: String) -> Passes {
    let mut all = PASSES.lock().unwrap_or_else(PoisonError::into_inner);
    Arc::clone(all.entry(key).or_default())
}

/// Returns the IDs of the checks that earn their points in `results`.
fn passes(results: RunResults) -> BTreeSet<CheckId> {
    let RunResults::Graded { checks, .. } = results else {
        return BTreeSet::new();
    };
    let passed = checks.into_iter().filter(|check| check.verdict.is_pass());
    passed.map(|check| check.id).collect()
}
