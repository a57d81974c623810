//! Failover and new followers.

use ex21_protocol::{Mode, Script, Step};
use judge::{BURST, PropertyRunner, Verdict, with_suffix};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::modes::{any_mode, some_lags};
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{keeps_confirmed_writes, require_failover, require_writes};
use crate::judge::{DRAIN_BURST, LONG, WRAPS_U8};

/// Generates follower lags that differ widely, in any order.
fn uneven_lags() -> impl Strategy<Value = Vec<u32>> {
    Just(vec![FAST, 225, 425]).prop_shuffle()
}

fn writes() -> impl Strategy<Value = Vec<Step>> {
    vec((0..2_u16).prop_map(put), 1..6)
}

/// R9: a write confirmed by k followers survives the loss of k nodes, including the leader.
pub fn an_election_keeps_confirmed_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for lags in [vec![FAST, 425], vec![425, FAST]] {
        fixed.push(vec![
            single_leader(Mode::SemiSynchronous(1), lags.clone()),
            put(KEY),
            put(KEY),
            put(OTHER_KEY),
            wait(LONG),
            with(put(OTHER_KEY), ""),
            remove_node(FIRST_LEADER),
            elect(),
            get(OTHER_KEY),
        ]);
        fixed.extend([1, 2].map(|lost| {
            vec![
                single_leader(Mode::Synchronous, lags.clone()),
                put(KEY),
                remove_node(FIRST_LEADER),
                remove_node(lost),
                elect(),
                get(KEY),
            ]
        }));
    }
    let waited = prop_oneof![
        1 => Just((Mode::Synchronous, 3)),
        4 => (1..4_u16).prop_map(|acks| (Mode::SemiSynchronous(acks), usize::from(acks))),
    ];
    let script = waited.prop_flat_map(|(mode, acks)| {
        let lost = subsequence(vec![1_u16, 2, 3], 0..acks);
        (uneven_lags(), writes(), lost).prop_map(move |(lags, writes, lost)| {
            let losses = lost.into_iter().map(remove_node).collect();
            [
                vec![single_leader(mode, lags)],
                writes,
                vec![remove_node(FIRST_LEADER)],
                losses,
            ]
            .concat()
        })
    });
    property
        .cases(64)
        .forall(
            with_suffix(numbered(script), &[elect(), get(KEY), get(OTHER_KEY)]),
            keeps_confirmed_writes,
        )
        .and_then(|| property.every(numbered_list(fixed), keeps_confirmed_writes))
        .and_then(|| require_failover(property))
}

/// R9, R7: a new leader has every surviving write and accepts new ones, and all followers converge
/// on its data.
pub fn new_leader_keeps_data_and_accepts_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any_mode(), uneven_lags(), writes(), writes()).prop_map(|(mode, lags, before, afterwards)| {
        let change = vec![drain_and_remove(FIRST_LEADER), elect()];
        [
            vec![single_leader(mode, lags)],
            before,
            change,
            afterwards,
            vec![get(KEY), get(OTHER_KEY)],
        ]
        .concat()
    });
    property
        .cases(64)
        .forall(
            with_suffix(numbered(script), &[wait(LONG), copies(KEY), copies(OTHER_KEY)]),
            keeps_confirmed_writes,
        )
        .and_then(|| property.every(numbered_list(failovers()), keeps_confirmed_writes))
        .and_then(|| require_failover(property))
}

