//! The critical checks: `compare` returns the true causal order, also after clocks are cloned,
//! encoded or put in events.
//!
//! Counters are never read, so a clock may count differently as long as the order is right.

use ex00_protocol::{Order, Response, Script, Slot, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::Index, sample::select};

use crate::judge::model::Model;
use crate::judge::scenarios::{diverging, name_pairs, order_cases};
use crate::judge::{clock, node, two_clocks, with_queries};

/// The slot of the first timestamp. Processes have lower slots.
const STAMPS: Slot = 100;

/// The names of up to eight processes: plain ones, and ones that are easily confused.
const NAMES: [[&str; 8]; 2] = [
    ["A", "B", "C", "D", "E", "F", "G", "H"],
    ["n1", "n10", "N1", "", "n1 ", "é", "a:1,b", "n2"],
];

/// Returns the steps that record a local event of a node in a clock.
type Record = fn(Slot, &str) -> Vec<Step>;
/// Returns the step that copies a clock into the slot of a timestamp.
type Carry = fn(Slot, Slot) -> Step;

/// R8, R3: `compare` orders two timestamps exactly when a chain of events and messages joins them.
pub fn compare_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = [compare(0, 1), compare(1, 0)];
    let scripts = [
        order_cases(&queries),
        vec![diverging(1030, 1, ["n0", "n999"], &queries)],
        name_pairs(|a, b| exchange(a, b, clone_to)),
        long_histories(clone_to),
    ];
    property
        .cases(96)
        .forall(history(ticked, clone_to), is_causal)
        .and_then(|| property.every(scripts.concat(), is_causal))
}

/// R5: a clock that was encoded and decoded keeps its place in the causal order.
pub fn encoding_preserves_the_causal_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let long_names = [127, 255, 66_000].map(|length| exchange(&"x".repeat(length), &"x".repeat(length + 1), transport));
    let scripts = [
        name_pairs(|a, b| exchange(a, b, transport)),
        long_histories(transport),
        long_names.into(),
        vec![
            boundary_values(1 << 14..=u64::MAX - 1)
                .into_iter()
                .map(transport_large)
                .collect(),
        ],
    ];
    let verdict = property
        .cases(32)
        .forall(history(ticked, transport), is_causal)
        .and_then(|| property.every(scripts.concat(), is_causal));
    let script = [tick(0, "A".into()), transport(0, 1)];
    let progress = Progress::new(&script, "its own bytes are refused", |response| {
        *response == Response::transport(Ok(()))
    });
    property.require_progress(verdict, progress)
}

/// R5: `from_bytes` never panics, and never reads truncated or meaningless bytes as another clock.
pub fn damaged_bytes_never_give_another_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let prefixes = |names: [&str; 2]| {
        let ticks = names.map(|name| tick(0, name.into()));
        ticks
            .into_iter()
            .chain((0..100).map(|keep| decode_prefix(0, keep)))
            .collect()
    };
    let corruptions = [1, 4, 8]
        .into_iter()
        .flat_map(|width| (0..48).map(move |at| transport_corrupted(0, at, width)));
    let scripts = vec![
        prefixes(["A", "B"]),
        prefixes(["é🦀", "}\n"]),
        [tick(0, "node".into())].into_iter().chain(corruptions).collect(),
        [1, 3, 8, 9, 40].map(|length| from_bytes(vec![0xff; length])).into(),
    ];
    let cut = (clock(), any::<u8>()).prop_map(|(c, keep)| decode_prefix(c, keep));
    let verdict = property
        .cases(64)
        .forall(with_queries(cut), rejects_damage)
        .and_then(|| property.every(scripts, rejects_damage));
    let script = [tick(0, "A".into()), compare(1, 0)];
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
            stamp(0, c, node.into(), 0),
            event_through_json(0, 0),
            clock_of(0, stamped),
            compare(earlier, stamped),
            compare(stamped, c),
        ]
    };
    let large = [vec![tick_all(0, 300, 1)], stamped(0, "n7")].concat();
    let mut scripts = name_pairs(|a, b| [stamped(0, a), stamped(1, b), vec![compare(0, 1)]].concat());
    scripts.push(large);
    property
        .cases(32)
        .forall(history(stamped, clone_to), is_causal)
        .and_then(|| property.every(scripts, is_causal))
}

