//! Checks of queries about held locks.

use std::collections::BTreeMap;

use ex05_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::btree_map, prelude::*, sample::select};

use crate::judge::generators::{acquiring, client, lock, releasing, script, slot};
use crate::judge::scenarios::{AGAIN, FIRST, LONG, NEXT, expired, many, related};
use crate::judge::{CASES, MANY, NOTICEABLE_MS, Rule, check};

fn among_acquisitions(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    script(prop_oneof![4 => acquiring(), 2 => releasing(), 3 => query], 20)
}

/// R7: `get_lock_info` describes a held lock as it was granted, and returns `None` for a free lock.
pub fn get_lock_info_describes_the_current_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let inexact_name_comparison = related(|held, similar| vec![held.info(), similar.info()]);
    let acquired_at_is_another_time = vec![
        pause(NOTICEABLE_MS),
        FIRST.acquire(LONG),
        pause(NOTICEABLE_MS),
        FIRST.contend(),
        FIRST.info(),
    ];

    let fixed = [inexact_name_comparison, vec![acquired_at_is_another_time]];
    check(
        property.cases(CASES),
        &[Rule::Info],
        among_acquisitions(lock().prop_map(info)),
        &fixed,
    )
}

/// Generates metadata with unusual keys and values.
fn unusual_metadata() -> impl Strategy<Value = BTreeMap<String, String>> {
    let text = || select(vec!["", "pid", "hôte", "4242", "a=b;c", "\n"]).prop_map(str::to_owned);
    btree_map(text(), text(), 0..4)
}

/// Returns more than 64 entries, of which the longest has more than 256 bytes.
fn large_metadata() -> BTreeMap<String, String> {
    const ENTRIES: usize = 65;
    const GROWTH: usize = 5;

    let entry = |number| (format!("Key {number}"), " ".repeat(number * GROWTH));
    (0..ENTRIES).map(entry).collect()
}

/// R7: a lock has exactly the metadata that its current holder supplied.
pub fn lock_keeps_the_metadata_of_its_holder(property: &mut PropertyRunner<Script>) -> Verdict {
    let requests = (slot(), lock(), client(), unusual_metadata())
        .prop_map(|(t, lock, client, metadata)| try_acquire_with(t, lock, client, metadata));
    let steps = prop_oneof![2 => requests, 2 => lock().prop_map(metadata), 1 => releasing()];

    let query = || metadata(FIRST.lock.into());
    let large_request = try_acquire_with(FIRST.slot, FIRST.lock.into(), FIRST.client.into(), large_metadata());
    let metadata_is_truncated = vec![large_request, query()];
    let expired_metadata_stays = [AGAIN, NEXT].map(|next| expired(&[next.acquire_with("new"), query()]));
    let released_metadata_stays =
        [AGAIN, NEXT].map(|next| vec![FIRST.acquire_with("old"), FIRST.release(), next.acquire(LONG), query()]);

    let fixed = [
        vec![metadata_is_truncated],
        expired_metadata_stays.into(),
        released_metadata_stays.into(),
    ];
    check(property.cases(CASES), &[Rule::Metadata], script(steps, 16), &fixed)
}

/// R7: `list_locks` describes each held lock once, and no other lock.
pub fn list_locks_returns_every_held_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let similar_locks_are_merged = related(|_, similar| vec![similar.acquire_with("pid"), list()]);
    let list_is_truncated = many(MANY, &[], |lease| vec![lease.acquire(LONG)], &[list()]);

    let fixed = [similar_locks_are_merged, list_is_truncated];
    check(
        property.cases(CASES),
        &[Rule::List],
        among_acquisitions(Just(list())),
        &fixed,
    )
}

/// R7: `list_client_locks` describes each lock that the client holds once, and no other lock.
pub fn list_client_locks_returns_the_locks_of_the_client(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = among_acquisitions(client().prop_map(list_client));

    let query = || list_client(FIRST.client.into());
    let inexact_name_comparison = related(|held, similar| vec![similar.acquire(LONG), list_client(held.client.into())]);
    let fields_are_made_up = vec![FIRST.acquire_with("pid"), pause(NOTICEABLE_MS), query()];
    let list_is_truncated = many(MANY, &[], |lease| vec![lease.acquire(LONG)], &[query()]);

    let fixed = [inexact_name_comparison, vec![fields_are_made_up], list_is_truncated];
    check(property.cases(CASES), &[Rule::ClientList], generated, &fixed)
}
