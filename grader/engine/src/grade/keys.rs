//! Computes the keys under which results are cached, and loads and stores the results of single checks.
//!
//! The cache has results at two levels. The whole results of a crate spare its build. The results of
//! [single checks](Reuse) spare their runs, after an edit of the course that concerns other checks.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use super::{Grader, temporary_paths};
use crate::run::result_cache::Key;
use crate::run::{Reuse, RunOptions};
use moulinette_course::catalog::{CheckInputs, Package, Precision};
use moulinette_course::config::crates::extra_folder;
use moulinette_course::rust::essence;
use moulinette_host::isolation;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::scope::Scope;
use moulinette_submission::load::Sources;

/// The inputs of the checks of each package so far, by the package's key and its rules.
static INPUTS: Mutex<BTreeMap<(String, Precision), Arc<CheckInputs>>> = Mutex::new(BTreeMap::new());

impl Grader {
    /// Returns the key under which [`Self::grade`] caches the results for `sources`.
    pub fn grading_key(&self, package: &Package, sources: &Sources) -> Key {
        let key = self.cache_key(package, sources, &Scope::All);
        if !package.rubric.verdict_rules().defers_errors {
            return key;
        }

        // No cached result may hide the error of `check_starter`.
        let starter = moulinette_compile::reference::starter(&self.env.course, package);
        Key::new(starter.digest(), &["deferred errors", &key.to_string()])
    }

    /// Returns the key for the results of [`Self::check`], which defers no compile errors.
    pub fn cache_key(&self, package: &Package, sources: &Sources, scope: &Scope) -> Key {
        let mut rules = package.rubric.verdict_rules().clone();
        rules.retain(|id| scope.contains(id));
        rules.defers_errors = false;

        let selection = format!("{scope:?} {rules:?}");
        let conditions = self.describe_conditions(package);
        let digest = complete(package, sources).digest();
        Key::new(digest, &[&package.key, &selection, &conditions])
    }

    /// Like [`Self::cache_key`], for results of which only the verdicts count. This key outlasts edits
    /// of comments, and of the checks outside `scope`.
    pub fn verdict_key(&self, package: &Package, sources: &Sources, scope: &Scope) -> Key {
        let precision = Precision::Verdict;
        let inputs = self.digest_selected(package, sources, scope, precision);
        let mut weightless = package.rubric.verdict_rules().weightless.clone();
        weightless.retain(|id| scope.contains(id));

        // With all tests, an error in code that no test runs costs one of them.
        let has_all_tests = package.suite.tests.iter().all(|it| scope.contains(&it.id));
        let fails_fast = matches!(scope, Scope::FailFast(_));

        let selection = format!("{inputs:?} {weightless:?} {has_all_tests} {fails_fast}");
        let of_crate = self.crate_key(package, sources, precision).to_string();
        Key::new(blake3::hash(selection.as_bytes()), &[&of_crate])
    }

    /// Returns the results of the checks in `scope` on `sources` that still hold at this `precision`.
    pub fn recall(
        &self,
        package: &Package,
        sources: &Sources,
        scope: &Scope,
        precision: Precision,
    ) -> Reuse {
        let Some(cache) = &self.cache else {
            return Reuse::default();
        };

        let key = self.crate_key(package, sources, precision);
        let inputs = self.digest_selected(package, sources, scope, precision);
        Reuse::new(key, inputs, cache.get_value(key).unwrap_or_default())
    }

    /// Stores the results that were added to `reuse` since [`Self::recall`].
    pub fn remember(&self, reuse: &Reuse) {
        if let Some(cache) = &self.cache
            && let Some((key, mut results)) = reuse.to_entry()
        {
            for stored in &mut results {
                temporary_paths::remove_from_check(&mut stored.record, &self.env.scratch);
            }
            cache.insert_value(key, &results);
        }
    }

