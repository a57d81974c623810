//! The records that a two-phase coordinator logs, and the moment at which it logs them.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{CrashPoint, Message, Phase, Response, Script, Step, TIMEOUT, name, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::behaviors::{COMMON, REFUSING, right_decision};
use crate::judge::check_steps;
use crate::judge::crashes::{CrashedTransaction, check_every_crash};
use crate::judge::lists::{group_by_key, lists_up_to};
use crate::judge::scenarios::beside_one_who_agrees;
use crate::judge::transactions::is_specified;

pub const LOGGING_RULE: &str =
    "R6: `Prepare`, and then the decision that the votes allow, are logged before they are sent.";

/// R6: the log has `Prepare` and then the decision for each transaction, and nothing else.
pub fn log_has_prepare_then_one_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Repetitions of three transactions: once, through all unusual IDs, and past 1,024 records.
    const REPETITIONS: [usize; 3] = [1, 6, 180];

    let mut steps = Vec::new();
    for group in [lists_up_to(&COMMON, 2), beside_one_who_agrees(&REFUSING)].concat() {
        steps.push(log_of(vec![group]));
    }
    for repetitions in REPETITIONS {
        let votes = [Yes, No, Yes].repeat(repetitions);
        steps.push(log_of(votes.into_iter().map(|vote| vec![vote]).collect()));
    }

    check_steps(property, steps, |case| {
        for (at, step, response) in case.steps() {
            if let (Step::log_of { transactions }, Response::log_of(log)) = (step, response)
                && is_specified(transactions, TIMEOUT)
            {
                check_exact_log(at, transactions, log)?;
            }
        }
        Ok(())
    })
}

/// Checks that `log` has `Prepare` and then the right decision for each of the `transactions`, and
/// no other record.
fn check_exact_log(at: usize, transactions: &[Vec<Behavior>], log: &[(String, Phase)]) -> Result<(), Violation> {
    let mut phases_by_txn = group_by_key(log);

    for (number, behaviors) in (0..).zip(transactions) {
        let txn = name("txn", number);
        let expected = [Phase::Prepare, right_decision(behaviors)];
        let actual = phases_by_txn.remove(&txn).unwrap_or_default();
        if actual != expected {
            return Err(Violation::new(
                at,
                format!("{expected:?} for {txn:?}"),
                format!("{actual:?}"),
            ));
        }
    }

    if !phases_by_txn.is_empty() {
        return Err(Violation::new(
            at,
            "no records of other transactions",
            format!("{phases_by_txn:?}"),
        ));
    }
    Ok(())
}

/// R6: a decision is in the log before any participant can receive it.
pub fn decisions_are_logged_before_they_are_sent(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut points = vec![CrashPoint::Decision(Yes)];
    points.extend(REFUSING.map(CrashPoint::Decision));
    points.push(CrashPoint::Recovery);
    let sends_just_before_logging = points.into_iter().map(|point| vec![crash_on_send(point)]);

    let verdict = check_every_crash(property, decisions_arrive_logged);
    verdict.and_then(|| property.every(sends_just_before_logging, is_logged_when_sent))
}

/// Checks that each decision was in the log when a participant received it.
fn decisions_arrive_logged(txn: &CrashedTransaction<'_>) -> Result<(), Violation> {
    for request in txn.all_requests() {
        if request.is_unlogged {
            let expected = format!("{:?} is logged first", request.message);
            return Err(Violation::new(txn.at, expected, format!("{request:?}")));
        }
    }
    Ok(())
}

/// Checks that, if a coordinator crashes while sending a message, the log has that message's phase.
pub fn is_logged_when_sent(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::crash_on_send(Some((sent, log))) = response else {
            continue;
        };

        let phase = match sent {
            Message::Commit => Phase::Commit,
            Message::Abort => Phase::Abort,
            _ => Phase::Prepare,
        };
        if !log.contains(&phase) {
            let expected = format!("the log has {phase:?} when it is sent");
            return Err(Violation::new(at, expected, format!("the log has {log:?}")).rule(LOGGING_RULE));
        }
    }
    Ok(())
}
