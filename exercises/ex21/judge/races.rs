//! Concurrent calls. The statement promises no atomicity, so these checks are about invariants.

use ex21_protocol::{Copies, LeaderOp, Mode, Outcome, RegionOp, Resolver, Response, RingOp, Script, Step, WriteResult};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::prelude::*;
use runner::schedule::Schedule;

use crate::judge::generators::{Quorums, any_key, any_mode, on_cluster, short_wait, some_lags};
use crate::judge::handoff::PAIR;
use crate::judge::leaderless_model::require_reads;
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{keeps_confirmed_writes, require_writes};
use crate::judge::{Case, check_generated};

/// R21, R3: concurrent calls on a single-leader cluster finish, leave at most one leader, and lose
/// no confirmed write on any node.
pub fn concurrent_calls_keep_one_leader_and_equal_copies(property: &mut PropertyRunner<Script>) -> Verdict {
    use LeaderOp::{Elect, Join, Read, Remove, Write};

    let scripts = vec![
        race_with_a_leader(Mode::Asynchronous, Write(1), Write(2)),
        race_with_a_leader(Mode::Synchronous, Write(1), Write(2)),
        race_with_a_leader(Mode::Asynchronous, Write(1), Join(3)),
        race_with_a_leader(Mode::SemiSynchronous(1), Write(1), Elect),
        race_with_a_leader(Mode::Synchronous, Write(1), Remove(2)),
        race_with_a_leader(Mode::Asynchronous, Write(1), Read),
        race_with_an_election(Elect),
        race_with_an_election(Join(3)),
        race_with_an_election(Remove(2)),
    ];

    // Writes that wait at the same time must not take each other's acknowledgements.
    let steps = prop_oneof![
        3 => (2..=4_u16).prop_map(put_overlapping),
        1 => any_key().prop_map(put),
        1 => short_wait(),
    ];
    let overlapping_writes = on_cluster(any_mode(), some_lags(2..5), steps, 4);
    let ending = [wait(2 * LONG), copies(KEY), copies(OTHER_KEY), replica_sizes()];

    property
        .races(scripts, converges_on_a_last_write)
        .and_then(|| check_generated(property.cases(32), overlapping_writes, &ending, keeps_confirmed_writes))
        .and_then(|| require_writes(property))
}

/// Returns a script in which two calls race on a cluster that has a leader.
fn race_with_a_leader(mode: Mode, first: LeaderOp, second: LeaderOp) -> Vec<Step> {
    let race = race_leader(first, second, Schedule::default());
    on_written_cluster(mode, &[race, leaders()])
}

/// Returns a script in which a call races with the election that follows the leader's removal.
fn race_with_an_election(call: LeaderOp) -> Vec<Step> {
    let race = race_leader(LeaderOp::Elect, call, Schedule::default());
    on_written_cluster(
        Mode::Synchronous,
        &[remove_node(FIRST_LEADER), race, leaders(), elect()],
    )
}

/// Returns a script that runs `steps` once three nodes hold a first write. The script then lets the
/// followers catch up, and looks at every node.
fn on_written_cluster(mode: Mode, steps: &[Step]) -> Vec<Step> {
    let cluster = single_leader(mode, vec![TINY, 2 * TINY]);
    let setup = [cluster, with_value(put(KEY), "v1"), wait(20 * TINY)];
    let ending = [wait(200 * TINY), replica_sizes(), copies(KEY)];
    [&setup, steps, &ending].concat()
}

/// R21, R11: a write that is concurrent with `replicate` or another write is not lost, and the next
/// replication leaves all leaders with the same data.
pub fn concurrent_replication_loses_no_write(property: &mut PropertyRunner<Script>) -> Verdict {
    use RegionOp::{Join, Replicate, Write};

    let race = |first, second| {
        vec![
            multi_leader(Resolver::LastWrite, 2),
            with_value(put_at(0, KEY), "v1"),
            race_regions(first, second, Schedule::default()),
            replicate(),
            leader_sizes(),
            leader_copies(KEY),
        ]
    };
    let scripts = vec![
        race(Write { leader: 0, value: 1 }, Replicate),
        race(Write { leader: 1, value: 1 }, Replicate),
        race(Write { leader: 0, value: 1 }, Write { leader: 0, value: 2 }),
        race(Replicate, Replicate),
        race(Replicate, Join(2)),
    ];
    property.races(scripts, converges_on_a_last_write)
}

