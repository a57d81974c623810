//! Checks of a single leader: its proposals, and its heartbeats.

use ex02_protocol::{Response, Script, Slot, Step, TERMS, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming};
use proptest::{collection::vec, prelude::*};

use crate::judge::NODE;
use crate::judge::comparison::{
    check_fixed, matches_except_refusals, matches_reference, require_same_leader_and_targets,
};
use crate::judge::generators::{
    any_proposal, any_size, any_slot, new_candidate, new_follower, new_leader, refused_vote,
};
use crate::judge::preconditions::has_one_valid_election;
use crate::judge::scenarios::{observed, replication};

/// The number of generated scripts per check.
const CASES: u32 = 192;

/// Generates steps that create a follower, a candidate, a leader or a deposed leader with some log.
fn node_in_any_role(slot: Slot) -> impl Strategy<Value = Vec<Step>> {
    (any_size(), 0..=TERMS).prop_flat_map(move |(size, log_term)| {
        let mut deposed_leader = new_leader(slot, size, log_term);
        deposed_leader.push(refused_vote(slot, 3, log_term + 2));

        prop_oneof![
            1 => Just(new_follower(slot, size, log_term)),
            1 => Just(new_candidate(slot, size, log_term)),
            2 => Just(new_leader(slot, size, log_term)),
            1 => Just(deposed_leader),
        ]
    })
}

/// R7: a log changes only by a leader's request, or by `propose` on a leader, at the next index in
/// its term.
pub fn propose_appends_only_on_a_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any_slot().prop_flat_map(|slot| {
        let call = prop_oneof![3 => any_proposal(slot), 1 => Just(log(slot))];
        (node_in_any_role(slot), vec(call, 1..6)).prop_map(|(node, calls)| [node, calls].concat())
    });

    let index_ignores_a_truncation = observed(replication::leading_twice, &[log(NODE)]);

    property
        .cases(CASES)
        .forall(scripts, assuming(has_one_valid_election, matches_reference))
        .and_then(|| check_fixed(property, index_ignores_a_truncation, matches_except_refusals))
}

/// R7: `on_heartbeat_timeout` sends `AppendEntries` to every other node on a leader, and to nobody
/// elsewhere.
pub fn only_a_leader_sends_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let heartbeat = |slot| vec![heartbeat_timeout(slot), appends_sent(slot)];

    let scripts = any_slot()
        .prop_flat_map(|slot| (node_in_any_role(slot), Just(heartbeat(slot))))
        .prop_map(|(node, heartbeat)| [node, heartbeat].concat());

    let fixed = observed(replication::leading_twice, &heartbeat(NODE));

    property
        .cases(CASES)
        .forall(
            scripts,
            assuming(has_one_valid_election, heartbeats_have_the_expected_targets),
        )
        .and_then(|| check_fixed(property, fixed, heartbeats_have_the_expected_targets))
}

/// Returns the steps `appends_sent` that directly follow a heartbeat timeout, as pairs of the
/// step's index and its response.
fn heartbeat_outputs<'a>(case: &Case<'a, Script>) -> Vec<(usize, &'a Response)> {
    let mut outputs = Vec::new();
    let mut previous_step = None;
    for (at, step, response) in case.steps() {
        if let Step::appends_sent { slot } = step
            && previous_step == Some(&heartbeat_timeout(*slot))
        {
            outputs.push((at, response));
        }
        previous_step = Some(step);
    }
    outputs
}

pub fn heartbeats_have_the_expected_targets(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, response) in heartbeat_outputs(case) {
        if let Response::appends_sent(actual) = response
            && let Response::appends_sent(expected) = &case.expected()[at]
        {
            require_same_leader_and_targets(at, actual, expected)?;
        }
    }
    Ok(())
}
