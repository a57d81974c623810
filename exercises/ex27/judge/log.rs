//! Checks of a single log without snapshots.

use ex27_protocol::{Part, Response, Script, Step, TERMS, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::log_generators::{NO_COMMIT, READ_COMMIT, READ_ENTRIES, WHOLE, any_slot, requests};
use crate::judge::log_refusals::{is_mismatch, prev_index};
use crate::judge::log_scripts::{SLOT, conflict_is_overlooked};
use crate::judge::{Case, append_response};

fn is_success(response: &Response) -> bool {
    append_response(response).is_some_and(|answer| answer.success)
}

/// R5: `append` stores the term and command after the last entry, and returns the new index.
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

    property
        .cases(64)
        .forall(scripts, agrees_on(&[Aspect::NewIndex, Aspect::Entries]))
}

/// R6: `handle_append_entries` stores exactly the current, matching requests, and cuts at the first
/// conflict.
pub fn follower_truncates_only_from_the_first_conflict(property: &mut PropertyRunner<Script>) -> Verdict {
    let conflicts = conflict_is_overlooked(READ_ENTRIES).into_iter().map(without_commits);

    let predicate = agrees_on(&[Aspect::Success, Aspect::Entries]);
    property
        .forall(requests(NO_COMMIT, READ_ENTRIES), predicate)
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

/// R6: `handle_append_entries` responds with `current_term`, also if the request's term is lower.
pub fn append_response_carries_the_higher_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agrees_on(&[Aspect::FollowerTerm]);
    property
        .cases(64)
        .forall(requests(WHOLE, READ_ENTRIES), predicate)
        .and_then(|| property.every(shrink::never(conflict_is_overlooked(READ_ENTRIES)), predicate))
}

/// R6: after a success, `match_index` is at least `prev_log_index` plus the number of entries.
pub fn successful_append_returns_the_match_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agrees_on(&[Aspect::MatchIndex]);
    let verdict = property.cases(128).forall(requests(NO_COMMIT, READ_ENTRIES), predicate);

    // The same request in a new term and in a known term, then a heartbeat to another log.
    let whole_log = replicate(SLOT, Part::of_term(1).sending(WHOLE));
    let script = [whole_log.clone(), whole_log, replicate(SLOT + 1, Part::of_term(1))];
    let progress = Progress::new(&script, "a new log rejects requests that start at index 0", is_success);
    property.require_progress(verdict, progress)
}

/// R7: `handle_append_entries` refuses a mismatch, with a `match_index` below `prev_log_index`.
pub fn rejected_append_returns_a_lower_match_index(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(128)
        .forall(requests(NO_COMMIT, READ_ENTRIES), hints_go_back)
        .and_then(|| property.every(shrink::never(conflict_is_overlooked(READ_ENTRIES)), hints_go_back))
}

/// Checks that each mismatch is refused with a `match_index` below `prev_log_index`.
pub fn hints_go_back(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Some(prev_index), Some(actual)) = (prev_index(step), append_response(response)) else {
            continue;
        };
        let goes_back = actual.match_index.is_some_and(|hint| hint < prev_index);

        if is_mismatch(&case.expected()[at]) && (actual.success || !goes_back) {
            let expected = format!("success: false, match_index: Some(i), i < {prev_index}");
            return Err(Violation::new(at, expected, format!("{actual:?}")));
        }
    }
    Ok(())
}

/// R8: only a success moves `commit_index`: up, to the smaller of `leader_commit` and the request's
/// last index.
pub fn follower_commits_only_up_to_the_last_new_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agrees_on(&[Aspect::CommitIndex]);
    property.forall(requests(WHOLE, READ_COMMIT), predicate)
}
