//! Checks of session guarantees.

use ex11_protocol::{Guarantees, Kind, Level, Refusal, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict};
use proptest::{prelude::*, sample::select};

use crate::judge::calls::{SESSION, get, session_put, three_nodes};
use crate::judge::comparison::{compare, same_responses};
use crate::judge::generators::{
    KEYS, any_key, any_value, any_write, history, network_change, overlapping_or_default_system, overlapping_system,
    shifting_sides,
};
use crate::judge::model::is_safe;
use crate::judge::safety::{check_fixed, check_generated, prepare};
use crate::judge::session_scenarios::{
    memory_is_bounded, old_keys_are_forgotten, similar_keys_are_confused, wrong_version_is_remembered,
};
use crate::judge::{LEVELS, STRONG_LEVELS};

/// The slot of the second session in generated scripts, which makes few calls.
const OTHER_SESSION: u8 = 1;

const NO_GUARANTEE: Guarantees = Guarantees {
    read_your_writes: false,
    monotonic_reads: false,
    monotonic_writes: false,
};
const ALL_GUARANTEES: Guarantees = Guarantees {
    read_your_writes: true,
    monotonic_reads: true,
    monotonic_writes: true,
};

/// Returns each combination of guarantees that includes the `required` guarantees.
fn combinations_with(required: Guarantees) -> Vec<Guarantees> {
    let choices = |is_required| if is_required { vec![true] } else { vec![false, true] };

    let mut combinations = Vec::new();
    for read_your_writes in choices(required.read_your_writes) {
        for monotonic_reads in choices(required.monotonic_reads) {
            for monotonic_writes in choices(required.monotonic_writes) {
                combinations.push(Guarantees {
                    read_your_writes,
                    monotonic_reads,
                    monotonic_writes,
                });
            }
        }
    }
    combinations
}

/// Generates a read or write of one of two sessions, or a write without a session.
fn client_call() -> BoxedStrategy<Step> {
    let slot = || prop_oneof![4 => Just(SESSION), 1 => Just(OTHER_SESSION)];
    prop_oneof![
        1 => any_write(),
        2 => (slot(), any_key(), any_value()).prop_map(|(slot, key, value)| session_write(slot, key, value)),
        3 => (slot(), any_key(), select(&LEVELS)).prop_map(|(slot, key, level)| session_read(slot, key, level)),
    ]
    .boxed()
}

/// Generates histories of a CP system with many strong reads of a session, which need a quorum
/// whatever the session has seen.
fn strong_session_reads() -> impl Strategy<Value = Vec<Step>> {
    let call = prop_oneof![
        2 => any_write(),
        1 => (any_key(), any_value()).prop_map(|(key, value)| session_write(SESSION, key, value)),
        2 => (any_key(), select(&STRONG_LEVELS)).prop_map(|(key, level)| session_read(SESSION, key, level)),
    ];
    shifting_sides(Kind::CP, call.boxed())
}

/// Generates a `system`, and client calls among changes of the network.
fn client_history(system: BoxedStrategy<Step>) -> impl Strategy<Value = Vec<Step>> {
    history(system, prop_oneof![1 => network_change(), 3 => client_call()])
}

/// Creates both sessions in each of the `histories`, right after the system, with equal
/// `guarantees`.
fn with_sessions(
    histories: impl Strategy<Value = Vec<Step>>,
    guarantees: impl Strategy<Value = Guarantees>,
) -> impl Strategy<Value = Vec<Step>> {
    (histories, guarantees).prop_map(|(mut script, guarantees)| {
        script.insert(1, new_session(SESSION, guarantees));
        script.insert(2, new_session(OTHER_SESSION, guarantees));
        script
    })
}

