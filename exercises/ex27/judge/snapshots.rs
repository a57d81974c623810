//! Snapshots: the log goes on behind them as if nothing had been removed.

use ex27_protocol::{History, LONG, Response, Script, Slot, Step, TERMS, steps::*};
use judge::generators::swarm;
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::log::applied;
use crate::judge::{agree, entries_of, hearing, provided, slot};

/// A log that has all that some leader has committed, and nothing else. Some leaders have committed nothing: then it is empty.
fn committed_log(n: Slot, term: u64) -> Step {
    hear(n, term, 0, History::of(n).committed(term), 9)
}

/// R12: a log with enough entries is replaced by a snapshot of all of them; a shorter one stays, and so does an empty one.
pub fn a_snapshot_covers_the_whole_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = (0..6).flat_map(|limit| (0..6).map(move |entries| vec![threshold(limit, entries)]));
    let pick = |seen: &Response| match seen {
        Response::threshold(found) => Some(*found),
        _ => None,
    };
    let predicate = agree(
        pick,
        "a snapshot takes the place of all entries, if there are `threshold` and at least one",
    );
    property.every(all.collect(), predicate)
}

/// R12: the first command after a snapshot has the index that comes next.
pub fn indices_go_on_behind_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=TERMS, vec(1..99_u8, 1..4)).prop_map(|(n, term, values)| {
        let written = values.into_iter().map(|value| write(n, value));
        let begin = [committed_log(n, term), compact(n)];
        begin.into_iter().chain(written).chain([entries(n)]).collect()
    });
    let pick = |seen: &Response| match seen {
        Response::write(index) => Some((*index, Vec::new())),
        _ => entries_of(seen).map(|entries| (0, entries)),
    };
    let predicate = agree(pick, "indices go on behind a snapshot, and do not begin again");
    property.cases(64).forall(script, predicate)
}

/// R8, R12: appends are compared and taken behind a snapshot as before it, also those that begin in front of its end.
pub fn appends_go_on_behind_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=TERMS).prop_flat_map(|(n, term)| {
        let event = prop_oneof![
            3 => hearing(n, 9).prop_map(move |hear| vec![hear, entries(n)]),
            1 => (term..=TERMS).prop_map(move |term| vec![committed_log(n, term), compact(n), entries(n)]),
        ];
        let begin = vec![committed_log(n, term), compact(n)];
        vec(event, 1..8).prop_map(move |events| [begin.clone(), events.concat()].concat())
    });
    let pick = |seen: &Response| match seen {
        Response::hear(stored) => Some((stored.success, Vec::new())),
        _ => entries_of(seen).map(|entries| (false, entries)),
    };
    let predicate = agree(pick, "a snapshot changes nothing about which entries are taken");
    property.forall(script, predicate)
}

/// R13: of several snapshots the newest is kept, in whatever order they come.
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
    let predicate = provided(exist, agree(pick, "the newest snapshot is kept"));
    property.cases(64).forall(script, predicate)
}

/// Appends, now and then a snapshot of the leader or of the node itself, and after each a question.
fn with_snapshots(question: fn(Slot) -> Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    slot().prop_flat_map(move |n| {
        let appends = hearing(n, 9).prop_map(|hear| vec![hear]);
        let restores = (1..=TERMS, 1..9_u64).prop_map(move |(term, index)| vec![restore(n, term, index)]);
        let compacts = (1..=TERMS).prop_map(move |term| vec![committed_log(n, term), compact(n)]);
        let events = swarm(
            vec![(3, appends.boxed()), (2, restores.boxed()), (1, compacts.boxed())],
            2..12,
        );
        events.prop_map(move |events| {
            events
                .into_iter()
                .flat_map(|event| [event, question(n)].concat())
                .collect()
        })
    })
}

/// Returns a script for each case of R13: a snapshot that ends inside, at or past the end of a log
/// that matches it or conflicts with it. An append then continues from the snapshot.
fn every_restore(question: fn(Slot) -> Vec<Step>) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for (term, commit) in [(1, 0), (2, 0), (2, 1), (2, 2)] {
        for index in 1..=4 {
            let restored = vec![hear(LONG, term, 0, 3, commit), restore(LONG, 2, index)];
            let continued = vec![hear(LONG, 2, index, 1, index + 1)];
            scripts.push([restored, question(LONG), continued, question(LONG)].concat());
        }
    }
    scripts
}

/// R13, R19: a snapshot of the leader takes the place of the entries that it covers, and of a log that contradicts it; an older one changes
/// nothing.
pub fn a_snapshot_restores_a_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::commit(index) => Some((*index, Vec::new())),
        _ => entries_of(seen).map(|entries| (0, entries)),
    };
    let predicate = agree(
        pick,
        "the log begins behind a newer snapshot, and keeps what follows in the same log",
    );
    let question = |n| vec![entries(n), commit(n)];
    property
        .forall(with_snapshots(question), &predicate)
        .and_then(|| property.every(every_restore(question), &predicate))
}

/// R12, R13, R19: what a snapshot covers is not handed out again.
pub fn what_is_covered_is_not_applied_again(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agree(
        applied,
        "what is committed behind the last snapshot is handed out, in order and once",
    );
    let question = |n| vec![apply(n)];
    property
        .forall(with_snapshots(question), &predicate)
        .and_then(|| property.every(every_restore(question), &predicate))
}
