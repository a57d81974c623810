//! Probing: who does not answer is suspected, then dead; who answers, directly or through others, is not.

use std::collections::BTreeSet;

use ex04_protocol::{Answers, Deed, Peer, Response, Script, State, Step, Tuning, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::silence::unless_silent;
use crate::judge::{alive, known, met, news, peer};

/// R9: a `Ping` is answered with an `Ack` of the same number, in the own name.
pub fn a_ping_is_acknowledged(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (peer(), any::<u64>()).prop_map(|(from, seq)| vec![ping(from, seq)]);
    property.cases(24).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::ping { from, seq }, Response::ping(deeds)) = (step, seen)
                && !deeds.contains(&Deed::Ack(*from, *seq, 0))
            {
                return Err(Violation::at(at, format!("p{from} gets no Ack {seq}")));
            }
        }
        Ok(())
    })
}

/// R10: each member is probed at least once in 2n ticks.
pub fn everybody_is_probed_in_turn(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..10_u8, 1..4_u16).prop_map(|(peers, turns)| {
        let turn = u16::from(peers + 1) * 2;
        let passes = (0..turns).map(move |_| pass(turn));
        [vec![sync(alive(1..=peers))], passes.collect()].concat()
    });
    property.cases(24).forall(script, |case| {
        let Some(members) = met(case) else { return Ok(()) };
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::pass { rounds }, Response::pass(deeds)) if usize::from(*rounds) >= 2 * (members.len() + 1) => {
                    if let Some(left) = members.iter().find(|peer| !deeds.contains(&Deed::Ping(**peer))) {
                        let text = format!(
                            "p{left} is not probed in {rounds} ticks, of {} members",
                            members.len() + 1
                        );
                        return Err(Violation::at(at, text));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R10: each tick probes somebody who is there, also when others have gone since their turn was planned.
pub fn a_tick_probes_somebody_who_is_there(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (3..8_u8, 0..6_u16, 1..6_u8).prop_map(|(peers, before, gone)| {
        let gone = (2..=peers).take(usize::from(gone));
        let heard = alive([1])
            .into_iter()
            .chain(gone.map(|peer| news(peer, State::Dead, 0)));
        let begin = vec![sync(alive(1..=peers)), pass(before), sync(heard.collect())];
        [begin, vec![pass(1); usize::from(peers)]].concat()
    });
    property.cases(48).forall(script, |case| {
        let (mut there, mut gone) = (BTreeSet::new(), BTreeSet::new());
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::sync { news }, _) => {
                    for one in news {
                        match one.state {
                            State::Alive if one.incarnation == 0 && !gone.contains(&one.peer) => there.insert(one.peer),
                            State::Dead if there.remove(&one.peer) => gone.insert(one.peer),
                            // Nothing is said of the death of a stranger, or of who comes back unchanged.
                            _ => return Ok(()),
                        };
                    }
                }
                (Step::pass { rounds: 1 }, Response::pass(deeds)) => {
                    let mut probed = there.iter().filter(|peer| deeds.contains(&Deed::Ping(**peer)));
                    if !there.is_empty() && probed.next().is_none() {
                        let text = format!("{there:?} are there, and this tick probes none of them");
                        return Err(Violation::at(at, text));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// Some peers, one of which behaves; rounds pass, and what is then known is looked at after each few.
fn watched(peers: u8, odd: Peer, answers: Answers, rounds: u16) -> Vec<Step> {
    let queries = (0..rounds).flat_map(|_| [pass(1), members()]);
    [vec![sync(alive(1..=peers)), behave(odd, answers)], queries.collect()].concat()
}

/// The first look at which somebody is known like this.
fn first(case: &Case<'_, Script>, peer: Peer, state: State) -> Option<usize> {
    case.steps().find_map(|(at, _, seen)| match seen {
        Response::members(members) if known(members, peer).map(|(state, _)| state) == Some(state) => Some(at),
        _ => None,
    })
}

/// The one that behaves, if it has been met.
fn odd(case: &Case<'_, Script>) -> Option<(Peer, Answers)> {
    let met = met(case)?;
    case.steps().find_map(|(_, step, _)| match step {
        Step::behave { peer, answers } if met.contains(peer) => Some((*peer, *answers)),
        _ => None,
    })
}

/// How often rounds pass.
fn passes(case: &Case<'_, Script>) -> u64 {
    let passes = case.steps().filter(|(_, step, _)| matches!(step, Step::pass { .. }));
    passes.count() as u64
}

/// Whether p1 has been met.
fn first_is_met(case: &Case<'_, Script>) -> bool {
    met(case).is_some_and(|met| met.contains(&1))
}

/// R11: who answers is never suspected.
pub fn whoever_answers_stays_alive(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..8_u8).prop_map(|peers| watched(peers, 1, Answers::Always, 3 * u16::from(peers) + 6));
    let verdict = property.cases(12).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            if let Response::members(members) = seen
                && let Some(news) = members.iter().find(|news| news.state != State::Alive)
            {
                return Err(Violation::at(at, format!("all answer, and {news:?} is known")));
            }
        }
        Ok(())
    });
    unless_silent(property, verdict, &[sync(alive(1..4)), pass(1), members()])
}

/// R12: who does not answer becomes suspect, then dead, and nobody else does.
pub fn the_silent_are_suspected_then_dead(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..7_u8).prop_flat_map(|peers| {
        (1..=peers).prop_map(move |odd| {
            let rounds = ex04_protocol::detection(u64::from(peers) + 1, Tuning::default());
            watched(peers, odd, Answers::Never, rounds as u16)
        })
    });
    property.cases(16).forall(script, |case| {
        let Some((odd, Answers::Never)) = odd(case) else {
            return Ok(());
        };
        let end = case.steps().next_back().map_or(0, |(at, _, _)| at);
        let members = 1 + met(case).map_or(0, |met| met.len() as u64);
        let whole = passes(case) >= ex04_protocol::detection(members, Tuning::default());
        let (suspected, dead) = (first(case, odd, State::Suspect), first(case, odd, State::Dead));
        if whole && dead.is_none() {
            return Err(Violation::at(end, format!("p{odd} answers nobody, and is not dead")));
        }
        // A look at the right time may have been taken out of the script: what was announced counts as well.
        let is_suspicion = |deed: &Deed| matches!(deed, Deed::Changed(peer, _, State::Suspect) if *peer == odd);
        let announced = case
            .steps()
            .any(|(_, _, seen)| matches!(seen, Response::pass(deeds) if deeds.iter().any(is_suspicion)));
        if dead.is_some() && !announced && suspected.is_none_or(|at| Some(at) >= dead) {
            return Err(Violation::at(end, format!("p{odd} is dead and was never suspected")));
        }
        for (at, _, seen) in case.steps() {
            if let Response::members(members) = seen
                && let Some(wrong) = members
                    .iter()
                    .find(|news| news.peer != odd && news.state != State::Alive)
            {
                return Err(Violation::at(at, format!("{wrong:?} is known, and it answers")));
            }
        }
        Ok(())
    })
}

/// R13: a suspicion that is not refuted lasts at least `suspicion_multiplier` intervals, and at most that times 1 + log2 n.
pub fn a_suspicion_lasts_its_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..8_u8, 1..7_u8).prop_map(|(peers, suspicion)| {
        let tuning = Tuning {
            suspicion,
            ..Tuning::default()
        };
        let queries = (0..u16::from(suspicion) * 5 + 2).flat_map(|_| [pass(1), members()]);
        let accused = gossip(1, vec![news(1, State::Suspect, 0)]);
        // Whether an answer to a probe lifts a suspicion is open, so there is none.
        let silent = behave(1, Answers::Never);
        [
            vec![tuned(tuning), sync(alive(1..=peers)), silent, accused, members()],
            queries.collect(),
        ]
        .concat()
    });
    property.cases(24).forall(script, |case| {
        if odd(case) != Some((1, Answers::Never)) {
            return Ok(());
        }
        let (mut suspicion, mut members_known, mut rounds) = (u64::from(Tuning::default().suspicion), 1, 0_u64);
        let mut accused = false;
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::tuned { tuning }, _) => suspicion = u64::from(tuning.suspicion),
                (Step::sync { news }, _) => members_known = 1 + news.len() as u64,
                (Step::gossip { news, .. }, _) => {
                    accused = *news == [crate::judge::news(1, State::Suspect, 0)];
                    rounds = 0;
                }
                (Step::pass { rounds: more }, _) => rounds += u64::from(*more),
                (_, Response::members(members)) if accused => {
                    let state = known(members, 1).map(|(state, _)| state);
                    let log = u64::from(members_known.next_power_of_two().trailing_zeros());
                    // The interval in which it runs out is not yet over, or just over.
                    if rounds + 1 < suspicion && state != Some(State::Suspect) {
                        let text = format!("after {rounds} of {suspicion} intervals the suspect is {state:?}");
                        return Err(Violation::at(at, text));
                    }
                    let longest = suspicion * (1 + log);
                    if rounds > longest + 1 && state == Some(State::Suspect) {
                        let text = format!("after {rounds} intervals the suspicion still lasts, {longest} are allowed");
                        return Err(Violation::at(at, text));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R13: who refutes in time, with a higher incarnation, does not die of the suspicion.
pub fn a_refutation_saves_in_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_u8, 2..6_u8).prop_map(|(peers, suspicion)| {
        let tuning = Tuning {
            suspicion,
            ..Tuning::default()
        };
        let start = vec![
            tuned(tuning),
            sync(alive(1..=peers)),
            gossip(1, vec![news(1, State::Suspect, 0)]),
            gossip(1, vec![news(1, State::Alive, 1)]),
        ];
        let queries = (0..u16::from(suspicion) * 4 + 4).flat_map(|_| [pass(1), members()]);
        [start, queries.collect()].concat()
    });
    property.cases(16).forall(script, |case| {
        if !first_is_met(case) {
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
                && known(members, 1) != Some((State::Alive, 1))
            {
                return Err(Violation::at(
                    at,
                    format!("p1 has refuted and answers, and is {:?}", known(members, 1)),
                ));
            }
        }
        Ok(())
    })
}

/// R12: when a probe runs out, up to `indirect_probes` others are asked to probe, and the member is not suspected yet.
pub fn others_are_asked_before_a_suspicion(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (3..8_u8, 1..5_u8).prop_map(|(peers, indirect)| {
        let tuning = Tuning {
            indirect,
            ..Tuning::default()
        };
        let outs = (0..3 * peers).map(|_| pass(1));
        [
            vec![tuned(tuning), sync(alive(1..=peers)), behave(1, Answers::ToOthers)],
            outs.collect(),
        ]
        .concat()
    });
    property.cases(16).forall(script, |case| {
        if !first_is_met(case) {
            return Ok(());
        }
        let (mut indirect, mut peers) = (usize::from(Tuning::default().indirect), 0);
        let mut asked = false;
        let mut last = 0;
        for (at, step, seen) in case.steps() {
            last = at;
            match (step, seen) {
                (Step::tuned { tuning }, _) => indirect = usize::from(tuning.indirect),
                (Step::sync { news }, _) => peers = news.len(),
                (_, Response::pass(deeds)) => {
                    let helpers = deeds.iter().filter_map(|deed| match deed {
                        Deed::PingReq(helper, 1) => Some(*helper),
                        _ => None,
                    });
                    let mut helpers: Vec<Peer> = helpers.collect();
                    let count = helpers.len();
                    helpers.sort_unstable();
                    helpers.dedup();
                    if helpers.contains(&1) {
                        return Err(Violation::at(at, "p1 is asked to probe itself"));
                    }
                    let right = indirect.min(peers - 1);
                    if count > 0 && (count != right || helpers.len() != right) {
                        let text = format!("{count} members are asked to probe p1, {right} different ones are wanted");
                        return Err(Violation::at(at, text));
                    }
                    asked |= count > 0;
                }
                _ => {}
            }
        }
        let whole = passes(case) > 2 * (peers as u64 + 1);
        if whole && peers >= 3 && !asked && odd(case) == Some((1, Answers::ToOthers)) {
            return Err(Violation::at(
                last,
                "p1 does not answer, and nobody is asked to probe it",
            ));
        }
        Ok(())
    })
}

/// R12: who answers others is alive, though it does not answer the local member.
pub fn an_answer_through_others_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..7_u8).prop_map(|peers| watched(peers, 1, Answers::ToOthers, 3 * u16::from(peers) + 12));
    let verdict = property.cases(12).forall(script, |case| {
        let Some((odd, Answers::ToOthers)) = odd(case) else {
            return Ok(());
        };
        let several = case
            .steps()
            .any(|(_, step, _)| matches!(step, Step::sync { news } if news.len() > 1));
        match first(case, odd, State::Dead).or(first(case, odd, State::Suspect)) {
            Some(at) if several => Err(Violation::at(at, format!("p{odd} answers others, and is not alive"))),
            _ => Ok(()),
        }
    });
    unless_silent(property, verdict, &[sync(alive(1..4)), pass(1), members()])
}

