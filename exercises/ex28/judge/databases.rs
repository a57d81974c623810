//! The database and its two fail points.

use crate::judge::similar_names;
use ex28_protocol::{DatabaseOp, Response, Script, Step, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;
use runner::schedule::Schedule;
use std::collections::{BTreeMap, BTreeSet};

pub const WRITE: &str = "db_write_fail";
pub const READ: &str = "db_read_timeout";

fn key() -> impl Strategy<Value = String> {
    select(vec!["a", "b"]).prop_map(str::to_owned)
}

fn written() -> impl Strategy<Value = Step> {
    (key(), "[a-z]{0,3}").prop_map(|(key, value)| write(key, value))
}

/// A value that no implementation returns for a missing key.
const REJECTED: &str = "rejected value";

fn put(key: &str, value: &str) -> Step {
    write(key.to_owned(), value.to_owned())
}

fn get(key: &str) -> Step {
    read(key.to_owned())
}

/// The property that results equal the reference's, except for keys that were never written.
fn matches_where_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut written = BTreeSet::new();
    for ((at, step, actual), expected) in case.steps().zip(case.expected()) {
        match (step, expected) {
            (Step::database {}, _) => written.clear(),
            (Step::write { key, .. }, Response::write(Ok(()))) => {
                written.insert(key);
            }
            (Step::read { key }, Response::read(Ok(_))) if !written.contains(key) => {
                ensure!(
                    *actual != Response::read(Ok(REJECTED.to_owned())),
                    Violation::new(at, "anything but the value of the failed write", Script::show(actual))
                );
                continue;
            }
            _ => {}
        }
        if actual != expected {
            return Err(Violation::wrong_value(
                at,
                format_args!("{}", Script::show(expected)),
                format_args!("{}", Script::show(actual)),
            ));
        }
    }
    Ok(())
}

/// R8: `read` returns the value last written to that key.
pub fn database_read_returns_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    check_values(property, matches_where_specified)
}

/// R8: `read` returns no value but that of the key's last successful `write`. While `db_write_fail`
/// is enabled, `write` fails and changes nothing.
pub fn failed_writes_never_change_what_reads_return(property: &mut PropertyRunner<Script>) -> Verdict {
    // Reading a sample of the keys is enough to notice that some were evicted or never stored.
    let writes = (0..BURST).map(|key| put(&key.to_string(), "stored"));
    let reads = (0..BURST)
        .step_by(100)
        .chain([BURST - 1])
        .map(|key| get(&key.to_string()));
    let overwrite = [put("0", "changed"), get("0")];
    let burst: Vec<Step> = writes.chain(reads).chain(overwrite).collect();

    // Switching one point must not switch the other.
    let switches = [WRITE, READ].map(|point| [enable(point.to_owned()), disable(point.to_owned())]);
    let step = prop_oneof![written(), key().prop_map(read), select(switches.concat())];

    let probes = [[get("missing")], [put("", "")]];
    let verdict = property.tolerating_panics(&probes, |property| {
        check_values(property, follows_successful_writes)
            .and_then(|| check_point(property, WRITE, follows_successful_writes))
            .and_then(|| check_point(property, READ, follows_successful_writes))
            .and_then(|| property.cases(48).forall(vec(step, 6..20), follows_successful_writes))
    });
    require_storage(property, verdict).and_then(|| property.burst(&burst, follows_successful_writes))
}

