//! Checks of one node in elections: terms, votes, majorities and timeouts.

use std::collections::BTreeMap;

use ex27_protocol::{Response, Role, Script, Slot, Step, steps::*};
use judge::generators::{boundary_values, long_lengths};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, assuming, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::{TWO_IN_6_BITS, TWO_IN_8_BITS, TWO_IN_32_BITS, agree, mismatch};

/// The only node of a script.
const N: Slot = 0;

/// Prepends the creation of node 1 of five.
pub fn started(steps: Vec<Step>) -> Vec<Step> {
    [vec![node(N, 5)], steps].concat()
}

/// Returns whether a real cluster could send these messages: a candidate's log is fixed and
/// predates its term, votes answer a candidacy, and a term has one leader.
fn could_happen(steps: &[&Step]) -> bool {
    let (mut current, mut voted) = (0, 0);
    let mut candidacies = Vec::new();
    let mut logs = BTreeMap::new();
    steps.iter().all(|step| match step {
        Step::node { size, .. } => *size > 0,
        Step::start_election { .. } => {
            current += 1;
            candidacies.push(current);
            true
        }
        Step::request_vote {
            from,
            term,
            last_index,
            last_term,
            ..
        } => {
            current = current.max(*term);
            let log = (last_index, last_term);
            let is_same = *logs.entry((from, term)).or_insert(log) == log;
            *from > 1 && last_term < term && (*last_index == 0) == (*last_term == 0) && is_same
        }
        Step::vote_response {
            from, term, granted, ..
        } => {
            current = current.max(*term);
            voted = if *granted { *term } else { voted };
            *from > 1 && *term > 0 && (!granted || candidacies.contains(term))
        }
        Step::observe_leader { term, .. } => *term > voted,
        _ => true,
    })
}

/// Compares with the reference on scripts that a real cluster could produce.
fn agree_if_possible<T: PartialEq>(
    pick: impl Fn(&Response) -> Option<T>,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    assuming(could_happen, agree(pick))
}

/// Selects the role, the term and vote requests.
fn role_and_term(seen: &Response) -> Option<String> {
    match seen {
        Response::start_election(_) | Response::state(_) | Response::term(_) => Some(format!("{seen:?}")),
        _ => None,
    }
}

/// Selects whether a vote was granted.
fn granted(seen: &Response) -> Option<bool> {
    match seen {
        Response::request_vote(ballot) => Some(ballot.granted),
        _ => None,
    }
}

/// Selects the role.
fn role_of(seen: &Response) -> Option<Role> {
    match seen {
        Response::state(role) => Some(*role),
        _ => None,
    }
}

/// Rejects a vote that the reference refuses. A needless refusal is safe, so it only ends the
/// comparison; `election_rounds` reports it.
fn no_extra_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut pairs = case.steps().zip(case.expected());
    match pairs.find(|((_, _, actual), expected)| granted(actual) != granted(expected)) {
        Some(((at, _, actual), expected)) if granted(actual) == Some(true) => Err(mismatch(at, expected, actual)),
        _ => Ok(()),
    }
}

/// Helper: fails a node that never votes.
fn require_a_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let progress = Progress::new(
        &[node(N, 5), request_vote(N, 2, 1, 0, 0)],
        "a new node refuses the first candidate",
        |seen| granted(seen) == Some(true),
    );
    property.require_progress(Verdict::Passed, progress)
}

/// R2: `start_election` makes the node a candidate that requests votes for the next term.
pub fn a_timeout_starts_an_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..8_u16, 1..5_usize).prop_map(|(size, times)| {
        let again = vec![vec![start_election(N), state(N), term(N)]; times].concat();
        [vec![node(N, size), state(N), term(N)], again].concat()
    });
    property.cases(32).forall(script, agree_if_possible(role_and_term))
}

