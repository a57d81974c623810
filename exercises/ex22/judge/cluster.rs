//! The bounds of R10 on whole clusters. `notes.md` gives their error probabilities.

use crate::judge::MODES;
use crate::judge::progress::About;
use ex22_protocol::{
    DEFAULT_FANOUT, INTERVAL, Mode, Node, Response, Script, Step, detection_rounds, spreading_rounds, steps::*,
};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{prelude::*, sample::Index, sample::select};

/// The cluster sizes in the checks of spreading.
const SIZES: &[u16] = &[2, 5, 8, 16];
/// The cluster sizes in the checks of failure detection, which run more rounds.
const SMALL_SIZES: &[u16] = &[3, 5, 8];

/// Returns the number of nodes in the script's cluster, or `None` if R10 promises nothing for the
/// script. Shrinking can produce such scripts.
fn size_if_bound_applies(case: &Case<'_, Script>) -> Option<u64> {
    let mut size = None;
    let mut highest_named_node = 0;
    for (_, step, _) in case.steps() {
        match *step {
            Step::cluster { nodes, mode, fanout } => {
                let is_enough_fanout = fanout >= DEFAULT_FANOUT || (fanout == 1 && mode == Mode::PushPull);
                size = is_enough_fanout.then_some(nodes);
            }
            Step::seeded { nodes, mode } => size = (mode != Mode::Pull).then_some(nodes),
            Step::spread { node } | Step::until_dead { node, .. } => highest_named_node = highest_named_node.max(node),
            _ => {}
        }
    }

    let size = size?;
    let has_all_named_nodes = highest_named_node < size;
    (size > 1 && has_all_named_nodes).then_some(size.into())
}

/// Generates one of these cluster sizes, and a node of that cluster.
fn size_and_node(sizes: &'static [u16]) -> impl Strategy<Value = (u16, Node)> {
    (select(sizes), any::<Index>()).prop_map(|(size, choice)| (size, choice.index(size.into()) as Node))
}

/// Checks that each wait ended within the bound of R10.
fn ends_within_bound(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(size) = size_if_bound_applies(case) else {
        return Ok(());
    };

    for (at, _, response) in case.steps() {
        if let Response::spread(None) | Response::until_met(None) = response {
            let expected = format!("all {size} nodes are informed within {} rounds", spreading_rounds(size));
            return Err(Violation::new(at, expected, "at least one is not"));
        }
    }
    Ok(())
}

/// R10: with a fan-out of 3, a heartbeat reaches all nodes within 4 log2 n + 4 rounds.
pub fn heartbeat_reaches_all_nodes_in_logarithmic_rounds(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (size_and_node(SIZES), select(&MODES))
        .prop_map(|((size, source), mode)| vec![cluster(size, mode, DEFAULT_FANOUT), spread(source)]);
    property.cases(12).forall(scripts, ends_within_bound)
}

/// R10: with `PushPull` and a fan-out of 1, a heartbeat reaches all within 4 log2 n + 4 rounds.
pub fn push_pull_with_fanout_one_reaches_all_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    const SIZE: u16 = 40;
    const SOURCE: Node = 17;

    let script = vec![cluster(SIZE, Mode::PushPull, 1), spread(SOURCE)];
    property.every(shrink::by_steps([script]), ends_within_bound)
}

/// R10: nodes that at first know only one of them all know each other within 4 log2 n + 4 rounds.
pub fn nodes_discover_all_members_from_one_seed(property: &mut PropertyRunner<Script>) -> Verdict {
    let modes = select(&[Mode::Push, Mode::PushPull]);
    let scripts = (select(SIZES), modes).prop_map(|(size, mode)| vec![seeded(size, mode), until_met()]);
    property.cases(8).forall(scripts, ends_within_bound)
}

/// Returns the bound of R10 in milliseconds, for a cluster of `size` nodes.
fn failure_timeout(size: u64) -> u64 {
    spreading_rounds(size) * INTERVAL
}

/// R10, R9: no running node is suspected in a cluster without message loss.
pub fn live_nodes_are_not_suspected_without_message_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More rounds than the timeout of the largest cluster lasts.
    const ROUNDS: u16 = 20;

    let scripts = select(SMALL_SIZES).prop_map(|size| {
        let timeout = failure_timeout(size.into());
        vec![cluster(size, Mode::PushPull, DEFAULT_FANOUT), watch(ROUNDS, timeout)]
    });
    let verdict = property.cases(3).forall(scripts, has_no_false_suspicion);
    property.require_progress(verdict, About::Cluster.progress())
}

/// Checks that rounds with a long enough timeout suspect no running node.
fn has_no_false_suspicion(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(size) = size_if_bound_applies(case) else {
        return Ok(());
    };

    for (at, step, response) in case.steps() {
        if let (Step::watch { timeout, .. }, Response::watch(suspicions)) = (step, response)
            && *timeout >= failure_timeout(size)
            && *suspicions > 0
        {
            let actual = format!("a node is listed as Suspect or Dead {suspicions} times");
            return Err(Violation::new(at, "every node stays Alive", actual));
        }
    }
    Ok(())
}

/// R10, R9: a stopped node becomes `Dead` for all other nodes.
pub fn stopped_node_is_marked_dead_by_all(property: &mut PropertyRunner<Script>) -> Verdict {
    const ROUNDS_BEFORE_THE_STOP: u16 = 3;

    let scripts = size_and_node(SMALL_SIZES).prop_map(|(size, victim)| {
        let timeout = failure_timeout(size.into());
        vec![
            cluster(size, Mode::PushPull, DEFAULT_FANOUT),
            watch(ROUNDS_BEFORE_THE_STOP, timeout),
            stop(victim),
            until_dead(victim, timeout),
        ]
    });
    property.cases(4).forall(scripts, detects_stopped_nodes)
}

/// Checks that each wait for a stopped node to be `Dead` for all ends in time.
fn detects_stopped_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(size) = size_if_bound_applies(case) else {
        return Ok(());
    };

    let mut stopped_nodes = Vec::new();
    for (at, step, response) in case.steps() {
        if let Step::stop { node } = step {
            stopped_nodes.push(node);
        }

        if let (Step::until_dead { node, timeout }, Response::until_dead(None)) = (step, response)
            && *timeout >= failure_timeout(size)
            && stopped_nodes.contains(&node)
        {
            let expected = format!(
                "n{node} is Dead for all within {} rounds",
                detection_rounds(size, *timeout)
            );
            return Err(Violation::new(
                at,
                expected,
                "at least one node does not list it as Dead",
            ));
        }
    }
    Ok(())
}
