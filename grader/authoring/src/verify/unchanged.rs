//! Leaves out the checks whose results a record still vouches for, when no cache has those results.

use super::case::VerifyCase;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::scope::Scope;

/// The results of an exercise's last successful verification that no edit has affected since.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Unchanged {
    /// The kinds of checks that give the same verdicts as then.
    pub(super) kinds: Vec<CheckKind>,
    /// The folders of the samples whose expected results have changed.
    pub(super) edited_samples: Vec<String>,
}

impl Unchanged {
    /// Removes the unchanged checks from the scope of each uncached mutant and sample. Returns whether
    /// any check was removed.
    pub(super) fn narrow(
        &self,
        grader: &Grader,
        package: &Package,
        mutants: &mut [VerifyCase<'_>],
        samples: &mut [VerifyCase<'_>],
    ) -> bool {
        let mut has_narrowed = false;
        for case in mutants {
            has_narrowed |= remove_kinds(grader, package, case, &self.kinds);
        }

        // The build for its tests gives a sample its findings.
        let mut kinds = self.kinds.clone();
        kinds.retain(|kind| !kind.is_test());
        for case in samples {
            if !self.edited_samples.contains(&case.location) {
                has_narrowed |= remove_kinds(grader, package, case, &kinds);
            }
        }
        has_narrowed
    }
}

/// Removes the checks of these `kinds` from the scope of `case`, unless its results are cached. Returns
/// whether any check was removed.
fn remove_kinds(
    grader: &Grader,
    package: &Package,
    case: &mut VerifyCase<'_>,
    kinds: &[CheckKind],
) -> bool {
    let ids = package.checks.iter().map(|check| check.id.clone());
    let selected = ids.filter(|id| case.scope.contains(id));
    let (removed, kept): (Vec<CheckId>, _) = selected.partition(|id| kinds.contains(&id.kind()));

    if removed.is_empty() || case.read_cache(grader, package).is_some() {
        return false;
    }
    case.scope = Scope::Only(kept);
    true
}
