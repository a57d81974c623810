//! Checks that a cluster makes progress once enough of its nodes can communicate again.

use ex27_protocol::{Role, Script, Step, members, node_name, steps::*};
use judge::{PropertyRunner, Verdict, Violation, with_suffix};

use crate::judge::Case;
use crate::judge::cluster::{N2, N3, N5, Transition, everyone, for_each_transition, reaching, schedules};

/// The number of times that the critical check runs the schedule of R17, so that slow designs pass.
const RECOVERY_ROUNDS: usize = 3;

/// R17: after any schedule, three nodes that can all talk elect a leader, repair their logs and
/// apply a new command.
pub fn a_majority_makes_progress(property: &mut PropertyRunner<Script>) -> Verdict {
    let recovery = [stabilize(everyone(3))];
    property
        .cases(96)
        .forall(with_suffix(schedules(3), &recovery), recovers_in_the_end)
}

/// R17: after any schedule, three nodes of five that can all talk elect a leader, repair their logs
/// and apply a new command.
pub fn three_of_five_make_progress(property: &mut PropertyRunner<Script>) -> Verdict {
    let recovery = [stabilize(reaching(&[N2, N3, N5]))];
    property
        .cases(96)
        .forall(with_suffix(schedules(5), &recovery), recovers_in_the_end)
}

/// R17: once all faults have ended, the nodes elect a leader and all apply a new command.
pub fn healed_cluster_applies_a_new_command(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut verdict = Verdict::Passed;
    for size in [3, 5] {
        let recovery = vec![stabilize(everyone(size)); RECOVERY_ROUNDS];
        let scripts = with_suffix(schedules(size), &recovery);
        verdict = verdict.and_then(|| property.cases(48).forall(scripts, recovers_in_the_end));
    }
    verdict
}

/// Checks that the cluster has recovered after the last step of a script.
fn recovers_in_the_end(case: &Case<'_>) -> Result<(), Violation> {
    let last_step = case.steps().count().saturating_sub(1);
    for_each_transition(case, |transition| {
        if transition.at != last_step {
            return Ok(());
        }
        has_recovered(transition)
    })
}

/// Checks the step `stabilize`: the connected nodes have a leader, the leader has applied a new
/// command, and all connected nodes have applied the same commands.
fn has_recovered(transition: &Transition<'_>) -> Result<(), Violation> {
    let Step::stabilize { reach } = *transition.step else {
        return Ok(());
    };
    let at = transition.at;

    let mut connected = Vec::new();
    for node in members(reach) {
        connected.extend(transition.after.get(&node));
    }

    let Some(leader) = connected.iter().find(|state| state.role == Role::Leader) else {
        return Err(Violation::new(at, "a leader", "no node is elected"));
    };
    let leader_name = node_name(leader.node);

    let applied_before = transition.before.values().map(|state| state.applied.len()).max();
    if leader.applied.len() <= applied_before.unwrap_or(0) {
        let actual = format!("{leader_name} leads, and its new command is not committed");
        return Err(Violation::new(at, "the new command is committed", actual));
    }

    for state in &connected {
        if state.applied != leader.applied {
            let name = node_name(state.node);
            let expected = format!("{name} applies the same commands as the leader {leader_name}");
            return Err(Violation::new(
                at,
                expected,
                format!("{name} has applied {:?}", state.applied),
            ));
        }
    }
    Ok(())
}
