//! Checks of compaction and of received snapshots.

use ex27_protocol::{History, LONG, Response, Script, Slot, Step, TERMS, steps::*};
use judge::generators::swarm;
use judge::{PropertyRunner, Verdict, assuming, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::log::{applied, hints_go_back};
use crate::judge::log_cases::{LARGE_COMMAND, after_compaction, after_restore, outcome, repeated_snapshots, sized};
use crate::judge::{agree, entries_of, requests, slot};

/// Returns a request with exactly the entries that the leader of `term` has committed.
pub fn committed_log(n: Slot, term: u64) -> Step {
    replicate(n, term, 0, History::of(n).committed(term), 9)
}

/// R12: `create_snapshot` replaces the whole log if it is not empty and has at least `threshold`
/// entries, and otherwise does nothing.
pub fn a_snapshot_covers_the_whole_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = (0..6).flat_map(|limit| (0..6).map(move |entries| vec![threshold(limit, entries)]));
    let pick = |seen: &Response| match seen {
        Response::threshold(found) => Some(*found),
        _ => None,
    };
    let predicate = agree(pick);
    let large =
        [(300, 299), (300, 300), (2, 1100), (2000, 1999)].map(|(limit, entries)| vec![threshold(limit, entries)]);
    let repeated = repeated_snapshots(|n| vec![kept_snapshot(n), entries(n), commit(n)]);
    property
        .every(all.chain(large), predicate)
        .and_then(|| property.every(shrink::never([&repeated]), agree(outcome)))
}

/// R12: the first command after a snapshot has the index that comes next.
pub fn log_indices_continue_after_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=TERMS, vec(1..99_u8, 1..4)).prop_map(|(n, term, values)| {
        let written = values.into_iter().map(|value| write(n, value));
        let begin = [committed_log(n, term), compact(n)];
        begin.into_iter().chain(written).chain([entries(n)]).collect()
    });
    let pick = |seen: &Response| match seen {
        Response::write(index) => Some((*index, Vec::new())),
        _ => entries_of(seen).map(|entries| (0, entries)),
    };
    let predicate = agree(pick);
    property
        .cases(64)
        .forall(script, predicate)
        .and_then(|| property.every(shrink::never([repeated_snapshots(|_| Vec::new())]), agree(outcome)))
}

/// R12, R8: after a snapshot, a log handles requests as if no entry had been removed.
pub fn append_entries_works_after_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=TERMS).prop_flat_map(|(n, term)| {
        let event = prop_oneof![
            3 => requests(n, 9).prop_map(move |replicate| vec![replicate, entries(n)]),
            1 => (term..=TERMS).prop_map(move |term| vec![committed_log(n, term), compact(n), entries(n)]),
        ];
        let begin = vec![committed_log(n, term), compact(n)];
        vec(event, 1..8).prop_map(move |events| [begin.clone(), events.concat()].concat())
    });
    let pick = |seen: &Response| match seen {
        Response::replicate(stored) => Some((stored.success, Vec::new())),
        _ => entries_of(seen).map(|entries| (false, entries)),
    };
    let predicate = agree(pick);
    property
        .forall(script, predicate)
        .and_then(|| property.every(shrink::never([after_compaction(|n| vec![entries(n)])]), agree(outcome)))
}

/// R13: `install_snapshot` keeps the snapshot with the greatest index.
pub fn an_older_snapshot_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..6_u8, vec(1..9_u8, 0..5)).prop_map(|(own, received)| vec![install(own, received)]);
    let pick = |seen: &Response| match seen {
        Response::install(index) => Some(*index),
        _ => None,
    };
    let exist = |steps: &[&Step]| {
        let mut all = steps.iter();
        all.all(|step| !matches!(step, Step::install { received, .. } if received.contains(&0)))
    };
    let predicate = assuming(exist, agree(pick));
    property.cases(64).forall(script, predicate).and_then(|| {
        let received = [
            (2, 1, LARGE_COMMAND),
            (1, 1, 1),
            (10, 2, 0),
            (9, 2, 5),
            (11, 2, 0),
            (1 << 32, 3, 2),
            (12, 3, 9),
        ];
        let installs =
            received.map(|(index, term, len)| [install_snapshot(0, sized(index, term, len)), kept_snapshot(0)]);
        property.every(
            shrink::never([[vec![new_manager(0, 100)], installs.concat()].concat()]),
            agree(outcome),
        )
    })
}

/// Generates requests and snapshots, most of them followed by `question`.
pub fn with_snapshots(question: fn(Slot) -> Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    slot().prop_flat_map(move |n| {
        let appends = requests(n, 9).prop_map(|replicate| vec![replicate]);
        let restores = (1..=TERMS, 1..9_u64).prop_map(move |(term, index)| vec![restore(n, term, index)]);
        let compacts = (1..=TERMS).prop_map(move |term| vec![committed_log(n, term), compact(n)]);
        let events = swarm(
            vec![(3, appends.boxed()), (2, restores.boxed()), (1, compacts.boxed())],
            2..12,
        );
        // Skipping some questions leaves entries committed but not applied.
        (events, vec(prop::bool::weighted(0.7), 12)).prop_map(move |(events, asks)| {
            let steps = events
                .into_iter()
                .zip(asks)
                .flat_map(|(event, asks)| if asks { [event, question(n)].concat() } else { event });
            steps.chain(question(n)).collect()
        })
    })
}

/// Returns a script for each case of R13: a snapshot that ends inside, at or past the end of a log
/// that matches it or conflicts with it. An append then continues from the snapshot.
pub fn every_restore(question: fn(Slot) -> Vec<Step>) -> Vec<Vec<Step>> {
    let mut scripts = vec![
        [
            vec![replicate(LONG, 2, 0, 1100, 0), restore(LONG, 2, 20)],
            question(LONG),
        ]
        .concat(),
    ];
    for (term, commit) in [(1, 0), (2, 0), (2, 1), (2, 2)] {
        for index in 1..=4 {
            let restored = vec![replicate(LONG, term, 0, 3, commit), restore(LONG, 2, index)];
            let continued = vec![replicate(LONG, 2, index, 1, index + 1)];
            scripts.push([restored, question(LONG), continued, question(LONG)].concat());
        }
    }
    scripts
}

/// R13, R19: unless its index is already committed, `restore` commits and removes the covered
/// entries, and keeps later ones only if the log matches the snapshot.
pub fn restore_commits_and_removes_the_covered_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::commit(index) => Some((*index, Vec::new())),
        _ => entries_of(seen).map(|entries| (0, entries)),
    };
    let predicate = agree(pick);
    let question = |n| vec![entries(n), commit(n)];
    property
        .forall(with_snapshots(question), &predicate)
        .and_then(|| property.every(every_restore(question), &predicate))
        .and_then(|| property.every(shrink::never(after_restore(question)), agree(outcome)))
}

/// R12, R13, R19: `apply_committed` returns each committed entry that no snapshot covers, once.
pub fn entries_in_a_snapshot_are_not_applied_again(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agree(applied);
    let question = |n| vec![apply(n)];
    property
        .forall(with_snapshots(question), &predicate)
        .and_then(|| property.every(every_restore(question), &predicate))
        .and_then(|| {
            property.every(
                shrink::never(
                    after_restore(question)
                        .into_iter()
                        .chain([repeated_snapshots(question)]),
                ),
                &predicate,
            )
        })
}

/// R12, R9: after a snapshot, a mismatch still yields a `match_index` below `prev_log_index`.
pub fn rejected_append_gives_a_hint_after_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([after_compaction(|_| Vec::new())]), hints_go_back)
}
