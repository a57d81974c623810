//! Checks of CP, AP and CA systems. Each check is followed by its rule.

use ex11_protocol::{EMPTY, Kind, Level, Quorums, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, shrink};
use proptest::prelude::*;

use crate::judge::LEVELS;
use crate::judge::generators::{
    after_each_healing, any_cp_system, any_key, any_partition, any_write, default_system, history, strong_cp_system,
    write_or_read,
};
use crate::judge::model::{Model, Rule, Write, obeys};

fn require(holds: bool, expected: impl Into<String>) -> Result<(), String> {
    if holds { Ok(()) } else { Err(expected.into()) }
}

/// Fails a vacuous pass: a system of this `kind` must be able to store a value.
fn require_storage(property: &mut PropertyRunner<Script>, verdict: Verdict, kind: Kind) -> Verdict {
    let script = [
        simulate_plain(kind, 3),
        write(1, "x".into(), 1),
        read(1, "x".into(), Level::Linearizable),
        read(1, "x".into(), Level::Eventual),
    ];
    let has_the_value = |response: &Response| *response == Response::read(Ok(Some(vec![1])));
    let progress = Progress::new(&script, "`read` does not return the written value", has_the_value);
    property.require_progress(verdict, progress)
}

/// Returns a script in which a read panics only because its key was never written. Such a panic
/// shows no stale value. `Eventual` reads of an AP system are left out, since I2 demands an answer.
fn find_panic_on_a_missing_key(property: &mut PropertyRunner<Script>) -> Option<Vec<Step>> {
    for kind in [Kind::CP, Kind::AP, Kind::CA] {
        for level in LEVELS {
            if kind == Kind::AP && level == Level::Eventual {
                continue;
            }

            let missing_key = vec![simulate_plain(kind, 3), read(1, "x".into(), level)];
            let written_key = [
                simulate_plain(kind, 3),
                write(1, "x".into(), 1),
                read(1, "x".into(), level),
            ];
            if !property.returns(&missing_key) {
                return property.returns(&written_key).then_some(missing_key);
            }
        }
    }
    None
}

/// Checks `rule` on the `histories`, which may read missing keys. [`connected_systems_answer`]
/// reports the panics that are tolerated here.
fn check_reads(
    property: &mut PropertyRunner<Script>,
    histories: impl Strategy<Value = Vec<Step>>,
    rule: Rule,
) -> Verdict {
    let probe = find_panic_on_a_missing_key(property);
    property.tolerating_panics(probe.as_slice(), |property| property.forall(histories, obeys(rule)))
}

/// R2: `read` shows only acknowledged writes of its key, and no value crosses a partition.
pub fn no_value_crosses_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let systems = prop_oneof![3 => default_system(Kind::AP), 1 => strong_cp_system()];
    let histories = history(systems, |n| write_or_read(n, &LEVELS));
    let names_match_by_prefix = vec![
        simulate_plain(Kind::AP, 10),
        partition(vec![1]),
        write(1, "x".into(), 1),
        read(10, "x".into(), Level::Eventual),
    ];

    let verdict = check_reads(property, histories, reads_its_own_side);
    let verdict = verdict.and_then(|| property.every([names_match_by_prefix], obeys(reads_its_own_side)));
    require_storage(property, verdict, Kind::AP)
}

fn reads_its_own_side(model: &Model, step: &Step, response: &Response) -> Result<(), String> {
    let (Step::read { node, key, .. }, Response::read(Ok(Some(value)))) = (step, response) else {
        return Ok(());
    };

    let mut known = Vec::new();
    for write in model.writes(key) {
        if write.period < model.period || model.may_be_connected(*node, write.node) {
            known.push(write);
        } else if write.value == *value {
            return Err(format!("not {value:?}, which was written on the other side"));
        }
    }
    require(
        may_result_from(value, &known),
        "a value from an acknowledged write of this key",
    )
}

/// Returns whether `value` is that of one of the `writes`, or may be a merge of conflicting writes.
fn may_result_from(value: &[u8], writes: &[&Write]) -> bool {
    let may_conflict = writes.windows(2).any(|pair| pair[0].node != pair[1].node);
    may_conflict || writes.iter().any(|write| write.value == value)
}

