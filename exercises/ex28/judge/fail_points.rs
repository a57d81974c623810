//! Checks of the exact behaviour of fail points, their handles and the macro.

use std::collections::BTreeMap;

use ex28_protocol::{PointOp, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::{HANDLE, POINT, one_of, similar_names};

/// Makes a step that asks the point with this name.
pub type Ask = fn(String) -> Step;

fn point_name() -> impl Strategy<Value = String> {
    one_of(&["a", "b", "db"])
}

/// Generates a step that enables or disables a point.
fn switch() -> impl Strategy<Value = Step> {
    (point_name(), any::<bool>()).prop_map(|(name, enabled)| cfg(name, enabled))
}

/// Generates a step that gives a point a count below `limit`.
fn count_below(limit: u32) -> impl Strategy<Value = Step> {
    (point_name(), 0..limit).prop_map(|(name, count)| cfg_times(name, count))
}

/// Generates a call of `is_enabled` or of `fires`.
fn question() -> impl Strategy<Value = Step> {
    prop_oneof![point_name().prop_map(is_enabled), point_name().prop_map(fires)]
}

/// Returns a script that enables one of several similarly named points at a time, and each time
/// asks all the points.
pub fn enable_similar_names_in_turn(ask: Ask) -> Vec<Step> {
    let names = similar_names("db");

    let mut script = Vec::new();
    for name in &names {
        script.push(cfg(name.clone(), true));
        script.extend(names.iter().cloned().map(ask));
        script.push(cfg(name.clone(), false));
    }
    script
}

/// Returns a script in which `fires` races with `other` on a point with this `count`. The script
/// then counts the firings that are left.
pub fn race_on_count(count: u32, other: PointOp) -> Vec<Step> {
    vec![
        cfg_times(POINT.into(), count),
        keep_handle(POINT.into(), HANDLE),
        race_point(PointOp::Fires, other, Schedule::default()),
        firings(HANDLE, 3),
    ]
}

/// R5, R11: a point is enabled or disabled according to its last `cfg`.
pub fn cfg_enables_and_disables_a_fail_point(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![1 => switch(), 2 => question()];
    property.cases(64).forall(vec(step, 1..12), known_points_follow_cfg)
}

/// Requires that each configured point answers with its last setting. Another check covers unknown
/// points.
fn known_points_follow_cfg(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut settings = BTreeMap::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::cfg { name, enabled }, _) => {
                settings.insert(name, *enabled);
            }
            (Step::is_enabled { name }, Response::is_enabled(answer))
            | (Step::fires { name }, Response::fires(answer)) => {
                let setting = settings.get(name).copied();
                ensure!(
                    setting.is_none() || *answer == setting,
                    Violation::wrong_value(at, setting, answer)
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R5, R11: `get` returns the point with exactly that name, or `None` if it was never configured.
pub fn get_returns_none_for_an_unknown_fail_point(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (vec(question(), 1..4), switch(), vec(question(), 1..6))
        .prop_map(|(before, switch, after)| [before, vec![switch], after].concat());
    let similar_names_are_confused = enable_similar_names_in_turn(is_enabled);

    property
        .cases(32)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::by_steps([similar_names_are_confused]), matches_reference))
}

/// Returns a script that takes a handle, creates more points than one byte can number, and then
/// switches the handle's point.
fn growing_registry_detaches_a_handle() -> Vec<Step> {
    const OTHER_POINTS: usize = 260;

    let mut script = vec![cfg(POINT.into(), false), keep_handle(POINT.into(), HANDLE)];
    for number in 0..OTHER_POINTS {
        script.push(cfg(format!("p{number}"), number % 2 == 0));
    }

    for enabled in [true, true, false, false, true] {
        script.extend([cfg(POINT.into(), enabled), handle_is_enabled(HANDLE)]);
    }
    for number in [0, 1, OTHER_POINTS - 1] {
        script.push(is_enabled(format!("p{number}")));
    }
    script
}

/// R5: a handle sees later changes to its point.
pub fn fail_point_handles_see_later_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    const HANDLES: Slot = 2;

    let name = || one_of(&["a", "b"]);
    let step = prop_oneof![
        3 => (name(), any::<bool>()).prop_map(|(name, enabled)| cfg(name, enabled)),
        2 => (name(), 0..HANDLES).prop_map(|(name, handle)| keep_handle(name, handle)),
        3 => (0..HANDLES).prop_map(handle_is_enabled),
    ];

    property
        .cases(48)
        .forall(vec(step, 4..20), matches_reference)
        .and_then(|| {
            property.every(
                shrink::by_steps([growing_registry_detaches_a_handle()]),
                matches_reference,
            )
        })
}

