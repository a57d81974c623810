//! Fixed scripts that several checks share, for situations that generated scripts rarely reach.

use ex11_protocol::{Kind, Step, steps::*};
use judge::generators::related_names;

use crate::judge::LARGE_CLUSTER;
use crate::judge::calls::{get, isolate, put, three_nodes, with_majorities};

/// The length of a prefix that two long keys share.
const LONG_PREFIX: usize = 256;

/// Returns pairs of keys that an inexact comparison confuses, the short ones in both orders.
pub fn related_keys() -> Vec<[String; 2]> {
    let key = "k".to_owned();
    let mut similar_keys = related_names(&key);
    similar_keys.retain(|similar| *similar != key);
    similar_keys.extend(["", "ké", "k:1", "k/1"].map(String::from));

    let mut pairs = Vec::new();
    for similar in similar_keys {
        pairs.push([key.clone(), similar.clone()]);
        pairs.push([similar, key.clone()]);
    }

    let prefix = key.repeat(LONG_PREFIX);
    pairs.push([format!("{prefix}a"), format!("{prefix}b")]);
    pairs
}

/// Returns `count` distinct keys.
pub fn numbered_keys(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("k{number}")).collect()
}

/// A partition of a cluster.
struct Split {
    size: u32,
    listed: Vec<u32>,
    /// A node on the other side.
    unlisted_node: u32,
}

/// Returns partitions whose sides are easily miscounted.
fn tricky_splits() -> [Split; 9] {
    let split = |size, listed: &[u32], unlisted_node| Split {
        size,
        listed: listed.to_vec(),
        unlisted_node,
    };

    let minority = split(3, &[1], 2);
    let equal_halves = split(4, &[4, 1], 2);
    let node_is_listed_twice = split(3, &[2, 2], 1);
    let name_has_another_as_prefix = split(12, &[10], 1);
    let name_is_a_prefix = split(12, &[1], 10);
    let number_is_a_suffix = split(12, &[2], 12);
    let names_sort_unlike_numbers = split(12, &[6, 7, 8, 9, 10, 11, 12], 1);
    let node_is_past_64_bits = split(65, &[65], 1);
    let node_is_past_a_byte = split(LARGE_CLUSTER, &[LARGE_CLUSTER - 1], 1);

    [
        minority,
        equal_halves,
        node_is_listed_twice,
        name_has_another_as_prefix,
        name_is_a_prefix,
        number_is_a_suffix,
        names_sort_unlike_numbers,
        node_is_past_64_bits,
        node_is_past_a_byte,
    ]
}

/// Returns scripts that write on both sides of partitions of small and large clusters, and heal.
/// `query` follows each step.
pub fn sides_are_miscounted(kind: Kind, query: &Step) -> Vec<Vec<Step>> {
    let single_node = vec![with_majorities(kind, 1), put("x", 1), heal(), query.clone()];

    let mut scripts = vec![single_node];
    for split in tricky_splits() {
        let steps = [
            put("x", 1),
            partition(split.listed),
            put("x", 2),
            connect(split.unlisted_node),
            put("x", 3),
            heal(),
            isolate(split.size),
        ];

        let mut script = vec![with_majorities(kind, split.size)];
        for step in steps {
            script.extend([step, query.clone()]);
        }
        scripts.push(script);
    }
    scripts
}

/// Returns a script in which node 1 of a CP system misses a write. The script then takes `step` on
/// a side with node 1, and reads that node alone.
pub fn after_a_missed_write(step: Step) -> Vec<Step> {
    vec![
        three_nodes(Kind::CP),
        put("x", 1),
        partition(vec![2, 3]),
        put("x", 2),
        partition(vec![1, 2]),
        step,
        isolate(1),
        get("x"),
    ]
}

/// Returns short scripts with inputs that a validation might wrongly reject.
pub fn edge_inputs() -> Vec<Vec<Step>> {
    let after_creation = |call| vec![three_nodes(Kind::AP), call];

    let empty_key = after_creation(put("", 1));
    let long_key = after_creation(put(&"k".repeat(LONG_PREFIX + 1), 1));
    let empty_value = after_creation(write("x".into(), vec![]));
    let node_is_listed_twice = after_creation(partition(vec![2, 2]));
    let healing_without_a_partition = after_creation(heal());

    let single_node = vec![with_majorities(Kind::AP, 1)];
    let large_cluster = vec![simulate(Kind::AP, LARGE_CLUSTER, 1, LARGE_CLUSTER)];
    let writes_need_no_majority = vec![simulate(Kind::CP, 4, 2, 3)];
    let quorums_do_not_overlap = vec![simulate(Kind::CP, 5, 4, 1)];

    vec![
        empty_key,
        long_key,
        empty_value,
        node_is_listed_twice,
        healing_without_a_partition,
        single_node,
        large_cluster,
        writes_need_no_majority,
        quorums_do_not_overlap,
    ]
}
