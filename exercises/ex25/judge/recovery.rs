//! The coordinator's log, recovery after a crash, and termination without a coordinator.

use std::collections::{BTreeMap, BTreeSet};

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{
    Crash, CrashPoint, EXECUTED, Id, Message, Phase, Progress, Recovery, Response, Script, Step, TIMEOUT, UNDECIDED,
    name, steps::*,
};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};

use crate::judge::check_steps;
use crate::judge::scenarios::{COMMON, PAST_64_BITS, REFUSING, SLOW, groups, large_groups};
use crate::judge::transactions::{agrees, is_specified};

pub const LOGGING_RULE: &str =
    "R6: `Prepare`, and then the decision that the votes allow, are logged before they are sent.";

/// R6: the log has `Prepare` and then the decision for each transaction, and nothing else.
pub fn log_has_prepare_then_one_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    let singles = groups(&COMMON, 2)
        .into_iter()
        .chain(REFUSING.map(|other| vec![Yes, other]));
    let sequences = [1, 6, 180].map(|rounds| {
        [Yes, No, Yes]
            .repeat(rounds)
            .into_iter()
            .map(|turn| vec![turn])
            .collect()
    });
    let steps = singles.map(|group| vec![group]).chain(sequences).map(log_of);
    check_steps(property, steps, |case| {
        for (at, step, response) in case.steps() {
            if let (Step::log_of { transactions }, Response::log_of(log)) = (step, response)
                && is_specified(transactions, TIMEOUT)
            {
                let mut log = by_transaction(log.iter().map(|(txn, phase)| (txn.as_str(), *phase)));
                for (behaviors, txn) in transactions.iter().zip(0..) {
                    let (txn, expected) = (name("txn", txn), [Phase::Prepare, decision(behaviors)]);
                    let actual = log.remove(txn.as_str()).unwrap_or_default();
                    ensure!(
                        actual == expected,
                        Violation::new(at, format!("{expected:?} for {txn:?}"), format!("{actual:?}"))
                    );
                }
                ensure!(
                    log.is_empty(),
                    Violation::new(at, "no records of other transactions", format!("{log:?}"))
                );
            }
        }
        Ok(())
    })
}

/// R6: a decision is in the log before any participant can receive it.
pub fn decisions_are_logged_before_they_are_sent(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_crashes(property, |at, _, crash| {
        match crash
            .before
            .iter()
            .chain(&crash.recovery.received)
            .find(|request| request.unlogged)
        {
            Some(early) => Err(Violation::new(
                at,
                format!("{:?} is logged first", early.message),
                format!("{early:?}"),
            )),
            None => Ok(()),
        }
    });
    let points = [Yes]
        .into_iter()
        .chain(REFUSING)
        .map(CrashPoint::Decision)
        .chain([CrashPoint::Recovery]);
    verdict.and_then(|| property.every(points.map(|point| vec![crash_on_send(point)]), is_logged_first))
}

/// R7: `recover` returns a logged decision and repeats it to all participants.
pub fn recovery_resends_the_logged_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    check_crashes(property, |at, behaviors, crash| match crash.log.last() {
        Some(Phase::Prepare) | None => Ok(()),
        Some(decision) => check_recovery(
            at,
            "recover",
            behaviors,
            &[(name("txn", 0), *decision)],
            &crash.recovery,
        ),
    })
}

/// R7, R6: `Prepare` is logged before it is sent, and `recover` aborts a transaction that has no
/// logged decision.
pub fn recovery_aborts_undecided_transactions(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_crashes(property, |at, behaviors, crash| {
        match (crash.log.last(), crash.before.first()) {
            (Some(Phase::Prepare), _) => check_recovery(
                at,
                "recover",
                behaviors,
                &[(name("txn", 0), Phase::Abort)],
                &crash.recovery,
            ),
            (None, Some(request)) => Err(Violation::new(
                at,
                "Prepare is logged first",
                format!("{request:?}, but the log is empty"),
            )),
            (None, None) => check_recovery(at, "recover", behaviors, &[], &crash.recovery),
            _ => Ok(()),
        }
    });
    verdict.and_then(|| property.every(shrink::never([[crash_on_send(CrashPoint::Prepare)]]), is_logged_first))
}

/// R7: each `recover` returns, logs and announces to all the decision of every logged transaction.
pub fn recovery_finishes_every_transaction(property: &mut PropertyRunner<Script>) -> Verdict {
    check_logs(property, hard_recoveries(), check_recovery)
}

