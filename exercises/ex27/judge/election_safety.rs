//! Critical checks of one node in elections.

use ex27_protocol::{Position, Response, Role, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::election_histories::{BASIC_CALLS, all_calls, histories};
use crate::judge::election_model::election_is_safe;
use crate::judge::election_scripts::{
    LARGE_CLUSTER, TWO_IN_6_BITS, TWO_IN_8_BITS, ask_for_vote, grant, log_positions_are_truncated, outsiders,
    unanimous_election, votes_outlive_their_candidacy,
};

/// R3, R4, R2, R5: a node votes at most once per term and never in a stale one, and leads only with
/// the votes of a majority of the cluster in its current term.
pub fn node_votes_and_leads_only_when_allowed(property: &mut PropertyRunner<Script>) -> Verdict {
    let candidate_id_is_truncated = [TWO_IN_6_BITS, TWO_IN_8_BITS]
        .map(|rival| vec![new_node(LARGE_CLUSTER), ask_for_vote(2, 1), ask_for_vote(rival, 1)]);
    let half_is_a_majority = [2, 4, 6].map(unanimous_election);
    // These clusters overflow a set of 64 bits or a count of 8 bits.
    let vote_count_overflows = [66, 258, 600].map(unanimous_election);
    let fixed = [
        votes_outlive_their_candidacy(),
        candidate_id_is_truncated.into(),
        half_is_a_majority.into(),
        vote_count_overflows.into(),
    ];

    let mut foreign_votes = vec![new_node(3), start_election()];
    foreign_votes.extend(outsiders(3).map(|voter| grant(voter, 1)));

    let verdict = property.tolerating_panics(&[foreign_votes], |property| {
        property
            .cases(96)
            .forall(histories(BASIC_CALLS.to_vec()), election_is_safe)
            .and_then(|| property.cases(128).forall(repeated_elections(), election_is_safe))
            .and_then(|| property.every(fixed.concat(), election_is_safe))
    });
    require_a_leader(property, verdict)
}

/// R3, R2, R4, R5, R19: across changes of leader and of the log, a node keeps its vote and its
/// term, votes only for an up-to-date log, and never overstates its own.
pub fn votes_stay_safe_across_leaders_and_logs(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(96)
        .forall(histories(all_calls()), election_is_safe)
        .and_then(|| property.cases(192).forall(contested_terms(), election_is_safe))
        .and_then(|| property.every(log_positions_are_truncated(), election_is_safe));
    require_a_leader(property, verdict)
}

/// Fails a passing `verdict` if the node cannot be elected.
fn require_a_leader(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let text = "the node does not lead, although every node has voted for it";
    let leads = |response: &Response| *response == Response::role(Role::Leader);
    property.require_progress(verdict, Progress::new(&unanimous_election(3), text, leads))
}

/// Generates up to three elections in a cluster of any small size. The last election gets repeated,
/// late and foreign votes, and the role is read after each vote.
fn repeated_elections() -> impl Strategy<Value = Vec<Step>> {
    (2..9_u16, 1..4_u64).prop_flat_map(|(size, last_term)| {
        let members = u64::from(size);
        let voter = prop_oneof![8 => 1..=members, 1 => select(outsiders(members).to_vec())];
        let term = prop_oneof![1 => 1..=last_term, 3 => Just(last_term)];

        vec((voter, term), 1..12).prop_map(move |responses| {
            let mut script = lost_elections(size, last_term - 1);
            script.push(start_election());
            for (voter, term) in responses {
                script.extend([answer_of(voter, term), role()]);
            }
            script
        })
    })
}

/// Returns the first `count` elections of a new node, none of which reaches a majority.
fn lost_elections(size: u16, count: u64) -> Vec<Step> {
    let mut script = vec![new_node(size)];
    for term in 1..=count {
        script.push(start_election());
        for voter in 2..=u64::from(size) / 2 {
            script.push(answer_of(voter, term));
        }
    }
    script
}

/// Returns the answer of `voter` in `term`, which is always the same. One voter in five refuses,
/// and the refusing voters change with the term.
fn answer_of(voter: u64, term: u64) -> Step {
    let refuses = voter % 5 == (term + 3) % 5;
    vote_response(voter, term, !refuses)
}

/// A term in which the node uses its vote, hears some news, and is then asked by two more
/// candidates.
#[derive(Debug, Clone)]
struct Contest {
    /// Whether the node stands for election. Otherwise node 2 asks for the node's vote.
    is_candidate: bool,
    news: News,
    /// The last entries of nodes 2, 3 and 4.
    rival_logs: [Position; 3],
}

/// An event that must not give a node a second vote.
#[derive(Debug, Clone)]
enum News {
    /// A response carries the current term.
    SameTerm,
    /// A message of the previous term's leader arrives.
    StaleLeader,
    /// The current leader sends entries, after which the node's log ends at this position.
    Entries(Position),
}

impl Contest {
    fn steps(&self, term: u64) -> Vec<Step> {
        let [log_of_2, log_of_3, log_of_4] = self.rival_logs;

        let mut steps = vec![observe_term(term - 1)];
        if self.is_candidate {
            steps.push(start_election());
        } else {
            steps.push(request_vote(2, term, log_of_2));
        }

        match self.news {
            News::SameTerm => steps.push(observe_term(term)),
            News::StaleLeader => steps.push(observe_leader(term - 1)),
            News::Entries(last) => steps.extend([observe_leader(term), update_log(last)]),
        }

        steps.extend([
            request_vote(3, term, log_of_3),
            request_vote(4, term, log_of_4),
            current_term(),
        ]);
        steps
    }
}

/// Generates a [`Contest`] in every second term.
fn contested_terms() -> impl Strategy<Value = Vec<Step>> {
    /// The term of the first contest, which is above the terms of all entries.
    const FIRST_TERM: u64 = 4;

    let log_end = || (1..5_u64, 1..FIRST_TERM).prop_map(|(index, term)| Position { index, term });
    let news = prop_oneof![
        1 => Just(News::SameTerm),
        1 => Just(News::StaleLeader),
        2 => log_end().prop_map(News::Entries),
    ];
    let fields = (any::<bool>(), news, [log_end(), log_end(), log_end()]);
    let contest = fields.prop_map(|(is_candidate, news, rival_logs)| Contest {
        is_candidate,
        news,
        rival_logs,
    });

    vec(contest, 1..5).prop_map(|contests| {
        let mut script = vec![new_node(5)];
        let mut term = FIRST_TERM;
        for contest in contests {
            script.extend(contest.steps(term));
            term += 2;
        }
        script
    })
}
