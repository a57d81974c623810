//! Checks of unusual numbers, values and sizes. The critical checks run the same helpers, each with
//! its own rule, and only with [`REACHABLE`] numbers.

use std::ops::RangeInclusive;

use ex12_protocol::{Number, RawValue, RoleIndex, Script, Step, ValueId, steps::*};
use judge::generators::{boundary_values, sizes};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::histories::bare_majority;
use crate::judge::histories::proposer::rival_number;
use crate::judge::model;

/// The largest count for a script that takes linear time in a naive design.
const MANY: usize = 1025;
/// The largest count for a script that takes quadratic or cubic time in a naive design.
const FEW: usize = 257;
/// The number of acceptors in scripts that do not vary it.
const TOTAL: usize = 3;
/// The number of proposals that takes any instance beyond round 2.
const ENOUGH_PROPOSALS: usize = 3;
/// The ID of the role in scripts that do not vary it.
const ID: u64 = 1;

/// The limits of the numbers in a script.
#[derive(Clone, Copy)]
pub struct Bounds {
    pub id: u64,
    first_round: u64,
    round: u64,
    /// The number of acceptors.
    total: usize,
}

/// The numbers that a run of Paxos reaches by counting, whether its rounds start at 0 or at 1.
pub const REACHABLE: Bounds = Bounds {
    id: MANY as u64,
    first_round: 1,
    round: MANY as u64,
    total: MANY,
};

/// Numbers that a smaller type cuts. A design may still multiply an ID, exceed a round, and keep a
/// flag for each acceptor.
const LARGE: Bounds = Bounds {
    id: (1 << 32) + 1,
    first_round: 0,
    round: 1 << 60,
    total: (1 << 16) + 1,
};

const fn number(round: u64, proposer: u64) -> Number {
    Number { round, proposer }
}

