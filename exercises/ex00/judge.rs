//! The hidden checks of EX00.
//!
//! Most checks compare with the reference, first on random scripts and then on the fixed ones of
//! [`scenarios`]. The others check the laws of a partial order, or compare with a causal history.
//! Scripts build clocks with `tick` where possible, so that one faulty method fails few checks.
//! The critical checks, in [`causality`], observe clocks through `compare`, and need no other
//! predicate.
//!
//! # Designs that must pass
//!
//! - A `HashMap`: nodes have no order, and equal clocks may have different encodings.
//! - A sorted vector with its own binary format (`perfect`). Only the submission decodes its bytes.
//! - Dense vectors over a shared table of names, which store zeros (`dense-vectors`).
//! - A persistent map whose clones share storage.

mod bytes;
mod causality;
mod events;
mod history;
mod model;
mod order;
mod scenarios;

use std::ops::Range;

use ex00_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

judge::main!(crate::driver::Driver);

/// A counter that becomes 1 in 16 bits.
const WRAPS_U16: u32 = 65_537;

/// The number of random scripts per check.
const CASES: u32 = 160;

/// The clocks of most scripts. A small number makes them interact often.
const CLOCKS: Range<Slot> = 0..3;
/// The node names of most scripts. With so few, clocks share some nodes and lack others.
const NODES: [&str; 4] = ["A", "B", "C", "D"];

// The clocks and events of fixed scripts.
const FIRST: Slot = 0;
const SECOND: Slot = 1;
const THIRD: Slot = 2;
const EVENT_A: Slot = 0;
const EVENT_B: Slot = 1;
const EVENT_C: Slot = 2;

/// A payload that does not matter.
const PAYLOAD: u32 = 0;
/// More nodes than one byte can count.
const NODES_PAST_U8: u16 = 300;
/// More nodes than a buffer of 1024 holds.
const MANY_NODES: u16 = 1030;
/// More events than two bytes can count.
const PAST_U16: u32 = 66_000;

fn clock() -> impl Strategy<Value = Slot> {
    CLOCKS
}

fn two_clocks() -> impl Strategy<Value = (Slot, Slot)> {
    (clock(), clock())
}

fn node() -> impl Strategy<Value = String> {
    select(NODES.to_vec()).prop_map(str::to_owned)
}

/// Generates names that an encoding may split, truncate or fail to escape.
fn unusual_node() -> impl Strategy<Value = String> {
    let long = "x".repeat(300);
    let names = [
        "",
        "a",
        "a:1",
        "a=1,b=2;",
        "\"a\\",
        "a\n\t\0",
        "été",
        "é",
        "{}",
        "0",
        long.as_str(),
    ];
    select(names.map(str::to_owned).to_vec())
}

/// Generates scripts with two `growth` steps for each `query`, on average.
fn among(growth: impl Strategy<Value = Step>, query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(prop_oneof![2 => growth, 1 => query], 1..24)
}

/// Generates ticks mixed with `query` steps.
fn with_queries(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    among((clock(), node()).prop_map(|(c, node)| tick(c, node)), query)
}

/// Generates a tick, usually applied to one clock and all later slots, so that clocks are often
/// equal or ordered.
fn nested_tick() -> impl Strategy<Value = Vec<Step>> {
    (clock(), prop::bool::weighted(0.25), node()).prop_map(|(first, alone, node)| {
        let end = if alone { first + 1 } else { CLOCKS.end };
        (first..end).map(|c| tick(c, node.clone())).collect()
    })
}

/// Generates nested ticks and queries in equal proportions.
fn nested_ticks_with(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(prop_oneof![nested_tick(), query.prop_map(|step| vec![step])], 1..24).prop_map(|steps| steps.concat())
}

fn get_query() -> impl Strategy<Value = Step> {
    (clock(), node()).prop_map(|(c, node)| get(c, node))
}

/// Returns ticks after which every clock knows every node.
fn tick_every_node() -> Vec<Step> {
    CLOCKS
        .flat_map(|c| NODES.map(|node| tick(c, node.to_owned())))
        .collect()
}

/// Generates a merge between two different clocks.
fn merging() -> impl Strategy<Value = Step> {
    (clock(), 1..CLOCKS.end, node()).prop_map(|(c, further, node)| merge(c, (c + further) % CLOCKS.end, node))
}

/// R1: `tick` adds 1 to its node's counter only, and `get` returns 0 for an unknown node.
fn tick_increments_only_its_node(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(with_queries(get_query()), matches_reference)
        .and_then(|| {
            scenarios::check_names(property, |a, b| {
                vec![
                    tick(FIRST, a.into()),
                    get(FIRST, b.into()),
                    tick(FIRST, b.into()),
                    tick(FIRST, a.into()),
                    get(FIRST, a.into()),
                    get(FIRST, b.into()),
                ]
            })
        })
        .and_then(|| {
            let scripts = vec![vec![tick_all(FIRST, 1, PAST_U16), get(FIRST, "n0".into())]];
            property.every(scripts, matches_reference)
        })
        .and_then(|| {
            let reads = (0..MANY_NODES).map(|node| get(FIRST, format!("n{node}")));
            property.every(
                vec![[tick_all(FIRST, MANY_NODES, 1)].into_iter().chain(reads).collect()],
                matches_reference,
            )
        })
}

