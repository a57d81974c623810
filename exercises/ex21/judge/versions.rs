//! Versions, the order of writes, and reads from the leader.

use std::collections::BTreeMap;

use ex21_protocol::{Mode, Response, Script, Step, WriteResult};
use judge::{Progress, PropertyRunner, Verdict, Violation, with_suffix};
use proptest::prelude::*;

use crate::judge::modes::{any_mode, some_lags};
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{keeps_confirmed_writes, require_writes};
use crate::judge::{Case, LONG, after};

/// Checks that each accepted write increases the largest version of its key.
pub fn versions_increase(case: &Case<'_>) -> Result<(), Violation> {
    // For each key, the version seen last, and whether a write was accepted since.
    let mut keys: BTreeMap<u16, (Option<u64>, bool)> = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        let (key, version) = match (step, seen) {
            (Step::put { key, .. }, Response::put(Some(WriteResult::Accepted)))
            | (Step::store { key, .. }, Response::store(Some(WriteResult::Accepted))) => {
                keys.entry(*key).or_default().1 = true;
                continue;
            }
            (Step::version { key }, Response::version(version))
            | (Step::held_version { key }, Response::held_version(version)) => (*key, *version),
            _ => continue,
        };
        let (before, is_written) = keys.entry(key).or_default();
        if *is_written && version <= *before {
            let expected = before.map_or("a version".into(), |before| format!("a version greater than {before}"));
            return Err(Violation::new(at, expected, format!("{version:?}")));
        }
        (*before, *is_written) = (version, false);
    }
    Ok(())
}

/// Returns the requirement that the write in `script` leaves a version on some node.
pub fn stores_a_version(script: &[Step]) -> Progress<'static, Script> {
    Progress::new(script, "no node has a version of the key", |seen| {
        matches!(seen, Response::version(Some(_)) | Response::held_version(Some(_)))
    })
}

/// R3: each write of a key has a larger version than the one before.
pub fn leader_write_increases_the_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = unusual_writes(
        &[single_leader(Mode::Asynchronous, vec![FAST]), put_keys(ALMOST_A_BYTE)],
        put,
        &[],
        version,
    );
    let key = || 0..2_u16;
    let steps = prop_oneof![1 => key().prop_map(put), 1 => key().prop_map(version)];
    let beginning = vec![single_leader(Mode::Synchronous, vec![FAST])];
    let verdict = property
        .cases(48)
        .forall(numbered(after(beginning, steps, 12)), versions_increase)
        .and_then(|| property.every(numbered_list(fixed), versions_increase));

    let script = [single_leader(Mode::Synchronous, vec![FAST]), put(KEY), version(KEY)];
    property.require_progress(verdict, stores_a_version(&script))
}

/// R3: a delayed write does not replace a newer one.
pub fn delayed_write_does_not_overwrite_a_newer_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [
        vec![put(KEY)],
        vec![put(KEY), put(OTHER_KEY), join(2, SLOW), set_lag(2, 0)],
    ]
    .map(|writes| {
        [
            vec![single_leader(Mode::Asynchronous, vec![SLOW])],
            writes,
            vec![set_lag(1, 0), put(KEY), wait(LONG), copies(KEY), copies(OTHER_KEY)],
        ]
        .concat()
    });
    let steps = prop_oneof![
        3 => Just(put(KEY)),
        2 => (1..3_u16, 0..10_u32).prop_map(|(node, lag)| set_lag(node, 25 + 50 * lag)),
        1 => (1..4_u32).prop_map(|some| wait(50 * some)),
    ];
    let beginning = vec![single_leader(Mode::Asynchronous, vec![SLOW, FAST]), put(KEY)];
    property
        .cases(64)
        .forall(
            with_suffix(numbered(after(beginning, steps, 10)), &[wait(LONG), copies(KEY)]),
            keeps_confirmed_writes,
        )
        .and_then(|| property.every(numbered_list(fixed.into()), keeps_confirmed_writes))
        .and_then(|| require_writes(property))
}

/// R8: `read_from_leader` returns the last accepted write of the key.
pub fn read_from_leader_returns_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = [single_leader(Mode::Asynchronous, vec![FAST]), put_keys(ALMOST_A_BYTE)];
    let fixed = unusual_writes(&setup, put, &[], get);
    let key = || 0..3_u16;
    let steps = prop_oneof![1 => key().prop_map(put), 1 => key().prop_map(get)];
    let script = (any_mode(), some_lags(2..4)).prop_flat_map(move |(mode, lags)| {
        let steps = steps.clone();
        after(vec![single_leader(mode, lags)], steps, 12)
    });
    property
        .cases(64)
        .forall(numbered(script), keeps_confirmed_writes)
        .and_then(|| property.every(numbered_list(fixed), keeps_confirmed_writes))
        .and_then(|| require_writes(property))
}
