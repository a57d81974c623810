//! Retransmission of updates, retention and leaving.

use std::collections::{BTreeMap, BTreeSet};

use ex04_protocol::{Action, Answers, Config, Response, SELF, Script, State, Step, Update, detection, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::progress::some_effect;
use crate::judge::scenario_builder::play;
use crate::judge::scenarios::gossip as scenarios;
use crate::judge::{P1, P2, alive, gossiped, introduced, known, news};

/// R15: a gossip has at most `max_piggyback` updates.
pub fn gossip_has_at_most_max_piggyback_updates(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..8_u16, 10..40_u16).prop_map(|(piggyback, peers)| {
        let config = Config {
            piggyback,
            ..Config::default()
        };
        let updates = (1..=peers).map(|peer| news(peer, State::Alive, 1)).collect();
        vec![configure(config), sync(alive(1..=peers)), gossip(P1, updates), pass(6)]
    });
    let verdict = property.cases(24).forall(script, |case| {
        let mut most = usize::from(Config::default().piggyback);
        for (at, step, seen) in case.steps() {
            if let Step::configure { config } = step {
                most = usize::from(config.piggyback);
            }
            let (Response::pass(outputs) | Response::gossip(outputs) | Response::sync(outputs)) = seen else {
                continue;
            };
            let long = outputs.iter().find_map(|output| match output {
                Action::Gossip(_, news) if news.len() > most => Some(news.len()),
                _ => None,
            });
            if let Some(long) = long {
                return Err(Violation::new(
                    at,
                    format!("at most {most} updates per Gossip"),
                    format!("a Gossip with {long} updates"),
                ));
            }
        }
        Ok(())
    });
    property
        .require_progress(
            verdict,
            some_effect(&[sync(alive(1..4)), gossip(P1, vec![news(P2, State::Alive, 1)]), pass(1)]),
        )
        .and_then(|| play(property, scenarios::full_queue()))
}

/// R15: an update that is applied is sent to `fanout` random members in at least log2 n ticks.
pub fn received_updates_are_retransmitted(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..9_u16, 1..5_u64).prop_map(|(peers, incarnation)| {
        let passes = (0..12).map(|_| pass(1));
        let update = gossip(P1, vec![news(P1, State::Alive, incarnation)]);
        [vec![sync(alive(1..=peers)), pass(40), update], passes.collect()].concat()
    });
    property
        .cases(24)
        .forall(script, |case| {
            let Some(introduced) = introduced(case) else {
                return Ok(());
            };
            let (mut members, mut update, mut ticks, mut sent_in) = (0_u64, None, 0, 0);
            let mut last = 0;
            for (at, step, seen) in case.steps() {
                last = at;
                match (step, seen) {
                    (Step::sync { news }, _) => members = 1 + news.len() as u64,
                    (Step::gossip { news, .. }, _) => {
                        let is_news = |news: &&Update| {
                            introduced.contains(&news.peer) && news.incarnation > 0 && news.state == State::Alive
                        };
                        (update, ticks) = (news.first().filter(is_news).copied(), 0);
                    }
                    (Step::pass { rounds: 1 }, Response::pass(outputs)) => {
                        ticks += 1;
                        let Some(update) = update else { continue };
                        sent_in += u64::from(gossiped(outputs).any(|news| news == update));
                    }
                    _ => {}
                }
            }
            let log = u64::from(members.next_power_of_two().trailing_zeros());
            if update.is_some() && members > 2 && ticks >= 12 && sent_in < log {
                return Err(Violation::new(
                    last,
                    format!("the update is sent in at least {log} ticks (n = {members})"),
                    format!("it is sent in {sent_in} ticks"),
                ));
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::retransmissions()))
}

