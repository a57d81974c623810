//! Checks of a single log. Generated requests come from successive leaders, in any order.

use ex27_protocol::{Entry, History, LONG, Response, Script, Slot, Step, TERMS, steps::*};
use judge::generators::long_lengths;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::log_cases::{self, LARGE_COMMAND, conflicts};
use crate::judge::{agree, entries_of, requests, slot};

/// Generates requests with commit indexes up to `highest`, each followed by `question`.
fn requests_with_query(highest: u64, question: fn(Slot) -> Step) -> impl Strategy<Value = Vec<Step>> {
    slot().prop_flat_map(move |n| {
        let rounds = requests(n, highest).prop_map(move |replicate| vec![replicate, question(n)]);
        vec(rounds, 1..12).prop_map(|rounds| rounds.concat())
    })
}

/// Returns scripts with a long append, a long one that conflicts with it, and a late, short one.
pub fn long_appends(commits: bool, question: fn(Slot) -> Step) -> Vec<Vec<Step>> {
    let script = |count: u64| {
        let commit = if commits { count } else { 0 };
        let appends = [
            replicate(LONG, 1, 0, count + 1, 0),
            replicate(LONG, 2, 0, count, commit),
            replicate(LONG, 2, 0, 1, commit),
        ];
        appends
            .into_iter()
            .flat_map(|append| [append, question(LONG)])
            .collect()
    };
    long_lengths(1025).map(|count| script(count as u64)).collect()
}

/// R7: `append` stores the term and command at the index after the last entry.
pub fn append_stores_the_entry_at_the_next_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 0..=TERMS, vec(1..99_u8, 1..6)).prop_map(|(n, term, values)| {
        let heard = (term > 0).then(|| replicate(n, term, 0, 9, 0));
        let written = values.into_iter().map(|value| write(n, value));
        heard.into_iter().chain(written).chain([entries(n)]).collect()
    });
    let pick = |seen: &Response| match seen {
        Response::write(index) => Some((*index, Vec::new())),
        _ => entries_of(seen).map(|entries| (0, entries)),
    };
    property.cases(64).forall(script, agree(pick)).and_then(|| {
        let long = (0..1100).map(|_| write(0, 1)).chain([entries(0)]).collect();
        let unusual = vec![
            append(0, 1, 0, 0),
            append(0, 1, 0, 3),
            append(0, 1 << 40, 255, LARGE_COMMAND),
            entries(0),
            commit(0),
        ];
        property.every(shrink::never([unusual, long]), agree(log_cases::outcome))
    })
}

/// R8: a log accepts a current request whose previous entry matches, and removes entries only from
/// the first conflict on.
pub fn follower_truncates_only_from_the_first_conflict(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::replicate(stored) | Response::deliver(stored) => Some((stored.success, Vec::new())),
        _ => entries_of(seen).map(|entries| (false, entries)),
    };
    let predicate = agree(pick);
    let verdict = property.forall(requests_with_query(0, entries), &predicate);
    verdict
        .and_then(|| property.every(long_appends(false, entries), &predicate))
        .and_then(|| property.every(shrink::never(conflicts(entries).map(without_commits)), &predicate))
}

/// R8: a response carries the greater of `current_term` and the request's term.
pub fn append_response_carries_the_higher_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::replicate(stored) | Response::deliver(stored) => Some(stored.term),
        _ => None,
    };
    let predicate = agree(pick);
    property
        .cases(64)
        .forall(requests_with_query(9, entries), &predicate)
        .and_then(|| property.every(shrink::never(conflicts(entries)), &predicate))
}

/// R8: after a success, `match_index` is `prev_log_index` plus the number of entries.
pub fn successful_append_returns_the_match_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::replicate(stored) | Response::deliver(stored) if stored.success => Some(stored.match_index),
        _ => None,
    };
    let predicate = agree(pick);
    let verdict = property
        .forall(requests_with_query(0, entries), &predicate)
        .and_then(|| property.every(long_appends(false, entries), &predicate));
    // The same request in a new term and in a known one, then a heartbeat.
    let plain = [
        replicate(0, 1, 0, 9, 0),
        replicate(0, 1, 0, 9, 0),
        replicate(1, 1, 0, 0, 0),
    ];
    let succeeds = |seen: &Response| matches!(seen, Response::replicate(stored) if stored.success);
    let text = "a new log rejects requests that start at index 0";
    let progress = Progress::new(&plain, text, succeeds);
    property.require_progress(verdict, progress)
}

/// R9: after a mismatch, `match_index` is an index below `prev_log_index`.
pub fn rejected_append_returns_a_lower_match_index(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .forall(requests_with_query(0, entries), hints_go_back)
        .and_then(|| property.every(shrink::never(conflicts(entries)), hints_go_back))
}

