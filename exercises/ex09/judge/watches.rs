//! Checks of the events that watches deliver.

use ex09_protocol::{Delivery, Response, Script, Step, Wanted, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;

use crate::judge::{
    CASES, PAST_U8, W0, W1, W2, key, moment, one_of_two, operations, prefix, related_keys, script, slot, value,
};

/// Generates a put of a random value, or the deletion of one key.
fn changing() -> impl Strategy<Value = Step> {
    prop_oneof![3 => (key(), any::<u8>()).prop_map(|(key, value)| put(key, value)), 1 => key().prop_map(delete)]
}

/// R8: a watch delivers each later change of its key or prefix once, in order.
pub fn a_watch_delivers_each_event_once_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => (slot(), key()).prop_map(|(w, key)| watch(w, key)),
        1 => (slot(), prefix()).prop_map(|(w, prefix)| watch_prefix(w, prefix)),
        5 => changing(),
        2 => slot().prop_map(drain),
    ];
    let examples = [
        vec![
            watch(W0, "/a".into()),
            put("/a".into(), 1),
            put("/a".into(), 1),
            delete("/a".into()),
            delete("/a".into()),
            put_bytes("/a".into(), Vec::new()),
            drain(W0),
        ],
        [
            watch_prefix(W0, "".into()),
            watch_prefix(W1, "/a".into()),
            watch(W2, "/a".into()),
        ]
        .into_iter()
        .chain(related_keys().into_iter().map(|key| put(key, 0)))
        .chain([0, 1, 2].map(drain))
        .collect(),
        (0..70)
            .map(|w| watch(w, "/a".into()))
            .chain([abandon(W0), abandon(W2), rewrite("/a".into(), 2)])
            .chain([1, 3, 68, 69].map(drain))
            .collect(),
    ];
    property
        .cases(CASES)
        .forall(with_suffix(script(steps, 24), &[0, 1, 2].map(drain)), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R8: when one commit changes several keys, each change is delivered, in whatever order.
pub fn watch_delivers_every_event_of_a_prefix_delete(property: &mut PropertyRunner<Script>) -> Verdict {
    let many = prefix().prop_map(delete_prefix);
    let examples = [vec![
        fill("/a".into(), PAST_U8),
        watch_prefix(W0, "/".into()),
        watch(W1, "/a7".into()),
        delete_prefix("/a".into()),
        drain(W0),
        drain(W1),
    ]];
    property
        .cases(CASES)
        .forall(watching_prefixes(many), matches_ignoring_event_order)
        .and_then(|| property.every(shrink::if_short(examples), matches_ignoring_event_order))
}

/// R8, R7: each change of a transaction is delivered, in whatever order.
pub fn watch_delivers_every_event_of_a_transaction(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(CASES).forall(
        watching_prefixes(operations().prop_map(commit)),
        matches_ignoring_event_order,
    )
}

/// Generates prefix watches, single-key changes and `others`, then drains every watch.
fn watching_prefixes(others: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let steps = prop_oneof![
        1 => (slot(), prefix()).prop_map(|(w, prefix)| watch_prefix(w, prefix)),
        3 => changing(),
        3 => others,
        1 => slot().prop_map(drain),
    ];
    script(steps, 24).prop_map(|steps| [steps, [0, 1, 2].map(drain).to_vec()].concat())
}

/// Compares with the reference, ignoring the order of events, which is unspecified within a commit.
pub fn matches_ignoring_event_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    let sorted = |delivery: &Delivery| {
        let mut events = delivery.events.clone();
        events.sort();
        (events, delivery.end)
    };
    for ((at, _, seen), expected) in case.steps().zip(case.expected()) {
        let agree = match (seen, expected) {
            (Response::drain(seen), Response::drain(expected)) => sorted(seen) == sorted(expected),
            _ => seen == expected,
        };
        if !agree {
            return Err(Violation::new(
                at,
                format!("{}, with events in any order", Script::show(expected)),
                Script::show(seen),
            ));
        }
    }
    Ok(())
}

