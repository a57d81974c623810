//! Fixed scripts for cases that generated scripts rarely reach.

use crate::judge::{PORT, alive};
use ex22_protocol::State::{self, Alive, Dead, Suspect};
use ex22_protocol::{Difference, Mode, Node, Pairs, Record, Replica, SELF, Step, Update, steps::*};
use judge::generators::{boundary_values, related_names};

type Scripts = Vec<Vec<Step>>;

/// All gossip modes.
pub const MODES: [Mode; 3] = [Mode::Push, Mode::Pull, Mode::PushPull];

/// Numbers of members or keys that exceed what a byte counts, and common batch sizes.
const PAST_A_BYTE: Node = 257;
const PAST_A_BATCH: Node = 1025;

/// A time in milliseconds that 32 bits cannot hold.
pub const PAST_32_BITS: u64 = 1 << 32;

fn update(node: Node, heartbeat: u64, state: State) -> Update {
    Update { node, heartbeat, state }
}

/// Returns members that are in turn `Alive`, `Suspect` and `Dead`.
pub fn many(count: Node) -> Vec<Update> {
    (1..=count)
        .zip([Alive, Suspect, Dead].into_iter().cycle())
        .map(|(node, state)| update(node, 1, state))
        .collect()
}

fn pairs(entries: &[(&str, &str)]) -> Pairs {
    entries
        .iter()
        .map(|&(key, value)| (key.to_owned(), value.to_owned()))
        .collect()
}

fn record(id: &str, heartbeat: u64, state: State, address: &str, metadata: &[(&str, &str)]) -> Record {
    Record {
        id: id.to_owned(),
        address: address.to_owned(),
        state,
        heartbeat,
        metadata: pairs(metadata),
    }
}

fn ties() -> impl Iterator<Item = (State, State)> {
    [(Alive, Suspect), (Alive, Dead), (Suspect, Dead)]
        .into_iter()
        .flat_map(|(one, other)| [(one, other), (other, one)])
}

fn texts() -> Vec<String> {
    [related_names("key"), vec!["é".repeat(1025), String::new()]].concat()
}

/// Large heartbeats, similar names, shared addresses, replaced or large metadata and a long message.
pub fn higher_heartbeats() -> Scripts {
    let rising = boundary_values(0..=u64::MAX)
        .into_iter()
        .flat_map(|heartbeat| [receive(vec![alive(1, heartbeat), alive(1, 0)]), members()]);
    let names = [
        related_names("n1"),
        related_names("n0").split_off(1),
        vec!["n".to_owned(), "é".repeat(70), "é".repeat(71)],
    ]
    .concat();
    let similar = names
        .iter()
        .map(|id| record(id, 1, Alive, "127.0.0.1:7000", &[]))
        .collect();
    let with_much_metadata = Record {
        metadata: (0..PAST_A_BATCH)
            .map(|key| (format!("{key:04}"), "v".to_owned()))
            .collect(),
        ..record("n1", 1, Alive, "a:1", &[])
    };
    let mut scripts = vec![
        rising.collect(),
        vec![announce(PORT), push_records(similar), records()],
        vec![receive(vec![alive(1, 0), alive(1, u64::MAX)]), members()],
        vec![receive(many(PAST_A_BATCH)), members()],
        vec![push_records(vec![with_much_metadata]), records()],
    ];
    for old in [Alive, Suspect, Dead] {
        for new in [Alive, Suspect, Dead] {
            let versions = [
                record("n1", 1, old, "a:1", &[("a", "1"), ("b", "2")]),
                record("n1", 2, new, "a:1", &[("A", "")]),
                record("n1", 3, new, "", &[]),
                record("n1", 2, old, "b:2", &[("c", "3")]),
            ];
            scripts.push(
                versions
                    .into_iter()
                    .flat_map(|version| [push_records(vec![version]), records()])
                    .collect(),
            );
        }
    }
    scripts
}

/// Each pair of different states, in both orders.
pub fn equal_heartbeats() -> Scripts {
    ties()
        .map(|(old, new)| {
            vec![
                receive(vec![update(1, 0, old)]),
                receive(vec![update(1, 0, new)]),
                members(),
            ]
        })
        .collect()
}

