//! Checks of the `Accept` messages of a single proposer.

use ex12_protocol::{RoleIndex, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::histories::proposer::{FAR_AHEAD, OWN, PROMISES, Query, Shape, histories, rival_number};
use crate::judge::model::proposer::{Rule, obeys};
use crate::judge::progress;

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

/// Every kind of answer to one proposer.
const ALL_ANSWERS: Shape = Shape {
    acceptors: 2..=5,
    proposals: 1..=3,
    deliveries: 2..=8,
    refusal: 0.2,
    acceptance: 0.4,
    lateness: 0.3,
    querying: 0.3,
    query: Query::Accept,
};

/// R10: `accept` returns a message only for the current number, once a majority has promised that
/// number.
pub fn accept_needs_a_majority_of_promises(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, LATE_PROMISES, Vec::new())
}

/// R10: `accept` takes the highest-numbered value that the promises report, or `own` if they report
/// none.
pub fn accept_adopts_the_highest_numbered_value(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, MANY_REPORTS, Vec::new())
        .and_then(|| check(property, TWO_PROPOSALS, vec![earlier_offer_beats_a_newer_report()]))
        .and_then(|| check(property.cases(640), ALL_ANSWERS, Vec::new()))
}

/// R10: repeated calls to `accept` under one number never return different values.
pub fn accept_sends_one_value_per_proposal_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [CURRENT, PREVIOUS].map(refusal_restarts_the_proposal);
    check(property, ANSWERS_AFTER_THE_OFFER, fixed.into())
}

/// Checks offers on histories of this `shape`, and on the `fixed` scripts. Also fails a proposer
/// that never sends `Accept`.
fn check(property: &mut PropertyRunner<Script>, shape: Shape, fixed: Vec<Vec<Step>>) -> Verdict {
    let verdict = property.forall(histories(shape), obeys(Rule::SafeOffer));
    let verdict = verdict.and_then(|| property.every(fixed, obeys(Rule::SafeOffer)));
    property.require_progress(verdict, progress::proposer_offers())
}

/// Returns a promise for the current proposal from an acceptor that has accepted nothing.
fn empty_promise(from: RoleIndex) -> Step {
    promise(ID, from, CURRENT, None)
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
