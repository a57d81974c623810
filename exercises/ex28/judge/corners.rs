//! Checks of unusual IDs, names and sizes. The critical checks run the same helpers.

use ex28_protocol::{Script, Slot, Step, steps::*};
use judge::generators::{Alphabet, Outage, boundary_values, outages, related_names, texts};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};

use crate::judge::Property;
use crate::judge::counters::{FIRST, SECOND, compare_after_each_change};
use crate::judge::databases::{POINTS, reads_follow_their_point, writes_follow_their_point};
use crate::judge::fail_points::{Ask, follows_the_last_setting};

/// A counter that stays empty.
const EMPTY: Slot = 2;

/// The largest size at which a naive solution is quick.
const MANY: u32 = 1025;

/// The largest size for a script that takes quadratic time in a naive design.
const FEW: u32 = 257;

/// More increments than 16 bits count.
const PAST_16_BITS: u32 = 65_537;

/// The length of the longest name, key or value, in bytes.
const LONGEST_TEXT: usize = 1025;

/// Returns the unusual texts, and the empty text.
fn any_texts() -> Vec<String> {
    let mut all = texts(Alphabet::Any, LONGEST_TEXT);
    all.extend(related_names("db"));
    all.push(String::new());
    all
}

/// Returns `count` distinct texts.
fn numbered_texts(count: u32) -> Vec<String> {
    (0..count).map(|number| format!("n{number}")).collect()
}

/// R3, R2: `value`, `merge` and `==` stay exact with large counts, many nodes and many merges.
pub fn counter_handles_large_counts_and_many_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let large_id_is_not_compared = boundary_values(1..=u64::MAX).into_iter().map(compare_after_each_change);

    let equality_stops_early = |nodes: u32| {
        let last = u64::from(nodes) - 1;
        vec![
            increment_many(FIRST, nodes.into(), 1),
            merge(SECOND, FIRST),
            merge(SECOND, EMPTY),
            equal(FIRST, SECOND),
            increment(FIRST, last),
            increment(SECOND, last - 1),
            equal(FIRST, SECOND),
            merge(FIRST, SECOND),
            equal(SECOND, FIRST),
            increment(SECOND, last),
            equal(SECOND, FIRST),
        ]
    };
    let equality_cuts_counts = |times: u32| {
        vec![
            increment_many(FIRST, 1, times),
            increment_many(SECOND, 1, 1),
            equal(FIRST, SECOND),
        ]
    };

    large_counts_are_kept(property)
        .and_then(|| many_nodes_are_merged(property))
        .and_then(|| property.corners(|property| property.every(large_id_is_not_compared, matches_reference)))
        .and_then(|| property.sizes(MANY, equality_stops_early, matches_reference))
        .and_then(|| property.sizes(FEW, equality_cuts_counts, matches_reference))
}

/// Helper: checks counters with large counts, and with many merges.
pub fn large_counts_are_kept(property: &mut PropertyRunner<Script>) -> Verdict {
    let counts_are_truncated = |times| {
        vec![
            increment_many(FIRST, 2, 3),
            increment_many(SECOND, 1, times),
            value(SECOND),
            merge(FIRST, SECOND),
            increment(FIRST, 0),
            merge(SECOND, FIRST),
            value(SECOND),
        ]
    };
    let late_merge_is_ignored = |rounds| {
        let round = [
            increment(FIRST, 0),
            increment(SECOND, 1),
            merge(FIRST, SECOND),
            value(FIRST),
        ];
        vec![round; rounds].concat()
    };

    property
        .burst(MANY, PAST_16_BITS, counts_are_truncated, matches_reference)
        .and_then(|| property.sizes(65, late_merge_is_ignored, matches_reference))
}

/// Helper: checks that a counter keeps the nodes with boundary IDs apart.
pub fn large_ids_are_kept_apart(property: &mut PropertyRunner<Script>) -> Verdict {
    // Each merge brings a new node, so a wrong rule for shared nodes fails only its own check.
    let ids_are_confused = |largest| {
        let mut script = Vec::new();
        for node in boundary_values(0..=largest) {
            script.extend([copy(EMPTY, SECOND), increment(SECOND, node)]);
            script.extend([merge(FIRST, SECOND), value(FIRST)]);
        }
        script
    };
    property.sizes(u64::MAX, ids_are_confused, matches_reference)
}

/// Helper: checks merges of large counters, each of which is ahead for some nodes.
pub fn many_nodes_are_merged(property: &mut PropertyRunner<Script>) -> Verdict {
    let large_state_is_truncated = |nodes: u64| {
        vec![
            increment_many(FIRST, nodes / 2, 2),
            increment_many(SECOND, nodes, 1),
            merge(FIRST, SECOND),
            value(FIRST),
            increment(SECOND, nodes - 1),
            merge(SECOND, FIRST),
            value(SECOND),
        ]
    };
    property.burst(MANY.into(), BURST.into(), large_state_is_truncated, matches_reference)
}

/// R4, R5: fail points work with any name, with many points, handles and switches, and with two
/// registries.
pub fn fail_points_handle_unusual_names_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    unusual_points(property, is_enabled, matches_reference)
        .and_then(|| unusual_handles(property))
        .and_then(|| unusual_points(property, triggered_name, matches_reference))
        .and_then(|| unusual_points(property, macro_with_action, matches_reference))
}

