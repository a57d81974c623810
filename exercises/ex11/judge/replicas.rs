//! Checks of version numbers, and of `check_consistency`.

use ex11_protocol::{Kind, Level, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::calls::{isolate, put, three_nodes};
use crate::judge::comparison::same_outcomes;
use crate::judge::generators::{any_key, any_value, any_write, history, network_change, overlapping_system, read_at};
use crate::judge::scenarios::{related_keys, sides_are_miscounted};
use crate::judge::{LEVELS, PAST_A_BATCH};

/// All kinds, weighted towards the kind whose replicas diverge most.
const MOSTLY_AP: [Kind; 6] = [Kind::AP, Kind::AP, Kind::AP, Kind::CP, Kind::CP, Kind::CA];

/// R5, R10: each write has a greater version than all earlier ones, and a read returns the version
/// of the value that it shows.
pub fn versions_rise_with_every_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => network_change(),
        3 => (any_key(), any_value()).prop_map(|(key, value)| write_version(key, value)),
        2 => (any_key(), select(&LEVELS)).prop_map(|(key, level)| read_version(key, level)),
    ];
    let generated = history(overlapping_system(&MOSTLY_AP), step);

    let verdict = property.forall(generated, same_outcomes);
    verdict.and_then(|| property.every(shrink::by_steps([counter_wraps_or_restarts()]), same_outcomes))
}

/// Returns a script that writes the same value many times, heals, and writes again.
fn counter_wraps_or_restarts() -> Vec<Step> {
    let mut script = vec![three_nodes(Kind::AP), put("y", 1)];
    script.extend(vec![write_version("x".into(), vec![1]); PAST_A_BATCH]);
    script.extend([
        heal(),
        write_version("x".into(), vec![]),
        read_version("x".into(), Level::Eventual),
        read_version("y".into(), Level::Eventual),
    ]);
    script
}

/// R7: `consistent` is true exactly if all replicas, on both sides, hold the same version.
pub fn consistent_compares_replicas_across_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    check_replicas(property, is_consistent)
}

/// R7: `versions` lists every replica by name, with the version that it holds or 0.
pub fn each_replica_is_listed_with_its_version(property: &mut PropertyRunner<Script>) -> Verdict {
    check_replicas(property, versions)
}

/// Compares the results of a `query` about a key with the reference's, while replicas diverge and
/// converge.
fn check_replicas(property: &mut PropertyRunner<Script>, query: fn(String) -> Step) -> Verdict {
    let step = prop_oneof![
        2 => network_change(),
        2 => any_write(),
        1 => read_at(&LEVELS),
        2 => any_key().prop_map(query),
    ];
    let generated = history(overlapping_system(&MOSTLY_AP), step);

    let mut fixed = sides_are_miscounted(Kind::AP, &query("x".into()));
    for [key, similar] in related_keys() {
        let values_or_similar_keys_are_compared = vec![
            three_nodes(Kind::AP),
            put(&key, 1),
            isolate(3),
            put(&key, 1),
            query(key),
            query(similar),
        ];
        fixed.push(values_or_similar_keys_are_compared);
    }

    let verdict = property.forall(generated, same_outcomes);
    verdict.and_then(|| property.every(fixed, same_outcomes))
}
