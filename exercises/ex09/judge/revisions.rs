//! Checks of historical reads and compaction.

use ex09_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::compare;
use crate::judge::generators::{hot_key, key, moment, prefix, recorded_changes, script, writes};

fn past_key_reads() -> impl Strategy<Value = Step> {
    (hot_key(), moment()).prop_map(|(key, moment)| read_at(key, false, moment))
}

fn past_prefix_reads() -> impl Strategy<Value = Step> {
    (prefix(), moment()).prop_map(|(prefix, moment)| read_at(prefix, true, moment))
}

/// R4: `get` at a revision returns the state after that commit.
pub fn get_at_a_revision_returns_the_historical_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => recorded_changes(hot_key()),
        1 => writes(key()),
        2 => past_key_reads(),
        1 => past_prefix_reads(),
    ];

    compare(property, script(steps, 30), Vec::new())
}

/// R5: after `compact`, `get` at a lower revision gives `RevisionCompacted` with both revisions.
pub fn compacted_revisions_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => recorded_changes(hot_key()),
        1 => moment().prop_map(compact),
        2 => (hot_key(), moment()).prop_map(|(key, choice)| get_compacted(key, choice)),
    ];

    compare(property, script(steps, 24), Vec::new())
}

/// R5: `compact` changes neither the present nor later revisions.
pub fn compaction_preserves_later_revisions(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = prop_oneof![
        hot_key().prop_map(get),
        hot_key().prop_map(created),
        past_key_reads(),
        past_prefix_reads()
    ];
    let steps = prop_oneof![4 => recorded_changes(hot_key()), 1 => moment().prop_map(compact), 2 => read];
    let final_reads = vec(past_key_reads(), 0..6);
    let scripts = (script(steps, 24), final_reads).prop_map(|(history, reads)| [history, reads].concat());

    compare(property, scripts, Vec::new())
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
                "Err(RevisionCompacted) /* revision_retention_secs: 1 */",
                "the revision is not compacted"
            )
        );
        ensure!(
            !aged.long_retention,
            Violation::new(at, "Ok(_) /* revision_retention_secs: 300 */", "Err(RevisionCompacted)")
        );
    }
    Ok(())
}