/// R10: after a success, `commit_index` rises to the smaller of `leader_commit` and the last index
/// of the request.
pub fn follower_commits_only_up_to_the_last_new_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::commit(index) => Some(*index),
        _ => None,
    };
    let predicate = agree(pick);
    let verdict = property.forall(requests_with_query(9, commit), &predicate);
    verdict
        .and_then(|| property.every(long_appends(true, commit), &predicate))
        .and_then(|| property.every(shrink::never(conflicts(commit)), &predicate))
}

/// R10, R19: `apply_committed` returns each committed entry once, in order.
pub fn entries_are_applied_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agree(applied);
    let verdict = property.forall(requests_with_query(9, apply), &predicate);
    verdict
        .and_then(|| property.every(long_appends(true, apply), &predicate))
        .and_then(|| property.every(shrink::never(conflicts(apply)), &predicate))
}

/// Selects the applied entries.
pub fn applied(seen: &Response) -> Option<Vec<Entry>> {
    match seen {
        Response::apply(entries) => Some(entries.clone()),
        _ => None,
    }
}

/// Selects whether a forged request succeeds, and the state of the log.
fn forgery_outcome(seen: &Response) -> Option<String> {
    match seen {
        Response::forge(stored) | Response::deliver(stored) => Some(format!("{}", stored.success)),
        Response::entries(_) | Response::commit(_) => Some(format!("{seen:?}")),
        _ => None,
    }
}

/// R11: a request that would remove a committed entry is refused, and changes nothing.
pub fn append_that_overwrites_committed_entries_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=TERMS, 0..9_u64, 1..4_u64).prop_map(|(n, term, at, count)| {
        let history = History::of(n);
        let committed = history.committed(term);
        let heard = replicate(n, term, 0, 9, 9);
        if committed == 0 {
            return vec![heard, commit(n)];
        }
        let prev = history.part(term, at % committed, 0, 0).prev;
        let others = (prev.0 + 1..=prev.0 + count).collect();
        vec![heard, forge(n, prev, others), entries(n), commit(n)]
    });
    property
        .cases(96)
        .forall(script, agree(forgery_outcome))
        .and_then(|| property.every(shrink::never(log_cases::overwrites()), agree(forgery_outcome)))
}

/// R11: a request whose entries do not follow `prev_log_index` one by one is refused, and changes
/// nothing.
pub fn append_with_non_consecutive_indices_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let indices: [&[u64]; 7] = [&[2], &[5, 6], &[1, 3], &[1, 1], &[2, 1], &[0], &[0, 1]];
    let scripts = indices
        .iter()
        .map(|indices| vec![forge(0, (0, 0), indices.to_vec()), entries(0)]);
    let verdict = property.every(scripts, agree(forgery_outcome));
    let verdict = verdict.and_then(|| property.every(shrink::never(log_cases::gaps()), agree(forgery_outcome)));
    let succeeds = |seen: &Response| matches!(seen, Response::forge(stored) if stored.success);
    let text = "a valid request is rejected too";
    let plain = [forge(0, (0, 0), vec![1]), forge(0, (0, 0), vec![1])];
    let progress = Progress::new(&plain, text, succeeds);
    property.require_progress(verdict, progress)
}

/// Sets every `leader_commit` to 0, so that a mistake in committing cannot affect the entries.
fn without_commits(mut script: Vec<Step>) -> Vec<Step> {
    for step in &mut script {
        if let Step::deliver { request, .. } = step {
            request.commit = 0;
        }
    }
    script
}

/// Checks the `match_index` of each rejection that is due to a mismatch.
pub fn hints_go_back(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, step, seen), expected) in case.steps().zip(case.expected()) {
        let (prev, stored, due) = match (step, seen, expected) {
            (Step::replicate { n, term, prev, .. }, Response::replicate(stored), Response::replicate(due)) => {
                (History::of(*n).part(*term, *prev, 0, 0).prev.0, stored, due)
            }
            (Step::deliver { request, .. }, Response::deliver(stored), Response::deliver(due)) => {
                (request.prev.0, stored, due)
            }
            _ => continue,
        };
        // The reference gives a hint only after a mismatch.
        let is_mismatch = !stored.success && !due.success && due.match_index.is_some();
        if is_mismatch && stored.match_index.is_none_or(|index| index >= prev) {
            return Err(Violation::new(
                at,
                format!("match_index: Some(i) with i < {prev}"),
                format!("match_index: {:?}", stored.match_index),
            ));
        }
    }
    Ok(())
}