/// R3, R6: `happened_before`, `is_concurrent_with` and `caused`, if they are written, never hide a
/// conflict or reverse an order.
pub fn order_predicates_never_hide_concurrency(property: &mut PropertyRunner<Script>) -> Verdict {
    fn questions(c: Slot, other: Slot, origins: [&str; 2]) -> Vec<Step> {
        vec![
            try_happened_before(c, other),
            try_is_concurrent_with(c, other),
            assemble(0, c, origins[0].into(), 0),
            assemble(1, other, origins[1].into(), 0),
            try_caused(0, 1),
        ]
    }
    let ticking = (clock(), node()).prop_map(|(c, node)| vec![tick(c, node)]);
    let asked = (two_clocks(), node(), node()).prop_map(|((c, other), a, b)| questions(c, other, [&a, &b]));
    let script = vec(prop_oneof![3 => ticking, 1 => asked], 1..24).prop_map(|steps| steps.concat());
    let queries = [questions(0, 1, ["A", "A"]), questions(1, 0, ["A", "B"])].concat();
    property
        .cases(32)
        .forall(script, hides_no_conflict)
        .and_then(|| property.every(order_cases(&queries), hides_no_conflict))
}

fn ticked(c: Slot, node: &str) -> Vec<Step> {
    vec![tick(c, node.into())]
}

fn compare_all(slots: &[Slot]) -> impl Iterator<Item = Step> {
    slots.iter().flat_map(|a| slots.iter().map(|b| compare(*a, *b)))
}

/// Generates local events, receptions of any earlier timestamp, and restarts in which a process
/// receives its own last timestamp into a new clock. All timestamps are then compared.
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

/// Returns a script in which two nodes have concurrent events, and then hear from each other.
fn exchange(a: &str, b: &str, send: Carry) -> Vec<Step> {
    let mut script = vec![tick(0, a.into()), tick(1, b.into()), send(0, 2), send(1, 3)];
    script.extend([
        merge(0, 3, a.into()),
        send(0, 4),
        merge(1, 4, b.into()),
        tick(0, a.into()),
    ]);
    script.extend(compare_all(&[0, 1, 2, 3, 4]));
    script
}

/// Returns histories in which a receiver follows a clock whose counter or number of nodes grows
/// past the limits of small integers.
fn long_histories(send: Carry) -> Vec<Vec<Step>> {
    let script = |growth: &[(u16, u32)]| {
        let (mut script, mut slots) = (Vec::new(), vec![0]);
        for (&(nodes, rounds), slot) in growth.iter().zip((STAMPS..).step_by(2)) {
            script.extend([
                tick_all(0, nodes, rounds),
                send(0, slot),
                merge(1, slot, "z".into()),
                clone_to(1, slot + 1),
            ]);
            slots.extend([slot, slot + 1]);
        }
        script.extend([tick(0, "n0".into()), merge(1, 1, "z".into())]);
        slots.push(1);
        script.extend(compare_all(&slots));
        script
    };
    vec![
        script(&[(1, 9), (1, 1), (1, 245), (1, 1), (1, 65_279), (1, 1), (1, 1)]),
        script(&[(60, 1), (256, 1), (1030, 1)]),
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
        let (order, expected) = match (step, response) {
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
            return Err(Violation::new(
                at,
                format!("{expected}, because the order is {order:?}"),
                !expected,
            ));
        }
    }
    Ok(())
}

/// Accepts any error. Overwritten bytes may encode another clock, so they only must not panic.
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
