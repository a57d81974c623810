//! The metrics of nodes.

use ex13_protocol::{Metrics, Response, Role, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::{InCluster, LEADER, each_response, operation, script};

/// Iterates over the index and the metrics of each `node_metrics` step.
fn observations<'c>(case: &'c Case<'_, Script>) -> impl Iterator<Item = (usize, &'c Vec<Metrics>)> {
    case.steps().filter_map(|(at, _, seen)| match seen {
        Response::node_metrics(observations) => Some((at, observations)),
        _ => None,
    })
}

/// Checks the metrics of an idle cluster. Elections are random, so messages name no leader or term.
fn check_idle(at: usize, nodes: &[Metrics], voters: &[u64]) -> Result<(), Violation> {
    let ids: Vec<u64> = nodes.iter().map(|node| node.id).collect();
    if ids != voters {
        return Err(Violation::new(at, format!("the IDs {voters:?}"), format!("{ids:?}")));
    }
    let leaders: Vec<_> = nodes.iter().filter(|node| node.role == Role::Leader).collect();
    let [leader] = leaders[..] else {
        return Err(Violation::new(at, "1 leader", format!("{} leaders", leaders.len())));
    };
    for node in nodes {
        ensure!(
            node.voters == voters,
            Violation::new(at, format!("the membership {voters:?}"), format!("{:?}", node.voters))
        );
        let conditions = [
            (node.leader == Some(leader.id), "`current_leader` is the leader's ID"),
            (
                is_consistent(node),
                "`is_leader()` and `current_leader()` match the metrics",
            ),
            (node.role != Role::Candidate, "`state` is Leader or Follower"),
            (
                node.term == leader.term && node.term > 0,
                "`current_term` is the leader's, above 0",
            ),
            (node.last_log == leader.last_log, "`last_log_index` is the leader's"),
            (
                node.last_applied == node.last_log,
                "`last_applied` equals `last_log_index`",
            ),
        ];
        if let Some((_, expected)) = conditions.iter().find(|(holds, _)| !holds) {
            return Err(Violation::new(
                at,
                expected,
                "false on at least one node of the idle cluster",
            ));
        }
    }
    Ok(())
}

fn is_consistent(node: &Metrics) -> bool {
    node.is_leader == (node.role == Role::Leader) && node.current_leader == node.leader
}

/// Helper: an isolated leader may append a write, but cannot apply it.
fn uncommitted_entries_are_not_applied(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        start_cluster(3, 4),
        fill(10),
        last_index_matches(),
        isolate(LEADER),
        isolated_metrics(),
        set_isolated("a".into(), vec![1]),
        isolated_metrics(),
        last_index_matches(),
    ];
    property.every(shrink::never([&script]), |case| {
        let mut first = None;
        for (at, _, seen) in case.steps() {
            match seen {
                Response::last_index_matches(false) => return Err(Violation::wrong_value(at, true, false)),
                Response::isolated_metrics(Some(node))
                    if *first.get_or_insert(node.last_applied) != node.last_applied =>
                {
                    return Err(Violation::new(
                        at,
                        "`last_applied` is unchanged",
                        "it counts an uncommitted write",
                    ));
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R12, R14: `metrics` describes the node, and the nodes of an idle cluster agree.
pub fn metrics_agree_in_an_idle_cluster(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => operation(),
        1 => vec(0..5_u8, 1..5).prop_map(change),
        2 => Just(node_metrics()),
    ];
    property
        .cases(8)
        .forall_in_cluster(script(vec![], steps, 8, vec![node_metrics()]), |case| {
            let mut voters = vec![1, 2, 3];
            for (at, step, seen) in case.steps() {
                match (step, seen) {
                    (Step::change { named }, _) => voters = ex13_protocol::voters(named),
                    (_, Response::node_metrics(nodes)) => check_idle(at, nodes, &voters)?,
                    _ => {}
                }
            }
            Ok(())
        })
        .and_then(|| uncommitted_entries_are_not_applied(property))
}

/// R12, R14: a new leader has a higher term than the previous one.
pub fn terms_rise_with_each_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..4_usize).prop_map(|times| {
        let rounds = (0..times).flat_map(|_| [node_metrics(), stop(LEADER)]);
        rounds.chain([node_metrics()]).collect::<Vec<_>>()
    });
    property.cases(6).forall_in_cluster(scripts, |case| {
        let mut before: Option<(u64, Option<u64>)> = None;
        for (at, observations) in observations(case) {
            let now = observations
                .first()
                .map(|node_metrics| (node_metrics.term, node_metrics.leader));
            if let (Some((old, led)), Some((term, leads))) = (before, now)
                && (term < old || (term == old && leads != led))
            {
                return Err(Violation::new(
                    at,
                    format!("a term above {old}, or the same term and leader"),
                    format!("term {term}"),
                ));
            }
            before = now;
        }
        Ok(())
    })
}

/// R12, R14: each write makes the log longer, and is applied.
pub fn metrics_indices_grow_with_each_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(1..20_u8, 1..4).prop_map(|counts| {
        let rounds = counts.into_iter().flat_map(|count| [fill(count), node_metrics()]);
        [node_metrics()].into_iter().chain(rounds).collect::<Vec<_>>()
    });
    property.cases(6).forall_in_cluster(scripts, |case| {
        let (mut least, mut written) = (None, 0);
        for (at, _, seen) in case.steps() {
            match seen {
                Response::fill(count) => written += u64::from(*count),
                Response::node_metrics(observations) => {
                    let end = observations
                        .iter()
                        .map(|node_metrics| node_metrics.last_log.min(node_metrics.last_applied))
                        .min();
                    if let (Some(least), Some(end)) = (least, end)
                        && end < least + written
                    {
                        return Err(Violation::new(
                            at,
                            format!("the last and applied indices grow by at least {written}"),
                            format!("they go from {least} to {end}"),
                        ));
                    }
                    (least, written) = (end, 0);
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R12, R14: an isolated follower becomes a candidate and reports that role.
pub fn isolated_follower_becomes_a_candidate(property: &mut PropertyRunner<Script>) -> Verdict {
    // At least one of these nodes is almost certainly a follower.
    let scripts = (1..4).map(|n| vec![isolate(n), isolated_metrics()]).collect();
    let is_right = |seen: &Response| match seen {
        Response::isolated_metrics(Some(node)) => {
            is_consistent(node)
                && match node.role {
                    Role::Follower => false,
                    Role::Candidate => node.leader.is_none(),
                    Role::Leader => node.leader == Some(node.id),
                }
        }
        _ => true,
    };
    let expected = "a candidate that knows no leader, with `is_leader()` false (or the former leader)";
    property.every_in_cluster(scripts, each_response(is_right, expected))
}