/// Helper: checks one way to `ask` points with similar names, many points, and a point that is asked
/// many times.
pub fn unusual_points(property: &mut PropertyRunner<Script>, ask: Ask, holds: Property) -> Verdict {
    // A point must be unknown before its `cfg`, and unchanged by the `cfg` of the others.
    let enable_each = |names: Vec<String>| {
        let mut script = Vec::new();
        for name in &names {
            script.extend([ask(name.clone()), cfg(name.clone(), true)]);
        }
        script.extend(names.iter().step_by(2).map(|name| cfg(name.clone(), false)));
        script.extend(names.into_iter().map(ask));
        script
    };
    let names_are_confused = enable_each(any_texts());
    let points_are_dropped = |count| enable_each(numbered_texts(count));

    let ask_a = || ask("a".into());
    let switch_a = |enabled| cfg("a".into(), enabled);
    let registries_share_points = vec![
        switch_a(true),
        swap_instances(),
        ask_a(),
        switch_a(false),
        swap_instances(),
        ask_a(),
    ];

    let point_wears_out = |count| {
        let mut script = vec![switch_a(true); 2];
        script.extend(vec![ask_a(); count]);
        script.extend([switch_a(false), ask_a(), switch_a(true), ask_a()]);
        script
    };

    property
        .corners(|property| property.every([names_are_confused, registries_share_points], holds))
        .and_then(|| property.sizes(FEW, points_are_dropped, holds))
        .and_then(|| property.sizes(FEW as usize, point_wears_out, holds))
}

/// Helper: checks many handles of one point, and an old handle among many points and switches.
pub fn unusual_handles(property: &mut PropertyRunner<Script>) -> Verdict {
    let switch_a = |enabled| cfg("a".into(), enabled);

    let handles_are_detached = |handles: Slot| {
        let mut script = vec![switch_a(false)];
        script.extend((0..handles).map(|handle| keep_handle("a".into(), handle)));
        script.push(switch_a(true));
        script.extend((0..handles).map(handle_is_enabled));
        script
    };
    let old_handle_is_detached = |count| {
        let mut script = vec![switch_a(false), keep_handle("a".into(), 0)];
        for (name, enabled) in numbered_texts(count).into_iter().zip([true, false].into_iter().cycle()) {
            script.extend([cfg(name, !enabled), switch_a(enabled), handle_is_enabled(0)]);
        }
        script
    };

    let mut name_is_changed = Vec::new();
    for name in any_texts() {
        name_is_changed.extend([cfg(name.clone(), false), keep_handle(name.clone(), 0)]);
        name_is_changed.extend([cfg(name, true), handle_is_enabled(0)]);
    }

    property
        .corners(|property| property.every([name_is_changed], follows_the_last_setting))
        .and_then(|| property.sizes(Slot::MAX, handles_are_detached, follows_the_last_setting))
        .and_then(|| property.sizes(65, old_handle_is_detached, follows_the_last_setting))
}

/// R6: the database follows its points with any keys and values, with many keys and failures, and
/// beside another database.
pub fn database_handles_unusual_keys_and_many_failures(property: &mut PropertyRunner<Script>) -> Verdict {
    let use_keys = |keys: Vec<String>| {
        let mut script: Vec<Step> = keys.iter().map(|key| write(key.clone(), key.clone())).collect();
        script.extend(keys.iter().cloned().map(read));

        script.extend(POINTS.iter().map(|&point| enable_fail(point.into())));
        for key in &keys {
            script.extend([write(key.clone(), key.clone()), read(key.clone())]);
        }
        script
    };
    let keys_are_dropped = |count| use_keys(numbered_texts(count));

    // A value that a failed write stores shows in a later read of its key.
    let work = |round: usize| vec![read("a".into()), write("a".into(), format!("v{round}"))];
    let failure = |point: &&str| Outage {
        begin: vec![enable_fail((*point).into())],
        end: vec![disable_fail((*point).into())],
    };
    let failures: Vec<_> = POINTS.iter().map(failure).collect();

    let first_write = vec![write("a".into(), "first".into())];
    let mut scripts = vec![use_keys(any_texts())];
    for script in outages(&failures, 17, work) {
        scripts.push([first_write.clone(), script, vec![read("a".into())], first_write.clone()].concat());
    }
    for Outage { begin, end } in failures {
        let enabled_twice = [
            first_write.clone(),
            begin.clone(),
            begin.clone(),
            work(0),
            end.clone(),
            work(1),
        ];
        let disabled_twice = [first_write.clone(), end.clone(), end, begin.clone(), work(0)];
        let swap = vec![swap_instances()];
        let points_are_shared = [
            first_write.clone(),
            begin,
            swap.clone(),
            first_write.clone(),
            work(0),
            swap,
            work(1),
        ];
        scripts.extend([
            enabled_twice.concat(),
            disabled_twice.concat(),
            points_are_shared.concat(),
        ]);
    }

    property
        .corners(|property| property.every(shrink::never(scripts), calls_follow_their_points))
        .and_then(|| property.sizes(FEW, keys_are_dropped, calls_follow_their_points))
}

fn calls_follow_their_points(case: &Case<'_, Script>) -> Result<(), Violation> {
    writes_follow_their_point(case)?;
    reads_follow_their_point(case)
}
