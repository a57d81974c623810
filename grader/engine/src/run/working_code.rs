//! Takes a budget away from code that does not work.
//!
//! A stub is quick, allocates nothing and counts nothing, and may well be right on a budget's one
//! input. Only the tests and the hidden checks show whether the measured code works.

use moulinette_course::suite::COMPILES;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

/// A test, a case or a hidden check, with its verdict.
struct Evidence<'a> {
    check: &'a CheckInfo,
    verdict: Verdict,
}

impl Evidence<'_> {
    /// An undecided check counts as passed, since it already makes the mark provisional.
    fn has_passed(&self) -> bool {
        matches!(self.verdict, Verdict::Passed | Verdict::Inconclusive)
    }

    fn shares_requirement(&self, budget: &CheckInfo) -> bool {
        let mut requirements = self.check.requirements.iter();
        requirements.any(|id| budget.requirements.contains(id))
    }
}

/// Gives the verdict `NotRun` to each of the `budgets` that is within its limit, but measures code
/// which fails a check. `others` are the results of the other checks, and `checks` describes all.
pub fn require(budgets: &mut [CheckRecord], others: &[CheckRecord], checks: &[CheckInfo]) {
    let describe = |id: &CheckId| checks.iter().find(|check| check.id == *id);

    let mut evidence = Vec::new();
    for record in others {
        let is_functional = !matches!(record.id.kind(), CheckKind::Budget | CheckKind::Lint);
        let runs_code = record.id != CheckId::new(CheckKind::Spec, COMPILES);
        if let Some(check) = describe(&record.id)
            && is_functional
            && runs_code
            && record.verdict != Verdict::NotRun
        {
            let verdict = if record.is_stand_in {
                Verdict::Passed
            } else {
                record.verdict
            };
            evidence.push(Evidence { check, verdict });
        }
    }

    for record in budgets {
        let may_earn = matches!(record.verdict, Verdict::Passed | Verdict::Inconclusive);
        if may_earn && let Some(budget) = describe(&record.id) {
            record.block(find_related_failures(budget, &evidence));
        }
    }
}

/// Returns the failed checks that are about the code which `budget` measures.
fn find_related_failures(budget: &CheckInfo, evidence: &[Evidence<'_>]) -> Vec<CheckId> {
    let (passed, failed): (Vec<_>, Vec<_>) = evidence.iter().partition(|check| check.has_passed());

    let mut related = Vec::new();
    for failure in failed {
        let are_calls_known = !budget.calls.is_empty() && !failure.check.calls.is_empty();
        let is_related = if are_calls_known {
            let mut shared = budget.calls.intersection(&failure.check.calls);
            shared.any(|function| !is_cleared(function, budget, failure, &passed))
        } else {
            // A requirement covers more than the measured code, so one failure proves little.
            let has_run = failure.verdict != Verdict::NotCompiled;
            let fails_requirement = has_run && failure.shares_requirement(budget);
            let meets_some = passed.iter().any(|pass| pass.shares_requirement(budget));
            passed.is_empty() || (fails_requirement && !meets_some)
        };

        if is_related {
            related.push(failure.check.id.clone());
        }
    }
    related
}

/// Returns whether the cause of `failure` may well lie outside `function`, which both the failed
/// check and `budget` call.
///
/// That is so if the failed check also calls a function that the budget does not call, and a
/// passed check shows `function` working without that other function. A check that does not compile
/// lacks some other item, since the budget compiles.
fn is_cleared(
    function: &str,
    budget: &CheckInfo,
    failure: &Evidence<'_>,
    passed: &[&Evidence<'_>],
) -> bool {
    // The other suspects are the functions that the failed check calls, and the budget does not.
    let unmeasured = &failure.check.calls - &budget.calls;
    let lacks_item = failure.verdict == Verdict::NotCompiled;

    passed.iter().any(|pass| {
        let calls = &pass.check.calls;
        let omits_a_suspect = !unmeasured.is_subset(calls);
        calls.contains(function) && (lacks_item || omits_a_suspect)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::checks::record;
    use Verdict::{Failed, Inconclusive, NotCompiled, Passed};

    /// Describes a check. Among its `words`, those that start with `R` are requirements, and the
    /// others are calls.
    fn describe(id: CheckId, words: &str) -> CheckInfo {
        let words = words.split_whitespace().map(str::to_owned);
        let (requirements, calls): (Vec<_>, Vec<_>) = words.partition(|word| word.starts_with('R'));
        CheckInfo {
            calls: calls.into_iter().collect(),
            ..CheckInfo::new(id, requirements, String::new())
        }
    }

    fn is_earned(budget: &str, tests: &[(&str, Verdict)]) -> bool {
        let id = CheckId::new(CheckKind::Budget, "quick");
        let mut checks = vec![describe(id.clone(), budget)];
        let mut others = Vec::new();
        for (index, (words, verdict)) in tests.iter().enumerate() {
            let id = CheckId::new(CheckKind::Spec, format!("test{index}"));
            checks.push(describe(id.clone(), words));
            others.push(record(id, *verdict, ""));
        }

        let mut budgets = [record(id, Passed, "")];
        require(&mut budgets, &others, &checks);
        budgets[0].verdict == Passed
    }

    #[test]
    fn a_stub_that_passes_easy_tests_earns_nothing() {
        assert!(!is_earned("sort", &[("sort", Passed), ("sort", Failed)]));
        assert!(!is_earned(
            "sort",
            &[("sort view", Passed), ("sort view", Failed)]
        ));
        assert!(!is_earned(
            "new push",
            &[("new len", Passed), ("new push len", Failed)]
        ));
        assert!(!is_earned(
            "sort",
            &[("sum", Passed), ("sort", NotCompiled)]
        ));
    }

    #[test]
    fn a_failure_in_other_code_costs_nothing() {
        assert!(is_earned(
            "R1 sort",
            &[("R1 sort", Passed), ("R1 sum", Failed)]
        ));
        assert!(is_earned("push", &[("push", Passed), ("push pop", Failed)]));
        assert!(is_earned(
            "push",
            &[("push", Passed), ("push", NotCompiled)]
        ));
        assert!(is_earned("sort", &[("sort", Inconclusive)]));
    }

    #[test]
    fn requirements_decide_if_the_calls_are_unknown() {
        assert!(!is_earned("R1", &[("R2", Passed), ("R1", Failed)]));
        assert!(is_earned("R1", &[("R1", Passed), ("R2", Failed)]));
        assert!(is_earned("R1", &[("R1", Passed), ("R1", Failed)]));
        assert!(!is_earned("R1", &[("R2", Failed)]));
    }
}
