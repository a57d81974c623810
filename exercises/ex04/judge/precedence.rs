//! Precedence between updates about a member (SWIM, section 4.2).

use ex04_protocol::{Action, Peer, Response, SELF, Script, State, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::progress::some_effect;
use crate::judge::scenario_builder::play;
use crate::judge::scenarios::precedence as scenarios;
use crate::judge::{P1, P7, alive, gossiped, known, news, peer};

/// Returns the record after applying an update, or `None` if the statement leaves it open.
fn outcome(known: Update, update: Update) -> Option<Update> {
    use State::{Alive, Dead, Left, Suspect};
    let (new, old) = (update.incarnation, known.incarnation);
    let wins = match (known.state, update.state) {
        (_, Alive) => new > old,
        (Alive, Suspect) => new >= old,
        (Suspect, Suspect) => new > old,
        (Alive | Suspect, Dead | Left) if new >= old => true,
        // The statement leaves open an older `Dead` or `Left`, and any update other than `Alive`
        // about a member that is `Dead` or `Left`.
        (Alive | Suspect, Dead | Left) | (Dead | Left, Suspect | Dead | Left) => return None,
    };
    Some(if wins { update } else { known })
}

/// Introduces a peer, then delivers each update in a `Gossip` or `Sync` and reads the members.
fn update_scripts(updates: impl Strategy<Value = Vec<(State, u64)>>) -> impl Strategy<Value = Vec<Step>> {
    (peer(), updates, vec(any::<bool>(), 8)).prop_map(|(peer, updates, syncs)| {
        let mut script = vec![sync(alive([peer])), members()];
        for ((state, incarnation), is_sync) in updates.into_iter().zip(syncs) {
            let update = news(peer, state, incarnation);
            let delivery = if is_sync {
                within_sync(update)
            } else {
                gossip(P7, vec![update])
            };
            script.extend([delivery, members()]);
        }
        script
    })
}

/// Returns the step in which p7 sends a `Sync` that includes `update`.
fn within_sync(update: Update) -> Step {
    sync(vec![news(P7, State::Alive, 0), update])
}

/// Checks the record of the first peer against the precedence rules.
fn follows(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut is: Option<Update> = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::sync { news } | Step::gossip { news, .. }, _) => {
                for update in news {
                    is = match is {
                        // These cases are unspecified or belong to R7.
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
                ensure!(
                    known(members, right.peer) == Some((right.state, right.incarnation)),
                    Violation::new(at, format!("a list with {right:?}"), format!("{members:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6: an update with a higher incarnation, or about a new member, is applied.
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
    property
        .cases(64)
        .forall(update_scripts(updates), follows)
        .and_then(|| play(property, scenarios::newer_updates()))
}

/// R6: at equal incarnations, `Suspect` overrides `Alive`, and `Dead` or `Left` overrides both.
pub fn dead_overrides_suspect_overrides_alive_at_equal_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let state = select(vec![State::Alive, State::Suspect, State::Dead, State::Left]);
    let updates = vec(state, 1..6).prop_map(|states| states.into_iter().map(|state| (state, 0)).collect::<Vec<_>>());
    property
        .cases(96)
        .forall(update_scripts(updates), follows)
        .and_then(|| play(property, scenarios::equal_incarnations()))
}

/// R6: an `Alive` or `Suspect` update with a lower incarnation changes nothing.
pub fn update_with_a_lower_incarnation_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = select(vec![State::Alive, State::Suspect]).prop_map(|state| (state, 5));
    let older = vec((select(vec![State::Alive, State::Suspect]), 0..5_u64), 1..5);
    let updates = (first, older).prop_map(|(first, older)| [vec![first], older].concat());
    property
        .cases(64)
        .forall(update_scripts(updates), follows)
        .and_then(|| play(property, scenarios::older_updates()))
}

/// R6: a `Dead` or `Left` member returns exactly when it is `Alive` with a higher incarnation.
pub fn dead_member_rejoins_only_with_a_higher_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let gone = select(vec![State::Dead, State::Left]);
    let updates = (gone, 0..4_u64, vec(0..7_u64, 1..4)).prop_map(|(gone, at, later)| {
        let later = later.into_iter().map(|incarnation| (State::Alive, incarnation));
        [(gone, at)].into_iter().chain(later).collect::<Vec<_>>()
    });
    property
        .cases(64)
        .forall(update_scripts(updates), follows)
        .and_then(|| play(property, scenarios::revivals()))
}

/// R7: a member that is reported `Suspect` or `Dead` immediately gossips that it is `Alive`, with a
/// higher incarnation.
pub fn a_suspicion_is_refuted_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let accusation = (select(vec![State::Suspect, State::Dead]), 0..4_u64, 0..4_u16);
    let script = (0..4_u16, vec(accusation, 1..4)).prop_map(|(peers, accusations)| {
        let accusations = accusations.into_iter().map(|(state, at, way)| match way {
            0 => within_sync(news(SELF, state, at)),
            _ => gossip(P1, vec![news(SELF, state, at)]),
        });
        [vec![sync(alive(1..=peers))], accusations.collect()].concat()
    });
    property
        .cases(64)
        .forall(script, |case| {
            let mut own = 0;
            for (at, step, seen) in case.steps() {
                let (news, outputs) = match (step, seen) {
                    (Step::gossip { news, .. }, Response::gossip(outputs))
                    | (Step::sync { news }, Response::sync(outputs)) => (news, outputs),
                    _ => continue,
                };
                let Some(accused) = news.last().filter(|news| news.peer == SELF) else {
                    continue;
                };
                let to_others = outputs
                    .iter()
                    .filter(|output| !matches!(output, Action::Gossip(SELF, _)));
                let to_others: Vec<Action> = to_others.cloned().collect();
                let refuted = gossiped(&to_others).filter(|news| news.peer == SELF && news.state == State::Alive);
                let refuted = refuted.map(|news| news.incarnation).max();
                if accused.incarnation >= own {
                    match refuted {
                        Some(higher) if higher > accused.incarnation => own = higher,
                        _ => {
                            return Err(Violation::new(
                                at,
                                format!(
                                    "a Gossip to a peer in which p0 is Alive with an incarnation above {}",
                                    accused.incarnation
                                ),
                                format!("{outputs:?}"),
                            ));
                        }
                    }
                }
                own = own.max(refuted.unwrap_or(0));
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::accusations()))
}

/// R7: an accusation with an outdated incarnation does not change the member's incarnation.
pub fn outdated_suspicion_of_self_keeps_the_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_u64, vec(0..6_u64, 1..4)).prop_map(|(first, later)| {
        let later = later.into_iter().filter(move |at| *at < first);
        let accusations = [first].into_iter().chain(later);
        let accusations = accusations.map(|at| gossip(P1, vec![news(SELF, State::Suspect, at)]));
        [vec![sync(alive([P1]))], accusations.collect(), vec![sync_request(P1)]].concat()
    });
    let verdict = property.cases(48).forall(script, |case| {
        let mut before = None;
        for (at, step, seen) in case.steps() {
            let (own, accused) = match (step, seen) {
                (Step::gossip { news, .. }, Response::gossip(outputs)) => {
                    let own = gossiped(outputs).filter(|news| news.peer == SELF);
                    let accused = news.iter().map(|news| news.incarnation).max();
                    (own.map(|news| news.incarnation).max(), accused)
                }
                (_, Response::sync_request(outputs)) => {
                    let own = outputs.iter().find_map(|output| match output {
                        Action::Sync(_, members) => known(members, SELF),
                        _ => None,
                    });
                    (own.map(|(_, incarnation)| incarnation), None)
                }
                _ => continue,
            };
            match (before, own) {
                // A current accusation does raise the incarnation.
                (Some(before), Some(now)) if now != before && accused.is_none_or(|accused| accused < before) => {
                    return Err(Violation::new(
                        at,
                        format!("p0 keeps incarnation {before}"),
                        format!("incarnation {now}"),
                    ));
                }
                _ => before = own.or(before),
            }
        }
        Ok(())
    });
    property.require_progress(
        verdict,
        some_effect(&[
            sync(alive(1..4)),
            gossip(P1, vec![news(SELF, State::Suspect, 1)]),
            sync_request(P1),
        ]),
    )
}

/// R7: a member that hears that it is `Alive` keeps its incarnation.
pub fn alive_update_about_self_keeps_the_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..5_u16).prop_map(|echoes| {
        let echoes = (0..echoes).map(|_| gossip(P1, vec![news(SELF, State::Alive, 0)]));
        [vec![sync(alive([P1]))], echoes.collect(), vec![sync_request(P1)]].concat()
    });
    let verdict = property.cases(8).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            let Response::sync_request(outputs) = seen else {
                continue;
            };
            let own = outputs.iter().find_map(|output| match output {
                Action::Sync(_, members) => known(members, SELF),
                _ => None,
            });
            if let Some((_, incarnation)) = own
                && incarnation > 0
            {
                return Err(Violation::new(
                    at,
                    "p0 keeps incarnation 0",
                    format!("incarnation {incarnation}"),
                ));
            }
        }
        Ok(())
    });
    property.require_progress(verdict, some_effect(&[sync(alive(1..4)), sync_request(P1)]))
}