/// Returns [`recoveries`], and others with failed participants, similar IDs and long logs.
pub fn hard_recoveries() -> Vec<Step> {
    let mut steps = recoveries();
    for other in [YesNeverAcks, DropsReply, Gone] {
        steps.push(recover_all(overlapping(&PHASES.repeat(2)), vec![other, Yes], true));
    }
    // One transaction commits, among undecided ones with similar IDs: those that `name` treats
    // specially, `txn-1` and `txn-10`.
    for committed in [1, 6, 7, 8, 9, 10, 11, 12, 14] {
        let mut phases = [Phase::Prepare; 15];
        phases[committed] = Phase::Commit;
        steps.push(recover_all(overlapping(&phases), vec![Yes], false));
    }
    steps.push(recover_all(overlapping(&PHASES), vec![Yes; PAST_64_BITS], false));
    steps.extend([22, 90].map(|rounds| recover_all(overlapping(&PHASES.repeat(rounds)), vec![Yes], false)));
    steps
}

/// R7: `recover` returns each transaction once, in the order in which they began.
pub fn recovery_returns_transactions_in_start_order(property: &mut PropertyRunner<Script>) -> Verdict {
    check_logs(property, recoveries(), |at, call, _, expected, recovery| {
        let [expected, actual] =
            [expected, &recovery.decisions].map(|all| Vec::from_iter(all.iter().map(|(txn, _)| txn)));
        ensure!(
            actual == expected,
            Violation::new(at, format!("{call} returns {expected:?}"), format!("{actual:?}"))
        );
        Ok(())
    })
}

/// R8: 2PC survivors commit if one has committed, abort if one has aborted or has not voted, and
/// wait if all are ready.
pub fn two_phase_termination_blocks_only_if_all_are_ready(property: &mut PropertyRunner<Script>) -> Verdict {
    check_survivors(property, terminate_two, &[Progress::Ready, Progress::Committed])
}

/// Compares a termination rule with the reference on [`survivor_states`].
pub fn check_survivors(
    property: &mut PropertyRunner<Script>,
    step: fn(Vec<Progress>) -> Step,
    agreed: &[Progress],
) -> Verdict {
    check_steps(
        property,
        survivor_states(agreed).into_iter().map(step),
        matches_reference,
    )
}

/// Returns states that can occur together: `agreed` after a unanimous vote, and the others before
/// one.
pub fn survivor_states(agreed: &[Progress]) -> Vec<Vec<Progress>> {
    let kinds = [&[Progress::Initial, Progress::Ready, Progress::Aborted], agreed];
    let small = kinds.into_iter().flat_map(|states| groups(states, 4));
    let large = kinds
        .into_iter()
        .flatten()
        .flat_map(|last| large_groups(Progress::Ready, *last));
    small.chain(large).collect()
}

const PHASES: [Phase; 3] = [Phase::Commit, Phase::Prepare, Phase::Abort];

fn decision(behaviors: &[Behavior]) -> Phase {
    if behaviors.iter().all(|behavior| agrees(*behavior, TIMEOUT)) {
        Phase::Commit
    } else {
        Phase::Abort
    }
}

fn by_transaction<K: Ord, V>(items: impl Iterator<Item = (K, V)>) -> BTreeMap<K, Vec<V>> {
    let mut map = BTreeMap::<K, Vec<V>>::new();
    items.for_each(|(key, value)| map.entry(key).or_default().push(value));
    map
}

/// Returns a log in which all transactions begin, then reach `phases` in the opposite order.
fn overlapping(phases: &[Phase]) -> Vec<(Id, Phase)> {
    let begun = (0..phases.len() as Id).rev().map(|txn| (txn, Phase::Prepare));
    begun
        .chain(
            (0..)
                .zip(phases.iter().copied())
                .filter(|(_, phase)| *phase != Phase::Prepare),
        )
        .collect()
}

/// Returns recoveries of all logs of up to three transactions, both sequential and overlapping.
fn recoveries() -> Vec<Step> {
    let mut steps = vec![recover_all(Vec::new(), vec![Yes], true)];
    for phases in groups(&PHASES, 3) {
        let mut sequential = overlapping(&phases);
        sequential.sort_unstable();
        steps.push(recover_all(sequential, vec![Yes], false));
        steps.push(recover_all(overlapping(&phases), vec![Yes; 2], phases.len() < 3));
    }
    steps
}

/// A property of a named recovery, given the participants and the expected decisions.
pub type RecoveryRule = fn(usize, &str, &[Behavior], &[(String, Phase)], &Recovery) -> Result<(), Violation>;

/// The name of the recovery that a coordinator runs after its own first one.
pub const SECOND_RECOVERY: &str = "the second recover";

