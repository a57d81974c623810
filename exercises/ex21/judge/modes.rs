//! The replication modes: how many followers a write waits for.

use ex21_protocol::{Mode, Response, Script, Slot, Step, WriteResult};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::prelude::*;

use crate::judge::generators::{any_key, on_cluster, some_lags};
use crate::judge::membership::required_acks;
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{keeps_confirmed_writes, refusals, require_writes};
use crate::judge::{Case, check_fixed, check_generated};

/// R4: when a synchronous write returns, every node has it.
pub fn synchronous_write_reaches_every_node(property: &mut PropertyRunner<Script>) -> Verdict {
    const NEWCOMER: Slot = 100;

    let steps = prop_oneof![1 => any_key().prop_map(put), 2 => any_key().prop_map(copies)];
    let generated = on_cluster(Just(Mode::Synchronous), some_lags(0..4), steps, 10);

    let writes_around_a_join = |lags| {
        vec![
            single_leader(Mode::Synchronous, lags),
            put(KEY),
            copies(KEY),
            join(NEWCOMER, SLOW),
            put(KEY),
            copies(KEY),
        ]
    };
    let stops_waiting_after_a_timeout = writes_around_a_join(vec![1, OVER_A_MINUTE]);
    let tracks_at_most_64_followers = writes_around_a_join((1..=PAST_64_NODES.into()).collect());
    let skips_an_id_like_the_leaders = for_similar_names(|leader, similar| {
        vec![
            empty_cluster(Mode::Synchronous),
            join(leader, 0),
            elect(),
            join(similar, FAST),
            put(KEY),
            copies(KEY),
        ]
    });

    let mut fixed = unusual_writes(&[single_leader(Mode::Synchronous, vec![75, 0, FAST])], put, &[], copies);
    fixed.extend([stops_waiting_after_a_timeout, tracks_at_most_64_followers]);
    fixed.extend(skips_an_id_like_the_leaders);

    check_generated(property.cases(64), generated, &[], keeps_confirmed_writes)
        .and_then(|| check_fixed(property, fixed, keeps_confirmed_writes))
        .and_then(|| require_writes(property))
}

/// R5: an asynchronous write returns before any follower has it.
pub fn asynchronous_writes_do_not_wait(property: &mut PropertyRunner<Script>) -> Verdict {
    const QUEUE_CAPACITY: u16 = 256;

    let generated = on_cluster(Just(Mode::Asynchronous), some_lags(1..4), Just(put_timed(KEY)), 4);
    let waits_for_room_in_a_queue = vec![
        single_leader(Mode::Asynchronous, vec![SLOW]),
        put_keys(QUEUE_CAPACITY),
        put_timed(KEY),
        put_timed(KEY),
    ];

    let verdict = check_generated(property.cases(16), generated, &[], waits_only_for_required_acks)
        .and_then(|| check_fixed(property, [waits_for_room_in_a_queue], waits_only_for_required_acks));
    property.require_progress(verdict, stores_a_write(Mode::Asynchronous))
}

/// R6, R22: a semi-synchronous write returns when `min_acks` followers have it, not when all have.
pub fn semi_synchronous_write_waits_only_for_min_acks(property: &mut PropertyRunner<Script>) -> Verdict {
    // The lags are far apart, because a write may arrive some time after its lag.
    let lags = Just(vec![FAST, SLOW, 1525, VERY_SLOW]).prop_shuffle();
    let mode = (0..=3_u16).prop_map(Mode::SemiSynchronous);
    let generated = on_cluster(mode, lags, Just(put_timed(KEY)), 3);

    let counts_equal_lags_once = [0, FAST].map(|lag| {
        vec![
            single_leader(Mode::SemiSynchronous(2), vec![VERY_SLOW, lag, lag]),
            put_timed(KEY),
            put_timed(KEY),
        ]
    });

    let verdict = check_generated(property.cases(32), generated, &[], waits_only_for_required_acks)
        .and_then(|| check_fixed(property, counts_equal_lags_once, waits_only_for_required_acks));
    property.require_progress(verdict, stores_a_write(Mode::SemiSynchronous(1)))
}

