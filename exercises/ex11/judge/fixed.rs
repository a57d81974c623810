//! Fixed scripts for situations that random scripts rarely reach.

use ex11_protocol::{Kind, Level, Step, steps::*};
use judge::generators::{long_lengths, related_names};

/// More writes than a bounded queue of missed writes is likely to keep.
const BURST: u32 = 20_000;
/// The number of nodes that a byte cannot count.
const LARGE_CLUSTER: u32 = 258;
/// More keys or writes than a batch of 1,024 holds.
pub const PAST_A_BATCH: usize = 1025;
/// The length of a prefix that two long keys share.
const LONG_PREFIX: usize = 256;

/// Writes a one-byte value.
pub fn put(key: &str, byte: u8) -> Step {
    write(key.into(), vec![byte])
}

/// Reads at the weakest level.
pub fn get(key: &str) -> Step {
    read(key.into(), Level::Eventual)
}

/// Separates one node from the rest, and connects the client to it.
pub fn isolate(node: u32) -> Step {
    partition(vec![node])
}

/// Creates three nodes with majority quorums.
pub fn three_nodes(kind: Kind) -> Step {
    simulate(kind, 3, 2, 2)
}

/// Returns pairs of keys that an inexact comparison confuses, in both orders.
pub fn related_keys() -> Vec<[String; 2]> {
    let others = related_names("k")
        .into_iter()
        .skip(1)
        .chain(["", "ké", "k:1", "k/1"].map(String::from));
    let long = ["a", "b"].map(|end| "k".repeat(LONG_PREFIX) + end);
    others
        .flat_map(|other| [["k".into(), other.clone()], [other, "k".into()]])
        .chain([long])
        .collect()
}

/// Writes on both sides of partitions of small and large clusters, running `query` in each phase.
pub fn cluster_sizes(kind: Kind, query: &Step) -> Vec<Vec<Step>> {
    let mut scripts = vec![vec![simulate(kind, 1, 1, 1), put("x", 1), heal(), query.clone()]];
    // Each case has the number of nodes, the listed side, and a node of the other side.
    let small = [(3, vec![1], 2), (4, vec![4, 1], 2)];
    let listed_twice = [(3, vec![2, 2], 1)];
    let similar_names = [
        (12, vec![10], 1),
        (12, vec![1], 10),
        (12, vec![2], 12),
        (12, (6..=12).collect(), 1),
    ];
    let past_64_bits_and_a_byte = [(65, vec![65], 1), (LARGE_CLUSTER, vec![LARGE_CLUSTER - 1], 1)];

    for (n, side, other) in [&small[..], &listed_twice, &similar_names, &past_64_bits_and_a_byte].concat() {
        let mut script = vec![simulate(kind, n, n / 2 + 1, n / 2 + 1)];
        for step in [
            put("x", 1),
            partition(side),
            put("x", 2),
            connect(other),
            put("x", 3),
            heal(),
            isolate(n),
        ] {
            script.extend([step, query.clone()]);
        }
        scripts.push(script);
    }
    scripts
}

/// Writes on each side of each size of partition, then reads on the other side. The quorums are the
/// default ones, and all that barely overlap.
pub fn splits(kind: Kind) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for n in 2..=5 {
        let explicit = (1..=n).map(|w| simulate(kind, n, w, n + 1 - w));
        for system in explicit.chain([simulate_plain(kind, n)]) {
            let mut script = vec![system, put("x", 0)];
            for size in 1..n {
                script.push(partition((1..=size).collect()));
                for (writer, reader) in [(1, n), (n, 1)] {
                    script.extend([connect(writer), put("x", (10 * size + writer) as u8), connect(reader)]);
                    script.extend([Level::Sequential, Level::Linearizable].map(|level| read("x".into(), level)));
                }
                script.push(heal());
            }
            scripts.push(script);
        }
    }
    scripts
}

/// Lets node 1 miss a write, runs `step` on a side with node 1, and then reads that node alone.
pub fn missed_write(kind: Kind, step: Step) -> Vec<Step> {
    vec![
        three_nodes(kind),
        put("x", 1),
        partition(vec![2, 3]),
        put("x", 2),
        partition(vec![1, 2]),
        step,
        isolate(1),
        get("x"),
    ]
}

/// Lets node 1 miss a burst of writes, heals, and reads them all from it.
pub fn missed_burst(kind: Kind) -> Vec<Step> {
    vec![
        three_nodes(kind),
        partition(vec![2, 3]),
        put("x", 1),
        write_many(BURST),
        put("y", 1),
        heal(),
        isolate(1),
        get("x"),
        get("y"),
        count_absent(BURST),
    ]
}

