//! Checks of session guarantees.

use ex11_protocol::{Kind, Level, Refusal, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::fixed::{long_session, stale_replicas, three_nodes};
use crate::judge::safety::{check_all, check_each, is_safe, observe};
use crate::judge::{LEVELS, compare, fit_to_cluster, key, network, same_responses, system, value, writes};

/// The number of scripts of [`stale_replicas`] before those with similar or many keys.
const BASIC_HISTORIES: usize = 9;
/// The number of steps from which a script of [`stale_replicas`] is long.
const LONG_SCRIPT: usize = 30;

/// Read your writes, monotonic reads and monotonic writes.
type Guarantees = (bool, bool, bool);

/// Generates operations of two sessions and of a client without a session.
fn clients(kinds: &'static [Kind], guarantees: BoxedStrategy<Guarantees>) -> impl Strategy<Value = Vec<Step>> {
    let begin = guarantees.prop_map(|(own, reads, writes)| [0, 1].map(|s| session(s, own, reads, writes)));
    let slot = || select(&[0, 0, 0, 0, 1][..]);
    let step = prop_oneof![
        2 => network(),
        1 => writes(),
        2 => (slot(), key(), value()).prop_map(|(s, key, value)| session_write(s, key, value)),
        3 => (slot(), key(), select(&LEVELS[..])).prop_map(|(s, key, level)| session_read(s, key, level)),
    ];
    (system(kinds), begin, vec(step, 3..24))
        .prop_map(|(first, begin, steps)| fit_to_cluster([vec![first], begin.to_vec(), steps].concat()))
}

/// Checks that sessions keep `guarantees`, alone and together with the others.
fn check_guarantees(property: &mut PropertyRunner<Script>, guarantees: Guarantees) -> Verdict {
    let (own, reads, writes) = guarantees;
    let more = any::<Guarantees>().prop_map(move |more| (own || more.0, reads || more.1, writes || more.2));
    let scripts = clients(
        &[Kind::AP, Kind::AP, Kind::AP, Kind::CP],
        prop_oneof![Just(guarantees), more].boxed(),
    );
    let mut fixed = stale_replicas(guarantees);
    fixed.extend(stale_replicas((true, true, true)).into_iter().take(BASIC_HISTORIES));
    let verdict = check_all(property.cases(192), scripts.prop_map(observe))
        .and_then(|| check_each(property, fixed))
        .and_then(|| property.burst(&observe(long_session(guarantees)), is_safe));
    let healthy = [
        three_nodes(Kind::AP),
        session(0, own, reads, writes),
        session_write(0, "x".into(), vec![1]),
        session_read(0, "x".into(), Level::Session),
    ];
    let progress = Progress::new(
        &healthy,
        "the session cannot write a value and read it back",
        |response| matches!(response, Response::session_read(Ok(Some(_)))),
    );
    property.require_progress(verdict, progress)
}

/// R9: with `read_your_writes`, a read never misses the session's last write of that key.
pub fn sessions_read_their_own_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    check_guarantees(property, (true, false, false))
}

/// R9: with `monotonic_reads`, a read is never older than an earlier read of that key.
pub fn session_reads_are_monotonic(property: &mut PropertyRunner<Script>) -> Verdict {
    check_guarantees(property, (false, true, false))
}

/// R9: with `monotonic_writes`, no write is made while the reachable nodes miss an earlier write of
/// the session.
pub fn session_writes_are_monotonic(property: &mut PropertyRunner<Script>) -> Verdict {
    check_guarantees(property, (false, false, true))
}

/// R9: a session enforces all the requested guarantees and no others.
pub fn session_enforces_only_the_requested_guarantees(property: &mut PropertyRunner<Script>) -> Verdict {
    let combinations = [
        (true, false, false),
        (false, true, false),
        (false, false, true),
        (true, true, false),
        (true, false, true),
        (false, true, true),
        (true, true, true),
    ];
    let short = combinations
        .into_iter()
        .flat_map(stale_replicas)
        .filter(|script| script.len() < LONG_SCRIPT);
    property
        .cases(160)
        .forall(clients(&[Kind::AP], any::<Guarantees>().boxed()), same_responses)
        .and_then(|| property.every(short, same_responses))
}

/// R9, R4, R5: a session refuses only what the system or a guarantee forbids, and a refused
/// operation has no effect.
pub fn session_refuses_only_forbidden_operations(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = clients(&[Kind::CP, Kind::CP, Kind::CP, Kind::CA], any::<Guarantees>().boxed());
    // A write that lacks both a guarantee and a quorum may report either.
    property.forall(scripts, |case| {
        compare(case, |actual, expected| match actual {
            Response::session_write(Err(Refusal::QuorumNotMet { needed, got })) => {
                got < needed && *expected == Response::session_write(Err(Refusal::PartitionUnavailable))
            }
            _ => false,
        })
    })
}
