//! Checks of a single proposer.

mod model;

use ex12_protocol::{LONG, Number, Script, Slot, Step, ValueId, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*};

use crate::judge::vacuity::About;
use crate::judge::{MAJORITY_PAST_U8, PAST_64, PAST_128, number, slot, wide_numbers};
use model::{Aspect, matches_model};

/// The lowest of a proposer's own values, which differ from reported ones.
const OWN: ValueId = 9000;

/// The number of initial proposals, after which a proposer's number exceeds all reported ones.
const EARLIER: usize = 5;
/// A round above all that a script's own proposer reaches.
const FAR_AHEAD: u64 = 999;

/// R1: numbers compare by round, and within a round by proposer.
pub fn proposal_numbers_compare_by_round_first(property: &mut PropertyRunner<Script>) -> Verdict {
    let numbers = wide_numbers();
    let pairs = numbers.iter().enumerate().map(|(at, left)| {
        let others = numbers[at.saturating_sub(4)..=at].iter().chain(&numbers[..1]);
        others
            .flat_map(|right| {
                [
                    compare(*left, *right),
                    compare(*right, *left),
                    operators(*left, *right),
                    operators(*right, *left),
                ]
            })
            .collect()
    });
    property.every(pairs, matches_reference)
}

/// R1: `prepare` returns increasing numbers that carry the proposer's ID.
pub fn prepare_returns_increasing_numbers_with_own_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec(slot().prop_map(prepare), 1..10);
    property
        .cases(64)
        .forall(script, |case| matches_model(case, Aspect::Numbers))
        .and_then(|| {
            // A refusal of the first proposal arrives late. The rounds then pass the limit of a `u8`.
            let before: u8 = 40;
            let after = 260;
            let scripts = [1, (1 << 32) + 1, u64::MAX]
                .map(|p| {
                    [
                        vec![prepare(p); before.into()],
                        vec![nack(p, 0, before - 1, rival(u64::from(before / 2)))],
                        vec![prepare(p); after],
                    ]
                    .concat()
                })
                .to_vec();
            property.every(scripts, |case| matches_model(case, Aspect::Uniqueness))
        })
}

/// R6: after a refusal, also of an older proposal, the next number exceeds its `highest_seen`.
pub fn prepare_after_a_nack_exceeds_highest_seen(property: &mut PropertyRunner<Script>) -> Verdict {
    let seen = (0..40_u64, 0..6_u64).prop_map(|(round, proposer)| Number { round, proposer });
    let script = slot().prop_flat_map(move |p| {
        let refusal = (0..5_u16, 0..2_u8, seen.clone());
        let refusal = refusal.prop_map(move |(from, age, seen)| nack(p, from, age, with_other_proposer(p, seen)));
        let attempt = vec(refusal, 0..4).prop_map(move |refusals| [vec![prepare(p)], refusals].concat());
        vec(attempt, 2..5).prop_map(|attempts| attempts.concat())
    });
    property
        .forall(script, |case| matches_model(case, Aspect::Numbers))
        .and_then(|| {
            let scripts: Vec<_> = wide_numbers()
                .into_iter()
                .flat_map(|seen| {
                    [0, 1, 20].map(|age| {
                        // The refusal arrives after a quorum, and is followed by a lower one.
                        let replies = vec![
                            promise(1, 0, 0, None),
                            promise(1, 1, 0, None),
                            nack(1, if age == 0 { 2 } else { 0 }, age, seen),
                            nack(1, 2, age, rival(2)),
                            prepare(1),
                        ];
                        [vec![prepare(1); usize::from(age) + 1], replies].concat()
                    })
                })
                .collect();
            property.every(scripts, |case| matches_model(case, Aspect::Numbers))
        })
}

/// R5: there is no quorum before more than half of the acceptors, counted once each, have promised.
pub fn promises_are_counted_by_acceptor(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = count_promises(property, Aspect::FalseQuorum);
    property.require_progress(verdict, About::Quorums.progress())
}

