//! The critical checks: `compare` returns the true causal order, also after clocks are cloned,
//! encoded or put in events.
//!
//! Counters are never read, so a clock may count differently as long as the order is right.

use ex00_protocol::{Order, Response, Script, Slot, Step, steps::*};
use judge::generators::boundary_values;
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::Index, sample::select};

use crate::judge::bytes::has_replacement_character;
use crate::judge::model::Model;
use crate::judge::scenarios::{diverging, name_pairs, order_cases};
use crate::judge::{
    EVENT_A, EVENT_B, FIRST, MANY_NODES, NODES_PAST_U8, PAST_U16, PAYLOAD, SECOND, THIRD, clock, node, two_clocks,
    with_queries,
};

/// The slot of the first timestamp. Processes have lower slots.
const STAMPS: Slot = 100;

/// The names of up to eight processes: plain ones, and ones that are easily confused.
pub const NAMES: [[&str; 8]; 2] = [
    ["A", "B", "C", "D", "E", "F", "G", "H"],
    ["n1", "n10", "N1", "", "n1 ", "é", "a:1,b", "n2"],
];

/// Counters that exceed an `i32` and a `u32`, and one whose successor an `f64` cannot hold. None is
/// the maximum of a type, whose successor the statement leaves open.
const LARGE_COUNTERS: [u64; 3] = [(1 << 31) + 1, 1 << 32, 1 << 53];

/// Returns the steps that record a local event of a node in a clock.
type Record = fn(Slot, &str) -> Vec<Step>;
/// Returns the step that copies a clock into the slot of a timestamp.
type Carry = fn(Slot, Slot) -> Step;

/// R8, R3: `compare` orders two timestamps exactly when a chain of events and messages joins them.
pub fn compare_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = [compare(FIRST, SECOND), compare(SECOND, FIRST)];
    let scripts = [
        order_cases(&queries),
        vec![diverging(MANY_NODES, 1, ["n0", "n999"], &queries)],
        name_pairs(|a, b| exchange(a, b, clone_to)),
        long_histories(clone_to),
    ];
    let is_causal = |case: &Case<'_, Script>| {
        let has_merge = case.steps().any(|(_, step, _)| matches!(step, Step::merge { .. }));
        let rule = if has_merge {
            "R8: a timestamp precedes another exactly when a chain of events and messages leads to it."
        } else {
            "R3: `compare` considers every counter of both clocks."
        };
        is_causal(case).map_err(|violation| violation.rule(rule))
    };

    tolerating_refused_names(property, |property| {
        property
            .cases(96)
            .forall(history(ticked, clone_to), is_causal)
            .and_then(|| property.every(scripts.concat(), is_causal))
    })
    .and_then(|| property.burst(&many_nodes(clone_to), is_causal))
}

/// Helper: runs `check`. If the empty name panics although ordinary names work, the scripts that
/// panic are skipped: refusing a name gives no wrong order.
fn tolerating_refused_names(
    property: &mut PropertyRunner<Script>,
    check: impl FnOnce(&mut PropertyRunner<Script>) -> Verdict,
) -> Verdict {
    let probe = |name: &str| {
        let mut script = exchange(name, "B", transport);
        script.push(stamp(EVENT_A, FIRST, name.into(), PAYLOAD));
        script
    };

    if property.returns(&probe("A")) {
        property.tolerating_panics(&[probe("")], check)
    } else {
        check(property)
    }
}

/// R5: a clock that was encoded and decoded keeps its place in the causal order.
pub fn encoding_preserves_the_causal_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let long_names = [127, 255, 66_000].map(|length| exchange(&"x".repeat(length), &"x".repeat(length + 1), transport));
    let scripts = [
        name_pairs(|a, b| exchange(a, b, transport)),
        long_histories(transport),
        vec![
            boundary_values(1 << 14..=u64::MAX - 1)
                .into_iter()
                .map(transport_large)
                .collect(),
        ],
    ];
    let verdict = tolerating_refused_names(property, |property| {
        property
            .cases(32)
            .forall(history(ticked, transport), is_causal)
            .and_then(|| property.every(scripts.concat(), is_causal))
    })
    // `to_bytes` can refuse a name that its format cannot hold only by a panic.
    .and_then(|| property.every_unless_panic(long_names, is_causal))
    .and_then(|| property.burst(&many_nodes(transport), is_causal));

    let script = [tick(FIRST, "A".into()), transport(FIRST, SECOND)];
    let progress = Progress::new(&script, "its own bytes are refused", |response| {
        *response == Response::transport(Ok(()))
    });
    property.require_progress(verdict, progress)
}

