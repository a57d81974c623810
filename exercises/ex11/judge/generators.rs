//! Generates systems and their histories.

use ex11_protocol::{Kind, Level, Step, steps::*};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

/// The numbers of nodes. With ten nodes, the name of node 1 is a prefix of another name.
const SIZES: [u32; 6] = [2, 3, 4, 5, 6, 10];
/// The keys of generated calls.
const KEYS: [&str; 2] = ["x", "y"];

/// Generates a call on a system with this number of nodes.
pub type Calls = fn(u32) -> BoxedStrategy<Step>;

/// Generates mostly the same key, so that calls conflict.
pub fn any_key() -> impl Strategy<Value = String> {
    let [frequent, rare] = KEYS;
    prop_oneof![3 => Just(frequent.to_owned()), 1 => Just(rare.to_owned())]
}

/// Generates a write through one of `n` nodes. [`history`] chooses the value.
pub fn any_write(n: u32) -> BoxedStrategy<Step> {
    (1..=n, any_key())
        .prop_map(|(node, key)| write(node, key, Vec::new()))
        .boxed()
}

/// Generates a write, or a read at one of the `levels`.
pub fn write_or_read(n: u32, levels: &'static [Level]) -> BoxedStrategy<Step> {
    let any_read = (1..=n, any_key(), select(levels)).prop_map(|(node, key, level)| read(node, key, level));
    prop_oneof![any_write(n), any_read].boxed()
}

pub fn any_partition(n: u32) -> impl Strategy<Value = Step> {
    let side = subsequence(Vec::from_iter(1..=n), 1..n as usize);
    side.prop_shuffle().prop_map(partition)
}

/// Generates a system with its default quorums.
pub fn default_system(kind: Kind) -> impl Strategy<Value = Step> {
    select(&SIZES).prop_map(move |n| simulate_plain(kind, n))
}

/// Generates a CP system with any quorums.
pub fn any_cp_system() -> impl Strategy<Value = Step> {
    let quorums = select(&SIZES).prop_flat_map(|n| (Just(n), 1..=n, 1..=n));
    quorums.prop_map(|(n, w, r)| simulate(Kind::CP, n, w, r))
}

/// Generates a CP system whose writes need a majority, with the smallest overlapping read quorum.
pub fn strong_cp_system() -> impl Strategy<Value = Step> {
    // A bare majority is frequent, because larger quorums refuse most writes during a partition.
    let write_quorum = |n: u32| prop_oneof![Just(n / 2 + 1), n / 2 + 1..=n];
    let quorums = select(&SIZES).prop_flat_map(move |n| (Just(n), write_quorum(n)));
    quorums.prop_map(|(n, w)| simulate(Kind::CP, n, w, n + 1 - w))
}

/// Generates a `system` and a few rounds, each of `calls`, a partition, more `calls` and a healing.
pub fn history(system: impl Strategy<Value = Step>, calls: Calls) -> impl Strategy<Value = Vec<Step>> {
    system.prop_flat_map(move |system| {
        let (Step::simulate { n, .. } | Step::simulate_plain { n, .. }) = system else {
            unreachable!("a history starts with the creation of a system");
        };

        let round = (vec(calls(n), 0..4), any_partition(n), vec(calls(n), 1..10));
        vec(round, 1..4).prop_map(move |rounds| {
            let mut script = vec![system.clone()];
            for (before, partition, during) in rounds {
                script.extend([before, vec![partition], during, vec![heal()]].concat());
            }
            with_distinct_values(script)
        })
    })
}

/// Gives each write its own value. The order of the values differs from the order of the writes.
fn with_distinct_values(mut script: Vec<Step>) -> Vec<Step> {
    /// An odd stride visits each byte once.
    const STRIDE: u8 = 101;

    let mut last_value = 0_u8;
    for step in &mut script {
        let next_value = last_value.wrapping_add(STRIDE);
        match step {
            Step::write { value, .. } => *value = vec![next_value],
            Step::session_write { value, .. } => *value = next_value,
            _ => continue,
        }
        last_value = next_value;
    }
    script
}

/// Inserts the `steps` for each key after each healing of `script`.
pub fn after_each_healing(script: Vec<Step>, steps: &[fn(String) -> Step]) -> Vec<Step> {
    let mut result = Vec::new();
    for step in script {
        let is_healing = matches!(step, Step::heal {});
        result.push(step);

        if is_healing {
            for key in KEYS {
                result.extend(steps.iter().map(|step| step(key.into())));
            }
        }
    }
    result
}

/// Inserts a write of each key after the first step of `script`, so that no key is missing.
pub fn with_all_keys_written(mut script: Vec<Step>) -> Vec<Step> {
    script.splice(1..1, KEYS.map(|key| write(1, key.into(), Vec::new())));
    with_distinct_values(script)
}

/// Moves the `connect` of each read and write into a step of its own, which a check can leave out.
pub fn with_separate_connects(script: Vec<Step>) -> Vec<Step> {
    let mut result = Vec::new();
    for step in script {
        match step {
            Step::write { node, key, value } => result.extend([connect(node), write_here(key, value)]),
            Step::read { node, key, level } => result.extend([connect(node), read_here(key, level)]),
            other => result.push(other),
        }
    }
    result
}
