//! Runs the checks on a single node that inspect the whole node after every call.

use ex02_protocol::{Call, Response, Role, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, shrink};

use crate::judge::inspected_calls::inspected;
use crate::judge::lifetimes::{TIMERS_FIRE, lifetime};
use crate::judge::model::{Rule, enforce};
use crate::judge::scenarios::{Scenario, elections, observed};
use crate::judge::{COMMAND, LONG_LOG, NODE};

/// The number of generated lifetimes per check.
const LIFETIMES: u32 = 88;

/// Checks `rule` on generated lifetimes, after which the timers fire, and then on the `fixed`
/// scripts. Also fails a node that cannot be elected.
pub fn check_rule(property: &mut PropertyRunner<Script>, rule: Rule, fixed: &[Vec<Vec<Step>>]) -> Verdict {
    let obeys_rule = |case: &Case<'_, Script>| enforce(rule, case);
    let verdict = property
        .epilogue(TIMERS_FIRE)
        .cases(LIFETIMES)
        .forall(lifetime(), obeys_rule)
        .and_then(|| property.every(shrink::never(fixed.concat()), obeys_rule));

    let becomes_leader = Progress::new(
        &inspected(elections::unanimous_election(5)),
        "the node does not lead, although every node has voted for it",
        |response| matches!(response, Response::inspect(node) if node.role == Role::Leader),
    );
    property.require_progress(verdict, becomes_leader)
}

/// Returns the scripts of `scenario` for the usual setups, with each call inspected.
pub fn inspected_scenario(scenario: Scenario) -> Vec<Vec<Step>> {
    observed(scenario, &[]).into_iter().map(inspected).collect()
}

/// Returns backlogs in clusters of even size, and a long backlog.
pub fn backlogs() -> Vec<Vec<Step>> {
    let leader_of_two_commits_alone = backlog(2, 1);
    let half_is_a_majority = backlog(6, 2);
    let long_batch_is_cut_short = backlog(3, LONG_LOG as u32);
    vec![leader_of_two_commits_alone, half_is_a_majority, long_batch_is_cut_short]
}

/// Returns a script in which the leader of `size` nodes takes `count` commands at once, and then
/// one more command. Each time, the followers acknowledge in turn.
fn backlog(size: u64, count: u32) -> Vec<Step> {
    let acknowledgements: Vec<Step> = (2..=size).map(|from| acknowledged(NODE, from)).collect();

    let mut script = elections::unanimous_election(size);
    script.push(inspect(NODE, Call::Propose { value: COMMAND, count }));
    script.extend(acknowledgements.clone());
    script.push(submit(NODE, COMMAND + 1));
    script.extend(acknowledgements);
    inspected(script)
}
