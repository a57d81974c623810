//! Checks of a single log without snapshots.

use ex27_protocol::{History, LONG_ENTRIES, Part, Position, Response, Script, Step, TERMS, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::compare::{Aspect, WHOLE_LOG, agrees_on, append_response};
use crate::judge::log_generators::{APPLY, NO_COMMIT, Queries, READ_COMMIT, READ_ENTRIES, WHOLE, any_slot, requests};
use crate::judge::log_scripts::{
    LARGE_COMMAND, SLOT, committed_entry_is_overwritten, conflict_is_overlooked, gap_is_accepted,
    long_request_is_cut_short,
};
use crate::judge::{Case, HUGE};

/// The aspects that show whether a request is refused and changes nothing.
const REFUSAL: &[Aspect] = &[Aspect::Success, Aspect::Entries, Aspect::CommitIndex];

fn is_success(response: &Response) -> bool {
    append_response(response).is_some_and(|answer| answer.success)
}

/// R7: `append` stores the term and command at the index after the last entry.
pub fn append_stores_the_entry_at_the_next_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let previous_leader = prop::option::weighted(0.8, 1..=TERMS);
    let scripts = (any_slot(), previous_leader, vec(1..99_u8, 1..6)).prop_map(|(slot, previous_leader, values)| {
        let mut script = Vec::new();
        if let Some(term) = previous_leader {
            script.push(replicate(slot, Part::of_term(term).sending(WHOLE)));
        }
        for value in values {
            script.push(write(slot, value));
        }
        script.push(entries(slot));
        script
    });

    let unusual_command_is_changed = vec![
        append(SLOT, 1, 0, 0),
        append(SLOT, 1, 0, 3),
        append(SLOT, HUGE, u8::MAX, LARGE_COMMAND),
        entries(SLOT),
        commit_index(SLOT),
    ];
    let mut long_log_drops_entries = vec![write(SLOT, 1); LONG_ENTRIES as usize];
    long_log_drops_entries.push(entries(SLOT));
    let fixed = shrink::never([unusual_command_is_changed, long_log_drops_entries]);

    property
        .cases(64)
        .forall(scripts, agrees_on(&[Aspect::NewIndex, Aspect::Entries]))
        .and_then(|| property.every(fixed, agrees_on(WHOLE_LOG)))
}

/// R8: a log accepts a current request whose previous entry matches, and removes entries only from
/// the first conflict on.
pub fn follower_truncates_only_from_the_first_conflict(property: &mut PropertyRunner<Script>) -> Verdict {
    let conflicts = conflict_is_overlooked(READ_ENTRIES).into_iter().map(without_commits);

    let predicate = agrees_on(&[Aspect::Success, Aspect::Entries]);
    property
        .forall(requests(NO_COMMIT, READ_ENTRIES), predicate)
        .and_then(|| property.every(long_request_is_cut_short(NO_COMMIT, READ_ENTRIES), predicate))
        .and_then(|| property.every(shrink::never(conflicts), predicate))
}

/// Sets every `leader_commit` to 0, so that a mistake in committing cannot affect the entries.
fn without_commits(mut script: Vec<Step>) -> Vec<Step> {
    for step in &mut script {
        if let Step::deliver { request, .. } = step {
            request.commit = NO_COMMIT;
        }
    }
    script
}

/// R8: a response carries the greater of `current_term` and the request's term.
pub fn append_response_carries_the_higher_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agrees_on(&[Aspect::FollowerTerm]);
    property
        .cases(64)
        .forall(requests(WHOLE, READ_ENTRIES), predicate)
        .and_then(|| property.every(shrink::never(conflict_is_overlooked(READ_ENTRIES)), predicate))
}

/// R8: after a success, `match_index` is `prev_log_index` plus the number of entries.
pub fn successful_append_returns_the_match_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agrees_on(&[Aspect::MatchIndex]);
    let verdict = property
        .forall(requests(NO_COMMIT, READ_ENTRIES), predicate)
        .and_then(|| property.every(long_request_is_cut_short(NO_COMMIT, READ_ENTRIES), predicate));

    // The same request in a new term and in a known term, then a heartbeat to another log.
    let whole_log = replicate(SLOT, Part::of_term(1).sending(WHOLE));
    let script = [whole_log.clone(), whole_log, replicate(SLOT + 1, Part::of_term(1))];
    let progress = Progress::new(&script, "a new log rejects requests that start at index 0", is_success);
    property.require_progress(verdict, progress)
}

