//! Checks of features used together.

use ex09_protocol::Operation::{Delete, Get, Put, PutLeased};
use ex09_protocol::{End, Order, Query, Response, Script, Wanted, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};

use crate::judge::watches::matches_ignoring_event_order;
use crate::judge::{L0, L1, MANY_COMMITS, ONE_HOUR, W0, W1, W2};

/// R4, R6: `revision`, `prefix`, `limit`, `keys_only` and `sort_order` work together and return
/// complete entries.
pub fn read_options_can_be_combined(property: &mut PropertyRunner<Script>) -> Verdict {
    let history = [
        rewrite("/a".into(), 2),
        fill("/a".into(), 3),
        erase("/a0".into()),
        write("/a".into(), 9),
        erase("/a2".into()),
        write("/a3".into(), 0),
    ];
    let examples = [0, 2, 6].map(|at| {
        let queries = (0..16).map(|bits| Query {
            prefix: bits & 1 != 0,
            at,
            limit: (bits & 2 != 0).then_some(2),
            keys_only: bits & 4 != 0,
            order: if bits & 8 == 0 { Order::Ascend } else { Order::Descend },
        });
        history
            .iter()
            .cloned()
            .chain(queries.map(|options| query("/a".into(), options)))
            .collect()
    });
    property.every(shrink::if_short(examples), matches_reference)
}

/// R8: replayed and new events obey `filters` and `prev_kv` and carry complete entries, also after
/// a compaction or a revocation.
pub fn watch_options_can_be_combined(property: &mut PropertyRunner<Script>) -> Verdict {
    let filtered = [Wanted::All, Wanted::Puts, Wanted::Deletes].map(|wanted| {
        vec![
            grant(L0, ONE_HOUR),
            rewrite("/a".into(), 2),
            write("/b".into(), 0),
            erase("/a".into()),
            rewrite("/a".into(), 2),
            put_leased("/c".into(), 1, L0),
            end(L0),
            compact(3),
            watch_prefix(W1, "/".into()),
            watch_with(W0, "/".into(), 1, wanted),
            write("/a".into(), 9),
            erase("/b".into()),
            drain_entries(W0),
            drain(W1),
        ]
    });
    let one_commit = vec![
        fill("/a".into(), 130),
        erase_prefix("/".into()),
        watch_prefix_from(W0, "/".into(), 131),
        drain(W0),
    ];
    let compacted = vec![
        write("/a".into(), 0),
        watch_from(W0, "/a".into(), 1),
        rewrite("/a".into(), 2),
        drain(W0),
        compact(2),
        branch(false, Vec::new(), vec![Put("/a".into(), 7)]),
        drain(W0),
    ];
    let replays = [
        vec![
            write("/a".into(), 0),
            erase("/a".into()),
            write("/a".into(), 1),
            compact(2),
            watch_from_compaction(W0, "/a".into()),
            drain(W0),
        ],
        vec![
            rewrite("/a".into(), 3),
            compact(2),
            watch_from_compaction(W0, "/a".into()),
            drain(W0),
        ],
        // This history is longer than the buffer.
        vec![
            limit_buffer(16),
            write("/a".into(), 0),
            rewrite("/b".into(), MANY_COMMITS),
            watch_from(W0, "/a".into(), 1),
            drain(W0),
        ],
    ];
    let cancelled = vec![
        watch(W0, "/a".into()),
        watch(W1, "/a".into()),
        cancel(W0),
        watch(W2, "/a".into()),
        put("/a".into(), 0),
        cancel(W1),
        put("/a".into(), 1),
        drain(W2),
    ];
    property
        .every(
            shrink::if_short(filtered.into_iter().chain([one_commit, cancelled, compacted])),
            matches_ignoring_event_order,
        )
        .and_then(|| property.every(shrink::if_short(replays), skips_no_event))
}

/// Accepts a watch that is refused or ends, but not one that skips an event.
fn skips_no_event(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let (Response::drain(actual), Response::drain(expected)) = (actual, expected) else {
            continue;
        };
        let ended = matches!(actual.end, End::Ended | End::NoWatch) && expected.events.starts_with(&actual.events);
        ensure!(
            ended || actual == expected,
            Violation::new(at, format!("{:?}", expected.events), format!("{actual:?}"))
                .rule("A watch delivers every event from `start_revision` inclusive, without a gap.")
        );
    }
    Ok(())
}

/// R10, R7: operations in a transaction treat leases and other options as the plain calls do,
/// unless the transaction fails.
pub fn transactions_can_attach_leases(property: &mut PropertyRunner<Script>) -> Verdict {
    let attach = |keys: &[String]| commit(keys.iter().map(|key| PutLeased(key.clone(), L0)).collect());
    let examples = [
        vec![
            grant(L0, ONE_HOUR),
            attach(&["/a".into(), "/b".into(), "/c".into()]),
            lease_of("/a".into()),
            commit(vec![Put("/a".into(), 1), Delete("/b".into())]),
            compact(2),
            lease_keys(L0),
            revoke(L0),
            attach(&["/d".into()]),
            list("/".into()),
        ],
        vec![
            grant(L0, ONE_HOUR),
            write("/a".into(), 0),
            commit(vec![
                PutLeased("/a".into(), L0),
                PutLeased("/b".into(), L1),
                PutLeased("/c".into(), L0),
            ]),
            lease_keys(L0),
            revoke(L0),
            list("/".into()),
        ],
        vec![
            grant(L0, ONE_HOUR),
            attach(&["/a".into()]),
            unknown_lease(L1),
            put_leased("/a".into(), 2, L1),
            revoke(L0),
            get("/a".into()),
            get_at("/a".into(), 1),
            put("/a".into(), 0),
            version("/a".into()),
        ],
    ];
    property
        .every(shrink::if_short(examples), matches_reference)
        .and_then(|| {
            property.every(
                shrink::never([[fill("/".into(), 4), commit_with_options()]]),
                matches_reference,
            )
        })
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
    let examples = calls.map(|call| {
        vec![
            watch_prefix(W0, "/".into()),
            write("/a".into(), 0),
            call,
            current_revision(),
            drain(W0),
        ]
    });
    property.every(shrink::if_short(examples), matches_reference)
}
