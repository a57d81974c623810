//! Checks of the `Accept` messages of a single proposer.

use ex12_protocol::{EMPTY, LONG, Number, RoleIndex, Script, Step, ValueId, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::histories::proposer::{
    FAR_AHEAD, OWN, PROMISES, Query, Shape, histories, pass_small_numbers, rival_number,
};
use crate::judge::histories::wide_numbers;
use crate::judge::model::proposer::{Rule, obeys};
use crate::judge::{PAST_64, progress};

/// The ID of the proposer in fixed scripts.
const ID: u64 = 1;
/// The age of the current proposal.
const CURRENT: usize = 0;
/// The age of the proposal before the current proposal.
const PREVIOUS: usize = 1;

/// Promises without reports, and then one call to `accept`.
const NO_REPORTS: Shape = Shape {
    querying: 0.0,
    query: Query::Accept,
    ..PROMISES
};

/// Promises that mostly report a value, and then one call to `accept`.
const MANY_REPORTS: Shape = Shape {
    acceptors: 1..=7,
    deliveries: 2..=12,
    acceptance: 0.75,
    ..NO_REPORTS
};

/// Promises for the current and for earlier proposals, with a call to `accept` after each.
const LATE_PROMISES: Shape = Shape {
    proposals: 1..=3,
    deliveries: 0..=4,
    lateness: 0.5,
    querying: 1.0,
    ..NO_REPORTS
};

/// Many answers from few acceptors, so that most answers arrive after the first `Accept`.
const ANSWERS_AFTER_THE_OFFER: Shape = Shape {
    acceptors: 3..=4,
    proposals: 1..=2,
    deliveries: 4..=10,
    refusal: 0.25,
    acceptance: 0.15,
    lateness: 0.2,
    querying: 0.8,
    ..NO_REPORTS
};

/// Two proposals, each with its own promises and one call to `accept`.
const TWO_PROPOSALS: Shape = Shape {
    proposals: 2..=2,
    deliveries: 1..=6,
    acceptance: 0.3,
    ..NO_REPORTS
};

/// R7: `accept` returns a message only when a majority has promised the current proposal.
pub fn accept_needs_a_majority_of_promises(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Rule::SafeOffer, LATE_PROMISES, Vec::new())
        .and_then(|| property.every_unless_panic([offer_without_a_proposal()], obeys(Rule::SafeOffer)))
}

/// R7: `accept` never passes over the highest-numbered value that a majority of promises reports.
pub fn accept_adopts_the_highest_numbered_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = reports_are_compared_inexactly();
    fixed.push(last_of_many_reports_is_lost());
    check(property, Rule::SafeOffer, MANY_REPORTS, fixed)
}

/// R7: with a quorum, `accept` returns the highest-numbered value among all promises received for
/// the current proposal. Before the first `prepare`, it returns `None`.
pub fn accept_considers_every_promise(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = reports_are_compared_inexactly();
    fixed.extend([
        last_of_many_reports_is_lost(),
        earlier_offer_beats_a_newer_report(),
        offer_without_a_proposal(),
    ]);

    check(property, Rule::ExactOffer, MANY_REPORTS, fixed)
        .and_then(|| property.forall(histories(TWO_PROPOSALS), obeys(Rule::ExactOffer)))
}

/// R7: `accept` uses the proposer's own value if no promise reports one.
pub fn accept_uses_own_value_if_none_is_reported(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [OWN, EMPTY, LONG].map(irrelevant_calls_change_the_value);
    check(property, Rule::ExactOffer, NO_REPORTS, fixed.into())
}

/// R7: repeated calls to `accept` under one number never return different values.
pub fn accept_sends_one_value_per_proposal_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [CURRENT, PREVIOUS].map(refusal_restarts_the_proposal);
    check(property, Rule::SafeOffer, ANSWERS_AFTER_THE_OFFER, fixed.into())
}

/// R5, R7: a new proposal needs new promises, and respects the values that they report.
pub fn new_proposal_needs_new_promises(property: &mut PropertyRunner<Script>) -> Verdict {
    check(
        property,
        Rule::SafeOffer,
        TWO_PROPOSALS,
        vec![earlier_offer_beats_a_newer_report()],
    )
}

/// Enforces `rule` on histories of this `shape`, and on the `fixed` scripts. Also fails a proposer
/// that never sends `Accept`.
fn check(property: &mut PropertyRunner<Script>, rule: Rule, shape: Shape, fixed: Vec<Vec<Step>>) -> Verdict {
    let verdict = property.forall(histories(shape), obeys(rule));
    let verdict = verdict.and_then(|| property.every(fixed, obeys(rule)));
    property.require_progress(verdict, progress::proposer_offers())
}

