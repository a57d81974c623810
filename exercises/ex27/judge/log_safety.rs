//! Critical checks of a single log and of its snapshots.

use ex27_protocol::{History, LONG, LONG_ENTRIES, Part, Position, Response, Script, Slot, Step, TERMS, steps::*};
use judge::{BURST, Progress, PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::log_generators::{APPLY, NO_COMMIT, NO_QUERIES, WHOLE, any_slot, request, requests_and_snapshots};
use crate::judge::log_histories::histories;
use crate::judge::log_observations::{log_is_safe, observed};
use crate::judge::log_scripts::{
    LARGE_COMMAND, Request, SLOT, committed_entry_is_overwritten, compact_three_entries, conflict_is_overlooked,
    gap_is_accepted, later_snapshot_is_miscounted, long_request_is_cut_short, offset_is_wrong_after_compaction,
    offset_is_wrong_after_restore, own_command, own_snapshot, restore_keeps_the_wrong_entries, snapshot_at,
};
use crate::judge::{HUGE, PAST_U32};

/// Fails a passing `verdict` if a new log commits none of three committed entries.
fn require_a_commit(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    const COUNT: u64 = 3;

    // A log that stores one entry per request gets each entry at the start of a request.
    let mut script = Vec::new();
    for prev in 0..COUNT {
        let part = Part::of_term(2).after(prev).sending(COUNT - prev).committing(COUNT);
        script.push(replicate(LONG, part));
    }

    let has_committed = |response: &Response| matches!(response, Response::commit_index(1..));
    let progress = Progress::new(&observed(script), "a new log commits nothing", has_committed);
    property.require_progress(verdict, progress)
}

/// Returns scripts with requests that no valid leader sends: they skip an index, or contradict a
/// committed entry or a snapshot.
fn invalid_requests() -> Vec<Vec<Step>> {
    let wrong_end_term = Request::of_term(3)
        .after(Position::new(3, 1))
        .with_terms(&[3])
        .committing(4);
    let mut contradicts_a_snapshot = compact_three_entries();
    contradicts_a_snapshot.push(wrong_end_term.step());

    [
        gap_is_accepted(),
        committed_entry_is_overwritten(),
        vec![contradicts_a_snapshot],
    ]
    .concat()
}

/// R8, R10, R7: a log removes only conflicting, uncommitted entries, accepts only valid requests
/// that match, and acknowledges and commits only entries known to match the leader's.
pub fn log_keeps_what_it_acknowledges(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = any_slot().prop_flat_map(requests_and_a_last_call).prop_map(observed);

    let unusual_command_is_changed = vec![own_command(1, 0), append(SLOT, HUGE, u8::MAX, LARGE_COMMAND)];
    let log_holds_64_commands = vec![write(SLOT, 1); 70];
    let fixed = [
        long_request_is_cut_short(NO_COMMIT, NO_QUERIES),
        long_request_is_cut_short(LONG_ENTRIES, NO_QUERIES),
        conflict_is_overlooked(NO_QUERIES),
        committed_entry_is_overwritten(),
        gap_is_accepted(),
        vec![unusual_command_is_changed, log_holds_64_commands],
    ];
    let fixed = shrink::never(fixed.concat().into_iter().map(observed));

    let verdict = property.tolerating_panics(&invalid_requests(), |property| {
        property
            .forall(generated, log_is_safe)
            .and_then(|| property.every(fixed, log_is_safe))
    });
    require_a_commit(property, verdict)
}

/// Generates requests from the slot's history. A command of the node's own or a forged request may
/// follow.
fn requests_and_a_last_call(slot: Slot) -> impl Strategy<Value = Vec<Step>> {
    let command = (1..99_u8).prop_map(move |value| write(slot, value));

    // At a distance of 1, the forged entry conflicts with the log. At 2, the entry skips an index.
    let forgery = (1..=TERMS, 0..6_u64, 1..=2_u64).prop_map(move |(term, prev_index, distance)| {
        let prev = History::of(slot).position(term, prev_index);
        forge(slot, prev, vec![prev.index + distance])
    });

    let last_call = prop::option::of(prop_oneof![command, forgery]);
    (vec(request(slot, WHOLE), 1..12), last_call).prop_map(|(mut script, last_call)| {
        script.extend(last_call);
        script
    })
}

/// R12, R13, R19: across snapshots, a log keeps its later entries and its indices, and hands out
/// each committed entry at most once, in order and without gaps.
pub fn snapshots_lose_and_repeat_no_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let as_follower = requests_and_snapshots(APPLY).prop_map(observed);
    let in_both_roles = histories().prop_map(observed);

    let fixed = [
        restore_keeps_the_wrong_entries(APPLY),
        offset_is_wrong_after_restore(APPLY),
        conflict_is_overlooked(APPLY),
        vec![
            offset_is_wrong_after_compaction(APPLY),
            later_snapshot_is_miscounted(APPLY),
            backlog_is_skipped(),
        ],
    ];
    let fixed = shrink::never(fixed.concat().into_iter().map(observed));

    let verdict = property.tolerating_panics(&invalid_requests(), |property| {
        property
            .cases(160)
            .forall(as_follower, log_is_safe)
            .and_then(|| property.cases(96).forall(in_both_roles, log_is_safe))
            .and_then(|| property.every(fixed, log_is_safe))
    });

    // With a threshold of 0, only the test for an empty log protects the first snapshot.
    let empty_log_resets_the_snapshot = observed(vec![
        new_manager(SLOT, 0),
        own_command(1, 1),
        own_snapshot(1),
        own_snapshot(1),
        own_command(1, 1),
    ]);
    require_a_commit(property, verdict)
        .and_then(|| property.every_unless_panic([empty_log_resets_the_snapshot], log_is_safe))
        .and_then(|| property.burst(&observed(full_log_drops_entries()), log_is_safe))
}

