//! Recognises the scripts of single nodes that can occur in an execution of Raft.
//!
//! Generated scripts are all possible, but shrinking can make a script impossible. The statement
//! promises nothing about such a script, so a check passes it.

use std::collections::BTreeMap;

use ex02_protocol::{Peer, Size, Step, TERMS};

/// Returns the highest term of the script's `AppendEntries`, or 0 if the script has none.
fn last_append_term(steps: &[&Step]) -> u64 {
    let mut last_term = 0;
    for step in steps {
        if let Step::append { part, .. } = step {
            last_term = last_term.max(part.clamped_term());
        }
    }
    last_term
}

fn count_elections(steps: &[&Step]) -> usize {
    let elections = steps
        .iter()
        .filter(|step| matches!(step, Step::election_timeout { .. }));
    elections.count()
}

/// Returns whether the script has at most one election, and no `AppendEntries` of term 1, which
/// could come from a second leader of that term.
pub fn leads_at_most_term_one(steps: &[&Step]) -> bool {
    let is_append_of_term_one = |step: &&Step| matches!(step, Step::append { part, .. } if part.clamped_term() == 1);
    count_elections(steps) <= 1 && !steps.iter().any(is_append_of_term_one)
}

/// Returns whether the script has at most one election, and all votes have the term after the last
/// `AppendEntries`.
pub fn wins_the_next_term(steps: &[&Step]) -> bool {
    let election_term = last_append_term(steps) + 1;
    let is_other_vote = |step: &&Step| matches!(step, Step::vote_response { term, .. } if *term != election_term);
    count_elections(steps) <= 1 && !steps.iter().any(is_other_vote)
}

/// Returns whether the script has at most one election, after all `AppendEntries`, with granted
/// votes only in the election's term and refusals only in later terms.
pub fn has_one_valid_election(steps: &[&Step]) -> bool {
    let election_term = last_append_term(steps) + 1;

    let mut has_campaigned = false;
    for step in steps {
        let is_valid = match **step {
            Step::election_timeout { .. } | Step::append { .. } => !has_campaigned,
            Step::vote_response { term, granted, .. } if granted => has_campaigned && term == election_term,
            Step::vote_response { term, .. } => term > election_term,
            _ => true,
        };
        if !is_valid {
            return false;
        }
        has_campaigned |= matches!(step, Step::election_timeout { .. });
    }
    true
}

/// Returns whether vote requests use only terms without a known leader, and each candidate reports
/// one possible log throughout a term.
pub fn vote_requests_are_valid(steps: &[&Step]) -> bool {
    let mut log_ends = BTreeMap::new();
    for step in steps {
        let Step::request_vote { from, term, last, .. } = **step else {
            continue;
        };

        let is_after_history = term > TERMS;
        let is_possible_log = (last.index == 0) == (last.term == 0);
        let first_reported = *log_ends.entry((from, term)).or_insert(last);
        if !is_after_history || !is_possible_log || last != first_reported {
            return false;
        }
    }
    true
}

/// Returns whether the votes are possible: no election follows a win, each vote belongs to an
/// election that was held, and a node gives one answer per term.
pub fn votes_are_possible(steps: &[&Step]) -> bool {
    let creates_three = |step: &&Step| matches!(step, Step::start { size: Size::Three, .. });
    // The candidate's own vote is not counted.
    let votes_needed = if steps.iter().any(creates_three) { 1 } else { 2 };

    // For each election so far, whether each voter has granted its vote. Term 1 is at index 0.
    let mut elections: Vec<BTreeMap<Peer, bool>> = Vec::new();
    for step in steps {
        match **step {
            Step::election_timeout { .. } => {
                if elections.last().map_or(0, count_granted) >= votes_needed {
                    return false;
                }
                elections.push(BTreeMap::new());
            }
            Step::vote_response {
                from, term, granted, ..
            } => {
                let was_held = (1..=elections.len() as u64).contains(&term);
                if !was_held {
                    return false;
                }

                let first_answer = *elections[term as usize - 1].entry(from).or_insert(granted);
                if granted != first_answer {
                    return false;
                }
            }
            _ => {}
        }
    }
    true
}

fn count_granted(answers: &BTreeMap<Peer, bool>) -> usize {
    answers.values().filter(|granted| **granted).count()
}
