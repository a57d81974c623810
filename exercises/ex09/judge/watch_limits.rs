//! Checks of lagging watchers and of the limit on watchers.

use ex09_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::one_of;
use crate::judge::{W0, W1};

/// The number of generated scripts. The scripts vary little, so few are enough.
const FEW_CASES: u32 = 16;

/// A buffer size that holds eleven events and the marks that the driver writes to read them.
const LARGE_BUFFER: u16 = 24;
/// In generated scripts, a watch is always fewer than this many writes behind.
const LAG_LIMIT: usize = 12;

/// R9: a reader fewer than `event_buffer_size` events behind loses nothing.
pub fn watcher_lagging_within_the_buffer_loses_no_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let values = vec(any::<u8>(), 6..LAG_LIMIT);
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

    let loses_no_event = assuming::<Script>(lags_within_the_buffer, matches_reference);
    property.cases(FEW_CASES).forall(scripts, loses_no_event)
}

/// Returns whether shrinking has kept enough reads that no watch may end.
fn lags_within_the_buffer(steps: &[&Step]) -> bool {
    [W0, W1].into_iter().all(|slot| {
        let mut lag = 0;
        for &step in steps {
            if matches!(step, Step::put { .. }) {
                lag += 1;
            } else if *step == drain(slot) {
                if lag >= LAG_LIMIT {
                    return false;
                }
                lag = 0;
            }
        }
        true
    })
}

/// Returns the steps that start `count` watches of `/a`, in the first slots.
fn watch_many(count: u8) -> Vec<Step> {
    (0..count).map(|slot| watch(slot, "/a".into())).collect()
}

/// R9: `watch` accepts exactly `max_watchers_per_key` watches of each key.
pub fn watchers_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    let watched_keys = vec(one_of(&["/a", "/b", "/a/"]), 1..10);
    let scripts = (1..4_u8, watched_keys).prop_map(|(limit, keys)| {
        let mut steps = vec![limit_watchers(limit)];
        for (slot, key) in (0..).zip(keys) {
            steps.push(watch(slot, key));
        }
        steps
    });

    property.cases(FEW_CASES).forall(scripts, matches_reference)
}

/// R9: after `cancel`, a watch no longer counts towards `max_watchers_per_key`.
pub fn cancelled_watch_frees_its_slot(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for limit in 1..4 {
        let mut steps = vec![limit_watchers(limit)];
        steps.extend(watch_many(limit));
        for slot in [W0, limit - 1, W0] {
            steps.extend([cancel(slot), watch_in_time(slot, "/a".into())]);
        }
        scripts.push(steps);
    }
    property.every(shrink::never(scripts), matches_reference)
}