    /// Returns a key for the inputs that all checks on `sources` share.
    fn crate_key(&self, package: &Package, sources: &Sources, precision: Precision) -> Key {
        let inputs = self.inputs_of(package, precision);
        let mut sources = complete(package, sources);
        if inputs.ignores_comments {
            reduce_to_essence(sources.to_mut());
        }

        let defers_errors = package.penalty_for_compile_errors().is_some();
        let label = format!("checks {precision:?} {} {defers_errors}", inputs.shared);
        Key::new(
            sources.digest(),
            &[&label, &self.describe_conditions(package)],
        )
    }

    /// Returns a digest of the further inputs of each check in `scope`.
    fn digest_selected(
        &self,
        package: &Package,
        sources: &Sources,
        scope: &Scope,
        precision: Precision,
    ) -> BTreeMap<CheckId, String> {
        let inputs = self.inputs_of(package, precision);
        let mut selected = Vec::from_iter(inputs.of_check.keys());
        selected.retain(|id| scope.contains(id));

        let mut digests = BTreeMap::new();
        for id in &selected {
            let mut digest = inputs.of_check[*id].to_string();

            // A lint reads comments, and the code that the tests and the budgets have compiled.
            if id.kind() == CheckKind::Lint {
                let mut others = selected.clone();
                others.retain(|id| !matches!(id.kind(), CheckKind::Hidden | CheckKind::Lint));
                digest = Key::new(sources.digest(), &[&digest, &format!("{others:?}")]).to_string();
            }
            digests.insert((*id).clone(), digest);
        }
        digests
    }

    /// Returns the inputs of the checks of `package`, which are computed once in a process.
    fn inputs_of(&self, package: &Package, precision: Precision) -> Arc<CheckInputs> {
        let ids = Vec::from_iter(package.checks.iter().map(|check| &check.id));
        let name = format!(
            "{} {:?} {ids:?}",
            package.key,
            package.rubric.verdict_rules()
        );
        let compute = || Arc::new(CheckInputs::new(&self.env.course, package, precision));

        let mut known = INPUTS.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(known.entry((name, precision)).or_insert_with(compute))
    }

    /// Describes all that results depend on outside the exercise and the checked code.
    fn describe_conditions(&self, package: &Package) -> String {
        let unsupported = self.unsupported(package);
        let layers = isolation::active_layers(&self.env.sandbox);

        // A grading without `--allow-host-loopback` must not reuse a result from the host's network.
        // That option changes no active layer, but decides whether the exercise lacks its network.
        let network = package.exercise.network;
        let lacks_network = isolation::missing_network(&self.env.sandbox, network).is_some();
        let host = format!("{unsupported:?} {layers:?} {lacks_network}");

        // A handout cannot compare a submission's signatures with the reference's.
        let is_handout = self.env.course.handout().is_some();
        let extra_folder = extra_folder(&package.exercise.id);
        let extra_crates = self.env.course.digest(&[&extra_folder]);
        let course = format!("{is_handout} {extra_crates} {}", self.env.kit.key());

        let RunOptions {
            seed,
            shrink,
            env,
            extra_cpu_ms,
            ..
        } = &self.options;
        let options = format!("{seed} {shrink} {env:?} {extra_cpu_ms}");
        format!("{host} {course} {options} {}", self.env.engine_digest)
    }
}

/// Adds the starter's code to a partial upload, since the keys of a package leave that code out.
fn complete<'s>(package: &Package, sources: &'s Sources) -> Cow<'s, Sources> {
    let mut sources = Cow::Borrowed(sources);
    if sources.is_partial() {
        sources.to_mut().complete(&package.exercise);
    }
    sources
}

/// Removes the comments from the code of `sources`, and the copies of the course's tests.
fn reduce_to_essence(sources: &mut Sources) {
    for text in sources.files.values_mut() {
        *text = essence::of(text);
    }

    let is_test = |path: &str| path.starts_with("tests/") && path.ends_with(".rs");
    sources.assets.retain(|path, _| !is_test(path));
    sources.path_crates.values_mut().for_each(reduce_to_essence);
}