/// R5: `from_bytes` never panics, and never reads truncated or meaningless bytes as another clock.
pub fn damaged_bytes_never_give_another_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let prefixes = |names: [&str; 2]| {
        let ticks = names.map(|name| tick(FIRST, name.into()));
        ticks
            .into_iter()
            .chain((0..100).map(|keep| decode_prefix(FIRST, keep)))
            .collect()
    };
    let corruptions = [1, 4, 8]
        .into_iter()
        .flat_map(|width| (0..48).map(move |at| transport_corrupted(FIRST, at, width)));
    let scripts = vec![
        prefixes(["A", "B"]),
        prefixes(["é🦀", "}\n"]),
        [tick(FIRST, "node".into())].into_iter().chain(corruptions).collect(),
        [1, 3, 8, 9, 40].map(|length| from_bytes(vec![0xff; length])).into(),
    ];
    let cut = (clock(), any::<u8>()).prop_map(|(c, keep)| decode_prefix(c, keep));
    let verdict = property
        .cases(64)
        .forall(with_queries(cut), rejects_damage)
        .and_then(|| property.every(scripts, rejects_damage));
    let script = [tick(FIRST, "A".into()), compare(SECOND, FIRST)];
    let progress = Progress::new(&script, "a tick changes nothing", |response| {
        *response == Response::compare(Order::Before)
    });
    property.require_progress(verdict, progress)
}

/// R6: the timestamps of events, also after `serde_json`, compare as their causal history says.
pub fn event_stamps_follow_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    // The event's clock goes to a spare slot, and is compared with the caller's before and after.
    let stamped: Record = |c, node| {
        let (earlier, stamped) = (STAMPS - 2, STAMPS - 1);
        vec![
            clone_to(c, earlier),
            stamp(EVENT_A, c, node.into(), PAYLOAD),
            event_through_json(EVENT_A, EVENT_A),
            clock_of(EVENT_A, stamped),
            compare(earlier, stamped),
            compare(stamped, c),
            // The process goes on with the clock that was read back.
            clock_of(EVENT_A, c),
        ]
    };
    let large = |nodes, rounds| [vec![tick_all(FIRST, nodes, rounds)], stamped(FIRST, "n0")].concat();
    let mut scripts = name_pairs(|a, b| [stamped(FIRST, a), stamped(SECOND, b), vec![compare(FIRST, SECOND)]].concat());
    scripts.extend([large(NODES_PAST_U8, 1), large(1, PAST_U16)]);

    tolerating_refused_names(property, |property| {
        property
            .cases(32)
            .forall(history(stamped, clone_to), is_causal)
            .and_then(|| property.every(scripts, is_causal))
    })
    .and_then(|| property.every_unless_panic(LARGE_COUNTERS.map(large_counter), is_causal))
    .and_then(|| property.burst(&large(BURST, 1), is_causal))
}

/// R3, R6: `happened_before`, `is_concurrent_with` and `caused`, if they are written, never hide a
/// conflict or reverse an order.
pub fn order_predicates_never_hide_concurrency(property: &mut PropertyRunner<Script>) -> Verdict {
    fn questions(c: Slot, other: Slot, origins: [&str; 2]) -> Vec<Step> {
        vec![
            try_happened_before(c, other),
            try_is_concurrent_with(c, other),
            assemble(EVENT_A, c, origins[0].into(), PAYLOAD),
            assemble(EVENT_B, other, origins[1].into(), PAYLOAD),
            try_caused(EVENT_A, EVENT_B),
        ]
    }
    let ticking = (clock(), node()).prop_map(|(c, node)| vec![tick(c, node)]);
    let asked = (two_clocks(), node(), node()).prop_map(|((c, other), a, b)| questions(c, other, [&a, &b]));
    let script = vec(prop_oneof![3 => ticking, 1 => asked], 1..24).prop_map(|steps| steps.concat());
    let queries = [
        questions(FIRST, SECOND, ["A", "A"]),
        questions(SECOND, FIRST, ["A", "B"]),
    ]
    .concat();
    // The predicates also see clocks that were merged and decoded.
    let histories = history(ticked, transport).prop_map(|script| {
        let ask = |step| match step {
            Step::compare { c, other } => [vec![compare(c, other)], questions(c, other, ["A", "B"])].concat(),
            step => vec![step],
        };
        script.into_iter().flat_map(ask).collect::<Vec<_>>()
    });
    let has_core_operations = property.returns(&exchange("A", "B", transport));

    tolerating_refused_names(property, |property| {
        let verdict = property
            .cases(32)
            .forall(script, hides_no_conflict)
            .and_then(|| property.every(order_cases(&queries), hides_no_conflict));

        // Other checks report a `merge` or an encoding that is missing.
        if !has_core_operations {
            return verdict;
        }
        verdict.and_then(|| property.cases(12).forall(histories, hides_no_conflict))
    })
}

