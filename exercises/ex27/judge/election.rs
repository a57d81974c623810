//! One node in elections: terms, votes, and what makes a leader.

use std::collections::BTreeMap;

use ex27_protocol::{Response, Role, Script, Slot, Step, steps::*};
use judge::generators::{boundary_values, long_lengths};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::{agree, provided};

/// The only node of a script.
const N: Slot = 0;

/// Whether other nodes could have said this: candidates have a log that ends before their term and is the same when they ask again, votes answer
/// a candidacy, and a term that this node was elected in has no other leader.
fn could_happen(steps: &[&Step]) -> bool {
    let (mut current, mut voted) = (0, 0);
    let mut candidacies = Vec::new();
    let mut logs = BTreeMap::new();
    steps.iter().all(|step| match step {
        Step::node { size, .. } => *size > 0,
        Step::stand { .. } => {
            current += 1;
            candidacies.push(current);
            true
        }
        Step::ask {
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
        Step::answer {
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

/// As the reference says, on scripts that could happen.
fn judged<T: PartialEq>(
    pick: impl Fn(&Response) -> Option<T>,
    text: &str,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    provided(could_happen, agree(pick, text))
}

/// What an election says of itself, and what it asks of others.
fn standing(seen: &Response) -> Option<String> {
    match seen {
        Response::stand(_) | Response::state(_) | Response::term(_) => Some(format!("{seen:?}")),
        _ => None,
    }
}

/// Whether votes are given.
fn granted(seen: &Response) -> Option<bool> {
    match seen {
        Response::ask(ballot) => Some(ballot.granted),
        _ => None,
    }
}

/// Who wins, and when.
fn winning(seen: &Response) -> Option<(bool, Option<Role>)> {
    match seen {
        Response::answer(won) => Some((*won, None)),
        Response::state(role) => Some((false, Some(*role))),
        _ => None,
    }
}

/// R2: a timeout makes a candidate of the next term, which asks for votes in its own name.
pub fn a_timeout_starts_an_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..8_u8, 1..5_usize).prop_map(|(size, times)| {
        let again = vec![vec![stand(N), state(N), term(N)]; times].concat();
        [vec![node(N, size)], again].concat()
    });
    property
        .cases(32)
        .forall(script, judged(standing, "a candidate asks for votes in the next term"))
}

/// R2, R19: a candidate shows index and term of the last entry of its log.
pub fn a_candidate_shows_the_end_of_its_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec((1..9_u64, 1..5_u64), 1..4).prop_map(|steps| {
        let (mut index, mut term, mut script) = (0, 0, vec![node(N, 3)]);
        for (more, later) in steps {
            (index, term) = (index + more, term + later);
            // The entry came from the leader of its term, which had asked for votes.
            script.extend([ask(N, 2, term, 0, 0), ends(N, index, term), stand(N)]);
            term += 1;
        }
        script
    });
    let predicate = judged(standing, "a request for votes tells the last entry of the log");
    property.cases(64).forall(script, predicate)
}

/// R2: the only node of a cluster leads as soon as it stands for election.
pub fn a_node_alone_elects_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = judged(standing, "one vote is a majority of one");
    property.once(vec![node(N, 1), stand(N), state(N)], predicate)
}

/// R3: one vote a term, its own candidacy included; the same candidate may ask again, and an old term is refused.
pub fn a_vote_is_given_once_a_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let asks = (2..6_u64, 1..5_u64).prop_map(|(from, term)| ask(N, from, term, 0, 0));
    let script = vec(prop_oneof![6 => asks, 1 => Just(stand(N))], 1..16);
    property.forall(
        script,
        judged(granted, "a node votes once in a term, and not in an old one"),
    )
}

/// R3, R19: a vote goes only to a candidate whose log ends in a higher term than the voter's, or in the same term and is not shorter.
pub fn a_vote_needs_an_up_to_date_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let end = || prop_oneof![1 => Just((0, 0)), 9 => (1..6_u64, 1..5_u64)];
    let asks = (2..6_u64, 5..14_u64, end());
    let asks = asks.prop_map(|(from, term, (index, last))| ask(N, from, term, index, last));
    let script = (end(), vec(asks, 1..8)).prop_map(|((index, last), asks)| {
        let begin = vec![ask(N, 2, 4, 0, 0), ends(N, index, last)];
        [begin, asks].concat()
    });
    let predicate = judged(granted, "the log of a candidate must be at least as up to date");
    let extremes = boundary_values(2..=1 << 53).into_iter().map(|large| {
        vec![
            ask(N, 2, large, 0, 0),
            ends(N, large, large),
            ask(N, 3, large + 2, large - 1, large),
            ask(N, 4, large + 2, 2 * large, large - 1),
            ask(N, 5, large + 2, 1, large + 1),
        ]
    });
    property
        .forall(script, &predicate)
        .and_then(|| property.every(extremes.collect(), &predicate))
}

/// Votes, and questions for the role.
fn answers(answer: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(answer.prop_map(|answer| vec![answer, state(N)]), 1..10).prop_map(|asked| asked.concat())
}

/// R4: more than half of the nodes, counted once each, make a leader, and no fewer.
pub fn a_majority_of_voters_elects(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..8_u8, 0..4_u64).prop_flat_map(|(size, salt)| {
        // A node's answer is always the same.
        let answer = (2..=u64::from(size)).prop_map(move |from| answer(N, from, 1, (from + salt) % 4 > 0));
        answers(answer).prop_map(move |asked| [vec![node(N, size), stand(N)], asked].concat())
    });
    let predicate = judged(
        winning,
        "more than half of the nodes elect a leader, each with one vote",
    );
    let verdict = property.forall(script, &predicate);
    let large = long_lengths(65).map(|size| {
        let votes = (2..=size as u64).rev().map(|from| answer(N, from, 1, true));
        [node(N, size as u8), stand(N)].into_iter().chain(votes).collect()
    });
    verdict.and_then(|| property.every(large.collect(), &predicate))
}

