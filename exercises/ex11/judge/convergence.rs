//! Critical checks: values are stored exactly, and healing gives every node the last write.

use ex11_protocol::{Kind, Script, Step, steps::*};
use judge::generators::long_lengths;
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::calls::{get, get_strongly, isolate, put, three_nodes};
use crate::judge::generators::{
    any_write, disjoint_system, history, network_change, overlapping_or_default_system, read_at, shifting_sides,
};
use crate::judge::safety::{
    check_fixed, check_generated, check_missed_burst, heal_and_read_every_node, stores_a_value,
};
use crate::judge::scenarios::{after_a_missed_write, numbered_keys, related_keys, sides_are_miscounted};
use crate::judge::{KINDS, LEVELS, PAST_A_BATCH};

/// More bytes than a page of 4 KiB holds.
const PAST_A_PAGE: usize = 4097;

/// R5, R10: a read returns exactly the bytes that were last written to that key.
pub fn keys_and_values_are_stored_exactly(property: &mut PropertyRunner<Script>) -> Verdict {
    let empty = vec![];
    let not_text = vec![0, 255, 128, b' ', 0];
    let long = vec![7; PAST_A_PAGE];
    let values = [empty, not_text, long];

    let mut scripts = Vec::new();
    for kind in KINDS {
        for value in &values {
            let value_is_changed = vec![
                three_nodes(kind),
                put("x", 1),
                write("x".into(), value.clone()),
                get("x"),
                heal(),
                get_strongly("x"),
            ];
            scripts.push(value_is_changed);
        }
    }
    for [key, similar] in related_keys() {
        let keys_are_confused = vec![
            three_nodes(Kind::AP),
            put(&key, 1),
            get(&similar),
            put(&similar, 2),
            get(&key),
            get(&similar),
        ];
        scripts.push(keys_are_confused);
    }

    let verdict = check_fixed(property, scripts);
    property.require_progress(verdict, stores_a_value(Kind::AP))
}

/// R7, R6: after healing, every replica holds the latest write of each key, from either side.
pub fn ap_converges_after_healing(property: &mut PropertyRunner<Script>) -> Verdict {
    let system = prop_oneof![2 => overlapping_or_default_system(&[Kind::AP]), 1 => disjoint_system(Kind::AP)];
    let step = prop_oneof![2 => network_change(), 3 => any_write(), 1 => read_at(&LEVELS)];
    let histories = prop_oneof![history(system.boxed(), step), shifting_sides(Kind::AP, any_write())];

    let mut fixed = Vec::new();
    for [key, similar] in related_keys() {
        fixed.push(wrong_write_wins_a_conflict(&key, &similar));
    }
    fixed.extend(long_lengths(PAST_A_BATCH).map(healing_stops_after_a_batch));
    fixed.extend(sides_are_miscounted(Kind::AP, &get("x")));

    let only_ap_reconciles = after_a_missed_write(heal());
    fixed.push(only_ap_reconciles);

    let verdict = check_generated(property.cases(128), histories, heal_and_read_every_node())
        .and_then(|| check_fixed(property, fixed))
        .and_then(|| check_missed_burst(property, Kind::AP));
    property.require_progress(verdict, stores_a_value(Kind::AP))
}

/// Returns a script with three conflicts on `key`. In each, one side writes both keys, and then the
/// other side writes `key` with a smaller or empty value. After healing, each side must have the
/// other side's last write.
fn wrong_write_wins_a_conflict(key: &str, similar: &str) -> Vec<Step> {
    let conflicts = [(1, 2, vec![1]), (2, 1, vec![2]), (1, 2, vec![])];

    let mut script = vec![three_nodes(Kind::AP)];
    for (loser, winner, winning_value) in conflicts {
        script.extend([isolate(1), connect(loser), put(key, 9), put(similar, 8)]);
        script.extend([connect(winner), write(key.into(), winning_value)]);
        script.extend([connect(loser), heal()]);
        script.extend([isolate(loser), get(key), isolate(winner), get(similar)]);
    }
    script
}

/// Returns a script that writes `count` keys on node 1 alone, heals, and reads them from node 2.
fn healing_stops_after_a_batch(count: usize) -> Vec<Step> {
    let keys = numbered_keys(count);

    let mut script = vec![three_nodes(Kind::AP), isolate(1)];
    script.extend(keys.iter().map(|key| put(key, 1)));
    script.extend([heal(), isolate(2)]);
    script.extend(keys.iter().map(|key| get(key)));
    script
}
