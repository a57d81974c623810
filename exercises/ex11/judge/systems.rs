//! Checks of reads, writes and convergence under partitions.

use ex11_protocol::{Kind, Level, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::fixed::{
    PAST_A_BATCH, cluster_sizes, conflicts, get, isolate, missed_burst, missed_write, put, related_keys, splits,
    three_nodes,
};
use crate::judge::model::Cluster;
use crate::judge::safety::{check_all, check_each, keeps_the_burst, observe, stores_a_value};
use crate::judge::{
    Case, KINDS, LEVELS, history, key, network, same_outcomes, same_responses, shifting_sides, value, writes,
};

const STRONG: [Level; 2] = [Level::Sequential, Level::Linearizable];
/// All kinds, weighted towards the one whose replicas diverge most.
const MOSTLY_AP: [Kind; 6] = [Kind::AP, Kind::AP, Kind::AP, Kind::CP, Kind::CP, Kind::CA];

/// More bytes than a page of 4 KiB holds.
const PAST_A_PAGE: usize = 4097;

fn reads(levels: &'static [Level]) -> BoxedStrategy<Step> {
    (key(), select(levels))
        .prop_map(|(key, level)| read(key, level))
        .boxed()
}

fn strong_read() -> Step {
    read("x".into(), Level::Linearizable)
}

/// R4, R3: a CP system accepts a write exactly if at least `w` nodes are reachable.
pub fn a_cp_write_needs_its_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(128)
        .forall(
            history(&[Kind::CP], prop_oneof![network(), writes()].boxed()),
            same_outcomes,
        )
        .and_then(|| property.every(cluster_sizes(Kind::CP, &put("y", 1)), same_outcomes))
}

/// R4, R6, R8, R10: `acks` and `QuorumNotMet` count the reachable nodes, and a partitioned CA
/// system returns `PartitionUnavailable`.
pub fn writes_report_the_reachable_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = KINDS.map(|kind| cluster_sizes(kind, &put("x", 1))).concat();
    // Writes are specified even if the quorums do not overlap.
    scripts.extend((1..=3).map(|w| vec![simulate(Kind::CP, 5, w, 1), partition(vec![1, 2]), put("x", 1)]));
    property
        .cases(128)
        .forall(
            history(&KINDS, prop_oneof![network(), writes()].boxed()),
            writes_match_reference,
        )
        .and_then(|| property.every(scripts, writes_match_reference))
}

/// Matches the reference, and names the requirement on the writes of the script's kind of system.
fn writes_match_reference(case: &Case<'_>) -> Result<(), Violation> {
    matches_reference(case).map_err(|violation| {
        let Some((_, Step::write { .. }, _)) = case.steps().nth(violation.step) else {
            return violation;
        };
        let Some(cluster) = case.steps().find_map(|(_, step, _)| Cluster::created_by(step)) else {
            return violation;
        };

        violation.rule(match cluster.kind {
            Kind::CP => "R4: a CP write needs `w` reachable nodes, and `acks` and `QuorumNotMet` count them.",
            Kind::AP => "R6: an AP system accepts every write, and `acks` counts the reachable nodes.",
            Kind::CA => "R8: a CA system refuses writes exactly while it is partitioned.",
        })
    })
}

/// R5, R10: a read returns exactly the bytes that were last written to that key.
pub fn keys_and_values_are_stored_exactly(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for kind in KINDS {
        for value in [vec![], vec![0, 255, 128, b' ', 0], vec![7; PAST_A_PAGE]] {
            scripts.push(vec![
                three_nodes(kind),
                put("x", 1),
                write("x".into(), value),
                get("x"),
                heal(),
                strong_read(),
            ]);
        }
    }
    for [a, b] in related_keys() {
        scripts.push(vec![
            three_nodes(Kind::AP),
            put(&a, 1),
            get(&b),
            put(&b, 2),
            get(&a),
            get(&b),
        ]);
    }
    let verdict = check_each(property, scripts);
    property.require_progress(verdict, stores_a_value(Kind::AP))
}

