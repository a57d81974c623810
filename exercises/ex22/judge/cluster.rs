//! Convergence bounds for whole clusters. `notes.md` gives their error probabilities.

use crate::judge::fixed::MODES;
use crate::judge::progress::About;
use crate::judge::{PORT, alive, any_state};
use ex22_protocol::{
    INTERVAL, Message, Mode, Node, Response, SETTLING_ROUNDS, Script, State, Step, Update, detection_rounds, rounds,
    steps::*,
};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::Index, sample::select};

/// Returns the size of the script's cluster, if R10 applies to it.
fn size(case: &Case<'_, Script>) -> Option<u64> {
    let mut nodes = None;
    let mut last = 0;
    for (_, step, _) in case.steps() {
        match step {
            Step::cluster {
                nodes: some,
                mode,
                fanout,
            } => {
                nodes = (*fanout > 2 || (*fanout == 1 && *mode == Mode::PushPull)).then_some(*some);
            }
            Step::seeded { nodes: some, mode } => nodes = (*mode != Mode::Pull).then_some(*some),
            Step::spread { node } | Step::until_dead { node, .. } => last = last.max(*node),
            _ => {}
        }
    }
    // Shrinking may have removed a node that a step names.
    nodes.filter(|nodes| *nodes > last && *nodes > 1).map(u64::from)
}

/// Generates one of these cluster sizes, and a node of that cluster.
fn sizes(sizes: &[u16]) -> impl Strategy<Value = (u16, Node)> + use<> {
    (select(sizes.to_vec()), any::<Index>()).prop_map(|(nodes, node)| (nodes, node.index(usize::from(nodes)) as u16))
}

/// Checks that each wait ended within the bound of R10.
fn ends_within_bound(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(nodes) = size(case) else { return Ok(()) };
    for (at, _, seen) in case.steps() {
        if let Response::spread(None) | Response::until_met(None) = seen {
            return Err(Violation::new(
                at,
                format!("all {nodes} nodes are informed within {} rounds", rounds(nodes)),
                "at least one is not",
            ));
        }
    }
    Ok(())
}

/// R10: with a fan-out of 3, a heartbeat reaches all nodes within 4 log2 n + 4 rounds.
pub fn heartbeat_reaches_all_nodes_in_logarithmic_rounds(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (
        sizes(&[2, 5, 8, 16]),
        select(vec![Mode::Push, Mode::Pull, Mode::PushPull]),
    );
    let script = script.prop_map(|((nodes, node), mode)| vec![cluster(nodes, mode, 3), spread(node)]);
    property.cases(12).forall(script, ends_within_bound)
}

/// R10: with `PushPull` and a fan-out of 1, a heartbeat reaches all within 4 log2 n + 4 rounds.
pub fn push_pull_with_fanout_one_reaches_all_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([vec![cluster(40, Mode::PushPull, 1), spread(17)]]),
        ends_within_bound,
    )
}

/// R10: nodes that at first know only one of them all know each other within 4 log2 n + 4 rounds.
pub fn nodes_discover_all_members_from_one_seed(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (sizes(&[2, 5, 8, 16]), select(vec![Mode::Push, Mode::PushPull]));
    let script = script.prop_map(|((nodes, _), mode)| vec![seeded(nodes, mode), until_met()]);
    property.cases(8).forall(script, ends_within_bound)
}

/// Returns the bound of R10 in milliseconds.
fn failure_timeout(nodes: u16) -> u64 {
    rounds(u64::from(nodes)) * INTERVAL
}

/// R10, R9: no running node is suspected in a cluster without message loss.
pub fn live_nodes_are_not_suspected_without_message_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = sizes(&[3, 5, 8]);
    let script =
        script.prop_map(|(nodes, _)| vec![cluster(nodes, Mode::PushPull, 3), watch(20, failure_timeout(nodes))]);
    let verdict = property.cases(3).forall(script, |case: &Case<'_, Script>| {
        let Some(nodes) = size(case) else { return Ok(()) };
        for (at, step, seen) in case.steps() {
            if let (Step::watch { timeout, .. }, Response::watch(alarms)) = (step, seen)
                && *timeout >= rounds(nodes) * INTERVAL
                && *alarms > 0
            {
                return Err(Violation::new(
                    at,
                    "every node stays Alive",
                    format!("a node is listed as Suspect or Dead {alarms} times"),
                ));
            }
        }
        Ok(())
    });
    property.require_progress(verdict, About::Cluster.progress())
}

