//! Checks of transactions together with leases, options and watches.

use ex09_protocol::Operation::{Delete, Get, Put, PutLeased};
use ex09_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

use crate::judge::{L0, L1, ONE_HOUR, W0};

/// R10, R7: operations in a transaction treat leases and other options as the plain calls do,
/// unless the transaction fails.
pub fn transactions_can_attach_leases(property: &mut PropertyRunner<Script>) -> Verdict {
    let attach = |key: &str, slot| PutLeased(key.to_owned(), slot);

    let lease_misses_the_changes_of_a_transaction = vec![
        grant(L0, ONE_HOUR),
        commit(vec![attach("/a", L0), attach("/b", L0), attach("/c", L0)]),
        lease_of("/a".into()),
        commit(vec![Put("/a".into(), 1), Delete("/b".into())]),
        compact(2),
        lease_keys(L0),
        revoke(L0),
        commit(vec![attach("/d", L0)]),
        list("/".into()),
    ];
    let failed_transaction_attaches_a_key = vec![
        grant(L0, ONE_HOUR),
        write("/a".into(), 0),
        commit(vec![attach("/a", L0), attach("/b", L1), attach("/c", L0)]),
        lease_keys(L0),
        revoke(L0),
        list("/".into()),
    ];
    let refused_put_detaches_a_key = vec![
        grant(L0, ONE_HOUR),
        commit(vec![attach("/a", L0)]),
        unknown_lease(L1),
        put_leased("/a".into(), 2, L1),
        revoke(L0),
        get("/a".into()),
        get_at("/a".into(), 1),
        put("/a".into(), 0),
        version("/a".into()),
    ];
    let operations_ignore_their_options = [fill("/".into(), 4), commit_with_options()];

    let scripts = [
        lease_misses_the_changes_of_a_transaction,
        failed_transaction_attaches_a_key,
        refused_put_detaches_a_key,
    ];
    let verdict = property.every(shrink::if_short(scripts), matches_reference);
    verdict.and_then(|| property.every(shrink::never([operations_ignore_their_options]), matches_reference))
}

/// R8, R2: an ignored `put`, a read-only transaction and a failed transaction create no revision
/// and no event.
pub fn calls_that_change_nothing_are_not_commits(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = [
        put_if_changed("/a".into(), vec![0]),
        commit(vec![Get("/a".into())]),
        branch(false, vec![Put("/a".into(), 1)], vec![Get("/a".into())]),
        commit_refused(vec![Put("/a".into(), 1)]),
    ];

    let mut scripts = Vec::new();
    for call in calls {
        scripts.push(vec![
            watch_prefix(W0, "/".into()),
            write("/a".into(), 0),
            call,
            current_revision(),
            drain(W0),
        ]);
    }
    property.every(shrink::if_short(scripts), matches_reference)
}
