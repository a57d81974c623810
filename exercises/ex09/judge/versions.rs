//! Checks of the numbering of commits and of a key's versions.

use ex09_protocol::{Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{hot_key, key, puts, recorded_changes, script, value, writes};
use crate::judge::{CASES, MANY_KEYS, PAST_I8, PAST_U8, compare};

/// R2: each commit has a greater revision than all before it.
pub fn revisions_rise_with_each_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let suffix = [revisions()];
    let scripts = with_suffix(script(recorded_changes(key()), 20), &suffix);
    let some_commit_takes_no_revision = vec![
        write("/a".into(), 0),
        write("/a".into(), 0),
        erase("/a".into()),
        fill("/a".into(), 2),
        erase_prefix("/".into()),
        rewrite("/a".into(), PAST_U8),
        revisions(),
    ];

    let verdict = property.cases(CASES).forall(scripts, revisions_increase);
    verdict.and_then(|| property.every(shrink::if_short([some_commit_takes_no_revision]), revisions_increase))
}

/// The property that writes succeed, and that the recorded revisions increase from above 0.
fn revisions_increase(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        ensure!(
            *response != Response::write(false),
            Violation::wrong_value(at, true, false)
        );

        let Response::revisions(revisions) = response else {
            continue;
        };
        let mut previous = 0;
        for &revision in revisions {
            ensure!(
                revision > previous,
                Violation::new(at, format!("a revision above {previous}"), revision)
            );
            previous = revision;
        }
    }
    Ok(())
}

/// R2: the current revision is that of the last commit; a read creates no revision.
pub fn the_current_revision_is_the_last_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    // Only existing keys are deleted, because deleting an absent key may or may not create a
    // revision.
    let part = prop_oneof![
        1 => writes(key()).prop_map(|step| vec![step]),
        1 => (key(), value()).prop_map(|(key, value)| vec![write(key.clone(), value), erase(key)]),
        1 => key().prop_map(|key| vec![get(key)]),
        2 => Just(vec![current_revision()]),
    ];
    let scripts = vec(part, 1..16).prop_map(|parts| parts.concat());

    let deletion_takes_several_revisions = vec![
        fill("/a".into(), PAST_I8.into()),
        erase_prefix("/".into()),
        current_revision(),
    ];
    compare(property, scripts, vec![deletion_takes_several_revisions])
}

/// R3: the version is 1 when a key is created, also when it is created again, and rises by 1 with
/// each put.
pub fn version_counts_the_puts_since_creation(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => puts(hot_key()), 1 => hot_key().prop_map(delete), 2 => hot_key().prop_map(version)];

    let version_wraps_or_survives_deletion = vec![
        rewrite("/a".into(), MANY_KEYS),
        version("/a".into()),
        delete_prefix("/".into()),
        rewrite("/a".into(), 2),
        version("/a".into()),
    ];
    compare(property, script(steps, 20), vec![version_wraps_or_survives_deletion])
}

/// R3, R2: a key carries the revision of the commit that created it and of the last that wrote it.
pub fn key_records_its_create_and_mod_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => recorded_changes(key()), 1 => key().prop_map(created), 1 => key().prop_map(modified)];

    let creation_moves_or_survives_deletion = vec![
        rewrite("/a".into(), PAST_U8),
        created("/a".into()),
        modified("/a".into()),
        erase("/a".into()),
        rewrite("/a".into(), 3),
        created("/a".into()),
        modified("/a".into()),
    ];
    compare(property, script(steps, 24), vec![creation_moves_or_survives_deletion])
}