/// Returns a script that commits over a thousand entries at once. A design that limits the entries
/// per `apply_committed` must not skip the other entries.
fn backlog_is_skipped() -> Vec<Step> {
    let mut script = Vec::new();
    for count in [1025, LONG_ENTRIES] {
        let part = Part::of_term(2).sending(count).committing(count);
        script.extend([replicate(LONG, part), apply(LONG), apply(LONG)]);
    }
    script
}

/// Returns a script that receives, commits and applies a burst of entries and then one more entry.
/// The script then appends to that long log, and compacts the log.
fn full_log_drops_entries() -> Vec<Step> {
    let count = u64::from(BURST);
    let burst = Request::of_term(1)
        .with_terms(&vec![1; count as usize])
        .committing(count);
    let one_more = Request::of_term(1)
        .after(Position::new(count, 1))
        .with_terms(&[1])
        .committing(count + 1);

    vec![
        burst.step(),
        apply(SLOT),
        one_more.step(),
        apply(SLOT),
        own_command(2, 1),
        own_snapshot(1),
        own_command(2, 1),
    ]
}

/// R13: the manager holds the newest snapshot that it has made or received, with its data intact.
pub fn manager_keeps_the_newest_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let received = select(vec![
        snapshot_at(Position::new(1, 1), 1),
        snapshot_at(Position::new(2, 1), LARGE_COMMAND),
        snapshot_at(Position::new(9, 2), 5),
        snapshot_at(Position::new(10, 2), 0),
        snapshot_at(Position::new(11, 2), 1),
        snapshot_at(Position::new(PAST_U32, 3), 2),
    ]);

    let scripts = (any::<bool>(), vec(received, 1..6)).prop_map(|(has_own_snapshot, snapshots)| {
        let mut script = vec![new_manager(SLOT, 1)];
        if has_own_snapshot {
            let request = Request::of_term(1).with_terms(&[1, 1, 1]).committing(3);
            script.extend([request.step(), own_snapshot(1)]);
        }
        for snapshot in snapshots {
            script.extend([install_snapshot(SLOT, snapshot), kept_snapshot(SLOT)]);
        }
        script
    });

    // The snapshot is the only copy of the entries that it covers, so no other answer is safe.
    property.cases(48).forall(scripts, agrees_on(&[Aspect::KeptSnapshot]))
}
