//! Checks of the keys that are attached to leases, and of leases that have ended.

use ex09_protocol::{Expiry, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::prelude::*;
use runner::Protocol;

use crate::judge::generators::{framed, grants, hot_key, key, leased_puts, puts, script, slot, with_leases};
use crate::judge::watches::matches_ignoring_event_order;
use crate::judge::{CASES, L0, L1, MANY_KEYS, ONE_HOUR, SHORT_MS, W0, compare};

/// R10: revoking a lease deletes exactly the keys that are attached to it.
pub fn revoking_a_lease_deletes_its_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => grants(),
        3 => leased_puts(key(), slot()),
        1 => key().prop_map(delete),
        1 => slot().prop_map(end),
        2 => key().prop_map(get),
    ];
    let suffix = [end(L0), list("/".into())];
    let scripts = with_suffix(script(steps, 24).prop_map(with_leases), &suffix);

    let deleted_key_stays_attached = vec![
        put_leased("/a".into(), 0, L0),
        put_leased("/a".into(), 0, L0),
        put_leased("/a0".into(), 0, L0),
        put_leased("/b".into(), 0, L0),
        put("/a00".into(), 1),
        delete("/a".into()),
        delete_prefix("/b".into()),
        put("/a".into(), 1),
        put("/b".into(), 1),
        end(L0),
        list("/".into()),
    ];
    let suspended_put_outlives_the_lease = vec![
        put_leased("/a".into(), 0, L0),
        delete("/a".into()),
        put_leased("/b".into(), 0, L0),
        revoke_during_put("/a".into(), L0),
        list("/".into()),
    ];
    let large_lease_forgets_keys = vec![fill_leased(MANY_KEYS, L0), end(L0), count("/".into())];
    let fixed = [
        deleted_key_stays_attached,
        suspended_put_outlives_the_lease,
        large_lease_forgets_keys,
    ]
    .map(with_leases);

    let verdict = property.cases(CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(shrink::if_short(fixed), matches_reference))
}

/// R10: each `put` replaces the key's lease; without a lease the key becomes permanent.
pub fn a_put_sets_the_lease_of_its_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => leased_puts(hot_key(), L0..=L1),
        2 => puts(hot_key()),
        1 => hot_key().prop_map(lease_of),
        1 => (L0..=L1).prop_map(end),
        1 => hot_key().prop_map(get),
    ];
    let scripts = framed(
        vec![grant(L0, ONE_HOUR), grant(L1, ONE_HOUR)],
        script(steps, 20),
        Vec::new(),
    );

    let same_value_keeps_the_former_lease = [put("/a".into(), 0), put_leased("/a".into(), 0, L1)].map(|second_put| {
        with_leases(vec![
            put_leased("/a".into(), 0, L0),
            second_put,
            lease_of("/a".into()),
            end(L0),
            get("/a".into()),
            end(L1),
            get("/a".into()),
        ])
    });
    compare(property, scripts, same_value_keeps_the_former_lease.into())
}

/// R10: `lease_info` lists each key that is attached to the lease once, and no other.
pub fn lease_info_lists_the_attached_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let changes = [
        put_leased("/a".into(), 0, L0),
        put_leased("/a".into(), 0, L1),
        put("/a".into(), 0),
        put_if_changed("/a".into(), vec![0]),
        put_if_changed("/a".into(), vec![1]),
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
        ];
        scripts.push(with_leases(list_misses_the_change));
    }

    let long_list_is_cut = vec![fill_leased(MANY_KEYS, L0), lease_keys(L0)];
    scripts.push(with_leases(long_list_is_cut));
    property.every(shrink::if_short(scripts), matches_reference)
}

/// R10, R8: watchers receive one `Delete` for each key of a revoked lease.
pub fn revoking_a_lease_sends_delete_events(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => grants(),
        4 => leased_puts(key(), slot()),
        1 => Just(watch_prefix(W0, "/".into())),
        2 => slot().prop_map(end),
        1 => Just(drain(W0)),
    ];
    let suffix = [end(L0), drain(W0)];
    let scripts = with_suffix(script(steps, 20).prop_map(with_leases), &suffix);

    let key_written_twice_is_deleted_twice = with_leases(vec![
        watch(W0, "/a".into()),
        put_leased("/a".into(), 0, L0),
        put_leased("/a".into(), 1, L0),
        end(L0),
        drain(W0),
    ]);

    let verdict = property.cases(CASES).forall(scripts, matches_ignoring_event_order);
    verdict.and_then(|| {
        property.every(
            shrink::if_short([key_written_twice_is_deleted_twice]),
            matches_reference,
        )
    })
}

/// R10: using an unknown or ended lease is an error and changes nothing.
pub fn unknown_leases_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        grants(),
        slot().prop_map(unknown_lease),
        slot().prop_map(revoke),
        leased_puts(key(), slot()),
        slot().prop_map(lease_keys),
        slot().prop_map(keep_alive),
    ];

    let id_is_mistaken_for_a_later_lease = [revoke(L0), unknown_lease(L0)].map(use_lease_after);
    let expired_lease_stays_usable = [
        limit_leases(0),
        grant_short(L0, SHORT_MS),
        await_expiry(),
        keep_alive(L0),
        put_leased("/a".into(), 1, L0),
        lease_keys(L0),
    ];

    let verdict = compare(property, script(steps, 16), id_is_mistaken_for_a_later_lease.into());
    verdict.and_then(|| property.every(shrink::never([expired_lease_stays_usable]), refuses_the_expired_lease))
}

/// Returns a script that makes every call with a lease, after `ending` has made that lease invalid.
fn use_lease_after(ending: Step) -> Vec<Step> {
    vec![
        put("/a".into(), 0),
        grant(L0, ONE_HOUR),
        ending,
        grant(L1, ONE_HOUR),
        keep_alive(L0),
        put_leased("/a".into(), 1, L0),
        lease_keys(L0),
        revoke(L0),
        get("/a".into()),
        keep_alive(L1),
    ]
}

/// The property that no call with a lease succeeds, in a script that has let the lease expire.
fn refuses_the_expired_lease(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        match response {
            // Another check reports a lease that never expires.
            Response::await_expiry(Expiry::Overdue) => break,
            Response::keep_alive(Ok(_)) | Response::put_leased(Ok(())) | Response::lease_keys(Ok(_)) => {
                return Err(Violation::new(
                    at,
                    "an error, because the lease has expired",
                    Script::show(response),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}