/// R21, R15: concurrent calls on a leaderless cluster finish, and leave the last accepted write on
/// `W` nodes.
pub fn concurrent_calls_keep_a_write_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    use RingOp::{AntiEntropy, Read, Recover, Write};

    let write = |value| with_value(store(KEY), value);
    // With W = N, one node that goes back to an older value breaks the quorum.
    let healthy = [PAIR.full_ring(), write("v1")];
    let with_a_hint = [PAIR.full_ring(), leave(1), write("v1")];
    let with_a_stale_node = [
        Quorums::TWO_OF_THREE.full_ring(),
        write("v1"),
        leave(2),
        write("v2"),
        recover(2),
        leave(0),
    ];

    let race = |setup: &[Step], first, second| {
        let mut script = setup.to_vec();
        script.push(race_ring(first, second, Schedule::default()));
        script.extend([recover_all(), load(UNUSED_KEY), ring_copies(KEY)]);
        script
    };
    let scripts = vec![
        race(&healthy, Write(1), Write(2)),
        race(&with_a_hint, Write(1), Recover(1)),
        race(&with_a_stale_node, Write(1), Read),
        race(&with_a_stale_node, Write(1), AntiEntropy),
        race(&healthy, AntiEntropy, AntiEntropy),
    ];
    property
        .races(scripts, converges_on_a_last_write)
        .and_then(|| require_reads(property))
}

/// Checks that a race leaves at most one leader, and that the nodes end up with one of the last
/// accepted writes of [`KEY`]. The effect of a rejected write is unspecified, so the check ends there.
fn converges_on_a_last_write(case: &Case<'_>) -> Result<(), Violation> {
    let mut last_writes: Vec<&String> = Vec::new();
    let mut required_copies = 0;

    for (at, step, response) in case.steps() {
        if has_rejected_write(response) {
            return Ok(());
        }

        match (step, response) {
            (Step::put { value, .. } | Step::put_at { value, .. } | Step::store { value, .. }, _) => {
                last_writes = vec![value];
            }
            (_, Response::race_leader(raced) | Response::race_regions(raced) | Response::race_ring(raced)) => {
                let racing_writes = written_values(&raced.results);
                check_reads(at, &raced.results, &[&last_writes[..], &racing_writes].concat())?;
                if !racing_writes.is_empty() {
                    last_writes = racing_writes;
                }
            }
            (_, Response::leaders(marked)) if marked.len() > 1 => {
                let violation = Violation::new(at, "at most one leader", format!("{marked:?}"));
                return Err(violation.rule("R21: concurrent calls leave at most one node with `is_leader`."));
            }
            (Step::ring { w, .. }, _) => required_copies = usize::from(*w),
            // In a cluster with leaders, every node must hold the write.
            (_, Response::replica_sizes(nodes) | Response::leader_sizes(nodes)) => required_copies = nodes.len().max(1),
            (_, Response::copies(copies) | Response::leader_copies(copies) | Response::ring_copies(copies)) => {
                check_agreement(at, copies, &last_writes, required_copies)?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns whether `response` shows a write that was not accepted, alone or in a race.
fn has_rejected_write(response: &Response) -> bool {
    match response {
        Response::put(result) | Response::put_at(result) | Response::store(result) => {
            *result != Some(WriteResult::Accepted)
        }
        Response::race_leader(raced) | Response::race_regions(raced) | Response::race_ring(raced) => {
            raced.results.contains(&Outcome::Rejected)
        }
        _ => false,
    }
}

/// Returns the values of the accepted writes among `outcomes`.
fn written_values(outcomes: &[Outcome]) -> Vec<&String> {
    let mut values = Vec::new();
    for outcome in outcomes {
        if let Outcome::Wrote(value) = outcome {
            values.push(value);
        }
    }
    values
}

/// Checks that each value that was read in a race is one of the `allowed` values.
fn check_reads(at: usize, outcomes: &[Outcome], allowed: &[&String]) -> Result<(), Violation> {
    for outcome in outcomes {
        if let Outcome::Read(Some(value)) = outcome
            && !allowed.contains(&value)
        {
            return Err(Violation::new(
                at,
                format!("a read of one of {allowed:?}"),
                format!("{value:?}"),
            ));
        }
    }
    Ok(())
}

/// Checks that one of the `last_writes` is on at least `required` nodes.
fn check_agreement(at: usize, copies: &Copies, last_writes: &[&String], required: usize) -> Result<(), Violation> {
    for write in last_writes {
        let holders = copies.values().filter(|copy| copy == write).count();
        if holders >= required {
            return Ok(());
        }
    }

    let expected = format!("{required} nodes hold the same value, one of the last writes {last_writes:?}");
    let violation = Violation::new(at, expected, format!("by node: {copies:?}"));
    Err(violation.rule("R21: after concurrent calls, the nodes hold the same last write."))
}
