//! Precedence between updates about a member (SWIM, section 4.2).

use ex04_protocol::{Deed, News, Peer, Response, SELF, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::silence::unless_silent;
use crate::judge::{alive, known, news, peer, told};

/// Returns the record after applying an update, or `None` if the statement leaves it open.
fn outcome(known: News, update: News) -> Option<News> {
    use State::{Alive, Dead, Left, Suspect};
    let (new, old) = (update.incarnation, known.incarnation);
    let wins = match (known.state, update.state) {
        (_, Alive) => new > old,
        (Alive, Suspect) => new >= old,
        (Suspect, Suspect) => new > old,
        (Alive | Suspect, Dead | Left) if new >= old => true,
        // Whether somebody can be declared dead by an older update is open; so are suspicions and
        // declarations about those that are gone.
        (Alive | Suspect, Dead | Left) | (Dead | Left, Suspect | Dead | Left) => return None,
    };
    Some(if wins { update } else { known })
}

/// Updates of one peer, after it has been met, each in a `Gossip` or a `Sync`, and what is then
/// known.
fn told_in_turn(updates: impl Strategy<Value = Vec<(State, u64)>>) -> impl Strategy<Value = Vec<Step>> {
    (peer(), updates, vec(any::<bool>(), 8)).prop_map(|(peer, updates, syncs)| {
        let mut script = vec![sync(alive([peer])), members()];
        for ((state, incarnation), is_sync) in updates.into_iter().zip(syncs) {
            let update = news(peer, state, incarnation);
            let telling = if is_sync {
                within_sync(update)
            } else {
                gossip(7, vec![update])
            };
            script.extend([telling, members()]);
        }
        script
    })
}

/// An update among the members of a `Sync`, which p7 sends.
fn within_sync(update: News) -> Step {
    sync(vec![news(7, State::Alive, 0), update])
}

/// Whether what is known follows from what was told.
fn follows(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut is: Option<News> = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::sync { news } | Step::gossip { news, .. }, _) => {
                for update in news {
                    is = match is {
                        // Somebody unknown who is gone, and updates about oneself, are another
                        // matter.
                        None if update.peer == SELF || !matches!(update.state, State::Alive) => return Ok(()),
                        None => Some(*update),
                        Some(known) if known.peer == update.peer => match outcome(known, *update) {
                            Some(known) => Some(known),
                            None => return Ok(()),
                        },
                        other => other,
                    };
                }
            }
            (_, Response::members(members)) => {
                let Some(right) = is else { continue };
                if known(members, right.peer) != Some((right.state, right.incarnation)) {
                    return Err(Violation::at(at, format!("known is {members:?} instead of {right:?}")));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6: news of a higher incarnation replace what is known.
pub fn newer_incarnations_win(property: &mut PropertyRunner<Script>) -> Verdict {
    let state = select(vec![State::Alive, State::Suspect]);
    let updates = vec(state, 1..6).prop_map(|states| states.into_iter().zip(1..).collect::<Vec<_>>());
    let last = (
        updates,
        select(vec![State::Alive, State::Suspect, State::Dead, State::Left]),
    );
    let updates = last.prop_map(|(mut updates, state)| {
        updates.push((state, 9));
        updates
    });
    property.cases(64).forall(told_in_turn(updates), follows)
}

/// R6: of one incarnation, `Suspect` replaces `Alive`, and `Dead` or `Left` replace both; `Alive` replaces nothing.
pub fn of_equal_incarnations_the_worse_story_wins(property: &mut PropertyRunner<Script>) -> Verdict {
    let state = select(vec![State::Alive, State::Suspect, State::Dead, State::Left]);
    let updates = vec(state, 1..6).prop_map(|states| states.into_iter().map(|state| (state, 0)).collect::<Vec<_>>());
    property.cases(96).forall(told_in_turn(updates), follows)
}

/// R6: news of a lower incarnation change nothing.
pub fn old_stories_change_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = select(vec![State::Alive, State::Suspect]).prop_map(|state| (state, 5));
    let older = vec((select(vec![State::Alive, State::Suspect]), 0..5_u64), 1..5);
    let updates = (first, older).prop_map(|(first, older)| [vec![first], older].concat());
    property.cases(64).forall(told_in_turn(updates), follows)
}

/// R6: who is dead or has left comes back with a higher incarnation only.
pub fn nobody_comes_back_with_an_old_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let gone = select(vec![State::Dead, State::Left]);
    let updates = (gone, 0..4_u64, vec(0..7_u64, 1..4)).prop_map(|(gone, at, later)| {
        let later = later.into_iter().map(|incarnation| (State::Alive, incarnation));
        [(gone, at)].into_iter().chain(later).collect::<Vec<_>>()
    });
    property.cases(64).forall(told_in_turn(updates), follows)
}

/// R7: who hears that it is itself suspect or dead tells others at once, in a gossip of a higher incarnation, that it is alive.
pub fn a_suspicion_is_refuted_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let accusation = (select(vec![State::Suspect, State::Dead]), 0..4_u64, 0..4_u8);
    let script = (0..4_u8, vec(accusation, 1..4)).prop_map(|(peers, accusations)| {
        let accusations = accusations.into_iter().map(|(state, at, way)| match way {
            0 => within_sync(news(SELF, state, at)),
            _ => gossip(1, vec![news(SELF, state, at)]),
        });
        [vec![sync(alive(1..=peers))], accusations.collect()].concat()
    });
    property.cases(64).forall(script, |case| {
        let mut own = 0;
        for (at, step, seen) in case.steps() {
            let (news, deeds) = match (step, seen) {
                (Step::gossip { news, .. }, Response::gossip(deeds)) | (Step::sync { news }, Response::sync(deeds)) => {
                    (news, deeds)
                }
                _ => continue,
            };
            let Some(accused) = news.last().filter(|news| news.peer == SELF) else {
                continue;
            };
            let to_others = deeds.iter().filter(|deed| !matches!(deed, Deed::Gossip(SELF, _)));
            let to_others: Vec<Deed> = to_others.cloned().collect();
            let refuted = told(&to_others).filter(|news| news.peer == SELF && news.state == State::Alive);
            let refuted = refuted.map(|news| news.incarnation).max();
            if accused.incarnation >= own {
                match refuted {
                    Some(higher) if higher > accused.incarnation => own = higher,
                    _ => {
                        let text = format!(
                            "it is said to be {:?}, and sends nobody an Alive of a higher incarnation",
                            accused.state
                        );
                        return Err(Violation::at(at, text));
                    }
                }
            }
            own = own.max(refuted.unwrap_or(0));
        }
        Ok(())
    })
}

