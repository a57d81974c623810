//! Checks of compaction and of received snapshots.

use ex27_protocol::{Position, Script, Slot, Step, TERMS, steps::*};
use judge::{PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::PAST_U32;
use crate::judge::compare::{Aspect, WHOLE_LOG, agrees_on};
use crate::judge::log::hints_go_back;
use crate::judge::log_generators::{
    APPLY, NO_QUERIES, READ_ENTRIES, READ_LOG, WHOLE, any_slot, compact_committed_log, request, requests_and_snapshots,
};
use crate::judge::log_scripts::{
    LARGE_COMMAND, Request, SLOT, later_snapshot_is_miscounted, offset_is_wrong_after_compaction,
    offset_is_wrong_after_restore, own_command, own_snapshot, restore_keeps_the_wrong_entries, snapshot_at,
};

/// Returns the steps in which a leader appends and commits `count` commands, and then asks a
/// manager with this `threshold` for a snapshot.
fn compact_own_commands(threshold: u16, count: u64) -> Vec<Step> {
    let mut steps = vec![new_manager(SLOT, threshold)];
    steps.extend(vec![own_command(1, 1); count as usize]);

    if count > 0 {
        let last = Position::new(count, 1);
        steps.push(Request::of_term(1).after(last).committing(count).step());
    }
    steps.push(own_snapshot(1));
    steps
}

/// R12: `create_snapshot` replaces the whole log if it is not empty and has at least `threshold`
/// entries, and otherwise does nothing.
pub fn a_snapshot_covers_the_whole_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |threshold: u16, count: u64| {
        let mut steps = compact_own_commands(threshold, count);
        steps.extend([kept_snapshot(SLOT), entries(SLOT)]);
        steps
    };

    let mut threshold_is_miscompared = Vec::new();
    for threshold in 0..6 {
        for count in 0..6 {
            threshold_is_miscompared.push(script(threshold, count));
        }
    }
    for (threshold, count) in [(300, 299), (300, 300), (2, 1100), (2000, 1999)] {
        threshold_is_miscompared.push(script(threshold, count));
    }

    let repeated = later_snapshot_is_miscounted(|slot| vec![kept_snapshot(slot), entries(slot), commit_index(slot)]);

    let predicate = agrees_on(&[Aspect::KeptSnapshot, Aspect::Entries]);
    property
        .every(shrink::never(threshold_is_miscompared), predicate)
        .and_then(|| property.every(shrink::never([repeated]), agrees_on(WHOLE_LOG)))
}

/// R12: the first command after a snapshot has the index that comes next.
pub fn log_indices_continue_after_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), 1..=TERMS, vec(1..99_u8, 1..4)).prop_map(|(slot, term, values)| {
        let mut script = compact_committed_log(slot, term);
        for value in values {
            script.push(write(slot, value));
        }
        script.push(entries(slot));
        script
    });

    let predicate = agrees_on(&[Aspect::NewIndex, Aspect::Entries]);
    property
        .cases(64)
        .forall(scripts, predicate)
        .and_then(|| property.every(shrink::never([later_snapshot_is_miscounted(NO_QUERIES)]), predicate))
}

/// R12, R8: after a snapshot, a log handles requests as if no entry had been removed.
pub fn append_entries_works_after_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), 1..=TERMS).prop_flat_map(|(slot, term)| events_after_compaction(slot, term));
    let fixed = shrink::never([offset_is_wrong_after_compaction(READ_ENTRIES)]);

    property
        .forall(scripts, agrees_on(&[Aspect::Success, Aspect::Entries]))
        .and_then(|| property.every(fixed, agrees_on(WHOLE_LOG)))
}

/// Generates a compaction in `first_term`, followed by requests and further compactions. The
/// entries are read after each of these events.
fn events_after_compaction(slot: Slot, first_term: u64) -> impl Strategy<Value = Vec<Step>> {
    let event = prop_oneof![
        3 => request(slot, WHOLE).prop_map(|step| vec![step]),
        1 => (first_term..=TERMS).prop_map(move |term| compact_committed_log(slot, term)),
    ];

    vec(event, 1..8).prop_map(move |events| {
        let mut script = compact_committed_log(slot, first_term);
        for event in events {
            script.extend(event);
            script.push(entries(slot));
        }
        script
    })
}

/// R13: `install_snapshot` keeps the snapshot with the greatest index.
pub fn an_older_snapshot_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..6_u64, vec(1..9_u64, 0..5)).prop_map(|(own_entries, mut received_ends)| {
        // Of two snapshots with the same end, the manager may keep either.
        received_ends.retain(|index| *index != own_entries);

        let mut script = match own_entries {
            0 => vec![new_manager(SLOT, 1)],
            _ => compact_own_commands(1, own_entries),
        };
        for index in received_ends {
            script.push(install_snapshot(SLOT, snapshot_at(Position::new(index, 1), 1)));
        }
        script.push(kept_snapshot(SLOT));
        script
    });

    let received = [
        snapshot_at(Position::new(2, 1), LARGE_COMMAND),
        snapshot_at(Position::new(1, 1), 1),
        snapshot_at(Position::new(10, 2), 0),
        snapshot_at(Position::new(9, 2), 5),
        snapshot_at(Position::new(11, 2), 0),
        snapshot_at(Position::new(PAST_U32, 3), 2),
        snapshot_at(Position::new(12, 3), 9),
    ];
    let mut size_or_threshold_decides = vec![new_manager(SLOT, 100)];
    for snapshot in received {
        size_or_threshold_decides.extend([install_snapshot(SLOT, snapshot), kept_snapshot(SLOT)]);
    }

    let predicate = agrees_on(&[Aspect::KeptSnapshot]);
    property
        .cases(64)
        .forall(scripts, predicate)
        .and_then(|| property.every(shrink::never([size_or_threshold_decides]), predicate))
}

/// R13, R19: unless its index is already committed, `restore` commits and removes the covered
/// entries, and keeps later ones only if the log matches the snapshot.
pub fn restore_commits_and_removes_the_covered_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agrees_on(&[Aspect::Entries, Aspect::CommitIndex]);
    property
        .forall(requests_and_snapshots(READ_LOG), predicate)
        .and_then(|| property.every(restore_keeps_the_wrong_entries(READ_LOG), predicate))
        .and_then(|| {
            property.every(
                shrink::never(offset_is_wrong_after_restore(READ_LOG)),
                agrees_on(WHOLE_LOG),
            )
        })
}

/// R12, R13, R19: `apply_committed` returns each committed entry that no snapshot covers, once.
pub fn entries_in_a_snapshot_are_not_applied_again(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut after_snapshots = offset_is_wrong_after_restore(APPLY);
    after_snapshots.push(later_snapshot_is_miscounted(APPLY));

    let predicate = agrees_on(&[Aspect::Applied]);
    property
        .forall(requests_and_snapshots(APPLY), predicate)
        .and_then(|| property.every(restore_keeps_the_wrong_entries(APPLY), predicate))
        .and_then(|| property.every(shrink::never(after_snapshots), predicate))
}

/// R12, R9: after a snapshot, a mismatch still yields a `match_index` below `prev_log_index`.
pub fn rejected_append_gives_a_hint_after_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::never([offset_is_wrong_after_compaction(NO_QUERIES)]),
        hints_go_back,
    )
}
