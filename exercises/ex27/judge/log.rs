//! One log: which entries it keeps, what it answers, and what of it is final.
//!
//! The appends of a script are parts of the logs of successive leaders, in any order: old terms, lost messages and late ones. By
//! figure 2 they determine the entries, the commit index and every answer.

use ex27_protocol::{History, LONG, Response, Script, Slot, Step, TERMS, steps::*};
use judge::generators::long_lengths;
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::{agree, entries_of, hearing, slot};

/// Appends, each followed by a question; `highest` is the highest commit index that they tell.
fn asked(highest: u64, question: fn(Slot) -> Step) -> impl Strategy<Value = Vec<Step>> {
    slot().prop_flat_map(move |n| {
        let asked = hearing(n, highest).prop_map(move |hear| vec![hear, question(n)]);
        vec(asked, 1..12).prop_map(|asked| asked.concat())
    })
}

/// Returns scripts with a long append, a long one that conflicts with it, and a late, short one.
fn long_appends(commits: bool, question: fn(Slot) -> Step) -> Vec<Vec<Step>> {
    let script = |count: u64| {
        let commit = if commits { count } else { 0 };
        let appends = [
            hear(LONG, 1, 0, count + 1, 0),
            hear(LONG, 2, 0, count, commit),
            hear(LONG, 2, 0, 1, commit),
        ];
        appends
            .into_iter()
            .flat_map(|append| [append, question(LONG)])
            .collect()
    };
    long_lengths(1025).map(|count| script(count as u64)).collect()
}

/// R7: entries are numbered from 1, behind what came from others, and keep term and command.
pub fn a_log_numbers_its_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 0..=TERMS, vec(1..99_u8, 1..6)).prop_map(|(n, term, values)| {
        let heard = (term > 0).then(|| hear(n, term, 0, 9, 0));
        let written = values.into_iter().map(|value| write(n, value));
        heard.into_iter().chain(written).chain([entries(n)]).collect()
    });
    let pick = |seen: &Response| match seen {
        Response::write(index) => Some((*index, Vec::new())),
        _ => entries_of(seen).map(|entries| (0, entries)),
    };
    property
        .cases(64)
        .forall(script, agree(pick, "a command is appended behind the last entry"))
}

/// R8: an append is refused if its term is old or the log lacks the entry before it; only a conflict removes entries.
pub fn a_follower_keeps_what_matches(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::hear(stored) => Some((stored.success, Vec::new())),
        _ => entries_of(seen).map(|entries| (false, entries)),
    };
    let predicate = agree(
        pick,
        "entries are taken if the one before them is there, and only a conflict removes any",
    );
    let verdict = property.forall(asked(0, entries), &predicate);
    verdict.and_then(|| property.every(long_appends(false, entries), &predicate))
}

/// R8: the answer carries the higher of the two terms, also if that is the leader's.
pub fn an_answer_carries_the_newer_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::hear(stored) => Some(stored.term),
        _ => None,
    };
    let predicate = agree(
        pick,
        "the answer carries the higher of `current_term` and the term of the request",
    );
    property.cases(64).forall(asked(0, entries), predicate)
}

/// R8: a success tells the last entry that the append compared.
pub fn a_success_tells_what_was_compared(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::hear(stored) if stored.success => Some(stored.matched),
        _ => None,
    };
    let predicate = agree(
        pick,
        "the logs are known to agree up to the last entry of the request, not up to the end of the log",
    );
    let verdict = property
        .forall(asked(0, entries), &predicate)
        .and_then(|| property.every(long_appends(false, entries), &predicate));
    // Twice, since the second comes in a term that is known; then a heartbeat.
    let plain = [hear(0, 1, 0, 9, 0), hear(0, 1, 0, 9, 0), hear(1, 1, 0, 0, 0)];
    let succeeds = |seen: &Response| matches!(seen, Response::hear(stored) if stored.success);
    let text = "these logs are new and the requests begin at index 0: one that is refused tells nothing";
    property.require_progress(verdict, &plain, text, succeeds)
}