/// Compares reads with the writes that the submission accepted. A write may always fail.
fn follows_successful_writes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut values, mut must_fail, mut reads_may_fail) = (BTreeMap::<&String, &String>::new(), false, false);
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::enable { name }, _) if name == WRITE => must_fail = true,
            (Step::enable { .. }, _) => reads_may_fail = true,
            (Step::disable { name }, _) if name == WRITE => must_fail = false,
            (Step::disable { .. }, _) => reads_may_fail = false,
            (Step::write { key, value }, Response::write(Ok(()))) => {
                ensure!(
                    !must_fail,
                    Violation::new(at, format!("an error, because {WRITE} is enabled"), "Ok(())")
                );
                values.insert(key, value);
            }
            (Step::read { key }, Response::read(Ok(read))) => {
                let expected = match values.get(key) {
                    Some(value) if *value != read => format!("{value:?}, the last successful write"),
                    None if read == REJECTED => "anything but the value of the failed write".to_owned(),
                    _ => continue,
                };
                return Err(Violation::new(at, expected, format!("{read:?}")));
            }
            // Without a fail point to explain it, an error is how a design reports a missing key.
            (Step::read { key }, Response::read(Err(name))) if !must_fail && !reads_may_fail && name != WRITE => {
                if let Some(value) = values.get(key) {
                    let expected = format!("{value:?}, the last successful write");
                    return Err(Violation::new(at, expected, format!("Err({name:?})")));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Fails a vacuous pass: a new database must return a value that was written to it.
fn require_storage(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let progress = Progress::new(
        &[put("a", "one"), get("a")],
        "the value cannot be read",
        |response| matches!(response, Response::read(Ok(value)) if value == "one"),
    );
    property.require_progress(verdict, progress)
}

/// A property of a script and its responses.
type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Checks reads and writes of similar keys and unusual values.
fn check_values(property: &mut PropertyRunner<Script>, predicate: Property) -> Verdict {
    let step = prop_oneof![written(), key().prop_map(read)];
    let keys = similar_names("key");
    let writes = keys.iter().enumerate().map(|(index, key)| put(key, &index.to_string()));
    let values = [
        "one",
        "two",
        "one",
        "ONE",
        "",
        " a=b,\n\0é🦀 ",
        &"x".repeat(66_000),
        "x",
    ]
    .map(|value| [get("a"), put("a", value), get("a")]);
    let fixed = vec![values.concat(), writes.chain(keys.iter().map(|key| get(key))).collect()];
    property
        .cases(32)
        .forall(vec(step, 1..12), predicate)
        .and_then(|| property.every(fixed, predicate))
}

/// Checks reads and writes while `point` is switched on and off.
fn check_point(property: &mut PropertyRunner<Script>, point: &str, predicate: Property) -> Verdict {
    let (on, off) = (enable(point.to_owned()), disable(point.to_owned()));
    let round = [
        put("a", "old"),
        get("a"),
        on.clone(),
        on.clone(),
        put("a", "old"),
        put("a", ""),
        put("a", REJECTED),
        put("b", REJECTED),
        get("a"),
        get("b"),
        get("c"),
        off.clone(),
        get("a"),
        put("d", "new"),
        get("a"),
        get("b"),
        off.clone(),
    ];
    let step = prop_oneof![2 => written(), 2 => key().prop_map(read), 1 => select(vec![on, off])];
    property
        .cases(48)
        .forall(vec(step, 2..14), predicate)
        .and_then(|| property.every(shrink::by_steps([vec![round; 3].concat()]), predicate))
}

/// R8: while `db_write_fail` is enabled, `write` fails and changes nothing, and `read` works.
pub fn write_fail_point_fails_only_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    check_point(property, WRITE, matches_where_specified)
}

/// R8: while `db_read_timeout` is enabled, `read` fails and `write` works.
pub fn read_fail_point_fails_only_reads(property: &mut PropertyRunner<Script>) -> Verdict {
    check_point(property, READ, matches_where_specified)
}

/// R8, R11: `DatabaseService::new` adds its two points if they are missing, and keeps the settings
/// and handles of existing points.
pub fn new_database_keeps_existing_fail_point_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    let queries = [WRITE, READ, "other"].map(|name| knows(name.to_owned())).to_vec();
    let uses = vec![[put("k", "v"), get("k"), held(0)]; 4].concat();
    for point in [WRITE, READ, "other"] {
        let name = || point.to_owned();
        for setting in [cfg(name(), true), cfg(name(), false), times(name(), 2)] {
            let start = [vec![setting, hold(name(), 0), database()], queries.clone()].concat();
            let (on, off) = ([enable(name())], [disable(name())]);
            scripts.push([&start[..], &uses, &on, &uses].concat());
            scripts.push([&start[..], &on, &uses].concat());
            scripts.push([&start[..], &off, &uses, &on, &uses].concat());
        }
    }
    property.every(scripts, matches_where_specified)
}

/// R8: `enable_fail` and `disable_fail` set only the named point, and ignore unknown names.
pub fn enable_and_disable_fail_ignore_unknown_names(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    let known = ["mine", WRITE, READ].map(str::to_owned);
    for name in similar_names(WRITE)
        .into_iter()
        .chain(["mine", "db_read", READ].map(str::to_owned))
    {
        for (was_on, switch) in [(false, enable(name.clone())), (true, disable(name.clone()))] {
            let mut script = vec![cfg("mine".to_owned(), was_on), database()];
            if was_on {
                script.extend([WRITE, READ].map(|point| enable(point.to_owned())));
            }
            script.extend([switch, knows(name.clone())]);
            script.extend(known.clone().map(knows));
            scripts.push(script);
        }
    }
    property.every(scripts, matches_reference)
}

/// R8: no write is lost when several threads write at once, and a concurrent read returns the old
/// or the new value.
pub fn concurrent_database_writes_are_not_lost(property: &mut PropertyRunner<Script>) -> Verdict {
    let writing = |key: &str, value: &str| DatabaseOp::Write(key.to_owned(), value.to_owned());
    let race = |a, b| race_database(a, b, Schedule::default());
    let scripts = vec![
        vec![race(writing("a", "1"), writing("b", "2")), get("a"), get("b")],
        vec![race(writing("a", "1"), writing("a", "2")), get("a")],
        vec![
            put("a", "old"),
            race(writing("a", "1"), writing("b", "2")),
            get("a"),
            get("b"),
        ],
        vec![
            put("a", "old"),
            race(writing("a", "new"), DatabaseOp::Read("a".to_owned())),
            get("a"),
        ],
    ];
    let verdict = property.atomic(scripts);
    require_storage(property, verdict)
}
