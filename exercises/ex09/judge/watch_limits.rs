//! Checks of lagging watchers and of the limit on watchers.

use std::collections::BTreeMap;

use ex09_protocol::{End, Event, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{W0, W1, W2, W3};

/// R9: a reader fewer than `event_buffer_size` events behind loses nothing.
pub fn watcher_lagging_within_the_buffer_loses_no_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let round = (vec(any::<u8>(), 6..12), 0..2_u8).prop_map(|(values, w)| {
        let puts = values.into_iter().map(|value| put("/a/b".to_owned(), value));
        puts.chain([drain(w), drain(1 - w)]).collect::<Vec<_>>()
    });
    let beginning = [
        limit_buffer(LARGE_BUFFER),
        watch(W0, "/a/b".to_owned()),
        watch_prefix(W1, "/a".to_owned()),
    ];
    let script = vec(round, 1..4).prop_map(move |rounds| [beginning.to_vec(), rounds.concat()].concat());
    let examples = [vec![
        limit_buffer(1200),
        watch(W0, "/a".into()),
        rewrite("/a".into(), 1150),
        drain(W0),
        rewrite("/a".into(), 100),
        drain(W0),
    ]];
    property
        .cases(16)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// A buffer size that holds eleven events and the marks that the driver writes to read them.
const LARGE_BUFFER: u16 = 24;

/// R9: a lagging watch never blocks writes or skips events; it delivers all of them or ends.
pub fn watcher_lagging_beyond_the_buffer_sees_no_gap(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_u16, 2..40_u8).prop_map(|(buffer, writes)| {
        let puts = (0..writes).map(|value| put("/a".to_owned(), value));
        let watching = |buffer| [limit_buffer(buffer), watch(W0, "/a".to_owned())];
        // A reader that is not lagging must keep its watch.
        let in_time = watching(LARGE_BUFFER).into_iter().chain([drain(W0)]);
        in_time
            .chain(watching(buffer))
            .chain(puts)
            .chain([drain(W0)])
            .collect::<Vec<_>>()
    });
    let examples = [(2, 10), (1000, 1100)].map(|(buffer, count)| {
        vec![
            limit_buffer(buffer),
            watch(W0, "/a".into()),
            watch(W1, "/a".into()),
            rewrite("/a".into(), count),
            drain(W0),
            drain(W1),
        ]
    });
    property
        .cases(16)
        .forall(script, has_no_gap)
        .and_then(|| property.every(shrink::if_short(examples), has_no_gap))
}

