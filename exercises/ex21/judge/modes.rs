//! Replication modes (synchronous, semi-synchronous, asynchronous) and replication lag.

use std::collections::BTreeMap;

use ex21_protocol::{Mode, Response, Script, Step, WriteResult, name};
use judge::{Progress, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::scripts::*;
use crate::judge::single_leader_model::{acks, keeps_confirmed_writes, refusals, require_writes};
use crate::judge::{BURST, Case, DRAIN_BURST, LONG, WRAPS_U8};

/// Generates lags halfway between multiples of 50 ms, at which scripts observe.
pub fn some_lags(followers: std::ops::Range<usize>) -> impl Strategy<Value = Vec<u32>> {
    vec((0..6_u32).prop_map(|lag| 25 + 50 * lag), followers)
}

/// Generates a mode that two followers satisfy.
pub fn any_mode() -> impl Strategy<Value = Mode> {
    prop_oneof![
        Just(Mode::Synchronous),
        Just(Mode::Asynchronous),
        (0..3_u16).prop_map(Mode::SemiSynchronous),
    ]
}

/// Generates a cluster followed by steps.
fn on_cluster(
    mode: impl Strategy<Value = Mode>,
    lags: impl Strategy<Value = Vec<u32>>,
    steps: impl Strategy<Value = Step>,
    longest: usize,
) -> impl Strategy<Value = Vec<Step>> {
    (mode, lags, vec(steps, 1..longest))
        .prop_map(|(mode, lags, steps)| [vec![single_leader(mode, lags)], steps].concat())
}

/// R4: when a synchronous write returns, every node has it.
pub fn synchronous_write_reaches_every_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = unusual_writes(&[single_leader(Mode::Synchronous, vec![75, 0, FAST])], put, &[], copies);
    for lags in [vec![1, OVER_A_MINUTE], (1..=65).collect()] {
        fixed.push(vec![
            single_leader(Mode::Synchronous, lags),
            put(KEY),
            copies(KEY),
            join(100, SLOW),
            put(KEY),
            copies(KEY),
        ]);
    }
    fixed.extend(related_pairs().map(|(one, other)| {
        vec![
            empty_cluster(Mode::Synchronous),
            join(one, 0),
            elect(),
            join(other, FAST),
            put(KEY),
            copies(KEY),
        ]
    }));
    let key = || 0..2_u16;
    let steps = prop_oneof![1 => key().prop_map(put), 2 => key().prop_map(copies)];
    let script = on_cluster(Just(Mode::Synchronous), some_lags(0..4), steps, 10);
    property
        .cases(64)
        .forall(numbered(script), keeps_confirmed_writes)
        .and_then(|| property.every(numbered_list(fixed), keeps_confirmed_writes))
        .and_then(|| require_writes(property))
}

/// Returns the requirement that a write is stored, since a `write` that does nothing never waits.
fn stores_a_write(mode: Mode) -> Progress<'static, Script> {
    Progress::new(
        &[single_leader(mode, vec![FAST]), put(KEY), copies(KEY)],
        "no node has the write",
        |seen| matches!(seen, Response::copies(copies) if !copies.is_empty()),
    )
}

/// R5: an asynchronous write returns before any follower has it.
pub fn asynchronous_writes_do_not_wait(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![vec![
        single_leader(Mode::Asynchronous, vec![SLOW]),
        put_keys(256),
        put_timed(KEY),
        put_timed(KEY),
    ]];
    let script = on_cluster(Just(Mode::Asynchronous), some_lags(1..4), Just(put_timed(KEY)), 4);
    let verdict = property
        .cases(16)
        .forall(numbered(script), waits_only_for_required_acks)
        .and_then(|| property.every(numbered_list(fixed), waits_only_for_required_acks));
    property.require_progress(verdict, stores_a_write(Mode::Asynchronous))
}

/// R6, R22: a semi-synchronous write returns when `min_acks` followers have it, not when all have.
pub fn semi_synchronous_write_waits_only_for_min_acks(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [0, FAST].map(|lag| {
        vec![
            single_leader(Mode::SemiSynchronous(2), vec![VERY_SLOW, lag, lag]),
            put_timed(KEY),
            put_timed(KEY),
        ]
    });
    // The lags are far apart, because a write may arrive some time after its lag.
    let lags = Just(vec![FAST, SLOW, 1525, VERY_SLOW]).prop_shuffle();
    let mode = (0..4_u16).prop_map(Mode::SemiSynchronous);
    let script = on_cluster(mode, lags, Just(put_timed(KEY)), 3);
    let verdict = property
        .cases(32)
        .forall(numbered(script), waits_only_for_required_acks)
        .and_then(|| property.every(numbered_list(fixed.into()), waits_only_for_required_acks));
    property.require_progress(verdict, stores_a_write(Mode::SemiSynchronous(1)))
}

