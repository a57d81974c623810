//! Checks of a single leader: its proposals, and the requests that it sends.

use std::collections::{BTreeMap, BTreeSet};

use ex02_protocol::{AppendRequest, Entry, Peer, Response, Role, Script, Slot, Step, TERMS, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::comparison::{check_fixed, matches_except_refusals, require_same_targets};
use crate::judge::generators::{
    alone, any_peer, any_proposal, any_size, any_slot, new_candidate, new_follower, new_leader, refused_vote,
    rejected_append, starting_with,
};
use crate::judge::model::term_at;
use crate::judge::preconditions::{append_responses_are_current, has_one_valid_election};
use crate::judge::scenarios::{elections, observed, replication};
use crate::judge::{COMMAND, LONG_LOG, NODE, PAST_64};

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

/// Returns a script in which a leader of three nodes gets [`LONG_LOG`] proposals.
fn many_proposals() -> Vec<Step> {
    let mut script = elections::unanimous_election(3);
    script.extend(vec![submit(NODE, COMMAND); LONG_LOG]);
    script
}

/// R7: `propose` appends a command in the current term on a leader, and returns `None` elsewhere.
pub fn propose_appends_only_on_a_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any_slot().prop_flat_map(|slot| {
        let call = prop_oneof![3 => any_proposal(slot), 1 => Just(log(slot))];
        (node_in_any_role(slot), vec(call, 1..6)).prop_map(|(node, calls)| [node, calls].concat())
    });

    let index_ignores_a_truncation = observed(replication::leading_twice, &[log(NODE)]);
    let long_log_refuses_proposals = vec![many_proposals()];

    property
        .cases(CASES)
        .forall(scripts, assuming(has_one_valid_election, matches_reference))
        .and_then(|| check_fixed(property, index_ignores_a_truncation, matches_except_refusals))
        .and_then(|| check_fixed(property, long_log_refuses_proposals, matches_reference))
}

/// R7: on a heartbeat timeout, a leader sends `AppendEntries` to every other node, and other nodes
/// send none.
pub fn only_a_leader_sends_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    const UNANSWERED_HEARTBEATS: usize = 20;
    let heartbeat = |slot| vec![heartbeat_timeout(slot), appends_sent(slot)];

    let scripts = any_slot()
        .prop_flat_map(|slot| (node_in_any_role(slot), Just(heartbeat(slot))))
        .prop_map(|(node, heartbeat)| [node, heartbeat].concat());

    let up_to_date_follower_is_skipped = observed(replication::leading_twice, &heartbeat(NODE));
    let mut silent_follower_is_skipped = elections::unanimous_election(PAST_64.into());
    for _ in 0..UNANSWERED_HEARTBEATS {
        silent_follower_is_skipped.extend(heartbeat(NODE));
    }
    let fixed = [up_to_date_follower_is_skipped, vec![silent_follower_is_skipped]].concat();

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

fn heartbeats_have_the_expected_targets(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, response) in heartbeat_outputs(case) {
        if let Response::appends_sent(actual) = response
            && let Response::appends_sent(expected) = &case.expected()[at]
        {
            require_same_targets(at, actual, expected)?;
        }
    }
    Ok(())
}

/// Rejects a leader that sends nothing on a heartbeat, and would so pass any check of its requests.
fn require_heartbeats(case: &Case<'_, Script>) -> Result<(), Violation> {
    let no_requests = Response::appends_sent(Vec::new());
    for (at, response) in heartbeat_outputs(case) {
        if *response == no_requests && case.expected()[at] != no_requests {
            return Err(Violation::new(at, "a request to every other node", "no request"));
        }
    }
    Ok(())
}

/// R7: each `AppendEntries` matches the leader's log, carries all entries after `prev_log_index`,
/// and has a `leader_commit` of at most `commit_index`.
pub fn append_entries_carries_all_entries_after_prev_log_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), any_size(), 0..=TERMS).prop_flat_map(|(slot, size, log_term)| {
        let acknowledgement = any_peer().prop_map(move |from| acknowledged(slot, from));
        let heartbeat = vec![
            log(slot),
            commit(slot),
            term(slot),
            heartbeat_timeout(slot),
            appends_sent(slot),
        ];
        let event = prop_oneof![2 => alone(any_proposal(slot)), 1 => alone(acknowledgement), 2 => Just(heartbeat)];
        starting_with(new_leader(slot, size, log_term), vec(event, 1..10))
    });

    let queries = [
        log(NODE),
        commit(NODE),
        term(NODE),
        appends_sent(NODE),
        heartbeat_timeout(NODE),
        appends_sent(NODE),
    ];
    let next_index_outlives_its_term = observed(replication::leading_twice, &queries);
    let retry_has_the_wrong_entries = observed(replication::rejections, &queries);
    let long_log_is_sent_in_part = vec![[many_proposals(), queries.to_vec()].concat()];
    let fixed = [
        next_index_outlives_its_term,
        retry_has_the_wrong_entries,
        long_log_is_sent_in_part,
    ];

    property
        .cases(CASES)
        .forall(scripts, assuming(has_one_valid_election, requests_match_the_log))
        .and_then(|| check_fixed(property, fixed.concat(), requests_match_the_log))
}

