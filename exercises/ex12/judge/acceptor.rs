//! Checks of a single acceptor.

use ex12_protocol::{Number, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::{SMALL_ROUNDS, role_ids, small_numbers, wide_numbers};
use crate::judge::model::acceptor::{Rule, obeys};
use crate::judge::progress;

/// R2: an acceptor promises only the requested number, and never one below the highest that it has
/// promised or accepted.
pub fn acceptor_never_promises_a_lower_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = late_messages();
    for script in &mut fixed {
        script.retain(|step| matches!(step, Step::receive_prepare { .. }));
    }
    check(property, &[Rule::SafePromise], only_prepares(), fixed)
}

/// R2: a lower number gets a `Nack` with that number and the highest that the acceptor has promised
/// or accepted.
pub fn nack_reports_the_highest_promised_number(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, &[Rule::Nack], only_prepares(), late_messages())
}

/// R3: an acceptor rejects a proposal below the highest number that it has promised or accepted.
pub fn acceptor_rejects_proposals_below_its_promise(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, &[Rule::SafeAcceptance], both_phases(), late_messages())
}

/// R3: after accepting a number, an acceptor refuses lower ones in both phases.
pub fn acceptor_rejects_numbers_below_an_accepted_one(property: &mut PropertyRunner<Script>) -> Verdict {
    check(
        property,
        &[Rule::SafePromise, Rule::SafeAcceptance],
        both_phases(),
        late_messages(),
    )
}

/// R4: a promise reports the last accepted value and its number, if any.
pub fn promise_reports_the_last_accepted_value(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, &[Rule::Report], both_phases(), late_messages())
}

/// R3, R2: an acceptor promises any higher number, and accepts any proposal that is not below the
/// highest number that it has promised or accepted.
pub fn an_eligible_proposal_is_never_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let rules = &[Rule::SafePromise, Rule::PromiseIfHigher, Rule::ExactVote];
    check(property, rules, both_phases(), late_messages())
}

/// Enforces `rules` on the `generated` and the `fixed` scripts. Also fails an acceptor that refuses
/// everything.
fn check(
    property: &mut PropertyRunner<Script>,
    rules: &'static [Rule],
    generated: impl Strategy<Value = Vec<Step>>,
    fixed: Vec<Vec<Step>>,
) -> Verdict {
    let verdict = property.cases(192).forall(generated, obeys(rules));
    let verdict = verdict.and_then(|| property.every(fixed, obeys(rules)));
    property.require_progress(verdict, progress::acceptor_promises())
}

/// Generates `Prepare` messages to several acceptors.
fn only_prepares() -> impl Strategy<Value = Vec<Step>> {
    let prepare = (role_ids(), small_numbers()).prop_map(|(id, number)| receive_prepare(id, number));
    vec(prepare, 1..16)
}

/// Generates messages of both phases to one acceptor. The last message is a `Prepare` that exceeds
/// all others, so that its promise shows what the acceptor has accepted.
fn both_phases() -> impl Strategy<Value = Vec<Step>> {
    const HIGHEST: Number = Number {
        round: SMALL_ROUNDS,
        proposer: 0,
    };

    role_ids().prop_flat_map(|id| {
        vec(messages_of_one_proposal(id), 1..8).prop_map(move |proposals| {
            let mut script = proposals.concat();
            script.push(receive_prepare(id, HIGHEST));
            script
        })
    })
}

/// Generates the messages of one proposal that reach the acceptor `id`. Either may be lost, and the
/// `Prepare` may be repeated after the `Accept`.
fn messages_of_one_proposal(id: u64) -> impl Strategy<Value = Vec<Step>> {
    small_numbers().prop_flat_map(move |number| {
        let prepare = || receive_prepare(id, number);
        let accept = || receive_accept(id, number);
        prop_oneof![
            3 => Just(vec![prepare()]),
            4 => Just(vec![accept()]),
            2 => Just(vec![prepare(), accept()]),
            1 => Just(vec![prepare(), accept(), prepare()]),
        ]
    })
}

/// Returns scripts that catch an inexact comparison of large numbers, and state that is lost after
/// many proposals. In each script, the messages of a proposal arrive again after those of the next.
fn late_messages() -> Vec<Vec<Step>> {
    const PROPOSALS: u64 = 300;
    const ROUNDS_APART: u64 = 7;

    let mut many_numbers = Vec::new();
    for index in 0..PROPOSALS {
        many_numbers.push(Number {
            round: ROUNDS_APART * index,
            proposer: 1,
        });
    }

    let mut scripts = Vec::new();
    for numbers in [wide_numbers(), many_numbers] {
        let mut with_prepares = Vec::new();
        let mut without_prepares = Vec::new();
        for (&lower, &higher) in numbers.iter().zip(&numbers[1..]) {
            let late = || [receive_prepare(0, lower), receive_accept(0, lower)];

            with_prepares.push(receive_prepare(0, higher));
            with_prepares.extend(late());
            for script in [&mut with_prepares, &mut without_prepares] {
                script.push(receive_accept(0, higher));
                script.extend(late());
            }
        }
        scripts.extend([with_prepares, without_prepares]);
    }
    scripts
}
