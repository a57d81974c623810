//! The critical checks of two-phase and three-phase commit without a crash of the coordinator.
//!
//! These checks follow the coordinator's decision. A needless abort, a late vote that is still
//! counted and repeated requests do no harm, so they pass.

use ex25_protocol::Behavior::*;
use ex25_protocol::{Message, Received, Scenario, Script, TIMEOUT, UNNAMED, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::prelude::*;

use crate::judge::behaviors::{commit_vote_delay, first_without_commit_vote};
use crate::judge::check_steps;
use crate::judge::execution::{Execution, TOLERANCE_MS};
use crate::judge::lists::{lists_of_length, lists_up_to};
use crate::judge::scenarios::*;
use crate::judge::transactions::{CommitProtocol, Rule, check_executions};

/// The delay of an acknowledgement that even a coordinator with too short a timeout must await.
const PROMPT_MS: u64 = TIMEOUT / 8;

/// R2: `Commit` is sent only after all have voted for it. If `execute` returns `Ok`, all receive
/// `Commit`; otherwise none does, and all that may have voted to commit receive `Abort`.
pub fn two_phase_commit_is_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, two_phases, enumerated_scenarios(), is_atomic)
}

/// R9, R18: `PreCommit` is sent only after all have voted for it, and `Commit` only after all have
/// received `PreCommit`. All receive the decision that `execute` returns.
pub fn three_phase_commit_is_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    let slow_acks = single_transactions(lists_up_to(&[Yes, YesAcksAfterMs(PROMPT_MS), YesThenGone], 3));
    let scenarios = [enumerated_scenarios(), slow_acks].concat();

    check_protocol(property, three_phases, scenarios, |txn| {
        is_atomic(txn)?;
        commits_only_after_pre_commit(txn)
    })
}

/// Returns the scenarios that no seed may miss.
fn enumerated_scenarios() -> Vec<Scenario> {
    let majority_decides = single_transactions(lists_of_length(&[Yes, No, Silent], 4));
    [
        mixed_votes(),
        majority_decides,
        unanimous_votes(),
        reused_coordinators(),
    ]
    .concat()
}

/// Checks `rule` on the `enumerated` scenarios and on generated scenarios. Then checks atomicity
/// with other timeouts, and that `protocol` commits at all. A panic on an empty ID is forgiven.
fn check_protocol(
    property: &mut PropertyRunner<Script>,
    protocol: CommitProtocol,
    enumerated: Vec<Scenario>,
    rule: Rule,
) -> Verdict {
    let obeys_the_rule = |case: &Case<'_, Script>| check_executions(case, rule);
    let generated = any_scenario().prop_map(move |scenario| vec![protocol(scenario)]);

    // The last of these transactions has the empty ID.
    let transactions = vec![vec![Yes]; usize::from(UNNAMED) + 1];
    let reaches_the_empty_id = [protocol(scenario(TIMEOUT, transactions))];

    let verdict = property.tolerating_panics(&[reaches_the_empty_id], |property| {
        let verdict = check_steps(property, enumerated.into_iter().map(protocol), obeys_the_rule);
        verdict.and_then(|| property.cases(128).forall(generated, obeys_the_rule))
    });
    verdict
        .and_then(|| check_other_timeouts(property, protocol))
        .and_then(|| require_commit(property, protocol))
}

/// Checks atomicity with timeouts from zero to over a minute. A panic is forgiven.
fn check_other_timeouts(property: &mut PropertyRunner<Script>, protocol: CommitProtocol) -> Verdict {
    let scripts = replies_near_the_timeout()
        .into_iter()
        .map(|scenario| vec![protocol(scenario)]);
    property.every_unless_panic(scripts, |case| check_executions(case, is_atomic))
}

/// Checks that a unanimous, immediate vote commits, also after a commit and after each kind of
/// abort.
fn require_commit(property: &mut PropertyRunner<Script>, protocol: CommitProtocol) -> Verdict {
    let transactions = beside_one_who_agrees(&[Yes, Yes, No, Yes, Silent, Yes, DropsReply, Yes]);
    let script = [protocol(scenario(TIMEOUT, transactions))];

    let commits_if_unanimous: Rule = |txn| if txn.is_unanimous() { txn.check_result() } else { Ok(()) };
    property.every(shrink::never([script]), |case| {
        check_executions(case, commits_if_unanimous)
    })
}

