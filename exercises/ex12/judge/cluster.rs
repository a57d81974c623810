//! Agreement, validity and the invariants of each role, in clusters under random schedules.

use ex12_protocol::{AcceptorSet, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink};

use crate::judge::histories::cluster::{set_of, settling_schedules};
use crate::judge::histories::proposer::{Query, Shape, histories};
use crate::judge::model::cluster::{Rule, obeys};
use crate::judge::model::proposer;
use crate::judge::{progress, search};

/// The default number of schedules for a rule.
const SCHEDULES: u32 = 96;
/// The number of schedules for a rule whose violations are rare.
const MANY_SCHEDULES: u32 = 320;

/// Every kind of answer to one proposer, with more reports and duplicates than a schedule has.
const ALL_ANSWERS: Shape = Shape {
    acceptors: 2..=5,
    proposals: 1..=3,
    deliveries: 2..=8,
    refusal: 0.2,
    acceptance: 0.4,
    lateness: 0.3,
    echo: 0.0,
    querying: 0.3,
    query: Query::QuorumAndAccept,
};

/// R9: two different values are never both accepted by a majority.
pub fn at_most_one_value_is_chosen(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, MANY_SCHEDULES, Rule::Agreement);
    let verdict = verdict.and_then(|| search::explore(property, Rule::Agreement));
    property.require_progress(verdict, progress::cluster_accepts())
}

/// R8, R9: a learner returns a value only if it has heard that a majority accepted it under one
/// number.
pub fn learners_learn_only_chosen_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, SCHEDULES, Rule::SafeLearning);
    property.require_progress(verdict, progress::learner_learns())
}

/// R9: all learners learn the same value, and keep it.
pub fn learners_never_disagree(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, MANY_SCHEDULES, Rule::LearnersAgree);
    property.require_progress(verdict, progress::learner_learns())
}

/// R9: every value sent to acceptors or learned is one that a proposer wanted.
pub fn only_proposed_values_are_sent_or_learned(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, SCHEDULES, Rule::Validity);
    property.require_progress(verdict, progress::proposer_offers())
}

/// R2, R3, R9: an acceptor never promises or accepts a number below one that it has already
/// promised or accepted.
pub fn acceptors_keep_their_promises(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, SCHEDULES, Rule::KeptPromises);
    property.require_progress(verdict, progress::acceptor_promises_or_accepts())
}

/// R4, R9: a promise reports the acceptor's highest-numbered accepted value.
pub fn promises_report_the_highest_accepted_proposal(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, SCHEDULES, Rule::TrueReports);
    property.require_progress(verdict, progress::acceptor_promises())
}

/// R1, R9: proposal numbers are unique, and those of each proposer increase.
pub fn proposal_numbers_are_unique_and_increase(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, SCHEDULES, Rule::UniqueNumbers)
}

/// R7, R5, R9: a proposer sends `Accept` only after promises from a majority, with a value that
/// those promises allow, and with one value for each number.
pub fn proposers_send_only_safe_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = shrink::by_steps([own_report_beats_a_newer_report()]);

    let verdict = property
        .cases(MANY_SCHEDULES)
        .forall(histories(ALL_ANSWERS), proposer::obeys(proposer::Rule::SafeOffer))
        .and_then(|| check_schedules(property, MANY_SCHEDULES, Rule::SafeOffers))
        .and_then(|| property.every(fixed, obeys(Rule::SafeOffers)));
    property.require_progress(verdict, progress::proposer_offers())
}

/// Enforces `rule` on this many random `schedules`.
fn check_schedules(property: &mut PropertyRunner<Script>, schedules: u32, rule: Rule) -> Verdict {
    property.cases(schedules).forall(settling_schedules(), obeys(rule))
}

/// Returns a schedule in which p0 hears of its own earlier value from a0, and from a1 of a newer
/// value, which p1 has got chosen. Random schedules seldom get there.
fn own_report_beats_a_newer_report() -> Vec<Step> {
    const ALL_REPLY: AcceptorSet = AcceptorSet::MAX;

    let first_majority = set_of(&[0, 1]);
    let second_majority = set_of(&[1, 2]);
    vec![
        cluster(3),
        campaign(0, first_majority, ALL_REPLY),
        offer(0, set_of(&[0])),
        campaign(1, second_majority, ALL_REPLY),
        offer(1, second_majority),
        campaign(0, first_majority, ALL_REPLY),
        offer(0, first_majority),
    ]
}