/// Checks `rule` on each recovery of the steps.
pub fn check_logs(property: &mut PropertyRunner<Script>, steps: Vec<Step>, rule: RecoveryRule) -> Verdict {
    check_steps(property, steps, |case| {
        for (at, step, response) in case.steps() {
            let (Step::recover_all { records, behaviors, .. }, Response::recover_all(recoveries)) = (step, response)
            else {
                continue;
            };
            // Shrinking can produce logs that no coordinator writes.
            let log = by_transaction(records.iter().copied());
            if behaviors.is_empty()
                || !log.values().all(|phases| {
                    matches!(
                        phases[..],
                        [Phase::Prepare] | [Phase::Prepare, Phase::Commit | Phase::Abort]
                    )
                })
            {
                continue;
            }
            let begun = records.iter().filter(|(_, phase)| *phase == Phase::Prepare);
            let mut expected: Vec<_> = begun
                .map(|(txn, _)| (name("txn", *txn), *log[txn].get(1).unwrap_or(&Phase::Abort)))
                .collect();
            rule(at, "the first recover", behaviors, &expected, &recoveries[0])?;
            expected.extend([
                (name("txn", EXECUTED), decision(behaviors)),
                (name("txn", UNDECIDED), Phase::Abort),
            ]);
            for (call, recovery) in [SECOND_RECOVERY, "the third recover"].iter().zip(&recoveries[1..]) {
                rule(at, call, behaviors, &expected, recovery)?;
            }
        }
        Ok(())
    })
}

/// Checks that a recovery returns, logs and announces the expected decisions, in any order.
fn check_recovery(
    at: usize,
    call: &str,
    behaviors: &[Behavior],
    expected: &[(String, Phase)],
    recovery: &Recovery,
) -> Result<(), Violation> {
    let [mut returned, mut log] =
        [&recovery.decisions, &recovery.log].map(|all| by_transaction(all.iter().map(|(txn, phase)| (txn, *phase))));
    let decisions = recovery
        .received
        .iter()
        .filter(|request| request.message != Message::Prepare);
    let mut received = by_transaction(decisions.map(|request| ((&request.txn, request.by), request.message)));
    for (txn, decision) in expected {
        let violation = |verb: &str, actual: String| {
            Err(Violation::new(
                at,
                format!("{call} {verb} {decision:?} for {txn:?}"),
                actual,
            ))
        };
        let returned = returned.remove(txn).unwrap_or_default();
        if BTreeSet::from_iter(&returned) != BTreeSet::from([decision]) {
            return violation("returns", format!("it returns {returned:?} for that ID"));
        }
        let logged = log.remove(txn).unwrap_or_default();
        if BTreeSet::from_iter(&logged) != BTreeSet::from([&Phase::Prepare, decision]) {
            return violation("leaves the log with Prepare and", format!("the log has {logged:?}"));
        }
        let message = if *decision == Phase::Commit {
            Message::Commit
        } else {
            Message::Abort
        };
        for index in (0..behaviors.len()).filter(|index| behaviors[*index] != Gone) {
            let mut inbox = received.remove(&(txn, index)).unwrap_or_default();
            inbox.dedup();
            if inbox != [message] {
                return violation("sends every participant", format!("p{index} receives {inbox:?}"));
            }
        }
    }
    if !returned.is_empty() {
        return Err(Violation::new(
            at,
            format!("{call} returns only logged transactions"),
            format!("it also returns {returned:?}"),
        ));
    }
    Ok(())
}

/// The property that a message is in the log by the time it is sent.
pub fn is_logged_first(case: &Case<'_, Script>) -> Result<(), Violation> {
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
            return Err(Violation::new(
                at,
                format!("the log has {phase:?} when it is sent"),
                format!("the log has {log:?}"),
            )
            .rule(LOGGING_RULE));
        }
    }
    Ok(())
}

/// Checks `rule` with a crash after each possible number of requests, and after the end.
pub fn check_crashes(
    property: &mut PropertyRunner<Script>,
    rule: fn(usize, &[Behavior], &Crash) -> Result<(), Violation>,
) -> Verdict {
    let groups = [
        groups(&[Yes, SLOW, No, YesNeverAcks], 2),
        vec![
            vec![Yes, SLOW, Yes],
            vec![Yes, Silent, No],
            vec![Yes, Silent],
            vec![DropsReply, Yes],
        ],
    ];
    let scripts = groups.concat().into_iter().map(|group| {
        let moments = (0..=2 * group.len() as u8).chain([u8::MAX]);
        moments.map(|messages| recover(group.clone(), messages)).collect()
    });
    property.every(scripts, |case| {
        for (at, step, response) in case.steps() {
            if let (Step::recover { behaviors, messages }, Response::recover(crash)) = (step, response)
                && !behaviors.is_empty()
            {
                if *messages > 0 && crash.before.is_empty() && crash.log.is_empty() {
                    return Err(
                        Violation::new(at, "Prepare is logged and sent", "nothing is logged or sent")
                            .rule("`execute` asks the participants to vote."),
                    );
                }
                rule(at, behaviors, crash)?;
            }
        }
        Ok(())
    })
}
