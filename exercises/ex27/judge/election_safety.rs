//! Critical checks of elections. They reject only unsafe actions: a node may refuse any vote or
//! lose any election.

use std::collections::{BTreeMap, BTreeSet};

use ex27_protocol::{Response, Role, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::election::{extreme_logs, repeated_candidacies, started};
use crate::judge::election_rounds::histories;
use crate::judge::{TWO_IN_6_BITS, TWO_IN_8_BITS, TWO_IN_32_BITS};

/// The term, votes and log that node 1 has reported, and the votes that it has received.
#[derive(Default)]
struct Model {
    size: u64,
    /// The highest term that it has reported, voted in, or been told to observe.
    term: u64,
    /// The term and index of its last entry.
    log_end: (u64, u64),
    /// Its vote in each term.
    votes: BTreeMap<u64, u64>,
    /// The term of its latest candidacy, and the members that have voted for it in that term.
    candidacy: (u64, BTreeSet<u64>),
}

/// The expected and the actual outcome of a step.
type Mismatch = (String, String);

impl Model {
    fn record(&mut self, step: &Step, response: &Response) -> Result<(), Mismatch> {
        match (step, response) {
            (&Step::update_log { index, term, .. }, _) => self.log_end = (term, index),
            (&Step::observe_term { term, .. }, _)
            | (&Step::observe_leader { term, .. }, Response::observe_leader(false)) => {
                self.term = self.term.max(term);
            }
            (&Step::observe_leader { term, .. }, _) => self.enter(term, "it accepts a leader of")?,
            (_, Response::term(term)) => self.enter(*term, "it is in")?,
            (_, Response::start_election(request)) => {
                self.vote(request.term, 1)?;
                if request.candidate != 1 || (request.last.1, request.last.0) > self.log_end {
                    let (term, index) = self.log_end;
                    let expected = format!("a request of node 1, whose log ends at index {index} in term {term}");
                    return Err((expected, format!("{request:?}")));
                }
                if self.candidacy.0 != request.term {
                    self.candidacy = (request.term, BTreeSet::from([1]));
                }
            }
            (
                &Step::request_vote {
                    from,
                    term,
                    last_index,
                    last_term,
                    ..
                },
                Response::request_vote(vote),
            ) if vote.granted => {
                // A repeated vote is safe even if the log has changed since.
                if self.votes.get(&term) != Some(&from) && (last_term, last_index) < self.log_end {
                    let expected = "a refusal, because the candidate's log is less up to date";
                    return Err((expected.to_owned(), "the vote is granted".to_owned()));
                }
                self.vote(term, from)?;
            }
            (
                &Step::vote_response {
                    from, term, granted, ..
                },
                Response::vote_response(has_won),
            ) => {
                if granted && term == self.candidacy.0 && (1..=self.size).contains(&from) {
                    self.candidacy.1.insert(from);
                }
                if *has_won {
                    self.check_leadership()?;
                }
            }
            (_, Response::state(Role::Leader)) => self.check_leadership()?,
            _ => {}
        }
        Ok(())
    }

    /// Records an `action` that puts the node in `term`.
    fn enter(&mut self, term: u64, action: &str) -> Result<(), Mismatch> {
        if term < self.term {
            return Err((
                format!(
                    "a node that has reached term {} never acts in an earlier one",
                    self.term
                ),
                format!("{action} term {term}"),
            ));
        }
        self.term = term;
        Ok(())
    }

    fn vote(&mut self, term: u64, candidate: u64) -> Result<(), Mismatch> {
        self.enter(term, "it votes in")?;
        let first = *self.votes.entry(term).or_insert(candidate);
        if first != candidate {
            return Err((
                "at most one vote per term".to_owned(),
                format!("votes for nodes {first} and {candidate} in term {term}"),
            ));
        }
        Ok(())
    }

    fn check_leadership(&self) -> Result<(), Mismatch> {
        let votes = if self.candidacy.0 == self.term {
            self.candidacy.1.len() as u64
        } else {
            0
        };
        if 2 * votes <= self.size {
            let actual = format!("it leads with {votes} of {} votes in term {}", self.size, self.term);
            return Err((
                "a leader has the votes of a majority in the current term".to_owned(),
                actual,
            ));
        }
        Ok(())
    }
}

/// Returns the rule that an unsafe response to `step` breaks.
fn broken_rule(step: &Step) -> &'static str {
    match step {
        Step::start_election { .. } => "R2: a candidate stands in a new term, with its own ID and last entry.",
        Step::request_vote { .. } => "R3: a node votes once per term, in its current term, for an up-to-date log.",
        Step::vote_response { .. } | Step::state { .. } => "R4: a node leads only with a majority in its current term.",
        _ => "R5: a node adopts a higher term, and never returns to a lower one.",
    }
}

fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = None;
    for (at, step, response) in case.steps() {
        if let Step::node { size, .. } = step {
            model = Some(Model {
                size: u64::from(*size),
                ..Model::default()
            });
        }
        if let Some(model) = &mut model {
            model
                .record(step, response)
                .map_err(|(expected, actual)| Violation::new(at, expected, actual).rule(broken_rule(step)))?;
        }
    }
    Ok(())
}

