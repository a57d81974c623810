//! Checks of a single follower. Generated requests come from successive leaders, in any order.

use ex02_protocol::{Hint, History, Part, Position, Response, Script, Size, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::NODE;
use crate::judge::comparison::{check_fixed, equal_except_refusals, is_current_append, matches_except_refusals};
use crate::judge::generators::{
    PAST_HISTORY, any_append, any_committed_query, any_slot, granted_vote, starting_with, with_query,
};
use crate::judge::scenarios::{observe, observed, replication};

/// The `leader_commit` of a check that is not about commitment.
const NO_COMMIT: u64 = 0;
/// An index that becomes 1 in 32 bits.
const PAST_U32: u64 = (1 << 32) + 1;

/// Generates `AppendEntries` to a new node, each followed by a query. `max_commit` is the highest
/// `leader_commit`.
fn appends_with_queries<S: Strategy<Value = Step>>(
    max_commit: u64,
    any_query: fn(Slot) -> S,
) -> impl Strategy<Value = Vec<Step>> {
    any_slot().prop_flat_map(move |slot| {
        let append = with_query(any_append(slot, max_commit), any_query(slot));
        starting_with(vec![start(slot, Size::Five)], vec(append, 1..12))
    })
}

/// R5: a follower accepts a current request whose previous entry matches, and removes entries only
/// from the first conflict on.
pub fn follower_truncates_only_conflicting_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = appends_with_queries(NO_COMMIT, |slot| Just(log(slot)));
    let commands_are_compared_for_terms = observed(replication::following, &[log(NODE)]);

    property
        .forall(scripts, matches_reference)
        .and_then(|| check_fixed(property, commands_are_compared_for_terms, matches_reference))
}

/// R6: a follower commits up to the smaller of `leader_commit` and the last index of a successful
/// request.
pub fn follower_commits_up_to_the_last_matched_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let any_query = |slot| prop_oneof![Just(commit(slot)), any_committed_query(slot)];
    let scripts = appends_with_queries(PAST_HISTORY, any_query);

    let queries = [
        commit(NODE),
        committed(NODE, 2),
        committed(NODE, PAST_U32),
        committed(NODE, u64::MAX),
    ];
    let large_index_is_truncated = observed(replication::following, &queries);

    property
        .forall(scripts, matches_except_refusals)
        .and_then(|| check_fixed(property, large_index_is_truncated, matches_except_refusals))
}

/// R6: the call that commits entries returns them in `ApplyCommands`, once and in order.
pub fn follower_applies_each_entry_once_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = appends_with_queries(PAST_HISTORY, |slot| Just(applied_entries(slot)));
    let long_batch_is_applied_in_part = observed(replication::following, &[applied_entries(NODE)]);

    property
        .forall(scripts, matches_except_refusals)
        .and_then(|| check_fixed(property, long_batch_is_applied_in_part, matches_except_refusals))
}

/// R5: unless its term is stale, an `AppendEntries` makes the node a follower of its sender.
pub fn follower_accepts_the_sender_of_append_entries_as_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any_slot().prop_flat_map(|slot| {
        let query = select(vec![leader(slot), state(slot), term(slot)]);
        let append = with_query(any_append(slot, NO_COMMIT), query);
        let event = prop_oneof![3 => append, 1 => Just(vec![election_timeout(slot)])];
        starting_with(vec![start(slot, Size::Five)], vec(event, 1..12))
    });

    let mut fixed = observed(replication::following, &[leader(NODE)]);
    fixed.push(election_message_clears_the_leader());

    property
        .forall(scripts, follows_the_expected_leader)
        .and_then(|| check_fixed(property, fixed, follows_the_expected_leader))
}

/// Returns a script in which a candidate hears from the leader of its term, and then gets election
/// messages of the same or a stale term.
fn election_message_clears_the_leader() -> Vec<Step> {
    const TERM: u64 = 2;
    const RIVAL: u64 = 4;
    const VOTER: u64 = 5;

    let first_entry = Part {
        count: 1,
        ..Part::whole_log(TERM)
    };
    let messages = vec![
        append(NODE, first_entry),
        request_vote(NODE, RIVAL, TERM, Position::START),
        request_vote(NODE, RIVAL, TERM - 1, Position::START),
        granted_vote(NODE, VOTER, TERM),
    ];

    let mut script = vec![start(NODE, Size::Five), election_timeout(NODE), election_timeout(NODE)];
    script.extend(observe(messages, &[state(NODE), leader(NODE)]));
    script
}

/// Compares with the reference, but ignores refusals, and ignores `leader_id` while no leader is
/// known.
fn follows_the_expected_leader(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut knows_a_leader = false;
    for (at, step, response) in case.steps() {
        let expected = &case.expected()[at];

        let is_left_open = matches!(step, Step::leader { .. }) && !knows_a_leader;
        if !is_left_open {
            ensure!(equal_except_refusals(response, expected), case.wrong_response(at));
        }

        if is_current_append(step, expected) {
            knows_a_leader = true;
        } else if matches!(step, Step::election_timeout { .. } | Step::start { .. }) {
            knows_a_leader = false;
        }
    }
    Ok(())
}

/// R5: after a mismatch, `conflict_index` is `None` or at most `prev_log_index`.
pub fn conflict_index_is_at_most_prev_log_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = appends_with_queries(NO_COMMIT, |slot| Just(hint(slot)));
    property.forall(scripts, hint_does_not_lead_forward)
}

fn hint_does_not_lead_forward(case: &Case<'_, Script>) -> Result<(), Violation> {
    // The `prev_log_index` of the last request, if the log did not match there.
    let mut mismatch_index = None;

    for (at, step, response) in case.steps() {
        if let (Step::append { slot, part }, Response::append(answer)) = (step, response) {
            let request = History::of(*slot).request(*part);
            let is_mismatch = !answer.success && answer.term == request.term;
            mismatch_index = is_mismatch.then_some(request.prev.index);
        }

        if let Response::hint(Some(Hint { index: Some(index), .. })) = *response
            && let Some(limit) = mismatch_index
            && index > limit
        {
            let expected = format!("no conflict_index, or at most {limit}");
            return Err(Violation::new(at, expected, index));
        }
    }
    Ok(())
}
