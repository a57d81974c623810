//! Keeps the result of each check on one crate, so that a later grading repeats only the checks whose
//! inputs have changed.
//!
//! The results are those of the runs alone. Whatever follows from the build, or from the results of
//! other checks, is derived again in each grading.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use serde::{Deserialize, Serialize};

use super::RunError;
use super::result_cache::Key;
use moulinette_compile::programs::Programs;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::CheckRecord;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// The result of one check, as the cache has it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Stored {
    /// The digest of the check's inputs at the time of the run.
    inputs: String,
    /// Whether the result can be used without building the runner or the bench.
    is_self_contained: bool,
    pub(crate) record: CheckRecord,
}

/// The known results of the checks on one crate. Clones share their contents. The default knows
/// nothing, and keeps nothing.
#[derive(Debug, Clone, Default)]
pub struct Reuse(Option<Arc<Mutex<Results>>>);

#[derive(Debug, Clone)]
struct Results {
    key: Key,
    /// The digest of the present inputs of each selected check.
    inputs: BTreeMap<CheckId, String>,
    /// The results, including those of checks that are not selected.
    stored: BTreeMap<CheckId, Stored>,
    has_changed: bool,
}

impl Results {
    fn find(&self, id: &CheckId) -> Option<&Stored> {
        let inputs = self.inputs.get(id)?;
        self.stored.get(id).filter(|it| it.inputs == *inputs)
    }
}

impl Reuse {
    /// Takes the results that are `stored` under `key`. `inputs` has the digest of each selected check.
    pub(crate) fn new(key: Key, inputs: BTreeMap<CheckId, String>, stored: Vec<Stored>) -> Self {
        let by_id = stored.into_iter().map(|it| (it.record.id.clone(), it));
        let results = Results {
            key,
            inputs,
            stored: by_id.collect(),
            has_changed: false,
        };
        Self(Some(Arc::new(Mutex::new(results))))
    }

    fn lock(&self) -> Option<MutexGuard<'_, Results>> {
        let results = self.0.as_ref()?;
        Some(results.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns a copy that knows the same results, but does not share its new ones.
    #[must_use]
    pub fn detach(&self) -> Self {
        Self(self.lock().map(|it| Arc::new(Mutex::new(it.clone()))))
    }

    /// Returns the checks of `scope` whose programs must be built. The runner and the bench are
    /// left out if all their results are known.
    pub fn narrow(&self, scope: &Scope) -> Scope {
        let Some(results) = self.lock() else {
            return scope.clone();
        };
        let mut selected = Vec::from_iter(results.inputs.keys().cloned());
        selected.retain(|id| scope.contains(id));

        let has_tests = selected.iter().any(|id| id.kind().is_test());
        let has_hidden_checks = selected.iter().any(|id| id.kind() == CheckKind::Hidden);
        let (of_runner, others): (Vec<_>, Vec<_>) = selected.into_iter().partition(is_of_runner);

        let is_known = |id| results.find(id).is_some_and(|it| it.is_self_contained);
        let are_all_known = !of_runner.is_empty() && of_runner.iter().all(is_known);
        // The compiler's warnings come from the build for the tests or for the hidden checks.
        let keeps_warnings = has_tests || !has_hidden_checks;

        if are_all_known && keeps_warnings {
            Scope::Only(others)
        } else {
            scope.clone()
        }
    }

    /// Returns the results of the checks `ids` on `programs`, in order. Calls `run` for the checks
    /// whose results are not known, if there are any.
    pub(super) async fn or_run(
        &self,
        ids: &[CheckId],
        programs: &Programs,
        run: impl AsyncFnOnce(Vec<CheckId>) -> Result<Vec<CheckRecord>, RunError>,
    ) -> Result<Vec<CheckRecord>, RunError> {
        // A test that does not compile may take other tests with it.
        let needs_tests = ids.iter().any(|id| !is_of_runner(id));
        if needs_tests && !programs.has_plain_tests() {
            return run(ids.to_vec()).await;
        }

        let mut records = Vec::new();
        let mut unknown = Vec::new();
        for id in ids {
            match self.lock().and_then(|it| it.find(id).cloned()) {
                Some(stored) => records.push(stored.record),
                None => unknown.push(id.clone()),
            }
        }

        if !unknown.is_empty() {
            let new = run(unknown).await?;
            self.add(&new, programs);
            records.extend(new);
        }
        records.sort_by_cached_key(|record| ids.iter().position(|id| *id == record.id));
        Ok(records)
    }

    /// Keeps the new `records` of checks on `programs`, unless another run may give other results.
    fn add(&self, records: &[CheckRecord], programs: &Programs) {
        let Some(mut results) = self.lock() else {
            return;
        };
        results.has_changed = true;

        for record in records {
            results.stored.remove(&record.id);

            let is_decided = record.verdict != Verdict::Inconclusive;
            if is_decided && let Some(inputs) = results.inputs.get(&record.id) {
                let stored = Stored {
                    inputs: inputs.clone(),
                    is_self_contained: programs.has_plain_runner(),
                    record: record.clone(),
                };
                results.stored.insert(record.id.clone(), stored);
            }
        }
    }

    /// Returns the key and the results to store, unless no check has run.
    pub(crate) fn to_entry(&self) -> Option<(Key, Vec<Stored>)> {
        let results = self.lock().filter(|it| it.has_changed)?;
        Some((results.key, results.stored.values().cloned().collect()))
    }
}

/// Returns whether the check `id` runs in the runner or the bench.
fn is_of_runner(id: &CheckId) -> bool {
    matches!(id.kind(), CheckKind::Hidden | CheckKind::Budget)
}