/// Like [`equal_heartbeats`], with different addresses and metadata.
pub fn equal_heartbeats_with_other_content() -> Scripts {
    ties()
        .map(|(old, new)| {
            vec![
                push_records(vec![record("n1", 4, old, "a:1", &[("a", "1")])]),
                push_records(vec![record("n1", 4, new, "b:2", &[("b", "2")])]),
                records(),
            ]
        })
        .collect()
}

/// Updates that declare the node itself `Dead`, with low and high heartbeats.
pub fn accusations() -> Scripts {
    [0, 1, 1 << 40]
        .map(|heartbeat| vec![announce(PORT), receive(vec![update(SELF, heartbeat, Dead)]), own()])
        .into()
}

/// Every mode, the node's own entry and a long reply.
pub fn pulls() -> Scripts {
    let mut scripts = Vec::from(MODES.map(|mode| {
        vec![
            node(mode, 1),
            pull_has_own(),
            announce(PORT),
            pull_has_own(),
            push(many(4)),
            pull(),
            pull_has_own(),
        ]
    }));
    scripts.push(vec![receive(vec![alive(SELF, 9), alive(1, 1)]), pull()]);
    scripts.push(vec![
        announce(PORT),
        receive(vec![update(SELF, 9, Dead), alive(1, 1)]),
        pull(),
    ]);
    scripts.push(vec![receive(many(PAST_A_BATCH)), pull()]);
    scripts
}

/// Every mode, with short and long messages.
pub fn exchanges() -> Scripts {
    MODES
        .into_iter()
        .zip([4, 4, PAST_A_BYTE])
        .map(|(mode, count)| vec![node(mode, 1), push_pull(many(count)), push_pull(vec![])])
        .collect()
}

/// Small differences in every state, empty tables, and a node's own entry.
pub fn comparisons() -> Scripts {
    let mut scripts = vec![
        vec![compare(vec![], vec![]), compare_after_move()],
        vec![agree(98, Difference::Heartbeat), agree(299, Difference::More)],
    ];
    for (state, other_state) in [(Alive, Dead), (Suspect, Dead), (Dead, Suspect)] {
        let base = record(
            "n1",
            1 << 53,
            state,
            "a:1",
            &[("a", "1"), ("b", "2"), ("c", "3"), ("d", "4"), ("e", "5")],
        );
        let mut variants = vec![base.clone(); 8];
        variants[1].state = other_state;
        variants[2].heartbeat += 1;
        variants[3].heartbeat = 0;
        variants[4].address.push('0');
        variants[5].id.make_ascii_uppercase();
        variants[6].metadata[0].1.clear();
        variants[7].metadata[0].0.push('0');
        scripts.extend(
            variants
                .into_iter()
                .map(|variant| vec![compare(vec![base.clone()], vec![variant])]),
        );
        scripts.push(vec![compare(vec![base], vec![])]);
    }
    let swapped = |one, other| {
        vec![
            record("n1", one, Alive, "a:1", &[]),
            record("n2", other, Alive, "a:1", &[]),
        ]
    };
    scripts.push(vec![compare(swapped(1, 2), swapped(2, 1))]);
    scripts
}

/// A fan-out that changes between calls.
pub fn fanouts() -> Scripts {
    let calls = [3, 1, 0, 17, 256]
        .into_iter()
        .flat_map(|fanout| [set_fanout(fanout), peers()]);
    vec![[receive(many(120))].into_iter().chain(calls).collect()]
}

/// Tiny populations, where an off-by-one bias is largest, and a large one.
pub fn samples() -> Scripts {
    let sample =
        |fanout, members, times| vec![node(Mode::Push, fanout), announce(PORT), receive(members), draws(times)];
    let living = |count| (1..=count).map(|node| alive(node, 1)).collect();
    vec![
        sample(1, living(2), 1500),
        sample(1, many(4), 600),
        sample(60, living(70), 30),
    ]
}

