//! Fixed scripts for a log: unusual commands, large numbers, invalid requests and repeated
//! snapshots. Each script is named after the mistake that it catches.

use ex27_protocol::{AppendRequest, Entry, LONG, LONG_ENTRIES, Part, Position, Slot, Step, steps::*};
use judge::generators::long_lengths;

use crate::judge::log_generators::{Queries, READ_LOG, with_queries};
use crate::judge::{F64_LIMIT, PAST_U32};

/// The slot of scripts with explicit requests.
pub const SLOT: Slot = 0;
/// A length in bytes that 16 bits cannot hold.
pub const LARGE_COMMAND: u32 = 70_000;

/// The byte that explicit commands and received snapshots repeat. Only their terms tell such
/// entries apart.
const COMMAND_BYTE: u8 = 200;
/// The byte that the state in the node's own snapshots repeats.
const STATE_BYTE: u8 = 7;

/// Builds the step that delivers an explicit request.
pub struct Request(AppendRequest);

impl Request {
    /// Starts an empty request of the leader of `term`, at the start of the log.
    pub fn of_term(term: u64) -> Self {
        Self(AppendRequest {
            term,
            prev: Position::START,
            entries: Vec::new(),
            commit: 0,
        })
    }

    /// Sets the previous entry. Call this before adding entries.
    pub fn after(mut self, prev: Position) -> Self {
        self.0.prev = prev;
        self
    }

    /// Adds one entry for each of `terms`, with a command of one byte.
    pub fn with_terms(self, terms: &[u64]) -> Self {
        self.with_commands(terms, 1)
    }

    /// Adds one entry for each of `terms`, with a command of `len` bytes.
    pub fn with_commands(mut self, terms: &[u64], len: u32) -> Self {
        let first_index = self.0.prev.index + 1;
        for (index, &term) in (first_index..).zip(terms) {
            self.0
                .entries
                .push(Entry::new(Position { index, term }, COMMAND_BYTE, len));
        }
        self
    }

    /// Sets the leader's commit index.
    pub fn committing(mut self, commit: u64) -> Self {
        self.0.commit = commit;
        self
    }

    pub fn step(self) -> Step {
        deliver(SLOT, self.0)
    }
}

/// Returns the step in which the node, as the leader of `term`, appends a command of `len` bytes.
pub fn own_command(term: u64, len: u32) -> Step {
    append(SLOT, term, COMMAND_BYTE, len)
}

/// Returns the step in which the node makes a snapshot of a state of `len` bytes.
pub fn own_snapshot(len: u32) -> Step {
    create_snapshot(SLOT, STATE_BYTE, len)
}

/// Returns a leader's snapshot that ends at `end`, with a state of `len` bytes.
pub fn snapshot_at(end: Position, len: u32) -> Entry {
    Entry::new(end, COMMAND_BYTE, len)
}

/// Returns scripts with a long request, a second long request that conflicts with the first, and a
/// late, short request. The second leader commits up to `max_commit`.
pub fn long_request_is_cut_short(max_commit: u64, queries: Queries) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for length in long_lengths(LONG_ENTRIES as usize) {
        let count = length as u64;
        let second_leader = Part::of_term(2).committing(count.min(max_commit));

        let parts = [
            Part::of_term(1).sending(count + 1),
            second_leader.sending(count),
            second_leader.sending(1),
        ];
        scripts.push(with_queries(LONG, parts.map(|part| replicate(LONG, part)), queries));
    }
    scripts
}

/// Returns scripts in which a deposed leader's entries conflict with entries of a later term that
/// have equal commands. Terms that differ by 256 or by 2^32 look equal if they are truncated.
pub fn conflict_is_overlooked(queries: Queries) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for (command_len, term_gap) in [(1, 1), (0, 1), (LARGE_COMMAND, 256), (2, PAST_U32)] {
        scripts.push(with_queries(SLOT, alternating_leaders(command_len, term_gap), queries));
    }
    scripts
}

/// Returns the calls of four terms that are `gap` apart. The node leads the second and the fourth
/// term, and all commands have `len` bytes.
fn alternating_leaders(len: u32, gap: u64) -> Vec<Step> {
    let [first, second, third, fourth] = [1, 1 + gap, 1 + 2 * gap, 1 + 3 * gap];
    let shared_entry = Position::new(1, first);
    let third_leader = || Request::of_term(third).committing(3);

    let mut steps = vec![Request::of_term(first).with_commands(&[first], len).step()];
    steps.extend(vec![own_command(second, len); 3]);

    let mismatching_probe = third_leader().after(Position::new(3, third));
    let distant_probe = third_leader().after(Position::new(PAST_U32 + 1, first));
    let matching_probe = third_leader().after(shared_entry);
    let repair = third_leader().after(shared_entry).with_commands(&[first, third], len);
    let late_request = third_leader().with_commands(&[first], len);
    steps.extend([mismatching_probe, distant_probe, matching_probe, repair, late_request].map(Request::step));

    let stale_request = Request::of_term(third)
        .after(Position::new(3, third))
        .with_commands(&[third], len);
    let own_commit = Request::of_term(fourth).after(Position::new(4, fourth));
    steps.push(own_command(fourth, len));
    steps.push(stale_request.committing(4).step());
    steps.push(own_commit.committing(PAST_U32).step());
    steps
}

