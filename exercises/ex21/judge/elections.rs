//! Membership and elections.

use std::collections::BTreeSet;

use ex21_protocol::{Mode, Response, Script, Step, WriteResult, name};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::prelude::*;

use crate::judge::scripts::*;
use crate::judge::single_leader_model::{refusals, require_writes};
use crate::judge::{Case, after};

/// R1: the nodes are those that were added and not removed, each with its lag.
pub fn nodes_lists_current_members_and_lags(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = related_pairs().map(|(one, other)| {
        vec![
            single_leader(Mode::Asynchronous, vec![]),
            join(one, OVER_A_MINUTE),
            join(other, 5),
            lags(),
            set_lag(one, 0),
            set_lag(0, u32::MAX),
            lags(),
            remove_node(one),
            lags(),
        ]
    });
    let node = || 1..4_u16;
    let steps = prop_oneof![
        2 => node().prop_map(remove_node),
        2 => (node(), 0..9_u32).prop_map(|(node, lag)| set_lag(node, lag)),
        3 => Just(lags()),
    ];
    let beginning = vec![single_leader(Mode::Asynchronous, vec![FAST, 0, 75])];
    property
        .cases(32)
        .forall(numbered(after(beginning, steps, 8)), matches_reference)
        .and_then(|| property.every(numbered_list(fixed.collect()), matches_reference))
}

/// Checks that the elected node exists, is the only leader, and accepts writes until it is removed.
fn has_one_leader(case: &Case<'_>) -> Result<(), Violation> {
    let mut nodes: BTreeSet<String> = BTreeSet::new();
    let mut leader: Option<String> = None;
    let mut is_made = false;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::empty_cluster { .. }, _) => (nodes, leader, is_made) = (BTreeSet::new(), None, true),
            _ if !is_made => {}
            (Step::join { node, .. }, _) => {
                nodes.insert(name('n', *node));
            }
            (Step::remove_node { node }, _) => {
                nodes.remove(&name('n', *node));
                leader = leader.filter(|leader| nodes.contains(leader));
            }
            (Step::elect {}, Response::elect(elected)) => {
                match elected {
                    Some(id) if !nodes.contains(id) => {
                        return Err(Violation::new(at, format!("one of {nodes:?}"), format!("{elected:?}")));
                    }
                    None if !nodes.is_empty() => return Err(Violation::new(at, format!("one of {nodes:?}"), "None")),
                    _ => leader.clone_from(elected),
                };
            }
            (Step::leaders {}, Response::leaders(marked)) => {
                let expected: Vec<String> = leader.iter().cloned().collect();
                if *marked != expected {
                    return Err(Violation::new(at, format!("{expected:?}"), format!("{marked:?}")));
                }
            }
            (Step::put { .. }, Response::put(Some(answer))) => {
                let expected = leader.as_ref().map_or(WriteResult::NoLeader, |_| WriteResult::Accepted);
                if *answer != expected {
                    return Err(Violation::new(
                        at,
                        format!(
                            "{expected:?}, because the leader is {}",
                            leader.as_deref().unwrap_or("missing")
                        ),
                        format!("{answer:?}"),
                    ));
                }
            }
            (Step::get { .. }, Response::get(Some(value))) if leader.is_none() => {
                return Err(Violation::new(
                    at,
                    "None, because there is no leader",
                    format!("Some({value:?})"),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R2, R22: `write` gives `NoLeader`, and nothing is read, exactly before the first election and
/// after the leader's removal.
pub fn write_and_read_fail_without_a_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = related_pairs().map(|(one, other)| {
        vec![
            empty_cluster(Mode::Synchronous),
            join(one, 0),
            elect(),
            join(other, 0),
            join(2, 0),
            remove_node(other),
            put(KEY),
            remove_node(one),
            get(KEY),
            put(KEY),
            join(3, 0),
            put(KEY),
            elect(),
            put(KEY),
        ]
    });
    let steps = prop_oneof![
        2 => (0..2_u16).prop_map(|node| join(node, FAST)),
        1 => (0..2_u16).prop_map(remove_node),
        1 => Just(elect()),
        3 => Just(put(KEY)),
        1 => Just(get(KEY)),
    ];
    // Removing both nodes removes the leader, whichever was elected.
    let beginning = vec![empty_cluster(Mode::Asynchronous)];
    let ending = [remove_node(0), remove_node(1), put(KEY), get(KEY), elect(), put(KEY)];
    property
        .cases(64)
        .forall(
            with_suffix(numbered(after(beginning, steps, 10)), &ending),
            has_one_leader,
        )
        .and_then(|| property.every(numbered_list(fixed.collect()), has_one_leader))
}

/// R2, R22: after an election, only the elected node has `is_leader`.
pub fn election_marks_exactly_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    check_elections(property, has_one_leader)
}

/// R2, R22: no two nodes have `is_leader` at the same time.
pub fn at_most_one_node_leads(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.tolerating_panics(&[refusals()], |property| {
        check_elections(property, |case| {
            case.steps().try_for_each(|(at, _, response)| match response {
                Response::leaders(marked) if marked.len() > 1 => {
                    let violation = Violation::new(at, "at most one leader", format!("{marked:?}"));
                    Err(violation.rule("R2: only the elected node has `is_leader`."))
                }
                _ => Ok(()),
            })
        })
    });
    verdict.and_then(|| require_writes(property))
}

/// Checks elections among nodes that come and go.
fn check_elections(property: &mut PropertyRunner<Script>, predicate: Property) -> Verdict {
    let fixed = related_pairs().map(|(one, other)| {
        vec![
            empty_cluster(Mode::Asynchronous),
            join(one, FAST),
            elect(),
            join(other, 0),
            leaders(),
            elect(),
            leaders(),
        ]
    });
    let steps = prop_oneof![
        4 => (0..8_u16).prop_map(|node| join(node, FAST)),
        1 => (0..8_u16).prop_map(remove_node),
        3 => Just(elect()),
        2 => Just(leaders()),
    ];
    let beginning = vec![empty_cluster(Mode::Asynchronous)];
    property
        .cases(64)
        .forall(
            with_suffix(numbered(after(beginning, steps, 16)), &[elect(), leaders()]),
            predicate,
        )
        .and_then(|| property.every(numbered_list(fixed.collect()), predicate))
}