/// Rounds before the announcement, a changed fan-out and long messages.
pub fn rounds() -> Scripts {
    let mut scripts =
        Vec::from(MODES.map(|mode| vec![node(mode, 3), receive(many(6)), round(), own(), set_fanout(1), round()]));
    let similar = related_names("n0")
        .split_off(1)
        .iter()
        .map(|id| record(id, 1, Alive, "127.0.0.1:7000", &[]))
        .collect();
    scripts.push(vec![
        node(Mode::Pull, 9),
        announce(PORT),
        push_records(similar),
        round(),
    ]);
    scripts.extend(
        [Mode::Push, Mode::PushPull]
            .map(|mode| vec![node(mode, 1), announce(PORT), receive(many(PAST_A_BYTE)), round()]),
    );
    scripts
}

/// A round before the announcement, a fan-out of 0, and a long message for one live peer.
pub fn addressed_rounds() -> Scripts {
    let dead = (2..=PAST_A_BYTE).map(|node| update(node, 1, Dead)).collect();
    vec![vec![
        receive(many(2)),
        addressed_round(),
        receive(dead),
        addressed_round(),
        set_fanout(0),
        addressed_round(),
    ]]
}

/// Every state, and an uptime beyond 32 bits of milliseconds.
pub fn long_uptime() -> Scripts {
    [Alive, Suspect, Dead]
        .map(|state| {
            vec![
                receive(vec![alive(1, 1), alive(2, 1)]),
                advance(PAST_32_BITS),
                receive(vec![update(2, 2, state), update(3, 0, state)]),
                advance(7),
                receive(vec![update(1, 1, state), alive(4, 1)]),
                last_seen(),
            ]
        })
        .into()
}

/// Exact boundaries, extreme timeouts, long silences, similar names and many members.
pub fn timeouts() -> Scripts {
    let mut scripts = Vec::from([1, 900, 70_000, PAST_32_BITS + 5].map(|timeout| {
        let checks = [timeout - 1, 1, timeout - 1, 1, 1000]
            .into_iter()
            .flat_map(|ms| [advance(ms), detect(timeout), members()]);
        [receive(many(3))].into_iter().chain(checks).collect()
    }));
    scripts.push(vec![receive(many(3)), detect(0), members()]);
    scripts.push(vec![
        receive(many(PAST_A_BYTE)),
        advance(PAST_32_BITS),
        detect(1),
        detect(1),
        members(),
    ]);
    let similar = related_names("n0")
        .split_off(1)
        .iter()
        .map(|id| record(id, 0, Alive, "127.0.0.1:7000", &[("a", "1")]))
        .collect();
    scripts.push(vec![
        announce(PORT),
        advance(5000),
        push_records(similar),
        detect(1000),
        records(),
        advance(2500),
        detect(1000),
        records(),
    ]);
    scripts.push(vec![
        announce(PORT),
        receive(many(1)),
        advance(1500),
        round(),
        pull(),
        detect(1000),
        members(),
        peers(),
    ]);
    scripts
}

/// A member that times out and is revived, several times.
pub fn revivals() -> Scripts {
    let life = |heartbeat| {
        [
            receive(vec![alive(1, heartbeat)]),
            detect(100),
            members(),
            advance(150),
            detect(100),
            members(),
            advance(100),
            detect(100),
            receive(vec![alive(1, heartbeat)]),
            members(),
        ]
    };
    vec![(1..4).flat_map(life).collect()]
}

/// Tiny, huge and close values, and similar names.
pub fn means() -> Scripts {
    let values = [
        (0.1, 0.7),
        (1e-20, 3e-20),
        (1e300, -3e299),
        (1.0, 1.000_000_000_5),
        (5.0, -5.0),
    ];
    let mut scripts = Vec::from(values.map(|(one, other)| {
        vec![
            value(1, one),
            value(10, other),
            exchange(1, 10),
            average(1),
            shares(1),
            shares(10),
        ]
    }));
    scripts.push(vec![value(1, 8.0), exchange(10, 1), shares(1)]);
    scripts
}