/// Returns scripts that send invalid indexes to a log with one of three entries committed.
pub fn gap_is_accepted() -> Vec<Vec<Step>> {
    let forgeries: [(u64, &[u64]); 8] = [
        (1, &[2, 4]),
        (1, &[3]),
        (1, &[2, 2, 4]),
        (1, &[2, 4, 3, 5]),
        (3, &[3, 4]),
        (3, &[4, 5, 7]),
        (3, &[PAST_U32 + 4]),
        (3, &[u64::MAX]),
    ];

    let mut scripts = Vec::new();
    for (prev_index, indices) in forgeries {
        let valid = Request::of_term(1).with_terms(&[1, 1, 1]).committing(1).step();
        let invalid = forge(SLOT, Position::new(prev_index, 1), indices.to_vec());
        scripts.push([vec![valid, invalid], READ_LOG(SLOT)].concat());
    }
    scripts
}

/// Returns scripts that overwrite one of three committed entries, possibly after matching entries.
pub fn committed_entry_is_overwritten() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for conflicting_terms in [[2, 2, 2, 2], [1, 2, 2, 2], [1, 1, 2, 2]] {
        let valid = Request::of_term(1).with_terms(&[1, 1, 1, 1]).committing(3).step();
        let invalid = Request::of_term(2).with_terms(&conflicting_terms).committing(4).step();
        scripts.push([vec![valid, invalid], READ_LOG(SLOT)].concat());
    }
    scripts
}

/// Returns a script that reaches a threshold of 2 three times, without committing first.
pub fn later_snapshot_is_miscounted(queries: Queries) -> Vec<Step> {
    let mut script = vec![new_manager(SLOT, 2)];
    for (term, state_len) in [(1, 1), (2, LARGE_COMMAND), (2, 1), (2, 0), (3, 1), (2 * PAST_U32, 0)] {
        script.extend([own_command(term, 1), own_snapshot(state_len)]);
        script.extend(queries(SLOT));
    }
    script
}

/// Returns the calls that follow a snapshot whose last entry has the index `last` and the term 2.
/// All earlier entries have the term 1.
fn calls_around_a_snapshot(last: u64) -> Vec<Step> {
    let end = Position::new(last, 2);
    let before_end = Position::new(last - 1, 1);
    let leader = Request::of_term;

    let wrong_end_term = leader(3)
        .after(Position::new(last, 1))
        .with_terms(&[3])
        .committing(last + 1);
    let past_the_end = leader(3).after(Position::new(last + 1, 3));
    let all_covered = leader(3).with_terms(&[1]).committing(1);
    let partly_covered = leader(3).after(before_end).with_terms(&[2, 3, 3, 3]).committing(last);
    let covered_heartbeat = leader(3).after(before_end).committing(last + 1);
    let later_conflict = leader(4).after(end).with_terms(&[3, 4]).committing(last + 1);
    let committed_conflict = leader(5).after(end).with_terms(&[5]).committing(last + 1);
    let own_commit = leader(6).after(Position::new(last + 3, 6)).committing(last + 3);

    vec![
        wrong_end_term.step(),
        past_the_end.step(),
        all_covered.step(),
        partly_covered.step(),
        covered_heartbeat.step(),
        later_conflict.step(),
        committed_conflict.step(),
        own_command(6, 1),
        own_commit.step(),
        own_snapshot(1),
        own_command(6, 1),
    ]
}

/// Returns the steps that commit and compact three entries, the last of which has the term 2.
pub fn compact_three_entries() -> Vec<Step> {
    let request = Request::of_term(2).with_terms(&[1, 1, 2]).committing(3);
    vec![new_manager(SLOT, 1), request.step(), own_snapshot(1)]
}

/// Returns a script that continues after the node's own snapshot.
pub fn offset_is_wrong_after_compaction(queries: Queries) -> Vec<Step> {
    let mut script = compact_three_entries();
    script.extend(with_queries(SLOT, calls_around_a_snapshot(3), queries));
    script
}

/// Returns scripts that continue after a received snapshot. An older snapshot arrives both before
/// and after that snapshot.
pub fn offset_is_wrong_after_restore(queries: Queries) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for (last, state_len) in [(3, 0), (u64::from(u16::MAX), 1), (PAST_U32 - 1, 1), (F64_LIMIT, 1)] {
        let older = restore_snapshot(SLOT, snapshot_at(Position::new(2, 1), state_len));
        let newer = restore_snapshot(SLOT, snapshot_at(Position::new(last, 2), state_len));

        let mut script = vec![new_manager(SLOT, 1)];
        script.extend(with_queries(SLOT, [older.clone(), newer, older], queries));
        script.extend(with_queries(SLOT, calls_around_a_snapshot(last), queries));
        scripts.push(script);
    }
    scripts
}

/// Returns a script for each case of R13: a snapshot that ends inside, at or past the end of a log
/// that matches the snapshot or conflicts with it. A request then continues from the snapshot.
pub fn restore_keeps_the_wrong_entries(queries: Queries) -> Vec<Vec<Step>> {
    // The snapshots come from the second leader, whose entries conflict with the first leader's.
    let leader = Part::of_term(2);

    let mut long_tail = vec![
        replicate(LONG, leader.sending(LONG_ENTRIES)),
        restore(LONG, leader.term, 20),
    ];
    long_tail.extend(queries(LONG));

    let mut scripts = vec![long_tail];
    for first_request in [Part::of_term(1), leader, leader.committing(1), leader.committing(2)] {
        for last in 1..=4 {
            let next_request = leader.after(last).sending(1).committing(last + 1);
            let continuation = [restore(LONG, leader.term, last), replicate(LONG, next_request)];

            let mut script = vec![replicate(LONG, first_request.sending(3))];
            script.extend(with_queries(LONG, continuation, queries));
            scripts.push(script);
        }
    }
    scripts
}
