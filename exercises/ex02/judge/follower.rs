//! Checks of a single follower. Generated requests come from successive leaders, in any order.

use ex02_protocol::{History, Response, Script, Step, TERMS, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::scenarios::{self, observed};
use crate::judge::{NODE, appending, matches_reference_except, only_terms, slot, started};

/// Generates appends, each followed by a query. `commit` is the highest `leader_commit`.
fn among_appends(commit: u64, query: impl Fn(u8) -> BoxedStrategy<Step>) -> impl Strategy<Value = Vec<Step>> {
    slot().prop_flat_map(move |n| {
        let asked = (appending(n, commit), query(n)).prop_map(|(append, query)| vec![append, query]);
        vec(asked, 1..12).prop_map(move |asked| started(n, asked.concat()))
    })
}

/// R5: a follower accepts a current request whose previous entry matches, and removes entries only
/// from the first conflict on.
pub fn follower_truncates_only_conflicting_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .forall(among_appends(0, |n| Just(log(n)).boxed()), matches_reference)
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::following, &[log(NODE)])),
                matches_reference,
            )
        })
}

/// R6: a follower commits up to the smaller of `leader_commit` and the last index of a successful
/// request.
pub fn follower_commits_up_to_the_last_matched_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let asked = |n| prop_oneof![Just(commit(n)), (1..9_u64).prop_map(move |index| committed(n, index))].boxed();
    property
        .forall(among_appends(9, asked), matches_reference_except(only_terms))
        .and_then(|| {
            property.every(
                shrink::never(observed(
                    scenarios::following,
                    &[
                        commit(NODE),
                        committed(NODE, 2),
                        committed(NODE, (1 << 32) + 1),
                        committed(NODE, u64::MAX),
                    ],
                )),
                matches_reference_except(only_terms),
            )
        })
}

/// R6: the call that commits entries returns them in `ApplyCommands`, once and in order.
pub fn follower_applies_each_entry_once_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = matches_reference_except(only_terms);
    property
        .forall(among_appends(9, |n| Just(applied_entries(n)).boxed()), predicate)
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::following, &[applied_entries(NODE)])),
                matches_reference_except(only_terms),
            )
        })
}

/// R5: unless its term is stale, an `AppendEntries` makes the node a follower of its sender.
pub fn follower_accepts_the_sender_of_append_entries_as_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = slot().prop_flat_map(|n| {
        let told = (
            appending(n, 0),
            prop_oneof![Just(leader(n)), Just(state(n)), Just(term(n))],
        );
        vec(
            prop_oneof![3 => told.prop_map(|(append, query)| vec![append, query]), 1 => Just(vec![election_timeout(n)])],
            1..12,
        ).prop_map(move |steps| started(n, steps.concat()))
    });
    property
        .forall(script, follows)
        .and_then(|| property.every(shrink::never(observed(scenarios::following, &[leader(NODE)])), follows))
        .and_then(|| {
            // Messages of the same or a stale term do not make the node forget its leader.
            let events = [
                append(NODE, 2, 0, 1, 0),
                request_vote(NODE, 4, 2, 0, 0),
                request_vote(NODE, 4, 1, 0, 0),
                voted(NODE, 5, 2, true),
            ];
            property.every(
                shrink::never([[
                    started(NODE, vec![election_timeout(NODE); 2]),
                    scenarios::observe(events.to_vec(), &[state(NODE), leader(NODE)]),
                ]
                .concat()]),
                follows,
            )
        })
}

/// Compares with the reference, ignoring `leader_id` while no leader is known.
fn follows(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut is_known = false;
    for ((at, step, seen), expected) in case.steps().zip(case.expected()) {
        let asked = is_known || !matches!(step, Step::leader { .. });
        is_known = match (step, expected) {
            (Step::append { term, .. }, Response::append(stored)) => is_known || stored.term == (*term).clamp(1, TERMS),
            (Step::deliver { .. }, _) => true,
            (Step::election_timeout { .. } | Step::start { .. }, _) => false,
            _ => is_known,
        };
        let (mut seen, mut expected) = (seen.clone(), expected.clone());
        only_terms(&mut seen);
        only_terms(&mut expected);
        if asked && seen != expected {
            return Err(case.wrong_response(at));
        }
    }
    Ok(())
}

/// R5: after a mismatch, `conflict_index` is `None` or at most `prev_log_index`.
pub fn conflict_index_is_at_most_prev_log_index(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(among_appends(0, |n| Just(hint(n)).boxed()), hint_is_at_most_prev)
}

fn hint_is_at_most_prev(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut refused = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::append { n, term, prev, .. }, Response::append(stored)) => {
                refused = (!stored.success && stored.term == (*term).max(1))
                    .then(|| History::of(*n).part(*term, *prev, 0, 0).prev.0);
            }
            (Step::hint { .. }, Response::hint(Some(hint))) => {
                if let (Some(prev), Some(index)) = (refused, hint.index)
                    && index > prev
                {
                    return Err(Violation::new(
                        at,
                        format!("no conflict_index, or at most {prev}"),
                        index,
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
