//! Every follower eventually has the leader's data, even a follower that joins later.

use ex21_protocol::{Mode, Script, Step};
use judge::{BURST, PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{any_key, any_mode, on_cluster, short_wait, some_lags, some_puts};
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{keeps_confirmed_writes, require_writes};
use crate::judge::{check_fixed, check_generated};

/// Returns steps that let all followers catch up, and then look at both keys on every node.
fn wait_and_observe() -> [Step; 3] {
    [wait(LONG), copies(KEY), copies(OTHER_KEY)]
}

/// R7: every follower eventually has every write, even if `write` did not wait for it.
pub fn followers_catch_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => any_key().prop_map(put), 1 => short_wait()];
    let generated = on_cluster(any_mode(), some_lags(2..4), steps, 8);

    let full_queue_drops_its_oldest_or_newest_write = [
        single_leader(Mode::Asynchronous, vec![1]),
        with_value(put(KEY), "first"),
        put_often(BUSY_KEY, LONG_BURST),
        with_value(put(OTHER_KEY), "last"),
        wait(DRAIN_BURST),
        copies(KEY),
        copies(OTHER_KEY),
    ];

    check_generated(
        property.cases(64),
        generated,
        &wait_and_observe(),
        keeps_confirmed_writes,
    )
    .and_then(|| check_fixed(property, dropped_writes(), keeps_confirmed_writes))
    .and_then(|| require_writes(property))
    .and_then(|| property.burst(&full_queue_drops_its_oldest_or_newest_write, keeps_confirmed_writes))
}

/// Returns scripts with writes that a faulty leader never delivers to a follower.
fn dropped_writes() -> Vec<Vec<Step>> {
    let delivery_times_out = vec![
        single_leader(Mode::Asynchronous, vec![0, OVER_A_MINUTE]),
        put(KEY),
        // The write may queue behind the follower's initial snapshot, which has the same lag.
        wait(20 * LONG),
        copies(KEY),
    ];
    let skips_a_value_that_the_follower_has = vec![
        single_leader(Mode::Asynchronous, vec![FAST]),
        with_value(put(KEY), "a"),
        wait(LONG),
        put(KEY),
        with_value(put(KEY), "a"),
        with_value(put(OTHER_KEY), "a"),
        wait(LONG),
        copies(KEY),
        copies(OTHER_KEY),
    ];
    let sends_only_the_first_batch = vec![
        single_leader(Mode::Asynchronous, vec![TINY]),
        put_keys(MANY_KEYS),
        wait(5 * LONG),
        replica_sizes(),
    ];

    let cluster = single_leader(Mode::SemiSynchronous(1), vec![FAST, 75]);
    let mut scripts = unusual_writes(&[cluster], put, &[wait(LONG)], copies);
    scripts.extend([
        delivery_times_out,
        skips_a_value_that_the_follower_has,
        sends_only_the_first_batch,
    ]);
    scripts
}

/// R7: a follower that is added later eventually has the leader's data.
pub fn nodes_that_join_later_catch_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let later_writes = vec(any_key().prop_map(put), 0..=2);
    let parts = (any_mode(), some_lags(2..3), some_puts(), later_writes);
    let generated = parts.prop_map(|(mode, lags, earlier_writes, later_writes)| {
        let mut script = vec![single_leader(mode, lags)];
        script.extend(earlier_writes);
        script.push(join(3, 75));
        script.extend(later_writes);
        script
    });

    // One follower gets the keys one by one, and the other all at once.
    let large_snapshot_is_truncated = [
        single_leader(Mode::Asynchronous, vec![1]),
        put_keys(BURST),
        join(2, 1),
        wait(DRAIN_BURST),
        replica_sizes(),
    ];

    check_generated(
        property.cases(48),
        generated,
        &wait_and_observe(),
        keeps_confirmed_writes,
    )
    .and_then(|| check_fixed(property, incomplete_snapshots(), keeps_confirmed_writes))
    .and_then(|| require_writes(property))
    .and_then(|| property.burst(&large_snapshot_is_truncated, keeps_confirmed_writes))
}

/// Returns scripts in which a faulty leader gives a new follower only a part of its data.
fn incomplete_snapshots() -> Vec<Vec<Step>> {
    let copies_from_the_wrong_node = for_similar_names(|leader, newcomer| {
        vec![
            empty_cluster(Mode::Asynchronous),
            join(leader, FAST),
            elect(),
            join(2, SLOW),
            put(KEY),
            with_value(put(OTHER_KEY), ""),
            join(newcomer, 0),
            wait(LONG),
            copies(KEY),
            copies(OTHER_KEY),
        ]
    });
    let sends_only_the_first_batch = vec![
        single_leader(Mode::Asynchronous, vec![]),
        put_keys(MANY_KEYS),
        join(1, TINY),
        wait(5 * LONG),
        replica_sizes(),
    ];
    [copies_from_the_wrong_node, vec![sends_only_the_first_batch]].concat()
}
