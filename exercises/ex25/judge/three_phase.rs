//! Three-phase commit: the order of phases, aborts and timeouts.

use ex25_protocol::Behavior::{Yes, YesAcksAfterMs, YesNeverAcks, YesThenGone};
use ex25_protocol::{Message, Received, Script, TIMEOUT, steps::three_phases};
use judge::{PropertyRunner, Verdict, Violation};

use crate::judge::behaviors::SLOW;
use crate::judge::execution::{Execution, TOLERANCE_MS};
use crate::judge::lists::{lists_up_to, long_lists};
use crate::judge::scenarios::*;
use crate::judge::transactions::check_scenarios;

/// The requests of a commit, in order.
const PHASES: [Message; 3] = [Message::CanCommit, Message::PreCommit, Message::Commit];

/// R9, R18: each participant receives `CanCommit`, `PreCommit` and `Commit` once, and each phase
/// reaches all before the next starts.
pub fn three_phase_messages_are_sent_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let groups = [lists_up_to(&[Yes, SLOW], 3), long_lists(Yes, Yes)].concat();

    check_scenarios(property, three_phases, single_transactions(groups), |txn| {
        each_receives_the_phases_once(txn)?;
        phases_do_not_overlap(txn)?;
        txn.check_validity()
    })
}

/// Checks that each participant receives exactly the [`PHASES`], in order.
fn each_receives_the_phases_once(txn: &Execution<'_>) -> Result<(), Violation> {
    for (participant, inbox) in txn.inboxes().iter().enumerate() {
        if *inbox != PHASES {
            let expected = format!("p{participant} receives {PHASES:?}");
            return Err(txn.violation(expected, format!("p{participant} receives {inbox:?}")));
        }
    }
    Ok(())
}

/// Checks that no request arrives after a request of a later phase, even to another participant.
fn phases_do_not_overlap(txn: &Execution<'_>) -> Result<(), Violation> {
    let phase_of = |request: &Received| PHASES.iter().position(|phase| *phase == request.message);

    for pair in txn.run.received.windows(2) {
        let request = &pair[0];
        let next = &pair[1];
        if phase_of(request) > phase_of(next) {
            let expected = format!("all receive {:?} first", next.message);
            return Err(txn.violation(expected, format!("{request:?}, then {next:?}")));
        }
    }
    Ok(())
}

/// R9, R18: `Commit` is sent only after every `PreCommit` is acknowledged or its timeout has
/// elapsed.
pub fn three_phase_commit_waits_for_pre_commit_acks(property: &mut PropertyRunner<Script>) -> Verdict {
    let groups = lists_up_to(&[Yes, YesAcksAfterMs(TIMEOUT / 2), YesNeverAcks, YesThenGone], 3);
    let scenarios = [single_transactions(groups), replies_near_the_timeout()].concat();
    check_scenarios(property, three_phases, scenarios, awaits_the_slowest_ack)
}

/// Checks that `Commit` follows `PreCommit` only after the slowest acknowledgement or the timeout.
fn awaits_the_slowest_ack(txn: &Execution<'_>) -> Result<(), Violation> {
    let Some(pre_commit) = txn.first_request(Message::PreCommit) else {
        return Ok(());
    };
    let Some(commit) = txn.first_request(Message::Commit) else {
        return Ok(());
    };

    let waits = txn.behaviors.iter().map(|behavior| match behavior {
        YesAcksAfterMs(delay) => txn.timeout.min(*delay),
        YesNeverAcks => txn.timeout,
        _ => 0,
    });
    let earliest = pre_commit.at_ms + waits.max().unwrap_or(0);

    if commit.at_ms + TOLERANCE_MS < earliest {
        return Err(txn.violation(format!("no Commit before {earliest} ms"), format!("{commit:?}")));
    }
    Ok(())
}

/// R10: unless all vote to commit, `execute` fails, sends neither `PreCommit` nor `Commit`, and
/// sends `Abort` to all that may have voted to commit.
pub fn three_phase_aborts_unless_all_vote_to_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let scenarios = [mixed_votes(), reused_coordinators()].concat();

    check_scenarios(property, three_phases, scenarios, |txn| {
        if txn.is_unanimous() {
            return Ok(());
        }
        txn.check_outcome()
    })
}

/// R10: the error is `Aborted` after a `VoteAbort`, `Timeout` if a vote misses the timeout, and
/// `ParticipantFailed` after a failure.
pub fn three_phase_error_names_the_abort_cause(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, three_phases, causes_of_aborts(), |txn| txn.check_cause())
}

/// R11: once all have voted to commit, each receives `PreCommit` and `Commit` and the result is
/// `Ok`, even if acknowledgements are missing.
pub fn three_phase_commits_despite_missing_acks(property: &mut PropertyRunner<Script>) -> Verdict {
    let scenarios = [unanimous_votes(), reused_coordinators()].concat();

    check_scenarios(property, three_phases, scenarios, |txn| {
        if !txn.is_unanimous() {
            return Ok(());
        }
        txn.check_all_receive(&PHASES)?;
        txn.check_outcome()
    })
}

/// R5: `CanCommit` is sent to all participants before any vote is awaited.
pub fn can_commit_is_sent_to_all_concurrently(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, three_phases, interdependent_votes(), |txn| txn.check_result())
}

/// R5: each of the three phases lasts at most `timeout`, however many participants are silent.
pub fn three_phase_waits_at_most_one_timeout_per_phase(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, three_phases, unresponsive_groups(), |txn| {
        txn.check_durations()
    })
}
