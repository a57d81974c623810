//! Checks of the entries that a single leader commits.

use std::ops::RangeInclusive;

use ex02_protocol::{Script, Size, Slot, Step, TERMS, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::comparison::{check_fixed, matches_except_refusals};
use crate::judge::generators::{
    accepted_append, alone, any_committed_query, any_peer, any_proposal, any_size, any_slot, new_candidate, new_leader,
    starting_with, with_query,
};
use crate::judge::preconditions::{append_responses_are_stale, has_one_valid_election};
use crate::judge::scenarios::{elections, observe, observed, replication};
use crate::judge::{COMMAND, LONG_LOG, NODE, PAST_64};

/// The number of generated scripts per check.
const CASES: u32 = 192;

/// R8: a leader at once commits and applies the highest entry of its term that a majority holds.
pub fn a_leader_commits_what_a_majority_holds(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts_from_an_empty_log = acknowledged_proposals(0..=0);

    let queries = [commit(NODE), applied_entries(NODE), committed(NODE, 3)];
    let match_index_outlives_its_term = observed(replication::leading_twice, &queries);

    let mut majority_is_miscalculated = Vec::new();
    for size in [2, 6, 7, PAST_64] {
        majority_is_miscalculated.push(acknowledgements_in_turn(size.into(), 2));
    }
    let long_log_is_committed_in_part = vec![acknowledgements_in_turn(4, LONG_LOG)];
    let large_scripts = [majority_is_miscalculated, long_log_is_committed_in_part].concat();

    property
        .cases(CASES)
        .forall(
            scripts_from_an_empty_log,
            assuming(has_one_valid_election, matches_reference),
        )
        .and_then(|| check_fixed(property, match_index_outlives_its_term, matches_except_refusals))
        .and_then(|| check_fixed(property, large_scripts, matches_reference))
}

/// Returns a script in which the leader of `size` nodes gets some `proposals`. Each follower then
/// acknowledges, and the script reads what the leader has committed and applied.
fn acknowledgements_in_turn(size: u64, proposals: usize) -> Vec<Step> {
    let acknowledgements = (2..=size).rev().map(|from| acknowledged(NODE, from)).collect();

    let mut script = elections::unanimous_election(size);
    script.extend(vec![submit(NODE, COMMAND); proposals]);
    script.extend(observe(acknowledgements, &[commit(NODE), applied_entries(NODE)]));
    script
}

/// R8: entries of earlier terms are committed only together with an entry of the current term.
pub fn leader_commits_old_entries_only_with_a_current_term_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = acknowledged_proposals(1..=TERMS);
    let only_the_last_term_is_checked = observed(replication::inheriting, &[commit(NODE), applied_entries(NODE)]);

    property
        .cases(CASES)
        .forall(scripts, assuming(has_one_valid_election, matches_reference))
        .and_then(|| check_fixed(property, only_the_last_term_is_checked, matches_except_refusals))
}

/// Generates a leader that inherits the log of one of the `log_terms`, and then gets proposals and
/// acknowledgements. A query about committed entries follows each acknowledgement.
fn acknowledged_proposals(log_terms: RangeInclusive<u64>) -> impl Strategy<Value = Vec<Step>> {
    (any_slot(), any_size(), log_terms).prop_flat_map(|(slot, size, log_term)| {
        let acknowledgement = any_peer().prop_map(move |from| acknowledged(slot, from));
        let query = prop_oneof![
            Just(commit(slot)),
            Just(applied_entries(slot)),
            any_committed_query(slot)
        ];
        let event = prop_oneof![1 => alone(any_proposal(slot)), 2 => with_query(acknowledgement, query)];
        starting_with(new_leader(slot, size, log_term), vec(event, 1..12))
    })
}

/// R8: a positive response is ignored if its term is stale or the node is not the leader.
pub fn stale_append_responses_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), 1..=TERMS, any::<bool>()).prop_flat_map(|(slot, log_term, is_leader)| {
        let node = if is_leader {
            new_leader(slot, Size::Three, log_term)
        } else {
            new_candidate(slot, Size::Five, log_term)
        };
        starting_with(node, vec(alone(stale_success_or_other_call(slot, log_term)), 1..12))
    });
    let deposed_leader_counts_a_success = observed(replication::leading_twice, &[commit(NODE)]);

    property
        .cases(CASES)
        .forall(scripts, assuming(append_responses_are_stale, matches_reference))
        .and_then(|| check_fixed(property, deposed_leader_counts_a_success, matches_except_refusals))
}

/// Generates a success of a term up to `last_stale_term`, a proposal, or a query.
fn stale_success_or_other_call(slot: Slot, last_stale_term: u64) -> impl Strategy<Value = Step> {
    let stale_success =
        (any_peer(), 1..=last_stale_term).prop_map(move |(from, term)| accepted_append(slot, from, term));
    prop_oneof![
        2 => stale_success,
        1 => any_proposal(slot),
        1 => Just(state(slot)),
        1 => Just(commit(slot)),
    ]
}