/// R4: votes of who is not in the cluster do not count.
pub fn votes_of_strangers_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..6_u8).prop_flat_map(|size| {
        let last = u64::from(size);
        let from = prop_oneof![4 => last + 1..last + 9, 1 => 2..=last];
        let answer = from.prop_map(|from| answer(N, from, 1, true));
        answers(answer).prop_map(move |asked| [vec![node(N, size), stand(N)], asked].concat())
    });
    let predicate = judged(
        winning,
        "the nodes of a cluster of n are called 1 to n: no other has a vote",
    );
    property.cases(64).forall(script, predicate)
}

/// R4: answers to an older candidacy do not count.
pub fn votes_of_older_terms_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..5_u64).prop_flat_map(|times| {
        let answer = (2..6_u64, 1..=times).prop_map(|(from, term)| answer(N, from, term, true));
        answers(answer).prop_map(move |asked| [vec![stand(N); times as usize], asked].concat())
    });
    let predicate = judged(winning, "a vote counts in its own term only");
    let verdict = property.cases(128).forall(script, &predicate);
    verdict.and_then(|| property.every(repeated_candidacies(), &predicate))
}

/// Returns scripts with three candidacies in a cluster of five. The first two get some votes, from
/// the same nodes as the last or from others, and end by a timeout or a higher term.
fn repeated_candidacies() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for (votes, deposed) in [(1, false), (1, true), (2, true)] {
        for voters in [[2, 2, 2], [2, 3, 4], [2, 2, 4]] {
            let (mut script, mut term) = (vec![node(N, 5)], 0);
            for (first, count) in voters.into_iter().zip([votes, votes, 2]) {
                term += 1;
                script.push(stand(N));
                script.extend((first..first + count).flat_map(|from| [answer(N, from, term, true), state(N)]));
                if deposed {
                    term += 1;
                    script.push(ask(N, 5, term, 0, 0));
                }
            }
            scripts.push(script);
        }
    }
    scripts
}

/// A follower, candidate or leader of term 1, in a cluster of three.
fn in_any_role() -> impl Strategy<Value = Vec<Step>> {
    let leader = [node(N, 3), stand(N), answer(N, 2, 1, true)];
    (1..=leader.len()).prop_map(move |steps| leader[..steps].to_vec())
}

/// R5: a request or an answer of a higher term makes a follower of that term.
pub fn a_higher_term_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    let message = prop_oneof![
        (2..4_u64, 1..9_u64).prop_map(|(from, term)| ask(N, from, term, 0, 0)),
        (2..4_u64, 1..9_u64).prop_map(|(from, term)| answer(N, from, term, false)),
    ];
    let asked = vec((message, prop_oneof![Just(state(N)), Just(term(N))]), 1..8);
    let script = (in_any_role(), asked).prop_map(|(role, asked)| {
        let asked = asked.into_iter().flat_map(|(message, question)| [message, question]);
        role.into_iter().chain(asked).collect()
    });
    let pick = |seen: &Response| match seen {
        Response::ask(ballot) => Some(format!("{}", ballot.term)),
        Response::stand(_) => None,
        _ => standing(seen),
    };
    property.forall(
        script,
        judged(
            pick,
            "a higher term makes a follower of that term, and answers carry it",
        ),
    )
}

/// R5: who learns of a higher term has not voted in it.
pub fn a_new_term_brings_a_new_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (in_any_role(), vec((2..4_u64, 1..4_u64, 2..4_u64), 1..4)).prop_map(|(role, news)| {
        let (mut script, mut term) = (role, 1);
        for (from, later, candidate) in news {
            term += later;
            script.extend([answer(N, from, term, false), ask(N, candidate, term, 0, 0)]);
        }
        script
    });
    let predicate = judged(
        granted,
        "nobody has this node's vote in a term that it has just heard of",
    );
    property.cases(64).forall(script, predicate)
}

/// R5, R19: who hears from the leader of its own term or a later one follows it, also as a candidate; an older leader changes nothing.
pub fn a_leader_is_followed(property: &mut PropertyRunner<Script>) -> Verdict {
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
        Response::stand(_) => None,
        _ => standing(seen),
    };
    property.forall(
        script,
        judged(
            pick,
            "a node follows the leader of its term, and goes along with a later one",
        ),
    )
}

/// How many elections show that timeouts are drawn: that 24 of them are equal happens once in 10^50 runs.
const DRAWS: usize = 24;

/// R6: election timeouts are between 150 and 300 milliseconds, and drawn anew for each election.
pub fn timeouts_are_drawn_anew(property: &mut PropertyRunner<Script>) -> Verdict {
    let elections = vec![vec![stand(N), timeout(N)]; DRAWS].concat();
    property.once([vec![timeout(N)], elections].concat(), |case: &Case<'_, Script>| {
        let mut drawn = Vec::new();
        for (at, _, seen) in case.steps() {
            let Response::timeout(micros) = seen else { continue };
            if !(150_000..=300_000).contains(micros) {
                return Err(Violation::at(at, "it must be between 150 and 300 milliseconds"));
            }
            drawn.push(*micros);
            if drawn.len() > DRAWS && drawn.iter().all(|other| other == micros) {
                return Err(Violation::at(at, format!("it was the same in {DRAWS} elections")));
            }
        }
        Ok(())
    })
}
