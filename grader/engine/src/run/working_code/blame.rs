//! Decides which failed checks are about the code that a budget measures.
//!
//! A function that the budget calls is *measured*. The other functions that a failed check calls
//! are its *suspects*. A failure is blamed on a measured function, unless a passed check shows that
//! function working without one of the suspects.

use std::collections::BTreeSet;

use moulinette_model::check::CheckInfo;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::verdict::Verdict;

/// The verdict of a test, a case, a hidden check or a reduced check.
#[derive(Clone)]
pub(super) struct Evidence<'a> {
    pub(super) check: &'a CheckInfo,
    /// The functions that were called. Empty if the calls are unknown.
    pub(super) calls: &'a BTreeSet<String>,
    pub(super) verdict: Verdict,
    /// Whether the check ran with only some of its operations.
    pub(super) is_reduced: bool,
}

impl Evidence<'_> {
    /// An undecided check counts as passed, since it already makes the mark provisional.
    pub(super) fn has_passed(&self) -> bool {
        matches!(self.verdict, Verdict::Passed | Verdict::Inconclusive)
    }

    fn has_compiled(&self) -> bool {
        self.verdict != Verdict::NotCompiled
    }

    fn is_hidden(&self) -> bool {
        self.check.id.kind() == CheckKind::Hidden
    }

    fn calls_measured_code(&self, budget: &CheckInfo) -> bool {
        !self.calls.is_disjoint(&budget.calls)
    }

    fn shares_requirement(&self, budget: &CheckInfo) -> bool {
        let mut requirements = self.check.requirements.iter();
        requirements.any(|id| budget.requirements.contains(id))
    }
}

/// Returns the failed checks that are about the code which `budget` measures.
pub(super) fn find_related_failures(budget: &CheckInfo, evidence: &[Evidence<'_>]) -> Vec<CheckId> {
    let mut related = Vec::new();
    if !is_outvoted_by_judge(budget, evidence) {
        related.extend(blame_by_calls(budget, evidence));
    }
    related.extend(blame_by_reduced_checks(budget, evidence));
    related.extend(blame_without_calls(budget, evidence));

    let mut ids = Vec::new();
    for failure in related {
        if !ids.contains(&failure.check.id) {
            ids.push(failure.check.id.clone());
        }
    }
    ids
}

/// Returns whether a hand-written judge shows that the code mostly works, whatever the tests say.
///
/// The calls of such a judge are unknown, so its passes cannot clear a function. Instead, they count
/// as votes, together with the tests of the measured code.
fn is_outvoted_by_judge(budget: &CheckInfo, evidence: &[Evidence<'_>]) -> bool {
    let hidden = Vec::from_iter(evidence.iter().filter(|result| result.is_hidden()));
    let is_hand_written = !hidden.is_empty() && hidden.iter().all(|it| it.calls.is_empty());

    let mut votes = Vec::from_iter(evidence.iter().filter(|result| result.has_compiled()));
    votes.retain(|result| result.is_hidden() || result.calls_measured_code(budget));
    let passes = votes.iter().filter(|result| result.has_passed()).count();
    is_hand_written && passes * 2 > votes.len()
}

/// Returns the failures that call a measured function which is not cleared.
fn blame_by_calls<'a>(budget: &CheckInfo, evidence: &'a [Evidence<'a>]) -> Vec<&'a Evidence<'a>> {
    let mut related = Vec::new();
    for failure in evidence.iter().filter(|result| !result.has_passed()) {
        let mut measured = budget.calls.intersection(failure.calls);
        if measured.any(|function| !is_cleared(function, failure, budget, evidence)) {
            related.push(failure);
        }
    }
    related
}

/// Returns whether the measured `function` passes another check that leaves out a suspect of
/// `failure`. That suspect can then be blamed instead.
fn is_cleared(
    function: &str,
    failure: &Evidence<'_>,
    budget: &CheckInfo,
    evidence: &[Evidence<'_>],
) -> bool {
    let suspects = failure.calls - &budget.calls;

    let mut passes = evidence.iter().filter(|result| {
        result.has_passed() && !result.check.asserts_nothing && result.calls.contains(function)
    });

    // The budget compiles, so a check that does not compile lacks some other item.
    if !failure.has_compiled() {
        return passes.next().is_some();
    }

    // A hidden check has many inputs, but a test may have only a trivial one. If `sort` passes only
    // a test with an empty list, and `sum` passes all its own tests, a failed test of both is
    // blamed on `sort`.
    passes.any(|pass| {
        let mut omitted = suspects.difference(pass.calls);
        omitted.any(|suspect| pass.is_hidden() || !works_alone(suspect, budget, evidence))
    })
}

/// Returns whether `suspect` is a free function that has checks without the measured code, and
/// passes them all. Such checks say little about a method, which may only see an empty object.
fn works_alone(suspect: &str, budget: &CheckInfo, evidence: &[Evidence<'_>]) -> bool {
    let mut own_checks = Vec::from_iter(evidence);
    own_checks.retain(|result| result.calls.contains(suspect));
    own_checks.retain(|result| !result.calls_measured_code(budget));

    let is_method = suspect.contains("::");
    !is_method && !own_checks.is_empty() && own_checks.iter().all(|result| result.has_passed())
}

/// Returns the failures that show a stub which only counts, such as a `push` that stores nothing.
/// The reduced check then fails with any further operation, such as `pop` or `peek`.
fn blame_by_reduced_checks<'a>(
    budget: &CheckInfo,
    evidence: &'a [Evidence<'a>],
) -> Vec<&'a Evidence<'a>> {
    let mut extended = Vec::from_iter(evidence);
    extended.retain(|result| result.is_reduced && result.has_compiled());
    extended.retain(|result| !result.calls.is_subset(&budget.calls));

    // If there is only one further operation, that operation may be the wrong one.
    let selections = BTreeSet::from_iter(extended.iter().map(|result| result.calls));
    if selections.len() < 2 || extended.iter().any(|result| result.has_passed()) {
        return Vec::new();
    }
    extended
}

/// Returns the failures among the checks whose calls are unknown, such as cases. These checks cover
/// more than the measured code, so the failures count only if they are the majority.
fn blame_without_calls<'a>(
    budget: &CheckInfo,
    evidence: &'a [Evidence<'a>],
) -> Vec<&'a Evidence<'a>> {
    let has_known_callers = evidence.iter().any(|it| it.calls_measured_code(budget));

    let mut candidates = Vec::from_iter(evidence);
    candidates.retain(|result| result.calls.is_empty() || budget.calls.is_empty());
    if has_known_callers {
        // A case also runs `main`, so it tells less than the checks that call the measured code.
        candidates.retain(|result| result.is_hidden());
    }

    // Code that is still missing is not the measured code, unless nothing works at all.
    if evidence.iter().any(Evidence::has_passed) {
        candidates.retain(|result| result.has_compiled());
    }

    let has_same_requirement = |result: &&Evidence<'_>| result.shares_requirement(budget);
    if has_known_callers || candidates.iter().any(has_same_requirement) {
        candidates.retain(has_same_requirement);
    }

    let (passes, failures): (Vec<_>, Vec<_>) =
        candidates.into_iter().partition(|it| it.has_passed());
    if failures.len() > passes.len() {
        return failures;
    }
    Vec::new()
}

#[cfg(test)]
mod tests;