/// Returns the property that `obeys` holds with each of the `rules`.
fn obeys_all<R: Copy, P>(rules: &[R], obeys: fn(R) -> P) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation>
where
    P: Fn(&Case<'_, Script>) -> Result<(), Violation>,
{
    move |case| rules.iter().try_for_each(|&rule| obeys(rule)(case))
}

/// Helper: checks `holds` on `cases` random `scripts`, spread evenly over these `totals` of acceptors.
/// A design may refuse any group but `2f + 1` acceptors with `f >= 1`, so other totals are corners.
pub fn check_groups<S: Strategy<Value = Vec<Step>>>(
    property: &mut PropertyRunner<Script>,
    cases: u32,
    totals: RangeInclusive<usize>,
    scripts: impl Fn(usize) -> S,
    holds: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let (usual, unusual): (Vec<_>, Vec<_>) = totals.partition(|total| *total >= 3 && total % 2 == 1);
    let cases_per_total = cases.div_ceil((usual.len() + unusual.len()) as u32);

    let check = |property: &mut PropertyRunner<Script>, totals: Vec<usize>| {
        property
            .cases(cases_per_total * totals.len() as u32)
            .forall(select(totals).prop_flat_map(&scripts), &holds)
    };
    check(property, usual).and_then(|| property.corners(|property| check(property, unusual)))
}

/// Returns pairs of a lower and a higher number, whose IDs are neighbours up to `largest_id`.
fn pairs_with_unusual_ids(largest_id: u64) -> Vec<[Number; 2]> {
    let mut pairs = Vec::new();
    for neighbours in boundary_values(0..=largest_id).windows(2) {
        let (low, high) = (neighbours[0], neighbours[1]);
        pairs.extend([[number(2, low), number(2, high)], [number(1, high), number(2, 0)]]);
    }
    pairs
}

/// Returns pairs of a lower and a higher number, whose rounds are neighbours within `bounds`.
fn pairs_with_unusual_rounds(bounds: Bounds) -> Vec<[Number; 2]> {
    let rounds = boundary_values(bounds.first_round..=bounds.round);
    let pair = |neighbours: &[u64]| [number(neighbours[0], 1), number(neighbours[1], 0)];
    rounds.windows(2).map(pair).collect()
}

/// Returns pairs of values that are no plain text, or are long. The values of a pair differ only in
/// their last byte.
fn twin_values() -> Vec<[ValueId; 2]> {
    let twins = |fill, repeats, last_bytes: [u8; 2]| last_bytes.map(|last| RawValue { fill, repeats, last }.id());

    let mut pairs = vec![
        twins(0, 1, [0, 1]),
        twins(0xff, 1, [0xfe, 0xff]),
        twins(b'A', 1, *b"Bb"),
        twins(b' ', 1, *b"\n "),
    ];
    pairs.extend(
        sizes(MANY as u32)
            .into_iter()
            .map(|length| twins(b'x', length - 1, *b"yz")),
    );
    pairs.push(twins(b'x', 1 << 16, *b"yz"));
    pairs
}

/// R2, R3: an acceptor promises, accepts and refuses with any round, ID and value, and after many
/// proposals.
pub fn acceptor_handles_unusual_numbers_and_values(property: &mut PropertyRunner<Script>) -> Verdict {
    use model::acceptor::Rule::{Consent, Nack, Report, SafeAcceptance, SafePromise};

    let lowest = number(0, 0);
    let zero_stands_for_no_number = vec![receive_prepare(ID, lowest), receive_accept(ID, lowest)];

    property
        .corners(|property| property.every(shrink::never([zero_stands_for_no_number]), matches_reference))
        .and_then(|| acceptor_corners(property, &[Consent, Nack, SafePromise, SafeAcceptance, Report], LARGE))
}

/// Helper: enforces `rules` on acceptors with unusual numbers and values, and with many proposals.
pub fn acceptor_corners(
    property: &mut PropertyRunner<Script>,
    rules: &[model::acceptor::Rule],
    bounds: Bounds,
) -> Verdict {
    let pairs = [pairs_with_unusual_ids(bounds.id), pairs_with_unusual_rounds(bounds)].concat();
    let mut scripts = Vec::from_iter(pairs.into_iter().map(numbers_are_misordered));
    scripts.extend(twin_values().into_iter().map(accepted_value_is_changed));

    let obeys = obeys_all(rules, model::acceptor::obeys);
    property
        .corners(|property| property.every(scripts, &obeys))
        .and_then(|| property.sizes(MANY, acceptor_stops_recording, &obeys))
}

/// Returns a script in which `lower` arrives late at one acceptor, and in time at acceptor 0.
fn numbers_are_misordered([lower, higher]: [Number; 2]) -> Vec<Step> {
    let id = lower.proposer + 1;
    vec![
        receive_prepare(id, higher),
        receive_prepare(id, lower),
        receive_accept(id, lower),
        receive_accept(id, higher),
        receive_prepare(0, lower),
        receive_accept(0, lower),
        receive_prepare(0, higher),
        receive_accept(0, higher),
        receive_prepare(0, number(higher.round + 1, 0)),
    ]
}

fn accepted_value_is_changed(values: [ValueId; 2]) -> Vec<Step> {
    let mut script = Vec::new();
    for (round, value_id) in (1..).zip(values) {
        let proposal = number(round, 0);
        script.extend([receive_prepare(ID, proposal), receive_value(ID, proposal, value_id)]);
    }
    script.push(receive_prepare(ID, number(3, 0)));
    script
}

/// Returns a script with `count` proposals, of which only the first reaches phase 2, and then up
/// to [`FEW`] complete proposals. Late messages follow.
fn acceptor_stops_recording(count: usize) -> Vec<Step> {
    let last_promise = count as u64;
    let last_acceptance = last_promise + count.min(FEW) as u64;

    let mut script = Vec::new();
    for round in 1..=last_acceptance {
        script.push(receive_prepare(ID, number(round, 1)));
        if round == 1 || round > last_promise {
            script.push(receive_accept(ID, number(round, 1)));
        }
    }

    let late = number(last_acceptance, 0);
    script.extend([receive_prepare(ID, late), receive_accept(ID, late)]);
    script.push(receive_prepare(ID, number(last_acceptance + 1, 0)));
    script
}

/// R5, R1: a proposer works with any ID, with many acceptors and proposals, and with promises that
/// are for another proposer.
pub fn proposer_handles_unusual_ids_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    use model::proposer::{Rule, obeys};

    let only_rounds_are_compared = [ID - 1, ID + 1].map(|other| {
        let mut script = vec![prepare(ID)];
        script.extend((0..TOTAL).map(|from| foreign_promise(ID, from, other)));
        script.push(quorum(ID, TOTAL));
        script
    });

    quorum_corners(property, &[Rule::FoundQuorum, Rule::SafeQuorum], LARGE)
        .and_then(|| numbering_corners(property, &[Rule::FoundQuorum, Rule::IncreasingNumbers], LARGE))
        .and_then(|| property.corners(|property| property.every(only_rounds_are_compared, obeys(Rule::SafeQuorum))))
}

