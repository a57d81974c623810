//! Checks of historical reads and compaction.

use ex09_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{hot_key, key, moment, prefix, recorded_changes, script, writes};
use crate::judge::{MANY_COMMITS, PAST_U8, compare};

fn past_key_reads() -> impl Strategy<Value = Step> {
    (hot_key(), moment()).prop_map(|(key, moment)| get_at(key, moment))
}

fn past_prefix_reads() -> impl Strategy<Value = Step> {
    (prefix(), moment()).prop_map(|(prefix, moment)| list_at(prefix, moment))
}

/// R4: reading at a revision shows keys and prefixes as they were right after that commit.
pub fn get_at_a_revision_returns_the_historical_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => recorded_changes(hot_key()),
        1 => writes(key()),
        2 => past_key_reads(),
        1 => past_prefix_reads(),
    ];

    let deletion_erases_the_history = vec![
        write("/a".into(), 1),
        erase("/a".into()),
        write("/a".into(), 2),
        get_at("/a".into(), 1),
        get_at("/a".into(), 2),
        get_at("/a".into(), 3),
    ];
    let past_prefix_uses_the_current_keys = vec![
        fill("/a".into(), 3),
        erase_prefix("/".into()),
        write("/b".into(), 0),
        list_at("/".into(), 3),
        list_at("/".into(), 4),
    ];
    let long_history_is_cut = vec![
        rewrite("/a".into(), MANY_COMMITS),
        get_at("/a".into(), 1),
        get_at("/a".into(), PAST_U8),
        get_at("/a".into(), MANY_COMMITS - 1),
    ];

    let fixed = vec![
        deletion_erases_the_history,
        past_prefix_uses_the_current_keys,
        long_history_is_cut,
    ];
    compare(property, script(steps, 30), fixed)
}

/// R5: a read below the compacted revision gives `RevisionCompacted` with both revisions.
pub fn compacted_revisions_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => recorded_changes(hot_key()),
        1 => moment().prop_map(compact),
        2 => (hot_key(), moment()).prop_map(|(key, choice)| get_compacted(key, choice)),
    ];

    let absent_key_or_later_compaction_is_not_refused = vec![
        rewrite("/a".into(), 4),
        compact(2),
        get_compacted("/a".into(), 0),
        get_compacted("/b".into(), 0),
        compact(1),
        get_compacted("/a".into(), 1),
        erase("/a".into()),
        compact(2),
        get_compacted("/a".into(), 3),
    ];
    let large_compaction_stops_early = vec![
        fill("/a".into(), MANY_COMMITS),
        compact(MANY_COMMITS - 1),
        get_compacted("/a0".into(), MANY_COMMITS - 3),
    ];

    let fixed = vec![
        absent_key_or_later_compaction_is_not_refused,
        large_compaction_stops_early,
    ];
    compare(property, script(steps, 24), fixed)
}

/// R5: compaction does not change the present or later revisions.
pub fn compaction_preserves_later_revisions(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = prop_oneof![
        hot_key().prop_map(get),
        hot_key().prop_map(version),
        past_key_reads(),
        past_prefix_reads()
    ];
    let steps = prop_oneof![4 => recorded_changes(hot_key()), 1 => moment().prop_map(compact), 2 => read];
    let final_reads = vec(past_key_reads(), 0..6);
    let scripts = (script(steps, 24), final_reads).prop_map(|(history, reads)| [history, reads].concat());

    let deleted_key_comes_back = vec![
        rewrite("/a".into(), 2),
        write("/b".into(), 1),
        erase("/b".into()),
        rewrite("/c".into(), 3),
        write("/b".into(), 2),
        erase("/a".into()),
        compact(4),
        list_at("/".into(), 1),
        compact(2),
        list_at("/".into(), 1),
        list_at("/".into(), 2),
        list("/".into()),
    ];
    let fields_are_derived_from_the_remaining_history = vec![
        rewrite("/a".into(), 3),
        put_bytes("/b".into(), Vec::new()),
        write("/c".into(), 0),
        compact(4),
        list("/".into()),
        created("/a".into()),
        modified("/a".into()),
        write("/a".into(), 9),
        version("/a".into()),
        created("/a".into()),
    ];
    compare(
        property,
        scripts,
        vec![deleted_key_comes_back, fields_are_derived_from_the_remaining_history],
    )
}

/// R5: revisions are compacted automatically after `revision_retention_secs`, and not long before.
pub fn old_revisions_are_compacted_automatically(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[age()]]), compacts_only_old_revisions)
}

/// The property that, of two registries, only the one with the short retention compacts.
fn compacts_only_old_revisions(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::age(aged) = response else { continue };

        ensure!(
            aged.short_retention,
            Violation::new(
                at,
                "with a retention of 1 s, an old revision is compacted",
                "it stays readable"
            )
        );
        ensure!(
            !aged.long_retention,
            Violation::new(
                at,
                "with a retention of 300 s, a recent revision stays readable",
                "it is compacted"
            )
        );
    }
    Ok(())
}
