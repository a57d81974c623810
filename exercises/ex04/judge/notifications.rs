//! The `MembershipChange` actions that report changes of state.

use std::collections::BTreeMap;

use ex04_protocol::State::{self, Alive, Dead, Left, Suspect};
use ex04_protocol::{Action, Peer, Response, Script, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::messages::{actions, alive, silence, update, watch};
use crate::judge::progress::some_listed_peer;
use crate::judge::{P1, P4, P5};

/// R3: exactly one `MembershipChange` reports each change of state, with the old and new state.
pub fn each_state_change_is_reported_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let own_decisions_are_not_reported = [1, 2, 3].map(|peers| {
        let mut script = vec![sync(alive(1..=peers)), members(), silence(P1)];
        script.extend(watch(3 * peers + 9));
        script
    });

    let verdict = property
        .cases(96)
        .forall(messages_and_reads(), reports_each_change_once)
        .and_then(|| property.every(own_decisions_are_not_reported, reports_each_change_once));
    property.require_progress(verdict, some_listed_peer())
}

/// Generates updates and `SyncRequest`s, each followed by a read of the members. p5 is unknown at
/// first.
fn messages_and_reads() -> impl Strategy<Value = Vec<Step>> {
    let states = select(vec![Alive, Suspect, Dead, Left]);
    let any_update =
        (P1..=P5, states, 0..4_u64).prop_map(|(peer, state, incarnation)| update(peer, state, incarnation));
    let updates = vec(any_update, 1..3);
    let message = prop_oneof![6 => updates.clone().prop_map(|updates| gossip(P1, updates)), 2 => updates.prop_map(sync), 1 => (P1..=P5).prop_map(sync_request)];

    vec(message, 1..10).prop_map(|messages| {
        let mut script = vec![sync(alive(P1..=P4)), members()];
        for message in messages {
            script.extend([message, members()]);
        }
        script
    })
}

/// Checks that each reported change starts from the state that was last reported, and that
/// `all_members` shows the reported states.
pub fn reports_each_change_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut reported_states = BTreeMap::<Peer, State>::new();
    for (at, _, response) in case.steps() {
        for action in actions(response) {
            let Action::Changed { peer, old, new, .. } = *action else {
                continue;
            };
            // The old state of a new member is unspecified.
            let Some(previous) = reported_states.insert(peer, new) else {
                continue;
            };

            let expected = format!("no MembershipChange of p{peer}, or one with old_state: {previous:?}");
            let actual = format!("{action:?}");
            ensure!(old == previous, Violation::new(at, expected, actual));
        }

        if let Response::members(members) = response {
            check_states_were_reported(at, members, &reported_states)?;
            reported_states = members.iter().map(|member| (member.peer, member.state)).collect();
        }
    }
    Ok(())
}

/// Checks that each of the `members` that the step `at` lists is in its last reported state.
fn check_states_were_reported(
    at: usize,
    members: &[Update],
    reported_states: &BTreeMap<Peer, State>,
) -> Result<(), Violation> {
    for member in members {
        let actual = match reported_states.get(&member.peer) {
            Some(state) if *state == member.state => continue,
            Some(state) => format!("no MembershipChange since the state {state:?}"),
            // An arrival has no old state, and need not be reported.
            None => continue,
        };
        return Err(Violation::new(
            at,
            format!("MembershipChange(p{}: .. -> {:?})", member.peer, member.state),
            actual,
        ));
    }
    Ok(())
}