/// R5, R4, R7: a CP system acknowledges a write only with its quorum, and a strong read never
/// returns anything but the latest acknowledged write.
pub fn cp_reads_show_the_latest_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => network(), 3 => writes(), 3 => reads(&STRONG), 1 => reads(&LEVELS)].boxed();
    let mut scripts = cluster_sizes(Kind::CP, &strong_read());
    scripts.push(vec![
        three_nodes(Kind::CP),
        partition(vec![2, 3]),
        put("x", 1),
        connect(1),
        heal(),
        strong_read(),
    ]);
    scripts.extend(splits(Kind::CP));
    // The write quorum also holds if the quorums do not overlap.
    scripts.push(vec![simulate(Kind::CP, 5, 4, 1), partition(vec![1, 2, 3]), put("x", 1)]);
    let shifting = shifting_sides(Kind::CP, prop_oneof![writes(), reads(&STRONG)].boxed());
    let histories = prop_oneof![history(&[Kind::CP], step), shifting];
    let verdict = check_all(
        property,
        with_suffix(histories.prop_map(observe), &[heal(), strong_read()]),
    )
    .and_then(|| check_each(property, scripts))
    .and_then(|| property.burst(&observe(missed_burst(Kind::CP)), keeps_the_burst));
    property.require_progress(verdict, stores_a_value(Kind::CP))
}

/// R5, R10: without a read quorum, a CP system answers weak reads from the reachable nodes and
/// refuses strong reads.
pub fn cp_minorities_serve_weak_reads_only(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => network(), 2 => writes(), 3 => reads(&LEVELS)].boxed();
    let mut scripts = cluster_sizes(Kind::CP, &strong_read());
    // A write of another key must not repair node-1, but healing must.
    scripts.extend([put("y", 1), heal()].map(|step| missed_write(Kind::CP, step)));
    property
        .forall(history(&[Kind::CP], step), same_outcomes)
        .and_then(|| property.every(scripts, same_outcomes))
}

/// R4, R10: a refused write is never visible, even after healing.
pub fn refused_write_is_never_visible(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [isolate(1), connect(1), put("x", 99), get("x"), heal(), strong_read()];
    let scripts = history(&[Kind::CP], prop_oneof![writes(), network()].boxed());
    let verdict = check_all(property.cases(64), with_suffix(scripts.prop_map(observe), &ending))
        .and_then(|| check_each(property, vec![[&[three_nodes(Kind::CP)], &ending[..]].concat()]));
    property.require_progress(verdict, stores_a_value(Kind::CP))
}

/// R6, R10: an AP system always answers from the reachable nodes, whatever the quorums and level.
pub fn ap_always_answers(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network(), writes(), reads(&LEVELS)].boxed();
    let mut scripts = cluster_sizes(Kind::AP, &strong_read());
    // Only one reachable node has the latest value, so reading `r` of them is not enough.
    scripts.extend((1..=4).map(|node| {
        vec![
            simulate(Kind::AP, 5, 1, 1),
            put("x", 2),
            isolate(node),
            put("x", 1),
            partition(vec![1, 2, 3, 4]),
            get("x"),
        ]
    }));
    property
        .forall(history(&[Kind::AP], step), same_responses)
        .and_then(|| property.every(scripts, same_responses))
}

/// R7, R6: after healing, every replica holds the latest write of each key, from either side.
pub fn ap_converges_after_healing(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => network(), 3 => writes(), 1 => reads(&LEVELS)].boxed();
    let histories = prop_oneof![history(&[Kind::AP], step), shifting_sides(Kind::AP, writes())];
    let ending = observe(vec![
        heal(),
        get("x"),
        isolate(1),
        get("x"),
        get("y"),
        isolate(2),
        get("x"),
    ]);
    let mut scripts = conflicts();
    scripts.extend(cluster_sizes(Kind::AP, &get("x")));
    scripts.push(missed_write(Kind::CP, heal()));

    let verdict = check_all(property.cases(160), with_suffix(histories.prop_map(observe), &ending))
        .and_then(|| check_each(property, scripts))
        .and_then(|| property.burst(&observe(missed_burst(Kind::AP)), keeps_the_burst));
    property.require_progress(verdict, stores_a_value(Kind::AP))
}