/// R10, R9: a stopped node becomes `Dead` for all other nodes.
pub fn stopped_node_is_marked_dead_by_all(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = sizes(&[3, 5, 8]).prop_map(|(nodes, node)| {
        let mode = Mode::PushPull;
        let timeout = failure_timeout(nodes);
        vec![
            cluster(nodes, mode, 3),
            watch(3, timeout),
            stop(node),
            until_dead(node, timeout),
        ]
    });
    property.cases(4).forall(script, |case: &Case<'_, Script>| {
        let Some(nodes) = size(case) else { return Ok(()) };
        for (at, step, seen) in case.steps() {
            if let (Step::until_dead { node, timeout }, Response::until_dead(None)) = (step, seen)
                && *timeout >= rounds(nodes) * INTERVAL
                && case.steps().any(|(_, step, _)| *step == stop(*node))
            {
                let allowed = detection_rounds(nodes, *timeout);
                return Err(Violation::new(
                    at,
                    format!("n{node} is Dead for all within {allowed} rounds"),
                    "at least one node does not list it as Dead",
                ));
            }
        }
        Ok(())
    })
}

/// R10: without message loss, all nodes end up with the same members, states and addresses, and
/// learn of each other's new heartbeats.
pub fn member_tables_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let outsider =
        (100..103_u16, 1..4_u64, any_state()).prop_map(|(node, heartbeat, state)| Update { node, heartbeat, state });
    let step = prop_oneof![
        3 => (0..3_u16, vec(outsider, 1..3)).prop_map(|(node, news)| tell(node, news)),
        1 => (0..3_u16, 7001..7003_u16).prop_map(|(node, port)| relocate(node, port)),
        1 => Just(settle()),
    ];
    let script =
        (select(MODES.to_vec()), vec(step, 1..7)).prop_map(|(mode, steps)| [vec![cluster(4, mode, 2)], steps].concat());
    let dead = |node, heartbeat| Update {
        node,
        heartbeat,
        state: State::Dead,
    };
    let mut fixed = vec![
        // Nobody gossips to a dead node, so only a reply can tell n1 what to refute.
        vec![cluster(2, Mode::PushPull, 3), tell(0, vec![dead(1, 1 << 20)])],
        vec![seeded(5, Mode::Push)],
        vec![seeded(5, Mode::PushPull)],
    ];
    let many: Vec<Update> = (100..230).map(|node| dead(node, 1)).collect();
    fixed.extend(MODES.map(|mode| vec![cluster(3, mode, 3), tell(0, many.clone())]));
    // Nodes that always choose the same two peers are unlikely to reach all others four times.
    fixed.extend(
        [Mode::Push, Mode::Pull]
            .repeat(2)
            .into_iter()
            .map(|mode| vec![cluster(16, mode, 2)]),
    );
    let verdict = property
        .cases(16)
        .forall(with_suffix(script, &[settle()]), check_agreement);
    let verdict = fixed.into_iter().fold(verdict, |verdict, script| {
        verdict.and_then(|| property.every(shrink::never([[script, vec![settle()]].concat()]), check_agreement))
    });
    verdict.and_then(|| property.burst(&large_table(), check_messages_omit_no_member))
}

/// Returns a script in which a node with a burst of members sends its table twice in each way.
fn large_table() -> Vec<Step> {
    let members = (1..=BURST).map(|node| alive(node, 1)).collect();
    let sends = [addressed_round(), pull(), push_pull(Vec::new())];

    let mut script = vec![node(Mode::Push, 1), announce(PORT), receive(members)];
    script.extend(sends.clone());
    script.extend(sends);
    script
}

/// Checks that a node does not send the same part of its table twice, since the others would never
/// learn the rest. Parts that change may still converge.
fn check_messages_omit_no_member(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut earlier = Vec::new();
    for (at, step, response) in case.steps() {
        let message = match response {
            Response::pull(message) | Response::push_pull(message) => Some(message),
            Response::addressed_round((messages, _)) => messages.first().map(|(_, message)| message),
            _ => None,
        };
        let Some(Message::Push(sent) | Message::PushPull(sent)) = message else {
            continue;
        };

        let is_truncated = (1..usize::from(BURST)).contains(&sent.len());
        if is_truncated && earlier.contains(&(step, sent)) {
            let expected = format!("a message with all {BURST} members");
            let actual = format!("the same {} members as the last time", sent.len());
            return Err(Violation::new(at, expected, actual));
        }
        earlier.push((step, sent));
    }
    Ok(())
}

fn check_agreement(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::settle(Some(member)) = response {
            return Err(Violation::new(
                at,
                format!("all nodes have the latest entry of n{member} within {SETTLING_ROUNDS} rounds"),
                "a node lacks it, or has an older one",
            ));
        }
    }
    Ok(())
}