/// R5: there is a quorum as soon as more than half of the acceptors have promised the current
/// proposal, and none before the first `prepare`.
pub fn majority_of_promises_is_a_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = count_promises(property, Aspect::Quorum)
        .and_then(|| mix_proposals(property, Aspect::Quorum))
        .and_then(|| property.every([vec![quorum(0, 1)]], |case| matches_model(case, Aspect::Quorum)));
    property.require_progress(verdict, About::Quorums.progress())
}

/// Checks `aspect` on promises for one proposal, some of which are repeated.
fn count_promises(property: &mut PropertyRunner<Script>, aspect: Aspect) -> Verdict {
    let script = (slot(), 1..=7_u16).prop_flat_map(|(p, total)| {
        let promised = (0..total).prop_map(move |from| vec![promise(p, from, 0, None), quorum(p, total)]);
        vec(promised, 1..12).prop_map(move |steps| [vec![prepare(p), quorum(p, total)], steps.concat()].concat())
    });
    property
        .forall(script, |case| matches_model(case, aspect))
        .and_then(|| {
            let scripts = [4, PAST_128, MAJORITY_PAST_U8]
                .map(|total| {
                    let promises = (0..total)
                        .rev()
                        .flat_map(|from| [promise(0, from, 0, None), promise(0, from, 0, None), quorum(0, total)]);
                    [prepare(0)].into_iter().chain(promises).collect()
                })
                .to_vec();
            property.every(scripts, |case| matches_model(case, aspect))
        })
}

/// R5: a `Nack` does not count as a promise, and neither does a `Prepare`.
pub fn nack_does_not_count_as_a_promise(property: &mut PropertyRunner<Script>) -> Verdict {
    let prepares = vec![prepare(0), echo(0, 0), echo(0, 1), echo(0, 2), quorum(0, 3)];
    let verdict = among_refusals(property, Aspect::FalseQuorum)
        .and_then(|| property.every_unless_panic([prepares], |case| matches_model(case, Aspect::FalseQuorum)));
    property.require_progress(verdict, About::Quorums.progress())
}

/// R5: a `Prepare` is ignored, and a `Nack` does not cancel the promises of other acceptors or for
/// other proposals.
pub fn nack_cancels_no_other_promise(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = among_refusals(property, Aspect::Quorum);
    property.require_progress(verdict, About::Quorums.progress())
}

fn among_refusals(property: &mut PropertyRunner<Script>, aspect: Aspect) -> Verdict {
    // No acceptor sends a `Prepare`, so a panic at one does no harm.
    let kinds = if aspect == Aspect::FalseQuorum { 3 } else { 4_u16 };
    let script = (slot(), 2..=5_u16).prop_flat_map(move |(p, total)| {
        let answer = (0..total, 0..kinds, 9..13_u64).prop_map(move |(from, kind, round)| match kind {
            0 | 1 => promise(p, from, 0, None),
            2 => nack(p, from, 0, with_other_proposer(p, Number { round, proposer: 1 })),
            _ => echo(p, from),
        });
        vec(answer.prop_map(move |answer| vec![answer, quorum(p, total)]), 1..10)
            .prop_map(move |steps| [vec![prepare(p)], steps.concat()].concat())
    });
    property
        .cases(128)
        .forall(script, |case| matches_model(case, aspect))
        .and_then(|| {
            let replies = [
                promise(0, 0, 0, None),
                nack(0, 2, 0, rival(FAR_AHEAD)),
                nack(0, 0, 4, rival(2)),
                nack(0, 1, 4, rival(2)),
                promise(0, 1, 0, None),
                nack(0, 2, 0, rival(FAR_AHEAD)),
            ];
            property.every(
                shrink::by_steps([[initial_prepares(0), replies.map(|reply| [reply, quorum(0, 3)]).concat()].concat()]),
                |case| matches_model(case, aspect),
            )
        })
}

