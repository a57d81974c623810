//! Warns of budgets for which verdicts cannot tell whether the measured code works.

use super::warnings::Warning;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::CheckKind;

/// Returns a warning for each budget among `checks` that a stub might keep, or that a mistake in
/// other code might cost.
pub(super) fn warn_of_unclear_blame(checks: &[CheckInfo]) -> Vec<Warning> {
    let (budgets, others): (Vec<_>, Vec<_>) = checks
        .iter()
        .partition(|check| check.id.kind() == CheckKind::Budget);

    // The calls of a hand-written judge are unknown, so nothing can be said about its checks.
    let mut hidden = others.iter().filter(|it| it.id.kind() == CheckKind::Hidden);
    if hidden.clone().next().is_some() && hidden.all(|check| check.calls.is_empty()) {
        return Vec::new();
    }

    let mut warnings = Vec::new();
    for budget in budgets {
        let mut functions = budget.calls.iter();
        if let Some(doubt) = functions.find_map(|name| describe_doubt(name, budget, &others)) {
            let message = "a budget may be given or lost wrongly; add a hidden check that calls only \
                measured functions";
            let warning = Warning::new("unclear-budget", budget.id.name(), message);
            warnings.push(warning.with_detail(doubt));
        }
    }
    warnings
}

/// Returns the reason why `checks` cannot tell whether `function` works, which `budget` calls.
fn describe_doubt(function: &str, budget: &CheckInfo, checks: &[&CheckInfo]) -> Option<String> {
    let mut callers = checks.to_vec();
    callers.retain(|check| check.calls.contains(function));
    if callers.is_empty() {
        return Some(format!(
            "no test or hidden check calls `{function}`, so a stub may earn this budget"
        ));
    }

    let is_decisive = |check: &&CheckInfo| {
        let mut reduced = check.reduced_checks.iter();
        let is_reduced = reduced.any(|it| it.budget == budget.id && it.calls.contains(function));
        let is_hidden = check.id.kind() == CheckKind::Hidden;
        is_reduced || (is_hidden && check.calls.is_subset(&budget.calls))
    };
    if callers.iter().any(is_decisive) {
        return None;
    }

    callers.iter().find_map(|check| {
        let other = check.calls.difference(&budget.calls).next()?;
        Some(format!(
            "if `{}` fails, the grader cannot tell whether `{function}` or `{other}` is wrong",
            check.id
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns whether the budget of `sort` gets a warning. Each check has an ID and its calls.
    fn warns(others: &[(&str, &str)]) -> bool {
        let mut checks = Vec::new();
        for (id, calls) in others.iter().chain([&("budget/quick", "sort")]) {
            checks.push(CheckInfo {
                calls: calls.split_whitespace().map(str::to_owned).collect(),
                ..CheckInfo::new(id.parse().unwrap(), Vec::new(), String::new())
            });
        }
        !warn_of_unclear_blame(&checks).is_empty()
    }

    #[test]
    fn a_measured_function_needs_a_check_of_its_own() {
        assert!(warns(&[("spec/a", "sum")]));
        assert!(warns(&[("spec/a", "sort"), ("spec/b", "sort median")]));
        assert!(!warns(&[("spec/a", "sort"), ("spec/b", "median")]));
        assert!(!warns(&[("hidden/a", "sort"), ("spec/b", "sort median")]));
        assert!(!warns(&[("hidden/a", ""), ("spec/b", "sort median")]));
    }
}
