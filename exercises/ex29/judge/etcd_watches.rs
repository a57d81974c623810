//! The watches of the in-memory etcd.

use ex29_protocol::{Script, Slot, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::comparison::reads_match;
use crate::judge::etcd_keys::put_one_of;
use crate::judge::etcd_leases::{SEVEN_SECONDS_MS, THIRTEEN_SECONDS_MS};
use crate::judge::scenarios::{Scripts, watches};
use crate::judge::shorthand::{attach, put_a, watch_a};
use crate::judge::{CASES, one_of};

const KEYS: &[&str] = &["a", "a/b"];
/// The number of watches that a generated script reads.
const WATCHES: Slot = 3;

/// R4: a watch delivers each later write and deletion of its key once, in order.
pub fn watch_delivers_each_change_once_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => put_one_of(KEYS),
        2 => one_of(KEYS).prop_map(delete),
        1 => one_of(KEYS).prop_map(watch),
        2 => (0..WATCHES).prop_map(events),
    ];
    let scripts = (one_of(KEYS), vec(step, 1..14)).prop_map(|(first_watched_key, steps)| {
        let mut script = vec![watch(first_watched_key)];
        script.extend(steps);
        script.extend((0..WATCHES).map(events));
        script
    });

    let verdict = property.cases(CASES).forall(scripts, reads_match);
    verdict
        .and_then(|| property.every(watches::lost_or_extra_events(), reads_match))
        .and_then(|| property.every(watches::drop_affects_another_watch(), reads_match))
}

/// R4, R3: a watch reports the end of its key's lease without any other call.
pub fn watch_reports_the_end_of_a_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = [grant(10), watch_a(), attach("a", 0)];
    let seven_seconds = || wait(SEVEN_SECONDS_MS);

    let expiry_is_not_reported = vec![seven_seconds(), events(0), seven_seconds(), events(0)];
    let revocation_is_not_reported = vec![events(0), revoke(0), events(0)];
    let renewal_is_ignored = vec![
        seven_seconds(),
        keep_alive(0),
        seven_seconds(),
        events(0),
        seven_seconds(),
        events(0),
    ];
    let detached_key_expires = vec![put_a("y"), wait(THIRTEEN_SECONDS_MS), events(0)];

    let mut scripts = Scripts::new();
    for rest in [
        expiry_is_not_reported,
        revocation_is_not_reported,
        renewal_is_ignored,
        detached_key_expires,
    ] {
        scripts.push([start.to_vec(), rest].concat());
    }

    let verdict = property.every(scripts, reads_match);
    verdict.and_then(|| property.every(watches::wrong_events_around_an_expiry(), reads_match))
}

/// R4: every task that is waiting in `next` receives each event when it happens.
pub fn waiting_watchers_are_woken(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(watches::missed_wakeups(), matches_reference)
}
