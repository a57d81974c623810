//! Checks of the database and its two fail points.

use ex28_protocol::{DatabaseOp, Response, Script, Step, steps::*};
use judge::{BURST, Progress, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;

use crate::judge::stored_values::{follows_successful_writes, matches_where_specified};
use crate::judge::{HANDLE, Property, READ, WRITE, one_of, similar_names};

/// A point that the registry has before the database is created.
const OWN_POINT: &str = "mine";

/// Returns a step that writes a value.
pub fn put(key: &str, value: &str) -> Step {
    write(key.to_owned(), value.to_owned())
}

/// Returns a step that reads a key.
pub fn get(key: &str) -> Step {
    read(key.to_owned())
}

/// Generates a read or a write of one of two keys. No value but the empty one is a likely result
/// for a missing key.
fn access() -> impl Strategy<Value = Step> {
    let key = || one_of(&["a", "b"]);
    let value = one_of(&["", "v1", "v2", "v3", "v10", "v100"]);

    prop_oneof![
        key().prop_map(read),
        (key(), value).prop_map(|(key, value)| write(key, value))
    ]
}

/// Generates a step that enables or disables one of `points`.
fn switch(points: &[&str]) -> impl Strategy<Value = Step> + use<> {
    let mut switches = Vec::new();
    for &point in points {
        switches.extend([enable_fail(point.into()), disable_fail(point.into())]);
    }
    select(switches)
}

/// Generates histories of a database whose registry already has some points, enabled or not.
fn histories_after_settings() -> impl Strategy<Value = Vec<Step>> {
    let setting = (one_of(&[WRITE, WRITE, READ, OWN_POINT]), any::<bool>());
    let setting = setting.prop_map(|(name, enabled)| cfg(name, enabled));
    let step = prop_oneof![6 => access(), 1 => switch(&[WRITE, READ])];

    (vec(setting, 1..4), vec(step, 3..8)).prop_map(|(settings, steps)| [settings, vec![new_database()], steps].concat())
}

/// Checks `is_correct` on reads and writes, including similar keys and unusual values.
fn check_values(property: &mut PropertyRunner<Script>, is_correct: Property) -> Verdict {
    let past_16_bits = "x".repeat(66_000);
    let mut unusual_value_is_changed = Vec::new();
    for value in ["one", "two", "one", "ONE", "", " a=b,\n\0é🦀 ", &past_16_bits, "x"] {
        unusual_value_is_changed.extend([get("a"), put("a", value), get("a")]);
    }

    let keys = similar_names("key");
    let mut similar_keys_are_confused = Vec::new();
    for (number, key) in keys.iter().enumerate() {
        similar_keys_are_confused.push(put(key, &number.to_string()));
    }
    similar_keys_are_confused.extend(keys.into_iter().map(read));

    property
        .cases(32)
        .forall(vec(access(), 1..12), is_correct)
        .and_then(|| property.every([unusual_value_is_changed, similar_keys_are_confused], is_correct))
}

/// Returns steps that use a database before, during and after an outage of `point`. The point is
/// enabled twice, and disabled twice.
fn outage(point: &str) -> Vec<Step> {
    let enable = enable_fail(point.to_owned());
    let disable = disable_fail(point.to_owned());

    let mut steps = vec![put("a", "old"), get("a")];

    steps.extend([enable.clone(), enable]);
    steps.extend([
        put("a", "old"),
        put("a", ""),
        put("a", "rejected value"),
        put("b", "rejected value"),
    ]);
    steps.extend([get("a"), get("b"), get("c")]);

    steps.push(disable.clone());
    steps.extend([get("a"), put("d", "new"), get("a"), get("b")]);
    steps.push(disable);
    steps
}

/// Checks `is_correct` on reads and writes while `point` is enabled and disabled.
fn check_point(property: &mut PropertyRunner<Script>, point: &str, is_correct: Property) -> Verdict {
    let step = prop_oneof![4 => access(), 1 => switch(&[point])];
    let later_outage_behaves_differently = [outage(point), outage(point), outage(point)].concat();

    property
        .cases(48)
        .forall(vec(step, 2..14), is_correct)
        .and_then(|| property.every(shrink::by_steps([later_outage_behaves_differently]), is_correct))
}

/// Turns a passing `verdict` into a failure if a new database does not return a written value.
fn require_storage(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let reads_the_value = |response: &Response| *response == Response::read(Ok("one".to_owned()));
    let progress = Progress::new(
        &[put("a", "one"), get("a")],
        "the value cannot be read",
        reads_the_value,
    );
    property.require_progress(verdict, progress)
}

/// R8: `read` returns the value last written to that key.
pub fn database_read_returns_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    check_values(property, matches_where_specified)
}

/// Returns a script that writes very many keys, reads a sample of the keys, and overwrites the
/// first key. The sample is enough to notice that some keys were evicted or never stored.
fn full_database_drops_keys() -> Vec<Step> {
    const SAMPLE_DISTANCE: usize = 100;

    let mut script = Vec::new();
    for key in 0..BURST {
        script.push(put(&key.to_string(), "stored"));
    }
    for key in (0..BURST).step_by(SAMPLE_DISTANCE).chain([BURST - 1]) {
        script.push(get(&key.to_string()));
    }
    script.extend([put("0", "changed"), get("0")]);
    script
}

