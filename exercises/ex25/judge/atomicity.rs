//! Atomicity of two-phase and three-phase commit, also across crashes.
//!
//! These checks follow the coordinator's decision. A needless abort, a late vote that is still
//! counted, repeated requests and an abort that is not logged first do no harm, so they pass.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{
    Crash, CrashPoint, EXECUTED, Message, Phase, Progress, Received, Recovery, Response, Scenario, Script, Step,
    TIMEOUT, ThreePhase, UNDECIDED, UNNAMED, name, steps::*,
};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::check_steps;
use crate::judge::long_log::check_long_log;
use crate::judge::recovery::{
    LOGGING_RULE, SECOND_RECOVERY, check_crashes, check_logs, hard_recoveries, is_logged_first, survivor_states,
};
use crate::judge::scenarios::*;
use crate::judge::transactions::{Execution, Rule, TICKS, check_executions};

/// R2: `Commit` is sent only after all have voted for it. If `execute` returns `Ok`, all receive
/// `Commit`; otherwise none does, and all that may have voted to commit receive `Abort`.
pub fn two_phase_commit_is_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    check_scenarios(property, two_phases, scenarios(), is_atomic)
        .and_then(|| check_other_timeouts(property, two_phases))
        .and_then(|| require_commit(property, two_phases))
}

/// R9, R18: `PreCommit` is sent only after all have voted for it, and `Commit` only after all have
/// received `PreCommit`. All receive the decision that `execute` returns.
pub fn three_phase_commit_is_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    let slow_acks = singles(groups(&[Yes, YesAcksAfterMs(PROMPT), YesThenGone], 3));
    check_scenarios(property, three_phases, [scenarios(), slow_acks].concat(), |txn| {
        is_atomic(txn)?;
        commits_after_pre_commit(txn)
    })
    .and_then(|| check_other_timeouts(property, three_phases))
    .and_then(|| require_commit(property, three_phases))
}

/// The delay of an acknowledgement that even a coordinator with too short a timeout must await.
const PROMPT: u64 = TIMEOUT / 8;

fn scenarios() -> Vec<Scenario> {
    let mut same_names = singles(groups(&[Yes, No], 2));
    for scenario in &mut same_names {
        scenario.same_name = true;
    }
    let four = singles(groups(&COMMON[..3], 4).split_off(3 + 9 + 27));
    [mixed(), same_names, four, unanimous(), sequences()].concat()
}

/// Checks `rule` on every transaction. One may be refused without a vote, and an empty ID may panic.
fn check_scenarios(
    property: &mut PropertyRunner<Script>,
    step: fn(Scenario) -> Step,
    scenarios: Vec<Scenario>,
    rule: Rule,
) -> Verdict {
    let until_empty_id = step(scenario(TIMEOUT, vec![vec![Yes]; usize::from(UNNAMED) + 1]));
    property.tolerating_panics(&[[until_empty_id]], |property| {
        check_steps(property, scenarios.into_iter().map(step), |case| {
            check_executions(case, rule)
        })
    })
}

/// Checks atomicity with timeouts from zero to over a minute.
fn check_other_timeouts(property: &mut PropertyRunner<Script>, step: fn(Scenario) -> Step) -> Verdict {
    let scripts = boundaries().into_iter().map(|scenario| vec![step(scenario)]);
    property.every_unless_panic(scripts, |case| check_executions(case, is_atomic))
}

/// Checks that a unanimous, immediate vote commits, also after a commit and after each kind of abort.
fn require_commit(property: &mut PropertyRunner<Script>, step: fn(Scenario) -> Step) -> Verdict {
    let turns = [Yes, Yes, No, Yes, Silent, Yes, DropsReply, Yes].map(|turn| vec![Yes, turn]);
    let script = [step(scenario(TIMEOUT, turns.into()))];

    property.every(shrink::never([script]), |case| {
        check_executions(case, |txn| match txn.first_refuser() {
            None => txn.check_result(),
            Some(_) => Ok(()),
        })
    })
}

