//! The order of writes, which versions keep, and what the leader reads.

use std::collections::BTreeMap;

use ex21_protocol::{Answer, Mode, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

use crate::judge::modes::{any_mode, are_enough, matches_if_enough_followers, some_lags};
use crate::judge::{Case, LONG, after};

/// The largest version of a key is larger than before as soon as the key was written again.
pub fn versions_increase(case: &Case<'_>) -> Result<(), Violation> {
    // For each key, the version seen last, and whether a write was accepted since.
    let mut keys: BTreeMap<u8, (Option<u64>, bool)> = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        let (key, version) = match (step, seen) {
            (Step::put { key }, Response::put(Some(Answer::Accepted)))
            | (Step::store { key }, Response::store(Some(Answer::Accepted))) => {
                keys.entry(*key).or_default().1 = true;
                continue;
            }
            (Step::version { key }, Response::version(version))
            | (Step::held_version { key }, Response::held_version(version)) => (*key, *version),
            _ => continue,
        };
        let (before, is_written) = keys.entry(key).or_default();
        if *is_written && version <= *before {
            let text = format!("it was written again, so its version must be larger than {before:?}");
            return Err(Violation::at(at, text));
        }
        (*before, *is_written) = (version, false);
    }
    Ok(())
}

/// R3: each write of a key has a larger version than the one before.
pub fn versions_grow_with_each_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || 0..2_u8;
    let steps = prop_oneof![1 => key().prop_map(put), 1 => key().prop_map(version)];
    let beginning = vec![lead(Mode::Synchronous, vec![25])];
    property
        .cases(48)
        .forall(after(beginning, steps, 12), versions_increase)
}

/// R3: a write that arrives late, since the lag was longer when it was sent, does not replace a newer one.
pub fn a_late_write_replaces_nothing_newer(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => Just(put(0)),
        2 => (1..3_u8, 0..10_u16).prop_map(|(node, lag)| set_lag(node, 25 + 50 * lag)),
        1 => (1..4_u32).prop_map(|some| wait(50 * some)),
    ];
    let beginning = vec![lead(Mode::Asynchronous, vec![525, 25]), put(0)];
    property
        .cases(64)
        .forall_then(after(beginning, steps, 10), &[wait(LONG), copies(0)], matches_reference)
}

/// R8: the leader reads the last write at once, whatever followers have.
pub fn the_leader_reads_what_was_written(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || 0..3_u8;
    let steps = prop_oneof![1 => key().prop_map(put), 1 => key().prop_map(get)];
    let script = (any_mode(), some_lags(2..4)).prop_flat_map(move |(mode, lags)| {
        let steps = steps.clone();
        after(vec![lead(mode, lags)], steps, 12)
    });
    property.cases(64).forall(script, matches_if_enough_followers)
}

/// R3, R21: when tasks write to a key at the same time, one of the writes is the last one, and in the end every node has it.
pub fn writes_at_the_same_time_leave_equal_copies(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any_mode(), 2..5_u8, 40..80_u8)
        .prop_map(|(mode, tasks, times)| vec![lead(mode, vec![25, 75]), put_together(0, tasks, times)]);
    // Some hundred writes may take their lag one after another.
    let ending = [wait(5 * LONG), copies(0)];
    property.cases(8).forall_then(script, &ending, equal_copies)
}

/// All writes at the same time are accepted, and in the end all nodes hold the same one.
pub fn equal_copies(case: &Case<'_>) -> Result<(), Violation> {
    if !are_enough(case) {
        return Ok(());
    }
    let expected = case.expected();
    for (at, _, seen) in case.steps() {
        match (seen, &expected[at]) {
            (Response::put_together(accepted), Response::put_together(sent))
            | (Response::store_together(accepted), Response::store_together(sent))
                if accepted != sent =>
            {
                return Err(Violation::at(at, format!("all {sent} writes must be accepted")));
            }
            (Response::copies(copies), Response::copies(others)) | (Response::held(copies), Response::held(others)) => {
                let mut values = copies.values();
                let first = values.next();
                if !copies.keys().eq(others.keys()) || values.any(|value| Some(value) != first) {
                    return Err(Violation::at(
                        at,
                        "every node must hold the last write, whichever it is",
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