/// Lets a session use many keys between `x` and `y`, then moves it to nodes that lack only one of
/// these two.
pub fn long_session((own, reads, writes): (bool, bool, bool)) -> Vec<Step> {
    // With monotonic writes, each write reads all earlier keys, so there must be fewer.
    let keys = if writes {
        PAST_A_BATCH as u32
    } else {
        judge::BURST.into()
    };
    let store = |key: &str| session_write(0, key.into(), vec![1]);
    let load = |key: &str| session_read(0, key.into(), Level::Eventual);

    let mut script = vec![three_nodes(Kind::AP), session(0, own, reads, writes), isolate(1)];
    script.extend([store("x"), load("x"), session_use_keys(0, keys), store("y"), load("y")]);
    for (node, known, missing) in [(2, "y", "x"), (3, "x", "y")] {
        script.push(isolate(node));
        script.extend(writes.then(|| write_many(keys)));
        script.extend([put(known, 2), load(missing), store("z")]);
    }
    script
}

/// Returns short scripts with inputs that a validation might wrongly reject.
pub fn edge_inputs() -> Vec<Vec<Step>> {
    let calls = [
        put("", 1),
        put(&"k".repeat(LONG_PREFIX + 1), 1),
        write("x".into(), vec![]),
        partition(vec![2, 2]),
        heal(),
    ];
    let systems = [
        simulate(Kind::AP, 1, 1, 1),
        simulate(Kind::AP, LARGE_CLUSTER, 1, LARGE_CLUSTER),
        simulate(Kind::CP, 4, 2, 3),
        simulate(Kind::CP, 5, 4, 1),
    ];

    let mut scripts = Vec::from(calls.map(|call| vec![three_nodes(Kind::AP), call]));
    scripts.extend(systems.map(|system| vec![system]));
    scripts
}

/// Writes conflicting values on both sides, heals, and reads from single replicas.
pub fn conflicts() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for [a, b] in related_keys() {
        let mut script = vec![three_nodes(Kind::AP)];
        for (first, last, value) in [(1, 2, vec![1]), (2, 1, vec![2]), (1, 2, vec![])] {
            script.extend([
                isolate(1),
                connect(first),
                put(&a, 9),
                put(&b, 8),
                connect(last),
                write(a.clone(), value),
            ]);
            script.extend([connect(first), heal(), isolate(first), get(&a), isolate(last), get(&b)]);
        }
        scripts.push(script);
    }
    for length in long_lengths(PAST_A_BATCH) {
        let keys = || (0..length).map(|number| format!("k{number}"));
        let mut script = vec![three_nodes(Kind::AP), isolate(1)];
        script.extend(keys().map(|key| put(&key, 1)));
        script.extend([heal(), isolate(2)]);
        script.extend(keys().map(|key| get(&key)));
        scripts.push(script);
    }
    scripts
}

/// Moves a session with the given guarantees between up-to-date and stale replicas.
pub fn stale_replicas((own, reads, writes): (bool, bool, bool)) -> Vec<Vec<Step>> {
    let store = |key: &str, byte| session_write(0, key.into(), vec![byte]);
    let load = |key: &str| session_read(0, key.into(), Level::Eventual);
    let mut histories = vec![
        // A refusal must not make the session forget anything.
        vec![
            store("x", 1),
            load("x"),
            connect(2),
            load("x"),
            store("y", 1),
            connect(1),
            load("y"),
        ],
        // The stale side has the same value, an older one of this session, or a newer one.
        vec![store("x", 0), load("x")],
        vec![store("x", 1), load("x"), heal(), isolate(1), store("x", 2), load("x")],
        vec![store("x", 1), load("x"), connect(2), put("x", 2)],
        // The stale side knows the session's last write, but not its first.
        vec![
            store("x", 1),
            load("x"),
            store("y", 1),
            load("y"),
            connect(2),
            put("y", 2),
        ],
        // Only a read, or only a write, is ahead of the stale side.
        vec![store("x", 1), heal(), isolate(1), put("x", 2), load("x")],
        vec![load("x"), store("x", 1)],
        vec![put("x", 1), load("x"), store("x", 2)],
        vec![session_write(0, "x".into(), vec![]), load("x")],
    ];
    for [a, b] in related_keys() {
        histories.push(vec![
            store(&a, 1),
            load(&a),
            connect(2),
            load(&b),
            put(&b, 2),
            load(&b),
            load(&a),
        ]);
    }
    // With monotonic writes, each write reads all earlier keys, so there must be few.
    let most_keys = if writes { 65 } else { 257 };
    for length in long_lengths(most_keys) {
        let keys = || (0..length).map(|number| format!("k{number}"));
        let mut history = vec![store("x", 1), load("x")];
        history.extend(keys().flat_map(|key| [store(&key, 1), load(&key)]));
        history.push(connect(2));
        history.extend(keys().flat_map(|key| [load(&key), put(&key, 2)]));
        histories.push(history);
    }

    let start = [
        three_nodes(Kind::AP),
        session(0, own, reads, writes),
        put("x", 0),
        isolate(1),
    ];
    let end = [
        connect(2),
        load("x"),
        load("x"),
        store("z", 3),
        store("x", 3),
        get("z"),
        heal(),
        load("x"),
        store("z", 4),
    ];
    histories
        .iter()
        .map(|history| [&start[..], history, &end].concat())
        .collect()
}
