//! Who is known, and what the application hears of it.

use std::collections::{BTreeMap, BTreeSet};

use ex04_protocol::{Answers, Deed, Peer, Response, SELF, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::silence::unless_silent;
use crate::judge::{alive, known, met, news, peer};

/// R1: `bootstrap` asks each seed for all that it knows.
pub fn seeds_are_asked_for_all(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = subsequence((1..9_u8).collect::<Vec<_>>(), 1..8).prop_map(|seeds| vec![bootstrap(seeds)]);
    property.cases(24).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::bootstrap { seeds }, Response::bootstrap(deeds)) = (step, seen) else {
                continue;
            };
            let asked = deeds.iter().filter_map(|deed| match deed {
                Deed::SyncRequest(to) => Some(*to),
                _ => None,
            });
            let mut asked: Vec<Peer> = asked.collect();
            asked.sort_unstable();
            let mut seeds = seeds.clone();
            seeds.sort_unstable();
            if asked != seeds {
                return Err(Violation::at(
                    at,
                    format!("{asked:?} are asked for all they know, not {seeds:?}"),
                ));
            }
        }
        Ok(())
    })
}

/// R2: a `SyncRequest` is answered with a `Sync` of all members, the local one included.
pub fn a_request_is_answered_with_all(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..8_u8).prop_map(|peers| vec![sync(alive(1..=peers)), asked_for_all(1)]);
    property.cases(16).forall(script, |case| {
        if met(case).is_none() {
            return Ok(());
        }
        let mut expected = vec![0, 1];
        for (at, step, seen) in case.steps() {
            if let Step::sync { news } = step {
                expected.extend(news.iter().map(|news| news.peer));
                expected.sort_unstable();
                expected.dedup();
            }
            let Response::asked_for_all(deeds) = seen else { continue };
            let answer = deeds.iter().find_map(|deed| match deed {
                Deed::Sync(1, members) => Some(members),
                _ => None,
            });
            let Some(members) = answer else {
                return Err(Violation::at(at, "p1 asks for all, and gets no Sync"));
            };
            let mut told: Vec<Peer> = members.iter().map(|news| news.peer).collect();
            // Whoever asks knows itself.
            if !told.contains(&1) {
                told.push(1);
                told.sort_unstable();
            }
            if told != expected {
                return Err(Violation::at(
                    at,
                    format!("the Sync has {told:?}, known are {expected:?}"),
                ));
            }
            if members.iter().any(|news| news.state != State::Alive) {
                return Err(Violation::at(at, "all are alive, and the Sync says otherwise"));
            }
        }
        Ok(())
    })
}

/// R2: whoever asks for all is alive, if it was not known.
pub fn whoever_asks_becomes_a_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = peer().prop_map(|peer| vec![asked_for_all(peer), is_alive(peer), members()]);
    property.cases(8).forall(script, |case| {
        let asked = case.steps().find_map(|(_, step, _)| match step {
            Step::asked_for_all { from } => Some(*from),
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
                return Err(Violation::at(
                    at,
                    format!("p{peer} has just asked, and is not known as alive"),
                ));
            }
        }
        Ok(())
    })
}

/// R3: `alive_members`, `cluster_size` and `is_alive` say the same as `all_members`.
pub fn views_agree(property: &mut PropertyRunner<Script>) -> Verdict {
    // Whether a suspect counts as alive is open, so nobody is suspected.
    let state = prop_oneof![Just(State::Alive), Just(State::Dead), Just(State::Left)];
    let update = (peer(), state, 1..4_u64)
        .prop_map(|(peer, state, incarnation)| gossip(1, vec![news(peer, state, incarnation)]));
    let script = (1..6_u8, vec(update, 0..6)).prop_map(|(peers, updates)| {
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
                    return Err(Violation::at(
                        at,
                        format!("is_alive is {alive}, all_members has {all:?}"),
                    ));
                }
                (_, Response::alive((alive, agree))) => {
                    let right: Vec<Peer> = all.iter().map(|news| news.peer).filter(|peer| is_up(*peer)).collect();
                    if *alive != right {
                        return Err(Violation::at(
                            at,
                            format!("alive_members has {alive:?}, alive are {right:?}"),
                        ));
                    }
                    if !agree {
                        return Err(Violation::at(at, "cluster_size is not the number of alive_members"));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    });
    unless_silent(
        property,
        verdict,
        &[sync(alive(1..4)), is_alive(1), alive_step(), members()],
    )
}

fn alive_step() -> Step {
    ex04_protocol::steps::alive()
}

/// R4: each change of a member's state is told once, from what it was to what it is, and nothing else is.
pub fn changes_are_told_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let state = prop_oneof![
        Just(State::Alive),
        Just(State::Suspect),
        Just(State::Dead),
        Just(State::Left)
    ];
    let update = (peer(), state, 0..4_u64);
    let update = update.prop_map(|(peer, state, incarnation)| gossip(1, vec![news(peer, state, incarnation)]));
    let event = prop_oneof![8 => update, 1 => peer().prop_map(asked_for_all)];
    let script = vec(event, 1..10).prop_map(|events| {
        let steps = events.into_iter().flat_map(|event| [event, members()]);
        [vec![sync(alive(1..5)), members()], steps.collect()].concat()
    });
    match property.cases(96).forall(script, each_change_once) {
        Verdict::Passed => {}
        other => return other,
    }
    // What a member finds out itself is a change like any other.
    let script = (1..4_u8).prop_map(|peers| {
        let queries = (0..3 * peers + 9).flat_map(|_| [pass(1), members()]);
        let start = vec![sync(alive(1..=peers)), members(), behave(1, Answers::Never)];
        [start, queries.collect()].concat()
    });
    let verdict = property.cases(6).forall(script, each_change_once);
    unless_silent(property, verdict, &[sync(alive(1..4)), members()])
}

