//! The extension: etcd's exact numbering of commits, versions and absent keys.

use ex09_protocol::Operation::Put;
use ex09_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::compare;
use crate::judge::generators::{hot_key, key, moment_or_zero, puts, recorded_changes, relation, script, value, writes};

/// R15: all keys that `txn` writes carry its revision.
pub fn transaction_is_one_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let operation = (key(), value()).prop_map(|(key, value)| Put(key, value));
    let steps = prop_oneof![
        2 => writes(key()),
        3 => prop::collection::vec(operation, 1..5).prop_map(commit),
        2 => key().prop_map(modified),
    ];
    compare(property, script(steps, 20), Vec::new())
}

/// R15: `version` is 1 when a key is created or created again, and rises by 1 with each `put`.
pub fn version_counts_the_puts_since_creation(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => puts(hot_key()), 1 => hot_key().prop_map(delete), 2 => hot_key().prop_map(version)];
    compare(property, script(steps, 20), Vec::new())
}

/// R15: `txn` compares a key's version and revisions, which are 0 for an absent key.
pub fn absent_key_compares_as_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    let arguments = || (hot_key(), relation(), moment_or_zero());
    let steps = prop_oneof![
        3 => recorded_changes(hot_key()),
        1 => (hot_key(), relation()).prop_map(|(key, relation)| if_version(key, relation, 0)),
        1 => arguments().prop_map(|(key, relation, moment)| if_created(key, relation, moment)),
        1 => arguments().prop_map(|(key, relation, moment)| if_modified(key, relation, moment)),
    ];
    compare(property, script(steps, 20), Vec::new())
}
