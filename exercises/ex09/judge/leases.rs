//! Checks of leases.

use ex09_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::watches::matches_ignoring_event_order;
use crate::judge::{CASES, L0, L1, MANY_KEYS, ONE_HOUR, W0, key, one_of_two, script, slot, timers_work, value};

fn granting() -> impl Strategy<Value = Step> {
    (slot(), 1..9_u8).prop_map(|(l, hours)| grant(l, hours))
}

fn with_leases(steps: Vec<Step>) -> Vec<Step> {
    (0..3).map(|l| grant(l, ONE_HOUR)).chain(steps).collect()
}

fn attaching() -> impl Strategy<Value = Step> {
    (key(), value(), slot()).prop_map(|(key, value, l)| put_leased(key, value, l))
}

/// R10: revoking a lease deletes exactly the keys that are attached to it.
pub fn revoking_a_lease_deletes_its_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => granting(),
        3 => attaching(),
        1 => key().prop_map(delete),
        1 => slot().prop_map(end),
        2 => key().prop_map(get),
    ];
    let examples = [
        vec![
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
        ],
        vec![
            put_leased("/a".into(), 0, L0),
            delete("/a".into()),
            put_leased("/b".into(), 0, L0),
            revoke_during_put("/a".into(), L0),
            list("/".into()),
        ],
        (0..MANY_KEYS)
            .map(|n| put_leased(format!("/{n}"), 0, L0))
            .chain([end(L0), count("/".into())])
            .collect(),
    ]
    .map(with_leases);
    property
        .cases(CASES)
        .forall(
            with_suffix(script(steps, 24).prop_map(with_leases), &[end(L0), list("/".into())]),
            matches_reference,
        )
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R10: each `put` replaces the key's lease; without a lease the key becomes permanent.
pub fn a_put_sets_the_lease_of_its_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = [grant(L0, ONE_HOUR), grant(L1, ONE_HOUR)];
    let steps = prop_oneof![
        3 => (one_of_two(), value(), 0..2_u8).prop_map(|(key, value, l)| put_leased(key, value, l)),
        2 => (one_of_two(), value()).prop_map(|(key, value)| put(key, value)),
        1 => one_of_two().prop_map(lease_of),
        1 => (0..2_u8).prop_map(end),
        1 => one_of_two().prop_map(get),
    ];
    let examples = [put("/a".into(), 0), put_leased("/a".into(), 0, L1)].map(|again| {
        with_leases(vec![
            put_leased("/a".into(), 0, L0),
            again,
            lease_of("/a".into()),
            end(L0),
            get("/a".into()),
            end(L1),
            get("/a".into()),
        ])
    });
    property
        .cases(CASES)
        .forall(
            script(steps, 20).prop_map(move |script| [beginning.to_vec(), script].concat()),
            matches_reference,
        )
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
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
    let changed = changes.map(|change| {
        vec![
            put_leased("/a".into(), 0, L0),
            put_leased("/a0".into(), 0, L0),
            change,
            lease_keys(L0),
            lease_keys(L1),
        ]
    });
    let many = (0..MANY_KEYS)
        .map(|n| put_leased(format!("/{n}"), 0, L0))
        .chain([lease_keys(L0)])
        .collect();
    property.every(
        shrink::if_short(changed.into_iter().chain([many]).map(with_leases)),
        matches_reference,
    )
}

/// R10, R8: watchers receive one `Delete` for each key of a revoked lease.
pub fn revoking_a_lease_sends_delete_events(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => granting(),
        4 => attaching(),
        1 => Just(watch_prefix(W0, "/".to_owned())),
        2 => slot().prop_map(end),
        1 => Just(drain(W0)),
    ];
    let examples = [with_leases(vec![
        watch(W0, "/a".into()),
        put_leased("/a".into(), 0, L0),
        put_leased("/a".into(), 1, L0),
        end(L0),
        drain(W0),
    ])];
    property
        .cases(CASES)
        .forall(
            with_suffix(script(steps, 20).prop_map(with_leases), &[end(L0), drain(W0)]),
            matches_ignoring_event_order,
        )
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R10: using an unknown or ended lease is an error and changes nothing.
pub fn unknown_leases_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => granting(),
        1 => slot().prop_map(unknown_lease),
        1 => slot().prop_map(revoke),
        1 => attaching(),
        1 => slot().prop_map(lease_keys),
        1 => slot().prop_map(keep_alive),
    ];
    let examples = [revoke(L0), unknown_lease(L0)].map(|ending| {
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
    });
    property
        .cases(CASES)
        .forall(script(steps, 16), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
        .and_then(|| property.every(shrink::never([[use_expired_lease()]]), timers_work))
}

/// R10: the keys of an expired lease disappear, and keys that have left that lease stay.
pub fn lease_expiry_deletes_its_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let keys = ["/a", "/a/b", "/a", "/b"].map(String::from);
    property.every(
        shrink::never([[expire(keys.into())], [expire_former_lease()]]),
        timers_work,
    )
}

/// R10, R8: watchers receive a `Delete` for each key of an expired lease.
pub fn lease_expiry_sends_delete_events(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(1).forall(
        Just(vec!["/a".into(), "/a/b".into(), "/a".into(), "/b".into()]).prop_map(|keys| vec![expire_watched(keys)]),
        timers_work,
    )
}

/// R10, R8: watchers learn of an expiry even if nothing else calls the registry.
pub fn lease_expiry_happens_without_further_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(1)
        .forall(key().prop_map(|key| vec![await_expiry(key)]), timers_work)
}

/// R10: a lease that is renewed in time lasts longer than it was granted for.
pub fn keepalive_prevents_lease_expiry(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(1)
        .forall(Just(vec![keep_renewing("/a".to_owned())]), timers_work)
}

/// R10: the time left on a lease decreases, and only its `lease_keepalive` restores it.
pub fn keepalive_restores_the_full_ttl(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        grant(L0, ONE_HOUR),
        grant(L1, 200),
        sleep(),
        put_leased("/a".into(), 0, L0),
        keep_alive(L1),
        has_aged(L0),
        has_aged(L0),
        keep_alive(L0),
        sleep(),
        has_aged(L0),
        keep_alive(L0),
        keep_alive(L0),
        lease_keys(L0),
    ];
    property.every(shrink::never([&script]), matches_reference)
}

/// R10: a lease has the requested duration; one below the minimum is raised to it or refused.
pub fn short_leases_are_raised_or_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [1, 5, 90].map(|secs| {
        let least = u64::from(secs) * 1000;
        let asked = [0, 500, least - 1, least, least + 1, least + 1500, 70_000_000, 1 << 33];
        [limit_leases(secs)].into_iter().chain(asked.map(granted)).collect()
    });
    property.every(shrink::if_short(examples), grants_the_right_duration)
}

fn grants_the_right_duration(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut least = 5000;
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::limit_leases { secs }, _) => least = u64::from(*secs) * 1000,
            (Step::granted { ms }, Response::granted(actual)) if *ms >= least && *actual != Some(*ms) => {
                return Err(Violation::wrong_value(at, Some(ms), actual));
            }
            (Step::granted { ms }, Response::granted(Some(actual))) if *ms < least && *actual != least => {
                return Err(Violation::new(
                    at,
                    format!("{least} ms or an error"),
                    format!("{actual} ms"),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}
