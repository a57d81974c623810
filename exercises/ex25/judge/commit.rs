//! The checks of two-phase and three-phase commit.

use ex25_protocol::steps::{recover, three_phases, two_phases};
use ex25_protocol::{Behavior, Message, Request, Response, Scenario, Script, Step, Vote};
use judge::{Progress, PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::Case;
use crate::judge::execution::*;
use crate::judge::scenarios::*;

/// The step that runs a scenario with one of the two protocols.
type Protocol = fn(Scenario) -> Step;

/// R1: a transaction commits only after every participant has voted for it, and is then not aborted.
pub fn two_phase_commit_is_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, two_phases, commit_is_unanimous)
}

/// R2: unless the transaction commits, every participant that votes to commit receives `abort`.
pub fn two_phase_abort_reaches_all_prepared_participants(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, two_phases, abort_reaches_all)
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
    check_protocol(property, three_phases, commit_is_unanimous)
}

/// R6: unless the transaction commits, every participant that votes to commit receives `abort`.
pub fn three_phase_abort_reaches_all_prepared_participants(property: &mut PropertyRunner<Script>) -> Verdict {
    check_protocol(property, three_phases, abort_reaches_all)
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

    let verdict = property.forall(scripts, |case: &Case<'_>| {
        check_executions(case, commit_is_unanimous)?;
        check_executions(case, abort_reaches_all)?;
        check_executions(case, begun_commit_reaches_all)
    });
    verdict.and_then(|| require_commit(property, two_phases))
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

fn require_commit(property: &mut PropertyRunner<Script>, protocol: Protocol) -> Verdict {
    let script = [protocol(single(MAX_TIMEOUT_MS, vec![Behavior::AGREES; 3]))];
    let commits = |response: &Response| match response {
        Response::two_phases(runs) | Response::three_phases(runs) => runs
            .iter()
            .flatten()
            .any(|message| matches!(message, Message::To(_, Request::Commit))),
        _ => false,
    };
    property.require_progress(Verdict::Passed, Progress::new(&script, "nobody commits", commits))
}
