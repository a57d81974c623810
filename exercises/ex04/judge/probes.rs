//! Direct and indirect probes, and suspicion.

use std::collections::BTreeSet;

use ex04_protocol::{Action, Answers, Config, Peer, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::progress::some_effect;
use crate::judge::scenario_builder::play;
use crate::judge::scenarios::probes as scenarios;
use crate::judge::{P1, P2, P3, alive, introduced, known, news, peer};

/// R9: a `Ping` is answered at its source address with an `Ack` that has the same `seq`.
pub fn a_ping_is_acknowledged(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (peer(), any::<u64>()).prop_map(|(from, seq)| vec![ping(from, seq)]);
    property
        .cases(24)
        .forall(script, |case| {
            for (at, step, seen) in case.steps() {
                if let (Step::ping { from, seq }, Response::ping(outputs)) = (step, seen)
                    && !outputs.contains(&Action::Ack(*from, *seq, 0))
                {
                    return Err(Violation::new(
                        at,
                        format!("{:?}", Action::Ack(*from, *seq, 0)),
                        format!("{outputs:?}"),
                    ));
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::pings()))
}

/// R10: each member is probed at least once in 2n ticks.
pub fn every_member_is_probed_within_2n_ticks(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..10_u16, 1..4_u16).prop_map(|(peers, turns)| {
        let turn = (peers + 1) * 2;
        let passes = (0..turns).map(move |_| pass(turn));
        [vec![sync(alive(1..=peers))], passes.collect()].concat()
    });
    property
        .cases(24)
        .forall(script, |case| {
            let Some(members) = introduced(case) else { return Ok(()) };
            for (at, step, seen) in case.steps() {
                match (step, seen) {
                    (Step::pass { rounds }, Response::pass(outputs))
                        if usize::from(*rounds) >= 2 * (members.len() + 1) =>
                    {
                        if let Some(left) = members.iter().find(|peer| !outputs.contains(&Action::Ping(**peer))) {
                            return Err(Violation::new(
                                at,
                                format!("a Ping to p{left} within {} ticks", 2 * (members.len() + 1)),
                                format!("none in {rounds} ticks"),
                            ));
                        }
                    }
                    _ => {}
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::probe_targets()))
}

/// R10: each tick probes an `Alive` or `Suspect` member and requests its `probe_timeout` timer.
pub fn tick_probes_a_live_member_and_sets_its_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (3..8_u16, 0..6_u16, 1..6_u16).prop_map(|(peers, before, gone)| {
        let gone = (2..=peers).take(usize::from(gone));
        let heard = alive([P1])
            .into_iter()
            .chain(gone.map(|peer| news(peer, State::Dead, 0)));
        let begin = vec![sync(alive(1..=peers)), pass(before), sync(heard.collect())];
        [begin, vec![pass(1); usize::from(peers)]].concat()
    });
    property
        .cases(48)
        .forall(script, |case| {
            let (mut there, mut gone) = (BTreeSet::new(), BTreeSet::new());
            for (at, step, seen) in case.steps() {
                match (step, seen) {
                    (Step::sync { news }, _) => {
                        for one in news {
                            match one.state {
                                State::Alive if one.incarnation == 0 && !gone.contains(&one.peer) => {
                                    there.insert(one.peer)
                                }
                                State::Dead if there.remove(&one.peer) => gone.insert(one.peer),
                                // Other updates arise only from shrinking.
                                _ => return Ok(()),
                            };
                        }
                    }
                    (Step::pass { rounds: 1 }, Response::pass(outputs)) => {
                        let mut probed = there.iter().filter(|peer| outputs.contains(&Action::Ping(**peer)));
                        if !there.is_empty() && probed.next().is_none() {
                            return Err(Violation::new(
                                at,
                                format!("a Ping to one of the live peers {there:?}"),
                                format!("{outputs:?}"),
                            ));
                        }
                    }
                    _ => {}
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::probe_timers()))
}

/// Builds a script that sets how one peer answers and reads the members after each round.
fn watched(peers: u16, faulty: Peer, answers: Answers, rounds: u16) -> Vec<Step> {
    let queries = (0..rounds).flat_map(|_| [pass(1), members()]);
    [vec![sync(alive(1..=peers)), behave(faulty, answers)], queries.collect()].concat()
}

/// Returns the first step that shows `peer` in `state`.
fn first(case: &Case<'_, Script>, peer: Peer, state: State) -> Option<usize> {
    case.steps().find_map(|(at, _, seen)| match seen {
        Response::members(members) if known(members, peer).map(|(state, _)| state) == Some(state) => Some(at),
        _ => None,
    })
}

/// Returns the peer whose behaviour the script sets, if it is a member.
fn faulty(case: &Case<'_, Script>) -> Option<(Peer, Answers)> {
    let introduced = introduced(case)?;
    case.steps().find_map(|(_, step, _)| match step {
        Step::behave { peer, answers } if introduced.contains(peer) => Some((*peer, *answers)),
        _ => None,
    })
}

/// Counts the `pass` steps.
fn passes(case: &Case<'_, Script>) -> u64 {
    let passes = case.steps().filter(|(_, step, _)| matches!(step, Step::pass { .. }));
    passes.count() as u64
}

/// Returns whether the script introduces p1.
fn introduces_p1(case: &Case<'_, Script>) -> bool {
    introduced(case).is_some_and(|introduced| introduced.contains(&1))
}

/// R11: a member that answers every probe is never suspected.
pub fn responsive_member_is_never_suspected(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..8_u16).prop_map(|peers| watched(peers, P1, Answers::Always, 3 * peers + 6));
    let verdict = property.cases(12).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            if let Response::members(members) = seen
                && let Some(news) = members.iter().find(|news| news.state != State::Alive)
            {
                return Err(Violation::new(at, "all members are Alive", format!("{news:?}")));
            }
        }
        Ok(())
    });
    property
        .require_progress(verdict, some_effect(&[sync(alive(1..4)), pass(1), members()]))
        .and_then(|| play(property, scenarios::healthy_peers()))
}

/// R12: a member that stops answering becomes `Suspect`, then `Dead`, and the others stay `Alive`.
pub fn unresponsive_member_becomes_suspect_then_dead(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..7_u16).prop_flat_map(|peers| {
        (1..=peers).prop_map(move |faulty| {
            let rounds = ex04_protocol::detection(u64::from(peers) + 1, Config::default());
            watched(peers, faulty, Answers::Never, rounds as u16)
        })
    });
    property
        .cases(16)
        .forall(script, |case| {
            let Some((faulty, Answers::Never)) = faulty(case) else {
                return Ok(());
            };
            let end = case.steps().next_back().map_or(0, |(at, _, _)| at);
            let members = 1 + introduced(case).map_or(0, |introduced| introduced.len() as u64);
            let whole = passes(case) >= ex04_protocol::detection(members, Config::default());
            let (suspected, dead) = (first(case, faulty, State::Suspect), first(case, faulty, State::Dead));
            if whole && dead.is_none() {
                return Err(Violation::new(
                    end,
                    format!("p{faulty} is Dead"),
                    format!("it is not Dead after {} ticks", passes(case)),
                ));
            }
            // Shrinking may remove the step that shows the suspicion, so notifications count too.
            let is_suspicion =
                |output: &Action| matches!(output, Action::Changed(peer, _, State::Suspect) if *peer == faulty);
            let announced = case
                .steps()
                .any(|(_, _, seen)| matches!(seen, Response::pass(outputs) if outputs.iter().any(is_suspicion)));
            if dead.is_some() && !announced && suspected.is_none_or(|at| Some(at) >= dead) {
                return Err(Violation::new(
                    end,
                    format!("p{faulty} is Suspect before it is Dead"),
                    "it was never Suspect",
                ));
            }
            for (at, _, seen) in case.steps() {
                if let Response::members(members) = seen
                    && let Some(wrong) = members
                        .iter()
                        .find(|news| news.peer != faulty && news.state != State::Alive)
                {
                    return Err(Violation::new(
                        at,
                        format!("p{} is Alive, because it answers", wrong.peer),
                        format!("{wrong:?}"),
                    ));
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::failures()))
}

/// R13: each unrefuted suspicion ends in `Dead` after at least `suspicion_multiplier` intervals,
/// and at most (1 + log2 n) times as many.
pub fn suspect_becomes_dead_after_the_suspicion_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..8_u16, 1..7_u16).prop_map(|(peers, suspicion)| {
        let config = Config {
            suspicion,
            ..Config::default()
        };
        let queries = (0..suspicion * 5 + 2).flat_map(|_| [pass(1), members()]);
        let accused = gossip(P1, vec![news(P1, State::Suspect, 0)]);
        // The statement does not say whether an `Ack` lifts a suspicion, so the peer never answers.
        let silent = behave(P1, Answers::Never);
        [
            vec![configure(config), sync(alive(1..=peers)), silent, accused, members()],
            queries.collect(),
        ]
        .concat()
    });
    property
        .cases(24)
        .forall(script, |case| {
            if faulty(case) != Some((1, Answers::Never)) {
                return Ok(());
            }
            let (mut suspicion, mut members_known, mut rounds) = (u64::from(Config::default().suspicion), 1, 0_u64);
            let mut accused = false;
            for (at, step, seen) in case.steps() {
                match (step, seen) {
                    (Step::configure { config }, _) => suspicion = u64::from(config.suspicion),
                    (Step::sync { news }, _) => members_known = 1 + news.len() as u64,
                    (Step::gossip { news, .. }, _) => {
                        accused = *news == [crate::judge::news(P1, State::Suspect, 0)];
                        rounds = 0;
                    }
                    (Step::pass { rounds: more }, _) => rounds += u64::from(*more),
                    (_, Response::members(members)) if accused => {
                        let state = known(members, P1).map(|(state, _)| state);
                        let log = u64::from(members_known.next_power_of_two().trailing_zeros());
                        // One interval of tolerance allows for counting time in ticks.
                        if rounds < suspicion && state != Some(State::Suspect) {
                            return Err(Violation::new(
                                at,
                                format!("p1 is Suspect for at least {suspicion} intervals"),
                                format!("{members:?} after {rounds}"),
                            ));
                        }
                        let longest = suspicion * (1 + log);
                        if rounds > longest + 1 && state == Some(State::Suspect) {
                            return Err(Violation::new(
                                at,
                                format!("p1 is Dead after at most {longest} intervals"),
                                format!("it is still Suspect after {rounds}"),
                            ));
                        }
                    }
                    _ => {}
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::suspicions()))
        .and_then(|| check_repeated_suspicion(property))
}

/// Helper: checks that duplicates do not extend a suspicion. Their effect on a dead member is
/// unspecified, so the member only has to be `Dead` at some point.
fn check_repeated_suspicion(property: &mut PropertyRunner<Script>) -> Verdict {
    let rounds = (0..8).flat_map(|_| [gossip(P1, vec![news(P2, State::Suspect, 0)]), pass(1), members()]);
    let script = [vec![sync(alive(1..=2)), behave(P2, Answers::Never)], rounds.collect()].concat();
    property.every(shrink::never([&script]), |case| match first(case, P2, State::Dead) {
        Some(_) => Ok(()),
        None => Err(Violation::new(
            script.len() - 1,
            "p2 is Dead within 6 intervals of the first suspicion",
            "it is not Dead after 8",
        )),
    })
}

/// R13: a member that refutes a suspicion in time is not declared dead.
pub fn refutation_cancels_the_suspicion_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_u16, 2..6_u16).prop_map(|(peers, suspicion)| {
        let config = Config {
            suspicion,
            ..Config::default()
        };
        let start = vec![
            configure(config),
            sync(alive(1..=peers)),
            gossip(P1, vec![news(P1, State::Suspect, 0)]),
            gossip(P1, vec![news(P1, State::Alive, 1)]),
        ];
        let queries = (0..suspicion * 4 + 4).flat_map(|_| [pass(1), members()]);
        [start, queries.collect()].concat()
    });
    property
        .cases(16)
        .forall(script, |case| {
            if !introduces_p1(case) {
                return Ok(());
            }
            let mut refuted = false;
            for (at, step, seen) in case.steps() {
                if let Step::gossip { news, .. } = step {
                    refuted |= news
                        .iter()
                        .any(|news| news.state == State::Alive && news.incarnation == 1);
                }
                if let Response::members(members) = seen
                    && refuted
                    && known(members, P1) != Some((State::Alive, 1))
                {
                    return Err(Violation::new(at, "a list with p1 Alive 1", format!("{members:?}")));
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::late_refutation()))
}

/// R12: if a probe gets no matching `Ack`, `indirect_probes` other members receive a `PingReq` and
/// have `probe_timeout` to answer.
pub fn probe_timeout_triggers_indirect_probes(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (3..8_u16, 1..5_u16).prop_map(|(peers, indirect)| {
        let config = Config {
            indirect,
            ..Config::default()
        };
        let outs = (0..3 * peers).map(|_| pass(1));
        [
            vec![configure(config), sync(alive(1..=peers)), behave(P1, Answers::ToOthers)],
            outs.collect(),
        ]
        .concat()
    });
    property
        .cases(16)
        .forall(script, |case| {
            if !introduces_p1(case) {
                return Ok(());
            }
            let (mut indirect, mut peers) = (usize::from(Config::default().indirect), 0);
            let mut asked = false;
            let mut last = 0;
            for (at, step, seen) in case.steps() {
                last = at;
                match (step, seen) {
                    (Step::configure { config }, _) => indirect = usize::from(config.indirect),
                    (Step::sync { news }, _) => peers = news.len(),
                    (_, Response::pass(outputs)) => {
                        let helpers = outputs.iter().filter_map(|output| match output {
                            Action::PingReq(helper, P1) => Some(*helper),
                            _ => None,
                        });
                        let mut helpers: Vec<Peer> = helpers.collect();
                        let count = helpers.len();
                        helpers.sort_unstable();
                        helpers.dedup();
                        ensure!(
                            !helpers.contains(&1),
                            Violation::new(at, "a PingReq for p1 goes only to other members", "one goes to p1")
                        );
                        let right = indirect.min(peers - 1);
                        if count > 0 && (count != right || helpers.len() != right) {
                            return Err(Violation::new(
                                at,
                                format!("a PingReq for p1 to each of {right} distinct members"),
                                format!("{count} requests, to the peers {helpers:?}"),
                            ));
                        }
                        asked |= count > 0;
                    }
                    _ => {}
                }
            }
            let whole = passes(case) > 2 * (peers as u64 + 1);
            if whole && peers >= 3 && !asked && faulty(case) == Some((1, Answers::ToOthers)) {
                return Err(Violation::new(
                    last,
                    "a PingReq for p1, which does not answer",
                    format!("none in {} ticks", passes(case)),
                ));
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::timeouts()))
}

/// R12: a member that answers indirect probes is not suspected.
pub fn indirect_ack_prevents_suspicion(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..7_u16).prop_map(|peers| watched(peers, P1, Answers::ToOthers, 3 * peers + 12));
    let verdict = property.cases(12).forall(script, |case| {
        let Some((faulty, Answers::ToOthers)) = faulty(case) else {
            return Ok(());
        };
        let several = case
            .steps()
            .any(|(_, step, _)| matches!(step, Step::sync { news } if news.len() > 1));
        match first(case, faulty, State::Dead).or(first(case, faulty, State::Suspect)) {
            Some(at) if several => Err(Violation::new(
                at,
                format!("p{faulty} stays Alive"),
                "it is Suspect or Dead",
            )),
            _ => Ok(()),
        }
    });
    property
        .require_progress(verdict, some_effect(&[sync(alive(1..4)), pass(1), members()]))
        .and_then(|| play(property, scenarios::indirect_answers()))
}

/// R14: a `PingReq` causes a `Ping`, whose `Ack` is relayed with the `seq` of the request.
pub fn ping_req_pings_the_target_and_relays_its_ack(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any::<u64>(), any::<u64>()).prop_map(|(first, second)| {
        let asks = [ping_req(P1, P2, first, true), ping_req(P3, P2, second, true)];
        [vec![sync(alive(1..4))], asks.to_vec()].concat()
    });
    property
        .cases(24)
        .forall(script, |case| {
            for (at, step, seen) in case.steps() {
                let (
                    Step::ping_req {
                        from,
                        target,
                        seq,
                        answers: true,
                    },
                    Response::ping_req(outputs),
                ) = (step, seen)
                else {
                    continue;
                };
                if !introduced(case).is_some_and(|introduced| introduced.contains(target)) {
                    return Ok(());
                }
                ensure!(
                    outputs.contains(&Action::Ping(*target)),
                    Violation::new(at, format!("a Ping to p{target}"), format!("{outputs:?}"))
                );
                if !outputs.contains(&Action::Ack(*from, *seq, *target)) {
                    return Err(Violation::new(
                        at,
                        format!("{:?}", Action::Ack(*from, *seq, *target)),
                        format!("{outputs:?}"),
                    ));
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::relays()))
}

/// R14: concurrent `PingReq`s each get their own `Ack`, even with the same target or `seq`.
pub fn concurrent_ping_reqs_each_get_their_own_ack(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(1..5_u16, 2..6), any::<u64>()).prop_map(|(targets, seq)| {
        let asked = (0..).zip(targets);
        let asked = asked.map(|(at, target)| (6 + at % 2, target, seq.wrapping_add(u64::from(at / 2))));
        vec![sync(alive(1..8)), ping_reqs(asked.collect())]
    });
    property
        .cases(24)
        .forall(script, |case| {
            for (at, step, seen) in case.steps() {
                let (Step::ping_reqs { requests }, Response::ping_reqs(outputs)) = (step, seen) else {
                    continue;
                };
                let known = introduced(case).unwrap_or_default();
                for (from, target, seq) in requests.iter().filter(|(_, target, _)| known.contains(target)) {
                    if !outputs.contains(&Action::Ack(*from, *seq, *target)) {
                        return Err(Violation::new(
                            at,
                            format!("{:?}", Action::Ack(*from, *seq, *target)),
                            format!("{outputs:?}"),
                        ));
                    }
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::many_relays()))
}

/// R14: no `Ack` is relayed unless the target responds.
pub fn ping_req_gets_no_ack_if_the_target_is_unresponsive(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = any::<u64>().prop_map(|seq| vec![sync(alive(1..4)), ping_req(P1, P2, seq, false), pass(4)]);
    let verdict = property.cases(8).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            if let Response::ping_req(outputs) = seen
                && outputs.iter().any(|output| matches!(output, Action::Ack(..)))
            {
                return Err(Violation::new(
                    at,
                    "no Ack, because p2 has not responded",
                    format!("{outputs:?}"),
                ));
            }
        }
        Ok(())
    });
    property
        .require_progress(
            verdict,
            some_effect(&[sync(alive(1..4)), ping_req(P1, P2, 1, false), pass(1)]),
        )
        .and_then(|| play(property, scenarios::unanswered_relays()))
}