/// R7: a follower that is added later eventually has the leader's data.
pub fn nodes_that_join_later_catch_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed: Vec<_> = related_pairs()
        .map(|(one, other)| {
            vec![
                empty_cluster(Mode::Asynchronous),
                join(one, FAST),
                elect(),
                join(2, SLOW),
                put(KEY),
                with(put(OTHER_KEY), ""),
                join(other, 0),
                wait(LONG),
                copies(KEY),
                copies(OTHER_KEY),
            ]
        })
        .collect();
    fixed.push(vec![
        single_leader(Mode::Asynchronous, vec![]),
        put_keys(MANY_KEYS),
        join(1, 5),
        wait(5 * LONG),
        replica_sizes(),
    ]);
    // One follower gets the keys one by one, and the other all at once.
    let burst = [
        single_leader(Mode::Asynchronous, vec![1]),
        put_keys(BURST),
        join(2, 1),
        wait(DRAIN_BURST),
        replica_sizes(),
    ];
    let script = (any_mode(), some_lags(2..3), writes(), writes()).prop_map(|(mode, lags, before, afterwards)| {
        let few = afterwards.len() / 2;
        [
            vec![single_leader(mode, lags)],
            before,
            vec![join(3, 75)],
            afterwards[..few].to_vec(),
        ]
        .concat()
    });
    property
        .cases(48)
        .forall(
            with_suffix(numbered(script), &[wait(LONG), copies(KEY), copies(OTHER_KEY)]),
            keeps_confirmed_writes,
        )
        .and_then(|| property.every(numbered_list(fixed), keeps_confirmed_writes))
        .and_then(|| require_writes(property))
        .and_then(|| property.burst(&burst, keeps_confirmed_writes))
}

/// Returns failovers with writes in flight, new nodes, changed lags and repeated elections.
pub fn failovers() -> Vec<Vec<Step>> {
    let (none, one, all) = (Mode::Asynchronous, Mode::SemiSynchronous(1), Mode::Synchronous);
    let mut scripts = Vec::new();
    for (fast, slow, lags) in [(1, 2, vec![FAST, SLOW]), (2, 1, vec![SLOW, FAST])] {
        for (mode, steps) in [
            // Writes of the old leader are still in flight.
            (
                none,
                vec![put(KEY), put(KEY), remove_node(FIRST_LEADER), elect(), put(KEY)],
            ),
            (one, vec![put(KEY), put(OTHER_KEY), remove_node(FIRST_LEADER), elect()]),
            // The slow follower has older data: it lacks a key, or only a version.
            (
                one,
                vec![put(KEY), wait(LONG), put(OTHER_KEY), remove_node(FIRST_LEADER), elect()],
            ),
            (
                one,
                vec![
                    put(KEY),
                    put(OTHER_KEY),
                    wait(LONG),
                    put(KEY),
                    remove_node(FIRST_LEADER),
                    elect(),
                ],
            ),
            // The leader is still present, and alone has the write.
            (none, vec![put(KEY), elect()]),
            (none, vec![drain_and_remove(FIRST_LEADER), elect(), put(KEY), elect()]),
            // The node with the shortest lag is behind.
            (
                one,
                vec![
                    put(KEY),
                    set_lag(fast, 725),
                    set_lag(slow, 0),
                    remove_node(FIRST_LEADER),
                    elect(),
                ],
            ),
            (one, vec![put(KEY), remove_node(FIRST_LEADER), join(3, 0), elect()]),
            (
                one,
                vec![
                    put(KEY),
                    join(3, 225),
                    remove_node(FIRST_LEADER),
                    elect(),
                    put(OTHER_KEY),
                ],
            ),
            // The second write may overtake the first on one follower.
            (
                none,
                vec![
                    set_lag(slow, VERY_SLOW),
                    put(KEY),
                    set_lag(slow, FAST),
                    put(OTHER_KEY),
                    wait(2_000),
                    copies(KEY),
                    copies(OTHER_KEY),
                    remove_node(FIRST_LEADER),
                    elect(),
                ],
            ),
            (none, vec![put(KEY), remove_node(fast), put(OTHER_KEY)]),
            (
                all,
                vec![
                    put(KEY),
                    remove_node(FIRST_LEADER),
                    elect(),
                    put(OTHER_KEY),
                    copies(OTHER_KEY),
                    remove_node(fast),
                    elect(),
                    put(KEY),
                    join(3, FAST),
                    drain_and_remove(slow),
                    elect(),
                    put(OTHER_KEY),
                ],
            ),
        ] {
            scripts.push(
                [
                    vec![single_leader(mode, lags.clone())],
                    steps,
                    vec![get(KEY), get(OTHER_KEY), wait(2 * LONG), copies(KEY), copies(OTHER_KEY)],
                ]
                .concat(),
            );
        }
    }
    scripts.push(vec![
        single_leader(none, vec![5]),
        put_keys(WRAPS_U8),
        drain_and_remove(FIRST_LEADER),
        join(2, 5),
        elect(),
        wait(LONG),
        replica_sizes(),
    ]);
    scripts
}
