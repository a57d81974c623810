//! What outlives a coordinator: its log, and what participants can decide among themselves.

use ex25_protocol::{CrashPoint, Habit, Heard, Message, Phase, Progress, Recovery, Response, Script, Step, steps::*};
use judge::generators::{RELATED_IDS, long_lengths};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{groups, not_silent, scripts};

/// R6: the log has the beginning of a transaction, then one decision, the one that its votes demand.
pub fn the_log_has_one_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    let habits = [Habit::Yes, Habit::No, Habit::Silent, Habit::HangsUp, Habit::Deaf];
    property.every(scripts(groups(&habits, 3), log_of), |case| {
        for (at, step, seen) in case.steps() {
            let (Step::log_of { habits }, Response::log_of(log)) = (step, seen) else {
                continue;
            };
            if habits.is_empty() {
                continue;
            }
            let decision = if habits.iter().all(|habit| habit.agrees()) {
                Phase::Commit
            } else {
                Phase::Abort
            };
            if *log != [Phase::Prepare, decision] {
                let text = format!("the log has {log:?}, it must have Prepare and then {decision:?}");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R6: when a participant hears of a decision, the log has it.
pub fn decisions_are_logged_before_they_are_told(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(crashes(), |case| {
        each(case, |recovery, at| {
            let all = recovery.before.iter().chain(&recovery.after);
            let early = |heard: &&Heard| heard.message.decides() && !heard.logged;
            match { all }.find(early) {
                Some(early) => Err(Violation::at(
                    at,
                    format!("p{} hears of a decision that the log does not have", early.place),
                )),
                None => Ok(()),
            }
        })
    });
    let decisions = [Habit::Yes, Habit::No, Habit::Silent, Habit::HangsUp].map(CrashPoint::Decision);
    let points = decisions.into_iter().chain([CrashPoint::Recovery]);
    verdict.and_then(|| {
        property.every(
            points.map(|point| vec![crash_on_send(point)]).collect(),
            is_logged_first,
        )
    })
}

/// R7: a decision in the log is told again to all participants, and is what `recover` says.
pub fn recovery_tells_what_was_decided(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(crashes(), |case| {
        each(case, |recovery, at| match recovery.log.last() {
            Some(Phase::Commit) => is_told(recovery, Phase::Commit, at),
            Some(Phase::Abort) => is_told(recovery, Phase::Abort, at),
            Some(Phase::Prepare) | None => Ok(()),
        })
    })
}

/// R6, R7: a transaction of which the log has only the beginning is aborted; one that it does not have does not exist, and nobody was
/// asked to vote for it.
pub fn what_was_not_decided_is_aborted(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(crashes(), |case| {
        each(case, |recovery, at| match recovery.log.last() {
            Some(Phase::Prepare) => is_told(recovery, Phase::Abort, at),
            None if recovery.decision.is_some() => {
                Err(Violation::at(at, "the log is empty, and a decision is found in it"))
            }
            None if !recovery.before.is_empty() => Err(Violation::at(
                at,
                "participants are asked before the log has the transaction: whoever voted for it waits for ever",
            )),
            _ => Ok(()),
        })
    });
    verdict.and_then(|| property.fixed_case(&[crash_on_send(CrashPoint::Prepare)], is_logged_first))
}

/// R2, R7: wherever the coordinator stopped, nobody hears another decision than the others, before or after.
pub fn no_crash_makes_two_decisions(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(crashes(), |case| {
        each(case, |recovery, at| {
            let has = |message| {
                let mut all = recovery.before.iter().chain(&recovery.after);
                all.any(|heard| heard.message == message)
            };
            if has(Message::Commit) && has(Message::Abort) {
                return Err(Violation::at(
                    at,
                    "some hear that the transaction commits, some that it aborts",
                ));
            }
            Ok(())
        })
    })
}

/// R7: `recover` finishes every transaction of the log, in the order in which they began, and tells each decision to all.
pub fn recovery_finishes_every_transaction(property: &mut PropertyRunner<Script>) -> Verdict {
    let phase = select(vec![Phase::Prepare, Phase::Commit, Phase::Abort]);
    let script = (vec(phase, 0..6), 1..4_u8).prop_map(|(log, participants)| vec![recover_all(log, participants)]);
    let predicate = |case: &Case<'_, Script>| {
        for (at, step, seen) in case.steps() {
            let (
                Step::recover_all {
                    transactions,
                    participants: participants @ 1..,
                },
                Response::recover_all(finished),
            ) = (step, seen)
            else {
                continue;
            };
            let right = (0..).zip(transactions).map(|(txn, phase)| match phase {
                Phase::Commit => (Some(txn), Phase::Commit),
                Phase::Prepare | Phase::Abort => (Some(txn), Phase::Abort),
            });
            let right: Vec<(Option<u8>, Phase)> = right.collect();
            if finished.said != right {
                let text = format!("it finishes {:?} instead of {right:?}", finished.said);
                return Err(Violation::at(at, text));
            }
            for ((txn, decision), place) in right
                .iter()
                .flat_map(|one| (0..*participants).map(move |place| (one, place)))
            {
                let mut heard = finished
                    .heard
                    .iter()
                    .filter(|heard| (heard.place, heard.txn) == (place, *txn));
                if heard
                    .clone()
                    .any(|heard| heard.message.decides() && heard.message != told(*decision))
                {
                    let txn = txn.unwrap_or_default();
                    return Err(Violation::at(
                        at,
                        format!("p{place} hears the wrong decision for transaction {txn}"),
                    ));
                }
                if !heard.any(|heard| heard.message == told(*decision)) {
                    let text = format!(
                        "p{place} does not hear the decision of transaction {}",
                        txn.unwrap_or_default()
                    );
                    return Err(Violation::at(at, text));
                }
            }
        }
        Ok(())
    };
    let verdict = property.cases(96).forall(script, predicate);
    verdict.and_then(|| property.every(long_logs(), predicate))
}

/// R8: survivors of two phases commit if one has committed, abort if one has not voted for it, and wait otherwise.
pub fn survivors_of_two_phases_may_have_to_wait(property: &mut PropertyRunner<Script>) -> Verdict {
    use Progress::{Aborted, Committed, Initial, Ready};
    let possible = |states: &[Progress]| {
        // Nobody commits while somebody has not voted, or against a vote.
        !(states.contains(&Committed) && (states.contains(&Initial) || states.contains(&Aborted)))
    };
    let all = survivors(&[Initial, Ready, Committed, Aborted], possible);
    property.every(
        all.into_iter().map(|states| vec![terminate_two(states)]).collect(),
        |case| {
            for (at, step, seen) in case.steps() {
                let (Step::terminate_two { states }, Response::terminate_two(decision)) = (step, seen) else {
                    continue;
                };
                // What a script that was cut down may ask.
                if states.is_empty() || !possible(states) {
                    continue;
                }
                let right = if states.contains(&Committed) {
                    Some(Phase::Commit)
                } else if states.iter().all(|state| *state == Ready) {
                    None
                } else {
                    Some(Phase::Abort)
                };
                if *decision != right {
                    return Err(Violation::at(
                        at,
                        format!("the decision is {decision:?} instead of {right:?}"),
                    ));
                }
            }
            Ok(())
        },
    )
}

/// All groups of one to four survivors in such states, if they can come about.
pub(crate) fn survivors(states: &[Progress], possible: impl Fn(&[Progress]) -> bool) -> Vec<Vec<Progress>> {
    let mut all: Vec<Vec<Progress>> = Vec::new();
    let mut last = vec![Vec::new()];
    for _ in 0..4 {
        last = last
            .iter()
            .flat_map(|group: &Vec<Progress>| states.iter().map(|state| [group.as_slice(), &[*state]].concat()))
            .collect();
        all.extend(last.iter().filter(|group| possible(group)).cloned());
    }
    all
}

/// Returns recoveries of long logs, and of logs in which related IDs have different outcomes.
fn long_logs() -> Vec<Vec<Step>> {
    let related = RELATED_IDS.map(|(committed, undecided)| {
        let mut log = vec![Phase::Prepare; usize::from(committed.max(undecided)) + 1];
        log[usize::from(committed)] = Phase::Commit;
        log
    });
    let phases = [Phase::Commit, Phase::Prepare, Phase::Commit, Phase::Abort];
    let long = long_lengths(65).map(|length| phases.into_iter().cycle().take(length).collect());
    related
        .into_iter()
        .chain(long)
        .map(|log| vec![recover_all(log, 1)])
        .collect()
}

/// The property that a message is in the log by the time it is sent.
fn is_logged_first(case: &Case<'_, Script>) -> Result<(), Violation> {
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
            return Err(Violation::at(
                at,
                format!("{phase:?} is sent before it is logged: a participant can hear it at once"),
            ));
        }
    }
    Ok(())
}

/// Coordinators that stop at each possible moment, and at their end.
fn crashes() -> Vec<Vec<Step>> {
    let habits = [Habit::Yes, Habit::Slow, Habit::No];
    groups(&habits, 3)
        .into_iter()
        .map(|habits| {
            // Each participant hears two messages at most before the coordinator is done.
            let moments = (0..=2 * habits.len() as u8).chain([u8::MAX]);
            moments.map(|messages| recover(habits.clone(), messages)).collect()
        })
        .collect()
}

/// The message that tells a decision.
fn told(decision: Phase) -> Message {
    match decision {
        Phase::Commit => Message::Commit,
        Phase::Prepare | Phase::Abort => Message::Abort,
    }
}

/// Whether a decision is what the recovery says, and reaches everybody who may have promised to commit.
fn is_told(recovery: &Recovery, decision: Phase, at: usize) -> Result<(), Violation> {
    if recovery.decision != Some(decision) {
        let text = format!(
            "the log had {:?}, so the decision is {decision:?}, and recovery says {:?}",
            recovery.log, recovery.decision
        );
        return Err(Violation::at(at, text));
    }
    let message = told(decision);
    let asked = recovery.before.iter().filter(|heard| heard.message == Message::Prepare);
    for place in asked.map(|heard| heard.place) {
        if !recovery
            .after
            .iter()
            .any(|heard| (heard.place, heard.message) == (place, message))
        {
            return Err(Violation::at(
                at,
                format!("recovery does not tell p{place} to {message:?}"),
            ));
        }
    }
    Ok(())
}

fn each(case: &Case<'_, Script>, look: impl Fn(&Recovery, usize) -> Result<(), Violation>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        if let (Step::recover { habits, messages }, Response::recover(recovery)) = (step, seen)
            && !habits.is_empty()
        {
            // One that stops before the first message has said nothing yet.
            let is_silent = recovery.before.is_empty() && recovery.after.is_empty() && recovery.log.is_empty();
            not_silent(*messages > 0 && is_silent, at)?;
            look(recovery, at)?;
        }
    }
    Ok(())
}
