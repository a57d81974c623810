//! The checks of two-phase and three-phase commit.

use ex25_protocol::steps::{recover, three_phases, two_phases};
use ex25_protocol::{Behavior, Message, Request, Response, Scenario, Script, Step, Vote};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::prelude::*;

use crate::judge::Case;
use crate::judge::execution::*;
use crate::judge::scenarios::*;

/// The step that runs a scenario with one of the two protocols.
type Protocol = fn(Scenario) -> Step;

/// R1: a transaction commits only after every participant has voted for it, and is then not aborted.
pub fn two_phase_commit_is_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, two_phases, commit_is_unanimous).and_then(|| check_zero_timeout(property, two_phases))
}

/// R2: unless the transaction commits, every participant that votes to commit receives `abort`.
pub fn two_phase_abort_reaches_all_prepared_participants(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, two_phases, abort_reaches_all).and_then(|| require_abort(property, two_phases))
}

/// R3: after a unanimous vote, every participant receives `commit`, even if another `commit` fails.
pub fn two_phase_commit_reaches_all_participants(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, two_phases, commit_reaches_all)
}

/// R4: a vote counts if it arrives within the timeout, and not if it arrives later.
pub fn two_phase_votes_count_until_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    check_timeout(property, two_phases)
}

/// R6: a transaction commits only after every participant has voted for it, and is then not aborted.
pub fn three_phase_commit_is_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, three_phases, commit_is_unanimous).and_then(|| check_zero_timeout(property, three_phases))
}

/// R6: unless the transaction commits, every participant that votes to commit receives `abort`.
pub fn three_phase_abort_reaches_all_prepared_participants(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, three_phases, abort_reaches_all).and_then(|| require_abort(property, three_phases))
}

/// R6: after a unanimous vote, every participant receives `commit`, even if another `commit` fails.
pub fn three_phase_commit_reaches_all_participants(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, three_phases, commit_reaches_all)
}

/// R6: a vote counts if it arrives within the timeout, and not if it arrives later.
pub fn three_phase_votes_count_until_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    check_timeout(property, three_phases)
}

/// R5: `commit` is sent only after every participant has received `pre_commit`.
pub fn three_phase_messages_are_sent_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, three_phases, pre_commit_comes_first)
}

/// R12: after an interrupted `execute` and `recover`, all participants have the same decision.
pub fn coordinator_crash_leaves_one_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    let crash_ms = prop_oneof![0..2 * PROMPT_MS, 0..MAX_TIMEOUT_MS];
    let scripts = (any_scenario(), crash_ms).prop_map(|(scenario, crash_ms)| vec![recover(scenario, crash_ms)]);

    let mut log_overflows = Scenario {
        timeout_ms: MIN_TIMEOUT_MS,
        transactions: vec![vec![Behavior::AGREES]; 8200],
    };
    log_overflows.transactions.push(vec![voter(Vote::Silent, 0)]);

    let holds = |case: &Case<'_>| {
        check_executions(case, commit_is_unanimous)?;
        check_executions(case, abort_reaches_all)?;
        check_executions(case, recovery_repeats_the_decision)?;
        check_executions(case, begun_commit_reaches_all)
    };
    property
        .forall(scripts, holds)
        .and_then(|| property.burst(&[recover(log_overflows, MIN_TIMEOUT_MS / 2)], holds))
        .and_then(|| require_commit(property, two_phases))
}

/// Checks `rule` on enumerated and generated scenarios, and that `protocol` commits at all.
fn check_protocol(property: &mut PropertyRunner<Script>, protocol: Protocol, rule: Rule) -> Verdict {
    let holds = |case: &Case<'_>| check_executions(case, rule);
    let script = move |scenario| vec![protocol(scenario)];

    property
        .every(enumerated().into_iter().map(script), holds)
        .and_then(|| property.cases(128).forall(any_scenario().prop_map(script), holds))
        .and_then(|| require_commit(property, protocol))
}

/// Checks votes that take up to two timeouts.
fn check_timeout(property: &mut PropertyRunner<Script>, protocol: Protocol) -> Verdict {
    let scripts = (MIN_TIMEOUT_MS..=MAX_TIMEOUT_MS, 0..200_u64).prop_map(move |(timeout_ms, percent)| {
        let participant = voter(Vote::Yes, timeout_ms * percent / 100);
        vec![protocol(single(timeout_ms, vec![participant]))]
    });
    property.forall(scripts, |case: &Case<'_>| check_executions(case, respects_the_timeout))
}

/// Checks that a timeout of zero does not turn a refusal into a commit. A design may reject that
/// timeout, or retry for ever.
fn check_zero_timeout(property: &mut PropertyRunner<Script>, protocol: Protocol) -> Verdict {
    let script = [protocol(single(0, vec![voter(Vote::No, 0)]))];
    if !property.returns(&script) {
        return Verdict::Passed;
    }

    property.every(shrink::never([script]), |case: &Case<'_>| {
        for (at, _, response) in case.steps() {
            ensure!(
                !commits(response),
                Violation::new(at, "no Commit, because p0 refuses", format!("{response:?}"))
            );
        }
        Ok(())
    })
}

fn require_commit(property: &mut PropertyRunner<Script>, protocol: Protocol) -> Verdict {
    let script = [protocol(single(MAX_TIMEOUT_MS, vec![Behavior::AGREES; 3]))];
    property.require_progress(Verdict::Passed, Progress::new(&script, "nobody commits", commits))
}

/// Checks that a refusal prevents the commit. A coordinator that always commits owes no `abort`.
fn require_abort(property: &mut PropertyRunner<Script>, protocol: Protocol) -> Verdict {
    let script = vec![protocol(single(MAX_TIMEOUT_MS, vec![voter(Vote::No, 0); 2]))];
    property.every([script], |case: &Case<'_>| check_executions(case, commit_is_unanimous))
}

fn commits(response: &Response) -> bool {
    match response {
        Response::two_phases(runs) | Response::three_phases(runs) => runs
            .iter()
            .flatten()
            .any(|message| matches!(message, Message::To(_, Request::Commit))),
        _ => false,
    }
}
