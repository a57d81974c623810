//! The steps after a script that make a silent loss visible.
//!
//! A broker that delivers nothing may have lost a message, or may only be late. A new message in the
//! same partition tells which, because its delivery skips the lost message.

use std::collections::BTreeSet;

use ex06_protocol::{Client, Slot, Step, WAIT_MS, steps::*};
use judge::Epilogue;

use crate::judge::timing::LONG_DEADLINE_MS;
use crate::judge::{ALICE, ALL};

/// After each script, a cleanup runs and the [`aftermath`] follows. Then each group is drained again.
pub const TIME_GOES_ON: Epilogue<Step> = Epilogue {
    pass_time: |script| [vec![cleanup_at_once()], aftermath(script)].concat(),
    is_query: |step| matches!(step, Step::drain { .. }),
};

/// Returns `script`, its [`aftermath`] and its drains. Scripts of growing sizes get no epilogue, and
/// need this instead.
pub fn with_aftermath(script: Vec<Step>) -> Vec<Step> {
    let aftermath = aftermath(&script);
    let drains = drained_groups(&script).into_iter().map(drain).collect();
    [script, aftermath, drains].concat()
}

/// Returns the steps that let a short timeout of `script` pass, and publish each of its keys again.
fn aftermath(script: &[Step]) -> Vec<Step> {
    let timeout_ms = match script.first() {
        Some(Step::ack_timeout { millis } | Step::ack_timeout_and_limit { millis, .. }) => *millis,
        _ => LONG_DEADLINE_MS,
    };
    if timeout_ms >= LONG_DEADLINE_MS {
        return [vec![linger(0)], new_messages(script)].concat();
    }

    let mut steps = vec![linger(timeout_ms + WAIT_MS)];
    steps.extend(new_messages(script));

    // One poll reads all partitions, because an acknowledgement may restart the timeouts.
    for group in drained_groups(script) {
        steps.push(poll(Client { group, ..ALICE }, ALL));
    }
    steps
}

/// Returns the steps that publish one message for each topic and key that `script` publishes to.
fn new_messages(script: &[Step]) -> Vec<Step> {
    let mut destinations = BTreeSet::new();
    for step in script {
        match step {
            Step::publish { topic, key } => destinations.extend([(*topic, *key)]),
            Step::publish_batch { topic, keys } => destinations.extend(keys.iter().map(|key| (*topic, *key))),
            _ => {}
        }
    }
    Vec::from_iter(destinations.into_iter().map(|(topic, key)| publish(topic, key)))
}

/// Returns the groups that `script` drains.
fn drained_groups(script: &[Step]) -> BTreeSet<Slot> {
    let groups = script.iter().filter_map(|step| match step {
        Step::drain { group } => Some(*group),
        _ => None,
    });
    groups.collect()
}
