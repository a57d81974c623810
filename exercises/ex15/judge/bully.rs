//! A bully on its own, in situations that the statement settles: the reference answers as it says.

use ex15_protocol::{Algorithm, Script, Step, Word, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{prelude::*, sample::subsequence};

use crate::judge::settled::settled;

/// A node, those below it and those above it.
fn neighbours() -> impl Strategy<Value = (u64, Vec<u64>, Vec<u64>)> {
    let lower = subsequence((1..20_u64).collect::<Vec<_>>(), 1..4);
    let higher = subsequence((21..40_u64).collect::<Vec<_>>(), 1..4);
    (Just(20_u64), lower, higher)
}

fn bully(id: u64, lower: &[u64], higher: &[u64]) -> Step {
    // Peers come in no particular order.
    node(0, id, Algorithm::Bully, [higher, lower].concat())
}

fn about(property: &mut PropertyRunner<Script>, script: impl Fn(u64, Vec<u64>, Vec<u64>) -> Vec<Step>) -> Verdict {
    let scripts = neighbours().prop_map(move |(id, lower, higher)| script(id, lower, higher));
    property.cases(48).forall(scripts, settled)
}

/// R3, R15: `start_election` sends `Election` to each higher peer, and nothing to a lower one.
pub fn the_higher_are_asked_and_no_others(property: &mut PropertyRunner<Script>) -> Verdict {
    about(property, |id, lower, higher| {
        vec![bully(id, &lower, &higher), start(0), is_leader(0)]
    })
}

/// R3, R15: a node without a higher peer is the leader at once, and tells everybody.
pub fn the_highest_announces_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    about(property, |id, lower, _| {
        vec![
            bully(id, &lower, &[]),
            start(0),
            leader(0),
            is_leader(0),
            bully(id, &[], &[]),
            start(0),
            leader(0),
        ]
    })
}

/// R3, R15: an `Election` of a lower node is answered by `Ok`, and by an election of its own if none is under way.
pub fn the_lower_are_answered(property: &mut PropertyRunner<Script>) -> Verdict {
    about(property, |id, lower, higher| {
        let mut script = vec![bully(id, &lower, &higher)];
        script.extend(lower.iter().map(|low| hear(0, *low, Word::Election(*low))));
        script.extend([
            bully(id, &lower, &[]),
            hear(0, lower[0], Word::Election(lower[0])),
            leader(0),
        ]);
        script
    })
}

/// R3, R15: who is answered by a higher node does not lead, but follows who is announced, or stands again when time is over.
pub fn who_is_answered_waits(property: &mut PropertyRunner<Script>) -> Verdict {
    about(property, |id, lower, higher| {
        let answered = [
            bully(id, &lower, &higher),
            start(0),
            hear(0, higher[0], Word::Ok(higher[0])),
            is_leader(0),
        ];
        let follows = [
            hear(0, higher[0], Word::Coordinator(higher[0])),
            leader(0),
            is_leader(0),
            timeout(0),
            leader(0),
        ];
        let again = [timeout(0), is_leader(0)];
        [answered.as_slice(), &follows, &answered, &again].concat()
    })
}

/// R3, R15: who stood leads when time is over and no higher node has answered, and tells everybody; who did not stand does nothing.
pub fn who_is_not_answered_wins(property: &mut PropertyRunner<Script>) -> Verdict {
    about(property, |id, lower, higher| {
        let idle = [bully(id, &lower, &higher), timeout(0), leader(0)];
        [idle.as_slice(), &[start(0), timeout(0), leader(0), is_leader(0)]].concat()
    })
}

/// R3, R15: a `Coordinator` that is lower is not followed: a new election begins.
pub fn a_lower_coordinator_is_contested(property: &mut PropertyRunner<Script>) -> Verdict {
    about(property, |id, lower, higher| {
        vec![
            bully(id, &lower, &higher),
            hear(0, lower[0], Word::Coordinator(lower[0])),
            leader(0),
        ]
    })
}

/// R3, R15: a leader that `set_peers` names no longer is forgotten; one that it still names is not.
pub fn a_leader_that_is_gone_is_forgotten(property: &mut PropertyRunner<Script>) -> Verdict {
    about(property, |id, lower, higher| {
        let follows = [
            bully(id, &lower, &higher),
            hear(0, higher[0], Word::Coordinator(higher[0])),
        ];
        let rest = [set_peers(0, higher.clone()), leader(0), set_peers(0, lower), leader(0)];
        [follows.as_slice(), &rest].concat()
    })
}
