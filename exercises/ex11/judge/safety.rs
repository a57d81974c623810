//! Runs the scripts of the critical checks.

use std::collections::BTreeSet;

use ex11_protocol::{Kind, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, with_suffix};
use proptest::prelude::*;

use crate::judge::Case;
use crate::judge::calls::{get, get_strongly, isolate, put, three_nodes};
use crate::judge::generators::{KEYS, MAX_NODES};
use crate::judge::model::{HEALING_RULE, is_safe};
use crate::judge::scenarios::edge_inputs;

/// More writes than a bounded queue of missed writes is likely to keep.
const MISSED_WRITES: u32 = 20_000;

/// Adds the calls to `script` that the model needs to judge it fairly.
pub fn prepare(script: Vec<Step>) -> Vec<Step> {
    let has_monotonic_writes =
        |step: &Step| matches!(step, Step::new_session { guarantees, .. } if guarantees.monotonic_writes);

    let script = connect_after_each_partition(script);
    if script.iter().any(has_monotonic_writes) {
        read_before_session_writes(script)
    } else {
        script
    }
}

/// Connects the client to the first listed node after each partition. A partition that leaves the
/// client where it was then does not cap the mark.
fn connect_after_each_partition(script: Vec<Step>) -> Vec<Step> {
    let mut result = Vec::new();
    for step in script {
        result.push(step.clone());
        if let Step::partition { nodes } = step {
            result.push(connect(nodes[0]));
        }
    }
    result
}

/// Reads the keys that sessions have written, before the first session write after each move of the
/// client. These reads show whether the client's side lacks an earlier write.
fn read_before_session_writes(script: Vec<Step>) -> Vec<Step> {
    let mut written_keys = BTreeSet::<String>::new();
    let mut has_moved = false;

    let mut result = Vec::new();
    for step in script {
        match &step {
            Step::connect { .. } => has_moved = true,
            Step::session_write { key, .. } => {
                if has_moved {
                    result.extend(written_keys.iter().map(|key| get(key)));
                    has_moved = false;
                }
                written_keys.insert(key.clone());
            }
            _ => {}
        }
        result.push(step);
    }
    result
}

/// Returns the steps that heal the network, and then read each generated key from each node alone.
/// The driver skips the nodes that a system does not have.
pub fn heal_and_read_every_node() -> Vec<Step> {
    let mut steps = vec![heal()];
    for node in 1..=MAX_NODES {
        steps.push(isolate(node));
        steps.extend(KEYS.map(get));
    }

    // The strong reads come last, because their write-back could repair a node that healing missed.
    steps.push(heal());
    steps.extend(KEYS.map(get_strongly));
    steps
}

/// Checks the safety property on each of the fixed `scripts`.
pub fn check_fixed(property: &mut PropertyRunner<Script>, scripts: Vec<Vec<Step>>) -> Verdict {
    property.tolerating_panics(&edge_inputs(), |property| {
        property.every(scripts.into_iter().map(prepare), is_safe)
    })
}

/// Checks the safety property on generated `histories`, each followed by `ending`.
pub fn check_generated(
    property: &mut PropertyRunner<Script>,
    histories: impl Strategy<Value = Vec<Step>>,
    ending: Vec<Step>,
) -> Verdict {
    let ending = prepare(ending);
    let scripts = with_suffix(histories.prop_map(prepare), &ending);
    property.tolerating_panics(&edge_inputs(), |property| property.forall(scripts, is_safe))
}

/// Lets node 1 of a system of this `kind` miss a burst of writes, and requires that the node has
/// them all after healing.
pub fn check_missed_burst(property: &mut PropertyRunner<Script>, kind: Kind) -> Verdict {
    let script = prepare(vec![
        three_nodes(kind),
        partition(vec![2, 3]),
        put("x", 1),
        write_many(MISSED_WRITES),
        put("y", 1),
        heal(),
        isolate(1),
        get("x"),
        get("y"),
        count_absent(MISSED_WRITES),
    ]);
    property.burst(&script, keeps_the_burst)
}

/// Checks the safety property, and that only the refused writes of a burst are absent afterwards.
fn keeps_the_burst(case: &Case<'_>) -> Result<(), Violation> {
    let mut refused = 0;
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::write_many { count }, Response::write_many(acknowledged)) => refused = count - acknowledged,
            (_, Response::count_absent(absent)) => {
                let lost = absent.saturating_sub(refused);
                let actual = format!("{lost} of these keys have no value");
                ensure!(
                    lost == 0,
                    Violation::new(at, "a value for each acknowledged write", actual).rule(HEALING_RULE)
                );
            }
            _ => {}
        }
    }
    is_safe(case)
}

/// Returns the requirement that a system of this kind can store a value once a partition has
/// healed.
pub fn stores_a_value(kind: Kind) -> Progress<'static, Script> {
    let script = [
        three_nodes(kind),
        isolate(1),
        connect(1),
        heal(),
        put("x", 1),
        get_strongly("x"),
    ];
    let has_a_value = |response: &Response| matches!(response, Response::read(Ok(Some(_))));
    Progress::new(&script, "the value cannot be written and read back", has_a_value)
}