/// Returns IDs outside a cluster of `members`. Truncation turns three of them into node 2.
fn outsiders(members: u64) -> [u64; 6] {
    [0, members + 1, TWO_IN_6_BITS, TWO_IN_8_BITS, TWO_IN_32_BITS, u64::MAX]
}

/// Generates up to three elections in a cluster of any small size, with repeated, late and foreign
/// votes. Only the last one can be won, because a leader does not stand again.
fn elections() -> impl Strategy<Value = Vec<Step>> {
    (2..9_u16, 1..4_u64).prop_flat_map(|(size, last)| {
        let members = u64::from(size);
        let from = prop_oneof![8 => 1..=members, 1 => select(outsiders(members).to_vec())];
        let term = prop_oneof![1 => 1..=last, 3 => Just(last)];
        vec((from, term), 1..12).prop_map(move |responses| {
            let vote = |from: u64, term: u64| vote_response(0, from, term, from % 5 != (term + 3) % 5);
            let mut script = vec![node(0, size)];
            for term in 1..last {
                script.push(start_election(0));
                script.extend((2..=members / 2).map(|from| vote(from, term)));
            }
            script.push(start_election(0));
            script.extend(
                responses
                    .into_iter()
                    .flat_map(|(from, term)| [vote(from, term), state(0)]),
            );
            script
        })
    })
}

/// Returns an election in which every vote arrives twice.
fn unanimous(size: u16) -> Vec<Step> {
    let votes = (2..=u64::from(size)).rev().map(|from| vote_response(0, from, 1, true));
    let votes = votes.flat_map(|vote| [vote.clone(), vote, state(0)]);
    [node(0, size), start_election(0)].into_iter().chain(votes).collect()
}

/// Fails a passing `verdict` if the node cannot be elected.
fn require_a_leader(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let text = "the node does not lead, although every node has voted for it";
    let progress = Progress::new(&unanimous(3), text, |response| {
        *response == Response::state(Role::Leader)
    });
    property.require_progress(verdict, progress)
}

/// R3, R4, R2, R5: a node votes at most once per term and never in a stale one, and leads only with
/// the votes of a majority of the cluster in its current term.
pub fn node_votes_and_leads_only_when_allowed(property: &mut PropertyRunner<Script>) -> Verdict {
    let rivals = [TWO_IN_6_BITS, TWO_IN_8_BITS].map(|rival| {
        vec![
            node(0, 300),
            request_vote(0, 2, 1, 0, 0),
            request_vote(0, rival, 1, 0, 0),
        ]
    });
    // Even sizes need more than half. The large ones overflow a set of 64 bits or a count of 8.
    let sizes = [2, 4, 6, 66, 258, 600];
    let scripts = [repeated_candidacies(), rivals.into(), sizes.map(unanimous).into()].concat();
    let foreign_votes = outsiders(3).map(|from| vote_response(0, from, 1, true));
    let ignored = [&[node(0, 3), start_election(0)][..], &foreign_votes].concat();
    let verdict = property.tolerating_panics(&[ignored], |property| {
        property
            .cases(96)
            .forall(histories(false), is_safe)
            .and_then(|| property.cases(128).forall(elections(), is_safe))
            .and_then(|| property.every(scripts, is_safe))
    });
    require_a_leader(property, verdict)
}

/// R3, R2, R4, R5, R19: across changes of leader and of the log, a node keeps its vote and its
/// term, votes only for an up-to-date log, and never overstates its own.
pub fn votes_stay_safe_across_leaders_and_logs(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(96)
        .forall(histories(true), is_safe)
        .and_then(|| property.cases(192).forall(rival_rounds(), is_safe))
        .and_then(|| property.every(extreme_logs(), is_safe));
    require_a_leader(property, verdict)
}

/// Generates terms in which the node votes or starts an election, receives entries from the leader,
/// and then gets vote requests from other candidates.
fn rival_rounds() -> impl Strategy<Value = Vec<Step>> {
    let log_end = || (1..5_u64, 1..4_u64);
    let round = (any::<bool>(), 0..4_u8, log_end(), vec(log_end(), 3));
    vec(round, 1..5).prop_map(|rounds| {
        let mut script = started(Vec::new());
        for (current, (stands, news, (index, last), rivals)) in (4..).step_by(2).zip(rounds) {
            let ask = |from: u64| {
                let (index, last) = rivals[from as usize - 2];
                request_vote(0, from, current, index, last)
            };
            script.push(observe_term(0, current - 1));
            script.push(if stands { start_election(0) } else { ask(2) });
            match news {
                0 => script.push(observe_term(0, current)),
                1 => script.push(observe_leader(0, current - 1)),
                _ => script.extend([observe_leader(0, current), update_log(0, index, last)]),
            }
            script.extend([ask(3), ask(4), term(0)]);
        }
        script
    })
}