/// Compares the changes that are told with the members that are then known.
fn each_change_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut states: BTreeMap<Peer, State> = BTreeMap::new();
    let mut changes: Vec<(usize, Peer, State, State)> = Vec::new();
    for (at, _, seen) in case.steps() {
        match seen {
            Response::sync(deeds)
            | Response::gossip(deeds)
            | Response::asked_for_all(deeds)
            | Response::pass(deeds) => {
                changes.extend(deeds.iter().filter_map(|deed| match deed {
                    Deed::Changed(peer, old, new) => Some((at, *peer, *old, *new)),
                    _ => None,
                }));
            }
            Response::members(members) => {
                for (at, peer, old, new) in changes.drain(..) {
                    // What a newcomer was before is open.
                    let was = states.insert(peer, new);
                    if was.is_some_and(|was| was != old || was == new) {
                        return Err(Violation::at(
                            at,
                            format!("p{peer} was {was:?}, and {old:?} -> {new:?} is told"),
                        ));
                    }
                }
                for news in members {
                    let last = states.get(&news.peer);
                    // Whether somebody unknown who is gone is worth a word is open.
                    let is_stranger = last.is_none() && matches!(news.state, State::Dead | State::Left);
                    if last != Some(&news.state) && !is_stranger {
                        let text = format!("{news:?} is known, the last change that was told is to {last:?}");
                        return Err(Violation::at(at, text));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R5: `select_random` gives different members that are alive, none of those excluded, as many as asked for if there are.
pub fn selections_are_different_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let excluded = subsequence((1..8_u8).collect::<Vec<_>>(), 0..7);
    let script = (1..8_u8, vec((excluded, 0..9_u8), 1..8)).prop_map(|(peers, draws)| {
        let draws = draws.into_iter().map(|(exclude, count)| select(exclude, count));
        // Who hears of itself does not become a member that it could draw.
        let echo = gossip(1, alive([SELF]));
        [vec![sync(alive(1..=peers)), echo], draws.collect()].concat()
    });
    property.cases(48).forall(script, |case| {
        let Some(members) = met(case) else { return Ok(()) };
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
                    return Err(Violation::at(at, format!("p{stranger} is drawn and may not be")));
                }
                if different.len() != drawn.len() || drawn.len() != allowed.min(usize::from(*count)) {
                    return Err(Violation::at(
                        at,
                        format!(
                            "{drawn:?} are drawn: {} different ones were wanted",
                            allowed.min(usize::from(*count))
                        ),
                    ));
                }
            }
        }
        Ok(())
    })
}

/// R5: members are drawn by chance: not the same two of eight, tick after tick.
pub fn selections_vary(property: &mut PropertyRunner<Script>) -> Verdict {
    const DRAWS: usize = 24;
    let draws = (0..DRAWS).flat_map(|_| [select(Vec::new(), 2), pass(1)]);
    let script = [vec![sync(alive(1..=8))], draws.collect()].concat();
    property.once(script, |case| {
        let draws = case.steps().filter_map(|(at, _, seen)| match seen {
            Response::select(drawn) => Some((at, drawn.iter().collect::<BTreeSet<_>>())),
            _ => None,
        });
        let draws: Vec<(usize, BTreeSet<&Peer>)> = draws.collect();
        let is_large = met(case).is_some_and(|members| members.len() == 8);
        match draws.last() {
            Some((at, last)) if is_large && draws.len() == DRAWS && draws.iter().all(|(_, drawn)| drawn == last) => {
                Err(Violation::at(
                    *at,
                    format!("{last:?} are drawn of 8 members, {DRAWS} times in a row"),
                ))
            }
            _ => Ok(()),
        }
    })
}
