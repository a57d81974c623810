//! What a whole cluster achieves, within bounds. notes.md says how sure they are.

use crate::judge::silence::{About, unless_silent};
use ex22_protocol::{INTERVAL, Mode, Node, Response, Script, Step, farewell, rounds, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{prelude::*, sample::Index, sample::select};

/// How many nodes the cluster has, if the script has one in which everybody can be reached.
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
    // What was shortened to a node that is not there, or to nobody who could be told, proves nothing.
    nodes.filter(|nodes| *nodes > last && *nodes > 1).map(u64::from)
}

/// A cluster, and a node of it.
fn sizes(sizes: &[u8]) -> impl Strategy<Value = (u8, Node)> + use<> {
    (select(sizes.to_vec()), any::<Index>()).prop_map(|(nodes, node)| (nodes, node.index(usize::from(nodes)) as u8))
}

/// Whoever has to know, knows in time.
fn in_time(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(nodes) = size(case) else { return Ok(()) };
    for (at, _, seen) in case.steps() {
        if let Response::spread(None) | Response::until_met(None) = seen {
            let text = format!("after {} rounds not all of {nodes} nodes know it", rounds(nodes));
            return Err(Violation::at(at, text));
        }
    }
    Ok(())
}

/// R10: with a fan-out of 3, a heartbeat reaches everybody within 4 log2 n + 4 rounds, in each of the three modes.
pub fn news_reach_everybody(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (
        sizes(&[2, 5, 8, 16]),
        select(vec![Mode::Push, Mode::Pull, Mode::PushPull]),
    );
    let script = script.prop_map(|((nodes, node), mode)| vec![cluster(nodes, mode, 3), spread(node)]);
    property.cases(12).forall(script, in_time)
}

/// R10: with `PushPull` and a fan-out of 1, a heartbeat reaches everybody within 4 log2 n + 4 rounds too.
pub fn one_message_a_round_is_enough(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![cluster(40, Mode::PushPull, 1), spread(17)], in_time)
}

/// R10: nodes that at first know only one of them all know each other within 4 log2 n + 4 rounds.
pub fn newcomers_meet_everybody(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (sizes(&[2, 5, 8, 16]), select(vec![Mode::Push, Mode::PushPull]));
    let script = script.prop_map(|((nodes, _), mode)| vec![seeded(nodes, mode), until_met()]);
    property.cases(8).forall(script, in_time)
}

/// As long as news may take.
fn failure_timeout(nodes: u8) -> u32 {
    (rounds(u64::from(nodes)) * INTERVAL) as u32
}

/// R9, R10: as long as everybody gossips, nobody is suspected.
pub fn nobody_is_suspected_without_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = sizes(&[3, 5, 8]);
    let script =
        script.prop_map(|(nodes, _)| vec![cluster(nodes, Mode::PushPull, 3), watch(20, failure_timeout(nodes))]);
    let verdict = property.cases(3).forall(script, |case: &Case<'_, Script>| {
        let Some(nodes) = size(case) else { return Ok(()) };
        for (at, step, seen) in case.steps() {
            if let (Step::watch { timeout, .. }, Response::watch(alarms)) = (step, seen)
                && u64::from(*timeout) >= rounds(nodes) * INTERVAL
                && *alarms > 0
            {
                let text = "every node gossips, no message is lost, and some are taken for suspect or dead";
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    });
    unless_silent(property, About::Cluster, verdict)
}

/// R9, R10: who stops is dead to all when its last news have arrived and twice the timeout has passed.
pub fn who_stops_is_dead_to_all(property: &mut PropertyRunner<Script>) -> Verdict {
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
                && u64::from(*timeout) >= rounds(nodes) * INTERVAL
                && case.steps().any(|(_, step, _)| *step == stop(*node))
            {
                let allowed = farewell(nodes, *timeout);
                return Err(Violation::at(
                    at,
                    format!("n{node} has stopped, and after {allowed} rounds it is not dead to all"),
                ));
            }
        }
        Ok(())
    })
}
