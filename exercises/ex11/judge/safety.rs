//! The safety property of histories. It accepts every refusal, and every read that is recent enough.

use std::collections::BTreeMap;

use ex11_protocol::{Kind, Level, Response, Script, Step, steps::*};
use judge::{Generated, Progress, PropertyRunner, Verdict, Violation};

use crate::judge::Case;
use crate::judge::fixed::{edge_inputs, get, isolate, put, three_nodes};
use crate::judge::model::Cluster;

const HEALING_RULE: &str = "R7: after healing, all nodes have the last write of each key.";

/// The guarantees of a session, and the version of each key that it last wrote and read.
#[derive(Default)]
struct Session<'a> {
    reads_own_writes: bool,
    has_monotonic_reads: bool,
    has_monotonic_writes: bool,
    written: BTreeMap<&'a str, usize>,
    read: BTreeMap<&'a str, usize>,
}

/// The oldest version that a read may return, and the reason.
type Floor = (usize, &'static str);

/// The property that only a quorum accepts a write, that reads return acknowledged values that are
/// recent enough, and that sessions keep their guarantees.
pub fn is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let mut steps = case.steps();
    let Some(mut cluster) = steps.find_map(|(_, step, _)| Cluster::created_by(step)) else {
        return Ok(());
    };
    let mut sessions = BTreeMap::<u8, Session<'_>>::new();
    // The latest version of each key that a read can have shown since the client last moved.
    let mut shown = BTreeMap::<&str, usize>::new();
    for (at, step, response) in steps {
        match (step, response) {
            (Step::partition { .. } | Step::connect { .. } | Step::heal {}, _) => shown.clear(),
            (Step::session { s, own, reads, writes }, _) => {
                let session = Session {
                    reads_own_writes: *own,
                    has_monotonic_reads: *reads,
                    has_monotonic_writes: *writes,
                    ..Session::default()
                };
                sessions.insert(*s, session);
            }
            (Step::write { .. }, Response::write(Ok(_))) => check_quorum(at, &cluster)?,
            (Step::read { key, level }, Response::read(Ok(value))) => {
                let floor = floor(&cluster, key, *level);
                let [_, latest] = check_read(at, cluster.values(key), floor, value.as_ref())
                    .map_err(|violation| violation.rule(read_rule(&cluster, key, floor)))?;
                shown.insert(key, latest);
            }
            (Step::session_write { s, key, .. }, Response::session_write(Ok(_))) => {
                check_quorum(at, &cluster)?;
                let session = sessions.entry(*s).or_default();
                let is_missing = |(key, version): &(&&str, &usize)| {
                    shown.get(**key).is_some_and(|shown| shown < *version)
                        && cluster.latest_reachable(key)[1] < **version
                };
                if session.has_monotonic_writes
                    && let Some((missing, _)) = session.written.iter().find(is_missing)
                {
                    let expected = format!("an error, because this side lacks the session's write of {missing:?}");
                    return Err(Violation::new(at, expected, "the write is acknowledged"));
                }
                session.written.insert(key, cluster.values(key).len() + 1);
            }
            (Step::session_read { s, key, level }, Response::session_read(Ok(value))) => {
                let session = sessions.entry(*s).or_default();
                let known = |versions: &BTreeMap<&str, usize>, is_wanted: bool| {
                    versions.get(key.as_str()).copied().filter(|_| is_wanted).unwrap_or(0)
                };
                let own = (
                    known(&session.written, session.reads_own_writes),
                    "the session has written",
                );
                let earlier = (
                    known(&session.read, session.has_monotonic_reads),
                    "the session has read",
                );
                let floor = floor(&cluster, key, *level).max(own).max(earlier);
                let [earliest, _] = check_read(at, cluster.values(key), floor, value.as_ref())?;
                session.read.insert(key, earliest);
            }
            _ => {}
        }
        cluster.apply(step, response);
    }
    Ok(())
}

fn check_quorum(at: usize, cluster: &Cluster) -> Result<(), Violation> {
    let reachable = cluster.reachable().len();
    if reachable >= cluster.write_quorum as usize {
        return Ok(());
    }
    let Cluster { kind, size, .. } = cluster;
    let expected =
        format!("an error, because the client reaches {reachable} of the {size} nodes of this {kind:?} system");
    let violation = Violation::new(at, expected, "the write is acknowledged");
    match kind {
        Kind::CP => Err(violation.rule("R4: a CP system acknowledges a write only with its quorum.")),
        Kind::AP | Kind::CA => Err(violation),
    }
}

