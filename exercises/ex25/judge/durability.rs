//! The critical checks of crashes and recoveries: a crash never changes a decision.
//!
//! These checks follow the log. A needless abort, repeated requests and an abort that is not logged
//! first do no harm, so they pass.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{
    CrashPoint, EXECUTED, Message, Phase, Received, Recovery, Response, Script, Step, UNDECIDED, name, steps::*,
};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::prelude::*;

use crate::judge::behaviors::{first_without_commit_vote, may_await_the_decision};
use crate::judge::check_steps;
use crate::judge::crashes::{CrashedTransaction, check_crashes, check_every_crash, crashes_of_any_group};
use crate::judge::logging::{LOGGING_RULE, is_logged_when_sent};
use crate::judge::logs::{RecoveryCall, SECOND_RECOVERY, all_recoveries, any_recovery, check_recoveries};
use crate::judge::long_log::check_long_log;
use crate::judge::recovery::announcement_of;
use crate::judge::scenarios::{beside_one_who_agrees, successive_transactions};

const RECOVERY_RULE: &str = "R7: `recover` repeats a logged decision to all, and aborts a transaction that has none.";

/// R7, R6: wherever the coordinator crashes, `Prepare` and `Commit` are logged before they are
/// sent, and after `recover` all that may have voted to commit have received the same decision.
pub fn coordinator_crash_leaves_one_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    let sends_just_before_logging = [CrashPoint::Prepare, CrashPoint::Decision(Yes)].map(crash_on_send);
    let logs_an_earlier_decision = [log_of(beside_one_who_agrees(&[Yes, No, Yes, Yes, Silent, Yes]))];

    let logs = successive_transactions().prop_map(|transactions| vec![log_of(transactions)]);
    let crashes_leave_one_decision = |case: &Case<'_, Script>| check_crashes(case, has_one_decision);

    check_every_crash(property, has_one_decision)
        .and_then(|| property.every(shrink::never([sends_just_before_logging]), is_logged_when_sent))
        .and_then(|| {
            property
                .cases(16)
                .forall(crashes_of_any_group(), crashes_leave_one_decision)
        })
        .and_then(|| property.cases(32).forall(logs, leaves_safe_logs))
        .and_then(|| property.every(shrink::never([logs_an_earlier_decision]), leaves_safe_logs))
}

/// Checks that a commit is logged first and only with every vote, and that the decision which
/// follows from the log at the crash reaches every participant that may be waiting.
fn has_one_decision(txn: &CrashedTransaction<'_>) -> Result<(), Violation> {
    let requests = txn.all_requests();
    for request in &requests {
        if request.message == Message::Commit && request.is_unlogged {
            let violation = Violation::new(txn.at, "Commit is logged first", format!("{request:?}"));
            return Err(violation.rule(LOGGING_RULE));
        }
    }

    let is_committed = txn.crash.log.contains(&Phase::Commit);
    if is_committed && let Some(refuser) = first_without_commit_vote(txn.behaviors) {
        let expected = format!("no Commit in the log, because p{refuser} does not vote to commit");
        return Err(Violation::new(txn.at, expected, format!("{:?}", txn.crash.log)).rule(LOGGING_RULE));
    }

    let mut waiting = Vec::new();
    for (participant, behavior) in txn.behaviors.iter().enumerate() {
        let was_contacted = txn.crash.before.iter().any(|request| request.by == participant);
        if was_contacted && may_await_the_decision(*behavior) {
            waiting.push(participant);
        }
    }

    let decision = Decision {
        at: txn.at,
        txn: &name("txn", 0),
        phase: if is_committed { Phase::Commit } else { Phase::Abort },
    };
    decision.check_not_contradicted(&requests, &txn.crash.recovery)?;
    decision.check_received_by(&waiting, &requests)
}

/// Applies [`check_safe_log`] to each log of a script.
fn leaves_safe_logs(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::log_of { transactions }, Response::log_of(log)) = (step, response) {
            check_safe_log(at, transactions, log)?;
        }
    }
    Ok(())
}