/// R2: without a partition, also after `heal_partition`, `read` and `write` succeed.
pub fn connected_systems_answer(property: &mut PropertyRunner<Script>) -> Verdict {
    let systems = prop_oneof![strong_cp_system(), default_system(Kind::CP), default_system(Kind::CA)];
    let histories = history(systems, |n| write_or_read(n, &LEVELS));

    // An AP system may refuse the levels above `Eventual`, but must not panic.
    let mut missing_key_panics = vec![simulate_plain(Kind::AP, 3)];
    missing_key_panics.extend(LEVELS[1..].iter().map(|&level| read(1, "x".into(), level)));

    let verdict = property.forall(histories, obeys(answers_without_a_partition));
    verdict.and_then(|| property.every(shrink::never([missing_key_panics]), |_| Ok(())))
}

fn is_refusal(response: &Response) -> bool {
    matches!(response, Response::write(Err(_)) | Response::read(Err(_)))
}

fn answers_without_a_partition(model: &Model, _: &Step, response: &Response) -> Result<(), String> {
    require(
        model.is_partitioned || !is_refusal(response),
        "Ok(..), because there is no partition",
    )
}

/// R3: in a CP system, `write` fails if fewer than `w` nodes are reachable.
pub fn a_cp_write_needs_its_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.forall(history(any_cp_system(), any_write), obeys(writes_to_a_quorum));
    require_storage(property, verdict, Kind::CP)
}

fn writes_to_a_quorum(model: &Model, step: &Step, response: &Response) -> Result<(), String> {
    let (Step::write { node, .. }, Some(Quorums { w, .. })) = (step, model.quorums) else {
        return Ok(());
    };

    let reachable = model.reachable(*node);
    let expected = format!("Err(..), because w = {w} and the client reaches only {reachable}");
    require(reachable >= w || is_refusal(response), expected)
}

/// R3, R7: a `Linearizable` read fails, or returns the latest acknowledged write without crossing a
/// partition.
pub fn strong_reads_show_the_latest_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let systems = || prop_oneof![6 => strong_cp_system(), 2 => default_system(Kind::CP), 1 => default_system(Kind::CA)];
    let with_healing = history(systems(), |n| write_or_read(n, &[Level::Linearizable]));

    // Whether a second partition replaces the first or adds to it, no read may be stale.
    let with_shifting_sides = history(systems(), |n| {
        prop_oneof![1 => any_partition(n), 3 => write_or_read(n, &[Level::Linearizable])].boxed()
    });
    let empty_value_is_lost = vec![
        simulate_plain(Kind::CP, 3),
        write(1, "x".into(), EMPTY),
        read(1, "x".into(), Level::Linearizable),
    ];

    let rule: Rule = |model, step, response| {
        reads_the_latest_write(model, step, response)?;
        reads_its_own_side(model, step, response)
    };
    let verdict = check_reads(property, with_healing, rule)
        .and_then(|| check_reads(property.cases(576), with_shifting_sides, rule))
        .and_then(|| property.every([empty_value_is_lost], obeys(rule)));
    require_storage(property, verdict, Kind::CP)
}

fn reads_the_latest_write(model: &Model, step: &Step, response: &Response) -> Result<(), String> {
    let (Step::read { key, level, .. }, Response::read(Ok(value))) = (step, response) else {
        return Ok(());
    };
    let has_weak_quorums = model
        .quorums
        .is_some_and(|Quorums { n, w, r }| w + r <= n || 2 * w <= n);
    if has_weak_quorums || *level != Level::Linearizable {
        return Ok(());
    }

    let latest = model.writes(key).last().map(|write| write.value.clone());
    require(*value == latest, format!("Ok({latest:?}) or an error"))
}

/// R4: an AP system with its default quorums answers writes and `Eventual` reads on both sides.
pub fn ap_always_answers(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = history(default_system(Kind::AP), |n| write_or_read(n, &[Level::Eventual]));
    let verdict = property.forall(histories, obeys(answers));
    require_storage(property, verdict, Kind::AP)
}

fn answers(_: &Model, _: &Step, response: &Response) -> Result<(), String> {
    require(!is_refusal(response), "Ok(..), because an AP system stays available")
}

