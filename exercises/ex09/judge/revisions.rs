//! Checks of historical reads and compaction.

use ex09_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::{CASES, MANY_COMMITS, key, moment, one_of_two, prefix, script, timers_work, value};

/// Generates commits on two keys, so that each has several revisions.
fn committing() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (one_of_two(), value()).prop_map(|(key, value)| write(key, value)),
        1 => one_of_two().prop_map(erase),
    ]
}

/// R4: reading at a revision shows keys and prefixes as they were right after that commit.
pub fn get_at_a_revision_returns_the_historical_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => committing(),
        1 => (key(), value()).prop_map(|(key, value)| write(key, value)),
        2 => (one_of_two(), moment()).prop_map(|(key, moment)| get_at(key, moment)),
        1 => (prefix(), moment()).prop_map(|(prefix, moment)| list_at(prefix, moment)),
    ];
    let examples = [
        vec![
            write("/a".into(), 1),
            erase("/a".into()),
            write("/a".into(), 2),
            get_at("/a".into(), 1),
            get_at("/a".into(), 2),
            get_at("/a".into(), 3),
        ],
        vec![
            fill("/a".into(), 3),
            erase_prefix("/".into()),
            write("/b".into(), 0),
            list_at("/".into(), 3),
            list_at("/".into(), 4),
        ],
        vec![
            rewrite("/a".into(), MANY_COMMITS),
            get_at("/a".into(), 1),
            get_at("/a".into(), 300),
            get_at("/a".into(), MANY_COMMITS - 1),
        ],
    ];
    property
        .cases(CASES)
        .forall(script(steps, 30), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R5: a read below the compacted revision gives `RevisionCompacted` with both revisions.
pub fn compacted_revisions_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = (one_of_two(), moment()).prop_map(|(key, moment)| get_compacted(key, moment));
    let steps = prop_oneof![4 => committing(), 1 => moment().prop_map(compact), 2 => asking];
    let examples = [
        vec![
            rewrite("/a".into(), 4),
            compact(2),
            get_compacted("/a".into(), 0),
            get_compacted("/b".into(), 0),
            compact(1),
            get_compacted("/a".into(), 1),
            erase("/a".into()),
            compact(2),
            get_compacted("/a".into(), 3),
        ],
        vec![
            fill("/a".into(), MANY_COMMITS),
            compact(MANY_COMMITS - 1),
            get_compacted("/a0".into(), MANY_COMMITS - 3),
        ],
    ];
    property
        .cases(CASES)
        .forall(script(steps, 24), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R5: compaction does not change the present or later revisions.
pub fn compaction_preserves_later_revisions(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = prop_oneof![
        one_of_two().prop_map(get),
        one_of_two().prop_map(version),
        (one_of_two(), moment()).prop_map(|(key, moment)| get_at(key, moment)),
        (prefix(), moment()).prop_map(|(prefix, moment)| list_at(prefix, moment)),
    ];
    let steps = prop_oneof![4 => committing(), 1 => moment().prop_map(compact), 2 => asking.boxed()];
    let afterwards = vec(
        (one_of_two(), moment()).prop_map(|(key, moment)| get_at(key, moment)),
        0..6,
    );
    let examples = [
        vec![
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
        ],
        vec![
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
        ],
    ];
    property
        .cases(CASES)
        .forall(
            (script(steps, 24), afterwards).prop_map(|(script, more)| [script, more].concat()),
            matches_reference,
        )
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R5: revisions are compacted automatically after `revision_retention_secs`, and not long before.
pub fn old_revisions_are_compacted_automatically(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(1).forall(Just(vec![age()]), timers_work)
}
