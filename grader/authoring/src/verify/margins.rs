//! Demands that correct work stays far below the exercise's `[timeouts]`, so that a slower design or
//! host loses no point.

use std::collections::BTreeMap;

use super::Problem;
use super::case::{Outcome, VerifyCase};
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{BuildMode, BuildPhase, Grader};
use moulinette_engine::run::RunError;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::timeouts::{CheckTimeouts, PeakTime};
use moulinette_model::verdict::Verdict;

/// A timeout must be this many times as long as the time that correct work uses.
const MARGIN: u64 = 10;
/// The number of times that a check without that margin is measured again. Noise only adds time, so
/// one run within the margin is enough.
const REPETITIONS: usize = 3;

/// Returns a problem for each check whose timeouts leave `case` too little margin. `outcome` has the
/// results of `case`. Work that fails a test or a hidden check needs no margin.
pub(super) async fn examine(
    grader: &Grader,
    package: &Package,
    case: &VerifyCase<'_>,
    outcome: &Outcome,
) -> Result<Vec<Problem>, RunError> {
    let mut shortfalls = find_shortfalls(package, &outcome.checks);
    if shortfalls.is_empty() || !is_correct(&outcome.checks) {
        return Ok(Vec::new());
    }

    let phase = BuildPhase::new(grader, package);
    let mode = BuildMode::Clean(&Scope::WithoutBudgets);
    if let Ok(build) = phase.build(case.sources.clone(), mode).await? {
        for _ in 0..REPETITIONS {
            let scope = Scope::Only(shortfalls.keys().cloned().collect());
            let results = build.run_checks(&scope, &grader.options).await?;
            if let RunResults::Graded { checks, .. } = results {
                shortfalls = find_shortfalls(package, &checks);
            }
            if shortfalls.is_empty() {
                break;
            }
        }
    }

    let to_problem = |message| Problem::new(&case.location, message);
    Ok(shortfalls.into_values().map(to_problem).collect())
}

/// Returns whether work with these results is correct, though perhaps slow or untidy.
fn is_correct(checks: &[CheckRecord]) -> bool {
    let mut failed = checks
        .iter()
        .filter(|check| !matches!(check.verdict, Verdict::Passed | Verdict::Inconclusive));
    failed.all(|check| matches!(check.id.kind(), CheckKind::Budget | CheckKind::Lint))
}

/// Returns a message for each of `checks` that lacks the margin.
fn find_shortfalls(package: &Package, checks: &[CheckRecord]) -> BTreeMap<CheckId, String> {
    let mut shortfalls = BTreeMap::new();
    for check in checks {
        let timeouts = package.exercise.timeouts.of(&check.id);
        if let Some(message) = describe_shortfall(&check.id, timeouts, check.peak) {
            shortfalls.insert(check.id.clone(), message);
        }
    }
    shortfalls
}

/// Returns a message, with the line to write, if `timeouts` leave too little margin above `peak`.
fn describe_shortfall(id: &CheckId, timeouts: CheckTimeouts, peak: PeakTime) -> Option<String> {
    // Twice the margin lets `verify` pass on a slower host too.
    let advise = |used_ms: u64| (2 * MARGIN * used_ms).next_multiple_of(50);
    let lacks_margin =
        |timeout: Option<u64>, used_ms| timeout.is_some_and(|it| it < MARGIN * used_ms);

    let cpu_ms = peak.cpu_ms;
    if lacks_margin(timeouts.cpu_ms, cpu_ms) {
        return Some(format!(
            "this correct work uses {cpu_ms} ms of CPU time in `{id}`, which is over a tenth of the timeout; write `\"{id}\" = {{ cpu_ms = {} }}` in `[timeouts]`, keep the entry's other keys, and raise `limits.cpu_ms` if that is lower",
            advise(cpu_ms)
        ));
    }

    let planned_ms = timeouts.sleep_ms.unwrap_or(0);
    let waited_ms = peak.asleep_ms.saturating_sub(planned_ms);
    lacks_margin(timeouts.wait_ms, waited_ms).then(|| {
        format!(
            "this correct work waits for {waited_ms} ms in `{id}`, which is over a tenth of the timeout; write `\"{id}\" = {{ wait_ms = {} }}` in `[timeouts]`, or raise `sleep_ms` there if the check itself sleeps",
            advise(waited_ms)
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_engine::run::checks::record;

    fn describe(entry: &str, cpu_ms: u64, asleep_ms: u64) -> String {
        let id = "spec/a".parse().unwrap();
        let peak = PeakTime { cpu_ms, asleep_ms };
        describe_shortfall(&id, toml::from_str(entry).unwrap(), peak).unwrap_or_default()
    }

    #[test]
    fn only_declared_timeouts_need_a_tenfold_margin() {
        assert_eq!(describe("", 1900, 9000), "");
        assert_eq!(describe("cpu_ms = 250", 25, 0), "");
        assert!(describe("cpu_ms = 250", 26, 0).contains(r#""spec/a" = { cpu_ms = 550 }"#));
    }

    #[test]
    fn planned_sleep_needs_no_margin() {
        let entry = "wait_ms = 1000\nsleep_ms = 500";
        assert_eq!(describe(entry, 0, 600), "");
        assert!(describe(entry, 0, 601).contains("waits for 101 ms"));
    }

    #[test]
    fn work_that_only_misses_a_budget_is_correct() {
        let failed = |id: &str| [record(id.parse().unwrap(), Verdict::Failed, "")];
        assert!(is_correct(&failed("budget/growth")));
        assert!(!is_correct(&failed("hidden/sums")));
    }
}