/// R14: who is asked to probe another does, and passes the answer on under the number of the question.
pub fn probes_for_others_are_relayed(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any::<u64>(), any::<u64>()).prop_map(|(first, second)| {
        let asks = [ping_req(1, 2, first, true), ping_req(3, 2, second, true)];
        [vec![sync(alive(1..4))], asks.to_vec()].concat()
    });
    property.cases(24).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            let (
                Step::ping_req {
                    from,
                    target,
                    seq,
                    answers: true,
                },
                Response::ping_req(deeds),
            ) = (step, seen)
            else {
                continue;
            };
            if !met(case).is_some_and(|met| met.contains(target)) {
                return Ok(());
            }
            if !deeds.contains(&Deed::Ping(*target)) {
                return Err(Violation::at(at, format!("p{target} is not probed")));
            }
            if !deeds.contains(&Deed::Ack(*from, *seq, *target)) {
                let text = format!("p{target} has answered, and p{from} gets no Ack {seq} in its name");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R14: several probes for others at a time are told apart, also if they are about one member, or two askers number theirs alike.
pub fn answers_for_others_are_not_mixed_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(1..5_u8, 2..6), any::<u64>()).prop_map(|(targets, seq)| {
        let asked = (0..).zip(targets);
        let asked = asked.map(|(at, target)| (6 + at % 2, target, seq.wrapping_add(u64::from(at / 2))));
        vec![sync(alive(1..8)), ping_reqs(asked.collect())]
    });
    property.cases(24).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::ping_reqs { requests }, Response::ping_reqs(deeds)) = (step, seen) else {
                continue;
            };
            let known = met(case).unwrap_or_default();
            for (from, target, seq) in requests.iter().filter(|(_, target, _)| known.contains(target)) {
                if !deeds.contains(&Deed::Ack(*from, *seq, *target)) {
                    let text = format!("p{target} has answered, and p{from} gets no Ack {seq} in its name");
                    return Err(Violation::at(at, text));
                }
            }
        }
        Ok(())
    })
}

/// R14: nothing is passed on if the member that is probed does not answer.
pub fn silence_is_not_relayed(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = any::<u64>().prop_map(|seq| vec![sync(alive(1..4)), ping_req(1, 2, seq, false), pass(4)]);
    let verdict = property.cases(8).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            if let Response::ping_req(deeds) = seen
                && deeds.iter().any(|deed| matches!(deed, Deed::Ack(..)))
            {
                return Err(Violation::at(at, "p2 is silent, and an Ack is sent in its name"));
            }
        }
        Ok(())
    });
    unless_silent(
        property,
        verdict,
        &[sync(alive(1..4)), ping_req(1, 2, 1, false), pass(1)],
    )
}
