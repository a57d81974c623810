//! `last_seen` and failure detection, in virtual time (R9).

use crate::judge::member_model::Model;
use crate::judge::progress::About;
use crate::judge::updates::{
    OTHER_NODES, STATES, alive, members_at_own_address, mixed_members, names_similar_to_own, update,
    updates_without_ties,
};
use crate::judge::{PAST_U8, PAST_U32_MS, PORT, ROUNDING_MS};
use ex22_protocol::{Node, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

/// R9: `last_seen` is the local time at which the node learned of the member's latest heartbeat.
pub fn last_seen_uses_the_local_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let heartbeat = (OTHER_NODES, 0..9_u64).prop_map(|(node, heartbeat)| alive(node, heartbeat));
    let step = prop_oneof![
        3 => vec(heartbeat, 1..4).prop_map(receive),
        3 => (100..9000_u64).prop_map(advance),
        2 => Just(last_seen()),
    ];

    let verdict = property
        .cases(64)
        .forall(with_suffix(vec(step, 2..10), &[last_seen()]), check_last_seen);
    property
        .require_progress(verdict, About::Others.progress())
        .and_then(|| property.every(STATES.map(last_seen_wraps_or_depends_on_state), check_last_seen))
}

/// Returns a script in which, after a very long uptime, updates in `state` bring a higher
/// heartbeat, a new member and an unchanged heartbeat.
fn last_seen_wraps_or_depends_on_state(state: State) -> Vec<Step> {
    vec![
        receive(vec![alive(1, 1), alive(2, 1)]),
        advance(PAST_U32_MS),
        receive(vec![update(2, 2, state), update(3, 0, state)]),
        advance(7),
        receive(vec![update(1, 1, state), alive(4, 1)]),
        last_seen(),
    ]
}

/// Compares each reading of `last_seen` with the times at which the heartbeats arrived.
fn check_last_seen(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::new();
    for (at, step, response) in case.steps() {
        model.apply(step);
        if let Response::last_seen(times) = response {
            check_time_differences(at, &model, times)?;
        }
    }
    Ok(())
}

/// Checks the difference in `last_seen` between each two members in `times`. Only differences are
/// compared, because the node's clock may start anywhere.
fn check_time_differences(at: usize, model: &Model, times: &[(Node, u64)]) -> Result<(), Violation> {
    for &(earlier, earlier_last_seen) in times {
        for &(later, later_last_seen) in times {
            let Some(earlier_arrival) = model.heard_at(earlier) else {
                continue;
            };
            let Some(later_arrival) = model.heard_at(later) else {
                continue;
            };
            if earlier_arrival > later_arrival {
                continue;
            }

            let expected_ms = later_arrival - earlier_arrival;
            let actual_ms = i128::from(later_last_seen) - i128::from(earlier_last_seen);
            if actual_ms.abs_diff(expected_ms.into()) > u128::from(ROUNDING_MS) {
                let expected = format!("last_seen of n{later} is {expected_ms} ms after that of n{earlier}");
                return Err(Violation::new(at, expected, format!("a difference of {actual_ms} ms")));
            }
        }
    }
    Ok(())
}

/// Generates a delay of some tenths of a second.
fn delays() -> impl Strategy<Value = Step> {
    (1..20_u64).prop_map(|tenths| advance(tenths * 100))
}

/// Generates a detection whose timeout, single or doubled, equals no sum of [`delays`]. Fixed
/// scripts cover the boundaries.
fn detections() -> impl Strategy<Value = Step> {
    (1..20_u64).prop_map(|tenths| detect(tenths * 100 + 25))
}