/// Checks that a recovery from `log` would be safe: each of the `transactions` has `Prepare`, and
/// has `Commit` only with every vote and without `Abort`. If all agree at once, a decision must be
/// logged too.
fn check_safe_log(at: usize, transactions: &[Vec<Behavior>], log: &[(String, Phase)]) -> Result<(), Violation> {
    for (number, behaviors) in (0..).zip(transactions) {
        // Shrinking can remove all participants.
        if behaviors.is_empty() {
            continue;
        }

        let txn = name("txn", number);
        let is_logged = |phase| log.contains(&(txn.clone(), phase));
        let has_commit = is_logged(Phase::Commit);
        let has_abort = is_logged(Phase::Abort);
        let has_refusal = first_without_commit_vote(behaviors).is_some();
        let all_agree_at_once = behaviors.iter().all(|behavior| *behavior == Yes);

        let expected = if !is_logged(Phase::Prepare) {
            "Prepare"
        } else if has_commit && has_refusal {
            "no Commit"
        } else if has_commit && has_abort {
            "only one decision"
        } else if all_agree_at_once && !has_commit && !has_abort {
            "a decision"
        } else {
            continue;
        };
        return Err(Violation::new(at, format!("{expected} for {txn:?}"), format!("{log:?}")).rule(LOGGING_RULE));
    }
    Ok(())
}

/// R7: `recover` sends `Commit` to all for each transaction whose commit is logged, and `Abort` for
/// every other. It never sends, logs or returns the opposite.
pub fn recovery_never_changes_a_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    let keeps_decisions = |case: &Case<'_, Script>| check_recoveries(case, keeps_every_decision);

    check_steps(property, all_recoveries(), keeps_decisions)
        .and_then(|| property.cases(48).forall(any_recovery(), keeps_decisions))
        .and_then(|| property.burst(&[log_commits(BURST)], forgets_no_commit))
        .and_then(|| check_long_log(property))
}

/// Checks that a recovery contradicts no expected decision, and announces each to every reachable
/// participant.
fn keeps_every_decision(call: &RecoveryCall<'_>) -> Result<(), Violation> {
    let requests = &call.effects.received;

    for (txn, phase) in call.expected {
        // The coordinator may have aborted its own transaction needlessly.
        let is_own_transaction = *txn == name("txn", EXECUTED);
        if is_own_transaction && call.effects.log.contains(&(txn.clone(), Phase::Abort)) {
            continue;
        }

        let decision = Decision {
            at: call.at,
            txn,
            phase: *phase,
        };
        decision.check_not_contradicted(requests, call.effects)?;

        // A coordinator may remember which decisions it has announced.
        let was_announced = call.name == SECOND_RECOVERY && *txn != name("txn", UNDECIDED);
        if !was_announced {
            decision.check_received_by(&call.reachable_participants(), requests)?;
        }
    }
    Ok(())
}

/// Checks that a log keeps every logged commit. A recovery would abort a forgotten commit.
fn forgets_no_commit(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::log_commits { count }, Response::log_commits(kept)) = (step, response)
            && *kept < usize::from(*count)
        {
            return Err(Violation::new(at, format!("{count} records with Commit"), kept));
        }
    }
    Ok(())
}

/// The decision on one transaction that follows from a log.
struct Decision<'a> {
    /// The index of the step in its script.
    at: usize,
    /// The transaction's ID.
    txn: &'a str,
    /// `Commit` or `Abort`.
    phase: Phase,
}

impl Decision<'_> {
    /// Checks that the opposite decision is not among the `requests`, and that `recovery` has
    /// neither returned nor logged the opposite decision.
    fn check_not_contradicted(&self, requests: &[Received], recovery: &Recovery) -> Result<(), Violation> {
        let opposite = if self.phase == Phase::Commit {
            Phase::Abort
        } else {
            Phase::Commit
        };

        for request in requests {
            if request.txn == self.txn && request.message == announcement_of(opposite) {
                return Err(self.violation(format!("{request:?}")));
            }
        }

        let opposite_record = (self.txn.to_owned(), opposite);
        if recovery.decisions.contains(&opposite_record) {
            return Err(self.violation(format!("recover returns {opposite:?}")));
        }
        if recovery.log.contains(&opposite_record) {
            return Err(self.violation(format!("the log has {opposite:?}")));
        }
        Ok(())
    }

    /// Checks that the `requests` announce this decision to each of the `participants`.
    fn check_received_by(&self, participants: &[usize], requests: &[Received]) -> Result<(), Violation> {
        let mut informed = Vec::new();
        for request in requests {
            if request.txn == self.txn && request.message == announcement_of(self.phase) {
                informed.push(request.by);
            }
        }

        match participants.iter().find(|participant| !informed.contains(participant)) {
            Some(participant) => Err(self.violation(format!("p{participant} receives no decision"))),
            None => Ok(()),
        }
    }

    /// Returns the violation in which `actual` happens instead of this decision.
    fn violation(&self, actual: String) -> Violation {
        let logged = if self.phase == Phase::Commit {
            "its commit"
        } else {
            "no commit"
        };
        let expected = format!(
            "{:?} for {:?} everywhere, because the log had {logged}",
            self.phase, self.txn
        );
        Violation::new(self.at, expected, actual).rule(RECOVERY_RULE)
    }
}
