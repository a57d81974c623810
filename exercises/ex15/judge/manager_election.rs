//! The manager's election, whose messages are never delivered.

use ex15_protocol::{Algorithm, Response, Script, State, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::histories::{OTHERS, bully_manager, other_members};
use crate::judge::model::{Call, calls, determined_calls};
use crate::judge::{BEATS, LOCAL, LONG_SILENCE, SHARDS, check_fixed, with_queries};

const HIGHER_MEMBER: u64 = 9;

/// The property that the local node leads after an election if it is alone or the highest bully
/// node, and does not lead if a higher member is present.
fn leads_exactly_if_highest(case: &Case<'_, Script>) -> Result<(), Violation> {
    for pair in determined_calls(case).windows(2) {
        let is_after_election = *pair[0].step == trigger_election();
        let call = &pair[1];

        if let Response::manager_leader(leader) = call.response
            && is_after_election
            && call.model.has_joined == Some(true)
        {
            require_expected_leader(call, *leader)?;
        }
    }
    Ok(())
}

/// Requires that `leader` is the local node if R13 demands that, and is not if R13 forbids that.
fn require_expected_leader(call: &Call<'_>, leader: Option<u64>) -> Result<(), Violation> {
    let local_id = call.model.local_id;
    let is_leader = leader == Some(local_id);
    let is_bully = call.model.algorithm == Algorithm::Bully;
    let highest_other = call.model.present_others().pop();

    match highest_other {
        None if !is_leader => Err(call.violation(format!("Some({local_id}), the only member"))),
        Some(other) if other < local_id && is_bully && !is_leader => {
            Err(call.violation(format!("Some({local_id}), the highest member")))
        }
        Some(other) if other > local_id && is_leader => {
            Err(call.violation(format!("not Some({local_id}), because {other} is present")))
        }
        _ => Ok(()),
    }
}

/// R13, R15: after `trigger_election`, the local node is leader if it is alone or, with bully, the
/// highest; it is not while a higher node is present.
pub fn trigger_election_wins_only_on_the_highest_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let algorithm = select(&[Algorithm::Bully, Algorithm::Ring, Algorithm::RaftBased]);
    let alone = algorithm.prop_map(|algorithm| election_after(algorithm, Vec::new()));

    let among_others = (other_members(1), any::<bool>()).prop_map(|(ids, has_outage)| {
        let mut steps = vec![beat_regularly(ids, BEATS)];
        if has_outage {
            let lower_survivors = vec![1, 2];
            steps.extend([pass(LONG_SILENCE), beat_regularly(lower_survivors, 1), check(), check()]);
        }
        election_after(Algorithm::Bully, steps)
    });

    let ring_ignores_members = election_after(Algorithm::Ring, vec![beat(HIGHER_MEMBER)]);
    let raft_ignores_members = election_after(Algorithm::RaftBased, vec![beat(HIGHER_MEMBER)]);
    let fixed = [ring_ignores_members, raft_ignores_members, earlier_result_is_kept()];

    property
        .cases(48)
        .forall(prop_oneof![1 => alone, 3 => among_others], leads_exactly_if_highest)
        .and_then(|| check_fixed(property, &fixed, leads_exactly_if_highest))
}

/// Returns a script in which a manager joins, takes `steps`, and then holds an election.
fn election_after(algorithm: Algorithm, steps: Vec<Step>) -> Vec<Step> {
    let mut script = vec![manager(LOCAL, SHARDS, algorithm), join()];
    script.extend(steps);
    script.extend([trigger_election(), manager_leader()]);
    script
}

/// Returns a script with an election each time that a higher member changes its state.
fn earlier_result_is_kept() -> Vec<Step> {
    let is_unknown = vec![bully_manager(), join()];
    let is_healthy = vec![beat_regularly(vec![HIGHER_MEMBER], BEATS)];
    let is_suspected = vec![pass(LONG_SILENCE), check()];
    let is_unreachable = vec![check()];

    let events = [is_unknown, is_healthy, is_suspected, is_unreachable];
    with_queries(events, &[trigger_election(), manager_leader()])
}

/// Returns a member that is `Healthy` or `Suspected`, and whose consent the local node would need.
fn find_rival(members: &[(u64, State)], algorithm: Algorithm) -> Option<u64> {
    for &(id, state) in members {
        // No vote is delivered, so a node has a majority only if it is alone.
        let is_rival = id > LOCAL || (id < LOCAL && algorithm == Algorithm::RaftBased);
        if is_rival && matches!(state, State::Healthy | State::Suspected) {
            return Some(id);
        }
    }
    None
}

/// The property that the local node does not win an election while the manager reports a rival.
fn leads_only_without_a_rival(case: &Case<'_, Script>) -> Result<(), Violation> {
    for window in calls(case).windows(3) {
        let [election, listing, query] = window else { continue };
        let has_won = *election.step == trigger_election() && *query.response == Response::manager_leader(Some(LOCAL));

        if has_won
            && let Response::members(members) = listing.response
            && let Some(rival) = find_rival(members, query.model.algorithm)
        {
            let expected = format!("not Some({LOCAL}), because node {rival} is present and has not agreed");
            let rule = "R13: the local node does not lead over a member that could win instead.";
            return Err(query.violation(expected).rule(rule));
        }
    }
    Ok(())
}

/// R13, R15: `trigger_election` leaves the local node leader if it is alone, and never while a
/// higher member is present.
pub fn manager_yields_to_a_higher_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let event = prop_oneof![
        1 => Just(Vec::new()),
        1 => select(&OTHERS).prop_map(|id| vec![beat(id)]),
        3 => other_members(1).prop_map(|ids| vec![beat_regularly(ids, BEATS)]),
        2 => Just(vec![pass(LONG_SILENCE), check()]),
        1 => Just(vec![pass(LONG_SILENCE), check(), check()]),
    ];
    let algorithm = select(&[
        Algorithm::Bully,
        Algorithm::Bully,
        Algorithm::Ring,
        Algorithm::RaftBased,
    ]);

    let scripts = (algorithm, vec(event, 1..6)).prop_map(|(algorithm, mut events)| {
        events.insert(0, vec![manager(LOCAL, 2, algorithm), join()]);
        with_queries(events, &[trigger_election(), members(), manager_leader()])
    });
    let verdict = property.cases(48).forall(scripts, leads_only_without_a_rival);

    let alone = election_after(Algorithm::Bully, Vec::new());
    let progress = Progress::new(&alone, "the only member does not become leader", |response| {
        *response == Response::manager_leader(Some(LOCAL))
    });
    property.require_progress(verdict, progress)
}