fn ticked(c: Slot, node: &str) -> Vec<Step> {
    vec![tick(c, node.into())]
}

fn compare_all(slots: &[Slot]) -> impl Iterator<Item = Step> {
    slots.iter().flat_map(|a| slots.iter().map(|b| compare(*a, *b)))
}

/// Generates local events, receptions of any earlier timestamp, and restarts. A process restarts
/// from a copy of its clock, or receives its own last timestamp into a new one. All timestamps are
/// then compared.
fn history(record: Record, send: Carry) -> impl Strategy<Value = Vec<Step>> {
    let events = (2..=8_usize).prop_flat_map(|processes| vec((0..processes, 0..10_u8, any::<Index>()), 2..14));
    (select(NAMES.to_vec()), events).prop_map(move |(names, events)| {
        let (mut script, mut stamps) = (Vec::new(), Vec::new());
        // The clock and the last timestamp of each process.
        let mut processes: Vec<(Slot, Option<Slot>)> = (0..8).map(|c| (c, None)).collect();
        for ((process, kind, message), slot) in events.into_iter().zip(STAMPS..) {
            let ((c, last), name) = (&mut processes[process], names[process]);
            match (kind, *last) {
                (0, Some(own)) => {
                    *c = slot - STAMPS + 8;
                    script.push(merge(*c, own, name.into()));
                }
                (1, _) => script.push(merge(*c, *c, name.into())),
                (2..6, _) if !stamps.is_empty() => script.push(merge(*c, *message.get(&stamps), name.into())),
                (6..8, _) => {
                    script.push(send(*c, *c));
                    script.extend(record(*c, name));
                }
                _ => script.extend(record(*c, name)),
            }
            script.push(send(*c, slot));
            *last = Some(slot);
            stamps.push(slot);
        }
        script.extend(compare_all(&stamps));
        script
    })
}

/// Returns a script in which two nodes have concurrent events, and then hear from each other. The
/// first then restarts from a copy of its clock.
fn exchange(a: &str, b: &str, send: Carry) -> Vec<Step> {
    let [from_a, from_b, reply] = [STAMPS, STAMPS + 1, STAMPS + 2];
    let mut script = vec![
        tick(FIRST, a.into()),
        tick(SECOND, b.into()),
        send(FIRST, from_a),
        send(SECOND, from_b),
    ];
    script.extend([
        merge(FIRST, from_b, a.into()),
        send(FIRST, reply),
        merge(SECOND, reply, b.into()),
    ]);
    script.extend([send(FIRST, FIRST), tick(FIRST, a.into())]);
    script.extend(compare_all(&[FIRST, SECOND, from_a, from_b, reply]));
    script
}

/// Returns histories in which a receiver follows a clock whose counter or number of nodes grows
/// past the limits of small integers.
fn long_histories(send: Carry) -> Vec<Vec<Step>> {
    let script = |growth: &[(u16, u32)]| {
        let (mut script, mut slots) = (Vec::new(), vec![0]);
        for (&(nodes, rounds), slot) in growth.iter().zip((STAMPS..).step_by(2)) {
            script.extend([
                tick_all(FIRST, nodes, rounds),
                send(FIRST, slot),
                merge(SECOND, slot, "z".into()),
                clone_to(SECOND, slot + 1),
            ]);
            slots.extend([slot, slot + 1]);
        }
        script.extend([tick(FIRST, "n0".into()), merge(SECOND, SECOND, "z".into())]);
        slots.push(1);
        script.extend(compare_all(&slots));
        script
    };
    // The counter stops on both sides of 10, 2^8 and 2^16.
    let counts = [0, 9, 10, 255, 256, 65_535, 65_536, 65_537];
    let one_node: Vec<_> = counts.windows(2).map(|pair| (1, pair[1] - pair[0])).collect();
    let more_nodes = [60, 256, MANY_NODES].map(|nodes| (nodes, 1));
    vec![script(&one_node), script(&more_nodes)]
}

