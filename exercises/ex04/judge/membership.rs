//! Joining, views, notifications and random selection.

use std::collections::{BTreeMap, BTreeSet};

use ex04_protocol::{Action, Answers, Peer, Response, SELF, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::progress::some_effect;
use crate::judge::scenario_builder::play;
use crate::judge::scenarios::membership as scenarios;
use crate::judge::{P1, P2, alive, introduced, known, news, peer};

/// R1: `bootstrap` sends a `SyncRequest` to each seed.
pub fn bootstrap_sends_a_sync_request_to_each_seed(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = subsequence((1..9_u16).collect::<Vec<_>>(), 1..8).prop_map(|seeds| vec![bootstrap(seeds)]);
    property
        .cases(24)
        .forall(script, |case| {
            for (at, step, seen) in case.steps() {
                let (Step::bootstrap { seeds }, Response::bootstrap(outputs)) = (step, seen) else {
                    continue;
                };
                let asked = outputs.iter().filter_map(|output| match output {
                    Action::SyncRequest(to) => Some(*to),
                    _ => None,
                });
                let mut asked: Vec<Peer> = asked.collect();
                asked.sort_unstable();
                let mut seeds = seeds.clone();
                seeds.sort_unstable();
                if asked != seeds {
                    return Err(Violation::new(
                        at,
                        format!("a SyncRequest to each of the peers {seeds:?}"),
                        format!("{outputs:?}"),
                    ));
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::repeated_bootstrap()))
}

/// R2: a `SyncRequest` is answered with a `Sync` of all members, the local one included.
pub fn sync_request_is_answered_with_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..8_u16).prop_map(|peers| vec![sync(alive(1..=peers)), sync_request(P1)]);
    property
        .cases(16)
        .forall(script, |case| {
            if introduced(case).is_none() {
                return Ok(());
            }
            let mut expected = vec![0, 1];
            for (at, step, seen) in case.steps() {
                if let Step::sync { news } = step {
                    expected.extend(news.iter().map(|news| news.peer));
                    expected.sort_unstable();
                    expected.dedup();
                }
                let Response::sync_request(outputs) = seen else {
                    continue;
                };
                let answer = outputs.iter().find_map(|output| match output {
                    Action::Sync(P1, members) => Some(members),
                    _ => None,
                });
                let Some(members) = answer else {
                    return Err(Violation::new(at, "a Sync to p1", format!("{outputs:?}")));
                };
                let mut gossiped: Vec<Peer> = members.iter().map(|news| news.peer).collect();
                // The requester may be omitted.
                if !gossiped.contains(&1) {
                    gossiped.push(1);
                    gossiped.sort_unstable();
                }
                if gossiped != expected {
                    return Err(Violation::new(
                        at,
                        format!("a Sync of the members {expected:?}"),
                        format!("{members:?}"),
                    ));
                }
                ensure!(
                    members.iter().all(|news| news.state == State::Alive),
                    Violation::new(at, "a Sync in which all members are Alive", format!("{members:?}"))
                );
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::full_syncs()))
}

/// R2: the sender of a `SyncRequest` becomes `Alive` with incarnation 0, only if it was unknown.
pub fn unknown_sender_of_a_sync_request_becomes_alive(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = peer().prop_map(|peer| vec![sync_request(peer), is_alive(peer), members()]);
    property
        .cases(8)
        .forall(script, |case| {
            let asked = case.steps().find_map(|(_, step, _)| match step {
                Step::sync_request { from } => Some(*from),
                _ => None,
            });
            let Some(peer) = asked.filter(|peer| *peer != SELF) else {
                return Ok(());
            };
            for (at, _, seen) in case.steps() {
                let is_known = match seen {
                    Response::members(members) => known(members, peer).map(|(state, _)| state) == Some(State::Alive),
                    Response::is_alive(alive) => *alive,
                    _ => true,
                };
                let is_known = is_known
                    || case
                        .steps()
                        .any(|(_, step, _)| matches!(step, Step::is_alive { peer: other } if *other != peer));
                if !is_known {
                    return Err(Violation::new(at, format!("p{peer} is Alive"), format!("{seen:?}")));
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::requesters()))
}

/// R3: `alive_members`, `cluster_size` and `is_alive` agree with `all_members`.
pub fn membership_queries_agree_with_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    // The statement does not say whether a suspect counts as alive, so no member is suspected.
    let state = prop_oneof![Just(State::Alive), Just(State::Dead), Just(State::Left)];
    let update = (peer(), state, 1..4_u64)
        .prop_map(|(peer, state, incarnation)| gossip(P1, vec![news(peer, state, incarnation)]));
    let script = (1..6_u16, vec(update, 0..6)).prop_map(|(peers, updates)| {
        let queries = (1..7).map(is_alive).chain([alive_step(), members()]);
        [vec![sync(alive(1..=peers))], updates, queries.collect()].concat()
    });
    let verdict = property.cases(64).forall(script, |case| {
        let Some(all) = case.steps().rev().find_map(|(_, _, seen)| match seen {
            Response::members(members) => Some(members.clone()),
            _ => None,
        }) else {
            return Ok(());
        };
        let is_up = |peer: Peer| known(&all, peer).is_some_and(|(state, _)| state == State::Alive);
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::is_alive { peer }, Response::is_alive(alive)) if *peer != SELF && *alive != is_up(*peer) => {
                    return Err(Violation::new(
                        at,
                        format!("{}, because all_members() is {all:?}", !alive),
                        alive,
                    ));
                }
                (_, Response::alive((alive, agree))) => {
                    let right: Vec<Peer> = all.iter().map(|news| news.peer).filter(|peer| is_up(*peer)).collect();
                    if *alive != right {
                        return Err(Violation::new(
                            at,
                            format!("the peers {right:?}, because all_members() is {all:?}"),
                            format!("{alive:?}"),
                        ));
                    }
                    ensure!(
                        agree,
                        Violation::new(at, "cluster_size() == alive_members().len()", "they differ")
                    );
                }
                _ => {}
            }
        }
        Ok(())
    });
    property
        .require_progress(
            verdict,
            some_effect(&[sync(alive(1..4)), is_alive(P1), alive_step(), members()]),
        )
        .and_then(|| play(property, scenarios::view_sizes()))
        .and_then(|| {
            property.every(
                shrink::never([[
                    sync(alive([P1])),
                    gossip(P2, vec![news(P1, State::Suspect, 0)]),
                    alive_step(),
                    is_alive(P1),
                ]]),
                |case| {
                    let listed = case
                        .steps()
                        .any(|(_, _, seen)| matches!(seen, Response::alive((peers, _)) if peers.contains(&1)));
                    match case.steps().next_back() {
                        Some((at, _, Response::is_alive(actual))) if *actual != listed => {
                            Err(Violation::new(at, format!("{listed}, as in alive_members()"), actual))
                        }
                        _ => Ok(()),
                    }
                },
            )
        })
}

