//! Checks of the way in which a single proposer counts promises.

use ex12_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink};

use crate::judge::histories::proposer::{FAR_AHEAD, PROMISES, Shape, histories, rival_number};
use crate::judge::model::proposer::{Rule, obeys};
use crate::judge::{MAJORITY_PAST_U8, PAST_128, progress};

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

/// Like [`REFUSALS`], but the proposer also gets its own `Prepare`.
const REFUSALS_AND_PREPARES: Shape = Shape { echo: 0.2, ..REFUSALS };

/// R5: there is no quorum before more than half of the acceptors, counted once each, have promised.
pub fn promises_are_counted_by_acceptor(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Rule::SafeQuorum, REPEATED_PROMISES)
        .and_then(|| property.every(acceptors_overflow_a_mask_or_counter(), obeys(Rule::SafeQuorum)))
}

/// R5: there is a quorum as soon as more than half of the acceptors have promised the current
/// proposal, and none before the first `prepare`.
pub fn majority_of_promises_is_a_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = acceptors_overflow_a_mask_or_counter();
    let quorum_without_a_proposal = vec![quorum(0, 1)];
    fixed.push(quorum_without_a_proposal);

    check(property, Rule::ExactQuorum, REPEATED_PROMISES)
        .and_then(|| property.forall(histories(LATE_PROMISES), obeys(Rule::ExactQuorum)))
        .and_then(|| property.every(fixed, obeys(Rule::ExactQuorum)))
}

/// R5: a `Nack` does not count as a promise, and neither does a `Prepare`.
pub fn nack_does_not_count_as_a_promise(property: &mut PropertyRunner<Script>) -> Verdict {
    // No acceptor sends a `Prepare`, so a panic at such a message does no harm.
    let survives_a_prepare = property.returns(&[prepare(0), echo(0, 0)]);
    let shape = if survives_a_prepare {
        REFUSALS_AND_PREPARES
    } else {
        REFUSALS
    };
    check(property, Rule::SafeQuorum, shape)
}

/// R5: a `Prepare` is ignored, and a `Nack` does not cancel the promises of other acceptors or for
/// other proposals.
pub fn nack_cancels_no_other_promise(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = shrink::by_steps([late_refusal_cancels_a_promise()]);
    check(property, Rule::ExactQuorum, REFUSALS_AND_PREPARES)
        .and_then(|| property.every(fixed, obeys(Rule::ExactQuorum)))
}

/// Returns a script in which two of three acceptors promise the current proposal. Their refusals of
/// the first proposal arrive in between, and the third acceptor refuses the current proposal.
fn late_refusal_cancels_a_promise() -> Vec<Step> {
    const PROPOSALS: usize = 5;

    let late_refusal = |from| nack(0, from, PROPOSALS - 1, rival_number(2));
    let current_refusal = || nack(0, 2, 0, rival_number(FAR_AHEAD));
    let replies = [
        promise(0, 0, 0, None),
        current_refusal(),
        late_refusal(0),
        late_refusal(1),
        promise(0, 1, 0, None),
        current_refusal(),
    ];

    let mut script = vec![prepare(0); PROPOSALS];
    for reply in replies {
        script.extend([reply, quorum(0, 3)]);
    }
    script
}

/// R5: promises of an older proposal do not count, whenever they arrive.
pub fn older_promises_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Rule::SafeQuorum, LATE_PROMISES)
}

/// Enforces `rule` on histories of this `shape`. Also fails a proposer that never has a quorum.
fn check(property: &mut PropertyRunner<Script>, rule: Rule, shape: Shape) -> Verdict {
    let verdict = property.cases(192).forall(histories(shape), obeys(rule));
    property.require_progress(verdict, progress::proposer_finds_a_quorum())
}

/// Returns scripts in which each of many acceptors promises twice, from the highest ID downwards.
fn acceptors_overflow_a_mask_or_counter() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for total in [PAST_128, MAJORITY_PAST_U8] {
        let mut script = vec![prepare(0)];
        for from in (0..total).rev() {
            let message = promise(0, from, 0, None);
            script.extend([message.clone(), message, quorum(0, total)]);
        }
        scripts.push(script);
    }
    scripts
}