/// Checks that sessions keep the `required` guarantee, alone and together with the others.
fn check_guarantee(property: &mut PropertyRunner<Script>, required: Guarantees) -> Verdict {
    let histories = prop_oneof![
        6 => client_history(overlapping_or_default_system(&[Kind::AP])),
        2 => client_history(overlapping_or_default_system(&[Kind::CP, Kind::CP, Kind::CA])),
        3 => shifting_sides(Kind::AP, client_call()),
    ];
    let guarantees = prop_oneof![Just(required), select(combinations_with(required))];

    // A write that a session has made and then refused shows after healing.
    let mut ending = vec![heal()];
    ending.extend(KEYS.map(get));

    let fixed = [
        wrong_version_is_remembered(required),
        similar_keys_are_confused(required),
        old_keys_are_forgotten(required),
        wrong_version_is_remembered(ALL_GUARANTEES),
    ];

    let with_strong_reads = with_sessions(strong_session_reads(), Just(required));
    let verdict = check_generated(property.cases(144), with_sessions(histories, guarantees), ending)
        .and_then(|| check_generated(property.cases(64), with_strong_reads, Vec::new()))
        .and_then(|| check_fixed(property, fixed.concat()))
        .and_then(|| property.burst(&prepare(memory_is_bounded(required)), is_safe));
    property.require_progress(verdict, session_stores_a_value(required))
}

/// Returns the requirement that a session with these `guarantees` works without a partition.
fn session_stores_a_value(guarantees: Guarantees) -> Progress<'static, Script> {
    let script = [
        three_nodes(Kind::AP),
        new_session(SESSION, guarantees),
        session_put("x", 1),
        session_read(SESSION, "x".into(), Level::Session),
    ];
    let has_a_value = |response: &Response| matches!(response, Response::session_read(Ok(Some(_))));
    Progress::new(
        &script,
        "the session cannot write a value and read it back",
        has_a_value,
    )
}

/// R9: with `read_your_writes`, a read never misses the session's last write of that key.
pub fn sessions_read_their_own_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let required = Guarantees {
        read_your_writes: true,
        ..NO_GUARANTEE
    };
    check_guarantee(property, required)
}

/// R9: with `monotonic_reads`, a read is never older than an earlier read of that key.
pub fn session_reads_are_monotonic(property: &mut PropertyRunner<Script>) -> Verdict {
    let required = Guarantees {
        monotonic_reads: true,
        ..NO_GUARANTEE
    };
    check_guarantee(property, required)
}

/// R9: with `monotonic_writes`, no write is made while the reachable nodes miss an earlier write of
/// the session.
pub fn session_writes_are_monotonic(property: &mut PropertyRunner<Script>) -> Verdict {
    let required = Guarantees {
        monotonic_writes: true,
        ..NO_GUARANTEE
    };
    check_guarantee(property, required)
}

/// R9: a session enforces all the requested guarantees and no others.
pub fn session_enforces_only_the_requested_guarantees(property: &mut PropertyRunner<Script>) -> Verdict {
    let combinations = combinations_with(NO_GUARANTEE);

    let mut fixed = Vec::new();
    for &guarantees in &combinations {
        if guarantees != NO_GUARANTEE {
            fixed.extend(wrong_version_is_remembered(guarantees));
            fixed.extend(similar_keys_are_confused(guarantees));
        }
    }
    let histories = client_history(overlapping_system(&[Kind::AP]));
    let generated = with_sessions(histories, select(combinations));

    let verdict = property.cases(160).forall(generated, same_responses);
    verdict.and_then(|| property.every(fixed, same_responses))
}

/// R9, R4, R5: a session refuses only what the system or a guarantee forbids, and a refused
/// operation has no effect.
pub fn session_refuses_only_forbidden_operations(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = client_history(overlapping_system(&[Kind::CP, Kind::CP, Kind::CP, Kind::CA]));
    let generated = with_sessions(histories, select(combinations_with(NO_GUARANTEE)));
    property.forall(generated, |case| compare(case, reports_the_quorum_first))
}

/// Returns whether a session write reports a missing quorum where the reference reports a broken
/// guarantee. A write that lacks both may report either.
fn reports_the_quorum_first(actual: &Response, expected: &Response) -> bool {
    let Response::session_write(Err(Refusal::QuorumNotMet { needed, got })) = actual else {
        return false;
    };
    got < needed && *expected == Response::session_write(Err(Refusal::PartitionUnavailable))
}
