//! `last_seen` and failure detection, in virtual time.

use crate::judge::fixed;
use crate::judge::progress::About;
use crate::judge::{PORT, alive, other, some_updates};
use ex22_protocol::{Node, Response, Script, State, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;

/// The tolerance in milliseconds: each of two clock readings may be rounded down.
const ROUNDING: u64 = 2;

/// R9: `last_seen` is the local time at which the node learned of the member's latest heartbeat.
pub fn last_seen_uses_the_local_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let hearing = vec(
        (other(), 0..9_u64).prop_map(|(node, heartbeat)| alive(node, heartbeat)),
        1..4,
    )
    .prop_map(receive);
    let step = prop_oneof![3 => hearing, 3 => (100..9000_u64).prop_map(advance), 2 => Just(last_seen())];
    let verdict = property
        .cases(64)
        .forall(with_suffix(vec(step, 2..10), &[last_seen()]), check_last_seen);
    property
        .require_progress(verdict, About::Others.progress())
        .and_then(|| property.every(fixed::long_uptime(), check_last_seen))
}

fn check_last_seen(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut now = 0;
    let mut heard = BTreeMap::<Node, (u64, u64)>::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::advance { millis }, _) => now += *millis,
            (Step::receive { news }, _) => {
                for Update { node, heartbeat, .. } in news {
                    let known = heard.entry(*node).or_insert((*heartbeat, now));
                    if *heartbeat > known.0 {
                        *known = (*heartbeat, now);
                    }
                }
            }
            (_, Response::last_seen(times)) => check_time_differences(at, &heard, times)?,
            _ => {}
        }
    }
    Ok(())
}

/// Compares differences between times, because the clock may start anywhere.
fn check_time_differences(
    at: usize,
    heard: &BTreeMap<Node, (u64, u64)>,
    times: &[(Node, u64)],
) -> Result<(), Violation> {
    for (one, its) in times {
        for (other, theirs) in times {
            let (Some((_, first)), Some((_, then))) = (heard.get(one), heard.get(other)) else {
                continue;
            };
            if first <= then && theirs.saturating_sub(*its).abs_diff(then - first) > ROUNDING {
                let after = then - first;
                return Err(Violation::new(
                    at,
                    format!("last_seen of n{other} is {after} ms after that of n{one}"),
                    format!("a difference of {} ms", i128::from(*theirs) - i128::from(*its)),
                ));
            }
        }
    }
    Ok(())
}

/// Generates timeouts that no silence matches exactly. Fixed scripts cover the boundaries.
fn detections() -> impl Strategy<Value = Step> {
    (1..20_u64).prop_map(|tenths| detect(tenths * 100 + 25))
}

fn delays() -> impl Strategy<Value = Step> {
    (1..20_u64).prop_map(|tenths| advance(tenths * 100))
}

/// R9, R17: `detect_failures` makes a member `Suspect` after `timeout` of silence and `Dead` after
/// twice that, and never improves or removes one.
pub fn silent_members_become_suspect_then_dead(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (
        some_updates().prop_map(receive),
        vec(
            prop_oneof![2 => delays(), 1 => detections(), 1 => Just(members())],
            2..12,
        ),
    );
    let script = script.prop_map(|(news, steps)| {
        let mut script = vec![news];
        script.extend(steps);
        script
    });
    property
        .cases(64)
        .forall(with_suffix(script, &[members()]), matches_reference)
        .and_then(|| property.every(fixed::timeouts(), matches_reference))
}

/// R9, R17: `detect_failures` leaves the node itself `Alive`.
pub fn detect_failures_leaves_the_local_node_alive(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![announce(PORT), advance(9000), detect(1000), own()];
    let verdict = property.every(shrink::by_steps([script]), |case: &Case<'_, Script>| {
        for (at, _, seen) in case.steps() {
            if let Response::own(Some(own)) = seen
                && own.state != State::Alive
            {
                return Err(Violation::new(at, "n0 is Alive", format!("n0 is {:?}", own.state)));
            }
        }
        Ok(())
    });
    property.require_progress(verdict, About::Oneself.progress())
}

/// R9, R3, R17: only a higher heartbeat revives a member, and it restarts the timeout.
pub fn only_a_higher_heartbeat_revives_a_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let beat = (1..3_u16, 3..9_u64).prop_map(|(node, heartbeat)| receive(vec![alive(node, heartbeat)]));
    let step = prop_oneof![3 => beat, 4 => delays(), 3 => detections(), 2 => Just(members())];
    property
        .cases(64)
        .forall(with_suffix(vec(step, 3..16), &[members()]), matches_reference)
        .and_then(|| property.every(fixed::revivals(), matches_reference))
}

/// R9, R17: a suspicion with the same heartbeat does not restart the timeout.
pub fn suspicion_does_not_restart_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        (other(), 1..9_u64, delays(), delays(), detections()).prop_map(|(node, heartbeat, then, later, look)| {
            let state = State::Suspect;
            let suspicion = Update { node, heartbeat, state };
            vec![
                receive(vec![alive(node, heartbeat)]),
                then,
                receive(vec![suspicion]),
                later,
                look,
            ]
        });
    property
        .cases(64)
        .forall(with_suffix(script, &[members()]), matches_reference)
}