/// R2: among clocks that know the same nodes, `merge` takes the larger counters, then ticks the
/// local node.
fn merge_takes_the_maximum_then_ticks(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = with_queries(prop_oneof![merging(), get_query()]);
    property
        .cases(CASES)
        .forall(
            script.prop_map(|script| [tick_every_node(), script].concat()),
            matches_reference,
        )
        .and_then(|| {
            let scripts = vec![
                vec![
                    tick_all(FIRST, 2, 1),
                    tick_all(SECOND, 2, 3),
                    merge(FIRST, SECOND, "n0".into()),
                    get(FIRST, "n0".into()),
                    merge(FIRST, SECOND, "n0".into()),
                    get(FIRST, "n0".into()),
                    get(FIRST, "n1".into()),
                ],
                vec![
                    tick_all(FIRST, 2, 200),
                    tick_all(SECOND, 2, 1100),
                    merge(FIRST, SECOND, "n0".into()),
                    get(FIRST, "n0".into()),
                    merge(FIRST, SECOND, "n0".into()),
                    get(FIRST, "n0".into()),
                    get(FIRST, "n1".into()),
                ],
                vec![
                    tick_all(FIRST, 1, 600),
                    tick_all(SECOND, 1, PAST_U16),
                    merge(FIRST, SECOND, "n0".into()),
                    get(FIRST, "n0".into()),
                ],
            ];
            property.every(scripts, matches_reference)
        })
}

/// R2: `merge` also works from and into an empty clock, and with nodes that only one clock knows.
fn merge_handles_nodes_missing_from_one_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(with_queries(prop_oneof![merging(), get_query()]), matches_reference)
        .and_then(|| {
            let steps = [
                merge(FIRST, SECOND, "A".into()),
                get(FIRST, "A".into()),
                get(FIRST, "B".into()),
            ];
            property.every(scenarios::small_pairs(&steps), matches_reference)
        })
        .and_then(|| {
            scenarios::check_names(property, |a, b| {
                vec![
                    tick(FIRST, a.into()),
                    tick(SECOND, b.into()),
                    merge(FIRST, SECOND, a.into()),
                    get(FIRST, a.into()),
                    get(FIRST, b.into()),
                    merge(SECOND, FIRST, b.into()),
                    get(SECOND, a.into()),
                    get(SECOND, b.into()),
                ]
            })
        })
        .and_then(|| {
            let script = |(c, other)| {
                let setup = [
                    tick_all(FIRST, 20, 2),
                    tick_all(SECOND, NODES_PAST_U8, 1),
                    merge(c, other, "n7".into()),
                ];
                setup
                    .into_iter()
                    .chain((0..NODES_PAST_U8).map(|node| get(c, format!("n{node}"))))
                    .collect()
            };
            property.every(
                [(FIRST, SECOND), (SECOND, FIRST)].map(script).to_vec(),
                matches_reference,
            )
        })
}

/// R4: the known nodes are exactly those that ticked, each once.
fn known_nodes_lists_the_nodes_that_ticked(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(with_queries(clock().prop_map(known_nodes)), matches_reference)
        .and_then(|| {
            scenarios::check_names(property, |a, b| {
                vec![
                    tick(FIRST, a.into()),
                    tick(FIRST, b.into()),
                    tick(FIRST, a.into()),
                    known_nodes(FIRST),
                ]
            })
        })
}

/// R4: the nodes of a received message are known, and so is the receiver.
fn known_nodes_includes_merged_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(
            with_queries(prop_oneof![merging(), clock().prop_map(known_nodes)]),
            matches_reference,
        )
        .and_then(|| {
            scenarios::check_names(property, |a, b| {
                vec![
                    tick(FIRST, a.into()),
                    tick(SECOND, b.into()),
                    tick(SECOND, a.into()),
                    merge(FIRST, SECOND, a.into()),
                    known_nodes(FIRST),
                ]
            })
        })
        .and_then(|| {
            let scripts = vec![vec![
                tick_all(FIRST, 20, 1),
                tick_all(SECOND, MANY_NODES, 1),
                merge(FIRST, SECOND, "n0".into()),
                known_nodes(FIRST),
            ]];
            property.every(scripts, matches_reference)
        })
}

/// R7: `VectorClock::default()` is an empty clock.
fn default_clock_is_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(CASES).forall(
        with_queries(prop_oneof![clock().prop_map(default_to), get_query()]),
        matches_reference,
    )
}

/// R7: a clone starts with the counters of its original and then changes independently.
fn a_clone_is_independent(property: &mut PropertyRunner<Script>) -> Verdict {
    let copying = two_clocks().prop_map(|(c, copy)| clone_to(c, copy));
    property
        .cases(CASES)
        .forall(with_queries(prop_oneof![copying, get_query()]), matches_reference)
}

/// R7: a clock is `Send` and `Sync`.
fn clock_is_send_and_sync(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(CASES).forall(
        with_queries((clock(), node()).prop_map(|(c, node)| get_across_threads(c, node))),
        matches_reference,
    )
}