/// Checks that a write returns before the lag of the first follower that it does not need.
fn waits_only_for_required_acks(case: &Case<'_>) -> Result<(), Violation> {
    let mut limit = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::single_leader { mode, lags }, _) => {
                let mut lags: Vec<u64> = lags.iter().copied().map(u64::from).collect();
                lags.sort_unstable();
                let (waited, next) = lags.split_at(acks(*mode, lags.len()).min(lags.len()));
                limit = next.first().copied().filter(|next| *next > waited.iter().sum());
            }
            (Step::put_timed { .. }, Response::put_timed(Some(written))) => {
                let Some(limit) = limit else { continue };
                if written.answer != WriteResult::Accepted {
                    return Err(Violation::new(at, "Ok(())", format!("{:?}", written.answer)));
                }
                if written.milliseconds >= limit {
                    return Err(Violation::new(
                        at,
                        format!("a return in less than {limit} ms, the lag of a follower that is not needed"),
                        format!("{} ms", written.milliseconds),
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6, R22: when a semi-synchronous write succeeds, at least `min_acks` followers have it.
pub fn semi_synchronous_write_reaches_min_acks_followers(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [
        (2, vec![OVER_A_MINUTE, 0]),
        (2, vec![FAST, SLOW, VERY_SLOW]),
        (MANY_NODES, (1..u32::from(MANY_NODES) + 3).collect()),
    ]
    .map(|(acks, lags)| {
        vec![
            single_leader(Mode::SemiSynchronous(acks), lags),
            put(KEY),
            copies(KEY),
            put(KEY),
            copies(KEY),
        ]
    });
    let shrinking = [1, 2, WRAPS_U8].map(|acks| {
        let start = single_leader(Mode::SemiSynchronous(acks), vec![FAST, 75]);
        vec![start, put(KEY), remove_node(1), put(KEY), remove_node(2), put(KEY)]
    });
    let script = (1..4_u16, some_lags(0..5), 1..4_usize).prop_map(|(acks, lags, writes)| {
        let writes = vec![[put(KEY), copies(KEY)]; writes].concat();
        [vec![single_leader(Mode::SemiSynchronous(acks), lags)], writes].concat()
    });
    let verdict = property.tolerating_panics(&[refusals()], |property| {
        property
            .cases(48)
            .forall(numbered(script), keeps_confirmed_writes)
            .and_then(|| property.every(numbered_list([fixed, shrinking].concat()), keeps_confirmed_writes))
    });
    verdict.and_then(|| require_writes(property))
}

/// R6, R22: a semi-synchronous write is refused if there are fewer than `min_acks` followers.
pub fn write_fails_with_fewer_than_min_acks_followers(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [0, 1, 2, WRAPS_U8].map(|acks| {
        vec![
            single_leader(Mode::SemiSynchronous(acks), vec![FAST]),
            put(KEY),
            remove_node(1),
            put(KEY),
            join(2, 0),
            join(3, FAST),
            put(KEY),
        ]
    });
    let follower = || 1..4_u16;
    let steps = prop_oneof![
        3 => Just(put(KEY)),
        2 => follower().prop_map(remove_node),
        1 => follower().prop_map(|node| join(node, FAST)),
    ];
    let mode = (1..4_u16).prop_map(Mode::SemiSynchronous);
    property
        .cases(64)
        .forall(
            numbered(on_cluster(mode, some_lags(0..4), steps, 10)),
            matches_reference,
        )
        .and_then(|| property.every(numbered_list(fixed.into()), matches_reference))
}

/// R7: a follower has no write before its lag is over.
pub fn followers_receive_writes_only_after_their_lag(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for mode in [Mode::Asynchronous, Mode::SemiSynchronous(1), Mode::Synchronous] {
        fixed.push(vec![
            single_leader(mode, vec![1_500, 5, OVER_A_MINUTE]),
            put_timed(KEY),
            copies(KEY),
            // Just short of the first follower's lag.
            wait(1_470),
            copies(KEY),
            put_timed(KEY),
            wait(50),
            copies(KEY),
            // Without the writes' own waits, this ends just short of the last follower's lag.
            wait(68_400),
            copies(KEY),
        ]);
    }
    fixed.push(vec![
        single_leader(Mode::Asynchronous, vec![SLOW]),
        put_timed(KEY),
        put_keys(WRAPS_U8),
        copies(KEY),
    ]);
    let steps = prop_oneof![
        2 => Just(put_timed(KEY)), 2 => (1..4_u32).prop_map(|some| wait(50 * some)),
        3 => Just(copies(KEY)),
    ];
    let script = on_cluster(Just(Mode::Asynchronous), some_lags(1..4), steps, 14);
    let verdict = property
        .cases(64)
        .forall(numbered(script), respects_lags)
        .and_then(|| property.every(numbered_list(fixed), respects_lags));

    let cluster = single_leader(Mode::Synchronous, vec![FAST]);
    let progress = Progress::new(
        &[cluster, put(KEY), wait(LONG), copies(KEY)],
        "the write never reaches the follower",
        |seen| matches!(seen, Response::copies(copies) if copies.len() > 1),
    );
    property.require_progress(verdict, progress)
}

fn respects_lags(case: &Case<'_>) -> Result<(), Violation> {
    let mut now = 0;
    let mut lags = BTreeMap::new();
    // The time and lag with which each value was first sent to each node.
    let mut sent = BTreeMap::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::single_leader { lags: initial, .. }, _) => lags = (1..).zip(initial.iter().copied()).collect(),
            (Step::set_lag { node, lag }, _) => {
                lags.insert(*node, *lag);
            }
            (Step::wait { milliseconds }, _) => now += u64::from(*milliseconds),
            (Step::put_timed { value, .. }, Response::put_timed(Some(written))) => {
                for (node, lag) in &lags {
                    sent.entry((name('n', *node), value)).or_insert((now, u64::from(*lag)));
                }
                now += written.milliseconds;
            }
            (_, Response::copies(copies)) => {
                for (node, value) in copies {
                    let Some((then, lag)) = sent.get(&(node.clone(), value)) else {
                        continue;
                    };
                    // Allow for the rounding of timers.
                    if then + lag > now + (lag / 2).min(10) {
                        return Err(Violation::new(
                            at,
                            format!("{value:?} takes at least {lag} ms to reach {node}"),
                            format!("{node} has it after {} ms", now - then),
                        ));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R7: every follower eventually has every write, even if `write` did not wait for it.
pub fn followers_catch_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = unusual_writes(
        &[single_leader(Mode::SemiSynchronous(1), vec![FAST, 75])],
        put,
        &[wait(LONG)],
        copies,
    );
    fixed.push(vec![
        single_leader(Mode::Asynchronous, vec![0, OVER_A_MINUTE]),
        put(KEY),
        // The write may queue behind the follower's initial snapshot, which has the same lag.
        wait(20 * LONG),
        copies(KEY),
    ]);
    fixed.push(vec![
        single_leader(Mode::Asynchronous, vec![FAST]),
        with(put(KEY), "a"),
        wait(LONG),
        put(KEY),
        with(put(KEY), "a"),
        with(put(OTHER_KEY), "a"),
        wait(LONG),
        copies(KEY),
        copies(OTHER_KEY),
    ]);
    fixed.push(vec![
        single_leader(Mode::Asynchronous, vec![5]),
        put_keys(MANY_KEYS),
        wait(5 * LONG),
        replica_sizes(),
    ]);
    let steps = prop_oneof![
        3 => (0..2_u16).prop_map(put),
        1 => (1..4_u32).prop_map(|some| wait(50 * some)),
    ];
    let ending = [wait(LONG), copies(KEY), copies(OTHER_KEY)];
    let script = on_cluster(any_mode(), some_lags(2..4), steps, 8);
    // A full queue drops its oldest write or its newest.
    let burst = [
        single_leader(Mode::Asynchronous, vec![1]),
        with(put(KEY), "first"),
        put_often(BUSY_KEY, BURST),
        with(put(OTHER_KEY), "last"),
        wait(DRAIN_BURST),
        copies(KEY),
        copies(OTHER_KEY),
    ];
    property
        .cases(64)
        .forall(with_suffix(numbered(script), &ending), keeps_confirmed_writes)
        .and_then(|| property.every(numbered_list(fixed), keeps_confirmed_writes))
        .and_then(|| require_writes(property))
        .and_then(|| property.burst(&burst, keeps_confirmed_writes))
}

/// R1, R7: `set_lag` changes the lag of later writes, and not of those already sent.
pub fn lag_changes_apply_to_later_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let early = [(FAST, SLOW), (SLOW, 0)].map(|(old, new)| {
        vec![
            single_leader(Mode::Asynchronous, vec![old]),
            put_timed(KEY),
            set_lag(1, new),
            put_timed(OTHER_KEY),
            wait(300),
            copies(KEY),
            copies(OTHER_KEY),
        ]
    });
    let late = [(FAST, OVER_A_MINUTE), (OVER_A_MINUTE, FAST)].map(|(old, new)| {
        let mut middle = [put(KEY), set_lag(1, new)];
        if new < old {
            middle.reverse();
        }
        // The first wait lets the initial snapshot of the follower arrive.
        [
            &[single_leader(Mode::Asynchronous, vec![old]), wait(10 * LONG)][..],
            &middle,
            &[wait(LONG), copies(KEY)],
        ]
        .concat()
    });
    property
        .every(numbered_list(early.into()), respects_lags)
        .and_then(|| property.every(numbered_list(late.into()), matches_reference))
}
