//! Membership and elections.

use ex21_protocol::{Mode, Response, Script, Step};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

use crate::judge::failover::failover_histories;
use crate::judge::generators::after;
use crate::judge::membership::Membership;
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{refusals, require_writes};
use crate::judge::{Case, Property, TIME_PASSES, check_fixed, check_generated};

/// R1: the nodes are those that were added and not removed, each with its lag.
pub fn nodes_lists_current_members_and_lags(property: &mut PropertyRunner<Script>) -> Verdict {
    let follower = || 1..=3_u16;
    let steps = prop_oneof![
        2 => follower().prop_map(remove_node),
        2 => (follower(), 0..9_u32).prop_map(|(node, lag)| set_lag(node, lag)),
        3 => Just(lags()),
    ];
    let generated = after(vec![single_leader(Mode::Asynchronous, vec![FAST, 0, MEDIUM])], steps, 8);

    let confuses_ids_or_truncates_lags = for_similar_names(|node, similar| {
        vec![
            single_leader(Mode::Asynchronous, vec![]),
            join(node, OVER_A_MINUTE),
            join(similar, TINY),
            lags(),
            set_lag(node, 0),
            set_lag(FIRST_LEADER, u32::MAX),
            lags(),
            remove_node(node),
            lags(),
        ]
    });

    check_generated(property.cases(32), generated, &[], matches_reference)
        .and_then(|| check_fixed(property, confuses_ids_or_truncates_lags, matches_reference))
}

/// R2, R22: `write` gives `NoLeader`, and nothing is read, exactly before the first election and
/// after the leader's removal.
pub fn write_and_read_fail_without_a_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let node = || 0..=1_u16;
    let steps = prop_oneof![
        2 => node().prop_map(|node| join(node, FAST)),
        1 => node().prop_map(remove_node),
        1 => Just(elect()),
        3 => Just(put(KEY)),
        1 => Just(get(KEY)),
    ];
    let generated = after(vec![empty_cluster(Mode::Asynchronous)], steps, 10);
    // Removing both nodes removes the leader, whichever was elected.
    let ending = [remove_node(0), remove_node(1), put(KEY), get(KEY), elect(), put(KEY)];

    let confuses_leader_with_similar_id = for_similar_names(|leader, similar| {
        vec![
            empty_cluster(Mode::Synchronous),
            join(leader, 0),
            elect(),
            join(similar, 0),
            join(2, 0),
            remove_node(similar),
            put(KEY),
            remove_node(leader),
            get(KEY),
            put(KEY),
            join(3, 0),
            put(KEY),
            elect(),
            put(KEY),
        ]
    });

    check_generated(property.cases(64), generated, &ending, elected_node_leads)
        .and_then(|| check_fixed(property, confuses_leader_with_similar_id, elected_node_leads))
}

/// R2, R22: after an election, only the elected node has `is_leader`.
pub fn election_marks_exactly_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    check_elections(property, elected_node_leads)
}

/// R2, R22: no two nodes have `is_leader` at the same time.
pub fn at_most_one_node_leads(property: &mut PropertyRunner<Script>) -> Verdict {
    // The winner of an election may depend on the data and on the lags, which these histories vary.
    let with_writes = failover_histories().prop_map(list_leaders_after_changes);

    let verdict = property.tolerating_panics(&[refusals()], |property| {
        property.epilogue(TIME_PASSES);
        check_elections(property, has_at_most_one_leader)
            .and_then(|| check_generated(property.cases(32), with_writes, &[], has_at_most_one_leader))
    });
    verdict.and_then(|| require_writes(property))
}

/// Returns `history` with a `leaders` step after each election and each new node.
fn list_leaders_after_changes(history: Vec<Step>) -> Vec<Step> {
    let mut script = Vec::new();
    for step in history {
        let may_add_a_leader = matches!(step, Step::elect {} | Step::join { .. });
        script.push(step);
        if may_add_a_leader {
            script.push(leaders());
        }
    }
    script
}

/// Checks that `holds` is true of elections among nodes that come and go.
fn check_elections(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let node = || 0..8_u16;
    let steps = prop_oneof![
        4 => node().prop_map(|node| join(node, FAST)),
        1 => node().prop_map(remove_node),
        3 => Just(elect()),
        2 => Just(leaders()),
    ];
    let generated = after(vec![empty_cluster(Mode::Asynchronous)], steps, 16);

    let marks_a_similar_id_too = for_similar_names(|leader, similar| {
        vec![
            empty_cluster(Mode::Asynchronous),
            join(leader, FAST),
            elect(),
            join(similar, 0),
            leaders(),
            elect(),
            leaders(),
        ]
    });

    check_generated(property.cases(64), generated, &[elect(), leaders()], holds)
        .and_then(|| check_fixed(property, marks_a_similar_id_too, holds))
}

/// Checks that the elected node exists, is the only leader, and accepts writes until it is removed.
fn elected_node_leads(case: &Case<'_>) -> Result<(), Violation> {
    let mut membership = None;
    for (at, step, response) in case.steps() {
        if let Some(created) = Membership::created_by(step) {
            membership = Some(created);
        }
        if let Some(members) = &mut membership {
            members.check_response(at, response)?;
            members.apply(step, response);
        }
    }
    Ok(())
}

/// Checks that no `leaders` step shows two nodes with `is_leader`.
fn has_at_most_one_leader(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::leaders(marked) = response
            && marked.len() > 1
        {
            let violation = Violation::new(at, "at most one leader", format!("{marked:?}"));
            return Err(violation.rule("R2: only the elected node has `is_leader`."));
        }
    }
    Ok(())
}
