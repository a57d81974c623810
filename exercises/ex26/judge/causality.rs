//! Checks logical clocks against the causal order of generated histories.

use std::collections::BTreeMap;

use ex26_protocol::{Event, Happening, PROCESSES, Relation, Response, Script, Stamp, Step, happenings, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::scenarios;

/// Generates histories with many messages.
fn history() -> impl Strategy<Value = Vec<Event>> {
    let process = || 0..PROCESSES as u8;
    let event = prop_oneof![
        1 => process().prop_map(Event::Local),
        2 => process().prop_map(Event::Send),
        3 => (process(), any::<u8>()).prop_map(|(process, which)| Event::Receive(process, which)),
    ];
    vec(event, 1..20)
}

/// Returns the happened-before relation: `[a][b]` is true if event `b` happened before event `a`.
fn causes(history: &[Happening]) -> Vec<Vec<bool>> {
    let mut causes: Vec<Vec<bool>> = Vec::new();
    for (at, happening) in history.iter().enumerate() {
        let mut before = vec![false; history.len()];
        let own = history[..at]
            .iter()
            .rposition(|earlier| earlier.process == happening.process);
        for cause in own.into_iter().chain(happening.sent_at) {
            before[cause] = true;
            for (known, earlier) in before.iter_mut().zip(&causes[cause]) {
                *known |= earlier;
            }
        }
        causes.push(before);
    }
    causes
}

/// R7: `tick` and `send` add 1, and `receive` sets the time to the larger of both times plus 1.
pub fn lamport_clock_advances_on_tick_send_and_receive(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(80)
        .forall(history().prop_map(|events| vec![lamport(events)]), |case| {
            for (at, step, response) in case.steps() {
                let (Step::lamport { events }, Response::lamport(stamps)) = (step, response) else {
                    continue;
                };
                let mut clocks = [0_u64; PROCESSES as usize];
                let mut right: Vec<Stamp> = Vec::new();
                for happening in happenings(events) {
                    let received = happening.sent_at.map_or(0, |sent_at| right[sent_at].0);
                    let clock = &mut clocks[happening.process as usize];
                    *clock = (*clock).max(received) + 1;
                    right.push((*clock, happening.process));
                }
                ensure!(*stamps == right, Violation::wrong_value(at, right, stamps));
            }
            Ok(())
        })
        .and_then(|| property.every(scenarios::lamport_rules(), matches_reference))
}

/// R8: if one event happened before another, its Lamport time is smaller.
pub fn lamport_times_respect_happened_before(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(80)
        .forall(history().prop_map(|events| vec![lamport(events)]), |case| {
            for (at, step, response) in case.steps() {
                let (Step::lamport { events }, Response::lamport(stamps)) = (step, response) else {
                    continue;
                };
                let causes = causes(&happenings(events));
                if stamps.len() != causes.len() {
                    return Err(Violation::new(at, format!("{} timestamps", causes.len()), stamps.len()));
                }
                for (later, before) in causes.iter().enumerate() {
                    let wrong = (0..later).find(|earlier| before[*earlier] && stamps[*earlier].0 >= stamps[later].0);
                    if let Some(earlier) = wrong {
                        let expected = format!(
                            "event {later} has a time above {}, that of its cause, event {earlier}",
                            stamps[earlier].0
                        );
                        return Err(Violation::new(at, expected, format!("time {}", stamps[later].0)));
                    }
                }
            }
            Ok(())
        })
        .and_then(|| {
            // No `send` returns the time 0, and only a restart puts a clock behind its own message.
            let unusual = [[lamport_receive(0, 0, 1)], [lamport_receive(0, 1, 0)]];
            property.tolerating_panics(&unusual, |property| {
                property.every(scenarios::lamport_rules(), advances)
            })
        })
}

/// The property that each event of one Lamport clock is later than its earlier events, and than the
/// timestamps that it has received.
fn advances(case: &Case<'_, Script>) -> Result<(), Violation> {
    // For each node, the latest time of a cause, and whether an event has followed it.
    let mut causes = BTreeMap::<u32, (u64, bool)>::new();
    for (at, step, response) in case.steps() {
        let (node, time, is_event) = match (step, response) {
            (Step::lamport_receive { node, time, .. }, _) => {
                let cause = causes.entry(*node).or_default();
                *cause = (cause.0.max(*time), true);
                continue;
            }
            (Step::lamport_time { node }, Response::lamport_time(time)) => (node, *time, false),
            (Step::lamport_tick { node }, Response::lamport_tick(time))
            | (Step::lamport_send { node }, Response::lamport_send((time, _))) => (node, *time, true),
            _ => continue,
        };
        if let Some((cause, has_event)) = causes.insert(*node, (time, false))
            && (is_event || has_event)
            && time <= cause
        {
            return Err(Violation::new(
                at,
                format!("a time above {cause}, that of a cause"),
                time,
            ));
        }
    }
    Ok(())
}

/// R8: if timestamps are ordered, a smaller time comes first, and timestamps of different nodes are
/// never equal.
pub fn timestamp_order_respects_causality(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(scenarios::stamp_pairs(), |case| {
        let mut orders = BTreeMap::new();
        for (at, step, response) in case.steps() {
            let (Step::order_stamps { a, b }, Response::order_stamps(Some(order))) = (step, response) else {
                continue;
            };
            let by_time = a.0.cmp(&b.0) as i8;
            if by_time != 0 && *order != by_time {
                return Err(Violation::wrong_value(at, Some(by_time), Some(order)));
            }
            if a != b && (*order == 0 || orders.get(&(b, a)) == Some(&order)) {
                let expected = "one of the two timestamps comes first, whichever is the argument";
                return Err(Violation::new(at, expected, format!("Some({order})")));
            }
            orders.insert((a, b), order);
        }
        Ok(())
    })
}

fn check_sorting(stamps: impl Strategy<Value = Vec<Stamp>>, property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(stamps.prop_map(|stamps| vec![sorted(stamps)]), |case| {
            for (at, step, response) in case.steps() {
                let (Step::sorted { stamps }, Response::sorted(found)) = (step, response) else {
                    continue;
                };
                let mut right = stamps.clone();
                right.sort_unstable();
                ensure!(*found == right, Violation::wrong_value(at, right, found));
            }
            Ok(())
        })
}

/// R8, R12: timestamps are ordered by time first.
pub fn timestamps_are_ordered_by_time_first(property: &mut PropertyRunner<Script>) -> Verdict {
    check_sorting(vec((any::<u64>(), any::<u32>()), 0..12), property)
        .and_then(|| property.every(scenarios::different_times(), matches_reference))
}

/// R8, R12: timestamps with equal times are ordered by node ID.
pub fn timestamp_ties_are_broken_by_node_id(property: &mut PropertyRunner<Script>) -> Verdict {
    check_sorting(vec((0..3_u64, 0..5_u32), 2..12), property)
        .and_then(|| property.every(scenarios::equal_times(), matches_reference))
}

/// R10: every event adds 1 to the node's own entry, and `receive` first takes the entry-wise
/// maximum.
pub fn vector_clock_counts_causally_earlier_events(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(80)
        .forall(history().prop_map(|events| vec![vectors(events)]), |case| {
            for (at, step, response) in case.steps() {
                let (Step::vectors { events }, Response::vectors(found)) = (step, response) else {
                    continue;
                };
                let history = happenings(events);
                let causes = causes(&history);
                let known = |event: usize, process: u32| {
                    let all = (0..history.len()).filter(|other| *other == event || causes[event][*other]);
                    all.filter(|other| history[*other].process == process).count() as u64
                };
                let right: Vec<Vec<u64>> = (0..history.len())
                    .map(|event| (0..PROCESSES).map(|process| known(event, process)).collect())
                    .collect();
                ensure!(*found == right, Violation::wrong_value(at, right, found));
            }
            Ok(())
        })
        .and_then(|| property.every(scenarios::vector_rules(), matches_reference))
}

/// R10: `send` returns at least every count that the clock has received, and a higher count of its
/// own than before.
pub fn vector_send_includes_all_received_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = [scenarios::vector_rules(), scenarios::restarts()].concat();
    for script in &mut scripts {
        script.retain(|step| !matches!(step, Step::vector_get { .. }));
    }

    // No `send` returns an empty vector, and only a restart puts a clock behind in its own entry.
    let unusual = [vec![], vec![(1, 0)], vec![(0, 1)]].map(|entries| [vector_receive(0, entries)]);

    let many_nodes = [
        vector_receive(0, (1..BURST.into()).map(|node| (node, 1)).collect()),
        vector_send(0),
    ];

    // The clock hears of node 2 once, and then only of node 1.
    let mut long_silence = vec![vector_receive(0, vec![(2, 1)])];
    long_silence.extend((1..BURST.into()).map(|count| vector_receive(0, vec![(1, count)])));
    long_silence.push(vector_send(0));

    property
        .tolerating_panics(&unusual, |property| property.every(scripts, forgets_no_count))
        .and_then(|| property.burst(&many_nodes, forgets_no_count))
        .and_then(|| property.burst(&long_silence, forgets_no_count))
}

