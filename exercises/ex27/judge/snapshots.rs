//! Checks of compaction and of received snapshots. A script compacts only a committed log.

use ex27_protocol::{History, Position, Script, Slot, Step, TERMS, steps::*};
use judge::{PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::log::hints_go_back;
use crate::judge::log_generators::{
    READ_ENTRIES, READ_LOG, WHOLE, any_slot, compact_committed_log, request, with_queries,
};
use crate::judge::log_scripts::{
    Request, SLOT, own_command, own_snapshot, restore_keeps_the_wrong_entries, snapshot_at,
};

/// Returns a script in which a leader appends and commits each of the `batches` of commands in a
/// new term. After each batch, the leader asks a manager with this `threshold` for a snapshot.
fn compact_own_commands(threshold: u64, batches: &[u64]) -> Vec<Step> {
    let mut script = vec![new_manager(SLOT, threshold)];
    let mut last = Position::START;

    for &count in batches {
        last = Position::new(last.index + count, last.term + 1);
        script.extend(vec![own_command(last.term, 1); count as usize]);
        script.push(Request::of_term(last.term).after(last).committing(last.index).step());
        script.extend([own_snapshot(last.index as u32), kept_snapshot(SLOT), entries(SLOT)]);
    }
    script
}

/// R9: `create_snapshot` replaces the whole log if it has at least `threshold` entries, and
/// otherwise does nothing.
pub fn a_snapshot_covers_the_whole_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for threshold in 1..6 {
        for count in 1..6 {
            scripts.push(compact_own_commands(threshold, &[count]));
        }
    }
    property.every(
        shrink::never(scripts),
        agrees_on(&[Aspect::KeptSnapshot, Aspect::Entries]),
    )
}

/// R9: after `create_snapshot`, indices continue, and commands, requests and snapshots work as
/// before.
pub fn log_continues_after_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let as_leader = (1..4).map(|threshold| compact_own_commands(threshold, &[3, 1, 1, 2, 1, 3]));
    let as_follower = (any_slot(), 1..=TERMS).prop_flat_map(|(slot, term)| requests_after_compaction(slot, term));

    let agrees = agrees_on(&[Aspect::NewIndex, Aspect::Success, Aspect::Entries, Aspect::KeptSnapshot]);
    property
        .every(shrink::never(as_leader), agrees)
        .and_then(|| property.forall(as_follower, |case| agrees(case).and_then(|()| hints_go_back(case))))
}

/// Generates a compaction in `term`, followed by requests. No request starts inside the snapshot,
/// because a log may accept or refuse such a request.
fn requests_after_compaction(slot: Slot, term: u64) -> impl Strategy<Value = Vec<Step>> {
    let covered = History::of(slot).committed(term);

    vec(request(slot, WHOLE), 1..8).prop_map(move |requests| {
        let mut script = compact_committed_log(slot, term);
        for mut request in requests {
            if let Step::replicate { part, .. } = &mut request {
                part.prev = part.prev.max(covered);
            }
            script.extend([request, entries(slot)]);
        }
        script
    })
}

/// R10: `install_snapshot` keeps the snapshot with the greatest index.
pub fn manager_keeps_the_newest_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..20_u64, vec(1..12_u64, 1..6)).prop_map(|(threshold, last_indices)| {
        let mut script = vec![new_manager(SLOT, threshold)];
        for index in last_indices {
            let end = Position::new(index, 1 + index / 4);
            let snapshot = snapshot_at(end, 1 + index as u32 % 3);
            script.extend([install_snapshot(SLOT, snapshot), kept_snapshot(SLOT)]);
        }
        script
    });
    property.cases(64).forall(scripts, agrees_on(&[Aspect::KeptSnapshot]))
}

/// R15: above `commit_index`, `restore` commits and removes what it covers, and keeps the rest only
/// on a match.
pub fn restore_commits_and_removes_the_covered_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any_slot().prop_flat_map(|slot| {
        let restoration = (1..=TERMS, 1..WHOLE).prop_map(move |(term, index)| restore(slot, term, index));

        (vec(request(slot, WHOLE), 0..6), vec(restoration, 1..5)).prop_map(move |(requests, restorations)| {
            let mut script = with_queries(slot, requests, READ_ENTRIES);
            script.extend(with_queries(slot, restorations, READ_LOG));
            script.push(write(slot, 1));
            script
        })
    });

    let predicate = agrees_on(&[Aspect::Entries, Aspect::CommitIndex, Aspect::NewIndex]);
    property
        .forall(scripts, predicate)
        .and_then(|| property.every(shrink::never(restore_keeps_the_wrong_entries(READ_LOG)), predicate))
}
