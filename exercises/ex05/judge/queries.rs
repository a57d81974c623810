//! Checks of queries about held locks.

use ex05_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, assuming};
use proptest::{collection::btree_map, prelude::*};

use crate::judge::generators::{client, lock, releasing, script, slot};
use crate::judge::progress::require_grant;
use crate::judge::scenarios::{FIRST, LONG, NEXT, expired};
use crate::judge::{CASES, NOTICEABLE_MS, Rule, check, obeys};

/// Generates `query` among releases and acquisitions with metadata.
fn among_acquisitions(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let metadata = btree_map("[a-c]", "[0-9]", 0..3);
    let acquiring = (slot(), lock(), client(), metadata)
        .prop_map(|(t, lock, client, metadata)| try_acquire_with(t, lock, client, metadata));
    script(prop_oneof![4 => acquiring, 2 => releasing(), 3 => query], 20)
}

/// R7: `get_lock_info` describes a held lock as it was granted, and returns `None` for a released
/// or unknown lock.
pub fn get_lock_info_describes_the_current_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = among_acquisitions(lock().prop_map(info));
    let acquired_at_is_another_time = vec![
        pause(NOTICEABLE_MS),
        FIRST.acquire(LONG),
        pause(NOTICEABLE_MS),
        FIRST.contend(),
        FIRST.info(),
    ];
    let expired_fields_stay = expired(&[cleanup(), NEXT.acquire_with("new"), NEXT.info()]);

    let fixed = [acquired_at_is_another_time, expired_fields_stay];
    let verdict = property
        .cases(CASES)
        .forall(generated, obeys(&[Rule::Info]))
        .and_then(|| property.every(fixed, assuming(replaces_the_expired_lease, obeys(&[Rule::Info]))));
    require_grant(property, verdict)
}

/// Returns whether shrinking has kept the acquisition after an expiry. Without that acquisition,
/// `get_lock_info` may still show the expired lease.
fn replaces_the_expired_lease(steps: &[&Step]) -> bool {
    let has_expiry = steps.iter().any(|step| matches!(step, Step::wait {}));
    let has_successor = steps.iter().any(|step| matches!(step, Step::try_acquire_with { .. }));
    !has_expiry || has_successor
}

/// R7: `list_locks` describes each held lock once, and no other lock.
pub fn list_locks_returns_every_held_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = among_acquisitions(Just(list()));
    check(property.cases(CASES), &[Rule::List], generated, &[])
}

/// R7: `list_client_locks` describes each lock that the client holds once, and no other lock.
pub fn list_client_locks_returns_the_locks_of_the_client(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = among_acquisitions(client().prop_map(list_client));
    check(property.cases(CASES), &[Rule::List], generated, &[])
}
