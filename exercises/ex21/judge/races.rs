//! Pairs of concurrent calls. The statement promises no atomicity, so these check invariants.

use ex21_protocol::{LeaderOp, Mode, Outcome, RegionOp, Resolver, Response, RingOp, Script, Step, WriteResult};
use judge::{PropertyRunner, Verdict, Violation};
use runner::schedule::Schedule;

use crate::judge::leaderless_model::require_reads;
use crate::judge::scripts::*;
use crate::judge::single_leader_model::require_writes;
use crate::judge::{Case, UNUSED};

/// R21, R3: concurrent calls on a single-leader cluster finish, leave at most one leader, and lose
/// no confirmed write on any node.
pub fn concurrent_calls_keep_one_leader_and_equal_copies(property: &mut PropertyRunner<Script>) -> Verdict {
    use LeaderOp::{Elect, Join, Read, Remove, Write};
    let (none, one, all) = (Mode::Asynchronous, Mode::SemiSynchronous(1), Mode::Synchronous);
    let setup = |mode| vec![single_leader(mode, vec![5, 10]), with(put(KEY), "v1"), wait(100)];
    let race = |a, b| race_leader(a, b, Schedule::default());
    let ending = [wait(1_000), replica_sizes(), copies(KEY)];
    let with_leader = [
        (none, Write(1), Write(2)),
        (all, Write(1), Write(2)),
        (none, Write(1), Join(3)),
        (one, Write(1), Elect),
        (all, Write(1), Remove(2)),
        (none, Write(1), Read),
    ]
    .map(|(mode, a, b)| [&setup(mode)[..], &[race(a, b), leaders()], &ending].concat());
    let without_leader = [Elect, Join(3), Remove(2)].map(|other| {
        let middle = [remove_node(FIRST_LEADER), race(Elect, other), leaders(), elect()];
        [&setup(all)[..], &middle, &ending].concat()
    });
    property
        .races([&with_leader[..], &without_leader].concat(), converges_on_a_last_write)
        .and_then(|| require_writes(property))
}

/// R21, R11: a write that is concurrent with `replicate` or another write is not lost, and the next
/// replication leaves all leaders with the same data.
pub fn concurrent_replication_loses_no_write(property: &mut PropertyRunner<Script>) -> Verdict {
    use RegionOp::{Join, Replicate, Write};
    let script = |(a, b)| {
        vec![
            regions(Resolver::LastWrite, 2),
            with(put_at(0, KEY), "v1"),
            race_regions(a, b, Schedule::default()),
            replicate(),
            leader_sizes(),
            views(KEY),
        ]
    };
    let pairs = [
        (Write(0, 1), Replicate),
        (Write(1, 1), Replicate),
        (Write(0, 1), Write(0, 2)),
        (Replicate, Replicate),
        (Replicate, Join(2)),
    ];
    property.races(pairs.map(script).into(), converges_on_a_last_write)
}

/// R21, R15: concurrent calls on a leaderless cluster finish, and leave the last accepted write on
/// `W` nodes.
pub fn concurrent_calls_keep_a_write_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    use RingOp::{Read, Recover, Repair, Write};
    let write = |value| with(store(KEY), value);
    // With W = N, one node that goes back to an older value breaks the quorum.
    let healthy = [ring(N(2), R(1), W(2), Present(2)), write("v1")];
    let hinted = [ring(N(2), R(1), W(2), Present(2)), leave(1), write("v1")];
    let stale = [
        ring(N(3), R(2), W(2), Present(3)),
        write("v1"),
        leave(2),
        write("v2"),
        recover(2),
        leave(0),
    ];
    let script = |(setup, a, b): (&[Step], _, _)| {
        let ending = [set_unavailable(Vec::new()), load(UNUSED), held(KEY)];
        [setup, &[race_ring(a, b, Schedule::default())], &ending].concat()
    };
    let cases = [
        (&healthy[..], Write(1), Write(2)),
        (&hinted[..], Write(1), Recover(1)),
        (&stale[..], Write(1), Read),
        (&stale[..], Write(1), Repair),
        (&healthy[..], Repair, Repair),
    ];
    property
        .races(cases.map(script).into(), converges_on_a_last_write)
        .and_then(|| require_reads(property))
}

/// Checks that the nodes end up with one of the last accepted writes of `k0`.
fn converges_on_a_last_write(case: &Case<'_>) -> Result<(), Violation> {
    let (mut allowed, mut required) = (Vec::new(), 0);
    for (at, step, response) in case.steps() {
        match (step, response) {
            (
                Step::put { value, .. } | Step::put_at { value, .. } | Step::store { value, .. },
                Response::put(answer) | Response::put_at(answer) | Response::store(answer),
            ) => {
                if *answer != Some(WriteResult::Accepted) {
                    return Ok(());
                }
                allowed = vec![value];
            }
            (_, Response::race_leader(raced) | Response::race_regions(raced) | Response::race_ring(raced)) => {
                let mut written = Vec::new();
                for outcome in &raced.results {
                    match outcome {
                        Outcome::Wrote(value) => written.push(value),
                        // The effect of a rejected write is unspecified.
                        Outcome::Rejected => return Ok(()),
                        Outcome::Read(_) | Outcome::Done => {}
                    }
                }
                for outcome in &raced.results {
                    if let Outcome::Read(Some(value)) = outcome
                        && !allowed.contains(&value)
                        && !written.contains(&value)
                    {
                        let expected = format!("a read of one of {:?}", [allowed, written].concat());
                        return Err(Violation::new(at, expected, format!("{value:?}")));
                    }
                }
                if !written.is_empty() {
                    allowed = written;
                }
            }
            (_, Response::leaders(marked)) if marked.len() > 1 => {
                let violation = Violation::new(at, "at most one leader", format!("{marked:?}"));
                return Err(violation.rule("R21: concurrent calls leave at most one node with `is_leader`."));
            }
            (Step::ring { w, .. }, _) => required = usize::from(*w),
            (_, Response::replica_sizes(sizes) | Response::leader_sizes(sizes)) => required = sizes.len().max(1),
            (_, Response::copies(copies) | Response::views(copies) | Response::held(copies)) => {
                let count = |value: &String| copies.values().filter(|copy| *copy == value).count();
                if allowed.iter().all(|value| count(value) < required) {
                    let expected = format!("{required} nodes hold the same value, one of the last writes {allowed:?}");
                    let violation = Violation::new(at, expected, format!("by node: {copies:?}"));
                    return Err(violation.rule("R21: after concurrent calls, the nodes hold the same last write."));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
