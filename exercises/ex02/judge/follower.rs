//! Checks of a single follower. Generated requests come from successive leaders, in any order.

use ex02_protocol::{AppendRequest, Entries, Getter, Position, Reply, Script, Size, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::NODE;
use crate::judge::comparison::{check_fixed, equal_except_refusals, is_current_append, name_rule};
use crate::judge::generators::{any_append, any_slot, starting_with, with_query};
use crate::judge::inspection::{check_rule, inspected_scenario};
use crate::judge::model::{Event, Model, log_contains, term_at};
use crate::judge::scenarios::{observed, replication};

/// The `leader_commit` of a check that is not about commitment.
const NO_COMMIT: u64 = 0;

/// R5: `handle_append_entries` accepts a current request whose previous entry matches, and stores
/// its entries.
pub fn follower_accepts_a_matching_request(property: &mut PropertyRunner<Script>) -> Verdict {
    check_rule(
        property,
        check_acceptance,
        &[Getter::State, Getter::CommitIndex],
        &[inspected_scenario(replication::following)],
    )
}

/// Returns the request of `event`, if its term is not stale and the node had its previous entry.
fn matching_request<'a>(event: &'a Event<'_>) -> Option<&'a AppendRequest> {
    let request = event.request.as_ref()?;
    let has_prev = term_at(&event.before.log, request.prev.index) == Some(request.prev.term);
    (has_prev && request.term >= event.before.term).then_some(request)
}

pub fn check_acceptance(_: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let Some(request) = matching_request(event) else {
        return Ok(());
    };

    let is_success = event.after.reply == Reply::Append(true);
    let log = &event.after.log;
    if !is_success || !log_contains(log, request) {
        let expected = "success: true, and a log with the entries of the request";
        let actual = format!("success: {is_success}, log: {}", Entries(log));
        return Err(Violation::new(event.at, expected, actual));
    }
    Ok(())
}

/// R6: `handle_append_entries` commits and applies up to `min(leader_commit, prev_log_index +
/// entries.len())`.
pub fn follower_commits_up_to_the_last_matched_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    check_rule(
        property,
        check_due_commits,
        &[Getter::State],
        &[inspected_scenario(replication::following)],
    )
}

pub fn check_due_commits(model: &Model, event: &Event<'_>) -> Result<(), Violation> {
    let Some(request) = matching_request(event) else {
        return Ok(());
    };

    let due = request.commit.min(request.last_index());
    let committed = event.after.commit;
    let applied = (model.applied_count + event.after.applied.len()) as u64;

    if committed < due || applied < due {
        let expected = format!("committed and applied up to index {due}");
        let actual = format!("committed up to index {committed}, applied up to index {applied}");
        return Err(Violation::new(event.at, expected, actual));
    }
    Ok(())
}

/// R5: after `handle_append_entries`, a node follows the sender for the whole term, unless that
/// term is stale.
pub fn follower_accepts_the_sender_of_append_entries_as_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any_slot().prop_flat_map(|slot| {
        let query = select(vec![leader(slot), state(slot), term(slot)]);
        let append = with_query(any_append(slot, NO_COMMIT), query);
        let late_rival = vec![request_vote(slot, 4, 1, Position::START), leader(slot)];
        let event = prop_oneof![3 => append, 1 => Just(late_rival), 1 => Just(vec![election_timeout(slot)])];
        starting_with(vec![start(slot, Size::Five)], vec(event, 1..12))
    });

    let fixed = observed(replication::following, &[leader(NODE)]);

    property
        .forall(scripts, follows_the_expected_leader)
        .and_then(|| check_fixed(property, fixed, follows_the_expected_leader))
}

/// Compares with the reference, but ignores refusals, and ignores `leader_id` while no leader is
/// known.
pub fn follows_the_expected_leader(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut knows_a_leader = false;
    for (at, step, response) in case.steps() {
        let expected = &case.expected()[at];

        let is_left_open = matches!(step, Step::leader { .. }) && !knows_a_leader;
        if !is_left_open {
            ensure!(
                equal_except_refusals(response, expected),
                name_rule(case, case.wrong_response(at))
            );
        }

        if is_current_append(step, expected) {
            knows_a_leader = true;
        } else if matches!(
            step,
            Step::election_timeout { .. } | Step::start { .. } | Step::configure { .. }
        ) {
            knows_a_leader = false;
        }
    }
    Ok(())
}
