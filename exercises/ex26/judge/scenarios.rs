//! Fixed scripts for logical clocks: extreme times and node IDs, many nodes, and repeated messages.

use ex26_protocol::{Entries, Step, steps::*};
use judge::{BURST, generators::boundary_values};

/// Node IDs that collide or change order when narrowed, signed or compared as text.
const NODES: [u32; 9] = [0, 2, 10, 64, 256, 1 << 16, 1 << 31, u32::MAX - 1, u32::MAX];

/// The nodes of two vector clocks that are compared.
const FIRST: u32 = 1;
const SECOND: u32 = 3;

/// The statement leaves times close to `u64::MAX` open.
fn times() -> impl Iterator<Item = u64> {
    boundary_values(0..=3 << 62).into_iter()
}

/// Returns scripts in which a Lamport clock receives new, repeated, old and its own timestamps.
pub fn lamport_rules() -> Vec<Vec<Step>> {
    let script = |(time, node)| {
        let mut script = vec![lamport_time(node)];
        // The last two are ahead of the clock: each message and its events add only 3.
        for (time, from) in [(time, 1), (time, 1), (0, 3), (time + 9, 3), (time + 50, node)] {
            script.extend([
                lamport_receive(node, time, from),
                lamport_time(node),
                lamport_tick(node),
                lamport_send(node),
            ]);
        }
        script
    };
    times().zip(NODES.into_iter().cycle()).map(script).collect()
}

/// Returns comparisons of timestamps whose times are adjacent or far apart.
pub fn different_times() -> Vec<Vec<Step>> {
    let script = |time| {
        vec![
            compare_stamps((time, u32::MAX), (time + 1, 0)),
            compare_stamps((time + 1, 1), (0, 1)),
            sorted(vec![(time + 1, 0), (time, u32::MAX)]),
        ]
    };
    times().map(script).collect()
}

/// Returns comparisons of timestamps with equal times.
pub fn equal_times() -> Vec<Vec<Step>> {
    NODES
        .map(|a| {
            NODES
                .map(|b| [compare_stamps((1, a), (1, b)), sorted(vec![(1, a), (1, b)])])
                .concat()
        })
        .to_vec()
}

/// Returns comparisons of two timestamps, in both orders.
pub fn stamp_pairs() -> Vec<Vec<Step>> {
    let both_ways = |a, b| [order_stamps(a, b), order_stamps(b, a)];
    let by_time = times().map(|time| {
        [
            both_ways((time, 2), (time + 1, 1)),
            both_ways((0, 1), (time + 1, u32::MAX)),
        ]
        .concat()
    });
    let by_node = NODES.map(|a| NODES.map(|b| both_ways((1, a), (1, b))).concat());
    by_time.chain(by_node).collect()
}

/// Returns scripts in which a vector clock receives new, repeated, old and empty vectors.
pub fn vector_rules() -> Vec<Vec<Step>> {
    let script = |node, messages: Vec<Entries>| {
        let mut script = vec![vector_get(node, node)];
        for entries in messages {
            script.extend([
                vector_receive(node, entries),
                vector_get(node, 1),
                vector_get(node, node),
                vector_send(node),
            ]);
        }
        script
    };
    let counts = times().zip(NODES.into_iter().cycle()).map(|(time, node)| {
        script(
            node,
            vec![
                vec![(1, time)],
                vec![(1, time)],
                vec![(1, time + 1), (3, 1)],
                vec![(1, 0)],
                vec![],
            ],
        )
    });
    let wide = [NODES.into_iter().zip(1..).collect(), many_nodes()].map(|entries| script(7, vec![entries]));
    counts.chain(wide).collect()
}

/// The highest node ID of a vector that exceeds common batch sizes.
const LAST_OF_MANY: u32 = 1039;

fn many_nodes() -> Entries {
    (10..=LAST_OF_MANY).map(|node| (node, 1)).collect()
}