/// Equal estimates or averages with different weights, and zero or tiny weights.
pub fn weights() -> Scripts {
    [
        (6.0, 1.0, 2.0, 3.0),
        (6.0, 1.0, 6.0, 3.0),
        (0.0, 1.0, 0.0, 0.0),
        (5.0, 0.0, 5.0, 0.0),
        (5.0, 1e-20, 0.0, 0.0),
    ]
    .map(|(one, weight, other, other_weight)| {
        vec![
            weighted(0, one, weight),
            weighted(1, other, other_weight),
            exchange(0, 1),
            average(0),
            average(1),
            shares(0),
            shares(1),
        ]
    })
    .into()
}

/// Repeated and tiny changes, at several weights.
pub fn changes() -> Scripts {
    let mut scripts = Vec::from([1.0, 0.0, 3.0].map(|weight| {
        vec![
            weighted(0, 8.0, weight),
            change(0, 2.0),
            average(0),
            exchange(0, 1),
            change(0, 1.0),
            shares(0),
            change(0, 1.0),
            change(0, 0.0),
            shares(0),
        ]
    }));
    scripts.push(vec![change(0, 1e-20), shares(0)]);
    scripts
}

/// Similar, empty and long keys and values, and many keys. `read` returns the keys of a node.
pub fn writes(read: fn(Replica) -> Step) -> Scripts {
    let keys = texts().into_iter().map(|key| set_text(0, key.clone(), key));
    let values = texts().into_iter().flat_map(|value| {
        [
            set_text(0, "k".to_owned(), "key".to_owned()),
            set_text(0, "k".to_owned(), value),
            read(0),
        ]
    });
    let many = (0..PAST_A_BYTE).map(|key| set_text(0, key.to_string(), "v".to_owned()));
    vec![
        keys.chain([read(0)]).collect(),
        values.collect(),
        many.chain([read(0)]).collect(),
    ]
}

/// A long history of one key.
pub fn rewrites() -> Scripts {
    vec![
        (0..=u8::MAX)
            .chain([0])
            .flat_map(|value| [set(0, 0, value), versions(0)])
            .collect(),
    ]
}

/// Returns the step that merges a state of n1.
fn state(version: u64, keys: &[(&str, &str)]) -> Step {
    merge_nodes(0, vec![("n1".to_owned(), version, pairs(keys))])
}

/// States that `set` cannot produce: removed keys, and other keys at an older or equal version.
pub fn replacements() -> Scripts {
    vec![vec![
        state(3, &[("z", "1")]),
        state(5, &[("a", "1")]),
        other_nodes(0),
        state(4, &[("b", "2")]),
        state(5, &[("c", "3"), ("d", "4")]),
        other_nodes(0),
        state(6, &[]),
        other_nodes(0),
    ]]
}

/// Large and older versions, similar names and large states.
pub fn merges() -> Scripts {
    let rising = boundary_values(1..=u64::MAX).into_iter().flat_map(|version| {
        [
            state(version, &[("a", &version.to_string())]),
            state(0, &[]),
            other_nodes(0),
        ]
    });
    let names = [
        related_names("n1"),
        related_names("n0").split_off(1),
        (2..259).map(|node| format!("n{node}")).collect(),
    ]
    .concat();
    let writes = texts()
        .into_iter()
        .rev()
        .flat_map(|value| [set_text(1, "k".to_owned(), value), merge(0, 1), keys(0)]);
    let many_keys = (0..PAST_A_BYTE).map(|key| (key.to_string(), "v".to_owned())).collect();
    vec![
        vec![
            state(0, &[]),
            other_nodes(0),
            state(3, &[("a", "1")]),
            state(5, &[("a", "1")]),
            state(4, &[("a", "2")]),
            other_nodes(0),
            state(u64::MAX, &[("a", "3")]),
            other_nodes(0),
        ],
        rising.collect(),
        [merge(0, 1)].into_iter().chain(writes).collect(),
        vec![
            merge_nodes(0, names.into_iter().map(|id| (id, 1, pairs(&[("a", "1")]))).collect()),
            merge_nodes(0, vec![("n1".to_owned(), 2, many_keys)]),
            other_nodes(0),
        ],
    ]
}