/// R2, R19: a vote request carries the index and term last given to `update_log`.
pub fn vote_request_carries_the_last_log_index_and_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec((1..9_u64, 1..5_u64), 1..4).prop_map(|steps| {
        let (mut index, mut term, mut script) = (0, 0, vec![node(N, 3)]);
        for (more, later) in steps {
            (index, term) = (index + more, term + later);
            // The entry came from the leader of its term, which had asked for votes.
            script.extend([
                request_vote(N, 2, term, 0, 0),
                update_log(N, index, term),
                start_election(N),
            ]);
            term += 1;
        }
        script
    });
    let predicate = agree_if_possible(role_and_term);
    property.cases(64).forall(script, predicate).and_then(|| {
        // Conflicts can lower both the last index and the last term.
        let logs = [(9, 3), (4, 5), (2, 5), (7, 1), (1 << 40, 1 << 32)];
        let rounds = logs
            .into_iter()
            .flat_map(|(index, term)| [update_log(N, index, term), start_election(N), start_election(N)]);
        let script: Vec<_> = [node(N, 5), request_vote(N, 2, 1 << 32, 0, 0)]
            .into_iter()
            .chain(rounds)
            .collect();
        property.every(shrink::never([&script]), agree(role_and_term))
    })
}

/// R2: the only node of a cluster becomes leader as soon as it starts an election.
pub fn a_node_alone_elects_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = agree_if_possible(role_and_term);
    property.every(
        shrink::by_steps([vec![node(N, 1), state(N), start_election(N), state(N), term(N)]]),
        predicate,
    )
}

/// R3: a node votes for at most one candidate per term, itself included, and never in a stale term.
pub fn a_vote_is_given_once_a_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let asks = (2..6_u64, 1..5_u64).prop_map(|(from, term)| request_vote(N, from, term, 0, 0));
    let script = vec(prop_oneof![6 => asks, 1 => Just(start_election(N))], 1..16).prop_map(started);
    let predicate = assuming(could_happen, no_extra_vote);
    let rivals = [3, TWO_IN_6_BITS, TWO_IN_8_BITS].map(|rival| {
        let requests = [(2, 2), (rival, 2), (rival, 2), (2, 1), (rival, 1), (rival, 2)];
        [node(N, 300)]
            .into_iter()
            .chain(requests.map(|(from, term)| request_vote(N, from, term, 0, 0)))
            .collect()
    });
    let own_votes = [false, true].map(|wins| {
        vec![
            node(N, 3),
            start_election(N),
            vote_response(N, 2, 1, wins),
            request_vote(N, 3, 1, 0, 0),
        ]
    });
    property
        .cases(128)
        .forall(script, &predicate)
        .and_then(|| property.every(rivals.into_iter().chain(own_votes), &predicate))
        .and_then(|| require_a_vote(property))
}

/// R3, R19: learning the leader or seeing the current term again does not allow a second vote.
pub fn vote_is_not_reset_within_its_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let events = [
        observe_leader(N, 2),
        observe_leader(N, 1),
        observe_term(N, 2),
        observe_term(N, 1),
        update_log(N, 1, 1),
    ];
    let scripts = events.into_iter().flat_map(|event| {
        [start_election(N), request_vote(N, 2, 2, 0, 0)].map(|vote| {
            vec![
                node(N, 5),
                observe_term(N, 1),
                vote,
                event.clone(),
                event.clone(),
                request_vote(N, 3, 2, 5, 1),
            ]
        })
    });
    property
        .every(shrink::never(scripts), no_extra_vote)
        .and_then(|| require_a_vote(property))
}

/// R3, R19: a node never votes for a candidate whose log is less up to date than its own, for a
/// second candidate in one term, or in a stale term.
pub fn a_vote_needs_an_up_to_date_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let end = || prop_oneof![1 => Just((0, 0)), 9 => (1..6_u64, 1..5_u64)];
    let asks = (2..6_u64, 5..14_u64, end());
    let asks = asks.prop_map(|(from, term, (index, last))| request_vote(N, from, term, index, last));
    let script = (end(), vec(asks, 1..8)).prop_map(|((index, last), asks)| {
        let begin = vec![node(N, 5), request_vote(N, 2, 4, 0, 0), update_log(N, index, last)];
        [begin, asks].concat()
    });
    let predicate = assuming(could_happen, no_extra_vote);
    property
        .forall(script, &predicate)
        .and_then(|| property.every(extreme_logs(), &predicate))
        .and_then(|| require_a_vote(property))
}

/// Returns scripts that compare logs whose indices and terms are near integer limits.
pub fn extreme_logs() -> Vec<Vec<Step>> {
    let script = |large: u64| {
        // Real terms never get larger, and a timeout computed from the term could overflow.
        let term = large.min(1 << 32);
        started(vec![
            request_vote(N, 2, term, 0, 0),
            update_log(N, large, term),
            request_vote(N, 3, term + 2, large - 1, term),
            request_vote(N, 4, term + 2, 2 * large, term - 1),
            request_vote(N, 5, term + 2, 1, term + 1),
        ])
    };
    boundary_values(2..=1 << 53).into_iter().map(script).collect()
}

