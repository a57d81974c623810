//! The safety of the entries that a cluster commits and applies under faults, after figure 3 of the
//! Raft paper.

use ex02_protocol::{Entry, Role, Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::cluster::{Change, Transition, for_each_change, for_each_transition};
use crate::judge::progress::Milestone;
use crate::judge::safety::{MANY_SCHEDULES, SCHEDULES, check_schedules};
use crate::judge::search;

/// R9: a committed entry is in the log of every leader of a later term.
pub fn later_leaders_have_every_committed_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, MANY_SCHEDULES, Milestone::Commit, leaders_are_complete)
        .and_then(|| search::explore_replication(property, leaders_are_complete))
}

/// An entry that some node has committed.
struct Committed {
    entry: Entry,
    /// The term of the first node that was seen to have committed the entry.
    term: u64,
}

fn leaders_are_complete(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Shrinking can remove the step that reveals the logs.
    if !matches!(case.steps().nth(1), Some((_, Step::watch_logs {}, _))) {
        return Ok(());
    }

    let mut committed = Vec::new();

    for_each_transition(case, |transition| {
        for change in &transition.changes {
            record_commits(transition.at, change, &mut committed)?;
        }

        for change in &transition.changes {
            if change.after.role == Role::Leader {
                check_leader_has(transition.at, change, &committed)?;
            }
        }
        Ok(())
    })
}

/// Extends `committed` by the entries that the changed node is the first to commit. Fails if the
/// node's commit index lies beyond its log.
fn record_commits(at: usize, change: &Change<'_>, committed: &mut Vec<Committed>) -> Result<(), Violation> {
    let node = change.after;

    let log_length = node.log.len() as u64;
    if node.commit > log_length {
        let actual = format!("{} has committed {} of {log_length} entries", change.name, node.commit);
        return Err(
            Violation::new(at, "commit_index() <= log().len()", actual).rule("a node commits only entries of its log.")
        );
    }

    let own_commits = &node.log[..node.commit as usize];
    for &entry in own_commits.iter().skip(committed.len()) {
        committed.push(Committed { entry, term: node.term });
    }
    Ok(())
}

/// Requires that a `leader` has each entry that was `committed` in an earlier term.
fn check_leader_has(at: usize, leader: &Change<'_>, committed: &[Committed]) -> Result<(), Violation> {
    let name = &leader.name;
    let leader_term = leader.after.term;

    for (index, &Committed { entry, term }) in (1..).zip(committed) {
        let has_entry = leader.after.entry_at(index) == Some(entry);
        if term < leader_term && !has_entry {
            let expected = format!("a leader with {entry:?}, committed in term {term}");
            let actual = format!("{name} leads term {leader_term} without this entry");
            return Err(Violation::new(at, expected, actual));
        }
    }
    Ok(())
}

/// R9, R6: every node applies the same commands, from index 1 on, without gap or repetition.
pub fn all_nodes_apply_the_same_commands(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, MANY_SCHEDULES, Milestone::Commit, applied_entries_agree)
        .and_then(|| search::explore_replication(property, applied_entries_agree))
}

/// The first application of an index in the cluster.
struct FirstApplied {
    /// The name of the node that applied the entry.
    node: String,
    entry: Entry,
}

fn applied_entries_agree(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut first_applied = Vec::new();
    for_each_change(case, |at, change| check_applied(at, change, &mut first_applied))
}

/// Requires that each entry that a node has just applied has the next index, and equals the entry
/// that was first applied at that index. Adds new indices to `first_applied`.
fn check_applied(at: usize, change: &Change<'_>, first_applied: &mut Vec<FirstApplied>) -> Result<(), Violation> {
    let Change { name, before, after } = change;

    for offset in before.applied.len()..after.applied.len() {
        let entry = after.applied[offset];
        let index = offset as u64 + 1;
        if entry.index != index {
            let actual = format!("{name} applies {entry:?}");
            let violation = Violation::new(at, format!("the entry at index {index}"), actual);
            return Err(violation.rule("R6: each entry is applied exactly once, in order, without gaps."));
        }

        if offset == first_applied.len() {
            let node = name.clone();
            first_applied.push(FirstApplied { node, entry });
        }

        let first = &first_applied[offset];
        if entry != first.entry {
            let expected = format!("{:?}, as {} has applied", first.entry, first.node);
            let actual = format!("{name} applies {entry:?}");
            let violation = Violation::new(at, expected, actual);
            return Err(violation.rule("R9: two nodes never apply different commands at the same index."));
        }
    }
    Ok(())
}

/// R9, R8: a committed entry is in the logs of a majority.
pub fn committed_entries_are_stored_on_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, SCHEDULES, Milestone::Commit, |case| {
        for_each_transition(case, check_majority_holds_commits)
    })
}

/// For each node that has advanced its commit index, requires that a majority has the same entry at
/// that index.
fn check_majority_holds_commits(transition: &Transition<'_>) -> Result<(), Violation> {
    let size = transition.nodes.len();

    for Change { name, before, after } in &transition.changes {
        if after.commit <= before.commit {
            continue;
        }

        let index = after.commit;
        let entry = after.entry_at(index);
        let holders = transition
            .nodes
            .iter()
            .filter(|node| node.entry_at(index) == entry)
            .count();

        let is_majority = 2 * holders > size;
        if !is_majority {
            let actual = format!("{name} has committed index {index}, where {holders} of {size} nodes have its entry");
            let violation = Violation::new(transition.at, "a majority holds the entry", actual);
            return Err(violation.rule("R8: an entry is committed only once a majority holds it."));
        }
    }
    Ok(())
}
