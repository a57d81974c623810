//! Fixed scripts for cases that generated scripts rarely reach.

use ex15_protocol::Algorithm::{Bully, RaftBased, Ring};
use ex15_protocol::{Message, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::{BEATS, LOCAL, LONG_SILENCE, LONGER_SILENCE, SHARDS, THRESHOLD};

type Scripts = Vec<Vec<Step>>;
type Property<'a> = &'a dyn Fn(&Case<'_, Script>) -> Result<(), Violation>;

/// The shortest silence in milliseconds whose microseconds do not fit in 32 bits.
const WRAPS_IN_MICROS: u32 = 4_294_968;

/// IDs that collide or change order when narrowed, signed or converted to `f64`.
pub const EXTREME_IDS: [u64; 5] = [0, 1 << 32, 1 << 63, u64::MAX - 1, u64::MAX];
/// A number of shards, nodes or samples that a `u8` would wrap to 1.
pub const PAST_U8: u16 = 257;
/// More shards than a table of 1,024 holds.
const MANY_SHARDS: u16 = 1025;

/// Runs scripts without shrinking, which could turn them into cases that the statement leaves open.
pub fn run(property: &mut PropertyRunner<Script>, scripts: Scripts, holds: Property<'_>) -> Verdict {
    property.every(shrink::never(scripts), holds)
}

fn bully() -> Step {
    node(0, 3, Bully, vec![5, 1, 4, 2])
}

fn voter() -> Step {
    node(0, 1, RaftBased, vec![0, 2, 3, 4])
}

fn election(from: u64) -> Step {
    receive(0, from, Message::Election(from))
}

fn ok(from: u64) -> Step {
    receive(0, from, Message::Ok(from))
}

fn coordinator(from: u64) -> Step {
    receive(0, from, Message::Coordinator(from))
}

/// Equal intervals whose variance may round below zero, and silences up to 49 days.
pub fn silences() -> Scripts {
    let silences = [
        0,
        99,
        900,
        1001,
        1500,
        3000,
        6000,
        65_535,
        65_537,
        WRAPS_IN_MICROS,
        1 << 31,
        u32::MAX,
    ];
    [0, 100, 333, 700, 1100, 30_100]
        .map(|interval| {
            [
                vec![detector(0, THRESHOLD, 7), beats(0, vec![interval; 20])],
                silences.map(|ms| phi(0, ms)).into(),
            ]
            .concat()
        })
        .into()
}

/// Very short intervals, and a window that is far from full.
pub fn long_silences() -> Scripts {
    [(0, 5), (1, 5), (1000, 1000)]
        .map(|(interval, samples)| {
            vec![
                detector(0, THRESHOLD, samples),
                beats(0, vec![interval; 9]),
                phi(0, LONG_SILENCE),
                suspects(0, LONG_SILENCE),
            ]
        })
        .into()
}

/// Intervals from 1 ms to a day, after a history of other intervals.
pub fn usual_silences() -> Scripts {
    [1, 990, 30_000, 70_000, 86_400_000]
        .map(|interval| {
            vec![
                detector(0, THRESHOLD, 4),
                beats(0, vec![100; 5]),
                beats(0, vec![interval; 7]),
                phi(0, interval),
            ]
        })
        .into()
}

/// Very low and very high thresholds.
pub fn thresholds() -> Scripts {
    [
        (0, 1000),
        (1, 990),
        (5, 1100),
        (500, 2100),
        (500, 2500),
        (9000, 3000),
        (9000, LONG_SILENCE),
    ]
    .map(|(tenths, ms)| {
        vec![
            detector(0, tenths, 4),
            beats(0, vec![1000; 7]),
            phi(0, ms),
            suspects(0, ms),
        ]
    })
    .into()
}

/// A long history, and an outage, before the same recent intervals.
pub fn histories() -> Scripts {
    [vec![5000; 1100], vec![1000, 3_600_000]]
        .map(|old| {
            let recent = [900, 1100, 1400].repeat(3);
            vec![
                detector(0, THRESHOLD, 5),
                beats(0, old),
                beats(0, recent.clone()),
                detector(1, THRESHOLD, 5),
                beats(1, recent),
                phi(0, 2000),
                phi(1, 2000),
            ]
        })
        .into()
}

/// A window of more than 256 intervals.
pub fn large_window() -> Scripts {
    vec![vec![
        detector(0, THRESHOLD, PAST_U8),
        beats(0, vec![1000, 1000, 1000, 10_000]),
        beats(0, vec![1000; 256]),
        detector(1, THRESHOLD, PAST_U8),
        beats(1, vec![1000; 260]),
        phi(0, 2500),
        phi(1, 2500),
    ]]
}

/// An `Election` that is repeated, or reaches a node that waits, follows or leads.
pub fn later_elections() -> Scripts {
    vec![
        vec![bully(), election(1), election(1), ok(4), election(2)],
        vec![bully(), election(1), coordinator(5), election(1)],
        vec![node(0, 3, Bully, vec![1, 2]), start(0), election(1)],
    ]
}

/// Events between an `Ok` and the timeout, and many restarts.
pub fn waits() -> Scripts {
    let mut scripts = Vec::from(
        [ok(4), ok(5), election(1), set_peers(0, vec![5, 4, 1])]
            .map(|event| vec![bully(), start(0), ok(4), event, timeout(0), is_leader(0)]),
    );
    scripts.push(
        [bully(), start(0)]
            .into_iter()
            .chain((0..17).flat_map(|_| [ok(5), timeout(0)]))
            .collect(),
    );
    scripts
}

/// An `Ok` from an earlier election, a late `Ok`, and a change of peers.
pub fn timeouts() -> Scripts {
    vec![
        vec![bully(), start(0), ok(4), timeout(0), timeout(0), leader(0), timeout(0)],
        vec![
            bully(),
            start(0),
            ok(4),
            coordinator(5),
            start(0),
            timeout(0),
            leader(0),
        ],
        vec![bully(), start(0), coordinator(5), ok(4), timeout(0), leader(0)],
        vec![bully(), start(0), set_peers(0, vec![1, 5]), timeout(0), leader(0)],
    ]
}

/// A `Coordinator` that reaches a follower or a leader.
pub fn coordinators() -> Scripts {
    vec![
        vec![bully(), coordinator(5), coordinator(4), leader(0), coordinator(1)],
        vec![
            node(0, 3, Bully, vec![1, 2]),
            start(0),
            coordinator(2),
            leader(0),
            set_peers(0, vec![1, 5]),
            coordinator(5),
            is_leader(0),
            leader(0),
        ],
    ]
}

/// Peer lists that grow, keep their length or become empty.
pub fn peer_changes() -> Scripts {
    vec![
        vec![
            node(0, 3, Bully, vec![1]),
            start(0),
            set_peers(0, vec![2, 9]),
            leader(0),
            set_peers(0, vec![]),
            leader(0),
        ],
        vec![
            bully(),
            coordinator(5),
            set_peers(0, vec![9, 5, 1]),
            leader(0),
            set_peers(0, vec![9, 6, 1]),
            leader(0),
            set_peers(0, vec![5]),
            leader(0),
        ],
        vec![bully(), coordinator(5), set_peers(0, vec![]), leader(0)],
    ]
}

/// Extreme IDs, and a large ring.
pub fn rings() -> Scripts {
    [EXTREME_IDS.to_vec(), (0..=PAST_U8.into()).collect()]
        .map(|ids| vec![cluster(Ring, ids), elect(vec![0], 0)])
        .into()
}

/// A lone node, and unsorted, repeated and long tokens.
pub fn tokens() -> Scripts {
    let token = |candidates| receive(0, 2, Message::Token(candidates));
    vec![
        vec![node(0, 0, Ring, vec![]), start(0), leader(0)],
        vec![
            node(0, 3, Ring, vec![9, 2, 5]),
            token(vec![9, 2]),
            token(vec![2]),
            start(0),
            token(vec![2]),
        ],
        vec![
            node(0, 3, Ring, (4..300).chain([2]).collect()),
            token((5..300).chain([2]).collect()),
        ],
    ]
}

/// Events that must not free a vote, a vote for node 0, and a vote after each timeout.
pub fn kept_votes() -> Scripts {
    let mut scripts = Vec::from(
        [
            leader(0),
            coordinator(0),
            coordinator(4),
            set_peers(0, vec![0, 2, 3]),
            set_peers(0, vec![2, 3, 4]),
        ]
        .map(|event| vec![voter(), election(0), event, election(2)]),
    );
    scripts.extend([
        vec![voter(), start(0), ok(2), ok(3), election(4)],
        vec![voter(), start(0), coordinator(4), election(2)],
        vec![
            voter(),
            election(2),
            start(0),
            ok(3),
            ok(4),
            leader(0),
            timeout(0),
            start(0),
        ],
        vec![
            voter(),
            election(2),
            coordinator(2),
            timeout(0),
            election(3),
            election(2),
            timeout(0),
            election(2),
        ],
    ]);
    scripts
}

/// Even and large clusters, after a change of peers.
pub fn majorities() -> Scripts {
    [4, 6, u64::from(PAST_U8)]
        .map(|total| {
            let votes = (2..=total / 2 + 1).map(ok);
            [voter(), set_peers(0, (2..=total).collect()), start(0)]
                .into_iter()
                .chain(votes)
                .chain([is_leader(0)])
                .collect()
        })
        .into()
}

/// Interleaved duplicates, from nodes whose IDs agree in their low bits.
pub fn repeated_votes() -> Scripts {
    vec![vec![
        node(0, 256, RaftBased, [&EXTREME_IDS[..], &[7]].concat()),
        start(0),
        ok(0),
        ok(1 << 32),
        ok(0),
        is_leader(0),
        ok(1 << 63),
        is_leader(0),
    ]]
}

/// Votes after a lower node has won, and for a node that never was a candidate.
pub fn stray_votes() -> Scripts {
    vec![
        vec![voter(), start(0), ok(2), coordinator(0), ok(3), ok(4), leader(0)],
        vec![voter(), ok(2), ok(3), ok(4), leader(0)],
    ]
}

/// Extreme IDs, and many shards or nodes.
pub fn assignments() -> Scripts {
    [
        (13, EXTREME_IDS.to_vec()),
        (MANY_SHARDS, vec![3, 1, 2]),
        (301, (0..PAST_U8.into()).collect()),
    ]
    .map(|(count, ids)| vec![shards(0, count), assign(0, ids), owners(0)])
    .into()
}

/// No, few and many shards, with nodes that join, are replaced and return.
pub fn rebalances() -> Scripts {
    let script = |count, topologies: &[&[u64]]| {
        [shards(0, count), owners(0)]
            .into_iter()
            .chain(
                topologies
                    .iter()
                    .flat_map(|ids| [rebalance(0, ids.to_vec()), owners(0)]),
            )
            .collect()
    };
    let mut scripts =
        Vec::from([0, 2, 13].map(|count| script(count, &[&[0], &EXTREME_IDS, &[1, 4], &[2, 3], &[0, 2, 3], &[2, 3]])));
    scripts.push(script(70, &[&[1], &Vec::from_iter(0..66)]));
    scripts.push(script(MANY_SHARDS, &[&[1], &[1, 2, 3]]));
    scripts.push(vec![
        shards(0, 8),
        rebalance(0, vec![1, 2]),
        assign(0, vec![3]),
        owners(0),
        rebalance(0, vec![1, 2]),
        owners(0),
    ]);
    scripts
}

/// Extreme IDs, many members, repeated checks, and checks after `leave`.
pub fn outages() -> Scripts {
    [EXTREME_IDS.to_vec(), (6..46).collect()]
        .map(|ids| {
            vec![
                manager(LOCAL, SHARDS, Bully),
                join(),
                beat_regularly(ids, BEATS),
                pass(LONG_SILENCE),
                check(),
                members(),
                leave(),
                check(),
                members(),
                pass(u32::MAX),
                check(),
                check(),
                members(),
                join(),
                members(),
            ]
        })
        .into()
}

/// Members that are suspected, recover, become unreachable and return, with `read` after each
/// event.
fn life_cycle(read: &Step) -> Vec<Step> {
    let regular = || beat_regularly(vec![0, u64::MAX], BEATS);
    let events = [
        join(),
        regular(),
        pass(LONG_SILENCE),
        check(),
        regular(),
        pass(LONGER_SILENCE),
        check(),
        check(),
        check(),
        leave(),
        beat(0),
        join(),
        regular(),
        pass(u32::MAX),
        check(),
        check(),
    ];
    [manager(LOCAL, SHARDS, Bully)]
        .into_iter()
        .chain(events.into_iter().flat_map(|event| [event, read.clone()]))
        .collect()
}

/// States through several failures.
pub fn recoveries() -> Scripts {
    vec![life_cycle(&members())]
}

/// Notifications through several failures, and a late first subscriber.
pub fn notifications() -> Scripts {
    vec![
        life_cycle(&look(0)),
        vec![
            manager(LOCAL, SHARDS, Bully),
            join(),
            beat_regularly((6..72).collect(), 1),
            look(0),
            beat(6),
            look(0),
        ],
    ]
}

/// Shards through several failures, and no, few or many shards.
pub fn member_shards() -> Scripts {
    [0, 1, PAST_U8]
        .map(|count| vec![manager(0, count, Bully), join(), beat(1), beat(2), spread()])
        .into_iter()
        .chain([life_cycle(&spread())])
        .collect()
}

/// The local node's shards through several failures.
pub fn own_shards() -> Scripts {
    vec![
        life_cycle(&my_shards()),
        vec![manager(0, PAST_U8, Bully), join(), my_shards()],
    ]
}

/// Repeated elections as a higher node joins, is suspected and becomes unreachable.
pub fn manager_elections() -> Scripts {
    let mut scripts = Vec::from([Ring, RaftBased].map(|algorithm| {
        vec![
            manager(LOCAL, SHARDS, algorithm),
            join(),
            beat(9),
            trigger(),
            manager_leader(),
        ]
    }));
    let events = [
        vec![manager(LOCAL, SHARDS, Bully), join()],
        vec![beat_regularly(vec![9], BEATS)],
        vec![pass(LONG_SILENCE), check()],
        vec![check()],
    ];
    scripts.push(
        events
            .into_iter()
            .flat_map(|event| [event, vec![trigger(), manager_leader()]].concat())
            .collect(),
    );
    scripts
}
