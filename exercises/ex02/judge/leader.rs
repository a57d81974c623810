//! Checks of a single leader: proposals, replication and commitment.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use ex02_protocol::{AppendSent, Entry, Response, Role, Script, Size, Slot, Step, TERMS, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::scenarios::{self, observe, observed};
use crate::judge::{
    COMMAND, LONG_LOG, NODE, last_append, matches_reference_except, only_terms, peer, size, slot, winning,
};

/// Generates a slot, and the steps that give its node some role and log.
fn in_any_role() -> impl Strategy<Value = (Slot, Vec<Step>)> {
    (slot(), size(), 0..=TERMS, 0..5_u8).prop_map(|(n, size, term, role)| {
        let log = (term > 0).then(|| append(n, term, 0, u64::MAX, 0));
        let follower: Vec<Step> = [start(n, size)].into_iter().chain(log).collect();
        let steps = match role {
            0 => follower,
            1 => [follower, vec![election_timeout(n)]].concat(),
            2 | 3 => winning(n, size, term),
            _ => [winning(n, size, term), vec![voted(n, 3, term + 2, false)]].concat(),
        };
        (n, steps)
    })
}

/// Generates a slot, and the steps that make its node a leader.
fn leading(terms: RangeInclusive<u64>) -> impl Strategy<Value = (Slot, Vec<Step>)> {
    (slot(), size(), terms).prop_map(|(n, size, term)| (n, winning(n, size, term)))
}

fn submitting(n: Slot) -> impl Strategy<Value = Step> {
    (1..1000_u32).prop_map(move |value| submit(n, value))
}

/// R7: `propose` appends a command in the current term on a leader, and returns `None` elsewhere.
pub fn propose_appends_only_on_a_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = in_any_role().prop_flat_map(|(n, role)| {
        let asked = vec(prop_oneof![3 => submitting(n), 1 => Just(log(n))], 1..6);
        asked.prop_map(move |asked| [role.clone(), asked].concat())
    });
    property
        .cases(192)
        .forall(script, assuming(has_one_valid_election, matches_reference))
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::leading_twice, &[log(NODE)])),
                matches_reference_except(only_terms),
            )
        })
        .and_then(|| {
            property.every(
                shrink::never([[scenarios::election_among(3), vec![submit(NODE, COMMAND); LONG_LOG]].concat()]),
                matches_reference,
            )
        })
}

/// Returns whether the script has at most one election, after all appends, with granted votes only
/// in its term and refusals only in later terms.
fn has_one_valid_election(steps: &[&Step]) -> bool {
    let elected = last_append(steps) + 1;
    let mut timeouts = 0;
    steps.iter().all(|step| match step {
        Step::election_timeout { .. } => {
            timeouts += 1;
            timeouts == 1
        }
        Step::append { .. } => timeouts == 0,
        Step::voted { term, granted, .. } => {
            if *granted {
                *term == elected && timeouts == 1
            } else {
                *term > elected
            }
        }
        _ => true,
    })
}

/// R7: on a heartbeat timeout, a leader sends `AppendEntries` to every other node, and other nodes
/// send none.
pub fn only_a_leader_sends_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = in_any_role().prop_map(|(n, role)| [role, vec![heartbeat_timeout(n), appends_sent(n)]].concat());
    property
        .cases(192)
        .forall(script, assuming(has_one_valid_election, has_the_expected_targets))
        .and_then(|| {
            property.every(
                shrink::never(observed(
                    scenarios::leading_twice,
                    &[heartbeat_timeout(NODE), appends_sent(NODE)],
                )),
                has_the_expected_targets,
            )
        })
        .and_then(|| {
            property.every(
                shrink::never([[
                    scenarios::election_among(70),
                    vec![[heartbeat_timeout(NODE), appends_sent(NODE)]; 20].concat(),
                ]
                .concat()]),
                has_the_expected_targets,
            )
        })
}

fn targets(sent: &[AppendSent]) -> BTreeSet<u64> {
    sent.iter().map(|append| append.target).collect()
}

fn has_the_expected_targets(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut after_heartbeat = false;
    for ((at, step, seen), expected) in case.steps().zip(case.expected()) {
        if let (true, Response::appends_sent(sent), Response::appends_sent(right)) = (after_heartbeat, seen, expected)
            && targets(sent) != targets(right)
        {
            return Err(Violation::new(
                at,
                format!("requests to {:?}", targets(right)),
                format!("requests to {:?}", targets(sent)),
            ));
        }
        after_heartbeat = matches!(step, Step::heartbeat_timeout { .. });
    }
    Ok(())
}

