//! Who leads, and who does not.

use std::collections::BTreeSet;

use ex21_protocol::{Answer, Mode, Response, Script, Step, name, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

use crate::judge::{Case, after};

/// R1: the nodes are those that were added and not removed, each with its lag.
pub fn nodes_are_described(property: &mut PropertyRunner<Script>) -> Verdict {
    let node = || 1..4_u8;
    let steps = prop_oneof![
        2 => node().prop_map(lose),
        2 => (node(), 0..9_u16).prop_map(|(node, lag)| set_lag(node, lag)),
        3 => Just(lags()),
    ];
    let beginning = vec![lead(Mode::Asynchronous, vec![25, 0, 75])];
    property.cases(32).forall(after(beginning, steps, 8), matches_reference)
}

/// Follows a script in which who is elected is free: the elected one is a node, it alone is marked, and writes are accepted as long
/// as it is there.
fn one_leads(case: &Case<'_>) -> Result<(), Violation> {
    let mut nodes: BTreeSet<String> = BTreeSet::new();
    let mut leader: Option<String> = None;
    let mut is_made = false;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::lead_nobody { .. }, _) => (nodes, leader, is_made) = (BTreeSet::new(), None, true),
            _ if !is_made => {}
            (Step::join { node, .. }, _) => {
                nodes.insert(name('n', *node));
            }
            (Step::lose { node }, _) => {
                nodes.remove(&name('n', *node));
                leader = leader.filter(|leader| nodes.contains(leader));
            }
            (Step::elect {}, Response::elect(elected)) => {
                match elected {
                    Some(id) if !nodes.contains(id) => {
                        return Err(Violation::at(at, format!("`{id}` is no node of the cluster")));
                    }
                    None if !nodes.is_empty() => return Err(Violation::at(at, "there are nodes, and one must lead")),
                    _ => leader.clone_from(elected),
                };
            }
            (Step::leaders {}, Response::leaders(marked)) => {
                let expected: Vec<String> = leader.iter().cloned().collect();
                if *marked != expected {
                    let text = format!("{expected:?} leads, but `is_leader` says {marked:?}");
                    return Err(Violation::at(at, text));
                }
            }
            (Step::put { .. }, Response::put(Some(answer))) => {
                let expected = leader.as_ref().map_or(Answer::NoLeader, |_| Answer::Accepted);
                if *answer != expected {
                    return Err(Violation::at(
                        at,
                        format!("expected {expected:?}, since {leader:?} leads"),
                    ));
                }
            }
            (Step::get { .. }, Response::get(Some(value))) if leader.is_none() => {
                return Err(Violation::at(at, format!("nobody leads, so nobody can read {value:?}")));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R2, R22: without a leader, before the first election or since it was removed, writes are refused and nothing is read.
pub fn nobody_writes_without_a_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (0..2_u8).prop_map(|node| join(node, 25)),
        1 => (0..2_u8).prop_map(lose),
        1 => Just(elect()),
        3 => Just(put(0)),
        1 => Just(get(0)),
    ];
    // Whoever is elected: once both are gone, nobody leads.
    let beginning = vec![lead_nobody(Mode::Asynchronous)];
    let ending = [lose(0), lose(1), put(0), get(0), elect(), put(0)];
    property
        .cases(64)
        .forall_then(after(beginning, steps, 10), &ending, one_leads)
}

/// R2, R22: an election makes one node the leader, and whoever led before does not any more.
pub fn exactly_one_node_leads(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => (0..8_u8).prop_map(|node| join(node, 25)),
        1 => (0..8_u8).prop_map(lose),
        3 => Just(elect()),
        2 => Just(leaders()),
    ];
    let beginning = vec![lead_nobody(Mode::Asynchronous)];
    property
        .cases(128)
        .forall_then(after(beginning, steps, 16), &[elect(), leaders()], one_leads)
}

/// R2, R21: elections at the same time end, and one node leads.
pub fn elections_at_the_same_time_end(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..5_u8, 100..200_u8).prop_map(|(tasks, times)| {
        let lags = vec![25, 25];
        vec![lead(Mode::Asynchronous, lags), elect_together(tasks, times), leaders()]
    });
    property.cases(8).forall(script, |case| {
        let was_made = case.steps().any(|(_, step, _)| matches!(step, Step::lead { .. }));
        match case.steps().last() {
            Some((at, _, Response::leaders(marked))) if was_made && marked.len() != 1 => {
                let text = format!("one node must lead, not {}", marked.len());
                Err(Violation::at(at, text))
            }
            _ => Ok(()),
        }
    })
}