/// Requires that each watch delivers the puts to its key in order, or ends because it lags.
fn has_no_gap(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut written = BTreeMap::<Slot, (String, Vec<Event>)>::new();
    let mut buffer = 0;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::limit_buffer { size }, _) => {
                written.clear();
                buffer = *size;
            }
            (Step::watch { w, key }, Response::watch(Ok(()))) => {
                written.insert(*w, (key.clone(), Vec::new()));
            }
            (Step::put { key, value }, _) => {
                let watches = written.values_mut().filter(|(watched, _)| watched == key);
                watches.for_each(|(_, events)| events.push(Event::Put(key.clone(), vec![*value])));
            }
            (Step::rewrite { key, count }, _) => {
                for (_, events) in written.values_mut().filter(|(watched, _)| watched == key) {
                    events.extend((0..*count).map(|i| Event::Put(key.clone(), vec![(i % 251) as u8])));
                }
            }
            (Step::drain { w }, Response::drain(delivery)) => {
                let Some((_, events)) = written.get_mut(w) else {
                    continue;
                };
                let events = std::mem::take(events);
                let kept = events.iter().zip(&delivery.events).take_while(|(a, b)| a == b).count();
                let actual = match (delivery.events.get(kept), delivery.end) {
                    (_, End::NoWatch) => continue,
                    (None, End::Complete) if kept == events.len() => continue,
                    (None, End::Ended) if buffer != LARGE_BUFFER || !events.is_empty() => continue,
                    (Some(event), _) => format!("{event:?}"),
                    (None, End::Ended) => "the watch ended without lagging".into(),
                    (None, End::Complete) => "the watch skipped to a later write".into(),
                    (None, End::Silent) => "the watch neither delivers nor ends".into(),
                };
                let expected = events
                    .get(kept)
                    .map_or("the next write".into(), |event| format!("{event:?}"));
                return Err(Violation::new(at, format!("{expected} as event {}", kept + 1), actual));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R9: each key or prefix accepts exactly `max_watchers_per_key` watches.
pub fn watchers_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    let watches = vec(select(vec!["/a", "/b", "/a/"]), 1..10);
    let script = (1..4_u8, watches).prop_map(|(limit, keys)| {
        let watches = (0..).zip(keys).map(|(w, key)| watch(w, key.to_owned()));
        [limit_watchers(limit)].into_iter().chain(watches).collect::<Vec<_>>()
    });
    let reuse = [
        limit_watchers(2),
        rewrite("/a".into(), 3),
        compact(3),
        watch_compacted("/b".into(), 0),
        watch_in_time(W0, "/b".into()),
        watch_in_time(W1, "/b".into()),
        cancel(W0),
        sleep(),
        watch_in_time(W0, "/b".into()),
        watch(W2, "/b".into()),
    ];
    let examples = [
        vec![
            limit_watchers(1),
            watch_prefix(W0, "/a".into()),
            put("/a".into(), 0),
            watch_prefix(W1, "/a".into()),
            watch_prefix(W2, "/A".into()),
            watch_prefix(W3, "/a/".into()),
        ],
        (0..102).map(|w| watch(w, "/a".into())).collect(),
        [limit_watchers(130)]
            .into_iter()
            .chain((0..131).map(|w| watch(w, "/a".into())))
            .collect(),
    ];
    property
        .cases(16)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
        .and_then(|| property.every(shrink::never([&reuse]), matches_reference))
}

/// R9: a cancelled or dropped watch frees its slot, at the next event at the latest.
pub fn cancelled_or_dropped_watch_frees_its_slot(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..4_u8, vec((any::<bool>(), 0..4_u8), 1..6)).prop_map(|(limit, ends)| {
        let key = || "/a".to_owned();
        let mut script = vec![limit_watchers(limit)];
        script.extend((0..limit).map(|w| watch(w, key())));
        for (cancelled, w) in ends {
            let w = w % limit;
            script.push(if cancelled { cancel(w) } else { abandon(w) });
            script.push(watch_in_time(w, key()));
        }
        script
    });
    let examples = [vec![
        limit_watchers(1),
        watch(W0, "/a".into()),
        watch(W1, "/a".into()),
        cancel(W0),
        watch_in_time(W0, "/a".into()),
        abandon(W0),
        watch_in_time(W0, "/a".into()),
    ]];
    property
        .cases(6)
        .forall(script, free_slot_is_granted)
        .and_then(|| property.every(shrink::if_short(examples), free_slot_is_granted))
}

/// Checks that a watch is accepted eventually if its key has a free slot.
fn free_slot_is_granted(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut places, mut taken) = (0, BTreeMap::<Slot, &String>::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::limit_watchers { limit }, _) => {
                taken.clear();
                places = usize::from(*limit);
            }
            (Step::cancel { w } | Step::abandon { w }, _) => drop(taken.remove(w)),
            (Step::watch { w, key }, Response::watch(Ok(())))
            | (Step::watch_in_time { w, key }, Response::watch_in_time(Ok(()))) => drop(taken.insert(*w, key)),
            (Step::watch_in_time { w, key }, Response::watch_in_time(Err(error)))
                if !taken.contains_key(w) && taken.values().filter(|of| **of == key).count() < places =>
            {
                return Err(Violation::wrong_value(
                    at,
                    Ok::<(), ()>(()),
                    format_args!("Err({error:?})"),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}
