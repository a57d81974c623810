//! The safety of a cluster's elections and logs under faults, after figure 3 of the Raft paper.
//!
//! Safety holds trivially for nodes that do nothing, so each check also requires progress in a
//! cluster without faults.

use std::collections::BTreeMap;

use ex02_protocol::{Entry, NodeIndex, Role, Script, Vote, common_prefix_len, node_name};
use judge::invariants::{ElectionSafety, log_matching, never_decreases};
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::cluster::{Change, for_each_change, for_each_transition};
use crate::judge::comparison::Property;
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
    property.epilogue(FAULTS_END).cases(schedules);
    let verdict = property.forall(schedule(any_cluster_size()), holds);
    property.require_progress(verdict, milestone.progress())
}

/// R4, R9: no two nodes lead the same term.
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

/// R3, R9: no node votes for two candidates in the same term, itself included.
pub fn a_node_votes_once_a_term(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, SCHEDULES, Milestone::Election, votes_once_per_term)
}

fn votes_once_per_term(case: &Case<'_, Script>) -> Result<(), Violation> {
    // The first candidate for which each voter has voted in each term.
    let mut first_votes = BTreeMap::<(NodeIndex, u64), NodeIndex>::new();

    for_each_transition(case, |transition| {
        for &Vote { voter, candidate, term } in transition.votes {
            let first_candidate = *first_votes.entry((voter, term)).or_insert(candidate);
            if first_candidate != candidate {
                let [voter, first, second] = [voter, first_candidate, candidate].map(node_name);
                let actual = format!("{voter} votes for {first} and for {second} in term {term}");
                let violation = Violation::new(transition.at, "at most one vote per term", actual);
                return Err(violation.rule("R3: a node votes for no one else in the same term."));
            }
        }
        Ok(())
    })
}

/// R1, R9: no node goes back to an older term or a lower commit index.
pub fn terms_and_commits_never_decrease(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, SCHEDULES, Milestone::Commit, counters_never_decrease)
}

fn counters_never_decrease(case: &Case<'_, Script>) -> Result<(), Violation> {
    let result = for_each_change(case, |at, Change { name, before, after }| {
        never_decreases(at, name, "term", before.term, after.term)?;
        never_decreases(at, name, "commit index", before.commit, after.commit)
    });
    result.map_err(|violation| violation.rule("R1: the term and `commit_index` never decrease."))
}

/// R7, R9: as long as a node leads, its log only grows.
pub fn a_leader_only_appends(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, SCHEDULES, Milestone::Replication, |case| {
        for_each_change(case, check_leader_keeps_its_log)
    })
}

fn check_leader_keeps_its_log(at: usize, change: &Change<'_>) -> Result<(), Violation> {
    let Change { name, before, after } = change;
    let has_led_throughout = before.role == Role::Leader && after.role == Role::Leader && before.term == after.term;

    let kept = common_prefix_len(&before.log, &after.log);
    let removed = &before.log[kept..];
    if has_led_throughout && !removed.is_empty() {
        let actual = format!("{name} leads and loses {removed:?}");
        let violation = Violation::new(at, "the leader keeps all its entries", actual);
        return Err(violation.rule("R7: a leader never changes or removes an entry of its log."));
    }
    Ok(())
}

/// R5, R9: an entry is removed only by a conflicting one, and never once it is committed.
pub fn only_conflicting_uncommitted_entries_are_removed(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, MANY_SCHEDULES, Milestone::Replication, |case| {
        for_each_change(case, check_removal)
    })
}

/// Requires that a node removes no committed entry. Within a term, also requires that an entry of
/// another term replaces the first removed entry.
fn check_removal(at: usize, change: &Change<'_>) -> Result<(), Violation> {
    let Change { name, before, after } = change;
    let kept = common_prefix_len(&before.log, &after.log);
    let removed = &before.log[kept..];
    let Some(first_removed) = removed.first() else {
        return Ok(());
    };

    if first_removed.index <= before.commit {
        let actual = format!("{name} removes {first_removed:?}, which it had committed");
        return Err(Violation::new(at, "committed entries stay", actual));
    }

    let replacement = after.log.get(kept);
    let is_conflict = replacement.is_some_and(|entry| entry.term != first_removed.term);
    if before.term == after.term && !is_conflict {
        let actual = format!("{name} removes {removed:?}, and no entry of another term takes its place");
        return Err(Violation::new(at, "entries stay unless they conflict", actual));
    }
    Ok(())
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
            let actual = format!("{name} has {entry:?} at another index");
            return Err(Violation::new(at, "consecutive indexes from 1", actual));
        }
    }
    Ok(())
}