/// Returns a promise for the current proposal from an acceptor that has accepted nothing.
fn empty_promise(from: RoleIndex) -> Step {
    promise(ID, from, CURRENT, None)
}

fn offer_without_a_proposal() -> Vec<Step> {
    vec![accept(ID, OWN, 1)]
}

/// Returns scripts in which one of three promises reports a large number. The other two report the
/// next lower of the [`wide_numbers`], or nothing. The highest report arrives first or last.
fn reports_are_compared_inexactly() -> Vec<Vec<Step>> {
    let numbers = wide_numbers();

    let mut scripts = Vec::new();
    for (&lower, &higher) in numbers.iter().zip(&numbers[1..]) {
        for other_report in [Some(lower), None] {
            scripts.push(offer_after_reports([Some(higher), other_report, other_report], higher));
            scripts.push(offer_after_reports([other_report, other_report, Some(higher)], higher));
        }
    }
    scripts
}

/// Returns a script in which three acceptors promise with these `reports`, and `accept` is called.
/// First, a refusal lifts the proposer's number above the `highest` report.
fn offer_after_reports(reports: [Option<Number>; 3], highest: Number) -> Vec<Step> {
    let refusal = nack(ID, 0, CURRENT, rival_number(highest.round + 1));

    let mut script = vec![prepare(ID), refusal, prepare(ID)];
    for (from, report) in reports.into_iter().enumerate() {
        script.push(promise(ID, from, CURRENT, report));
    }
    script.push(accept(ID, OWN, reports.len()));
    script
}

/// Returns a script in which only the last of many acceptors reports the highest number.
fn last_of_many_reports_is_lost() -> Vec<Step> {
    let last_acceptor = PAST_64 - 1;

    let mut script = pass_small_numbers(ID);
    script.push(prepare(ID));
    for from in 0..last_acceptor {
        script.push(promise(ID, from, CURRENT, Some(rival_number(1))));
    }
    script.push(promise(ID, last_acceptor, CURRENT, Some(rival_number(2))));
    script.push(accept(ID, OWN, PAST_64));
    script
}

/// Returns a script in which an offer is followed by a refusal of the proposal of this `age`, and
/// by duplicates of the promises. After each of these, `accept` is called with another value.
fn refusal_restarts_the_proposal(age: usize) -> Vec<Step> {
    const TOTAL: usize = 3;

    let mut script = vec![prepare(ID), prepare(ID)];
    script.extend([empty_promise(0), empty_promise(1), accept(ID, OWN, TOTAL)]);
    script.extend([nack(ID, 2, age, rival_number(FAR_AHEAD)), accept(ID, OWN + 1, TOTAL)]);
    script.extend([empty_promise(0), empty_promise(1), accept(ID, OWN + 2, TOTAL)]);
    script
}

/// Returns a script in which a rival's value is accepted between two offers of the proposer.
fn earlier_offer_beats_a_newer_report() -> Vec<Step> {
    const TOTAL: usize = 3;

    let first_offer = vec![prepare(ID), empty_promise(0), empty_promise(1), accept(ID, OWN, TOTAL)];
    let refusal = vec![nack(ID, 2, CURRENT, rival_number(FAR_AHEAD))];
    let newer_report = promise(ID, 0, CURRENT, Some(rival_number(FAR_AHEAD - 1)));
    let second_offer = vec![prepare(ID), newer_report, empty_promise(1), accept(ID, OWN, TOTAL)];
    [first_offer, refusal, second_offer].concat()
}

/// Returns a script in which the proposer must offer `own`, despite an early call with another
/// value, a report for an earlier proposal, and refusals by a minority.
fn irrelevant_calls_change_the_value(own: ValueId) -> Vec<Step> {
    const TOTAL: usize = 5;
    const OTHER_VALUE: ValueId = 1;

    let mut script = pass_small_numbers(ID);
    script.extend([prepare(ID), accept(ID, OTHER_VALUE, TOTAL)]);
    script.push(promise(ID, 3, PREVIOUS, Some(rival_number(1))));
    script.extend([0, 1, 2].map(empty_promise));
    script.extend([nack(ID, 4, CURRENT, rival_number(FAR_AHEAD)), accept(ID, own, TOTAL)]);
    script.extend([
        nack(ID, 4, CURRENT, rival_number(FAR_AHEAD + 1)),
        accept(ID, OTHER_VALUE, TOTAL),
    ]);
    script
}