/// R7: each `AppendEntries` matches the leader's log, carries all entries after `prev_log_index`,
/// and has a `leader_commit` of at most `commit_index`.
pub fn append_entries_carries_all_entries_after_prev_log_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = leading(0..=TERMS).prop_flat_map(|(n, begin)| {
        let shown = vec![log(n), commit(n), term(n), heartbeat_timeout(n), appends_sent(n)];
        let acknowledging = peer().prop_map(move |from| vec![acknowledged(n, from)]);
        let event = prop_oneof![2 => submitting(n).prop_map(|step| vec![step]), 1 => acknowledging, 2 => Just(shown)];
        vec(event, 1..10).prop_map(move |events| [begin.clone(), events.concat()].concat())
    });
    property
        .cases(192)
        .forall(script, assuming(has_one_valid_election, requests_match_the_log))
        .and_then(|| {
            let queries = [
                log(NODE),
                commit(NODE),
                term(NODE),
                appends_sent(NODE),
                heartbeat_timeout(NODE),
                appends_sent(NODE),
            ];
            let long = [
                scenarios::election_among(3),
                vec![submit(NODE, COMMAND); LONG_LOG],
                queries.to_vec(),
            ]
            .concat();
            let scripts = [
                observed(scenarios::leading_twice, &queries),
                observed(scenarios::rejections, &queries),
                vec![long],
            ];
            property.every(shrink::never(scripts.concat()), requests_match_the_log)
        })
}

fn requests_match_the_log(case: &Case<'_, Script>) -> Result<(), Violation> {
    sends_requests(case)?;
    // Scripts read the state, and then the requests of the same call or of a heartbeat.
    let (mut id, mut state) = (1, (None, None, None));
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::configure { id: own, .. }, _) => id = *own,
            (_, Response::log(log)) => state.0 = Some(log),
            (_, Response::commit(commit)) => state.1 = Some(*commit),
            (_, Response::term(term)) => state.2 = Some(*term),
            (_, Response::appends_sent(sent)) => {
                if let (Some(log), Some(commit), Some(term)) = state {
                    for append in sent {
                        check_request(append, log, commit, (term, id))
                            .map_err(|expected| Violation::new(at, expected, format!("{append:?}")))?;
                    }
                }
            }
            (Step::heartbeat_timeout { .. }, _) => {}
            _ => state = (None, None, None),
        }
    }
    Ok(())
}

/// Rejects a leader that sends nothing on a heartbeat, which would pass vacuously.
fn sends_requests(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((_, before, _), (at, step, seen)) in case.steps().zip(case.steps().skip(1)) {
        if let (Step::heartbeat_timeout { n: after_heartbeat }, Step::appends_sent { n }, Response::appends_sent(sent)) =
            (before, step, seen)
            && after_heartbeat == n
            && sent.is_empty()
            && case.expected()[at] != *seen
        {
            return Err(Violation::new(at, "a request to every other node", "no request"));
        }
    }
    Ok(())
}

/// Checks a request against the state of its sender. The error is the unmet expectation.
fn check_request(append: &AppendSent, log: &[Entry], commit: u64, (term, id): (u64, u64)) -> Result<(), String> {
    let (prev, prev_term) = append.prev;
    let kept = usize::try_from(prev).unwrap_or(usize::MAX);
    let before = kept.checked_sub(1).map(|last| log.get(last).map(|entry| entry.term));
    if (append.term, append.leader) != (term, id) {
        return Err(format!("term {term} and leader_id {id}"));
    }
    ensure!(
        before.unwrap_or(Some(0)) == Some(prev_term),
        format!("a previous entry from the leader's log, which has none of term {prev_term} at index {prev}")
    );
    if log.get(kept..) != Some(&append.entries[..]) {
        return Err(format!("all {} entries after index {prev}", log.len() - kept));
    }
    ensure!(append.commit <= commit, format!("leader_commit at most {commit}"));
    Ok(())
}

/// R7: after a negative response, the next request to that node starts at least one entry earlier.
pub fn leader_retries_a_rejected_append_from_an_earlier_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), size(), 1..=TERMS).prop_flat_map(|(n, size, term)| {
        let begin = [winning(n, size, term), vec![state(n), appends_sent(n)]].concat();
        let refused = peer().prop_map(move |from| {
            vec![
                appended(n, from, term + 1, false),
                appends_sent(n),
                heartbeat_timeout(n),
                appends_sent(n),
            ]
        });
        vec(refused, 1..5).prop_map(move |refused| [begin.clone(), refused.concat()].concat())
    });
    property
        .cases(192)
        .forall(script, assuming(rejections_are_current, retries_from_earlier_index))
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::rejections, &[state(NODE), appends_sent(NODE)])),
                retries_from_earlier_index,
            )
        })
}

