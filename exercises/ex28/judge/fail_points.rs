//! Checks of fail points, their handles and the macro.

use ex28_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::corners::{unusual_handles, unusual_points};
use crate::judge::one_of;

/// Makes a step that asks the point with this name.
pub type Ask = fn(String) -> Step;

fn point_name() -> impl Strategy<Value = String> {
    one_of(&["a", "a", "b", "db"])
}

/// Generates a step that enables or disables a point.
fn switch() -> impl Strategy<Value = Step> {
    (point_name(), any::<bool>()).prop_map(|(name, enabled)| cfg(name, enabled))
}

/// Compares with the reference, but makes no difference between an unknown and a disabled point.
pub fn follows_the_last_setting(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let agrees = match expected {
            Response::is_enabled(None | Some(false)) => *actual != Response::is_enabled(Some(true)),
            Response::handle_is_enabled(None) => true,
            _ => actual == expected,
        };
        ensure!(agrees, case.wrong_response(at));
    }
    Ok(())
}

/// Checks one way to ask unknown, enabled and disabled points.
fn check_answers(property: &mut PropertyRunner<Script>, ask: Ask) -> Verdict {
    let step = prop_oneof![switch(), point_name().prop_map(ask)];

    property.cases(40).forall(vec(step, 4..24), follows_the_last_setting)
}

/// Checks one way to ask points that are configured once, and never switched.
fn check_new_points(property: &mut PropertyRunner<Script>, ask: Ask) -> Verdict {
    let points = [("disk", true), ("net", false), ("lock", false), ("clock", true)];
    let scripts = points.map(|(name, enabled)| [cfg(name.into(), enabled), ask(name.into())]);
    property.every(shrink::never(scripts), follows_the_last_setting)
}

/// R4: a new point has the state that its `cfg` gave it.
pub fn a_new_point_has_the_state_of_its_cfg(property: &mut PropertyRunner<Script>) -> Verdict {
    check_new_points(property, is_enabled)
}

/// R5: at a new point, `fail_point!` returns an error exactly if `cfg` has enabled the point.
pub fn fail_point_macro_asks_a_new_point(property: &mut PropertyRunner<Script>) -> Verdict {
    check_new_points(property, macro_with_return)
}

/// R4: a point is enabled or disabled according to its last `cfg`.
pub fn cfg_enables_and_disables_a_fail_point(property: &mut PropertyRunner<Script>) -> Verdict {
    check_answers(property, is_enabled).and_then(|| unusual_points(property, is_enabled, follows_the_last_setting))
}

/// R4: on a handle from `get`, `is_enabled` follows the point's last `cfg`, even a later one.
pub fn fail_point_handles_see_later_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    const HANDLES: Slot = 2;

    let step = prop_oneof![
        3 => switch(),
        1 => (point_name(), 0..HANDLES).prop_map(|(name, handle)| keep_handle(name, handle)),
        3 => (0..HANDLES).prop_map(handle_is_enabled),
    ];

    let scripts = vec(step, 12..48);
    property
        .cases(64)
        .forall(scripts, follows_the_last_setting)
        .and_then(|| unusual_handles(property))
}

/// R5: `fail_point!` returns an error exactly if the point is enabled.
pub fn fail_point_macro_returns_triggered(property: &mut PropertyRunner<Script>) -> Verdict {
    check_answers(property, macro_with_return)
        .and_then(|| unusual_points(property, macro_with_return, follows_the_last_setting))
}

/// R5: `fail_point!` runs its action once if the point is enabled, and otherwise not at all.
pub fn fail_point_macro_runs_its_action_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_answers(property, macro_with_action);
    verdict.and_then(|| check_answers(property, macro_with_returning_action))
}
