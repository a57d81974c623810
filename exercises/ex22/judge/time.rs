//! What silence means. Time is virtual, so that every moment is exact to a millisecond or two.

use crate::judge::silence::{About, unless_silent};
use crate::judge::{alive, other, some_news};
use ex22_protocol::{News, Node, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;

/// Each moment may be cut to whole milliseconds.
const ROUNDING: u64 = 2;

/// R9: `last_seen` is when the heartbeat grew, on the clock of who hears of it: what others write there means nothing.
pub fn last_seen_is_on_ones_own_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let hearing = vec(
        (other(), 0..9_u64).prop_map(|(node, heartbeat)| alive(node, heartbeat)),
        1..4,
    )
    .prop_map(hear);
    let step = prop_oneof![3 => hearing, 3 => (100..9000_u32).prop_map(advance), 2 => Just(last_seen())];
    let verdict = property
        .cases(64)
        .forall_then(vec(step, 2..10), &[last_seen()], |case: &Case<'_, Script>| {
            let mut now = 0;
            let mut heard = BTreeMap::<Node, (u64, u64)>::new();
            for (at, step, seen) in case.steps() {
                match (step, seen) {
                    (Step::advance { millis }, _) => now += u64::from(*millis),
                    (Step::hear { news }, _) => {
                        for News { node, heartbeat, .. } in news {
                            let known = heard.entry(*node).or_insert((*heartbeat, now));
                            if *heartbeat > known.0 {
                                *known = (*heartbeat, now);
                            }
                        }
                    }
                    (_, Response::last_seen(times)) => {
                        times_fit(&heard, times).map_err(|text| Violation::at(at, text))?
                    }
                    _ => {}
                }
            }
            Ok(())
        });
    unless_silent(property, About::Others, verdict)
}

/// The differences between these times are those between the moments: where a clock begins is free.
fn times_fit(heard: &BTreeMap<Node, (u64, u64)>, times: &[(Node, u64)]) -> Result<(), String> {
    for (one, its) in times {
        for (other, theirs) in times {
            let (Some((_, first)), Some((_, then))) = (heard.get(one), heard.get(other)) else {
                continue;
            };
            if first <= then && theirs.saturating_sub(*its).abs_diff(then - first) > ROUNDING {
                let after = then - first;
                return Err(format!(
                    "n{other} was heard of {after} ms after n{one}, `last_seen` says {its} and {theirs}"
                ));
            }
        }
    }
    Ok(())
}

/// Moments in tenths of a second, timeouts between them: no silence ends exactly at a limit.
fn looking() -> impl Strategy<Value = Step> {
    (1..20_u32).prop_map(|tenths| detect(tenths * 100 + 25))
}

fn passing() -> impl Strategy<Value = Step> {
    (1..20_u32).prop_map(|tenths| advance(tenths * 100))
}

/// R9, R17: who is silent for the timeout is suspect, for twice that time dead; nobody becomes better by that, and nobody is forgotten.
pub fn the_silent_are_suspected_then_dead(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (
        some_news().prop_map(hear),
        vec(prop_oneof![2 => passing(), 1 => looking(), 1 => Just(members())], 2..12),
    );
    let script = script.prop_map(|(news, steps)| {
        let mut script = vec![news];
        script.extend(steps);
        script
    });
    property.cases(96).forall_then(script, &[members()], matches_reference)
}

/// R9, R17: a node is alive for itself, however long it has made no round.
pub fn nobody_suspects_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![announce(7000), advance(9000), detect(1000), own()];
    let verdict = property.once(script, |case: &Case<'_, Script>| {
        for (at, _, seen) in case.steps() {
            if let Response::own(Some(own)) = seen
                && own.state != State::Alive
            {
                return Err(Violation::at(at, "it takes itself for silent"));
            }
        }
        Ok(())
    });
    unless_silent(property, About::Oneself, verdict)
}

/// R3, R9, R17: a later heartbeat brings back who was given up, and its silence begins anew.
pub fn a_heartbeat_brings_back_to_life(property: &mut PropertyRunner<Script>) -> Verdict {
    let beat = (1..3_u8, 3..9_u64).prop_map(|(node, heartbeat)| hear(vec![alive(node, heartbeat)]));
    let step = prop_oneof![3 => beat, 4 => passing(), 3 => looking(), 2 => Just(members())];
    property
        .cases(96)
        .forall_then(vec(step, 3..16), &[members()], matches_reference)
}

/// R9, R17: a suspicion that brings no later heartbeat is no sign of life: the member's silence goes on.
pub fn a_suspicion_is_no_sign_of_life(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        (other(), 1..9_u64, passing(), passing(), looking()).prop_map(|(node, heartbeat, then, later, look)| {
            let state = State::Suspect;
            let suspicion = News { node, heartbeat, state };
            vec![
                hear(vec![alive(node, heartbeat)]),
                then,
                hear(vec![suspicion]),
                later,
                look,
            ]
        });
    property.cases(64).forall_then(script, &[members()], matches_reference)
}
