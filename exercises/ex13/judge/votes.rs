//! Checks of the vote in stable storage.

use std::collections::BTreeMap;

use ex13_protocol::{LEADER, Response, RpcOutcome, Script, Step, StoredVote, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{ending_with, node_failure, query_after_each};
use crate::judge::in_cluster::InCluster;
use crate::judge::log::{each_kind, openraft_write};
use crate::judge::network::{any_peer, vote_request};
use crate::judge::{LARGE_TERM, QUICK_CASES, check_each_response};

/// The most votes that a script saves between changes of the log.
const MAX_VOTES: usize = 5;

/// Generates a vote in one of `terms`.
fn any_vote(terms: impl Strategy<Value = u64>) -> impl Strategy<Value = StoredVote> {
    (terms, 0..4_u64, any::<bool>()).prop_map(|(term, node, committed)| StoredVote { term, node, committed })
}

fn uncommitted_vote(term: u64, node: u64) -> StoredVote {
    StoredVote {
        term,
        node,
        committed: false,
    }
}

/// R5: the vote that was saved last is read back whole.
pub fn read_vote_returns_the_last_saved_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![any_vote(0..9_u64).prop_map(save_vote), Just(read_vote())];

    let changes = [
        save_vote(uncommitted_vote(1, 1)),
        save_vote(uncommitted_vote(1, 2)),
        save_vote(StoredVote {
            committed: true,
            ..uncommitted_vote(1, 2)
        }),
        append(1, 2, each_kind()),
        truncate(4),
        purge_beyond(3),
        save_vote(uncommitted_vote(LARGE_TERM, u64::MAX)),
    ];
    let part_of_the_vote_is_lost = query_after_each(&changes, &[read_vote()]);

    property
        .cases(QUICK_CASES)
        .forall(vec(step, 1..8), matches_reference)
        .and_then(|| property.every(shrink::by_steps([part_of_the_vote_is_lost]), matches_reference))
}

/// R5: the term and the candidate of the last saved vote survive changes of the log.
pub fn saved_vote_survives_log_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let term = prop_oneof![5 => 1..4_u64, 1 => Just(LARGE_TERM)];
    let votes = vec(any_vote(term), 1..=MAX_VOTES);
    let log_change = prop_oneof![3 => openraft_write(), 1 => (1..4_u64).prop_map(purge_beyond)];

    let scripts = (votes, vec(log_change, MAX_VOTES)).prop_map(|(mut votes, log_changes)| {
        votes.sort_unstable();

        let mut script = Vec::new();
        for (vote, log_change) in votes.into_iter().zip(log_changes) {
            script.extend([save_vote(vote), log_change, read_vote()]);
        }
        script
    });
    property.cases(QUICK_CASES).forall(scripts, keeps_vote)
}

/// Requires that the last saved vote is read back. The vote may lose its `committed` flag, but not
/// gain the flag.
fn keeps_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut last_saved = None;
    for (at, step, response) in case.steps() {
        if let Step::save_vote { vote } = step {
            // openraft never saves a lower vote, so the rest of this shrunk script proves nothing.
            if Some(*vote) < last_saved {
                break;
            }
            last_saved = Some(*vote);
        }

        if let (Response::read_vote(found), Some(saved)) = (response, last_saved) {
            let without_flag = uncommitted_vote(saved.term, saved.node);
            ensure!(
                *found == Some(saved) || *found == Some(without_flag),
                Violation::new(at, format!("the last vote, {saved:?}"), format!("{found:?}"))
            );
        }
    }
    Ok(())
}

/// R5, R8: a node never grants a vote below one that it has granted, even after a restart.
pub fn restarted_node_grants_no_lower_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => vote_request(), 1 => any_peer().prop_map(restart_node)];

    // Node 2 votes for node 3 in term 5. It is then asked by a lower node, and for a lower term.
    let restart_clears_the_vote = vec![call(3, 2, 5), restart_node(2), call(1, 2, 5), call(3, 2, 4)];

    property
        .every(shrink::by_steps([restart_clears_the_vote]), grants_no_lower_vote)
        .and_then(|| property.cases(8).forall(vec(step, 1..16), grants_no_lower_vote))
}

/// Requires that no node grants a vote below a vote that the node has granted before. openraft
/// orders votes by term, then by candidate.
fn grants_no_lower_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut last_vote_of_node = BTreeMap::new();
    for (at, step, response) in case.steps() {
        let (&Step::call { from, to, term }, Response::call(RpcOutcome::Granted)) = (step, response) else {
            continue;
        };

        let granted = uncommitted_vote(term, from.into());
        if let Some(earlier) = last_vote_of_node.insert(to, granted)
            && earlier > granted
        {
            let StoredVote { node, term, .. } = earlier;
            let expected = format!("Refused, because node {to} has voted for node {node} in term {term}");
            let violation = Violation::new(at, expected, "Granted");
            return Err(violation.rule("R5: the storage keeps the last vote, also after a restart."));
        }
    }
    Ok(())
}

/// R5, R14: each node's storage holds the vote of the term it is in.
pub fn storage_holds_the_vote_of_the_current_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![node_failure(Just(LEADER)), Just(reboot()), Just(votes_kept())];
    let scripts = ending_with(vec(step, 1..6), vec![votes_kept()]);
    property.cases(6).forall_in_cluster(scripts, every_node_keeps_its_vote)
}

/// Requires that each `votes_kept` step finds some nodes, and no node with an outdated vote.
fn every_node_keeps_its_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_response(case, "true for every node", |response| match response {
        Response::votes_kept(is_kept) => !is_kept.is_empty() && !is_kept.contains(&false),
        _ => true,
    })
}
