//! The settings of a rubric on which verdicts depend. All other settings only affect scoring.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::budget::Limit;
use super::ids::{CheckId, CheckKind};
use super::run_results::{CheckRecord, RunResults};
use super::verdict::Verdict;

/// The settings of a rubric that are needed to run the checks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerdictRules {
    /// The limit of each budget.
    pub limits: BTreeMap<CheckId, Limit>,
    /// The checks of weight 0. A lint is earned only if other checks show progress over the
    /// starter, and these checks have no part in that decision.
    pub weightless: BTreeSet<CheckId>,
    /// Whether functions that do not compile are replaced by placeholders.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub defers_errors: bool,
}

impl VerdictRules {
    /// Keeps only the settings of the checks that `is_kept` selects.
    pub fn retain(&mut self, is_kept: impl Fn(&CheckId) -> bool) {
        self.limits.retain(|id, _| is_kept(id));
        self.weightless.retain(is_kept);
    }

    /// Converts `results`, which were obtained under the `earlier` rules, to these rules. Returns
    /// `None` if a verdict could differ, so that the checks must run again.
    pub fn convert(&self, mut results: RunResults, earlier: &Self) -> Option<RunResults> {
        if self.defers_errors != earlier.defers_errors && results.has_broken_crate() {
            return None;
        }

        let RunResults::Graded { checks, .. } = &mut results else {
            return Some(results);
        };
        if self.may_differ_by_weights(checks, earlier) {
            return None;
        }

        for record in checks {
            let old_limit = earlier.limits.get(&record.id);
            let new_limit = self.limits.get(&record.id);

            // A budget has a `reason` of its own if the workload panicked or gave a wrong result.
            let is_wrong = record.verdict == Verdict::Failed && record.reason.is_some();
            if old_limit == new_limit || is_wrong || record.verdict == Verdict::NotCompiled {
                continue;
            }

            // Measuring stops as soon as the verdict is clear, so the figures only show that work
            // within one limit is also within a higher limit.
            if new_limit? < old_limit? || !record.verdict.is_pass() {
                return None;
            }
            record.measurement.as_mut()?.limit = new_limit?.number();
        }
        Some(results)
    }

    /// Returns whether a verdict in `records` may depend on a check that has weight 0 either in
    /// these rules or in the `earlier` rules, but not in both.
    fn may_differ_by_weights(&self, records: &[CheckRecord], earlier: &Self) -> bool {
        let changed = &self.weightless ^ &earlier.weightless;
        if !changed.iter().any(|id| id.kind().is_functional()) {
            return false;
        }

        let mut failures = Vec::from_iter(records);
        failures
            .retain(|record| record.id.kind().is_functional() && record.verdict != Verdict::Passed);
        if records
            .iter()
            .any(|record| record.id.kind() == CheckKind::Lint)
        {
            return !failures.is_empty();
        }

        // A test becomes a stand-in only if no test that counts has failed.
        failures.retain(|record| record.id.kind().is_test());
        let weightless = &self.weightless | &earlier.weightless;
        let rules_out_stand_in = failures
            .iter()
            .any(|it| !it.is_stand_in && !weightless.contains(&it.id));
        !failures.is_empty() && !rules_out_stand_in
    }
}