/// Helper: enforces `rules` on the numbers of proposers with unusual IDs, refusals and many proposals.
pub fn numbering_corners(
    property: &mut PropertyRunner<Script>,
    rules: &[model::proposer::Rule],
    bounds: Bounds,
) -> Verdict {
    let id_is_cut = |id| vec![prepare(id), prepare(id), promise(id, 0, 0, None), quorum(id, 1)];
    let round_is_cut = |round| {
        let refusal = nack(ID, 0, 0, rival_number(round));
        vec![prepare(ID), refusal, prepare(ID), prepare(ID), prepare(ID)]
    };
    let round_wraps = |count| vec![prepare(ID); count];

    let mut scripts = Vec::from_iter(boundary_values(0..=bounds.id).into_iter().map(id_is_cut));
    scripts.extend(boundary_values(1..=bounds.round).into_iter().map(round_is_cut));

    let obeys = obeys_all(rules, model::proposer::obeys);
    property
        .corners(|property| property.every(scripts, &obeys))
        .and_then(|| property.sizes(MANY, round_wraps, &obeys))
}

/// Helper: enforces `rules` on the quorums of proposers with many acceptors, and with many proposals.
pub fn quorum_corners(
    property: &mut PropertyRunner<Script>,
    rules: &[model::proposer::Rule],
    bounds: Bounds,
) -> Verdict {
    let total_is_cut = boundary_values(1..=bounds.total).into_iter().map(|total| {
        let last_promise = promise(ID, total - 1, 0, None);
        vec![quorum(ID, total), prepare(ID), last_promise, quorum(ID, total)]
    });

    let promises_are_miscounted = |total| {
        let promise_of = |from| promise(ID, from, 0, None);
        let mut script = vec![prepare(ID)];
        script.extend(count_up_to_all(total, promise_of, quorum(ID, total)));
        script.extend([prepare(ID), promise_of(0), quorum(ID, total)]);
        script
    };

    let old_promise_counts = |count| {
        let mut script = vec![prepare(ID); count];
        for age in [count - 1, 0] {
            script.extend((0..TOTAL).map(|from| promise(ID, from, age, None)));
            script.push(quorum(ID, TOTAL));
        }
        script
    };

    let obeys = obeys_all(rules, model::proposer::obeys);
    property
        .corners(|property| property.every(total_is_cut, &obeys))
        .and_then(|| property.sizes(MANY, promises_are_miscounted, &obeys))
        .and_then(|| property.sizes(FEW, old_promise_counts, &obeys))
}

/// Returns a `message` from each of `total` acceptors, from the highest ID down. The largest
/// minority sends twice. The `query` follows that minority, the bare majority and all acceptors.
fn count_up_to_all(total: usize, message: impl Fn(RoleIndex) -> Step, query: Step) -> Vec<Step> {
    let messages = Vec::from_iter((0..total).rev().map(message));
    let (minority, others) = messages.split_at(bare_majority(total) - 1);
    let (deciding, rest) = others.split_at(1);

    let query = &[query][..];
    [minority, minority, query, deciding, query, rest, query].concat()
}

