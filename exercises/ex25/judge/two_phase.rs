//! Two-phase commit: the decision, its delivery, errors and timeouts.

use ex25_protocol::Behavior::{No, Yes};
use ex25_protocol::{Message, Script, steps::two_phases};
use judge::{PropertyRunner, Verdict};

use crate::judge::lists::lists_up_to;
use crate::judge::scenarios::*;
use crate::judge::transactions::check_scenarios;

/// R2: `execute` returns `Ok` if and only if all participants vote to commit in time.
pub fn two_phase_succeeds_only_on_a_unanimous_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, two_phases, mixed_votes(), |txn| txn.check_result())
}

/// R3: when a transaction aborts, every participant that may have voted to commit receives `Abort`.
pub fn two_phase_abort_reaches_all_prepared_participants(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, two_phases, mixed_votes(), |txn| {
        if txn.is_unanimous() {
            return Ok(());
        }
        txn.check_abort_reaches_all()
    })
}

/// R4: once all have voted to commit, each receives `Commit` and the result is `Ok`, even if
/// acknowledgements are missing.
pub fn two_phase_commit_reaches_all_participants(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, two_phases, unanimous_votes(), |txn| {
        // Shrinking can turn a vote into a refusal.
        if txn.is_unanimous() {
            txn.check_all_receive(&[Message::Prepare, Message::Commit])?;
        }
        txn.check_result()
    })
}

/// R5: `Prepare` is sent to all participants before any vote is awaited.
pub fn prepare_is_sent_to_all_concurrently(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, two_phases, interdependent_votes(), |txn| txn.check_result())
}

/// R5: each of the two phases lasts at most `timeout`, however many participants are silent.
pub fn two_phase_waits_at_most_one_timeout_per_phase(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, two_phases, unresponsive_groups(), |txn| txn.check_durations())
}

/// R3: the error is `Aborted` after a `VoteAbort`, `Timeout` if a vote misses the timeout, and
/// `ParticipantFailed` after a failure.
pub fn two_phase_error_names_the_abort_cause(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, two_phases, causes_of_aborts(), |txn| txn.check_cause())
}

/// R2: each transaction of a coordinator is decided by its own votes, and its decision is
/// announced.
pub fn successive_transactions_are_decided_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, two_phases, reused_coordinators(), |txn| txn.check_outcome())
}

/// R2: every participant votes and receives the decision, even if another has the same name.
pub fn participants_may_share_a_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = single_transactions(lists_up_to(&[Yes, No], 2));
    for scenario in &mut scenarios {
        scenario.same_name = true;
    }
    check_scenarios(property, two_phases, scenarios, |txn| txn.check_outcome())
}
