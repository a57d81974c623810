//! The logs from which coordinators recover, and the decisions that each recovery must reach.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::Phase::{self, Abort, Commit, Prepare};
use ex25_protocol::{
    CONFUSABLE, EXECUTED, FIRST_ORDINARY, Id, LEADING_ZERO, LONG, PADDED, PREFIXED, Recovery, Response, SUFFIXED,
    Script, Step, TIMEOUT, UNDECIDED, UNNAMED, UPPER_CASE, WITHOUT_NUMBER, name, steps::recover_all,
};
use judge::{Case, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::behaviors::right_decision;
use crate::judge::lists::{group_by_key, lists_up_to};
use crate::judge::scenarios::PAST_64_BITS;

/// A log: the number of a transaction and a phase in each record.
type Log = Vec<(Id, Phase)>;

/// The last phase that a transaction can have in a log. `Prepare` means that it is undecided.
const LAST_PHASES: [Phase; 3] = [Commit, Prepare, Abort];

/// The name of the recovery that a coordinator runs after its own first recovery.
pub const SECOND_RECOVERY: &str = "the second recover";

/// Returns the step that recovers once from `log`.
pub fn recover_once(log: Log, participants: Vec<Behavior>) -> Step {
    recover_all(log, participants, false)
}

/// Returns the step that recovers from `log`, adds two transactions, and recovers twice more.
fn recover_three_times(log: Log, participants: Vec<Behavior>) -> Step {
    recover_all(log, participants, true)
}

/// Returns a log in which all transactions begin, from the highest number down, and are then
/// decided from the lowest number up. `last_phases` has the last phase of each transaction.
fn overlapping_log(last_phases: &[Phase]) -> Log {
    let numbers = 0..last_phases.len() as Id;

    let mut log: Log = numbers.clone().rev().map(|txn| (txn, Prepare)).collect();
    for (txn, &phase) in numbers.zip(last_phases) {
        if phase != Prepare {
            log.push((txn, phase));
        }
    }
    log
}

/// Returns recoveries from all logs of up to three transactions, both sequential and overlapping.
pub fn short_recoveries() -> Vec<Step> {
    const MAX_TRANSACTIONS: usize = 3;

    let mut steps = vec![recover_three_times(Log::new(), vec![Yes])];
    for last_phases in lists_up_to(&LAST_PHASES, MAX_TRANSACTIONS) {
        let overlapping = overlapping_log(&last_phases);
        let mut sequential = overlapping.clone();
        sequential.sort_unstable();
        steps.push(recover_once(sequential, vec![Yes]));

        if last_phases.len() < MAX_TRANSACTIONS {
            steps.push(recover_three_times(overlapping, vec![Yes, Yes]));
        } else {
            steps.push(recover_once(overlapping, vec![Yes, Yes]));
        }
    }
    steps
}

/// Returns the [`short_recoveries`], and recoveries with failed participants, similar IDs, a large
/// group and long logs.
pub fn all_recoveries() -> Vec<Step> {
    /// Repetitions of three transactions, which then number more than 64, and more than 256.
    const REPETITIONS: [usize; 2] = [22, 90];

    let mut steps = short_recoveries();

    for failure in [YesNeverAcks, DropsReply, Gone] {
        let stops_at_a_failure = recover_three_times(overlapping_log(&LAST_PHASES.repeat(2)), vec![failure, Yes]);
        steps.push(stops_at_a_failure);
    }

    // One transaction commits, among undecided transactions with similar IDs.
    for committed in [
        CONFUSABLE,
        WITHOUT_NUMBER,
        UPPER_CASE,
        PADDED,
        PREFIXED,
        SUFFIXED,
        UNNAMED,
        LONG,
        LEADING_ZERO,
    ] {
        let mut last_phases = [Prepare; FIRST_ORDINARY as usize];
        last_phases[usize::from(committed)] = Commit;
        let confuses_similar_ids = recover_once(overlapping_log(&last_phases), vec![Yes]);
        steps.push(confuses_similar_ids);
    }

    let tells_64_participants = recover_once(overlapping_log(&LAST_PHASES), vec![Yes; PAST_64_BITS]);
    steps.push(tells_64_participants);

    for repetitions in REPETITIONS {
        let truncates_the_log = recover_once(overlapping_log(&LAST_PHASES.repeat(repetitions)), vec![Yes]);
        steps.push(truncates_the_log);
    }
    steps
}

/// Generates a script that recovers from a log of interleaved transactions, once or three times,
/// among participants that acknowledge at once, late or never.
pub fn any_recovery() -> impl Strategy<Value = Vec<Step>> {
    const TRANSACTIONS: Id = 5;

    let events = vec((0..TRANSACTIONS, select(vec![Commit, Abort])), 1..12);
    let participant = select(vec![
        Yes,
        Yes,
        YesAcksAfterMs(TIMEOUT / 2),
        YesNeverAcks,
        DropsReply,
        Gone,
    ]);

    let arguments = (events.prop_map(interleaved_log), vec(participant, 1..=4), any::<bool>());
    arguments.prop_map(|(log, participants, again)| vec![recover_all(log, participants, again)])
}

/// Turns pairs of a transaction and a decision into a valid log. The first pair of a transaction
/// logs `Prepare`, the second pair logs its decision, and later pairs are ignored.
fn interleaved_log(events: Vec<(Id, Phase)>) -> Log {
    let mut log = Log::new();
    for (txn, decision) in events {
        let records_so_far = log.iter().filter(|(logged, _)| *logged == txn).count();
        match records_so_far {
            0 => log.push((txn, Prepare)),
            1 => log.push((txn, decision)),
            _ => {}
        }
    }
    log
}

/// One call of `recover`, with its observed effects and the decisions that it must reach.
pub struct RecoveryCall<'a> {
    /// The index of the step in its script.
    pub at: usize,
    /// The name of the call in messages, such as [`SECOND_RECOVERY`].
    pub name: &'a str,
    /// The behaviour of each participant.
    pub behaviors: &'a [Behavior],
    /// The ID and the right decision of each transaction, in the order in which they began.
    pub expected: &'a [(String, Phase)],
    pub effects: &'a Recovery,
}

