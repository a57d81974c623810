//! Checks of lagging watchers and of the limit on watchers.

use std::collections::BTreeMap;

use ex09_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::one_of;
use crate::judge::safety::{require_progress, safe};
use crate::judge::{DEFAULT_BUFFER, MANY_COMMITS, PAST_I8, PAUSE_MS, W0, W1, W2, W3};

/// The number of generated scripts. The scripts vary little, so few are enough.
const FEW_CASES: u32 = 16;

/// A buffer size that holds eleven events and the marks that the driver writes to read them.
const LARGE_BUFFER: u16 = 24;

/// The default `max_watchers_per_key`.
const DEFAULT_WATCHERS: u8 = 100;

/// R9: a reader fewer than `event_buffer_size` events behind loses nothing.
pub fn watcher_lagging_within_the_buffer_loses_no_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let values = vec(any::<u8>(), 6..12);
    let reading_order = Just([W0, W1]).prop_shuffle();
    let scripts = vec((values, reading_order), 1..4).prop_map(|rounds| {
        let mut steps = vec![
            limit_buffer(LARGE_BUFFER),
            watch(W0, "/a/b".into()),
            watch_prefix(W1, "/a".into()),
        ];
        for (values, reading_order) in rounds {
            for value in values {
                steps.push(put("/a/b".into(), value));
            }
            steps.extend(reading_order.map(drain));
        }
        steps
    });

    let buffer_size_is_capped = vec![
        limit_buffer(MANY_COMMITS + 100),
        watch(W0, "/a".into()),
        rewrite("/a".into(), MANY_COMMITS + 50),
        drain(W0),
        rewrite("/a".into(), 100),
        drain(W0),
    ];

    let verdict = property.cases(FEW_CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(shrink::if_short([buffer_size_is_capped]), matches_reference))
}

/// R9: a lagging watch never blocks writes or skips events; it delivers all of them or ends.
pub fn watcher_lagging_beyond_the_buffer_sees_no_gap(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..6_u16, 2..40_u8).prop_map(|(buffer, writes)| {
        let mut steps = vec![limit_buffer(buffer), watch(W0, "/a".into())];
        for value in 0..writes {
            steps.push(put("/a".into(), value));
        }
        steps.push(drain(W0));
        steps
    });

    let watch_ends_without_lagging = [limit_buffer(LARGE_BUFFER), watch(W0, "/a".into()), drain(W0)];
    let rule = "R9: a lagging watch delivers all its events or ends; it never skips one.";
    require_progress(property, &watch_ends_without_lagging, rule)
        .and_then(|| property.cases(FEW_CASES).forall(scripts, safe(rule)))
        .and_then(|| property.every(shrink::if_short(full_buffer_drops_events()), safe(rule)))
}

/// Returns scripts in which two watches overflow a tiny buffer, and a buffer of the default size.
pub fn full_buffer_drops_events() -> Vec<Vec<Step>> {
    let overflow = |buffer, writes| {
        vec![
            limit_buffer(buffer),
            watch(W0, "/a".into()),
            watch(W1, "/a".into()),
            rewrite("/a".into(), writes),
            drain(W0),
            drain(W1),
        ]
    };
    vec![overflow(2, 10), overflow(DEFAULT_BUFFER, MANY_COMMITS)]
}

/// Returns the steps that start `count` watches of `/a`, in the first slots.
pub fn watch_many(count: u8) -> Vec<Step> {
    (0..count).map(|slot| watch(slot, "/a".into())).collect()
}

/// R9: each key or prefix accepts exactly `max_watchers_per_key` watches.
pub fn watchers_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    let watched_keys = vec(one_of(&["/a", "/b", "/a/"]), 1..10);
    let scripts = (1..4_u8, watched_keys).prop_map(|(limit, keys)| {
        let mut steps = vec![limit_watchers(limit)];
        for (slot, key) in (0..).zip(keys) {
            steps.push(watch(slot, key));
        }
        steps
    });

    let prefixes_are_counted_wrongly = vec![
        limit_watchers(1),
        watch_prefix(W0, "/a".into()),
        put("/a".into(), 0),
        watch_prefix(W1, "/a".into()),
        watch_prefix(W2, "/A".into()),
        watch_prefix(W3, "/a/".into()),
    ];
    let default_limit_is_wrong = watch_many(DEFAULT_WATCHERS + 2);
    let large_limit_is_capped = [vec![limit_watchers(PAST_I8)], watch_many(PAST_I8 + 1)].concat();
    let fixed = [
        prefixes_are_counted_wrongly,
        default_limit_is_wrong,
        large_limit_is_capped,
    ];

    let refused_or_cancelled_watch_is_miscounted = [
        limit_watchers(2),
        rewrite("/a".into(), 3),
        compact(3),
        watch_compacted("/b".into(), 0),
        watch_in_time(W0, "/b".into()),
        watch_in_time(W1, "/b".into()),
        cancel(W0),
        sleep(PAUSE_MS),
        watch_in_time(W0, "/b".into()),
        watch(W2, "/b".into()),
    ];

    property
        .cases(FEW_CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::if_short(fixed), matches_reference))
        .and_then(|| {
            property.every(
                shrink::never([refused_or_cancelled_watch_is_miscounted]),
                matches_reference,
            )
        })
}

/// R9: a cancelled or dropped watch frees its slot, at the next event at the latest.
pub fn cancelled_or_dropped_watch_frees_its_slot(property: &mut PropertyRunner<Script>) -> Verdict {
    let endings = vec((any::<bool>(), 0..4_u8), 1..6);
    let scripts = (1..4_u8, endings).prop_map(|(limit, endings)| {
        let mut steps = vec![limit_watchers(limit)];
        steps.extend(watch_many(limit));

        for (is_cancelled, choice) in endings {
            let slot = choice % limit;
            steps.push(if is_cancelled { cancel(slot) } else { abandon(slot) });
            steps.push(watch_in_time(slot, "/a".into()));
        }
        steps
    });

    let refused_watch_takes_a_slot = vec![
        limit_watchers(1),
        watch(W0, "/a".into()),
        watch(W1, "/a".into()),
        cancel(W0),
        watch_in_time(W0, "/a".into()),
        abandon(W0),
        watch_in_time(W0, "/a".into()),
    ];

    let verdict = property.cases(6).forall(scripts, accepts_a_watch_below_the_limit);
    verdict.and_then(|| {
        property.every(
            shrink::if_short([refused_watch_takes_a_slot]),
            accepts_a_watch_below_the_limit,
        )
    })
}

/// The property that a watch is eventually accepted if its key has fewer watches than the limit.
fn accepts_a_watch_below_the_limit(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut max_watchers = 0;
    let mut watched_keys: BTreeMap<Slot, &String> = BTreeMap::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::limit_watchers { limit }, _) => {
                watched_keys.clear();
                max_watchers = usize::from(*limit);
            }
            (Step::cancel { slot } | Step::abandon { slot }, _) => {
                watched_keys.remove(slot);
            }
            (Step::watch { slot, key }, Response::watch(Ok(())))
            | (Step::watch_in_time { slot, key }, Response::watch_in_time(Ok(()))) => {
                watched_keys.insert(*slot, key);
            }
            (Step::watch_in_time { slot, key }, Response::watch_in_time(Err(error))) => {
                let is_refused_by_the_driver = watched_keys.contains_key(slot);
                let watchers = watched_keys.values().filter(|watched| **watched == key).count();
                if !is_refused_by_the_driver && watchers < max_watchers {
                    return Err(Violation::new(at, "Ok(())", format!("Err({error:?})")));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