/// R5: promises of an older proposal do not count, whenever they arrive.
pub fn older_promises_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = mix_proposals(property, Aspect::FalseQuorum);
    property.require_progress(verdict, About::Quorums.progress())
}

/// Checks `aspect` on promises for the current and for earlier proposals.
fn mix_proposals(property: &mut PropertyRunner<Script>, aspect: Aspect) -> Verdict {
    let script = (slot(), 1..=5_u16).prop_flat_map(|(p, total)| {
        let event = prop_oneof![
            1 => Just(prepare(p)),
            4 => (0..total, 0..3_u8).prop_map(move |(from, age)| promise(p, from, age, None)),
        ];
        vec(event.prop_map(move |event| vec![event, quorum(p, total)]), 1..14)
            .prop_map(move |steps| [vec![prepare(p), prepare(p)], steps.concat()].concat())
    });
    property
        .forall(script, |case| matches_model(case, aspect))
        .and_then(|| {
            let scripts = [None, Some(rival(1))]
                .map(|accepted| {
                    [
                        initial_prepares(0),
                        vec![
                            promise(0, 0, 0, accepted),
                            prepare(0),
                            quorum(0, 1),
                            promise(0, 0, 1, accepted),
                            quorum(0, 1),
                        ],
                    ]
                    .concat()
                })
                .to_vec();
            property.every(scripts, |case| matches_model(case, aspect))
        })
}

/// R7: `accept` returns a message only when a majority has promised the current proposal.
pub fn accept_needs_a_majority_of_promises(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=5_u16).prop_flat_map(|(p, total)| {
        let event = prop_oneof![
            1 => Just(prepare(p)),
            3 => (0..total, 0..2_u8).prop_map(move |(from, age)| promise(p, from, age, None)),
        ];
        vec(event.prop_map(move |event| vec![event, accept(p, OWN, total)]), 1..8)
            .prop_map(move |steps| [vec![prepare(p), accept(p, OWN, total)], steps.concat()].concat())
    });
    let without_prepare = vec![accept(0, OWN, 1)];
    let verdict = property
        .forall(script, |case| matches_model(case, Aspect::FalseOffer))
        .and_then(|| property.every_unless_panic([without_prepare], |case| matches_model(case, Aspect::FalseOffer)));
    property.require_progress(verdict, About::Offers.progress())
}

/// R7: `accept` never passes over the highest-numbered value that a majority of promises reports.
pub fn accept_adopts_the_highest_numbered_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = report_values(property, Aspect::FalseOffer);
    property.require_progress(verdict, About::Offers.progress())
}

/// R7: with a quorum, `accept` returns the highest-numbered value among all promises received for
/// the current proposal. Before the first `prepare`, it returns `None`.
pub fn accept_considers_every_promise(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = report_values(property, Aspect::Offer)
        .and_then(|| propose_again(property, Aspect::Offer))
        .and_then(|| property.every([vec![accept(0, OWN, 1)]], |case| matches_model(case, Aspect::Offer)));
    property.require_progress(verdict, About::Offers.progress())
}

/// Checks `aspect` on an offer that follows promises with accepted values.
fn report_values(property: &mut PropertyRunner<Script>, aspect: Aspect) -> Verdict {
    let script = (slot(), 1..=7_u16).prop_flat_map(|(p, total)| {
        promised(p, total, option::weighted(0.8, number()).boxed())
            .prop_map(move |steps| [initial_prepares(p), steps, vec![accept(p, OWN, total)]].concat())
    });
    property
        .forall(script, |case| matches_model(case, aspect))
        .and_then(|| property.every(reported_values(), |case| matches_model(case, aspect)))
}

