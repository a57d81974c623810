//! Checks of the database's two fail points. The database need not store anything.

use std::collections::{BTreeMap, BTreeSet};

use ex28_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::{Property, one_of};

pub const POINTS: &[&str] = &["db_write_fail", "db_read_timeout"];
const KEYS: &[&str] = &["a", "b"];

/// Generates reads, writes and steps from the strategy `switch`, after a write of each key.
fn histories(switch: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        one_of(KEYS).prop_map(read),
        (one_of(KEYS), "v[0-9]{3}").prop_map(|(key, value)| write(key, value)),
        switch,
    ];

    vec(step, 6..24).prop_map(|steps| {
        let first_writes = KEYS.iter().map(|&key| write(key.into(), "first".into()));
        first_writes.chain(steps).collect()
    })
}

/// Checks `holds` on histories that never call `disable_fail`.
fn check_enabling(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let switch = one_of(POINTS).prop_map(enable_fail);
    property.cases(48).forall(histories(switch), holds)
}

/// R6: `write` fails exactly while `db_write_fail` is enabled, and then stores nothing.
pub fn write_fails_while_its_point_is_enabled(property: &mut PropertyRunner<Script>) -> Verdict {
    let failed_write_is_stored = vec![
        write("a".into(), "first".into()),
        enable_fail("db_write_fail".into()),
        write("a".into(), "second".into()),
        read("a".into()),
    ];
    check_enabling(property, writes_follow_their_point)
        .and_then(|| property.every([failed_write_is_stored], writes_follow_their_point))
}

pub fn writes_follow_their_point(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut accepted = BTreeSet::new();
    let mut rejected = BTreeSet::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::write { value, .. }, Response::write(is_ok)) => {
                ensure!(*response == case.expected()[at], case.wrong_response(at));
                let values = if *is_ok { &mut accepted } else { &mut rejected };
                values.insert(value);
            }
            // An empty value is a usual result for a missing key.
            (_, Response::read(Some(value))) if !value.is_empty() => {
                let is_from_failed_write = rejected.contains(value) && !accepted.contains(value);
                let expected = format!("anything but {value:?}");
                let violation = Violation::new(at, expected, format!("Some({value:?})"));
                ensure!(
                    !is_from_failed_write,
                    violation.rule("R6: a `write` that fails stores nothing.")
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6: `read` of a written key fails exactly while `db_read_timeout` is enabled.
pub fn read_fails_while_its_point_is_enabled(property: &mut PropertyRunner<Script>) -> Verdict {
    check_enabling(property, reads_follow_their_point)
}

pub fn reads_follow_their_point(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut written_keys = BTreeSet::new();
    // A shrunk script may read a key that was never written, which the statement leaves open.
    let mut specified_keys = BTreeSet::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::write { key, .. }, Response::write(is_ok)) => {
                if *is_ok {
                    written_keys.insert(key);
                }
                if case.expected()[at] == Response::write(true) {
                    specified_keys.insert(key);
                }
            }
            (Step::read { key }, Response::read(value)) if specified_keys.contains(key) => {
                let must_fail = case.expected()[at] == Response::read(None);
                if must_fail {
                    ensure!(value.is_none(), Violation::new(at, "Err(..)", "Ok(..)"));
                } else if written_keys.contains(key) {
                    ensure!(value.is_some(), Violation::new(at, "Ok(..)", "Err(..)"));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6: `disable_fail` disables the named point, and no other point.
pub fn disable_fail_undoes_enable_fail(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        enable_fail("db_write_fail".into()),
        write("a".into(), "first".into()),
        disable_fail("db_write_fail".into()),
        write("a".into(), "second".into()),
    ];

    let switch = prop_oneof![
        one_of(POINTS).prop_map(enable_fail),
        one_of(POINTS).prop_map(disable_fail)
    ];
    let other_point_is_switched = [[0, 1], [1, 0]].map(|order| {
        let [kept, switched] = order.map(|index| POINTS[index].to_owned());
        let calls = [write("a".into(), "first".into()), read("a".into())];

        let mut script = calls.to_vec();
        let switches = [
            enable_fail(kept.clone()),
            enable_fail(switched.clone()),
            disable_fail(switched),
            disable_fail(kept),
        ];
        for switch in switches {
            script.push(switch);
            script.extend(calls.clone());
        }
        script
    });

    property
        .every(shrink::never([script]), matches_reference)
        .and_then(|| property.every(other_point_is_switched, outcomes_depend_on_the_enabled_points))
        .and_then(|| {
            property
                .cases(48)
                .forall(histories(switch), outcomes_depend_on_the_enabled_points)
        })
}

/// Requires that a call has the same outcome whenever the same points are enabled. The checks of
/// `write` and `read` decide whether that outcome is right.
fn outcomes_depend_on_the_enabled_points(case: &Case<'_, Script>) -> Result<(), Violation> {
    let describe = |is_ok| if is_ok { "Ok(..)" } else { "Err(..)" };

    let mut enabled = BTreeSet::new();
    let mut written_keys = BTreeSet::new();
    let mut first_outcomes = BTreeMap::new();
    for (at, step, response) in case.steps() {
        let (call, is_ok) = match (step, response) {
            (Step::enable_fail { name }, _) => {
                enabled.insert(name);
                continue;
            }
            (Step::disable_fail { name }, _) => {
                enabled.remove(name);
                continue;
            }
            (Step::write { key, .. }, Response::write(is_ok)) => {
                written_keys.extend(is_ok.then_some(key));
                ("write", *is_ok)
            }
            (Step::read { key }, Response::read(value)) if written_keys.contains(key) => ("read", value.is_some()),
            _ => continue,
        };

        let was_ok = *first_outcomes.entry((call, enabled.clone())).or_insert(is_ok);
        let expected = format!("{}, as earlier with the same points enabled", describe(was_ok));
        ensure!(is_ok == was_ok, Violation::new(at, expected, describe(is_ok)));
    }
    Ok(())
}
