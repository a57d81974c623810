//! Checks of the entries that a single node commits.

use ex02_protocol::{Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, assuming, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::comparison::{check_fixed, matches_except_refusals, matches_reference, unless_leader_steps_down};
use crate::judge::generators::{
    alone, any_peer, any_proposal, any_size, any_slot, new_leader, starting_with, with_query,
};
use crate::judge::preconditions::has_one_valid_election;
use crate::judge::scenarios::{SMALL_SETUP, elections, observe, observed, replication};
use crate::judge::{COMMAND, NODE};

/// The number of generated scripts per check.
const CASES: u32 = 192;

/// R8: a leader commits and applies exactly up to the highest entry of its term that a majority
/// holds.
pub fn a_leader_commits_what_a_majority_holds(property: &mut PropertyRunner<Script>) -> Verdict {
    let matches_if_valid = assuming(has_one_valid_election, unless_leader_steps_down(matches_reference));
    let leader_never_commits = shrink::never([acknowledgements_in_turn(2, 1)]);

    let queries = [commit(NODE), applied_entries(NODE)];
    let match_index_outlives_its_term = observed(replication::leading_twice, &queries);

    let majority_is_miscalculated = vec![acknowledgements_in_turn(6, 2), acknowledgements_in_turn(7, 2)];

    property
        .cases(CASES)
        .forall(acknowledged_proposals(), matches_if_valid)
        .and_then(|| property.every(leader_never_commits, matches_reference))
        .and_then(|| check_fixed(property, match_index_outlives_its_term, matches_except_refusals))
        .and_then(|| check_fixed(property, majority_is_miscalculated, matches_reference))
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

/// Generates a leader with an empty log, which then gets proposals and
/// acknowledgements. A query about committed entries follows each acknowledgement.
fn acknowledged_proposals() -> impl Strategy<Value = Vec<Step>> {
    (any_slot(), any_size()).prop_flat_map(|(slot, size)| {
        let acknowledgement = any_peer().prop_map(move |from| acknowledged(slot, from));
        let query = prop_oneof![Just(commit(slot)), Just(applied_entries(slot))];
        let event = prop_oneof![1 => alone(any_proposal(slot)), 2 => with_query(acknowledgement, query)];
        starting_with(new_leader(slot, size, 0), vec(event, 1..12))
    })
}

/// R6: `is_committed` is true exactly up to `commit_index`.
pub fn is_committed_agrees_with_the_commit_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut queries = vec![commit(NODE)];
    queries.extend((1..=8).map(|index| committed(NODE, index)));
    let scenarios = [
        replication::following(SMALL_SETUP),
        replication::leading_twice(SMALL_SETUP),
    ];
    let script = observe(scenarios.concat().concat(), &queries);

    let is_commit = |response: &Response| *response == Response::committed(true);
    let progress = Progress::new(&script, "nothing is committed", is_commit);
    let verdict = property.every(shrink::never([script]), follows_the_commit_index);
    property.require_progress(verdict, progress)
}

pub fn follows_the_commit_index(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut commit_index = 0;
    for (at, step, response) in case.steps() {
        match (step, response) {
            (_, Response::commit(index)) => commit_index = *index,
            (Step::committed { index, .. }, Response::committed(actual)) => {
                let expected = *index <= commit_index;
                ensure!(*actual == expected, Violation::new(at, expected, actual));
            }
            _ => {}
        }
    }
    Ok(())
}
