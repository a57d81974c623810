//! Checks of the metrics of nodes.

use std::fmt::Debug;

use ex13_protocol::{LEADER, Metrics, Response, Role, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::check_each_response;
use crate::judge::generators::{ending_with, leader_request, query_after_each, set_a};
use crate::judge::in_cluster::{InCluster, serves_requests};
use crate::judge::model::keeps_data;

/// R10: in an idle cluster, `metrics`, `is_leader` and `current_leader` agree, and the whole log is
/// applied.
pub fn metrics_agree_in_an_idle_cluster(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => leader_request(), 2 => Just(node_metrics())];
    let generated = ending_with(vec(step, 1..8), vec![node_metrics()]);
    let mut term_stands_still = vec![node_metrics()];
    term_stands_still.extend(query_after_each(&vec![isolate(LEADER); 4], &[node_metrics()]));

    // An isolated leader may append a write, but cannot apply the write.
    let last_and_applied_index_are_confused = shrink::never([[
        start_cluster(3),
        fill(10),
        last_index_matches(),
        isolate(LEADER),
        isolated_metrics(),
        set_isolated("a".into(), vec![1]),
        isolated_metrics(),
        last_index_matches(),
    ]]);

    property
        .cases(8)
        .forall_in_cluster(generated, idle_nodes_agree)
        .and_then(|| property.every_in_cluster(vec![term_stands_still], terms_rise))
        .and_then(|| property.every(last_and_applied_index_are_confused, tells_appended_from_applied))
}

/// Checks each `node_metrics` step of a cluster of three voters.
fn idle_nodes_agree(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::node_metrics(nodes) = response {
            check_idle_cluster(at, nodes, &[1, 2, 3])?;
        }
    }
    Ok(())
}

/// Checks the metrics of an idle cluster.
pub fn check_idle_cluster(at: usize, nodes: &[Metrics], voters: &[u64]) -> Result<(), Violation> {
    let ids: Vec<u64> = nodes.iter().map(|node| node.id).collect();
    ensure!(
        ids == voters,
        Violation::new(at, format!("id: {voters:?}"), format!("id: {ids:?}"))
    );

    let leaders: Vec<_> = nodes.iter().filter(|node| node.role == Role::Leader).collect();
    let [leader] = leaders[..] else {
        return Err(Violation::new(
            at,
            "1 node with `state: Leader`",
            format!("{} nodes", leaders.len()),
        ));
    };

    for node in nodes {
        ensure!(
            node.voters == voters,
            Violation::new(
                at,
                format!("membership: {voters:?}"),
                format!("membership: {:?}", node.voters)
            )
        );
        check_idle_node(at, node, leader)?;
    }
    Ok(())
}

/// Compares the metrics of `node` with its accessors, and with the metrics of the `leader`.
fn check_idle_node(at: usize, node: &Metrics, leader: &Metrics) -> Result<(), Violation> {
    let wrong = |field: &str, expected: &dyn Debug, actual: &dyn Debug| {
        let name = format!("n{}.{field}", node.id);
        Violation::new(at, format!("{name}: {expected:?}"), format!("{name}: {actual:?}"))
    };
    let leader_id = Some(leader.id);
    let has_leader_role = node.role == Role::Leader;

    ensure!(
        node.leader == leader_id,
        wrong("metrics().current_leader", &leader_id, &node.leader)
    );
    ensure!(
        node.current_leader == leader_id,
        wrong("current_leader()", &leader_id, &node.current_leader)
    );
    ensure!(
        node.is_leader == has_leader_role,
        wrong("is_leader()", &has_leader_role, &node.is_leader)
    );
    ensure!(
        node.role != Role::Candidate,
        wrong("metrics().state", &Role::Follower, &node.role)
    );

    ensure!(node.term > 0, Violation::new(at, "current_term > 0", "current_term: 0"));
    ensure!(
        node.term == leader.term,
        wrong("metrics().current_term", &leader.term, &node.term)
    );
    ensure!(
        node.last_log == leader.last_log,
        wrong("metrics().last_log_index", &leader.last_log, &node.last_log)
    );
    ensure!(
        node.last_applied == node.last_log,
        wrong("metrics().last_applied", &node.last_log, &node.last_applied)
    );
    Ok(())
}

/// Returns whether `is_leader()` and `current_leader()` say the same as `metrics()`.
fn accessors_match_metrics(node: &Metrics) -> bool {
    let has_leader_role = node.role == Role::Leader;
    node.is_leader == has_leader_role && node.current_leader == node.leader
}

/// Requires that `last_log_index` follows the storage, and that `last_applied` of the isolated node
/// does not move.
fn tells_appended_from_applied(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut applied_when_isolated = None;
    for (at, _, response) in case.steps() {
        match response {
            Response::last_index_matches(false) => {
                let rule = "R10: `last_log_index` is the index of the last entry, whether applied or not.";
                return Err(Violation::wrong_value(at, true, false).rule(rule));
            }
            Response::isolated_metrics(Some(node)) => {
                let first_reported = *applied_when_isolated.get_or_insert(node.last_applied);
                ensure!(
                    node.last_applied == first_reported,
                    Violation::new(
                        at,
                        format!("last_applied: {first_reported}"),
                        format!("last_applied: {}", node.last_applied)
                    )
                    .rule("R10: `last_applied` does not count a write that no majority holds.")
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R12: a node's term does not fall when all nodes restart.
pub fn term_survives_a_cluster_restart(property: &mut PropertyRunner<Script>) -> Verdict {
    let restart_clears_the_vote = vec![
        stop(LEADER),
        stop(LEADER),
        stop(LEADER),
        node_metrics(),
        reboot(),
        node_metrics(),
        set_a(1),
    ];
    property.every_in_cluster(vec![restart_clears_the_vote], |case| {
        terms_rise(case)?;
        keeps_data(case)
    })
}

/// Requires that the reported term never falls, and that it rises whenever the leader changes.
fn terms_rise(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut previous: Option<&Metrics> = None;
    for (at, _, response) in case.steps() {
        let Response::node_metrics(nodes) = response else {
            continue;
        };

        let current = nodes.first();
        if let (Some(before), Some(now)) = (previous, current) {
            let is_same_leadership = now.term == before.term && now.leader == before.leader;
            if now.term <= before.term && !is_same_leadership {
                let expected = format!("a term above {}, or the same term and leader", before.term);
                let violation = Violation::new(at, expected, format!("current_term: {}", now.term));
                return Err(violation.rule("`current_term` never falls, and rises with each new leader."));
            }
        }
        previous = current;
    }
    Ok(())
}

/// R10: an isolated follower reports that it is a candidate and knows no leader.
pub fn isolated_follower_becomes_a_candidate(property: &mut PropertyRunner<Script>) -> Verdict {
    // At least one of these nodes is almost certainly a follower.
    let scripts = (1..=3).map(|node| vec![isolate(node), isolated_metrics()]).collect();

    let expected = "state: Candidate, current_leader: None, is_leader(): false /* unless it was the leader */";
    let verdict = property.every_in_cluster(scripts, |case| {
        check_each_response(case, expected, has_stopped_following)
    });
    property.require_progress(verdict, serves_requests())
}

/// Returns false if `response` shows an isolated node that still follows or names another leader.
fn has_stopped_following(response: &Response) -> bool {
    let Response::isolated_metrics(Some(node)) = response else {
        return true;
    };

    let is_role_right = match node.role {
        Role::Follower => false,
        Role::Candidate => node.leader.is_none(),
        Role::Leader => node.leader == Some(node.id),
    };
    is_role_right && accessors_match_metrics(node)
}
