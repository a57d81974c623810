//! Fixed scripts of a single `RaftBased` node. The ordinary checks compare them with the reference,
//! and the critical check counts their votes.

use ex15_protocol::{Algorithm, Step, steps::*};

use crate::judge::messages::{coordinator_from, election_from, ok_from};
use crate::judge::{EXTREME_IDS, PAST_U8};

/// Returns a script that creates node 1 of the nodes 0 to 4, and then takes `steps`.
fn on_node_of_five(steps: &[Step]) -> Vec<Step> {
    let mut script = vec![node(1, Algorithm::RaftBased, vec![0, 2, 3, 4])];
    script.extend_from_slice(steps);
    script
}

/// Returns scripts in which a node must keep its vote, until a timeout frees the vote.
pub fn kept_votes() -> Vec<Vec<Step>> {
    let after_vote_for_zero = |event| on_node_of_five(&[election_from(0), event, election_from(2)]);

    let zero_means_no_vote = after_vote_for_zero(leader());
    let victory_of_the_candidate_frees_the_vote = after_vote_for_zero(coordinator_from(0));
    let victory_of_another_frees_the_vote = after_vote_for_zero(coordinator_from(4));
    let set_peers_frees_the_vote = after_vote_for_zero(set_peers(vec![0, 2, 3]));
    let removal_of_the_candidate_frees_the_vote = after_vote_for_zero(set_peers(vec![2, 3, 4]));

    let winner_votes_again = on_node_of_five(&[start(), ok_from(2), ok_from(3), election_from(4)]);
    let loser_votes_again = on_node_of_five(&[start(), coordinator_from(4), election_from(2)]);

    let mut voter_stands = on_node_of_five(&[election_from(2), start(), ok_from(3), ok_from(4), leader()]);
    voter_stands.extend([timeout(), start()]);

    let mut only_first_timeout_frees_the_vote = on_node_of_five(&[election_from(2), coordinator_from(2)]);
    only_first_timeout_frees_the_vote.extend([timeout(), election_from(3), election_from(2)]);
    only_first_timeout_frees_the_vote.extend([timeout(), election_from(2)]);

    vec![
        zero_means_no_vote,
        victory_of_the_candidate_frees_the_vote,
        victory_of_another_frees_the_vote,
        set_peers_frees_the_vote,
        removal_of_the_candidate_frees_the_vote,
        winner_votes_again,
        loser_votes_again,
        voter_stands,
        only_first_timeout_frees_the_vote,
    ]
}

/// Returns scripts in which the cluster changes its size, and a candidate then gets a bare
/// majority.
pub fn bare_majorities() -> Vec<Vec<Step>> {
    let bare_majority_of = |cluster_size: u64| {
        let mut script = on_node_of_five(&[set_peers((2..=cluster_size).collect()), start()]);
        script.extend((2..=cluster_size / 2 + 1).map(ok_from));
        script.push(is_leader());
        script
    };

    let half_is_enough = bare_majority_of(4);
    let old_size_is_used = bare_majority_of(6);
    let size_is_narrowed = bare_majority_of(PAST_U8.into());
    vec![half_is_enough, old_size_is_used, size_is_narrowed]
}

/// Returns a script with a repeated vote, among voters whose IDs agree in their low bits.
pub fn repeated_votes() -> Vec<Vec<Step>> {
    let mut peers = EXTREME_IDS.to_vec();
    peers.push(7);

    let mut voters_are_confused = vec![node(256, Algorithm::RaftBased, peers), start()];
    voters_are_confused.extend([ok_from(0), ok_from(1 << 32), ok_from(0), is_leader()]);
    voters_are_confused.extend([ok_from(1 << 63), is_leader()]);
    vec![voters_are_confused]
}

/// Returns scripts in which votes reach a node that is not a candidate.
pub fn stray_votes() -> Vec<Vec<Step>> {
    let lower_winner_is_ignored = on_node_of_five(&[
        start(),
        ok_from(2),
        coordinator_from(0),
        ok_from(3),
        ok_from(4),
        leader(),
    ]);
    let wins_without_standing = on_node_of_five(&[ok_from(2), ok_from(3), ok_from(4), leader()]);
    vec![lower_winner_is_ignored, wins_without_standing]
}