/// R6, R22: when a semi-synchronous write succeeds, at least `min_acks` followers have it.
pub fn semi_synchronous_write_reaches_min_acks_followers(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = (1..=3_u16, some_lags(0..5), 1..=3_usize);
    let generated = parts.prop_map(|(min_acks, lags, writes)| observed_writes(min_acks, lags, writes));

    let stops_waiting_after_a_timeout = observed_writes(2, vec![OVER_A_MINUTE, 0], 2);
    let counts_the_ack_of_an_earlier_write = observed_writes(2, vec![FAST, SLOW, VERY_SLOW], 2);
    let collects_at_most_16_acks = observed_writes(MANY_NODES, (1..u32::from(MANY_NODES) + 3).collect(), 2);
    let counts_removed_followers = [1, 2, WRAPS_U8].map(|min_acks| {
        let cluster = single_leader(Mode::SemiSynchronous(min_acks), vec![FAST, 75]);
        vec![cluster, put(KEY), remove_node(1), put(KEY), remove_node(2), put(KEY)]
    });

    let mut fixed = vec![
        stops_waiting_after_a_timeout,
        counts_the_ack_of_an_earlier_write,
        collects_at_most_16_acks,
    ];
    fixed.extend(counts_removed_followers);

    let verdict = property.tolerating_panics(&[refusals()], |property| {
        check_generated(property.cases(48), generated, &[], keeps_confirmed_writes)
            .and_then(|| check_fixed(property, fixed, keeps_confirmed_writes))
    });
    verdict.and_then(|| require_writes(property))
}

/// Returns a script of so many semi-synchronous `writes`, which looks at all nodes after each write.
fn observed_writes(min_acks: u16, lags: Vec<u32>, writes: usize) -> Vec<Step> {
    let mut script = vec![single_leader(Mode::SemiSynchronous(min_acks), lags)];
    for _ in 0..writes {
        script.extend([put(KEY), copies(KEY)]);
    }
    script
}

/// R6, R22: a semi-synchronous write is refused if there are fewer than `min_acks` followers.
pub fn write_fails_with_fewer_than_min_acks_followers(property: &mut PropertyRunner<Script>) -> Verdict {
    let follower = || 1..=3_u16;
    let steps = prop_oneof![
        3 => Just(put(KEY)),
        2 => follower().prop_map(remove_node),
        1 => follower().prop_map(|node| join(node, FAST)),
    ];
    let mode = (1..=3_u16).prop_map(Mode::SemiSynchronous);
    let generated = on_cluster(mode, some_lags(0..4), steps, 10);

    let miscounts_at_the_boundary = [0, 1, 2, WRAPS_U8].map(|min_acks| {
        vec![
            single_leader(Mode::SemiSynchronous(min_acks), vec![FAST]),
            put(KEY),
            remove_node(1),
            put(KEY),
            join(2, 0),
            join(3, FAST),
            put(KEY),
        ]
    });

    check_generated(property.cases(64), generated, &[], matches_reference)
        .and_then(|| check_fixed(property, miscounts_at_the_boundary, matches_reference))
}

/// Returns the requirement that a write is stored, since a `write` that does nothing never waits.
fn stores_a_write(mode: Mode) -> Progress<'static, Script> {
    let script = [single_leader(mode, vec![FAST]), put(KEY), copies(KEY)];
    Progress::new(
        &script,
        "no node has the write",
        |response| matches!(response, Response::copies(copies) if !copies.is_empty()),
    )
}

/// Checks that each timed write succeeds before the lag of the first follower that it does not need.
fn waits_only_for_required_acks(case: &Case<'_>) -> Result<(), Violation> {
    let mut limit_ms = None;
    for (at, step, response) in case.steps() {
        if let Step::single_leader { mode, lags } = step {
            limit_ms = first_needless_lag(*mode, lags);
        }

        if let Response::put_timed(Some(write)) = response
            && let Some(limit_ms) = limit_ms
        {
            ensure!(
                write.result == WriteResult::Accepted,
                Violation::new(at, "Ok(())", format!("{:?}", write.result))
            );

            let expected = format!("a return in less than {limit_ms} ms, the lag of a follower that is not needed");
            ensure!(
                write.milliseconds < limit_ms,
                Violation::new(at, expected, format!("{} ms", write.milliseconds))
            );
        }
    }
    Ok(())
}

/// Returns the lag of the fastest follower that a write need not wait for. Returns `None` if there
/// is no such follower, or if waiting for the required followers in turn takes as long.
fn first_needless_lag(mode: Mode, lags: &[u32]) -> Option<u64> {
    let mut lags: Vec<u64> = lags.iter().copied().map(u64::from).collect();
    lags.sort_unstable();

    let required = required_acks(mode, lags.len());
    let needless_lag = *lags.get(required)?;
    let required_lags_in_turn: u64 = lags[..required].iter().sum();
    (needless_lag > required_lags_in_turn).then_some(needless_lag)
}