/// R9: after a mismatch, `match_index` is an index below `prev_log_index`.
pub fn rejected_append_returns_a_lower_match_index(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .forall(requests(NO_COMMIT, READ_ENTRIES), hints_go_back)
        .and_then(|| property.every(shrink::never(conflict_is_overlooked(READ_ENTRIES)), hints_go_back))
}

/// Checks that each rejection for a mismatch has a `match_index` below `prev_log_index`.
pub fn hints_go_back(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let prev_index = match step {
            Step::replicate { slot, part } => History::of(*slot).request(*part).prev.index,
            Step::deliver { request, .. } => request.prev.index,
            _ => continue,
        };
        let (Some(actual), Some(expected)) = (append_response(response), append_response(&case.expected()[at])) else {
            continue;
        };

        // The reference gives a hint only after a mismatch.
        let is_mismatch = !expected.success && expected.match_index.is_some();
        let goes_back = actual.match_index.is_some_and(|hint| hint < prev_index);

        if is_mismatch && !actual.success && !goes_back {
            let expected = format!("match_index: Some(i) with i < {prev_index}");
            return Err(Violation::new(
                at,
                expected,
                format!("match_index: {:?}", actual.match_index),
            ));
        }
    }
    Ok(())
}

/// Compares `aspects` with the reference, in scripts whose requests commit entries. `queries`
/// follow each request.
fn check_commits(property: &mut PropertyRunner<Script>, queries: Queries, aspects: &'static [Aspect]) -> Verdict {
    let predicate = agrees_on(aspects);
    property
        .forall(requests(WHOLE, queries), predicate)
        .and_then(|| property.every(long_request_is_cut_short(LONG_ENTRIES, queries), predicate))
        .and_then(|| property.every(shrink::never(conflict_is_overlooked(queries)), predicate))
}

/// R10: after a success, `commit_index` rises to the smaller of `leader_commit` and the last index
/// of the request.
pub fn follower_commits_only_up_to_the_last_new_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    check_commits(property, READ_COMMIT, &[Aspect::CommitIndex])
}

/// R10, R19: `apply_committed` returns each committed entry once, in order.
pub fn entries_are_applied_once(property: &mut PropertyRunner<Script>) -> Verdict {
    check_commits(property, APPLY, &[Aspect::Applied])
}

/// R11: a request that would remove a committed entry is refused, and changes nothing.
pub fn append_that_overwrites_committed_entries_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), 1..=TERMS, 0..WHOLE, 1..4_u64).prop_map(|(slot, term, offset, forged_count)| {
        let history = History::of(slot);
        let whole_log = replicate(slot, Part::of_term(term).sending(WHOLE).committing(WHOLE));

        let committed = history.committed(term);
        if committed == 0 {
            return vec![whole_log, commit_index(slot)];
        }

        // The forged entries start at a committed index.
        let prev = history.position(term, offset % committed);
        let indices = (prev.index + 1..=prev.index + forged_count).collect();
        vec![whole_log, forge(slot, prev, indices), entries(slot), commit_index(slot)]
    });

    property
        .cases(96)
        .forall(scripts, agrees_on(REFUSAL))
        .and_then(|| property.every(shrink::never(committed_entry_is_overwritten()), agrees_on(REFUSAL)))
}

/// R11: a request whose entries do not follow `prev_log_index` one by one is refused, and changes
/// nothing.
pub fn append_with_non_consecutive_indices_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let first_request = |indices: &[u64]| forge(SLOT, Position::START, indices.to_vec());

    let invalid_indices: [&[u64]; 7] = [&[2], &[5, 6], &[1, 3], &[1, 1], &[2, 1], &[0], &[0, 1]];
    let new_log_accepts_a_gap = invalid_indices.map(|indices| vec![first_request(indices), entries(SLOT)]);
    let verdict = property
        .every(new_log_accepts_a_gap, agrees_on(REFUSAL))
        .and_then(|| property.every(shrink::never(gap_is_accepted()), agrees_on(REFUSAL)));

    let valid_requests = [first_request(&[1]), first_request(&[1])];
    let progress = Progress::new(&valid_requests, "a valid request is rejected too", is_success);
    property.require_progress(verdict, progress)
}