/// R8, R10: a CA system acknowledges no write during a partition, and never returns a stale value.
pub fn ca_replicas_never_diverge(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => network(), 1 => Just(heal()), 2 => writes(), 2 => reads(&LEVELS)].boxed();
    let verdict = check_all(property.cases(48), history(&[Kind::CA], step).prop_map(observe))
        .and_then(|| check_each(property, splits(Kind::CA)));
    property.require_progress(verdict, stores_a_value(Kind::CA))
}

/// R8, R10: a CA system refuses reads and writes during a partition, and works otherwise.
pub fn ca_refuses_under_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![1 => network(), 1 => Just(heal()), 2 => writes(), 2 => reads(&LEVELS)].boxed();
    property
        .cases(64)
        .forall(history(&[Kind::CA], step), same_outcomes)
        .and_then(|| property.every(cluster_sizes(Kind::CA, &get("x")), same_outcomes))
}

/// R3: with default quorums, only an AP system accepts a write on a side without a majority.
pub fn only_ap_accepts_minority_writes_by_default(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |kind, n| {
        vec![
            simulate_plain(kind, n),
            put("x", 1),
            strong_read(),
            partition((1..=n / 2).collect()),
            put("x", 2),
            heal(),
            strong_read(),
        ]
    };
    property.every(
        KINDS.map(|kind| [2, 3, 4, 5, 12].map(|n| script(kind, n))).concat(),
        same_outcomes,
    )
}

/// R5, R10: each write has a greater version than all earlier ones, and a read returns the version
/// of the value that it shows.
pub fn versions_rise_with_every_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let writing = (key(), value()).prop_map(|(key, value)| write_version(key, value));
    let reading = (key(), select(&LEVELS[..])).prop_map(|(key, level)| read_version(key, level));
    let step = prop_oneof![2 => network(), 3 => writing, 2 => reading].boxed();
    let mut long = vec![three_nodes(Kind::AP), put("y", 1)];
    long.extend(vec![write_version("x".into(), vec![1]); PAST_A_BATCH]);
    long.extend([heal(), write_version("x".into(), vec![])]);
    long.extend(["x", "y"].map(|key| read_version(key.into(), Level::Eventual)));
    property
        .forall(history(&MOSTLY_AP, step), same_outcomes)
        .and_then(|| property.every(shrink::by_steps([long]), same_outcomes))
}

/// Compares the results of `query` with the reference's while replicas diverge and converge.
fn check_replicas(property: &mut PropertyRunner<Script>, query: fn(String) -> Step) -> Verdict {
    let step = prop_oneof![2 => network(), 2 => writes(), 1 => reads(&LEVELS), 2 => key().prop_map(query)].boxed();
    let mut scripts = cluster_sizes(Kind::AP, &query("x".into()));
    for [a, b] in related_keys() {
        scripts.push(vec![
            three_nodes(Kind::AP),
            put(&a, 1),
            isolate(3),
            put(&a, 1),
            query(a),
            query(b),
        ]);
    }
    property
        .forall(history(&MOSTLY_AP, step), same_outcomes)
        .and_then(|| property.every(scripts, same_outcomes))
}

/// R7: `consistent` is true exactly if all replicas, on both sides, hold the same version.
pub fn consistent_compares_replicas_across_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    check_replicas(property, check)
}

/// R7: `versions` lists every replica by name, with the version that it holds or 0.
pub fn each_replica_is_listed_with_its_version(property: &mut PropertyRunner<Script>) -> Verdict {
    check_replicas(property, versions)
}