/// R5: a handle sees what another thread configures.
pub fn fail_point_handles_work_across_threads(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![enable_on_another_thread(POINT.into())];
    property.every(shrink::by_steps([script]), matches_reference)
}

/// Returns a script that gives a point a `count`, makes `calls` calls and a few more, and reads
/// `is_enabled` in between. The script then enables the point, which must fire without a limit.
fn use_count(count: u32, calls: u32) -> Vec<Step> {
    vec![
        cfg_times(POINT.into(), count),
        keep_handle(POINT.into(), HANDLE),
        handle_is_enabled(HANDLE),
        firings(HANDLE, calls),
        handle_is_enabled(HANDLE),
        firings(HANDLE, 3),
        handle_is_enabled(HANDLE),
        cfg(POINT.into(), true),
        firings(HANDLE, 1100),
    ]
}

/// R6: after `cfg_times(name, n)`, the point fires exactly `n` times.
pub fn cfg_times_fires_exactly_n_times(property: &mut PropertyRunner<Script>) -> Verdict {
    const PAST_8_BITS: u32 = 300;
    const PAST_16_BITS: u32 = 66_000;

    let step = prop_oneof![
        2 => count_below(4),
        1 => switch(),
        5 => point_name().prop_map(fires),
        2 => point_name().prop_map(is_enabled),
    ];

    let zero_means_unlimited = use_count(0, 3);
    let is_enabled_uses_a_firing = use_count(2, 1);
    let mut fixed = vec![
        zero_means_unlimited,
        is_enabled_uses_a_firing,
        use_count(65_537, PAST_16_BITS),
    ];
    // A narrow or signed type, or a special value, changes one of these counts.
    fixed.extend([255, 257, 1 << 31, u32::MAX].map(|count| use_count(count, PAST_8_BITS)));

    property
        .cases(48)
        .forall(vec(step, 1..20), matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// R6: threads that share a point share its count.
pub fn cfg_times_count_is_shared_between_threads(property: &mut PropertyRunner<Script>) -> Verdict {
    // A point that ignores its count would be atomic too.
    let count_is_ignored = [
        cfg_times(POINT.into(), 2),
        keep_handle(POINT.into(), HANDLE),
        firings(HANDLE, 3),
    ];
    let races = vec![
        race_on_count(1, PointOp::Fires),
        race_on_count(2, PointOp::Fires),
        race_on_count(0, PointOp::Fires),
        race_on_count(0, PointOp::IsEnabled),
    ];

    property
        .every(shrink::never([count_is_ignored]), matches_reference)
        .and_then(|| property.atomic(races))
}

/// R6: each setting creates the point or replaces its previous setting, also for existing handles.
pub fn new_fail_point_setting_replaces_the_old(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More calls than any count below.
    const CALLS: u32 = 5;

    let mut settings = vec![cfg(POINT.into(), true), cfg(POINT.into(), false)];
    settings.extend([0, 1, 3].map(|count| cfg_times(POINT.into(), count)));
    settings.extend([0.0, -1.0, 1.0].map(|probability| cfg_chance(POINT.into(), probability)));

    let mut scripts = Vec::new();
    for first in &settings {
        for second in &settings {
            let mut script = vec![first.clone(), keep_handle(POINT.into(), HANDLE), fires(POINT.into())];
            script.extend([second.clone(), fires(POINT.into()), firings(HANDLE, CALLS)]);
            script.extend([first.clone(), firings(HANDLE, CALLS)]);
            scripts.push(script);
        }
    }
    property.every(scripts, matches_reference)
}

/// Checks one form of the macro on unknown, switched and counted points.
fn check_macro(property: &mut PropertyRunner<Script>, ask: Ask) -> Verdict {
    let step = prop_oneof![2 => switch(), 1 => count_below(3), 4 => point_name().prop_map(ask)];

    let mut count_is_not_used_once = vec![cfg_times(POINT.into(), 2)];
    count_is_not_used_once.extend(vec![ask(POINT.into()); 4]);
    let similar_names_are_confused = enable_similar_names_in_turn(ask);

    property
        .cases(32)
        .forall(vec(step, 1..12), matches_reference)
        .and_then(|| property.every([count_is_not_used_once, similar_names_are_confused], matches_reference))
}

/// R7, R11: `fail_point!` calls `fires` once and returns `Triggered(name)` if the point fires.
pub fn fail_point_macro_returns_triggered(property: &mut PropertyRunner<Script>) -> Verdict {
    check_macro(property, macro_with_return)
}

/// R7, R11: `fail_point!` runs its action once if the point fires, and the function continues.
pub fn fail_point_macro_runs_its_action_once(property: &mut PropertyRunner<Script>) -> Verdict {
    check_macro(property, macro_with_action)
}
