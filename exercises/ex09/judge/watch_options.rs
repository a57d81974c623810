//! Checks of the options of watches: `start_revision`, `filters` and `prev_kv`.

use ex09_protocol::{Script, Wanted, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{distinct_writes, key, moment, one_of, prefix, script, slot};
use crate::judge::safe_watches::check_replays;
use crate::judge::watches::{compare_deliveries, key_changes};
use crate::judge::{CASES, W0, W1, W2};

const FILTERS: [Wanted; 3] = [Wanted::All, Wanted::Puts, Wanted::Deletes];

/// R8: a watch delivers exactly the events of its keys, from `start_revision` inclusive.
pub fn watch_replays_events_from_start_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    // One key is a prefix of another.
    let key = || one_of(&["/a", "/a/b", "/b"]);
    let steps = prop_oneof![
        4 => distinct_writes(key()),
        1 => key().prop_map(erase),
        2 => (slot(), key(), moment()).prop_map(|(slot, key, moment)| watch_from(slot, key, moment)),
        1 => (slot(), prefix(), moment()).prop_map(|(slot, prefix, from)| watch_with(slot, prefix, from, Wanted::All)),
        1 => slot().prop_map(drain),
    ];

    compare_deliveries(property, steps.boxed(), Vec::new()).and_then(|| check_replays(property))
}

/// R8: a watch delivers all events of its keys, except the kinds that `filters` excludes.
pub fn watch_filters_exclude_the_given_event_types(property: &mut PropertyRunner<Script>) -> Verdict {
    let arguments = (slot(), prefix(), select(&FILTERS[..]));
    let steps = prop_oneof![
        1 => arguments.prop_map(|(slot, prefix, wanted)| watch_filtered(slot, prefix, wanted)),
        5 => key_changes(),
        1 => slot().prop_map(drain),
    ];

    compare_deliveries(property, steps.boxed(), Vec::new())
}

/// R8: a watch with a filter still delivers the other kind of event.
pub fn filtered_watch_delivers_the_other_event_type(property: &mut PropertyRunner<Script>) -> Verdict {
    // No excluded event occurs, so a watch that ignores its filters passes.
    let writes_are_lost = vec![
        watch_filtered(W0, "/".into(), Wanted::Puts),
        put("/a".into(), 1),
        put("/b".into(), 2),
        drain(W0),
    ];
    let deletions_are_lost = vec![
        put("/a".into(), 1),
        watch_filtered(W0, "/".into(), Wanted::Deletes),
        delete("/a".into()),
        drain(W0),
    ];

    property.every(shrink::never([writes_are_lost, deletions_are_lost]), matches_reference)
}

/// R8: with `prev_kv`, a `Delete` event carries the deleted entry.
pub fn delete_event_carries_prev_kv(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => (slot(), prefix()).prop_map(|(slot, prefix)| watch_with_prev_kv(slot, prefix)),
        3 => key_changes(),
        2 => key().prop_map(delete),
        1 => slot().prop_map(drain_deletions),
    ];
    let suffix = [W0, W1, W2].map(drain_deletions);
    let scripts = with_suffix(script(steps, 24), &suffix);
    property.cases(CASES).forall(scripts, matches_reference)
}