/// R9, R17: `detect_failures` makes a member `Suspect` after `timeout` of silence and `Dead` after
/// twice that, and never improves or removes one.
pub fn silent_members_become_suspect_then_dead(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => delays(), 1 => detections(), 1 => Just(members())];
    let scripts = (updates_without_ties(), vec(step, 2..12))
        .prop_map(|(updates, steps)| [vec![receive(updates)], steps].concat());

    let zero_timeout_is_special = vec![receive(mixed_members(3)), detect(0), members()];
    let long_silence_wraps = vec![
        receive(mixed_members(PAST_U8)),
        advance(PAST_U32_MS),
        detect(1),
        detect(1),
        members(),
    ];
    let gossip_restarts_the_timeout = vec![
        announce(PORT),
        receive(mixed_members(1)),
        advance(1500),
        round(),
        pull(),
        detect(1000),
        members(),
        peers(),
    ];
    let mut fixed = [1, 900, 70_000, PAST_U32_MS + 5].map(boundary_is_off_by_one).to_vec();
    fixed.extend([
        zero_timeout_is_special,
        long_silence_wraps,
        member_is_taken_for_the_node_itself(),
        gossip_restarts_the_timeout,
    ]);

    property
        .cases(64)
        .forall(with_suffix(scripts, &[members()]), matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// Returns a script that detects failures 1 ms before and exactly at one and two `timeout`s of
/// silence, and again a second later.
fn boundary_is_off_by_one(timeout: u64) -> Vec<Step> {
    let mut script = vec![receive(mixed_members(3))];
    for delay in [timeout - 1, 1, timeout - 1, 1, 1000] {
        script.extend([advance(delay), detect(timeout), members()]);
    }
    script
}

/// Returns a script in which members with the node's own address and similar names fall silent.
fn member_is_taken_for_the_node_itself() -> Vec<Step> {
    let similar_members = members_at_own_address(&names_similar_to_own(), 0, &[("a", "1")]);

    let mut script = vec![announce(PORT), advance(5000), push_records(similar_members)];
    script.extend([detect(1000), records()]);
    script.extend([advance(2500), detect(1000), records()]);
    script
}

/// R9, R17: `detect_failures` leaves the node itself `Alive`.
pub fn detect_failures_leaves_the_local_node_alive(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![announce(PORT), advance(9000), detect(1000), own()];
    let verdict = property.every(shrink::by_steps([script]), check_node_is_alive);
    property.require_progress(verdict, About::Oneself.progress())
}

fn check_node_is_alive(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::own(Some(own)) = response
            && own.state != State::Alive
        {
            return Err(Violation::new(at, "n0 is Alive", format!("n0 is {:?}", own.state)));
        }
    }
    Ok(())
}

/// R9, R3, R17: only a higher heartbeat revives a member, and it restarts the timeout.
pub fn only_a_higher_heartbeat_revives_a_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let heartbeats = (1..3_u16, 3..9_u64).prop_map(|(node, heartbeat)| receive(vec![alive(node, heartbeat)]));
    let step = prop_oneof![3 => heartbeats, 4 => delays(), 3 => detections(), 2 => Just(members())];

    property
        .cases(64)
        .forall(with_suffix(vec(step, 3..16), &[members()]), matches_reference)
        .and_then(|| property.every([later_revival_is_different()], matches_reference))
}

/// Returns a script in which n1 is three times `Alive`, `Suspect` and `Dead`. The heartbeat with
/// which n1 died arrives again each time.
fn later_revival_is_different() -> Vec<Step> {
    const TIMEOUT_MS: u64 = 100;

    let mut script = Vec::new();
    for heartbeat in 1..=3 {
        let delivery = receive(vec![alive(1, heartbeat)]);
        script.extend([delivery.clone(), detect(TIMEOUT_MS), members()]);
        script.extend([advance(TIMEOUT_MS * 3 / 2), detect(TIMEOUT_MS), members()]);
        script.extend([advance(TIMEOUT_MS), detect(TIMEOUT_MS), delivery, members()]);
    }
    script
}

/// R9, R17: a suspicion with the same heartbeat does not restart the timeout.
pub fn suspicion_does_not_restart_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let choices = (OTHER_NODES, 1..9_u64, delays(), delays(), detections());
    let scripts = choices.prop_map(|(node, heartbeat, first_delay, second_delay, detection)| {
        let sign_of_life = receive(vec![alive(node, heartbeat)]);
        let suspicion = receive(vec![update(node, heartbeat, State::Suspect)]);
        vec![sign_of_life, first_delay, suspicion, second_delay, detection]
    });
    property
        .cases(64)
        .forall(with_suffix(scripts, &[members()]), matches_reference)
}
