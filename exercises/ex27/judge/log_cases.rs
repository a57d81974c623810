//! Hand-written scripts for a log: unusual commands, large numbers and repeated snapshots.

use ex27_protocol::{AppendRequest, Entry, Response, Slot, Step, steps::*};

/// A length in bytes that 16 bits cannot hold.
pub const LARGE_COMMAND: u32 = 70_000;

/// Returns an entry or snapshot with `len` bytes.
pub fn sized(index: u64, term: u64, len: u32) -> Entry {
    Entry {
        index,
        term,
        value: if len == 0 { 0 } else { 200 },
        len,
    }
}

/// Returns a request whose entries have the given `terms` and equal commands of `len` bytes.
fn request(term: u64, prev: (u64, u64), terms: &[u64], commit: u64, len: u32) -> Step {
    let entries = (prev.0 + 1..)
        .zip(terms)
        .map(|(index, term)| sized(index, *term, len))
        .collect();
    deliver(
        0,
        AppendRequest {
            term,
            prev,
            entries,
            commit,
        },
    )
}

/// Selects all of a response but the unspecified `match_index` of a rejection and its term.
pub fn outcome(seen: &Response) -> Option<String> {
    match seen {
        Response::replicate(stored) | Response::deliver(stored) => {
            Some(format!("{:?}", stored.success.then_some(stored.match_index)))
        }
        _ => Some(format!("{seen:?}")),
    }
}

fn observed(steps: Vec<Step>, question: impl Fn(Slot) -> Vec<Step>) -> Vec<Step> {
    steps
        .into_iter()
        .flat_map(|step| [vec![step], question(0)].concat())
        .collect()
}

/// Returns scripts in which a deposed leader's entries conflict with equal commands of later terms.
pub fn conflicts(question: fn(Slot) -> Step) -> [Vec<Step>; 4] {
    [(1, 1), (0, 1), (LARGE_COMMAND, 256), (2, 1 << 32)].map(|(len, gap)| {
        let [t1, t2, t3, t4] = [1, 1 + gap, 1 + 2 * gap, 1 + 3 * gap];
        let steps = vec![
            request(t1, (0, 0), &[t1], 0, len),
            append(0, t2, 200, len),
            append(0, t2, 200, len),
            append(0, t2, 200, len),
            request(t3, (3, t3), &[], 3, len),
            request(t3, ((1 << 32) + 1, t1), &[], 3, len),
            request(t3, (1, t1), &[], 3, len),
            request(t3, (1, t1), &[t1, t3], 3, len),
            request(t3, (0, 0), &[t1], 3, len),
            append(0, t4, 200, len),
            request(t3, (3, t3), &[t3], 4, len),
            request(t4, (4, t4), &[], 1 << 32, len),
        ];
        observed(steps, |n| vec![question(n)])
    })
}

/// Returns scripts with invalid indexes, sent to a log with one of three entries committed.
pub fn gaps() -> [Vec<Step>; 8] {
    let cases: [(u64, &[u64]); 8] = [
        (1, &[2, 4]),
        (1, &[3]),
        (1, &[2, 2, 4]),
        (1, &[2, 4, 3, 5]),
        (3, &[3, 4]),
        (3, &[4, 5, 7]),
        (3, &[(1 << 32) + 4]),
        (3, &[u64::MAX]),
    ];
    cases.map(|(prev, indices)| {
        vec![
            request(1, (0, 0), &[1, 1, 1], 1, 1),
            forge(0, (prev, 1), indices.to_vec()),
            entries(0),
            commit(0),
        ]
    })
}

/// Returns scripts that overwrite a committed entry, possibly after matching ones.
pub fn overwrites() -> [Vec<Step>; 3] {
    [[2, 2, 2, 2], [1, 2, 2, 2], [1, 1, 2, 2]].map(|terms| {
        vec![
            request(1, (0, 0), &[1, 1, 1, 1], 3, 1),
            request(2, (0, 0), &terms, 4, 1),
            entries(0),
            commit(0),
        ]
    })
}

/// Returns a script that reaches a threshold of 2 three times, without committing first.
pub fn repeated_snapshots(question: fn(Slot) -> Vec<Step>) -> Vec<Step> {
    let mut script = vec![new_manager(0, 2)];
    for (term, len) in [(1, 1), (2, LARGE_COMMAND), (2, 1), (2, 0), (3, 1), (1 << 33, 0)] {
        script.extend([append(0, term, 1, 1), create_snapshot(0, 7, len)]);
        script.extend(question(0));
    }
    script
}

/// Returns requests around a snapshot that ends at index `last` in term 2.
fn around(last: u64) -> Vec<Step> {
    vec![
        request(3, (last, 1), &[3], last + 1, 1),
        request(3, (last + 1, 3), &[], 0, 1),
        request(3, (0, 0), &[1], 1, 1),
        request(3, (last - 1, 1), &[2, 3, 3, 3], last, 1),
        request(3, (last - 1, 1), &[], last + 1, 1),
        request(4, (last, 2), &[3, 4], last + 1, 1),
        request(5, (last, 2), &[5], last + 1, 1),
        append(0, 6, 1, 1),
        request(6, (last + 3, 6), &[], last + 3, 1),
        create_snapshot(0, 7, 1),
        append(0, 6, 2, 1),
    ]
}

/// Returns a script that continues after the node's own snapshot.
pub fn after_compaction(question: fn(Slot) -> Vec<Step>) -> Vec<Step> {
    [
        vec![
            new_manager(0, 1),
            request(2, (0, 0), &[1, 1, 2], 3, 1),
            create_snapshot(0, 7, 1),
        ],
        observed(around(3), question),
    ]
    .concat()
}

/// Returns a script whose last request gives another term to the last entry of a snapshot.
pub fn snapshot_conflict() -> Vec<Step> {
    vec![
        request(2, (0, 0), &[1, 1, 2], 3, 1),
        create_snapshot(0, 7, 1),
        request(3, (3, 1), &[3], 4, 1),
    ]
}

/// Returns scripts that continue after a received snapshot.
pub fn after_restore(question: fn(Slot) -> Vec<Step>) -> [Vec<Step>; 4] {
    [(3, 0), (65_535, 1), ((1 << 32) - 1, 1), (1 << 53, 1)].map(|(last, len)| {
        let restores = [sized(2, 1, len), sized(last, 2, len), sized(2, 1, len)].map(|last| restore_snapshot(0, last));
        [
            vec![new_manager(0, 1)],
            observed([restores.to_vec(), around(last)].concat(), question),
        ]
        .concat()
    })
}
