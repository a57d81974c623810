//! Runs scenarios with either commit protocol, and applies a rule to each transaction.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{Response, Scenario, Script, Step, name};
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::check_steps;
use crate::judge::execution::{Execution, TOLERANCE_MS};

/// Builds the step that runs a scenario: `two_phases` or `three_phases`.
pub type CommitProtocol = fn(Scenario) -> Step;

/// A property of one transaction.
pub type Rule = fn(&Execution<'_>) -> Result<(), Violation>;

/// Checks that every transaction of the `scenarios` contacts a participant and obeys `rule`.
pub fn check_scenarios(
    property: &mut PropertyRunner<Script>,
    protocol: CommitProtocol,
    scenarios: Vec<Scenario>,
    rule: Rule,
) -> Verdict {
    let contacts_and_obeys = |txn: &Execution<'_>| {
        txn.check_contacted()?;
        rule(txn)
    };
    let steps = scenarios.into_iter().map(protocol);
    check_steps(property, steps, |case| check_executions(case, contacts_and_obeys))
}

/// Checks `rule` on every transaction of a script, unless the statement leaves its scenario open.
pub fn check_executions(
    case: &Case<'_, Script>,
    rule: impl Fn(&Execution<'_>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::two_phases { scenario } | Step::three_phases { scenario }) = step else {
            continue;
        };
        let (Response::two_phases(runs) | Response::three_phases(runs)) = response else {
            continue;
        };
        if !is_specified(&scenario.transactions, scenario.timeout) {
            continue;
        }

        for (number, (behaviors, run)) in (0..).zip(scenario.transactions.iter().zip(runs)) {
            rule(&Execution {
                at,
                txn: name("txn", number),
                timeout: scenario.timeout,
                behaviors,
                run,
            })?;
        }
    }
    Ok(())
}

/// Returns whether the statement determines the outcome of successive `transactions`. Shrinking can
/// produce empty or changing groups, and votes at the very moment of the `timeout`.
pub fn is_specified(transactions: &[Vec<Behavior>], timeout: u64) -> bool {
    for group in transactions {
        let has_tie = group.iter().any(|behavior| may_vote_at_the_timeout(*behavior, timeout));
        if group.is_empty() || has_tie {
            return false;
        }
    }
    transactions.windows(2).all(|pair| can_follow(&pair[0], &pair[1]))
}

/// Returns whether a vote is too close to the `timeout` to tell which comes first.
fn may_vote_at_the_timeout(behavior: Behavior, timeout: u64) -> bool {
    let delay = match behavior {
        YesAfterMs(delay) | NoAfterMs(delay) => delay,
        _ => 0,
    };
    delay.abs_diff(timeout) <= TOLERANCE_MS
}

/// Returns whether one group can have the behaviours `earlier` in a transaction and `later` in the
/// next: the size of the group is the same, and a participant that is gone stays gone.
fn can_follow(earlier: &[Behavior], later: &[Behavior]) -> bool {
    let comes_back = |(before, after): (&Behavior, &Behavior)| matches!(before, Gone | YesThenGone) && *after != Gone;
    earlier.len() == later.len() && !earlier.iter().zip(later).any(comes_back)
}
