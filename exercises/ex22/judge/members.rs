//! Announcements, precedence, replies and convergence.

use crate::judge::fixed;
use crate::judge::progress::About;
use crate::judge::{PORT, alive, any_state, some_updates};
use ex22_protocol::{Difference, Mode, Own, Response, SELF, Script, State, Step, Update, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

/// R1: a new node has no members, an interval of one second, a `fanout` of 3 and the given mode.
pub fn new_node_has_default_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([[Mode::Push, Mode::Pull, Mode::PushPull].map(new_node).to_vec()]),
        matches_reference,
    )
}

/// R2: a node that announces itself again has the new address and, after its next round, a higher
/// heartbeat than ever before.
pub fn address_change_increases_the_heartbeat(property: &mut PropertyRunner<Script>) -> Verdict {
    let other_steps = prop_oneof![3 => Just(round()), 2 => Just(own())];
    let script = (1..9999_u16, vec(other_steps, 1..8), 1..9999_u16).prop_map(|(first, other_steps, then)| {
        let mut script = vec![announce(first)];
        script.extend(other_steps);
        script.extend([own(), announce(then)]);
        script
    });
    let verdict = property
        .cases(32)
        .forall(with_suffix(script, &[round(), own()]), check_address_changes);
    property
        .require_progress(verdict, About::Oneself.progress())
        .and_then(|| {
            let moves = [1, 2, 2, 1]
                .into_iter()
                .flat_map(|port| [announce(port), round(), round(), own()]);
            property.every(shrink::never([moves.collect::<Vec<_>>()]), check_address_changes)
        })
        .and_then(|| {
            property.every(
                shrink::never([[
                    announce(1),
                    receive(vec![alive(SELF, 900)]),
                    announce(2),
                    round(),
                    own(),
                ]]),
                check_claims,
            )
        })
}

fn check_address_changes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut latest = None;
    let mut port = None;
    let mut moved = false;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::announce { port: now }, _) => {
                moved = port.is_some();
                port = Some(*now);
            }
            (_, Response::own(own)) => {
                let Some(own) = own else { continue };
                if Some(own.port) != port {
                    return Err(Violation::new(
                        at,
                        format!("the port announced last, {}", port.unwrap_or(0)),
                        format!("{own:?}"),
                    ));
                }
                if moved && latest.is_some_and(|latest| own.heartbeat <= latest) {
                    return Err(Violation::new(
                        at,
                        format!("a heartbeat above {}", latest.unwrap_or(0)),
                        own.heartbeat,
                    ));
                }
                moved = false;
                latest = latest.max(Some(own.heartbeat));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R3: an update about an unknown node, or with a higher heartbeat, is adopted with all its fields.
pub fn update_with_a_higher_heartbeat_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => some_updates().prop_map(receive), 2 => Just(members())];
    property
        .cases(64)
        .forall(vec(step, 1..10), matches_reference)
        .and_then(|| property.every(fixed::higher_heartbeats(), matches_reference))
        .and_then(|| property.burst(&[receive(fixed::many(BURST)), members()], matches_reference))
}

/// R3: at equal heartbeats, the worse state wins in any order of arrival.
pub fn worse_state_wins_at_equal_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let update =
        (1..3_u16, 3..5_u64, any_state()).prop_map(|(node, heartbeat, state)| Update { node, heartbeat, state });
    let step = prop_oneof![3 => vec(update, 1..3).prop_map(receive), 2 => Just(members())];
    property
        .cases(64)
        .forall(vec(step, 2..10), matches_reference)
        .and_then(|| property.every(fixed::equal_heartbeats(), matches_reference))
}

/// R3: at equal heartbeats, the address and metadata are those of the update with the worse state.
pub fn worse_state_also_replaces_address_and_metadata(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(fixed::equal_heartbeats_with_other_content(), matches_reference)
}

/// Generates updates about `n0`, mixed with the steps of `other_steps`.
fn claims(other_steps: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let claim = (0..20_u64, any_state()).prop_map(|(heartbeat, state)| {
        let node = SELF;
        receive(vec![Update { node, heartbeat, state }])
    });
    let other_steps = prop_oneof![3 => claim, 2 => other_steps];
    (1..9999_u16, vec(other_steps, 1..8)).prop_map(|(port, other_steps)| {
        let mut script = vec![announce(port)];
        script.extend(other_steps);
        script
    })
}

/// Returns the node's final entry, if it was announced before any update about it.
fn final_own_entry<'a>(case: &Case<'a, Script>) -> Option<(usize, &'a Option<Own>)> {
    let is_announcement = |step: &Step| matches!(step, Step::announce { .. });
    let is_about_self =
        |step: &Step| matches!(step, Step::receive { news } if news.iter().any(|news| news.node == SELF));
    let (_, first, _) = case
        .steps()
        .find(|(_, step, _)| is_announcement(step) || is_about_self(step))?;
    let (at, _, last) = case.steps().next_back()?;
    match last {
        Response::own(own) if is_announcement(first) => Some((at, own)),
        _ => None,
    }
}