/// Checks that the votes allow the result of `execute`, and that the participants receive the
/// decision that this result reports.
fn is_atomic(txn: &Execution<'_>) -> Result<(), Violation> {
    txn.check_ids()?;
    txn.check_agreement()?;

    if let Some(request) = txn.point_of_no_return() {
        all_have_voted_before(txn, request)?;
        if let Err(error) = txn.run.result {
            return Err(txn.violation(format!("Ok(()), because {request:?}"), format!("Err({error:?})")));
        }
    }

    if txn.run.result.is_err() {
        txn.check_abort_reaches_all()?;
        return commits_on_immediate_votes(txn);
    }

    if let Some(refuser) = first_without_commit_vote(txn.behaviors) {
        let expected = format!("an error, because p{refuser} does not vote to commit");
        return Err(txn.violation(expected, "Ok(())"));
    }
    txn.check_all_receive(&[Message::Commit])
}

/// Checks that `execute` returns `Ok` if every participant was asked and has agreed at once. A
/// transaction that is refused before any vote passes.
fn commits_on_immediate_votes(txn: &Execution<'_>) -> Result<(), Violation> {
    for (participant, behavior) in txn.behaviors.iter().enumerate() {
        let has_agreed_at_once = *behavior == Yes && time_of_commit_vote(txn, participant).is_some();
        if !has_agreed_at_once {
            return Ok(());
        }
    }
    txn.check_result()
}

/// Checks that every participant had voted to commit when `request` arrived.
fn all_have_voted_before(txn: &Execution<'_>, request: &Received) -> Result<(), Violation> {
    for participant in 0..txn.behaviors.len() {
        let vote_time = time_of_commit_vote(txn, participant);
        let has_voted = vote_time.is_some_and(|time| time <= request.at_ms + TOLERANCE_MS);
        if !has_voted {
            let message = request.message;
            let expected = format!("no {message:?}, because p{participant} has not voted to commit");
            return Err(txn.violation(expected, format!("{request:?}")));
        }
    }
    Ok(())
}

/// Returns the time in milliseconds at which `participant` votes to commit, or `None` if the
/// participant is never asked or never votes to commit.
fn time_of_commit_vote(txn: &Execution<'_>, participant: usize) -> Option<u64> {
    let delay = commit_vote_delay(txn.behaviors[participant])?;

    for request in &txn.run.received {
        let asks_for_a_vote = matches!(request.message, Message::Prepare | Message::CanCommit);
        if asks_for_a_vote && request.by == participant {
            return Some(request.at_ms + delay);
        }
    }
    None
}

/// Checks that, before the first `Commit`, each participant has received `PreCommit` and has had
/// time for a prompt acknowledgement. Otherwise a participant could commit while another could
/// still abort on its own (R11).
fn commits_only_after_pre_commit(txn: &Execution<'_>) -> Result<(), Violation> {
    let received = &txn.run.received;
    let Some(position) = received.iter().position(|request| request.message == Message::Commit) else {
        return Ok(());
    };
    let commit = &received[position];
    let earlier_requests = &received[..position];

    for (participant, behavior) in txn.behaviors.iter().enumerate() {
        let time_to_acknowledge = match behavior {
            YesThenGone => continue,
            YesAcksAfterMs(delay) => PROMPT_MS.min(*delay),
            _ => 0,
        };

        let is_its_pre_commit =
            |request: &&Received| request.by == participant && request.message == Message::PreCommit;
        let pre_commit = earlier_requests.iter().find(is_its_pre_commit);
        let had_time = pre_commit.is_some_and(|sent| sent.at_ms + time_to_acknowledge <= commit.at_ms + TOLERANCE_MS);
        if !had_time {
            let expected = format!("no Commit before p{participant} has had time to acknowledge PreCommit");
            return Err(txn.violation(expected, format!("{commit:?}")));
        }
    }
    Ok(())
}
