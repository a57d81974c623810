//! Checks of the current revision, and of the revisions that a key carries.

use ex09_protocol::{Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, assuming, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};
use runner::Protocol;

use crate::judge::CASES;
use crate::judge::generators::{key, recorded_changes, script, value, writes};

/// R2: `current_revision` is the revision of the last commit, and a read creates no revision.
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

    property.cases(CASES).forall(
        scripts,
        assuming::<Script>(deletes_only_existing_keys, matches_reference),
    )
}

/// Returns whether shrinking has kept the write before each deletion.
fn deletes_only_existing_keys(steps: &[&Step]) -> bool {
    let mut last_written = None;
    for step in steps {
        match step {
            Step::write { key, .. } => last_written = Some(key),
            Step::erase { key } if last_written == Some(key) => last_written = None,
            Step::erase { .. } => return false,
            _ => {}
        }
    }
    true
}

/// R3: `create_revision` is the commit that created the key, and `mod_revision` its last write.
pub fn key_records_its_create_and_mod_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => recorded_changes(key()), 1 => key().prop_map(created), 1 => key().prop_map(modified)];

    property.cases(CASES).forall(script(steps, 24), |case| {
        for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
            if let Response::created(Ok(due)) | Response::modified(Ok(due)) = expected {
                ensure!(
                    actual == expected,
                    Violation::new(at, format!("Ok({due:?})"), Script::show(actual))
                );
            }
        }
        Ok(())
    })
}
