//! Sloppy quorums and hinted handoff.

use ex21_protocol::{Response, Script, Slot, Step};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{Quorums, after, any_key, outage, tolerant_quorums, with_outages};
use crate::judge::ring::matches_if_sloppy;
use crate::judge::scripts::*;
use crate::judge::{Case, check_fixed, check_generated};

/// Two nodes that must both store a write. If one node is unavailable, the write is sloppy and only
/// the other node can hold the hint.
pub const PAIR: Quorums = Quorums { n: 2, r: 1, w: 2 };

/// Generates `steps` on a cluster with at least one but fewer than `W` available nodes.
fn below_quorum(steps: impl Strategy<Value = Step> + Clone) -> impl Strategy<Value = Vec<Step>> {
    let cluster_and_outage = tolerant_quorums().prop_flat_map(|quorums| {
        let Quorums { n, w, .. } = quorums;
        (Just(quorums.full_ring()), outage(n, n - w + 1..=n - 1))
    });

    (cluster_and_outage, vec(steps, 1..6))
        .prop_map(|((cluster, outage), steps)| [vec![cluster, outage], steps].concat())
}

/// R17: a write is rejected only if no node is available.
pub fn sloppy_write_needs_only_one_available_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![Just(store(KEY)), outage(3, 1..=3)];
    let generated = after(vec![Quorums::TWO_OF_THREE.full_ring()], steps, 8);

    check_generated(property.cases(48), generated, &[], matches_reference)
}

/// R17: every available node stores a sloppy write.
pub fn sloppy_write_reaches_every_available_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![any_key().prop_map(store), any_key().prop_map(ring_copies)];

    let setup = [ring(N(3), R(1), W(3), Present(3)), leave(0)];
    let unusual_write_is_dropped = unusual_writes(&setup, store, &[], ring_copies);

    check_generated(property.cases(48), below_quorum(steps), &[], matches_if_sloppy)
        .and_then(|| check_fixed(property, unusual_write_is_dropped, matches_reference))
}

/// R18: a sloppy write leaves a hint for each unavailable node, which is kept until holder and
/// target are both available.
pub fn hints_are_kept_for_unavailable_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let sloppy_writes = below_quorum(any_key().prop_map(store));
    let recoveries = vec((0..5_u16).prop_map(recover), 0..3);
    let generated = (sloppy_writes, recoveries).prop_map(|(writes, recoveries)| [writes, recoveries].concat());

    let hint_leaves_too_early_or_never = vec![
        Quorums::TWO_OF_THREE.full_ring(),
        set_unavailable(vec![1, 2]),
        store(KEY),
        // Repeating a node's state changes nothing.
        leave(1),
        recover(0),
        hints(),
        // A target returns while the holder is away.
        leave(0),
        recover(1),
        ring_copies(KEY),
        // The holder returns, and then the other target.
        recover(0),
        hints(),
        recover(2),
        hints(),
        // A second outage gets only new hints.
        set_unavailable(vec![1, 2]),
        store(OTHER_KEY),
        hints(),
    ];

    check_generated(property.cases(64), generated, &[hints()], matches_if_sloppy)
        .and_then(|| check_fixed(property, [hint_leaves_too_early_or_never], matches_reference))
}

/// R18: a hint is delivered as soon as its holder and target are both available.
pub fn hints_are_delivered_on_recovery(property: &mut PropertyRunner<Script>) -> Verdict {
    let sloppy_writes = below_quorum(any_key().prop_map(store));
    let ending = [recover_all(), ring_copies(KEY), ring_copies(OTHER_KEY)];

    check_generated(property.cases(64), sloppy_writes, &ending, matches_if_sloppy)
        .and_then(|| check_fixed(property, handoffs(), matches_reference))
}