/// Returns the time that a participant takes to vote for a commit, or `None` if it never does.
fn commit_vote_delay(behavior: Behavior) -> Option<u64> {
    match behavior {
        YesAfterMs(delay) => Some(delay),
        Yes | YesOnceAllAsked | YesAcksAfterMs(_) | YesNeverAcks | YesThenGone => Some(0),
        No | NoAfterMs(_) | VotesTimeout | Silent | DropsReply | Gone => None,
    }
}

fn is_atomic(txn: &Execution<'_>) -> Result<(), Violation> {
    txn.check_ids()?;
    txn.check_agreement()?;
    let Some(commit) = txn.first(Message::PreCommit).or(txn.first(Message::Commit)) else {
        if txn.run.result.is_err() {
            return txn.check_aborted();
        }
        return match txn
            .behaviors
            .iter()
            .position(|behavior| commit_vote_delay(*behavior).is_none())
        {
            Some(index) => Err(txn.violation(format!("an error, because p{index} does not vote to commit"), "Ok(())")),
            None => txn.check_committed(&[Message::Commit]),
        };
    };
    for (index, behavior) in txn.behaviors.iter().enumerate() {
        let is_vote_request = |request: &&Received| matches!(request.message, Message::Prepare | Message::CanCommit);
        let asked = txn
            .run
            .received
            .iter()
            .filter(is_vote_request)
            .find(|request| request.by == index);
        let voted = asked
            .zip(commit_vote_delay(*behavior))
            .map(|(asked, delay)| asked.at_ms + delay);
        if voted.is_none_or(|voted| voted > commit.at_ms + TICKS) {
            let expected = format!("no {:?}, because p{index} has not voted to commit", commit.message);
            return Err(txn.violation(expected, format!("{commit:?}")));
        }
    }
    if let Err(error) = txn.run.result {
        return Err(txn.violation(format!("Ok(()), because {commit:?}"), format!("Err({error:?})")));
    }
    txn.check_committed(&[Message::Commit])
}

/// Checks that no participant can commit while another could still abort on its own (R11).
fn commits_after_pre_commit(txn: &Execution<'_>) -> Result<(), Violation> {
    let received = &txn.run.received;
    let Some(position) = received.iter().position(|request| request.message == Message::Commit) else {
        return Ok(());
    };
    let (before, commit) = (&received[..position], &received[position]);
    for (index, behavior) in txn.behaviors.iter().enumerate() {
        let delay = match behavior {
            YesThenGone => continue,
            YesAcksAfterMs(delay) => PROMPT.min(*delay),
            _ => 0,
        };
        let is_acknowledged = |request: &Received| {
            request.by == index
                && request.message == Message::PreCommit
                && request.at_ms + delay <= commit.at_ms + TICKS
        };
        if !before.iter().any(is_acknowledged) {
            let expected = format!("no Commit before p{index} has had time to acknowledge PreCommit");
            return Err(txn.violation(expected, format!("{commit:?}")));
        }
    }
    Ok(())
}

/// R7, R6: wherever the coordinator crashes, `Prepare` and `Commit` are logged before they are
/// sent, and after `recover` all that may have voted to commit have received the same decision.
pub fn coordinator_crash_leaves_one_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    let sends = [CrashPoint::Prepare, CrashPoint::Decision(Yes)].map(crash_on_send);
    let turns = [Yes, No, Yes, Yes, Silent, Yes].map(|turn| vec![Yes, turn]);
    check_crashes(property, has_one_decision)
        .and_then(|| property.every(shrink::never([&sends]), is_logged_first))
        .and_then(|| property.every(shrink::never([[log_of(turns.into())]]), logs_commits))
}

