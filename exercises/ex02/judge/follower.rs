//! One node as follower: which entries it keeps, which of them are committed, whom it follows.
//!
//! The appends of a script are parts of the logs of successive leaders, in any order: old terms, lost messages and late
//! ones. By figure 2 they determine the log, the commit index and every answer.

use ex02_protocol::{Response, Script, Step, TERMS, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{appending, matches_reference_except, only_terms, slot};

/// Appends, each followed by a question; `commit` is the highest commit index they tell.
fn among_appends(commit: u64, question: impl Fn(u8) -> BoxedStrategy<Step>) -> impl Strategy<Value = Vec<Step>> {
    slot().prop_flat_map(move |n| {
        let asked = (appending(n, commit), question(n)).prop_map(|(append, question)| vec![append, question]);
        vec(asked, 1..12).prop_map(|asked| asked.concat())
    })
}

/// R5: an append is refused if its term is old or the entry before it is missing; what is there stays, a conflict goes.
pub fn a_follower_keeps_what_matches(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(among_appends(0, |n| Just(log(n)).boxed()), matches_reference)
}

const COMMITS: &str =
    "a follower commits up to `leader_commit`, but not behind the last entry that the append compared";

/// R6: a follower commits what its leader has committed, up to the last entry that the append compared.
pub fn a_follower_commits_what_was_compared(property: &mut PropertyRunner<Script>) -> Verdict {
    let asked = |n| prop_oneof![Just(commit(n)), (1..9_u64).prop_map(move |index| committed(n, index))].boxed();
    property.forall(among_appends(9, asked), matches_reference_except(only_terms, COMMITS))
}

/// R6: what is newly committed is handed out by the call that commits it, in order, once.
pub fn a_follower_hands_out_each_entry_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = matches_reference_except(
        only_terms,
        "a follower hands out what it commits, when it does, in order and once",
    );
    property.forall(among_appends(9, |n| Just(handed_out(n)).boxed()), predicate)
}

/// R5: an append that is not old comes from the leader, and makes a follower also of a candidate.
pub fn an_append_makes_its_sender_the_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = slot().prop_flat_map(|n| {
        let told = (
            appending(n, 0),
            prop_oneof![Just(leader(n)), Just(state(n)), Just(term(n))],
        );
        vec(
            prop_oneof![3 => told.prop_map(|(append, question)| vec![append, question]), 1 => Just(vec![time_out(n)])],
            1..12,
        )
    });
    property.forall(script.prop_map(|steps| steps.concat()), follows)
}

/// As the reference; the leader only if the node has heard of one since it last was a candidate. An old append changes
/// nothing.
fn follows(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut is_known = false;
    for ((at, step, seen), expected) in case.steps().zip(case.expected()) {
        let asked = is_known || !matches!(step, Step::leader { .. });
        is_known = match (step, expected) {
            (Step::append { term, .. }, Response::append(stored)) => is_known || stored.term == (*term).clamp(1, TERMS),
            (Step::time_out { .. } | Step::start { .. }, _) => false,
            _ => is_known,
        };
        let (mut seen, mut expected) = (seen.clone(), expected.clone());
        only_terms(&mut seen);
        only_terms(&mut expected);
        if asked && seen != expected {
            return Err(Violation::at(
                at,
                "an append that is not old comes from the leader, whom the node follows",
            ));
        }
    }
    Ok(())
}

/// R5: after a mismatch a hint is absent, or at most the index of the entry that was missing.
pub fn a_hint_never_leads_forward(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(among_appends(0, |n| Just(hint(n)).boxed()), leads_back)
}

fn leads_back(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut refused = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            // The history may have cut `prev`: then it is even less.
            (Step::append { term, prev, .. }, Response::append(stored)) => {
                refused = (!stored.success && stored.term == (*term).max(1)).then_some(*prev);
            }
            (Step::hint { .. }, Response::hint(Some(hint))) => {
                if let (Some(prev), Some(index)) = (refused, hint.index)
                    && index > prev
                {
                    return Err(Violation::at(
                        at,
                        format!("prev_log_index was at most {prev}: a leader that follows this hint goes forward"),
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
