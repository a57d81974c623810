//! Uses fail points through the macro and on several threads.

use std::thread;

use ex28::fail_point;
use ex28::fault_injection::{DatabaseService, FailPoint, FailPointRegistry};
use ex28_protocol::{DatabaseOp, DatabaseResult, PointOp, Runs};
use runner::schedule::{Raced, Schedule, race};

use super::point_name;

/// Makes `pairs` pairs of calls of `fires`, each call on a new handle. Counts the pairs in which
/// both calls fire.
pub(super) fn count_double_firings(registry: &FailPointRegistry, name: &str, pairs: u32) -> u32 {
    let fires = || match FailPointRegistry::get(registry, name) {
        Some(point) => FailPoint::fires(&point),
        None => false,
    };

    let mut double_firings = 0;
    for _ in 0..pairs {
        let first_fires = fires();
        let second_fires = fires();
        if first_fires && second_fires {
            double_firings += 1;
        }
    }
    double_firings
}

/// Runs two calls on two threads: the first on `handle`, and the second on a clone of `handle`.
pub(super) fn race_point(
    handle: Option<&FailPoint>,
    first: PointOp,
    second: PointOp,
    schedule: Schedule,
) -> Raced<Option<bool>> {
    let perform = |handle: Option<&FailPoint>, operation| match operation {
        PointOp::Fires => handle.map(FailPoint::fires),
        PointOp::IsEnabled => handle.map(FailPoint::is_enabled),
    };

    let clone = handle.cloned();
    race(schedule, || perform(handle, first), || perform(clone.as_ref(), second))
}

/// Takes a handle of a disabled point, and enables the point on another thread. Returns whether the
/// handle is then enabled.
pub(super) fn enable_on_another_thread(name: String) -> bool {
    let mut registry = FailPointRegistry::new();
    FailPointRegistry::cfg(&mut registry, &name, false);
    let Some(handle) = FailPointRegistry::get(&registry, &name) else {
        return false;
    };

    let enabler = thread::spawn(move || FailPointRegistry::cfg(&mut registry, &name, true));
    enabler.join().is_ok() && FailPoint::is_enabled(&handle)
}

/// Returns 7, unless the fail point returns an error first. The error type is not imported here,
/// because the macro must find that type by itself.
pub(super) fn macro_with_return(
    registry: &FailPointRegistry,
    name: &str,
) -> Result<u32, ex28::fault_injection::FailPointError> {
    fail_point!(registry, name);
    Ok(7)
}

/// Counts the runs of a fail point's action and of the statement after the fail point.
pub(super) fn macro_with_action(registry: &FailPointRegistry, name: &str) -> Runs {
    let mut actions = 0;
    let mut after = 0;

    fail_point!(registry, name, actions += 1);
    after += 1;

    Runs { actions, after }
}

/// Runs two calls on a database, on two threads.
pub(super) fn race_database(
    database: &DatabaseService,
    first: DatabaseOp,
    second: DatabaseOp,
    schedule: Schedule,
) -> Raced<DatabaseResult> {
    let perform = |operation| {
        let result = match operation {
            DatabaseOp::Write(key, value) => DatabaseService::write(database, &key, &value).map(|()| None),
            DatabaseOp::Read(key) => DatabaseService::read(database, &key).map(Some),
        };
        result.map_err(point_name)
    };
    race(schedule, || perform(first), || perform(second))
}