/// Generates vote responses, each followed by a read of the role.
fn answers(vote_response: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(
        vote_response.prop_map(|vote_response| vec![vote_response, state(N)]),
        1..10,
    )
    .prop_map(|asked| asked.concat())
}

/// R4: a candidate becomes leader exactly when more than half of the nodes have voted for it.
pub fn candidate_wins_exactly_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..8_u16, 0..4_u64).prop_flat_map(|(size, salt)| {
        // A node's answer is always the same.
        let vote_response =
            (2..=u64::from(size)).prop_map(move |from| vote_response(N, from, 1, (from + salt) % 4 > 0));
        answers(vote_response).prop_map(move |asked| [vec![node(N, size), start_election(N)], asked].concat())
    });
    let predicate = agree_if_possible(role_of);
    let verdict = property.forall(script, &predicate);
    let large = (2..9).chain(long_lengths(257)).chain([600]).map(|size| {
        let votes = (2..=size as u64).rev().flat_map(|from| {
            [
                vote_response(N, from, 1, true),
                vote_response(N, from, 1, true),
                state(N),
            ]
        });
        [node(N, size as u16), start_election(N)]
            .into_iter()
            .chain(votes)
            .collect()
    });
    verdict.and_then(|| property.every(large, &predicate))
}

/// R4: only votes from nodes 1 to `cluster_size` count.
pub fn votes_from_non_members_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..6_u16).prop_flat_map(|size| {
        let last = u64::from(size);
        let from = prop_oneof![4 => last + 1..last + 9, 1 => 2..=last];
        let vote_response = from.prop_map(|from| vote_response(N, from, 1, true));
        answers(vote_response).prop_map(move |asked| [vec![node(N, size), start_election(N)], asked].concat())
    });
    let predicate = agree_if_possible(role_of);
    property.cases(64).forall(script, predicate).and_then(|| {
        // The candidate's own vote, from node 1, is already counted.
        let scripts = [0, 1, 4, TWO_IN_6_BITS, TWO_IN_8_BITS, TWO_IN_32_BITS, u64::MAX]
            .map(|from| vec![node(N, 3), start_election(N), vote_response(N, from, 1, true), state(N)]);
        property.every(shrink::never(scripts), agree(role_of))
    })
}

/// R4: votes from an earlier term do not count.
pub fn votes_of_older_terms_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..5_u64).prop_flat_map(|times| {
        let vote_response = (2..6_u64, 1..=times).prop_map(|(from, term)| vote_response(N, from, term, true));
        answers(vote_response).prop_map(move |asked| [started(vec![start_election(N); times as usize]), asked].concat())
    });
    let predicate = agree_if_possible(role_of);
    let verdict = property.cases(128).forall(script, &predicate);
    verdict.and_then(|| property.every(repeated_candidacies(), &predicate))
}

/// Returns scripts with three candidacies in a cluster of five. The first two get some votes, from
/// the same nodes as the last or from others, and end by a timeout or a higher term.
pub fn repeated_candidacies() -> Vec<Vec<Step>> {
    let mut scripts = vec![vec![
        node(N, 3),
        start_election(N),
        start_election(N),
        vote_response(N, 2, 1, true),
        state(N),
    ]];
    for (votes, deposed) in [(1, false), (1, true), (2, true)] {
        for voters in [[2, 2, 2], [2, 3, 4], [2, 2, 4]] {
            let (mut script, mut term) = (vec![node(N, 5)], 0);
            for (first, count) in voters.into_iter().zip([votes, votes, 2]) {
                term += 1;
                script.push(start_election(N));
                script.extend((first..first + count).flat_map(|from| [vote_response(N, from, term, true), state(N)]));
                if deposed {
                    term += 1;
                    script.push(request_vote(N, 5, term, 0, 0));
                }
            }
            scripts.push(script);
        }
    }
    scripts
}

/// Generates steps that make the node a follower, or a candidate or leader of term 1, in a cluster
/// of three.
fn in_any_role() -> impl Strategy<Value = Vec<Step>> {
    let leader = [node(N, 3), start_election(N), vote_response(N, 2, 1, true)];
    (1..=leader.len()).prop_map(move |steps| leader[..steps].to_vec())
}