/// R7: `accept` uses the proposer's own value if no promise reports one.
pub fn accept_uses_own_value_if_none_is_reported(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=5_u16, OWN..OWN + 9).prop_flat_map(|(p, total, own)| {
        promised(p, total, Just(None).boxed())
            .prop_map(move |steps| [vec![prepare(p)], steps, vec![accept(p, own, total)]].concat())
    });
    let verdict = property
        .cases(64)
        .forall(script, |case| matches_model(case, Aspect::Offer))
        .and_then(|| {
            // Neither an early call, a stale promise nor a refusal affects the value.
            let scripts = [OWN, 0, LONG]
                .map(|own| {
                    [
                        initial_prepares(0),
                        vec![
                            accept(0, 1, 5),
                            promise(0, 3, 1, Some(rival(1))),
                            promise(0, 0, 0, None),
                            promise(0, 1, 0, None),
                            promise(0, 2, 0, None),
                            nack(0, 4, 0, rival(FAR_AHEAD)),
                            accept(0, own, 5),
                            nack(0, 4, 0, rival(FAR_AHEAD + 1)),
                            accept(0, 1, 5),
                        ],
                    ]
                    .concat()
                })
                .to_vec();
            property.every(scripts, |case| matches_model(case, Aspect::Offer))
        });
    property.require_progress(verdict, About::Offers.progress())
}

/// R7: repeated calls to `accept` under one number never return different values.
pub fn accept_sends_one_value_per_proposal_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 2..=5_u16).prop_flat_map(|(p, total)| {
        let reported = option::weighted(0.3, number()).boxed();
        let offers = promised(p, total, reported).prop_map(move |steps| {
            let offered = |(step, own)| [step, accept(p, own, total)];
            steps.into_iter().zip(OWN..).flat_map(offered).collect::<Vec<_>>()
        });
        offers.prop_map(move |offers| [initial_prepares(p), offers].concat())
    });
    let verdict = property
        .forall(script, |case| matches_model(case, Aspect::FalseOffer))
        .and_then(|| {
            let scripts = [OWN, 0]
                .map(|own| {
                    [
                        initial_prepares(0),
                        vec![
                            promise(0, 0, 0, None),
                            promise(0, 1, 0, None),
                            accept(0, own, 3),
                            promise(0, 1, 0, None),
                            accept(0, OWN + 1, 3),
                            promise(0, 2, 0, Some(rival(1))),
                            accept(0, OWN + 2, 3),
                        ],
                    ]
                    .concat()
                })
                .to_vec();
            property.every(scripts, |case| matches_model(case, Aspect::FalseOffer))
        })
        .and_then(|| {
            let scripts = [0, 1].map(|age| {
                let promised = promises(0, &[0, 1], &[None, None]);
                let refused = vec![
                    accept(0, OWN, 3),
                    nack(0, 2, age, rival(FAR_AHEAD)),
                    accept(0, OWN + 1, 3),
                ];
                [
                    initial_prepares(0),
                    promised.clone(),
                    refused,
                    promised,
                    vec![accept(0, OWN + 2, 3)],
                ]
                .concat()
            });
            property.every(scripts.to_vec(), |case| matches_model(case, Aspect::FalseOffer))
        });
    property.require_progress(verdict, About::Offers.progress())
}

/// R5, R7: a new proposal needs new promises, and respects the values that they report.
pub fn new_proposal_needs_new_promises(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = propose_again(property, Aspect::FalseOffer);
    property.require_progress(verdict, About::Offers.progress())
}

