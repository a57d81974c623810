//! Checks of the options of watches: `start_revision`, `filters` and `prev_kv`.

use ex09_protocol::Operation::Put;
use ex09_protocol::{End, Response, Script, Step, Wanted, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{distinct_writes, hot_key, key, moment, one_of, prefix, script, slot, writes};
use crate::judge::watches::{compare_deliveries, key_changes, matches_ignoring_event_order};
use crate::judge::{CASES, DEFAULT_BUFFER, L0, MANY_COMMITS, ONE_HOUR, PAST_I8, W0, W1, W2, compare};

const FILTERS: [Wanted; 3] = [Wanted::All, Wanted::Puts, Wanted::Deletes];

/// R8: a watch delivers every event from `start_revision` inclusive, then new events.
pub fn watch_replays_events_from_start_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    // One key is a prefix of another.
    let key = || one_of(&["/a", "/a/b", "/b"]);
    let steps = prop_oneof![
        4 => distinct_writes(key()),
        1 => key().prop_map(erase),
        1 => (slot(), key(), moment()).prop_map(|(slot, key, moment)| watch_from(slot, key, moment)),
        1 => (slot(), prefix(), moment()).prop_map(|(slot, prefix, moment)| watch_prefix_from(slot, prefix, moment)),
        1 => slot().prop_map(drain),
    ];

    let key_is_replayed_as_a_prefix = vec![
        write("/a".into(), 0),
        write("/a0".into(), 0),
        watch_from(W0, "/a".into(), 1),
        drain(W0),
    ];
    let write_during_the_replay_is_lost = vec![write("/a".into(), 0), watch_during_puts(W0, "/a".into()), drain(W0)];
    let long_replay_is_cut = vec![
        rewrite("/a".into(), DEFAULT_BUFFER - 100),
        watch_from(W0, "/a".into(), 2),
        write("/a".into(), 0),
        drain(W0),
    ];

    let fixed = vec![
        key_is_replayed_as_a_prefix,
        write_during_the_replay_is_lost,
        long_replay_is_cut,
    ];
    compare_deliveries(property, steps.boxed(), fixed)
}

/// R8: a watch cannot start below the compacted revision.
pub fn watch_from_a_compacted_revision_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => writes(hot_key()),
        1 => moment().prop_map(compact),
        2 => (hot_key(), moment()).prop_map(|(key, choice)| watch_compacted(key, choice)),
    ];
    compare(property, script(steps, 20), Vec::new())
}

/// R8: `filters` excludes exactly the given kinds of event.
pub fn watch_filters_exclude_the_given_event_types(property: &mut PropertyRunner<Script>) -> Verdict {
    let arguments = (slot(), prefix(), select(&FILTERS[..]));
    let steps = prop_oneof![
        1 => arguments.prop_map(|(slot, prefix, wanted)| watch_filtered(slot, prefix, wanted)),
        5 => key_changes(),
        1 => slot().prop_map(drain),
    ];

    let second_filter_is_ignored = vec![watch_nothing()];
    compare_deliveries(property, steps.boxed(), vec![second_filter_is_ignored])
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

/// R8: replayed and new events obey `filters` and `prev_kv` and carry complete entries, also after
/// a compaction or a revocation.
pub fn watch_options_can_be_combined(property: &mut PropertyRunner<Script>) -> Verdict {
    let deletion_moment = u16::from(PAST_I8) + 1;
    let large_commit_is_replayed_in_part = vec![
        fill("/a".into(), PAST_I8.into()),
        erase_prefix("/".into()),
        watch_prefix_from(W0, "/".into(), deletion_moment),
        drain(W0),
    ];
    let cancellation_ends_another_watch = vec![
        watch(W0, "/a".into()),
        watch(W1, "/a".into()),
        cancel(W0),
        watch(W2, "/a".into()),
        put("/a".into(), 0),
        cancel(W1),
        put("/a".into(), 1),
        drain(W2),
    ];
    let compaction_ends_a_watch_that_has_caught_up = vec![
        write("/a".into(), 0),
        watch_from(W0, "/a".into(), 1),
        rewrite("/a".into(), 2),
        drain(W0),
        compact(2),
        branch(false, Vec::new(), vec![Put("/a".into(), 7)]),
        drain(W0),
    ];

    let mut scripts = Vec::from(FILTERS.map(replay_ignores_an_option));
    scripts.push(large_commit_is_replayed_in_part);
    scripts.push(cancellation_ends_another_watch);
    scripts.push(compaction_ends_a_watch_that_has_caught_up);

    let verdict = property.every(shrink::if_short(scripts), matches_ignoring_event_order);
    verdict.and_then(|| property.every(shrink::if_short(refusable_replays()), skips_no_event))
}

/// Returns a script that replays the `wanted` events with `prev_kv`, after a revocation and a
/// compaction, beside a watch without options.
fn replay_ignores_an_option(wanted: Wanted) -> Vec<Step> {
    vec![
        grant(L0, ONE_HOUR),
        rewrite("/a".into(), 2),
        write("/b".into(), 0),
        erase("/a".into()),
        rewrite("/a".into(), 2),
        put_leased("/c".into(), 1, L0),
        end(L0),
        compact(3),
        watch_prefix(W1, "/".into()),
        watch_with(W0, "/".into(), 1, wanted),
        write("/a".into(), 9),
        erase("/b".into()),
        drain_entries(W0),
        drain(W1),
    ]
}

/// Returns scripts whose watch may be refused or may end, but could wrongly skip an event.
fn refusable_replays() -> [Vec<Step>; 3] {
    let compacted_deletion_is_skipped = vec![
        write("/a".into(), 0),
        erase("/a".into()),
        write("/a".into(), 1),
        compact(2),
        watch_from_compaction(W0, "/a".into()),
        drain(W0),
    ];
    let compacted_write_is_skipped = vec![
        rewrite("/a".into(), 3),
        compact(2),
        watch_from_compaction(W0, "/a".into()),
        drain(W0),
    ];
    let history_is_only_as_long_as_the_buffer = vec![
        limit_buffer(16),
        write("/a".into(), 0),
        rewrite("/b".into(), MANY_COMMITS),
        watch_from(W0, "/a".into(), 1),
        drain(W0),
    ];
    [
        compacted_deletion_is_skipped,
        compacted_write_is_skipped,
        history_is_only_as_long_as_the_buffer,
    ]
}

/// The property that a watch delivers the reference's events, unless the watch is refused or ends
/// after some of these events.
fn skips_no_event(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let Response::drain(actual) = actual else { continue };
        let Response::drain(expected) = expected else { continue };

        let has_ended = matches!(actual.end, End::Ended | End::NoWatch);
        let has_ended_without_a_gap = has_ended && expected.events.starts_with(&actual.events);
        ensure!(
            has_ended_without_a_gap || actual == expected,
            Violation::new(at, format!("{:?}", expected.events), format!("{actual:?}"))
                .rule("A watch delivers every event from `start_revision` inclusive, without a gap.")
        );
    }
    Ok(())
}
