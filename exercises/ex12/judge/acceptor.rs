//! Checks of a single acceptor.

use std::collections::BTreeMap;

use ex12_protocol::{Number, Reply, Response, Script, Slot, Step, ValueId, Vote, steps::*, value_for};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::vacuity::About;
use crate::judge::{Mismatch, mismatch, number, slot, wide_numbers};

/// The model of an acceptor.
#[derive(Default)]
struct Model {
    promised: Option<Number>,
    accepted: Option<(Number, ValueId)>,
}

/// R2: an acceptor promises only the requested number, and never one below the highest that it has
/// promised or accepted.
pub fn acceptor_never_promises_a_lower_number(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, false, prepares(), |case| {
        check_responses(case, |step| match step {
            Answer::Reply(model, asked, reply) => check_reply(model, asked, reply),
            Answer::Vote(..) => Ok(()),
        })
    })
}

/// R2: a lower number gets a `Nack` with that number and the highest that the acceptor has promised
/// or accepted.
pub fn nack_reports_the_highest_promised_number(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, true, prepares(), |case| {
        check_responses(case, |step| match step {
            Answer::Reply(model, asked, Reply::Nack { number, seen }) => {
                let right = number == asked && Some(seen) == model.promised;
                right.then_some(()).ok_or_else(|| {
                    mismatch(
                        format!(
                            "a Nack for {asked:?} with the highest promised number, {:?}",
                            model.promised
                        ),
                        format!("a Nack for {number:?} with {seen:?}"),
                    )
                })
            }
            Answer::Reply(model, asked, reply) if model.promised > Some(asked) => {
                Err(mismatch("a Nack", format!("{reply:?}")))
            }
            _ => Ok(()),
        })
    })
}

/// R3: an acceptor rejects a proposal below the highest number that it has promised or accepted.
pub fn acceptor_rejects_proposals_below_its_promise(property: &mut PropertyRunner<Script>) -> Verdict {
    // Some `Accept` messages follow their own `Prepare`, and some do not.
    let step = (slot(), number(), 0..4_u8).prop_map(|(a, number, kind)| match kind {
        0 => vec![receive_prepare(a, number)],
        1 | 2 => vec![receive_accept(a, number)],
        _ => vec![receive_prepare(a, number), receive_accept(a, number)],
    });
    check(
        property,
        true,
        vec(step, 1..10).prop_map(|steps| steps.concat()),
        |case| {
            check_responses(case, |step| match step {
                Answer::Vote(model, offered, vote) => check_vote(model, offered, vote),
                Answer::Reply(..) => Ok(()),
            })
        },
    )
}

/// R3: after accepting a number, an acceptor refuses lower ones in both phases.
pub fn acceptor_rejects_numbers_below_an_accepted_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = slot().prop_flat_map(|a| {
        let offers = vec(number().prop_map(move |number| receive_accept(a, number)), 1..5);
        let question = prop_oneof![
            number().prop_map(move |number| receive_prepare(a, number)),
            number().prop_map(move |number| receive_accept(a, number)),
        ];
        (offers, question).prop_map(|(offers, question)| [offers, vec![question]].concat())
    });
    check(property, true, script, |case| {
        check_responses(case, |step| match step {
            Answer::Reply(model, asked, reply) => check_reply(model, asked, reply),
            Answer::Vote(model, offered, vote) => check_vote(model, offered, vote),
        })
    })
}

/// R4: a promise reports the last accepted value and its number, if any.
pub fn promise_reports_the_last_accepted_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (slot(), number(), any::<bool>()).prop_map(|(a, number, is_prepare)| match is_prepare {
        true => receive_prepare(a, number),
        false => receive_accept(a, number),
    });
    // The last number exceeds all others, so that it is promised.
    let last = Number { round: 9, proposer: 0 };
    let script =
        (vec(step, 1..12), slot()).prop_map(move |(steps, a)| [steps, vec![receive_prepare(a, last)]].concat());
    check(property, true, script, |case| {
        check_responses(case, |step| match step {
            Answer::Reply(model, _, Reply::Promise { accepted, .. }) if accepted != model.accepted => Err(mismatch(
                format!("accepted: {:?}", model.accepted),
                format!("accepted: {accepted:?}"),
            )),

            _ => Ok(()),
        })
    })
}

fn prepares() -> impl Strategy<Value = Vec<Step>> {
    vec(
        (slot(), number()).prop_map(|(a, number)| receive_prepare(a, number)),
        1..16,
    )
}