/// R6: a learner works with any number and value, and with many acceptors and proposals.
pub fn learner_handles_unusual_numbers_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    learner_corners(property, model::learner::Rule::Exact, LARGE)
}

/// Helper: enforces `rule` on learners with unusual numbers and values, and with many acceptors and
/// proposals.
pub fn learner_corners(property: &mut PropertyRunner<Script>, rule: model::learner::Rule, bounds: Bounds) -> Verdict {
    const VALUE: ValueId = 7;
    const FIRST: Number = number(1, 0);

    let numbers_are_confused = |other: Number| {
        let two_numbers = [learn(FIRST, VALUE, 0), learn(other, VALUE, 1), learned(TOTAL)];
        [&two_numbers[..], &[learn(other, VALUE, 2), learned(TOTAL)]].concat()
    };
    let value_is_changed = |[older, chosen]: [ValueId; 2]| {
        let second = number(2, 0);
        let two_values = [learn(FIRST, older, 0), learn(second, chosen, 1), learned(TOTAL)];
        [&two_values[..], &[learn(second, chosen, 2), learned(TOTAL)]].concat()
    };

    let mut scripts = Vec::from_iter(twin_values().into_iter().map(value_is_changed));
    for round in boundary_values(0..=bounds.round) {
        scripts.push(numbers_are_confused(number(round, 0)));
    }
    for id in boundary_values(0..=bounds.id) {
        scripts.extend([number(0, id), number(1, id)].map(numbers_are_confused));
    }

    let acceptances_are_miscounted = |total| count_up_to_all(total, |from| learn(FIRST, VALUE, from), learned(total));

    let later_acceptances = |count| (1..=count).map(|round| learn(number(round, 1), VALUE, 0));
    let old_proposal_is_forgotten = |count: u64| {
        let mut script = vec![learn(FIRST, VALUE, 0)];
        script.extend(later_acceptances(count));
        script.extend([learned(TOTAL), learn(FIRST, VALUE, 1), learned(TOTAL)]);
        script
    };

    let learned_value_is_forgotten = |count: u64| {
        let mut script = vec![learn(FIRST, VALUE, 0), learn(FIRST, VALUE, 1), learned(TOTAL)];
        script.extend(later_acceptances(count));
        script.push(learned(TOTAL));
        script
    };

    let obeys = model::learner::obeys(rule);
    property
        .corners(|property| property.every(scripts, &obeys))
        .and_then(|| property.burst(FEW, MANY, acceptances_are_miscounted, &obeys))
        .and_then(|| property.burst(FEW as u64, MANY as u64, old_proposal_is_forgotten, &obeys))
        .and_then(|| property.burst(FEW as u64, MANY as u64, learned_value_is_forgotten, &obeys))
}

/// R7: `propose` works with any ID and value, after rivals with any number, and with many acceptors,
/// learners and proposals.
pub fn instance_handles_unusual_values_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    use model::instance::{Rule, obeys};

    let ids_are_cut = pairs_with_unusual_ids(LARGE.id - 1)
        .into_iter()
        .map(|pair| older_report_wins(TOTAL, pair, ENOUGH_PROPOSALS));

    // An instance may try one round after another, so a distant round is a burst.
    let round_is_cut = |rounds: u64| {
        let pair = [number(rounds - 2, 1), number(rounds - 1, 0)];
        older_report_wins(TOTAL, pair, ENOUGH_PROPOSALS)
    };

    instance_corners(property, &[Rule::Termination, Rule::Agreement], LARGE)
        .and_then(|| majority_corners(property, Rule::Termination))
        .and_then(|| property.corners(|property| property.every(ids_are_cut, obeys(Rule::Agreement))))
        .and_then(|| property.burst(FEW as u64, (1 << 32) + 1, round_is_cut, obeys(Rule::Agreement)))
}