/// R9: after a mismatch the answer names an earlier entry, behind which the leader tries again.
pub fn a_refusal_tells_where_to_go_on(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(asked(0, entries), |case: &Case<'_, Script>| {
        for ((at, step, seen), expected) in case.steps().zip(case.expected()) {
            let (Step::hear { n, term, prev, .. }, Response::hear(stored), Response::hear(right)) =
                (step, seen, expected)
            else {
                continue;
            };
            // The reference gives a hint after a mismatch only, and none to a leader whose term is over.
            if stored.success || right.success || right.matched.is_none() {
                continue;
            }
            let prev = History::of(*n).part(*term, *prev, 0, 0).prev.0;
            if stored.matched.is_none_or(|index| index >= prev) {
                let text = format!("`match_index` must be `Some`, and less than {prev}");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R10: a follower commits what its leader has committed, up to the last entry that the append compared.
pub fn a_follower_commits_what_was_compared(property: &mut PropertyRunner<Script>) -> Verdict {
    let pick = |seen: &Response| match seen {
        Response::commit(index) => Some(*index),
        _ => None,
    };
    let predicate = agree(
        pick,
        "a follower commits up to `leader_commit`, but not behind the last entry of the request",
    );
    let verdict = property.forall(asked(9, commit), &predicate);
    verdict.and_then(|| property.every(long_appends(true, commit), &predicate))
}

/// R10, R19: each committed entry is handed out once, in order.
pub fn entries_are_applied_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agree(applied, "what is newly committed is handed out, in order and once");
    let verdict = property.forall(asked(9, apply), &predicate);
    verdict.and_then(|| property.every(long_appends(true, apply), &predicate))
}

/// What is handed out, by index.
pub fn applied(seen: &Response) -> Option<Vec<u64>> {
    match seen {
        Response::apply(entries) => Some(entries.iter().map(|entry| entry.index).collect()),
        _ => None,
    }
}

/// What forged messages do.
fn harm(seen: &Response) -> Option<String> {
    match seen {
        Response::forge(stored) => Some(format!("{}", stored.success)),
        Response::entries(_) | Response::commit(_) => Some(format!("{seen:?}")),
        _ => None,
    }
}

/// R11: a request that would remove a committed entry is refused, and changes nothing.
pub fn committed_entries_stay(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=TERMS, 0..9_u64, 1..4_u64).prop_map(|(n, term, at, count)| {
        let history = History::of(n);
        let committed = history.committed(term);
        let heard = hear(n, term, 0, 9, 9);
        if committed == 0 {
            return vec![heard, commit(n)];
        }
        let prev = history.part(term, at % committed, 0, 0).prev;
        let others = (prev.0 + 1..=prev.0 + count).collect();
        vec![heard, forge(n, prev, others), entries(n), commit(n)]
    });
    property
        .cases(96)
        .forall(script, agree(harm, "what is committed is never removed"))
}

/// R11: a request whose entries do not follow `prev_log_index` one by one is refused, and changes nothing.
pub fn nonsense_is_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let indices: [&[u64]; 7] = [&[2], &[5, 6], &[1, 3], &[1, 1], &[2, 1], &[0], &[0, 1]];
    let scripts = indices
        .iter()
        .map(|indices| vec![forge(0, (0, 0), indices.to_vec()), entries(0)]);
    let verdict = property.every(
        scripts.collect(),
        agree(harm, "the entries of a request must follow `prev_log_index`"),
    );
    let succeeds = |seen: &Response| matches!(seen, Response::forge(stored) if stored.success);
    let text = "this request is in order: who refuses all of them does not tell nonsense apart";
    let plain = [forge(0, (0, 0), vec![1]), forge(0, (0, 0), vec![1])];
    property.require_progress(verdict, &plain, text, succeeds)
}