/// R8: `read` returns no value but that of the key's last successful `write`. While `db_write_fail`
/// is enabled, `write` fails and changes nothing.
pub fn failed_writes_never_change_what_reads_return(property: &mut PropertyRunner<Script>) -> Verdict {
    // Switching one point must not switch the other.
    let step = prop_oneof![2 => access(), 1 => switch(&[WRITE, READ])];

    // A panic on a missing key or an empty string loses no value.
    let probes = [[get("missing")], [put("", "")]];
    let verdict = property.tolerating_panics(&probes, |property| {
        check_values(property, follows_successful_writes)
            .and_then(|| check_point(property, WRITE, follows_successful_writes))
            .and_then(|| check_point(property, READ, follows_successful_writes))
            .and_then(|| property.cases(48).forall(vec(step, 6..20), follows_successful_writes))
            .and_then(|| {
                property
                    .cases(64)
                    .forall(histories_after_settings(), follows_successful_writes)
            })
    });

    require_storage(property, verdict)
        .and_then(|| property.burst(&full_database_drops_keys(), follows_successful_writes))
}

/// R8: while `db_write_fail` is enabled, `write` fails and changes nothing, and `read` works.
pub fn write_fail_point_fails_only_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    check_point(property, WRITE, matches_where_specified)
}

/// R8: while `db_read_timeout` is enabled, `read` fails and `write` works.
pub fn read_fail_point_fails_only_reads(property: &mut PropertyRunner<Script>) -> Verdict {
    check_point(property, READ, matches_where_specified)
}

/// Returns scripts that apply `setting` to `point` and keep a handle, then create a database, and
/// use the database while the point is switched in several orders.
fn use_database_after(point: &str, setting: Step) -> [Vec<Step>; 3] {
    /// More uses than the count of any setting.
    const USES: usize = 4;

    let mut opening = vec![setting, keep_handle(point.into(), HANDLE), new_database()];
    for name in [WRITE, READ, OWN_POINT] {
        opening.push(is_enabled_in_database(name.into()));
    }
    let uses = vec![[put("k", "v"), get("k"), handle_is_enabled(HANDLE)]; USES].concat();
    let enable = [enable_fail(point.into())];
    let disable = [disable_fail(point.into())];

    [
        [&opening[..], &uses, &enable, &uses].concat(),
        [&opening[..], &enable, &uses].concat(),
        [&opening[..], &disable, &uses, &enable, &uses].concat(),
    ]
}

/// R8, R11: `DatabaseService::new` adds its two points if they are missing, and keeps the settings
/// and handles of existing points.
pub fn new_database_keeps_existing_fail_point_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for point in [WRITE, READ, OWN_POINT] {
        for setting in [
            cfg(point.into(), true),
            cfg(point.into(), false),
            cfg_times(point.into(), 2),
        ] {
            scripts.extend(use_database_after(point, setting));
        }
    }
    property.every(scripts, matches_where_specified)
}

/// R8: `enable_fail` and `disable_fail` set only the named point, and ignore unknown names.
pub fn enable_and_disable_fail_ignore_unknown_names(property: &mut PropertyRunner<Script>) -> Verdict {
    let all_disabled = [cfg(OWN_POINT.into(), false), new_database()];
    let all_enabled = [
        cfg(OWN_POINT.into(), true),
        new_database(),
        enable_fail(WRITE.into()),
        enable_fail(READ.into()),
    ];

    let mut names = similar_names(WRITE);
    names.extend([OWN_POINT, "db_read", READ].map(str::to_owned));

    let mut scripts = Vec::new();
    for name in names {
        let queries = [name.as_str(), OWN_POINT, WRITE, READ].map(|point| is_enabled_in_database(point.into()));
        scripts.push([&all_disabled[..], &[enable_fail(name.clone())], &queries].concat());
        scripts.push([&all_enabled[..], &[disable_fail(name.clone())], &queries].concat());
    }
    property.every(scripts, matches_reference)
}

/// R8: no write is lost when several threads write at once, and a concurrent read returns the old
/// or the new value.
pub fn concurrent_database_writes_are_not_lost(property: &mut PropertyRunner<Script>) -> Verdict {
    let writing = |key: &str, value: &str| DatabaseOp::Write(key.to_owned(), value.to_owned());
    let race = |first, second| race_database(first, second, Schedule::default());

    let different_keys = race(writing("a", "1"), writing("b", "2"));
    let same_key = race(writing("a", "1"), writing("a", "2"));
    let write_and_read = race(writing("a", "new"), DatabaseOp::Read("a".to_owned()));

    let verdict = property.atomic(vec![
        vec![different_keys.clone(), get("a"), get("b")],
        vec![same_key, get("a")],
        vec![put("a", "old"), different_keys, get("a"), get("b")],
        vec![put("a", "old"), write_and_read, get("a")],
    ]);
    require_storage(property, verdict)
}