/// R15: a member retransmits its own decisions and refutations.
pub fn own_suspicions_and_refutations_are_retransmitted(property: &mut PropertyRunner<Script>) -> Verdict {
    let found = (2..6_u16).prop_map(|peers| {
        let rounds = detection(u64::from(peers) + 1, Config::default()) as u16;
        vec![sync(alive(1..=peers)), behave(P1, Answers::Never), pass(rounds)]
    });
    let accused = (2..6_u16).prop_map(|peers| {
        let accusation = gossip(P1, vec![news(SELF, State::Suspect, 0)]);
        vec![sync(alive(1..=peers)), accusation, pass(4)]
    });
    property
        .cases(12)
        .forall(prop_oneof![found, accused], |case| {
            let Some(introduced) = introduced(case) else {
                return Ok(());
            };
            let members = introduced.len() as u64 + 1;
            let mut wanted = Vec::new();
            for (at, step, seen) in case.steps() {
                match (step, seen) {
                    (Step::behave { peer: 1, answers }, _) if *answers == Answers::Never && introduced.contains(&1) => {
                        wanted = vec![(1, State::Suspect), (1, State::Dead)];
                    }
                    (Step::gossip { news, .. }, _) if *news == [crate::judge::news(SELF, State::Suspect, 0)] => {
                        wanted = vec![(SELF, State::Alive)];
                    }
                    (Step::pass { rounds }, Response::pass(outputs)) if members > 2 => {
                        let is_over = u64::from(*rounds) >= detection(members, Config::default());
                        let is_gossiped =
                            |peer, state| gossiped(outputs).any(|news| (news.peer, news.state) == (peer, state));
                        let due = wanted
                            .iter()
                            .filter(|(peer, _)| *peer == SELF && *rounds >= 4 || is_over);
                        if let Some((peer, state)) = { due }.find(|(peer, state)| !is_gossiped(*peer, *state)) {
                            return Err(Violation::new(
                                at,
                                format!("a Gossip in which p{peer} is {state:?}"),
                                "no tick sends one",
                            ));
                        }
                    }
                    _ => {}
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::refutations()))
}

/// R15: an update is sent in at most 4 log2 n + 4 ticks.
pub fn retransmissions_of_an_update_are_bounded(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..12_u16).prop_map(|peers| {
        let passes = (0..60).map(|_| pass(1));
        [vec![sync(alive(1..=peers))], passes.collect()].concat()
    });
    let verdict = property.cases(12).forall(script, |case| {
        let mut members = 1;
        let mut ticks: BTreeMap<Update, u64> = BTreeMap::new();
        for (at, step, seen) in case.steps() {
            if let Step::sync { news } = step {
                members = 1 + news.len() as u64;
            }
            let Response::pass(outputs) = seen else { continue };
            for piece in gossiped(outputs).collect::<BTreeSet<_>>() {
                let count = ticks.entry(piece).or_default();
                *count += 1;
                if *count > ex04_protocol::rounds(members) {
                    return Err(Violation::new(
                        at,
                        format!("{piece:?} is sent in at most {} ticks", ex04_protocol::rounds(members)),
                        format!("it is sent in {count} ticks"),
                    ));
                }
            }
        }
        Ok(())
    });
    property
        .require_progress(verdict, some_effect(&[sync(alive(1..4)), pass(1)]))
        .and_then(|| play(property, scenarios::echoes()))
}

/// R16: a member is forgotten when it has been `Dead` or `Left` for `dead_retention`.
pub fn dead_members_are_removed_after_dead_retention(property: &mut PropertyRunner<Script>) -> Verdict {
    let gone = prop_oneof![Just(State::Dead), Just(State::Left)];
    let script = (2..6_u16, gone, 3..9_u16).prop_map(|(peers, gone, retention)| {
        let config = Config {
            retention,
            ..Config::default()
        };
        let queries = (0..retention + 4).flat_map(|_| [pass(1), members()]);
        let update = gossip(P2, vec![news(P1, gone, 0)]);
        [
            vec![configure(config), sync(alive(1..=peers)), update, members()],
            queries.collect(),
        ]
        .concat()
    });
    property
        .cases(24)
        .forall(script, |case| {
            if !introduced(case).is_some_and(|introduced| introduced.contains(&1)) {
                return Ok(());
            }
            let (mut retention, mut gone, mut rounds) = (u64::from(Config::default().retention), false, 0_u64);
            for (at, step, seen) in case.steps() {
                match (step, seen) {
                    (Step::configure { config }, _) => retention = u64::from(config.retention),
                    (Step::gossip { news, .. }, _) => {
                        gone = news
                            .iter()
                            .any(|news| news.peer == 1 && matches!(news.state, State::Dead | State::Left));
                    }
                    (Step::pass { rounds: more }, _) if gone => rounds += u64::from(*more),
                    (_, Response::members(members)) if gone => {
                        let is_known = known(members, P1).is_some();
                        if rounds + 1 < retention && !is_known {
                            return Err(Violation::new(
                                at,
                                format!("p1 is listed for {retention} intervals"),
                                format!("it is missing after {rounds}"),
                            ));
                        }
                        if rounds > retention + 1 && is_known {
                            return Err(Violation::new(
                                at,
                                format!("p1 is forgotten after {retention} intervals"),
                                format!("it is still listed after {rounds}"),
                            ));
                        }
                    }
                    _ => {}
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::retentions()))
}

/// R8, R17: `update_metadata` and `leave` immediately gossip the member's new record.
pub fn update_metadata_and_leave_gossip_immediately(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..5_u16, 1..4_u16).prop_map(|(peers, times)| {
        let gossip_metadata = (0..times).map(|value| update_metadata(1, value));
        [vec![sync(alive(1..=peers))], gossip_metadata.collect(), vec![leave()]].concat()
    });
    property
        .cases(24)
        .forall(script, |case| {
            let mut before = 0;
            for (at, _, seen) in case.steps() {
                let (outputs, state) = match seen {
                    Response::update_metadata(outputs) => (outputs, State::Alive),
                    Response::leave(outputs) => (outputs, State::Left),
                    _ => continue,
                };
                let own = gossiped(outputs).filter(|news| news.peer == SELF && news.state == state);
                let Some(incarnation) = own.map(|news| news.incarnation).max() else {
                    return Err(Violation::new(
                        at,
                        format!("a Gossip in which p0 is {state:?}"),
                        format!("{outputs:?}"),
                    ));
                };
                if state == State::Alive && incarnation <= before {
                    return Err(Violation::new(
                        at,
                        format!("an incarnation above {before}"),
                        incarnation,
                    ));
                }
                ensure!(
                    incarnation >= before,
                    Violation::new(at, format!("an incarnation of at least {before}"), incarnation)
                );
                before = incarnation;
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::own_records()))
}

/// R17: a member that has left no longer probes.
pub fn member_stops_probing_after_leave(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..5_u16).prop_map(|peers| vec![sync(alive(1..=peers)), leave(), pass(6)]);
    let verdict = property.cases(8).forall(script, |case| {
        let mut left = false;
        for (at, _, seen) in case.steps() {
            match seen {
                Response::leave(_) => left = true,
                Response::pass(outputs) if left => {
                    let pinged = outputs.iter().find_map(|output| match output {
                        Action::Ping(to) => Some(*to),
                        _ => None,
                    });
                    if let Some(to) = pinged {
                        return Err(Violation::new(at, "no Ping after leave()", format!("a Ping to p{to}")));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    });
    property
        .require_progress(verdict, some_effect(&[sync(alive(1..4)), pass(1), leave()]))
        .and_then(|| play(property, scenarios::accused_after_leaving()))
}