/// Checks `aspect` on a proposal that follows an offer.
fn propose_again(property: &mut PropertyRunner<Script>, aspect: Aspect) -> Verdict {
    let script = (slot(), 1..=5_u16).prop_flat_map(|(p, total)| {
        // An acceptor reports the same value in both promises.
        let reported = vec(option::weighted(0.3, number()), usize::from(total));
        (acceptor_subset(total), acceptor_subset(total), reported).prop_map(move |(before, after, reported)| {
            let (before, after) = (promises(p, &before, &reported), promises(p, &after, &reported));
            let again = vec![accept(p, OWN, total), prepare(p), accept(p, OWN + 1, total)];
            [
                initial_prepares(p),
                before,
                again,
                after,
                vec![accept(p, OWN + 2, total)],
            ]
            .concat()
        })
    });
    property
        .forall(script, |case| matches_model(case, aspect))
        .and_then(|| {
            let reported = [Some(rival(1)), None, None];
            let scripts = vec![
                [
                    initial_prepares(0),
                    promises(0, &[0, 1], &reported),
                    vec![accept(0, OWN, 3), prepare(0)],
                    promises(0, &[1, 2], &reported),
                    vec![accept(0, OWN, 3)],
                ]
                .concat(),
                // A rival's value was accepted between the two proposals.
                [
                    vec![prepare(0)],
                    promises(0, &[0, 1], &[None, None]),
                    vec![accept(0, OWN, 3), nack(0, 2, 0, rival(FAR_AHEAD)), prepare(0)],
                    promises(0, &[0, 1], &[Some(rival(FAR_AHEAD - 1)), None]),
                    vec![accept(0, OWN, 3)],
                ]
                .concat(),
            ];
            property.every(scripts, |case| matches_model(case, aspect))
        })
}

/// Returns enough calls to `prepare` to exceed every reported number.
fn initial_prepares(p: Slot) -> Vec<Step> {
    vec![prepare(p); EARLIER]
}

/// Changes the ID so that it differs from `p`, whose own numbers a script cannot predict.
fn with_other_proposer(p: Slot, number: Number) -> Number {
    let proposer = number.proposer + u64::from(number.proposer >= p);
    Number { proposer, ..number }
}

/// Generates promises for the current proposal, in any order and usually from a majority.
fn promised(p: Slot, total: u16, reported: BoxedStrategy<Option<Number>>) -> impl Strategy<Value = Vec<Step>> {
    (acceptor_subset(total), vec(reported, usize::from(total)))
        .prop_map(move |(acceptors, reported)| promises(p, &acceptors, &reported))
}

/// Generates a shuffled subset of the acceptors, usually a majority.
fn acceptor_subset(total: u16) -> impl Strategy<Value = Vec<u16>> {
    let acceptors = Just((0..total).collect::<Vec<u16>>()).prop_shuffle();
    let total = usize::from(total);
    (acceptors, total / 3..=total).prop_map(|(acceptors, count)| acceptors.into_iter().take(count).collect())
}

/// Returns a promise from each of the given acceptors, with the proposal that it has accepted.
fn promises(p: Slot, acceptors: &[u16], reported: &[Option<Number>]) -> Vec<Step> {
    let reported = |from: u16| reported[usize::from(from)].map(|number| with_other_proposer(p, number));
    acceptors
        .iter()
        .map(|from| promise(p, *from, 0, reported(*from)))
        .collect()
}

/// Returns a number of a proposer that no script creates.
fn rival(round: u64) -> Number {
    Number { round, proposer: 8 }
}

/// Returns scripts in which two of three promises report an older value, or none, in each order.
fn reported_values() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for pair in wide_numbers().windows(2) {
        for older in [Some(pair[0]), None] {
            for holder in [0, 2] {
                // A refusal lifts the proposer's number above the reported ones.
                let mut script = vec![prepare(1), nack(1, 0, 0, rival(pair[1].round + 1)), prepare(1)];
                script
                    .extend((0..3).map(|from| promise(1, from, 0, if from == holder { Some(pair[1]) } else { older })));
                script.push(accept(1, OWN, 3));
                scripts.push(script);
            }
        }
    }
    let many = (0..PAST_64).map(|from| promise(0, from, 0, Some(rival(1 + u64::from(from == PAST_64 - 1)))));
    scripts.push([initial_prepares(0), many.collect(), vec![accept(0, OWN, PAST_64)]].concat());
    scripts
}
