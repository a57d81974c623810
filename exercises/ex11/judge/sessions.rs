//! Sessions: a client that moves about, and what it may rely on.

use ex11_protocol::{Kind, Level, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{Case, LEVELS, fitted, key, network, system, writes};

/// Whether each guarantee is wanted: own writes, monotonic reads, monotonic writes.
type Wanted = BoxedStrategy<(bool, bool, bool)>;

/// Some of the guarantees.
fn some() -> Wanted {
    any::<(bool, bool, bool)>().boxed()
}

/// A client with a session, which reads at some of these levels, beside one without.
fn clients(kind: Kind, wanted: Wanted, levels: &'static [Level]) -> impl Strategy<Value = Vec<Step>> {
    let begin = wanted.prop_map(|(own, reads, writes)| session(0, own, reads, writes));
    let step = prop_oneof![
        2 => network(),
        1 => writes(),
        2 => (key(), 0..1000_u64).prop_map(|(key, value)| session_write(0, key, value)),
        3 => (key(), select(levels)).prop_map(|(key, level)| session_read(0, key, level)),
    ];
    (system(kind), begin, vec(step, 3..20))
        .prop_map(|(first, begin, steps)| fitted([vec![first, begin], steps].concat()))
}

/// Systems that answer everything, so that what is refused is refused by the session.
fn answering(wanted: Wanted) -> impl Strategy<Value = Vec<Step>> {
    clients(Kind::AP, wanted, &[Level::Eventual])
}

/// R9: a session never reads less than it wrote.
pub fn sessions_read_their_own_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(answering(Just((true, false, false)).boxed()), matches_reference)
}

/// R9: a session never reads less than it read before.
pub fn session_reads_are_monotonic(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(answering(Just((false, true, false)).boxed()), matches_reference)
}

/// R9: a session writes only where its earlier writes are known.
pub fn session_writes_are_monotonic(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(answering(Just((false, false, true)).boxed()), matches_reference)
}

/// R9: a guarantee that was not asked for refuses nothing, and those that were hold together.
pub fn guarantees_are_independent(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(answering(some()), matches_reference)
}

/// R4, R5, R9: a session on a CP system refuses what the system refuses and what a guarantee forbids, and a refused write binds it
/// to nothing.
pub fn sessions_refuse_no_more_than_a_cp_system(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(clients(Kind::CP, some(), &LEVELS), refused_alike)
}

/// Where a quorum is missing and a guarantee too, either may be named.
fn refused_alike(case: &Case<'_>) -> Result<(), Violation> {
    for ((at, _, seen), right) in case.steps().zip(case.expected()) {
        let agrees = match (seen, right) {
            (Response::session_write(Err(_)), Response::session_write(Err(_))) => true,
            (seen, right) => seen == right,
        };
        if !agrees {
            return Err(Violation::at(
                at,
                "the answer differs, and not only in how a write is refused",
            ));
        }
    }
    Ok(())
}
