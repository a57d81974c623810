//! Checks of the keys that are attached to leases, and of leases that have ended.

use ex09_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::generators::{grants, key, leased_puts, script, slot, with_leases};
use crate::judge::{L0, L1, compare};

/// R10: `lease_info` lists exactly the keys of the lease, and `get` reports a key's lease.
pub fn lease_info_lists_the_attached_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let changes = [
        put_leased("/a".into(), 0, L0),
        put_leased("/a".into(), 0, L1),
        put("/a".into(), 0),
        delete("/a".into()),
        delete_prefix("/".into()),
    ];

    let mut scripts = Vec::new();
    for change in changes {
        let list_misses_the_change = vec![
            put_leased("/a".into(), 0, L0),
            put_leased("/a0".into(), 0, L0),
            change,
            lease_keys(L0),
            lease_keys(L1),
            lease_of("/a0".into()),
        ];
        scripts.push(with_leases(list_misses_the_change));
    }

    property.every(shrink::if_short(scripts), matches_reference)
}

/// R10: `put` and `lease_revoke` accept a live lease, and report an unknown or ended lease.
pub fn unknown_leases_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        grants(),
        slot().prop_map(unknown_lease),
        slot().prop_map(revoke),
        leased_puts(key(), slot()),
    ];

    compare(property, script(steps, 16), Vec::new())
}
