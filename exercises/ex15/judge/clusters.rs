//! Elections in simulated clusters, with crashes and varying message orders.

use ex15_protocol::{Algorithm, Message, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select, sample::subsequence};

use crate::judge::elections::elections;
use crate::judge::fixed;
use crate::judge::specified::matches_if_specified;

/// The kind of crash between elections.
#[derive(Debug, Clone, Copy)]
pub(super) enum Crashes {
    None,
    Noticed,
    Silent,
}

/// Generates several elections, with crashes and restarts in between.
pub(super) fn scripts(algorithm: Algorithm, crashes: Crashes) -> impl Strategy<Value = Vec<Step>> {
    let ids = subsequence((1..9_u64).collect::<Vec<_>>(), 2..7);
    ids.prop_flat_map(move |ids| {
        let one = select(ids.clone());
        let event = match crashes {
            Crashes::None => Just(Vec::new()).boxed(),
            Crashes::Noticed => {
                let event = prop_oneof![3 => one.clone().prop_map(|id| crash(id, true)), 1 => one.prop_map(revive)];
                vec(event, 1..3).boxed()
            }
            Crashes::Silent => vec(one.prop_map(|id| crash(id, false)), 1..3).boxed(),
        };
        let starters = subsequence(ids.clone(), 1..=ids.len()).prop_shuffle();
        let round = (event, starters, any::<u16>()).prop_map(move |(mut events, starters, order)| {
            events.push(elect(starters, order));
            events.extend(matches!(crashes, Crashes::Silent).then(|| expire(order)));
            events
        });
        let first = (select(ids.clone()), any::<u16>()).prop_map(|(id, order)| elect(vec![id], order));
        (Just(ids), first, vec(round, 1..4)).prop_map(move |(ids, first, rounds)| {
            let mut script = vec![cluster(algorithm, ids), first];
            script.extend(rounds.into_iter().flatten());
            script
        })
    })
}

/// Generates a bully election in which a node crashes between two of its messages. The highest node
/// may have crashed before, so that the victim has answered but cannot announce itself yet.
pub(super) fn interrupted_elections() -> impl Strategy<Value = Vec<Step>> {
    /// More messages than a node sends and receives in most elections.
    const MAX_MESSAGES: u8 = 8;

    let ids = subsequence((1..9_u64).collect::<Vec<_>>(), 3..7);
    (ids, any::<bool>()).prop_flat_map(|(ids, has_earlier_crash)| {
        let mut beginning = vec![cluster(Algorithm::Bully, ids.clone())];
        let mut live = ids;
        if has_earlier_crash {
            beginning.extend(live.pop().map(|highest| crash(highest, false)));
        }

        let starters = subsequence(live.clone(), 1..=2);
        let victim = prop_oneof![Just(live[live.len() - 1]), select(live)];
        (starters, any::<u16>(), victim, 0..=MAX_MESSAGES).prop_map(move |(starters, order, victim, messages)| {
            let mut script = beginning.clone();
            script.push(elect_with_crash(starters, order, victim, messages));
            script
        })
    })
}

/// Checks that all nodes recognise the highest running node, and that no other became leader.
fn elects_the_highest(case: &Case<'_, Script>) -> Result<(), Violation> {
    for election in elections(case) {
        let Some(highest) = election.live.last().copied().filter(|_| !election.starters.is_empty()) else {
            continue;
        };
        let fail = |expected: &str, actual: String| Err(Violation::new(election.at, expected, actual));
        if !election.outcome.is_quiet {
            return fail(
                "the nodes stop sending",
                "messages are still in flight after 2000 deliveries".to_owned(),
            );
        }
        if let Some(other) = election.outcome.winners.iter().find(|winner| **winner != highest) {
            return fail(
                &format!("only node {highest} becomes leader"),
                format!("node {other} became leader"),
            );
        }
        let mut leaders = election.outcome.leaders.iter().filter(|_| election.is_final);
        if let Some((id, leader)) = leaders.find(|(_, leader)| *leader != Some(highest)) {
            let leader = leader.map_or("None".to_owned(), |leader| leader.to_string());
            return fail(
                &format!("leader() is {highest} on every running node"),
                format!("it is {leader} on node {id}"),
            );
        }
    }
    Ok(())
}

fn check(property: &mut PropertyRunner<Script>, algorithm: Algorithm, crashes: Crashes) -> Verdict {
    property
        .cases(80)
        .forall(scripts(algorithm, crashes), elects_the_highest)
}

/// R4: a bully election chooses the highest node, however many nodes start it.
pub fn bully_elects_the_highest_node(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Algorithm::Bully, Crashes::None)
}

/// R4: a bully election chooses the highest live node after announced crashes and restarts.
pub fn bully_elects_a_new_leader_after_a_known_crash(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Algorithm::Bully, Crashes::Noticed)
}

/// R4: after unannounced crashes, the highest live node is leader once the timeouts have elapsed.
pub fn bully_elects_a_new_leader_after_a_silent_crash(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Algorithm::Bully, Crashes::Silent)
}

/// R5: a ring elects its highest node and stops sending, however many tokens circulate.
pub fn ring_elects_the_highest_node(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Algorithm::Ring, Crashes::None)
        .and_then(|| fixed::run(property, fixed::rings(), &elects_the_highest))
}

/// R5: a ring elects its highest live node after crashes and restarts.
pub fn ring_elects_a_new_leader_after_a_crash(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Algorithm::Ring, Crashes::Noticed)
}

/// R5: a node appends itself to a token and passes it to its successor; alone, it is leader.
pub fn ring_node_appends_itself_and_forwards_the_token(property: &mut PropertyRunner<Script>) -> Verdict {
    let ids = subsequence((1..30_u64).collect::<Vec<_>>(), 3..7);
    let scripts = (ids, any::<proptest::sample::Index>(), any::<bool>()).prop_map(|(ids, index, starts)| {
        let at = index.index(ids.len());
        let (id, before) = (ids[at], ids[(at + ids.len() - 1) % ids.len()]);
        let peers = ids.iter().copied().filter(|peer| *peer != id).rev().collect();
        let step = if starts {
            start(0)
        } else {
            receive(0, before, Message::Token(vec![before]))
        };
        vec![node(0, id, Algorithm::Ring, peers), step, is_leader(0)]
    });
    property
        .cases(64)
        .forall(scripts, matches_if_specified)
        .and_then(|| fixed::run(property, fixed::tokens(), &matches_reference))
}
