//! Checks of the way in which a single proposer counts promises.

use ex12_protocol::{Script, steps::*};
use judge::generators::interleavings;
use judge::{PropertyRunner, Verdict};

use crate::judge::corners::{REACHABLE, check_groups, quorum_corners};
use crate::judge::histories::proposer::{PROMISES, Shape, histories};
use crate::judge::model::proposer::{Rule, obeys};
use crate::judge::progress;

/// Promises for one proposal, some of which are repeated.
const REPEATED_PROMISES: Shape = Shape {
    acceptors: 1..=7,
    acceptance: 0.15,
    ..PROMISES
};

/// Promises for the current and for earlier proposals.
const LATE_PROMISES: Shape = Shape {
    proposals: 2..=4,
    deliveries: 0..=4,
    acceptance: 0.15,
    lateness: 0.6,
    ..PROMISES
};

/// Promises and refusals, of which a few answer an earlier proposal.
const REFUSALS: Shape = Shape {
    acceptors: 2..=5,
    proposals: 1..=2,
    deliveries: 1..=9,
    refusal: 0.35,
    lateness: 0.3,
    ..PROMISES
};

/// R5: `has_promise_quorum` needs a `Promise` of the current number from over half of the
/// acceptors, each once.
pub fn quorum_needs_a_majority_of_current_promises(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut verdict = Verdict::Passed;
    for shape in [REPEATED_PROMISES, LATE_PROMISES, REFUSALS] {
        let totals = shape.acceptors.clone();
        let scripts = |total| {
            histories(Shape {
                acceptors: total..=total,
                ..shape.clone()
            })
        };
        verdict = verdict.and_then(|| check_groups(property, 192, totals, scripts, obeys(Rule::SafeQuorum)));
    }
    let verdict = verdict.and_then(|| quorum_corners(property, &[Rule::SafeQuorum], REACHABLE));
    property.require_progress(verdict, progress::proposer_finds_a_quorum())
}

/// R5: `has_promise_quorum` is true once more than half of the acceptors have promised the current
/// number.
pub fn majority_of_promises_is_a_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let shape = Shape {
        proposals: 1..=3,
        ..REPEATED_PROMISES
    };

    let promises_of_age = |age| [0, 1].map(|from| promise(0, from, age, None));
    let late_promises_displace_current_ones = interleavings(&promises_of_age(0), &promises_of_age(1))
        .into_iter()
        .map(|promises| [vec![prepare(0); 2], promises, vec![quorum(0, 3)]].concat());

    property
        .forall(histories(shape), obeys(Rule::FoundQuorum))
        .and_then(|| property.every(late_promises_displace_current_ones, obeys(Rule::FoundQuorum)))
}