/// R8: an update replaces the metadata and the address exactly when it wins and includes them.
pub fn only_a_winning_update_replaces_metadata_and_address(property: &mut PropertyRunner<Script>) -> Verdict {
    let delivery = (0..5_u64, 0..3_u16, 0..9_u16);
    let script = (peer(), vec(delivery, 1..6)).prop_map(|(peer, gossiped)| {
        let gossiped = gossiped.into_iter().flat_map(move |(incarnation, key, value)| {
            let delivery = match key {
                0 => gossip(P7, vec![news(peer, State::Alive, incarnation)]),
                _ => gossip_metadata(peer, incarnation, key, value),
            };
            [delivery, metadata(peer)]
        });
        gossiped.collect::<Vec<Step>>()
    });
    property
        .cases(96)
        .forall(script, |case| {
            let mut subjects = case.steps().filter_map(|(_, step, _)| delivered_by(step));
            let Some((subject, ..)) = subjects.next() else {
                return Ok(());
            };
            if subject == SELF || subjects.any(|(other, ..)| other != subject) {
                return Ok(());
            }
            let (mut latest, mut right) = (None, Vec::new());
            for (at, step, seen) in case.steps() {
                if let Some((_, incarnation, description)) = delivered_by(step)
                    && latest.is_none_or(|latest| incarnation > latest)
                {
                    latest = Some(incarnation);
                    right = description.map_or(right, |(key, value)| vec![(format!("k{key}"), format!("v{value}"))]);
                }
                if let (Step::metadata { peer }, Response::metadata(found)) = (step, seen)
                    && *peer == subject
                    && found.clone().unwrap_or_default() != right
                {
                    return Err(Violation::new(
                        at,
                        format!("the metadata {right:?}"),
                        format!("{found:?}"),
                    ));
                }
            }
            Ok(())
        })
        .and_then(|| play(property, scenarios::records()))
}

/// A metadata key and value.
type Entry = (u16, u16);

/// Returns the member, incarnation and metadata of the update that a step delivers.
fn delivered_by(step: &Step) -> Option<(Peer, u64, Option<Entry>)> {
    match step {
        Step::gossip_metadata {
            peer,
            incarnation,
            key,
            value,
        } => Some((*peer, *incarnation, Some((*key, *value)))),
        Step::gossip { news, .. } => news.first().map(|news| (news.peer, news.incarnation, None)),
        _ => None,
    }
}