/// R5: after `heal_partition` and strong reads, all AP nodes hold the same value, which no write
/// has replaced.
pub fn ap_converges_after_healing(property: &mut PropertyRunner<Script>) -> Verdict {
    const MANY_KEYS: u8 = 100;
    const LONG_BURST: u16 = 17_000;

    let histories = history(default_system(Kind::AP), any_write);
    let generated = histories.prop_map(|script| after_each_healing(script, &[survey]));

    let mut only_some_keys_are_repaired = vec![simulate_plain(Kind::AP, 3), partition(vec![2])];
    only_some_keys_are_repaired.extend((0..MANY_KEYS).map(|key| write(2, key.to_string(), key)));
    only_some_keys_are_repaired.push(heal());
    only_some_keys_are_repaired.extend((0..MANY_KEYS).map(|key| survey(key.to_string())));

    let isolated_write = [simulate_plain(Kind::AP, 2), partition(vec![1]), write(1, "x".into(), 1)];
    let mut repair_log_overflows = isolated_write.to_vec();
    repair_log_overflows.extend([write_many(1, LONG_BURST), heal(), survey("x".into())]);

    // Nodes that share one copy of the data would converge without any repair.
    let mut divergence = isolated_write.to_vec();
    divergence.push(read(2, "x".into(), Level::Eventual));
    let lacks_the_value = |response: &Response| matches!(response, Response::read(Ok(None) | Err(_)));
    let diverges = Progress::new(&divergence, "`read` finds a value from the other side", lacks_the_value);

    let verdict = check_reads(property, generated, converges)
        .and_then(|| property.every(shrink::if_short([only_some_keys_are_repaired]), obeys(converges)))
        .and_then(|| property.burst(&repair_log_overflows, obeys(converges)));
    let verdict = property.require_progress(verdict, diverges);
    require_storage(property, verdict, Kind::AP)
}

fn converges(model: &Model, step: &Step, response: &Response) -> Result<(), String> {
    let (Step::survey { key }, Response::survey(answers)) = (step, response) else {
        return Ok(());
    };
    let writes = model.writes(key);
    let is_healed = writes.iter().all(|write| write.period < model.period);

    // `ap_always_answers` reports refusals.
    let values = Vec::from_iter(answers.iter().flatten());
    if !is_healed || values.is_empty() {
        return Ok(());
    }
    require(
        values.iter().all(|value| *value == values[0]),
        "the same value on each node",
    )?;

    let Some(value) = values[0] else {
        return require(writes.is_empty(), "a value, because a write was acknowledged");
    };
    for (index, write) in writes.iter().enumerate() {
        if write.value != *value {
            continue;
        }
        if let Some(later) = writes[index + 1..].iter().find(|later| replaces(later, write)) {
            let (node, newer) = (later.node, &later.value);
            return Err(format!("not {value:?}, which node-{node} has replaced by {newer:?}"));
        }
    }
    require(
        may_result_from(value, &writes),
        "a value from an acknowledged write of this key",
    )
}

/// Returns whether the node of the `later` write certainly knew of the `earlier` write.
fn replaces(later: &Write, earlier: &Write) -> bool {
    let is_from_the_same_place = later.node == earlier.node && later.period == earlier.period;
    is_from_the_same_place || (earlier.is_settled && !later.is_settled)
}

/// R6: `check_consistency` gives false while a side lacks a write, and true before any write or
/// after healing.
pub fn consistent_compares_replicas_across_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = history(default_system(Kind::AP), |n| {
        prop_oneof![any_write(n), any_key().prop_map(is_consistent)].boxed()
    });
    let generated = histories.prop_map(|script| after_each_healing(script, &[survey, is_consistent]));

    // This script makes no read, so no panic of `check_consistency` is tolerated.
    let nodes_lack_the_key = vec![
        simulate_plain(Kind::AP, 3),
        is_consistent("x".into()),
        partition(vec![1]),
        write(1, "x".into(), 1),
        is_consistent("x".into()),
    ];

    let verdict = check_reads(property, generated, compares_all_nodes);
    let verdict = verdict.and_then(|| property.every([nodes_lack_the_key], obeys(compares_all_nodes)));
    require_storage(property, verdict, Kind::AP)
}

fn compares_all_nodes(model: &Model, step: &Step, response: &Response) -> Result<(), String> {
    let (Step::is_consistent { key }, Response::is_consistent(is_consistent)) = (step, response) else {
        return Ok(());
    };

    match model.writes(key).last() {
        None => require(*is_consistent, "true, because no node has the key"),
        Some(last) if last.is_settled => require(*is_consistent, "true, because the partition has healed"),
        Some(last) if model.has_known_sides() && last.period == model.period => {
            require(!is_consistent, "false, because one side lacks the last write")
        }
        Some(_) => Ok(()),
    }
}

/// R7: in a CA system, `write` fails on both sides of a partition.
pub fn ca_refuses_under_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = history(default_system(Kind::CA), any_write);
    let verdict = property.forall(histories, obeys(needs_the_whole_network));
    require_storage(property, verdict, Kind::CA)
}

fn needs_the_whole_network(model: &Model, _: &Step, response: &Response) -> Result<(), String> {
    let is_wrongly_accepted = model.has_known_sides() && *response == Response::write(Ok(()));
    require(!is_wrongly_accepted, "Err(..), because there is a partition")
}
