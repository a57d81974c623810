//! What a node believes of others, and of itself.

use crate::judge::silence::{About, unless_silent};
use crate::judge::{any_state, some_news};
use ex22_protocol::{Difference, Mode, News, Own, Response, SELF, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R1: a new node knows nobody, gossips once a second with three others, in the mode that it is given.
pub fn a_new_node_is_that_of_the_statement(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(
        [Mode::Push, Mode::Pull, Mode::PushPull].map(new_node).to_vec(),
        matches_reference,
    )
}

/// R2: who announces itself again is at the new address, and after its next round has a later heartbeat than ever before.
pub fn a_new_address_comes_with_a_later_heartbeat(property: &mut PropertyRunner<Script>) -> Verdict {
    let life = prop_oneof![3 => Just(round()), 2 => Just(own())];
    let script = (1..9999_u16, vec(life, 1..8), 1..9999_u16).prop_map(|(first, life, then)| {
        let mut script = vec![announce(first)];
        script.extend(life);
        script.extend([own(), announce(then)]);
        script
    });
    let verdict = property
        .cases(32)
        .forall_then(script, &[round(), own()], |case: &Case<'_, Script>| {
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
                            return Err(Violation::at(at, "the address is not the one announced last"));
                        }
                        if moved && latest.is_some_and(|latest| own.heartbeat <= latest) {
                            let text = "others have heard of a heartbeat that is as late: they ignore the new address";
                            return Err(Violation::at(at, text));
                        }
                        moved = false;
                        latest = latest.max(Some(own.heartbeat));
                    }
                    _ => {}
                }
            }
            Ok(())
        });
    unless_silent(property, About::Oneself, verdict)
}

/// R3: of two updates about a member, that of the later heartbeat is believed, and a stranger is a
/// member from then on.
pub fn later_heartbeats_win(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => some_news().prop_map(hear), 2 => Just(members())];
    property.cases(96).forall(vec(step, 1..10), matches_reference)
}

/// R3: of two updates of the same heartbeat the worse one is believed, whatever comes first.
pub fn of_equal_heartbeats_the_worse_story_wins(property: &mut PropertyRunner<Script>) -> Verdict {
    let update = (1..3_u8, 3..5_u64, any_state()).prop_map(|(node, heartbeat, state)| News { node, heartbeat, state });
    let step = prop_oneof![3 => vec(update, 1..3).prop_map(hear), 2 => Just(members())];
    property.cases(96).forall(vec(step, 2..10), matches_reference)
}

/// What others claim about the node itself, which lives on meanwhile.
fn claims(life: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let claim = (0..20_u64, any_state()).prop_map(|(heartbeat, state)| {
        let node = SELF;
        hear(vec![News { node, heartbeat, state }])
    });
    let life = prop_oneof![3 => claim, 2 => life];
    (1..9999_u16, vec(life, 1..8)).prop_map(|(port, life)| {
        let mut script = vec![announce(port)];
        script.extend(life);
        script
    })
}

/// What the node says of itself at the end, if it was announced before anybody spoke of it.
fn at_the_end<'a>(case: &Case<'a, Script>) -> Option<(usize, &'a Option<Own>)> {
    let begins = |step: &Step| matches!(step, Step::announce { .. });
    let speaks = |step: &Step| matches!(step, Step::hear { news } if news.iter().any(|news| news.node == SELF));
    let (_, first, _) = case.steps().find(|(_, step, _)| begins(step) || speaks(step))?;
    let (at, _, last) = case.steps().next_back()?;
    match last {
        Response::own(own) if begins(first) => Some((at, own)),
        _ => None,
    }
}

/// R4: a node is alive, and where it has said, whatever others claim.
pub fn nobody_else_decides_about_oneself(property: &mut PropertyRunner<Script>) -> Verdict {
    let moving = (1..9999_u16).prop_map(announce);
    property.cases(64).forall_then(claims(moving), &[own()], |case| {
        let Some((at, own)) = at_the_end(case) else {
            return Ok(());
        };
        let mut announced = case.steps().filter_map(|(_, step, _)| match step {
            Step::announce { port } => Some(*port),
            _ => None,
        });
        match (own, announced.next_back()) {
            (Some(own), Some(port)) if own.state == State::Alive && own.port == port => Ok(()),
            (_, Some(port)) => {
                let text = format!(
                    "the node is alive and at 127.0.0.1:{port}, whatever others say (port 65535 is any other address)"
                );
                Err(Violation::at(at, text))
            }
            _ => Ok(()),
        }
    })
}

/// R4: what others claim about a node, be it of an earlier life, is overtaken by its next round.
pub fn what_others_claim_is_overtaken(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(64)
        .forall_then(claims(Just(round())), &[round(), own()], |case| {
            let Some((at, own)) = at_the_end(case) else {
                return Ok(());
            };
            let claims = case.steps().flat_map(|(_, step, _)| match step {
                Step::hear { news } => news.as_slice(),
                _ => &[],
            });
            let highest = claims.filter(|news| news.node == SELF).map(|news| news.heartbeat).max();
            match (own, highest) {
                (Some(own), Some(highest)) if own.heartbeat <= highest => {
                    let text =
                        format!("others believe heartbeat {highest}; the node must get beyond it to be believed");
                    Err(Violation::at(at, text))
                }
                _ => Ok(()),
            }
        });
    unless_silent(property, About::Oneself, verdict)
}

/// R5: a `Pull` is answered with all that is known, and a `Push` with an `Ack`.
pub fn a_question_is_answered_with_all(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => some_news().prop_map(push), 2 => Just(pull())];
    property.cases(48).forall(vec(step, 1..6), matches_reference)
}

/// R5: a `PushPull` is heard, and answered with all that is known then.
pub fn an_exchange_goes_both_ways(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => some_news().prop_map(hear), 3 => some_news().prop_map(push_pull), 1 => Just(members())];
    property.cases(48).forall(vec(step, 1..6), matches_reference)
}

/// R4, R8: after an exchange both know the same, themselves included: an echo of one's own words changes nothing.
pub fn two_nodes_agree_after_an_exchange(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (some_news(), some_news()).prop_map(|(one, other)| vec![meet(one, other)]);
    property.cases(48).forall(script, matches_reference)
}

/// R8: two nodes agree if they know the same members in the same way, whenever each has heard of them.
pub fn convergence_looks_at_everything_but_clocks(property: &mut PropertyRunner<Script>) -> Verdict {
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
    property.every(scripts.collect(), matches_reference)
}