/// The answers to the queries about a node since the last call that may have changed the node.
#[derive(Default)]
struct KnownState<'a> {
    log: Option<&'a [Entry]>,
    commit: Option<u64>,
    term: Option<u64>,
}

/// Checks each `AppendEntries` against the state of its sender, wherever the script has read that
/// state.
fn requests_match_the_log(case: &Case<'_, Script>) -> Result<(), Violation> {
    require_heartbeats(case)?;

    let mut own_id = 1;
    let mut known = KnownState::default();
    for (at, step, response) in case.steps() {
        if let Step::configure { config, .. } = step {
            own_id = config.id;
        }

        match response {
            Response::log(log) => known.log = Some(log),
            Response::commit(commit) => known.commit = Some(*commit),
            Response::term(term) => known.term = Some(*term),
            Response::appends_sent(appends) => {
                for append in appends {
                    if let Some(expected) = unmet_expectation(&append.request, own_id, &known) {
                        return Err(Violation::new(at, expected, format!("{append:?}")));
                    }
                }
            }
            Response::heartbeat_timeout(()) => {}
            _ => known = KnownState::default(),
        }
    }
    Ok(())
}

/// Returns what `request` should have had, if it disagrees with the `sender` whose ID is `own_id`.
/// Returns `None` if the request is right, or if the sender's state is not completely known.
fn unmet_expectation(request: &AppendRequest, own_id: u64, sender: &KnownState<'_>) -> Option<String> {
    let log = sender.log?;
    let commit = sender.commit?;
    let term = sender.term?;

    if request.term != term || request.leader != own_id {
        return Some(format!("term {term} and leader_id {own_id}"));
    }

    let prev = request.prev;
    if term_at(log, prev.index) != Some(prev.term) {
        return Some(format!(
            "a previous entry from the leader's log, which has none of term {} at index {}",
            prev.term, prev.index
        ));
    }

    let remaining = &log[prev.index as usize..];
    if request.entries != remaining {
        return Some(format!("all {} entries after index {}", remaining.len(), prev.index));
    }

    if request.commit > commit {
        return Some(format!("leader_commit at most {commit}"));
    }
    None
}

/// R7: after a negative response, the next request to that node starts at least one entry earlier.
pub fn leader_retries_a_rejected_append_from_an_earlier_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), any_size(), 1..=TERMS).prop_flat_map(|(slot, size, log_term)| {
        let mut victory = new_leader(slot, size, log_term);
        victory.extend([state(slot), appends_sent(slot)]);
        starting_with(victory, vec(rejection_and_retry(slot, log_term + 1), 1..5))
    });
    let retries_stop_at_a_known_index = observed(replication::rejections, &[state(NODE), appends_sent(NODE)]);

    property
        .cases(CASES)
        .forall(
            scripts,
            assuming(append_responses_are_current, retries_from_an_earlier_index),
        )
        .and_then(|| check_fixed(property, retries_stop_at_a_known_index, retries_from_an_earlier_index))
}

/// Generates a negative response of `term`. Then reads the requests that the leader sends at once,
/// and the requests of its next heartbeat.
fn rejection_and_retry(slot: Slot, term: u64) -> impl Strategy<Value = Vec<Step>> {
    any_peer().prop_map(move |from| {
        vec![
            rejected_append(slot, from, term),
            appends_sent(slot),
            heartbeat_timeout(slot),
            appends_sent(slot),
        ]
    })
}

/// Requires that a leader's first request after a follower's rejection has a lower `prev_log_index`
/// than the request before, or 0.
fn retries_from_an_earlier_index(case: &Case<'_, Script>) -> Result<(), Violation> {
    require_heartbeats(case)?;

    let mut leaders = BTreeSet::<Slot>::new();
    // Both of these are keyed by the slot of the leader and the ID of the follower.
    let mut last_prev_index = BTreeMap::<(Slot, Peer), u64>::new();
    let mut rejections = BTreeSet::<(Slot, Peer)>::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::state { slot }, Response::state(Role::Leader)) => {
                leaders.insert(*slot);
            }
            (Step::state { slot }, _) => {
                leaders.remove(slot);
            }
            (Step::append_response { slot, from, .. }, _) => {
                rejections.insert((*slot, *from));
            }
            (Step::appends_sent { slot }, Response::appends_sent(appends)) => {
                for append in appends {
                    let link = (*slot, append.target);
                    let prev_index = append.request.prev.index;
                    let is_retry = rejections.remove(&link) && leaders.contains(slot);
                    let rejected_index = last_prev_index.insert(link, prev_index);

                    if is_retry && let Some(rejected_index) = rejected_index {
                        let limit = rejected_index.saturating_sub(1);
                        let expected = format!("prev_log_index at most {limit} for node {}", append.target);
                        ensure!(prev_index <= limit, Violation::new(at, expected, prev_index));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}