/// The property that a clock sends at least the counts that it has received or sent before.
fn forgets_no_count(case: &Case<'_, Script>) -> Result<(), Violation> {
    // The least count that each clock may send for each node.
    let mut floors = BTreeMap::<u32, BTreeMap<u32, u64>>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::vector_receive { node, entries }, _) => {
                for (other, count) in entries {
                    let floor = floors.entry(*node).or_default().entry(*other).or_default();
                    *floor = (*floor).max(*count);
                }
            }
            (Step::vector_send { node }, Response::vector_send(sent)) => {
                let count = |other: &u32| sent.get(other).copied().unwrap_or(0);
                let floors = floors.entry(*node).or_default();
                if let Some((other, floor)) = floors.iter().find(|(other, floor)| count(other) < **floor) {
                    return Err(Violation::new(
                        at,
                        format!("at least {floor} for node {other}"),
                        count(other),
                    ));
                }
                floors.insert(*node, count(node).saturating_add(1));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the causal relation between events `a` and `b`.
fn causal_relation(causes: &[Vec<bool>], a: usize, b: usize) -> Relation {
    if a == b {
        Relation::Equal
    } else if causes[b][a] {
        Relation::Before
    } else if causes[a][b] {
        Relation::After
    } else {
        Relation::Concurrent
    }
}

fn check_relations(property: &mut PropertyRunner<Script>, wanted: impl Fn(Relation) -> bool) -> Verdict {
    property
        .cases(80)
        .forall(history().prop_map(|events| vec![relations(events)]), |case| {
            for (at, step, response) in case.steps() {
                let (Step::relations { events }, Response::relations(found)) = (step, response) else {
                    continue;
                };
                let causes = causes(&happenings(events));
                for (a, b, relation) in found {
                    let (first, second) = (*a as usize, *b as usize);
                    if first >= causes.len() || second >= causes.len() {
                        return Err(Violation::new(at, "one clock per event", "more clocks"));
                    }
                    let right = causal_relation(&causes, first, second);
                    // Calling an event concurrent with itself orders nothing wrongly.
                    let is_harmless = (right, *relation) == (Relation::Equal, Relation::Concurrent);
                    if wanted(right) && *relation != right && !is_harmless {
                        let expected = format!("{right:?} for events {a} and {b}, counting from 0");
                        return Err(Violation::new(at, expected, format!("{relation:?}")));
                    }
                }
            }
            Ok(())
        })
}

/// R11: a vector clock is before another exactly if no entry is greater and at least one is
/// smaller.
pub fn vector_compare_follows_happened_before(property: &mut PropertyRunner<Script>) -> Verdict {
    check_relations(property, |right| right != Relation::Concurrent)
        .and_then(|| property.every(scenarios::dominations(false), matches_reference))
}

/// R11: two vector clocks are concurrent if each has an entry greater than the other's.
pub fn vector_compare_detects_concurrent_events(property: &mut PropertyRunner<Script>) -> Verdict {
    check_relations(property, |right| right == Relation::Concurrent)
        .and_then(|| property.every(scenarios::dominations(true), matches_reference))
        .and_then(|| property.burst(&scenarios::huge_concurrent_clocks(), matches_reference))
}

/// R10, R11: `receive` takes the maximum of the node's own entry too before it adds 1, and
/// `compare` sees a difference of 1 in any entry, and none between 0 and a missing entry.
pub fn vector_clock_handles_own_and_zero_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        scenarios::restarts(),
        scenarios::zero_entries(),
        scenarios::comparisons(false),
        scenarios::comparisons(true),
    ];
    property.every(scripts.concat(), matches_reference)
}
