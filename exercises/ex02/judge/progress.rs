//! Progress of a connected majority after faults.

use ex02_protocol::{Entries, NodeSet, Role, Script, Size, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::cluster::{Transition, follow, name, schedule};
use crate::judge::{N1, N2, N3, N5, reaching};

/// The command of the last proposal, which no schedule has.
const LAST: u32 = 1000;
/// More entries than a batch of 64 holds.
const BACKLOG: usize = 70;
/// More entries than a byte can count.
const LONG_BACKLOG: usize = 300;

/// R10: after any schedule, three connected nodes elect a leader, repair their logs and apply a new
/// command.
pub fn connected_cluster_of_three_makes_progress(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall(
            with_suffix(schedule(Just(Size::Three)), &[stabilize(reaching(&[N1, N2, N3]), LAST)]),
            progress,
        )
        .and_then(|| {
            // n3 misses a long history, and n1 then becomes unreachable.
            let script = [
                vec![cluster(Size::Three), campaign(N1, reaching(&[N2]))],
                vec![propose(N1); BACKLOG],
                vec![replicate(N1, reaching(&[N2])); 2],
                vec![stabilize(reaching(&[N2, N3]), LAST)],
            ];
            property.every(shrink::never([script.concat()]), progress)
        })
}

/// R10: after any schedule, three connected nodes out of five elect a leader, repair their logs and
/// apply a new command.
pub fn three_of_five_make_progress(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(96).forall(
        with_suffix(schedule(Just(Size::Five)), &[stabilize(reaching(&[N2, N3, N5]), LAST)]),
        progress,
    )
}

/// R10: once all faults have ended, the timers that the nodes have set lead to a leader, and every
/// node applies a new command.
pub fn healed_cluster_applies_a_new_command(property: &mut PropertyRunner<Script>) -> Verdict {
    let size = prop_oneof![Just(Size::Three), Just(Size::Five)];
    property
        .cases(128)
        .forall(with_suffix(schedule(size), &[heal(LAST)]), progress)
        .and_then(|| {
            // n3 misses a long history.
            let script = [
                vec![cluster(Size::Three), campaign(N1, reaching(&[N2]))],
                vec![propose(N1); LONG_BACKLOG],
                vec![
                    replicate(N1, reaching(&[N2])),
                    campaign(N2, reaching(&[N1])),
                    heal(LAST),
                ],
            ];
            property.every(shrink::never([script.concat()]), progress)
        })
}

fn progress(case: &Case<'_, Script>) -> Result<(), Violation> {
    follow(case, |transition| match transition.step {
        Step::stabilize { reach, .. } => settled(transition, *reach),
        Step::heal { .. } => settled(transition, (1 << transition.size) - 1),
        _ => Ok(()),
    })
}

/// Requires that a node of `reach` leads, that its log ends in the last command, and that all of
/// `reach` have applied that log.
fn settled(transition: &Transition<'_>, reach: NodeSet) -> Result<(), Violation> {
    let nodes = || {
        transition
            .now
            .iter()
            .filter(|(node, _)| reach.checked_shr(u32::from(**node)).is_some_and(|bits| bits & 1 == 1))
    };
    let Some((_, leader)) = nodes()
        .filter(|(_, node)| node.role == Role::Leader)
        .max_by_key(|(_, node)| node.term)
    else {
        return Err(Violation::new(transition.at, "a leader", "no node is elected"));
    };
    if leader.log.last().is_none_or(|entry| entry.value != LAST) {
        return Err(Violation::new(
            transition.at,
            format!("command {LAST} at the end of the leader's log"),
            Entries(&leader.log),
        ));
    }
    for place in (0..NodeSet::BITS as u8).filter(|place| reach >> place & 1 == 1) {
        let applied = transition.now.get(&place).map_or(&[][..], |node| &node.applied);
        if applied != leader.log {
            return Err(Violation::new(
                transition.at,
                format!("every connected node applies {}", Entries(&leader.log)),
                format!("{} has applied {}", name(place), Entries(applied)),
            ));
        }
    }
    Ok(())
}