/// R8: a watch delivers every event from `start_revision` inclusive, then new events.
pub fn watch_replays_events_from_start_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    // One key is a prefix of another.
    let key = || select(vec!["/a", "/a/b", "/b"]).prop_map(str::to_owned);
    let steps = prop_oneof![
        4 => (key(), any::<u8>()).prop_map(|(key, value)| write(key, value)),
        1 => key().prop_map(erase),
        1 => (slot(), key(), moment()).prop_map(|(w, key, moment)| watch_from(w, key, moment)),
        1 => (slot(), prefix(), moment()).prop_map(|(w, prefix, moment)| watch_prefix_from(w, prefix, moment)),
        1 => slot().prop_map(drain),
    ];
    let examples = [
        vec![
            write("/a".into(), 0),
            write("/a0".into(), 0),
            watch_from(W0, "/a".into(), 1),
            drain(W0),
        ],
        vec![write("/a".into(), 0), watch_during_puts(W0, "/a".into()), drain(W0)],
        vec![
            rewrite("/a".into(), 900),
            watch_from(W0, "/a".into(), 2),
            write("/a".into(), 0),
            drain(W0),
        ],
    ];
    property
        .cases(CASES)
        .forall(with_suffix(script(steps, 24), &[0, 1, 2].map(drain)), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R8: `filters` excludes exactly the given kinds of event.
pub fn watch_filters_exclude_the_given_event_types(property: &mut PropertyRunner<Script>) -> Verdict {
    let wanted = select(vec![Wanted::All, Wanted::Puts, Wanted::Deletes]);
    let steps = prop_oneof![
        1 => (slot(), prefix(), wanted).prop_map(|(w, prefix, wanted)| watch_filtered(w, prefix, wanted)),
        5 => changing(),
        1 => slot().prop_map(drain),
    ];
    let examples = [vec![watch_nothing()]];
    property
        .cases(CASES)
        .forall(with_suffix(script(steps, 24), &[0, 1, 2].map(drain)), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R8: with `prev_kv`, a `Delete` event carries the deleted entry.
pub fn delete_event_carries_prev_kv(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => (slot(), prefix()).prop_map(|(w, prefix)| watch_with_prev_kv(w, prefix)),
        3 => changing(),
        2 => key().prop_map(delete),
        1 => slot().prop_map(drain_deletions),
    ];
    property.cases(CASES).forall(
        with_suffix(script(steps, 24), &[0, 1, 2].map(drain_deletions)),
        matches_reference,
    )
}

/// R8: a response's revision is not below that of its events or of the previous response.
pub fn watch_response_revisions_never_decrease(property: &mut PropertyRunner<Script>) -> Verdict {
    let watching = Just(watch_prefix(W0, "/".to_owned()));
    let steps = prop_oneof![1 => watching, 5 => changing(), 1 => Just(drain_revisions(W0))];
    let examples = [
        vec![
            fill("/a".into(), 3),
            watch(W0, "/a0".into()),
            erase("/a0".into()),
            revisions(),
            drain_revisions(W0),
        ],
        vec![
            rewrite("/a".into(), 3),
            watch_from(W0, "/a".into(), 1),
            write("/a".into(), 0),
            drain_revisions(W0),
        ],
    ];
    property
        .cases(CASES)
        .forall(script(steps, 20), revisions_do_not_decrease)
        .and_then(|| property.every(shrink::if_short(examples), revisions_do_not_decrease))
}

fn revisions_do_not_decrease(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut before = 0;
    for ((at, _, seen), expected) in case.steps().zip(case.expected()) {
        // A script that lists its revisions watches only the last commit.
        if let Response::revisions(revisions) = seen {
            before = revisions.last().copied().unwrap_or(0);
        }
        let Response::drain_revisions(responses) = seen else {
            continue;
        };
        if responses.is_empty() && seen != expected {
            return Err(Violation::new(at, "responses for the changes made", "no response"));
        }
        for (revision, modified) in responses {
            if revision < modified {
                return Err(Violation::new(
                    at,
                    format!("a revision of at least {modified}, that of its event"),
                    revision,
                ));
            }
            if *revision < before {
                return Err(Violation::new(at, format!("a revision of at least {before}"), revision));
            }
            before = *revision;
        }
    }
    Ok(())
}

/// R8: a watch cannot start below the compacted revision.
pub fn watch_from_a_compacted_revision_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => (one_of_two(), value()).prop_map(|(key, value)| write(key, value)),
        1 => moment().prop_map(compact),
        2 => (one_of_two(), moment()).prop_map(|(key, moment)| watch_compacted(key, moment)),
    ];
    property.cases(CASES).forall(script(steps, 20), matches_reference)
}

/// R8: a watch created after a compaction delivers new events.
pub fn a_watch_may_begin_after_compaction(property: &mut PropertyRunner<Script>) -> Verdict {
    let writing = || (key(), any::<u8>()).prop_map(|(key, value)| write(key, value));
    let steps = prop_oneof![
        1 => (slot(), key()).prop_map(|(w, key)| watch(w, key)),
        1 => (slot(), prefix()).prop_map(|(w, prefix)| watch_prefix(w, prefix)),
        4 => writing(),
        2 => slot().prop_map(drain),
    ];
    let script = (vec(writing(), 1..5), moment(), script(steps, 16))
        .prop_map(|(past, moment, steps)| [past, vec![compact(moment)], steps].concat());
    property.cases(CASES).forall(script, matches_reference)
}