/// An acceptor's response, with the state of the model before it.
enum Answer<'a> {
    Reply(&'a Model, Number, Reply),
    Vote(&'a Model, Number, Vote),
}

/// Checks the kind of a reply. The highest promised number may get a `Promise` or a `Nack`.
fn check_reply(model: &Model, asked: Number, reply: Reply) -> Result<(), Mismatch> {
    let promised = model.promised;
    match reply {
        Reply::Promise { .. } if promised > Some(asked) => Err(mismatch(
            format!("a Nack, because the highest promised number is {promised:?}"),
            "a Promise",
        )),
        Reply::Promise { number, .. } if number != asked => Err(mismatch(
            format!("a Promise for {asked:?}"),
            format!("a Promise for {number:?}"),
        )),
        Reply::Nack { .. } if promised < Some(asked) => Err(mismatch("a Promise", "a Nack")),
        Reply::WrongKind if promised < Some(asked) => Err(mismatch("a Promise", "a Prepare")),
        _ => Ok(()),
    }
}

fn check_vote(model: &Model, offered: Number, vote: Vote) -> Result<(), Mismatch> {
    let right = if model.promised <= Some(offered) {
        Vote::Accepted(offered)
    } else {
        Vote::Rejected
    };
    (vote == right)
        .then_some(())
        .ok_or_else(|| mismatch(format!("{right:?}"), format!("{vote:?}")))
}

/// Checks `predicate` on each response, given the model before it. A needless refusal is safe, and
/// is skipped.
fn check_responses(
    case: &Case<'_, Script>,
    predicate: impl Fn(Answer<'_>) -> Result<(), Mismatch>,
) -> Result<(), Violation> {
    check_against_model(case, true, predicate)
}

fn check_against_model(
    case: &Case<'_, Script>,
    may_refuse: bool,
    predicate: impl Fn(Answer<'_>) -> Result<(), Mismatch>,
) -> Result<(), Violation> {
    let mut models = BTreeMap::<Slot, Model>::new();
    for (at, step, seen) in case.steps() {
        let violation = match (step, seen) {
            (Step::receive_prepare { a, number }, Response::receive_prepare(reply)) => {
                let model = models.entry(*a).or_default();
                if may_refuse && !matches!(reply, Reply::Promise { .. }) && model.promised < Some(*number) {
                    continue;
                }
                let result = predicate(Answer::Reply(model, *number, *reply));
                model.promised = model.promised.max(Some(*number));
                result
            }
            (Step::receive_accept { a, number }, Response::receive_accept(vote)) => {
                let model = models.entry(*a).or_default();
                if may_refuse && !matches!(vote, Vote::Accepted(_)) {
                    continue;
                }
                let result = predicate(Answer::Vote(model, *number, *vote));
                if model.promised <= Some(*number) {
                    model.promised = Some(*number);
                    model.accepted = Some((*number, value_for(*number)));
                }
                result
            }
            _ => Ok(()),
        };
        violation.map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
    }
    Ok(())
}

/// R3, R2: an acceptor promises any higher number, and accepts any proposal that is not below the
/// highest number that it has promised or accepted.
pub fn an_eligible_proposal_is_never_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        number().prop_map(|number| receive_prepare(0, number)),
        number().prop_map(|number| receive_accept(0, number))
    ];
    check(property, true, vec(step, 1..10), |case| {
        check_against_model(case, false, |step| match step {
            Answer::Reply(model, asked, reply) => check_reply(model, asked, reply),
            Answer::Vote(model, offered, vote) => check_vote(model, offered, vote),
        })
    })
}

/// Checks `predicate` on `scripts` and on long histories, which include phase 2 if `accepts`. Also
/// fails an acceptor that refuses everything.
fn check(
    property: &mut PropertyRunner<Script>,
    accepts: bool,
    scripts: impl Strategy<Value = Vec<Step>>,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let steady = (0..300)
        .map(|round| Number {
            round: 7 * round,
            proposer: 1,
        })
        .collect();
    let mut histories = Vec::new();
    for numbers in [wide_numbers(), steady] {
        for announces in [true, false] {
            let mut script = Vec::new();
            for pair in numbers.windows(2) {
                let late = [receive_prepare(0, pair[0]), receive_accept(0, pair[0])];
                if announces {
                    script.push(receive_prepare(0, pair[1]));
                    script.extend(late.clone());
                }
                script.push(receive_accept(0, pair[1]));
                script.extend(late);
            }
            script.retain(|step| accepts || matches!(step, Step::receive_prepare { .. }));
            histories.push(script);
        }
    }
    let verdict = property
        .cases(192)
        .forall(scripts, &predicate)
        .and_then(|| property.every(histories, &predicate));
    property.require_progress(verdict, About::Promises.progress())
}
