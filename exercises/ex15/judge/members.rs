//! The manager's list of members after heartbeats, `join` and `leave`.

use ex15_protocol::{Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::LOCAL;
use crate::judge::histories::{bully_manager, other_members};
use crate::judge::model::{Call, determined_calls};
use crate::judge::notifications::require_local_node_listed_while_joined;

/// The property that `members`, `check_members` and `join` agree with the model.
pub fn reports_the_expected_states(case: &Case<'_, Script>) -> Result<(), Violation> {
    for call in determined_calls(case) {
        match call.response {
            Response::check(suspects) | Response::check_now(suspects) => {
                let expected = call.model.suspects();
                ensure!(*suspects == expected, call.violation(format!("{expected:?}")));
            }
            Response::members(members) => {
                require_states_of_others(&call, members)?;
                require_state_of_local_node(&call, members)?;
            }
            Response::join(false) => return Err(call.violation("true, because the seed accepts connections")),
            _ => {}
        }
    }
    Ok(())
}

/// Requires that `members`, apart from the local node, are the members of the model.
fn require_states_of_others(call: &Call<'_>, members: &[(u64, State)]) -> Result<(), Violation> {
    let local_id = call.model.local_id;
    let mut others = members.to_vec();
    others.retain(|(id, _)| *id != local_id);

    let states = call.model.other_states();
    let expected = format!("the members besides {local_id} are {states:?}");
    ensure!(others == states, call.violation(expected));
    Ok(())
}

/// Requires that `members` shows the local node as `Healthy` after `join`, and as `Left` or not at
/// all after `leave`.
fn require_state_of_local_node(call: &Call<'_>, members: &[(u64, State)]) -> Result<(), Violation> {
    let local_id = call.model.local_id;
    let mut local_entries = members.to_vec();
    local_entries.retain(|(id, _)| *id == local_id);

    let is_healthy = local_entries == [(local_id, State::Healthy)];
    let is_gone = local_entries.is_empty() || local_entries == [(local_id, State::Left)];

    match call.model.has_joined {
        Some(true) if !is_healthy => Err(call.violation(format!("{local_id} has joined, and is Healthy"))),
        Some(false) if !is_gone => Err(call.violation(format!("{local_id} has left: it is Left, or no member"))),
        _ => Ok(()),
    }
}

/// The property that each member has its expected state, and the time of its latest heartbeat.
fn records_each_heartbeat(case: &Case<'_, Script>) -> Result<(), Violation> {
    for call in determined_calls(case) {
        let (Step::last_heartbeat { id }, Response::last_heartbeat(reported_ms)) = (call.step, call.response) else {
            continue;
        };

        let expected_ms = call.model.others.get(id).map(|member| member.last_heartbeat_ms);
        let expected = match expected_ms {
            Some(millis) => format!("Some({millis}), in ms since the start"),
            None => format!("None, because {id} sent no heartbeat"),
        };
        ensure!(reported_ms.map(u64::from) == expected_ms, call.violation(expected));
    }
    reports_the_expected_states(case)
}

/// R9, R15: a heartbeat makes its sender a `Healthy` member and sets its `last_heartbeat`.
pub fn heartbeat_adds_a_healthy_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let lower_id = 1..LOCAL;
    let higher_id = LOCAL + 1..10;
    let step = prop_oneof![
        3 => higher_id.clone().prop_map(beat),
        1 => lower_id.prop_map(beat),
        2 => (1..5000_u32).prop_map(pass),
        2 => higher_id.prop_map(last_heartbeat),
        1 => Just(members()),
    ];
    let scripts = vec(step, 2..10).prop_map(|steps| [vec![bully_manager()], steps, vec![members()]].concat());

    let only_first_heartbeat_counts = vec![bully_manager(), beat(6), pass(1000), beat(6), last_heartbeat(6)];

    property
        .cases(64)
        .forall(scripts, records_each_heartbeat)
        .and_then(|| property.every(shrink::by_steps([only_first_heartbeat_counts]), records_each_heartbeat))
}

/// The property that `members` and subscribers show the local node from `join` to `leave`.
fn shows_the_local_node_while_joined(case: &Case<'_, Script>) -> Result<(), Violation> {
    reports_the_expected_states(case)?;

    for call in determined_calls(case) {
        if let Response::read_receiver(notification) = call.response {
            require_local_node_listed_while_joined(&call, notification)?;
        }
    }
    Ok(())
}

/// R9, R15: the local node is `Healthy` after each `join`, and absent after each `leave`.
pub fn join_adds_and_leave_removes_the_local_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (other_members(0), 1..3_usize).prop_map(|(others, departures)| {
        let mut script = vec![bully_manager()];
        script.extend(others.into_iter().map(beat));

        for _ in 0..departures {
            script.extend([join(), members(), read_receiver(0)]);
            script.extend([leave(), members(), read_receiver(0)]);
        }
        script.extend([join(), members(), read_receiver(0)]);
        script
    });
    property.cases(24).forall(scripts, shows_the_local_node_while_joined)
}
