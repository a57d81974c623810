//! Versions, the order of writes, and reads from the leader.

use std::collections::{BTreeMap, BTreeSet};

use ex21_protocol::{Mode, Response, Script, Slot, Step, WriteResult};
use judge::{Progress, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::generators::{
    Quorums, after, any_key, any_mode, lag_below, on_cluster, short_wait, some_lags, with_outages,
};
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{keeps_confirmed_writes, require_writes};
use crate::judge::{Case, TIME_PASSES, check_fixed, check_generated};

/// R3: each write of a key has a larger version than the one before.
pub fn leader_write_increases_the_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let cluster = || single_leader(Mode::Synchronous, vec![FAST]);
    let steps = prop_oneof![any_key().prop_map(put), any_key().prop_map(version)];
    let generated = after(vec![cluster()], steps, 12);

    let setup = [single_leader(Mode::Asynchronous, vec![FAST]), put_keys(ALMOST_A_BYTE)];
    let version_wraps_or_stays = unusual_writes(&setup, put, &[], version);

    let verdict = check_generated(property.cases(48), generated, &[], versions_increase)
        .and_then(|| check_fixed(property, version_wraps_or_stays, versions_increase));
    property.require_progress(verdict, stores_a_version(&[cluster(), put(KEY), version(KEY)]))
}

/// R15: each write of a key has a greater version than all earlier ones, even those on unavailable
/// nodes.
pub fn leaderless_write_increases_the_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => Just(store(KEY)), 1 => Just(ring_version(KEY))];
    let generated = with_outages(Quorums::TWO_OF_THREE, 2, steps);

    let setup = [ring(N(1), R(1), W(1), Present(1)), store_keys(ALMOST_A_BYTE)];
    let mut fixed = unusual_writes(&setup, store, &[], ring_version);
    let new_node_restarts_the_versions = vec![
        ring(N(3), R(3), W(1), Present(2)),
        leave(1),
        store(KEY),
        store(KEY),
        ring_version(KEY),
        set_unavailable(vec![0, 1]),
        store(KEY),
        join_ring(2),
        store(KEY),
        ring_version(KEY),
    ];
    fixed.push(new_node_restarts_the_versions);

    let verdict = check_generated(property.cases(64), generated, &[ring_version(KEY)], versions_increase)
        .and_then(|| check_fixed(property, fixed, versions_increase));

    let one_write = [Quorums::TWO_OF_THREE.full_ring(), store(KEY), ring_version(KEY)];
    property.require_progress(verdict, stores_a_version(&one_write))
}

/// R3: a delayed write does not replace a newer one.
pub fn delayed_write_does_not_overwrite_a_newer_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let cluster = |lags| single_leader(Mode::Asynchronous, lags);
    let steps = prop_oneof![
        3 => Just(put(KEY)),
        2 => (1..=2_u16, lag_below(10)).prop_map(|(node, lag)| set_lag(node, lag)),
        1 => short_wait(),
    ];
    let generated = after(vec![cluster(vec![SLOW, FAST]), put(KEY)], steps, 10);

    let late_snapshot_overwrites = vec![
        cluster(vec![SLOW]),
        put(KEY),
        put(OTHER_KEY),
        join(2, SLOW),
        set_lag(2, 0),
        set_lag(1, 0),
        put(KEY),
        wait(LONG),
        copies(KEY),
        copies(OTHER_KEY),
    ];

    check_generated(
        property.cases(64),
        generated,
        &[wait(LONG), copies(KEY)],
        keeps_confirmed_writes,
    )
    .and_then(|| check_fixed(property, [late_snapshot_overwrites], keeps_confirmed_writes))
    .and_then(|| require_writes(property))
}

/// R8: `read_from_leader` returns the last accepted write of the key.
pub fn read_from_leader_returns_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || 0..3_u16;
    let steps = prop_oneof![key().prop_map(put), key().prop_map(get)];
    let generated = on_cluster(any_mode(), some_lags(2..4), steps, 12);

    let setup = [single_leader(Mode::Asynchronous, vec![FAST]), put_keys(ALMOST_A_BYTE)];
    let unusual_write_is_dropped = unusual_writes(&setup, put, &[], get);

    property.epilogue(TIME_PASSES);
    check_generated(property.cases(64), generated, &[], keeps_confirmed_writes)
        .and_then(|| check_fixed(property, unusual_write_is_dropped, keeps_confirmed_writes))
        .and_then(|| require_writes(property))
}

/// Checks that each accepted write increases the largest version of its key.
fn versions_increase(case: &Case<'_>) -> Result<(), Violation> {
    let mut last_versions: BTreeMap<Slot, Option<u64>> = BTreeMap::new();
    let mut written_since_last_version: BTreeSet<Slot> = BTreeSet::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::put { key, .. }, Response::put(Some(WriteResult::Accepted)))
            | (Step::store { key, .. }, Response::store(Some(WriteResult::Accepted))) => {
                written_since_last_version.insert(*key);
            }
            (Step::version { key }, Response::version(version))
            | (Step::ring_version { key }, Response::ring_version(version)) => {
                let previous = last_versions.insert(*key, *version).flatten();
                let was_written = written_since_last_version.remove(key);

                if was_written && *version <= previous {
                    let expected = match previous {
                        Some(previous) => format!("a version greater than {previous}"),
                        None => "a version".to_owned(),
                    };
                    return Err(Violation::new(at, expected, format!("{version:?}")));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the requirement that the write in `script` leaves a version on some node.
fn stores_a_version(script: &[Step]) -> Progress<'static, Script> {
    Progress::new(script, "no node has a version of the key", |response| {
        matches!(response, Response::version(Some(_)) | Response::ring_version(Some(_)))
    })
}