fn has_one_decision(at: usize, behaviors: &[Behavior], crash: &Crash) -> Result<(), Violation> {
    let received = [&crash.before[..], &crash.recovery.received].concat();
    let is_early = |request: &&Received| request.unlogged && request.message == Message::Commit;
    if let Some(early) = received.iter().find(is_early) {
        return Err(Violation::new(at, "Commit is logged first", format!("{early:?}")).rule(LOGGING_RULE));
    }
    let is_committed = crash.log.contains(&Phase::Commit);
    if is_committed && let Some(index) = behaviors.iter().position(|other| commit_vote_delay(*other).is_none()) {
        let expected = format!("no Commit in the log, because p{index} does not vote to commit");
        return Err(Violation::new(at, expected, format!("{:?}", crash.log)).rule(LOGGING_RULE));
    }
    let may_have_promised = |index: &usize| {
        !matches!(behaviors[*index], No | DropsReply) && crash.before.iter().any(|request| request.by == *index)
    };
    let waiting: Vec<usize> = (0..behaviors.len()).filter(may_have_promised).collect();
    let decision = if is_committed { Phase::Commit } else { Phase::Abort };
    check_decision(at, &name("txn", 0), decision, &crash.recovery, &received, &waiting)
}

/// Checks that the log of successive transactions would make `recover` repeat each decision.
fn logs_commits(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::log_of { transactions }, Response::log_of(log)) = (step, response) else {
            continue;
        };
        for (behaviors, txn) in transactions.iter().zip(0..) {
            let txn = name("txn", txn);
            let [prepared, committed, aborted] =
                [Phase::Prepare, Phase::Commit, Phase::Abort].map(|phase| log.contains(&(txn.clone(), phase)));
            let is_unanimous = behaviors.iter().all(|behavior| *behavior == Yes);
            let (is_safe, expected) = if is_unanimous {
                (committed != aborted, "one decision")
            } else {
                (!committed, "no Commit")
            };
            ensure!(
                prepared && is_safe,
                Violation::new(at, format!("Prepare and {expected} for {txn:?}"), format!("{log:?}"))
                    .rule(LOGGING_RULE)
            );
        }
    }
    Ok(())
}

/// R7: `recover` sends `Commit` to all for each transaction whose commit is logged, and `Abort` for
/// every other. It never sends, logs or returns the opposite.
pub fn recovery_never_changes_a_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    check_logs(
        property,
        hard_recoveries(),
        |at, call, behaviors, expected, recovery| {
            let reachable: Vec<usize> = (0..behaviors.len()).filter(|index| behaviors[*index] != Gone).collect();
            for (txn, decision) in expected {
                // The coordinator may have aborted its own transaction needlessly.
                if *txn == name("txn", EXECUTED) && recovery.log.contains(&(txn.clone(), Phase::Abort)) {
                    continue;
                }
                // A coordinator may remember which decisions it has announced.
                let is_due = call != SECOND_RECOVERY || *txn == name("txn", UNDECIDED);
                let waiting = if is_due { &reachable[..] } else { &[] };
                check_decision(at, txn, *decision, recovery, &recovery.received, waiting)?;
            }
            Ok(())
        },
    )
    .and_then(|| property.burst(&[log_commits(BURST)], keeps_every_commit))
    .and_then(|| check_long_log(property))
}

/// The property that a log forgets no commit, which `recover` would turn into an abort.
fn keeps_every_commit(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::log_commits { count }, Response::log_commits(logged)) = (step, response) {
            ensure!(
                *logged >= usize::from(*count),
                Violation::new(at, format!("{count} records with Commit"), logged)
            );
        }
    }
    Ok(())
}

