//! Checks of the current revision, and of the revisions that a key carries.

use ex09_protocol::{Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};
use runner::Protocol;

use crate::judge::generators::{key, recorded_changes, script, value, writes};
use crate::judge::{CASES, compare};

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

    compare(property, scripts, Vec::new())
}

/// R3: a key carries the revision of the commit that created it and of the last that wrote it.
pub fn key_records_its_create_and_mod_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => recorded_changes(key()), 1 => key().prop_map(created), 1 => key().prop_map(modified)];

    property.cases(CASES).forall(script(steps, 24), |case| {
        for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
            if let Response::created(Ok(due)) | Response::modified(Ok(due)) = expected {
                ensure!(
                    actual == expected,
                    Violation::new(at, format!("Ok({due})"), Script::show(actual))
                );
            }
        }
        Ok(())
    })
}
