//! Checks of the extensions. Each partition heals before the next, so the nodes of one side agree
//! and each call has one right result.

use ex11_protocol::{Guarantees, Kind, Level, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{after_each_healing, any_key, default_system, history, strong_cp_system, write_or_read};
use crate::judge::{Case, WEAKEST_AND_STRONGEST};

/// Compares with the reference until a partition follows another without healing. Shrinking can
/// produce such a script, whose results the statement leaves open.
fn matches_while_sides_are_known(case: &Case<'_>) -> Result<(), Violation> {
    let Err(violation) = matches_reference(case) else {
        return Ok(());
    };

    let mut is_partitioned = false;
    for (_, step, _) in case.steps().take(violation.step) {
        match step {
            Step::partition { .. } if is_partitioned => return Ok(()),
            Step::partition { .. } => is_partitioned = true,
            Step::heal {} => is_partitioned = false,
            _ => {}
        }
    }
    Err(violation)
}

/// R9: a CP side serves its last write, and refuses exactly the writes below `w` and strong reads
/// below `r` nodes.
pub fn cp_minorities_serve_weak_reads_only(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = history(strong_cp_system(), |n| write_or_read(n, &WEAKEST_AND_STRONGEST));
    let scripts = histories.prop_map(|script| after_each_healing(script, &[survey]));
    property.forall(scripts, matches_while_sides_are_known)
}

/// R9: in an AP system, `write` succeeds, and `read` returns the last write that has reached its
/// side.
pub fn the_last_write_wins(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = history(default_system(Kind::AP), |n| write_or_read(n, &[Level::Eventual]));
    property.forall(histories, matches_while_sides_are_known)
}

/// R10: `pacelc` gives `PC` for CP and `PA` for AP, then `EC` if `w + r > n` and `EL` otherwise.
pub fn pacelc_follows_from_cap_class_and_quorums(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for kind in [Kind::CP, Kind::AP] {
        for n in 1..=5 {
            for w in 1..=n {
                scripts.extend((1..=n).map(|r| vec![simulate(kind, n, w, r), pacelc()]));
            }
        }
    }
    property.every(scripts, matches_reference)
}

/// Generates a call of the session or of another client, which reads at one of the `levels`.
fn client_call(n: u32, levels: &'static [Level]) -> BoxedStrategy<Step> {
    prop_oneof![
        2 => write_or_read(n, levels),
        2 => (1..=n, any_key()).prop_map(|(node, key)| session_write(node, key, 0)),
        3 => (1..=n, any_key(), select(levels)).prop_map(|(node, key, level)| session_read(node, key, level)),
    ]
    .boxed()
}

/// Helper: compares sessions that have the generated `guarantees` with the reference's.
fn check_sessions(property: &mut PropertyRunner<Script>, guarantees: impl Strategy<Value = Guarantees>) -> Verdict {
    let histories = prop_oneof![
        history(default_system(Kind::AP), |n| client_call(n, &[Level::Eventual])),
        history(strong_cp_system(), |n| client_call(n, &WEAKEST_AND_STRONGEST)),
    ];
    let scripts = (histories, guarantees).prop_map(|(mut script, guarantees)| {
        script.insert(1, new_session(guarantees));
        script
    });
    property.forall(scripts, matches_while_sides_are_known)
}

/// R11: a session answers like the simulator of R9, but refuses a read older than its own last
/// write of the key.
pub fn sessions_read_their_own_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let guarantees = Guarantees {
        read_your_writes: true,
        ..Guarantees::default()
    };
    check_sessions(property, Just(guarantees))
}

/// R11: a session answers like the simulator of R9, but refuses a read older than its earlier reads
/// of the key.
pub fn session_reads_are_monotonic(property: &mut PropertyRunner<Script>) -> Verdict {
    let guarantees = Guarantees {
        monotonic_reads: true,
        ..Guarantees::default()
    };
    check_sessions(property, Just(guarantees))
}

/// R11: a session answers like the simulator of R9, but refuses to write on a side that lacks its
/// earlier writes.
pub fn session_writes_are_monotonic(property: &mut PropertyRunner<Script>) -> Verdict {
    let guarantees = Guarantees {
        monotonic_writes: true,
        ..Guarantees::default()
    };
    check_sessions(property, Just(guarantees))
}

/// R11: a session answers like the simulator of R9, but refuses the calls that break a requested
/// guarantee.
pub fn session_enforces_only_the_requested_guarantees(property: &mut PropertyRunner<Script>) -> Verdict {
    let guarantees = any::<[bool; 3]>().prop_map(|[read_your_writes, monotonic_reads, monotonic_writes]| Guarantees {
        read_your_writes,
        monotonic_reads,
        monotonic_writes,
    });
    check_sessions(property, guarantees)
}
