//! The exact checks of `recover`: the decisions that it returns, logs and announces.

use std::collections::{BTreeMap, BTreeSet};

use ex25_protocol::{CrashPoint, Message, Phase, Script, name, steps::crash_on_send};
use judge::{PropertyRunner, Verdict, Violation, shrink};

use crate::judge::check_steps;
use crate::judge::crashes::{CrashedTransaction, check_every_crash};
use crate::judge::lists::group_by_key;
use crate::judge::logging::is_logged_when_sent;
use crate::judge::logs::{RecoveryCall, all_recoveries, check_recoveries, short_recoveries};

/// R7: `recover` returns a logged decision and repeats it to all participants.
pub fn recovery_resends_the_logged_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    check_every_crash(property, |txn| match txn.crash.log.last() {
        Some(Phase::Prepare) | None => Ok(()),
        Some(decision) => recovers_exactly(txn, &[(name("txn", 0), *decision)]),
    })
}

/// R7, R6: `Prepare` is logged before it is sent, and `recover` aborts a transaction that has no
/// logged decision.
pub fn recovery_aborts_undecided_transactions(property: &mut PropertyRunner<Script>) -> Verdict {
    let sends_just_before_logging = [crash_on_send(CrashPoint::Prepare)];

    let verdict = check_every_crash(property, aborts_if_undecided);
    verdict.and_then(|| property.every(shrink::never([sends_just_before_logging]), is_logged_when_sent))
}

/// Checks that a transaction with only `Prepare` in the log is aborted. If the log is empty, no
/// request may have been sent, and the recovery must find no transaction.
fn aborts_if_undecided(txn: &CrashedTransaction<'_>) -> Result<(), Violation> {
    match txn.crash.log.last() {
        Some(Phase::Commit | Phase::Abort) => Ok(()),
        Some(Phase::Prepare) => recovers_exactly(txn, &[(name("txn", 0), Phase::Abort)]),
        None => {
            if let Some(request) = txn.crash.before.first() {
                let actual = format!("{request:?}, but the log is empty");
                return Err(Violation::new(txn.at, "Prepare is logged first", actual));
            }
            recovers_exactly(txn, &[])
        }
    }
}

/// Checks that the recovery after a crash finishes exactly the `expected` transactions.
fn recovers_exactly(txn: &CrashedTransaction<'_>, expected: &[(String, Phase)]) -> Result<(), Violation> {
    finishes_every_transaction(&RecoveryCall {
        at: txn.at,
        name: "recover",
        behaviors: txn.behaviors,
        expected,
        effects: &txn.crash.recovery,
    })
}

/// R7: each `recover` returns, logs and announces to all the decision of every logged transaction.
pub fn recovery_finishes_every_transaction(property: &mut PropertyRunner<Script>) -> Verdict {
    check_steps(property, all_recoveries(), |case| {
        check_recoveries(case, finishes_every_transaction)
    })
}

/// Checks that a recovery returns, logs and announces the expected decisions, in any order.
fn finishes_every_transaction(call: &RecoveryCall<'_>) -> Result<(), Violation> {
    returns_the_decisions(call)?;
    logs_the_decisions(call)?;
    announces_the_decisions(call)
}

/// Checks that a recovery returns the expected decision for each transaction, and no other
/// transaction. A decision may be repeated.
fn returns_the_decisions(call: &RecoveryCall<'_>) -> Result<(), Violation> {
    let mut returned_by_txn = group_by_key(&call.effects.decisions);

    for (txn, decision) in call.expected {
        let returned = returned_by_txn.remove(txn).unwrap_or_default();
        if BTreeSet::from_iter(&returned) != BTreeSet::from([decision]) {
            let expected = format!("{} returns {decision:?} for {txn:?}", call.name);
            return Err(Violation::new(
                call.at,
                expected,
                format!("it returns {returned:?} for that ID"),
            ));
        }
    }

    if !returned_by_txn.is_empty() {
        let expected = format!("{} returns only logged transactions", call.name);
        return Err(Violation::new(
            call.at,
            expected,
            format!("it also returns {returned_by_txn:?}"),
        ));
    }
    Ok(())
}

/// Checks that, after a recovery, the log has only `Prepare` and the expected decision for each
/// transaction. A record may be repeated.
fn logs_the_decisions(call: &RecoveryCall<'_>) -> Result<(), Violation> {
    let mut logged_by_txn = group_by_key(&call.effects.log);

    for (txn, decision) in call.expected {
        let logged = logged_by_txn.remove(txn).unwrap_or_default();
        if BTreeSet::from_iter(&logged) != BTreeSet::from([&Phase::Prepare, decision]) {
            let expected = format!("{} leaves the log with Prepare and {decision:?} for {txn:?}", call.name);
            return Err(Violation::new(call.at, expected, format!("the log has {logged:?}")));
        }
    }
    Ok(())
}

/// Checks that each reachable participant receives the expected decision for each transaction, once
/// or repeatedly. A `Prepare` is ignored, because it may be a late request of the crashed
/// coordinator.
fn announces_the_decisions(call: &RecoveryCall<'_>) -> Result<(), Violation> {
    let mut inboxes = BTreeMap::<(&String, usize), Vec<Message>>::new();
    for request in &call.effects.received {
        if request.message != Message::Prepare {
            inboxes
                .entry((&request.txn, request.by))
                .or_default()
                .push(request.message);
        }
    }

    for (txn, decision) in call.expected {
        for participant in call.reachable_participants() {
            let mut inbox = inboxes.remove(&(txn, participant)).unwrap_or_default();
            inbox.dedup();
            if inbox != [announcement_of(*decision)] {
                let expected = format!("{} sends every participant {decision:?} for {txn:?}", call.name);
                return Err(Violation::new(
                    call.at,
                    expected,
                    format!("p{participant} receives {inbox:?}"),
                ));
            }
        }
    }
    Ok(())
}

/// Returns the message that announces `decision`.
pub fn announcement_of(decision: Phase) -> Message {
    if decision == Phase::Commit {
        Message::Commit
    } else {
        Message::Abort
    }
}

/// R7: `recover` returns each transaction once, in the order in which they began.
pub fn recovery_returns_transactions_in_start_order(property: &mut PropertyRunner<Script>) -> Verdict {
    check_steps(property, short_recoveries(), |case| {
        check_recoveries(case, returns_ids_in_order)
    })
}

/// Checks the IDs that a recovery returns and their order, whatever the decisions.
fn returns_ids_in_order(call: &RecoveryCall<'_>) -> Result<(), Violation> {
    let expected_ids: Vec<&String> = call.expected.iter().map(|(txn, _)| txn).collect();
    let actual_ids: Vec<&String> = call.effects.decisions.iter().map(|(txn, _)| txn).collect();

    if actual_ids != expected_ids {
        let expected = format!("{} returns {expected_ids:?}", call.name);
        return Err(Violation::new(call.at, expected, format!("{actual_ids:?}")));
    }
    Ok(())
}