/// Returns handoffs in which hints are easily lost: in either order of recovery, repeated, and large.
pub fn handoffs() -> Vec<Vec<Step>> {
    let setup = [PAIR.full_ring(), leave(1)];
    let unusual_hint_is_dropped = unusual_writes(&setup, store, &[recover(1), leave(1)], ring_copies);

    let hint_goes_to_a_similar_id = for_similar_names(|node, similar| {
        vec![
            ring(N(4), R(3), W(2), Present(2)),
            join_ring(node),
            join_ring(similar),
            set_unavailable(vec![node, similar]),
            store(KEY),
            recover(node),
            ring_copies(KEY),
            recover(similar),
            ring_copies(KEY),
        ]
    });
    let delivers_only_the_first_batch = vec![
        PAIR.full_ring(),
        leave(1),
        store_keys(MANY_KEYS),
        recover(1),
        ring_sizes(),
    ];

    [
        unusual_hint_is_dropped,
        recoveries_of_a_pair(0, 1),
        recoveries_of_a_pair(1, 0),
        hint_goes_to_a_similar_id,
        vec![delivers_only_the_first_batch],
    ]
    .concat()
}

/// Returns scripts in which `holder` keeps hints for `target`, until both nodes are available.
fn recoveries_of_a_pair(holder: Slot, target: Slot) -> Vec<Vec<Step>> {
    let sloppy_writes = [
        PAIR.full_ring(),
        leave(target),
        with_value(store(KEY), "a"),
        with_value(store(OTHER_KEY), "a"),
    ];
    let observations = [ring_copies(KEY), ring_copies(OTHER_KEY)];
    let script = |recovery: &[Step]| [&sloppy_writes, recovery, &observations].concat();

    let returning_holder_delivers_nothing = script(&[leave(holder), recover(target), recover(holder)]);
    let holder_forgets_its_hints = script(&[leave(holder), recover(holder), recover(target)]);
    let repeated_or_old_hint_is_dropped = script(&[
        store(KEY),
        with_value(store(KEY), "a"),
        wait(OVER_A_MINUTE),
        recover(target),
    ]);

    vec![
        returning_holder_delivers_nothing,
        holder_forgets_its_hints,
        repeated_or_old_hint_is_dropped,
    ]
}

/// R18, R3: a late hint does not overwrite a newer value, and once all nodes are back they have the
/// last accepted write.
pub fn stale_hint_does_not_overwrite_a_newer_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = with_outages(Quorums::TWO_OF_THREE, 3, Just(store(KEY)));
    let ending = [recover_all(), load(KEY), ring_copies(KEY)];
    let fixed = [stale_hints(0, 1), stale_hints(1, 0)].concat();

    check_generated(property.cases(80), generated, &ending, matches_reference)
        .and_then(|| check_fixed(property, fixed, copies_match))
}

/// Returns scripts in which `holder` goes away with hints for `target`. The target accepts a newer
/// write before the holder returns.
fn stale_hints(holder: Slot, target: Slot) -> Vec<Vec<Step>> {
    let holder_leaves_with_hints = [
        PAIR.full_ring(),
        with_value(store(KEY), "a"),
        leave(target),
        store(KEY),
        store(KEY),
        set_unavailable(vec![holder]),
    ];
    let holder_returns = [recover(holder), ring_copies(KEY)];
    let script = |meanwhile: &[Step]| [&holder_leaves_with_hints, meanwhile, &holder_returns].concat();

    let hint_overwrites = script(&[store(KEY)]);
    let repeated_value_keeps_its_old_version = script(&[with_value(store(KEY), "a")]);
    let repair_lowers_the_next_version = script(&[anti_entropy(), load(KEY), store(KEY)]);
    let hint_is_delivered_twice = script(&[recover(holder), leave(holder), store(KEY), anti_entropy(), load(KEY)]);

    vec![
        hint_overwrites,
        repeated_value_keeps_its_old_version,
        repair_lowers_the_next_version,
        hint_is_delivered_twice,
    ]
}

/// Compares only the stored values with the reference, because reads after a sloppy write are
/// unspecified while a node is missing.
fn copies_match(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let is_observation = matches!(response, Response::ring_copies(_));
        if is_observation && *response != case.expected()[at] {
            return Err(case.wrong_response(at));
        }
    }
    Ok(())
}