/// Checks that the `waiting` participants receive `decision`, and that nothing contradicts it.
fn check_decision(
    at: usize,
    txn: &str,
    decision: Phase,
    recovery: &Recovery,
    received: &[Received],
    waiting: &[usize],
) -> Result<(), Violation> {
    let (message, opposite_message, opposite, reason) = match decision {
        Phase::Commit => (Message::Commit, Message::Abort, Phase::Abort, "its commit"),
        Phase::Abort | Phase::Prepare => (Message::Abort, Message::Commit, Phase::Commit, "no commit"),
    };
    let violation = |actual: String| {
        let expected = format!("{decision:?} for {txn:?} everywhere, because the log had {reason}");
        Err(Violation::new(at, expected, actual)
            .rule("R7: `recover` repeats a logged decision to all, and aborts a transaction that has none."))
    };
    let received: Vec<&Received> = received.iter().filter(|request| request.txn == txn).collect();
    if let Some(request) = received.iter().find(|request| request.message == opposite_message) {
        return violation(format!("{request:?}"));
    }
    for (records, verb) in [(&recovery.decisions, "recover returns"), (&recovery.log, "the log has")] {
        if records.iter().any(|(id, phase)| id == txn && *phase == opposite) {
            return violation(format!("{verb} {opposite:?}"));
        }
    }
    let has_received = |index: usize| {
        received
            .iter()
            .any(|request| request.by == index && request.message == message)
    };
    match waiting.iter().find(|index| !has_received(**index)) {
        Some(index) => violation(format!("p{index} receives no decision")),
        None => Ok(()),
    }
}

/// R8, R11: `terminate` never returns a decision that a crashed participant may contradict, and it
/// does decide when a survivor knows the decision.
pub fn termination_never_contradicts_the_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    use Progress::{Aborted, Committed, PreCommitted, Ready};
    let two = survivor_states(&[Ready, Committed]).into_iter().map(terminate_two);
    let three = survivor_states(&[Ready, PreCommitted, Committed])
        .into_iter()
        .map(terminate_three);
    let verdict = check_steps(property, two.chain(three), |case| {
        for (at, step, response) in case.steps() {
            // Waiting is always safe, so only a decision is compared.
            let (may_commit, may_abort, commits) = match (step, response) {
                (
                    Step::terminate_two { states },
                    Response::terminate_two(Some(phase @ (Phase::Commit | Phase::Abort))),
                ) => (
                    states.contains(&Committed),
                    states.contains(&Aborted) || states.contains(&Progress::Initial),
                    *phase == Phase::Commit,
                ),
                (Step::terminate_three { states }, Response::terminate_three(phase))
                    if *phase != ThreePhase::CanCommit =>
                {
                    let knows = states.contains(&PreCommitted) || states.contains(&Committed);
                    let has_refusal = states.contains(&Aborted) || states.contains(&Progress::Initial);
                    (knows, !knows || has_refusal, *phase != ThreePhase::Abort)
                }
                _ => continue,
            };
            let rule = match step {
                Step::terminate_two { .. } => {
                    "R8: survivors follow one that has decided, abort if one has not voted, and otherwise wait."
                }
                _ => "R11: survivors commit if one is `PreCommitted` or `Committed`, and otherwise abort.",
            };
            if commits && !may_commit {
                return Err(Violation::new(
                    at,
                    "no commit, because another participant may have aborted",
                    "a commit",
                )
                .rule(rule));
            }
            if !commits && !may_abort {
                return Err(Violation::new(
                    at,
                    "no abort, because another participant may have committed",
                    "an abort",
                )
                .rule(rule));
            }
        }
        Ok(())
    });
    [terminate_two, terminate_three]
        .into_iter()
        .fold(verdict, |verdict, step| {
            let script = [step(vec![Ready, Committed]), step(vec![Ready, Aborted])];
            let progress = judge::Progress::new(&script, "the survivors never decide", |response| {
                matches!(
                    response,
                    Response::terminate_two(Some(Phase::Commit | Phase::Abort))
                        | Response::terminate_three(ThreePhase::DoCommit | ThreePhase::Abort)
                )
            });
            property.require_progress(verdict, progress)
        })
}
