//! Checks of proposal numbers: their order, and the numbers that a single proposer uses.

use ex12_protocol::{Number, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};

use crate::judge::histories::proposer::{PROMISES, Query, Shape, histories, rival_number};
use crate::judge::histories::wide_numbers;
use crate::judge::model::proposer::{Rule, obeys};

/// Many proposals, whose answers are often late refusals.
const REFUSED_PROPOSALS: Shape = Shape {
    proposals: 1..=6,
    deliveries: 0..=3,
    refusal: 0.7,
    acceptance: 0.05,
    lateness: 0.5,
    query: Query::None,
    ..PROMISES
};

/// R1: numbers compare by round, and within a round by proposer.
pub fn proposal_numbers_compare_by_round_first(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Reaches back to the same proposer in the previous round.
    const PREDECESSORS: usize = 4;

    let numbers = wide_numbers();
    let mut scripts = Vec::new();
    for (index, &number) in numbers.iter().enumerate() {
        let mut script = comparisons(number, numbers[0]);
        for &neighbour in &numbers[index.saturating_sub(PREDECESSORS)..=index] {
            script.extend(comparisons(number, neighbour));
        }
        scripts.push(script);
    }
    property.every(scripts, matches_reference)
}

/// Returns each kind of comparison of two numbers, in both orders.
fn comparisons(one: Number, other: Number) -> Vec<Step> {
    vec![
        compare(one, other),
        compare(other, one),
        operators(one, other),
        operators(other, one),
    ]
}

/// R1: `prepare` returns increasing numbers that carry the proposer's ID.
pub fn prepare_returns_increasing_numbers_with_own_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let ids = [1, (1 << u32::BITS) + 1, u64::MAX];
    let round_or_id_is_truncated = ids.map(many_proposals);

    property
        .cases(128)
        .forall(histories(REFUSED_PROPOSALS), obeys(Rule::UniqueNumbers))
        .and_then(|| property.every(round_or_id_is_truncated, obeys(Rule::UniqueNumbers)))
}

/// Returns more proposals than a `u8` counts. Among them, a refusal of the first arrives very late.
fn many_proposals(id: u64) -> Vec<Step> {
    const BEFORE_REFUSAL: usize = 40;
    const AFTER_REFUSAL: usize = 260;

    let outdated = rival_number(BEFORE_REFUSAL as u64 / 2);

    let mut script = vec![prepare(id); BEFORE_REFUSAL];
    script.push(nack(id, 0, BEFORE_REFUSAL - 1, outdated));
    script.extend(vec![prepare(id); AFTER_REFUSAL]);
    script
}

/// R6: after a refusal, also of an older proposal, the next number exceeds its `highest_seen`.
pub fn prepare_after_a_nack_exceeds_highest_seen(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut refusal_after_quorum_is_ignored = Vec::new();
    for seen in wide_numbers() {
        for age in [0, 1, 20] {
            refusal_after_quorum_is_ignored.push(refusal_after_quorum(seen, age));
        }
    }

    property
        .forall(histories(REFUSED_PROPOSALS), obeys(Rule::Outbidding))
        .and_then(|| property.every(refusal_after_quorum_is_ignored, obeys(Rule::Outbidding)))
}

/// Returns a script in which a proposer has a quorum, and then gets a `Nack` with `seen` for the
/// proposal of this `age`. A `Nack` with a low number follows, and then a new proposal.
fn refusal_after_quorum(seen: Number, age: usize) -> Vec<Step> {
    const ID: u64 = 1;

    // The acceptors 0 and 1 have promised the current proposal, so they cannot refuse it.
    let refuser = if age == 0 { 2 } else { 0 };

    let mut script = vec![prepare(ID); age + 1];
    script.extend([promise(ID, 0, 0, None), promise(ID, 1, 0, None)]);
    script.extend([nack(ID, refuser, age, seen), nack(ID, 2, age, rival_number(2))]);
    script.push(prepare(ID));
    script
}
