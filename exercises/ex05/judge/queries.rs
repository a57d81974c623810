//! Checks of queries about held locks.

use std::collections::BTreeMap;

use ex05_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::btree_map, prelude::*, sample::select};

use crate::judge::scenarios::{AGAIN, FIRST, LONG, NEXT, each, expired, many, related};
use crate::judge::{Aspect, FEWER, MANY, acquiring, check_aspects, client, lock, releasing, script, slot};

fn among_acquisitions(question: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    script(prop_oneof![4 => acquiring(), 2 => releasing(), 3 => question], 20)
}

/// R7: `get_lock_info` describes a held lock as it was granted, and returns `None` for a free lock.
pub fn get_lock_info_describes_the_current_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    check_aspects(
        property.cases(FEWER),
        among_acquisitions(lock().prop_map(info)),
        &[Aspect::Info],
    )
    .and_then(|| {
        let mut scripts = related(|a, b| vec![a.info(), b.info()]);
        scripts.push(vec![
            pause(6),
            FIRST.acquire(LONG),
            pause(6),
            FIRST.contend(),
            FIRST.info(),
        ]);
        each(property, scripts, &[Aspect::Info])
    })
}

/// Generates metadata with unusual keys and values.
fn notes() -> impl Strategy<Value = BTreeMap<String, String>> {
    let text = || select(vec!["", "pid", "hôte", "4242", "a=b;c", "\n"]).prop_map(str::to_owned);
    btree_map(text(), text(), 0..4)
}

/// R7: a lock has exactly the metadata that its current holder supplied.
pub fn lock_keeps_the_metadata_of_its_holder(property: &mut PropertyRunner<Script>) -> Verdict {
    let noting = (slot(), lock(), client(), notes())
        .prop_map(|(t, lock, client, metadata)| try_acquire_with(t, lock, client, metadata));
    let steps = prop_oneof![2 => noting, 2 => lock().prop_map(metadata), 1 => releasing()];
    check_aspects(property.cases(FEWER), script(steps, 16), &[Aspect::Metadata]).and_then(|| {
        let query = || metadata(FIRST.lock.into());
        let large = (0..65)
            .map(|number| (format!("Key {number}"), " ".repeat(number * 5)))
            .collect();
        let mut scripts = vec![vec![
            try_acquire_with(FIRST.slot, FIRST.lock.into(), FIRST.client.into(), large),
            query(),
        ]];
        for next in [AGAIN, NEXT] {
            scripts.push(expired(&[next.acquire_with("new"), query()]));
            scripts.push(vec![
                FIRST.acquire_with("old"),
                FIRST.release(),
                next.acquire(LONG),
                query(),
            ]);
        }
        each(property, scripts, &[Aspect::Metadata])
    })
}

/// R7: `list_locks` describes each held lock once, and no other lock.
pub fn list_locks_returns_every_held_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    check_aspects(property.cases(FEWER), among_acquisitions(Just(list())), &[Aspect::List]).and_then(|| {
        let names = related(|_, b| vec![b.acquire_with("pid"), list()]);
        let large = many(MANY, &[], |lease| vec![lease.acquire(LONG)], &[list()]);
        each(property, [names, large].concat(), &[Aspect::List])
    })
}

/// R7: `list_client_locks` describes each lock that the client holds once, and no other lock.
pub fn list_client_locks_returns_the_locks_of_the_client(property: &mut PropertyRunner<Script>) -> Verdict {
    check_aspects(
        property.cases(FEWER),
        among_acquisitions(client().prop_map(list_client)),
        &[Aspect::ClientList],
    )
    .and_then(|| {
        let query = || list_client(FIRST.client.into());
        let mut scripts = related(|a, b| vec![b.acquire(LONG), list_client(a.client.into())]);
        scripts.push(vec![FIRST.acquire_with("pid"), pause(6), query()]);
        scripts.extend(many(MANY, &[], |lease| vec![lease.acquire(LONG)], &[query()]));
        each(property, scripts, &[Aspect::ClientList])
    })
}