/// R4: updates from others change neither a node's state nor its address.
pub fn updates_do_not_change_own_state_or_address(property: &mut PropertyRunner<Script>) -> Verdict {
    let moving = (1..9999_u16).prop_map(announce);
    property
        .cases(64)
        .forall(with_suffix(claims(moving), &[own()]), check_own_entry)
        .and_then(|| property.every(fixed::accusations(), check_own_entry))
}

fn check_own_entry(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, own)) = final_own_entry(case) else {
        return Ok(());
    };
    let mut announced = case.steps().filter_map(|(_, step, _)| match step {
        Step::announce { port } => Some(*port),
        _ => None,
    });
    match (own, announced.next_back()) {
        (Some(own), Some(port)) if own.state == State::Alive && own.port == port => Ok(()),
        (_, Some(port)) => Err(Violation::new(
            at,
            format!("n0 is Alive at 127.0.0.1:{port}"),
            own.map_or("n0 is missing".to_owned(), |own| {
                format!(
                    "n0 is {:?} at {} address",
                    own.state,
                    if own.port == port { "that" } else { "another" }
                )
            }),
        )),
        _ => Ok(()),
    }
}

/// R4: after its next round, a node's heartbeat exceeds any that others attribute to it.
pub fn own_heartbeat_exceeds_any_received_for_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(64)
        .forall(with_suffix(claims(Just(round())), &[round(), own()]), check_claims);
    property
        .require_progress(verdict, About::Oneself.progress())
        .and_then(|| {
            let scripts = [255, 65_535, 1 << 32, (1 << 53) + 1, 1 << 63]
                .into_iter()
                .flat_map(|heartbeat| {
                    [State::Alive, State::Dead].map(|state| {
                        [
                            announce(PORT),
                            receive(vec![Update {
                                node: SELF,
                                heartbeat,
                                state,
                            }]),
                            receive(vec![alive(SELF, 3)]),
                            round(),
                            own(),
                        ]
                    })
                });
            property.every(shrink::never(scripts), check_claims)
        })
        .and_then(|| {
            property.every(
                shrink::never([[
                    node(Mode::Pull, 3),
                    announce(1),
                    push_pull(vec![alive(1, 1), alive(SELF, 900)]),
                    round(),
                    own(),
                ]]),
                check_claims,
            )
        })
}

fn check_claims(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, own)) = final_own_entry(case) else {
        return Ok(());
    };
    let claims = case.steps().flat_map(|(_, step, _)| match step {
        Step::receive { news } | Step::push_pull { news } => news.as_slice(),
        _ => &[],
    });
    let highest = claims.filter(|news| news.node == SELF).map(|news| news.heartbeat).max();
    match (own, highest) {
        (Some(own), Some(highest)) if own.heartbeat <= highest => Err(Violation::new(
            at,
            format!("a heartbeat above {highest}"),
            own.heartbeat,
        )),
        _ => Ok(()),
    }
}

/// R5: a `Push` is merged and answered with `Ack`, and a `Pull` is answered with all members.
pub fn push_is_acknowledged_and_pull_returns_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => some_updates().prop_map(push), 2 => Just(pull())];
    property
        .cases(48)
        .forall(vec(step, 1..6), matches_reference)
        .and_then(|| property.every(fixed::pulls(), matches_reference))
}

/// R5: a `PushPull` is merged, then answered with all members.
pub fn push_pull_is_merged_and_returns_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => some_updates().prop_map(receive), 3 => some_updates().prop_map(push_pull), 1 => Just(members())];
    property
        .cases(48)
        .forall(vec(step, 1..6), matches_reference)
        .and_then(|| property.every(fixed::exchanges(), matches_reference))
}

/// R8, R4: two nodes have converged after a `PushPull` and its reply.
pub fn two_nodes_converge_after_push_pull(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (some_updates(), some_updates()).prop_map(|(one, other)| vec![meet(one, other)]);
    property.cases(48).forall(script, matches_reference)
}

/// R8: `check_convergence` compares all members in all fields except `last_seen`.
pub fn check_convergence_compares_all_but_last_seen(property: &mut PropertyRunner<Script>) -> Verdict {
    let differences = [
        Difference::Nothing,
        Difference::LastSeen,
        Difference::Heartbeat,
        Difference::State,
        Difference::Address,
        Difference::Metadata,
        Difference::Missing,
        Difference::More,
        Difference::Another,
    ];
    let scripts = [0, 1, 4]
        .into_iter()
        .flat_map(|more| differences.map(|difference| vec![agree(more, difference)]));
    property
        .every(scripts, matches_reference)
        .and_then(|| property.every(fixed::comparisons(), matches_reference))
}