fn alive_step() -> Step {
    ex04_protocol::steps::alive()
}

/// R4: exactly one `MembershipChange` reports each change of state, with the old and new state.
pub fn each_state_change_is_reported_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let state = prop_oneof![
        Just(State::Alive),
        Just(State::Suspect),
        Just(State::Dead),
        Just(State::Left)
    ];
    let update = (peer(), state, 0..4_u64);
    let update = update.prop_map(|(peer, state, incarnation)| gossip(P1, vec![news(peer, state, incarnation)]));
    let event = prop_oneof![8 => update, 1 => peer().prop_map(sync_request)];
    let script = vec(event, 1..10).prop_map(|events| {
        let steps = events.into_iter().flat_map(|event| [event, members()]);
        [vec![sync(alive(1..5)), members()], steps.collect()].concat()
    });
    match property.cases(96).forall(script, each_change_once) {
        Verdict::Passed => {}
        other => return other,
    }
    // The member's own decisions are reported too.
    let script = (1..4_u16).prop_map(|peers| {
        let queries = (0..3 * peers + 9).flat_map(|_| [pass(1), members()]);
        let start = vec![sync(alive(1..=peers)), members(), behave(P1, Answers::Never)];
        [start, queries.collect()].concat()
    });
    let verdict = property.cases(6).forall(script, each_change_once);
    property
        .require_progress(verdict, some_effect(&[sync(alive(1..4)), members()]))
        .and_then(|| play(property, scenarios::notifications()))
}