impl RecoveryCall<'_> {
    /// Returns the index of each participant that still has its receiver.
    pub fn reachable_participants(&self) -> Vec<usize> {
        let participants = 0..self.behaviors.len();
        participants
            .filter(|participant| self.behaviors[*participant] != Gone)
            .collect()
    }
}

/// A property of one call of `recover`.
pub type RecoveryRule = fn(&RecoveryCall<'_>) -> Result<(), Violation>;

/// Checks `rule` on each recovery of a script. Skips empty groups and invalid logs, which shrinking
/// can produce.
pub fn check_recoveries(case: &Case<'_, Script>, rule: RecoveryRule) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::recover_all { records, behaviors, .. }, Response::recover_all(recoveries)) = (step, response) else {
            continue;
        };
        let Some(first_decisions) = right_decisions(records) else {
            continue;
        };
        if behaviors.is_empty() {
            continue;
        }

        // The driver adds these transactions after the first recovery.
        let mut later_decisions = first_decisions.clone();
        later_decisions.push((name("txn", EXECUTED), right_decision(behaviors)));
        later_decisions.push((name("txn", UNDECIDED), Abort));

        let calls = [
            ("the first recover", &first_decisions),
            (SECOND_RECOVERY, &later_decisions),
            ("the third recover", &later_decisions),
        ];
        for ((name, expected), effects) in calls.into_iter().zip(recoveries) {
            rule(&RecoveryCall {
                at,
                name,
                behaviors,
                expected,
                effects,
            })?;
        }
    }
    Ok(())
}

/// Returns the ID of each transaction of `log` with the decision that a recovery must reach, in the
/// order in which the transactions began. Returns `None` if no coordinator writes such a log.
fn right_decisions(log: &[(Id, Phase)]) -> Option<Vec<(String, Phase)>> {
    let phases_by_txn = group_by_key(log);

    let mut decisions = Vec::new();
    for (txn, phase) in log {
        let decision = match phases_by_txn[txn].as_slice() {
            [Prepare, Commit] => Commit,
            [Prepare, Abort] | [Prepare] => Abort,
            _ => return None,
        };
        if *phase == Prepare {
            decisions.push((name("txn", *txn), decision));
        }
    }
    Some(decisions)
}