/// Returns comparisons of two clocks. The second is ahead in one entry; the first is ahead in
/// another one if `is_concurrent`.
pub fn comparisons(is_concurrent: bool) -> Vec<Vec<Step>> {
    let script = |common: Entries, ahead: (u32, u64)| {
        // Each message includes the other node's reception, so that the own entries cancel out.
        let mut first = [common.clone(), vec![(SECOND, 1), (5, u64::from(is_concurrent))]].concat();
        first.retain(|(_, count)| *count > 0);
        let mut second = [common, vec![(FIRST, 1)]].concat();
        second.retain(|(node, _)| *node != ahead.0);
        second.push(ahead);
        vec![
            vector_receive(FIRST, first),
            vector_receive(SECOND, second),
            vector_compare(FIRST, SECOND),
            vector_compare(SECOND, FIRST),
        ]
    };
    let mut scripts: Vec<_> = NODES.map(|node| script(vec![(0, 1)], (node, 2))).to_vec();
    scripts.extend(times().flat_map(|time| [time, 0].map(|old| script(vec![(2, old)], (2, time + 1)))));
    scripts.push(script(many_nodes(), (LAST_OF_MANY, 2)));
    scripts
}

/// Returns a script that compares two clocks. They share the entries of `common`, and have `counts`
/// for `node`. The second also knows of every event of the first, however much an event adds.
fn domination(common: &[(u32, u64)], node: u32, counts: [u64; 2]) -> Vec<Step> {
    const MORE_THAN_AN_EVENT_ADDS: u64 = 1000;

    let [first, mut second] = counts.map(|count| {
        let others = common.iter().copied().filter(|(other, _)| *other != node);
        Entries::from_iter(others.chain((count > 0).then_some((node, count))))
    });
    second.push((FIRST, MORE_THAN_AN_EVENT_ADDS));

    vec![
        vector_receive(FIRST, first),
        vector_receive(SECOND, second),
        vector_compare(FIRST, SECOND),
        vector_compare(SECOND, FIRST),
    ]
}

/// Returns a comparison of two huge clocks that are concurrent only because of their last entry.
pub fn huge_concurrent_clocks() -> Vec<Step> {
    let last = u32::from(BURST);
    let common = Entries::from_iter((SECOND + 1..last).map(|node| (node, 1)));
    domination(&common, last, [2, 1])
}

/// Returns comparisons of two clocks, whose results do not depend on how much an event adds. The
/// second knows all that the first does, except for one entry if `is_concurrent`.
pub fn dominations(is_concurrent: bool) -> Vec<Vec<Step>> {
    let script = |common: &[(u32, u64)], node: u32, mut counts: [u64; 2]| {
        counts.rotate_left(usize::from(is_concurrent));
        domination(common, node, counts)
    };
    let mut scripts = NODES.map(|node| script(&[(0, 5)], node, [1, 2])).to_vec();
    scripts.extend(times().flat_map(|time| [time, 0].map(|old| script(&[(0, 5)], 2, [old, time + 1]))));
    scripts.push(script(&many_nodes(), LAST_OF_MANY, [1, 2]));
    scripts
}

/// Returns scripts in which a clock receives a vector that is ahead in its own entry, as after a
/// restart.
pub fn restarts() -> Vec<Vec<Step>> {
    let script = |(time, node)| {
        vec![
            vector_send(node),
            vector_receive(node, vec![(node, time + 2)]),
            vector_send(node),
        ]
    };
    times().zip(NODES.into_iter().cycle()).map(script).collect()
}

/// Returns comparisons of clocks that have received entries of 0.
pub fn zero_entries() -> Vec<Vec<Step>> {
    let zeros = [(5, 0), (5, 1), (2, 0), (2, 1), (6, 1)].map(|entry| {
        vec![
            vector_receive(FIRST, vec![(SECOND, 1), (5, 0)]),
            vector_receive(SECOND, vec![(FIRST, 1), entry]),
            vector_compare(FIRST, SECOND),
            vector_compare(SECOND, FIRST),
        ]
    });
    zeros.to_vec()
}