/// R5: a message with a higher term makes the node a follower in that term, which its responses
/// then carry.
pub fn a_higher_term_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    let message = prop_oneof![
        (2..4_u64, 1..9_u64).prop_map(|(from, term)| request_vote(N, from, term, 0, 0)),
        (2..4_u64, 1..9_u64).prop_map(|(from, term)| vote_response(N, from, term, false)),
    ];
    let asked = vec((message, prop_oneof![Just(state(N)), Just(term(N))]), 1..8);
    let script = (in_any_role(), asked).prop_map(|(role, asked)| {
        let asked = asked.into_iter().flat_map(|(message, question)| [message, question]);
        role.into_iter().chain(asked).collect()
    });
    let pick = |seen: &Response| match seen {
        Response::request_vote(ballot) => Some(format!("{}", ballot.term)),
        Response::start_election(_) => None,
        _ => role_and_term(seen),
    };
    property.forall(script, agree_if_possible(pick))
}

/// R5: a node that adopts a higher term can vote in that term.
pub fn higher_term_resets_the_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (in_any_role(), vec((2..4_u64, 1..4_u64, 2..4_u64), 1..4)).prop_map(|(role, news)| {
        let (mut script, mut term) = (role, 1);
        for (from, later, candidate) in news {
            term += later;
            script.extend([
                vote_response(N, from, term, false),
                request_vote(N, candidate, term, 0, 0),
            ]);
        }
        script
    });
    let predicate = agree_if_possible(granted);
    property.cases(64).forall(script, predicate)
}

/// R5, R19: a node follows a leader of the current or a higher term, and ignores stale terms.
pub fn node_follows_a_leader_unless_its_term_is_stale(property: &mut PropertyRunner<Script>) -> Verdict {
    // Node 1 leads no other term than the first, and only if it was elected.
    let news = prop_oneof![
        (2..7_u64).prop_map(|term| observe_leader(N, term)),
        (0..7_u64).prop_map(|term| observe_term(N, term)),
    ];
    let asked = vec((news, prop_oneof![Just(state(N)), Just(term(N))]), 1..6);
    let script = (in_any_role(), any::<bool>(), asked).prop_map(|(role, rival, asked)| {
        let rival = rival && role.len() < 3;
        let first = if rival {
            vec![observe_leader(N, 1), state(N)]
        } else {
            Vec::new()
        };
        let asked = asked.into_iter().flat_map(|(news, question)| [news, question]);
        role.into_iter().chain(first).chain(asked).collect()
    });
    let pick = |seen: &Response| match seen {
        Response::observe_leader(_) => Some(format!("{seen:?}")),
        Response::start_election(_) => None,
        _ => role_and_term(seen),
    };
    property.forall(script, agree_if_possible(pick))
}

/// The number of equal timeouts in a row that shows that they are not randomized.
const DRAWS: usize = 24;

/// R6: election timeouts are between 150 and 300 milliseconds, and chosen at random for each
/// election.
pub fn election_timeout_is_randomized_for_each_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let as_candidate = vec![vec![start_election(N), timeout(N)]; 12 * DRAWS].concat();
    let as_follower =
        (1..=DRAWS as u64).flat_map(|round| [request_vote(N, 2, 2 * round, 0, 0), start_election(N), timeout(N)]);
    let first = (1..100).flat_map(|size| [node(N, size), timeout(N)]);
    property.every(
        vec![started(as_candidate), started(as_follower.collect()), first.collect()],
        |case| {
            let (mut drawn, mut has_started) = (Vec::new(), false);
            for (at, _, seen) in case
                .steps()
                .skip_while(|(_, step, _)| !matches!(step, Step::node { .. }))
            {
                has_started |= matches!(seen, Response::start_election(_));
                let Response::timeout(micros) = seen else { continue };
                if !(150_000..=300_000).contains(micros) {
                    let actual = if *micros < 150_000 {
                        "less than 150 ms"
                    } else {
                        "more than 300 ms"
                    };
                    return Err(Violation::new(at, "150 to 300 ms", actual));
                }
                if std::mem::take(&mut has_started) {
                    drawn.push(*micros);
                }
                if drawn.ends_with(&[*micros; DRAWS]) {
                    return Err(Violation::new(
                        at,
                        "timeouts that vary",
                        format!("the same timeout in {DRAWS} elections in a row"),
                    ));
                }
            }
            Ok(())
        },
    )
}
