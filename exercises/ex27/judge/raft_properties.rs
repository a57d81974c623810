//! The safety properties of a cluster, after figure 3 of the Raft paper.

use ex27_protocol::{Entry, NodeState, Role, node_name};
use judge::Violation;
use judge::invariants::{ElectionSafety, log_matching, never_decreases};

use crate::judge::Case;
use crate::judge::cluster::{Transition, for_each_transition};

/// A safety property of R16.
#[derive(Clone, Copy)]
pub enum Safety {
    /// No two nodes lead the same term.
    OneLeaderPerTerm,
    /// A node's term and commit index never decrease.
    NothingDecreases,
    /// Within a term, a node loses no entry of that term.
    CurrentEntriesStay,
    /// Two logs are identical up to any entry that they share.
    LogsMatch,
    /// A leader has all entries that were committed in earlier terms.
    LeadersAreComplete,
    /// All nodes apply the same commands in the same order, each once.
    SameCommands,
}

impl Safety {
    pub const ALL: &[Self] = &[
        Self::OneLeaderPerTerm,
        Self::NothingDecreases,
        Self::CurrentEntriesStay,
        Self::LogsMatch,
        Self::LeadersAreComplete,
        Self::SameCommands,
    ];
}

/// A command that some node has applied.
struct Committed {
    command: u8,
    /// The term of the first node that was seen to have applied the command.
    term: u64,
}

/// Checks `properties` after each step of a cluster.
pub fn check_safety(case: &Case<'_>, properties: &[Safety]) -> Result<(), Violation> {
    let mut leaders = ElectionSafety::default();
    // The committed commands from index 1 on.
    let mut committed = Vec::new();

    for_each_transition(case, |transition| {
        for state in transition.involved {
            for &command in state.applied.iter().skip(committed.len()) {
                committed.push(Committed {
                    command,
                    term: state.term,
                });
            }
        }

        for property in properties {
            for state in transition.involved {
                match property {
                    Safety::OneLeaderPerTerm => is_the_only_leader(transition.at, state, &mut leaders)?,
                    Safety::NothingDecreases => nothing_decreases(transition, state)?,
                    Safety::CurrentEntriesStay => keeps_current_entries(transition, state)?,
                    Safety::LogsMatch => matches_other_logs(transition, state)?,
                    Safety::LeadersAreComplete => leader_is_complete(transition.at, state, &committed)?,
                    Safety::SameCommands => applies_the_same_commands(transition.at, state, &committed)?,
                }
            }
        }
        Ok(())
    })
}

/// Fails if the node leads a term that another node has led.
fn is_the_only_leader(at: usize, state: &NodeState, leaders: &mut ElectionSafety) -> Result<(), Violation> {
    if state.role != Role::Leader {
        return Ok(());
    }
    leaders.observe_leader(at, &node_name(state.node), state.term)
}

/// Fails if the node's term or commit index is lower than before the step.
fn nothing_decreases(transition: &Transition<'_>, state: &NodeState) -> Result<(), Violation> {
    let Some(before) = transition.before.get(&state.node) else {
        return Ok(());
    };
    let name = node_name(state.node);

    never_decreases(transition.at, &name, "term", before.term, state.term)
        .map_err(|violation| violation.rule("R5: a node never goes back to an older term."))?;
    never_decreases(transition.at, &name, "commit index", before.commit, state.commit)
        .map_err(|violation| violation.rule("R10: the commit index never decreases."))
}

/// Fails if the node has stayed in its term, but has lost an entry of that term.
fn keeps_current_entries(transition: &Transition<'_>, state: &NodeState) -> Result<(), Violation> {
    let Some(before) = transition.before.get(&state.node) else {
        return Ok(());
    };
    if before.term != state.term {
        return Ok(());
    }

    for entry in &before.entries {
        // Committed entries may have moved into a snapshot.
        let must_stay = entry.term == state.term && entry.index > state.commit;
        if must_stay && entry_at(state, entry.index) != Some(entry) {
            let name = node_name(state.node);
            let expected = format!("{name} keeps {entry:?} during that term");
            let actual = format!("{name} has {:?}", state.entries);
            let rule = "R8: a delayed request removes no entry that does not conflict with it.";
            return Err(Violation::new(transition.at, expected, actual).rule(rule));
        }
    }
    Ok(())
}

fn entry_at(state: &NodeState, index: u64) -> Option<&Entry> {
    state.entries.iter().find(|entry| entry.index == index)
}

/// Fails if the node's log shares an entry with another log, but differs before that entry.
fn matches_other_logs(transition: &Transition<'_>, state: &NodeState) -> Result<(), Violation> {
    let name = node_name(state.node);
    let index_and_term = |entry: &Entry| (entry.index, entry.term);

    for other in transition.after.values() {
        if other.node == state.node {
            continue;
        }
        let other_name = node_name(other.node);
        log_matching(
            transition.at,
            (&name, &state.entries),
            (&other_name, &other.entries),
            index_and_term,
        )
        .map_err(|violation| violation.rule("R16: logs are identical up to any entry that they share."))?;
    }
    Ok(())
}

/// Fails if the node leads, but lacks a command that was committed in an earlier term.
fn leader_is_complete(at: usize, state: &NodeState, committed: &[Committed]) -> Result<(), Violation> {
    if state.role != Role::Leader {
        return Ok(());
    }

    for (index, Committed { command, term }) in (1..).zip(committed) {
        if *term < state.term && command_at(state, index) != Some(*command) {
            let expected = format!("command {command} at index {index}, committed in term {term}");
            let actual = format!("{} leads term {} without it", node_name(state.node), state.term);
            let rule = "R16: a committed entry is in the log of every leader of a later term.";
            return Err(Violation::new(at, expected, actual).rule(rule));
        }
    }
    Ok(())
}

/// Returns the node's command with the log index `index`, from the state machine or else the log.
fn command_at(state: &NodeState, index: u64) -> Option<u8> {
    match state.applied.get(index as usize - 1) {
        Some(command) => Some(*command),
        None => entry_at(state, index).map(|entry| entry.value),
    }
}

/// Fails if the node has not applied exactly its committed entries, or if another node has applied
/// a different command at the same index.
fn applies_the_same_commands(at: usize, state: &NodeState, committed: &[Committed]) -> Result<(), Violation> {
    let name = node_name(state.node);

    let applied = state.applied.len() as u64;
    if applied != state.commit {
        let actual = format!("{name} has committed {} entries and applied {applied}", state.commit);
        let rule = "R10: `apply_committed` returns each committed entry once.";
        return Err(Violation::new(at, "each committed entry is applied once", actual).rule(rule));
    }

    for (offset, own_command) in state.applied.iter().enumerate() {
        let first_command = committed[offset].command;
        if *own_command != first_command {
            let expected = format!("command {first_command} at index {}, as applied before", offset + 1);
            let actual = format!("{name} applies command {own_command}");
            let rule = "R16: all nodes apply the same commands in the same order.";
            return Err(Violation::new(at, expected, actual).rule(rule));
        }
    }
    Ok(())
}
