//! The model of state machines and their snapshots. Each is the list of entries that it covers.

use std::collections::BTreeMap;

use ex13_protocol::{AppliedState, EntryId, Op, Reply, Response, Script, Slot, Step, applied_id};
use judge::{Case, Violation, ensure};

use super::is_unusual_write;

/// Requires that each machine and snapshot holds the effect of exactly the entries that it covers.
pub fn keeps_state(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut machines: BTreeMap<Slot, Machine> = BTreeMap::new();
    let mut snapshots: BTreeMap<Slot, Vec<Op>> = BTreeMap::new();

    for (at, step, response) in case.steps() {
        let Some(slot) = machine_of(step) else {
            continue;
        };
        let machine = machines.entry(slot).or_default();

        match (step, response) {
            (Step::apply { ops, .. }, Response::apply(replies)) => machine.apply(ops, replies),
            (Step::value { key, .. }, Response::value(found)) => {
                let expected = machine.value(key);
                ensure!(found.as_ref() == expected, Violation::wrong_value(at, expected, found));
            }
            (_, Response::applied_state(state)) => check_applied_state(at, &machine.applied, state)?,
            (_, Response::reopen(state)) => {
                check_applied_state(at, &machine.applied, state)?;
                machine.must_have_snapshot = false;
            }
            (Step::build_snapshot { snapshot, .. }, Response::build_snapshot(state)) if !machine.applied.is_empty() => {
                check_applied_state(at, &machine.applied, state)?;
                machine.note_snapshot();
                snapshots.insert(*snapshot, machine.applied.clone());
            }
            (Step::install_snapshot { snapshot, .. }, Response::install_snapshot(true))
            | (Step::install_during_build { snapshot, .. }, Response::install_during_build(true)) => {
                machine.applied = snapshots.get(snapshot).cloned().unwrap_or_default();
                machine.note_snapshot();
            }
            (Step::fetch_snapshot { snapshot, .. }, Response::fetch_snapshot(Some(state))) => {
                let covered = machine.entries_to_cover(state);
                check_applied_state(at, covered, state)?;
                snapshots.insert(*snapshot, covered.to_vec());
            }
            (_, Response::fetch_snapshot(None)) if machine.must_have_snapshot => {
                let expected = format!("a snapshot of at least {} entries", machine.entries_in_snapshot);
                let rule = "R7: `get_current_snapshot` returns the last snapshot that was built or installed.";
                return Err(Violation::new(at, expected, "None").rule(rule));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the machine that `step` changes or queries, unless the model ignores the step.
fn machine_of(step: &Step) -> Option<Slot> {
    match step {
        Step::apply { machine, .. }
        | Step::value { machine, .. }
        | Step::applied_state { machine }
        | Step::reopen { machine }
        | Step::build_snapshot { machine, .. }
        | Step::install_snapshot { machine, .. }
        | Step::install_during_build { machine, .. }
        | Step::fetch_snapshot { machine, .. } => Some(*machine),
        _ => None,
    }
}

/// The history of a state machine.
#[derive(Default)]
struct Machine {
    /// The entries that the machine covers, from index 1 on.
    applied: Vec<Op>,
    /// The number of entries in the machine's last snapshot.
    entries_in_snapshot: usize,
    /// False after a restart, because openraft then builds a snapshot if there is none.
    must_have_snapshot: bool,
}

impl Machine {
    /// Records `ops` as applied. An unusual write that was refused counts as a blank entry.
    fn apply(&mut self, ops: &[Op], replies: &[Reply]) {
        for (position, op) in ops.iter().enumerate() {
            let is_unusual = matches!(op, Op::Set(key, value) if is_unusual_write(key, value));
            let is_refused = replies.get(position) == Some(&Reply::Error);

            let effect = if is_unusual && is_refused {
                Op::Blank
            } else {
                op.clone()
            };
            self.applied.push(effect);
        }
    }

    /// Records that the machine has built or installed a snapshot of its whole state.
    fn note_snapshot(&mut self) {
        self.entries_in_snapshot = self.applied.len();
        self.must_have_snapshot = true;
    }

    /// Returns the value that the last write of `wanted_key` has left.
    fn value(&self, wanted_key: &str) -> Option<&Vec<u8>> {
        for op in self.applied.iter().rev() {
            match op {
                Op::Set(key, value) if key == wanted_key => return Some(value),
                Op::Delete(key) if key == wanted_key => return None,
                _ => {}
            }
        }
        None
    }

    /// Returns the entries that the machine's current snapshot must cover, given the state that
    /// the snapshot has `claimed`. The snapshot may be newer than the last built or installed
    /// snapshot, but not older, because the log is purged up to there.
    fn entries_to_cover(&self, claimed: &AppliedState) -> &[Op] {
        let claimed_count = claimed.last.map_or(0, |id| id.index as usize);
        let count = claimed_count.max(self.entries_in_snapshot).min(self.applied.len());
        &self.applied[..count]
    }
}

/// Checks the `state` that step `at` reports for a machine or snapshot that covers `entries`.
fn check_applied_state(at: usize, entries: &[Op], state: &AppliedState) -> Result<(), Violation> {
    check_last_entry(at, entries, state.last)?;
    check_voters(at, entries, state)
}

/// Returns the ID of the last of `entries`, which begin at index 1.
fn last_id(entries: &[Op]) -> Option<EntryId> {
    if entries.is_empty() {
        return None;
    }
    Some(applied_id(entries.len() as u64))
}

/// Requires that `reported` is the ID of the last of `entries`. Blank entries at the end may be
/// left out, because applying them again changes nothing.
fn check_last_entry(at: usize, entries: &[Op], reported: Option<EntryId>) -> Result<(), Violation> {
    let mut counted = entries;
    while last_id(counted) != reported {
        let [earlier @ .., Op::Blank] = counted else {
            let expected = format!("last_log_id: {:?}", last_id(entries));
            return Err(Violation::new(at, expected, format!("last_log_id: {reported:?}")));
        };
        counted = earlier;
    }
    Ok(())
}

/// Requires that `state` has the voters and the index of the last membership among `entries`.
fn check_voters(at: usize, entries: &[Op], state: &AppliedState) -> Result<(), Violation> {
    let mut voters = Vec::new();
    let mut membership_index = None;
    for (index, op) in (1..).zip(entries) {
        voters = match op {
            Op::Voters(ids) => vec![ids.clone()],
            Op::Joint { old, new, .. } => vec![old.clone(), new.clone()],
            _ => continue,
        };
        membership_index = Some(index);
    }

    if voters != state.voters || membership_index != state.membership_index {
        let expected = format!("the voters {voters:?}, set at index {membership_index:?}");
        let actual = format!(
            "the voters {:?}, set at index {:?}",
            state.voters, state.membership_index
        );
        return Err(Violation::new(at, expected, actual));
    }
    Ok(())
}