fn floor(cluster: &Cluster, key: &str, level: Level) -> Floor {
    if cluster.is_consistent && matches!(level, Level::Sequential | Level::Linearizable) {
        (cluster.values(key).len(), "is the latest acknowledged write")
    } else {
        (cluster.settled(key), "was written on this side, or before healing")
    }
}

/// Returns the requirement that a read of `key` below `floor` breaks.
fn read_rule(cluster: &Cluster, key: &str, (version, _): Floor) -> &'static str {
    if version > 0 && version == cluster.healed(key) {
        return HEALING_RULE;
    }
    match cluster.kind {
        Kind::AP => "R6: an AP system answers from the reachable nodes.",
        Kind::CP | Kind::CA => "R5: a read returns the most recent version among the reachable nodes.",
    }
}

/// Returns the earliest and the latest version that a read of `value` can have shown.
fn check_read(at: usize, values: &[Vec<u8>], floor: Floor, value: Option<&Vec<u8>>) -> Result<[usize; 2], Violation> {
    let value_of = |version: usize| version.checked_sub(1).map(|index| &values[index]);
    let mut versions = (floor.0..=values.len()).filter(|version| value_of(*version) == value);
    if let Some(earliest) = versions.next() {
        return Ok([earliest, versions.next_back().unwrap_or(earliest)]);
    }
    let expected = match value_of(floor.0) {
        Some(least) if value.is_none_or(|value| values.contains(value)) => {
            format!("an error, or nothing older than {least:?}, which {}", floor.1)
        }
        _ => "no value that was not acknowledged for this key".to_owned(),
    };
    Err(Violation::new(at, expected, format!("{value:?}")))
}

/// Makes the client's position explicit after each partition, and reads the keys that sessions have
/// written before a session with monotonic writes writes again.
pub fn observe(script: Vec<Step>) -> Vec<Step> {
    let is_needed = script
        .iter()
        .any(|step| matches!(step, Step::session { writes: true, .. }));
    let (mut observed, mut written, mut unread) = (Vec::new(), Vec::<String>::new(), Vec::new());
    for step in script {
        let mut after = None;
        match &step {
            Step::partition { nodes } => {
                after = nodes.first().copied().map(connect);
                unread.clone_from(&written);
            }
            Step::connect { .. } => unread.clone_from(&written),
            Step::session_write { key, .. } if is_needed => {
                observed.extend(unread.drain(..).map(|key| get(&key)));
                if !written.contains(key) {
                    written.push(key.clone());
                }
            }
            _ => {}
        }
        observed.push(step);
        observed.extend(after);
    }
    observed
}

/// Checks the safety property on each of `scripts`.
pub fn check_each(property: &mut PropertyRunner<Script>, scripts: Vec<Vec<Step>>) -> Verdict {
    property.tolerating_panics(&edge_inputs(), |property| {
        property.every(scripts.into_iter().map(observe), is_safe)
    })
}

/// Checks the safety property on generated scripts.
pub fn check_all<'s>(property: &mut PropertyRunner<Script>, scripts: impl Into<Generated<'s, Step>>) -> Verdict {
    property.tolerating_panics(&edge_inputs(), |property| property.forall(scripts, is_safe))
}

/// Checks the safety property, and that all the keys of a burst are found after healing.
pub fn keeps_the_burst(case: &Case<'_>) -> Result<(), Violation> {
    let mut refused = 0;
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::write_many { count }, Response::write_many(acknowledged)) => refused = count - acknowledged,
            (_, Response::count_absent(absent)) if *absent > refused => {
                let actual = format!("{} of these keys have no value", absent - refused);
                let violation = Violation::new(at, "a value for each acknowledged write", actual);
                return Err(violation.rule(HEALING_RULE));
            }
            _ => {}
        }
    }
    is_safe(case)
}

/// Returns the requirement that a system of this kind can store a value once a partition has healed.
pub fn stores_a_value(kind: Kind) -> Progress<'static, Script> {
    let script = [
        three_nodes(kind),
        isolate(1),
        connect(1),
        heal(),
        put("x", 1),
        read("x".into(), Level::Linearizable),
    ];
    Progress::new(&script, "the value cannot be written and read back", |response| {
        matches!(response, Response::read(Ok(Some(_))))
    })
}