/// R7: an accusation of an old incarnation does not make a member raise its own.
pub fn old_accusations_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_u64, vec(0..6_u64, 1..4)).prop_map(|(first, later)| {
        let later = later.into_iter().filter(move |at| *at < first);
        let accusations = [first].into_iter().chain(later);
        let accusations = accusations.map(|at| gossip(1, vec![news(SELF, State::Suspect, at)]));
        [vec![sync(alive([1]))], accusations.collect(), vec![asked_for_all(1)]].concat()
    });
    let verdict = property.cases(48).forall(script, |case| {
        let mut before = None;
        for (at, step, seen) in case.steps() {
            let (own, accused) = match (step, seen) {
                (Step::gossip { news, .. }, Response::gossip(deeds)) => {
                    let own = told(deeds).filter(|news| news.peer == SELF);
                    let accused = news.iter().map(|news| news.incarnation).max();
                    (own.map(|news| news.incarnation).max(), accused)
                }
                (_, Response::asked_for_all(deeds)) => {
                    let own = deeds.iter().find_map(|deed| match deed {
                        Deed::Sync(_, members) => known(members, SELF),
                        _ => None,
                    });
                    (own.map(|(_, incarnation)| incarnation), None)
                }
                _ => continue,
            };
            match (before, own) {
                // An accusation that is not old is to be refuted.
                (Some(before), Some(now)) if now != before && accused.is_none_or(|accused| accused < before) => {
                    let text = format!("it was at incarnation {before}, an older accusation makes it {now}");
                    return Err(Violation::at(at, text));
                }
                _ => before = own.or(before),
            }
        }
        Ok(())
    });
    unless_silent(
        property,
        verdict,
        &[
            sync(alive(1..4)),
            gossip(1, vec![news(SELF, State::Suspect, 1)]),
            asked_for_all(1),
        ],
    )
}

/// R7: who hears that it is alive, as it told itself, keeps its incarnation.
pub fn an_echo_changes_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..5_u8).prop_map(|echoes| {
        let echoes = (0..echoes).map(|_| gossip(1, vec![news(SELF, State::Alive, 0)]));
        [vec![sync(alive([1]))], echoes.collect(), vec![asked_for_all(1)]].concat()
    });
    let verdict = property.cases(8).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            let Response::asked_for_all(deeds) = seen else { continue };
            let own = deeds.iter().find_map(|deed| match deed {
                Deed::Sync(_, members) => known(members, SELF),
                _ => None,
            });
            if let Some((_, incarnation)) = own
                && incarnation > 0
            {
                let text = format!("nobody accused it, and its incarnation is {incarnation}");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    });
    unless_silent(property, verdict, &[sync(alive(1..4)), asked_for_all(1)])
}

/// R8: a description is replaced by that of a higher incarnation, and by no other; news without one leave it.
pub fn descriptions_go_with_their_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let telling = (0..5_u64, 0..3_u8, 0..9_u8);
    let script = (peer(), vec(telling, 1..6)).prop_map(|(peer, told)| {
        let told = told.into_iter().flat_map(move |(incarnation, key, value)| {
            let telling = match key {
                0 => gossip(7, vec![news(peer, State::Alive, incarnation)]),
                _ => described(peer, incarnation, key, value),
            };
            [telling, metadata(peer)]
        });
        told.collect::<Vec<Step>>()
    });
    property.cases(96).forall(script, |case| {
        let mut subjects = case.steps().filter_map(|(_, step, _)| told_by(step));
        let Some((subject, ..)) = subjects.next() else {
            return Ok(());
        };
        if subject == SELF || subjects.any(|(other, ..)| other != subject) {
            return Ok(());
        }
        let (mut latest, mut right) = (None, Vec::new());
        for (at, step, seen) in case.steps() {
            if let Some((_, incarnation, description)) = told_by(step)
                && latest.is_none_or(|latest| incarnation > latest)
            {
                latest = Some(incarnation);
                right = description.map_or(right, |(key, value)| vec![(format!("k{key}"), format!("v{value}"))]);
            }
            if let (Step::metadata { peer }, Response::metadata(found)) = (step, seen)
                && *peer == subject
                && found.clone().unwrap_or_default() != right
            {
                let text = format!("it is described as {found:?} instead of {right:?}");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// A key and a value that describe a member.
type Description = (u8, u8);

/// Of whom a step tells that it is alive, since when, and its description if that is said.
fn told_by(step: &Step) -> Option<(Peer, u64, Option<Description>)> {
    match step {
        Step::described {
            peer,
            incarnation,
            key,
            value,
        } => Some((*peer, *incarnation, Some((*key, *value)))),
        Step::gossip { news, .. } => news.first().map(|news| (news.peer, news.incarnation, None)),
        _ => None,
    }
}
