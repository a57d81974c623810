//! Runs the checks on a single node that inspect the whole node after every call.

use ex02_protocol::{Call, Getter, Observation, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, shrink};
use proptest::prelude::*;

use crate::judge::getters::skipping;
use crate::judge::inspected_calls::inspected;
use crate::judge::lifetimes::{TIMERS_FIRE, lifetime};
use crate::judge::model::{Rule, enforce};
use crate::judge::scenarios::{SMALL_SETUP, Scenario, USUAL_SETUPS, elections};
use crate::judge::{COMMAND, NODE};

/// The number of generated lifetimes per check.
const LIFETIMES: u32 = 88;

/// Checks `rule` on generated lifetimes, after which the timers fire, and then on the `fixed`
/// scripts. `rule` must not depend on the `skipped` getters.
pub fn check_rule(
    property: &mut PropertyRunner<Script>,
    rule: Rule,
    skipped: &'static [Getter],
    fixed: &[Vec<Vec<Step>>],
) -> Verdict {
    let lifetimes = lifetime().prop_map(move |script| skipping(skipped, script));
    let fixed = fixed.concat().into_iter().map(|script| skipping(skipped, script));

    let obeys_rule = |case: &Case<'_, Script>| enforce(rule, case);
    property
        .epilogue(TIMERS_FIRE)
        .cases(LIFETIMES)
        .forall(lifetimes, obeys_rule)
        .and_then(|| property.every(shrink::never(fixed), obeys_rule))
}

/// Returns the requirement that a state in which `happens` holds follows some call of `scenario`.
/// Otherwise the check fails with `text`.
pub fn progress_in(
    scenario: Scenario,
    skipped: &[Getter],
    text: &str,
    happens: fn(&Observation) -> bool,
) -> Progress<'static, Script> {
    let script = skipping(skipped, inspected(scenario(SMALL_SETUP).concat()));
    let is_progress = move |response: &Response| matches!(response, Response::inspect(node) if happens(node));
    Progress::new(&script, text, is_progress)
}

/// Returns the scripts of `scenario` for the usual setups, with each call inspected.
pub fn inspected_scenario(scenario: Scenario) -> Vec<Vec<Step>> {
    USUAL_SETUPS.into_iter().flat_map(scenario).map(inspected).collect()
}

/// Returns backlogs in clusters of even size.
pub fn backlogs() -> Vec<Vec<Step>> {
    let leader_of_two_commits_alone = backlog(2, 1);
    let half_is_a_majority = backlog(6, 2);
    vec![leader_of_two_commits_alone, half_is_a_majority]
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
