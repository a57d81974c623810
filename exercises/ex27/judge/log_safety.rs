//! Critical checks of a single log and of its snapshots.

use ex27_protocol::{AppendRequest, History, LONG, Response, Script, Step, TERMS, steps::*};
use judge::{BURST, Progress, PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::log::long_appends;
use crate::judge::log_cases::{
    LARGE_COMMAND, after_compaction, after_restore, conflicts, gaps, overwrites, repeated_snapshots, sized,
    snapshot_conflict,
};
use crate::judge::log_model::{changed_slot, log_is_safe};
use crate::judge::snapshots::{committed_log, every_restore, with_snapshots};
use crate::judge::{agree, requests, slot};

/// Inserts the reads that [`log_is_safe`] needs after each change, in place of existing ones.
fn observed(script: Vec<Step>) -> Vec<Step> {
    let mut steps = Vec::new();
    for step in script
        .into_iter()
        .filter(|step| !matches!(step, Step::entries { .. } | Step::commit { .. }))
    {
        let (slot, creates) = (changed_slot(&step), matches!(step, Step::create_snapshot { .. }));
        steps.push(step);
        if let Some(n) = slot {
            steps.extend([entries(n), commit(n)]);
            steps.extend(creates.then(|| kept_snapshot(n)));
        }
    }
    steps
}

/// Fails a passing `verdict` if a new log commits nothing.
fn require_a_commit(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = observed((0..3).map(|prev| replicate(LONG, 2, prev, 3 - prev, 3)).collect());
    let commits = |response: &Response| matches!(response, Response::commit(1..));
    let progress = Progress::new(&script, "a new log commits nothing", commits);
    property.require_progress(verdict, progress)
}

/// Returns scripts with requests that no valid leader sends: they skip an index, or contradict a
/// committed entry or a snapshot.
fn invalid_requests() -> Vec<Vec<Step>> {
    let mut scripts = [&gaps()[..], &overwrites()].concat();
    scripts.push(snapshot_conflict());
    scripts
}

/// R8, R10, R7: a log removes only conflicting, uncommitted entries, accepts only valid requests
/// that match, and acknowledges and commits only entries known to match the leader's.
pub fn log_keeps_what_it_acknowledges(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = slot().prop_flat_map(|n| {
        // A forged request conflicts with the entries after `prev`, or skips an index.
        let forged = (1..=TERMS, 0..6_u64, 1..3_u64).prop_map(move |(term, prev, offset)| {
            let prev = History::of(n).part(term, prev, 0, 0).prev;
            forge(n, prev, vec![prev.0 + offset])
        });
        let last = prop_oneof![(1..99_u8).prop_map(move |value| write(n, value)), forged];
        (vec(requests(n, 9), 1..12), vec(last, 0..2)).prop_map(|(requests, last)| observed([requests, last].concat()))
    });
    let writes = [
        vec![append(0, 1, 0, 0), append(0, 1 << 40, 255, LARGE_COMMAND)],
        vec![write(0, 1); 70],
    ];
    let scripts = [
        long_appends(false, entries),
        long_appends(true, entries),
        conflicts(entries).into(),
        overwrites().into(),
        gaps().into(),
        writes.into(),
    ];
    let verdict = property.tolerating_panics(&invalid_requests(), |property| {
        property
            .forall(script, log_is_safe)
            .and_then(|| property.every(shrink::never(scripts.concat().into_iter().map(observed)), log_is_safe))
    });
    require_a_commit(property, verdict)
}

/// R12, R13, R19: across snapshots, a log keeps its later entries and its indices, and hands out
/// each committed entry at most once, in order and without gaps.
pub fn snapshots_lose_and_repeat_no_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let question = |n| vec![apply(n)];
    let writes =
        (slot(), 1..=TERMS).prop_map(|(n, term)| vec![committed_log(n, term), compact(n), write(n, 1), apply(n)]);
    let script = prop_oneof![7 => with_snapshots(question), 1 => writes].prop_map(observed);
    // A design that limits the entries per `apply_committed` must not skip the rest.
    let backlog = [1025, 1100].map(|count| [replicate(LONG, 2, 0, count, count), apply(LONG), apply(LONG)]);
    let scripts = [
        every_restore(question),
        after_restore(question).into(),
        conflicts(apply).into(),
        vec![
            after_compaction(question),
            repeated_snapshots(question),
            backlog.concat(),
        ],
    ];
    let verdict = property.tolerating_panics(&invalid_requests(), |property| {
        property
            .forall(script, log_is_safe)
            .and_then(|| property.every(shrink::never(scripts.concat().into_iter().map(observed)), log_is_safe))
    });

    // With a threshold of 0, only the test for an empty log protects the first snapshot.
    let empty_log = observed(vec![
        new_manager(0, 0),
        append(0, 1, 1, 1),
        create_snapshot(0, 7, 1),
        create_snapshot(0, 7, 1),
        append(0, 1, 2, 1),
    ]);
    require_a_commit(property, verdict)
        .and_then(|| property.every_unless_panic([empty_log], log_is_safe))
        .and_then(|| property.burst(&observed(long_request()), log_is_safe))
}

/// Returns a script that receives, commits and applies a burst of entries and then one more. It
/// then appends to that long log, and compacts it.
fn long_request() -> Vec<Step> {
    let request = |prev: (u64, u64), last: u64| {
        let entries = (prev.0 + 1..=last).map(|index| sized(index, 1, 1)).collect();
        deliver(
            0,
            AppendRequest {
                term: 1,
                prev,
                entries,
                commit: last,
            },
        )
    };
    let count = u64::from(BURST);
    vec![
        request((0, 0), count),
        apply(0),
        request((count, 1), count + 1),
        apply(0),
        append(0, 2, 1, 1),
        create_snapshot(0, 7, 1),
        append(0, 2, 2, 1),
    ]
}

/// R13: the manager holds the newest snapshot that it has made or received, with its data intact.
pub fn manager_keeps_the_newest_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let received = select(vec![
        (1, 1, 1),
        (2, 1, LARGE_COMMAND),
        (9, 2, 5),
        (10, 2, 0),
        (11, 2, 1),
        (1 << 32, 3, 2),
    ]);
    let script = (any::<bool>(), vec(received, 1..6)).prop_map(|(has_own, received)| {
        let mut script = vec![new_manager(0, 1)];
        if has_own {
            let entries = (1..=3).map(|index| sized(index, 1, 1)).collect();
            let request = AppendRequest {
                term: 1,
                prev: (0, 0),
                entries,
                commit: 3,
            };
            script.extend([deliver(0, request), create_snapshot(0, 7, 1)]);
        }
        for (index, term, len) in received {
            script.extend([install_snapshot(0, sized(index, term, len)), kept_snapshot(0)]);
        }
        script
    });
    // The snapshot is the only copy of the entries that it covers, so no other answer is safe.
    let kept = |response: &Response| matches!(response, Response::kept_snapshot(_)).then(|| response.clone());
    property.cases(48).forall(script, agree(kept))
}