fn rejections_are_current(steps: &[&Step]) -> bool {
    let elected = last_append(steps) + 1;
    let current = |step: &&Step| !matches!(step, Step::appended { term, .. } if *term != elected);
    has_one_valid_election(steps) && steps.iter().all(current)
}

fn retries_from_earlier_index(case: &Case<'_, Script>) -> Result<(), Violation> {
    sends_requests(case)?;
    let mut begins = BTreeMap::<(Slot, u64), u64>::new();
    let mut refused = BTreeSet::new();
    let mut leads = BTreeSet::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::state { n }, Response::state(Role::Leader)) => drop(leads.insert(*n)),
            (Step::state { n }, _) => drop(leads.remove(n)),
            (Step::appended { n, from, .. }, _) => {
                refused.insert((*n, *from));
            }
            (Step::appends_sent { n }, Response::appends_sent(sent)) => {
                for append in sent {
                    let before = begins.insert((*n, append.target), append.prev.0);
                    if let (true, true, Some(before)) =
                        (leads.contains(n), refused.remove(&(*n, append.target)), before)
                        && append.prev.0 >= before.max(1)
                    {
                        let expected = format!(
                            "prev_log_index at most {} for node {}",
                            before.saturating_sub(1),
                            append.target
                        );
                        return Err(Violation::new(at, expected, append.prev.0));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Generates proposals and acknowledgements. A query about committed entries follows each
/// acknowledgement.
fn committing(n: Slot) -> impl Strategy<Value = Vec<Step>> {
    let query = prop_oneof![
        Just(commit(n)),
        Just(applied_entries(n)),
        (1..9_u64).prop_map(move |index| committed(n, index))
    ];
    let acknowledging = (peer(), query).prop_map(move |(from, query)| vec![acknowledged(n, from), query]);
    let event = prop_oneof![1 => submitting(n).prop_map(|step| vec![step]), 2 => acknowledging];
    vec(event, 1..12).prop_map(|events| events.concat())
}

/// R8: a leader at once commits and applies the highest entry of its term that a majority holds.
pub fn a_leader_commits_what_a_majority_holds(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = leading(0..=0)
        .prop_flat_map(|(n, begin)| committing(n).prop_map(move |events| [begin.clone(), events].concat()));
    property
        .cases(192)
        .forall(script, assuming(has_one_valid_election, matches_reference))
        .and_then(|| {
            property.every(
                shrink::never(observed(
                    scenarios::leading_twice,
                    &[commit(NODE), applied_entries(NODE), committed(NODE, 3)],
                )),
                matches_reference_except(only_terms),
            )
        })
        .and_then(|| {
            let scripts = [(2, 1), (4, 1100), (6, 1), (7, 2), (70, 1)].map(|(size, count)| {
                let responses = (2..=size).rev().map(|from| acknowledged(NODE, from)).collect();
                [
                    scenarios::election_among(size),
                    vec![submit(NODE, COMMAND); count],
                    observe(responses, &[commit(NODE), applied_entries(NODE)]),
                ]
                .concat()
            });
            property.every(shrink::never(scripts), matches_reference)
        })
}

/// R8: entries of earlier terms are committed only together with an entry of the current term.
pub fn leader_commits_old_entries_only_with_a_current_term_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = leading(1..=TERMS)
        .prop_flat_map(|(n, begin)| committing(n).prop_map(move |events| [begin.clone(), events].concat()));
    property
        .cases(192)
        .forall(script, assuming(has_one_valid_election, matches_reference))
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::inheriting, &[commit(NODE), applied_entries(NODE)])),
                matches_reference_except(only_terms),
            )
        })
}

/// R8: a positive response is ignored if its term is stale or the node is not the leader.
pub fn stale_append_responses_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=TERMS, any::<bool>()).prop_flat_map(|(n, last, leads)| {
        let begin = if leads {
            winning(n, Size::Three, last)
        } else {
            vec![
                start(n, Size::Five),
                append(n, last, 0, u64::MAX, 0),
                election_timeout(n),
            ]
        };
        let late = (peer(), 1..=last).prop_map(move |(from, term)| appended(n, from, term, true));
        let event = prop_oneof![1 => submitting(n), 2 => late, 1 => Just(state(n)), 1 => Just(commit(n))];
        vec(event, 1..12).prop_map(move |events| [begin.clone(), events].concat())
    });
    property
        .cases(192)
        .forall(script, assuming(responses_are_stale, matches_reference))
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::leading_twice, &[commit(NODE)])),
                matches_reference_except(only_terms),
            )
        })
}

fn responses_are_stale(steps: &[&Step]) -> bool {
    let last = last_append(steps);
    let late = |step: &&Step| !matches!(step, Step::appended { term, .. } if !(1..=last).contains(term));
    has_one_valid_election(steps) && steps.iter().all(late)
}