/// Compares the reported changes with `all_members`.
fn each_change_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut states: BTreeMap<Peer, State> = BTreeMap::new();
    let mut changes: Vec<(usize, Peer, State, State)> = Vec::new();
    for (at, _, seen) in case.steps() {
        match seen {
            Response::sync(outputs)
            | Response::gossip(outputs)
            | Response::sync_request(outputs)
            | Response::pass(outputs) => {
                changes.extend(outputs.iter().filter_map(|output| match output {
                    Action::Changed(peer, old, new) => Some((at, *peer, *old, *new)),
                    _ => None,
                }));
            }
            Response::members(members) => {
                for (at, peer, old, new) in changes.drain(..) {
                    // The old state of a new member is unspecified.
                    let was = states.insert(peer, new);
                    if was.is_some_and(|was| was != old || was == new) {
                        return Err(Violation::new(
                            at,
                            format!(
                                "only a change of p{peer} from {:?} to another state",
                                was.unwrap_or(old)
                            ),
                            format!("a MembershipChange from {old:?} to {new:?}"),
                        ));
                    }
                }
                for news in members {
                    let last = states.get(&news.peer);
                    // An unknown member that is dead or has left need not be reported.
                    let is_unknown = last.is_none() && matches!(news.state, State::Dead | State::Left);
                    if last != Some(&news.state) && !is_unknown {
                        return Err(Violation::new(
                            at,
                            format!("a MembershipChange that matches {news:?}"),
                            last.map_or("none was returned".to_owned(), |state| {
                                format!("the latest was to {state:?}")
                            }),
                        ));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R5: `select_random` returns `count` distinct eligible members, or all if there are fewer.
pub fn select_random_returns_distinct_eligible_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let excluded = subsequence((1..8_u16).collect::<Vec<_>>(), 0..7);
    let script = (1..8_u16, vec((excluded, 0..9_u16), 1..8)).prop_map(|(peers, draws)| {
        let draws = draws.into_iter().map(|(exclude, count)| select(exclude, count));
        // An update about the local member must not make it eligible.
        let echo = gossip(P1, alive([SELF]));
        [vec![sync(alive(1..=peers)), echo], draws.collect()].concat()
    });
    property
        .cases(48)
        .forall(script, |case| {
            let Some(members) = introduced(case) else { return Ok(()) };
            for (at, step, seen) in case.steps() {
                if let (Step::select { exclude, count }, Response::select(drawn)) = (step, seen) {
                    let allowed = members.iter().filter(|peer| !exclude.contains(peer)).count();
                    let mut different = drawn.clone();
                    different.sort_unstable();
                    different.dedup();
                    let stranger = drawn
                        .iter()
                        .find(|peer| !members.contains(peer) || exclude.contains(peer));
                    if let Some(stranger) = stranger {
                        return Err(Violation::new(
                            at,
                            format!("only peers from {members:?} that are not excluded"),
                            format!("p{stranger} is selected"),
                        ));
                    }
                    if different.len() != drawn.len() || drawn.len() != allowed.min(usize::from(*count)) {
                        return Err(Violation::new(
                            at,
                            format!("{} distinct members", allowed.min(usize::from(*count))),
                            format!("{drawn:?}"),
                        ));
                    }
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::selections()))
}

/// R5: `select_random` chooses at random among all eligible members.
pub fn select_random_can_return_every_member(property: &mut PropertyRunner<Script>) -> Verdict {
    // A uniform choice misses a member with a probability below 10^-10.
    let draws = (0..64).flat_map(|_| [select(Vec::new(), 2), pass(1)]);
    let script = [vec![sync(alive(1..=6))], draws.collect()].concat();
    property.every(shrink::never([&script]), |case| {
        let draws = case.steps().filter_map(|(_, _, seen)| match seen {
            Response::select(drawn) => Some(drawn),
            _ => None,
        });
        let drawn: BTreeSet<&Peer> = draws.flatten().collect();
        if drawn.len() < 6 {
            return Err(Violation::new(
                script.len() - 2,
                "each of the 6 peers appears in some of the 64 selections",
                format!("only {drawn:?} do"),
            ));
        }
        Ok(())
    })
}