/// Returns a history in which a clock with a large counter is compared with an old message, has
/// another event and is received.
fn large_counter(count: u64) -> Vec<Step> {
    let mut script = vec![
        tick(FIRST, "A".into()),
        clone_to(FIRST, THIRD),
        load_large(FIRST, count),
        clone_to(FIRST, STAMPS),
        tick(FIRST, "A".into()),
        merge(SECOND, FIRST, "B".into()),
    ];
    script.extend(compare_all(&[FIRST, SECOND, THIRD, STAMPS]));
    script
}

/// Returns a history with more nodes than a clock that prunes its entries is likely to keep.
fn many_nodes(send: Carry) -> Vec<Step> {
    vec![
        tick_all(FIRST, BURST, 1),
        send(FIRST, STAMPS),
        merge(SECOND, STAMPS, "receiver".into()),
        compare(FIRST, SECOND),
        tick(FIRST, "sender".into()),
        compare(STAMPS, FIRST),
    ]
}

/// Requires the true order. Equal clocks may be `Concurrent`, which only costs a needless merge.
fn is_causal(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        model.record(step, response);
        if !model.is_decided() {
            break;
        }
        if let Response::transport_large(Some([own, copy])) = response
            && own != copy
        {
            return Err(Violation::new(
                at,
                "a copy that compares like the original",
                format!("{copy:?}"),
            ));
        }
        if let (Step::compare { c, other }, Response::compare(actual)) = (step, response) {
            let expected = model.clock_order(*c, *other);
            if *actual != expected && (expected, *actual) != (Order::Equal, Order::Concurrent) {
                return Err(Violation::wrong_value(at, expected, actual));
            }
        }
    }
    Ok(())
}

/// Rejects only answers that would let a caller discard a write that it must keep.
fn hides_no_conflict(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        model.record(step, response);
        if !model.is_decided() {
            break;
        }
        let (order, expected) = match (step, response) {
            // Other checks report a clock that is wrong already.
            (Step::compare { c, other }, Response::compare(order)) if *order != model.clock_order(*c, *other) => break,
            (Step::try_happened_before { c, other }, Response::try_happened_before(Some(true))) => {
                (model.clock_order(*c, *other), false)
            }
            (Step::try_caused { e, other }, Response::try_caused(Some(true))) => (model.event_order(*e, *other), false),
            (Step::try_is_concurrent_with { c, other }, Response::try_is_concurrent_with(Some(false))) => {
                (model.clock_order(*c, *other), true)
            }
            _ => continue,
        };
        if order == Order::Concurrent || (order == Order::After && !expected) {
            let rule = match step {
                Step::try_caused { .. } => "R6: an event causes another only if its timestamp precedes the other's.",
                _ => "R3: `happened_before` and `is_concurrent_with` agree with the order of the clocks.",
            };
            let violation = Violation::new(at, format!("{expected}, because the order is {order:?}"), !expected);
            return Err(violation.rule(rule));
        }
    }
    Ok(())
}

/// Accepts any error. Overwritten bytes may encode another clock, but not by a lossy reading of a
/// name, which can make two nodes one.
fn rejects_damage(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        match (step, response) {
            (_, Response::decode_prefix(Some(order))) if *order != Order::Equal => {
                return Err(Violation::new(
                    at,
                    "an error",
                    format!("another clock, which compares as {order:?}"),
                ));
            }
            (_, Response::transport_corrupted(Ok(bytes))) if has_replacement_character(bytes) => {
                return Err(Violation::new(
                    at,
                    "an error",
                    "a clock with U+FFFD in place of invalid UTF-8",
                ));
            }
            (Step::from_bytes { bytes }, Response::from_bytes(Ok(written)))
                if written.is_empty() || !bytes.starts_with(written) =>
            {
                return Err(Violation::new(at, "an error", "a clock that has another encoding"));
            }
            _ => {}
        }
    }
    Ok(())
}
