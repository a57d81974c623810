//! The safety of a cluster's elections and logs under faults, after figure 3 of the Raft paper.
//!
//! Safety holds trivially for nodes that do nothing, so each check also requires progress in a
//! cluster without faults.

use ex02_protocol::{Entry, Role, Script, node_name};
use judge::invariants::{ElectionSafety, log_matching};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::cluster::{Change, for_each_change, for_each_transition};
use crate::judge::comparison::Property;
use crate::judge::getters::skipping;
use crate::judge::progress::Milestone;
use crate::judge::schedules::{FAULTS_END, any_cluster_size, schedule};
use crate::judge::search;

/// The number of schedules per property.
pub const SCHEDULES: u32 = 104;
/// The number of schedules for violations that are rare.
pub const MANY_SCHEDULES: u32 = 224;

/// Checks `holds` on this many `schedules` of clusters of any size, after each of which the faults
/// end. Also fails a cluster that does not reach `milestone`.
pub fn check_schedules(
    property: &mut PropertyRunner<Script>,
    schedules: u32,
    milestone: Milestone,
    holds: Property,
) -> Verdict {
    let scripts = schedule(any_cluster_size()).prop_map(move |script| skipping(milestone.skipped_getters(), script));

    property.epilogue(FAULTS_END).cases(schedules);
    let verdict = property.forall(scripts, holds);
    property.require_progress(verdict, milestone.progress())
}

/// R9, R4: no two nodes lead the same term.
pub fn a_term_has_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, SCHEDULES, Milestone::Election, has_one_leader_per_term)
        .and_then(|| search::explore_elections(property, has_one_leader_per_term))
}

fn has_one_leader_per_term(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut elections = ElectionSafety::default();
    let result = for_each_change(case, |at, change| {
        if change.after.role == Role::Leader {
            elections.observe_leader(at, &change.name, change.after.term)?;
        }
        Ok(())
    });
    result.map_err(|violation| violation.rule("R4: a term never has two leaders."))
}

/// R9: two logs with an entry of the same index and term are identical up to that entry.
pub fn logs_match_up_to_an_entry_with_the_same_index_and_term(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, SCHEDULES, Milestone::Replication, logs_match)
}

/// Compares each log that changes with the logs of all nodes.
fn logs_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    let position = |entry: &Entry| (entry.index, entry.term);

    for_each_transition(case, |transition| {
        for Change { name, before, after } in &transition.changes {
            if before.log == after.log {
                continue;
            }
            check_indices(transition.at, name, &after.log)?;

            for (index, other) in (0..).zip(transition.nodes) {
                let other_name = node_name(index);
                log_matching(transition.at, (name, &after.log), (&other_name, &other.log), position)?;
            }
        }
        Ok(())
    })
}

/// Requires that the entries of the node `name` have the indices 1, 2 and so on.
fn check_indices(at: usize, name: &str, log: &[Entry]) -> Result<(), Violation> {
    for (index, entry) in (1..).zip(log) {
        if entry.index != index {
            let actual = format!("{name} has {entry:?} at position {index}");
            return Err(Violation::new(at, format!("index: {index}"), actual)
                .rule("the entries of a log have consecutive indices from 1."));
        }
    }
    Ok(())
}