/// Helper: enforces `rules` on instances with unusual IDs and values, and with many roles and proposals.
pub fn instance_corners(
    property: &mut PropertyRunner<Script>,
    rules: &[model::instance::Rule],
    bounds: Bounds,
) -> Verdict {
    let two_proposals = |creation, [first, second]: [ValueId; 2]| vec![creation, propose(first), propose(second)];

    let mut scripts = Vec::new();
    for id in boundary_values(0..=bounds.id) {
        scripts.push(two_proposals(instance(id, TOTAL, 1), [1, 2]));
    }
    for values in twin_values() {
        scripts.push(two_proposals(instance(ID, TOTAL, 1), values));
    }

    let many_acceptors = |count| two_proposals(instance(ID, count, 1), [1, 2]);
    let many_learners = |count| two_proposals(instance(ID, TOTAL, count), [1, 2]);
    let choice_is_forgotten = |count: usize| {
        let mut script = vec![instance(ID, TOTAL, 1)];
        script.extend((1..=count as ValueId + 1).map(propose));
        script
    };

    let obeys = obeys_all(rules, model::instance::obeys);
    property
        .corners(|property| property.every(scripts, &obeys))
        .and_then(|| property.burst(FEW, MANY, many_acceptors, &obeys))
        .and_then(|| property.sizes(MANY, many_learners, &obeys))
        .and_then(|| property.burst(FEW, MANY, choice_is_forgotten, &obeys))
}

/// Helper: enforces `rule` on large instances that have just kept, or just lost, their majority.
pub fn majority_corners(property: &mut PropertyRunner<Script>, rule: model::instance::Rule) -> Verdict {
    let proposal_among = |total: usize, running: usize| {
        let mut script = vec![instance(ID, total, 1)];
        script.extend((running..total).map(fail));
        script.push(propose(1));
        script
    };
    let too_many_stop = |total| proposal_among(total, bare_majority(total));
    let too_few_stop = |odd_total: usize| proposal_among(odd_total + 1, bare_majority(odd_total));

    let obeys = model::instance::obeys(rule);
    property
        .burst(FEW, MANY, too_many_stop, &obeys)
        .and_then(|| property.burst(FEW, MANY, too_few_stop, &obeys))
}

/// Helper: checks that an instance adopts the highest report among unusual numbers, and among many
/// acceptors.
pub fn adoption_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let pairs = [
        pairs_with_unusual_ids(REACHABLE.id),
        pairs_with_unusual_rounds(REACHABLE),
    ]
    .concat();
    let scripts = pairs
        .into_iter()
        .map(|pair| older_report_wins(TOTAL, pair, ENOUGH_PROPOSALS));

    let last_report_is_missed = |total| older_report_wins(total, [number(1, 0), number(2, 0)], ENOUGH_PROPOSALS);
    // An instance that ignores refusals needs one proposal for each round.
    let round_wraps = |count: usize| {
        let round = count as u64 - 1;
        older_report_wins(TOTAL, [number(round - 1, 0), number(round, 0)], count + 1)
    };

    let obeys = model::instance::obeys(model::instance::Rule::Agreement);
    property
        .corners(|property| property.every(scripts, &obeys))
        .and_then(|| property.sizes(FEW, last_report_is_missed, &obeys))
        .and_then(|| property.sizes(FEW, round_wraps, &obeys))
}

/// Returns a script in which, of the acceptors that are up, only the last has the `chosen` proposal.
/// The instance has a higher ID than both rivals.
fn older_report_wins(total: usize, [older, chosen]: [Number; 2], proposals: usize) -> Vec<Step> {
    let id = older.proposer.max(chosen.proposer) + 1;
    let informed = total - bare_majority(total);

    let mut script = vec![instance(id, total, 1)];
    script.extend((0..informed).map(|acceptor| rival(acceptor, older)));
    script.extend((informed..total).map(|acceptor| rival(acceptor, chosen)));
    script.extend((informed..total - 1).map(fail));
    script.extend(vec![propose(8); proposals]);
    script
}
