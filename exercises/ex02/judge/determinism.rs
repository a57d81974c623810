//! Checks that two nodes with the same inputs have the same outputs.

use ex02_protocol::{HISTORIES, Script, Size, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;

use crate::judge::NODE;
use crate::judge::generators::{PAST_HISTORY, any_append, any_eligible_candidate, granted_vote};

/// The slot of a second node with the same history as [`NODE`].
const TWIN: Slot = NODE + HISTORIES;

/// The most calls before the victory.
const MAX_CALLS: usize = 7;
/// The number of steps that [`victory`] returns.
const VICTORY_CALLS: usize = 4;

/// R12: two nodes with the same configuration and calls return the same results.
pub fn same_inputs_give_the_same_outputs(property: &mut PropertyRunner<Script>) -> Verdict {
    let call = prop_oneof![
        2 => Just(election_timeout(NODE)),
        2 => any_append(NODE, PAST_HISTORY),
        1 => any_eligible_candidate(NODE),
    ];
    let query = select(vec![
        votes_sent(NODE),
        appends_sent(NODE),
        applied_entries(NODE),
        election_timers(NODE),
        heartbeat_timers(NODE),
        log(NODE),
    ]);

    let calls = vec(call, 1..=MAX_CALLS);
    let queries = vec(query, MAX_CALLS + VICTORY_CALLS);
    let scripts = (calls, any::<bool>(), queries).prop_map(|(mut calls, wins, queries)| {
        // The node wins last, so that no other leader has its term.
        if wins {
            calls.extend(victory(term_after(&calls) + 1));
        }
        on_both_nodes(calls, queries)
    });
    property.forall(scripts, twins_agree)
}

/// Returns the term of a new node after these `calls`.
fn term_after(calls: &[Step]) -> u64 {
    let mut current_term = 0;
    for call in calls {
        match call {
            Step::election_timeout { .. } => current_term += 1,
            Step::append { part, .. } => current_term = current_term.max(part.term),
            Step::request_vote { term, .. } => current_term = current_term.max(*term),
            _ => {}
        }
    }
    current_term
}

/// Returns the calls with which a node of five wins the election of `term` and sends a heartbeat.
fn victory(term: u64) -> [Step; VICTORY_CALLS] {
    [
        election_timeout(NODE),
        granted_vote(NODE, 2, term),
        granted_vote(NODE, 3, term),
        heartbeat_timeout(NODE),
    ]
}

/// Returns a script that creates both nodes, and gives both nodes each call and then a query.
fn on_both_nodes(calls: Vec<Step>, queries: Vec<Step>) -> Vec<Step> {
    let mut steps = vec![start(NODE, Size::Five)];
    for (call, query) in calls.into_iter().zip(queries) {
        steps.extend([call, query]);
    }

    let mut script = Vec::new();
    for step in steps {
        script.extend([with_slot(&step, TWIN), step]);
    }
    script
}

/// Returns the same step for the node in `new_slot`. Knows only the steps that this check
/// generates.
fn with_slot(step: &Step, new_slot: Slot) -> Step {
    let mut step = step.clone();
    if let Step::start { slot, .. }
    | Step::election_timeout { slot }
    | Step::heartbeat_timeout { slot }
    | Step::append { slot, .. }
    | Step::request_vote { slot, .. }
    | Step::vote_response { slot, .. }
    | Step::votes_sent { slot }
    | Step::appends_sent { slot }
    | Step::applied_entries { slot }
    | Step::election_timers { slot }
    | Step::heartbeat_timers { slot }
    | Step::log { slot } = &mut step
    {
        *slot = new_slot;
    }
    step
}

/// Requires equal responses from both nodes for as long as they receive equal calls.
fn twins_agree(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_on = |step: &Step, slot| with_slot(step, slot) == *step;
    let node_steps = case.steps().filter(|(_, step, _)| is_on(step, NODE));
    let twin_steps = case.steps().filter(|(_, step, _)| is_on(step, TWIN));

    for ((at, step, response), (twin_at, twin_step, twin_response)) in node_steps.zip(twin_steps) {
        // Shrinking may have removed a call of one node only.
        let is_same_call = with_slot(step, TWIN) == *twin_step;
        if !is_same_call {
            break;
        }

        if response != twin_response {
            let (earlier, later) = if at < twin_at {
                (response, twin_response)
            } else {
                (twin_response, response)
            };
            let expected = format!("{}, as on the other node", Script::show(earlier));
            return Err(Violation::new(at.max(twin_at), expected, Script::show(later)));
        }
    }
    Ok(())
}
